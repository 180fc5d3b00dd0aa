#include "scenarios/plan/topics.h"

#include <algorithm>
#include <string>
#include <utility>

#include "scenarios/json/decode.h"
#include "scenarios/plan/data.h"
#include "scenarios/plan/names.h"
#include "scenarios/plan/placement.h"
#include "scenarios/plan/settings.h"

namespace scenarios {
namespace {

using model::ClusterConfig;
using model::TopicConfig;

constexpr std::size_t kNameMax = 64, kTopicNameMax = 249;
constexpr std::string_view kTopicNameRule = "names have 1 to 249 letters, digits, dots, underscores and hyphens";
constexpr std::size_t kUsualReplicas = 3;

// Always returns a usable assignment, so that one mistake is one error.
model::Replicas read_assignment(const Value& value, const Names& names, Problems& problems) {
  model::Replicas replicas;
  if (!value.is_array() || value.items.empty() || value.items.size() > model::kReplicasMax) {
    problems.error("bad-assignment", value,
                   "a partition is a list of 1 to " + std::to_string(model::kReplicasMax) +
                       " brokers, the preferred leader first, not " + describe(value),
                   "write [1, 2, 3]");
  } else {
    for (const Value& item : value.items) {
      const auto replica = names.find_replica(item, problems);
      if (!replica) continue;
      if (replicas.contains(*replica)) {
        problems.error("bad-assignment", item, names.config().name_of(*replica) + " appears twice in one partition");
        continue;
      }
      replicas.push_back(*replica);
    }
  }
  if (replicas.empty()) replicas.push_back(model::NodeId{1});
  return replicas;
}

// What all topics together have so far.
struct Totals {
  std::size_t partitions = 0, replicas = 0;
};

bool fits(const Value& at, std::size_t replicas, Totals& totals, Problems& problems) {
  totals.replicas += replicas;
  if (totals.replicas <= kReplicasInAllMax) return true;
  problems.error("out-of-range", at,
                 "at most " + std::to_string(kReplicasInAllMax) + " replicas of all partitions together");
  return false;
}

// "partitions": 50, "replicas": 3. Kafka places them.
std::vector<model::Replicas> place_partitions(const TopicParts& parts, const ClusterConfig& config, Totals& totals,
                                              Problems& problems) {
  const std::size_t brokers = config.brokers.size();
  const auto most = static_cast<std::int64_t>(std::min(brokers, model::kReplicasMax));
  const auto count = read_integer(*parts.partitions, "\"partitions\"", 1, kReplicasInAllMax, problems);
  auto replicas = std::optional<std::int64_t>(std::min<std::int64_t>(kUsualReplicas, most));
  if (parts.replicas != nullptr) replicas = read_integer(*parts.replicas, "\"replicas\"", 1, most, problems);
  if (!count || !replicas) return {};
  const auto each = static_cast<std::size_t>(*replicas), partitions = static_cast<std::size_t>(*count);
  if (!fits(*parts.partitions, partitions * each, totals, problems)) return {};
  return place_replicas({partitions, each, brokers, config.racks, totals.partitions, config.topics.size()});
}

std::vector<model::Replicas> read_partitions(const TopicParts& parts, const Names& names, const ClusterConfig& config,
                                             Totals& totals, Problems& problems) {
  if (parts.partitions == nullptr) {
    problems.error("missing-key", parts.name_at, parts.name_end, "the topic has no \"partitions\"",
                   "write \"partitions\": [[1, 2, 3]], or how many there are");
    return {};
  }
  const Value& list = *parts.partitions;
  if (list.is_integer()) return place_partitions(parts, config, totals, problems);
  if (!list.is_array() || list.items.empty()) {
    problems.error(
        "bad-assignment", list,
        "\"partitions\" is their number, or a list of partitions, each a list of brokers, not " + describe(list),
        "write [[1, 2, 3]]");
    return {};
  }
  if (parts.replicas != nullptr) {
    problems.error("conflict", *parts.replicas, "\"partitions\" already lists the replicas",
                   "leave out \"replicas\", or write how many partitions there are");
  }
  std::size_t replicas = 0;
  for (const Value& partition : list.items) replicas += partition.items.size();
  if (!fits(list, replicas, totals, problems)) return {};
  std::vector<model::Replicas> assignment;
  for (const Value& item : list.items) assignment.push_back(read_assignment(item, names, problems));
  return assignment;
}

void read_topic(const TopicParts& parts, const model::BrokerSettings& usual, const Names& names, Totals& totals,
                ClusterConfig& config, Problems& problems) {
  TopicConfig topic;
  topic.name = parts.name;
  topic.min_insync_replicas = usual.min_insync_replicas;
  topic.unclean_leader_election_enable = usual.unclean_leader_election_enable;
  topic.first_partition = static_cast<std::int32_t>(config.partitions.size());
  if (!is_topic_name(parts.name)) {
    problems.error("bad-name", parts.name_at, parts.name_end, "not a topic name", std::string(kTopicNameRule));
  }
  topic.assignment = read_partitions(parts, names, config, totals, problems);
  if (topic.assignment.empty()) topic.assignment.push_back(model::Replicas{model::NodeId{1}});
  totals.partitions += topic.assignment.size();
  if (parts.config != nullptr) apply_config(*parts.config, topic, problems);
  read_topic_data(parts, topic, problems);
  const model::TopicId id = model::topic_id(config.topics.size());
  for (std::size_t i = 0; i < topic.assignment.size(); ++i) {
    config.partitions.push_back({id, static_cast<std::int32_t>(i)});
  }
  config.topics.push_back(std::move(topic));
}

}  // namespace

bool is_name(std::string_view name) { return name.size() <= kNameMax && is_topic_name(name); }

bool is_topic_name(std::string_view name) {
  return !name.empty() && name.size() <= kTopicNameMax && name != "." && name != ".." &&
         std::all_of(name.begin(), name.end(), [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' || c == '_' ||
                  c == '-';
         });
}

void read_topics(const ClusterParts& parts, const model::BrokerSettings& usual, ClusterConfig& config,
                 Problems& problems) {
  if (parts.topics.size() > kTopicsMax) {
    const TopicParts& first_beyond = parts.topics[kTopicsMax];
    problems.error("out-of-range", first_beyond.name_at, first_beyond.name_end,
                   "at most " + std::to_string(kTopicsMax) + " topics");
  }
  ClusterConfig brokers_only;
  brokers_only.brokers = config.brokers;
  brokers_only.broker_ids = config.broker_ids;
  const Names names(brokers_only);
  const std::size_t count = std::min(parts.topics.size(), kTopicsMax);
  Totals totals;
  for (std::size_t i = 0; i < count; ++i) read_topic(parts.topics[i], usual, names, totals, config, problems);
  for (const TopicParts& late : parts.late_topics) {
    if (config.topics.size() == 2 * kTopicsMax || std::ranges::count(config.topics, late.name, &TopicConfig::name) > 0)
      return problems.error("conflict", late.name_at, late.name_end, "the session cannot have created this topic");
    read_topic(late, usual, names, totals, config, problems);
    ++config.late_topics;
  }
}

}  // namespace scenarios
