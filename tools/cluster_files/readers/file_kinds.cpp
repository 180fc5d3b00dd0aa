// To read more of a cluster's files:
// - A kind of cluster file needs an `InputKind` in tools/cluster_files/readers/file_kinds.h, a reader that fills
//   `ClusterInput`, a sample with a fake password in tests/cluster_files/outputs, and a row in
//   docs/reference/cluster-inputs.md.
// - Add a column of kafka-topics.sh to `kLabels` in tools/cluster_files/readers/topic_description.cpp, and test it with
//   Kafka's real output.
#include "tools/cluster_files/readers/file_kinds.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <optional>
#include <set>
#include <utility>

#include "model/base/small_vec.h"
#include "scenarios/plan/settings.h"
#include "tools/cluster_files/deployments/deployment.h"
#include "tools/cluster_files/readers/client_keys.h"
#include "tools/cluster_files/readers/environment_file.h"
#include "tools/cluster_files/readers/setting_sources.h"
#include "tools/cluster_files/readers/text_lines.h"

namespace scenarios {
namespace {

constexpr std::string_view kWhatToGive =
    "give a broker's server.properties, or the output of kafka-configs.sh --describe --all and of kafka-topics.sh "
    "--describe";

RecognisedFile unusable_file(std::string name, bool is_foreign = false) {
  return {{}, std::move(name), std::string(kWhatToGive), is_foreign, false, is_foreign};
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

bool is_description_line(std::string_view line) {
  return has_text(line, "Topic:") && (has_text(line, "Partition:") || has_text(line, "PartitionCount:"));
}

// A log can quote any other output. A quotation has the log's prefix in front of it.
bool starts_as_output(std::string_view line) {
  constexpr auto kStarts = std::to_array<std::string_view>(
      {"Topic:", "All configs ", "Dynamic configs ", "Default configs ",
       "Feature:", "ClusterId:", "LeaderId:", "CurrentVoters:", "Metadata for ", "partition "});
  return model::has_any(kStarts, [&](std::string_view start) { return line.starts_with(start); });
}

std::optional<InputKind> kind_of_output_line(std::string_view line) {
  if (line.starts_with('#')) return std::nullopt;
  if (has_text(line, "KafkaConfig values:") && !has_text(line, "\"KafkaConfig values:\"")) return InputKind::server_log;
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

// KEY=VALUE. In a log, "KEY = VALUE" and variables are the log's own lines.
bool is_setting_line(std::string_view line, bool is_in_log) {
  const std::size_t equals = line.find('=');
  if (equals == std::string_view::npos || has_text(line, " sensitive=")) return false;
  const std::string key(is_in_log ? line.substr(0, equals) : trimmed(line.substr(0, equals), kLineBlanks));
  if (key.starts_with("KAFKA_") || key.starts_with("export KAFKA_")) return !is_in_log;
  return !has_text(key, " ") && (is_plain_key(key) || is_broker_key(key) || is_producer_key(key));
}

// Returns whether `line` may be the rest of `previous`, which is a line of kafka-topics.sh --describe.
bool continues_description(std::string_view previous, std::string_view line) {
  if (starts_as_output(line) || kind_of_output_line(line)) return false;
  if (has_text(previous, "PartitionCount:")) return true;  // only a partition may follow
  const auto is_in_column = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || has_text(" \t,:/", {&c, 1});
  };
  return std::all_of(line.begin(), line.end(), is_in_column) &&
         (has_text(line, ":") || line.find_first_not_of("0123456789, \t") == std::string_view::npos);
}

enum class MixedPart : std::uint8_t { description, settings, other };

std::string lines_of_part(std::string_view text, MixedPart wanted) {
  const bool is_log = has_text(text, "KafkaConfig values:");
  std::string kept;
  std::size_t done = 0;
  std::string_view previous;  // empty unless the previous line is one of a description
  for_each_text_line(text, [&](std::string_view line) {
    const bool is_described =
        line.starts_with("Topic:") || (!is_log && kind_of_output_line(line) == InputKind::description);
    MixedPart part = MixedPart::description;
    if (!is_described && (previous.empty() || !continues_description(previous, line))) {
      part = is_setting_line(line, is_log) ? MixedPart::settings : MixedPart::other;
    }
    previous = is_described ? line : std::string_view();
    if (part != wanted) return;
    const auto begin = static_cast<std::size_t>(line.data() - text.data());
    const std::string_view skipped = text.substr(done, begin - done);
    kept.append(static_cast<std::size_t>(std::count(skipped.begin(), skipped.end(), '\n')), '\n');
    kept.append(skipped.substr(skipped.rfind('\n') + 1)).append(line);
    done = begin + line.size();
  });
  return kept;
}

// Many programs and start scripts have a log.dir. Such a key shows a broker only if the file has nothing else.
bool is_only_log_folder(std::string_view text, const std::vector<Property>& entries) {
  std::size_t lines = 0, of_broker = 0;
  for_each_text_line(text, [&](std::string_view line) { lines += line.starts_with('#') ? 0 : 1; });
  for (const Property& entry : entries) {
    if (!is_broker_key(entry.key)) continue;
    if (!entry.key.starts_with("log.dir") && !is_client_key(entry.key)) return false;
    ++of_broker;
  }
  return of_broker < lines;
}

// Tools and applications share Kafka's short keys, and its keys about topics, ZooKeeper and security.
bool is_key_only_of_broker(const std::string& key) {
  constexpr auto kBeginnings = std::to_array<std::string_view>(
      {"advertised.listeners", "auto.", "broker.", "controller.", "default.", "inter.broker.", "listener",
       "log.retention.", "log.segment.", "num.", "offsets.", "process.roles", "replica.", "transaction.state."});
  return is_broker_key(key) && !is_client_key(key) &&
         model::has_any(kBeginnings, [&](std::string_view begin) { return key.starts_with(begin); });
}

RecognisedFile recognise_settings(std::string_view text) {
  const std::vector<Property> entries = split_settings(text).entries;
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
  const bool is_mostly_broker =
      own > 0 && count(is_broker_key) * 2 >= keys.size() && !is_only_log_folder(text, entries);
  const bool is_mostly_keys = count([](const std::string& key) {
                                return is_plain_key(key) || is_broker_key(key) || is_producer_key(key);
                              }) * 2 >=
                              keys.size();
  // These files share some keys with a broker's.
  if (model::has_any(entries,
                     [](const Property& one) { return one.key == "listeners" && one.value.starts_with("http"); }))
    return unusable_file("the configuration of Kafka Connect, a REST proxy or a schema registry");
  if (keys.contains("version") && keys.contains("cluster.id") && own <= 1) return {{InputKind::log_folder}};
  // Plug-ins can add any number of keys to a broker's file. Other programs have a node.id or a log.dir too.
  constexpr std::size_t kConvincing = 4;
  const bool names_process = has({"broker.id", "node.id", "process.roles", "log.dir"});
  const std::size_t telling = count(is_key_only_of_broker);
  const bool is_broker = is_mostly_broker || (is_mostly_keys && telling > 0);
  if (names_process && (is_broker || (own >= kConvincing && is_mostly_keys))) return {{InputKind::process}};
  if (has({"key.converter", "connector.class", "offset.storage.", "clusters"})) {
    return unusable_file("a configuration of Kafka Connect or MirrorMaker");
  }
  if (has({"dataDir", "clientPort", "tickTime"})) return unusable_file("ZooKeeper's configuration");
  if (has({"log4j.", "appender.", "rootLogger"})) return unusable_file("a configuration of log4j");
  const bool is_client = has({"bootstrap.servers", "metadata.broker.list"});
  const bool is_producer = count(is_producer_key) > 0 || (is_client && has({"compression."}));
  if (is_producer && is_mostly_keys && count(is_producer_key) + (is_client ? 1 : 0) >= own) {
    return {{InputKind::client}};
  }
  // The variables of a container often hold nothing but the address of the cluster.
  const bool connects = (is_client && !is_environment(text)) ||
                        (count(is_used_client_key) > 0 && (is_client || has({"security.protocol"})));
  const std::size_t of_client = count(is_consumer_key) + (connects ? 1 : 0);
  const bool sets_replication =
      count([](const std::string& key) { return std::ranges::contains(kPatchedKeys, key); }) > 0;
  if (of_client > 0 && of_client >= own && is_mostly_keys && !sets_replication) return {{InputKind::client}};
  if ((is_mostly_broker || (is_broker && telling > 1)) && !is_client) return {{InputKind::process}};
  if (is_client || has({"security.protocol"})) return unusable_file("a client's connection settings");
  RecognisedFile unknown =
      unusable_file("neither a broker's configuration nor the output of a Kafka tool that Fencepost reads");
  unknown.is_unknown = true;
  return unknown;
}

}  // namespace

PropertiesText split_settings(std::string_view text) {
  return is_environment(text) ? split_environment(text) : split_properties(text);
}

std::string description_lines_of(std::string_view text) { return lines_of_part(text, MixedPart::description); }

std::string setting_lines_of(std::string_view text) { return lines_of_part(text, MixedPart::settings); }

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
  std::set<InputKind> kinds, unquoted{InputKind::server_log};
  bool is_empty = true;
  for_each_text_line(text, [&](std::string_view line) {
    is_empty = false;
    const std::optional<InputKind> kind = kind_of_output_line(line);
    if (kind) kinds.insert(*kind);
    if (kind && starts_as_output(line)) unquoted.insert(*kind);
  });
  if (is_empty) return {{}, "an empty file", "check that the command which wrote it succeeded", false, true};
  const bool is_log = kinds.contains(InputKind::server_log);
  if (is_log) kinds = unquoted;
  if (kinds.empty() && is_deployment(text)) return {{InputKind::deployment}};
  const std::vector<JsonDocument> documents = json_documents_in(text);
  for (const JsonDocument& document : documents) {
    if (document.kind == JsonKind::scenario) {
      if (is_log) continue;
      return {{}, "a Fencepost scenario", "give it alone, and check it with fencepost validate", true};
    }
    if (document.kind != JsonKind::other) kinds.insert(InputKind::json);
  }
  if (!kinds.empty()) {
    for (const InputKind kind : recognise_settings(setting_lines_of(text)).kinds) kinds.insert(kind);
    return {{kinds.begin(), kinds.end()}};
  }
  if (std::optional<ForeignFile> foreign = foreign_file_of(text)) {
    return {{}, std::move(foreign->kind), std::move(foreign->hint), true, false, true};
  }
  const std::string_view content = trimmed(without_mark(text), " \t\r\n");
  if (!documents.empty() && (content.starts_with('{') || content.starts_with('['))) {
    return unusable_file("JSON, but neither a reassignment nor the output of kcat or kafka-log-dirs.sh", true);
  }
  return recognise_settings(text);
}

}  // namespace scenarios
