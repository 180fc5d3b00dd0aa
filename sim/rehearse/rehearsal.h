// The model's part of a rehearsal: what it predicts before the play, and how it judges the recording afterwards.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/rehearse/shown.h"
#include "sim/rehearse/timing.h"
#include "sim/replay/conform.h"
#include "sim/replay/outcome.h"
#include "sim/replay/outcome_judge.h"
#include "sim/replay/recording.h"

namespace sim {

inline constexpr std::int64_t kForecastSeeds = 20;

struct Forecast {
  ObservedOutcome outcome;       // with the plan's own seed
  std::int64_t seeds_alike = 0;  // of kForecastSeeds from that one on; the sizes of losses are not compared
};
Forecast forecast_of(const Plan& plan);

struct Review {
  std::string version;  // of the rules that judged the recording
  ObservedOutcome outcome;
  // The verdict. It compares the recording with the replay of the faults as they were really played.
  Conformance conformance;
  std::optional<OutcomeDifference> unpredicted;  // the first difference from the forecast
  std::vector<CheckedExpectation> expectations;  // by Plan::expectations
};
// The recording is of `written` with that timing, and has observations.
Review review_of(const Recording& recording, const Plan& written, const Timing& timing, const Forecast& forecast,
                 int jobs);

}  // namespace sim
