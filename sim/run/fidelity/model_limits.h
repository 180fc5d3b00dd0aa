// A limit that has held proves nothing if Kafka may fare worse than the model in that measure.
#pragma once

#include "sim/run/run.h"

namespace sim {

// Makes such limits and guards on records undecided. This is only for runs of the model, and a run without figures
// stays as it is. A broken limit stays broken.
void doubt_beyond_model(const Plan& plan, Outcome& outcome);

}  // namespace sim
