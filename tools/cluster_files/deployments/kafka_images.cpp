#include "tools/cluster_files/deployments/kafka_images.h"

#include <algorithm>
#include <array>
#include <utility>

#include "model/base/lower_case.h"
#include "model/base/small_vec.h"
#include "model/rules/releases.h"
#include "scenarios/json/text_parts.h"
#include "tools/cluster_files/readers/environment_file.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/readers/text_lines.h"

namespace scenarios {
namespace {

enum class ImageFamily : std::uint8_t { other, apache, confluent, confluent_local, bitnami, wurstmeister, debezium };

struct KafkaImage {
  std::string_view repository;
  ImageFamily family = ImageFamily::other;
  std::string_view log_directory;  // by default, without the leading slash
};
constexpr std::string_view kDefaultLogDirectory = "tmp/kafka-logs";
constexpr auto kKafkaImages = std::to_array<KafkaImage>({
    {"apache/kafka", ImageFamily::apache, kDefaultLogDirectory},
    {"apache/kafka-native", ImageFamily::apache, kDefaultLogDirectory},
    {"bitnami/kafka", ImageFamily::bitnami, "bitnami/kafka/data"},
    {"bitnamilegacy/kafka", ImageFamily::bitnami, "bitnami/kafka/data"},
    {"bitnamisecure/kafka", ImageFamily::bitnami, "bitnami/kafka/data"},
    {"confluent-local", ImageFamily::confluent_local, "tmp/kraft-combined-logs"},
    {"cp-enterprise-kafka", ImageFamily::confluent, "var/lib/kafka/data"},
    {"cp-kafka", ImageFamily::confluent, "var/lib/kafka/data"},
    {"cp-server", ImageFamily::confluent, "var/lib/kafka/data"},
    {"debezium/kafka", ImageFamily::debezium, "kafka/data"},
    {"wurstmeister/kafka", ImageFamily::wurstmeister, "kafka/kafka-logs"},
});

// Bitnami's image accepts these settings without CFG_ too. The list has only the keys that matter here.
constexpr auto kBitnamiAliases = std::to_array<std::string_view>({
    "advertised.listeners",
    "broker.id",
    "controller.quorum.voters",
    "default.replication.factor",
    "listeners",
    "log.dirs",
    "log.flush.interval.messages",
    "log.flush.interval.ms",
    "node.id",
    "num.partitions",
    "offsets.topic.replication.factor",
    "process.roles",
    "transaction.state.log.min.isr",
    "transaction.state.log.replication.factor",
    "zookeeper.connect",
    "zookeeper.connection.timeout.ms",
});

struct ImageName {
  std::string_view repository, tag;
};

// REGISTRY:PORT/OWNER/NAME:TAG@DIGEST
ImageName split_image(std::string_view image) {
  image = image.substr(0, image.find('@'));
  const std::size_t colon = image.find(':', image.rfind('/') + 1);
  if (colon == std::string_view::npos) return {image, {}};
  return {image.substr(0, colon), image.substr(colon + 1)};
}

KafkaImage image_of(std::string_view repository) {
  for (const KafkaImage& image : kKafkaImages) {
    if (!repository.ends_with(image.repository)) continue;
    const std::string_view prefix = repository.substr(0, repository.size() - image.repository.size());
    if (prefix.empty() || prefix.ends_with('/') || prefix.ends_with('}')) return image;
  }
  return {repository, ImageFamily::other, kDefaultLogDirectory};
}

// "3.6.1" of "3.6.1-debian-11-r0". A major version alone says too little.
std::string leading_version(std::string_view tag) {
  const std::string_view number = trimmed(tag.substr(0, tag.find_first_not_of("0123456789.")), ".");
  return has_text(number, ".") ? std::string(number) : "";
}

std::string kafka_version_in_confluent(std::string number) {
  constexpr auto kBeforeFive = std::to_array<std::pair<std::string_view, std::string_view>>(
      {{"3.0", "0.10.0"}, {"3.1", "0.10.1"}, {"3.2", "0.10.2"}, {"3.3", "0.11.0"}, {"4.0", "1.0"}, {"4.1", "1.1"}});
  if (const auto release = model::release_of_confluent(number); release && number.find('.') != number.rfind('.')) {
    return model::text_of(*release);
  }
  // Confluent publishes more patch releases than Kafka does.
  number.resize(std::min(number.size(), number.find('.', number.find('.') + 1)));
  if (const auto release = model::release_of_confluent(number)) {
    return std::string(model::release_lines()[static_cast<std::size_t>(release->line)].name);
  }
  for (const auto& [confluent, kafka] : kBeforeFive) {
    if (number == confluent) return std::string(kafka);
  }
  return "";
}

std::string kafka_version_in_tag(ImageFamily family, const ImageName& name) {
  const std::string_view tag = name.tag;
  if (family == ImageFamily::confluent || family == ImageFamily::confluent_local) {
    return kafka_version_in_confluent(leading_version(tag));
  }
  // SCALA-KAFKA, such as 2.13-2.8.1
  if (family == ImageFamily::wurstmeister)
    return leading_version(tag.substr(tag.starts_with("2.1") ? tag.find('-') + 1 : 0));
  if (family == ImageFamily::apache || family == ImageFamily::bitnami) return leading_version(tag);
  constexpr std::string_view kStrimziMark = "-kafka-";  // 0.45.0-kafka-3.9.0
  const std::size_t mark = tag.find(kStrimziMark);
  return mark == std::string_view::npos ? "" : leading_version(tag.substr(mark + kStrimziMark.size()));
}

// Returns an empty key for a variable that names no property.
std::string key_of_variable(const std::string& name) {
  if (!name.starts_with("KAFKA_")) return "";
  const PropertiesText split = split_environment(name + "=");
  return split.entries.size() == 1 ? split.entries.front().key : "";
}

// Does the simulation depend on the value?
bool decides_outcome(std::string_view key) {
  return shows_value(key) || key == "offsets.topic.replication.factor" || key.starts_with("log.flush.interval.");
}

// These keys name hosts. An unset variable in a host name does no harm.
bool needs_no_hosts(std::string_view key, std::string_view value) {
  if (key != "controller.quorum.voters") {
    return key == "zookeeper.connect" || key == "controller.quorum.bootstrap.servers" || key.ends_with("listeners") ||
           key == "advertised.host.name";
  }
  const std::vector<std::string_view> voters = split_at_any(value, ",");
  return std::none_of(voters.begin(), voters.end(),
                      [](std::string_view voter) { return has_text(voter.substr(0, voter.find('@')), "$"); });
}

bool is_within(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

bool runs_tool_or_shell(std::string_view words) {
  const bool is_shell = words == "true" || (words.ends_with("sh") && !contains_any(words, {" ", ".sh"}));
  return is_shell ||
         contains_any(words, {"kafka-topics", "kafka-console-", "kafka-configs", "kafka-acls", "kafka-storage",
                              "-perf-test", "cub kafka-ready", "connect-", "mirror-maker", "zookeeper-server-start",
                              "sleep infinity", "tail -f", "create-topic", "create_topic"});
}

class KafkaServiceReader {
 public:
  explicit KafkaServiceReader(const ComposeService& service)
      : service_(service),
        name_(split_image(service.image.text)),
        image_(image_of(name_.repository)),
        words_(service.entrypoint + " " + service.command) {
    kafka_.service = &service;
    const auto is_bitnami = [](const auto& variable) { return variable.first.starts_with("KAFKA_CFG_"); };
    has_bitnami_names_ = image_.family == ImageFamily::bitnami ||
                         (image_.family == ImageFamily::other && model::has_any(service.environment, is_bitnami));
  }

  std::optional<KafkaService> read() {
    // The images' start scripts write the variables into the properties. Kafka's own script does not.
    const bool runs_image_script = contains_any(
        words_, {"/docker/run", "/docker/launch", "/docker/configure", "kafka/run.sh", " /run.sh", "start-kafka"});
    const bool runs_kafka_directly = !runs_image_script && has_text(words_, "kafka-server-start");
    // An unknown image may apply its variables in its own entrypoint, as Bitnami's image does.
    const bool has_own_entrypoint =
        has_bitnami_names_ || (image_.family == ImageFamily::other && !has_text(words_, "--override"));
    if (!runs_kafka_directly || (has_own_entrypoint && service_.entrypoint.empty())) read_variables();
    if (runs_kafka_directly) read_overrides();
    find_hidden_settings(runs_kafka_directly);
    if (!runs_image_script && !runs_kafka_directly && !is_broker()) return std::nullopt;
    if (runs_image_script && image_.family == ImageFamily::other && !has_broker_settings()) return std::nullopt;
    if (kafka_.hidden_settings.empty()) add_single_node_defaults();
    add_sample_file_defaults();
    read_cluster_id();
    kafka_.version = kafka_version_in_tag(image_.family, name_);
    note_tag_variables();
    kafka_.has_bitnami_names = has_bitnami_names_;
    read_storage();
    kafka_.creates_topics = image_.family == ImageFamily::wurstmeister || image_.family == ImageFamily::other ||
                            image_.family == ImageFamily::debezium;
    return std::move(kafka_);
  }

 private:
  std::string_view value_of(std::string_view key) const {
    const Property* property = find_property(kafka_.properties, key);
    return property != nullptr ? std::string_view(property->value) : std::string_view();
  }
  bool has(std::string_view key) const { return !value_of(key).empty(); }
  std::string_view variable(const std::string& name) const {
    const auto found = service_.environment.find(name);
    return found != service_.environment.end() ? std::string_view(found->second.value.text) : std::string_view();
  }
  void set_default(std::string_view key, std::string value) {
    if (!has(key)) imply_property(kafka_.properties, key, std::move(value), service_.at);
  }
  void note_variables(const ComposeText& text, bool with_unset) {
    if (with_unset) kafka_.unset.insert(text.unset.begin(), text.unset.end());
    kafka_.defaulted.insert(text.defaulted.begin(), text.defaulted.end());
  }
  // A variable in the image matters only if it decides the version.
  void note_tag_variables() {
    if (!kafka_.version.empty()) note_variables(service_.image, false);
    if (image_.family == ImageFamily::debezium) return;
    const ComposeText tag =
        interpolate(name_.tag.empty() ? name_.repository.substr(name_.repository.rfind('/') + 1) : name_.tag);
    kafka_.unset.insert(tag.unset.begin(), tag.unset.end());
  }

  void set(const std::string& key, const ComposeVariable& variable) {
    has_settings_ = true;
    const std::string_view value = trimmed(variable.value.text, " \t\r\n");
    const bool is_open = !variable.value.unset.empty() && !needs_no_hosts(key, value);
    // An unknown name without a value can be a name and a password that lack their "=".
    const bool lacks_value = variable.value.unset.size() == 1 && value == "${" + variable.value.unset.front() + "}";
    const bool is_dropped =
        is_worth_keeping(key) ? is_open && !decides_outcome(key) : key != "create.topics" && !lacks_value;
    if (is_dropped && !value.empty()) kafka_.other_keys.insert(key);
    if (!is_worth_keeping(key)) return;
    if (decides_outcome(key) && key != "zookeeper.connect") note_variables(variable.value, is_open);
    if (is_open) open_keys_.insert(key);
    if (is_open && decides_outcome(key)) kafka_.open.push_back(property_of(key, variable));
    if (is_open || value.empty()) return;
    const auto [place, is_new] = places_.emplace(key, kafka_.properties.size());
    if (is_new) kafka_.properties.emplace_back();
    kafka_.properties[place->second] = property_of(key, variable);
  }

  // A process has one file, so a variable from another file points to the service.
  Property property_of(const std::string& key, const ComposeVariable& variable) const {
    const bool is_local = variable.name_at.file == service_.at.file;
    const YamlPlace name_at = is_local ? variable.name_at : service_.at;
    const YamlPlace value_at = is_local ? variable.value_at : service_.at;
    const std::string value(trimmed(variable.value.text, " \t\r\n"));
    return {key, value, name_at.begin, name_at.end, value_at.begin, value_at.end};
  }

  // The images format a KRaft node's empty disk with this id. Apache's image has a fixed one (configureDefaults).
  void read_cluster_id() {
    if (!has("process.roles")) return;
    const bool is_unknown_image = image_.family == ImageFamily::other;
    for (const std::string name : {"KAFKA_KRAFT_CLUSTER_ID", "KAFKA_CLUSTER_ID", "CLUSTER_ID"}) {
      const auto found = service_.environment.find(name);
      const bool is_obeyed = is_unknown_image || has_bitnami_names_ != (name == "CLUSTER_ID");
      if (found == service_.environment.end() || !is_obeyed) continue;
      const ComposeText& id = found->second.value;
      if (id.unset.empty() && id.defaulted.empty()) kafka_.cluster_id = property_of("cluster.id", found->second);
      return;
    }
    if (image_.family == ImageFamily::apache && kafka_.hidden_settings.empty() && trimmed(words_).empty())
      kafka_.cluster_id = property_of("cluster.id", {{"5L6g3nShT-eMCtK--X86sw", {}, {}}, service_.at, service_.at});
  }

  void read_variables() {
    // In Bitnami's image an unprefixed name outranks the name with CFG_, so the unprefixed names are read last.
    for (const bool with_cfg : {true, false}) {
      for (const auto& [name, variable] : service_.environment) {
        if (name.starts_with("KAFKA_CFG_") != with_cfg) continue;
        const std::string key = key_of_variable(name);
        if (key.empty()) continue;
        if (has_bitnami_names_ ? with_cfg || std::ranges::contains(kBitnamiAliases, key) : !with_cfg) {
          set(key, variable);
        } else if (decides_outcome(key)) {
          kafka_.ignored.push_back(name);
        }
      }
    }
    if (image_.family != ImageFamily::debezium) return;
    for (const std::string name : {"BROKER_ID", "NODE_ID", "ZOOKEEPER_CONNECT"}) {
      const auto found = service_.environment.find(name);
      if (found != service_.environment.end()) set(key_of_variable("KAFKA_" + name), found->second);
    }
  }

  // kafka-server-start.sh FILE --override KEY=VALUE, where the container's shell expands the service's variables.
  void read_overrides() {
    const std::vector<std::string_view> words = split_at_any(words_, " \t\n\\");
    for (std::size_t i = 0; i + 1 < std::min(words.size(), kPropertiesMax); ++i) {
      const std::string_view setting = trimmed(words[i + 1], "\"';");
      const std::size_t equals = setting.find('=');
      if (words[i] != "--override" || equals == std::string_view::npos) continue;
      ComposeText value = interpolate(trimmed(setting.substr(equals + 1), "\"'"));
      if (value.unset.size() == 1 && value.text == "${" + value.unset.front() + "}") {
        const auto found = service_.environment.find(value.unset.front());
        if (found != service_.environment.end() && found->second.value.text.size() <= kStringBytesMax) {
          value = found->second.value;
        }
      }
      set(std::string(setting.substr(0, equals)), {std::move(value), service_.at, service_.at});
    }
  }

  // Clients and UIs may name ZooKeeper too, but they have no id and no listeners. Containers that only run a script
  // often set both required variables of Confluent's image to "ignored".
  bool has_broker_settings() const {
    const bool has_place = whole_number<std::int32_t>(value_of("broker.id")) || has("listeners") ||
                           has("advertised.listeners") || has("advertised.host.name");
    return has("process.roles") || open_keys_.contains("process.roles") || has("controller.quorum.voters") ||
           (has("zookeeper.connect") && has_place);
  }

  // Such a service may share an env_file or an anchor with the brokers.
  bool is_other_program() const {
    const std::string_view program = name_.repository.substr(name_.repository.rfind('/') + 1);
    if (image_.family != ImageFamily::other) return false;
    const std::string names = std::string(program) + " " + service_.name;
    const bool may_be_kafka = contains_any(names, {"kafka", "broker", "controller"});
    if (contains_any(program, {"-ui", "connect", "exporter", "-rest", "registry", "manager", "ksql"})) return true;
    if (has_text(program, "zookeeper") && !has_text(program, "kafka")) return true;
    const bool has_own_variable = model::has_any(service_.environment, [&](const auto& row) {
      return row.first.starts_with("KAFKA_") && !service_.of_env_files.contains(row.first);
    });
    return !may_be_kafka && !has_own_variable && !has("broker.id") && !has("node.id");
  }

  bool is_broker() const {
    if (is_other_program()) return false;
    const std::string_view words = trimmed(words_);
    if (words.empty() || words == "start") {
      // A service such as kafka-2 must not drop out of the cluster only because its settings are hidden.
      const std::string_view stem = trimmed(service_.name, "0123456789-_");
      const bool is_named_broker = stem == "kafka" || stem == "broker" || stem == "kafka-broker";
      return image_.family != ImageFamily::other || has_broker_settings() ||
             (is_named_broker && !kafka_.hidden_settings.empty());
    }
    // A container may inherit a broker's variables through an anchor, and still run something else.
    return !runs_tool_or_shell(words) && has_broker_settings();
  }

  void find_hidden_settings(bool runs_kafka_directly) {
    constexpr auto kFolders = std::to_array<std::string_view>(
        {"bitnami/kafka/config", "etc/kafka", "mnt/shared/config", "opt/bitnami/kafka/config", "opt/kafka/config"});
    const auto holds_settings = [&](const ComposeMount& mount) {
      return mount.supplies_files &&
             (mount.target.ends_with("server.properties") || mount.target.ends_with("/kafka.properties") ||
              std::ranges::contains(kFolders, mount.target));
    };
    if (model::has_any(service_.mounts, holds_settings)) {
      kafka_.hidden_settings = "a mounted properties file";
      // Bitnami's image ignores the variables if it finds a mounted file.
      const auto replaces_variables = [](const ComposeMount& mount) {
        return mount.target.starts_with("bitnami/kafka/config") && mount.target.ends_with("/server.properties");
      };
      if (model::has_any(service_.mounts, replaces_variables)) kafka_.properties.clear();
    } else if (service_.has_env_file) {
      kafka_.hidden_settings = "an env_file";
    } else if (!service_.missing_base.empty()) {
      kafka_.hidden_settings = "a service in another file";
    } else if (runs_kafka_directly) {
      kafka_.hidden_settings = "the properties file in its command";
    }
  }

  // Some images start one node with both roles unless they are told otherwise.
  void add_single_node_defaults() {
    if (has("zookeeper.connect") || open_keys_.contains("process.roles")) return;
    const bool is_bitnami_kraft =
        has_bitnami_names_ && (has("controller.quorum.voters") || name_.tag.starts_with("3.4") ||
                               contains_any(model::lower_case(variable("KAFKA_ENABLE_KRAFT")), {"yes", "true"}));
    const bool is_debezium_kraft = image_.family == ImageFamily::debezium && !variable("CLUSTER_ID").empty();
    const bool is_plain_apache = image_.family == ImageFamily::apache && !has_settings_;
    if (!is_bitnami_kraft && !is_debezium_kraft && !is_plain_apache && image_.family != ImageFamily::confluent_local) {
      return;
    }
    const std::string_view role = is_debezium_kraft ? variable("NODE_ROLE") : "";
    set_default("process.roles", std::string(role == "broker" || role == "controller" ? role : "broker,controller"));
    if (has("controller.quorum.voters") || has("controller.quorum.bootstrap.servers")) return;
    if (open_keys_.contains("controller.quorum.voters")) return;
    set_default("node.id", has("broker.id") ? std::string(value_of("broker.id")) : "1");
    set_default("controller.quorum.voters", std::string(value_of("node.id")) + "@localhost:9093");
  }

  // These images start from Kafka's sample server.properties, which gives the internal topics one replica.
  void add_sample_file_defaults() {
    const bool uses_sample = image_.family == ImageFamily::apache  ? !has_settings_
                             : image_.family == ImageFamily::other ? has_bitnami_names_
                                                                   : image_.family != ImageFamily::confluent;
    if (!uses_sample) return;
    for (const std::string key : {"offsets.topic.replication.factor", "transaction.state.log.replication.factor",
                                  "transaction.state.log.min.isr"}) {
      if (!open_keys_.contains(key)) set_default(key, "1");
    }
  }

  // A container keeps its own files over a restart, so only tmpfs loses a log. The innermost mount decides.
  void read_storage() {
    constexpr std::size_t kDirectoriesMax = 100;
    std::vector<std::string_view> directories = split_at_any(value_of(has("log.dirs") ? "log.dirs" : "log.dir"), ",");
    const bool is_known = !directories.empty() || (image_.family != ImageFamily::other &&
                                                   kafka_.hidden_settings.empty() && !open_keys_.contains("log.dirs"));
    if (directories.empty()) directories = {image_.log_directory};
    if (image_.family == ImageFamily::apache && !has_settings_) directories = {"tmp/kraft-combined-logs"};
    directories.resize(std::min(directories.size(), kDirectoriesMax));
    for (const std::string_view directory : directories) {
      const ComposeMount* innermost = nullptr;
      for (const ComposeMount& mount : service_.mounts) {
        if (!is_within(trimmed(directory, "/"), mount.target)) continue;
        if (innermost == nullptr || mount.target.size() >= innermost->target.size()) innermost = &mount;
      }
      kafka_.is_ephemeral = kafka_.is_ephemeral || (innermost != nullptr && innermost->is_tmpfs);
      kafka_.has_unmounted_log = kafka_.has_unmounted_log || (is_known && innermost == nullptr);
    }
    kafka_.has_data_volume = model::has_any(service_.mounts, [](const ComposeMount& mount) {
      const auto holds_log = [&](const KafkaImage& image) { return is_within(image.log_directory, mount.target); };
      return !mount.is_tmpfs && contains_any(mount.target, {"kafka", "kraft"}) &&
             std::ranges::any_of(kKafkaImages, holds_log);
    });
  }

  const ComposeService& service_;
  ImageName name_;
  KafkaImage image_;
  std::string words_;  // the entrypoint and the command
  bool has_bitnami_names_ = false, has_settings_ = false;
  std::map<std::string, std::size_t> places_;  // of the keys among the properties, while variables are read
  std::set<std::string> open_keys_;            // whose value depends on an unset variable
  KafkaService kafka_;
};

}  // namespace

std::optional<KafkaService> kafka_service_of(const ComposeService& service) {
  return KafkaServiceReader(service).read();
}

std::optional<std::string> version_behind_own_command(const ComposeService& service) {
  const ImageName name = split_image(service.image.text);
  const ImageFamily family = image_of(name.repository).family;
  const std::string version = kafka_version_in_tag(family, name), words = service.entrypoint + " " + service.command;
  if ((family == ImageFamily::other && version.empty()) || runs_tool_or_shell(trimmed(words))) return std::nullopt;
  return trimmed(words).empty() ? std::nullopt : std::optional(version);
}

}  // namespace scenarios
