#include "tools/rehearse/compare/shortening.h"

#include <algorithm>
#include <array>

#include "sim/kernel/boot.h"
#include "sim/replay/outcome_judge.h"
#include "tools/rehearse/compare/robustness.h"

namespace sim {
namespace {

constexpr std::size_t kGistSeeds = 6;
constexpr std::uint64_t kGistEventsMax = 2'000'000;  // a large plan gets fewer seeds
// The shortest gap outlasts Kafka's default sessions and request timeout, so a stall that fills it is no failover. The
// others outlast an ISR eviction, delivery.timeout.ms and metadata.max.age.ms.
constexpr std::array kShortGaps{model::seconds(40), model::seconds(70), model::seconds(130), model::seconds(330)};

Outcome run_nth_seed(Plan plan, std::size_t nth) {
  plan.seed += nth;
  sim::fit_boot(plan);
  return run(plan, {.keep_figures = true});
}

}  // namespace

Gist::Gist(const Plan& plan, Waits waits) : waits_(waits), is_finding_(!plan.finding.title.empty()) {
  for (std::uint64_t events = 0; runs_.size() < kGistSeeds && events < kGistEventsMax;) {
    const Outcome outcome = run_nth_seed(plan, runs_.size());
    events += outcome.events;
    runs_.push_back(gist_of(plan, outcome));
    for (const RecordedFault& fault : outcome.faults) {
      if (has_trigger(plan.faults[fault.applied.row])) last_triggered_ = std::max(last_triggered_, fault.applied.at);
    }
  }
}

Gist::OfRun Gist::gist_of(const Plan& plan, const Outcome& outcome) const {
  OfRun gist;
  gist.faults = outcome.faults.size();
  for (const ExpectationResult& result : outcome.expectations) gist.expectations_met.push_back(result.met);
  for (std::size_t i = 0; i < outcome.impact.producers.size(); ++i) {
    if (outcome.impact.producers[i].lost > 0) gist.losers.insert(plan.config.producer_id(i));
  }
  const auto waits_for_isr = [&](model::NodeId producer) {
    return plan.config.producer(producer).acks == model::Acks::all;
  };
  if (std::ranges::any_of(gist.losers, waits_for_isr)) return gist;
  gist.ends_healthy = outcome.impact.healthy_from.has_value();
  const Timing timing = timing_of(plan);
  for (const Episode& episode : outcome.impact.episodes) {
    if (counts_records(episode.kind) || episode.kind == EpisodeKind::metadata_lost) {
      // An audit reports losses and outages. Sends fail only because it assumes that a repair takes long.
      if (!is_finding_) gist.harms.emplace(episode.kind, 0, 0);
    } else if (waits_ == Waits::compared && episode.length() > model::milliseconds(kSpanTolerance)) {
      gist.harms.emplace(episode.kind, timing.moment_at(episode.from + kLate), timing.moment_at(episode.until));
    }
  }
  return gist;
}

bool Gist::is_kept_by(const Plan& smaller) const {
  std::size_t alike = 0, losing = 0, losing_before = 0;
  for (std::size_t i = 0; i < runs_.size(); ++i) {
    const OfRun gist = gist_of(smaller, run_nth_seed(smaller, i));
    if (i == 0 && gist.losers != runs_.front().losers) return false;
    alike += std::ranges::count(runs_, gist) > 0 ? 1U : 0U;
    losing += gist.losers.empty() ? 0U : 1U;
    losing_before += runs_[i].losers.empty() ? 0U : 1U;
  }
  return 2 * alike >= runs_.size() && 2 * losing >= losing_before;
}

Timing shortened_timing(const Plan& plan) {
  constexpr int kTrialsMax = 60;
  Timing timing = timing_of(plan);
  if (plan.until.us <= kShortPlay.us) return timing;
  const Gist gist(plan, Gist::Waits::compared);
  // On a real cluster, each link of a chain of triggers takes longer.
  const Time chain_end =
      gist.last_triggered() + kAfterRestart + kSlowRestart * std::ranges::count_if(plan.faults, has_trigger);
  int trials = 0;
  for (std::size_t i = 1; i < timing.moments.size(); ++i) {
    const model::Duration gap = timing.moments[i].written - timing.moments[i - 1].written;
    // A loss may depend on the phase of a heartbeat or of the page cache's write-back, so neighbours are tried too.
    constexpr std::size_t kNeighbours = 5;
    for (std::size_t n = 0; n < kShortGaps.size() * kNeighbours && trials < kTrialsMax; ++n, ++trials) {
      const model::Duration wanted =
          std::max(kShortGaps.at(n / kNeighbours),
                   model::seconds((chain_end - timing.moments[i - 1].written).us / 1'000'000)) +
          model::seconds(static_cast<std::int64_t>(n % kNeighbours));
      if (wanted >= gap) break;
      Timing shorter = timing;
      shorter.widen(i, wanted - gap);
      if (!gist.is_kept_by(retimed(plan, shorter))) continue;
      timing = shorter;
      break;
    }
  }
  return timing;
}

}  // namespace sim
