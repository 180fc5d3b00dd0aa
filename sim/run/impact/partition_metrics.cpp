#include "sim/run/impact/partition_metrics.h"

#include <algorithm>

#include "model/invariants/invariant.h"
#include "model/node.h"

namespace sim {
namespace {

const model::Broker* answering_broker(const World& world, model::NodeId node) {
  if (node == model::kNoNode || !world.is_running(node) || world.is_paused(node)) return nullptr;
  const auto& broker = std::get<model::Broker>(world.nodes()[static_cast<std::size_t>(node)]);
  return broker.memory.partitions.empty() ? nullptr : &broker;
}

// Only the leader answers ListOffsets.
std::optional<model::Offset> newest_offset(const World& world, model::PartitionId partition) {
  const model::PartitionState* state = world.partition_state(partition);
  const model::Broker* leader = state == nullptr ? nullptr : answering_broker(world, state->leader);
  if (leader == nullptr || leader->memory.partitions[model::index(partition)].role != model::Role::leader)
    return std::nullopt;
  return leader->memory.partitions[model::index(partition)].high_watermark;
}

}  // namespace

void PartitionScraper::on_fact(model::NodeId node, const model::Fact& fact) {
  const auto* commit = std::get_if<model::OffsetCommitted>(&fact);
  if (commit != nullptr && model::index(commit->partition) < kPartitionsWithMetrics)
    commits_[{plan_.config.members_with(node).front(), commit->partition}] = commit->offset;
  has_changed_ |= model::contains(
      model::facts_of<model::PartitionStateChanged, model::BecameLeader, model::IsrCommitted>(), fact.index());
}

void PartitionScraper::report(const LabelledMetric::Key& key, std::int64_t value, Worse worse) {
  auto& values = values_[key];
  values.resize(samples_ + 1);
  const auto now = static_cast<std::int32_t>(std::clamp<std::int64_t>(value, INT32_MIN, INT32_MAX));
  const std::int32_t before = worse == Worse::neither ? now : values.back().value_or(now);
  values.back() = worse == Worse::less ? std::min(before, now) : std::max(before, now);
}

void PartitionScraper::scrape_replicas(const World& world, model::PartitionId partition) {
  for (const model::NodeId replica : world.assignment(partition)) {
    const model::Broker* broker = answering_broker(world, replica);
    if (broker == nullptr || broker->memory.partitions[model::index(partition)].role == model::Role::none) continue;
    const model::Partition& own = broker->memory.partitions[model::index(partition)];
    const bool is_short = own.role == model::Role::leader &&
                          std::ssize(own.isr) < model::effective_min_isr(plan_.config, plan_.rules, *broker, partition);
    report({"kafka_cluster_partition_underminisr", replica, partition}, is_short ? 1 : 0, Worse::more);
  }
}

void PartitionScraper::scrape_as_exporter(const World& world, model::PartitionId partition) {
  const model::PartitionState& state = *world.partition_state(partition);
  const model::Replicas replicas = world.assignment(partition);
  const auto put = [&](std::string_view name, std::int64_t value, Worse worse) {
    report({name, model::kNoNode, partition}, value, worse);
  };
  put("kafka_topic_partition_replicas", std::ssize(replicas), Worse::neither);
  put("kafka_topic_partition_in_sync_replica", std::ssize(state.isr), Worse::less);
  put("kafka_topic_partition_under_replicated_partition", state.isr.size() < replicas.size() ? 1 : 0, Worse::more);
  put("kafka_topic_partition_leader_is_preferred", state.leader == replicas.front() ? 1 : 0, Worse::less);
  if (state.leader != model::kNoNode)
    put("kafka_topic_partition_leader", plan_.config.kafka_id(state.leader), Worse::neither);
  if (const std::optional<model::Offset> offset = newest_offset(world, partition))
    put("kafka_topic_partition_current_offset", *offset, Worse::neither);
}

void PartitionScraper::scrape_groups(const World& world) {
  for (const auto& [key, committed] : commits_) {
    const model::ConsumerConfig& consumer = plan_.config.consumer(key.first);
    if (!consumer.group_offsets || !newest_offset(world, *consumer.group_offsets)) continue;  // no coordinator answers
    report({"kafka_consumergroup_current_offset", model::kNoNode, key.second, consumer.group_id}, committed,
           Worse::neither);
    if (const std::optional<model::Offset> newest = newest_offset(world, key.second))
      report({"kafka_consumergroup_lag", model::kNoNode, key.second, consumer.group_id}, *newest - committed,
             Worse::more);
  }
}

void PartitionScraper::scrape(const World& world, bool ends_sample, std::int64_t brokers) {
  bool has_answer = false;
  for (std::size_t id = 1; id <= plan_.config.brokers.size(); ++id)
    has_answer |= answering_broker(world, model::node_id(id)) != nullptr;
  if (has_answer) {
    report({"kafka_brokers"}, brokers, Worse::less);
    scrape_groups(world);
  }
  const bool looks = has_answer && (std::exchange(has_changed_, false) || ends_sample);
  for (std::size_t i = 0; looks && i < std::min(plan_.config.partitions.size(), kPartitionsWithMetrics); ++i) {
    if (world.partition_state(model::partition_id(i)) == nullptr) continue;
    scrape_replicas(world, model::partition_id(i));
    scrape_as_exporter(world, model::partition_id(i));
  }
  if (ends_sample) ++samples_;
}

std::vector<LabelledMetric> PartitionScraper::metrics() const {
  std::vector<LabelledMetric> all;
  for (const auto& [key, values] : values_) {
    all.push_back({key, values});
    all.back().values.resize(samples_);
  }
  return all;
}

}  // namespace sim
