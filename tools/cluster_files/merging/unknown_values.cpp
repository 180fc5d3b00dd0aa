#include "tools/cluster_files/merging/unknown_values.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "scenarios/json/lookalikes.h"
#include "scenarios/plan/settings.h"
#include "tools/cluster_files/merging/disagreements.h"

namespace scenarios {
namespace {

constexpr std::string_view kUnknownMinimum = "min.insync.replicas";
constexpr std::int32_t kSafeReplicas = 3, kSafeMinimum = 2;

// A file without an id is a template, an unknown rack is an assumption of its own, and no limit depends on the number
// of partitions. An option may have given a CreationDefault its value.
bool is_needed(std::string_view key, const NodeFile& node, bool is_kraft, bool knows_voters) {
  if (key == "controller.quorum.voters") return !knows_voters;
  const auto creation = std::ranges::find(kCreationDefaults, key, &CreationDefault::key);
  if (creation != kCreationDefaults.end()) return !(node.*creation->member);
  return is_simulated(key, is_kraft) || key == "process.roles" || key == "zookeeper.metadata.migration.enable" ||
         key == (is_kraft ? kMetadataVersion : kProtocolVersion);
}

void use_stand_in(const std::string& key, std::int32_t brokers, NodeFile& node) {
  if (key == kUnknownMinimum) {
    node.broker.min_insync_replicas = std::min(kSafeMinimum, brokers);
    node.written.push_back(key);
  }
  const auto creation = std::ranges::find(kCreationDefaults, key, &CreationDefault::key);
  if (creation == kCreationDefaults.end()) return;
  const bool is_minimum = creation->member == &NodeFile::transactions_min_isr;
  const std::int32_t replicas = std::max(kSafeReplicas - 1, std::min(node.broker.min_insync_replicas, brokers)) + 1;
  node.*creation->member = std::min(is_minimum ? kSafeMinimum : replicas, brokers);
}

bool are_voters_known(const std::vector<NodeFile>& nodes, const ClusterInput& input) {
  return !input.voters.empty() || std::ranges::any_of(nodes, [](const NodeFile& node) { return !node.voters.empty(); });
}

void note_unknown_value(const StatedSetting& setting, ClusterInput& input) {
  input.knowledge.has_stand_ins = true;
  input.knowledge.not_understood.push_back(setting.property.key + " is unknown, because " +
                                           input.name_of(setting.key_place().line()) +
                                           " has a placeholder; write its value.");
}

}  // namespace

void replace_unknown_quorum(std::vector<NodeFile>& nodes, ClusterInput& input) {
  constexpr std::size_t kSafeControllers = 3;
  if (are_voters_known(nodes, input) || std::ranges::any_of(input.processes, &ProcessPart::is_deployed)) return;
  const StatedSetting* first = nullptr;
  for (NodeFile& node : nodes) {
    const StatedSetting* servers = node.find("controller.quorum.bootstrap.servers");
    if (servers == nullptr) continue;
    // A placeholder for a host is followed by a port, and a loop can repeat both.
    const std::string_view value = servers->property.value, placeholder = placeholder_in(value);
    const bool is_loop = placeholder.starts_with("{%") || placeholder.starts_with("<% ");
    if (placeholder.empty() ||
        (!is_loop && value.find(':', value.find(placeholder) + placeholder.size()) != std::string_view::npos))
      continue;
    node.bootstrap_servers = kSafeControllers;
    if (first == nullptr) first = servers;
  }
  if (first != nullptr) note_unknown_value(*first, input);
}

void replace_unknown_values(const ClusterSketch& sketch, std::vector<NodeFile>& nodes, ClusterInput& input) {
  const bool knows_voters = are_voters_known(nodes, input);
  std::set<std::string> noted;
  for (NodeFile& node : nodes) {
    for (const ProcessPart* part : node.parts) {
      for (const StatedSetting& open : part->open) {
        const std::string& key = open.property.key;
        if (node.find_open(key) != &open || !is_needed(key, node, sketch.is_kraft, knows_voters)) continue;
        use_stand_in(key, static_cast<std::int32_t>(sketch.brokers.size()), node);
        input.assumes_settings = true;
        if (noted.insert(key).second) note_unknown_value(open, input);
      }
    }
  }
}

void spare_single_replicas(const std::vector<NodeFile>& nodes, std::vector<DescribedTopic>& topics) {
  if (std::ranges::none_of(nodes, [](const NodeFile& node) { return node.find_open(kUnknownMinimum) != nullptr; }))
    return;
  const auto is_single = [](const DescribedPartition& partition) { return partition.replicas.size() == 1; };
  for (DescribedTopic& topic : topics) {
    if (std::ranges::any_of(topic.partitions, is_single) &&
        std::ranges::count(topic.configs, kUnknownMinimum, &DescribedConfig::key) == 0)
      topic.configs.push_back({std::string(kUnknownMinimum), "1", 0, 0, 0, topic.problems});
  }
}

}  // namespace scenarios
