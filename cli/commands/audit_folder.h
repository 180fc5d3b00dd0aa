// Chooses the folder of an audit, and saves the audit's files in it.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/commands/audit_input.h"
#include "cli/own_files.h"
#include "tools/audit/report/audit_report.h"

namespace cli {

// A default folder belongs to one input, and a folder that a running audit uses is never shared.
class AuditFolder {
 public:
  explicit AuditFolder(const AuditArguments& arguments) : arguments_(arguments) {}

  // Returns the paths of --from, followed by the files that --bootstrap-server has collected. nullopt: the problem is
  // on standard error, and `exit` is set.
  std::optional<std::vector<std::string>> gather_files(int& exit);
  // Makes the folder, and keeps other audits out of it. Returns false after printing an error.
  bool claim(const scenarios::AuditInput& input);
  // Writes the scenarios, the fixes and the whole text, and removes what is left of the previous audit. `audit` and
  // `context` then have the folder, the patch's command, and the names that the files really got. Returns false after
  // printing an error.
  bool save(sim::Audit& audit, reports::AuditContext& context);

 private:
  bool choose(const std::set<std::uint64_t>& keys);
  std::optional<std::vector<std::string>> save_collected(const std::vector<CollectedFile>& collected);
  bool save_scenarios(sim::Audit& audit);
  bool save_fixes(const sim::Audit& audit, reports::AuditContext& context);

  const AuditArguments& arguments_;
  std::string path_;  // with its slash; empty until it is chosen
  std::optional<FolderClaim> claim_;
  std::optional<OwnFiles> files_;
  std::set<std::uint64_t> input_keys_;
  bool may_hold_other_input_ = false;
};

}  // namespace cli
