// The checks of a finished run.
#pragma once

#include <vector>

#include "sim/run/run.h"

namespace sim {

// Judges an expectation that limits a harm. `doubt` has the words for a measure that is not exact.
ExpectationResult judge_limit(const Expectation& row, const Impact& impact, DoubtWords doubt);
// Returns the check of one of the outcome's expectations.
Check check_expectation(const Plan& plan, const Outcome& outcome, std::size_t i);

// What either engine knows about a harm that was still open at the end.
struct OpenHarm {
  const Fault* lasting_fault = nullptr;  // it has no end, and still has an effect
  bool has_recovered = false;            // the cluster has
  bool needs_chosen_end = false;
};
// Returns the one step that lets such a harm end within the run.
std::string cure_of_open_harm(const Plan& plan, const OpenHarm& harm);
// Gives that cure to each expectation of a simulated run whose harm was still open.
void name_cure_of_open_harms(const Plan& plan, Outcome& outcome);

// If the faults have moved from their written times (Plan::schedule_shift), this function keeps only the checks that
// must hold at every moment: the limits, the guards on records, and the invariants. Both engines use this rule.
void keep_checks_of_moment(const Plan& plan, std::vector<Check>& checks);

// Puts an undecided check first if Plan::Origins::lacks_mode. Both engines use this rule.
void add_mode_check(const Plan& plan, std::vector<Check>& checks);

// Returns the checks of the ledger, the expectations, the faults and the invariants. An invariant that the run has not
// exercised is required only if the plan exposes it. Faults of the boot are listed only if they had no effect.
std::vector<Check> checks_of(const Plan& plan, const Outcome& outcome);

// Returns the earliest end, in whole seconds, at which this liveness invariant is checked. nullopt: no end would do.
std::optional<Time> end_for_liveness(const model::Invariant& row, const Plan& plan, const Outcome& outcome);

}  // namespace sim
