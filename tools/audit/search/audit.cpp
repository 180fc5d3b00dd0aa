#include "tools/audit/search/audit.h"

namespace sim {

std::vector<Check> checks_of(const Audit& audit, AuditRule rule) {
  std::vector<Check> checks{undecided_check("the input is understood")};
  if (audit.not_understood.empty()) checks.front().state = CheckState::held;
  if (rule == 2)
    checks.push_back(
        decided_check("writes survive two crashes", !audit.two_crashes_stop_writes, Verdict::safety_violated));
  for (std::size_t i = 0; i < audit.findings.size(); ++i) {
    const AuditFinding& finding = audit.findings[i];
    checks.push_back({.row = i,
                      .name = "finding",
                      .state = is_open(finding, rule) ? CheckState::undecided : CheckState::broken,
                      .if_broken = Verdict::safety_violated,
                      .is_required = breaks(finding, rule)});
  }
  return checks;
}

}  // namespace sim
