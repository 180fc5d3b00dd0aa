#include "scenarios/cluster/merging/assumed_values.h"

#include <algorithm>
#include <string>
#include <string_view>

namespace scenarios {
namespace {

constexpr std::string_view kMinInsyncKey = "min.insync.replicas";

bool is_reported(const StatedSetting* setting, SettingOrigin least) {
  return setting != nullptr && setting->origin >= least;
}

bool knows_placement(const std::vector<const NodeFile*>& brokers, const ClusterInput& input) {
  const bool has_racks = model::has_any(brokers, [](const NodeFile* broker) { return !broker->rack.empty(); });
  const bool trusts_files = !input.assumes_placement && !model::has_any(input.processes, [](const ProcessPart& part) {
    return part.has_open_rack;
  });
  return std::all_of(brokers.begin(), brokers.end(), [&](const NodeFile* broker) {
    if (is_reported(broker->find("broker.rack"), SettingOrigin::log)) return true;
    return trusts_files && broker->has_own_file && broker->rack.empty() != has_racks;
  });
}

// kafka-topics.sh prints inherited values too (TopicCommand hides only Kafka's built-in defaults). If no topic shows
// the value of the brokers' files, then a dynamic default, which outranks those files, may be in force.
bool topics_contradict(std::int32_t value, const std::vector<DescribedTopic>& topics) {
  const auto is_other = [&](const DescribedConfig& config) {
    return config.key == kMinInsyncKey && config.value != std::to_string(value);
  };
  return !topics.empty() && std::all_of(topics.begin(), topics.end(), [&](const DescribedTopic& topic) {
    return model::has_any(topic.configs, is_other);
  });
}

bool knows_default_min_insync(const std::vector<const NodeFile*>& brokers, const std::vector<DescribedTopic>& topics,
                              const ClusterInput& input) {
  const std::int32_t value = brokers.front()->broker.min_insync_replicas;
  const bool trusts_files = !input.assumes_settings && !topics_contradict(value, topics);
  return std::all_of(brokers.begin(), brokers.end(), [&](const NodeFile* broker) {
    const StatedSetting* setting = broker->find(kMinInsyncKey);
    if (setting == nullptr || broker->broker.min_insync_replicas != value) return false;
    return is_reported(setting, SettingOrigin::cluster_default) || (trusts_files && broker->has_own_file);
  });
}

bool is_state_assumed(const DescribedPartition& partition) {
  return !partition.has_isr || !partition.adding.empty() || !partition.removing.empty() || partition.is_reassigned;
}

}  // namespace

AssumedValues assumed_values_of(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch,
                                const std::vector<DescribedTopic>& topics, const ClusterInput& input) {
  std::vector<const NodeFile*> brokers;
  for (const NodeFile& node : nodes) {
    if (node.is_broker) brokers.push_back(&node);
  }
  const bool has_all = !brokers.empty() && brokers.size() >= sketch.brokers.size();
  AssumedValues assumed;
  assumed.placement = !has_all || !knows_placement(brokers, input);
  assumed.default_min_insync_replicas = !has_all || !knows_default_min_insync(brokers, topics, input);
  for (const DescribedTopic& topic : topics) {
    if (!topic.has_settings || model::has_any(topic.partitions, is_state_assumed)) assumed.topics.insert(topic.name);
  }
  return assumed;
}

}  // namespace scenarios
