#include "sim/run/impact/node_metrics.h"

#include <algorithm>

#include "model/node.h"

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

void MetricScraper::note_election(model::NodeId node, const model::Fact& fact) {
  if (const auto* believes = std::get_if<model::BelievesController>(&fact)) controllers_[believes->epoch] = node;
  if (const auto* elr = std::get_if<model::ElrChanged>(&fact))
    candidates_[elr->partition].eligible = elr->eligible_leader_replicas;
  const auto* changed = std::get_if<model::PartitionStateChanged>(&fact);
  if (changed == nullptr) return;
  const model::PartitionState& state = changed->state;
  const auto [known, is_new] = candidates_.try_emplace(changed->partition);
  const bool is_clean = is_new || state.leader == model::kNoNode || state.isr.size() > 1 ||
                        known->second.isr.contains(state.leader) || known->second.eligible.contains(state.leader);
  known->second.isr = state.isr;
  // With KRaft every controller counts the change when it replays the record.
  for (std::size_t i = 0; !is_clean && i < counters_.size(); ++i) {
    if (plan_.config.is_kraft() || controllers_[state.controller_epoch] == model::node_id(i))
      ++counters_[i].unclean_elections;
  }
}

void MetricScraper::on_event(const EventView& event) {
  const auto* answer = std::get_if<model::FetchResponse>(event.body);
  if (answer == nullptr || event.via.kind != model::ChannelKind::fetch) return;
  for (const model::FetchData& data : answer->partitions) {
    if (data.error == model::ErrorCode::none)
      counters_[static_cast<std::size_t>(event.node)].heard_high_watermarks[data.partition] = data.high_watermark;
  }
}

void MetricScraper::on_fact(Time at, model::NodeId node, const model::Fact& fact) {
  note_election(node, fact);
  partitions_.on_fact(node, fact);
  if (const auto* appended = std::get_if<model::MetadataAppended>(&fact); appended != nullptr && appended->as_leader) {
    metadata_appends_.erase(metadata_appends_.lower_bound(appended->base_offset), metadata_appends_.end());
    metadata_appends_.emplace(appended->base_offset, at);
  }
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
  values.resize(scrapes_ + 1);
  const auto now = static_cast<std::int32_t>(std::min<std::int64_t>(value, INT32_MAX));
  const bool less_is_worse =
      name == "up" || name.ends_with("_leadercount") || name.find("_active") != std::string_view::npos;
  const std::int32_t before = values.back().value_or(now);
  values.back() = less_is_worse ? std::min(before, now) : std::max(before, now);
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

void MetricScraper::scrape_lags(Time now, const model::Broker& broker) {
  std::int64_t most = 0;
  for (const auto& [partition, heard] : counters_[static_cast<std::size_t>(broker.id)].heard_high_watermarks) {
    if (broker.memory.partitions[model::index(partition)].role == model::Role::follower)
      most = std::max<std::int64_t>(most, heard - broker.log(partition).end());
  }
  report("kafka_server_replicafetchermanager_maxlag", broker.id, most);
  if (!broker.memory.kraft) return;
  const auto next = metadata_appends_.lower_bound(broker.memory.kraft->image.offset);
  if (next != metadata_appends_.begin())
    report("kafka_server_brokermetadatametrics_last_applied_record_lag_ms", broker.id,
           (now - std::prev(next)->second).us / 1'000);
}

void MetricScraper::scrape_controller(model::NodeId node, const model::Node& state) {
  const model::QuorumController* of_quorum = member_of(state).controller;
  if (plan_.config.is_kraft() && of_quorum == nullptr) return;
  const ControllerGauges gauges =
      of_quorum != nullptr ? gauges_of(*of_quorum) : gauges_of(std::get<model::Broker>(state).memory.controller, node);
  if (gauges.active == 1) live_brokers_ = gauges.unfenced;
  report("kafka_controller_kafkacontroller_activecontrollercount", node, gauges.active);
  report("kafka_controller_kafkacontroller_offlinepartitionscount", node, gauges.offline);
  report("kafka_controller_kafkacontroller_preferredreplicaimbalancecount", node, gauges.imbalanced);
  report("kafka_controller_kafkacontroller_activebrokercount", node, gauges.unfenced);
  report("kafka_controller_kafkacontroller_fencedbrokercount", node, gauges.fenced);
  report("kafka_controller_controllerstats_uncleanleaderelections_total", node,
         counters_[static_cast<std::size_t>(node)].unclean_elections);
}

void MetricScraper::scrape(const World& world, bool ends_sample) {
  for (std::size_t i = 1; i < plan_.config.node_count(); ++i) {
    const model::NodeId node = model::node_id(i);
    if (!plan_.config.is_broker(node) && !plan_.config.is_controller(node)) continue;
    const bool is_up = world.is_running(node) && !world.is_paused(node);
    report("up", node, is_up ? 1 : 0);
    if (!is_up) continue;
    if (const auto* broker = std::get_if<model::Broker>(&world.nodes()[i])) {
      scrape_replicas(*broker);
      scrape_lags(world.now(), *broker);
    }
    scrape_controller(node, world.nodes()[i]);
  }
  partitions_.scrape(world, ends_sample, live_brokers_);
  if (ends_sample) ++scrapes_;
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
