#include "tools/cluster_files/merging/cluster_state.h"

#include <algorithm>
#include <set>
#include <string>

#include "tools/cluster_files/merging/cluster_topics.h"
#include "tools/cluster_files/merging/cluster_weakness.h"

namespace scenarios {
namespace {

using Ids = std::vector<std::int32_t>;

// With eligible leader replicas, the last member leaves the ISR and becomes eligible instead.
Ids last_in_sync(const DescribedPartition& partition) {
  Ids members = partition.isr.empty() ? partition.eligible : partition.isr;
  std::erase_if(members, [&](std::int32_t id) { return !contains(partition.replicas, id); });
  return members;
}

struct BrokerSightings {
  std::set<std::int32_t> in_sync;      // in the ISR of a partition with a leader
  std::set<std::int32_t> behind;       // missing from an ISR
  std::set<std::int32_t> last_of_isr;  // of a partition without a leader

  void add(const DescribedPartition& partition) {
    if (!partition.has_isr) return;
    const Ids last = last_in_sync(partition);
    (partition.leader ? in_sync : last_of_isr).insert(last.begin(), last.end());
    if (partition.leader) in_sync.insert(*partition.leader);
    // Any running replica could lead a partition that has only one.
    if (!partition.leader && partition.replicas.size() == 1) last_of_isr.insert(partition.replicas.front());
    for (const std::int32_t id : partition.replicas) {
      if (!contains(partition.isr, id) && !contains(partition.adding, id)) behind.insert(id);
    }
  }
};

BrokerSightings sightings_in(const ClusterInput& input) {
  BrokerSightings seen;
  for (const TopicList& list : input.topic_lists) {
    for (const DescribedTopic& topic : list.topics) {
      if (topic.is_deleted) continue;  // such a topic has no leaders although its brokers run
      for (const DescribedPartition& partition : topic.partitions) seen.add(partition);
    }
  }
  return seen;
}

}  // namespace

Ids down_brokers(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch, ClusterInput& input) {
  const Ids& brokers = sketch.brokers;
  const BrokerSightings seen = sightings_in(input);
  std::set<std::int32_t> running = seen.in_sync, with_file, down;
  std::vector<LiveBrokers> lists;
  LiveBrokers partial{nullptr, {}, false};  // the outputs for single brokers add up to one list
  for (const LiveBrokers& live : input.live) {
    running.insert(live.ids.begin(), live.ids.end());
    if (live.is_complete) lists.push_back(live);
    if (!live.is_complete && partial.file == nullptr) partial.file = live.file;
  }
  if (input.observers) {
    running.insert(input.observers->ids.begin(), input.observers->ids.end());
    // Voters are listed whether they run or not.
    lists.emplace_back(*input.observers).ids.insert(input.voters.begin(), input.voters.end());
  }
  for (const NodeFile& node : nodes) {
    if (node.is_broker && node.id && node.has_own_file) with_file.insert(*node.id);
  }
  for (const ProcessPart& part : input.processes) {
    if (part.origin == SettingOrigin::in_force && part.id) running.insert(*part.id);
  }
  partial.ids = running;
  if (partial.file != nullptr) lists.push_back(partial);
  const auto take_down = [&](const auto& is_down, const std::string& reason) {
    Ids found;
    for (const std::int32_t id : brokers) {
      if (!down.contains(id) && is_down(id)) found.push_back(id);
    }
    if (found.empty() || down.size() + found.size() == brokers.size()) return;
    Ids all = found;
    all.insert(all.end(), down.begin(), down.end());
    if (!is_decided_without(all, sketch.combined)) {
      input.doubt("A scenario needs a quorum, so it starts with " + brokers_named(found) + " running (although " +
                  reason + ").");
      return;
    }
    down.insert(found.begin(), found.end());
    input.assumptions.push_back("The cluster starts with " + brokers_named(found) + " down (" + reason +
                                "); export it again after the repair.");
  };
  for (const LiveBrokers& live : lists) {
    take_down([&](std::int32_t id) { return !live.ids.contains(id); }, "missing from " + file_name_of(live.file->name));
  }
  take_down([&](std::int32_t id) { return !running.contains(id) && seen.last_of_isr.contains(id); },
            "last in the ISR of a partition without a leader");
  take_down(
      [&](std::int32_t id) {
        return !running.contains(id) && seen.behind.contains(id) && !with_file.empty() && !with_file.contains(id);
      },
      "in no ISR, and without a file");
  return {down.begin(), down.end()};
}

void stop_lagging_voter(ClusterSketch& sketch, ClusterInput& input) {
  const auto is_down = [&](std::int32_t id) { return contains(sketch.down, id); };
  if (!input.leader_with_lagging_voter || std::ranges::any_of(sketch.combined, is_down)) return;
  Ids followers = sketch.controllers;
  std::erase(followers, *input.leader_with_lagging_voter);
  if (followers.size() < 2 || contains(sketch.brokers, followers.back()))
    return input.doubt("A controller is far behind (MaxFollowerLag), but counts as healthy; repair that controller.");
  sketch.down.insert(std::ranges::upper_bound(sketch.down, followers.back()), followers.back());
  input.assumptions.push_back("A controller is far behind (MaxFollowerLag), so controller " +
                              std::to_string(followers.back()) +
                              " counts as down; kafka-metadata-quorum.sh describe --replication names the real one.");
}

Ids first_isr_of(const DescribedPartition& partition, const Ids& down) {
  if (!partition.has_isr) return {};
  Ids isr = last_in_sync(partition);
  const auto is_behind = [&](std::int32_t id) { return !contains(isr, id); };
  if (std::none_of(partition.replicas.begin(), partition.replicas.end(), is_behind)) return {};
  const auto is_down = [&](std::int32_t id) { return contains(down, id); };
  if (isr.empty()) {
    // The files do not say which replica was the last. A partition without a leader most likely waits for one that is
    // down.
    const auto last = std::find_if(partition.replicas.begin(), partition.replicas.end(), is_down);
    return {last != partition.replicas.end() ? *last : partition.replicas.front()};
  }
  if (std::all_of(isr.begin(), isr.end(), is_down)) return {isr.front()};
  std::erase_if(isr, is_down);
  const auto leader = std::find(isr.begin(), isr.end(), partition.leader);
  if (leader != isr.end()) std::rotate(isr.begin(), leader, leader + 1);
  return isr;
}

}  // namespace scenarios
