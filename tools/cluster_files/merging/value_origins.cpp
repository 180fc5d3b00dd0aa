#include "tools/cluster_files/merging/value_origins.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

namespace scenarios {
namespace {

using sim::Origin;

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

const DescribedConfig* min_insync_of(const DescribedTopic& topic) {
  const auto found = std::ranges::find(topic.configs, kMinInsyncKey, &DescribedConfig::key);
  return found == topic.configs.end() ? nullptr : &*found;
}

// kafka-topics.sh prints inherited values too (TopicCommand hides only Kafka's built-in defaults). A topic with another
// value may therefore inherit a dynamic default, which outranks the brokers' files. A topic without a value rules that
// out.
bool may_have_other_default(std::int32_t value, const std::vector<DescribedTopic>& topics) {
  bool has_other = false;
  for (const DescribedTopic& topic : topics) {
    const DescribedConfig* config = min_insync_of(topic);
    if (config == nullptr && topic.has_settings) return false;
    has_other = has_other || config == nullptr || config->value != std::to_string(value);
  }
  return has_other;
}

Origin origin_of_default(const std::vector<const NodeFile*>& brokers, const std::vector<DescribedTopic>& topics,
                         const ClusterInput& input) {
  const std::int32_t value = brokers.front()->broker.min_insync_replicas;
  const bool is_listed = std::ranges::count(input.topic_lists, TopicSource::description, &TopicList::source) > 0;
  const bool trusts_files = is_listed && !input.assumes_settings && !may_have_other_default(value, topics);
  Origin origin = Origin::read;
  for (const NodeFile* broker : brokers) {
    const StatedSetting* setting = broker->find(kMinInsyncKey);
    const bool is_known =
        is_reported(setting, SettingOrigin::cluster_default) || (trusts_files && broker->has_own_file);
    if (!is_known || broker->broker.min_insync_replicas != value) return Origin::assumed;
    if (setting == nullptr) origin = Origin::kafka_default;
  }
  return origin;
}

std::set<std::int32_t> unknown_racks_of(const std::vector<const NodeFile*>& brokers, const ClusterSketch& sketch,
                                        const ClusterInput& input) {
  const bool has_open_rack = std::ranges::any_of(input.processes, &ProcessPart::has_open_rack);
  if (sketch.racks.empty() && !has_open_rack) return {};
  std::set<std::int32_t> unknown(sketch.brokers.begin(), sketch.brokers.end());
  for (const NodeFile* broker : brokers) {
    const std::int32_t id = broker->id.value_or(sketch.brokers.front());
    const bool is_stated =
        broker->rack.empty() ? broker->has_own_file && !has_open_rack : !input.guessed_racks.contains(id);
    if (is_stated || is_reported(broker->find("broker.rack"), SettingOrigin::log)) unknown.erase(id);
  }
  return unknown;
}

bool is_state_assumed(const DescribedPartition& partition) {
  return !partition.has_isr || !partition.adding.empty() || !partition.removing.empty() || partition.is_reassigned;
}

void note_moves(const DescribedTopic& topic, ClusterKnowledge& knowledge) {
  for (const DescribedPartition& partition : topic.partitions) {
    if (partition.adding.empty() && partition.removing.empty()) continue;
    std::vector<std::int32_t> target = partition.replicas;
    std::erase_if(target, [&](std::int32_t id) { return std::ranges::contains(partition.removing, id); });
    if (!target.empty()) knowledge.moving.push_back({topic.name, partition.number, target});
  }
}

// Records in a format before 0.11 have no leader epoch, so a follower can truncate acknowledged records (KIP-101).
void note_old_format(const std::string& key, std::string_view value, const ClusterSketch& sketch,
                     ClusterKnowledge& knowledge) {
  const auto is_old = [](std::string_view version) {
    return version.starts_with("0.") && !version.starts_with("0.11");
  };
  if (key.ends_with("message.format.version") && is_old(value) && !is_old(sketch.version))
    knowledge.not_understood.push_back("The old message format of " + key + " is not simulated; raise or remove it.");
}

// The model leaves these out. The default of offsets.commit.required.acks is what the model does.
void note_keys(const NodeFile& node, const ClusterSketch& sketch, ClusterKnowledge& knowledge) {
  constexpr auto kDecisive = std::to_array<std::string_view>(
      {"eligible.leader.replicas.enable", "offsets.commit.required.acks", "unclean.recovery.strategy"});
  const auto note = [&](const std::string& key) {
    knowledge.not_understood.push_back("The setting " + key + " may affect replication, but is not simulated.");
  };
  for (const std::string& key : node.unknown) {
    if (may_decide_replication(key)) note(key);
  }
  for (const std::string& key : node.without_effect) {
    const StatedSetting* setting = node.find(key);
    const bool is_usual = setting == nullptr || setting->property.value == "-1" || setting->property.value == "false";
    if (!is_usual && (std::ranges::contains(kDecisive, key) || key.ends_with("placement.constraints"))) note(key);
    if (!is_usual) note_old_format(key, setting->property.value, sketch, knowledge);
  }
}

// The configuration of a managed Kafka is such a fragment. Amazon MSK, for example, allows unclean elections unless the
// fragment forbids them ("Default Amazon MSK configuration" in its developer guide).
void note_fragment(ClusterInput& input) {
  constexpr auto kWholeFileKeys = std::to_array<std::string_view>(
      {"broker.id", "node.id", "process.roles", "zookeeper.connect", "listeners", "log.dirs", "log.dir"});
  const auto settles = [&](const StatedSetting& setting) {
    return std::ranges::contains(kWholeFileKeys, setting.property.key) ||
           setting.property.key == "unclean.leader.election.enable";
  };
  const auto is_whole = [&](const ProcessPart& part) {
    return part.id || part.has_open_id || model::has_any(part.settings, settles);
  };
  if (input.processes.empty() || model::has_any(input.processes, is_whole)) return;
  if (std::ranges::count(input.topic_lists, TopicSource::description, &TopicList::source) > 0) return;
  input.doubt(file_name_of(input.processes.front().place.file->name) +
              " names no node, so a provider's defaults may allow unclean elections; set "
              "unclean.leader.election.enable, or add --topics.");
}

}  // namespace

void note_origins(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch,
                  const std::vector<DescribedTopic>& topics, ClusterInput& input) {
  ClusterKnowledge& knowledge = input.knowledge;
  std::vector<const NodeFile*> brokers;
  for (const NodeFile& node : nodes) {
    if (node.is_broker) brokers.push_back(&node);
    note_keys(node, sketch, knowledge);
  }
  note_fragment(input);
  const auto shows_isrs = [](const TopicList& list) { return list.source <= TopicSource::kcat; };
  if (!input.failed_disks.empty() && !model::has_any(input.topic_lists, shows_isrs)) {
    input.doubt(
        "A log folder of broker " + std::to_string(*input.failed_disks.begin()) +
        " has failed, and no file shows its partitions or any ISR; add the output of kafka-topics.sh --describe.");
  }
  ValueOrigins& origins = knowledge.origins;
  const bool has_all = !brokers.empty() && brokers.size() >= sketch.brokers.size();
  if (has_all && knows_placement(brokers, input))
    origins.placement = sketch.racks.empty() ? Origin::kafka_default : Origin::read;
  if (has_all) origins.default_min_insync_replicas = origin_of_default(brokers, topics, input);
  if (sketch.brokers.size() > 1) knowledge.unknown_racks = unknown_racks_of(brokers, sketch, input);
  for (const DescribedTopic& topic : topics) {
    TopicOrigins& own = origins.topics[topic.name];
    const bool inherits = min_insync_of(topic) == nullptr;
    if (topic.has_settings) own.settings = inherits ? Origin::kafka_default : Origin::read;
    if (!model::has_any(topic.partitions, is_state_assumed)) own.state = Origin::read;
    own.may_inherit_unseen = inherits && origins.default_min_insync_replicas == Origin::assumed;
    note_moves(topic, knowledge);
    for (const DescribedConfig& config : topic.configs) note_old_format(config.key, config.value, sketch, knowledge);
    for (const DescribedConfig& config : topic.configs) input.note_throttle({topic.name, 0, config.key, config.value});
  }
}

void note_warnings(const std::vector<Problem>& warnings, ClusterKnowledge& knowledge) {
  // After the first five, Fencepost does what Kafka does, or takes the less safe value. The readers judge single keys.
  constexpr auto kHarmless =
      std::to_array<std::string_view>({"conflict", "duplicate-key", "foreign-line", "ignored-variable",
                                       "unknown-version", "placeholder", "unknown-key"});
  std::vector<Problem> decisive = warnings;
  std::erase_if(decisive, [&](const Problem& warning) {
    return warning.is_about_unused_key || std::ranges::contains(kHarmless, warning.code);
  });
  for (const Problem& warning : few_of(std::move(decisive)))
    knowledge.not_understood.push_back(file_name_of(warning.file) + ": " + warning.message + ".");
  std::set<std::string> seen;
  std::erase_if(knowledge.not_understood, [&](const std::string& sentence) { return !seen.insert(sentence).second; });
}

}  // namespace scenarios
