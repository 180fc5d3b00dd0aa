#include "reports/run/verdict.h"
#include "model/rules/gaps.h"
#include "reports/run/gaps.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <string_view>

#include "reports/run/check_words.h"
#include "reports/run/invariants.h"
#include "reports/run/text_run.h"
#include "reports/test/test_report.h"
#include "reports/text/words.h"
#include "scenarios/loader.h"
#include "sim/run/run.h"
#include "sim/verdict/exit_code.h"
#include "tests/support/sim/seeds.h"

namespace verdict_test {

namespace {

// b1 leads and is cut off from its followers before it dies: what it alone had is lost, unless acks=all.
sim::Plan cut_and_crash(std::string_view acks, std::string_view rest = "") {
  auto result = scenarios::load_scenario("loss.json", R"e({
    "cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}}},
    "clients": [{"producer": "p1", "acks": )e" + std::string(acks) +
                                                          R"e(, "rate": "100/s", "start": "1s", "count": 1500}],
    "faults": [{"at": "10s", "cut": ["b1", ["b2", "b3"]], "for": "30s"}, {"at": "12s", "crash": "b1", "for": "30s"}],
    "until": "60s")e" + std::string(rest) + "}");
  REQUIRE_MESSAGE(result.ok(), scenarios::text_of(result.errors.front()));
  return std::move(*result.value);
}

sim::Outcome told(const sim::Plan& plan) {
  sim::RunOptions options;
  options.keep_facts = options.keep_record_facts = true;
  return sim::run(plan, options);
}

std::string text_of(const sim::Plan& plan) {
  reports::TextOptions options;
  options.why_lost = "fencepost why loss.json record_lost";
  return reports::text_of_run(plan, told(plan), options);
}

// Loses one acks=all record, because b1 never hears of the epoch in which b3 led.
sim::Plan skipped_epoch() {
  auto result = scenarios::load_scenario_file("tests/random/gaps/skipped-epoch.json");
  REQUIRE(result.ok());
  return std::move(*result.value);
}

bool has(const std::string& text, std::string_view words) {
  CAPTURE(text);
  CAPTURE(words);
  return text.find(words) != std::string::npos;
}

const sim::InvariantResult& result_of(const sim::Outcome& outcome, std::string_view name) {
  return outcome.invariants[static_cast<std::size_t>(model::id_of(*model::find_invariant(name)))];
}

}  // namespace

TEST_CASE("a run that expects nothing and loses acknowledged records says so instead of PASS") {
  const std::string text = text_of(cut_and_crash("1"));
  CHECK_FALSE(has(text, "PASS"));
  CHECK(has(text, "\nLOST  200 acknowledged records, because of these settings · "));
  CHECK(has(text, "\nBROKEN     200 acknowledged records were lost; to allow that, expect 'records_lost <= 200'\n"));
  CHECK(has(text, "\nlost by design: 200 records of p1: acks=1"));
  CHECK(has(text, "\nwhy: fencepost why loss.json record_lost\n"));
  CHECK(has(text, "\np1: 1,500 records sent, all acknowledged after "));
  CHECK(has(text, ", 200 of them"));
}

TEST_CASE("a run that loses acknowledged records never reads PASS alone") {
  CHECK(has(text_of(cut_and_crash(R"("all")")), "\nPASS  no limit was set · the invariants"));
  const std::string expected = text_of(cut_and_crash("1", R"(, "expect": [{"fact": "record_lost"}])"));
  CHECK(has(expected, "\nPASS WITH LOSS  200 acknowledged records, as the scenario expects · 1 of 1 expectation ·"));
  CHECK(has(expected, "\nlost by design: 200 records of p1"));
  // An expectation about something else says nothing of losses.
  const std::string other = text_of(cut_and_crash("1", R"e(, "expect": [{"at": "5s", "leader(t-0)": "b1"}])e"));
  CHECK(has(other, "\nLOST  200 acknowledged records, because of these settings · 1 of 1 expectation ·"));
}

TEST_CASE("an expectation that nothing is ever lost fails a run that loses, whatever the settings allow") {
  const sim::Plan plan = cut_and_crash("1", R"(, "expect": [{"never": "record_lost"}])");
  const sim::Outcome outcome = told(plan);
  CHECK(outcome.verdict == sim::Verdict::not_met);
  CHECK(sim::exit_code(outcome.verdict) == 11);
  CHECK(told(cut_and_crash(R"("all")", R"(, "expect": [{"never": "record_lost"}])")).verdict == sim::Verdict::passed);
}

TEST_CASE("a producer that waits for no answer looks no safer than one that does") {
  const std::string text = text_of(cut_and_crash("0"));
  CHECK(has(text, "\np1: 1,500 records sent with acks=0, which waits for no answer, 1,296 in the log, 204 lost\n"));
}

TEST_CASE("how many seeds lost acknowledged records, and which of them most") {
  const sim::Plan plan = cut_and_crash("1");
  sim::Outcome losing = told(plan), other = losing;
  losing.seed = 7;
  other.impact.losses.clear();
  other.verdict = sim::Verdict::passed;
  other.seed = 8;
  const sim::Summary tally = tests::summary_of_all(plan, {losing, other});
  CHECK(reports::text_of_tally(tally) ==
        "2 seeds: 1 passed, 1 not met; 1 lost acknowledged records by design, at most 200 (seed 7); "
        "the faults did not move; no limit was set\n");
}

TEST_CASE("the gap, not the reason, says whether a loss is by design") {
  model::RecordLost lost;
  CHECK_FALSE(model::is_kafka_bug(lost));
  lost.reason = model::LossReason::power_loss;
  lost.gap = model::GapId::power_loss;
  CHECK_FALSE(model::is_kafka_bug(lost));
  lost.gap = model::GapId::admitted_after_loss;
  CHECK(model::is_kafka_bug(lost));
}

TEST_CASE("an invariant that a gap has suspended is not checked, and is never counted as held") {
  const sim::Plan plan = skipped_epoch();
  const sim::Outcome outcome = told(plan);
  const auto row = static_cast<std::size_t>(model::id_of(*model::find_invariant("acked-record-not-lost")));
  CHECK_FALSE(outcome.invariants[row].broken);
  CHECK_FALSE(sim::is_checked(outcome, row));
  CHECK(sim::is_checked(outcome, static_cast<std::size_t>(model::id_of(*model::find_invariant("clean-election")))));
  const std::string text = text_of(plan);
  CHECK_FALSE(has(text, "invariants held\n"));
  CHECK_FALSE(has(text, "invariants held ·"));
  CHECK(has(reports::text_of_run(plan, outcome, {.path = "", .repeat = "", .columns = 1'000}),
            "invariants that apply held"));
  const std::string detail = reports::gaps_in_detail(plan, outcome);
  CHECK(has(detail, "gap-skipped-epoch (a Kafka bug) was open for t-0 "));
  CHECK(has(detail, "acked-record-not-lost"));
}

TEST_CASE("a loss to a Kafka bug is never called by design") {
  sim::Plan plan = skipped_epoch();
  CHECK(has(text_of(plan), "\nPASS WITH LOSS  1 acknowledged record lost to a Kafka bug, as the scenario expects ·"));
  plan.expectations.clear();
  const std::string text = text_of(plan);
  CHECK(has(text, "\nLOST  1 acknowledged record lost to a Kafka bug ·"));
  CHECK(has(text, "invariants that apply held"));
  CHECK(has(text, " lacks 1 acknowledged record of p1: lost to a Kafka bug, the leader"));
  CHECK(has(text, "\nlost to a Kafka bug: 1 record of p1: the leader skipped an epoch and trusted stale follower"));
  CHECK_FALSE(has(text, "by design"));

  reports::TestedScenario scenario{"loss.json"};
  reports::add_summary(scenario, plan, sim::summary_of(plan, told(plan)), {});
  CHECK(has(reports::figures_of(scenario), " · 1 acknowledged record lost to a Kafka bug"));
  CHECK_FALSE(has(reports::figures_of(scenario), "by design"));
}

TEST_CASE("a larger loss by design does not hide a loss to a Kafka bug") {
  const sim::Plan plan = cut_and_crash("1");
  sim::Outcome by_design = told(plan);
  by_design.seed = 7;
  sim::Outcome to_bug = by_design, both = by_design;
  to_bug.seed = 8;
  to_bug.impact.losses.resize(1);
  auto& lost = std::get<model::RecordLost>(to_bug.impact.losses.front().fact);
  lost.reason = model::LossReason::skipped_leader_epoch;
  lost.gap = model::GapId::skipped_epoch;
  lost.count = 2;
  both.impact.losses.push_back(to_bug.impact.losses.front());

  CHECK(reports::findings_of(both).front() == "202 acknowledged records, 2 of them lost to a Kafka bug");
  CHECK(reports::losses_text(plan, both).starts_with("lost to a Kafka bug: 2 records of p1: "));
  CHECK(has(reports::losses_text(plan, both), "; lost by design: 200 records of p1: acks=1"));

  const sim::Summary tally = tests::summary_of_all(plan, {by_design, to_bug});
  reports::TestedScenario scenario{"loss.json"};
  reports::add_summary(scenario, plan, tally, {});
  CHECK(reports::text_of_tally(tally) ==
        "2 seeds: 0 passed, 2 not met; 1 lost acknowledged records to a Kafka bug, at most 2 (seed 8); 1 lost "
        "acknowledged "
        "records by design, at most 200 (seed 7); the faults did not move; no limit was set\n");
  CHECK(reports::worst_loss_of(tally).moment.seed == 8);
  CHECK(has(reports::figures_of(scenario),
            " · 2 acknowledged records lost to a Kafka bug, 200 acknowledged records lost by design"));
}

TEST_CASE("liveness invariants that the run ends too early for are counted, and the named \"until\" judges them") {
  sim::Plan plan = cut_and_crash("1");
  const std::string early = reports::unjudged_text(plan, told(plan));
  CHECK(early.starts_with("not checked: "));
  const std::size_t until = early.find("\"until\": \"");
  REQUIRE(until != std::string::npos);
  plan.until = sim::Time{std::stoll(early.substr(until + 10)) * 1'000'000};
  const sim::Outcome later = told(plan);
  CHECK(reports::unjudged_text(plan, later) == "");
  CHECK(result_of(later, "isr-recovers").exposures == 1);
  plan.until = plan.until - model::seconds(1);
  CHECK(reports::unjudged_text(plan, told(plan)).starts_with("not checked: 1 liveness invariant"));
}

TEST_CASE("a promise of liveness that a scenario wants judged says how much time it lacks") {
  const sim::Plan plan = cut_and_crash("1", R"(, "exposes": ["isr-recovers"])");
  const std::vector<std::string> complaints = reports::complaints_of(plan, told(plan), "loss.json");
  REQUIRE(complaints.size() == 1);
  CHECK(has(complaints.front(), "isr-recovers was never exercised; needed: "));
  CHECK(has(complaints.front(), "more than 18 s without a fault; \"until\": \""));
}

TEST_CASE("a run has no use for the promises of the other mode") {
  for (const std::string_view mode : {"zookeeper", "kraft"}) {
    CAPTURE(mode);
    auto result = scenarios::load_scenario("mode.json", R"({"cluster": {"mode": ")" + std::string(mode) + R"(",
      "topics": {"t": {"partitions": [[1, 2, 3]]}}}, "faults": [{"at": "2s", "crash": "b1", "for": "5s"}],
      "until": "90s"})");
    REQUIRE(result.ok());
    const sim::Outcome outcome = told(*result.value);
    std::int64_t own = 0;
    for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
      const model::Invariant& row = model::invariants()[i];
      CAPTURE(row.name);
      if (model::applies_to(row, result.value->config)) {
        ++own;
      } else {
        CHECK(outcome.invariants[i].exposures == 0);
      }
    }
    CHECK(own < static_cast<std::int64_t>(model::invariants().size()));
    // Whatever is counted is exposed or not.
    const std::string text = reports::invariants_text(*result.value, outcome);
    const std::int64_t exposed = std::stoll(text), rest = std::stoll(text.substr(text.find('(') + 1));
    CHECK(exposed + rest == own);
    CHECK((result_of(outcome, "quorum-led").exposures == 1) == (mode == "kraft"));
    CHECK((result_of(outcome, "notifications-drain").exposures == 1) == (mode == "zookeeper"));
  }
}

TEST_CASE("a known gap of an old version is one line, and the verdict does not hang on it") {
  auto result = scenarios::load_scenario("gap.json", R"({
    "cluster": {"version": "2.6", "topics": {"t": {"partitions": [[1, 2, 3]], "config": {"min.insync.replicas": 2}}}},
    "clients": [{"producer": "p1", "acks": 1, "rate": "10/s", "start": "1s", "count": 600}],
    "faults": [{"at": "10s", "crash": ["b2", "b3"], "for": "40s"}],
    "until": "60s"})");
  REQUIRE(result.ok());
  const sim::Outcome outcome = told(*result.value);
  CHECK(outcome.verdict == sim::Verdict::passed);
  const sim::InvariantResult& gap = result_of(outcome, "high-watermark-min-isr");
  REQUIRE(gap.broken);
  CHECK_FALSE(gap.promised);
  const std::vector<std::string> proofs = reports::proofs_of(*result.value, outcome, {});
  REQUIRE(proofs.size() == 1);
  CHECK(proofs.front().starts_with("Kafka 2.6 lacks the fix KAFKA-15583, so high-watermark-min-isr does not hold: "));
  CHECK(has(proofs.front(), "(first of t-0 at "));
  CHECK(std::count(proofs.front().begin(), proofs.front().end(), '\n') == 1);
  CHECK(reports::invariants_text(*result.value, outcome).find(", all held but 1 known gap (") != std::string::npos);
}

}  // namespace verdict_test
