// When a gap closes, and what it suspends until then.
#include "model/invariants/gaps/recovery.h"

#include <doctest/doctest.h>

#include <string_view>
#include <utility>
#include <vector>

#include "tests/support/model/invariants/told_by_hand.h"

namespace recovery_test {

using namespace model;
using namespace model::test;

namespace {

constexpr NodeId kReader{7};

// b3 is the controller. b1 leads, all three brokers hold the ten committed records, and a consumer has read them.
struct Healthy : ToldByHand {
  Healthy() {
    config.consumers.emplace_back().name = "reader";
    Consumer reading;
    reading.id = kReader;
    reading.memory.partitions.emplace_back();
    reading.memory.links.emplace_back();
    nodes.emplace_back(reading);
    history.readers = make_reader_history(config);
    std::get<ZooKeeper>(nodes.front()).memory.running = true;
    tell(kZooKeeper, ControllerElected{11, kB3, 1});
    controller().active_id = kB3;
    controller().epoch = 1;
    for (const NodeId id : {kB1, kB2, kB3}) {
      broker(id).memory.phase = BrokerPhase::running;
      take_role(id, 0).role = Role::follower;
    }
    commit_ten();
    reader().state = PositionState::fetching;
    reader().position = 10;
    reader().position_leader_epoch = 0;
  }
  Controller& controller() { return broker(kB3).memory.controller; }
  Partition& partition(NodeId id) { return broker(id).memory.partitions.front(); }
  ConsumerMemory& consumer() { return std::get<Consumer>(nodes.back()).memory; }
  ConsumerPartition& reader() { return consumer().partitions.front(); }
  bool closes(GapId gap) {
    open(gap);
    close_gaps(history, view(), lost);
    return !is_open(gap);
  }
  bool suspends(std::string_view invariant, const Breach& breach) {
    return suspend(history, view(), id_of(*find_invariant(invariant)), breach);
  }
};

using Damage = std::pair<std::string_view, void (*)(Healthy&)>;

std::vector<Damage> damages_of_records() {
  return {
      {"the controller is busy", [](Healthy& c) { c.controller().busy = true; }},
      {"there is no controller", [](Healthy& c) { c.controller().active_id = kNoNode; }},
      {"the leader does not know the stored state",
       [](Healthy& c) {
         c.store(kB1, 0, {kB1, kB2, kB3});
       }},
      {"a change is pending", [](Healthy& c) { c.partition(kB1).pending = PendingIsr::shrink; }},
      {"a request is in flight", [](Healthy& c) { c.broker(kB1).memory.alter_partition.sent.emplace_back(); }},
      {"the leader knows other replicas",
       [](Healthy& c) {
         c.partition(kB1).replicas = {kB1, kB2};
       }},
      {"a follower is in another epoch", [](Healthy& c) { c.partition(kB2).leader_epoch = -1; }},
      {"a follower has other records", [](Healthy& c) { c.append_to({kB2}, 0, kAll, 50, 1); }},
      {"a member of the ISR lacks records", [](Healthy& c) { truncate(c.log(kB2), 9); }},
      {"the leader overrates a follower",
       [](Healthy& c) {
         c.partition(kB1).remotes.push_back({kB2, 11, 11, {}, {}, -1});
       }},
      {"records are not committed", [](Healthy& c) { c.append_to({kB1}, 0, kAll, 10, 1); }},
      {"a producer waits for an answer",
       [](Healthy& c) {
         std::get<Producer>(c.nodes[static_cast<std::size_t>(kAll)])
             .memory.partitions.emplace_back()
             .accumulated.push_back({});
       }},
      {"a consumer waits for an answer", [](Healthy& c) { c.consumer().links.front().in_flight.emplace_back(); }},
      {"a consumer is ahead of the leader", [](Healthy& c) { c.reader().position = 11; }},
      {"a consumer validates its position", [](Healthy& c) { c.reader().state = PositionState::awaits_validation; }},
  };
}

}  // namespace

TEST_CASE("a gap of a partition's records closes only when every condition of a healthy partition holds") {
  CHECK(Healthy().closes(GapId::given_up_replica));
  for (const Damage& damage : damages_of_records()) {
    CAPTURE(damage.first);
    Healthy cluster;
    damage.second(cluster);
    CHECK_FALSE(cluster.closes(GapId::given_up_replica));
  }
}

TEST_CASE("a gap of a whole partition also waits for a full ISR and for the end of a reassignment") {
  CHECK(Healthy().closes(GapId::unknown_isr_change));
  Healthy shrunk, moving;
  shrunk.store(kB1, 0, {kB1, kB2});
  shrunk.take_role(kB1, 0);
  moving.tell(kZooKeeper, AssignmentChanged{50, kT0, {kB1, kB2, kB3}, {}, {kB3}});
  for (Healthy* cluster : {&shrunk, &moving}) {
    CHECK(cluster->closes(GapId::given_up_replica));
    CHECK_FALSE(cluster->closes(GapId::unknown_isr_change));
  }
}

TEST_CASE("a gap that closes reports the records that it lost, and explains no later loss") {
  Healthy cluster;
  cluster.acknowledge(kAll, 10, 2);
  REQUIRE(cluster.closes(GapId::given_up_replica));
  CHECK(only(cluster).gap == GapId::given_up_replica);
  cluster.lost.clear();
  truncate(cluster.log(kB1), 9);
  cluster.tell(kB1, Truncated{kT0, 10, 9, 0});
  CHECK(only(cluster).reason == LossReason::none);
}

TEST_CASE("an open gap suspends only the invariants of its row, and only in its scope") {
  Healthy cluster;
  cluster.lose_log(kB2, 4);
  CHECK(cluster.suspends("isr-complete", {kB2, true, kT0, {}, kB2}));
  CHECK_FALSE(cluster.suspends("isr-complete", {kB3, true, kT0, {}, kB3}));
  CHECK_FALSE(cluster.suspends("high-watermark-covered", {kB2, true, kT0, {}, kB2}));
  cluster.append_to({kB2}, 0, kAll, 4, 6);
  CHECK_FALSE(cluster.suspends("isr-complete", {kB2, true, kT0, {}, kB2}));
}

TEST_CASE("after a gap has closed, a liveness invariant gets its usual time and no more") {
  Healthy cluster;
  REQUIRE(cluster.closes(GapId::unknown_isr_change));
  const Duration settles = find_invariant("reassignment-ends")->settles(cluster.config);
  cluster.history.writes.moment.now.us = settles.us - 1;
  CHECK(cluster.suspends("reassignment-ends", {kB1, true, kT0, {}}));
  cluster.history.writes.moment.now.us = settles.us;
  CHECK_FALSE(cluster.suspends("reassignment-ends", {kB1, true, kT0, {}}));
}

}  // namespace recovery_test
