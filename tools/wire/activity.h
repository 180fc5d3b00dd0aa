// What the application has done so far, as the gateway sees it. This only aims faults and ends a drill's sessions. No
// verdict counts records from it.
#pragma once

#include <map>
#include <optional>

#include "sim/kernel/session.h"

namespace wire {

struct PartitionActivity {
  std::optional<sim::Time> written{}, delivered{};  // last
  std::optional<sim::Time> waiting_since{};         // a write has had no acknowledgement since then
  model::Acks acks{};
  // These offsets are unknown until the application has asked for the partition, or committed.
  model::Offset first = model::kUnknownOffset, highest = model::kUnknownOffset, committed = model::kUnknownOffset;
  // Of the present process: what it wants next, and the end of the records that it has yet to commit.
  model::Offset position = model::kUnknownOffset, uncommitted_end = model::kUnknownOffset;
  sim::Time advanced{};  // `highest` or `committed`
};

struct Activity {
  std::map<model::PartitionId, PartitionActivity> partitions{};
  std::int64_t written = 0;  // records, with the retries
  std::optional<sim::Time> first_write{}, last_write{}, last_acknowledgement{};
  std::optional<sim::Time> first_delivery{}, last_delivery{}, last_commit{}, last_request{};
  std::optional<model::PartitionId> offsets{};  // of the group that has last joined or committed
  model::Duration session_timeout{};            // the longest of any member
};

void note_request(Activity& activity, sim::Time now, const model::Body& request);
// Of the request, only a commit needs its content. Activity::last_commit counts only commits that advance.
void note_answer(Activity& activity, sim::Time now, const model::Body& request, const model::Body& answer);
void note_kill(Activity& activity);
bool advances_commit(const Activity& activity, const model::Body& request);

}  // namespace wire
