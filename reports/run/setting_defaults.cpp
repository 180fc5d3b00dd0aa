#include "reports/run/setting_defaults.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/client/libraries.h"
#include "model/rules/rules.h"
#include "reports/run/impact_words.h"
#include "reports/run/mechanism_words.h"
#include "reports/run/settings.h"
#include "reports/text/words.h"

namespace reports {
namespace {

const model::Profile& profile_or_newest(const std::string& version) {
  const model::Profile* profile = model::nearest_profile(version);
  return profile != nullptr ? *profile : model::profiles().back();
}

std::string with_default(const sim::Plan& plan, std::string_view key, const std::string& value) {
  const std::optional<SettingInForce> setting = find_in_force(settings_in_force(plan), key);
  const std::string text = fmt::format("{}={}", key, value);
  return setting && setting->usual != value ? fmt::format("{} (Kafka's default is {})", text, setting->usual) : text;
}

std::string setting_of_loss(const sim::Plan& plan, const sim::Impact& impact) {
  for (const sim::RecordedFact& told : impact.losses) {
    const auto& loss = std::get<model::RecordLost>(told.fact);
    if (loss.reason == model::LossReason::acks) return with_default(plan, "acks", "1");
    if (loss.reason == model::LossReason::unclean_election &&
        plan.config.topic_of(loss.partition).unclean_leader_election_enable)
      return with_default(plan, "unclean.leader.election.enable", "true");
  }
  return "";
}

}  // namespace

SettingsInForce settings_in_force(const sim::Plan& plan) {
  SettingsInForce all;
  const auto add = [&](const char* owner, const auto& now, const auto& usual) {
    const std::vector<Setting> values = settings_of(now), defaults = settings_of(usual);
    for (std::size_t i = 0; i < values.size(); ++i)
      all.insert({owner, values[i].key, values[i].value, defaults[i].value});
  };
  const model::ClusterConfig& config = plan.config;
  const model::Profile& servers = profile_or_newest(plan.version);
  for (const model::BrokerSettings& broker : config.brokers) add("broker", broker, servers.broker);
  if (config.is_kraft()) add("broker", config.quorum, servers.quorum);
  model::TopicConfig usual_topic;
  usual_topic.unclean_leader_election_enable = servers.broker.unclean_leader_election_enable;
  for (const model::TopicConfig& topic : config.topics) add("topic", topic, usual_topic);
  for (std::size_t i = 0; i < config.producers.size(); ++i) {
    const bool is_java = config.producers[i].library == model::Library::java;
    add("producer", config.producers[i],
        is_java ? profile_or_newest(version_of(plan, config.producer_id(i))).producer
                : model::librdkafka::producer_defaults());
  }
  for (std::size_t i = 0; i < config.consumers.size(); ++i) {
    const bool is_java = config.consumers[i].library == model::Library::java;
    add("consumer", config.consumers[i],
        is_java ? profile_or_newest(version_of(plan, config.consumer_id(i))).consumer
                : model::librdkafka::consumer_defaults());
  }
  return all;
}

std::optional<SettingInForce> find_in_force(const SettingsInForce& settings, std::string_view key) {
  if (key == "message.timeout.ms") key = "delivery.timeout.ms";  // librdkafka has both names
  std::optional<SettingInForce> found;
  for (const SettingInForce& one : settings) {
    const bool is_named = one.key == key || one.owner + "." + one.key == key;
    if (is_named && (!found || one.value != one.usual)) found = one;
  }
  return found;
}

std::string responsible_settings(const sim::Plan& plan, const sim::Impact& impact) {
  std::vector<std::string> sentences;
  if (const std::string setting = setting_of_loss(plan, impact); !setting.empty())
    sentences.push_back("The loss is allowed by " + setting + ".");
  const std::vector<Wait> waits = waits_of(plan, worst_wait(impact).value_or(sim::Episode{}).phases);
  const auto longest = std::ranges::max_element(waits, {}, &Wait::length);
  if (longest != waits.end() && !longest->phases.front().setting.empty()) {
    const sim::Phase& phase = longest->phases.front();
    sentences.push_back("The longest wait follows from " +
                        with_default(plan, phase.setting, std::to_string(phase.value)) + ".");
  }
  return joined(sentences, " ");
}

}  // namespace reports
