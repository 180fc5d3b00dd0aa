// The checks on a real application. An undecided check is one that the wire does not show: reports name it, and it does
// not change the verdict.
#pragma once

#include <array>
#include <string_view>
#include <vector>

#include "sim/run/run.h"

namespace sim {

struct ApplicationRule {
  std::string_view name, claim;
};
inline constexpr auto kApplicationRules = std::to_array<ApplicationRule>({
    {"lost", "no acknowledged record is lost"},
    {"skipped", "no record is skipped"},  // no group passes records that it has not fetched
    {"duplicated", "no retry writes a record twice"},
    {"abandoned", "no record is abandoned"},  // each record on the wire is acknowledged before a successful exit
    {"commits", "commits advance"},
    {"progress", "the program finishes its work"},  // listed only if a drill has given up on the command
    {"check", "--check succeeds"},
});

// Returns the checks that apply to a session: a program that only reads cannot abandon a record. Check::amount is the
// least number of harmed records. A loss and --check are always required, and the others only in a strict session.
std::vector<Check> application_checks(const Plan& plan, const Outcome& outcome);

// Whether an expectation that is not broken accepts some of this harm, such as "records_lost".
bool allows_harm(const Plan& plan, const Outcome& outcome, std::string_view harm);

}  // namespace sim
