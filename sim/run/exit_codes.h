// How the program ends. `--help` prints this table; a test compares docs/reference/commands.md with it.
#pragma once

#include <array>
#include <string_view>

namespace sim {

inline constexpr int kGood = 0, kRefuted = 10, kNotMet = 11, kVacuous = 12, kNondeterminism = 13, kBudgetOver = 14,
                     kUsage = 64, kBadScenario = 65, kMissingTool = 69, kInternal = 70, kInterrupted = 130;

struct ExitCode {
  int code;
  std::string_view name, meaning;
};
inline constexpr auto kExitCodes = std::to_array<ExitCode>({
    {kGood, "good", "every scenario passed, or the command did its work"},
    {kRefuted, "violated", "a safety invariant was broken, or the model does not reproduce a recording"},
    {kNotMet, "not met", "an expectation or a liveness invariant was not met, or records were lost"},
    {kVacuous, "vacuous", "a fault had no effect, or a required check is undecided"},
    {kNondeterminism, "nondeterminism", "two runs of the same scenario and seed differ"},
    {kBudgetOver, "budget over", "a search found nothing, but did not try every schedule"},
    {kUsage, "usage", "the command line is wrong, or the output cannot be written"},
    {kBadScenario, "bad scenario", "a scenario or another input file is wrong"},
    {kMissingTool, "missing tool", "a rehearsal needs a tool or a permission that this machine lacks"},
    {kInternal, "bug", "Fencepost itself failed"},
    {kInterrupted, "interrupted", "the user stopped the program"},
});

}  // namespace sim
