// Writes get through: the smallest situations in which they do not, and those in which nobody can expect it.
#include <doctest/doctest.h>

#include <string_view>

#include "model/invariants/gaps/standstill_gaps.h"
#include "model/invariants/invariant.h"
#include "tests/support/model/invariants/told_by_hand.h"

namespace write_rows_test {

using namespace model;
using namespace model::test;

namespace {

// b1 leads a partition with three replicas and min.insync.replicas=2; producer kAll sends a record every 100 ms.
struct Written : ToldByHand {
  Written() {
    std::get<ZooKeeper>(nodes.front()).memory.running = true;
    for (const NodeId id : {kB1, kB2, kB3}) broker(id).memory.phase = BrokerPhase::running;
    past().min_insync_replicas = 2;
    elect(kB1, 0, {kB1, kB2, kB3});
    for (const NodeId id : {kB2, kB3}) {
      broker(id).memory.partitions.front().hosted = true;
      broker(id).memory.partitions.front().leader_epoch = replica(id).highest_epoch = 0;
    }
    tell(kAll, ProducerStarted{});
  }
  void at_s(std::int64_t now) { history.writes.moment.now = Instant{seconds(now).us}; }
  void fault_ended_at_s(std::int64_t at) { history.writes.moment.quiet_since = Instant{seconds(at).us}; }
  void append_as_leader(std::int32_t value, std::int32_t count) {
    const Offset base = log(kB1).end();
    append(log(kB1), Batch{base, count, 0, value, value, 0, kAll});
    tell(kB1, RecordsAppended{kT0, base, count, true});
  }
  ProducerMemory& memory() { return std::get<Producer>(nodes[static_cast<std::size_t>(kAll)]).memory; }

  // Whether the invariant holds, or a gap suspends it.
  bool holds(std::string_view name) {
    const Invariant* row = find_invariant(name);
    REQUIRE(row != nullptr);
    look_at_standstills(history, view());
    breach = {kNoNode, row->holds != nullptr, kT0, {}};
    if (row->holds != nullptr ? row->holds(view(), kT0, breach) : row->holds_everywhere(view(), breach)) return true;
    return suspend(history, view(), id_of(*row), breach);
  }
  // Tells the outcome of a record, and returns whether writes-answered allows it.
  bool is_in_time(NodeId producer, const Fact& outcome) {
    const bool is_allowed = find_invariant("writes-answered")->allows(view(), {producer, outcome}, breach);
    tell(producer, outcome);
    return is_allowed;
  }
  bool is_acknowledged_in_time(NodeId producer, std::int64_t value) {
    return is_in_time(producer, RecordsAcknowledged{kT0, static_cast<std::int32_t>(value), 1, 0});
  }
  Breach breach;
};

void accumulate(ProducerMemory& memory, const ProducerBatch& batch) {
  if (memory.partitions.empty()) memory.partitions.emplace_back();
  memory.partitions.front().accumulated.push_back(batch);
}

ProducerBatch sent_at_s(std::int64_t created, std::int32_t value) {
  ProducerBatch batch;
  batch.partition = kT0;
  batch.first_value = value;
  batch.count = 1;
  batch.created = Instant{seconds(created).us};
  return batch;
}

}  // namespace

// --- writes-committed --------------------------------------------------------------------------------

TEST_CASE("a high watermark that stands below the end of its leader's log breaks an invariant after seconds") {
  Written told;
  told.at_s(1);
  told.append_as_leader(0, 10);
  told.at_s(5);
  CHECK(told.holds("writes-committed"));
  told.at_s(6);
  CHECK_FALSE(told.holds("writes-committed"));
  CHECK(told.breach.broker == kB1);
  CHECK(told.breach.what ==
        "the high watermark of b1 has been 0 for 5 s, its log ends at 10, and the ISR has 3 members");
}

TEST_CASE("a high watermark that moves has time for the rest, and one that has arrived has all the time") {
  Written told;
  told.append_as_leader(0, 10);
  told.at_s(4);
  told.move_high_watermark(kB1, 9);
  told.at_s(8);
  CHECK(told.holds("writes-committed"));
  told.at_s(9);
  CHECK_FALSE(told.holds("writes-committed"));
  told.move_high_watermark(kB1, 10);
  told.at_s(1'000);
  CHECK(told.holds("writes-committed"));
}

TEST_CASE("with fewer members than min.insync.replicas nobody expects a high watermark to move") {
  Written told;
  told.append_as_leader(0, 10);
  told.store(kB1, 0, {kB1});
  told.at_s(100);
  CHECK(told.holds("writes-committed"));
  told.store(kB1, 0, {kB1, kB2});
  told.at_s(104);
  CHECK(told.holds("writes-committed"));
  told.at_s(105);
  CHECK_FALSE(told.holds("writes-committed"));
}

TEST_CASE("a member of the ISR that is dead is waited for only if nobody can take it out") {
  Written told;
  told.append_as_leader(0, 10);
  accumulate(told.memory(), sent_at_s(0, 0));
  told.broker(kB3).memory.phase = BrokerPhase::down;
  told.at_s(100);
  CHECK_FALSE(told.holds("writes-committed"));
  CHECK_FALSE(told.holds("writes-answered"));
  std::get<ZooKeeper>(told.nodes.front()).memory.running = false;
  CHECK(told.holds("writes-committed"));
  CHECK(told.holds("writes-answered"));
  std::get<ZooKeeper>(told.nodes.front()).memory.running = true;
  told.at_s(101);
  CHECK_FALSE(told.holds("writes-committed"));
}

TEST_CASE(
    "a change of the ISR that is refused for good opens a gap only for a leader that did not know the stored state") {
  Written told;
  told.append_as_leader(0, 10);
  told.at_s(100);
  told.broker(kB1).memory.partitions.front().pending = PendingIsr::shrink;
  told.broker(kB1).memory.partitions.front().partition_epoch = told.version;
  told.tell(kB1, IsrChangeRefused{kT0, ErrorCode::invalid_update_version});
  CHECK_FALSE(told.holds("writes-committed"));
  CHECK_FALSE(told.holds("no-change-pending"));
  told.broker(kB1).memory.partitions.front().partition_epoch = told.version - 1;
  told.tell(kB1, IsrChangeRefused{kT0, ErrorCode::invalid_update_version});
  CHECK(told.holds("writes-committed"));
  CHECK(told.holds("no-change-pending"));
}

TEST_CASE("a replica outside the ISR that had caught up and went may hold the high watermark back for good") {
  Written told;
  told.store(kB1, 0, {kB1, kB2});
  told.append_as_leader(0, 10);
  told.at_s(100);
  Partition& leader = told.broker(kB1).memory.partitions.front();
  leader.isr = {kB1, kB2};
  leader.remotes.push_back(Remote{kB2, 10, 10, {}, {}, -1});
  leader.remotes.push_back(Remote{kB3, 0, 0, {}, Instant{0}, -1});
  CHECK_FALSE(told.holds("writes-committed"));
  told.broker(kB3).memory.phase = BrokerPhase::down;
  CHECK_FALSE(told.holds("writes-committed"));  // the leader only believes that b2 has the records
  told.log(kB2) = told.log(kB1);
  CHECK(told.holds("writes-committed"));
  // The leader had occasion to see that it lags.
  told.at_s(101);
  told.append_as_leader(10, 1);
  CHECK_FALSE(told.holds("writes-committed"));
}

TEST_CASE("a member of the ISR that has come back follows nobody until a controller tells it whom") {
  Written told;
  told.append_as_leader(0, 10);
  told.at_s(100);
  told.broker(kB3).memory.partitions.front().leader_epoch = told.replica(kB3).highest_epoch = kNoEpoch;
  CHECK_FALSE(told.holds("writes-committed"));
  std::get<ZooKeeper>(told.nodes.front()).memory.running = false;
  CHECK(told.holds("writes-committed"));
}

TEST_CASE("a standstill is a gap although no invariant fails, and only while its precondition holds") {
  Written told;
  told.at_s(100);
  std::get<ZooKeeper>(told.nodes.front()).memory.running = false;
  CHECK(told.holds("writes-committed"));
  CHECK(told.is_open(GapId::no_controller));
  CHECK(told.holds("one-controller"));
  // ZooKeeper is back, and no broker becomes the controller.
  told.at_s(101);
  std::get<ZooKeeper>(told.nodes.front()).memory.running = true;
  CHECK_FALSE(told.holds("one-controller"));
  CHECK_FALSE(told.is_open(GapId::no_controller));
}

// --- gap-still-copying -------------------------------------------------------------------------------

namespace {

// b3 is outside the ISR, and fetches the ten records that b1 and b2 got at the start.
struct Copying : Written {
  Copying() {
    config.data_takes_time = true;
    store(kB1, 0, {kB1, kB2});
    for (const NodeId id : {kB2, kB3}) {
      broker(id).memory.partitions.front().leader = kB1;
      broker(id).memory.partitions.front().fetch_state = FetchState::fetching;
    }
    append_as_leader(0, 10);
    append_to({kB2}, 0, kAll, 0, 10);
  }
  void wait_s(std::int64_t more) { history.writes.moment.now.us += seconds(more).us; }
  std::int64_t settles_s() const { return history.writes.settles.us / 1'000'000; }
};

}  // namespace

TEST_CASE("a follower that fetches is still copying only while its log advances") {
  Copying told;
  for (std::int32_t value = 0; value < 3; ++value) {
    told.wait_s(told.settles_s());
    CHECK(told.holds("isr-recovers"));
    told.append_to({kB3}, 0, kAll, value, 1);
  }
  told.wait_s(told.settles_s() + 1);
  CHECK_FALSE(told.holds("isr-recovers"));
}

TEST_CASE("a follower that fetches the same records again is stuck") {
  Copying told;
  told.append_to({kB3}, 0, kAll, 0, 1);
  told.wait_s(told.settles_s() + 1);
  truncate(told.log(kB3), 0);
  told.tell(kB3, Truncated{kT0, 1, 0, 0});
  told.append_to({kB3}, 0, kAll, 0, 1);
  CHECK_FALSE(told.holds("isr-recovers"));
}

TEST_CASE("the progress of the other replicas does not hide a stuck follower") {
  Copying told;
  told.wait_s(told.settles_s() + 1);
  told.append_as_leader(10, 1);
  told.wait_s(2);
  told.append_to({kB2}, 0, kAll, 10, 1);
  CHECK_FALSE(told.holds("isr-recovers"));
}

TEST_CASE("a follower may wait while its broker copies other partitions, or while others use up the throttle") {
  Copying told;
  told.wait_s(told.settles_s() + 1);
  told.history.copies.advanced[kB3] = told.history.writes.moment.now;
  CHECK(told.holds("isr-recovers"));
  told.wait_s(told.settles_s() + 1);
  CHECK_FALSE(told.holds("isr-recovers"));
  const Instant now = told.history.writes.moment.now;
  told.broker(kB1).memory.leader_quota.samples.push_back({now, now, 1'000});
  CHECK(told.holds("isr-recovers"));
}

// --- writes-answered ---------------------------------------------------------------------------------

TEST_CASE("a record that is acknowledged or given up too late breaks an invariant") {
  Written told;
  told.at_s(7);
  CHECK(told.is_acknowledged_in_time(kAll, 10));  // due after a second
  CHECK(told.history.writes.has_undisturbed);
  told.at_s(9);
  CHECK_FALSE(told.is_in_time(kAll, RecordsFailed{kT0, 12, 3, ErrorCode::request_timed_out, true}));
  CHECK(told.breach.what == "record 12 of p1 was given up after 7 s in which no fault had delayed it");
  told.at_s(60);
  CHECK_FALSE(told.is_acknowledged_in_time(kAll, 20));
  CHECK(told.breach.what == "record 20 of p1 was acknowledged after 58 s in which no fault had delayed it");
  CHECK(told.breach.since == Instant{seconds(2).us});
}

TEST_CASE("a record that still has no answer is late as well") {
  Written told;
  accumulate(told.memory(), sent_at_s(3, 30));
  told.at_s(9);
  CHECK(told.holds("writes-answered"));
  told.at_s(10);
  CHECK_FALSE(told.holds("writes-answered"));
  CHECK(told.breach.what == "record 30 of p1 has had no answer for 7 s, although no fault delays it");
}

TEST_CASE("nobody expects an answer in time while a fault is at work or its consequences are") {
  Written told;
  const std::int64_t settles = told.history.writes.settles.us / 1'000'000;
  told.at_s(settles + 100);
  told.history.writes.moment.quiet_since.reset();
  CHECK(told.is_acknowledged_in_time(kAll, 0));
  told.fault_ended_at_s(5);
  told.at_s(20);
  CHECK(told.is_acknowledged_in_time(kAll, 0));
  CHECK_FALSE(told.history.writes.has_undisturbed);
  told.at_s(settles + 100);
  CHECK_FALSE(told.is_acknowledged_in_time(kAll, 1));  // it was created during the fault, and has waited since
  told.at_s(settles + 101);
  CHECK(told.is_acknowledged_in_time(kAll, 2));  // it has waited behind that backlog, which moves again
  told.at_s(settles + 120);
  CHECK_FALSE(told.is_acknowledged_in_time(kAll, settles * 10 + 50));
}

TEST_CASE("nor while fewer than min.insync.replicas are in sync, with acks=1, or by a clock of its own") {
  Written told;
  told.store(kB1, 0, {kB1});
  told.at_s(50);
  CHECK(told.is_acknowledged_in_time(kAll, 0));
  told.store(kB1, 0, {kB1, kB2});
  CHECK(told.is_acknowledged_in_time(kAll, 1));
  CHECK(told.is_acknowledged_in_time(kLeader, 0));
  told.history.writes.other_clock.front() = true;
  told.at_s(100);
  CHECK(told.is_acknowledged_in_time(kAll, 510));
  CHECK_FALSE(told.history.writes.has_undisturbed);
}

// --- outcome-known -----------------------------------------------------------------------------------

TEST_CASE("only a record older than delivery.timeout.ms lacks an outcome") {
  Written told;
  told.memory().started = true;
  accumulate(told.memory(), sent_at_s(0, 0));
  accumulate(told.memory(), sent_at_s(20, 1));
  told.at_s(120);
  CHECK(told.holds("outcome-known"));
  told.at_s(123);
  CHECK_FALSE(told.holds("outcome-known"));
  CHECK(told.breach.what == "p1 has 1 record without any answer after delivery.timeout.ms");
}

TEST_CASE("a producer that does not return to its bootstrap servers opens a gap only if all its brokers are down") {
  Written told;
  accumulate(told.memory(), sent_at_s(10, 0));
  told.at_s(60);
  told.memory().brokers = {kB2, kB3};
  told.report(kAll, GapId::no_rebootstrap);
  CHECK_FALSE(told.holds("writes-answered"));
  told.broker(kB2).memory.phase = told.broker(kB3).memory.phase = BrokerPhase::down;
  CHECK_FALSE(told.holds("writes-answered"));
  told.report(kAll, GapId::no_rebootstrap);
  CHECK(told.holds("writes-answered"));
}

}  // namespace write_rows_test
