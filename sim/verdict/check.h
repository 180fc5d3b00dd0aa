// One thing that a command tests. Every verdict comes from a list of checks, and reports only print them.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "sim/kernel/measure.h"

namespace sim {

// From the best to the worst.
enum class Verdict : std::uint8_t {
  passed,
  unfinished,  // a search has found nothing, but has not tried every schedule
  undecided,
  not_met,
  safety_violated,
  nondeterministic,
  bad_input,       // one of several files cannot be loaded
  internal_error,  // the ledger does not balance, which is a bug of this program
};
std::string_view name_of(Verdict verdict);  // as in JSON, where `undecided` is "vacuous"
inline std::string_view text_of(Verdict verdict) {
  return verdict == Verdict::undecided ? "undecided" : name_of(verdict);
}

struct Check {
  // The comments say what `row` indexes.
  enum class Subject : std::uint8_t {
    run,          // the run, the session or the command as a whole; a run lists it only if it has not held
    harm,         // kHarmMeasures; the harm has no limit, and a run lists it only if it has not held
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
  bool is_about_input = false;   // it is the same in every run
  std::int64_t amount = 0;       // ranks runs with the same state; larger is worse
  std::int32_t line = 0;         // in the scenario's file; 0 if the check stands in none
};

// These return a check of the subject `run`.
Check decided_check(std::string name, bool has_held, Verdict if_broken);
Check undecided_check(std::string name, std::string reason = "", std::string cure = "");
Check broken_load_check();  // of a file that cannot be loaded

Verdict verdict_of(const Check& check);
inline bool prevents_pass(const Check& check) { return verdict_of(check) != Verdict::passed; }
// Returns the worst verdict of the checks. Without any check, that is `undecided`.
Verdict verdict_of(std::span<const Check> checks);
// Returns one check with the verdict of all, which can stand for a run in the list of a command.
Check deciding_check(std::span<const Check> checks);

}  // namespace sim
