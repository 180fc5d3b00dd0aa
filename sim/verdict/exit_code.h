// How the program ends. The codes of verdicts have no names, so other code can get them only from checks.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "sim/verdict/check.h"

namespace sim {

// kGood says that a step, or a command without a verdict, has done its work. The others are errors.
inline constexpr int kGood = 0, kUsage = 64, kBadScenario = 65, kMissingTool = 69, kInternal = 70, kInterrupted = 130;

int exit_code(Verdict verdict);
inline int exit_code(std::span<const Check> checks) { return exit_code(verdict_of(checks)); }
// Whether another process of this program has ended with a verdict, and not with an error.
bool is_code_of_verdict(int code);
// For a command that cannot make any check, and has printed why.
inline constexpr std::span<const Check> kNoChecks{};

// What a command with a verdict returns. It ends the program with 0 only if it holds checks, and all of them pass.
class CommandResult {
 public:
  CommandResult(const std::vector<Check>& checks) : code_(exit_code(checks)) {}
  CommandResult(int error);  // has ended the command before its verdict; kGood is a bug
  explicit operator int() const { return code_; }

 private:
  int code_;
};

struct ExitCode {
  int code = 0;
  std::string_view name, meaning;
};
// `--help` prints this table, and a test compares docs/reference/commands.md with it.
std::span<const ExitCode> exit_codes();

}  // namespace sim
