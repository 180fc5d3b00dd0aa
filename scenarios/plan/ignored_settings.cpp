#include "scenarios/plan/ignored_settings.h"

#include <algorithm>

#include "scenarios/json/json_edits.h"
#include "scenarios/plan/key_tables.h"

namespace scenarios {
namespace {

bool is_ignored_key(std::string_view key) {
  static const std::vector<std::string> kModelled = setting_keys();
  if (std::binary_search(kModelled.begin(), kModelled.end(), key)) return false;
  return is_unmodelled<model::BrokerSettings>(key) || is_unmodelled<model::TopicConfig>(key) ||
         is_unmodelled<model::ProducerConfig>(key) || is_unmodelled<model::ConsumerConfig>(key) ||
         std::ranges::binary_search(librdkafka_keys(), key);
}

}  // namespace

void read_ignored_settings(const Value& root, sim::Plan& plan) {
  std::vector<sim::IgnoredSetting>& ignored = plan.origins.ignored;
  const auto take = [&](const Value& config, const std::string& topic) {
    for (const Member& member : config.members) {
      const Value& value = member.value;
      const std::string flag = value.boolean ? "true" : "false";
      if (is_ignored_key(member.key))
        ignored.push_back({member.key, value.kind == Value::Kind::boolean ? flag : value.text, topic});
    }
  };
  const Value& cluster = part_or_null(root, "cluster");
  take(part_or_null(cluster, "config"), "");
  for (const Member& broker : part_or_null(cluster, "per_broker").members) take(broker.value, "");
  for (const Member& topic : part_or_null(cluster, "topics").members)
    take(part_or_null(topic.value, "config"), topic.key);
  for (const Value& client : part_or_null(root, "clients").items) {
    for (const std::string_view key : {"config", "props"}) take(part_or_null(client, key), "");
  }
  for (const Value& fault : part_or_null(root, "faults").items)
    take(part_or_null(fault, "config"), part_or_null(fault, "alter_config").text);
  for (const Value& setting : part_or_null(part_or_null(root, "origins"), "ignored_settings").items) {
    const std::size_t equals = setting.text.find('=');
    ignored.push_back({setting.text.substr(0, equals), setting.text.substr(equals + 1)});
  }
}

void set_ignored_setting(std::string_view key, std::string_view value, sim::Plan& plan) {
  if (!is_ignored_key(key)) return;
  std::erase_if(plan.origins.ignored, [&](const sim::IgnoredSetting& known) { return known.key == key; });
  plan.origins.ignored.push_back({std::string(key), std::string(value)});
}

}  // namespace scenarios
