#include "tools/cluster_files/merging/unmodelled_settings.h"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>
#include <utility>

#include "model/base/lower_case.h"
#include "model/base/small_vec.h"
#include "scenarios/json/lookalikes.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/ignored_settings.h"
#include "scenarios/plan/key_tables.h"
#include "scenarios/plan/spoken_parts.h"
#include "sim/run/blind_spots.h"

namespace scenarios {
namespace {

using SettingOwner = FileSetting::Owner;

constexpr std::string_view kTieredBrokers = "remote.log.storage.system.enable";

// The scenario's cluster says the same in other ways.
constexpr auto kTranslatedKeys = std::to_array<std::string_view>(
    {"broker.id", "broker.rack", "controller.quorum.bootstrap.servers", "controller.quorum.voters", kMetadataVersion,
     "node.id", "process.roles", kProtocolVersion});

bool is_listed_key(std::string_view key) {
  return key == kAutoCreate || std::ranges::binary_search(unmodelled_broker_keys(), key) ||
         std::ranges::binary_search(unmodelled_topic_keys(), key) ||
         std::ranges::binary_search(unmodelled_producer_keys(), key) ||
         std::ranges::binary_search(unmodelled_consumer_keys(), key) ||
         std::ranges::binary_search(librdkafka_keys(), key);
}

// A number may also be a ratio such as 0.5, or a message format such as 2.8-IV1.
bool is_harmless_word(std::string_view word) {
  constexpr auto kWords = std::to_array<std::string_view>(
      {"CreateTime", "LogAppendTime", "classic",      "compact",  "consumer",        "delete", "false",
       "gzip",       "lz4",           "none",         "producer", "range",           "share",  "snappy",
       "streams",    "true",          "uncompressed", "uniform",  "use_all_dns_ips", "zstd"});
  const bool is_number = word.find_first_of("-0123456789") == 0 && word.size() <= 24 &&
                         word.find_first_not_of("0123456789.-EIV") == std::string_view::npos;
  constexpr auto kWordsOfConsumers = std::to_array<std::string_view>(
      {"cooperative-sticky", "read_committed", "read_uncommitted", "roundrobin",
       "org.apache.kafka.clients.consumer.CooperativeStickyAssignor", "org.apache.kafka.clients.consumer.RangeAssignor",
       "org.apache.kafka.clients.consumer.RoundRobinAssignor", "org.apache.kafka.clients.consumer.StickyAssignor"});
  return is_number || std::ranges::contains(kWords, word) || std::ranges::contains(kWordsOfConsumers, word);
}

bool decides_verdict(std::string_view key) { return key == kTieredBrokers || sim::can_hide_harm(key); }

bool has_no_value(std::string_view value) { return trimmed(value).empty() || trimmed(value) == "null"; }

// A log lists every key with its value, and does not say which values were chosen.
bool is_worth_noting(const StatedSetting& setting) {
  const std::string& key = setting.property.key;
  if (!setting.is_default) return true;
  if (setting.origin != SettingOrigin::log) return false;
  if (is_played_key(key) || key == "listeners" || key == "authorizer.class.name") return true;
  return setting.property.value != "false" && decides_verdict(key);
}

// Only a key that Kafka lists can decide a verdict, so only the number of the others is limited.
void note_setting(const FileSetting& setting, ClusterInput& input) {
  constexpr std::size_t kEntriesMax = 2'000;
  std::set<std::string>& entries = input.knowledge.ignored_settings;
  if (!is_listed_key(setting.key) && (!is_plain_key(setting.key) || entries.size() >= kEntriesMax)) return;
  for (std::string& entry : entries_of(setting)) entries.insert(std::move(entry));
}

bool is_obeyed_only_by_controllers(std::string_view key) {
  return key.starts_with("controller.") || key.starts_with("unclean.") || key.starts_with("eligible.");
}

// The scenario has settings for all servers and for single brokers, but none for a single controller. A value for all
// servers must not reach a broker whose file leaves the key at its default.
void note_key_of_servers(const std::string& key, const std::vector<NodeFile>& nodes, const ClusterSketch& sketch,
                         ClusterInput& input) {
  std::map<std::string, std::vector<std::string>> brokers;  // by value
  std::vector<std::string> of_controllers;
  std::string of_first_broker;
  bool is_in_every_broker = true;
  for (const NodeFile& node : nodes) {
    const auto found = node.unmodelled.find(key);
    if (found == node.unmodelled.end()) {
      is_in_every_broker = is_in_every_broker && !node.is_broker;
    } else if (node.is_broker) {
      if (brokers.empty()) of_first_broker = found->second;
      brokers[found->second].push_back("b" + std::to_string(node.id.value_or(sketch.brokers.front())));
    } else {
      of_controllers.push_back(found->second);
    }
  }
  std::string common = is_in_every_broker ? of_first_broker : "";
  const bool lists_all_brokers = std::ranges::count(nodes, true, &NodeFile::is_broker) >= std::ssize(sketch.brokers);
  const bool fits_brokers = is_in_every_broker && (lists_all_brokers || brokers.empty());
  if (!of_controllers.empty() && (fits_brokers || is_obeyed_only_by_controllers(key))) common = of_controllers.front();
  if (!common.empty()) note_setting({SettingOwner::servers, {}, key, common}, input);
  for (const auto& [value, names] : brokers) {
    if (value != common) note_setting({SettingOwner::brokers, names, key, value}, input);
  }
  for (const std::string& value : of_controllers) {
    if (value != common) note_setting({SettingOwner::nobody, {}, key, value}, input);
  }
}

void note_keys_of_topics(const std::vector<DescribedTopic>& topics, ClusterInput& input) {
  std::map<std::tuple<std::string, std::string, bool>, std::vector<std::string>> owners;
  for (const DescribedTopic& topic : topics) {
    for (const DescribedConfig& config : topic.configs) {
      if (topic.is_deleted || has_no_value(config.value) || find_setting<model::TopicConfig>(config.key) != nullptr)
        continue;
      // Kafka compacts its own topics in a play too, so they get entries of their own.
      owners[{config.key, value_to_save(config.key, config.value), topic.name.starts_with('_')}].push_back(topic.name);
    }
  }
  for (const auto& [setting, names] : owners)
    note_setting({SettingOwner::topics, names, std::get<0>(setting), std::get<1>(setting)}, input);
}

// Each topic has its own switch, so the brokers' switch matters only if the files do not show the topics' settings.
void note_unknown_tiering(const std::vector<DescribedTopic>& topics, ClusterInput& input) {
  const std::string enabled = entries_of({SettingOwner::servers, {}, std::string(kTieredBrokers), "true"}).front();
  const auto is_own = [](const DescribedTopic& topic) { return !topic.name.starts_with('_'); };
  const auto is_unknown = [&](const DescribedTopic& topic) { return is_own(topic) && !topic.has_settings; };
  if (input.knowledge.ignored_settings.contains(enabled) &&
      (!model::has_any(topics, is_own) || model::has_any(topics, is_unknown)))
    note_setting({SettingOwner::nobody, {}, "remote.storage.enable", std::string(kUnsavedValue)}, input);
}

}  // namespace

std::string value_to_save(std::string_view key, std::string_view value) {
  std::string unsaved(kUnsavedValue);
  const std::vector<std::string_view> words = spoken::split(value, ", \t");
  if (key == "log.dirs") return spoken::split(trimmed(value), ",").size() > 1 ? unsaved + "," + unsaved : unsaved;
  if (!is_listed_key(key) || (!is_played_key(key) && !decides_verdict(key))) return unsaved;
  if (std::string flag = model::lower_case(trimmed(value)); flag == "true" || flag == "false") return flag;
  constexpr std::size_t kWordsMax = 4;
  const bool may_compact = value.find("compact") != std::string_view::npos || !placeholder_in(value).empty();
  if (words.empty() || words.size() > kWordsMax || !std::ranges::all_of(words, is_harmless_word) ||
      words.size() != spoken::split(value, ",").size())
    return key.ends_with("cleanup.policy") && may_compact ? "compact," + unsaved : unsaved;
  std::string saved;
  for (const std::string_view word : words) saved.append(saved.empty() ? "" : ",").append(word);
  return saved;
}

std::map<std::string, std::string> unmodelled_values(const std::vector<StatedSetting>& settings, ClusterInput& input) {
  std::map<std::string, std::string> values;
  for (const StatedSetting& setting : settings) {
    const std::string& key = setting.property.key;
    if (setting.is_unset || has_no_value(setting.property.value) || std::ranges::contains(kTranslatedKeys, key) ||
        find_setting<model::BrokerSettings>(key) != nullptr || find_quorum_setting(key) != nullptr ||
        !is_worth_noting(setting))
      continue;
    std::string value = value_to_save(key, setting.property.value);
    if (is_listed_key(key) && is_played_key(key)) {
      values[key] = std::move(value);
    } else {
      note_setting({SettingOwner::servers, {}, key, std::move(value)}, input);
    }
  }
  return values;
}

void note_unmodelled_settings(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch,
                              const std::vector<DescribedTopic>& topics, ClusterInput& input) {
  constexpr std::string_view kSelector = "replica.selector.class";  // the model has only Kafka's own classes
  std::set<std::string> keys;
  for (const NodeFile& node : nodes) {
    for (const auto& [key, value] : node.unmodelled) keys.insert(key);
    if (node.is_broker && std::ranges::contains(node.without_effect, kSelector))
      note_setting({SettingOwner::servers, {}, std::string(kSelector), std::string(kUnsavedValue)}, input);
  }
  for (const std::string& key : keys) note_key_of_servers(key, nodes, sketch, input);
  if (nodes.empty()) {
    for (const auto& [key, value] : unmodelled_values(input.unmodelled_defaults, input))
      note_setting({SettingOwner::servers, {}, key, value}, input);
  }
  for (const FileSetting& setting : input.client_settings) note_setting(setting, input);
  for (const auto& [key, value] : input.deployed_settings) note_setting({SettingOwner::servers, {}, key, value}, input);
  note_keys_of_topics(topics, input);
  note_unknown_tiering(topics, input);
}

}  // namespace scenarios
