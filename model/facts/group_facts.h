// The facts of consumer groups: part of model/facts/facts.h.
#pragma once

#include <cstdint>
#include <string_view>

#include "model/base/value.h"
#include "model/errors.h"
#include "model/ids.h"

namespace model {

enum class GroupState : std::uint8_t { empty, preparing_rebalance, completing_rebalance, stable };
std::string_view name_of(GroupState state);
enum class RemovalReason : std::uint8_t { left, session_expired, rebalance_timeout };
std::string_view name_of(RemovalReason reason);

// --- of a coordinator; the partition is that of __consumer_offsets ---------------------------------

struct GroupStateChanged {
  PartitionId partition{};
  GroupId group{};
  GroupState state{};
  std::int32_t generation = 0;
  std::int32_t members = 0;
  bool loaded = false;  // a new coordinator has read the state from its log
  FIELDS(partition, group, state, generation, members, loaded);
};
// Of the members that have not joined the rebalance, this one has been silent for longest. kNoNode: all have joined.
struct MemberAwaited {
  PartitionId partition{};
  GroupId group{};
  NodeId consumer = kNoNode;
  FIELDS(partition, group, consumer);
};
struct MemberRemoved {
  PartitionId partition{};
  GroupId group{};
  NodeId consumer = kNoNode;
  RemovalReason reason{};
  FIELDS(partition, group, consumer, reason);
};
// The coordinator has checked the generation of a member's commit. Without an error, it goes on to write the commit.
struct CommitChecked {
  PartitionId partition{};
  GroupId group{};
  NodeId consumer = kNoNode;
  std::int32_t generation = 0;
  ErrorCode error = ErrorCode::none;
  FIELDS(partition, group, consumer, generation, error);
};

// --- of a member -----------------------------------------------------------------------------------

struct PartitionAssigned {
  PartitionId partition{};
  GroupId group{};
  std::int32_t generation = 0;
  FIELDS(partition, group, generation);
};
struct PartitionsRevoked {
  GroupId group{};
  std::int32_t generation = 0;
  bool lost = false;  // the member was no longer in the group, so it could not commit first
  FIELDS(group, generation, lost);
};
// The application has ended with an exception, because the coordinator refuses this member for good.
struct MemberFailed {
  GroupId group{};
  ErrorCode error = ErrorCode::none;
  FIELDS(group, error);
};

}  // namespace model
