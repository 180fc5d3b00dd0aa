#include "sim/run/ledger/ledger.h"

#include <doctest/doctest.h>

#include <set>

#include "sim/kernel/dice.h"
#include "sim/run/ledger/observed_history.h"
#include "tests/support/sim/cluster_fixture.h"

namespace ledger_test {

using namespace sim::test;
using namespace model;

namespace {

constexpr NodeId kReader{5};

sim::Plan plan_with_reader() {
  sim::Plan plan = three_brokers();
  add_topic(plan, "t", {{kB1, kB2}});
  add_producer(plan, Acks::all, at_s(0), milliseconds(100), 100);
  plan.config.consumers.emplace_back().name = "r";
  plan.until = at_s(60);
  return plan;
}

// p1 has sent ten records a second to t-0 from second 0 on, and r reads them. The test writes the history.
struct Teller {
  sim::Plan plan = plan_with_reader();
  History history = make_history(plan.config);
  Log& log = history.partitions.front().committed;
  sim::ObservedHistory records{history};
  sim::Ledger ledger{plan, records, nullptr};

  explicit Teller(std::int32_t sent, Acks acks = Acks::all) {
    ledger.on_report(at_s(0), kP1, WritesBegin{{}, acks});
    ledger.on_report(at_s(0), kReader, ReadsBegin{});
    for (std::int64_t i = 0; i < sent; ++i) {
      ledger.on_report(at_ms(100 * i), kP1, RecordsDue{1, {}, i + 1 == sent});
      ledger.on_report(at_ms(100 * i), kP1, RecordsSent{kT0});
    }
  }
  void commit(std::int32_t first, std::int32_t count) {
    append(log, Batch{log.end(), count, static_cast<LeaderEpoch>(history.cuts.size()), first, -1, -1, kP1});
    history.partitions.front().committed_values.front() = first + count;
    ledger.on_fact(at_s(6), kB1, HighWatermarkMoved{kT0, 0, log.end(), true});
  }
  void cut(Offset end) {
    history.cuts.push_back({kT0, end, {log.batches.begin(), log.batches.end()}});
    history.partitions.front().gaps.push_back(0);
    truncate(log, end);
  }
  void begin(Offset to, ResetReason reason = ResetReason::no_position) {
    ledger.on_fact(at_s(0), kReader, PositionReset{kT0, kUnknownOffset, to, reason});
  }
  void read(Offset base, std::int32_t count, std::int64_t ms = 10'000) {
    const Batch& batch = log.batches[first_batch_at(log, base)];
    const auto value = static_cast<std::int32_t>(batch.first_value + base - batch.base_offset);
    ledger.on_fact(at_ms(ms), kReader, RecordsConsumed{kT0, kB1, base, count, batch.epoch, kP1, value});
  }
  sim::Impact conclude() {
    sim::Impact impact;
    ledger.on_last_log(kT0, sim::batches_of(log), true);
    ledger.conclude(plan.until, impact);
    return impact;
  }
  sim::ConsumerFigures reader() {
    const sim::Impact impact = conclude();
    CHECK(impact.imbalances.empty());
    return impact.consumers.front();
  }
};

}  // namespace

TEST_CASE("ranges hold the same numbers as a plain set") {
  sim::Dice dice(1);
  sim::Ranges ranges;
  std::set<std::int64_t> plain;
  for (int round = 0; round < 2'000; ++round) {
    const std::int64_t first = dice.range(0, 60);
    const std::int64_t end = first + dice.range(0, 9);
    REQUIRE(ranges.count(first, end) == std::distance(plain.lower_bound(first), plain.lower_bound(end)));
    if (dice.below(2) == 0) {
      ranges.add(first, end);
      for (std::int64_t i = first; i < end; ++i) plain.insert(i);
    } else {
      ranges.remove(first, end);
      plain.erase(plain.lower_bound(first), plain.lower_bound(end));
    }
  }
}

TEST_CASE("nobody is behind with records that an unclean election took away, and all that was read was there to read") {
  Teller told(23);
  told.begin(0);
  told.commit(0, 5);
  told.commit(5, 15);
  told.read(0, 20);
  told.cut(5);
  told.ledger.on_fact(at_s(5), kB1, HighWatermarkMoved{kT0, 20, 30, true});  // the old leader does not know
  told.begin(5, ResetReason::truncated);
  told.commit(20, 3);
  told.read(5, 3);
  const sim::ConsumerFigures reader = told.reader();
  CHECK(reader.read == 23);
  CHECK(reader.committed == 23);
  CHECK(reader.read_again == 0);
  CHECK(reader.read_then_lost == 15);
  CHECK(reader.most_behind == 3);
}

TEST_CASE("a restarted broker that believes in its old role makes no consumer skip records") {
  Teller told(20);
  told.begin(0);
  told.commit(0, 10);
  told.read(0, 10);
  told.ledger.on_fact(at_s(5), kB1, BecameLeader{kT0, 0, kNoEpoch, 0, 0, 0, {kB1}});
  told.commit(10, 10);
  told.read(10, 10);
  const sim::ConsumerFigures reader = told.reader();
  CHECK(reader.skipped == 0);
  CHECK(reader.committed == 20);
}

TEST_CASE("a consumer that misses a truncation skips the records that took the old offsets") {
  Teller told(25);
  told.begin(0);
  told.commit(0, 10);
  told.read(0, 10);
  told.cut(0);
  told.commit(10, 15);
  told.read(10, 5);
  CHECK(told.reader().skipped == 10);
}

TEST_CASE("what was committed before a consumer began is no part of what it could read") {
  Teller told(60);
  told.commit(0, 50);
  told.begin(50);
  told.commit(50, 10);
  told.read(50, 10);
  const sim::ConsumerFigures reader = told.reader();
  CHECK(reader.committed == 10);
  CHECK(reader.read == 10);
}

TEST_CASE("records that a consumer is given another time are counted apart") {
  Teller told(10);
  told.begin(0);
  told.commit(0, 10);
  told.read(0, 10);
  told.begin(4, ResetReason::out_of_range);
  told.read(4, 6);
  const sim::ConsumerFigures reader = told.reader();
  CHECK(reader.committed == 10);
  CHECK(reader.read == 10);
  CHECK(reader.read_again == 6);
}

TEST_CASE("a record's way to its reader begins when it was due, not when it was committed") {
  Teller told(10);
  told.begin(0);
  told.commit(0, 10);
  told.ledger.on_fact(at_s(6), kP1, RecordsAcknowledged{kT0, 0, 10, 0});
  told.read(0, 10, 7'000);  // due from 0 to 900 ms
  const sim::ConsumerFigures reader = told.reader();
  CHECK(reader.median == sim::exactly(6'500'000));
  CHECK(reader.p99 == sim::exactly(7'000'000));
  CHECK(reader.silence.lasted == seconds(7));
}

TEST_CASE("a consumer that never gets a position waits for every record") {
  CHECK(Teller(10).reader().silence.lasted == seconds(60));
  CHECK(Teller(0).reader().silence.lasted == Duration{});
}

TEST_CASE("with acks=0 what was sent and is not in the log is lost, unless it may still be on its way") {
  Teller told(45, Acks::none);
  told.ledger.on_fact(at_s(10), kP1, RecordsAcknowledged{kT0, 0, 40, kUnknownOffset});
  told.ledger.on_fact(at_s(59), kP1, RecordsAcknowledged{kT0, 40, 5, kUnknownOffset});
  told.commit(0, 30);
  told.commit(28, 2);
  const sim::ProducerFigures producer = told.conclude().producers.front();
  CHECK(producer.acknowledged == 45);
  CHECK(producer.in_log == 30);
  CHECK(producer.lost == 10);
}

TEST_CASE("totals that do not add up are reported") {
  Teller told(10);
  told.begin(0);
  told.commit(0, 5);
  told.ledger.on_fact(at_s(6), kP1, RecordsAcknowledged{kT0, 0, 5, 0});
  SUBCASE("a second outcome") { told.ledger.on_fact(at_s(7), kP1, RecordsFailed{kT0, 4, 1}); }
  SUBCASE("a loss that nobody has found") { told.ledger.on_fact(at_s(7), kP1, RecordsAcknowledged{kT0, 5, 1, 5}); }
  SUBCASE("the loss of a waiting record") { told.ledger.on_fact(at_s(7), kB1, RecordLost{kT0, kP1, 7, 1}); }
  SUBCASE("a record that nobody has sent") { told.commit(10, 1); }
  SUBCASE("a read beyond the committed log") { told.read(0, 6); }
  CHECK_FALSE(told.conclude().imbalances.empty());
}

TEST_CASE("only bytes between racks that are known count") {
  for (const bool has_rack : {true, false}) {
    Teller told(10);
    told.plan.places = {"", "east", "west", "west", "east", has_rack ? "west" : ""};
    told.history.partitions.front().stored.leader = kB2;
    told.commit(0, 10);
    told.ledger.on_fact(at_s(3), kP1, RecordsAcknowledged{kT0, 0, 10, 0});
    told.begin(0);
    told.read(0, 4);  // from b1
    const sim::Impact impact = told.conclude();
    CHECK(impact.producers.front().bytes_across_racks == 10 * told.plan.config.record_bytes);
    CHECK(impact.consumers.front().bytes_across_racks == (has_rack ? 4 : 0) * told.plan.config.record_bytes);
  }
}

}  // namespace ledger_test
