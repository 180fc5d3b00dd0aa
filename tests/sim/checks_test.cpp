#include "sim/run/checks.h"

#include <doctest/doctest.h>

#include "sim/verdict/exit_code.h"
#include "tests/support/sim/cluster_fixture.h"

namespace checks_test {

using sim::CheckState, sim::Doubt, sim::Verdict;

TEST_CASE("a run passes only if it has checks and all of them hold") {
  const auto verdict = [](const std::vector<sim::Check>& checks) { return sim::verdict_of(checks); };
  const sim::Check held{.state = CheckState::held}, broken{.state = CheckState::broken}, undecided;
  CHECK(verdict({held, held}) == Verdict::passed);
  CHECK(verdict({}) == Verdict::undecided);
  CHECK(verdict({held, undecided}) == Verdict::undecided);
  CHECK(verdict({held, broken, undecided}) == Verdict::not_met);
  CHECK(verdict({broken, {.state = CheckState::broken, .if_broken = Verdict::safety_violated}, broken}) ==
        Verdict::safety_violated);
}

TEST_CASE("a command ends with the code of its worst run, and a run without checks does not vanish among the others") {
  const auto code_of = [](const std::vector<std::vector<sim::Check>>& runs) {
    std::vector<sim::Check> checks;
    for (const std::vector<sim::Check>& run : runs) checks.push_back(sim::deciding_check(run));
    return static_cast<int>(sim::CommandResult(checks));
  };
  const auto broken = [](Verdict verdict) { return sim::decided_check("", false, verdict); };
  const sim::Check held = sim::decided_check("", true, Verdict::not_met);
  CHECK(code_of({{held}, {held, held}}) == 0);
  CHECK(code_of({}) == 12);
  CHECK(code_of({{held}, {}}) == 12);
  CHECK(code_of({{held, broken(Verdict::unfinished)}}) == 14);
  CHECK(code_of({{broken(Verdict::unfinished)}, {sim::undecided_check("")}}) == 12);
  CHECK(code_of({{sim::undecided_check("")}, {held, broken(Verdict::not_met)}}) == 11);
  CHECK(code_of({{broken(Verdict::safety_violated)}, {broken(Verdict::not_met)}}) == 10);
  CHECK(code_of({{broken(Verdict::safety_violated)}, {broken(Verdict::nondeterministic)}}) == 13);
  CHECK(code_of({{broken(Verdict::safety_violated)}, {sim::broken_load_check()}}) == 65);
}

TEST_CASE("an imbalance of the ledger gives exit code 70") {
  const sim::Plan plan = sim::test::three_brokers();
  sim::Outcome outcome = sim::run(plan, {.keep_figures = true});
  CHECK(exit_code(sim::verdict_of(checks_of(plan, outcome))) == 0);
  outcome.impact.imbalances.emplace_back("planted");
  CHECK(exit_code(sim::verdict_of(checks_of(plan, outcome))) == 70);
}

TEST_CASE("a lower bound decides a limit only if every larger value gives the same answer") {
  const sim::Measure bound{5, Doubt::ongoing};
  CHECK(check_limit(bound, 0, 4) == CheckState::broken);
  CHECK(check_limit(bound, 0, 5) == CheckState::undecided);
  CHECK(check_limit(bound, 5, INT64_MAX) == CheckState::held);
  CHECK(check_limit(bound, 6, INT64_MAX) == CheckState::undecided);
  CHECK(sim::check_limit({5, Doubt::never_succeeded}, 0, 9) == CheckState::broken);
  CHECK(sim::check_limit({}, 0, INT64_MAX) == CheckState::undecided);
}

}  // namespace checks_test
