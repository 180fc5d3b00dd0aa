// What the application has done so far, as the gateway sees it. A drill aims its faults and ends its sessions by this.
#pragma once

#include <map>
#include <optional>

#include "sim/kernel/session.h"
#include "tools/wire/protocol/group_messages.h"

namespace wire {

struct PartitionActivity {
  std::optional<sim::Time> written{}, delivered{};  // last
  std::optional<sim::Time> waiting_since{};         // a write has had no acknowledgement since then
  model::Acks acks{};
  // These offsets are unknown until the application has asked for the partition, or committed.
  model::Offset first = model::kUnknownOffset, highest = model::kUnknownOffset, committed = model::kUnknownOffset;
  model::Offset position = model::kUnknownOffset;  // that the present process wants next
  std::int64_t acknowledged = 0;                   // records, with the retries
};

struct GroupActivity {
  model::PartitionId offsets{};
  bool is_current = false;                       // the present process has used the group
  std::optional<JoinGroupRequest> first_join{};  // in which the member owns no partition yet
};

struct Activity {
  std::map<model::PartitionId, PartitionActivity> partitions{};
  std::map<model::GroupId, GroupActivity> groups{};
  std::int64_t written = 0;  // records, with the retries
  std::optional<sim::Time> first_write{}, last_write{}, last_acknowledgement{};
  std::optional<sim::Time> first_delivery{}, last_delivery{}, last_commit{}, last_request{};
  std::optional<model::PartitionId> offsets{};  // of the group that has last joined or committed
  model::Duration session_timeout{};            // the longest of any member
};

void note_request(Activity& activity, sim::Time now, const model::Body& request);
// Activity::last_commit counts only commits that advance.
void note_answer(Activity& activity, sim::Time now, const model::Body& request, const model::Body& answer);
void note_process_end(Activity& activity);
bool advances_commit(const Activity& activity, const model::Body& request);

}  // namespace wire
