#include "sim/verdict/exit_code.h"

#include <array>

#include "model/base/ensure.h"

namespace sim {
namespace {

constexpr int kViolated = 10, kNotMet = 11, kUndecided = 12, kNondeterminism = 13, kBudgetOver = 14;

constexpr auto kExitCodes = std::to_array<ExitCode>({
    {kGood, "good", "every scenario passed, or the command did its work"},
    {kViolated, "violated", "a safety invariant was broken, an audit failed, or a replay differs"},
    {kNotMet, "not met", "an expectation or a liveness invariant was not met, or records did not arrive"},
    {kUndecided, "undecided", "a fault had no effect, or a required check is undecided"},
    {kNondeterminism, "nondeterminism", "two runs of the same scenario and seed differ"},
    {kBudgetOver, "budget over", "a search found nothing, but did not try every schedule"},
    {kUsage, "usage", "the command line is wrong, or the output cannot be written"},
    {kBadScenario, "bad scenario", "a scenario or another input file is wrong"},
    {kMissingTool, "missing tool", "a rehearsal needs a tool or a permission that this machine lacks"},
    {kInternal, "bug", "Fencepost itself failed"},
    {kInterrupted, "interrupted", "the user stopped the program"},
});

struct VerdictRow {
  std::string_view name;
  int code = kInternal;
};

VerdictRow row_of(Verdict verdict) {
  switch (verdict) {
    case Verdict::passed:
      return {"passed", kGood};
    case Verdict::unfinished:
      return {"unfinished", kBudgetOver};
    case Verdict::undecided:
      return {"vacuous", kUndecided};
    case Verdict::not_met:
      return {"not met", kNotMet};
    case Verdict::safety_violated:
      return {"safety violated", kViolated};
    case Verdict::nondeterministic:
      return {"nondeterministic", kNondeterminism};
    case Verdict::bad_input:
      return {"bad", kBadScenario};
    case Verdict::internal_error:
      break;
  }
  return {"internal error", kInternal};
}

}  // namespace

std::string_view name_of(Verdict verdict) { return row_of(verdict).name; }

int exit_code(Verdict verdict) { return row_of(verdict).code; }

bool is_code_of_verdict(int code) { return code == kGood || (kViolated <= code && code <= kBudgetOver); }

CommandResult::CommandResult(int error) : code_(error) { ENSURE(error != kGood); }

std::span<const ExitCode> exit_codes() { return kExitCodes; }

}  // namespace sim
