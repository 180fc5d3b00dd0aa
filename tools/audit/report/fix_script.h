// The POSIX shell script of a fix. It may run days after the audit, so it asks the cluster before each change.
#pragma once

#include <string>
#include <vector>

#include "tools/audit/report/fix_commands.h"

namespace reports {

// Each tool with the options that reach the cluster, quoted for a shell.
struct ScriptTools {
  std::string topics, configs;
};

// `steps` is the result of shell_steps_of(). The script waits for a healthy cluster. It exits with 1 if a tool fails,
// if a reassignment is cancelled, or if the cluster has changed so that a step could do harm.
std::string script_of(const sim::Fix& fix, const std::vector<ShellStep>& steps, const ScriptTools& tools);

}  // namespace reports
