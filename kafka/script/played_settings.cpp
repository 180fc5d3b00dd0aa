#include "kafka/script/played_settings.h"

#include <algorithm>
#include <set>

#include "scenarios/json/value_tree.h"
#include "scenarios/on_kafka/clients.h"
#include "scenarios/plan/ignored_settings.h"
#include "scenarios/plan/kafka_clients.h"
#include "scenarios/plan/key_tables.h"
#include "scenarios/write/typed_settings.h"
#include "scenarios/write/writer.h"
#include "sim/kernel/unknown_value.h"
#include "sim/run/blind_spots.h"

namespace scenarios {
namespace {

sim::Plan with_recovery(sim::Plan plan) {
  constexpr model::Duration kRecovery = model::seconds(120);
  plan.until = plan.until + kRecovery;
  return plan;
}

void give_to_owners(const FileSetting& setting, const model::ClusterConfig& config, Value& scenario) {
  using enum FileSetting::Owner;
  const std::string& key = setting.key;
  if (setting.is_of_clients()) {
    const std::string scope = setting.owner == producers ? "producer." : "consumer.";
    return add_unmodelled_setting(config, scope + key + "=" + setting.value, scenario, setting.names);
  }
  const Value value = string_value(setting.value);
  const std::set<std::string> names(setting.names.begin(), setting.names.end());
  Value& cluster = member_in(scenario, "cluster");
  if (setting.owner == topics && is_unmodelled<model::TopicConfig>(key) && cluster.find("topics") != nullptr) {
    for (Member& topic : member_in(cluster, "topics").members) {
      if (names.contains(topic.key)) member_in(member_in(topic.value, "config"), key) = value;
    }
  }
  if (!is_unmodelled<model::BrokerSettings>(key) && key != kAutoCreate) return;
  if (setting.owner == servers) member_in(member_in(cluster, "config"), key) = value;
  for (std::size_t i = 1; setting.owner == brokers && i <= config.brokers.size(); ++i) {
    const std::string name = config.name_of(model::node_id(i));
    if (names.contains(name)) member_in(member_in(member_in(cluster, "per_broker"), name), key) = value;
  }
}

// See server_settings() in kafka/player/fencepost_player/cluster/settings.py.
bool is_replaced_by_player(const sim::IgnoredSetting& setting, const sim::Plan& plan) {
  if (setting.key == kAutoCreate) return setting.value != "false" && !needs_application(plan);
  const auto offsets = std::ranges::find(plan.config.topics, model::kOffsetsTopic, &model::TopicConfig::name);
  return setting.key == "offsets.topic.num.partitions" && offsets != plan.config.topics.end() &&
         setting.value != std::to_string(offsets->assignment.size());
}

bool has_key_below(const Value* tree, std::string_view key) {
  if (tree == nullptr) return false;
  return model::has_any(tree->items, [&](const Value& item) { return has_key_below(&item, key); }) ||
         model::has_any(tree->members,
                        [&](const Member& one) { return one.key == key || has_key_below(&one.value, key); });
}

}  // namespace

void add_file_settings(const sim::Plan& plan, PlayJudge judge, Value& scenario) {
  const std::vector<FileSetting> settings = file_settings_of(scenario);
  if (settings.empty()) return;
  sim::Plan probe = with_recovery(plan);
  for (const FileSetting& setting : settings) {
    if (!is_played_key(setting.key) || setting.value.find(kUnsavedValue) != std::string::npos) continue;
    if (setting.value == sim::kUnknownValue) continue;
    if (setting.key == kTransactionalId) continue;
    probe.origins.ignored = ignored_settings_of(setting);
    if (judge == PlayJudge::checks || sim::features_that_hide_records(probe).empty())
      give_to_owners(setting, plan.config, scenario);
  }
}

std::vector<sim::IgnoredSetting> settings_left_out(const sim::Plan& plan, const Value& played) {
  std::set<sim::IgnoredSetting> reaching;
  for (sim::IgnoredSetting setting : written_ignored_settings(played)) {
    if (!is_played_key(setting.key) || is_replaced_by_player(setting, plan)) continue;
    reaching.insert(setting);
    if (!setting.topic.starts_with('_')) setting.topic.clear();  // as in ignored_settings_of()
    reaching.insert(setting);
  }
  std::vector<sim::IgnoredSetting> left_out = plan.origins.ignored;
  std::erase_if(left_out, [&](const sim::IgnoredSetting& setting) { return reaching.contains(setting); });
  return left_out;
}

bool reaches_kafka(std::string_view key, const Value& played) {
  return is_played_key(key) &&
         (has_key_below(played.find("cluster"), key) || has_key_below(played.find("clients"), key) ||
          has_key_below(played.find("faults"), key));
}

}  // namespace scenarios
