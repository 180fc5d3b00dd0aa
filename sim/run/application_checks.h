// The checks on a real application. An undecided check is one that the wire does not show: reports name it, and it does
// not change the verdict.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/run.h"

namespace sim {

struct ApplicationRule {
  std::string_view name, claim, subject;
};
inline constexpr auto kApplicationRules = std::to_array<ApplicationRule>({
    {"lost", "no acknowledged record is lost", "lost records"},
    {"skipped", "no record is skipped", "skipped records"},  // no group passes records that it has not fetched
    {"duplicated", "no retry writes a record twice", "duplicates"},
    {"reordered", "no retry reorders the records of a key", "the order"},
    {"abandoned", "no record is abandoned", "abandoned records"},
    {"commits", "commits advance", "commits"},
    {"progress", "the program finishes its work", "unfinished work"},  // listed only by a drill
    {"check", "--check succeeds", "--check"},
});

// Returns the checks that apply to a session: a program that only reads cannot abandon a record. Check::amount is the
// least number of harmed records. A loss and --check are always required, and the others only in a strict session.
std::vector<Check> application_checks(const Plan& plan, const Outcome& outcome);

// "only 92 of the usual 300 records were acknowledged". Empty: no output falls short of that of a drill's first row.
std::string shortfall_of(const Session& session);

// Whether an expectation that is not broken accepts some of this harm, such as "records_lost".
bool allows_harm(const Plan& plan, const Outcome& outcome, std::string_view harm);

}  // namespace sim
