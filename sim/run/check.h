// One thing that a run or a session is tested for. The verdict comes from the checks alone, and reports only print
// them.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "sim/kernel/measure.h"

namespace sim {

// `internal_error`: the ledger does not balance, which is a bug of this program.
enum class Verdict : std::uint8_t { passed, safety_violated, not_met, vacuous, internal_error };
inline constexpr std::size_t kVerdicts = 5;
std::string_view name_of(Verdict verdict);
int exit_code(Verdict verdict);  // of exit_codes.h
// Ranks passed, vacuous, not met, safety violated and internal error, in this order.
int severity_of(Verdict verdict);

struct Check {
  // The comments say what `row` indexes.
  enum class Subject : std::uint8_t {
    run,          // the run or session as a whole; listed only if the check has not held
    expectation,  // Plan::expectations
    fault,        // Plan::faults; the fault must have an effect
    invariant,    // model::invariants(); undecided if the run has not exercised the invariant
    application,  // kApplicationRules; undecided if the wire does not show the harm
  };
  Subject subject{};
  std::size_t row = 0;
  std::string name{};
  CheckState state = CheckState::undecided;
  std::string reason{};  // a clause: what was found, or why the check is undecided
  std::string cure{};    // a clause: the step that would decide the check
  Verdict if_broken = Verdict::not_met;
  bool is_required = true;       // otherwise the check is only reported
  bool is_allowed = false;       // the scenario or its release allows the check to break
  bool needs_later_end = false;  // it is undecided because its harm was still open at the end
  bool is_suspended = false;     // a gap has excused the invariant for a while
  std::int64_t amount = 0;       // ranks runs with the same state; larger is worse
  std::int32_t line = 0;         // in the scenario's file; 0 if the check stands in none
};

Verdict verdict_of(const Check& check);
inline bool prevents_pass(const Check& check) { return verdict_of(check) != Verdict::passed; }
// Returns the worst verdict of the checks. A run without any check is vacuous.
Verdict verdict_of(std::span<const Check> checks);

}  // namespace sim
