#include "tools/cluster_files/deployments/compose.h"

#include <algorithm>
#include <map>
#include <utility>

#include "model/base/lower_case.h"
#include "model/rules/releases.h"
#include "scenarios/json/text_parts.h"
#include "tools/cluster_files/deployments/compose_topics.h"
#include "tools/cluster_files/deployments/deployment_sources.h"
#include "tools/cluster_files/deployments/kafka_images.h"
#include "tools/cluster_files/readers/text_lines.h"
#include "tools/cluster_files/yaml/yaml_documents.h"

namespace scenarios {
namespace {

constexpr std::string_view kResolveHint = "give the output of docker compose config";

std::string_view service_setting(const KafkaService& kafka, std::string_view key) {
  const Property* property = find_property(kafka.properties, key);
  return property != nullptr ? std::string_view(property->value) : std::string_view();
}

bool is_kraft_service(const KafkaService& kafka) { return !service_setting(kafka, "process.roles").empty(); }

// The text of the id, which may be invalid. It is empty if the process gets no id from its settings.
std::string_view written_id(const KafkaService& kafka) {
  const std::string_view node = service_setting(kafka, "node.id");
  const std::string_view id = node.empty() ? service_setting(kafka, "broker.id") : node;
  return id == "-1" ? std::string_view() : id;
}

// "kafka" of "1@kafka:9093" and of "CONTROLLER://kafka:9093"
std::string_view host_in_address(std::string_view address) {
  address.remove_prefix(address.find_last_of("@/") + 1);
  return address.substr(0, address.find(':'));
}

class ComposeReader {
 public:
  ComposeReader(std::span<const YamlDocument> documents, DeploymentDraft& draft)
      : documents_(documents), draft_(draft), services_(read_services(documents, draft)) {
    for (const ComposeService& service : services_) {
      for (const std::string& host : service.hosts) {
        by_host_.emplace(host, &service);
        draft_.add_host(host, service.name);
      }
    }
  }

  void read() {
    if (draft_.has_failed()) return;
    choose_services();
    check_includes();
    if (kafka_.empty()) {
      check_own_commands();
      draft_.fail(place_of_value(documents_.front().file, *documents_.front().root), "no-broker",
                  "no service of this Compose file is recognised as a Kafka broker",
                  "give the file that sets the brokers' KAFKA_ variables, or each broker's server.properties");
    }
    for (const KafkaService& kafka : kafka_) check_mode(kafka);
    if (draft_.has_failed()) return;
    check_one_cluster();
    add_processes();
    for (const KafkaService& kafka : kafka_) {
      if (!kafka.version.empty()) draft_.add_version(kafka.version);
      read_topics(kafka);
      add_service_sources(kafka, draft_);
      warn_of_ignored(kafka);
      for (const std::string& key : kafka.other_keys) draft_.add_other_setting(key);
    }
    for (const ComposeService& service : services_) read_created_topics(service, draft_);
    tell_assumptions();
  }

 private:
  void choose_services() {
    for (const ComposeService& service : services_) {
      std::optional<KafkaService> kafka = kafka_service_of(service);
      const std::string base = model::lower_case(service.missing_base);
      if (kafka && service.replicas.text != "0") {
        drop_keys_of_kraft(*kafka);
        kafka_.push_back(std::move(*kafka));
      } else if (!kafka && contains_any(base, {"kafka", "broker"}) && service.command.empty() &&
                 !contains_any(base, {"ui", "connect", "rest", "init", "setup", "exporter", "schema"})) {
        draft_.fail(service.at, "hidden-settings",
                    "the service " + shown_name(service.name) + " extends a service that is not in the files",
                    std::string(kResolveHint));
      }
    }
    // Compose starts a service with profiles only on request.
    const auto is_optional = [](const KafkaService& kafka) { return kafka.service->has_profiles; };
    if (std::all_of(kafka_.begin(), kafka_.end(), is_optional)) return;
    std::set<std::string> names;
    for (const KafkaService& kafka : kafka_) {
      if (is_optional(kafka)) names.insert(kafka.service->name);
    }
    std::erase_if(kafka_, is_optional);
    if (names.empty()) return;
    draft_.assume_placement("Services with profiles do not run (" + shown_names(names) +
                            "); remove their profiles to include them.");
  }

  // Kafka before 2.8 does not know these keys, and ignores them.
  void drop_keys_of_kraft(KafkaService& kafka) {
    const auto release = model::release_of(kafka.version);
    if (!release || release >= model::release_of("2.8.0") || !is_kraft_service(kafka)) return;
    std::erase_if(kafka.properties, [](const Property& p) {
      return p.key == "process.roles" || p.key == "node.id" || p.key.starts_with("controller.quorum.");
    });
    draft_.warn(kafka.service->at, "ignored-variable", "Kafka " + kafka.version + " ignores the keys of KRaft mode",
                "");
  }

  void check_own_commands() {
    for (const ComposeService& service : services_) {
      const std::optional<std::string> version = version_behind_own_command(service);
      if (!version) continue;
      draft_.fail(
          service.at, "own-command",
          "the service " + shown_name(service.name) + " starts the image of Kafka" +
              (version->empty() ? "" : " " + *version) + " with its own command, which is not read",
          "give each broker's server.properties" + (version->empty() ? "" : ", and --kafka-version " + *version));
    }
  }

  void check_includes() {
    for (const YamlDocument& document : documents_) {
      const Value* include = value_at(*document.root, "include");
      if (include == nullptr) continue;
      if (kafka_.empty()) {
        draft_.fail(place_of_value(document.file, *include), "hidden-settings",
                    "this Compose file has no Kafka broker, and the files that it includes are not read",
                    std::string(kResolveHint));
      }
      draft_.doubt(Doubt::cluster, "The files under include add no brokers; " + std::string(kResolveHint) + ".");
    }
  }

  void check_mode(const KafkaService& kafka) {
    if (is_kraft_service(kafka) || !service_setting(kafka, "zookeeper.connect").empty()) return;
    const std::string service = "the service " + shown_name(kafka.service->name);
    if (!kafka.hidden_settings.empty()) {
      draft_.fail(kafka.service->at, "hidden-settings",
                  service + " takes its settings from " + kafka.hidden_settings + ", which is not read",
                  has_text(kafka.hidden_settings, "properties") ? "give that properties file instead"
                                                                : std::string(kResolveHint));
      return;
    }
    std::string hint = "set one of them in its environment";
    if (!kafka.unset.empty()) hint = std::string(kResolveHint) + ", which fills in " + shown_names(kafka.unset);
    if (!kafka.ignored.empty()) hint = "its image ignores " + shown_names({kafka.ignored.begin(), kafka.ignored.end()});
    draft_.fail(kafka.service->at, "missing-key", service + " sets neither process.roles nor zookeeper.connect", hint);
  }

  std::string service_or_host(std::string_view host) const {
    const auto found = by_host_.find(host);
    return found != by_host_.end() ? found->second->name : std::string(host);
  }

  // Returns names for the quorum or the ZooKeeper ensemble that a process joins. Processes of one cluster share a name.
  std::set<std::string> coordinators_of(const KafkaService& kafka) {
    std::set<std::string> names;
    if (is_kraft_service(kafka)) {
      for (const std::string_view key : {"controller.quorum.voters", "controller.quorum.bootstrap.servers"}) {
        const std::vector<std::string_view> addresses = split_at_any(service_setting(kafka, key), ",");
        for (const std::string_view address : addresses) {
          if (!draft_.count_copy(kafka.service->at, address.size())) return names;
          const std::string_view host = host_in_address(address);
          const bool is_itself = addresses.size() == 1 && (host == "localhost" || host == "127.0.0.1") &&
                                 has_text(service_setting(kafka, "process.roles"), "controller");
          names.insert("quorum " + (is_itself ? kafka.service->name : service_or_host(host)));
        }
      }
      if (names.empty()) names.insert("quorum");
      return names;
    }
    const std::string_view connect = service_setting(kafka, "zookeeper.connect");
    const std::size_t slash = std::min(connect.find('/'), connect.size());
    const std::string prefix = "zookeeper /" + shown_name(trimmed(connect.substr(slash), "/")) + " ";
    for (const std::string_view address : split_at_any(connect.substr(0, slash), ",")) {
      if (!draft_.count_copy(kafka.service->at, address.size())) return names;
      names.insert(prefix + service_or_host(host_in_address(address)));
      // Each broker may name a different server of the same ensemble.
      const auto server = by_host_.find(host_in_address(address));
      if (server == by_host_.end()) continue;
      for (const std::string name : {"ZOO_SERVERS", "ZOOKEEPER_SERVERS"}) {
        const auto peers = server->second->environment.find(name);
        if (peers == server->second->environment.end()) continue;
        if (!draft_.count_copy(kafka.service->at, peers->second.value.text.size())) return names;
        for (const std::string_view word : split_at_any(peers->second.value.text, " ,;:=")) {
          if (by_host_.contains(word)) names.insert(prefix + service_or_host(word));
        }
      }
    }
    return names;
  }

  void check_one_cluster() {
    std::vector<std::set<std::string>> coordinators;
    std::map<std::string, std::vector<std::size_t>> members;
    for (const KafkaService& kafka : kafka_) {
      coordinators.push_back(coordinators_of(kafka));
      for (const std::string& name : coordinators.back()) members[name].push_back(coordinators.size() - 1);
    }
    std::set<std::size_t> reached{0};
    for (std::vector<std::size_t> next{0}; !next.empty();) {
      const std::size_t index = next.back();
      next.pop_back();
      for (const std::string& name : coordinators[index]) {
        for (const std::size_t other : std::exchange(members[name], {})) {
          if (reached.insert(other).second) next.push_back(other);
        }
      }
    }
    for (std::size_t i = 0; i < kafka_.size(); ++i) {
      if (reached.contains(i)) continue;
      draft_.fail(kafka_[i].service->at, "several-clusters",
                  "the services " + shown_name(kafka_.front().service->name) + " and " +
                      shown_name(kafka_[i].service->name) + " belong to different Kafka clusters",
                  "give the services of one cluster: docker compose config SERVICE...");
    }
  }

  std::size_t replicas_of(const KafkaService& kafka) {
    const ComposeService& service = *kafka.service;
    if (service.is_global) {
      draft_.fail(service.at, "hidden-settings",
                  "the service " + shown_name(service.name) +
                      " runs on every machine of a swarm, so the number of brokers is unknown",
                  "replace mode: global with the number of replicas");
    }
    if (service.replicas.text.empty()) return 1;
    const auto count = whole_number<std::uint32_t>(service.replicas.text);
    if (!count) {
      draft_.fail(service.at, "bad-value", "the replicas of " + shown_name(service.name) + " are not a whole number",
                  "write the number, or " + std::string(kResolveHint));
    }
    return count && draft_.has_room_for(service.at, *count) ? *count : 0;
  }

  // A controller has the id under which the voters list its host. ZooKeeper generates ids from 1001.
  std::string assumed_id(const KafkaService& kafka) {
    std::set<std::string_view> voters;
    for (const std::string_view voter : split_at_any(service_setting(kafka, "controller.quorum.voters"), ",")) {
      const std::string_view id = voter.substr(0, voter.find('@'));
      const bool is_own = std::ranges::contains(kafka.service->hosts, host_in_address(voter));
      if (is_own && !ids_.contains(std::string(id))) return std::string(id);
      voters.insert(id);
    }
    numbered_.insert(kafka.service->name);
    if (has_text(service_setting(kafka, "process.roles"), "controller")) {
      for (const std::string_view id : voters) {
        if (!ids_.contains(std::string(id))) return std::string(id);
      }
    }
    const auto reserved = whole_number<std::int32_t>(service_setting(kafka, "reserved.broker.max.id"));
    std::int64_t id = is_kraft_service(kafka) ? 1 : std::int64_t{reserved.value_or(1000)} + 1;
    while (ids_.contains(std::to_string(id)) || voters.contains(std::to_string(id))) ++id;
    return std::to_string(id);
  }

  void add_processes() {
    for (const KafkaService& kafka : kafka_) {
      if (written_id(kafka).empty()) continue;
      const auto [other, is_new] = ids_.emplace(written_id(kafka), kafka.service->name);
      if (is_new && replicas_of(kafka) <= 1) continue;
      draft_.fail(kafka.service->at, "duplicate-id",
                  is_new ? "all replicas of the service " + shown_name(other->second) + " have the same node id"
                         : "the services " + shown_name(other->second) + " and " + shown_name(kafka.service->name) +
                               " have the same node id",
                  "give each node a service and an id of its own");
    }
    for (const KafkaService& kafka : kafka_) {
      const ComposeService& service = *kafka.service;
      const std::size_t replicas = replicas_of(kafka);
      for (std::size_t i = 1; i <= replicas && !draft_.has_failed(); ++i) {
        DeployedProcess process{service.at.file, shown_name(service.name), kafka.properties, kafka.is_ephemeral,
                                kafka.open,      kafka.cluster_id};
        if (replicas > 1) process.name += "-" + std::to_string(i);
        if (written_id(kafka).empty()) {
          const std::string id = assumed_id(kafka);
          ids_.emplace(id, service.name);
          std::erase_if(process.properties,
                        [](const Property& p) { return p.key == "node.id" || p.key == "broker.id"; });
          imply_property(process.properties, is_kraft_service(kafka) ? "node.id" : "broker.id", id, service.at);
        }
        draft_.add_process(service.at, std::move(process));
      }
    }
  }

  // NAME:PARTITIONS:REPLICAS[:CLEANUP_POLICY], separated by commas.
  void read_topics(const KafkaService& kafka) {
    const auto& environment = kafka.service->environment;
    const auto topics = environment.find("KAFKA_CREATE_TOPICS");
    if (topics == environment.end()) return;
    const ComposeVariable& variable = topics->second;
    unset_.insert(variable.value.unset.begin(), variable.value.unset.end());
    defaulted_.insert(variable.value.defaulted.begin(), variable.value.defaulted.end());
    const auto separator = environment.find("KAFKA_CREATE_TOPICS_SEPARATOR");
    const bool has_separator = separator != environment.end() && separator->second.value.text.size() == 1;
    const std::string separators = ", \n\"'" + (has_separator ? separator->second.value.text : "");
    const YamlPlace& at = variable.value_at;
    for (const std::string_view entry : split_at_any(variable.value.text, separators)) {
      const std::vector<std::string_view> parts = split_at_any(entry, ":");
      if (parts.empty() || has_text(entry, "${") || !draft_.count_copy(at, entry.size())) continue;
      const auto count = [&](std::size_t index) -> std::optional<std::int32_t> {
        if (index >= parts.size() || parts[index] == "-1") return std::nullopt;
        const auto number = whole_number<std::int32_t>(parts[index]);
        if (number && *number > 0) return number;
        draft_.fail(at, "bad-value", "KAFKA_CREATE_TOPICS has an entry that is not NAME:PARTITIONS:REPLICAS",
                    "write orders:6:3,clicks:1:1");
        return std::nullopt;
      };
      DeployedTopic topic{at.file, at.begin, at.end, std::string(parts.front()), count(1), count(2), {}};
      add_created_topic_sources(topic, draft_);
      draft_.add_topic(std::move(topic));
      if (kafka.creates_topics) continue;
      draft_.assume(
          "The image ignores KAFKA_CREATE_TOPICS, but its topics exist as written; the output of "
          "kafka-topics.sh --describe shows the real topics.");
    }
  }

  void warn_of_ignored(const KafkaService& kafka) {
    for (const std::string& name : kafka.ignored) {
      const bool has_cfg = name.starts_with("KAFKA_CFG_");
      const std::string rest = name.substr(std::string_view(has_cfg ? "KAFKA_CFG_" : "KAFKA_").size());
      const std::string meant = (has_cfg ? "KAFKA_" : "KAFKA_CFG_") + rest;
      if (kafka.service->environment.contains(meant)) continue;
      draft_.warn(kafka.service->environment.at(name).name_at, "ignored-variable",
                  "this image ignores " + shown_name(name), "write " + shown_name(meant));
    }
  }

  // A restart keeps a container's own files, but a change of the Compose file replaces all containers at once.
  void tell_unmounted_logs() {
    std::set<std::string> misplaced, without_volume;
    for (const KafkaService& kafka : kafka_) {
      if (kafka.has_unmounted_log) (kafka.has_data_volume ? misplaced : without_volume).insert(kafka.service->name);
    }
    if (!misplaced.empty()) {
      draft_.doubt(Doubt::cluster, "The log directory of " + shown_names(misplaced) +
                                       " is outside its data volume, so a new container loses every record; make "
                                       "log.dirs and the volume agree.");
    }
    if (!without_volume.empty()) {
      draft_.assume("Nobody replaces the containers of " + shown_names(without_volume) +
                    ", whose logs are on no volume; mount a volume at log.dirs.");
    }
  }

  void tell_assumptions() {
    tell_unmounted_logs();
    std::map<std::string, std::set<std::string>> hidden;
    for (const KafkaService& kafka : kafka_) {
      unset_.insert(kafka.unset.begin(), kafka.unset.end());
      const std::vector<std::string>& of_replicas = kafka.service->replicas.defaulted;
      defaulted_.insert(kafka.defaulted.begin(), kafka.defaulted.end());
      defaulted_.insert(of_replicas.begin(), of_replicas.end());
      if (!kafka.hidden_settings.empty()) hidden[kafka.hidden_settings].insert(kafka.service->name);
    }
    for (const auto& [where, names] : hidden) {
      draft_.hide_settings();
      draft_.doubt(Doubt::cluster,
                   "Further settings of " + shown_names(names) + " are in " + where +
                       ", which Fencepost cannot combine with the variables; " +
                       (has_text(where, "properties") ? "give that file instead" : std::string(kResolveHint)) + ".");
    }
    if (!unset_.empty()) {
      draft_.doubt(Doubt::cluster, "The file gives no value for " + shown_names(unset_) +
                                       ", so the dependent settings are unknown; " + std::string(kResolveHint) + ".");
    }
    if (!defaulted_.empty()) {
      draft_.assume_settings("The file's defaults apply to " + shown_names(defaulted_) + "; " +
                             std::string(kResolveHint) + ".");
    }
    if (!numbered_.empty() && ids_.size() > 1) {
      draft_.assume_placement("The file gives no id to " + shown_names(numbered_) +
                              ", so ids follow the order of the services; set node.id or broker.id.");
    }
  }

  std::span<const YamlDocument> documents_;
  DeploymentDraft& draft_;
  std::vector<ComposeService> services_;
  std::map<std::string_view, const ComposeService*> by_host_;
  std::vector<KafkaService> kafka_;
  std::map<std::string, std::string> ids_;  // the service that has each id
  std::set<std::string> numbered_, unset_, defaulted_;
};

}  // namespace

void read_compose(std::span<const YamlDocument> documents, DeploymentDraft& draft) {
  ComposeReader(documents, draft).read();
}

}  // namespace scenarios
