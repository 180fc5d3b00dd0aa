#include "sim/run/figures.h"

#include "sim/run/blame.h"

namespace sim {

using model::NodeId;

namespace {

// Most facts come with each record. Only these are looked at: by outages...
constexpr model::FactSet kOfTheCluster =
    model::facts_of<model::BelievesController, model::ControlRequestApplied, model::ControllerResigned,
                    model::ControllerVacated, model::QuorumRoleChanged, model::PartitionStateChanged,
                    model::TopicConfigChanged, model::BecameLeader, model::BecameFollower, model::AssignmentChanged>();
// ...and by clients.
constexpr model::FactSet kOfClients =
    model::facts_of<model::RecordsConsumed, model::RecordsAcknowledged, model::HighWatermarkMoved, model::BecameLeader,
                    model::PositionReset, model::RecordsFailed, model::ConsumerStarted, model::ProducerStarted,
                    model::ConsumerFailed, model::RecordLost, model::RecordDuplicated, model::RecordReordered>();

}  // namespace

Figures::Figures(const Plan& plan)
    : plan_(plan), impairments_(plan.config.node_count()), outages_(plan, impairments_), clients_(plan) {}

void Figures::on_fact(Time at, NodeId node, const model::Fact& fact) {
  if (model::contains(kOfTheCluster, fact.index())) outages_.on_fact(at, node, fact);
  if (model::contains(kOfClients, fact.index())) clients_.on_fact(at, node, fact);
}

void Figures::on_impairments(std::span<const ImpairmentChange> changes) {
  if (changes.empty()) return;
  for (const ImpairmentChange& change : changes) impairments_.apply(change);
  for (const auto& [at, what, begins, by] : changes) {
    const bool is_end = begins && what.kind == Impairment::Kind::down;
    if (is_end) outages_.on_end(what.node);
    if (is_end || what.kind == Impairment::Kind::paused)
      clients_.on_process(at, what.node, impairments_.acts(what.node));
  }
  if (changes.front().what.kind != Impairment::Kind::reset) outages_.measure_all(changes.front().at);
}

void Figures::conclude(Time end, Outcome& outcome) {
  outcome.has_figures = true;
  outcome.ending = outages_.ending();
  outages_.conclude(end);
  outcome.controller = outages_.controller();
  outcome.outages = outages_.partitions();
  outcome.producers = clients_.producers(end);
  outcome.consumers = clients_.consumers(end);

  const Blame blame(plan_, outcome);
  for (PartitionOutage& outage : outcome.outages) outage.why.fault = blame.of(outage);
  const model::ClusterConfig& config = plan_.config;
  const auto look = [&](Silence& silence, std::size_t node, model::TopicId topic, model::Duration usual) {
    silence.fault = blame.of(silence, model::node_id(node), topic, usual, outcome.outages);
  };
  for (std::size_t i = 0; i < outcome.producers.size(); ++i) {
    const model::ProducerConfig& producer = config.producers[i];
    look(outcome.producers[i].silence, 1 + config.brokers.size() + i, producer.topic, producer.interval * 2);
  }
  for (std::size_t i = 0; i < outcome.consumers.size(); ++i) {
    const model::ConsumerConfig& consumer = config.consumers[i];
    look(outcome.consumers[i].silence, config.first_consumer() + i, consumer.topic, consumer.fetch_max_wait * 2);
  }
}

}  // namespace sim
