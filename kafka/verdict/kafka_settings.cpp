#include "kafka/verdict/kafka_settings.h"

#include "kafka/script/played_settings.h"

namespace scenarios {
namespace {

void refuse_alterations(const Value& fault, std::vector<std::string>& refusals) {
  const Value* config = fault.find("config");
  if (config == nullptr) return;
  for (const Member& member : config->members) {
    if (member.key != "min.insync.replicas" && member.key != "unclean.leader.election.enable")
      refusals.push_back("\"alter_config\": a play cannot alter " + member.key + "; set it in the topic's \"config\"");
  }
}

}  // namespace

KafkaSettings kafka_settings_of(const sim::Plan& plan, const Value& origin, const Value& played) {
  KafkaSettings settings{settings_left_out(plan, played), {}};
  for (const std::string& feature : features_against_checks(plan, played))
    settings.refusals.push_back("the checks of the records would be untrue with " + feature + "; remove the setting");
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
  return is_setting && reaches_kafka(key, played);
}

}  // namespace scenarios
