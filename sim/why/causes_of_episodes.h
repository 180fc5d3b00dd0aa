// Proves the causes of a run's episodes, by running the plan again without some of its faults.
#pragma once

#include "sim/run/run.h"

namespace sim {

// The proven faults are sufficient: a run with only these faults has four fifths of the episode. If the candidates are
// not sufficient, all earlier faults become candidates. Then the candidates are removed one at a time, the latest
// first, and a fault stays removed if the rest is still sufficient. The worst episodes come first, and all episodes
// share the reruns. Beyond kRerunEvents (needs.h), an episode keeps its candidates and Episode::is_proven stays false.
//
// `outcome` is that of `plan` with any seed, and has its episodes.
void prove_causes(const Plan& plan, Outcome& outcome);

}  // namespace sim
