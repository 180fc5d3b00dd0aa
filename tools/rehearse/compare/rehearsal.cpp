#include "tools/rehearse/compare/rehearsal.h"

#include <algorithm>
#include <cstddef>
#include <functional>

#include "kafka/recording/recorded_episodes.h"
#include "model/base/stable_sort.h"
#include "model/data/sizes.h"
#include "sim/replay/replay.h"
#include "sim/replay/scripted_faults.h"
#include "sim/run/run.h"

namespace sim {
namespace {

std::vector<CheckedExpectation> check_expectations(const Recording& recording, const Plan& written,
                                                   const Timing& timing) {
  const Plan played = retimed(written, timing);
  std::vector<CheckedExpectation> checked;
  checked.reserve(played.expectations.size());
  for (const Expectation& expectation : played.expectations) {
    const bool is_state = expectation.form == Expectation::Form::state;
    checked.push_back(is_state ? check_state(expectation, recording)
                               : check_fact(expectation, recording, harmed_records_of(recording)));
  }
  const auto is_moved = [](const Timing::Moment& moment) { return moment.written != moment.played; };
  if (checked.empty() || std::ranges::none_of(timing.moments, is_moved)) return checked;
  const Outcome before = run(written, {}), after = run(played, {});
  for (std::size_t i = 0; i < checked.size(); ++i) {
    if (!before.expectations[i].met || after.expectations[i].met) continue;
    checked[i] = {Shown::not_comparable, "the model meets it only with the timing as written"};
  }
  return checked;
}

std::vector<Episode> episodes_of_run(Plan plan, const Simulated& simulated) {
  plan.seed = simulated.seed;
  plan.boot_draw = simulated.boot_draw;
  plan.expectations.clear();
  return run(plan, {.keep_figures = true}).impact.episodes;
}

// A role may be any node.
bool may_include(const std::vector<Target>& written, const std::vector<Target>& recorded) {
  return written.empty() || recorded.empty() || std::ranges::any_of(written, [&](const Target& target) {
           return target.form != Target::Form::node || std::ranges::count(recorded, target.node, &Target::node) > 0;
         });
}

// A row does not name its step. It proves that the fault had an effect only if it is about the fault's nodes, and no
// later step, nor the end of one, can have written it.
bool is_row_of(const Fault& recorded, const Fault& fault, const Plan& played) {
  const Millis due = millis_of(fault.at), noted = millis_of(recorded.at);
  if (recorded.kind != fault.kind || noted < due || noted > due + kLatestStep) return false;
  if (!may_include(fault.who, recorded.who) || !may_include(fault.from, recorded.from)) return false;
  const auto is_between = [&](Time at) { return due < millis_of(at) && millis_of(at) <= noted; };
  return std::ranges::none_of(played.faults, [&](const Fault& other) {
    if (has_trigger(other)) return false;
    return (other.kind == fault.kind && is_between(other.at)) || (other.lasts && is_between(other.at + *other.lasts));
  });
}

// The player records only the steps that changed something. A step can still matter without a row, as when a second
// crash keeps a server down for longer, so the model must agree.
std::vector<Fault> idle_faults_of(const Recording& recording, const Plan& played) {
  std::vector<Fault> idle;
  std::optional<Outcome> simulated;
  for (std::size_t row = 0; row < played.faults.size(); ++row) {
    const Fault& fault = played.faults[row];
    const auto is_its_row = [&](const Fault& recorded) { return is_row_of(recorded, fault, played); };
    if (fault.is_old_topic || has_trigger(fault) || std::ranges::any_of(recording.setup.faults, is_its_row)) continue;
    if (!simulated) simulated = run(played, {});
    const auto has_effect = [&](const RecordedFault& one) { return one.applied.row == row && one.effect.any(); };
    if (std::ranges::none_of(simulated->faults, has_effect)) idle.push_back(fault);
  }
  return idle;
}

}  // namespace

SettledPlan settled(const Plan& plan, std::optional<model::NodeId> controller_at_0) {
  return with_settling(stopped_at_end(plan), controller_at_0);
}

Forecast forecast_of(const Plan& plan) {
  const SettledPlan played = settled(plan, controller_at_zero(plan));
  const RecordingSetup& setup = played.setup;
  const OutcomeJudge judge(setup, LossSizes::ignored);
  std::vector<ObservedOutcome> outcomes;
  Forecast forecast;
  for (std::uint64_t seed = plan.seed; std::ssize(outcomes) < kForecastSeeds; ++seed) {
    const Simulated simulated = replay(setup, played.plan, seed, false);
    const ObservedOutcome& outcome = outcomes.emplace_back(outcome_of(setup, simulated.observed));
    const auto alike = std::ranges::find_if(
        forecast.likely, [&](const Forecast::Likely& known) { return judge.compare(known.outcome, outcome).agrees(); });
    if (alike == forecast.likely.end()) {
      forecast.likely.push_back({outcome, seed, 1, episodes_of_run(played.plan, simulated)});
    } else {
      ++alike->seeds;
    }
  }
  forecast.outcome = outcomes.front();
  for (const model::ProducerConfig& producer : setup.config.producers) {
    forecast.bytes += producer.count * model::record_bytes(setup.config, producer) *
                      std::ssize(setup.config.topics[model::index(producer.topic)].assignment.front());
  }
  model::stable_sort(forecast.likely, std::ranges::greater{}, &Forecast::Likely::seeds);
  for (const RehearsedHarm harm : {RehearsedHarm::loss, RehearsedHarm::skipping, RehearsedHarm::duplication,
                                   RehearsedHarm::rereading, RehearsedHarm::reordering, RehearsedHarm::stall}) {
    forecast.seeds_harmed =
        std::ranges::count_if(outcomes, [&](const ObservedOutcome& one) { return has_harm(one, harm, plan.config); });
    if (forecast.seeds_harmed == 0) continue;
    forecast.harm = harm;
    break;
  }
  return forecast;
}

Review review_of(const Recording& recording, const Plan& written, const Timing& timing, const Forecast& forecast,
                 int jobs) {
  ConformOptions options;
  options.jobs = jobs;
  Review review{recording.setup.version, outcome_of(recording.setup, recording.observed), conform(recording, options),
                std::nullopt, check_expectations(recording, written, timing)};
  const OutcomeComparison comparison =
      OutcomeJudge(recording.setup, LossSizes::ignored).compare(review.outcome, forecast.outcome);
  if (!comparison.agrees()) review.unpredicted = comparison.differences.front();
  review.has_predicted_harm = forecast.harm && has_harm(review.outcome, *forecast.harm, recording.setup.config);
  review.episodes = recorded_episodes(recording, review.outcome);
  review.idle_faults = idle_faults_of(recording, retimed(written, timing));
  return review;
}

}  // namespace sim
