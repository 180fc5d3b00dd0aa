// How a run gets its verdict. `run`, `test` and `serve` all use verdict_of(), which passes nothing by default.
#pragma once

#include <span>
#include <vector>

#include "sim/run/run.h"

namespace sim {

struct RunCheck {
  CheckState state = CheckState::undecided;
  Verdict if_broken = Verdict::not_met;
};
constexpr RunCheck broken_if(bool is_broken, Verdict verdict = Verdict::not_met) {
  return {is_broken ? CheckState::broken : CheckState::held, verdict};
}
// A test means nothing unless this condition holds.
constexpr RunCheck undecided_unless(bool holds) { return {holds ? CheckState::held : CheckState::undecided}; }

// Returns the checks of a finished run: its ledger, invariants, expectations, faults and exposures. `effects` is by
// Plan::faults. An invariant that the run could not check counts only if the plan exposes it.
std::vector<RunCheck> checks_of(const Plan& plan, const Outcome& outcome, const std::vector<FaultEffect>& effects);

// The worst broken check decides. Otherwise the run passes if there are checks and all have held, and is vacuous if
// not.
Verdict verdict_of(std::span<const RunCheck> checks);
// Ranks passed, vacuous, not met, safety violated and internal error, in this order.
int severity_of(Verdict verdict);

}  // namespace sim
