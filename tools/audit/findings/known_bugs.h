// The serious bugs of Kafka that real clusters have confirmed (docs/evidence/kafka-bugs.md). Each needs more failures
// than an audit tries, or an operator's action at the wrong moment.
#pragma once

#include <string>
#include <vector>

#include "tools/audit/findings/audit.h"

namespace scenarios {

// Returns the names of the bugs that some plausible release has.
std::vector<std::string> known_bugs_of(const AuditInput& input);
// Those of them that the newest release of Kafka lacks.
std::vector<std::string> fixed_bugs_of(const AuditInput& input);
// Returns a sentence for each of these bugs that the steps of the fix can trigger.
std::vector<std::string> precautions_for(const sim::Fix& fix, const AuditInput& input);

}  // namespace scenarios
