// Proves the causes of a run's episodes, by running the plan again without some of its faults.
#pragma once

#include "sim/run/run.h"

namespace sim {

// Removes the candidates of each episode one at a time, the latest first. A fault is dropped, and stays removed, if the
// episode keeps four fifths of its size without that fault. If the episode needs none of its candidates, the other
// earlier faults are tried in the same way. The worst episodes come first, and all episodes share the reruns. Beyond
// kRerunEvents (needs.h), an episode keeps its candidates and Episode::is_proven stays false.
//
// `outcome` is that of `plan` with any seed, and has its episodes.
void prove_causes(const Plan& plan, Outcome& outcome);

}  // namespace sim
