// Compares what one client went through in two outcomes, by rules 2 and 3 of outcome_judge.h.
#pragma once

#include <optional>
#include <vector>

#include "sim/replay/outcome_judge.h"

namespace sim {

// Returns the difference that matters most. The two clients have the same settings.
std::optional<OutcomeDifference> compare_clients(const model::ClusterConfig& config, LossSizes sizes,
                                                 const ClientOutcome& recorded, const ClientOutcome& simulated,
                                                 Millis end);

// Returns the first silence of either side that the other side does not match.
std::optional<OutcomeDifference> compare_silences(const Flow& recorded, const Flow& simulated);

// A few records that a producer's own settings put at risk when a leader changes. Whether they are harmed is decided
// within milliseconds, so they are no difference.
struct Handful {
  model::NodeId producer{};
  OutcomeDifference::Kind kind{};
  std::int64_t records = 0;
};
std::vector<Handful> handfuls_of(const model::ClusterConfig& config, const ObservedOutcome& outcome);

}  // namespace sim
