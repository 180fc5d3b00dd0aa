#include "sim/run/figures.h"
#include "model/data/sizes.h"

#include <algorithm>
#include <utility>

namespace sim {

using model::NodeId;

namespace {

// Most facts come with each record. Only these are looked at: by outages...
constexpr model::FactSet kOfTheCluster =
    model::facts_of<model::BelievesController, model::ControlRequestApplied, model::ControllerResigned,
                    model::ControllerVacated, model::QuorumRoleChanged, model::PartitionStateChanged,
                    model::TopicConfigChanged, model::BecameLeader, model::BecameFollower, model::AssignmentChanged,
                    model::BrokerRegistered>();
// ...and by clients.
constexpr model::FactSet kOfClients =
    model::facts_of<model::RecordsConsumed, model::RecordsAcknowledged, model::HighWatermarkMoved, model::BecameLeader,
                    model::PositionReset, model::RecordsFailed, model::ConsumerStarted, model::ProducerStarted,
                    model::ConsumerFailed, model::RecordLost, model::RecordDuplicated, model::RecordReordered,
                    model::OffsetCommitted, model::CommitLoaded>();

// Returns a round time between samples. Alert rules think in seconds, and a chart needs fewer points than they do.
model::Duration sample_step(Time until, bool for_metrics) {
  const std::int64_t most = for_metrics ? 1'000 : 120;
  for (std::int64_t unit = for_metrics ? 1'000'000 : 100'000;; unit *= 10) {
    for (const std::int64_t step : {unit, 2 * unit, 5 * unit}) {
      if (until.us <= step * most) return {step};
    }
  }
}

}  // namespace

Figures::Figures(const Plan& plan, const RunOptions& options)
    : plan_(plan),
      impairments_(plan.config.node_count()),
      evidence_(options.totals_only ? std::nullopt : std::optional<Evidence>(plan.config)),
      outages_(plan, impairments_, evidence_ ? &*evidence_ : nullptr),
      clients_(plan, evidence_ ? &*evidence_ : nullptr) {
  series_.step = sample_step(plan.until, options.keep_metrics);
  if (options.keep_metrics) scraper_.emplace(plan);
}

std::optional<Time> Figures::next_sample() const {
  const Time at = Time{0} + series_.step * std::ssize(series_.samples);
  return evidence_ && at <= plan_.until ? std::optional(at) : std::nullopt;
}

void Figures::measure(const World& world, Time at, Sample& sample) const {
  clients_.measure(at, sample);
  outages_.count_partitions(sample);
  for (std::size_t i = 0; i < plan_.config.partitions.size(); ++i) {
    const model::PartitionId id = model::partition_id(i);
    const OutageTallier::Partition& partition = outages_.partition(id);
    const auto log_of = [&](NodeId broker) -> const model::Log& {
      return std::get<model::Broker>(world.nodes()[static_cast<std::size_t>(broker)]).log(id);
    };
    // Without a leader, the longest log counts.
    const model::Replicas& replicas = partition.assignment.replicas;
    const model::Log* leading = partition.leader == model::kNoNode ? nullptr : &log_of(partition.leader);
    if (leading == nullptr)
      leading = &log_of(*std::ranges::max_element(replicas, {}, [&](NodeId one) { return log_of(one).end(); }));
    if (leading->end() == 0) continue;
    for (const NodeId replica : replicas) {
      const model::Offset end = log_of(replica).end();
      if (partition.assignment.adding.contains(replica)) {
        const std::int64_t lacks = model::bytes_of(plan_.config, id, leading->batches, end);
        sample.bytes_to_move = std::min(sample.bytes_to_move, INT64_MAX - lacks) + lacks;
      } else {
        sample.follower_lag = std::max(sample.follower_lag, leading->end() - end);
      }
    }
  }
}

void Figures::take_sample(const World& world) {
  Sample sample = clients_.take_sample();
  measure(world, *next_sample(), sample);
  sample.bytes_moved = bytes_moved_ - bytes_sampled_;
  bytes_sampled_ = bytes_moved_;
  series_.samples.push_back(sample);
  for (std::size_t i = 0; evidence_ && i < plan_.links.bandwidths.size(); ++i)
    evidence_->on_load(model::node_id(i), world.now(), series_.step, world.busy_times(model::node_id(i)));
  if (scraper_) scraper_->scrape(world);
}

void Figures::on_gap(Time at, NodeId node, model::GapId gap) {
  if (evidence_ && gap == model::GapId::no_connect_timeout) evidence_->of(node).hanging_connects.push_back(at);
}

void Figures::on_timeout(const ClientTimeout& timeout) {
  if (evidence_) evidence_->timeouts.push_back(timeout);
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
    forgotten_.records += clients_.committed(model::partition_id(i));
  }
}

void Figures::on_fact(Time at, NodeId node, const model::Fact& fact) {
  if (evidence_) evidence_->on_fact(at, node, fact);
  has_lost_metadata_ = has_lost_metadata_ || shows_lost_metadata(fact);
  if (scraper_) scraper_->on_fact(at, node, fact);
  if (model::contains(kOfTheCluster, fact.index())) outages_.on_fact(at, node, fact);
  if (model::contains(kOfClients, fact.index())) clients_.on_fact(at, node, fact);
  const auto* copy = std::get_if<model::RecordsAppended>(&fact);
  if (copy == nullptr || nodes_ == nullptr || copy->as_leader ||
      !outages_.partition(copy->partition).assignment.adding.contains(node))
    return;
  const model::Log& log = std::get<model::Broker>((*nodes_)[static_cast<std::size_t>(node)]).log(copy->partition);
  const std::size_t batch = model::first_batch_at(log, copy->base_offset);
  if (batch < log.batches.size())
    bytes_moved_ += copy->count * model::record_bytes(plan_.config, copy->partition, log.batches[batch].producer);
}

void Figures::on_impairments(std::span<const ImpairmentChange> changes) {
  if (changes.empty()) return;
  for (const ImpairmentChange& change : changes) impairments_.apply(change);
  for (const auto& [at, what, begins, by] : changes) {
    const bool is_end = begins && what.kind == Impairment::Kind::down;
    if (is_end) {
      outages_.on_end(what.node);
      if (plan_.config.is_producer(what.node)) clients_.end_waits(at, what.node, Evidence::Fate::given_up);
      if (scraper_) scraper_->on_end(what.node);
    }
    if (what.kind == Impairment::Kind::cut) outages_.on_cut_changed();
    if (is_end || what.kind == Impairment::Kind::paused)
      clients_.on_process(at, what.node, impairments_.acts(what.node));
  }
  if (changes.front().what.kind != Impairment::Kind::reset) outages_.measure_all(changes.front().at);
}

void Figures::conclude(Time end, Outcome& outcome) {
  outcome.has_figures = true;
  outcome.impact.ending = outages_.ending();
  outcome.impact.has_lost_metadata = has_lost_metadata_;
  outages_.conclude(end);
  outcome.impact.controller = outages_.controller();
  outcome.impact.outages = outages_.partitions();
  outcome.impact.producers = clients_.producers(end);
  outcome.impact.consumers = clients_.consumers(end);

  if (!evidence_) return;
  for (std::size_t i = 0; i < plan_.config.node_count(); ++i)
    clients_.end_waits(end, model::node_id(i), Evidence::Fate::open);
  if (scraper_) series_.metrics = scraper_->metrics();
  outcome.impact.series = std::move(series_);
  add_episodes(plan_, *evidence_, forgotten_, outcome);
}

}  // namespace sim
