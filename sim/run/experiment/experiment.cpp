#include "sim/run/experiment/experiment.h"

#include <algorithm>

#include "sim/kernel/fault_moment.h"
#include "sim/run/budget.h"
#include "sim/run/experiment/aimed_phases.h"
#include "sim/run/experiment/run_queue.h"
#include "sim/run/experiment/screening.h"
#include "sim/run/experiment/trial_end.h"
#include "sim/run/record_guards.h"
#include "sim/run/threads.h"

namespace sim {
namespace {

bool run_up_to(const Experiment& experiment, std::span<const Variant> variants, std::uint64_t moments) {
  std::vector<PlannedRun> runs;
  for (const Variant& variant : variants) {
    for (std::uint64_t nth = variant.summary->moments; nth < moments; ++nth) runs.push_back({variant, nth});
  }
  return run_all(experiment, runs);
}

// `aim` returns the aimed moments of one variant.
template <typename Aim>
bool run_aimed(const Experiment& experiment, std::span<const Variant> variants, const Aim& aim) {
  std::vector<std::vector<AimedRace>> aimed(variants.size());
  for_each_on_threads(variants.size(), experiment.jobs,
                      [&](std::size_t i) { aimed[i] = aim(*variants[i].plan, *variants[i].summary); });
  std::vector<PlannedRun> runs;
  for (std::size_t i = 0; i < variants.size(); ++i) {
    for (const AimedRace& race : aimed[i]) runs.push_back({variants[i], 0, race});
  }
  return run_all(experiment, runs);
}

void run_further_races(const Experiment& experiment, std::span<const Variant> variants) {
  run_aimed(experiment, variants, [&](const Plan& plan, Summary& summary) {
    const std::uint64_t budget =
        experiment.decides_verdict ? UINT64_MAX : Budget(Work::moments, plan, summary.cost).left();
    FurtherRaces found = further_races(plan, summary, budget);
    summary.has_met_budget |= found.has_met_budget;
    return std::move(found.races);
  });
}

// The other expectations need whole runs. A schedule judges them only at its first moment.
bool allows_trials(const Plan& plan) {
  if (!plan.defects.empty() || (!plan.exposes.empty() && !plan.schedule)) return false;
  return std::ranges::all_of(plan.expectations, [&](const Expectation& row) {
    const std::optional<std::size_t> harm = limited_harm(row);
    return harm ? is_measured_by_trial(*harm) : plan.schedule.has_value();
  });
}

}  // namespace

std::uint64_t affordable_moments(std::span<const Variant> variants) {
  std::uint64_t moments = kManyMoments;
  for (const auto& [plan, summary] : variants) {
    const std::uint64_t cost = std::max<std::uint64_t>(summary->spent / summary->runs.size(), 1);
    moments = std::min(moments, Budget(Work::moments, *plan, summary->cost).left() / cost);
  }
  return std::max(moments, kFewestMoments);
}

void run_moments(const Experiment& experiment, std::span<const Variant> variants, std::uint64_t moments) {
  run_up_to(experiment, variants, moments);
}

void run_range(Experiment experiment, std::span<const Variant> variants, std::optional<std::uint64_t> seeds) {
  if (!seeds && std::ranges::any_of(variants, [](const Variant& one) { return has_windows(*one.plan); })) {
    const auto& [plan, summary] = variants.front();
    if (experiment.shortcuts != Shortcuts::none && variants.size() == 1 && allows_trials(*plan)) {
      if (screen_range(experiment, variants.front())) return run_further_races(experiment, variants);
      if (!run_up_to(experiment, variants, 1)) return;
      if (experiment.shortcuts == Shortcuts::trials)
        experiment.aftermath = aftermath_of(plan_of_run(*plan, summary->worst_moment, summary->worst), summary->worst);
    }
    if (!experiment.decides_verdict && !run_up_to(experiment, variants, kFewestMoments)) return;
    seeds = experiment.decides_verdict ? kManyMoments : affordable_moments(variants);
    for (const Variant& variant : variants) variant.summary->has_met_budget = seeds < kManyMoments;
  }
  const std::uint64_t moments = seeds.value_or(1);
  if (!run_up_to(experiment, variants, moments) || moments == 1) return;
  const bool goes_on = run_aimed(experiment, variants, [&](const Plan& plan, const Summary& summary) {
    std::vector<AimedRace> aimed = phases_of(plan, summary, plan.seed + moments);
    std::ranges::move(races_of(plan, plan.seed + moments), std::back_inserter(aimed));
    return aimed;
  });
  if (goes_on) run_further_races(experiment, variants);
}

}  // namespace sim
