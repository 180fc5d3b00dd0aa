#include "sim/why/wrong_step.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "model/invariants/invariant.h"
#include "model/invariants/sightings.h"
#include "model/rules/defect.h"
#include "reports/why/step_changes.h"
#include "reports/why/wrong_step_report.h"
#include "scenarios/loader.h"
#include "sim/search/draw.h"
#include "sim/why/turning_point.h"

namespace wrong_step_test {

namespace {

using sim::Lead;
using Names = std::vector<std::string>;

sim::Plan plan_of(const std::string& path, const scenarios::LoadOptions& options = {}) {
  auto loaded = scenarios::load_scenario_file(path, options);
  REQUIRE(loaded.ok());
  return loaded.value.value_or(sim::Plan{});
}

sim::Plan with_defect(sim::Plan plan, const std::string& defect) {
  sim::plant(*model::find_defect(defect), plan);
  plan.defects.push_back(defect);
  return plan;
}

sim::Plan library(const std::string& name, const scenarios::LoadOptions& options = {}) {
  return plan_of("scenarios/library/" + name + ".json", options);
}

// The random run in which the defect is known to break the invariant.
sim::Plan sighted(const std::string& defect, std::string_view invariant) {
  const auto all = model::sightings();
  const auto seen = std::ranges::find_if(
      all, [&](const model::Sighting& one) { return one.defect == defect && one.invariant == invariant; });
  REQUIRE(seen != all.end());
  const sim::Plan plan = plan_of("tests/random/" + std::string(seen->scenario) + ".json");
  return sim::with_drawn_faults(with_defect(plan, defect), seen->seed, {});
}

struct Violation {
  Violation(sim::Plan broken, std::string_view name)
      : plan(std::move(broken)),
        run(sim::run_with_causes(plan)),
        invariant(static_cast<std::size_t>(model::id_of(*model::find_invariant(name)))) {
    REQUIRE(run.outcome.invariants[invariant].broken);
  }

  sim::WrongStep step_in(const sim::Plan& known) const {
    const std::optional<sim::WrongStep> found = sim::wrong_step_of(known, run, invariant);
    REQUIRE(found.has_value());
    return found.value_or(sim::WrongStep{});
  }
  sim::WrongStep step() const { return step_in(plan); }
  // A developer's own mistake: the rules are wrong, and the plan does not say so.
  sim::WrongStep step_without_hint() const {
    sim::Plan silent = plan;
    silent.defects.clear();
    return step_in(silent);
  }

  sim::Plan plan;
  sim::CausalRun run;
  std::size_t invariant;
};

template <typename T>
const T& held(const std::optional<T>& value) {
  REQUIRE(value.has_value());
  return *value;  // NOLINT(bugprone-unchecked-optional-access): REQUIRE has checked it
}

template <typename Fact>
const Fact* fact_in(const sim::StepRecord& step) {
  for (const model::Fact& fact : step.facts) {
    if (const auto* found = std::get_if<Fact>(&fact)) return found;
  }
  return nullptr;
}

bool has_line(const std::vector<std::string>& lines, std::string_view start, std::string_view part) {
  return std::ranges::any_of(
      lines, [&](const std::string& line) { return line.starts_with(start) && line.find(part) != std::string::npos; });
}

}  // namespace

TEST_CASE("the turning point is found at every place, and of two the later one is found") {
  for (std::uint64_t point = 3; point < 40; ++point) {
    CHECK(sim::turning_point(3, 40, [&](std::uint64_t event) { return event > point; }) == point);
  }
  CHECK(sim::turning_point(0, 1000, [](std::uint64_t n) { return n > 990 || (n > 10 && n < 900); }) == 990);
}

TEST_CASE("a repair names the acknowledgement of a record that is lost, and not the first early acknowledgement") {
  const Violation violation(with_defect(library("acks-compared"), "acknowledges-at-append"), "acked-record-not-lost");
  const sim::WrongStep wrong = violation.step();
  CHECK(held(wrong.repaired).repair.defects == Names{"acknowledges-at-append"});
  CHECK(fact_in<model::AcksAllAnswered>(held(wrong.record)) != nullptr);
  CHECK(fact_in<model::AcksAllAnswered>(held(wrong.repaired).record) == nullptr);
  const auto& written = std::get<model::ProduceRequest>(held(held(wrong.record).input)).partitions.front();
  const auto is_that_record = [&](const sim::RecordedFact& told) {
    const auto& lost = std::get<model::RecordLost>(told.fact);
    return lost.partition == written.partition && lost.first_value == written.batch.first_value;
  };
  CHECK(std::ranges::any_of(violation.run.outcome.impact.losses, is_that_record));
}

TEST_CASE("without a repair, the trace starts at the earliest violation") {
  const Violation violation(with_defect(library("acks-compared"), "acknowledges-at-append"), "acked-record-not-lost");
  const sim::WrongStep wrong = violation.step_without_hint();
  CHECK_FALSE(wrong.repaired.has_value());
  CHECK(model::invariants()[held(wrong.traced).invariant].name == "acks-all-earned");
  const auto* answer = fact_in<model::AcksAllAnswered>(held(wrong.record));
  REQUIRE(answer != nullptr);
  CHECK(answer->high_watermark < answer->base_offset + answer->count);
}

// The two methods share no reasoning, so each one checks the other.
TEST_CASE("the trace follows each kind of value back to the step that a repair names") {
  struct Case {
    std::string defect, invariant;
    Lead lead;
  };
  const std::vector<Case> cases{
      {"takes-older-controller-epoch", "controller-requests-fenced", Lead::broke},
      {"late-fetches-accepted", "reads-without-gaps", Lead::broke},
      {"log-starts-anywhere", "snapshot-at-log-start", Lead::unreported},
      {"election-outside-isr", "acked-record-not-lost", Lead::wrote},
      {"fenced-broker-stays-in-isr", "inactive-brokers-lead-nothing", Lead::wrote},
      {"isr-admits-inactive", "inactive-brokers-lead-nothing", Lead::wrote},
      {"kraft-election-outside-isr", "acked-record-not-lost", Lead::elected},
      {"replica-end-never-falls", "believed-isr-complete", Lead::proposed},
      {"lost-isr-change-taken-back", "replication-quorum", Lead::overtook},
      {"min-isr-checked-after-append", "no-phantom", Lead::appended},
      {"consumers-see-uncommitted", "committed-reads", Lead::answered},
      {"truncates-by-epoch-end-only", "log-matching", Lead::truncated},
  };
  for (const Case& one : cases) {
    INFO(one.defect);
    const Violation violation(sighted(one.defect, one.invariant), one.invariant);
    const sim::WrongStep repaired = violation.step();
    const sim::WrongStep traced = violation.step_without_hint();
    CHECK(repaired.repaired.has_value());
    CHECK(traced.step.event() == repaired.step.event());
    CHECK(sim::name_of(held(traced.traced).lead) == sim::name_of(one.lead));
    CHECK((traced.step == sim::breaking_step(violation.run, violation.invariant)) == (one.lead == Lead::broke));
  }
}

TEST_CASE("a repair names a step of the consumer that loses its position") {
  const Violation violation(sighted("consumer-keeps-first-epoch", "positions-kept"), "positions-kept");
  const sim::CausalEvent& loss = violation.run.event(violation.run.outcome.invariants[violation.invariant].event);
  const sim::CausalEvent& wrong = violation.run.event(violation.step().step.event());
  CHECK(wrong.node == loss.node);
  CHECK(wrong.at < loss.at);
}

TEST_CASE("of two defects, the repair removes the one that causes the violation") {
  const sim::Plan plan = with_defect(with_defect(library("zombie-leader"), "duplicates-appended"), "commits-alone");
  CHECK(held(Violation(plan, "high-watermark-covered").step().repaired).repair.defects == Names{"commits-alone"});
}

TEST_CASE("an old release is repaired with the one change that it lacks") {
  scenarios::LoadOptions options;
  options.version = "1.1";
  const Violation violation(library("logs-part-and-meet", options), "log-matching");
  const sim::WrongStep wrong = violation.step();
  CHECK(held(wrong.repaired).repair.changes == Names{"KIP-279"});
  CHECK(std::holds_alternative<model::OffsetsForLeaderEpochRequest>(held(held(wrong.record).input)));
}

TEST_CASE("a change that is turned off is turned on again, also if the feature level is held back") {
  scenarios::LoadOptions options;
  options.without = {"KAFKA-15583"};
  for (const Names& settings : {Names{}, Names{"inter.broker.protocol.version=2.6"}}) {
    options.settings = settings;
    const sim::WrongStep wrong = Violation(library("min-insync-blocks", options), "high-watermark-min-isr").step();
    CHECK(held(wrong.repaired).repair.changes == Names{"KAFKA-15583"});
  }
}

TEST_CASE("a liveness violation has no wrong step") {
  const Violation violation(sighted("broker-failure-ignored", "partition-led"), "partition-led");
  CHECK_FALSE(sim::wrong_step_of(violation.plan, violation.run, violation.invariant).has_value());
}

TEST_CASE("a fault that breaks an invariant is shown as a fault") {
  const Violation violation(with_defect(library("all-isr-die-clean"), "election-outside-isr"), "clean-election");
  sim::WrongStep wrong;
  for (const sim::RecordedFault& fault : violation.run.outcome.faults) {
    if (fault.applied.at == sim::Time{45'000'000}) wrong.step = sim::Cause::fault(fault.applied.number);
  }
  wrong.invariant = violation.invariant;
  wrong.traced = {wrong.step, Lead::broke, violation.invariant};
  const std::string text = reports::text_of_wrong_step(violation.plan, violation.run, wrong, 200);
  CHECK(text.starts_with("The state went wrong at 45.000 s by a fault, "));
  CHECK(text.ends_with("\n  fault     start b3\nThis step broke clean-election.\n"));
}

TEST_CASE("the lines of a step show what it wrote, and what it writes without the defect") {
  const Violation violation(with_defect(library("zombie-controller"), "controller-epoch-skips"),
                            "controller-epoch-grows");
  const sim::WrongStep wrong = violation.step();
  const reports::StepChanges changes(violation.plan.config, {});
  const sim::StepRecord& step = held(wrong.record);
  CHECK(has_line(changes.effects_of(step), "sends ZkRequest to zk", "set /controller_epoch"));
  CHECK(has_line(changes.effects_of(step), "sets memory.zk", "next_xid"));
  CHECK(
      has_line(changes.alternatives_of(step, held(wrong.repaired).record), "sends ZkRequest", "epoch 1 instead of 2"));
  CHECK(changes.alternatives_of(step, step).empty());
}

}  // namespace wrong_step_test
