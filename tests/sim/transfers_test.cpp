// Copying takes the size over the bandwidth.
#include "sim/kernel/transfers.h"

#include <cstdint>
#include <string>

#include <doctest/doctest.h>

#include "tests/support/scenarios/plan_of_text.h"
#include "tests/support/sim/campaign.h"

namespace transfers_test {

using namespace sim::test;

namespace {

// Whole seconds that t-0 takes to get from b1 to `replicas`. It holds 200 MB.
std::int64_t seconds_to_move(const std::string& limits, const std::string& replicas, const std::string& clients = "") {
  const sim::Plan plan = plan_of_text(R"({"cluster": {)" + limits + R"(,
      "topics": {"t": {"partitions": [[1]], "holds": "200MB"}, "u": {"partitions": [[2]]}}},
    "clients": [)" + clients + R"(], "faults": [{"at": "0s", "reassign": "t-0", "to": )" +
                                      replicas + R"(}], "until": "70s"})");
  const sim::Outcome outcome = sim::run(plan, {.keep_facts = true});
  CHECK(broken_in(outcome) == "");
  CHECK(outcome.impact.ending.moving.empty());
  sim::Time last;
  for (const sim::RecordedFact& told : outcome.facts) {
    if (std::holds_alternative<model::PartitionStateChanged>(told.fact)) last = told.at;
  }
  return last.us / 1'000'000;
}

// A first fetch may come before its leader is ready, and is repeated a second later.
bool is_about(std::int64_t seconds, std::int64_t least) { return seconds == least || seconds == least + 1; }

}  // namespace

TEST_CASE("transfers that run at once share the rate evenly, and what one leaves the others get") {
  sim::SharedRate rate(1'000'000);
  const auto large = rate.begin(0, 1'000);
  CHECK(rate.left_us(0, large) == 1'000);
  const auto small = rate.begin(400, 100);
  CHECK(rate.left_us(400, small) == 200);
  CHECK(rate.left_us(400, large) == 700);
  CHECK(rate.left_us(1'099, large) == 1);
  CHECK(rate.left_us(1'100, large) == 0);
  // An idle time saves nothing up.
  const auto late = rate.begin(9'000, 50);
  CHECK(rate.left_us(9'000, late) == 50);
}

TEST_CASE("a new replica is copied as fast as the slowest card or disk allows") {
  CHECK(is_about(seconds_to_move(R"("network": "80Mbit/s")", "[1, 2]"), 20));
  CHECK(is_about(seconds_to_move(R"("network": {"brokers": "1Gbit/s", "b2": "5MB/s"})", "[1, 2]"), 40));
  CHECK(is_about(seconds_to_move(R"("network": "1Gbit/s", "disk": {"b1": "8MB/s"})", "[1, 2]"), 25));
  CHECK(is_about(seconds_to_move(R"("disk": {"b2": "20MB/s", "b3": "1MB/s"})", "[1, 2]"), 10));
}

TEST_CASE("a copy shares the network with other copies and with producers") {
  CHECK(is_about(seconds_to_move(R"("network": "10MB/s")", "[1, 2, 3]"), 40));
  const std::string producer = R"({"producer": "p1", "topic": "u", "rate": "2MB/s", "start": "0s"})";
  CHECK(is_about(seconds_to_move(R"("network": "10MB/s")", "[1, 2]", producer), 25));
}

TEST_CASE("random faults break no invariant while data takes time") {
  for (const std::string mode : {"kraft", "zookeeper"}) {
    const sim::Plan plan =
        plan_of_text(R"({"cluster": {"mode": ")" + mode + R"(", "brokers": 4, "network": "4MB/s", "disk": "6MB/s",
        "config": {"replica.lag.time.max.ms": 4000, "replica.fetch.response.max.bytes": 1500000},
        "topics": {"t": {"partitions": 3, "replicas": 3, "holds": "8MB", "record_size": "50kB"}}},
      "clients": [{"producer": "p1", "keys": 7, "rate": "300kB/s", "count": 200}, {"consumer": "r"}], "until": "75s"})");
    for (std::uint64_t seed = 1; seed <= 30; ++seed) {
      CAPTURE(mode);
      CAPTURE(seed);
      CHECK(broken_in(sim::run(sim::campaign_plan({plan}, seed, {}), {})) == "");
    }
  }
}

}  // namespace transfers_test
