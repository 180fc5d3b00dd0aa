#include "reports/run/json_run.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>

#include "model/rules/changes.h"
#include "reports/describe/fidelity.h"
#include "reports/describe/tables.h"
#include "tests/support/golden.h"
#include "tests/support/json.h"
#include "tests/support/reports/zombie_outcome.h"

namespace json_run_test {

using namespace tests;

TEST_CASE("a run as JSON reads as it always did") {
  const sim::Plan plan = zombie_plan();
  const sim::Outcome outcome = zombie_outcome();
  check_golden("zombie_run.json", reports::json_of_run({&plan, &outcome}));
}

TEST_CASE("a run as JSON has what programs rely on") {
  const sim::Plan plan = zombie_plan();
  const sim::Outcome outcome = zombie_outcome();
  const Json run = Json::parse(reports::json_of_run({&plan, &outcome}));
  CHECK(run["version"] == 1);
  CHECK(run["file"] == "zombie.json");
  CHECK(run["seed"] == 42);
  CHECK(run["fingerprint"] == "0000000053de64a7");
  CHECK(run["events"] == 10'412);
  CHECK(run["simulated_us"] == 75'000'000);
  CHECK(run["verdict"] == "not met");
  CHECK(run["exit"] == 11);
  const auto rows = model::invariants();
  const auto of_this_mode = std::count_if(
      rows.begin(), rows.end(), [&](const model::Invariant& row) { return model::applies_to(row, plan.config); });
  REQUIRE(run["invariants"].size() == static_cast<std::size_t>(of_this_mode));
  CHECK(run["invariants"][0]["name"] == "controller-epoch-grows");
  CHECK(run["invariants"][0]["held"] == true);
  CHECK(run["invariants"][0]["exposures"] == 1);
  const auto broken = std::find_if(run["invariants"].begin(), run["invariants"].end(),
                                   [](const Json& row) { return row["held"] == false; });
  REQUIRE(broken != run["invariants"].end());
  CHECK((*broken)["name"] == "isr-recovers");
  CHECK((*broken)["broker"] == "b1");
  CHECK((*broken)["partition"] == "t-0");
  CHECK((*broken)["what"] == "b1 is alive but is not in the ISR");
  REQUIRE(run["expectations"].size() == 3);
  CHECK(run["expectations"][1]["met"] == false);
  CHECK(run["expectations"][1]["decided"] == true);
  CHECK(run["expectations"][1]["found"] == "36.205 b1");
  REQUIRE(run["faults"].size() == 2);
  CHECK(run["faults"][0]["who"] == Json(Json::Items{"b1"}));
  CHECK(run["faults"][0]["text"] == "pause b1 (controller, leader of t-1) for 25 s");
  CHECK(run["faults"][0]["effects"] == Json{{"held", 31},
                                            {"stalled", 0},
                                            {"lost", 2},
                                            {"reset", 0},
                                            {"delayed", 0},
                                            {"dropped", 0},
                                            {"slowed", 0},
                                            {"skewed", 0},
                                            {"wiped", 0},
                                            {"acted", false}});
  CHECK(run["facts"].size() == outcome.facts.size());
  REQUIRE(run["producers"].size() == 1);
  CHECK(run["producers"][0]["acknowledged"] == 320);
  CHECK(run["producers"][0]["failed"] == 157);
  CHECK(run["producers"][0]["bytes_across_racks"] == nullptr);
  CHECK(run["consumers"].empty());
}

TEST_CASE("several runs share one document") {
  const sim::Plan plan = zombie_plan();
  const sim::Outcome outcome = zombie_outcome();
  const sim::Summary summary = sim::summary_of(plan, outcome);
  const reports::JsonRun row{.plan = &plan, .outcome = &outcome, .summary = &summary};
  const Json runs = Json::parse(reports::json_of_runs({row, row}));
  CHECK(runs["version"] == 1);
  REQUIRE(runs["runs"].size() == 2);
  CHECK(runs["runs"][0] == runs["runs"][1]);
  CHECK_FALSE(runs["runs"][0].contains("version"));
}

TEST_CASE("tables hold a row for everything that the code knows") {
  const Json facts = Json::parse(reports::json_of_table(reports::facts_table()));
  CHECK(facts["version"] == 1);
  CHECK(facts["facts"].size() == model::kFactKinds);
  CHECK(Json::parse(reports::json_of_table(reports::defects_table()))["defects"].size() == model::defects().size());
  const Json rules = Json::parse(reports::json_of_table(reports::rules_table()));
  CHECK(rules["rules"].size() == model::profiles().size() + model::defects().size());
  // Whatever breaks an invariant is a rule with a name.
  std::set<std::string> names;
  for (const Json& row : rules["rules"]) names.insert(row["name"].text());
  const Json invariants = Json::parse(reports::json_of_invariants());
  for (const Json& row : invariants["invariants"]) {
    CHECK(row["only_on_kafka"] == row["broken_by"].empty());  // the model has no defect for those
    for (const Json& defect : row["broken_by"]) CHECK(names.count(defect.text()) == 1);
  }
}

TEST_CASE("the table of rules names each change under the first version that has it") {
  const reports::Table table = reports::rules_table();
  for (const model::Change& change : model::changes()) {
    INFO(change.id);
    const auto first = std::find_if(table.rows.begin(), table.rows.end(), [&](const reports::TableRow& row) {
      return row.what.find(change.what) != std::string::npos;
    });
    REQUIRE(first != table.rows.end());
    CHECK(change.since.front().starts_with(first->name + "."));
  }
}

TEST_CASE("every deviation from a real cluster has a name, a what and a why") {
  const Json fidelity = Json::parse(reports::json_of_table(reports::fidelity_table()));
  std::set<std::string> names;
  for (const Json& row : fidelity["fidelity"]) {
    names.insert(row["name"].text());
    CHECK_FALSE(row["what"].text().empty());
    CHECK_FALSE(row["why"].text().empty());
  }
  CHECK(names.size() == fidelity["fidelity"].size());
  for (const char* name :
       {"network", "tcp-retransmission", "start-up", "fetch-sessions", "transactions", "kraft-snapshots"}) {
    CHECK(names.count(name) == 1);
  }
}

TEST_CASE("tables as text keep to the width that they are given") {
  const std::string text = reports::text_of_table(reports::fidelity_table(), 80);
  std::size_t begin = 0;
  for (std::size_t end = text.find('\n'); end != std::string::npos; begin = end + 1, end = text.find('\n', begin)) {
    if (begin == 0) continue;  // the sentence above
    CHECK(end - begin <= 82);  // "µ" takes two bytes
  }
}

}  // namespace json_run_test
