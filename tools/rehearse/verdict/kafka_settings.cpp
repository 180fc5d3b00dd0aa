#include "tools/rehearse/verdict/kafka_settings.h"

#include <algorithm>

#include "sim/run/blind_spots.h"
#include "tools/rehearse/script/played_scenario.h"
#include "tools/rehearse/verdict/kafka_findings.h"

namespace scenarios {
namespace {

bool has_key_below(const Value* tree, std::string_view key) {
  if (tree == nullptr) return false;
  return model::has_any(tree->items, [&](const Value& item) { return has_key_below(&item, key); }) ||
         model::has_any(tree->members,
                        [&](const Member& one) { return one.key == key || has_key_below(&one.value, key); });
}

bool is_written_key(const Value& played, std::string_view key) {
  return has_key_below(played.find("cluster"), key) || has_key_below(played.find("clients"), key);
}

void refuse_alterations(const Value& fault, std::vector<std::string>& refusals) {
  const Value* config = fault.find("config");
  if (config == nullptr) return;
  for (const Member& member : config->members) {
    if (member.key != "min.insync.replicas" && member.key != "unclean.leader.election.enable")
      refusals.push_back("\"alter_config\": a play cannot alter " + member.key + "; set it in the topic's \"config\"");
  }
}

}  // namespace

KafkaSettings kafka_settings_of(sim::Plan plan, const Value& origin, const Value& played) {
  KafkaSettings settings;
  std::vector<sim::IgnoredSetting> written;
  for (const sim::IgnoredSetting& setting : plan.origins.ignored) {
    const bool is_written = is_written_key(played, setting.key);
    if (is_written) written.push_back(setting);
    if (!is_written || !is_played_key(setting.key)) settings.left_out.push_back(setting);
  }
  plan.origins.ignored = written;
  plan.until = plan.until + kRecoveryMax;
  // The checks of an application's topics allow for these features.
  const bool has_only_application =
      plan.needs_application && plan.config.producers.empty() && plan.config.consumers.empty();
  for (const std::string& feature : sim::features_that_hide_records(plan)) {
    if (!has_only_application)
      settings.refusals.push_back("the checks of the records would be untrue with " + feature + "; remove the setting");
  }
  const Value* faults = origin.find("faults");
  if (faults == nullptr) return settings;
  for (const Value& fault : faults->items) refuse_alterations(fault, settings.refusals);
  return settings;
}

bool concerns_only_model(const std::string& code, const std::string& message, const Value& played) {
  if (code == "not-modelled") return true;  // KafkaSettings::left_out has those that Kafka does not get either
  if (code != "no-effect" || !message.starts_with('"')) return false;
  const std::string key = message.substr(1, message.find('"', 1) - 1);
  const bool is_setting = key.find('.') != std::string::npos;
  return is_setting && is_played_key(key) && is_written_key(played, key);
}

}  // namespace scenarios
