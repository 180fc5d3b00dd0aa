// Up to 2.6 a leader writes its ISR to ZooKeeper itself, and announces the change later (ReplicationUtils,
// ReplicaManager.maybePropagateIsrChanges).
#include <utility>

#include <doctest/doctest.h>

#include "tests/support/model/broker/stepped_broker.h"
#include "tests/support/sim/cluster_fixture.h"

namespace isr_writes_test {

using namespace sim::test;
using model::PendingIsr;
using model::Replicas;
using model::TimerKind;
using model::ZkCode;
using model::ZkOpType;
using model::ZkRequest;

namespace {

struct Settled {
  Cluster cluster;
  Settled() : cluster(plan()) { cluster.run_until(at_s(5)); }
  static sim::Plan plan() {
    sim::Plan plan = three_brokers("2.6");
    add_topic(plan, "t", {{kB2, kB3}, {kB2, kB3}});
    return plan;
  }
};

// b2 leads both partitions, and b3 has not fetched for long.
struct Leader : SteppedBroker {
  explicit Leader(const Settled& settled) : SteppedBroker(settled.cluster, kB2) {
    for (const model::PartitionId p : {kT0, kT1}) {
      model::Remote* follower = find_remote(partition(p), kB3);
      REQUIRE(follower != nullptr);
      follower->log_end = model::kUnknownOffset;
      follower->last_caught_up = model::kNever;
    }
  }
  model::Partition& partition(model::PartitionId p = kT0) { return (*this)->memory.partitions[index(p)]; }
  void fire(TimerKind kind) { give(model::TimerFired{{kind}}); }
  void answer(const ZkRequest& request, ZkCode code, model::ZkResult result = {}) {
    model::ZkResponse response;
    response.xid = request.xid;
    response.code = code;
    result.code = code;
    response.results.push_back(result);
    const model::ZkClient& zk = (*this)->memory.zk;
    receive({kB2, model::kZooKeeper, model::ChannelKind::zookeeper, 0, zk.connection}, response);
  }
};

model::ZkResult of_version(std::int32_t version, model::ZnodeData data = {}) {
  model::ZkResult result;
  result.stat.version = version;
  result.data = std::move(data);
  return result;
}

}  // namespace

TEST_CASE("a shrunken ISR is written with the partition epoch that it replaces, and counts with the answer") {
  const Settled settled;
  Leader leader(settled);
  const model::PartitionEpoch before = leader.partition().partition_epoch;
  leader->memory.last_isr_change = model::Instant{-10'000'000};
  leader.fire(TimerKind::isr_check);
  const auto write = leader.sent<ZkRequest>();  // the second partition waits
  REQUIRE(write.ops.size() == 1);
  CHECK(write.ops[0].type == ZkOpType::set);
  CHECK(write.ops[0].version == before);
  const model::PartitionState state{kB2, leader.partition().leader_epoch, {kB2}, 1};
  REQUIRE(std::holds_alternative<model::PartitionState>(write.ops[0].data));
  CHECK(std::get<model::PartitionState>(write.ops[0].data) == state);
  CHECK(leader.partition().isr == Replicas{kB2, kB3});
  CHECK(leader.partition().frozen);

  model::ProduceRequest produce;
  produce.acks = model::Acks::leader;
  produce.partitions.push_back({kT0, {0, 1, -1, 7, -1, -1, kP1}});
  leader.receive(leader.accept(kP1, model::ChannelKind::client), produce);
  CHECK(leader.count_sent<model::ProduceResponse>() == 0);
  leader.fire(TimerKind::isr_check);  // the one that waits comes first
  CHECK(leader.count_sent<ZkRequest>() == 0);
  CHECK(leader->memory.isr_checks_missed == 1);

  leader.answer(write, ZkCode::ok, of_version(before + 1));
  CHECK(leader.told<model::IsrCommitted>().partition_epoch == before + 1);
  CHECK(leader.partition().isr == Replicas{kB2});
  CHECK(leader.partition().partition_epoch == before + 1);
  CHECK(leader.partition().pending == PendingIsr::none);
  CHECK_FALSE(leader.partition().frozen);
  CHECK(leader.count_sent<model::ProduceResponse>() == 1);
  const auto second = leader.sent<ZkRequest>();
  CHECK(second.ops[0].path != write.ops[0].path);
  leader.answer(second, ZkCode::ok, of_version(before + 1));
  CHECK(leader.partition(kT1).isr == Replicas{kB2});
  CHECK(leader->memory.isr_checks_missed == 0);
  CHECK_FALSE(leader->memory.isr_check_blocked);
  CHECK(leader->memory.isr_changes.size() == 2);
  leader.fire(TimerKind::isr_change_propagation);
  CHECK(leader.count_sent<ZkRequest>() == 0);  // it has just changed
}

// The checks are due at a fixed rate.
TEST_CASE("a check that became due while another one waited looks at every partition again") {
  const Settled settled;
  Leader leader(settled);
  leader.fire(TimerKind::isr_check);
  const auto first = leader.sent<ZkRequest>();
  leader.answer(first, ZkCode::ok, of_version(7));
  const auto second = leader.sent<ZkRequest>();
  leader.fire(TimerKind::isr_check);
  leader.partition().isr = {kB2, kB3};  // b3 was back for a moment
  leader.answer(second, ZkCode::ok, of_version(7));
  CHECK(leader.sent<ZkRequest>().ops[0].path == first.ops[0].path);
}

TEST_CASE("while an ISR is written the high watermark of its partition stands still") {
  const Settled settled;
  Leader leader(settled);
  const model::LeaderEpoch epoch = leader.partition().leader_epoch;
  leader.partition().isr = {kB2};
  model::append(leader->log(kT0), {0, 1, epoch, 7, -1, -1, kP1});
  const model::ConnectionId via = leader.accept(kB3, model::ChannelKind::fetch);
  leader.receive(via, model::FetchRequest{kB3, model::seconds(1), 1, {{kT0, epoch, model::kNoEpoch, 1}}});
  CHECK(leader.partition().high_watermark == 0);
  leader.answer(leader.sent<ZkRequest>(), ZkCode::ok, of_version(3));
  CHECK(leader.partition().high_watermark == 1);
  for (const model::Served& served : leader->memory.served) {  // the fetch still waits for records
    if (served.via == via) CHECK(std::holds_alternative<model::ParkedFetch>(served.parked));
  }
}

// ReplicationUtils.checkLeaderAndIsrZkData.
TEST_CASE("a leader whose write finds another version reads whether the one before it was its own") {
  const Settled settled;
  for (const bool own : {true, false}) {
    Leader leader(settled);
    leader->memory.isr_changes = {kT0};  // an earlier change of it was not announced yet
    model::append(leader->log(kT0), {0, 1, 0, 7, -1, -1, kP1});
    leader.fire(TimerKind::isr_check);
    const auto write = leader.sent<ZkRequest>();
    const auto written = std::get<model::PartitionState>(write.ops[0].data);
    leader.answer(write, ZkCode::bad_version);
    const auto read = leader.sent<ZkRequest>();
    CHECK(read.ops[0].type == ZkOpType::get);
    CHECK(read.ops[0].path == write.ops[0].path);
    CHECK(leader.partition().frozen);
    model::PartitionState found = written;
    if (!own) found.controller_epoch = 7;
    leader.answer(read, ZkCode::ok, of_version(8, found));
    CHECK_FALSE(leader.partition().frozen);
    CHECK(leader.partition().isr == (own ? Replicas{kB2} : Replicas{kB2, kB3}));
    CHECK(leader.all_told<model::IsrCommitted>().size() == (own ? 1U : 0U));
    CHECK(leader.all_told<model::IsrChangeRefused>().size() == (own ? 0U : 1U));
    CHECK(leader.partition().proposed.empty());
    CHECK(leader.partition().high_watermark == (own ? 1 : 0));  // nobody else is waited for
    CHECK(leader->memory.isr_changes.size() == 1);
    if (own) CHECK(leader.partition().partition_epoch == 8);
  }
}

// An expansion is written by the thread that serves the fetch, so no check of the ISR waits for it.
TEST_CASE("a replica that has caught up joins the ISR with the answer of ZooKeeper") {
  const Settled settled;
  Leader leader(settled);
  leader.partition().isr = {kB2};
  const model::LeaderEpoch epoch = leader.partition().leader_epoch;
  leader.receive(leader.accept(kB3, model::ChannelKind::fetch),
                 model::FetchRequest{kB3, model::seconds(1), 1, {{kT0, epoch, model::kNoEpoch, 0}}});
  CHECK(leader.partition().pending == PendingIsr::expand);
  leader.answer(leader.sent<ZkRequest>(), ZkCode::ok, of_version(3));
  CHECK(leader.partition().isr == Replicas{kB2, kB3});
  CHECK(leader.count_sent<ZkRequest>() == 0);
  SUBCASE("and the check that waits for another write goes on waiting") {
    leader.partition().isr = {kB2};
    leader.fire(TimerKind::isr_check);
    const auto shrink = leader.sent<ZkRequest>();
    REQUIRE(leader.partition(kT1).frozen);
    leader.receive(leader.accept(kB3, model::ChannelKind::fetch),
                   model::FetchRequest{kB3, model::seconds(1), 1, {{kT0, epoch, model::kNoEpoch, 0}}});
    leader.answer(leader.sent<ZkRequest>(), ZkCode::ok, of_version(4));
    CHECK(leader->memory.isr_check_blocked);
    leader.answer(shrink, ZkCode::ok, of_version(4));
    CHECK_FALSE(leader->memory.isr_check_blocked);
  }
}

// ReplicaManager.isrChangePropagationBlackOut, isrChangePropagationInterval.
TEST_CASE("changes of ISRs are announced five seconds after the last one, or a minute after the last announcement") {
  const Settled settled;
  const std::int64_t now = settled.cluster.world().now().us;
  struct Row {
    std::int64_t since_change_ms, since_announcement_ms;
    bool announced;
  };
  for (const Row row : {Row{5'000, 60'000, false}, Row{5'001, 7'000, true}, Row{1'000, 60'001, true}}) {
    CAPTURE(row.since_change_ms);
    Leader leader(settled);
    leader->memory.isr_changes = {kT1, kT0};
    leader->memory.last_isr_change = model::Instant{now - row.since_change_ms * 1'000};
    leader->memory.last_isr_propagation = model::Instant{now - row.since_announcement_ms * 1'000};
    leader.fire(TimerKind::isr_change_propagation);
    REQUIRE(leader.count_sent<ZkRequest>() == (row.announced ? 1U : 0U));
    CHECK(leader->memory.isr_changes.empty() == row.announced);
    if (!row.announced) continue;
    const model::ZkOp op = leader.sent<ZkRequest>().ops[0];
    CHECK(op.type == ZkOpType::create);
    CHECK(op.sequential);
    CHECK_FALSE(op.ephemeral);
    CHECK(std::get<model::IsrChangeInfo>(op.data).partitions.size() == 2);
    leader.fire(TimerKind::isr_change_propagation);  // there is nothing new
    CHECK(leader.count_sent<ZkRequest>() == 0);
    leader->memory.isr_changes = {kT0};
    leader->memory.last_isr_change = model::Instant{now};
    leader.fire(TimerKind::isr_change_propagation);  // the minute has begun anew
    CHECK(leader.count_sent<ZkRequest>() == 0);
    REQUIRE(leader.effects().arms.size() == 1);
    CHECK(leader.effects().arms[0].min == model::milliseconds(2'500));
  }
}

TEST_CASE("ISR changes are announced again if their notification was not written") {
  const Settled settled;
  Leader leader(settled);
  leader->memory.isr_changes = {kT1, kT0};
  leader->memory.last_isr_change = model::Instant{settled.cluster.world().now().us - 6'000'000};
  leader.fire(TimerKind::isr_change_propagation);
  leader->memory.isr_changes = {kT0};
  leader.answer(leader.sent<ZkRequest>(), ZkCode::no_node, {});
  CHECK(leader->memory.isr_changes.size() == 2);
  leader.fire(TimerKind::isr_change_propagation);
  leader.answer(leader.sent<ZkRequest>(), ZkCode::ok, {});
  CHECK(leader->memory.isr_changes.empty());
}

}  // namespace isr_writes_test
