#include "sim/run/impact/client_reach.h"

#include <algorithm>
#include <map>
#include <set>

namespace sim {
namespace {

// Each is three times the number of a fault, plus the side of the fault on which the node was.
using NodeHits = std::vector<std::uint32_t>;

struct PartitionFate {
  std::int32_t min_insync_replicas = 0;
  bool is_unclean = false;
  NodeHits leader{}, acts{};
  std::multiset<std::pair<bool, NodeHits>> replicas{};  // with whether each begins in the ISR
  auto operator<=>(const PartitionFate&) const = default;
};

bool acts_on(const Fault& fault, model::PartitionId partition, const model::ClusterConfig& config) {
  if (fault.kind == FaultKind::alter_config) return fault.alteration.topic == config.partitions[index(partition)].topic;
  return (fault.kind == FaultKind::elect || fault.kind == FaultKind::reassign) && fault.partition == partition;
}

}  // namespace

std::vector<bool> written_partitions(const model::ClusterConfig& config) {
  std::vector<bool> written(config.partitions.size());
  for (const model::ProducerConfig& producer : config.producers) {
    const model::TopicConfig& topic = config.topics[index(producer.topic)];
    const auto first = written.begin() + topic.first_partition;
    if (producer.partitions.empty()) std::fill_n(first, topic.assignment.size(), true);
    for (const std::int32_t number : producer.partitions) first[number] = true;
  }
  return written;
}

bool takes_producers(const model::TopicConfig& topic) {
  return topic.name != model::kOffsetsTopic && topic.name != "__transaction_state";
}

std::vector<std::vector<model::PartitionId>> unreached_groups(const Plan& plan,
                                                              const std::vector<RecordedFault>& faults) {
  const model::ClusterConfig& config = plan.config;
  std::map<model::NodeId, NodeHits> hits;
  std::set<std::uint32_t> rows;
  for (const RecordedFault& fault : faults) {
    const AppliedFault& applied = fault.applied;
    if (applied.undo || plan.faults[applied.row].is_old_topic) continue;
    rows.insert(static_cast<std::uint32_t>(applied.row));
    for (const model::NodeId node : applied.who) hits[node].push_back(applied.number * 3);
    for (const model::NodeId node : applied.from) hits[node].push_back(applied.number * 3 + 1);
    for (const model::NodeId node : applied.to) hits[node].push_back(applied.number * 3 + 2);
  }
  std::map<PartitionFate, std::vector<model::PartitionId>> by_fate;
  for (std::size_t p = 0; p < config.partitions.size(); ++p) {
    const model::PartitionId id = model::partition_id(p);
    const model::TopicConfig& topic = config.topic_of(id);
    const auto number = static_cast<std::size_t>(config.partitions[p].number);
    const model::Replicas& replicas = topic.assignment[number];
    const model::Replicas& isr =
        number < topic.first_isr.size() && !topic.first_isr[number].empty() ? topic.first_isr[number] : replicas;
    PartitionFate fate{topic.min_insync_replicas, topic.unclean_leader_election_enable, hits[isr.front()]};
    std::ranges::copy_if(rows, std::back_inserter(fate.acts),
                         [&](std::uint32_t row) { return acts_on(plan.faults[row], id, config); });
    for (const model::NodeId replica : replicas) fate.replicas.emplace(isr.contains(replica), hits[replica]);
    const bool is_hit = model::has_any(fate.replicas, [](const auto& replica) { return !replica.second.empty(); });
    if (is_hit || !fate.acts.empty()) by_fate[fate].push_back(id);
  }
  const std::vector<bool> written = written_partitions(config);
  std::vector<std::vector<model::PartitionId>> groups;
  for (auto& [fate, group] : by_fate) {
    if (std::ranges::none_of(group, [&](model::PartitionId id) { return written[index(id)]; }))
      groups.push_back(std::move(group));
  }
  return groups;
}

}  // namespace sim
