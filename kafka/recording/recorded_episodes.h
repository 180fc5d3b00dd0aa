// Describes a real run with the episodes that a simulated run has in its Impact.
#pragma once

#include <vector>

#include "sim/replay/outcome.h"
#include "sim/run/impact/episode.h"

namespace sim {

// `outcome` is that of the recording. The episodes have no causes and no phases. Only the final logs show lost,
// duplicated and reordered records, so those episodes cover the whole run.
std::vector<Episode> recorded_episodes(const Recording& recording, const ObservedOutcome& outcome);

// Only the episodes without a leader, below the minimum ISR and without a controller. The cuts come from a replay of
// the recorded faults, and min.insync.replicas has its initial value. `reached` has the brokers that a client outside
// the recording reaches throughout, so that no cut makes them unreachable as leaders.
std::vector<Episode> recorded_outages(const Recording& recording, const std::vector<model::NodeId>& reached);

}  // namespace sim
