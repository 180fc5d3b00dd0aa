#include "sim/run/experiment/screening.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <set>
#include <utility>
#include <vector>

#include "sim/run/experiment/aimed_phases.h"
#include "sim/run/experiment/run_queue.h"
#include "sim/run/experiment/sample.h"
#include "sim/run/experiment/trial_end.h"
#include "sim/run/record_guards.h"

namespace sim {
namespace {

// A moment can be the worst if its estimate exceeds the worst run by this share.
constexpr std::int64_t kWorstPercent = 3;

bool harms_records(const RunResult& run) {
  for (std::size_t harm = 0; harm < kEpisodeKinds; ++harm) {
    if (counts_records(static_cast<EpisodeKind>(harm)) && run.harms[harm].value > 0) return true;
  }
  return false;
}

// The plan may do worse than its sample in these ways at any moment.
bool has_grave_harm(const RunResult& run) {
  const bool has_loss = run.harms[harm_index("metadata_lost_us")].value > 0 || run.lost() > 0 ||
                        run.harms[harm_index("records_skipped")].value > 0;
  return has_loss || !run.broken.empty() || !run.excused.empty();
}

bool is_alarming(const RunResult& run) { return has_grave_harm(run) || run.verdict != Verdict::passed; }

bool can_rank(const Plan& plan) {
  return !permits_loss(plan) && !depends_on_luck(plan) &&
         std::ranges::all_of(plan.expectations, [](const Expectation& row) {
           const std::optional<std::size_t> harm = limited_harm(row);
           return !harm || (is_ranked_by_sample(*harm) && row.least == 0);
         });
}

class Screening {
 public:
  Screening(Experiment experiment, const Variant& variant, const ClusterSample& sample)
      : experiment_(std::move(experiment)), variant_(variant), small_(sampled(*variant.plan, sample)) {}

  void run() {
    run_sample();
    const Plan& plan = *variant_.plan;
    // The written times decide the other expectations, and these need the whole run.
    const bool is_of_limits =
        plan.exposes.empty() &&
        std::ranges::all_of(plan.expectations, [](const Expectation& row) { return limited_harm(row).has_value(); });
    const auto aftermath = experiment_.shortcuts == Shortcuts::trials ? aftermath_ : std::nullopt;
    if (is_of_limits) experiment_.aftermath = aftermath;
    if (plan.schedule && !run_own({0}, {})) return;
    experiment_.aftermath = aftermath;
    if (!run_own(aimed_.empty() && done_.empty() ? std::set{worst_moment()} : std::set<std::uint64_t>{}, aimed_))
      return;
    for (std::set<std::uint64_t> next = deciding_moments(); !next.empty(); next = deciding_moments()) {
      if (!run_own(next, {})) return;
    }
    if (needs_races() && !run_own({}, races_of(plan, plan.seed + kManyMoments))) return;
    keep_estimates();
  }

 private:
  const RunResult& estimate(std::uint64_t nth) const { return estimates_.runs[static_cast<std::size_t>(nth)]; }

  void run_sample() {
    Experiment cheap{.jobs = experiment_.jobs};
    cheap.run = [](const Plan& plan) { return sim::run(plan, {.keep_figures = true}); };
    const Variant variant{&small_, &estimates_};
    run_all(cheap, {{variant}});
    cheap.aftermath = aftermath_ =
        aftermath_of(plan_of_run(small_, estimates_.worst_moment, estimates_.worst), estimates_.worst);
    std::vector<PlannedRun> runs;
    for (std::uint64_t nth = 1; nth < kManyMoments; ++nth) runs.push_back({variant, nth});
    for (const AimedRace& race : races_of(small_, small_.seed + kManyMoments)) runs.push_back({variant, 0, race});
    run_all(cheap, runs);
    runs.clear();
    aimed_ = phases_of(*variant_.plan, estimates_, small_.seed + kManyMoments);
    for (const AimedRace& phase : aimed_) runs.push_back({variant, 0, phase});
    run_all(cheap, runs);
  }

  bool run_own(const std::set<std::uint64_t>& moments, const std::vector<AimedRace>& aimed) {
    std::vector<PlannedRun> runs;
    runs.reserve(moments.size() + aimed.size());
    for (const std::uint64_t nth : moments) runs.push_back({variant_, nth});
    for (const AimedRace& race : aimed) runs.push_back({variant_, 0, race});
    done_.insert(moments.begin(), moments.end());
    return run_all(experiment_, runs);
  }

  std::uint64_t worst_moment() const {
    const auto rank = [](const RunResult& run) {
      return std::pair(
          std::max(run.harms[harm_index("writes_stopped_us")].value, run.harms[harm_index("reads_stopped_us")].value),
          run.harms[harm_index("no_leader_us")].value);
    };
    return std::ranges::max_element(estimates_.typical(), {}, rank)->moment.seed - small_.seed;
  }

  // By how much the plan has exceeded its sample at the same moment.
  std::int64_t excess(std::size_t harm) const {
    std::int64_t most = 0;
    for (const RunResult& run : variant_.summary->runs) {
      const auto same = std::ranges::find(estimates_.runs, run.moment, &RunResult::moment);
      if (same != estimates_.runs.end()) most = std::max(most, run.harms[harm].value - same->harms[harm].value);
    }
    return most;
  }

  bool is_misleading() const {
    const auto is_own_alarm = [](const RunResult& run) {
      return run.verdict == Verdict::not_met ? has_grave_harm(run) : is_alarming(run);
    };
    if (model::has_any(estimates_.runs, is_alarming) || model::has_any(variant_.summary->runs, is_own_alarm))
      return true;
    const Harms worst = worst_harms_of(*variant_.summary);
    for (std::size_t harm = 0; harm < kEpisodeKinds; ++harm) {
      if (is_ranked_by_sample(harm) && excess(harm) > std::max(worst[harm].value / 5, kLate.us / 2)) return true;
    }
    return false;
  }

  bool is_near_limit(const RunResult& run) const {
    const Harms worst = worst_harms_of(*variant_.summary);
    return model::has_any(variant_.plan->expectations, [&](const Expectation& row) {
      if (!limited_harm(row) || worst[row.harm].value > row.most) return false;
      const Measure measure = run.harms[row.harm];
      // A wait counts only from kLate on, so a sample without any may be close to a small limit.
      const std::int64_t value = std::max(measure.value, kLate.us) + excess(row.harm);
      return !measure.is_exact() || value >= row.most - row.most / 5;
    });
  }

  // Each round takes few moments, because a broken limit needs no more.
  std::set<std::uint64_t> deciding_moments() const {
    constexpr std::size_t kNearMomentsOfRound = 4;
    std::vector<std::uint64_t> open;
    for (std::uint64_t nth = 0; nth < kManyMoments; ++nth) {
      if (!done_.contains(nth)) open.push_back(nth);
    }
    if (open.empty() || is_misleading()) return {open.begin(), open.end()};
    std::set<std::uint64_t> next;
    const Harms worst = worst_harms_of(*variant_.summary);
    for (std::size_t harm = 0; harm < kEpisodeKinds; ++harm) {
      const auto value_at = [&](std::uint64_t nth) { return estimate(nth).harms[harm].value; };
      const std::uint64_t top = std::ranges::max(open, {}, value_at);
      std::int64_t checked = 0;
      for (const std::uint64_t nth : done_) checked = std::max(checked, value_at(nth));
      const bool is_time = kHarmMeasures[harm].is_time();
      const bool may_be_worse = is_time && value_at(top) > 0 &&
                                (value_at(top) + excess(harm)) * 100 > worst[harm].value * (100 + kWorstPercent);
      if (may_be_worse || (!is_time && value_at(top) > checked)) next.insert(top);
    }
    if (!next.empty()) return next;
    for (const std::uint64_t nth : open) {
      if (next.size() < kNearMomentsOfRound && is_near_limit(estimate(nth))) next.insert(nth);
    }
    return next;
  }

  bool needs_races() const {
    return is_misleading() || model::has_any(estimates_.races(), harms_records) ||
           model::has_any(estimates_.runs, [&](const RunResult& run) { return is_near_limit(run); });
  }

  // A sample says nothing about the counts and latencies of the plan.
  void keep_estimates() {
    Summary& summary = *variant_.summary;
    const auto moments = summary.runs.begin() + static_cast<std::ptrdiff_t>(summary.moments);
    std::ranges::sort(summary.runs.begin(), moments, {}, [](const RunResult& run) { return run.moment.seed; });
    if (done_.size() == kManyMoments) return;
    const Harms worst = worst_harms_of(summary);
    std::vector<RunResult> all(estimates_.typical().begin(), estimates_.typical().end());
    for (RunResult& run : all) {
      for (std::size_t harm = 0; harm < run.harms.size(); ++harm) {
        Measure& measure = run.harms[harm];
        measure.value = std::min(measure.value, worst[harm].value);
        if (!is_ranked_by_sample(harm)) measure = {0, Doubt::not_tried};
      }
    }
    for (const RunResult& run : summary.typical()) all[static_cast<std::size_t>(run.moment.seed - small_.seed)] = run;
    summary.estimates = std::move(all);
  }

  Experiment experiment_;
  Variant variant_;
  Plan small_;
  Summary estimates_;
  std::optional<model::Duration> aftermath_;
  std::vector<AimedRace> aimed_;
  std::set<std::uint64_t> done_;  // the moments that have run on the plan
};

}  // namespace

bool screen_range(Experiment experiment, const Variant& variant) {
  const std::optional<ClusterSample> sample = can_rank(*variant.plan) ? sample_of(*variant.plan) : std::nullopt;
  if (sample) Screening(std::move(experiment), variant, *sample).run();
  return sample.has_value();
}

}  // namespace sim
