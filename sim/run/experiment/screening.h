// Ranks the moments of a range on a sample of the cluster (sample.h), and runs only the deciding ones on the plan.
#pragma once

#include "sim/run/experiment/experiment.h"

namespace sim {

// These run on the plan itself:
// - the moment with the written times, the aimed moments, and the sample's worst moment for each harm;
// - each moment whose sample is within a fifth of a limit that still holds, and then the races;
// - the races if they harm a record in the sample;
// - everything, if the sample loses a record or breaks an invariant, or if the plan fares much worse than the sample.
// Summary::estimates has the other moments. Returns false, without any run, if no sample can rank this question.
bool screen_range(Experiment experiment, const Variant& variant);

}  // namespace sim
