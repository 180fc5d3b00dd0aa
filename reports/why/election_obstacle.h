// Why a partition that needs a leader has not got one.
#pragma once

#include <string>

#include "sim/kernel/plan.h"
#include "sim/kernel/world.h"
#include "sim/why/causes.h"

namespace reports {

// One sentence that names the first missing step of an election: a majority of the quorum or ZooKeeper, a controller,
// the end of the old leader's session, or a candidate. It is empty if the partition has no state yet, or if its leader
// runs. `world` has reached the time in question, and `run` is the same run.
std::string election_obstacle(const sim::Plan& plan, const sim::World& world, const sim::CausalRun& run,
                              model::PartitionId partition);

}  // namespace reports
