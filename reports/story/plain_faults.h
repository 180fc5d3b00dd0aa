// Faults and operator acts in plain sentences.
#pragma once

#include <string>

#include "reports/story/wording.h"
#include "sim/run/run.h"

namespace reports {

// The nodes that a fault hits, or the first side of a network fault. They are the <nodes> of its wording.
const std::vector<model::NodeId>& targets_of(const sim::AppliedFault& applied);

// The targets, and the partition or topic that an act is about.
Cast fault_cast(const sim::Plan& plan, const sim::AppliedFault& applied);

// `role` describes a single target, such as "the leader of t-0", and may be empty. The wording does not say how long
// the fault will last.
Wording fault_wording(const sim::Plan& plan, const sim::AppliedFault& applied, const std::string& role);

}  // namespace reports
