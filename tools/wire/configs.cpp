#include "tools/wire/configs.h"

#include <fmt/format.h>

#include "model/base/lower_case.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/late_topics.h"
#include "tools/wire/edge.h"

namespace wire {
namespace {

constexpr std::int8_t kTopicResource = 2, kBrokerResource = 4;
constexpr std::int8_t kSetForTopic = 1, kSetForBroker = 4, kDefault = 5;
constexpr std::int8_t kBooleanType = 1, kIntType = 3, kLongType = 5, kPasswordType = 9;

// A row holds until the next row of the same key. A null value is Kafka's null.
struct BrokerDefault {
  std::string_view key;
  std::int8_t type;
  bool is_read_only;
  std::string_view since;
  const char* value;
};
struct TopicDefault {
  std::string_view key;
  std::int8_t type;
  std::string_view broker_key;  // from which the topic inherits; empty: none
  const char* value;
};
#include "tools/wire/config_defaults.inc"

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
    rows = topic_configs(edge.configs_of_broker(broker), edge.own_configs[topic.name]);
    for (const auto& row : scenarios::topic_settings())
      set_if_other(rows, row.key, value_text(row, topic), kSetForTopic);
  } else {
    result.error_code = ErrorCode::unknown_topic_or_partition;
  }
  for (auto& [key, row] : rows) {
    if (!asked.configuration_keys || asked.configuration_keys->empty() ||
        model::is_among(*asked.configuration_keys, key))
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
  for (const BrokerDefault& row : kBrokerDefaults) {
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

ConfigRows topic_configs(const ConfigRows& of_broker, const Configs& own) {
  ConfigRows rows;
  for (const TopicDefault& row : kTopicDefaults) {
    const auto inherited = of_broker.find(std::string(row.broker_key));
    if (inherited == of_broker.end() && !row.broker_key.empty()) continue;  // the release lacks the setting
    const std::string key(row.key);
    rows[key] = {key, row.value, false, kDefault, false, {}, row.type};
    if (inherited != of_broker.end() && inherited->second.value)
      set_config(rows, key, inherited->second.value.value_or(""), inherited->second.config_source);
  }
  for (const auto& [key, value] : own) set_config(rows, key, value, kSetForTopic);
  return rows;
}

std::string mistake_in(const DescribeConfigsResponse::Config& row) {
  const std::string value = model::lower_case(scenarios::trimmed(row.value.value_or("")));
  if (row.config_type == kBooleanType && value != "true" && value != "false") return row.name + " is true or false";
  const std::map<std::string, std::vector<std::string>> choices{
      {"cleanup.policy", {"compact", "delete", "compact,delete", "delete,compact", ""}},
      {"compression.type", {"gzip", "lz4", "producer", "snappy", "uncompressed", "zstd"}},
      {"message.timestamp.type", {"CreateTime", "LogAppendTime"}}};
  std::string word = row.value.value_or("");
  std::erase(word, ' ');
  if (choices.contains(row.name) && !model::is_among(choices.at(row.name), word))
    return row.name + " has an unknown value";
  const bool is_number = row.config_type == kIntType || row.config_type == kLongType;
  return is_number && !scenarios::whole_number<std::int64_t>(value) ? row.name + " is a whole number" : "";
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
