#include "sim/run/experiment/experiment.h"

#include <algorithm>
#include <map>

#include "sim/kernel/fault_moment.h"
#include "sim/kernel/progress.h"
#include "sim/run/experiment/aimed_races.h"
#include "sim/run/story_end.h"
#include "sim/run/threads.h"

namespace sim {
namespace {

struct PlannedRun {
  Variant variant;
  std::uint64_t nth = 0;
  std::optional<AimedRace> race{};
  Plan plan{};
  RunResult result{};
  Outcome outcome{};
  std::vector<std::string> caveats{};
};

// Carries out runs in batches. A batch is large enough to keep the threads busy, and small enough to bound the memory
// of its outcomes.
class RunQueue {
 public:
  explicit RunQueue(const Experiment& experiment) : experiment_(experiment) {}

  void run(std::span<const Variant> variants, std::uint64_t moments, bool with_races) {
    std::vector<std::vector<AimedRace>> races(variants.size());
    for_each_on_threads(with_races && !is_stopped_ ? variants.size() : 0, experiment_.jobs, [&](std::size_t i) {
      races[i] = races_of(*variants[i].plan, variants[i].plan->seed + moments);
    });
    for (std::size_t i = 0; i < variants.size(); ++i)
      planned_ += moments - std::min<std::uint64_t>(moments, variants[i].summary->moments) + races[i].size();
    expect_runs(planned_ - done_);
    for (std::size_t i = 0; i < variants.size(); ++i) {
      for (std::uint64_t nth = variants[i].summary->moments; nth < moments && !is_stopped_; ++nth)
        add({variants[i], nth});
      for (const AimedRace& race : races[i]) add({variants[i], 0, race});
    }
    finish_batch();
    if (with_races) run_further_races(variants);
  }

 private:
  void run_further_races(std::span<const Variant> variants) {
    std::vector<std::vector<AimedRace>> races(variants.size());
    for_each_on_threads(is_stopped_ ? 0 : variants.size(), experiment_.jobs, [&](std::size_t i) {
      races[i] = further_races(*variants[i].plan, *variants[i].summary,
                               experiment_.decides_verdict ? UINT64_MAX : kVariantBudget);
    });
    for (const std::vector<AimedRace>& own : races) planned_ += own.size();
    expect_runs(planned_ - done_);
    for (std::size_t i = 0; i < variants.size(); ++i) {
      for (const AimedRace& race : races[i]) add({variants[i], 0, race});
    }
    finish_batch();
  }

  void add(PlannedRun planned) {
    constexpr std::uint64_t kEventsOfThread = 500'000, kLeastCost = 5'000;
    const auto threads = static_cast<std::size_t>(experiment_.jobs);
    // The first runs of a variant show how many fit into a batch.
    const std::uint64_t cost = planned.variant.summary->cost;
    cost_ += cost == 0 && planned.nth > 0 ? kEventsOfThread : std::max(cost, kLeastCost);
    batch_.push_back(std::move(planned));
    if (threads == 1 || (cost_ >= threads * kEventsOfThread && batch_.size() % threads == 0)) finish_batch();
  }

  Plan plan_for(const PlannedRun& planned) const {
    const Plan& plan = *planned.variant.plan;
    if (planned.race) return plan_at(plan, planned.race->moment);
    if (experiment_.chosen_moments.empty()) return at_moment(plan, planned.nth, experiment_.period);
    return plan_at(plan, experiment_.chosen_moments.at(static_cast<std::size_t>(planned.nth)));
  }

  void carry_out(PlannedRun& planned) const {
    Plan& plan = planned.plan = plan_for(planned);
    std::map<Time, MessageCounter> counters;  // by the end of the run
    Outcome& outcome = planned.outcome = run_to_end(plan, [&](const Plan& one) {
      Observer* counter = experiment_.keeps_tallies ? &counters[one.until] : nullptr;
      return experiment_.run ? experiment_.run(one)
                             : sim::run(one, {.keep_figures = true, .observer = counter, .decides_liveness = true});
    });
    if (experiment_.explain) experiment_.explain(plan, outcome);
    if (planned.race) doubt_missed_races(plan, planned.race->missed, outcome);
    planned.result = result_of(plan, outcome, planned.race ? planned.race->moment.race : Race::none);
    if (experiment_.caveats_of && outcome.has_figures) planned.caveats = experiment_.caveats_of(plan, outcome);
    if (experiment_.keeps_tallies)
      planned.result.tally.emplace(tally_of(outcome)).messages = counters[plan.until].messages();
    count_runs(1);
  }

  void finish_batch() {
    if (is_stopped_) batch_.clear();
    for_each_on_threads(batch_.size(), experiment_.jobs, [&](std::size_t i) { carry_out(batch_[i]); });
    for (PlannedRun& done : batch_) {
      Summary& summary = *done.variant.summary;
      if (experiment_.on_run && !is_stopped_)
        is_stopped_ = !experiment_.on_run(done.variant, done.plan, done.result, done.outcome);
      if (summary.runs.empty()) summary.cost = cost_of(*done.variant.plan, done.outcome);
      summary.caveats.insert(done.caveats.begin(), done.caveats.end());
      add_run(summary, std::move(done.result), std::move(done.outcome));
    }
    done_ += batch_.size();
    batch_.clear();
    cost_ = 0;
    if (is_stopped_) expect_runs(0);
  }

  const Experiment& experiment_;
  std::vector<PlannedRun> batch_;
  std::uint64_t cost_ = 0, done_ = 0, planned_ = 0;
  bool is_stopped_ = false;
};

}  // namespace

std::uint64_t affordable_moments(std::span<const Variant> variants) {
  std::uint64_t cost = 1;
  for (const Variant& variant : variants) cost = std::max(cost, variant.summary->cost);
  return std::clamp(kVariantBudget / cost, kFewestMoments, kManyMoments);
}

void run_moments(const Experiment& experiment, std::span<const Variant> variants, std::uint64_t moments) {
  RunQueue(experiment).run(variants, moments, false);
}

void run_range(const Experiment& experiment, std::span<const Variant> variants, std::optional<std::uint64_t> seeds) {
  RunQueue queue(experiment);
  if (!seeds && std::ranges::any_of(variants, [](const Variant& one) { return has_windows(*one.plan); })) {
    queue.run(variants, std::min(kFewestMoments, static_cast<std::uint64_t>(experiment.jobs)), false);
    seeds = experiment.decides_verdict ? kManyMoments : affordable_moments(variants);
  }
  queue.run(variants, seeds.value_or(1), seeds.value_or(1) > 1);
}

}  // namespace sim
