#include "tools/cluster_files/deployments/strimzi.h"

#include <algorithm>
#include <array>
#include <utility>

#include "model/base/small_vec.h"
#include "model/base/stable_sort.h"
#include "scenarios/json/text_parts.h"
#include "tools/cluster_files/deployments/deployment_sources.h"
#include "tools/cluster_files/deployments/strimzi_zones.h"
#include "tools/cluster_files/yaml/yaml_documents.h"

namespace scenarios {
namespace {

constexpr std::string_view kClusterLabel = "metadata labels strimzi.io/cluster";
constexpr std::string_view kNextIds = "metadata annotations strimzi.io/next-node-ids";

// The operator ignores these keys in spec.kafka.config (KafkaClusterSpec.FORBIDDEN_PREFIXES and its exceptions).
// Strimzi 0.48 has allowed three more, and runs nothing older than Kafka 4.0.
bool is_forbidden(std::string_view key, std::string_view version) {
  constexpr auto kAllowed =
      std::to_array<std::string_view>({"controller.quorum.election.backoff.max.ms",
                                       "controller.quorum.election.timeout.ms", "controller.quorum.fetch.timeout.ms"});
  constexpr auto kAllowedLater = std::to_array<std::string_view>(
      {"broker.session.timeout.ms", "broker.heartbeat.interval.ms", "controller.socket.timeout.ms"});
  if (std::ranges::contains(kAllowedLater, key))
    return whole_number<int>(version.substr(0, version.find('.'))).value_or(4) < 4;
  return key.starts_with("broker.") || (key.starts_with("controller.") && !std::ranges::contains(kAllowed, key)) ||
         key == "node.id" || key == "process.roles" || key == "zookeeper.connect" ||
         key == "zookeeper.metadata.migration.enable";
}

// A KafkaNodePool, or the brokers of a Kafka resource that uses no node pools.
struct NodePool {
  std::string name;
  YamlDocument resource;
  YamlPlace at;  // of its number of replicas
  std::size_t replicas = 0;
  bool is_broker = true, is_controller = false, is_ephemeral = false;
  std::vector<std::int32_t> ids{};
};

// A small pool reaches three zones only together with the other pools of its role.
std::vector<const Value*> peers_of(const NodePool& pool, const std::vector<NodePool>& pools) {
  std::vector<const Value*> peers;
  for (const NodePool& other : pools) {
    if (&other == &pool || (pool.replicas < 3 && other.is_broker == pool.is_broker))
      peers.push_back(other.resource.root);
  }
  return peers;
}

std::vector<Property> properties_of_config(const Value* config) {
  std::vector<Property> properties;
  if (config == nullptr) return properties;
  for (const Member& member : config->members) {
    if (!member.value.is_string()) continue;
    properties.push_back({member.key, member.value.text, member.key_at.offset, member.key_end, member.value.at.offset,
                          member.value.end});
  }
  return properties;
}

// The annotation is a list of ids and ranges, such as "[3, 4, 10-20]". The operator ignores an invalid annotation.
std::vector<std::pair<std::int32_t, std::int32_t>> next_id_ranges(const Value& pool) {
  const std::string_view text = trimmed(text_at(pool, kNextIds));
  std::vector<std::pair<std::int32_t, std::int32_t>> ranges;
  if (!text.starts_with('[') || !text.ends_with(']')) return ranges;
  for (const std::string_view part : split_at_any(text, "[],")) {
    const std::size_t dash = part.find('-');
    const auto first = whole_number<std::int32_t>(trimmed(part.substr(0, dash)));
    const auto last =
        dash == std::string_view::npos ? first : whole_number<std::int32_t>(trimmed(part.substr(dash + 1)));
    if (!first || !last) return {};
    ranges.emplace_back(*first, *last);
  }
  return ranges;
}

class StrimziReader {
 public:
  StrimziReader(std::span<const YamlDocument> resources, DeploymentDraft& draft) : draft_(draft) {
    for (const YamlDocument& resource : resources) {
      const std::string_view kind = text_at(*resource.root, "kind");
      (kind == "Kafka" ? clusters_ : kind == "KafkaTopic" ? topics_ : pool_resources_).push_back(resource);
    }
  }

  void read() {
    if (clusters_.size() > 1) {
      draft_.fail(place_at(clusters_[1], "metadata name"), "several-clusters",
                  "the files hold " + std::to_string(clusters_.size()) + " Kafka resources",
                  "give the resources of one cluster; for an overlay, give the output of kubectl kustomize");
    } else if (clusters_.size() == 1) {
      name_ = text_at(*clusters_.front().root, "metadata name");
      read_cluster(clusters_.front());
    } else if (!pool_resources_.empty()) {
      draft_.fail(place_at(pool_resources_.front(), "kind"), "missing-resource",
                  "the files hold a KafkaNodePool, but no Kafka resource", "give the file of the Kafka resource too");
    }
    for (const YamlDocument& topic : topics_) read_topic(topic);
    if (!other_clusters_.empty()) {
      draft_.doubt(Doubt::cluster, "Resources labelled for " + shown_names(other_clusters_) +
                                       " are left out, because the cluster is " + shown_name(name_) +
                                       "; correct their label strimzi.io/cluster, or give that label to --ignore.");
    }
  }

 private:
  static YamlPlace place_at(const YamlDocument& resource, std::string_view path) {
    const Value* value = value_at(*resource.root, path);
    return place_of_value(resource.file, value != nullptr ? *value : *resource.root);
  }

  // A resource without the label counts as a part of the cluster, because Kustomize often adds the label.
  bool is_of_cluster(const YamlDocument& resource) {
    const std::string_view label = text_at(*resource.root, kClusterLabel);
    if (label.empty() || label == name_) return true;
    if (!draft_.is_ignored(label)) other_clusters_.emplace(label);
    return false;
  }

  std::optional<std::int32_t> count_at(const YamlDocument& resource, std::string_view path, std::int32_t min) {
    if (value_at(*resource.root, path) == nullptr) return std::nullopt;
    const auto count = whole_number<std::int32_t>(text_at(*resource.root, path));
    if (count && *count >= min) return count;
    std::string key(path);
    std::replace(key.begin(), key.end(), ' ', '.');
    draft_.fail(place_at(resource, path), "bad-value", key + " must be a whole number from " + std::to_string(min),
                "write the number, or give the resource as kubectl get -o yaml prints it");
    return std::nullopt;
  }

  void read_cluster(const YamlDocument& kafka) {
    std::vector<NodePool> pools = read_pools(kafka);
    if (draft_.has_failed()) return;
    // Early versions of Strimzi required spec.zookeeper in KRaft mode too.
    const std::string_view kraft = text_at(*kafka.root, "metadata annotations strimzi.io/kraft");
    const bool has_controllers = model::has_any(pools, [](const NodePool& pool) { return pool.is_controller; });
    const bool is_kraft = has_controllers || kraft == "enabled" || value_at(*kafka.root, "spec zookeeper") == nullptr;
    if (!model::has_any(pools, [](const NodePool& pool) { return pool.is_broker; }) || is_kraft != has_controllers) {
      draft_.fail(place_at(kafka, "metadata name"), "missing-resource",
                  "the files hold no KafkaNodePool with " +
                      std::string(is_kraft && !has_controllers && !pools.empty() ? "controllers" : "brokers") +
                      " for the cluster " + shown_name(name_),
                  "give its node pools too: kubectl get kafka,kafkanodepool,kafkatopic -o yaml");
      return;
    }
    if (kraft == "migration" || kraft == "rollback") {
      draft_.doubt(Doubt::cluster, "The cluster is migrating between ZooKeeper and KRaft, and runs in " +
                                       std::string(is_kraft ? "KRaft" : "ZooKeeper") + " mode.");
    }
    if (!is_kraft && text_at(*kafka.root, "spec zookeeper storage type") == "ephemeral") {
      draft_.doubt(Doubt::cluster, "ZooKeeper keeps its data, although spec.zookeeper.storage is ephemeral.");
    }
    check_ready(kafka, Doubt::cluster);
    read_version(*kafka.root);
    read_other_features(*kafka.root);
    assign_ids(pools);
    add_kafka_sources(kafka, draft_);
    for (const NodePool& pool : pools) {
      const std::string spec = pool.resource.root == kafka.root ? "spec kafka" : "spec";
      if (pool.is_controller) add_resource_source(pool.resource, "spec replicas", "controller.quorum.voters", draft_);
      if (pool.is_ephemeral) add_resource_source(pool.resource, spec + " storage", kStorageKey, draft_);
    }
    add_processes(kafka, pools, is_kraft);
  }

  // The operator turns these sections into settings of the brokers.
  void read_other_features(const Value& kafka) {
    for (const std::string section : {"authorization", "listeners", "quotas"}) {
      if (value_at(kafka, "spec kafka " + section) != nullptr) draft_.add_other_setting("spec.kafka." + section);
    }
    if (value_at(kafka, "spec kafka tieredStorage") != nullptr)
      draft_.add_other_setting("remote.log.storage.system.enable", "true");
  }

  void read_version(const Value& kafka) {
    std::string_view version = text_at(kafka, "spec kafka version");
    if (version.empty()) version = text_at(kafka, "status kafkaVersion");
    if (version.empty()) return;
    draft_.add_version(version);
    const std::string_view level = text_at(kafka, "spec kafka metadataVersion");
    const std::string line(level.substr(0, level.find('-')));
    if (line.empty() || version == line || version.starts_with(line + ".")) return;
    draft_.assume("The cluster has the features of Kafka " + shown_name(version) +
                  ", although its metadataVersion is " + shown_name(level) +
                  "; the output of kafka-features.sh describe shows the real features.");
  }

  std::vector<NodePool> read_pools(const YamlDocument& kafka) {
    const std::string_view wanted = text_at(*kafka.root, "metadata annotations strimzi.io/node-pools");
    std::vector<NodePool> pools;
    std::set<std::string> names;
    for (const YamlDocument& resource : pool_resources_) {
      if (wanted == "disabled" || !is_of_cluster(resource)) continue;
      NodePool pool = read_pool(resource, "spec", std::string(text_at(*resource.root, "metadata name")));
      read_roles(pool);
      check_ready(resource, Doubt::cluster);
      if (!names.insert(pool.name).second) {
        draft_.fail(place_at(resource, "metadata name"), "conflict",
                    "two node pools have the name " + shown_name(pool.name),
                    "give each pool once; for an overlay, give the output of kubectl kustomize");
      }
      if (pool.replicas > 0) pools.push_back(std::move(pool));
    }
    if (names.empty() && wanted != "enabled" && value_at(*kafka.root, "spec zookeeper") != nullptr) {
      pools.push_back(read_pool(kafka, "spec kafka", "kafka"));
    }
    // Kubernetes lists resources by name, and the operator numbers the nodes in that order.
    model::stable_sort(pools, [](const NodePool& a, const NodePool& b) { return a.name < b.name; });
    return pools;
  }

  NodePool read_pool(const YamlDocument& resource, const std::string& spec, std::string name) {
    NodePool pool{std::move(name), resource, place_at(resource, spec + " replicas")};
    const auto replicas = count_at(resource, spec + " replicas", spec == "spec" ? 0 : 1);
    if (!replicas) draft_.fail(pool.at, "missing-key", "this resource has no number of replicas", "add replicas");
    pool.replicas = static_cast<std::size_t>(replicas.value_or(0));
    nodes_ += pool.replicas;
    draft_.has_room_for(pool.at, nodes_);
    const auto is_ephemeral = [](const Value& storage) { return text_at(storage, "type") == "ephemeral"; };
    const Value* storage = value_at(*resource.root, spec + " storage");
    if (storage == nullptr) return pool;
    const Value* volumes = value_at(*storage, "volumes");
    if (volumes != nullptr && volumes->items.size() > 1) draft_.add_other_setting("log.dirs", "...,...");
    pool.is_ephemeral = volumes != nullptr ? model::has_any(volumes->items, is_ephemeral) : is_ephemeral(*storage);
    if (volumes != nullptr && pool.is_ephemeral &&
        !std::all_of(volumes->items.begin(), volumes->items.end(), is_ephemeral)) {
      draft_.assume("Only some volumes of " + shown_name(pool.name) +
                    " are ephemeral, but a restart loses all of them.");
    }
    return pool;
  }

  void read_roles(NodePool& pool) {
    const Value* roles = value_at(*pool.resource.root, "spec roles");
    bool is_valid = roles != nullptr && !roles->items.empty();
    pool.is_broker = false;
    for (std::size_t i = 0; is_valid && i < roles->items.size(); ++i) {
      const std::string& role = roles->items[i].text;
      pool.is_broker = pool.is_broker || role == "broker";
      pool.is_controller = pool.is_controller || role == "controller";
      is_valid = role == "broker" || role == "controller";
    }
    if (is_valid) return;
    draft_.fail(place_at(pool.resource, "spec roles"), "bad-value", "spec.roles must list broker, controller or both",
                "write roles: [broker]");
  }

  // A node keeps the id in the pool's status. A new node gets an id from the annotation, or else the lowest free id.
  void assign_ids(std::vector<NodePool>& pools) {
    std::set<std::int32_t> taken;
    for (NodePool& pool : pools) {
      const Value* listed = value_at(*pool.resource.root, "status nodeIds");
      if (listed == nullptr) continue;
      for (const Value& item : listed->items) {
        const auto id = whole_number<std::int32_t>(item.text);
        if (id && *id >= 0 && pool.ids.size() < pool.replicas && taken.insert(*id).second) pool.ids.push_back(*id);
      }
    }
    std::size_t pools_numbered_in_turn = 0;
    for (NodePool& pool : pools) {
      const auto take = [&](std::int64_t first, std::int64_t last) {
        for (std::int64_t id = first; id <= last && pool.ids.size() < pool.replicas; ++id) {
          if (!draft_.count_copy(pool.at, 0)) return;
          if (taken.insert(static_cast<std::int32_t>(id)).second) pool.ids.push_back(static_cast<std::int32_t>(id));
        }
      };
      for (const auto& [first, last] : next_id_ranges(*pool.resource.root)) take(first, last);
      if (pool.ids.size() < pool.replicas) ++pools_numbered_in_turn;
      for (std::int32_t id = 0; pool.ids.size() < pool.replicas; ++id) {
        if (taken.insert(id).second) pool.ids.push_back(id);
      }
      std::sort(pool.ids.begin(), pool.ids.end());
    }
    if (pools_numbered_in_turn > 1) {
      draft_.assume_placement(
          "Node ids follow the alphabetical order of the node pools; kubectl get kafkanodepool -o yaml "
          "shows the real ids.");
    }
  }

  void add_processes(const YamlDocument& kafka, const std::vector<NodePool>& pools, bool is_kraft) {
    std::vector<Property> config = properties_of_config(value_at(*kafka.root, "spec kafka config"));
    std::erase_if(config, [&](const Property& property) {
      if (!is_worth_keeping(property.key)) {
        if (!property.value.empty()) draft_.add_other_setting(property.key);
        return true;
      }
      if (!is_forbidden(property.key, text_at(*kafka.root, "spec kafka version"))) return false;
      draft_.warn({kafka.file, property.key_begin, property.key_end}, "ignored-variable",
                  "Strimzi ignores " + shown_name(property.key), "");
      return true;
    });
    // A process has one file, and that is the file of its settings. Its pool may be in another file.
    const YamlPlace at = place_at(kafka, "metadata name");
    std::string voters;
    for (const NodePool& pool : pools) {
      if (!pool.is_controller) continue;
      for (const std::int32_t id : pool.ids) voters += (voters.empty() ? "" : ",") + std::to_string(id) + "@pod:9090";
    }
    imply_property(config, is_kraft ? "controller.quorum.voters" : "zookeeper.connect",
                   is_kraft ? voters : "zookeeper:2181", at);
    draft_.add_host(is_kraft ? "pod" : "zookeeper", "");
    const bool has_racks = value_at(*kafka.root, "spec kafka rack") != nullptr;
    std::set<std::string> guessed, used;
    std::size_t turn = 0, turn_of_controllers = 0;
    for (const NodePool& pool : pools) {
      PoolZones zones = zones_of(*pool.resource.root, peers_of(pool, pools), *kafka.root);
      if (zones.allowed.empty() && has_racks) zones.allowed = {"zone-1", "zone-2", "zone-3"};
      const bool is_pinned = zones.allowed.size() == 1;
      const std::string roles = !pool.is_controller ? "broker" : pool.is_broker ? "broker,controller" : "controller";
      for (const std::int32_t id : pool.ids) {
        if (draft_.has_failed()) return;
        DeployedProcess process{kafka.file, shown_name(name_) + "-" + shown_name(pool.name) + "-" + std::to_string(id),
                                config, pool.is_ephemeral};
        imply_property(process.properties, is_kraft ? "node.id" : "broker.id", std::to_string(id), at);
        if (is_kraft) imply_property(process.properties, "process.roles", roles, at);
        if (is_pinned || (pool.is_broker && !zones.allowed.empty())) {
          const std::string& zone = zones.allowed[is_pinned ? 0 : turn++ % zones.allowed.size()];
          imply_property(process.properties, "broker.rack", zone, place_at(kafka, "spec kafka rack"));
          if (pool.is_broker) used.insert(zone);
          if (!is_pinned) guessed.insert(zone);
          if (!is_pinned) draft_.guess_rack(id, zones.is_spread);
        } else if (zones.is_spread && !zones.allowed.empty()) {
          imply_property(process.properties, "broker.rack", zones.allowed[turn_of_controllers++ % zones.allowed.size()],
                         at);
        }
        draft_.add_process(at, std::move(process));
      }
    }
    if (!guessed.empty() && used.size() > 1) {
      draft_.assume_placement("Kubernetes spreads the brokers evenly over " + std::to_string(used.size()) +
                              " zones; give --broker-racks, or the output of kafka-configs.sh --describe --all.");
    }
    if (!has_racks && used.size() > 1) {
      draft_.doubt(Doubt::topics,
                   "Replicas are spread over the zones, although Kafka does not know the zones without "
                   "spec.kafka.rack; add the output of kafka-topics.sh --describe.");
    }
  }

  // A resource is only a request. Its status says whether the operator has carried it out.
  void check_ready(const YamlDocument& resource, Doubt about) {
    const Value* conditions = value_at(*resource.root, "status conditions");
    const auto is_unready = [](const Value& condition) {
      const std::string_view type = text_at(condition, "type");
      const bool holds = text_at(condition, "status") == "True";
      return type == "Ready" ? !holds
                             : holds && (type == "NotReady" || type == "ReconciliationPaused" || type == "Unmanaged");
    };
    const bool is_changing = value_at(*resource.root, "status replicasChange") != nullptr;
    if (!is_changing && (conditions == nullptr || !model::has_any(conditions->items, is_unready))) return;
    draft_.doubt(
        about,
        "The " + std::string(text_at(*resource.root, "kind")) + " resource " +
            shown_name(text_at(*resource.root, "metadata name")) + " is not ready, but counts as applied; " +
            (about == Doubt::topics ? "add the output of kafka-topics.sh --describe." : "audit the running cluster."));
  }

  void read_topic(const YamlDocument& resource) {
    const Value& root = *resource.root;
    if (clusters_.empty() && name_.empty()) name_ = text_at(root, kClusterLabel);
    if (!is_of_cluster(resource)) {
      if (!clusters_.empty()) return;
      draft_.fail(place_at(resource, kClusterLabel), "several-clusters", "the topics belong to several clusters",
                  "give the Kafka resource of one cluster too, or only its topics");
    }
    const std::string_view path = text_at(root, "spec topicName").empty() ? "metadata name" : "spec topicName";
    const YamlPlace at = place_at(resource, path);
    const std::string name(text_at(root, path));
    if (!topic_names_.insert(name).second) {
      draft_.fail(at, "conflict", "two KafkaTopic resources describe the topic " + shown_name(name),
                  "give each topic once; for an overlay, give the output of kubectl kustomize");
    }
    check_ready(resource, Doubt::topics);
    const auto partitions = count_at(resource, "spec partitions", 1);
    const auto replicas = count_at(resource, "spec replicas", 1);
    add_topic_sources(resource, name, draft_);
    draft_.add_topic({resource.file, at.begin, at.end, name, partitions, replicas,
                      properties_of_config(value_at(root, "spec config"))});
  }

  DeploymentDraft& draft_;
  std::vector<YamlDocument> clusters_, pool_resources_, topics_;
  std::string name_;  // of the cluster
  std::set<std::string> other_clusters_, topic_names_;
  std::size_t nodes_ = 0;
};

}  // namespace

std::vector<const Value*> strimzi_resources_in(const Value& document) {
  std::vector<const Value*> resources;
  const std::string_view kind = text_at(document, "kind");
  if (const Value* items = value_at(document, "items"); items != nullptr && kind.ends_with("List")) {
    for (const Value& item : items->items) {
      const std::vector<const Value*> inner = strimzi_resources_in(item);
      resources.insert(resources.end(), inner.begin(), inner.end());
    }
  } else if (text_at(document, "apiVersion").starts_with("kafka.strimzi.io/") &&
             (kind == "Kafka" || kind == "KafkaNodePool" || kind == "KafkaTopic")) {
    resources.push_back(&document);
  }
  return resources;
}

void read_strimzi(std::span<const YamlDocument> resources, DeploymentDraft& draft) {
  StrimziReader(resources, draft).read();
}

}  // namespace scenarios
