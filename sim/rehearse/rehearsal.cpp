#include "sim/rehearse/rehearsal.h"

#include <algorithm>
#include <cstddef>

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

Forecast forecast_of(const Plan& plan) {
  RecordingSetup setup = setup_of(plan);
  setup.controller_at_0 = controller_at_zero(plan);
  const OutcomeJudge judge(setup, LossSizes::ignored);
  const auto outcome_with = [&](std::int64_t nth_seed) {
    return outcome_of(setup, replay(setup, plan, plan.seed + static_cast<std::uint64_t>(nth_seed), false).observed);
  };
  Forecast forecast{outcome_with(0), 1};
  for (std::int64_t i = 1; i < kForecastSeeds; ++i) {
    forecast.seeds_alike += judge.compare(forecast.outcome, outcome_with(i)).agrees() ? 1 : 0;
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
  return review;
}

}  // namespace sim
