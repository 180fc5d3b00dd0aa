// What the members of consumer groups have owned, read and committed, as their applications see it.
#pragma once

#include <map>
#include <utility>
#include <vector>

#include "model/config.h"
#include "model/data/log.h"
#include "model/ids.h"
#include "model/time.h"

namespace model {

struct View;
struct Told;

using GroupOffsets = std::map<PartitionId, Offset>;

struct OwnedPartition {
  Offset committed = kUnknownOffset;  // as the member was last told
  Instant unchanged_since;            // when that commit last moved, or was level with the member's position
};

// One consumer, since its process started or last gave up its partitions.
struct GroupMemberHistory {
  std::map<PartitionId, OwnedPartition> owned;
  std::vector<GroupOffsets> offered;  // the stored commits at each time that a coordinator has answered with them
  bool was_refused = false;           // a coordinator has refused one of its commits
};

struct GroupHistory {
  std::map<NodeId, GroupMemberHistory> members;               // those for which is_checked_member() holds
  std::map<std::pair<GroupId, PartitionId>, Offset> reached;  // the highest position that no commit has supplied
  // When a group last had a reason to rebalance, apart from faults: a consumer started, a topic or a coordinator was
  // new, or the session of a failed consumer ends. It may be in the future.
  Instant changed{0};
};

// Whether the consumer keeps its offsets in __consumer_offsets. A real application can be a member that tells no
// facts, so no group is checked beside one.
bool is_checked_member(const ClusterConfig& config, const ConsumerConfig& consumer);
// Returns the group's last commits in a log of __consumer_offsets, below the offset `end`.
GroupOffsets stored_offsets(const Log& log, GroupId group, Offset end);

GroupHistory make_group_history(const ClusterConfig& config);
// The ReaderHistory does not know the fact yet.
void observe(GroupHistory& history, const View& view, const Told& told);

}  // namespace model
