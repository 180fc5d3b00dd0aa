#include "tools/wire/configs.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/base/lower_case.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/late_topics.h"
#include "tools/wire/config_table.h"
#include "tools/wire/edge.h"

namespace wire {
namespace {

constexpr std::int8_t kTopicResource = 2, kBrokerResource = 4;
constexpr std::int8_t kSetForTopic = 1, kSetForBroker = 4, kDefault = 5;

void set_config(ConfigRows& rows, std::string_view key, const std::string& value, std::int8_t source) {
  DescribeConfigsResponse::Config& row = rows[std::string(key)];
  row.name = key;
  if (!row.is_sensitive) row.value = value;
  row.config_source = source;
}

// The model does not know where a value came from, so only a difference counts as set.
void set_if_other(ConfigRows& rows, std::string_view key, const std::string& value, std::int8_t source) {
  const auto known = rows.find(std::string(key));
  if (!value.empty() && (known == rows.end() || known->second.value != value)) set_config(rows, key, value, source);
}

DescribeConfigsResponse::Result configs_of(Edge& edge, model::NodeId broker, const model::DescribeResponse& view,
                                           const DescribeConfigsRequest::Resource& asked) {
  DescribeConfigsResponse::Result result{.resource_type = asked.resource_type, .resource_name = asked.resource_name};
  ConfigRows rows;
  if (asked.resource_type == kBrokerResource && asked.resource_name == std::to_string(edge.node_id(broker))) {
    rows = edge.configs_of_broker(broker);
  } else if (asked.resource_type != kTopicResource) {
    if (!asked.resource_name.empty()) result.error_code = ErrorCode::invalid_request;
  } else if (const model::DescribedTopic* known = known_topic(edge, view, asked.resource_name)) {
    model::TopicConfig topic = edge.config.topics[index(known->topic)];
    topic.min_insync_replicas = known->settings.min_insync_replicas;
    topic.unclean_leader_election_enable = known->settings.unclean_leader_election_enable;
    rows = topic_configs(edge.configs_of_broker(broker), edge.own_configs[topic.name], edge.release);
    for (const auto& row : scenarios::topic_settings())
      set_if_other(rows, row.key, value_text(row, topic), kSetForTopic);
  } else {
    result.error_code = ErrorCode::unknown_topic_or_partition;
  }
  for (auto& [key, row] : rows) {
    if (!asked.configuration_keys || asked.configuration_keys->empty() ||
        std::ranges::contains(*asked.configuration_keys, key))
      result.configs.push_back(std::move(row));
  }
  return result;
}

}  // namespace

Configs configs_in(const scenarios::Value* owner) {
  Configs configs;
  const scenarios::Value* config = owner == nullptr ? nullptr : owner->find("config");
  if (config == nullptr) return configs;
  for (const scenarios::Member& member : config->members) configs[member.key] = setting_text(member.value);
  configs.erase("note");
  return configs;
}

NewTopics new_topics_of(const scenarios::Value& scenario, const std::vector<std::string>& settings,
                        const scenarios::ServedEdits& served, const scenarios::ScenarioEdits& edits,
                        const sim::Plan& plan) {
  NewTopics topics;
  if (served.origin == scenarios::ServedEdits::Origin::default_cluster)
    topics = {true, 3, std::min(3, static_cast<std::int32_t>(plan.config.brokers.size())), true};
  Configs written = configs_in(scenario.find("cluster"));
  for (const std::string& setting : settings) {
    std::string key(scenarios::trimmed(std::string_view(setting).substr(0, setting.find('='))));
    if (key.starts_with("topic.")) key.erase(0, key.find('.') + 1);
    written[key] = scenarios::trimmed(std::string_view(setting).substr(setting.find('=') + 1));
    if (is_key_of(scenarios::KeyOwner::topic, key)) topics.configs[key] = written[key];
  }
  const auto take = [&](const std::string& option, std::string_view key, std::int32_t& number) {
    for (const std::string& text : {written[std::string(key)], option})
      number = std::max(scenarios::whole_number<std::int32_t>(text).value_or(number), 1);
  };
  take(edits.partitions, scenarios::kNumPartitions, topics.partitions);
  take(edits.replicas, scenarios::kDefaultReplicas, topics.replicas);
  topics.is_automatic = model::lower_case(written[std::string(scenarios::kAutoCreate)]) != "false";
  topics.deletable = model::lower_case(written[std::string(scenarios::kDeleteEnable)]);
  topics.needs_two_of_three &= !written.contains("min.insync.replicas");
  return topics;
}

std::string sentence_of(const NewTopics& topics) {
  return fmt::format("new topics get num.partitions={}, default.replication.factor={}{}{}", topics.partitions,
                     topics.replicas, topics.needs_two_of_three && topics.replicas > 2 ? ", min.insync.replicas=2" : "",
                     topics.is_automatic ? "" : "; none is created automatically");
}

ConfigRows broker_configs(const Edge& edge, model::NodeId broker) {
  ConfigRows rows;
  for (const BrokerDefault& row : broker_defaults()) {
    if (edge.release < model::release_of(row.since).value()) continue;
    const std::string key(row.key);
    rows[key] = {key, {}, row.is_read_only, kDefault, row.type == kPasswordType, {}, row.type};
    if (row.value != nullptr) rows[key].value = row.value;
  }
  for (const auto& [key, value] : configs_in(edge.cluster.scenario().find("cluster"))) {
    if (rows.contains(key)) set_config(rows, key, value, kSetForBroker);
  }
  for (const auto& row : scenarios::broker_settings())
    set_if_other(rows, row.key, value_text(row, edge.config.broker(broker)), kSetForBroker);
  const NewTopics& topics = edge.settings.new_topics;
  set_if_other(rows, scenarios::kAutoCreate, topics.is_automatic ? "true" : "false", kSetForBroker);
  set_if_other(rows, scenarios::kDeleteEnable, topics.deletable, kSetForBroker);
  set_if_other(rows, scenarios::kNumPartitions, std::to_string(topics.partitions), kSetForBroker);
  set_if_other(rows, scenarios::kDefaultReplicas, std::to_string(topics.replicas), kSetForBroker);
  for (const char* key : {"broker.id", "node.id"}) {
    if (rows.contains(key)) set_config(rows, key, std::to_string(edge.node_id(broker)), kSetForBroker);
  }
  set_if_other(rows, "broker.rack", edge.endpoint(broker).rack.value_or(""), kSetForBroker);
  for (const char* key : {"advertised.listeners", "listeners"})
    set_config(rows, key, fmt::format("PLAINTEXT://{}:{}", kLoopback, edge.endpoint(broker).port), kSetForBroker);
  return rows;
}

ConfigRows topic_configs(const ConfigRows& of_broker, const Configs& own, const model::Release& release) {
  ConfigRows rows;
  for (const TopicKey& row : topic_keys()) {
    const std::string key(row.key);
    if (!holds_in(row, release) || (row.value == nullptr && !own.contains(key))) continue;
    rows[key] = {key, row.value == nullptr ? "" : row.value, false, kDefault, false, {}, row.type};
    const auto inherited = of_broker.find(std::string(row.broker_key));
    if (inherited != of_broker.end() && inherited->second.value)
      set_config(rows, key, inherited->second.value.value_or(""), inherited->second.config_source);
  }
  for (const auto& [key, value] : own) set_config(rows, key, value, kSetForTopic);
  return rows;
}

Exchange translate(Edge& edge, const Caller& caller, const DescribeConfigsRequest& request) {
  Topics topics;
  for (const DescribeConfigsRequest::Resource& asked : request.resources) {
    if (asked.resource_type == kTopicResource) add_topic(edge, asked.resource_name, topics);
  }
  return describe(caller, topics, [&edge, broker = caller.broker, request](const model::DescribeResponse& view) {
    DescribeConfigsResponse response;
    for (const auto& asked : request.resources) response.results.push_back(configs_of(edge, broker, view, asked));
    return response;
  });
}

}  // namespace wire
