#include "tools/cluster_files/merging/disagreements.h"

#include <algorithm>

#include "model/base/lower_case.h"
#include "model/rules/rules.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/key_tables.h"
#include "tools/cluster_files/readers/environment_file.h"
#include "tools/cluster_files/readers/release_clues.h"
#include "tools/cluster_files/readers/setting_sources.h"
#include "tools/cluster_files/readers/text_lines.h"

namespace scenarios {
namespace {

// The version of the report may differ from the simulated one, so the default of any version counts.
bool may_be_default(const StatedSetting& setting) {
  if (setting.is_unset || (setting.is_default && setting.origin != SettingOrigin::log)) return true;
  const std::string& key = setting.property.key;
  const std::string value = comparable_value(setting);
  const auto creation = std::ranges::find(kCreationDefaults, key, &CreationDefault::key);
  if (creation != kCreationDefaults.end()) return value == std::to_string(creation->of_kafka);
  const auto* of_broker = find_setting<model::BrokerSettings>(key);
  const auto* of_quorum = find_quorum_setting(key);
  return std::ranges::any_of(model::profiles(), [&](const model::Profile& profile) {
    return (of_broker != nullptr && model::lower_case(value_text(*of_broker, profile.broker)) == value) ||
           (of_quorum != nullptr && value_text(*of_quorum, profile.quorum) == value);
  });
}

bool has_node_id(const ProcessPart& part) {
  return part.id || find_stated(part.settings, "node.id") != nullptr ||
         find_stated(part.settings, "broker.id") != nullptr;
}

// Returns whether the key has Kafka's default if the part lacks it. A container's image may set other keys than those
// that the readers know, and a provider completes a file that names no cluster.
bool shows_absence(const ProcessPart& part, std::string_view key, const ClusterInput& input) {
  if (part.origin != SettingOrigin::file || input.hides_settings || find_stated(part.open, key) != nullptr)
    return false;
  const bool is_whole = find_stated(part.settings, "process.roles") != nullptr ||
                        find_stated(part.settings, "zookeeper.connect") != nullptr;
  return is_whole &&
         (std::ranges::contains(kPatchedKeys, key) || (!part.is_deployed && !is_environment(part.place.file->text)));
}

bool contradicts(const ProcessPart& part, const StatedSetting& reported, bool is_kraft, const ClusterInput& input) {
  const std::string& key = reported.property.key;
  const StatedSetting* stated = find_stated(part.settings, key);
  const bool differs = stated != nullptr && comparable_value(*stated) != comparable_value(reported);
  // A template cannot have the rack and the roles of each of its nodes.
  if (key == "broker.rack") return differs && has_node_id(part) && !part.has_guessed_rack;
  if (key == "process.roles") return differs && has_node_id(part);
  if (key == kProtocolVersion) return differs && !is_kraft;
  if (!is_simulated(key, is_kraft) && !std::ranges::contains(kPatchedKeys, key)) return false;
  if (stated == nullptr) return !may_be_default(reported) && shows_absence(part, key, input);
  return differs && !((reported.is_unset && may_be_default(*stated)) || (stated->is_unset && may_be_default(reported)));
}

void compare_with_report(const NodeFile& node, const ProcessPart& report, ClusterInput& input) {
  for (const StatedSetting& reported : report.settings) {
    const std::string& key = reported.property.key;
    if (const StatedSetting* used = node.find(key); used != nullptr && used->is_dynamic) continue;
    for (const ProcessPart* part : node.parts) {
      if (part == &report || !contradicts(*part, reported, node.says_kraft, input)) continue;
      const StatedSetting* stated = find_stated(part->settings, key);
      // A broker also logs its settings after a dynamic change, without saying which they are.
      input.disagree((stated != nullptr ? stated->key_place() : part->place).line(), reported.key_place().line(), key,
                     report.origin == SettingOrigin::log
                         ? "leave out the older file, or add the output of kafka-configs.sh --describe --all"
                         : "leave out the older file, or restart the node and export it again");
    }
  }
}

}  // namespace

std::string comparable_value(const StatedSetting& setting) {
  const std::string& key = setting.property.key;
  const std::string_view value = setting.is_unset ? "" : trimmed(setting.property.value, kLineBlanks);
  if (key == "broker.rack") return std::string(value);
  if (key == "process.roles")
    return std::string(has_text(value, "broker") ? "broker," : "") +
           (has_text(value, "controller") ? "controller" : "");
  if (key == kProtocolVersion) return std::to_string(release_line_of(value).value_or(-1));
  const std::optional<std::int64_t> number = whole_number<std::int64_t>(trimmed(value, "+"));
  return number ? std::to_string(*number) : model::lower_case(value);
}

void check_reports(const std::vector<NodeFile>& nodes, ClusterInput& input) {
  for (const NodeFile& node : nodes) {
    const ProcessPart* report = nullptr;
    for (const ProcessPart* part : node.parts) {
      if (part->origin != SettingOrigin::file && !part->is_partial) report = part;
    }
    if (report != nullptr) compare_with_report(node, *report, input);
  }
}

void use_least_defaults(std::vector<NodeFile>& nodes, const ClusterInput& input) {
  for (const CreationDefault& row : kCreationDefaults) {
    const auto value_of = [&](const NodeFile* node) { return (node->*row.member).value_or(row.of_kafka); };
    std::vector<NodeFile*> brokers;
    for (NodeFile& node : nodes) {
      if (node.is_broker && node.has_settings) brokers.push_back(&node);
    }
    if (brokers.empty()) return;
    NodeFile* least = std::ranges::min(brokers, {}, value_of);
    const NodeFile* most = std::ranges::max(brokers, {}, value_of);
    if (value_of(least) == value_of(most)) continue;
    least->*row.member = value_of(least);
    most->place_of(row.key).warning("conflict", input.name_of(least->place_of(row.key).line()) + " gives " +
                                                    std::string(row.key) + " the lower value " +
                                                    std::to_string(value_of(least)) + ", which is used");
  }
}

}  // namespace scenarios
