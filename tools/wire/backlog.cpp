#include "tools/wire/backlog.h"

#include <algorithm>
#include <set>

#include "model/node.h"

namespace wire {
namespace {

using Offsets = std::map<model::PartitionId, model::Offset>;

// The log also has the commits whose answers the application never got.
Offsets last_commits(const LiveCluster& cluster, model::GroupId group, model::PartitionId offsets) {
  Offsets commits;
  const model::Log* log = leader_log(cluster, offsets);
  if (log == nullptr) return commits;
  for (const model::GroupRecord& record : log->group_records) {
    if (record.group != group) continue;
    for (const model::CommittedOffset& stored : record.offsets) commits[stored.partition] = stored.offset;
  }
  return commits;
}

// A program may choose a new group.id at each start, and its earlier groups then rightly stay behind.
Offsets lowest_commits(const LiveCluster& cluster, const Activity& activity) {
  const bool has_current =
      std::ranges::any_of(activity.groups, [](const auto& entry) { return entry.second.is_current; });
  Offsets lowest;
  for (const auto& [group, use] : activity.groups) {
    if (has_current && !use.is_current) continue;
    for (const auto& [partition, offset] : last_commits(cluster, group, use.offsets)) {
      model::Offset& known = lowest.try_emplace(partition, offset).first->second;
      known = std::min(known, offset);
    }
  }
  return lowest;
}

}  // namespace

const model::Log* leader_log(const LiveCluster& cluster, model::PartitionId partition) {
  const model::PartitionState* state = cluster.world().partition_state(partition);
  if (state == nullptr || state->leader == model::kNoNode) return nullptr;
  return &std::get<model::Broker>(cluster.world().nodes()[static_cast<std::size_t>(state->leader)]).log(partition);
}

Backlog backlog_of(const LiveCluster& cluster, const Activity& activity) {
  const auto topic_of = [&](model::PartitionId partition) {
    return cluster.plan().config.partitions[index(partition)].topic;
  };
  const Offsets& ends = cluster.modelled_writes().ends;
  const Offsets commits = lowest_commits(cluster, activity);
  std::set<model::TopicId> fetched, committed;
  for (const auto& [partition, use] : activity.partitions) {
    if (use.first >= 0) fetched.insert(topic_of(partition));
    if (use.first >= 0 && ends.contains(partition) && commits.contains(partition))
      committed.insert(topic_of(partition));
  }
  Backlog backlog{.has_commits = !committed.empty()};
  for (const auto& [partition, end] : ends) {
    if (!fetched.contains(topic_of(partition))) continue;
    const auto behind = [last = end](model::Offset offset) {
      return last - std::clamp<model::Offset>(offset, 0, last);
    };
    const PartitionActivity use =
        activity.partitions.contains(partition) ? activity.partitions.at(partition) : PartitionActivity{};
    backlog.input += end;
    backlog.unread += behind(use.highest);
    if (use.first < 0) continue;
    backlog.awaited += behind(use.position);
    if (committed.empty() || committed.contains(topic_of(partition)))
      backlog.lag += behind(commits.contains(partition) ? commits.at(partition) : use.first);
  }
  return backlog;
}

}  // namespace wire
