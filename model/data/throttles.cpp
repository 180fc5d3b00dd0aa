#include "model/data/throttles.h"

#include <algorithm>
#include <charconv>

namespace model {
namespace {

std::string_view without_blanks(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  return text;
}

// Negative: it is no number.
std::int32_t number_in(std::string_view text) {
  std::int32_t number = -1;
  const char* end = text.data() + text.size();
  return std::from_chars(text.data(), end, number).ptr == end ? number : -1;
}

void name_replica(Throttle& throttle, const ClusterConfig& config, PartitionId p, NodeId broker) {
  const PartitionConfig& partition = config.partitions[index(p)];
  ThrottledReplicas& replicas = throttle.replicas[index(partition.topic)];
  if (!replicas.of_reassignments) replicas = {.of_reassignments = true};
  replicas.named.emplace(partition.number, config.kafka_id(broker));
}

Throttle make_throttle(const ClusterConfig& config, std::int64_t BrokerSettings::*rate,
                       std::string TopicConfig::*replicas) {
  Throttle throttle{{kUnthrottled}, {}};  // ZooKeeper comes first
  for (const BrokerSettings& broker : config.brokers) throttle.rates.push_back(broker.*rate);
  for (const TopicConfig& topic : config.topics) {
    std::optional<ThrottledReplicas> read = throttled_replicas_of(topic.*replicas);
    ENSURE(read);
    throttle.replicas.push_back(std::move(*read));
  }
  return throttle;
}

}  // namespace

std::optional<ThrottledReplicas> throttled_replicas_of(std::string_view text) {
  text = without_blanks(text);
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  ThrottledReplicas replicas{.all = text == "*"};
  while (!replicas.all && !text.empty()) {
    const std::size_t comma = std::min(text.find(','), text.size());
    const std::string_view pair = without_blanks(text.substr(0, comma));
    text.remove_prefix(std::min(comma + 1, text.size()));
    if (pair.empty()) continue;
    const std::size_t colon = pair.find(':');
    if (colon == std::string_view::npos) return std::nullopt;
    const std::int32_t partition = number_in(pair.substr(0, colon)), broker = number_in(pair.substr(colon + 1));
    if (partition < 0 || broker < 0) return std::nullopt;
    replicas.named.emplace(partition, broker);
  }
  return replicas;
}

Throttles make_throttles(const ClusterConfig& config) {
  return {make_throttle(config, &BrokerSettings::leader_replication_throttled_rate,
                        &TopicConfig::leader_replication_throttled_replicas),
          make_throttle(config, &BrokerSettings::follower_replication_throttled_rate,
                        &TopicConfig::follower_replication_throttled_replicas)};
}

bool is_throttled(const Throttle& throttle, const ClusterConfig& config, PartitionId p, NodeId broker) {
  const PartitionConfig& partition = config.partitions[index(p)];
  const ThrottledReplicas& replicas = throttle.replicas[index(partition.topic)];
  if (replicas.unknown_to.contains(broker)) return false;
  return replicas.all || replicas.named.contains({partition.number, config.kafka_id(broker)});
}

void set_known(Throttles& throttles, TopicId topic, NodeId broker, bool is_known) {
  for (Throttle* throttle : {&throttles.leader, &throttles.follower}) {
    std::set<NodeId>& unknown_to = throttle->replicas[index(topic)].unknown_to;
    if (is_known) {
      unknown_to.erase(broker);
    } else {
      unknown_to.insert(broker);
    }
  }
}

void set_rate(Throttles& throttles, NodeId broker, std::int64_t rate) {
  throttles.leader.rates[static_cast<std::size_t>(broker)] = rate;
  throttles.follower.rates[static_cast<std::size_t>(broker)] = rate;
}

void throttle_reassignment(Throttles& throttles, const ClusterConfig& config, PartitionId p, const Replicas& from,
                           const Replicas& to, std::int64_t rate) {
  for (const NodeId broker : from) {
    name_replica(throttles.leader, config, p, broker);
    set_rate(throttles, broker, rate);
  }
  for (const NodeId broker : to) {
    if (!from.contains(broker)) name_replica(throttles.follower, config, p, broker);
    set_rate(throttles, broker, rate);
  }
}

}  // namespace model
