// Tries changes of a cluster, and keeps those that remove a finding or shorten an outage.
#pragma once

#include <optional>
#include <vector>

#include "tools/audit/findings/findings.h"

namespace scenarios {

// Decides whether the finding is avoidable (avoidable.h), and gives it its fix. It tries the remedies for the finding's
// cause, and then all usual remedies together, in the case of the finding's scenario. The fix is the first that removes
// the risk and adds no risk of one failure, or else the first that removes it, or else the sound configuration.
void find_fix(FoundRisk& found, const AuditInput& input, Surveyor& surveyor);

// Applies the remedies that the fixes have for topics all at once, in the worst case. nullopt: fewer than two differ.
std::optional<sim::Fix> all_fixes_together(const std::vector<FoundRisk>& findings, const AuditCase& worst,
                                           const AuditInput& input, Surveyor& surveyor);

}  // namespace scenarios
