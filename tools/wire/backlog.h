// How much of its input the application has yet to fetch and to commit. The input is what modelled producers have
// written to the topics from which the application fetches.
#pragma once

#include <optional>

#include "model/data/log.h"
#include "tools/wire/activity.h"
#include "tools/wire/live_cluster.h"

namespace wire {

// Null: the partition has no leader.
const model::Log* leader_log(const LiveCluster& cluster, model::PartitionId partition);

// All counts are records.
struct Backlog {
  std::int64_t input = 0;
  std::int64_t unread = 0;   // by any of the command's processes
  std::int64_t awaited = 0;  // by the present process, in the partitions that the application has ever asked for
  std::int64_t lag = 0;      // behind the last commits in the coordinators' logs
  bool has_commits = false;  // otherwise the lag counts from the first fetch
};
Backlog backlog_of(const LiveCluster& cluster, const Activity& activity);

}  // namespace wire
