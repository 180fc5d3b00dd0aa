// The harms that the model predicts for a rehearsal.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/replay/outcome.h"
#include "sim/replay/recording.h"

namespace sim {

// A prediction runs this many seeds, starting with the plan's own.
inline constexpr std::int64_t kForecastSeeds = 20;

// The harms up to `stall` can be the headline of a rehearsal, and the worst of them comes first. A stall or an outage
// counts if it lasts longer than kSpanTolerance.
enum class RehearsedHarm : std::uint8_t {
  loss,
  skipping,
  duplication,
  rereading,
  reordering,
  stall,
  failed_send,
  missing_in_isr,  // a member of the final ISR lacks an acknowledged record
  vanished_read,   // a consumer has read a record that was truncated later
  no_leader,
  no_controller,
};
std::string_view name_of(RehearsedHarm harm);  // a noun for a sentence: "loss"
bool has_harm(const ObservedOutcome& outcome, RehearsedHarm harm, const model::ClusterConfig& config);

// A plan as a rehearsal plays it: after the plan's end, the cluster settles for kSettling.
struct SettledPlan {
  Plan plan;
  RecordingSetup setup;
};
// No record of `plan` may become due after the plan's end.
SettledPlan with_settling(const Plan& plan, std::optional<model::NodeId> controller_at_0);

// Returns the harms that every seed of the script's prediction has and that `recorded` lacks, in the order of the
// enumeration. The result is empty if the script is unknown.
std::vector<RehearsedHarm> missing_harms(const RecordingSetup& setup, const ObservedOutcome& recorded);

}  // namespace sim
