#include "cli/collect/kept_output.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>

#include "scenarios/json/text_parts.h"
#include "scenarios/plan/ignored_settings.h"
#include "scenarios/plan/key_tables.h"
#include "tools/cluster_files/merging/unmodelled_settings.h"
#include "tools/cluster_files/readers/node_file.h"

namespace cli {
namespace {

std::vector<std::string_view> parts_between(std::string_view text, std::string_view separator) {
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find(separator), text.size());
    parts.push_back(text.substr(0, end));
    text.remove_prefix(std::min(end + separator.size(), text.size()));
  }
  return parts;
}

std::string lines_beginning_with(std::string_view output, std::span<const std::string_view> beginnings) {
  std::string kept;
  for (const std::string_view line : output_lines(output)) {
    if (std::ranges::any_of(beginnings, [&](std::string_view each) { return line.starts_with(each); })) {
      kept.append(line).append("\n");
    }
  }
  return kept;
}

// A family of keys, such as a vendor's, does not count: nobody knows what its values hold.
bool is_saved_topic_key(std::string_view key) {
  const auto others = scenarios::unmodelled_topic_keys();
  return scenarios::find_setting<model::TopicConfig>(key) != nullptr || std::ranges::find(others, key) != others.end();
}

// In "cleanup.policy=compact,delete,retention.ms=1", a part without '=' belongs to the key before it.
std::string kept_topic_configs(std::string_view column) {
  std::string kept;
  bool is_saved = false;
  for (const std::string_view part : parts_between(scenarios::trimmed(column), ",")) {
    const std::size_t equals = part.find('=');
    if (equals != std::string_view::npos) is_saved = is_saved_topic_key(part.substr(0, equals));
    if (is_saved) kept.append(kept.empty() ? "" : ",").append(part);
  }
  return kept;
}

bool is_saved_broker_setting(std::string_view key, std::string_view value) {
  return scenarios::shows_value(key) || scenarios::is_about_replication(key) ||
         scenarios::value_to_save(key, value).find(scenarios::kUnsavedValue) == std::string::npos;
}

bool is_setting_name(std::string_view key) {
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  return !key.empty() && key.find_first_not_of(kLetters) == std::string_view::npos;
}

// "STATIC_BROKER_CONFIG:log.retention.hours=1, DEFAULT_CONFIG:log.retention.hours=168"
std::string kept_synonyms(std::string_view synonyms) {
  std::string kept;
  for (const std::string_view synonym : parts_between(synonyms, ", ")) {
    const std::size_t colon = synonym.find(':'), equals = synonym.find('=');
    if (equals == std::string_view::npos || colon > equals || !synonym.substr(0, colon).ends_with("_CONFIG")) continue;
    const std::string_view key = synonym.substr(colon + 1, equals - colon - 1);
    if (!is_setting_name(key)) continue;
    kept.append(kept.empty() ? "" : ", ").append(synonym.substr(0, equals + 1));
    kept.append(is_saved_broker_setting(key, synonym.substr(equals + 1)) ? synonym.substr(equals + 1) : "null");
  }
  return kept;
}

// "  key=value sensitive=false synonyms={...}". nullopt: the line has another format.
std::optional<std::string> kept_broker_setting(std::string_view line) {
  constexpr std::string_view kPlain = " sensitive=false synonyms={", kSensitive = " sensitive=true synonyms={";
  const std::size_t equals = line.find('='), plain = line.find(kPlain), sensitive = line.find(kSensitive);
  const std::size_t value_end = std::min(plain, sensitive);
  if (value_end == std::string_view::npos || equals > value_end || !line.ends_with('}')) return std::nullopt;
  const std::string key(scenarios::trimmed(line.substr(0, equals)));
  if (!is_setting_name(key)) return std::nullopt;
  if (value_end == sensitive || !is_saved_broker_setting(key, line.substr(equals + 1, value_end - equals - 1))) {
    return "  " + key + "=null" + std::string(value_end == sensitive ? kSensitive : kPlain) + "}";
  }
  const std::size_t synonyms = value_end + kPlain.size();
  return "  " + key + std::string(line.substr(equals, synonyms - equals)) +
         kept_synonyms(line.substr(synonyms, line.size() - synonyms - 1)) + "}";
}

bool is_broker_heading(std::string_view line) {
  constexpr std::string_view kBegin = "All configs for broker ", kEnd = " are:";
  if (!line.starts_with(kBegin)) return false;
  line.remove_prefix(kBegin.size());
  return line.ends_with(kEnd) && scenarios::whole_number<std::int32_t>(line.substr(0, line.size() - kEnd.size()));
}

}  // namespace

std::vector<std::string_view> output_lines(std::string_view text) {
  std::vector<std::string_view> lines = parts_between(text, "\n");
  for (std::string_view& line : lines) {
    if (line.ends_with('\r')) line.remove_suffix(1);
  }
  return lines;
}

std::string kept_of_topics(std::string_view output) {
  constexpr std::string_view kConfigs = "Configs:";
  std::string kept;
  for (const std::string_view line : output_lines(output)) {
    const bool has_partitions =
        line.find("Partition:") != std::string_view::npos || line.find("PartitionCount:") != std::string_view::npos;
    if (!scenarios::trimmed(line, " \t").starts_with("Topic:") || !has_partitions) continue;
    const std::size_t label = line.find(kConfigs);
    if (label == std::string_view::npos) {
      kept.append(line).append("\n");
      continue;
    }
    const std::size_t begin = label + kConfigs.size(), end = std::min(line.find('\t', begin), line.size());
    kept.append(line.substr(0, begin)).append(" ").append(kept_topic_configs(line.substr(begin, end - begin)));
    kept.append(line.ends_with("MarkedForDeletion: true") ? "\tMarkedForDeletion: true\n" : "\n");
  }
  return kept;
}

std::string kept_of_configs(std::string_view output) {
  std::string kept;
  bool is_of_broker = false, has_setting = false;
  for (const std::string_view line : output_lines(output)) {
    if (is_broker_heading(line) || line == "Default configs for brokers in the cluster are:") {
      is_of_broker = is_broker_heading(line);
      kept.append(line).append("\n");
    } else if (const std::optional<std::string> setting = kept_broker_setting(line); setting && !kept.empty()) {
      has_setting = has_setting || is_of_broker;
      kept.append(*setting).append("\n");
    }
  }
  if (!has_setting) kept.clear();
  return kept;
}

std::string kept_of_features(std::string_view output) {
  return lines_beginning_with(output, std::to_array<std::string_view>({"Feature: "}));
}

std::string kept_of_quorum(std::string_view output) {
  return lines_beginning_with(
      output,
      std::to_array<std::string_view>({"ClusterId:", "LeaderId:", "LeaderEpoch:", "HighWatermark:", "MaxFollowerLag:",
                                       "MaxFollowerLagTimeMs:", "CurrentVoters:", "CurrentObservers:"}));
}

std::string kept_of_log_dirs(std::string_view output) {
  constexpr auto kOfJson = std::to_array<std::string_view>({R"({"brokers":[)", R"({"version":1,"brokers":[)"});
  constexpr auto kOfProgress = std::to_array<std::string_view>(
      {"Querying brokers for log directories information", "Received log directory information from brokers "});
  const std::string json = lines_beginning_with(output, kOfJson);
  return json.empty() ? "" : lines_beginning_with(output, kOfProgress) + json;
}

}  // namespace cli
