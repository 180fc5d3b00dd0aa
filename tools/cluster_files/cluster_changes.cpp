#include "tools/cluster_files/cluster_changes.h"

#include <algorithm>
#include <array>

#include "scenarios/json/text_parts.h"
#include "scenarios/plan/key_tables.h"
#include "scenarios/plan/plan_builder.h"
#include "scenarios/plan/scenario_edits.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {
namespace {

struct NewTopicDefault {
  std::string_view key;
  std::optional<std::int32_t> NodeFile::*member;
};
constexpr auto kNewTopicDefaults = std::to_array<NewTopicDefault>({
    {"default.replication.factor", &NodeFile::replicas},
    {"num.partitions", &NodeFile::partitions},
    {"offsets.topic.replication.factor", &NodeFile::offsets_replicas},
    {"transaction.state.log.min.isr", &NodeFile::transactions_min_isr},
    {"transaction.state.log.replication.factor", &NodeFile::transactions_replicas},
});

std::size_t count_up_to(std::string_view text, std::size_t most) {
  const std::size_t count = whole_number<std::size_t>(trimmed(text)).value_or(0);
  return count <= most ? count : 0;
}

void change_brokers(std::size_t count, const std::vector<DescribedTopic>& topics, ClusterSketch& sketch) {
  const ServerIds old = sketch.brokers;
  const auto is_removed = [&](std::int32_t id) {
    return count < old.size() && id >= old[count] && std::ranges::contains(old, id);
  };
  const auto loses_replica = [&](const DescribedPartition& one) { return model::has_any(one.replicas, is_removed); };
  if (model::has_any(topics, [&](const DescribedTopic& one) { return model::has_any(one.partitions, loses_replica); }))
    return;
  if (model::has_any(sketch.combined, is_removed)) return;
  const bool is_ephemeral =
      std::ranges::all_of(old, [&](std::int32_t id) { return std::ranges::contains(sketch.ephemeral, id); });
  resize_servers(count, sketch.controllers, &Rack::brokers, sketch.brokers, sketch.racks);
  for (ServerIds* list : {&sketch.down, &sketch.ephemeral}) std::erase_if(*list, is_removed);
  std::erase_if(sketch.per_broker, [&](const auto& row) { return is_removed(row.first); });
  if (is_ephemeral) std::ranges::set_difference(sketch.brokers, old, std::back_inserter(sketch.ephemeral));
}

void change_replicas(std::size_t count, const ClusterSketch& sketch, std::vector<DescribedTopic>& topics) {
  ReplicaResizer resizer(sketch.brokers, sketch.down, sketch.racks);
  for (const DescribedTopic& topic : topics) {
    for (const DescribedPartition& partition : topic.partitions) resizer.count(partition.replicas);
  }
  for (DescribedTopic& topic : topics) {
    const std::int32_t least = topic.name.starts_with("__") ? topic.replication_factor.value_or(1) : 1;
    topic.replication_factor = std::max(static_cast<std::int32_t>(count), least);
    for (DescribedPartition& partition : topic.partitions) {
      if (partition.replicas.empty()) continue;
      resizer.resize(topic.name, count, partition.replicas, partition.isr);
      const auto is_gone = [&](std::int32_t id) { return !std::ranges::contains(partition.replicas, id); };
      for (ServerIds* list : {&partition.adding, &partition.removing, &partition.eligible})
        std::erase_if(*list, is_gone);
      if (!partition.leader || !is_gone(*partition.leader)) continue;
      if (partition.isr.empty()) partition.isr = partition.replicas;
      partition.leader = partition.isr.front();
    }
  }
}

}  // namespace

ClusterChanges cluster_changes_of(const ScenarioEdits& edits, const std::vector<std::string>& settings) {
  ClusterChanges changes{count_up_to(edits.brokers, kBrokersMax), count_up_to(edits.racks, kRackLetters),
                         count_up_to(edits.replicas, model::kReplicasMax)};
  for (const std::string_view setting : settings) {
    const std::size_t equals = setting.find('='), value = count_up_to(setting.substr(equals + 1), INT16_MAX);
    const std::string_view key = scoped_key_of(setting.substr(0, equals)).key;
    if (value > 0 && std::ranges::count(kNewTopicDefaults, key, &NewTopicDefault::key) > 0)
      changes.defaults[std::string(key)] = static_cast<std::int32_t>(value);
  }
  return changes;
}

void change_defaults(const ClusterChanges& changes, std::vector<NodeFile>& nodes) {
  for (const auto& [key, value] : changes.defaults) {
    for (NodeFile& node : nodes) node.*std::ranges::find(kNewTopicDefaults, key, &NewTopicDefault::key)->member = value;
  }
}

void change_layout(const ClusterChanges& changes, ClusterSketch& sketch, std::vector<DescribedTopic>& topics) {
  if (changes.brokers > 0) change_brokers(changes.brokers, topics, sketch);
  if (changes.racks > 0 && changes.racks <= sketch.brokers.size())
    resize_racks(changes.racks, sketch.brokers, sketch.controllers, sketch.racks);
  if (changes.replicas > 0 && changes.replicas <= sketch.brokers.size())
    change_replicas(changes.replicas, sketch, topics);
}

}  // namespace scenarios
