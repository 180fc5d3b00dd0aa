#include "sim/run/figures.h"
#include "model/data/sizes.h"
#include "model/node.h"
#include "sim/run/impact/harms.h"
#include "sim/run/impact/stops.h"

#include <algorithm>
#include <utility>

namespace sim {

using model::NodeId;

namespace {

constexpr model::FactSet kOfEachRecord = model::facts_of<model::HighWatermarkMoved, model::AcksAllAnswered,
                                                         model::RecordsAcknowledged, model::RecordsConsumed>();
// Only these can begin or end an outage.
constexpr model::FactSet kOfTheCluster =
    model::facts_of<model::BelievesController, model::ControlRequestApplied, model::ControllerResigned,
                    model::ControllerVacated, model::QuorumRoleChanged, model::PartitionStateChanged,
                    model::TopicConfigChanged, model::BecameLeader, model::BecameFollower, model::AssignmentChanged,
                    model::BrokerRegistered, model::ReplicaDeleted>();

// Returns a round interval between samples. Alert rules think in seconds, and a chart needs fewer points.
model::Duration sample_step(Time until, bool for_metrics) {
  const std::int64_t most = for_metrics ? 1'000 : 120;
  for (std::int64_t unit = for_metrics ? 1'000'000 : 100'000;; unit *= 10) {
    for (const std::int64_t step : {unit, 2 * unit, 5 * unit}) {
      if (until.us <= step * most) return {step};
    }
  }
}

void keep_peaks(const Sample& later, Sample& sample) {
  for (const SampleColumn& column : kSampleColumns) {
    if (column.name.starts_with("peak_")) sample.*column.member = std::max(sample.*column.member, later.*column.member);
  }
}

// If the leader knows that its whole ISR is past the high watermark, the high watermark waits for a follower outside
// the ISR that was caught up within replica.lag.time.max.ms (Partition.maybeIncrementLeaderHW).
NodeId holder_of_high_watermark(const model::Partition& partition, const model::Log& log) {
  if (partition.role != model::Role::leader || log.end() <= partition.high_watermark) return model::kNoNode;
  const model::Remote* holder = nullptr;
  for (const model::Remote& remote : partition.remotes) {
    if (remote.log_end > partition.high_watermark) continue;
    if (model::in_maximal_isr(partition, remote.replica)) return model::kNoNode;
    if (holder == nullptr || remote.last_caught_up.us > holder->last_caught_up.us) holder = &remote;
  }
  return holder == nullptr || partition.frozen ? model::kNoNode : holder->replica;
}

}  // namespace

Figures::Figures(const Plan& plan, const model::History& history, const std::vector<model::Node>& nodes,
                 const RunOptions& options)
    : plan_(plan),
      history_(history),
      nodes_(nodes),
      impairments_(plan.config.node_count()),
      kept_(plan.config),
      evidence_(options.totals_only ? nullptr : &kept_),
      outages_(plan, history, impairments_, evidence_),
      records_(history),
      ledger_(plan, records_, &kept_, options.totals_only) {
  series_.step = sample_step(plan.until, options.keep_metrics);
  if (options.keep_metrics) scraper_.emplace(plan);
}

std::optional<Time> Figures::next_sample() const {
  return evidence_ && next_look_ <= plan_.until ? std::optional(next_look_) : std::nullopt;
}

const model::Log& Figures::log_of(NodeId broker, model::PartitionId partition) const {
  return std::get<model::Broker>(nodes_[static_cast<std::size_t>(broker)]).log(partition);
}

void Figures::measure_copies(model::PartitionId id, Sample& sample, bool with_bytes) const {
  const model::PartitionHistory& partition = outages_.past(id);
  const model::Replicas& replicas = partition.assignment.replicas;
  // Without a leader, the longest log counts.
  NodeId leader = partition.stored.leader;
  if (leader == model::kNoNode)
    leader = *std::ranges::max_element(replicas, {}, [&](NodeId one) { return log_of(one, id).end(); });
  const model::Log& leading = log_of(leader, id);
  if (leading.end() == 0) return;
  for (const NodeId replica : replicas) {
    const model::Offset end = log_of(replica, id).end();
    if (!partition.assignment.adding.contains(replica)) {
      sample.follower_lag = std::max(sample.follower_lag, leading.end() - end);
    } else if (with_bytes) {
      const std::int64_t lacks = model::bytes_of(plan_.config, id, leading.batches, end);
      sample.bytes_to_move = std::min(sample.bytes_to_move, INT64_MAX - lacks) + lacks;
    }
  }
}

void Figures::look_for_holder(Time at, model::PartitionId id) {
  const model::PartitionHistory& past = outages_.past(id);
  const NodeId leader = past.stored.leader;
  const bool may_hold = past.stored.isr.size() < past.assignment.replicas.size() && impairments_.acts(leader);
  if (!may_hold) return evidence_->on_holder(at, id, model::kNoNode);
  const auto& broker = std::get<model::Broker>(nodes_[static_cast<std::size_t>(leader)]);
  const bool is_hosted = model::index(id) < broker.memory.partitions.size();
  evidence_->on_holder(at, id,
                       is_hosted ? holder_of_high_watermark(broker.memory.partitions[model::index(id)], broker.log(id))
                                 : model::kNoNode);
}

void Figures::measure(Time at, Sample& sample) const {
  ledger_.measure(at, sample);
  outages_.count_partitions(sample);
  for (std::size_t i = 0; i < plan_.config.partitions.size(); ++i) measure_copies(model::partition_id(i), sample, true);
}

void Figures::take_sample(const World& world) {
  constexpr std::int64_t kScrapesPerSample = 50;
  const Time at = next_look_;
  const bool is_sample = at.us % series_.step.us == 0;
  next_look_ = at + (scraper_ ? std::max(series_.step / kScrapesPerSample, model::seconds(1)) : series_.step);
  if (scraper_) scraper_->scrape(world, is_sample);
  if (!is_sample) return;
  Sample sample = ledger_.take_sample();
  measure(at, sample);
  outages_.take_peaks(sample);
  sample.peak_follower_lag = std::max(std::exchange(highest_.follower_lag, sample.follower_lag), sample.follower_lag);
  sample.bytes_moved = bytes_moved_ - bytes_sampled_;
  bytes_sampled_ = bytes_moved_;
  series_.samples.push_back(sample);
  for (std::size_t i = 0; evidence_ && i < plan_.links.bandwidths.size(); ++i)
    evidence_->on_load(model::node_id(i), world.now(), series_.step, world.busy_times(model::node_id(i)));
}

void Figures::on_reports(Time at, NodeId client, const model::ClientReports& reports) {
  for (const model::ClientReport& report : reports.all) {
    ledger_.on_report(at, client, report);
    const bool is_start =
        std::holds_alternative<model::WritesBegin>(report) || std::holds_alternative<model::ReadsBegin>(report);
    if (evidence_ || is_start) kept_.on_report(at, client, report);
  }
}

void Figures::on_last_leader(model::PartitionId partition, NodeId leader) {
  if (leader != model::kNoNode) return ledger_.on_last_log(partition, batches_of(log_of(leader, partition)), true);
  for (const NodeId host : outages_.past(partition).hosts)
    ledger_.on_last_log(partition, batches_of(log_of(host, partition)), false);
}

void Figures::on_retransmission(const Retransmission& repetition) {
  if (evidence_ && repetition.repeated - repetition.sent >= kLate)
    evidence_->retransmissions[std::minmax(repetition.client, repetition.server)].push_back(repetition);
}

void Figures::on_last_metadata(const World& world) {
  if (!evidence_ || !evidence_->metadata_lost || world.controller() == model::kNoNode) return;
  const auto& known =
      member_of(world.nodes()[static_cast<std::size_t>(world.controller())]).controller->stable.partitions;
  for (std::size_t i = 0; i < evidence_->statuses.size(); ++i) {
    if (evidence_->statuses[i].empty() || (i < known.size() && known[i].exists)) continue;
    forgotten_.partitions.push_back(model::partition_id(i));
    forgotten_.records += history_.partitions[i].committed.end();
  }
}

void Figures::on_append(Time at, NodeId broker, const model::RecordsAppended& append) {
  const model::PartitionHistory& partition = outages_.past(append.partition);
  if (evidence_) evidence_->on_append(at, broker, append, partition.stored.isr);
  if (evidence_) evidence_->redundancy.on_append(at, broker, append, partition.stored);
  if (evidence_) look_for_holder(at, append.partition);
  if (evidence_ && append.as_leader) measure_copies(append.partition, highest_, false);
  if (append.as_leader || !partition.assignment.adding.contains(broker)) return;
  const model::Log& log = log_of(broker, append.partition);
  const std::size_t batch = model::first_batch_at(log, append.base_offset);
  if (batch < log.batches.size())
    bytes_moved_ += append.count * model::record_bytes(plan_.config, append.partition, log.batches[batch].producer);
}

void Figures::on_fact(Time at, NodeId node, const model::Fact& fact) {
  if (scraper_) scraper_->on_fact(at, node, fact);
  if (const auto* append = std::get_if<model::RecordsAppended>(&fact)) return on_append(at, node, *append);
  ledger_.on_fact(at, node, fact);
  const auto* moved = std::get_if<model::HighWatermarkMoved>(&fact);
  if (moved != nullptr && evidence_ && evidence_->has_holder(moved->partition)) look_for_holder(at, moved->partition);
  if (model::contains(kOfEachRecord, fact.index())) return;
  has_lost_metadata_ = has_lost_metadata_ || shows_lost_metadata(fact);
  if (model::contains(kOfTheCluster, fact.index())) outages_.on_fact(at, node, fact);
  // A consumer repeats a refused fetch at once, for each of its partitions, and that explains no follower's delay.
  const auto* refusal = std::get_if<model::RequestFenced>(&fact);
  if (!evidence_ || (refusal != nullptr && plan_.config.is_consumer(refusal->sender))) return;
  evidence_->on_fact(at, node, fact);
  if (const model::PartitionId* partition = model::partition_of(fact)) measure_copies(*partition, highest_, false);
}

void Figures::on_impairments(std::span<const ImpairmentChange> changes) {
  if (changes.empty()) return;
  for (const ImpairmentChange& change : changes) impairments_.apply(change);
  for (const auto& [at, what, begins, by] : changes) {
    const bool is_end = begins && what.kind == Impairment::Kind::down;
    if (is_end) {
      outages_.on_end(what.node);
      if (plan_.config.is_producer(what.node)) ledger_.on_producer_down(at, what.node);
      if (scraper_) scraper_->on_end(what.node);
    }
    if (what.kind == Impairment::Kind::cut) outages_.on_cut_changed();
  }
  if (changes.front().what.kind != Impairment::Kind::reset) outages_.measure_all(changes.front().at);
}

std::vector<DeadClient> Figures::dead_clients() const {
  std::vector<DeadClient> dead;
  for (std::size_t i = 0; i < plan_.config.machine_count(); ++i) {
    const NodeId node = model::node_id(i);
    if (!plan_.config.is_producer(node) && !plan_.config.is_consumer(node)) continue;
    const NodeEvents& own = evidence_->of(node);
    if (!own.fatal_errors.empty() && own.starts.back() <= own.fatal_errors.back()) {
      dead.push_back({node, DeadClient::State::failed});
    } else if (impairments_.has(node, Impairment::Kind::down)) {
      dead.push_back({node, DeadClient::State::down});
    } else if (impairments_.has(node, Impairment::Kind::paused)) {
      dead.push_back({node, DeadClient::State::paused});
    } else if (impairments_.has(node, Impairment::Kind::stalled)) {
      dead.push_back({node, DeadClient::State::stalled});
    }
  }
  return dead;
}

void Figures::conclude(Time end, Outcome& outcome) {
  // A run can end between two samples. The last sample then keeps the peaks of that remainder too.
  if (!series_.samples.empty()) {
    Sample remainder{.peak_follower_lag = highest_.follower_lag};
    ledger_.measure(end, remainder);
    outages_.take_peaks(remainder);
    keep_peaks(remainder, series_.samples.back());
  }
  outcome.has_figures = true;
  outcome.impact.ending = outages_.ending();
  outcome.impact.has_lost_metadata = has_lost_metadata_;
  outages_.conclude(end);
  outcome.impact.controller = outages_.controller();
  outcome.impact.outages = outages_.partitions();
  if (evidence_) outcome.impact.ending.dead_clients = dead_clients();
  for (const DeadClient& dead : outcome.impact.ending.dead_clients) {
    if (plan_.config.is_producer(dead.client)) ledger_.on_producer_missing(dead.client);
  }
  const std::vector<FaultPeriod> faults = fault_periods(plan_, outcome);
  ledger_.conclude(end, outcome.impact, faults);
  measure_stops(plan_.config, kept_, faults, outcome.impact);
  // A broken protocol may lose or invent records in any way.
  if (std::ranges::any_of(outcome.invariants, &InvariantResult::broken)) outcome.impact.imbalances.clear();

  if (!evidence_) return;
  evidence_->on_end(end);
  if (scraper_) {
    series_.metrics = scraper_->metrics();
    series_.labelled_metrics = scraper_->labelled_metrics();
  }
  outcome.impact.series = std::move(series_);
  add_episodes(plan_, *evidence_, forgotten_, outcome);
  outcome.impact.harms = measure_harms(plan_, *evidence_, faults, outcome);
}

}  // namespace sim
