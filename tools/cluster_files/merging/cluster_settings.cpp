#include "tools/cluster_files/merging/cluster_settings.h"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>

#include "model/rules/rules.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/key_tables.h"
#include "tools/cluster_files/merging/cluster_topics.h"
#include "tools/cluster_files/readers/tool_output.h"

namespace scenarios {
namespace {

using NodeFiles = std::vector<const NodeFile*>;

constexpr std::string_view kMinInsync = "min.insync.replicas", kUnclean = "unclean.leader.election.enable";

template <typename Owner>
SketchSetting setting_of(const Setting<Owner>& row, const Owner& owner) {
  return {std::string(row.key), value_text(row, owner), row.kind == SettingKind::word || row.kind == SettingKind::text};
}

bool writes(const NodeFile& node, std::string_view key) {
  return std::find(node.written.begin(), node.written.end(), key) != node.written.end();
}

// A broker times its own heartbeats and its registration. The controllers' values decide the rest of the quorum's keys,
// including the length of a broker's session.
bool is_of_quorum(std::string_view key) {
  return find_quorum_setting(key) != nullptr && key != "broker.heartbeat.interval.ms" &&
         key != "initial.broker.registration.timeout.ms";
}

void add_per_broker(std::int32_t id, SketchSetting setting, ClusterSketch& sketch) {
  for (auto& [broker, settings] : sketch.per_broker) {
    if (broker != id) continue;
    settings.push_back(std::move(setting));
    return;
  }
  sketch.per_broker.push_back({id, {std::move(setting)}});
}

// The model has one value for all nodes, and any of them may become the leader or the active controller.
template <typename Owner>
void check_one_value(const Setting<Owner>& row, Owner NodeFile::*member, const NodeFile& used, const NodeFiles& nodes,
                     ClusterInput& input) {
  for (const NodeFile* node : nodes) {
    if (row.get(node->*member) == row.get(used.*member)) continue;
    input.disagree(used.place_of(row.key).line(), node->place_of(row.key).line(), std::string(row.key),
                   "give these nodes the same value, because the model has only one");
  }
}

// Somebody may expect a line to count, although Kafka takes the value from nodes of the other role.
template <typename Owner>
void warn_of_other_role(const Setting<Owner>& row, Owner NodeFile::*member, const NodeFile& used,
                        const std::vector<NodeFile>& nodes, const ClusterInput& input) {
  for (const NodeFile& node : nodes) {
    const StatedSetting* setting = node.find(row.key);
    if (node.is_controller || !used.is_controller || used.find_open(row.key) != nullptr || setting == nullptr ||
        setting->origin != SettingOrigin::file || row.get(node.*member) == row.get(used.*member))
      continue;
    setting->key_place().warning("conflict", "\"" + std::string(row.key) + "\" is taken from the controllers, and " +
                                                 input.name_of(used.place_of(row.key).line()) + " gives " +
                                                 value_text(row, used.*member));
  }
}

// All brokers get the settings of the first one, since these fit together.
void merge_brokers(const std::vector<NodeFile>& nodes, ClusterSketch& sketch, ClusterInput& input) {
  NodeFiles brokers, controllers;
  for (const NodeFile& node : nodes) (node.is_broker ? brokers : controllers).push_back(&node);
  if (brokers.empty()) brokers = controllers;
  for (const auto& row : broker_settings()) {
    if (std::ranges::none_of(nodes, [&](const NodeFile& node) { return writes(node, row.key); })) continue;
    if (row.key == kMinInsync || row.key == kUnclean || (is_of_controller(row.key) && !controllers.empty())) {
      const NodeFiles deciding = deciding_nodes(row.key, nodes);
      const NodeFile& used = least_safe_node(row, deciding);
      check_one_value(row, &NodeFile::broker, used, deciding, input);
      if (is_of_controller(row.key)) warn_of_other_role(row, &NodeFile::broker, used, nodes, input);
      sketch.config.push_back(setting_of(row, used.broker));
      continue;
    }
    SketchSetting common = setting_of(row, brokers.front()->broker);
    // A value that is inherited from another setting has no text, so it could not override a common value.
    if (std::ranges::any_of(brokers, [&](const NodeFile* node) { return value_text(row, node->broker).empty(); }))
      common.value.clear();
    for (const NodeFile* node : brokers) {
      SketchSetting own = setting_of(row, node->broker);
      if (node->is_broker && node->id && own.value != common.value) add_per_broker(*node->id, std::move(own), sketch);
    }
    if (!common.value.empty()) sketch.config.push_back(common);
  }
  std::sort(sketch.per_broker.begin(), sketch.per_broker.end(),
            [](const auto& a, const auto& b) { return a.first < b.first; });
}

// A scenario's names of racks are plainer than Kafka's may be: a character that it does not take is a hyphen.
std::string plain_name(const std::string& rack) {
  constexpr std::size_t kRackNameMax = 60;  // there is room for a number behind it
  std::string name;
  for (const char c : rack) {
    const bool is_plain =
        (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' || c == '-';
    const bool is_continued = (static_cast<unsigned char>(c) & 0xC0U) == 0x80U;
    if (name.size() < kRackNameMax && !is_continued) name += is_plain ? c : '-';
  }
  return name.find_first_not_of(".-") == std::string::npos ? "rack" : name;
}

// Which brokers stand in which rack, by Kafka's names: the plain ones of two racks may be the same.
class Racks {
 public:
  void place(const NodeFile& node, const ClusterSketch& sketch) {
    const bool is_dedicated = !node.is_broker && node.id && contains(sketch.controllers, *node.id);
    if (node.rack.empty() || (!node.is_broker && !is_dedicated)) return;
    const auto known = std::find(names_.begin(), names_.end(), node.rack);
    const auto i = static_cast<std::size_t>(known - names_.begin());
    if (known == names_.end()) {
      names_.push_back(node.rack);
      racks_.push_back({free_name(plain_name(node.rack)), {}});
    }
    std::vector<std::int32_t>& members = is_dedicated ? racks_[i].controllers : racks_[i].brokers;
    const std::int32_t id = node.id.value_or(sketch.brokers.front());
    members.insert(std::upper_bound(members.begin(), members.end(), id), id);
  }
  // Returns an empty text if every rack keeps its name.
  std::string renaming() const {
    constexpr std::size_t kToldMax = 3, kRackNameMax = 60;
    std::string text;
    std::size_t count = 0;
    for (std::size_t i = 0; i < names_.size(); ++i) {
      if (names_[i] == racks_[i].name || ++count > kToldMax) continue;
      text += (count == 1 ? "" : ", ") + (names_[i].size() > kRackNameMax ? "a long name" : json_string(names_[i])) +
              " is " + racks_[i].name;
    }
    if (count > kToldMax) text += ", and " + std::to_string(count - kToldMax) + " more";
    return count == 0 ? "" : "Rack names are limited to ASCII letters, digits and ._-, so " + text + ".";
  }
  std::vector<SketchRack> take() { return std::move(racks_); }

 private:
  std::string free_name(const std::string& plain) const {
    std::string name = plain;
    const auto is_it = [&](const SketchRack& rack) { return rack.name == name; };
    for (int i = 2; std::any_of(racks_.begin(), racks_.end(), is_it); ++i) name = plain + "-" + std::to_string(i);
    return name;
  }

  std::vector<std::string> names_;
  std::vector<SketchRack> racks_;  // by name
};

void set_in_sketch(SketchSetting setting, ClusterSketch& sketch) {
  std::erase_if(sketch.config, [&](const SketchSetting& other) { return other.key == setting.key; });
  sketch.config.push_back(std::move(setting));
}

// Returns an assumption, or an empty text.
std::string use_min_insync_of_controllers(const std::vector<NodeFile>& nodes, const model::Profile& profile,
                                          ClusterSketch& sketch, ClusterInput& input) {
  NodeFiles controllers;
  for (const NodeFile& node : nodes) {
    const StatedSetting* setting = node.find(kMinInsync);
    if (setting != nullptr && setting->origin >= SettingOrigin::cluster_default) return "";
    if (node.is_controller) controllers.push_back(&node);
  }
  const std::int32_t of_brokers = topic_defaults(sketch, profile).min_insync;
  if (controllers.empty()) {
    if (of_brokers == 1) return "";
    return "Controllers have min.insync.replicas=" + std::to_string(of_brokers) +
           ", which counts with eligible leader replicas; add a controller's file.";
  }
  const auto& row = *find_setting<model::BrokerSettings>(kMinInsync);
  const NodeFile* lowest = &least_safe_node(row, controllers);
  check_one_value(row, &NodeFile::broker, *lowest, controllers, input);
  const std::string value = std::to_string(lowest->broker.min_insync_replicas);
  if (lowest->broker.min_insync_replicas == of_brokers) return "";
  lowest->place_of(kMinInsync)
      .warning("conflict",
               "with eligible leader replicas, this controller's min.insync.replicas=" + value +
                   " is the cluster's default, and the brokers' " + std::to_string(of_brokers) + " has no effect",
               "set the cluster's default with kafka-configs.sh --entity-type brokers --entity-default");
  set_in_sketch({std::string(kMinInsync), value}, sketch);
  return "";
}

bool has_own_min_insync(const DescribedTopic& topic) {
  const auto is_it = [](const DescribedConfig& config) { return config.key == kMinInsync; };
  return std::any_of(topic.configs.begin(), topic.configs.end(), is_it);
}

void merge_quorum(const std::vector<NodeFile>& nodes, ClusterSketch& sketch, ClusterInput& input) {
  for (const auto& row : quorum_settings()) {
    const auto writes_it = [&](const NodeFile& node) { return writes(node, row.key); };
    // The release decides about eligible leader replicas.
    if (std::ranges::none_of(nodes, writes_it) || row.key == "eligible.leader.replicas.version") continue;
    const NodeFiles deciding = deciding_nodes(row.key, nodes);
    const NodeFile& used = *deciding.front();
    check_one_value(row, &NodeFile::quorum, used, deciding, input);
    if (is_of_quorum(row.key)) warn_of_other_role(row, &NodeFile::quorum, used, nodes, input);
    sketch.config.push_back(setting_of(row, used.quorum));
  }
}

}  // namespace

NodeFiles deciding_nodes(std::string_view key, const std::vector<NodeFile>& nodes) {
  NodeFiles deciding;
  for (const NodeFile& node : nodes) deciding.push_back(&node);
  const auto prefer = [&](const auto& holds) {
    if (std::ranges::any_of(deciding, holds)) std::erase_if(deciding, std::not_fn(holds));
  };
  const bool needs_controller = is_of_controller(key) || is_of_quorum(key);
  prefer([&](const NodeFile* node) { return needs_controller ? node->is_controller : node->is_broker; });
  prefer([&](const NodeFile* node) { return node->find_open(key) == nullptr; });
  return deciding;
}

const NodeFile& least_safe_node(const Setting<model::BrokerSettings>& row, const NodeFiles& nodes) {
  return *std::ranges::min(nodes, [&](const NodeFile* a, const NodeFile* b) {
    return is_less_safe(row.key, value_text(row, a->broker), value_text(row, b->broker));
  });
}

std::vector<std::string> merge_settings(const std::vector<NodeFile>& nodes, const ReleaseDecision& decision,
                                        const std::vector<DescribedTopic>& topics, ClusterSketch& sketch,
                                        ClusterInput& input) {
  merge_brokers(nodes, sketch, input);
  if (sketch.is_kraft) merge_quorum(nodes, sketch, input);
  std::vector<std::string> assumptions;
  if (decision.release.has_eligible_leader_replicas) {
    std::string assumption = use_min_insync_of_controllers(nodes, decision.profile, sketch, input);
    if (topics.empty() || !std::all_of(topics.begin(), topics.end(), has_own_min_insync)) {
      assumptions.push_back(std::move(assumption));
    }
  }
  for (const SketchSetting& level : decision.feature_levels) set_in_sketch(level, sketch);
  std::sort(sketch.config.begin(), sketch.config.end(),
            [](const SketchSetting& a, const SketchSetting& b) { return a.key < b.key; });
  Racks racks;
  for (const NodeFile& node : nodes) racks.place(node, sketch);
  assumptions.push_back(racks.renaming());
  sketch.racks = racks.take();
  std::erase(assumptions, "");
  return assumptions;
}

TopicDefaults topic_defaults(const ClusterSketch& sketch, const model::Profile& profile) {
  TopicDefaults defaults;
  defaults.min_insync = profile.broker.min_insync_replicas;
  defaults.is_unclean = profile.broker.unclean_leader_election_enable;
  for (const SketchSetting& setting : sketch.config) {
    if (setting.key == kMinInsync) defaults.min_insync = whole_number<std::int32_t>(setting.value).value_or(1);
    if (setting.key == kUnclean) defaults.is_unclean = setting.value == "true";
  }
  defaults.is_capped = profile.rules.min_isr_capped_by_replicas;
  defaults.heeds_unclean = !sketch.is_kraft || profile.rules.kraft.unclean_election_is_configurable;
  defaults.voters = sketch.combined;
  return defaults;
}

}  // namespace scenarios
