#include "scenarios/plan/client_partitions.h"

#include <algorithm>
#include <map>

#include "model/client/group.h"
#include "model/client/librdkafka.h"
#include "model/client/partitioner.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/topics.h"

namespace scenarios {
namespace {

std::optional<std::string> asked_value(const ClusterParts& parts, const std::string& key) {
  std::optional<std::string> value;
  for (const std::string& setting : parts.asked_settings) {
    if (setting.starts_with(key + "=")) value = setting.substr(key.size() + 1);
  }
  return value;
}

bool has_groups(const ClusterParts& parts) {
  return !parts.ignores_groups && std::ranges::any_of(parts.consumers, [&](const ConsumerParts& consumer) {
    const Value* id = consumer.props == nullptr ? nullptr : consumer.props->find("group.id");
    return (id != nullptr && !id->text.empty()) || asked_value(parts, "group.id") ||
           asked_value(parts, "consumer.group.id");
  });
}

Value offsets_setting(const ClusterParts& parts, const std::string& key, std::int64_t usual, std::int64_t most,
                      Problems& problems) {
  const Member* written = parts.config == nullptr ? nullptr : parts.config->find_member(key);
  if (written != nullptr) problems.drop_warnings_at(written->key_at);
  const std::string text = asked_value(parts, key).value_or(written == nullptr ? "" : written->value.text);
  return tree_of_json(
      std::to_string(std::clamp<std::int64_t>(whole_number<std::int64_t>(text).value_or(usual), 1, most)));
}

}  // namespace

void read_topics_with_offsets(const ClusterParts& parts, const model::BrokerSettings& usual,
                              model::ClusterConfig& config, Problems& problems) {
  if (!has_groups(parts) || parts.topics.empty() ||
      std::ranges::count(parts.topics, model::kOffsetsTopic, &TopicParts::name) > 0)
    return read_topics(parts, usual, config, problems);
  const auto most = static_cast<std::int64_t>(std::min(config.brokers.size(), model::kReplicasMax));
  const Value partitions = offsets_setting(parts, "offsets.topic.num.partitions", 1, 10'000, problems);
  const Value replicas = offsets_setting(parts, "offsets.topic.replication.factor", 3, most, problems);
  ClusterParts more = parts;
  more.topics.push_back({std::string(model::kOffsetsTopic), parts.topics.back().name_at, parts.topics.back().name_end,
                         &partitions, nullptr, &replicas});
  read_topics(more, usual, config, problems);
}

bool assign_client_partitions(model::ClusterConfig& config) {
  for (model::ProducerConfig& producer : config.producers) {
    if (producer.keys.empty()) continue;
    const auto count = static_cast<std::int32_t>(config.topics[index(producer.topic)].assignment.size());
    producer.partitions.clear();
    for (const std::string& key : producer.keys)
      producer.partitions.push_back(producer.key_hash == model::KeyHash::crc32
                                        ? model::librdkafka::partition_for_key(key, count)
                                        : model::partition_for_key(key, count));
  }
  const auto offsets = std::ranges::find(config.topics, model::kOffsetsTopic, &model::TopicConfig::name);
  for (model::ConsumerConfig& consumer : config.consumers) {
    if (consumer.group_id.empty()) continue;
    if (offsets == config.topics.end()) return false;
    consumer.group_offsets = model::partition_id(
        offsets->first_partition +
        model::partition_for_group(consumer.group_id, static_cast<std::int32_t>(offsets->assignment.size())));
  }
  return true;
}

void warn_of_idle_settings(const ClusterParts& parts, const model::ClusterConfig& config, Problems& problems) {
  std::map<std::string, std::string> members;
  for (std::size_t i = 0; i < config.consumers.size(); ++i) {
    const model::ConsumerConfig& consumer = config.consumers[i];
    const auto [first, is_new] = members.emplace(consumer.group_id, consumer.name);
    if (is_new || consumer.group_id.empty()) continue;
    problems.warning(
        "not-modelled", *parts.consumers[i].name,
        consumer.name + " has the group.id of " + first->second + ", but a group has one member in the model",
        "each consumer reads all partitions and keeps its own commits; rebalances are not simulated");
  }
  if (std::ranges::count(config.brokers, model::kNoFlush, &model::BrokerSettings::log_flush_scheduler_interval_ms) <
      std::ssize(config.brokers))
    return;
  const auto warn = [&](const Value* settings, const std::string& key) {
    const Value* value = settings == nullptr ? nullptr : settings->find(key);
    if (value == nullptr || value->text == std::to_string(model::kNoFlush)) return;
    problems.warning("never-checked", *value, "Kafka checks " + key + " only once, 30 s after a broker's start",
                     "set log.flush.scheduler.interval.ms in the cluster too");
  };
  warn(parts.config, "log.flush.interval.ms");
  for (const TopicParts& topic : parts.topics) warn(topic.config, "flush.ms");
}

}  // namespace scenarios
