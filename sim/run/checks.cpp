#include "sim/run/checks.h"

#include <algorithm>
#include <array>

namespace sim {

std::vector<RunCheck> checks_of(const Plan& plan, const Outcome& outcome, const std::vector<FaultEffect>& effects) {
  std::vector<RunCheck> checks;
  if (outcome.has_figures) checks.push_back(broken_if(!outcome.impact.imbalances.empty(), Verdict::internal_error));
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    if (!is_checked(outcome, i) || !outcome.invariants[i].promised || is_expected(plan, i)) continue;
    const bool is_safety = model::invariants()[i].kind == model::InvariantKind::safety;
    checks.push_back(broken_if(outcome.invariants[i].broken, is_safety ? Verdict::safety_violated : Verdict::not_met));
  }
  for (const ExpectationResult& result : outcome.expectations)
    checks.push_back(result.decided ? broken_if(!result.met) : RunCheck{});
  for (const FaultEffect& effect : effects) checks.push_back(undecided_unless(effect.any()));
  for (const model::InvariantId id : plan.exposes)
    checks.push_back(undecided_unless(outcome.invariants[static_cast<std::size_t>(id)].exposures > 0));
  return checks;
}

int severity_of(Verdict verdict) {
  constexpr std::array kOrder{Verdict::passed, Verdict::vacuous, Verdict::not_met, Verdict::safety_violated,
                              Verdict::internal_error};
  return static_cast<int>(std::ranges::find(kOrder, verdict) - kOrder.begin());
}

Verdict verdict_of(std::span<const RunCheck> checks) {
  if (!checks.empty() && std::ranges::count(checks, CheckState::held, &RunCheck::state) == std::ssize(checks))
    return Verdict::passed;
  Verdict worst = Verdict::vacuous;
  for (const RunCheck& check : checks) {
    if (check.state == CheckState::broken && severity_of(check.if_broken) > severity_of(worst)) worst = check.if_broken;
  }
  return worst;
}

}  // namespace sim
