#include "sim/rehearse/rehearsal.h"

#include <algorithm>
#include <cstddef>
#include <functional>

#include "sim/replay/replay.h"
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
    checked.push_back(is_state ? check_state(expectation, recording) : check_fact(expectation, recording));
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

}  // namespace

bool is_stall(const Flow& flow, SilentWindow silence) {
  return silence.to - silence.from > flow.usual_gap + kSpanTolerance;
}

bool has_harm(const ObservedOutcome& outcome, RehearsedHarm harm, const model::ClusterConfig& config) {
  const RecordTotals totals = totals_of(outcome);
  if (harm == RehearsedHarm::loss) return totals.lost > 0;
  if (harm == RehearsedHarm::duplication) return totals.duplicated > 0;
  if (harm == RehearsedHarm::reordering) return totals.reordered > 0;
  for (const ClientOutcome& client : outcome.clients) {
    if (!config.is_producer(client.client)) continue;  // a consumer is also silent when there is nothing to read
    for (const Flow& flow : client.flows) {
      if (std::ranges::any_of(flow.silences, [&](SilentWindow one) { return is_stall(flow, one); })) return true;
    }
  }
  return false;
}

Forecast forecast_of(const Plan& plan) {
  RecordingSetup setup = setup_of(plan);
  setup.controller_at_0 = controller_at_zero(plan);
  const OutcomeJudge judge(setup, LossSizes::ignored);
  std::vector<ObservedOutcome> outcomes;
  Forecast forecast;
  for (std::uint64_t seed = plan.seed; std::ssize(outcomes) < kForecastSeeds; ++seed) {
    const ObservedOutcome& outcome =
        outcomes.emplace_back(outcome_of(setup, replay(setup, plan, seed, false).observed));
    const auto alike = std::ranges::find_if(
        forecast.likely, [&](const Forecast::Likely& known) { return judge.compare(known.outcome, outcome).agrees(); });
    if (alike == forecast.likely.end()) {
      forecast.likely.push_back({outcome, seed, 1});
    } else {
      ++alike->seeds;
    }
  }
  forecast.outcome = outcomes.front();
  std::ranges::stable_sort(forecast.likely, std::ranges::greater{}, &Forecast::Likely::seeds);
  for (const RehearsedHarm harm :
       {RehearsedHarm::loss, RehearsedHarm::duplication, RehearsedHarm::reordering, RehearsedHarm::stall}) {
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
  return review;
}

}  // namespace sim
