#include "sim/run/run.h"

#include <algorithm>
#include <utility>

#include "model/rules/defect.h"
#include "sim/run/blind_spots.h"
#include "sim/run/boot_check.h"
#include "sim/run/checks.h"
#include "sim/run/fidelity/model_limits.h"
#include "sim/run/losses.h"
#include "sim/run/recorder.h"
#include "sim/run/session_verdict.h"
#include "sim/run/story_end.h"
#include "sim/run/story_facts.h"
#include "sim/run/unlimited_harms.h"

namespace sim {
namespace {

// A trigger does not say when it fired, so its fault may strike as late as Fault::after from now on.
Time time_of_last_fault(const Plan& plan, const World& world, const std::vector<RecordedFault>& faults) {
  Time last;
  std::vector<std::int32_t> times_struck(plan.faults.size());
  const auto include = [&](const Fault& fault, Time at) {
    last = std::max(last, at + fault.lasts.value_or(model::Duration{}));
  };
  for (const RecordedFault& fault : faults) {
    if (fault.applied.undo) continue;
    ++times_struck[fault.applied.row];
    include(plan.faults[fault.applied.row], fault.applied.at);
  }
  for (std::size_t row = 0; row < plan.faults.size(); ++row) {
    const Fault& fault = plan.faults[row];
    if (!has_trigger(fault)) include(fault, fault.at);
    if (has_trigger(fault) && times_struck[row] < world.times_triggered(row)) include(fault, plan.until + fault.after);
  }
  return last;
}

// A saved finding tests nothing once its faults no longer meet the step that its defect changes.
void judge_catches(const Plan& plan, Outcome& outcome) {
  for (std::size_t i = 0; i < plan.expectations.size(); ++i) {
    const Expectation& row = plan.expectations[i];
    if (row.form != Expectation::Form::catches) continue;
    Plan planted = plan;
    planted.expectations.clear();
    plant(*model::find_defect(row.field), planted);
    ExpectationResult& result = outcome.expectations[i];
    result.at = plan.until;
    result.decided = result.met = ends_with_breach(planted, run(planted, {.decides_liveness = true}));
    result.found = result.met ? "" : "with this seed, the defect breaks no invariant, so the scenario is stale";
    result.cure = result.met ? "" : "try another seed";
  }
}

}  // namespace

std::uint64_t cost_of(const Plan& plan, const Outcome& outcome) {
  return std::max<std::uint64_t>(outcome.events + plan.config.partitions.size() * outcome.impact.series.samples.size(),
                                 1);
}

bool is_checked(const Outcome& outcome, std::size_t invariant) {
  const InvariantResult& result = outcome.invariants[invariant];
  const bool was_due = model::invariants()[invariant].kind == model::InvariantKind::safety || result.exposures > 0;
  return result.broken || (was_due && !result.suspended && !result.is_undecided);
}

bool is_expected(const Plan& plan, std::size_t invariant) {
  return std::any_of(plan.expectations.begin(), plan.expectations.end(), [&](const Expectation& row) {
    return row.form == Expectation::Form::violates && static_cast<std::size_t>(row.invariant) == invariant;
  });
}

bool ends_with_breach(const Plan& plan, const Outcome& outcome) {
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    if (outcome.invariants[i].broken && (outcome.invariants[i].promised || is_expected(plan, i))) return true;
  }
  return false;
}

void take_samples_until(Time until, World& world, Recorder& recorder) {
  for (auto at = recorder.next_sample(); at && *at <= until; at = recorder.next_sample()) {
    recorder.expectations().run_until(world, *at);
    recorder.take_sample();
  }
}

void finish_run(const Plan& plan, World& world, Recorder& recorder, Outcome& outcome) {
  const std::optional<Check> unready = run_and_check_boot(plan, world, recorder, outcome);
  take_samples_until(plan.until, world, recorder);
  recorder.expectations().run(world);
  for (RecordedFault& fault : outcome.faults) fault.effect = world.fault_effects()[fault.applied.row];
  recorder.conclude();

  outcome.seed = plan.seed;
  outcome.fingerprint = world.fingerprint();
  outcome.events = world.events();
  outcome.simulated = plan.until - plan.begins;
  outcome.until = plan.until;
  outcome.last_fault = time_of_last_fault(plan, world, outcome.faults);
  for (std::size_t row = 0; row < plan.faults.size(); ++row)
    outcome.awaits_trigger |= has_trigger(plan.faults[row]) && world.times_triggered(row) == 0;
  recorder.decide_liveness(world);
  outcome.expectations = recorder.expectations().conclude(outcome.impact);
  judge_catches(plan, outcome);
  doubt_blind_limits(plan, outcome);
  doubt_beyond_model(plan, outcome);
  name_cure_of_open_harms(plan, outcome);
  const std::int64_t unexpected = unexpected_losses(plan, outcome);
  outcome.losses_are_expected = !outcome.impact.losses.empty() && unexpected == 0;
  outcome.checks = checks_of(plan, outcome);
  if (unready) add_boot_check(*unready, plan, outcome.checks);
  if (plan.config.has_application()) {
    add_session_checks(plan, outcome);
  } else {
    outcome.lost_silently = silent_losses(outcome.impact);
    add_loss_check(plan, unexpected, outcome);
    add_unlimited_harms(plan, outcome.has_figures && plan.origins.has_open_end && has_reached_last_end(plan, outcome),
                        outcome);
  }
  outcome.verdict = verdict_of(outcome.checks);
}

namespace {

Outcome carry_out(const Plan& plan, const RunOptions& options, FactKeeper* keeper) {
  Outcome outcome;
  Recorder recorder(plan, options, outcome, keeper);
  World world(plan, &recorder);
  recorder.watch(world);
  finish_run(plan, world, recorder, outcome);
  return outcome;
}

}  // namespace

Outcome run(const Plan& plan, const RunOptions& options) { return carry_out(plan, options, nullptr); }

Outcome run_keeping(const Plan& plan, FactKeeper& keeper, Observer* observer) {
  RunOptions options;
  options.keep_facts = true;  // and with them what is said of clients
  options.observer = observer;
  options.decides_liveness = true;
  return carry_out(plan, options, &keeper);
}

}  // namespace sim
