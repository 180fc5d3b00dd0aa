// Gathers the risks of all cases into findings.
#pragma once

#include <vector>

#include "tools/audit/findings/cases.h"

namespace scenarios {

struct FoundRisk {
  sim::AuditFinding finding;      // find_fix() adds the fix
  const AuditCase* in = nullptr;  // the case of its scenario
  std::vector<bool> partitions;   // by PartitionId: those that have the risk, in that case or in another
  bool is_accepted = false;
};

// Findings without any failure come first. The others are ordered by their harm, their failures and their topics. A
// risk gives two findings if some of its partitions have it only under an assumption. Accepted topics get findings of
// their own.
std::vector<FoundRisk> findings_in(const AuditCases& cases, const AuditInput& input, Surveyor& surveyor,
                                   const std::function<bool(const sim::Risk&)>& is_wanted = sim::is_finding);

}  // namespace scenarios
