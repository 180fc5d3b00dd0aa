// Who leads after the controller of ZooKeeper mode has elected, and how it moves a partition.
#include <cstddef>
#include <variant>
#include <vector>

#include <doctest/doctest.h>

#include "tests/support/model/controller/stepped_controller.h"

namespace controller_elections_test {

using namespace sim::test;
using model::ChannelKind;
using model::ErrorCode;
using model::Replicas;
using sim::Plan;

// --- elections ---------------------------------------------------------------------------------------------

TEST_CASE("an operator's election takes place only where it is needed") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  // The preferred replica leads; somebody leads; the partition is not there yet.
  for (const model::Elect& needless : {model::Elect{kT0, false}, model::Elect{kT0, true}, model::Elect{kT2, false}}) {
    controller.act(needless);
    CHECK(controller.zookeeper_requests() == 0);
  }
  CHECK(controller.state(kT0).leader_epoch == 0);
  controller.close_session(kB3);
  controller.register_again(kB3);
  controller.act(model::Elect{kT1, false});  // b3 is not in the ISR
  CHECK(controller.told<model::ElectionFailed>().size() == 1);
  CHECK(controller.state(kT1).leader == kB2);
  controller.close_session(kB2);
  CHECK(controller.state(kT0).leader == model::kNoNode);
  controller.act(model::Elect{kT0, true});
  CHECK(controller.state(kT0).leader == kB3);
  CHECK(controller.state(kT1).leader == model::kNoNode);
}

// PartitionStateMachine.doElectLeaderForPartitions reads the configurations;
// KafkaController.enableTopicUncleanLeaderElection.
TEST_CASE(
    "whether an unclean election is allowed the controller reads before it elects, and it elects when it changes") {
  Plan plan = two_partitions();
  plan.config.topic_configs_change = true;
  const Settled settled(plan);
  SteppedController controller(settled.cluster);
  controller.close_session(kB3);
  controller.register_again(kB3);  // b3 is in no ISR
  const auto allow = [&] {
    controller.write(kB1, model::zk_create(model::paths::topic_config(kT), model::TopicSettings{1, true}, false));
  };
  SUBCASE("it has changed, and no broker has heard of it") {
    allow();
    controller.close_session(kB2);
  }
  SUBCASE("it changes when nobody leads") {
    controller.close_session(kB2);
    allow();
    CHECK(controller.state(kT0).leader == model::kNoNode);
    const model::ConfigChangeInfo changed{kT};
    controller.write(kB1, model::zk_create(model::paths::config_change_prefix(), changed, false, true));
  }
  CHECK(controller.state(kT0).leader == kB3);
}

// leader.imbalance.per.broker.percentage is 10: of ten partitions one may be led by somebody else.
TEST_CASE("the automatic rebalance acts when more than a tenth of a broker's partitions are led by others") {
  Plan plan = three_brokers();
  add_topic(plan, "t", std::vector<Replicas>(10, Replicas{kB2, kB3}));
  for (model::BrokerSettings& settings : plan.config.brokers) settings.auto_leader_rebalance_enable = true;
  const Settled settled(plan);
  SteppedController controller(settled.cluster);
  controller.close_session(kB2);
  controller.register_again(kB2);
  // b2 is in the ISR of all of them again, and leads those that an operator gives back.
  model::AlterPartitionRequest grown{kB3, settled.epoch_of(kB3), {}};
  for (std::uint16_t p = 0; p < 10; ++p) {
    const auto& info = controller.controller().partitions[p];
    grown.partitions.push_back({model::PartitionId{p}, info.state.leader_epoch, info.partition_epoch, {kB3, kB2}, {}});
  }
  controller.answer_to<model::AlterPartitionResponse>(kB3, ChannelKind::alter_partition, grown);
  const auto led_by_b2 = [&] {
    int count = 0;
    for (const auto& info : controller.controller().partitions) count += info.state.leader == kB2 ? 1 : 0;
    return count;
  };
  for (std::uint16_t p = 0; p < 8; ++p) controller.act(model::Elect{model::PartitionId{p}, false});
  REQUIRE(led_by_b2() == 8);
  SUBCASE("a new controller looks five seconds after it took over") {
    controller.write(kB2, model::zk_delete(model::paths::controller()));
    CHECK(controller.is_armed(model::TimerKind::rebalance_check, model::seconds(5)));
  }
  SUBCASE("two of ten") {
    controller.give(model::TimerFired{{model::TimerKind::rebalance_check}});
    CHECK(led_by_b2() == 10);
  }
  SUBCASE("one of ten") {
    controller.act(model::Elect{model::PartitionId{8}, false});
    controller.give(model::TimerFired{{model::TimerKind::rebalance_check}});
    CHECK(led_by_b2() == 9);
    CHECK(controller.is_armed(model::TimerKind::rebalance_check, model::seconds(300)));
  }
}

// --- reassignment ---------------------------------------------------------------------------------------------

// KafkaController.onPartitionReassignment, phases A and B.
TEST_CASE("a reassignment starts new replicas, and when they are in the ISR it elects, and deletes the old ones") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.act(model::Reassign{kT0, {kB1, kB3}});
  CHECK(controller.orders() ==
        "b1 LeaderAndIsr 0:L2/1{2,3} new\n"
        "b1 UpdateMetadata {1,2,3} 0:L2/1{2,3}\n"
        "b1 LeaderAndIsr 0:L2/1{2,3} new\n"
        "b1 UpdateMetadata {1,2,3} 0:L2/1{2,3}\n"
        "b2 LeaderAndIsr 0:L2/1{2,3}\n"
        "b2 UpdateMetadata {1,2,3} 0:L2/1{2,3}\n"
        "b2 UpdateMetadata {1,2,3} 0:L2/1{2,3}\n"
        "b3 LeaderAndIsr 0:L2/1{2,3}\n"
        "b3 UpdateMetadata {1,2,3} 0:L2/1{2,3}\n"
        "b3 UpdateMetadata {1,2,3} 0:L2/1{2,3}\n");
  model::AlterPartitionRequest grown = alter(settled, {kB2, kB3, kB1});
  grown.partitions[0].leader_epoch = controller.state(kT0).leader_epoch;
  grown.partitions[0].partition_epoch = controller.controller().partitions[0].partition_epoch;
  CHECK(altered(controller, grown).error == ErrorCode::none);
  CHECK(controller.orders() ==
        "b1 UpdateMetadata {1,2,3} 0:L2/1{2,3,1}\n"
        "b1 LeaderAndIsr 0:L1/2{2,3,1}\n"
        "b1 UpdateMetadata {1,2,3} 0:L1/2{2,3,1}\n"
        "b1 LeaderAndIsr 0:L1/3{3,1}\n"
        "b1 UpdateMetadata {1,2,3} 0:L1/3{3,1}\n"
        "b1 UpdateMetadata {1,2,3} 0:L1/3{3,1}\n"
        "b2 UpdateMetadata {1,2,3} 0:L2/1{2,3,1}\n"
        "b2 UpdateMetadata {1,2,3} 0:L1/2{2,3,1}\n"
        "b2 UpdateMetadata {1,2,3} 0:L1/3{3,1}\n"
        "b2 StopReplica 0\n"
        "b2 StopReplica 0 delete\n"
        "b2 UpdateMetadata {1,2,3} 0:L1/3{3,1}\n"
        "b3 UpdateMetadata {1,2,3} 0:L2/1{2,3,1}\n"
        "b3 LeaderAndIsr 0:L1/2{2,3,1}\n"
        "b3 UpdateMetadata {1,2,3} 0:L1/2{2,3,1}\n"
        "b3 LeaderAndIsr 0:L1/3{3,1}\n"
        "b3 UpdateMetadata {1,2,3} 0:L1/3{3,1}\n"
        "b3 UpdateMetadata {1,2,3} 0:L1/3{3,1}\n");
  CHECK(controller.controller().partitions[0].assignment == model::ReplicaAssignment{{kB1, kB3}, {}, {}});
  const auto stored = std::get<model::TopicInfo>(model::find(controller.znodes(), model::paths::topic(kT))->data);
  REQUIRE(stored.assignment.size() == 2);
  CHECK(stored.assignment[0] == model::ReplicaAssignment{{kB1, kB3}, {}, {}});
  CHECK(stored.assignment[1] == model::ReplicaAssignment{{kB3, kB2}, {}, {}});
}

// KafkaController.validateReplicas.
TEST_CASE("a partition is not moved to a broker that is dead") {
  Plan plan = three_brokers();
  add_topic(plan, "t", {{kB1, kB2}});
  const Settled settled(plan);
  SteppedController controller(settled.cluster);
  controller.close_session(kB3);
  controller.act(model::Reassign{kT0, {kB1, kB3}});
  REQUIRE(controller.told<model::ReassignmentRefused>().size() == 1);
  CHECK(controller.told<model::ReassignmentRefused>()[0].error == ErrorCode::invalid_replica_assignment);
}

TEST_CASE("a partition that is not there is not moved") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.act(model::Reassign{kT2, {kB1, kB3}});
  REQUIRE(controller.told<model::ReassignmentRefused>().size() == 1);
  CHECK(controller.told<model::ReassignmentRefused>()[0].error == ErrorCode::unknown_topic_or_partition);
}

// KIP-455: a reassignment that is under way is replaced by the next one.
TEST_CASE("a replica that only an abandoned reassignment was adding is deleted") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.act(model::Reassign{kT0, {kB1, kB3}});
  std::size_t stops = 2;  // it leaves the ISR, then it is deleted
  SUBCASE("as it is") {}
  SUBCASE("by a controller that deletes at once") {
    controller.rules.removed_replicas_leave_isr_first = false;
    stops = 1;
  }
  controller.act(model::Reassign{kT0, {kB2, kB3}});
  CHECK(controller.orders_to<model::StopReplicaRequest>(kB1).size() == stops);
  CHECK(controller.controller().partitions[0].assignment == model::ReplicaAssignment{{kB2, kB3}, {}, {}});
}

// KafkaController.onBrokerStartup, maybeResumeReassignments.
TEST_CASE("a reassignment goes on when a broker of its target comes back") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.act(model::Reassign{kT0, {kB1, kB3}});
  controller.close_session(kB3);
  const model::LeaderEpoch before = controller.state(kT0).leader_epoch;
  controller.register_again(kB3);
  CHECK(controller.state(kT0).leader_epoch == before + 1);
}

TEST_CASE("a reassignment to where the partition is begins a leader epoch and changes nothing else") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  const model::Zxid before = controller.znodes().last_zxid;
  controller.act(model::Reassign{kT0, {kB2, kB3}});
  CHECK(controller.znodes().last_zxid == before + 2);  // the epoch, and the assignment as it was
  CHECK(controller.orders() ==
        "b1 UpdateMetadata {1,2,3} 0:L2/1{2,3}\n"
        "b1 UpdateMetadata {1,2,3} 0:L2/1{2,3}\n"
        "b2 LeaderAndIsr 0:L2/1{2,3}\n"
        "b2 UpdateMetadata {1,2,3} 0:L2/1{2,3}\n"
        "b2 UpdateMetadata {1,2,3} 0:L2/1{2,3}\n"
        "b3 LeaderAndIsr 0:L2/1{2,3}\n"
        "b3 UpdateMetadata {1,2,3} 0:L2/1{2,3}\n"
        "b3 UpdateMetadata {1,2,3} 0:L2/1{2,3}\n");
}

TEST_CASE("a new controller goes on with a reassignment, whose new replicas have been told already") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.act(model::Reassign{kT0, {kB1, kB3}});
  controller.write(kB2, model::zk_delete(model::paths::controller()));
  CHECK(controller.orders() ==
        "b1 UpdateMetadata {1,2,3}\n"
        "b1 LeaderAndIsr 0:L2/1{2,3}\n"
        "b1 UpdateMetadata {1,2,3} 0:L2/1{2,3} 1:L3/0{3,2}\n"
        "b1 LeaderAndIsr 0:L2/2{2,3} new\n"
        "b1 UpdateMetadata {1,2,3} 0:L2/2{2,3}\n"
        "b2 UpdateMetadata {1,2,3}\n"
        "b2 LeaderAndIsr 0:L2/1{2,3} 1:L3/0{3,2}\n"
        "b2 UpdateMetadata {1,2,3} 0:L2/1{2,3} 1:L3/0{3,2}\n"
        "b2 LeaderAndIsr 0:L2/2{2,3}\n"
        "b2 UpdateMetadata {1,2,3} 0:L2/2{2,3}\n"
        "b3 UpdateMetadata {1,2,3}\n"
        "b3 LeaderAndIsr 0:L2/1{2,3} 1:L3/0{3,2}\n"
        "b3 UpdateMetadata {1,2,3} 0:L2/1{2,3} 1:L3/0{3,2}\n"
        "b3 LeaderAndIsr 0:L2/2{2,3}\n"
        "b3 UpdateMetadata {1,2,3} 0:L2/2{2,3}\n");
}

// PartitionReassignmentIsrChangeHandler: up to 2.6 the leader writes its ISR itself, and the controller watches it.
TEST_CASE("under 2.6 a reassignment is completed when the leader has written the new replica into the ISR") {
  const Settled settled(two_partitions("2.6"));
  SteppedController controller(settled.cluster);
  controller.act(model::Reassign{kT0, {kB1, kB3}});
  REQUIRE(controller.controller().partitions[0].assignment.adding == Replicas{kB1});
  const model::Path path = model::paths::partition_state(kT, 0);
  model::PartitionState state = std::get<model::PartitionState>(model::find(controller.znodes(), path)->data);
  state.isr.push_back(kB1);
  controller.write(kB2, model::zk_set(path, state, -1));
  CHECK(controller.controller().partitions[0].assignment == model::ReplicaAssignment{{kB1, kB3}, {}, {}});
  CHECK(controller.orders_to<model::StopReplicaRequest>(kB2).size() == 2);
}

}  // namespace controller_elections_test
