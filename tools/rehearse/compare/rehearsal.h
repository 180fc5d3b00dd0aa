// The model's part of a rehearsal: what it predicts before the play, and how it judges the recording afterwards.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "kafka/recording/shown.h"
#include "kafka/script/timing.h"
#include "sim/kernel/plan.h"
#include "sim/replay/conform.h"
#include "sim/replay/outcome.h"
#include "sim/replay/outcome_judge.h"
#include "sim/replay/prediction.h"
#include "sim/replay/recording.h"

namespace sim {

// Applies stopped_at_end() and then with_settling().
SettledPlan settled(const Plan& plan, std::optional<model::NodeId> controller_at_0);

// Counts of seeds refer to kForecastSeeds seeds, starting with the plan's own.
struct Forecast {
  struct Likely {
    ObservedOutcome outcome;  // of the first such seed; the others can differ in the size of a loss
    std::uint64_t seed = 0;
    std::int64_t seeds = 0;
    std::vector<Episode> episodes{};
  };
  ObservedOutcome outcome;            // with the plan's own seed
  std::vector<Likely> likely;         // each different outcome, the most frequent first
  std::optional<RehearsedHarm> harm;  // the worst harm that any seed has
  std::int64_t seeds_harmed = 0;
  std::int64_t bytes = 0;  // that all replicas together store if every record is written
};
Forecast forecast_of(const Plan& plan);

struct Review {
  std::string version;  // of the rules that judged the recording
  ObservedOutcome outcome;
  // The verdict. It compares the recording with runs of replay_plan().
  Conformance conformance;
  std::optional<OutcomeDifference> unpredicted;  // the first difference from the forecast
  std::vector<CheckedExpectation> expectations;  // by Plan::expectations
  bool has_predicted_harm = false;
  std::vector<Episode> episodes{};
  std::vector<Fault> idle_faults{};  // they found nothing to change in the play, and have no effect in the model
};
// The recording is of `written` with that timing, and has observations.
Review review_of(const Recording& recording, const Plan& written, const Timing& timing, const Forecast& forecast,
                 int jobs);

}  // namespace sim
