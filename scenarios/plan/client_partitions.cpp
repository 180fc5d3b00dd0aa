#include "scenarios/plan/client_partitions.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/client/group.h"
#include "model/client/libraries.h"
#include "model/rules/changes.h"
#include "scenarios/json/decode.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/late_topics.h"
#include "scenarios/plan/topics.h"

namespace scenarios {
namespace {

constexpr std::string_view kOffsetsPartitions = "offsets.topic.num.partitions";
constexpr std::string_view kOffsetsReplicas = "offsets.topic.replication.factor";

bool has_groups(const ClusterParts& parts) {
  const auto is_asked = [&](std::string_view key) {
    return !last_value_in(parts.asked_settings, key).value_or("").empty();
  };
  if (parts.has_application || !parts.copiers.empty()) return true;
  return !parts.ignores_groups && std::ranges::any_of(parts.consumers, [&](const ConsumerParts& consumer) {
    const Value* id = consumer.props == nullptr ? nullptr : consumer.props->find("group.id");
    return (id != nullptr && !id->text.empty()) || is_asked("group.id") || is_asked("consumer.group.id");
  });
}

Value offsets_setting(const ClusterParts& parts, std::string_view key, std::int64_t usual, std::int64_t most) {
  const Value* written = parts.config == nullptr ? nullptr : parts.config->find(key);
  const std::string text = last_value_in(parts.asked_settings, key).value_or(written == nullptr ? "" : written->text);
  return tree_of_json(
      std::to_string(std::clamp<std::int64_t>(whole_number<std::int64_t>(trimmed(text)).value_or(usual), 1, most)));
}

void warn_of_offsets_settings(const ClusterParts& parts, const model::ClusterConfig& config, Problems& problems) {
  if (parts.config == nullptr || !has_groups(parts)) return;
  for (const Member& written : parts.config->members) {
    if (!parts.has_application || !std::ranges::contains(kNewTopicKeys, written.key)) continue;
    problems.drop_warnings_at(written.key_at);
    const Complaint complaint = check_new_topic_setting(written.key, setting_text(written.value));
    if (!complaint.message.empty()) problems.warning(complaint.code, written.value, complaint.message);
  }
  for (const std::string_view key : {kOffsetsPartitions, kOffsetsReplicas}) {
    const Member* written = parts.config->find_member(key);
    if (written == nullptr) continue;
    problems.drop_warnings_at(written->key_at);
    const std::optional<Complaint> complaint = check_offsets_setting(config, key, written->value.text);
    if (complaint && !complaint->message.empty() && !last_value_in(parts.asked_settings, key))
      problems.warning(complaint->code, written->value, complaint->message, complaint->hint);
  }
}

bool enforces_offsets_replicas(const sim::Plan& plan) {
  const model::Change& change = *model::find_change("KIP-115");
  const std::optional<model::Release> release = model::nearest_release(plan.version);
  return release && model::has(*release, change) && std::ranges::count(plan.without, change.id) == 0;
}

// A bootstrap list with every broker must give the same run as no list.
void drop_complete_list(const model::ClusterConfig& config, model::BootstrapIds& list) {
  for (std::size_t id = 1; !list.empty() && id <= config.brokers.size(); ++id) {
    if (!config.is_listed(list, model::node_id(id))) return;
  }
  list.clear();
}

}  // namespace

void read_topics_with_offsets(const ClusterParts& parts, const model::BrokerSettings& usual, sim::Plan& plan,
                              Problems& problems) {
  model::ClusterConfig& config = plan.config;
  if (!has_groups(parts) || (parts.topics.empty() && !parts.has_application) ||
      std::ranges::count(parts.topics, model::kOffsetsTopic, &TopicParts::name) > 0)
    return read_topics(parts, usual, config, problems);
  const auto most = static_cast<std::int64_t>(std::min(config.brokers.size(), model::kReplicasMax));
  const bool has_subscriber = parts.has_application || !parts.copiers.empty() ||
                              std::ranges::any_of(parts.consumers, [](const ConsumerParts& one) {
                                return one.subscribe != nullptr && one.subscribe->boolean;
                              });
  const std::int64_t wanted = offsets_setting(parts, kOffsetsReplicas, 3, INT16_MAX).integer;
  if (has_subscriber && wanted > std::ssize(config.brokers) && enforces_offsets_replicas(plan))
    config.unmet_offsets_replicas = static_cast<std::int32_t>(wanted);
  const Value partitions = offsets_setting(parts, kOffsetsPartitions, has_subscriber ? 50 : 1, 10'000);
  const Value replicas = offsets_setting(parts, kOffsetsReplicas, 3, most);
  const TopicParts last = parts.topics.empty() ? TopicParts{} : parts.topics.back();
  ClusterParts more = parts;
  more.topics.push_back(
      {std::string(model::kOffsetsTopic), last.name_at, last.name_end, &partitions, nullptr, &replicas});
  read_topics(more, usual, config, problems);
}

std::optional<Complaint> check_offsets_setting(const model::ClusterConfig& config, std::string_view key,
                                               std::string_view text) {
  if (config.has_application() && std::ranges::contains(kNewTopicKeys, key)) return check_new_topic_setting(key, text);
  if (key != kOffsetsPartitions && key != kOffsetsReplicas) return std::nullopt;
  const auto topic = std::ranges::find(config.topics, model::kOffsetsTopic, &model::TopicConfig::name);
  if (topic == config.topics.end() || topic->assignment.empty()) return std::nullopt;
  const std::size_t used = key == kOffsetsReplicas ? topic->assignment.front().size() : topic->assignment.size();
  const std::optional<std::size_t> asked = whole_number<std::size_t>(trimmed(text));
  if (asked == used || (key == kOffsetsReplicas && config.unmet_offsets_replicas > 0)) return Complaint{};
  return Complaint{
      true, false, "no-effect", fmt::format("the run uses {}={} instead of this value", key, used),
      key == kOffsetsReplicas && asked > config.brokers.size()
          ? "with too few brokers, Kafka 0.11 and later do not create __consumer_offsets, so no group can read"
          : "the value must fit the limits of a topic, and a listed __consumer_offsets keeps its size"};
}

void read_subscription(const ConsumerParts& parts, const ClusterParts& cluster, model::ConsumerConfig& consumer,
                       Problems& problems) {
  consumer.subscribes =
      parts.subscribe != nullptr && read_boolean(*parts.subscribe, "\"subscribe\"", problems).value_or(false);
  if (!consumer.subscribes) return;
  if (consumer.group_id.empty()) consumer.group_id = last_value_in(cluster.asked_settings, "group.id").value_or("");
  if (consumer.group_id.empty())
    problems.error("conflict", *parts.subscribe, "a consumer that subscribes needs a group.id",
                   R"(add "config": {"group.id": "app"})");
  if (parts.seek != nullptr)
    problems.error("conflict", *parts.seek, "a consumer that subscribes has no partition in which to seek",
                   "use auto.offset.reset");
}

bool assign_client_partitions(model::ClusterConfig& config) {
  for (model::ConsumerConfig& consumer : config.consumers) drop_complete_list(config, consumer.bootstrap_servers);
  for (model::ProducerConfig& producer : config.producers) {
    drop_complete_list(config, producer.bootstrap_servers);
    if (producer.keys.empty()) continue;
    const auto count = static_cast<std::int32_t>(config.topics[index(producer.topic)].assignment.size());
    producer.partitions.clear();
    for (const std::string& key : producer.keys)
      producer.partitions.push_back(model::partition_for_key(producer.key_hash, key, count));
  }
  const auto offsets = std::ranges::find(config.topics, model::kOffsetsTopic, &model::TopicConfig::name);
  for (model::ConsumerConfig& consumer : config.consumers) {
    if (consumer.group_id.empty()) continue;
    const auto is_fellow = [&](const model::ConsumerConfig& other) {
      return other.subscribes && other.group_id == consumer.group_id;
    };
    if (consumer.subscribes)
      consumer.group =
          static_cast<model::GroupId>(std::ranges::find_if(config.consumers, is_fellow) - config.consumers.begin());
    if (offsets == config.topics.end()) return false;
    consumer.group_offsets = model::partition_id(
        offsets->first_partition +
        model::partition_for_group(consumer.group_id, static_cast<std::int32_t>(offsets->assignment.size())));
  }
  return true;
}

void warn_of_idle_settings(const ClusterParts& parts, const model::ClusterConfig& config, Problems& problems) {
  warn_of_offsets_settings(parts, config, problems);
  for (std::size_t i = 0; i < config.consumers.size(); ++i) {
    const model::ConsumerConfig& consumer = config.consumers[i];
    const auto& first = *std::ranges::find(config.consumers, consumer.group_id, &model::ConsumerConfig::group_id);
    if (&first == &consumer || consumer.group_id.empty() || (first.subscribes && consumer.subscribes)) continue;
    problems.warning("not-modelled", *parts.consumers[i].name,
                     consumer.name + " has the group.id of " + first.name +
                         ", but each reads all partitions and keeps its own commits",
                     R"(add "subscribe": true to both, so that they share the partitions)");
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
