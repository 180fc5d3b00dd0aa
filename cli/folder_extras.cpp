#include "cli/folder_extras.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "model/base/lower_case.h"
#include "model/base/small_vec.h"
#include "scenarios/json/text_parts.h"
#include "tools/cluster_files/deployments/deployment.h"
#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/file_kinds.h"

namespace cli {
namespace {

using FolderFiles = std::vector<scenarios::ClusterFile>;
using ReasonsByFile = std::map<std::string, std::string>;

// Each node's id, and whether the node is a controller too.
using NodeIdentities = std::set<std::pair<std::int32_t, bool>>;

void add_node_identity(const std::vector<scenarios::Property>& properties, NodeIdentities& nodes) {
  const bool is_controller = model::has_any(properties, [](const scenarios::Property& property) {
    return property.key == "process.roles" && property.value.find("controller") != std::string::npos;
  });
  for (const scenarios::Property& property : properties) {
    if (property.key != "node.id" && property.key != "broker.id") continue;
    const auto id = scenarios::whole_number<std::int32_t>(scenarios::trimmed(property.value));
    if (id && *id >= 0) nodes.emplace(*id, is_controller);
  }
}

bool deploys_other_nodes(const FolderFiles& deployments, const NodeIdentities& nodes) {
  if (deployments.empty() || nodes.empty()) return false;
  const scenarios::Result<scenarios::Deployment> read = scenarios::read_deployment(deployments);
  if (!read.value) return false;
  NodeIdentities deployed;
  for (const scenarios::DeployedProcess& process : read.value->processes)
    add_node_identity(process.properties, deployed);
  return !std::includes(nodes.begin(), nodes.end(), deployed.begin(), deployed.end());
}

FolderFiles files_without(FolderFiles files, const ReasonsByFile& reasons) {
  std::erase_if(files, [&](const scenarios::ClusterFile& file) { return reasons.contains(file.name); });
  return files;
}

// Returns the extras that have to go before the rest describes a cluster.
ReasonsByFile failing_extras(const FolderFiles& files, std::set<std::string> extras) {
  constexpr int kRoundsMax = 8;  // an error can hide the errors of other files
  ReasonsByFile all;
  if (extras.empty()) return {};
  for (int round = 1;; ++round) {
    const auto errors = scenarios::describe_cluster({files_without(files, all), {}, {}}).errors;
    if (errors.empty()) return all;
    if (extras.empty()) return {};
    const std::size_t before = extras.size();
    for (const scenarios::Problem& error : errors) {
      if (extras.erase(error.file) > 0) all[error.file] = "line " + std::to_string(error.line) + ": " + error.message;
    }
    if (extras.size() < before && round < kRoundsMax) continue;
    for (const std::string& name : std::exchange(extras, {})) {
      all[name] = "the files do not fit together: " + errors.front().message;
    }
  }
}

}  // namespace

std::vector<std::string> remove_unusable_extras(FolderFiles& files) {
  using scenarios::InputKind;
  std::set<std::string> extras;
  NodeIdentities nodes;
  FolderFiles deployments;
  bool has_properties = false;
  for (const scenarios::ClusterFile& file : files) {
    const std::vector<InputKind> kinds = scenarios::recognise_file(file.text).kinds;
    const std::string name = model::lower_case(file.name);
    if (model::is_among(kinds, InputKind::process) && (name.ends_with(".properties") || name.ends_with(".env"))) {
      has_properties = true;
      add_node_identity(scenarios::split_settings(file.text).entries, nodes);
    } else if (kinds != std::vector{InputKind::description} || !name.ends_with(".txt")) {
      extras.insert(file.name);
    }
    if (kinds == std::vector{InputKind::deployment}) deployments.push_back(file);
  }
  if (!has_properties) return {};
  ReasonsByFile reasons;
  const auto leave_out_other_cluster = [&](const FolderFiles& candidates) {
    if (!deploys_other_nodes(candidates, nodes)) return;
    for (const scenarios::ClusterFile& file : candidates) {
      reasons[file.name] = "the deployment has other nodes than the properties files";
      extras.erase(file.name);
    }
  };
  leave_out_other_cluster(deployments);
  reasons.merge(failing_extras(files_without(files, reasons), extras));
  leave_out_other_cluster(files_without(deployments, reasons));  // a broken file may have hidden the nodes
  files = files_without(std::move(files), reasons);
  std::vector<std::string> lines;
  lines.reserve(reasons.size());
  for (const auto& [name, reason] : reasons) lines.push_back(scenarios::file_name_of(name) + ": " + reason);
  return lines;
}

}  // namespace cli
