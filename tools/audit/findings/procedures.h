// Turns the changes of a fix into steps, and tries these steps on the cluster as it was described.
#pragma once

#include <string>

#include "tools/audit/findings/audit.h"

namespace scenarios {

// `described` is the cluster before the fix.
sim::Procedure procedure_of(const sim::Fix& fix, const sim::Plan& described, const AuditInput& input);

// Plays the steps on one partition of each kind that they change, with data to copy and without any failure. Returns
// the first harm, such as "orders-0 refuses writes", or an empty text. An upgrade and the steps after it are not
// simulated.
std::string harm_of_steps(std::span<const sim::FixStep> steps, const AuditedCluster& described, Surveyor& surveyor);

}  // namespace scenarios
