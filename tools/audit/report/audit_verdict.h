// The conclusions with which an audit's report begins and ends.
#pragma once

#include <string>
#include <vector>

#include "tools/audit/search/audit.h"

namespace reports {

// "Survives the loss of any one broker or rack. No setting to change." Unless the audit fails, its scope follows.
std::string verdict_of(const sim::Audit& audit, sim::AuditRule rule);
// The same after PASS, FAIL or UNDECIDED.
std::string headline_of(const sim::Audit& audit, sim::AuditRule rule);
// Says why the audit does not pass, and which input is missing. It is empty for a pass that needs no explanation.
std::string gate_line(const sim::Audit& audit, sim::AuditRule rule);
// Whether input that was not understood leaves the audit undecided.
bool lacks_verdict(const sim::Audit& audit, sim::AuditRule rule);

// The inherent findings and the confirmed bugs, in one sentence each. Unless `is_whole`, the only bugs are those that
// an upgrade fixes.
std::vector<std::string> limits_of(const sim::Audit& audit, bool is_whole);
// Unless `is_whole`, the only assumptions are those that name a step for the reader, which follows a semicolon.
std::vector<std::string> assumptions_of(const sim::Audit& audit, bool is_whole);

}  // namespace reports
