#include "tools/cluster_files/folder_clusters.h"

#include <algorithm>
#include <iterator>
#include <set>

#include "model/base/small_vec.h"
#include "tools/cluster_files/deployments/deployment_draft.h"
#include "tools/cluster_files/deployments/strimzi.h"
#include "tools/cluster_files/readers/file_kinds.h"
#include "tools/cluster_files/readers/text_lines.h"
#include "tools/cluster_files/yaml/yaml_documents.h"

namespace scenarios {
namespace {

// What one file says about the identity of its cluster.
struct ClusterClaim {
  std::string file, folder;  // the folder ends in a slash
  std::string deployment{};  // "properties", "compose" or "strimzi"; empty: the file defines no node
  std::set<std::string> defined{}, coordinators{};
};

void claim_node(const std::vector<Property>& properties, ClusterClaim& claim) {
  for (const auto& property : properties) {
    const std::string_view value = trimmed(property.value, " \t\r");
    if (value.find_first_of("${<") != std::string_view::npos) continue;
    if ((property.key == "node.id" || property.key == "broker.id") && value != "-1") claim.defined.emplace(value);
    if (property.key != "zookeeper.connect" && property.key != "controller.quorum.voters") continue;
    const std::size_t root = std::min(value.find('/'), value.size());
    const std::vector<std::string_view> servers = split_at_any(value.substr(0, root), ",");
    for (const std::string_view server : servers) {
      if (contains_any(server, {"localhost", "127.0.0.1"})) continue;
      claim.coordinators.insert(std::string(server).append(value.substr(root)));
    }
  }
}

void claim_deployment(const ClusterFile& file, ClusterClaim& claim) {
  const auto documents = read_yaml(Source("", file.text)).value;
  for (const Value& document : documents.value_or(std::vector<Value>())) {
    for (const Value* resource : strimzi_resources_in(document)) {
      if (text_at(*resource, "kind") != "Kafka") continue;
      claim.deployment = "strimzi";
      claim.defined.insert("Kafka");
    }
  }
  const auto read = is_compose_file(file.text) ? read_deployment({&file, 1}).value : std::nullopt;
  if (!read) return;
  claim.deployment = "compose";
  for (const DeployedProcess& process : read->processes) claim_node(process.properties, claim);
}

ClusterClaim claim_of(const ClusterFile& file) {
  ClusterClaim claim{file.name, file.name.substr(0, file.name.rfind('/') + 1)};
  const std::vector<InputKind> kinds = recognise_file(file.text).kinds;
  if (kinds == std::vector{InputKind::deployment}) claim_deployment(file, claim);
  if (kinds == std::vector{InputKind::process}) {
    claim.deployment = "properties";
    claim_node(split_settings(file.text).entries, claim);
  }
  if (!model::is_among(kinds, InputKind::description)) return claim;
  for_each_text_line(file.text, [&](std::string_view line) {
    if (line.starts_with("Topic:")) claim.defined.insert("topic " + std::string(word_after(line, "Topic:")));
  });
  return claim;
}

bool have_common(const std::set<std::string>& a, const std::set<std::string>& b) {
  return std::ranges::any_of(a, [&](const std::string& one) { return b.contains(one); });
}

bool are_rivals(const ClusterClaim& a, const ClusterClaim& b) {
  const bool is_apart =
      !a.coordinators.empty() && !b.coordinators.empty() && !have_common(a.coordinators, b.coordinators);
  if (a.folder == b.folder) {
    // Each broker of one cluster may name only its nearest ZooKeeper server.
    const bool is_certain = a.coordinators.size() > 1 || have_common(a.defined, b.defined);
    return is_apart && is_certain && a.deployment == "properties" && b.deployment == "properties";
  }
  const bool is_deployed_otherwise = !a.deployment.empty() && !b.deployment.empty() && a.deployment != b.deployment;
  return is_apart || is_deployed_otherwise || have_common(a.defined, b.defined);
}

}  // namespace

ClusterRivals separate_clusters(std::vector<ClusterFile>& files) {
  constexpr std::size_t kClaimsMax = 2'000, kNamedMax = 8;  // the readers refuse so many nodes
  std::vector<ClusterClaim> kept;
  ClusterRivals rivals;
  const auto is_removed = [&](const ClusterFile& file) {
    return model::has_any(rivals.removed, [&](const std::string& folder) { return file.name.starts_with(folder); });
  };
  std::vector<ClusterClaim> named;
  for (const ClusterFile& file : files) {
    if (is_removed(file) || kept.size() >= kClaimsMax || named.size() >= kNamedMax) continue;
    ClusterClaim claim = claim_of(file);
    const auto is_rival = [&](const ClusterClaim& other) { return are_rivals(other, claim); };
    const auto rival = std::ranges::find_if(kept, is_rival);
    if (rival == kept.end()) {
      if (!claim.deployment.empty() || !claim.defined.empty()) kept.push_back(std::move(claim));
    } else if (claim.folder != rival->folder && claim.folder.starts_with(rival->folder)) {
      rivals.removed.push_back(claim.folder);
    } else {
      if (named.empty()) named.push_back(*rival);
      if (std::ranges::all_of(named, is_rival)) named.push_back(std::move(claim));
    }
  }
  for (const ClusterClaim& claim : named) rivals.equal.push_back(claim.file);
  std::erase_if(files, is_removed);
  return rivals;
}

std::vector<ClusterFile> remove_other_stack(std::vector<ClusterFile>& files) {
  const auto is_compose = [](const ClusterFile& file) {
    return is_deployment(file.text) && is_compose_file(file.text);
  };
  std::vector<ClusterFile> stack;
  std::ranges::copy_if(files, std::back_inserter(stack), is_compose);
  if (stack.empty()) return {};
  const std::vector<Problem> errors = read_deployment(stack).errors;
  if (errors.empty() || errors.front().code != "no-broker") return {};
  std::erase_if(files, is_compose);
  return stack;
}

}  // namespace scenarios
