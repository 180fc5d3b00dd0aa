// The checks on a real application. An undecided check is one that the wire does not show: reports name it, and it does
// not change the verdict.
#pragma once

#include <array>
#include <string_view>
#include <vector>

#include "sim/run/run.h"

namespace sim {

struct ApplicationCheck {
  enum class Kind : std::uint8_t {
    lost,        // no acknowledged record is lost
    skipped,     // no group passes records that it has not fetched
    duplicated,  // no retry writes a record twice
    abandoned,   // a command that reports success has got an acknowledgement for each record on the wire
    commits,     // the commits of each group advance
    progress,    // a drill did not have to give up on the command; listed only if it is broken
    check,       // --check exits with 0
  };
  Kind kind{};
  CheckState state = CheckState::undecided;
  std::int64_t records = 0;  // that have broken it, at least
  bool is_allowed = false;   // it is broken, as an expectation allows

  bool fails() const { return state == CheckState::broken && !is_allowed; }
};
inline constexpr auto kApplicationChecks =
    std::to_array<std::string_view>({"lost", "skipped", "duplicated", "abandoned", "commits", "progress", "check"});

// Returns the checks that apply: a program that only reads cannot abandon a record. Empty: the plan has no session, or
// the replay differs from it.
std::vector<ApplicationCheck> application_checks(const Plan& plan, const Outcome& outcome);

// Whether an expectation that is not broken accepts some of this harm, such as "records_lost".
bool allows_harm(const Plan& plan, const Outcome& outcome, std::string_view harm);

}  // namespace sim
