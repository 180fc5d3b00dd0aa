#include "sim/why/refutation.h"

#include <doctest/doctest.h>

#include <string>
#include <string_view>

#include "tests/support/sim/one_expectation.h"

namespace refutation_test {

namespace {

using sim::Refutation;
using sim::test::plan_with;
using Kind = sim::Refutation::Kind;

struct Refuted {
  sim::Plan plan;
  sim::CausalRun run;
  Refutation by;
  const model::Fact& fact() const { return run.outcome.facts.at(by.fact.value()).fact; }
};

Refuted refuted(std::string_view expectation) {
  CAPTURE(expectation);
  Refuted all{plan_with(expectation), {}, {}};
  all.run = sim::run_with_causes(all.plan);
  REQUIRE(all.run.outcome.expectations.size() == 1);
  REQUIRE_FALSE(all.run.outcome.expectations[0].met);
  all.by = sim::refutation_of(all.plan, all.run, 0);
  return all;
}

}  // namespace

TEST_CASE("what was never to be told is refuted by the first step that told it") {
  const Refuted all = refuted(R"e({"never": "records_acknowledged", "node": "p1"})e");
  CHECK(all.by.kind == Kind::told);
  REQUIRE(all.by.step.is_event());
  CHECK(std::get<model::RecordsAcknowledged>(all.fact()).first_value == 0);
  CHECK(all.run.told_by[*all.by.fact] == all.by.step);
  CHECK(all.run.at(all.by.step) == all.by.at);
}

TEST_CASE("a state is refuted by the step since which it is so, be it an event or a fault") {
  const Refuted down = refuted(R"e({"at": "6s", "running(b2)": true})e");
  CHECK(down.by.kind == Kind::state_since);
  CHECK(down.by.step.is_fault());
  CHECK(down.by.at == sim::Time{5'000'000});
  CHECK(down.by.found == "false");

  const Refuted end = refuted(R"e({"at": "3s", "log_end_offset(t-0, b2)": 3})e");
  CHECK(end.by.kind == Kind::state_since);
  REQUIRE(end.by.step.is_event());
  const sim::CausalEvent& event = end.run.event(end.by.step.event());
  CHECK(event.at < sim::Time{3'000'000});
  CHECK(end.plan.config.name_of(event.node) == "b2");
  bool has_appended = false;
  for (std::size_t i = event.facts_begin; i < event.facts_end; ++i) {
    const auto* appended = std::get_if<model::RecordsAppended>(&end.run.outcome.facts[i].fact);
    has_appended |= appended != nullptr && std::to_string(appended->base_offset + appended->count) == end.by.found;
  }
  CHECK(has_appended);
}

TEST_CASE("what must always be so is refuted by the step that ended it, not by a later one") {
  const Refuted all = refuted(R"e({"between": ["4s", "20s"], "running(b2)": true, "always": true})e");
  CHECK(all.by.kind == Kind::state_since);
  CHECK(all.by.at == sim::Time{5'000'000});
  CHECK(all.by.found == "false");
}

TEST_CASE("a count is refuted by the record that made it what it is") {
  const Refuted low = refuted(R"e({"at": "4s", "acknowledged(p1)": 21})e");
  CHECK(low.by.kind == Kind::state_since);
  CHECK(low.by.found == "20");
  REQUIRE(low.by.step.is_event());
  CHECK(std::get<model::RecordsAcknowledged>(low.fact()).first_value == 19);
  const Refuted high = refuted(R"e({"at": "4s", "acknowledged(p1)": {"at_most": 7}})e");
  CHECK(high.by.kind == Kind::passed);
  CHECK(high.by.found == "20");
  CHECK(std::get<model::RecordsAcknowledged>(high.fact()).first_value == 7);
  const Refuted none = refuted(R"e({"at": "500ms", "acknowledged(p1)": 1})e");
  CHECK(none.by.kind == Kind::always_so);
  CHECK(none.by.found == "0");
  CHECK(none.by.step == sim::Cause());
  REQUIRE(none.by.later.is_event());
  CHECK(none.run.at(none.by.later) > sim::Time{1'000'000});
}

TEST_CASE("a state that came true too late is told with the step that made it so") {
  const Refuted all = refuted(R"e({"at": "500ms", "log_end_offset(t-0, b2)": 5})e");
  CHECK(all.by.found == "0");
  REQUIRE(all.by.later.is_event());
  const sim::CausalEvent& event = all.run.event(all.by.later.event());
  CHECK(event.at > sim::Time{1'400'000});
  CHECK(event.at < sim::Time{1'450'000});
  CHECK(refuted(R"e({"at": "500ms", "log_end_offset(t-0, b2)": 50})e").by.later == sim::Cause());
}

TEST_CASE("a fact at another time, or with other fields, is refuted by the nearest that was told") {
  const Refuted late =
      refuted(R"e({"fact": "records_acknowledged", "node": "p1", "first_value": 19, "before": "2s"})e");
  CHECK(late.by.kind == Kind::elsewhere);
  CHECK(std::get<model::RecordsAcknowledged>(late.fact()).first_value == 19);
  const Refuted other = refuted(R"e({"fact": "became_leader", "node": "b2", "partition": "t-0"})e");
  CHECK(other.by.kind == Kind::elsewhere);
  CHECK(other.run.outcome.facts.at(other.by.fact.value()).node != model::NodeId(2));
}

TEST_CASE("a fact that comes too often is refuted by the first beyond, one too seldom by the last") {
  const Refuted often = refuted(R"e({"fact": "records_acknowledged", "node": "p1", "times": 7})e");
  CHECK(often.by.kind == Kind::once_more);
  CHECK(std::get<model::RecordsAcknowledged>(often.fact()).first_value == 7);
  CHECK(often.by.found == "20");
  const Refuted seldom = refuted(R"e({"fact": "records_acknowledged", "node": "p1", "times": 40})e");
  CHECK(seldom.by.kind == Kind::too_seldom);
  CHECK(std::get<model::RecordsAcknowledged>(seldom.fact()).first_value == 19);
}

TEST_CASE("what never happened is refuted by no step") {
  const Refuted never = refuted(R"e({"fact": "record_lost"})e");
  CHECK(never.by.kind == Kind::never_told);
  CHECK(never.by.step == sim::Cause());
  CHECK_FALSE(never.by.fact.has_value());
  const Refuted constant = refuted(R"e({"at": "4s", "believes_controller(b2)": true})e");
  CHECK(constant.by.kind == Kind::always_so);
  CHECK(constant.by.found == "false");
}

}  // namespace refutation_test
