// The commands of Kafka's tools that apply a fix, and the files that these commands read. Nothing here runs them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "tools/audit/report/audit_report.h"

namespace reports {

struct ShellStep {
  std::string comment;
  std::string command;          // quoted for a shell; empty if the operator has to act
  std::string repeats_while{};  // an extended regular expression for the command's output; empty: it runs once
};
// `fix` is that of one of the audit's findings. There are no steps if one of them would depend on an assumed value.
std::vector<ShellStep> shell_steps_of(const sim::Fix& fix, const sim::Audit& audit, const AuditContext& context);
// The same as lines for people: the commands with their comments.
std::vector<std::string> steps_of(const sim::Fix& fix, const sim::Audit& audit, const AuditContext& context);
// Returns the name of the shell script with these steps. Only a fix with commands has that file.
std::string command_file_of(const sim::Fix& fix, const sim::Audit& audit);

// Returns the inputs that the audit lacks for the commands, each with the tool that prints it.
std::vector<std::string> inputs_needed_by(const sim::Fix& fix);
// Returns the fix in words, followed by a request for those inputs.
std::string advice_of(const sim::Fix& fix, bool with_precautions = true);

bool is_fix_file(std::string_view name);  // "fix-3.json"

struct FixFile {
  std::string name, text;
};
std::vector<FixFile> fix_files_of(const sim::Audit& audit, const AuditContext& context);

}  // namespace reports
