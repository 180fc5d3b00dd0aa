#include "tools/cluster_files/merging/assumptions.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "model/ids.h"
#include "scenarios/plan/placement.h"
#include "tools/cluster_files/merging/cluster_topics.h"
#include "tools/cluster_files/merging/cluster_weakness.h"
#include "tools/cluster_files/readers/tool_output.h"

namespace scenarios {
namespace {

using Ids = std::vector<std::int32_t>;

// The files do not show which node applies its default to a new topic, so the smallest value is used.
std::optional<std::int32_t> least_default(const std::vector<NodeFile>& nodes,
                                          std::optional<std::int32_t> NodeFile::*member) {
  std::optional<std::int32_t> least;
  for (const NodeFile& node : nodes) {
    if (const std::optional<std::int32_t> value = node.*member) least = std::min(*value, least.value_or(*value));
  }
  return least;
}

std::vector<std::string> racks_by_broker(const ClusterSketch& sketch) {
  std::vector<std::string> racks(sketch.brokers.size());
  for (const SketchRack& rack : sketch.racks) {
    for (const std::int32_t id : rack.brokers) {
      const auto at = std::lower_bound(sketch.brokers.begin(), sketch.brokers.end(), id);
      racks[static_cast<std::size_t>(at - sketch.brokers.begin())] = rack.name;
    }
  }
  return racks;
}

std::string make_up_topic(const std::string& name, std::int32_t partitions, std::int32_t replicas,
                          std::vector<DescribedTopic>& topics, ClusterInput& input) {
  DescribedTopic& topic = topics.emplace_back(topic_at(name, {&input.readings.front()}));
  topic.has_settings = true;
  topic.partition_count = partitions;
  topic.replication_factor = replicas;
  return std::to_string(replicas) + (replicas == 1 ? " replica" : " replicas");
}

constexpr std::int32_t kInternalPartitions = 3, kInternalReplicas = 3, kTransactionsMinIsr = 2;

// Returns whether it has added the topic.
bool assume_internal_topic(const std::string& name, const std::string& key, std::optional<std::int32_t> factor,
                           std::int64_t brokers, std::vector<DescribedTopic>& topics, ClusterInput& input) {
  const auto is_listing = [](const TopicList& list) { return list.source != TopicSource::deployment; };
  const std::int32_t replicas = factor.value_or(kInternalReplicas);
  const auto known = std::ranges::find(topics, name, &DescribedTopic::name);
  const bool is_needed = known == topics.end() && name == sim::kConsumerOffsets && input.has_consumer;
  if (std::ranges::any_of(input.topic_lists, is_listing) && !is_needed) {
    if (known != topics.end() || replicas >= std::min<std::int64_t>(kInternalReplicas, brokers)) return false;
    const std::string sentence = "No file lists " + name + ", so it is not tried, although " + key + " is only " +
                                 std::to_string(replicas) + ".";
    // Every consumer group needs this topic, whereas many clusters never create the other one.
    if (name == sim::kConsumerOffsets) {
      input.doubt(sentence + " Export all topics, or raise that factor if the topic does not exist yet.");
    } else {
      input.assumptions.push_back(sentence);
    }
    return false;
  }
  if (known != topics.end()) {
    known->replication_factor = known->replication_factor.value_or(replicas);
    return false;
  }
  input.assumptions.push_back(name + " has " + make_up_topic(name, kInternalPartitions, replicas, topics, input) +
                              ", which is the " + (factor ? "value" : "default") + " of " + key + ".");
  input.knowledge.origins.topics[name].settings = factor ? sim::Origin::read : sim::Origin::kafka_default;
  return true;
}

}  // namespace

void assume_topics(const std::vector<NodeFile>& nodes, std::int64_t brokers, std::vector<DescribedTopic>& topics,
                   ClusterInput& input) {
  constexpr std::int32_t kPartitionsMax = 1'000;  // a topic that nobody has need not be larger
  const auto is_own = [](const DescribedTopic& topic) { return !is_internal(topic.name); };
  if (std::ranges::any_of(nodes, &NodeFile::has_settings))
    input.knowledge.default_replicas = least_default(nodes, &NodeFile::replicas).value_or(1);
  // Somebody who names a description with --topics expects its topics, so choose_topics() reports that it has none.
  if (std::none_of(topics.begin(), topics.end(), is_own) && input.topics_option == nullptr) {
    const std::string replicas =
        make_up_topic("t", std::min(least_default(nodes, &NodeFile::partitions).value_or(1), kPartitionsMax),
                      least_default(nodes, &NodeFile::replicas).value_or(1), topics, input);
    input.knowledge.has_made_up_topic = true;
    input.assumptions.push_back("Topic t is made up, with the cluster's defaults (" + replicas +
                                "); give your topics with --topics.");
  }
  assume_internal_topic("__consumer_offsets", "offsets.topic.replication.factor",
                        least_default(nodes, &NodeFile::offsets_replicas), brokers, topics, input);
  // Many clusters never create this topic, so it is tried only if its settings are weaker than Kafka's defaults.
  const std::optional<std::int32_t> factor = least_default(nodes, &NodeFile::transactions_replicas);
  const std::int32_t least = least_default(nodes, &NodeFile::transactions_min_isr).value_or(kTransactionsMinIsr);
  if (factor.value_or(kInternalReplicas) >= kInternalReplicas && least >= kTransactionsMinIsr) return;
  if (assume_internal_topic("__transaction_state", "transaction.state.log.replication.factor", factor, brokers, topics,
                            input))
    topics.back().configs.push_back({"min.insync.replicas", std::to_string(least), 0, 0, 0, topics.back().problems});
}

std::vector<std::string> place_topics(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch,
                                      std::vector<DescribedTopic>& topics, ClusterInput& input) {
  const std::vector<std::string> racks = racks_by_broker(sketch);
  const std::size_t brokers = sketch.brokers.size(), most = std::min(brokers, model::kReplicasMax);
  const std::int32_t usual_count = least_default(nodes, &NodeFile::partitions).value_or(1);
  const std::int32_t usual_replicas = least_default(nodes, &NodeFile::replicas).value_or(1);
  const auto is_unplaced = [](const DescribedPartition& partition) { return partition.replicas.empty(); };
  std::vector<std::string> placed, reduced;
  std::size_t total = 0;
  for (DescribedTopic& topic : topics) {
    std::vector<DescribedPartition>& partitions = topic.partitions;
    const auto known = std::find_if_not(partitions.begin(), partitions.end(), is_unplaced);
    const std::size_t wanted = known != partitions.end()
                                   ? known->replicas.size()
                                   : static_cast<std::size_t>(topic.replication_factor.value_or(usual_replicas));
    const std::size_t count =
        partitions.empty() ? static_cast<std::size_t>(topic.partition_count.value_or(usual_count)) : partitions.size();
    if (total + count > kDescribedPartitionsMax) {
      topic.problems->error("too-many", topic.at, topic.end,
                            "at most " + std::to_string(kDescribedPartitionsMax) + " partitions are read");
      return {};
    }
    partitions.resize(count);
    total += count;
    if (std::none_of(partitions.begin(), partitions.end(), is_unplaced)) continue;
    const std::vector<model::Replicas> assignment =
        place_replicas({count, std::min(wanted, most), brokers, racks, total - count, placed.size()});
    for (std::size_t i = 0; i < count; ++i) {
      if (!is_unplaced(partitions[i])) continue;
      partitions[i].number = static_cast<std::int32_t>(i);
      for (const model::NodeId node : assignment[i]) {
        partitions[i].replicas.push_back(sketch.brokers[static_cast<std::size_t>(node) - 1]);
      }
    }
    placed.push_back(topic.name);
    if (wanted > most) reduced.push_back(topic.name);
  }
  if (!placed.empty() && brokers > 1) {
    input.assumptions.push_back("The replicas of " + topics_named(placed) + " are placed as Kafka would place them" +
                                (input.knowledge.has_made_up_topic ? "." : "; add kafka-topics.sh --describe."));
  }
  if (!reduced.empty()) {
    const std::string limit = std::to_string(most) + (most == 1 ? " replica" : " replicas");
    input.assumptions.push_back(
        "The replication factor of " + topics_named(reduced) + " exceeds " +
        (most == brokers ? "the number of brokers, which Kafka refuses" : "a scenario's limit") +
        "; the scenario uses " + limit + ".");
  }
  return placed;
}

void tell_missing_settings(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch, const Ids& assumed,
                           const std::vector<DescribedTopic>& topics, ClusterInput& input) {
  const NodeFile* first = nullptr;
  Ids without_file = sketch.brokers, without_rack = sketch.brokers;
  for (const std::int32_t id : assumed) std::erase(without_file, id);
  for (const NodeFile& node : nodes) {
    if (!node.is_broker || !node.has_settings) continue;
    if (first == nullptr) first = &node;
    std::erase(without_file, node.id.value_or(sketch.brokers.front()));
  }
  for (const SketchRack& rack : sketch.racks) {
    for (const std::int32_t id : rack.brokers) std::erase(without_rack, id);
  }
  if (first == nullptr) {
    input.assumptions.emplace_back(
        "Brokers have Kafka's default settings; add the output of kafka-configs.sh --describe --all.");
    input.assumptions.emplace_back("Brokers have no racks; give --broker-racks.");
  } else if (!without_file.empty()) {
    input.assumptions.push_back("Brokers without a file of their own are set up as " +
                                file_name_of(first->place.file->name) + " says: " + text_of(without_file) +
                                "; add their files.");
  }
  if (!without_rack.empty() && without_rack.size() < sketch.brokers.size()) {
    input.assumptions.push_back("No file gives the broker.rack of " + brokers_named(without_rack) +
                                ", so no rack outage includes " + (without_rack.size() == 1 ? "it" : "them") +
                                "; give --broker-racks.");
  }
  std::vector<std::string> unknown;
  for (const DescribedTopic& topic : topics) {
    if (!topic.has_settings) unknown.push_back(topic.name);
  }
  if (unknown.empty()) return;
  input.assumptions.push_back("The settings of " + topics_named(unknown) +
                              " are unknown, so the cluster's defaults apply; add kafka-topics.sh --describe.");
}

}  // namespace scenarios
