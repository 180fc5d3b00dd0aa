// The Figures of a run whose facts a test writes by hand. No node takes a step, so this fixture stands in for the
// invariant checker's history and for the producers' reports.
#pragma once

#include <map>

#include "model/node.h"
#include "sim/run/figures.h"

namespace sim::test {

class ToldFigures {
 public:
  explicit ToldFigures(const Plan& plan)
      : config_(plan.config),
        history_(model::make_history(config_)),
        nodes_(model::make_cluster(config_)),
        figures_(plan, history_, nodes_) {
    for (model::BrokerHistory& broker : history_.brokers) broker.process_broker_epoch = 1;
  }

  void on_fact(Time at, model::NodeId node, model::Fact fact) {
    std::visit([&](auto& held) { prepare(at, node, held); }, fact);
    figures_.on_fact(at, node, fact);
  }
  void on_impairments(std::span<const ImpairmentChange> changes) { figures_.on_impairments(changes); }
  void report(Time at, model::NodeId client, const model::ClientReport& report) {
    figures_.on_reports(at, client, {{report}});
  }
  void conclude(Time end, Outcome& outcome) {
    figures_.conclude(end, outcome);
    outcome.impact.imbalances.clear();  // no log has the records
  }

 private:
  model::PartitionHistory& past(model::PartitionId partition) { return history_.partitions[index(partition)]; }

  void prepare(Time, model::NodeId, const model::PartitionStateChanged& changed) {
    model::PartitionHistory& partition = past(changed.partition);
    partition.created = history_.has_partitions = true;
    partition.before = std::exchange(partition.stored, changed.state);
    partition.stored_epoch = changed.partition_epoch;
    if (partition.before.leader != changed.state.leader) partition.elected_in = changed.state.leader_epoch;
  }
  void prepare(Time, model::NodeId node, const model::BecameLeader& leads) {
    replica_of(past(leads.partition), node).highest_epoch = leads.leader_epoch;
    replica_of(past(leads.partition), node).reign_high_watermark = leads.high_watermark;
  }
  void prepare(Time, model::NodeId node, const model::BecameFollower& follows) {
    replica_of(past(follows.partition), node).reign_high_watermark = model::kUnknownOffset;
  }
  void prepare(Time at, model::NodeId node, const model::ProducerStarted&) {
    started_ = at;
    report(at, node, model::WritesBegin{config_.producer(node).topic, config_.producer(node).acks});
  }
  template <typename Fact>
    requires std::is_same_v<Fact, model::RecordsAcknowledged> || std::is_same_v<Fact, model::RecordsFailed>
  void prepare(Time at, model::NodeId node, Fact& outcome) {
    outcome.elsewhere = {outcome.first_value - sent_[outcome.partition]};
    sent_[outcome.partition] += outcome.count;
    for (std::int32_t i = 0; i < outcome.count; ++i) {
      const Time due = std::min(at, started_ + config_.producer(node).due_after(outcome.first_value + i));
      report(due, node, model::RecordsDue{1, {}, true});
      report(due, node, model::RecordsSent{outcome.partition});
    }
  }
  template <typename Fact>
  void prepare(Time, model::NodeId, const Fact&) {}

  const model::ClusterConfig& config_;
  model::History history_;
  std::vector<model::Node> nodes_;
  Figures figures_;
  Time started_;  // the only producer
  std::map<model::PartitionId, std::int32_t> sent_;
};

}  // namespace sim::test
