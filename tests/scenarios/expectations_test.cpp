#include <doctest/doctest.h>

#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

#include "model/rules/rules.h"
#include "scenarios/loader.h"
#include "sim/run/expect.h"
#include "sim/run/run.h"
#include "tests/support/sim/one_expectation.h"

namespace expectations_test {

namespace {

using sim::test::plan_with;

sim::ExpectationResult judged(std::string_view expectation) {
  CAPTURE(expectation);
  const sim::Outcome outcome = sim::run(plan_with(expectation), {});
  REQUIRE(outcome.expectations.size() == 1);
  CHECK(outcome.expectations[0].decided);
  CHECK(outcome.verdict == (outcome.expectations[0].met ? sim::Verdict::passed : sim::Verdict::not_met));
  return outcome.expectations[0];
}

// "met: 20" or "not met: 20": and what was found.
std::string verdict_of(std::string_view expectation) {
  const sim::ExpectationResult result = judged(expectation);
  return (result.met ? "met: " : "not met: ") + result.found;
}

// The leader of t-0 is cut off while it is written to, and dies: a broker that answers before its followers have a
// record loses some.
sim::Plan crash_plan(std::string_view rest, bool is_defective) {
  auto result = scenarios::load_scenario("crash.json", R"e({
    "cluster": {"topics": {"t": {"partitions": [[2, 3, 1]], "config": {"min.insync.replicas": 2}}}},
    "clients": [{"producer": "p1", "rate": "500/s", "start": "1s", "count": 4000}],
    "faults": [{"at": "4s", "cut": ["b2", ["b1", "b3"]], "for": "2s"}, {"at": "5s", "crash": "leader(t-0)"}],
    "until": "40s")e" + std::string(rest) + "}");
  REQUIRE_MESSAGE(result.ok(), scenarios::text_of(result.errors.front()));
  sim::Plan plan = std::move(*result.value);
  if (is_defective) model::find_defect("acknowledges-at-append")->plant(plan.rules);
  return plan;
}

}  // namespace

TEST_CASE("every word for a state is judged at its time, and says what it found") {
  CHECK(verdict_of(R"e({"at": "4s", "isr(t-0)": ["b2", "b1"]})e") == "met: b1 b2");
  CHECK(verdict_of(R"e({"at": "4s", "isr(t-0)": ["b1"]})e") == "not met: b1 b2");
  CHECK(verdict_of(R"e({"at": "4s", "leader(t-0)": "b1"})e") == "met: b1");
  CHECK(verdict_of(R"e({"at": "4s", "controller": null})e") == "not met: b1");
  CHECK(verdict_of(R"e({"at": "4s", "running(b2)": true})e") == "met: true");
  CHECK(verdict_of(R"e({"at": "6s", "running(b2)": true})e") == "not met: false");
  CHECK(verdict_of(R"e({"at": "4s", "registered(b2)": true})e") == "met: true");
  CHECK(verdict_of(R"e({"at": "4s", "registered(b2)": false})e") == "not met: true");
  CHECK(verdict_of(R"e({"at": "4s", "role(t-0, b1)": "leader"})e") == "met: leader");
  CHECK(verdict_of(R"e({"at": "4s", "role(t-0, b2)": "leader"})e") == "not met: follower");
  CHECK(verdict_of(R"e({"at": "6s", "role(t-0, b2)": "none"})e") == "met: none");
  CHECK(verdict_of(R"e({"at": "4s", "high_watermark(t-0, b1)": 20})e") == "met: 20");
  CHECK(verdict_of(R"e({"at": "4s", "high_watermark(t-0, b1)": 19})e") == "not met: 20");
  CHECK(verdict_of(R"e({"at": "6s", "high_watermark(t-0, b2)": {"at_least": 0}})e") == "not met: none");
  CHECK(verdict_of(R"e({"at": "6s", "log_end_offset(t-0, b2)": ">= 20"})e") == "met: 20");
  CHECK(verdict_of(R"e({"at": "4s", "acknowledged(p1)": 20})e") == "met: 20");
  CHECK(verdict_of(R"e({"at": "500ms", "acknowledged(p1)": {"at_least": 1}})e") == "not met: 0");
  CHECK(verdict_of(R"e({"at": "4s", "believes_controller(b1)": true})e") == "met: true");
  CHECK(verdict_of(R"e({"at": "4s", "believes_controller(b2)": true})e") == "not met: false");
}

TEST_CASE("what a consumer was given is counted, each consumer for itself") {
  auto result = scenarios::load_scenario("readers.json", R"e({
    "cluster": {"brokers": 1, "topics": {"t": {"partitions": [[1]]}}},
    "clients": [
      {"producer": "p1", "rate": "10/s", "start": "1s", "count": 20},
      {"consumer": "early", "props": {"auto.offset.reset": "earliest"}},
      {"consumer": "late", "start": "8s", "props": {"auto.offset.reset": "earliest"}}
    ],
    "until": "20s",
    "expect": [
      {"at": "7s", "consumed(early)": 20}, {"at": "7s", "consumed(late)": 0}, {"at": "19s", "consumed(late)": 20},
      {"at": "7s", "consumed(early)": 19}, {"before": "19s", "consumed(late)": {"at_most": 3}, "always": true}
    ]})e");
  REQUIRE_MESSAGE(result.ok(), scenarios::text_of(result.errors.front()));
  const sim::Outcome outcome = sim::run(*result.value, {});
  std::string verdicts;
  for (const sim::ExpectationResult& row : outcome.expectations)
    verdicts += row.met ? "+" + row.found : "-" + row.found;
  CHECK(verdicts.starts_with("+20+0+20-20-"));
}

TEST_CASE("who sleeps goes on believing that it is the controller") {
  const auto verdicts_in = [](const std::string& cluster, const std::string& rows) {
    auto result = scenarios::load_scenario("beliefs.json", "{\"cluster\": {" + cluster + R"e(
      "topics": {"t": {"partitions": [[1, 2, 3]]}}},
      "faults": [{"at": "10s", "pause": "controller", "for": "30s"}, {"at": "55s", "crash": "controller"}],
      "until": "60s", "expect": [)e" + rows + "]}");
    REQUIRE_MESSAGE(result.ok(), scenarios::text_of(result.errors.front()));
    std::string verdicts;
    for (const sim::ExpectationResult& row : sim::run(*result.value, {}).expectations) verdicts += row.met ? "+" : "-";
    return verdicts;
  };
  CHECK(verdicts_in("\"config\": {\"zookeeper.session.timeout.ms\": 6000},", R"e(
      {"at": "9s", "believes_controller(b1)": true}, {"at": "39s", "believes_controller(b1)": true},
      {"at": "39s", "controller": "b1"}, {"at": "50s", "believes_controller(b1)": true})e") == "++--");
  CHECK(verdicts_in("\"mode\": \"kraft\",", R"e(
      {"at": "9s", "believes_controller(c1)": true}, {"at": "39s", "believes_controller(c1)": true},
      {"at": "39s", "controller": "c1"}, {"at": "50s", "believes_controller(c1)": true})e") == "++--");
}

TEST_CASE("a number may have a bound on either side") {
  CHECK(verdict_of(R"e({"at": "4s", "acknowledged(p1)": {"at_least": 20}})e") == "met: 20");
  CHECK(verdict_of(R"e({"at": "4s", "acknowledged(p1)": {"at_least": 21}})e") == "not met: 20");
  CHECK(verdict_of(R"e({"at": "4s", "acknowledged(p1)": {"at_most": 20}})e") == "met: 20");
  CHECK(verdict_of(R"e({"at": "4s", "acknowledged(p1)": {"at_most": 19}})e") == "not met: 20");
  CHECK(verdict_of(R"e({"at": "4s", "log_end_offset(t-0, b2)": {"at_least": 19, "at_most": 21}})e") == "met: 20");
  CHECK(verdict_of(R"e({"at": "4s", "log_end_offset(t-0, b2)": {"at_least": 1, "at_most": 2}})e") == "not met: 20");
}

TEST_CASE("what holds at both ends of a window but not within it does not always hold") {
  const sim::ExpectationResult broken = judged(R"e({"between": ["4s", "20s"], "running(b2)": true, "always": true})e");
  CHECK_FALSE(broken.met);
  CHECK(broken.found == "false");
  CHECK(broken.at == sim::Time{5'000'000});
  CHECK(verdict_of(R"e({"between": ["1s", "4s"], "running(b2)": true, "always": true})e") == "met: true");
  CHECK(verdict_of(R"e({"between": ["1s", "4s"], "acknowledged(p1)": {"at_most": 20}, "always": true})e") == "met: 20");
  CHECK(verdict_of(R"e({"before": "4s", "acknowledged(p1)": {"at_most": 5}, "always": true})e") == "not met: 6");
  CHECK(verdict_of(R"e({"after": "4s", "acknowledged(p1)": 20, "always": true})e") == "met: 20");
}

TEST_CASE("what holds at neither end of a window may hold at some instant within it") {
  const sim::ExpectationResult down = judged(R"e({"between": ["4s", "20s"], "running(b2)": false})e");
  CHECK(down.met);
  CHECK(down.at == sim::Time{5'000'000});
  CHECK(verdict_of(R"e({"between": ["1s", "4s"], "acknowledged(p1)": 7})e") == "met: 7");
  CHECK(verdict_of(R"e({"between": ["1s", "4s"], "running(b2)": false})e") == "not met: true");
  CHECK(verdict_of(R"e({"after": "9s", "running(b1)": false})e") == "not met: true");
}

TEST_CASE("a window that the run does not see to its end is undecided, which is vacuous") {
  sim::Plan plan = plan_with(R"e({"between": ["4s", "29s"], "leader(t-0)": "b1", "always": true})e");
  plan.until = sim::Time{20'000'000};
  const sim::Outcome outcome = sim::run(plan, {});
  CHECK_FALSE(outcome.expectations[0].decided);
  CHECK(outcome.verdict == sim::Verdict::undecided);
  // What has been seen decides all the same.
  plan = plan_with(R"e({"between": ["4s", "29s"], "running(b2)": true, "always": true})e");
  plan.until = sim::Time{20'000'000};
  CHECK(sim::run(plan, {}).verdict == sim::Verdict::not_met);
}

TEST_CASE("looking at states leaves a run as it is") {
  const sim::Outcome watched = sim::run(
      plan_with(R"e({"between": ["1s", "29s"], "high_watermark(t-0, b1)": {"at_most": 20}, "always": true})e"), {});
  const sim::Outcome plain = sim::run(plan_with(R"e({"never": "record_lost"})e"), {});
  CHECK(watched.verdict == sim::Verdict::passed);
  CHECK(watched.fingerprint == plain.fingerprint);
  CHECK(watched.events == plain.events);
}

TEST_CASE("an invariant that is expected to be broken must be, and then is no failure") {
  constexpr std::string_view kExpected =
      R"(, "expect": [{"violates": "acked-record-not-lost", "after": "5s"}, {"violates": "acks-all-earned"}])";
  CHECK(sim::run(crash_plan("", true), {}).verdict == sim::Verdict::safety_violated);
  CHECK(sim::run(crash_plan("", false), {}).verdict == sim::Verdict::passed);
  const sim::Outcome broken = sim::run(crash_plan(kExpected, true), {});
  CHECK(broken.verdict == sim::Verdict::passed);
  REQUIRE(broken.expectations.size() == 2);
  CHECK(broken.expectations[0].met);
  CHECK(broken.expectations[1].met);
  CHECK(broken.expectations[0].found.starts_with("invariant_violated by "));
  CHECK(sim::run(crash_plan(kExpected, false), {}).verdict == sim::Verdict::not_met);
  // It was broken, but not then.
  constexpr std::string_view kEarly =
      R"(, "expect": [{"violates": "acked-record-not-lost", "before": "5s"}, {"violates": "acks-all-earned"}])";
  CHECK(sim::run(crash_plan(kEarly, true), {}).verdict == sim::Verdict::not_met);
  // One that is expected does not excuse another.
  constexpr std::string_view kOther = R"(, "expect": [{"violates": "isr-never-empty"}])";
  CHECK(sim::run(crash_plan(kOther, true), {}).verdict == sim::Verdict::safety_violated);
}

TEST_CASE("a run that does not put to the test what it names in exposes is vacuous") {
  CHECK(sim::run(crash_plan(R"(, "exposes": ["acked-record-not-lost", "clean-election"])", false), {}).verdict ==
        sim::Verdict::passed);
  const sim::Plan unexposed = crash_plan(R"(, "exposes": ["zombie-controller-writes-nothing"])", false);
  CHECK(unexposed.exposes.size() == 1);
  CHECK(sim::run(unexposed, {}).verdict == sim::Verdict::undecided);
}

TEST_CASE("what was found instead is the fact that agrees in most, its time included") {
  using model::ControllerElected;
  const model::NodeId b1{1}, b2{2};
  const auto found = [&](std::string_view expectation, std::initializer_list<std::pair<int, model::NodeId>> elected) {
    const sim::Plan plan = plan_with(expectation);
    sim::Expectations expectations(plan);
    for (const auto& [second, broker] : elected) {
      expectations.on_fact({second * std::int64_t{1'000'000}}, model::kZooKeeper, ControllerElected{1, broker, 1});
    }
    const std::string text = expectations.conclude({}).front().found;
    return text.substr(text.find(" at "), text.find(':') - text.find(" at "));
  };
  constexpr std::string_view kWanted = R"({"fact": "controller_elected", "broker": "b2", "between": ["14s", "20s"]})";
  CHECK(found(kWanted, {{-10, b1}, {16, b1}, {25, b1}}) == " at 16.000 s");
  CHECK(found(kWanted, {{-10, b1}, {16, b1}, {25, b2}}) == " at 16.000 s");
  CHECK(found(kWanted, {{-10, b1}, {25, b2}}) == " at 25.000 s");
  CHECK(found(kWanted, {{-10, b1}, {12, b1}, {28, b1}}) == " at 12.000 s");
}

}  // namespace expectations_test
