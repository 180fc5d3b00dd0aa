// The harms that the model predicts for a rehearsal.
#pragma once

#include <cstdint>
#include <optional>

#include "sim/kernel/plan.h"
#include "sim/replay/outcome.h"
#include "sim/replay/recording.h"

namespace sim {

// A prediction runs this many seeds, starting with the plan's own.
inline constexpr std::int64_t kForecastSeeds = 20;

// The worst comes first.
enum class RehearsedHarm : std::uint8_t { loss, skipping, duplication, rereading, reordering, stall };
bool has_harm(const ObservedOutcome& outcome, RehearsedHarm harm, const model::ClusterConfig& config);

// A plan as a rehearsal plays it: after the plan's end, the cluster settles for kSettling.
struct SettledPlan {
  Plan plan;
  RecordingSetup setup;
};
// No record of `plan` may become due after the plan's end.
SettledPlan with_settling(const Plan& plan, std::optional<model::NodeId> controller_at_0);

}  // namespace sim
