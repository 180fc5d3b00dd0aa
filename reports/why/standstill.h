// What keeps a cluster from moving on. A chain of causes cannot explain an event that never happened, so these
// sentences describe the state instead: what a stuck node waits for, and what it keeps repeating.
#pragma once

#include <string>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/why/causes.h"
#include "sim/why/needs.h"

namespace reports {

// Sentences for a broken liveness invariant, for the leader of a partition that needs an election, and for an ISR with
// an impaired follower. They are empty for every other finding. The function runs the plan again.
std::vector<std::string> standstill_sentences(const sim::Plan& plan, const sim::CausalRun& run,
                                              const sim::Finding& finding);

}  // namespace reports
