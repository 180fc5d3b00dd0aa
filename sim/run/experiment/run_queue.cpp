#include "sim/run/experiment/run_queue.h"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/kernel/fault_moment.h"
#include "sim/kernel/progress.h"
#include "sim/run/experiment/trial_end.h"
#include "sim/run/story_end.h"
#include "sim/run/threads.h"

namespace sim {
namespace {

struct FinishedRun {
  Plan plan;
  RunResult result{};
  Outcome outcome{};
  std::vector<std::string> caveats{};
  std::uint64_t spent = 0;
};

Plan plan_for(const Experiment& experiment, const PlannedRun& planned) {
  const Plan& plan = *planned.variant.plan;
  if (planned.race) return plan_at(plan, planned.race->moment);
  if (experiment.chosen_moments.empty()) return at_moment(plan, planned.nth, experiment.period);
  return plan_at(plan, experiment.chosen_moments.at(static_cast<std::size_t>(planned.nth)));
}

FinishedRun carry_out(const Experiment& experiment, const PlannedRun& planned) {
  FinishedRun done{plan_for(experiment, planned)};
  Plan& plan = done.plan;
  std::map<Time, MessageCounter> counters;  // by the end of the run
  const std::function<Outcome(const Plan&)> run_once = [&](const Plan& one) {
    Observer* counter = experiment.keeps_tallies ? &counters[one.until] : nullptr;
    Outcome outcome = experiment.run ? experiment.run(one)
                                     : run(one, {.keep_figures = true, .observer = counter, .decides_liveness = true});
    done.spent += cost_of(one, outcome);
    return outcome;
  };
  std::optional<Outcome> trial = experiment.aftermath ? run_trial(plan, *experiment.aftermath, run_once) : std::nullopt;
  Outcome& outcome = done.outcome = trial ? *std::move(trial) : run_to_end(plan, run_once);
  if (experiment.explain) experiment.explain(plan, outcome);
  if (planned.race) doubt_missed_races(plan, planned.race->missed, outcome);
  done.result = result_of(plan, outcome, planned.race ? planned.race->moment.race : Race::none);
  if (experiment.caveats_of && outcome.has_figures) done.caveats = experiment.caveats_of(plan, outcome);
  if (experiment.keeps_tallies) done.result.tally.emplace(tally_of(outcome)).messages = counters[plan.until].messages();
  count_runs(1);
  return done;
}

// A batch is large enough to keep the threads busy, and small enough to bound the memory of its outcomes.
std::size_t end_of_batch(const std::vector<PlannedRun>& runs, std::size_t first, std::size_t threads) {
  constexpr std::uint64_t kEventsOfThread = 500'000, kLeastCost = 5'000;
  std::uint64_t cost = 0;
  for (std::size_t i = first; i < runs.size(); ++i) {
    // The first runs of a variant show how many fit into a batch.
    const std::uint64_t known = runs[i].variant.summary->cost;
    cost += known == 0 && runs[i].nth > 0 ? kEventsOfThread : std::max(known, kLeastCost);
    if (threads == 1 || (cost >= threads * kEventsOfThread && (i + 1 - first) % threads == 0)) return i + 1;
  }
  return runs.size();
}

}  // namespace

bool run_all(const Experiment& experiment, const std::vector<PlannedRun>& runs) {
  expect_runs(runs.size());
  bool goes_on = true;
  for (std::size_t first = 0; first < runs.size() && goes_on;) {
    std::vector<FinishedRun> batch(end_of_batch(runs, first, static_cast<std::size_t>(experiment.jobs)) - first);
    for_each_on_threads(batch.size(), experiment.jobs,
                        [&](std::size_t i) { batch[i] = carry_out(experiment, runs[first + i]); });
    for (FinishedRun& done : batch) {
      const Variant& variant = runs[first++].variant;
      Summary& summary = *variant.summary;
      if (experiment.on_run && goes_on) goes_on = experiment.on_run(variant, done.plan, done.result, done.outcome);
      if (summary.runs.empty()) summary.cost = cost_of(*variant.plan, done.outcome);
      summary.spent += done.spent;
      summary.caveats.insert(done.caveats.begin(), done.caveats.end());
      add_run(summary, std::move(done.result), std::move(done.outcome));
    }
  }
  if (!goes_on) expect_runs(0);
  return goes_on;
}

}  // namespace sim
