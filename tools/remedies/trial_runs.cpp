#include "tools/remedies/trial_runs.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "sim/kernel/fault_moment.h"
#include "sim/run/experiment/run_queue.h"
#include "sim/run/experiment/trial_end.h"
#include "sim/run/story_end.h"
#include "tools/remedies/safety.h"

namespace remedies {
namespace {

// Half of the budget is for the single runs. The unchanged plan and three remedies share the other half.
constexpr std::uint64_t kRunsPerMoment = 8;

// A sample stands for the cluster if its harm is within a quarter of the cluster's.
bool is_alike(sim::Measure whole, sim::Measure sampled) {
  return whole.doubt == sampled.doubt && std::abs(whole.value - sampled.value) <= whole.value / 4;
}

}  // namespace

TrialRuns::TrialRuns(const Symptom& symptom, const sim::Summary* range, const std::vector<std::size_t>& harms,
                     sim::Experiment experiment)
    : symptom_(symptom),
      experiment_(std::move(experiment)),
      budget_(sim::Work::remedies, symptom.plan, sim::cost_of(symptom.plan, symptom.outcome)),
      unchanged_(symptom.plan),
      before_(sim::summary_of(symptom.plan, symptom.outcome)),
      whole_before_{{0, before_.runs.front()}} {
  experiment_.period = sim::longest_period(symptom.plan);
  experiment_.run = [](sim::Plan plan) {
    plan.expectations.clear();
    return sim::run(plan, {.keep_figures = true});
  };
  if (std::ranges::all_of(harms, sim::is_measured_by_trial))
    experiment_.aftermath = aftermath_of(symptom.plan, symptom.outcome);
  const sim::Time end = experiment_.aftermath ? end_of_trial(symptom.plan, *experiment_.aftermath) : symptom.plan.until;
  run_cost_ = cost_until(end, symptom.plan, symptom.outcome) + 1;
  if (std::ranges::all_of(harms, sim::is_ranked_by_sample)) try_sample(harms);
  moments_ = static_cast<std::size_t>(
      std::clamp(budget_.left() / run_cost_ / kRunsPerMoment, sim::kFewestMoments, sim::kFewMoments));
  if (range != nullptr) choose_moments(*range, harms);
}

void TrialRuns::try_sample(const std::vector<std::size_t>& harms) {
  std::optional<sim::ClusterSample> sample = sample_of(symptom_.plan);
  if (!sample) return;
  sim::Plan small = sampled(symptom_.plan, *sample);
  sim::Summary summary;
  // The symptom's times may not be those that its seed draws.
  run_all(experiment_, {{{&small, &summary}, 0, sim::AimedRace{moment_of(small)}}});
  const auto stands_for = [&](std::size_t harm) {
    return is_alike(symptom_.outcome.impact.harms[harm], summary.runs.front().harms[harm]);
  };
  if (!std::ranges::all_of(harms, stands_for)) return;
  sample_ = std::move(sample);
  unchanged_ = std::move(small);
  run_cost_ = summary.spent;
  before_ = std::move(summary);
}

// The other moments are the first seeds. If they were the worst ones, any change would seem to cure a harm that is
// rare.
void TrialRuns::choose_moments(const sim::Summary& range, const std::vector<std::size_t>& harms) {
  std::vector<sim::RunResult> runs = before_.runs;
  const auto add = [&](const sim::RunResult& run) {
    const auto has_seed = [&](const sim::RunResult& known) { return known.moment.seed == run.moment.seed; };
    if (runs.size() < moments_ && !model::has_any(runs, has_seed)) runs.push_back(run);
  };
  for (const std::size_t harm : harms) {
    add(worst_run_for(range, harm));
    add(*std::ranges::min_element(range.typical(), {}, [&](const sim::RunResult& run) { return run.harms[harm]; }));
  }
  std::ranges::for_each(range.typical(), add);
  moments_ = runs.size();
  for (const sim::RunResult& run : runs) experiment_.chosen_moments.push_back(run.moment);
  // Only runs of one cluster can be compared.
  if (sample_ || !range.estimates.empty()) return;
  before_.moments = runs.size();
  before_.runs = std::move(runs);
}

bool TrialRuns::affords(std::size_t runs) {
  const bool is_allowed = budget_.allows(runs * run_cost_);
  has_met_budget_ |= !is_allowed;
  return is_allowed;
}

std::optional<sim::Plan> TrialRuns::load(Proposal& proposal) const {
  std::optional<sim::Plan> plan = symptom_.load(proposal);
  return plan && sample_ ? sampled(*std::move(plan), *sample_) : plan;
}

void TrialRuns::run(const std::vector<sim::Variant>& variants, std::size_t moments) {
  const auto spent = [&] {
    std::uint64_t sum = 0;
    for (const sim::Variant& variant : variants) sum += variant.summary->spent;
    return sum;
  };
  const std::uint64_t earlier = spent();
  run_moments(experiment_, variants, moments);
  budget_.charge(spent() - earlier);
}

std::vector<TrialRuns::Variant*> TrialRuns::run_once(const std::vector<Proposal>& proposals) {
  const std::size_t to_confirm_one = 2 * moments_ - 1 - before_.moments;
  std::vector<Variant*> found;
  std::vector<sim::Variant> fresh;
  for (Proposal proposal : proposals) {
    const auto known = std::ranges::find_if(variants_, [&](const Variant& one) {
      return one.proposal.options == proposal.options && one.proposal.edits == proposal.edits;
    });
    found.push_back(known == variants_.end() ? nullptr : &*known);
    if (found.back() != nullptr || !affords(fresh.size() + 1 + to_confirm_one)) continue;
    std::optional<sim::Plan> plan = load(proposal);
    Variant& variant = variants_.emplace_back(Variant{std::move(proposal), std::move(plan)});
    found.back() = &variant;
    if (!variant.plan) continue;
    sim::set_seed(*variant.plan, symptom_.plan.seed);
    fresh.push_back({&*variant.plan, &variant.summary});
  }
  run(fresh, 1);
  return found;
}

bool TrialRuns::run_at_all_moments(Variant& variant) {
  if (!affords(2 * moments_ - before_.moments - variant.summary.moments)) return false;
  run({{&unchanged_, &before_}, {&variant.plan.value(), &variant.summary}}, moments_);
  return true;
}

TrialRuns::Pairs TrialRuns::run_whole(const Variant& variant, std::size_t harm) {
  const std::vector<sim::RunResult>& tried = variant.summary.runs;
  const auto worst = static_cast<std::size_t>(&worst_run_for(variant.summary, harm) - tried.data());
  Proposal proposal = variant.proposal;
  sim::Plan plan = symptom_.load(proposal).value();
  sim::set_seed(plan, symptom_.plan.seed);
  sim::Summary before, after;
  std::vector<sim::PlannedRun> runs{{{&plan, &after}}};
  if (worst > 0) runs.push_back({{&plan, &after}, worst});
  if (!whole_before_.contains(worst)) runs.push_back({{&symptom_.plan, &before}, worst});
  run_all(experiment_, runs);
  if (!before.runs.empty()) whole_before_.emplace(worst, before.runs.front());
  Pairs pairs{{whole_before_.at(0)}, std::move(after.runs)};
  if (worst > 0) pairs.before.push_back(whole_before_.at(worst));
  return pairs;
}

std::vector<sim::RunResult> TrialRuns::whole_before() const {
  if (!sample_) return before_.runs;
  std::vector<sim::RunResult> runs;
  runs.reserve(whole_before_.size());
  for (const auto& [nth, run] : whole_before_) runs.push_back(run);
  return runs;
}

sim::RunResult TrialRuns::run_alone(const sim::Plan& plan) const {
  sim::Plan timed = plan_at(plan, before_.runs.front().moment);
  const sim::Outcome outcome = run_to_end(timed, experiment_.run);
  return result_of(timed, outcome);
}

// A scenario at the limit of consumers has no room for a group.
std::optional<sim::RunResult> TrialRuns::run_in_calm(const Proposal& proposal) const {
  for (Proposal attempt : {with_group(symptom_, proposal), proposal}) {
    const std::optional<sim::Plan> plan = load(attempt);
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
