#include "sim/run/figures.h"

#include "sim/run/blame.h"

namespace sim {

using model::NodeId;

namespace {

// Most facts come with each record. Only these are looked at: by processes and outages...
constexpr model::FactSet kOfTheCluster =
    model::facts_of<model::Stopped, model::StartFailed, model::QuorumFailed, model::BelievesController,
                    model::ControlRequestApplied, model::ControllerResigned, model::ControllerVacated,
                    model::QuorumRoleChanged, model::PartitionStateChanged, model::TopicConfigChanged,
                    model::BecameLeader, model::BecameFollower, model::AssignmentChanged>();
// ...and by clients.
constexpr model::FactSet kOfClients =
    model::facts_of<model::RecordsConsumed, model::RecordsAcknowledged, model::HighWatermarkMoved, model::BecameLeader,
                    model::PositionReset, model::RecordsFailed, model::ConsumerStarted, model::ProducerStarted,
                    model::ConsumerFailed, model::RecordLost, model::RecordDuplicated, model::RecordReordered>();

}  // namespace

Figures::Figures(const Plan& plan) : plan_(plan), processes_(plan), outages_(plan, processes_), clients_(plan) {}

void Figures::on_start(Time at, NodeId node) {
  processes_.on_start(node);
  outages_.on_end(at, node);  // it may have been any kind of process
  clients_.on_process(at, node, false);
}

void Figures::on_fact(Time at, NodeId node, const model::Fact& fact) {
  if (model::contains(kOfTheCluster, fact.index())) {
    if (processes_.on_fact(node, fact)) {
      outages_.on_end(at, node);
    } else {
      outages_.on_fact(at, node, fact);
    }
  }
  if (model::contains(kOfClients, fact.index())) clients_.on_fact(at, node, fact);
}

void Figures::on_fault(const AppliedFault& applied) {
  processes_.on_fault(applied);
  if (plan_.faults[applied.row].kind == FaultKind::create_topic) return;  // thousands of them, and none hits anybody
  for (const NodeId node : applied.who) {
    if (!processes_.lives(node)) outages_.on_end(applied.at, node);
    clients_.on_process(applied.at, node, processes_.acts(node));
  }
  outages_.on_pause(applied.at);
}

void Figures::conclude(Time end, Outcome& outcome) {
  outcome.has_figures = true;
  outcome.ending = outages_.ending();
  outages_.conclude(end);
  outcome.controller = outages_.controller();
  outcome.outages = outages_.partitions();
  outcome.producers = clients_.producers(end);
  outcome.consumers = clients_.consumers(end);

  const Blame blame(plan_, outcome.faults);
  outcome.ending.at_work = blame.at_work();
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
