// Each row of the table of gaps is proven by two scenarios. The one in tests/random/gaps opens the gap and shows its
// harm. The one in tests/random/nearby causes such harm with a planted defect, which the gap must not hide.
#include "model/rules/gaps.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>

#include "model/rules/changes.h"
#include "model/rules/rules.h"
#include "scenarios/loader.h"
#include "sim/run/run.h"
#include "tests/support/scenarios/plan_of_text.h"
#include "tests/support/sim/campaign.h"

namespace gaps_test {

namespace {

sim::Plan plan_of(const std::string& path) {
  const auto loaded = scenarios::load_scenario_file(path);
  REQUIRE_MESSAGE(loaded.ok(), path);
  return *loaded.value;
}

sim::Plan plan_in(const std::string& folder, const model::Gap& gap) {
  return plan_of("tests/random/" + folder + "/" + std::string(gap.name.substr(gap.name.find('-') + 1)) + ".json");
}

bool has_suspended(const sim::Outcome& outcome, const model::Gap& gap) {
  return model::has_any(outcome.gaps,
                        [&](const model::OpenGap& open) { return open.what.gap == gap.id && open.suspended != 0; });
}

}  // namespace

TEST_CASE("every gap names its evidence and existing invariants, and loses records only with a reason") {
  for (const model::Gap& gap : model::gaps()) {
    CAPTURE(gap.name);
    CHECK(model::find_gap(gap.name) == &gap);
    CHECK_FALSE(gap.evidence.empty());
    REQUIRE_FALSE(model::invariants_relying_on(gap.damages).empty());
    CHECK((std::ranges::count(model::invariants_relying_on(gap.damages), "acked-record-not-lost") == 1) ==
          (gap.reason != model::LossReason::none));
  }
}

TEST_CASE("each property connects a gap with an invariant, and a standstill never excuses a breach of safety") {
  for (std::size_t i = 0; i < model::kPropertyWords.size(); ++i) {
    CAPTURE(model::kPropertyWords[i]);
    const auto property = static_cast<model::Property>(i);
    CHECK(model::has_any(model::gaps(), [&](const model::Gap& gap) { return gap.damages.overlaps({property}); }));
    CHECK_FALSE(model::invariants_relying_on({property}).empty());
    for (const std::string_view name : model::invariants_relying_on({property}))
      CHECK((property < model::Property::controller ||
             model::find_invariant(name)->kind == model::InvariantKind::liveness));
  }
}

TEST_CASE("the invariants of elections and fencing are absolute, and nothing excuses them") {
  const std::set<std::string_view> promised{"controller-epoch-grows",
                                            "one-controller-per-epoch",
                                            "zombie-controller-writes-nothing",
                                            "controller-requests-fenced",
                                            "older-incarnations-fenced",
                                            "ephemerals-end-with-session",
                                            "one-leader-per-epoch",
                                            "stored-epochs-grow",
                                            "leader-epochs-fenced",
                                            "controller-leads-quorum",
                                            "metadata-is-the-log",
                                            "renouncing-reverts",
                                            "broker-epochs-grow",
                                            "eligible-replicas-consistent",
                                            "one-quorum-leader-per-epoch",
                                            "one-vote-per-epoch",
                                            "vote-on-disk",
                                            "quorum-epoch-grows",
                                            "quorum-leader-complete",
                                            "metadata-log-matching",
                                            "quorum-leader-only-appends",
                                            "committed-metadata-not-cut",
                                            "metadata-high-watermark-grows",
                                            "metadata-high-watermark-supported",
                                            "metadata-high-watermark-own-epoch",
                                            "committed-metadata-stays",
                                            "snapshot-at-log-start",
                                            "vote-needs-current-log",
                                            "healthy-leader-stays",
                                            "voters-match-disk"};
  for (const std::string_view name : promised) REQUIRE(model::find_invariant(name) != nullptr);
  for (const model::Invariant& row : model::invariants()) {
    CAPTURE(row.name);
    CHECK(row.is_absolute == promised.contains(row.name));
    CHECK((!row.is_absolute || row.relies_on.is_empty()));
  }
  // Only these changes have brought such a promise, with Kafka 2.1 and 2.2.
  std::set<std::string> late;
  for (const model::Change& change : model::changes()) {
    if (promised.contains(change.guarantees))
      late.insert(std::string(change.id) + " " + std::string(change.guarantees));
  }
  CHECK(late == std::set<std::string>{"KAFKA-6082 zombie-controller-writes-nothing",
                                      "KIP-380 older-incarnations-fenced",
                                      "KIP-380-requests older-incarnations-fenced"});
}

TEST_CASE("the gaps of an election lose records, and their ranks differ") {
  std::set<int> ranks;
  for (const model::Gap& gap : model::gaps()) {
    if (!gap.election_rank) continue;
    CAPTURE(gap.name);
    CHECK(gap.reason != model::LossReason::none);
    CHECK(ranks.insert(*gap.election_rank).second);
  }
  CHECK_FALSE(ranks.empty());
}

TEST_CASE("each gap's scenario opens the gap and shows its harm") {
  for (const model::Gap& gap : model::gaps()) {
    CAPTURE(gap.name);
    const sim::Plan plan = plan_in("gaps", gap);
    const sim::Outcome outcome = sim::run(plan, {});
    CHECK(plan.defects.empty());
    CHECK(has_suspended(outcome, gap));
    CHECK(outcome.verdict == sim::Verdict::passed);
  }
}

TEST_CASE("a gap's repair removes the harm") {
  for (const model::Gap& gap : model::gaps()) {
    if (gap.repair == nullptr) continue;
    CAPTURE(gap.name);
    sim::Plan plan = plan_in("gaps", gap);
    sim::plant({"", model::Modes::both, "", gap.repair}, plan);
    const sim::Outcome outcome = sim::run(plan, {});
    CHECK_FALSE(has_suspended(outcome, gap));
    CHECK(sim::test::broken_in(outcome) == "");
  }
}

TEST_CASE("in a release that has the gap, the nearby defect still breaks an invariant that the gap can suspend") {
  for (const model::Gap& gap : model::gaps()) {
    CAPTURE(gap.name);
    const sim::Plan plan = plan_in("nearby", gap);
    REQUIRE(plan.defects.size() == 1);
    CHECK(plan.defects.front() == gap.nearby_defect);
    CHECK(model::applies_in(gap.modes, plan.config.is_kraft()));
    CHECK(model::has_gap(plan.rules, gap.id));
    const sim::Outcome outcome = sim::run(plan, {});
    CHECK(model::has_any(model::invariants_relying_on(gap.damages), [&](std::string_view name) {
      const sim::InvariantResult& result =
          outcome.invariants[static_cast<std::size_t>(model::id_of(*model::find_invariant(name)))];
      return result.broken && result.promised;
    }));
  }
}

TEST_CASE("a defect that undoes one of Kafka's fixes does not bring back the fixed gap") {
  model::Rules rules = model::find_profile("4.4")->rules;
  model::find_defect("restarted-broker-stays-in-isr")->plant(rules);
  CHECK_FALSE(model::has_gap(rules, model::GapId::restart_keeps_leadership));
  CHECK(model::has_gap(model::find_profile("3.9")->rules, model::GapId::restart_keeps_leadership));
}

// A gap that opens too easily or never closes would hide defects without failing any other test.
TEST_CASE("in random runs few Kafka bugs suspend an invariant, and nearly all gaps close" *
          doctest::test_suite("long")) {
  const std::vector<sim::Plan> plans{plan_of("tests/random/neutral.json"), plan_of("tests/random/kraft.json"),
                                     plan_of("tests/random/reassign.json"), plan_of("tests/random/readers.json")};
  constexpr std::int64_t kRuns = 400;
  std::int64_t with_bug = 0;
  std::int64_t with_open_gap = 0;
  for (std::uint64_t seed = 1; seed <= kRuns; ++seed) {
    const sim::Outcome outcome = sim::run(sim::campaign_plan(plans, seed, {}), {});
    const auto is_harmful_bug = [](const model::OpenGap& gap) {
      return gap.suspended != 0 && model::row_of(gap.what.gap).kind == model::GapKind::kafka_bug;
    };
    if (model::has_any(outcome.gaps, is_harmful_bug)) ++with_bug;
    // A standstill is open at the end only if its precondition holds then. It counts if it has suspended an invariant.
    const auto is_left_open = [](const model::OpenGap& gap) {
      return !gap.until && (!gap.last_seen || gap.suspended != 0);
    };
    if (model::has_any(outcome.gaps, is_left_open)) ++with_open_gap;
  }
  CHECK(with_bug <= kRuns * 15 / 100);
  CHECK(with_open_gap <= kRuns / 20);
}

}  // namespace gaps_test
