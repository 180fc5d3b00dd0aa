#include "scenarios/plan/ignored_settings.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <set>

#include "scenarios/json/json_edits.h"
#include "scenarios/plan/client_spelling.h"
#include "scenarios/plan/file_clients.h"
#include "scenarios/plan/key_tables.h"
#include "scenarios/plan/spoken_parts.h"
#include "sim/kernel/unknown_value.h"

namespace scenarios {
namespace {

// In the order of FileSetting::Owner.
constexpr auto kOwnerWords =
    std::to_array<std::string_view>({"", "servers", "brokers", "topics", "producers", "consumers"});

// A key is not played if it has one of these parts, or is one of the whole keys below.
constexpr auto kUnplayedParts = std::to_array<std::string_view>(
    {".class",     "plugin.",           "broker.list", "advertised.", "authorizer.", "bootstrap.servers",
     "confluent.", "delegation.token.", "listener",    "metrics",     "migration",   "password.",
     "providers",  "remote.",           "reporter",    "rlmm.",       "rsm.",        "sasl.",
     "security.",  "serializer",        "ssl."});
constexpr auto kUnplayedSettings = std::to_array<std::string_view>(
    {"allow.everyone.if.no.acl.found", "broker.id", "client.id", "controller.quorum.voters",
     "eligible.leader.replicas.version", "host.name", "kraft.version", "max.connections.per.ip.overrides",
     "metadata.version", "node.id", "port", "process.roles", "super.users", "zookeeper.clientCnxnSocket",
     "zookeeper.connect", "zookeeper.set.acl"});

bool is_ignored_key(std::string_view key) {
  static const std::vector<std::string> kModelled = setting_keys();
  if (std::binary_search(kModelled.begin(), kModelled.end(), key)) return false;
  return is_unmodelled<model::BrokerSettings>(key) || is_unmodelled<model::TopicConfig>(key) ||
         is_unmodelled<model::ProducerConfig>(key) || is_unmodelled<model::ConsumerConfig>(key) ||
         std::ranges::binary_search(librdkafka_keys(), key) || key == kAutoCreate;
}

bool names_brokers(std::string_view key, std::string_view value) {
  return key == kBootstrapServers && bootstrap_ids_of(value).has_value();
}

FileSetting setting_of_entry(std::string_view entry) {
  const std::size_t equals = std::min(entry.find('='), entry.size()), colon = entry.substr(0, equals).find(": ");
  const std::size_t key = colon == std::string_view::npos ? 0 : colon + 2;
  FileSetting setting{{},
                      {},
                      std::string(entry.substr(key, equals - key)),
                      std::string(entry.substr(std::min(equals + 1, entry.size())))};
  const std::vector<std::string_view> words = spoken::split(entry.substr(0, key), " :");
  const auto owner = words.empty() ? kOwnerWords.end() : std::ranges::find(kOwnerWords, words.front());
  if (owner == kOwnerWords.end()) return setting;
  setting.owner = static_cast<FileSetting::Owner>(owner - kOwnerWords.begin());
  setting.names.assign(words.begin() + 1, words.end());
  return setting;
}

bool has_config_key(const Value& owner, std::string_view key) {
  return part_or_null(owner, "config").find(key) != nullptr;
}

}  // namespace

std::vector<std::string> entries_of(const FileSetting& setting) {
  const std::string assignment = setting.key + "=" + setting.value;
  if (setting.owner == FileSetting::Owner::nobody) return {assignment};
  const std::string word(kOwnerWords.at(static_cast<std::size_t>(setting.owner)));
  std::vector<std::string> entries{word};
  for (const std::string& name : setting.names) {
    if (entries.back().size() > kStringBytesMax / 2) entries.push_back(word);
    entries.back() += " " + name;
  }
  for (std::string& entry : entries) entry += ": " + assignment;
  return entries;
}

std::vector<FileSetting> file_settings_of(const Value& root) {
  using enum FileSetting::Owner;
  const std::vector<Value>& entries = part_or_null(part_or_null(root, "origins"), "ignored_settings").items;
  if (entries.empty()) return {};
  const Value& cluster = part_or_null(root, "cluster");
  std::map<std::string_view, const Value*> written_topics;
  for (const Member& topic : part_or_null(cluster, "topics").members) written_topics[topic.key] = &topic.value;
  std::vector<FileSetting> settings;
  for (const Value& entry : entries) {
    FileSetting setting = setting_of_entry(entry.text);
    const auto overrides_as_client = [&](const Value& client) {
      return client.find(setting.owner == producers ? "producer" : "consumer") != nullptr &&
             is_of_files(client, setting.names) && has_config_key(client, setting.key);
    };
    const auto overrides = [&](const std::string& name) {
      if (setting.owner == topics)
        return written_topics.contains(name) && has_config_key(*written_topics.at(name), setting.key);
      return part_or_null(part_or_null(cluster, "per_broker"), name).find(setting.key) != nullptr;
    };
    if ((setting.owner == servers || setting.owner == brokers) && has_config_key(cluster, setting.key)) continue;
    if (setting.is_of_clients() && std::ranges::any_of(part_or_null(root, "clients").items, overrides_as_client))
      continue;
    if (std::erase_if(setting.names, overrides) == 0 || !setting.names.empty()) settings.push_back(std::move(setting));
  }
  return settings;
}

std::vector<sim::IgnoredSetting> ignored_settings_of(const FileSetting& setting) {
  if (setting.is_of_clients() && setting.value == sim::kUnknownValue)
    return {
        {(setting.owner == FileSetting::Owner::producers ? "producer." : "consumer.") + setting.key, setting.value}};
  if (setting.owner != FileSetting::Owner::topics) return {{setting.key, setting.value}};
  std::set<sim::IgnoredSetting> settings;
  for (const std::string& name : setting.names)
    settings.insert({setting.key, setting.value, name.starts_with('_') ? name : ""});
  return {settings.begin(), settings.end()};
}

std::vector<sim::IgnoredSetting> written_ignored_settings(const Value& root) {
  std::vector<sim::IgnoredSetting> ignored;
  const auto take = [&](const Value& config, const std::string& topic) {
    for (const Member& member : config.members) {
      const Value& value = member.value;
      const std::string flag = value.boolean ? "true" : "false";
      if (is_ignored_key(member.key) && !names_brokers(member.key, value.text))
        ignored.push_back({member.key, value.kind == Value::Kind::boolean ? flag : value.text, topic});
    }
  };
  const Value& cluster = part_or_null(root, "cluster");
  take(part_or_null(cluster, "config"), "");
  for (const Member& broker : part_or_null(cluster, "per_broker").members) take(broker.value, "");
  for (const Member& topic : part_or_null(cluster, "topics").members)
    take(part_or_null(topic.value, "config"), topic.key);
  for (const Value& client : part_or_null(root, "clients").items) take(part_or_null(client, "config"), "");
  for (const Value& fault : part_or_null(root, "faults").items)
    take(part_or_null(fault, "config"), part_or_null(fault, "alter_config").text);
  return ignored;
}

void read_ignored_settings(const Value& root, sim::Plan& plan) {
  plan.origins.ignored = written_ignored_settings(root);
  for (const FileSetting& setting : file_settings_of(root))
    std::ranges::move(ignored_settings_of(setting), std::back_inserter(plan.origins.ignored));
}

void set_ignored_setting(std::string_view key, std::string_view value, sim::Plan& plan) {
  const std::size_t colon = key.find(':');
  const std::string topic(colon == std::string_view::npos ? "" : key.substr(0, colon));
  if (!topic.empty()) key.remove_prefix(colon + 1);
  if (!is_ignored_key(key)) return;
  std::vector<sim::IgnoredSetting> kept;
  for (const sim::IgnoredSetting& known : plan.origins.ignored) {
    if (known.key != key || (!topic.empty() && !known.topic.empty() && known.topic != topic)) {
      kept.push_back(known);
    } else if (!topic.empty() && known.topic.empty()) {
      for (const model::TopicConfig& other : plan.config.topics) {
        if (other.name != topic) kept.push_back({known.key, known.value, other.name});
      }
    }
  }
  if (!names_brokers(key, value)) kept.push_back({std::string(key), std::string(value), topic});
  plan.origins.ignored = std::move(kept);
}

void settle_unknown_value(const ScopedKey& scoped, sim::Plan& plan) {
  std::erase_if(plan.origins.ignored, [&](const sim::IgnoredSetting& setting) {
    if (setting.value != sim::kUnknownValue) return false;
    const ScopedKey unknown = scoped_key_of(setting.key);
    return unknown.only && scoped.reaches(*unknown.only) && unknown.key == scoped.key;
  });
}

bool is_played_key(std::string_view key) {
  if (find_setting<model::BrokerSettings>(key) != nullptr) return true;  // replica.selector.class is one
  if (key == "group.remote.assignor") return true;
  if (key.ends_with("log.dir") || key.ends_with("log.dirs")) return false;
  const auto is_part = [&](std::string_view part) { return key.find(part) != std::string_view::npos; };
  return std::ranges::none_of(kUnplayedParts, is_part) &&
         std::ranges::find(kUnplayedSettings, key) == kUnplayedSettings.end();
}

}  // namespace scenarios
