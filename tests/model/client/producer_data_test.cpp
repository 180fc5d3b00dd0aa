// Producers with keys, with a rate in bytes, and with a buffer that fills.
#include <cstdint>
#include <string>

#include <doctest/doctest.h>

#include "model/client/partitioner.h"
#include "tests/support/scenarios/plan_of_text.h"

namespace producer_data_test {

using namespace sim::test;

namespace {

// t-0 to t-11 have one replica each: b2 has t-9, b1 all others.
sim::Outcome run_with(const std::string& producer, const std::string& faults = "") {
  const sim::Plan plan = plan_of_text(R"({"cluster": {"brokers": 2, "topics": {"t": {"record_size": "1kB",
      "partitions": [[1], [1], [1], [1], [1], [1], [1], [1], [1], [2], [1], [1]]}}},
    "clients": [{"producer": "p1", "start": "1s", )" +
                                      producer + R"(}], "faults": [)" + faults + R"(], "until": "30s"})");
  sim::Outcome outcome = sim::run(plan, {.keep_facts = true, .keep_record_facts = true});
  CHECK(broken_in(outcome) == "");
  return outcome;
}
constexpr const char* kOffline = R"({"at": "0s", "crash": "b2"})";

std::int64_t appended_to(const sim::Outcome& outcome, std::size_t p) {
  std::int64_t count = 0;
  for (const sim::RecordedFact& told : outcome.facts) {
    const auto* appended = std::get_if<model::RecordsAppended>(&told.fact);
    if (appended != nullptr && model::index(appended->partition) == p) count += appended->count;
  }
  return count;
}

}  // namespace

// The numbers are those of BuiltInPartitioner.partitionForKey of Kafka 3.9.1.
TEST_CASE("a key has the partition that Kafka gives it") {
  const auto of = [](std::string_view key) { return model::partition_for_key(key, 99'991); };
  CHECK(of("") == 71'485);
  CHECK(of("a") == 55'093);
  CHECK(of("ab") == 83'883);
  CHECK(of("bob") == 47'895);
  CHECK(of("dave") == 87'246);
  CHECK(of("order-12345678") == 31'330);
  CHECK(of("Müller") == 46'317);
  CHECK(of("東京") == 67'762);
}

TEST_CASE("the writes of a key fail with its partition, and those of other keys do not") {
  const sim::Outcome outcome = run_with(R"("keys": ["alice", "bob", "carol"], "count": 30,
    "props": {"delivery.timeout.ms": 5000, "request.timeout.ms": 2000})",
                                        kOffline);
  CHECK(outcome.impact.producers[0].failed == 10);
  CHECK(appended_to(outcome, 6) == 10);
  CHECK(appended_to(outcome, 2) == 10);
}

TEST_CASE("a rate in bytes sends that much, and a count ends it within a burst") {
  const sim::Outcome outcome = run_with(R"("partition": "t-3", "rate": "2MB/s")");
  CHECK(appended_to(outcome, 3) == 29 * 2'000);
  const sim::Outcome counted = run_with(R"("keys": ["bob", "carol"], "rate": "2MB/s", "count": 250)");
  CHECK(appended_to(counted, 6) == 150);
  CHECK(appended_to(counted, 2) == 100);
}

TEST_CASE("bursts without a key spread over all partitions") {
  const sim::Outcome outcome = run_with(R"("rate": "2MB/s")");
  for (std::size_t p = 0; p < 12; ++p) CHECK(appended_to(outcome, p) > 2'500);
}

TEST_CASE("one offline partition fills buffer.memory, and then holds up every key") {
  const std::string producer =
      R"("keys": ["alice", "bob"], "rate": "10/s", "count": 100, "props": {"buffer.memory": 20000)";
  const sim::ProducerFigures held = run_with(producer + "}", kOffline).impact.producers[0];
  CHECK(held.acknowledged == 19);
  CHECK(held.open == 20);
  CHECK(held.blocked == 61);
  // The buffer is full from 4.9 s on, and send() gives up one record each time.
  CHECK(run_with(producer + R"(, "max.block.ms": 4000})", kOffline).impact.producers[0].failed == 6);
  // Records that expire make room, and so does a partition that returns.
  const std::string expires = R"(, "delivery.timeout.ms": 6000, "request.timeout.ms": 2000})";
  CHECK(run_with(producer + expires, kOffline).impact.producers[0].acknowledged == 50);
  CHECK(run_with(producer + "}", R"({"at": "0s", "pause": "b2", "for": "12s"})").impact.producers[0].acknowledged ==
        100);
}

TEST_CASE("no batch lingers while the application waits for room") {
  for (const std::string acks : {"0", "1"}) {
    const sim::Outcome outcome = run_with(R"("partition": 0, "count": 52, "acks": )" + acks + R"(,
      "props": {"buffer.memory": 5000, "linger.ms": 60000})");
    CHECK(appended_to(outcome, 0) == 50);
  }
}

}  // namespace producer_data_test
