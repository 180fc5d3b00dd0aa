#include "tools/cluster_files/folder_clusters.h"

#include <algorithm>
#include <iterator>

#include "model/base/small_vec.h"
#include "model/base/stable_sort.h"
#include "tools/cluster_files/compose_stacks.h"
#include "tools/cluster_files/deployments/deployment_draft.h"
#include "tools/cluster_files/deployments/strimzi.h"
#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/file_kinds.h"
#include "tools/cluster_files/readers/suspect_text.h"
#include "tools/cluster_files/readers/text_lines.h"
#include "tools/cluster_files/yaml/yaml_documents.h"

namespace scenarios {
namespace {

// What some files say about the identity of their cluster.
struct ClusterIdentity {
  enum class Nodes : std::uint8_t { none, some, all } nodes = Nodes::none;
  std::set<std::string> defined{};  // what a cluster has only once
  std::set<std::string> coordinators{};
};
struct ClusterClaim {
  std::vector<ClusterFile> files;
  ClusterIdentity identity{};
  std::string strimzi_name{};
  bool is_of_one_host = false;  // a Compose stack whose brokers need a server outside of it
  bool is_export = false;       // neither a server's settings nor a deployment, so a second copy adds nothing
};
struct ClaimedCluster {
  std::vector<const ClusterClaim*> claims;
  ClusterIdentity identity;
  std::set<std::string_view> exports;  // the texts

  bool has_copy_of(const ClusterClaim& claim) const {
    return claim.is_export && exports.contains(claim.files.front().text);
  }
  void add(const ClusterClaim& claim) {
    if (claim.is_export && !exports.insert(claim.files.front().text).second) return;
    claims.push_back(&claim);
    identity.nodes = std::max(identity.nodes, claim.identity.nodes);
    identity.defined.insert(claim.identity.defined.begin(), claim.identity.defined.end());
    identity.coordinators.insert(claim.identity.coordinators.begin(), claim.identity.coordinators.end());
  }
};

void claim_coordinators(std::string_view key, std::string_view value, ClusterIdentity& identity) {
  if (key != "zookeeper.connect" && key != "controller.quorum.voters" && key != "controller.quorum.bootstrap.servers")
    return;
  if (value.find_first_of("${<") != std::string_view::npos || !has_text(value, ":")) return;
  const std::size_t root = key == "zookeeper.connect" ? std::min(value.find('/'), value.size()) : value.size();
  for (const std::string_view server : split_at_any(value.substr(0, root), ",[]"))
    identity.coordinators.insert(
        std::string(server.substr(server.find_last_of("@/") + 1)).append(trimmed(value.substr(root))));
}

void claim_node(const std::vector<Property>& properties, ClusterIdentity& identity) {
  std::string id, roles;
  for (const Property& property : properties) {
    const std::string_view value = trimmed(property.value, kLineBlanks);
    if ((property.key == "node.id" || property.key == "broker.id") && whole_number<std::uint32_t>(value)) id = value;
    if (property.key == "process.roles") roles = value;
    claim_coordinators(property.key, value, identity);
  }
  identity.defined.insert(id.empty() ? "template " + roles : "node " + id);
}

void claim_resources(const ClusterFile& file, ClusterClaim& claim) {
  for (const Value& document : read_yaml(Source("", file.text)).value.value_or(std::vector<Value>())) {
    for (const Value* resource : strimzi_resources_in(document)) {
      const std::string kind(text_at(*resource, "kind")), name(text_at(*resource, "metadata name"));
      if (kind == "Kafka") claim.identity.nodes = ClusterIdentity::Nodes::all;
      const std::string owner =
          kind == "Kafka" ? name : std::string(text_at(*resource, "metadata labels strimzi.io/cluster"));
      if (claim.strimzi_name.empty()) claim.strimzi_name = owner;
      claim.identity.defined.insert(std::string(owner).append(" ").append(kind).append(" ").append(name));
    }
  }
}

void claim_output_line(std::string_view line, ClusterIdentity& identity) {
  for (const std::string_view label : {"Topic:", "topic ", "All configs for broker", "Feature:"}) {
    if (line.starts_with(label)) identity.defined.insert(std::string(label).append(word_after(line, label)));
  }
  if (line.starts_with("CurrentVoters:")) identity.defined.emplace("quorum");
  const std::string_view value = text_after(line, "=");
  claim_coordinators(trimmed(line.substr(0, line.find('='))), value.substr(0, value.find(" sensitive=")), identity);
}

ClusterClaim claim_of(const ClusterFile& file) {
  ClusterClaim claim{{file}};
  const std::vector<InputKind> kinds = recognise_file(file.text).kinds;
  if (kinds == std::vector{InputKind::deployment}) {
    claim_resources(file, claim);
  } else if (kinds == std::vector{InputKind::process}) {
    claim.identity.nodes = ClusterIdentity::Nodes::some;
    claim_node(split_settings(file.text).entries, claim.identity);
  } else {
    for_each_text_line(file.text, [&](std::string_view line) { claim_output_line(line, claim.identity); });
  }
  return claim;
}

// The time depends on the size of `a`.
bool are_rivals(const ClusterIdentity& a, const ClusterIdentity& b) {
  const auto share = [&](std::set<std::string> ClusterIdentity::*member) {
    return std::ranges::any_of(a.*member, [&](const std::string& one) { return (b.*member).contains(one); });
  };
  using enum ClusterIdentity::Nodes;
  return (std::min(a.nodes, b.nodes) != none && std::max(a.nodes, b.nodes) == all) ||
         share(&ClusterIdentity::defined) ||
         (!a.coordinators.empty() && !b.coordinators.empty() && !share(&ClusterIdentity::coordinators));
}

// Compares the label, the words of the paths and then the folder.
std::tuple<bool, std::ptrdiff_t, bool> nearness(const ClusterClaim& a, const ClusterClaim& b) {
  const std::string &one = a.files.front().name, &other = b.files.front().name;
  const auto words_of = [](std::string_view path) { return split_at_any(path.substr(0, path.rfind('.')), "/-_. "); };
  return {!a.strimzi_name.empty() && a.strimzi_name == b.strimzi_name,
          std::ranges::count_if(words_of(one),
                                [words = words_of(other)](auto word) { return std::ranges::contains(words, word); }),
          path_beside(one, "") == path_beside(other, "")};
}

void join_cluster(const ClusterClaim& claim, std::vector<ClaimedCluster>& clusters) {
  const bool has_nodes = claim.identity.nodes != ClusterIdentity::Nodes::none;
  const auto fits = [&](const ClaimedCluster& one) {
    return one.has_copy_of(claim) || !are_rivals(claim.identity, one.identity);
  };
  const auto rank = [&](const ClaimedCluster& one) {
    return std::pair(has_nodes && fits(one), nearness(claim, *one.claims.front()));
  };
  const auto nearest = std::ranges::max_element(clusters, {}, rank);
  bool has_joined = false;
  ClaimedCluster other;
  if (nearest != clusters.end()) {
    const auto best = rank(*nearest);
    for (ClaimedCluster& cluster : clusters) {
      if (rank(cluster) != best || !fits(cluster) || (has_nodes && has_joined)) continue;
      cluster.add(claim);
      has_joined = true;
    }
    if (has_joined || clusters.size() == kFolderClustersMax) return;
    // Two exports may both describe the same servers.
    for (const ClusterClaim* known : nearest->claims) {
      if (!has_nodes && !are_rivals(known->identity, claim.identity)) other.add(*known);
    }
  }
  other.add(claim);
  clusters.push_back(std::move(other));
}

// Of a stack without a broker.
std::string problem_of_stack(const std::vector<ClusterFile>& stack) {
  for (const ClusterFile& file : stack) {
    std::string suspicion = suspicion_of(file.text, Suspected::settings);
    if (!suspicion.empty()) return suspicion;
  }
  for (const Value& document : read_yaml(Source("", stack.front().text)).value.value_or(std::vector<Value>())) {
    const auto is_override = [](const Member& service) {
      return service.value.find("image") == nullptr && service.value.find("build") == nullptr;
    };
    const Value* services = document.find("services");
    if (services != nullptr && model::has_any(services->members, is_override))
      return "is an override that Compose does not read by default";
  }
  return "";
}

bool needs_other_host(const ClusterClaim& stack) {
  std::set<std::string> own{"localhost", "127.0.0.1", "0.0.0.0", "host.docker.internal"};
  for (const ClusterFile& file : stack.files) {
    for (const Value& document : read_yaml(Source("", file.text)).value.value_or(std::vector<Value>())) {
      const Value* services = document.find("services");
      for (const Member& service : (services == nullptr ? document : *services).members)
        own.insert({service.key, std::string(text_at(service.value, "hostname")),
                    std::string(text_at(service.value, "container_name"))});
    }
  }
  return model::has_any(stack.identity.coordinators, [&](const std::string& address) {
    return !own.contains(address.substr(0, address.find(':')));
  });
}

// Some clusters have one Compose file for each host. Such files name the same servers, and define different nodes. The
// reader knows the variables of each only if they share their name or their folder.
void add_stack(ClusterClaim stack, std::vector<ClusterClaim>& claims) {
  stack.is_of_one_host = needs_other_host(stack);
  const auto is_same_cluster = [&](const ClusterClaim& known) {
    const std::string &one = stack.files.front().name, &other = known.files.front().name;
    return known.is_of_one_host && known.identity.coordinators == stack.identity.coordinators &&
           (file_name_of(one) == file_name_of(other) || path_beside(one, "") == path_beside(other, "")) &&
           !model::has_any(stack.identity.defined,
                           [&](const auto& node) { return known.identity.defined.contains(node); });
  };
  const auto known = stack.is_of_one_host ? std::ranges::find_if(claims, is_same_cluster) : claims.end();
  if (known == claims.end()) return claims.push_back(std::move(stack));
  known->identity.defined.merge(stack.identity.defined);
  for (ClusterFile& file : stack.files) {
    if (std::ranges::count(known->files, file.name, &ClusterFile::name) == 0) known->files.push_back(std::move(file));
  }
}

void claim_stacks(std::vector<std::vector<ClusterFile>> stacks, std::vector<ClusterClaim>& claims,
                  FolderClusters& found) {
  const auto has = [&](ClusterIdentity::Nodes nodes) {
    return model::has_any(claims, [&](const ClusterClaim& one) { return one.identity.nodes == nodes; });
  };
  const bool has_properties = has(ClusterIdentity::Nodes::some);
  std::vector<ClusterFile> faulty;
  for (std::vector<ClusterFile>& stack : stacks) {
    const Result<Deployment> read = read_deployment(stack);
    const std::string name = stack.front().name;
    if (read.value && read.value->hides_settings && has_properties) {
      found.unread[name] = "gives its brokers files of settings, which Fencepost cannot combine with their variables";
    } else if (read.value) {
      ClusterClaim claim{std::move(stack), {ClusterIdentity::Nodes::all}};
      for (const DeployedProcess& process : read.value->processes) claim_node(process.properties, claim.identity);
      add_stack(std::move(claim), claims);
    } else if (const Problem& error = read.errors.front(); error.code == "own-command") {
      found.unread[name] = "cannot be used: " + error.message + "; " + error.hint;
    } else if (read.errors.front().code == "no-broker") {
      found.unread[name] = problem_of_stack(stack);
      if (found.unread[name].empty()) found.unread.erase(name);
    } else {
      found.unread[name] = "cannot be used: " + read.errors.front().message;
      if (faulty.empty()) faulty = std::move(stack);
    }
  }
  // Without other servers, the reader reports the error with its place.
  if (!faulty.empty() && !has_properties && !has(ClusterIdentity::Nodes::all)) claims.push_back({std::move(faulty)});
}

}  // namespace

std::map<std::string, std::optional<std::string>> variable_files_of(const std::vector<ClusterFile>& files) {
  std::map<std::string, std::optional<std::string>> opened;
  std::vector<ClusterFile> stack;
  for (const ClusterFile& file : files) {
    if (!file.read_beside || !is_deployment(file.text) || !is_compose_file(file.text)) continue;
    stack.emplace_back(file).read_beside = [&](const std::string& path) {
      return opened[path_beside(file.name, path)] = file.read_beside(path);
    };
  }
  if (!stack.empty()) read_deployment(stack);
  return opened;
}

FolderClusters separate_clusters(std::vector<ClusterFile> files) {
  FolderClusters found;
  std::vector<std::vector<ClusterFile>> stacks = take_compose_stacks(files);
  for (const std::vector<ClusterFile>& stack : stacks) {
    for (const auto& [path, text] : variable_files_of(stack)) found.variable_files.insert(path);
  }
  std::vector<ClusterClaim> claims;
  for (const ClusterFile& file : files) {
    if (found.variable_files.contains(path_beside("", file.name))) continue;
    ClusterClaim& claim = claims.emplace_back(claim_of(file));
    claim.is_export = claim.identity.nodes == ClusterIdentity::Nodes::none && !is_deployment(file.text);
  }
  claim_stacks(std::move(stacks), claims, found);
  model::stable_sort(claims, std::greater(), [](const ClusterClaim& one) { return one.identity.nodes; });
  std::vector<ClaimedCluster> clusters;
  for (const ClusterClaim& claim : claims) {
    const bool is_fragment = claim.identity.nodes == ClusterIdentity::Nodes::some &&
                             claim.identity.coordinators.empty() && claim.identity.defined.contains("template ");
    if (is_fragment && claims.front().identity.nodes == ClusterIdentity::Nodes::all) {
      found.unread[claim.files.front().name] = "has settings of a broker, but no deployment names it";
    } else {
      join_cluster(claim, clusters);
    }
  }
  for (const ClaimedCluster& cluster : clusters) {
    std::vector<ClusterFile>& own = found.clusters.emplace_back();
    for (const ClusterClaim* claim : cluster.claims) std::ranges::copy(claim->files, std::back_inserter(own));
  }
  return found;
}

}  // namespace scenarios
