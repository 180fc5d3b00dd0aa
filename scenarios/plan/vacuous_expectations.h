// Finds the expectations that no run of a plan can test. They are no errors, because stored files must still open.
#pragma once

#include "sim/kernel/plan.h"

namespace scenarios {

// Whether the expectation names a fact that only the other mode emits.
bool needs_other_mode(const sim::Expectation& expectation, const model::ClusterConfig& config);

// Sets Expectation::why_vacuous for such a fact, for a value that its field cannot have, and for a harm of clients that
// the plan lacks.
void mark_vacuous_expectations(sim::Plan& plan);

// Whether every producer has sent its last record a second before the first fault.
bool writes_end_before_faults(const sim::Plan& plan);

}  // namespace scenarios
