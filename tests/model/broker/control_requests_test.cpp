// What a broker makes of the controller's orders in ZooKeeper mode: LeaderAndIsr, UpdateMetadata and StopReplica.
#include <doctest/doctest.h>

#include "tests/support/model/broker/stepped_broker.h"
#include "tests/support/sim/cluster_fixture.h"

namespace control_requests_test {

using namespace sim::test;
using model::ChannelKind;
using model::ControlResponse;
using model::ErrorCode;
using model::kNoEpoch;
using model::LeaderAndIsrPartition;
using model::LeaderAndIsrRequest;
using model::NodeId;
using model::PartitionId;
using model::Replicas;
using model::Role;
using model::StopReplicaRequest;

namespace {

// b1 is the controller, b2 leads both partitions, b3 follows. b1 has no replica.
struct Settled {
  Cluster cluster;
  explicit Settled(std::string_view version = "3.9") : cluster(plan(version)) { cluster.run_until(at_s(5)); }
  static sim::Plan plan(std::string_view version) {
    sim::Plan plan = three_brokers(version);
    add_topic(plan, "t", {{kB2, kB3}, {kB2, kB3}});
    return plan;
  }
};

LeaderAndIsrPartition led_by(PartitionId p, NodeId leader, model::LeaderEpoch epoch,
                             model::PartitionEpoch partition_epoch, const Replicas& replicas = {kB2, kB3}) {
  return {p, false, leader, epoch, 1, partition_epoch, replicas, replicas};
}

void order(SteppedBroker& broker, const model::Body& request) {
  broker.receive(broker.accept(kB1, ChannelKind::control), request);
}
ErrorCode obeyed(SteppedBroker& broker, const model::Body& request) {
  order(broker, request);
  return broker.sent<ControlResponse>().error;
}

}  // namespace

// ReplicaManager: controllerEpoch < this.controllerEpoch.
TEST_CASE("the order of a controller that has been replaced is refused and changes nothing") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB2);
  const model::ControllerEpoch first = broker->memory.controller_epoch;
  model::UpdateMetadataRequest newer{kB3, first + 1, -1, {kB1, kB2, kB3}, {}, 0};
  CHECK(obeyed(broker, newer) == ErrorCode::none);
  CHECK(broker->memory.cached_controller == kB3);
  CHECK(obeyed(broker, LeaderAndIsrRequest{kB1, first, -1, {led_by(kT0, kB3, 9, 9)}, 0}) ==
        ErrorCode::stale_controller_epoch);
  CHECK(broker->memory.partitions[0].role == Role::leader);
  CHECK(obeyed(broker, StopReplicaRequest{kB1, first, -1, {{kT0, kNoEpoch, true}}}) ==
        ErrorCode::stale_controller_epoch);
  CHECK(broker->disk.partitions[0].created);
  newer.controller = kB1;
  newer.controller_epoch = first;
  CHECK(obeyed(broker, newer) == ErrorCode::stale_controller_epoch);
  CHECK(broker->memory.cached_controller == kB3);
}

// ReplicaManager.becomeLeaderOrFollower: requestLeaderEpoch > currentLeaderEpoch.
TEST_CASE("a LeaderAndIsr is acted on if its leader epoch is newer, and an older one is told from one that is known") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB2);
  model::Partition& partition = broker->memory.partitions[0];
  partition.leader_epoch = 5;
  const auto is_fenced = [&](model::LeaderEpoch epoch) {
    CHECK(obeyed(broker, LeaderAndIsrRequest{kB1, 1, -1, {led_by(kT0, kB3, epoch, 9)}, 0}) == ErrorCode::none);
    return broker.all_told<model::RequestFenced>().size() == 1;
  };
  CHECK(is_fenced(4));
  CHECK_FALSE(is_fenced(5));
  CHECK(partition.role == Role::leader);
  partition.pending = model::PendingIsr::shrink;
  partition.proposed = {kB2};
  order(broker, LeaderAndIsrRequest{kB1, 1, -1, {led_by(kT0, kB3, 6, 9)}, 0});
  CHECK(partition.role == Role::follower);
  CHECK(partition.pending == model::PendingIsr::none);
  CHECK(partition.proposed.empty());
  SUBCASE("a broker that is no replica does not mind") {
    CHECK(obeyed(broker, LeaderAndIsrRequest{kB1, 1, -1, {led_by(kT0, kB3, 7, 9, {kB3, kB1})}, 0}) == ErrorCode::none);
    CHECK(partition.leader_epoch == 6);
  }
}

// KIP-380.
TEST_CASE("an order for an older incarnation of the broker is refused") {
  const Settled settled;
  for (const bool checked : {true, false}) {
    model::Rules rules = settled.cluster.plan().rules;
    rules.requests_name_broker_epoch = checked;
    SteppedBroker broker(settled.cluster, kB2, rules);
    const model::BrokerEpoch own = broker->memory.broker_epoch;
    CHECK(obeyed(broker, StopReplicaRequest{kB1, 1, own, {}}) == ErrorCode::none);
    CHECK(obeyed(broker, StopReplicaRequest{kB1, 1, own - 1, {}}) ==
          (checked ? ErrorCode::stale_broker_epoch : ErrorCode::none));
  }
}

TEST_CASE("planted: a leader that acts on a LeaderAndIsr of its own epoch begins that epoch anew") {
  const Settled settled;
  model::Rules rules = settled.cluster.plan().rules;
  rules.is_new_leader_epoch = [](model::LeaderEpoch, model::LeaderEpoch) { return true; };
  SteppedBroker broker(settled.cluster, kB2, rules);
  const model::Partition before = broker->memory.partitions[0];
  order(broker, LeaderAndIsrRequest{kB1, 1, -1, {led_by(kT0, kB2, before.leader_epoch, before.partition_epoch)}, 0});
  CHECK(broker.all_told<model::BecameLeader>().size() == 1);
}

TEST_CASE("a replica is deleted by an order of its own epoch, and what was never there is not told of") {
  const Settled settled;
  for (const NodeId id : {kB2, kB1}) {
    SteppedBroker broker(settled.cluster, id);
    const model::LeaderEpoch epoch = broker->memory.partitions[0].leader_epoch;
    order(broker, StopReplicaRequest{kB1, 1, -1, {{kT0, epoch, true}}});
    CHECK(broker.all_told<model::ReplicaDeleted>().size() == (id == kB2 ? 1U : 0U));
    CHECK_FALSE(broker->disk.partitions[0].created);
  }
}

TEST_CASE("the configuration is read for a new log, and not for one that an earlier process had") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB2);
  broker->memory.partitions[0] = {};
  order(broker, LeaderAndIsrRequest{kB1, 1, -1, {led_by(kT0, kB2, 8, 8)}, 0});
  CHECK(broker->memory.partitions[0].role == Role::leader);
  CHECK(broker.count_sent<model::ZkRequest>() == 0);
}

TEST_CASE("a broker that knows a partition and has no replica of it is neither its leader nor a follower") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB1);
  broker.receive(broker.accept(kB3, ChannelKind::fetch),
                 model::FetchRequest{kB3, model::milliseconds(0), 1, {{kT0, 0, kNoEpoch, 0}}});
  CHECK(broker.sent<model::FetchResponse>().partitions[0].error == ErrorCode::not_leader_or_follower);
}

// Partition.makeLeader, makeFollower.
TEST_CASE("since 3.3 a LeaderAndIsr of an older partition epoch does not change a replica") {
  const Settled settled;
  for (const bool skips : {true, false}) {
    for (const NodeId leader : {kB2, kB3}) {
      model::Rules rules = settled.cluster.plan().rules;
      rules.skips_older_partition_epoch = skips;
      SteppedBroker broker(settled.cluster, kB2, rules);
      model::Partition& partition = broker->memory.partitions[0];
      const model::LeaderEpoch before = partition.leader_epoch;
      partition.partition_epoch = 5;
      order(broker, LeaderAndIsrRequest{kB1, 1, -1, {led_by(kT0, leader, before + 1, 4)}, 0});
      CHECK(partition.leader_epoch == (skips ? before : before + 1));
      order(broker, LeaderAndIsrRequest{kB1, 1, -1, {led_by(kT0, leader, before + 2, 5)}, 0});
      CHECK(partition.leader_epoch == before + 2);
    }
  }
}

// ReplicaManager.makeFollowers creates the log all the same, so that the checkpoint has its high watermark
// (KAFKA-1647).
TEST_CASE("a replica whose leader is not available has a log, but no leader") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB1);
  REQUIRE_FALSE(broker->disk.partitions[0].created);
  broker->memory.cached_live = {kB1, kB3};
  order(broker, LeaderAndIsrRequest{kB1, 1, -1, {led_by(kT0, kB2, 7, 7, {kB2, kB1})}, 0});
  CHECK(broker->disk.partitions[0].created);
  CHECK(broker->memory.partitions[0].hosted);
  CHECK(broker->memory.partitions[0].role == Role::none);
}

// ReplicaFetcherManager.shutdownIdleFetcherThreads.
TEST_CASE("a follower closes the connection that it fetches with when nothing is left to fetch") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB3);
  const auto closed = [&] {
    REQUIRE(broker.effects().closes.size() <= 1);
    return broker.effects().closes.size() == 1 && broker.effects().closes[0].kind == ChannelKind::fetch;
  };
  SUBCASE("it leads now") {
    order(broker, LeaderAndIsrRequest{kB1, 1, -1, {led_by(kT0, kB3, 8, 8)}, 0});
    CHECK_FALSE(closed());
    order(broker, LeaderAndIsrRequest{kB1, 1, -1, {led_by(kT1, kB3, 8, 8)}, 0});
    CHECK(closed());
  }
  SUBCASE("its replicas are stopped, which leaves them their role and their log") {
    order(broker, StopReplicaRequest{kB1, 1, -1, {{kT0, kNoEpoch, false}}});
    CHECK_FALSE(closed());
    order(broker, StopReplicaRequest{kB1, 1, -1, {{kT1, kNoEpoch, false}}});
    CHECK(closed());
    CHECK(broker->memory.partitions[0].role == Role::follower);
    CHECK(broker->disk.partitions[0].created);
  }
}

TEST_CASE("who waits for records of a replica learns at once that it was deleted") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB2);
  const model::Partition& partition = broker->memory.partitions[0];
  const model::ConnectionId via = broker.accept(kB3, ChannelKind::fetch);
  broker.receive(via, model::FetchRequest{kB3, model::seconds(5), 1, {{kT0, partition.leader_epoch, kNoEpoch, 0}}});
  REQUIRE(broker.count_sent<model::FetchResponse>() == 0);
  order(broker, StopReplicaRequest{kB1, 1, -1, {{kT0, kNoEpoch, true}}});
  bool answered = false;
  for (const model::Send& send : broker.effects().sends) answered = answered || send.via == via;
  CHECK(answered);
}

// Partition.leaderIsrUpdateLock, while an ISR is written to ZooKeeper (up to 2.6).
TEST_CASE("an order that changes a replica waits for the lock of its partition, and so does a fetch") {
  const Settled settled("2.6");
  struct Row {
    model::Body request;
    bool waits;
  };
  for (const Row& row :
       {Row{LeaderAndIsrRequest{kB1, 1, -1, {led_by(kT0, kB3, 9, 9)}, 0}, true},
        Row{StopReplicaRequest{kB1, 1, -1, {{kT0, kNoEpoch, true}}}, true},
        Row{StopReplicaRequest{kB1, 1, -1, {{kT0, kNoEpoch, false}}}, false},
        Row{model::FetchRequest{kB3, model::milliseconds(0), 1, {{kT0, kNoEpoch, kNoEpoch, 0}}}, true}}) {
    SteppedBroker broker(settled.cluster, kB2);
    broker->memory.partitions[0].frozen = true;
    const model::ConnectionId via = broker.accept(kB3, ChannelKind::control);
    broker.receive(via, row.request);
    CHECK(broker.effects().sends.empty() == row.waits);
    broker->memory.partitions[0].frozen = false;
    model::unblock_requests(*broker);
    broker.give(model::Connected{{kB2, model::kNoNode, ChannelKind::client, 0, 0}});
    CHECK(broker.effects().sends.empty() != row.waits);
  }
}

}  // namespace control_requests_test
