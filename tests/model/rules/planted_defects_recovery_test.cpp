// Planted defects that show only in a whole cluster. Most have a scenario in tests/random/defects.
#include <array>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include <doctest/doctest.h>

#include "scenarios/json/value_tree.h"
#include "tests/support/model/rules/planted_defects.h"
#include "tests/support/scenarios/plan_of_text.h"

namespace planted_defects_recovery_test {

using namespace sim::test;
using model::Rules;

namespace {

// No scenario can cancel a reassignment, so the plan's last fault gets an empty target.
std::string cancellation_without_old_member(const Rules& rules) {
  sim::Plan plan =
      plan_of_text(R"({"cluster": {"mode": "kraft", "version": "4.4", "topics": {"t": {"partitions": [[1]]}}},
    "faults": [{"at": "1s", "crash": "b3"}, {"at": "2s", "reassign": "t-0", "to": ["b2", "b3"]}, {"at": "5s", "crash": "b1"},
               {"at": "20s", "reassign": "t-0", "to": ["b1"]}], "until": "21s"})");
  plan.rules = rules;
  plan.faults.back().replicas.clear();
  const sim::Outcome outcome = sim::run(plan, {.keep_facts = true});
  const auto is_refusal = [](const sim::RecordedFact& told) {
    return std::holds_alternative<model::ReassignmentRefused>(told.fact);
  };
  return model::has_any(outcome.facts, is_refusal) ? "refused" : "carried out";
}

// The only replica loses its records, leads again, and grows past the position of a consumer that is cut off.
std::string position_under_same_leader(const Rules& rules) {
  sim::Plan plan =
      plan_of_text(R"({"cluster": {"mode": "zookeeper", "version": "3.9", "topics": {"t": {"partitions": [[2]]}}},
    "clients": [{"producer": "p1", "rate": "2/s", "start": "1s", "count": 120}, {"consumer": "r1", "start": "1s"}],
    "faults": [{"at": "5s", "wipe": "b2", "for": "25s"}, {"at": "5s", "pause": "r1", "for": "50s"}], "until": "65s"})");
  plan.rules = rules;
  const sim::Outcome outcome = sim::run(plan, {.keep_facts = true});
  const auto is_truncation = [](const sim::RecordedFact& told) {
    const auto* reset = std::get_if<model::PositionReset>(&told.fact);
    return reset != nullptr && reset->reason == model::ResetReason::truncated;
  };
  return model::has_any(outcome.facts, is_truncation) ? "goes back" : "skips records";
}

constexpr std::array kCases{
    PlantedCase{"cancellation-elects-outside-isr", "4.4", cancellation_without_old_member, "refused", "carried out"},
    PlantedCase{"consumer-trusts-same-leader", "3.9", position_under_same_leader, "goes back", "skips records"},
};

}  // namespace

TEST_CASE("planted defects of recovery decide otherwise than the sound rules") { check_planted(kCases); }

TEST_CASE("each scenario of a planted defect breaks an invariant, and breaks none without the defect") {
  for (const auto& entry : std::filesystem::directory_iterator("tests/random/defects")) {
    CAPTURE(entry.path().string());
    const auto planted = scenarios::load_scenario_file(entry.path().string());
    REQUIRE(planted.ok());
    REQUIRE(planted.value->defects.size() == 1);
    CHECK(planted.value->defects.front() == entry.path().stem().string());
    CHECK(broken_in(sim::run(*planted.value, {})) != "");
    std::ifstream file(entry.path());
    scenarios::Value tree = scenarios::tree_of_json(std::string(std::istreambuf_iterator<char>(file), {}));
    scenarios::erase_member(tree, "defects");
    CHECK(broken_in(sim::run(plan_of_text(scenarios::json_of(tree)), {})) == "");
  }
}

}  // namespace planted_defects_recovery_test

std::span<const sim::test::PlantedCase> sim::test::planted_recovery_cases() {
  return planted_defects_recovery_test::kCases;
}
