// What the controller of ZooKeeper mode decides to do about brokers, leaders and reassignments.
#include <cstddef>

#include <doctest/doctest.h>

#include "tests/support/model/controller/lone_controller.h"

namespace controller_decisions_test {

using namespace model;
using namespace model::test;

// --- brokers ------------------------------------------------------------------------------------------------------

// KafkaController.onReplicasBecomeOffline: partitionsWithOfflineLeader.
TEST_CASE("with a broker the partitions go offline that it led or that had no leader, and new ones stay new") {
  Alone alone;
  alone.partition(kT0).state.leader = kNoNode;
  alone.partition(kT2).assignment.replicas = {kB3, kB2};
  alone.partition(kT2).phase = PartitionPhase::fresh;
  alone.begin(FailBrokers{{kB3}});
  CHECK(alone.partition(kT0).phase == PartitionPhase::offline);
  CHECK(alone.partition(kT1).phase == PartitionPhase::offline);
  CHECK(alone.partition(kT2).phase == PartitionPhase::fresh);
}

TEST_CASE("where every partition has a leader the controller elects none and reads no configuration") {
  Alone alone;
  alone.b1.memory.topic_settings.resize(2);
  elect_where_needed(alone.b1);
  CHECK(alone.controller().program.empty());
  alone.partition(kT0).phase = PartitionPhase::offline;
  elect_where_needed(alone.b1);
  CHECK(alone.next<ReadTopicConfigs>() != nullptr);
}

// --- KafkaController.checkAndTriggerAutoLeaderRebalance
// ---------------------------------------------------------------

TEST_CASE("the automatic rebalance counts the partitions of each preferred leader that have a state") {
  Alone alone;
  Controller& controller = alone.controller();
  PartitionInfo led;
  led.has_state = true;
  led.assignment.replicas = {kB2, kB3};
  led.state = {kB2, 0, {kB2, kB3}, 1};
  const auto rebalances = [&] {
    controller.current.reset();
    controller.busy = false;
    alone.put(AutoRebalance{});
    CHECK_FALSE(alone.tells<ElectionFailed>());
    const auto* elects = controller.current ? std::get_if<ElectLeaders>(&*controller.current) : nullptr;
    if (elects != nullptr) CHECK(elects->strategy == Strategy::preferred);
    return elects != nullptr;
  };
  const auto one_lost_of = [&](std::size_t all) {
    controller.partitions.assign(all, led);
    controller.partitions[0].state.leader = kB3;
  };
  one_lost_of(1);
  CHECK(rebalances());
  one_lost_of(9);
  CHECK(rebalances());
  one_lost_of(10);
  CHECK_FALSE(rebalances());
  controller.partitions.push_back(led);
  controller.partitions.back().has_state = false;
  controller.partitions.back().state = {};
  CHECK_FALSE(rebalances());
  SUBCASE("a preferred replica that is not in the ISR gets nothing back") {
    one_lost_of(1);
    controller.partitions[0].state.isr = {kB3};
  }
  SUBCASE("a controller that does not give partitions back") {
    one_lost_of(1);
    alone.rules.rebalance_elects_preferred = false;
  }
  CHECK_FALSE(rebalances());
}

// --- reassignment ---------------------------------------------------------------------------------------------------

TEST_CASE("at the end of a reassignment a replica of the target leads that is alive") {
  Alone alone;
  const auto completes = [&] { alone.begin(CompleteReassignment{kT0}); };
  completes();
  CHECK(alone.next<BumpLeaderEpoch>() != nullptr);
  remove_live(alone.controller(), kB2);
  completes();
  REQUIRE(alone.next<ElectLeaders>() != nullptr);
  CHECK(alone.next<ElectLeaders>()->strategy == Strategy::reassigned);
  alone.partition(kT0).has_state = false;
  completes();
  CHECK(alone.next<ElectLeaders>() == nullptr);
  CHECK(alone.next<BumpLeaderEpoch>() == nullptr);
  CHECK_FALSE(alone.controller().program.empty());
}

TEST_CASE("a reassignment waits for the brokers of its target and for a state that can be read") {
  Alone alone;
  alone.partition(kT0).assignment = {{kB1, kB2, kB3}, {kB1}, {kB3}};
  alone.begin(ResumeReassignments{false, {kB3}});
  CHECK(alone.controller().program.empty());
  alone.begin(ResumeReassignments{false, {kB1}});
  CHECK(alone.next<CheckReassignment>() != nullptr);
  alone.rules.failover_resumes_reassignments = false;  // but when brokers start it does
  alone.begin(ResumeReassignments{true, {}});
  CHECK(alone.controller().program.empty());
  alone.begin(ResumeReassignments{false, {kB1}});
  CHECK(alone.next<CheckReassignment>() != nullptr);
  alone.answer(CheckReassignment{kT0, false}, ZkCode::no_node);
  CHECK(alone.next<BumpLeaderEpoch>() != nullptr);
  alone.controller().busy = false;
  alone.put(PartitionReassignmentIsrChange{kT0});
  CHECK(alone.asked().size() == 1);
  alone.controller().current.reset();
  alone.controller().busy = false;
  alone.controller().active_id = kB2;  // somebody else's matter now
  alone.put(PartitionReassignmentIsrChange{kT0});
  CHECK(alone.asked().empty());
  // A leader that does not know the partition has nobody to start.
  set_phase(alone.controller(), {kT2, kB1}, ReplicaPhase::unknown);
  alone.begin(StartNewReplicas{kT2, {kB1}});
  CHECK(alone.out.connects.empty());
  CHECK(alone.out.sends.empty());
}

}  // namespace controller_decisions_test
