// Eligible leader replicas (KIP-966) whose machine loses records: Kafka hears of it when the next process registers.
#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "model/invariants/invariant.h"
#include "model/rules/rules.h"
#include "scenarios/loader.h"
#include "sim/run/run.h"
#include "tests/support/sim/campaign.h"

namespace eligible_replicas_test {

namespace {

// The quorum is gone for a while, so that b2 is back, without its records, before anybody has missed it: its former
// process is elected, fenced and eligible until the new one registers.
constexpr std::string_view kScenario = R"e({
  "cluster": {
    "mode": "kraft", "version": "4.0", "controllers": ["b1", "b2", "b3"], "brokers": 4,
    "config": {
      "eligible.leader.replicas.version": 1, "broker.session.timeout.ms": 4000, "broker.heartbeat.interval.ms": 1000,
      "replica.lag.time.max.ms": 4000
    },
    "topics": {"t": {"partitions": [[1, 2, 3], [2, 3, 4]], "config": {"min.insync.replicas": 2}}}
  },
  "clients": [{"producer": "p1", "topic": "t", "acks": "all", "rate": "8/s", "start": "1s", "count": 240}],
  "faults": [
    {"at": "13758ms", "crash": "b4", "for": "9353ms"},
    {"at": "14908ms", "crash": "b1", "for": "12119ms"},
    {"at": "16513ms", "power_loss": "b2", "for": "911ms"}
  ],
  "until": "40s"
})e";

constexpr std::uint64_t kSeeds = 20;

sim::Plan plan_with(std::string_view defect) {
  auto loaded = scenarios::load_scenario("eligible.json", std::string(kScenario));
  REQUIRE_MESSAGE(loaded.ok(), scenarios::text_of(loaded.errors.front()));
  if (!defect.empty()) model::find_defect(defect)->plant(loaded.value->rules);
  return std::move(*loaded.value);
}

std::size_t row() {
  return static_cast<std::size_t>(model::id_of(*model::find_invariant("eligible-replicas-complete")));
}

// With more faults, drawn for each seed.
std::int64_t runs_that_break_it(std::string_view defect) {
  sim::CampaignOptions options;
  options.last = kSeeds;
  return sim::run_campaign({plan_with(defect)}, options).rows[row()].broken_runs;
}

}  // namespace

TEST_CASE("a replica that lost records may stay eligible until its next process registers") {
  sim::Plan plan = plan_with("");
  std::uint64_t exposed = 0;
  for (plan.seed = 1; plan.seed <= kSeeds; ++plan.seed) {
    CAPTURE(plan.seed);
    const sim::Outcome outcome = sim::run(plan, {});
    if (outcome.invariants[row()].exposures > 0) ++exposed;
    CHECK_FALSE(outcome.invariants[row()].broken);
  }
  CHECK(exposed >= kSeeds * 9 / 10);  // the situation depends on a race
}

TEST_CASE("a replica that lost records may not stay eligible once its next process has registered") {
  CHECK(runs_that_break_it("") == 0);
  CHECK(runs_that_break_it("elr-survives-unclean-shutdown") > 0);
}

}  // namespace eligible_replicas_test
