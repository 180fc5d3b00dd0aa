// Arranges an audit's findings as people read them. Findings with one cause share a block.
#pragma once

#include <string>
#include <vector>

#include "tools/audit/report/audit_report.h"

namespace reports {

struct FindingBlock {
  const sim::AuditFinding* finding = nullptr;  // the most important one, which the texts are about
  std::string title{}, why{}, where{}, how{}, fix{}, cost{}, see{};
  std::vector<std::string> commands{};
  std::vector<std::string> also{};    // the other findings, each with its fix if that differs
  std::vector<std::string> titles{};  // of all its findings
};

// The blocks that fail the audit come first. Among them, what is out of service now comes first, then the user's
// topics, then __consumer_offsets, and then the fewest failures. The advice about the next topic comes last.
std::vector<FindingBlock> blocks_of(const sim::Audit& audit, const AuditContext& context);
// The blocks of the inherent findings, which blocks_of() leaves out unless they fail the audit.
std::vector<FindingBlock> limit_blocks_of(const sim::Audit& audit, const AuditContext& context);

// The fix without its precautions, and the file with its commands.
std::string short_fix_of(const sim::Fix& fix, const sim::Audit& audit, const AuditContext& context);

}  // namespace reports
