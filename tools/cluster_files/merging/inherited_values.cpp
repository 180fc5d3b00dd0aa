#include "tools/cluster_files/merging/inherited_values.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "model/base/lower_case.h"
#include "scenarios/plan/key_tables.h"
#include "tools/cluster_files/merging/cluster_settings.h"
#include "tools/cluster_files/merging/cluster_topics.h"
#include "tools/cluster_files/merging/topic_merge.h"
#include "tools/cluster_files/readers/tool_output.h"

namespace scenarios {
namespace {

struct InheritedKey {
  std::string_view of_topic, of_broker;
  std::string_view weakest{};  // the value that permits a loss; empty: the values have no such order
};
constexpr auto kInheritedKeys = std::to_array<InheritedKey>({
    {"min.insync.replicas", "min.insync.replicas", "1"},
    {"unclean.leader.election.enable", "unclean.leader.election.enable", "true"},
    {"flush.messages", "log.flush.interval.messages"},
    {"flush.ms", "log.flush.interval.ms"},
    {"max.message.bytes", "message.max.bytes"},
});

// Kafka and its tools give their topics settings of their own, except for the offsets topic.
bool may_inherit(const DescribedTopic& topic) {
  return !topic.is_deleted && (!topic.name.starts_with('_') || topic.name == sim::kConsumerOffsets);
}

// What the topics of an export show about its age.
enum class ExportAge : std::uint8_t { current, unclear, suspect };

const NodeFile& least_safe_server(const Setting<model::BrokerSettings>& row, const std::vector<NodeFile>& nodes) {
  const std::vector<const NodeFile*> deciding = deciding_nodes(row.key, nodes);
  return least_safe_node(row, deciding);
}

// Compares the topics' values of one key with the servers' files.
class InheritedKeyCheck {
 public:
  InheritedKeyCheck(const InheritedKey& key, bool is_dynamic, const std::vector<NodeFile>& nodes,
                    std::vector<DescribedTopic>& topics, ClusterInput& input)
      : key_(key),
        row_(*find_setting<model::BrokerSettings>(key.of_broker)),
        nodes_(nodes),
        server_(least_safe_server(row_, nodes)),
        setting_(server_.find(key.of_broker)),
        present_(value_text(row_, server_.broker)),
        topics_(topics),
        input_(input),
        ignores_files_(is_dynamic || is_exported()),
        age_(ignores_files_ ? ExportAge::current : age_of_export()) {}

  void check() {
    if (!knows_present_value()) return;
    check_declared_topics();
    if (ignores_files_) return;
    std::vector<DescribedTopic*> doubted;
    for (DescribedTopic& topic : topics_) {
      const DescribedConfig* config = config_of(topic);
      if (config == nullptr || config->is_override || is_present(*config)) continue;
      if (config->is_inherited ? !fits_some_server(*config) : age_ == ExportAge::suspect && may_inherit(topic)) {
        doubted.push_back(&topic);
      } else if (age_ == ExportAge::unclear && !config->is_inherited && may_inherit(topic) && hides_harm(*config)) {
        input_.assumptions.push_back(topic.name + " has its own " + config->key + "; export all topics.");
      }
    }
    if (!doubted.empty()) doubt(doubted);
  }

 private:
  const DescribedConfig* config_of(const DescribedTopic& topic) const {
    const auto found = std::ranges::find(topic.configs, key_.of_topic, &DescribedConfig::key);
    return found == topic.configs.end() ? nullptr : &*found;
  }
  // kafka-configs.sh shows the brokers as they run, so a topic with another value has its own.
  bool is_exported() const {
    const auto is_export = [](const ProcessPart* part) {
      return part->origin == SettingOrigin::in_force && !part->is_partial;
    };
    return (setting_ != nullptr && setting_->is_dynamic) || std::ranges::any_of(nodes_, [&](const NodeFile& node) {
             return std::ranges::any_of(node.parts, is_export);
           });
  }
  bool hides_harm(const DescribedConfig& config) const { return !key_.weakest.empty() && config.value != key_.weakest; }
  bool is_present(const DescribedConfig& config) const {
    // Without log.flush.interval.ms, a topic inherits the interval of the scheduler.
    if (present_.empty() && key_.of_topic == "flush.ms" &&
        config.value ==
            value_text(*find_setting<model::BrokerSettings>("log.flush.scheduler.interval.ms"), server_.broker))
      return true;
    return model::lower_case(config.value) == present_ || (config.is_default && setting_ == nullptr);
  }
  // The broker that answers shows its own value, also where the controller's value counts.
  bool fits_some_server(const DescribedConfig& config) const {
    return std::ranges::any_of(nodes_,
                               [&](const NodeFile& node) { return value_text(row_, node.broker) == config.value; });
  }

  // A provider completes a file that names no node and no cluster.
  bool knows_present_value() const {
    const bool is_whole = server_.has_own_file || server_.says_kraft || server_.says_zookeeper;
    return setting_ != nullptr || (is_whole && !input_.hides_settings && server_.find_open(key_.of_broker) == nullptr);
  }

  // A declaration lists all of a topic's own settings.
  void check_declared_topics() {
    std::map<std::string_view, const DescribedTopic*> without_key;
    for (const TopicList& list : input_.topic_lists) {
      for (const DescribedTopic& topic : list.topics) {
        if (list.source == TopicSource::deployment && config_of(topic) == nullptr) without_key[topic.name] = &topic;
      }
    }
    for (const DescribedTopic& topic : topics_) {
      const DescribedConfig* config = config_of(topic);
      if (config == nullptr || config->is_inherited || !without_key.contains(topic.name)) continue;
      if (is_less_safe(key_.of_topic, present_, config->value) && (config->is_override || age_ != ExportAge::suspect))
        input_.disagree(line_of(*without_key.at(topic.name)), line_of(*config), config->key + " of " + topic.name,
                        kDeclarationCure);
    }
  }

  // Every topic without a setting of its own shows an inherited value. It is therefore likely to be inherited if the
  // offsets topic has it. Without that topic, only a value that hides a harm is doubted, and only if a line of the
  // files has another one or several topics show it.
  ExportAge age_of_export() const {
    std::size_t hiding = 0;
    bool has_offsets_topic = false;
    for (const TopicList& list : input_.topic_lists) {
      for (const DescribedTopic& topic : list.topics) {
        if (list.source != TopicSource::description || !topic.has_settings) continue;
        const DescribedConfig* config = config_of(topic);
        if (config == nullptr || (may_inherit(topic) && is_present(*config))) return ExportAge::current;
        has_offsets_topic = has_offsets_topic || topic.name == sim::kConsumerOffsets;
        if (may_inherit(topic) && hides_harm(*config)) ++hiding;
      }
    }
    return has_offsets_topic || hiding > (setting_ == nullptr ? 1U : 0U) ? ExportAge::suspect : ExportAge::unclear;
  }

  void doubt(const std::vector<DescribedTopic*>& doubted) {
    const InputLine exported = line_of(*config_of(*doubted.front()));
    std::vector<std::string> names;
    std::set<std::string> replaced;
    for (DescribedTopic* topic : doubted) {
      names.push_back(topic->name);
      if (!is_less_safe(key_.of_topic, present_, config_of(*topic)->value)) continue;
      std::erase_if(topic->configs, [&](const DescribedConfig& config) { return config.key == key_.of_topic; });
      input_.knowledge.origins.topics[topic->name].settings = sim::Origin::assumed;
      replaced.insert(topic->name);
    }
    std::erase_if(input_.knowledge.sources, [&](const SettingSource& source) {
      return source.key == key_.of_topic && replaced.contains(source.topic);
    });
    input_.disagree(exported, server_.place_of(key_.of_broker).line(),
                    std::string(key_.of_topic) + ", which " + topics_named(names) + " may only have inherited",
                    "export the topics again, or add the output of kafka-configs.sh --describe --all --entity-type "
                    "topics");
  }

  InheritedKey key_;
  const Setting<model::BrokerSettings>& row_;
  const std::vector<NodeFile>& nodes_;
  const NodeFile& server_;        // the one whose value the scenario has
  const StatedSetting* setting_;  // of that server; null: it has Kafka's default
  std::string present_;
  std::vector<DescribedTopic>& topics_;
  ClusterInput& input_;
  bool ignores_files_;  // the files do not decide what the topics inherit
  ExportAge age_;
};

}  // namespace

void doubt_inherited_values(const std::vector<NodeFile>& nodes, const KafkaRelease& release,
                            std::vector<DescribedTopic>& topics, ClusterInput& input) {
  if (std::ranges::none_of(nodes, [](const NodeFile& node) { return node.is_broker && node.has_settings; })) return;
  for (const InheritedKey& key : kInheritedKeys) {
    // With eligible leader replicas, Kafka keeps the default minimum as a dynamic setting, which no file changes.
    const bool is_dynamic = release.has_eligible_leader_replicas && key.of_topic == "min.insync.replicas";
    InheritedKeyCheck(key, is_dynamic, nodes, topics, input).check();
  }
}

}  // namespace scenarios
