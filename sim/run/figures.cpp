#include "sim/run/figures.h"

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
                    model::ConsumerFailed, model::RecordLost, model::RecordDuplicated, model::RecordReordered>();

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

void Figures::take_sample(const World& world) {
  series_.samples.push_back(clients_.take_sample());
  outages_.count_partitions(series_.samples.back());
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
