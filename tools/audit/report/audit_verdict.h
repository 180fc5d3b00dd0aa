// The conclusions with which an audit's report begins and ends.
#pragma once

#include <string>
#include <vector>

#include "tools/audit/search/audit.h"

namespace reports {

// "Survives the loss of any one broker or rack. No setting to change."
std::string verdict_of(const sim::Audit& audit);
// Says why --tolerate does not pass, and which input is missing. Empty if it passes.
std::string gate_line(const sim::Audit& audit, std::int32_t failures);
// The inherent findings and the confirmed bugs, in one sentence each.
std::vector<std::string> limits_of(const sim::Audit& audit);
// Whether input that was not understood leaves the tolerance of so many failures open. 0 counts as 1.
bool lacks_verdict(const sim::Audit& audit, std::int32_t failures);

}  // namespace reports
