#include "playground/setting_menus.h"

#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "model/base/ensure.h"
#include "reports/run/setting_defaults.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/key_tables.h"

namespace playground {
namespace {

using scenarios::json_string;

enum class SettingOwner : std::uint8_t { producer, topic, broker, zookeeper_broker, quorum };

struct SettingMenu {
  std::string_view key;
  SettingOwner owner{};
  std::string_view meaning;
  std::string_view values;  // JSON
};
constexpr std::string_view kOnOrOff = "[false,true]";
constexpr auto kSettingMenus = std::to_array<SettingMenu>({
    {"acks", SettingOwner::producer,
     "A producer waits for no replica (0), for the leader (1) or for the whole ISR (all).", R"([0,1,"all"])"},
    {"min.insync.replicas", SettingOwner::topic,
     "The leader refuses writes with acks=all while the ISR is smaller than this.", "[1,2,3]"},
    {"unclean.leader.election.enable", SettingOwner::topic,
     "A replica outside the ISR may become the leader, even if it lacks committed records.", kOnOrOff},
    {"replica.lag.time.max.ms", SettingOwner::broker,
     "A follower leaves the ISR if it has not caught up for this long.", "[2000,10000,30000]"},
    {"zookeeper.session.timeout.ms", SettingOwner::zookeeper_broker,
     "ZooKeeper ends the session of a broker that is silent for this long.", "[6000,18000,30000]"},
    {"broker.session.timeout.ms", SettingOwner::quorum,
     "The controller fences a broker that sends no heartbeat for this long.", "[6000,9000,18000]"},
    {"controller.quorum.fetch.timeout.ms", SettingOwner::quorum,
     "A voter starts an election if it cannot fetch from the quorum's leader for this long.", "[1000,2000,5000]"},
    {"controller.quorum.election.timeout.ms", SettingOwner::quorum,
     "A candidate waits at least this long for votes before it tries again.", "[500,1000,5000]"},
    {"eligible.leader.replicas.version", SettingOwner::quorum,
     "With 1, the controller remembers which replicas outside the ISR can safely become the leader.", "[0,1]"},
    {"enable.idempotence", SettingOwner::producer,
     "The leader recognises a batch that the producer sends twice. This needs acks=all.", kOnOrOff},
    {"auto.leader.rebalance.enable", SettingOwner::broker,
     "The controller periodically moves leadership back to the preferred replica.", kOnOrOff},
});

// The values of a setting, and the paths in the scenario that a change must write to. All are JSON.
struct ResolvedSetting {
  std::set<std::string> values;
  std::vector<std::string> paths;
};

// The menus have only numbers and booleans, whose text in a properties file is JSON.
template <typename Owner>
std::string setting_json(const scenarios::Setting<Owner>* row, const Owner& owner) {
  ENSURE(row != nullptr);
  return scenarios::value_text(*row, owner);
}

std::string acks_json(model::Acks acks) {
  return acks == model::Acks::all ? R"("all")" : std::to_string(static_cast<int>(acks));
}

ResolvedSetting resolve_for_producers(std::string_view key, const sim::Plan& plan, const scenarios::Value& root) {
  ResolvedSetting resolved;
  for (const model::ProducerConfig& producer : plan.config.producers) {
    resolved.values.insert(key == "acks" ? acks_json(producer.acks)
                                         : setting_json(scenarios::find_setting<model::ProducerConfig>(key), producer));
  }
  const scenarios::Value* clients = root.find("clients");
  for (std::size_t i = 0; clients != nullptr && i < clients->items.size(); ++i) {
    const scenarios::Value& client = clients->items[i];
    if (client.find("producer") == nullptr) continue;
    // The page edits the user's text, which may have the older name.
    const bool is_in_props = client.find("props") != nullptr && part_or_null(client, "config").find(key) == nullptr;
    const std::string_view config_key = is_in_props ? "props" : "config";
    const std::string within = key == "acks" ? "" : json_string(config_key) + ",";
    resolved.paths.push_back(R"(["clients",)" + std::to_string(i) + "," + within + json_string(key) + "]");
  }
  return resolved;
}

// A value for one broker or one topic overrides the cluster's value, so a change must replace those values too.
std::vector<std::string> paths_in_cluster(std::string_view key, const scenarios::Value& cluster) {
  const std::string end = json_string(key) + "]";
  std::vector<std::string> paths{R"(["cluster","config",)" + end};
  if (const scenarios::Value* brokers = cluster.find("per_broker")) {
    for (const scenarios::Member& broker : brokers->members) {
      if (broker.value.find(key) == nullptr) continue;
      paths.push_back(R"(["cluster","per_broker",)" + json_string(broker.key) + "," + end);
    }
  }
  if (const scenarios::Value* topics = cluster.find("topics")) {
    for (const scenarios::Member& topic : topics->members) {
      const scenarios::Value* config = topic.value.find("config");
      if (config == nullptr || config->find(key) == nullptr) continue;
      paths.push_back(R"(["cluster","topics",)" + json_string(topic.key) + R"(,"config",)" + end);
    }
  }
  return paths;
}

// The result has no values if the setting does not apply to the plan.
ResolvedSetting resolve_setting(const SettingMenu& menu, const sim::Plan& plan, const scenarios::Value& root) {
  const model::ClusterConfig& config = plan.config;
  if (menu.owner == SettingOwner::producer) return resolve_for_producers(menu.key, plan, root);
  ResolvedSetting resolved{{}, paths_in_cluster(menu.key, *root.find("cluster"))};
  if (menu.owner == SettingOwner::topic) {
    for (const model::TopicConfig& topic : config.topics) {
      resolved.values.insert(setting_json(scenarios::find_setting<model::TopicConfig>(menu.key), topic));
    }
  } else if (menu.owner == SettingOwner::quorum) {
    if (config.is_kraft())
      resolved.values.insert(setting_json(scenarios::find_quorum_setting(menu.key), config.quorum));
  } else if (menu.owner == SettingOwner::broker || !config.is_kraft()) {
    for (const model::BrokerSettings& broker : config.brokers) {
      resolved.values.insert(setting_json(scenarios::find_setting<model::BrokerSettings>(menu.key), broker));
    }
  }
  return resolved;
}

bool is_in_version(const SettingMenu& menu, const sim::Plan& plan, std::string_view value) {
  if (menu.key == "acks") return true;
  if (menu.owner == SettingOwner::producer) {
    model::ProducerConfig producer;
    return scenarios::apply_key(plan.version, menu.key, value, producer).message.empty();
  }
  model::BrokerSettings broker;
  model::QuorumSettings quorum;
  const scenarios::NodeSettings settings{broker, &quorum, plan.config.is_kraft()};
  return scenarios::apply_key(plan.version, menu.key, value, settings).message.empty();
}

}  // namespace

void write_setting_choices(reports::JsonWriter& json) {
  json.key("settings");
  json.begin_array();
  for (const SettingMenu& menu : kSettingMenus) {
    json.begin_object();
    json.member("key", menu.key);
    json.member("meaning", menu.meaning);
    json.key("values");
    json.raw(menu.values);
    json.end_object();
  }
  json.end_array();
}

void write_resolved_settings(reports::JsonWriter& json, const sim::Plan& plan, const scenarios::Value& root) {
  const reports::SettingsInForce in_force = reports::settings_in_force(plan);
  json.key("settings");
  json.begin_array();
  for (const SettingMenu& menu : kSettingMenus) {
    const ResolvedSetting resolved = resolve_setting(menu, plan, root);
    if (resolved.values.empty() || !is_in_version(menu, plan, *resolved.values.begin())) continue;
    json.begin_object();
    json.member("key", menu.key);
    json.key("value");
    json.raw(resolved.values.size() == 1 ? *resolved.values.begin() : "null");
    json.member("usual", find_in_force(in_force, menu.key).value_or(reports::SettingInForce{}).usual);
    json.key("paths");
    json.begin_array();
    for (const std::string& path : resolved.paths) json.raw(path);
    json.end_array();
    json.end_object();
  }
  json.end_array();
}

}  // namespace playground
