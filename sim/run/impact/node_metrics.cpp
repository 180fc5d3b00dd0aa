#include "sim/run/impact/node_metrics.h"

#include <algorithm>

namespace sim {
namespace {

struct ControllerGauges {
  std::int64_t active = 0, offline = 0, imbalanced = 0, unfenced = 0, fenced = 0;

  void count(model::NodeId leader, const model::Replicas& replicas) {
    if (!replicas.empty() && leader != replicas.front()) ++imbalanced;
  }
};

ControllerGauges gauges_of(const model::Controller& controller, model::NodeId self) {
  ControllerGauges gauges;
  if (!model::is_active(controller, self)) return gauges;
  gauges.active = 1;
  gauges.unfenced = std::ssize(controller.live);
  for (const model::PartitionInfo& partition : controller.partitions) {
    if (partition.phase == model::PartitionPhase::offline) ++gauges.offline;
    if (partition.has_state) gauges.count(partition.state.leader, partition.assignment.replicas);
  }
  return gauges;
}

// A standby reports the counts too, from its own image.
ControllerGauges gauges_of(const model::QuorumController& controller) {
  ControllerGauges gauges{.active = model::is_active(controller) ? 1 : 0};
  const model::MetadataImage& image = controller.stable;
  for (const model::BrokerRegistration& broker : image.brokers) ++(broker.fenced ? gauges.fenced : gauges.unfenced);
  for (std::size_t i = 0; i < image.partitions.size(); ++i) {
    const model::PartitionRegistration& partition = image.partitions[i];
    if (!partition.exists) continue;
    if (partition.leader == model::kNoNode) ++gauges.offline;
    gauges.count(partition.leader, partition.assignment.replicas);
  }
  return gauges;
}

}  // namespace

void MetricScraper::on_fact(model::NodeId node, const model::Fact& fact) {
  if (const auto* assigned = std::get_if<model::AssignmentChanged>(&fact))
    adding_[assigned->partition] = assigned->adding;
  if (node == model::kNoNode) return;
  Counters& counters = counters_[static_cast<std::size_t>(node)];
  if (const auto* shrink = std::get_if<model::IsrShrinkProposed>(&fact))
    counters.is_shrinking[shrink->partition] = true;
  if (const auto* growth = std::get_if<model::IsrExpandProposed>(&fact))
    counters.is_shrinking[growth->partition] = false;
  if (const auto* committed = std::get_if<model::IsrCommitted>(&fact)) {
    const auto proposal = counters.is_shrinking.extract(committed->partition);
    if (!proposal.empty()) ++(proposal.mapped() ? counters.shrinks : counters.expands);
  }
  if (std::holds_alternative<model::ZkSessionExpiredSeen>(fact)) ++counters.expiries;
}

void MetricScraper::report(std::string_view name, model::NodeId node, std::int64_t value) {
  auto& values = values_[{name, node}];
  values.resize(scrapes_);
  values.emplace_back(static_cast<std::int32_t>(value));
}

void MetricScraper::scrape_replicas(const model::Broker& broker) {
  std::int64_t led = 0, under_replicated = 0, under_minimum = 0, at_minimum = 0;
  const auto& partitions = broker.memory.partitions;
  for (std::size_t i = partitions.empty() ? 0 : partitions.next_used(0); i < partitions.size();
       i = partitions.next_used(i + 1)) {
    const model::Partition& partition = partitions[i];
    if (partition.role != model::Role::leader) continue;
    const auto adding = adding_.find(model::partition_id(i));
    const std::int64_t isr = std::ssize(partition.isr),
                       settled = std::ranges::count_if(partition.replicas, [&](model::NodeId replica) {
                         return adding == adding_.end() || !adding->second.contains(replica);
                       });
    const std::int64_t minimum = model::effective_min_isr(plan_.config, plan_.rules, broker, model::partition_id(i));
    ++led;
    if (isr < settled) ++under_replicated;
    if (isr < minimum) ++under_minimum;
    if (isr == minimum) ++at_minimum;
  }
  const Counters& counters = counters_[static_cast<std::size_t>(broker.id)];
  report("kafka_server_replicamanager_leadercount", broker.id, led);
  report("kafka_server_replicamanager_underreplicatedpartitions", broker.id, under_replicated);
  report("kafka_server_replicamanager_underminisrpartitioncount", broker.id, under_minimum);
  report("kafka_server_replicamanager_atminisrpartitioncount", broker.id, at_minimum);
  report("kafka_server_replicamanager_isrshrinks_total", broker.id, counters.shrinks);
  report("kafka_server_replicamanager_isrexpands_total", broker.id, counters.expands);
  if (!plan_.config.is_kraft())
    report("kafka_server_sessionexpirelistener_zookeeperexpires_total", broker.id, counters.expiries);
}

void MetricScraper::scrape_controller(model::NodeId node, const model::Node& state) {
  const model::QuorumController* of_quorum = member_of(state).controller;
  if (plan_.config.is_kraft() && of_quorum == nullptr) return;
  const ControllerGauges gauges =
      of_quorum != nullptr ? gauges_of(*of_quorum) : gauges_of(std::get<model::Broker>(state).memory.controller, node);
  report("kafka_controller_kafkacontroller_activecontrollercount", node, gauges.active);
  report("kafka_controller_kafkacontroller_offlinepartitionscount", node, gauges.offline);
  report("kafka_controller_kafkacontroller_preferredreplicaimbalancecount", node, gauges.imbalanced);
  report("kafka_controller_kafkacontroller_activebrokercount", node, gauges.unfenced);
  report("kafka_controller_kafkacontroller_fencedbrokercount", node, gauges.fenced);
}

void MetricScraper::scrape(const World& world) {
  for (std::size_t i = 1; i < plan_.config.node_count(); ++i) {
    const model::NodeId node = model::node_id(i);
    if (!plan_.config.is_broker(node) && !plan_.config.is_controller(node)) continue;
    const bool is_up = world.is_running(node) && !world.is_paused(node);
    report("up", node, is_up ? 1 : 0);
    if (!is_up) continue;
    if (const auto* broker = std::get_if<model::Broker>(&world.nodes()[i])) scrape_replicas(*broker);
    scrape_controller(node, world.nodes()[i]);
  }
  ++scrapes_;
}

std::vector<NodeMetric> MetricScraper::metrics() const {
  std::vector<NodeMetric> all;
  for (const auto& [key, values] : values_) {
    all.push_back({key.first, key.second, values});
    all.back().values.resize(scrapes_);
  }
  return all;
}

}  // namespace sim
