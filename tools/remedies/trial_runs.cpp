#include "tools/remedies/trial_runs.h"

#include <algorithm>

#include "sim/kernel/fault_moment.h"
#include "sim/run/story_end.h"
#include "tools/remedies/safety.h"

namespace remedies {
namespace {

constexpr std::uint64_t kTrialBudget = 24'000'000;
// Half of the budget is for the single runs. The unchanged plan and three remedies share the other half.
constexpr std::int64_t kRunsPerMoment = 8;

}  // namespace

TrialRuns::TrialRuns(const Symptom& symptom, const sim::Summary* range, const std::vector<std::size_t>& harms,
                     sim::Experiment experiment)
    : symptom_(symptom),
      experiment_(std::move(experiment)),
      runs_left_(static_cast<std::int64_t>(kTrialBudget / sim::cost_of(symptom.plan, symptom.outcome))),
      moments_(static_cast<std::size_t>(
          std::clamp<std::int64_t>(runs_left_ / kRunsPerMoment, sim::kFewestMoments, sim::kFewMoments))),
      before_(sim::summary_of(symptom.plan, symptom.outcome)) {
  experiment_.period = sim::longest_period(symptom.plan);
  experiment_.run = [](sim::Plan plan) {
    plan.expectations.clear();
    return sim::run(plan, {.keep_figures = true});
  };
  if (range != nullptr) choose_moments(*range, harms);
}

// The other moments are the first seeds. If they were the worst ones, any change would seem to cure a harm that is
// rare.
void TrialRuns::choose_moments(const sim::Summary& range, const std::vector<std::size_t>& harms) {
  std::vector<sim::RunResult>& runs = before_.runs;
  const auto add = [&](const sim::RunResult& run) {
    const auto has_seed = [&](const sim::RunResult& known) { return known.moment.seed == run.moment.seed; };
    if (runs.size() < moments_ && !model::has_any(runs, has_seed)) runs.push_back(run);
  };
  for (const std::size_t harm : harms) {
    add(worst_run_for(range, harm));
    add(*std::ranges::min_element(range.typical(), {}, [&](const sim::RunResult& run) { return run.harms[harm]; }));
  }
  std::ranges::for_each(range.typical(), add);
  moments_ = before_.moments = runs.size();
  for (const sim::RunResult& run : runs) experiment_.chosen_moments.push_back(run.moment);
}

std::vector<TrialRuns::Variant*> TrialRuns::run_once(const std::vector<Proposal>& proposals) {
  const auto to_confirm_one = static_cast<std::int64_t>(2 * moments_ - 1 - before_.moments);
  std::vector<Variant*> found;
  std::vector<sim::Variant> fresh;
  for (Proposal proposal : proposals) {
    const auto known = std::ranges::find_if(variants_, [&](const Variant& one) {
      return one.proposal.options == proposal.options && one.proposal.edits == proposal.edits;
    });
    found.push_back(known == variants_.end() ? nullptr : &*known);
    if (found.back() != nullptr || runs_left_ <= to_confirm_one) continue;
    std::optional<sim::Plan> plan = symptom_.load(proposal);
    Variant& variant = variants_.emplace_back(Variant{std::move(proposal), std::move(plan)});
    found.back() = &variant;
    if (!variant.plan) continue;
    sim::set_seed(*variant.plan, symptom_.plan.seed);
    fresh.push_back({&*variant.plan, &variant.summary});
    --runs_left_;
  }
  run_moments(experiment_, fresh, 1);
  return found;
}

bool TrialRuns::run_at_all_moments(Variant& variant) {
  const auto needed = static_cast<std::int64_t>(2 * moments_ - before_.moments - variant.summary.moments);
  if (needed > runs_left_) return false;
  runs_left_ -= needed;
  const std::vector<sim::Variant> both{{&symptom_.plan, &before_}, {&variant.plan.value(), &variant.summary}};
  run_moments(experiment_, both, moments_);
  return true;
}

sim::RunResult TrialRuns::run_alone(const sim::Plan& plan) const {
  sim::Plan timed = plan_at(plan, before_.runs.front().moment);
  const sim::Outcome outcome = run_to_end(timed, experiment_.run);
  return result_of(timed, outcome);
}

// A scenario at the limit of consumers has no room for a group.
std::optional<sim::RunResult> TrialRuns::run_in_calm(const Proposal& proposal) const {
  for (Proposal attempt : {with_group(symptom_, proposal), proposal}) {
    const std::optional<sim::Plan> plan = symptom_.load(attempt);
    if (!plan) continue;
    const sim::Plan calm = without_faults(*plan);
    return result_of(calm, experiment_.run(calm));
  }
  return std::nullopt;
}

std::string TrialRuns::damage_in_calm(const Proposal& proposal) {
  const sim::RunResult after = run_in_calm(proposal).value();
  if (damage_without_faults({}, after).empty()) return "";
  if (!calm_before_) calm_before_ = run_in_calm({});
  return damage_without_faults(calm_before_.value(), after);
}

}  // namespace remedies
