// Gaps of KRaft mode from which Kafka does not recover by itself. They break no invariant.
#include <cstdint>
#include <string>

#include <doctest/doctest.h>

#include "tests/support/scenarios/plan_of_text.h"
#include "tests/support/sim/campaign.h"

namespace stranded_test {

using namespace sim::test;

namespace {

sim::Ending ending_of(const std::string& version, std::uint64_t seed) {
  const std::string props = R"("start": "1s", "props": {"delivery.timeout.ms": 15000, "request.timeout.ms": 4000}})";
  const sim::Plan plan = plan_of_text(R"({"cluster": {"mode": "kraft", "version": ")" + version + R"(",
      "config": {"broker.session.timeout.ms": 4000, "broker.heartbeat.interval.ms": 1000,
        "metadata.log.max.record.bytes.between.snapshots": 2000, "metadata.max.retention.bytes": 5000,
        "replica.lag.time.max.ms": 4000, "replica.socket.timeout.ms": 5000, "request.timeout.ms": 5000,
        "leader.imbalance.check.interval.seconds": 10, "controller.socket.timeout.ms": 5000,
        "metadata.max.idle.interval.ms": 2000},
      "topics": {"t": {"partitions": [[1, 2, 3]], "config": {"min.insync.replicas": 2}},
                 "u": {"partitions": [[2, 1]]}}},
    "clients": [{"producer": "p1", "topic": "t", "acks": "all", "rate": "4/s", "count": 120, )" +
                                      props + R"(,
      {"producer": "p2", "topic": "u", "acks": "all", "rate": "2/s", "count": 60, )" +
                                      props + R"(,
      {"producer": "p3", "topic": "u", "acks": 1, "rate": "1/s", "count": 30, )" +
                                      props + R"(], "until": "75s"})");
  const sim::Outcome outcome = sim::run(sim::campaign_plan({plan}, seed, {}), {.keep_figures = true});
  CHECK(broken_in(outcome) == "");
  return outcome.impact.ending;
}

}  // namespace

TEST_CASE("a broker with the epoch of a dead candidate stays out of its ISRs, unless there is pre-vote") {
  CHECK_FALSE(ending_of("3.7", 5'000'587).under_replicated.empty());
  CHECK(ending_of("4.0", 5'000'587).under_replicated.empty());
}

TEST_CASE("a late copy of its registration shuts a broker out before Kafka 3.9") {
  CHECK_FALSE(ending_of("3.7", 5'009'961).under_replicated.empty());
  CHECK(ending_of("3.9", 5'009'961).under_replicated.empty());
}

TEST_CASE("a reassignment that removes a replica which is still being added never ends") {
  CHECK(ending_of("4.4", 5'004'909).moving.size() == 1);
}

TEST_CASE("an eligible replica that is elected while it has no power loses its records by design") {
  CHECK(ending_of("4.4", 5'056'645).leaderless.empty());
}

TEST_CASE("the last member of an ISR does not lead from a new disk") {
  const sim::Plan plan = plan_of_text(R"({"cluster": {"mode": "kraft",
      "config": {"auto.leader.rebalance.enable": false}, "topics": {"t": {"partitions": [[2, 3]]}}},
    "faults": [{"at": "10s", "crash": "b3"}, {"at": "25s", "wipe": "b2", "for": "20s"}], "until": "500s"})");
  const sim::Outcome outcome = sim::run(plan, {.keep_figures = true});
  CHECK(broken_in(outcome) == "");
  CHECK(outcome.impact.ending.leaderless.size() == 1);
}

}  // namespace stranded_test
