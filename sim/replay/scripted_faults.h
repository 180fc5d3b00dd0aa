// The faults that replay a rehearsal with a "when" fault.
//
// Such a fault aims at one step of the protocol. The model may reach that step earlier or later than Kafka did, so the
// recorded time would hit another step. The replay therefore takes the script's faults instead of the recorded faults.
#pragma once

#include <vector>

#include "sim/kernel/plan.h"
#include "sim/replay/recording.h"

namespace sim {

// The player reports a step that is later than this as a deviation.
inline constexpr Millis kLatestStep = 1'000;

// Returns the script's faults, without those of the boot. A timed fault is as late as in the play, and a server
// restarts as fast as in the play. The result is empty if the script is unknown or has no trigger.
std::vector<Fault> scripted_faults(const RecordingSetup& setup);

}  // namespace sim
