// The words about the user's own files: the lines that cause a finding, the patch, and the brokers' defaults.
#pragma once

#include <string>
#include <vector>

#include "tools/audit/search/audit.h"

namespace reports {

// "b1.properties:4 min.insync.replicas (and 2 more lines)". Empty: no line causes the finding.
std::string sources_text(const std::vector<sim::SourceLine>& sources);
// The changes that the patch leaves out, each after its precondition and with at most `most` of its lines.
std::vector<std::string> manual_steps(const sim::Audit& audit, std::size_t most);
// Introduces the command of the patch. Empty: there is no patch.
std::string patch_sentences(const sim::Audit& audit);
// "A new topic with the brokers' defaults can lose records after one failure"
std::string advice_title(const sim::AuditFinding& finding);
// Names at most `most` of the files on which the verdict rests, and their common folder once.
std::string files_text(const sim::Audit& audit, std::size_t most);

}  // namespace reports
