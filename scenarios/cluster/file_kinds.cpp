#include "scenarios/cluster/file_kinds.h"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <set>
#include <utility>

#include "scenarios/cluster/deployment.h"
#include "scenarios/cluster/environment_file.h"
#include "scenarios/cluster/producer_file.h"
#include "scenarios/cluster/text_lines.h"
#include "scenarios/plan/settings.h"

namespace scenarios {
namespace {

constexpr std::string_view kWhatToGive =
    "give a broker's server.properties, or the output of kafka-configs.sh --describe --all and of kafka-topics.sh "
    "--describe";

RecognisedFile unusable_file(std::string name, bool is_foreign = false) {
  return {{}, std::move(name), std::string(kWhatToGive), is_foreign};
}

bool has_json_member(std::string_view text, const std::string& name) {
  const std::string key = "\"" + name + "\"";
  for (std::size_t at = text.find(key); at != std::string_view::npos; at = text.find(key, at + 1)) {
    const std::size_t next = text.find_first_not_of(" \t\r\n", at + key.size());
    if (next != std::string_view::npos && text[next] == ':') return true;
  }
  return false;
}

JsonKind kind_of_json(std::string_view text) {
  const auto has = [&](const char* name) { return has_json_member(text, name); };
  if (has("cluster") || has("faults")) return JsonKind::scenario;
  if (has("brokers") && has("logDirs")) return JsonKind::log_dirs;
  if (has("originating_broker") || (has("topics") && has("isrs"))) return JsonKind::kcat;
  const bool is_reassignment = has("partitions") && has("topic") && has("partition") && has("replicas");
  return is_reassignment ? JsonKind::reassignment : JsonKind::other;
}

// Returns the size of the object at the start of `text`, or the size of `text` if the object is not closed.
std::size_t size_of_object(std::string_view text) {
  std::size_t depth = 0;
  bool is_in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (is_in_string && c == '\\') ++i;
    if (c == '"') is_in_string = !is_in_string;
    if (is_in_string) continue;
    if (c == '{') ++depth;
    if (c == '}' && --depth == 0) return i + 1;
  }
  return text.size();
}

std::optional<InputKind> kind_of_output_line(std::string_view line) {
  if (line.starts_with('#')) return std::nullopt;
  if (has_text(line, "KafkaConfig values:")) return InputKind::server_log;
  if (is_description_line(line)) return InputKind::description;
  const bool is_heading = line.ends_with(" are:") && (has_text(line, " for broker") || has_text(line, " for topic"));
  if (is_heading || (has_text(line, " sensitive=") && has_text(line, " synonyms={"))) return InputKind::configs;
  if (line.starts_with("Feature:") && has_text(line, "SupportedM")) return InputKind::features;
  if (line.starts_with("CurrentVoters:")) return InputKind::quorum;
  const bool is_kcat = (line.starts_with("Metadata for ") && has_text(line, "(from broker")) ||
                       (line.starts_with("partition ") && has_text(line, ", isrs:"));
  return is_kcat ? std::optional(InputKind::kcat) : std::nullopt;
}

bool is_broker_key(const std::string& key) { return is_key_of(KeyOwner::cluster, key); }
bool is_client_key(const std::string& key) {
  return is_key_of(KeyOwner::producer, key) || is_key_of(KeyOwner::consumer, key);
}

RecognisedFile recognise_settings(const std::vector<Property>& entries) {
  std::set<std::string> keys;
  for (const Property& entry : entries) keys.insert(entry.key);
  const auto count = [&](const auto& is_counted) {
    return static_cast<std::size_t>(std::count_if(keys.begin(), keys.end(), is_counted));
  };
  const auto has = [&](std::initializer_list<std::string_view> beginnings) {
    return count([&](const std::string& key) {
             return std::any_of(beginnings.begin(), beginnings.end(),
                                [&](auto begin) { return key.starts_with(begin); });
           }) > 0;
  };
  const std::size_t own = count([](const std::string& key) { return is_broker_key(key) && !is_client_key(key); });
  const bool is_mostly_broker = own > 0 && count(is_broker_key) * 2 >= keys.size();
  const bool is_mostly_keys = count([](const std::string& key) {
                                return is_plain_key(key) || is_broker_key(key) || is_producer_key(key);
                              }) * 2 >=
                              keys.size();
  // Plug-ins can add more keys to a broker's file than Kafka has in it.
  constexpr std::size_t kConvincing = 4;
  const bool names_process = has({"broker.id", "node.id", "process.roles", "log.dir"});
  if (names_process && (is_mostly_broker || (own >= kConvincing && is_mostly_keys))) return {{InputKind::process}};
  if (has({"key.converter", "connector.class", "offset.storage.", "clusters"})) {
    return unusable_file("a configuration of Kafka Connect or MirrorMaker");
  }
  if (has({"dataDir", "clientPort", "tickTime"})) return unusable_file("ZooKeeper's configuration");
  if (has({"log4j.", "appender.", "rootLogger"})) return unusable_file("a configuration of log4j");
  const bool is_client = has({"bootstrap.servers", "metadata.broker.list"});
  const bool is_producer = count(is_producer_key) > 0 || (is_client && has({"compression."}));
  if (is_producer && is_mostly_keys && count(is_producer_key) + (is_client ? 1 : 0) >= own) {
    return {{InputKind::producer}};
  }
  if (has({"group.id", "auto.offset.reset", "key.deserializer"})) return unusable_file("a consumer's configuration");
  if (is_mostly_broker && !is_client) return {{InputKind::process}};
  if (is_client || has({"security.protocol"})) return unusable_file("a client's connection settings");
  return unusable_file("neither a broker's configuration nor the output of a Kafka tool that Fencepost reads");
}

}  // namespace

PropertiesText split_settings(std::string_view text) {
  return is_environment(text) ? split_environment(text) : split_properties(text);
}

bool is_description_line(std::string_view line) {
  return has_text(line, "Topic:") && (has_text(line, "Partition:") || has_text(line, "PartitionCount:"));
}

std::vector<JsonDocument> json_documents_in(std::string_view text) {
  std::vector<JsonDocument> documents;
  const char* taken = text.data();
  for_each_text_line(text, [&](std::string_view line) {
    if (!line.starts_with('{') || line.starts_with("{{") || line.starts_with("{%") || line.data() < taken) return;
    const std::string_view rest = text.substr(static_cast<std::size_t>(line.data() - text.data()));
    const std::string_view object = rest.substr(0, size_of_object(rest));
    documents.push_back({object, kind_of_json(object)});
    taken = object.data() + object.size();
  });
  return documents;
}

RecognisedFile recognise_file(std::string_view text) {
  std::set<InputKind> kinds;
  bool is_empty = true;
  for_each_text_line(text, [&](std::string_view line) {
    is_empty = false;
    if (const std::optional<InputKind> kind = kind_of_output_line(line)) kinds.insert(*kind);
  });
  if (is_empty) return {{}, "an empty file", "check that the command which wrote it succeeded", false, true};
  // A log can quote any other output.
  if (kinds.contains(InputKind::server_log)) return {{InputKind::server_log}};
  if (kinds.empty() && is_deployment(text)) return {{InputKind::deployment}};
  const std::vector<JsonDocument> documents = json_documents_in(text);
  for (const JsonDocument& document : documents) {
    if (document.kind == JsonKind::scenario) {
      return {{}, "a Fencepost scenario", "give a scenario to audit or run without --from or --topics", true};
    }
    if (document.kind != JsonKind::other) kinds.insert(InputKind::json);
  }
  if (!kinds.empty()) return {{kinds.begin(), kinds.end()}};
  if (std::optional<ForeignFile> foreign = foreign_file_of(text)) {
    return {{}, std::move(foreign->kind), std::move(foreign->hint), true};
  }
  const std::string_view content = trimmed(without_mark(text), " \t\r\n");
  if (!documents.empty() && (content.starts_with('{') || content.starts_with('['))) {
    return unusable_file("JSON, but neither a reassignment nor the output of kcat or kafka-log-dirs.sh", true);
  }
  return recognise_settings(split_settings(text).entries);
}

}  // namespace scenarios
