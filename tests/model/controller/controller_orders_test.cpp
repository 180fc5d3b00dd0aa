// What the controller of ZooKeeper mode orders which broker to do, and what it answers to brokers.
#include <string>
#include <variant>
#include <vector>

#include <doctest/doctest.h>

#include "tests/support/model/controller/stepped_controller.h"

namespace controller_orders_test {

using namespace sim::test;
using model::Brokers;
using model::ChannelKind;
using model::ErrorCode;
using model::kNoNode;
using model::NodeId;
using model::Replicas;
using sim::Plan;

// --- brokers come and go --------------------------------------------------------------------------------

// KafkaController.onBrokerFailure: partitions without a leader get one, then the replicas become offline.
TEST_CASE("when a broker dies its partitions get another leader first, then it leaves the ISRs") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  const model::Zxid before = controller.znodes().last_zxid;
  controller.close_session(kB3);
  CHECK(controller.znodes().last_zxid == before + 3);  // its session, the new leader, the ISR that it followed in
  REQUIRE(controller.closes().size() == 1);
  CHECK(controller.closes()[0].server == kB3);
  CHECK(controller.orders() ==
        "b1 UpdateMetadata {1,2} 1:L2/1{2}\n"
        "b1 UpdateMetadata {1,2} 1:L2/1{2} 0:L2/1{2}\n"
        "b2 LeaderAndIsr 1:L2/1{2}\n"
        "b2 UpdateMetadata {1,2} 1:L2/1{2}\n"
        "b2 LeaderAndIsr 1:L2/1{2} 0:L2/1{2}\n"
        "b2 UpdateMetadata {1,2} 1:L2/1{2} 0:L2/1{2}\n");
}

// KafkaController.onBrokerStartup.
TEST_CASE("a broker that comes back hears of all partitions before it is told which replicas it has") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.close_session(kB3);
  controller.register_again(kB3);
  CHECK(controller.orders() ==
        "b1 UpdateMetadata {1,2,3}\n"
        "b1 UpdateMetadata {1,2,3} 0:L2/1{2} 1:L2/1{2}\n"
        "b2 UpdateMetadata {1,2,3}\n"
        "b2 UpdateMetadata {1,2,3} 0:L2/1{2} 1:L2/1{2}\n"
        "b3 UpdateMetadata {1,2,3} 0:L2/1{2} 1:L2/1{2}\n"
        "b3 LeaderAndIsr 0:L2/1{2} 1:L2/1{2}\n"
        "b3 UpdateMetadata {1,2,3} 0:L2/1{2} 1:L2/1{2}\n");
  const auto orders = controller.orders_to<model::LeaderAndIsrRequest>(kB3);
  REQUIRE(orders.size() == 1);
  CHECK(orders[0].controller == kB1);
  CHECK(orders[0].controller_epoch == controller.controller().epoch);
  CHECK(orders[0].broker_epoch > settled.epoch_of(kB3));  // of the new registration (KIP-380)
  CHECK(orders[0].partitions[0].partition_epoch == 1);
  CHECK(orders[0].partitions[0].controller_epoch == 1);
  CHECK(orders[0].partitions[0].replicas == Replicas{kB2, kB3});
  controller.close_session(kB2);
  controller.register_again(kB2);
  CHECK(controller.controller().live == Brokers{kB1, kB2, kB3});
  REQUIRE(controller.controller().live_epochs.size() == 3);
  CHECK(controller.controller().live_epochs[2] == orders[0].broker_epoch);
}

// KIP-380: its registration is a newer one than the controller knows.
TEST_CASE("a broker that bounced unseen has failed, and comes back, on a new connection") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  model::ZkOp end;
  end.type = model::ZkOpType::close_session;
  controller.prepare(kB3, end);
  controller.register_again(kB3);
  REQUIRE(controller.told<model::ControllerSeesBrokers>().size() == 1);
  CHECK(controller.told<model::ControllerSeesBrokers>()[0].bounced == Brokers{kB3});
  REQUIRE(controller.closes().size() == 1);
  CHECK(controller.closes()[0].server == kB3);
  CHECK(shown(controller.state(kT1).isr) == "{2}");
  REQUIRE(controller.orders_to<model::LeaderAndIsrRequest>(kB3).size() == 1);
  const model::Znode* registration = model::find(controller.znodes(), model::paths::broker_id(kB3));
  CHECK(controller.orders_to<model::LeaderAndIsrRequest>(kB3)[0].broker_epoch == registration->stat.czxid);
}

TEST_CASE("a broker that comes before any partition hears who lives") {
  Plan plan = three_brokers();
  add_topic(plan, "t", {{kB2, kB3}});
  create_topic(plan, kT, at_s(50));
  const Settled settled(plan);
  SteppedController controller(settled.cluster);
  controller.close_session(kB3);
  controller.register_again(kB3);
  CHECK(controller.orders_to<model::UpdateMetadataRequest>(kB3).size() == 1);
}

TEST_CASE("before KIP-380 nobody notices that a broker bounced unseen") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.rules.broker_epochs = false;
  model::ZkOp end;
  end.type = model::ZkOpType::close_session;
  controller.prepare(kB3, end);
  controller.register_again(kB3);
  CHECK(controller.told<model::ControllerSeesBrokers>().empty());
  CHECK(shown(controller.state(kT1).isr) == "{3,2}");
}

// An empty ISR would not say who has the data.
TEST_CASE("the last replica stays in the ISR when it dies, and the partition has no leader") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  bool stays = true;
  SUBCASE("as it is") {}
  SUBCASE("with an ISR that may become empty") { stays = controller.rules.last_isr_member_stays = false; }
  controller.close_session(kB3);
  controller.close_session(kB2);
  CHECK(controller.state(kT0).leader == kNoNode);
  CHECK(shown(controller.state(kT0).isr) == (stays ? "{2}" : "{}"));
}

TEST_CASE("a controller that does not elect when a broker fails leaves its partitions without a leader") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.rules.broker_failure_elects = false;
  controller.close_session(kB3);
  CHECK(controller.state(kT1).leader == kNoNode);
}

TEST_CASE("a controller that is left alone knows that nobody lives, not even itself") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.close_session(kB2);
  controller.close_session(kB3);
  controller.write(kB1, model::zk_delete(model::paths::broker_id(kB1)));
  REQUIRE(controller.told<model::ControllerSeesBrokers>().size() == 1);
  CHECK(controller.told<model::ControllerSeesBrokers>()[0].deleted == Brokers{kB1});
}

TEST_CASE("of a broker without replicas the others hear only that it is gone") {
  Plan plan = three_brokers();
  add_topic(plan, "t", {{kB1, kB2}});
  const Settled settled(plan);
  SteppedController controller(settled.cluster);
  controller.close_session(kB3);
  CHECK(controller.orders() ==
        "b1 UpdateMetadata {1,2}\n"
        "b2 UpdateMetadata {1,2}\n");
}

TEST_CASE(
    "a new topic's replicas are told that it is new, those that live are its ISR, and everybody hears who leads") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  const auto create = [&] {
    model::TopicInfo info;
    info.assignment.push_back({{kB3, kB2}, {}, {}});
    controller.write(kB1, model::zk_create(model::paths::topic(kU), info, false));
  };
  SUBCASE("all live") {
    create();
    CHECK(controller.orders() ==
          "b1 UpdateMetadata {1,2,3} 2:L3/0{3,2}\n"
          "b2 LeaderAndIsr 2:L3/0{3,2} new\n"
          "b2 UpdateMetadata {1,2,3} 2:L3/0{3,2}\n"
          "b3 LeaderAndIsr 2:L3/0{3,2} new\n"
          "b3 UpdateMetadata {1,2,3} 2:L3/0{3,2}\n");
    CHECK(controller.zookeeper_requests() == 5);  // the topics, the new one, and three znodes of its partition
    CHECK(controller.controller().partitions[0].phase == model::PartitionPhase::online);
  }
  SUBCASE("one is dead") {
    controller.close_session(kB3);
    create();
    CHECK(controller.state(kT2).isr == Replicas{kB2});
    CHECK(controller.state(kT2).leader == kB2);
  }
  SUBCASE("all are dead: it stays new until one of them comes") {
    controller.close_session(kB3);
    controller.close_session(kB2);
    create();
    CHECK(controller.orders() == "");
    SUBCASE("and the controller stays") {}
    SUBCASE("and there is another controller") { controller.write(kB1, model::zk_delete(model::paths::controller())); }
    controller.register_again(kB3);
    CHECK(shown(controller.state(kT2).isr) == "{3}");
    CHECK(controller.orders_to<model::LeaderAndIsrRequest>(kB3)[0].partitions.size() == 2);  // the new one comes later
  }
}

// --- controlled shutdown ---------------------------------------------------------------------------------

// KafkaController.doControlledShutdown.
TEST_CASE("a broker that shuts down hands over what it leads, then leaves the ISRs and stops fetching") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  const auto ask = [&](NodeId broker, model::BrokerEpoch epoch) {
    return controller.answer_to<model::ControlledShutdownResponse>(broker, ChannelKind::controlled_shutdown,
                                                                   model::ControlledShutdownRequest{broker, epoch});
  };
  CHECK(ask(kB3, settled.epoch_of(kB3) - 1).error == ErrorCode::stale_broker_epoch);
  CHECK(controller.orders() == "");
  const auto granted = ask(kB3, settled.epoch_of(kB3));
  CHECK(granted.error == ErrorCode::none);
  CHECK(granted.remaining.empty());
  CHECK(controller.orders() ==
        "b1 UpdateMetadata {1,2,3} 1:L2/1{2}\n"
        "b1 UpdateMetadata {1,2,3} 0:L2/1{2}\n"
        "b2 LeaderAndIsr 1:L2/1{2}\n"
        "b2 UpdateMetadata {1,2,3} 1:L2/1{2}\n"
        "b2 LeaderAndIsr 0:L2/1{2}\n"
        "b2 UpdateMetadata {1,2,3} 0:L2/1{2}\n"
        "b3 LeaderAndIsr 1:L2/1{2}\n"
        "b3 UpdateMetadata {1,2,3} 1:L2/1{2}\n"
        "b3 StopReplica 0\n"
        "b3 UpdateMetadata {1,2,3} 0:L2/1{2}\n"
        "b3 StopReplica 0\n");
  CHECK(ask(kB3, -1).error == ErrorCode::none);  // again, and without an epoch as older brokers do
  // b2 leads alone: nobody can take over, and it is told so.
  const auto left = ask(kB2, settled.epoch_of(kB2));
  CHECK(left.error == ErrorCode::none);
  CHECK(left.remaining.size() == 2);
  controller.close_session(kB3);
  CHECK(ask(kB3, settled.epoch_of(kB3)).error == ErrorCode::broker_not_available);
  CHECK(controller.controller().shutting_down == Brokers{kB2});
}

TEST_CASE("a broker that shuts down takes partitions without another replica along") {
  Plan plan = three_brokers();
  add_topic(plan, "t", {{kB2}, {kB2, kB3, kB1}});
  const Settled settled(plan);
  SteppedController controller(settled.cluster);
  const auto ask = [&](NodeId broker) {
    return controller.answer_to<model::ControlledShutdownResponse>(broker, ChannelKind::controlled_shutdown,
                                                                   model::ControlledShutdownRequest{broker, -1});
  };
  SUBCASE("nobody is elected for them") {
    CHECK(ask(kB2).remaining.empty());
    CHECK(controller.told<model::ElectionFailed>().empty());
    CHECK(controller.state(kT0).leader == kB2);
  }
  SUBCASE("and hears of no election any more, only of the ISR") {
    ask(kB3);
    controller.close_session(kB2);
    CHECK(controller.state(kT1).leader == kB1);
    CHECK(controller.orders_to<model::LeaderAndIsrRequest>(kB3).size() == 1);
  }
}

// --- the office --------------------------------------------------------------------------------------------------

TEST_CASE("a controller that sees another name in /controller resigns, and orders nothing any more") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.write(kB2, model::zk_set(model::paths::controller(), model::ControllerInfo{kB2}, -1));
  REQUIRE(controller.told<model::ControllerResigned>().size() == 1);
  CHECK(controller.told<model::ControllerRaceLost>().empty());  // it did not run
  CHECK(controller.closes().size() == 3);
  controller.close_session(kB3);
  CHECK(controller.zookeeper_requests() == 0);
  model::TopicInfo info;
  info.assignment.push_back({{kB3, kB2}, {}, {}});
  controller.write(kB2, model::zk_create(model::paths::topic(kU), info, false));
  CHECK(controller.zookeeper_requests() == 0);
  controller.write(kB2, model::zk_create(model::paths::isr_change_prefix(), model::IsrChangeInfo{}, false, true));
  CHECK(controller.zookeeper_requests() == 0);
  controller.give(model::TimerFired{{model::TimerKind::rebalance_check}});
  CHECK_FALSE(controller.is_armed(model::TimerKind::rebalance_check, model::seconds(300)));
  controller.act(model::Elect{kT1, true});
  CHECK(controller.zookeeper_requests() == 0);
  CHECK(controller.orders() == "");
  controller.act(model::Reassign{kT0, {kB1}});
  REQUIRE(controller.told<model::ReassignmentRefused>().size() == 1);
  CHECK(controller.told<model::ReassignmentRefused>()[0].error == ErrorCode::not_controller);
  const auto request = alter(settled, {kB2});
  CHECK(controller.answer_to<model::AlterPartitionResponse>(kB2, ChannelKind::alter_partition, request).error ==
        ErrorCode::not_controller);
  CHECK(controller
            .answer_to<model::ControlledShutdownResponse>(kB2, ChannelKind::controlled_shutdown,
                                                          model::ControlledShutdownRequest{kB2, -1})
            .error == ErrorCode::stale_controller_epoch);
  controller.write(kB2, model::zk_set(model::paths::controller(), model::ControllerInfo{kB3}, -1));
  CHECK(controller.told<model::ControllerResigned>().empty());  // it has no office left
}

TEST_CASE("a new controller tells everybody who lives, then each broker its partitions, and everybody who leads them") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.write(kB2, model::zk_delete(model::paths::controller()));
  REQUIRE(controller.told<model::BelievesController>().size() == 1);
  CHECK(controller.orders() ==
        "b1 UpdateMetadata {1,2,3}\n"
        "b1 UpdateMetadata {1,2,3} 0:L2/0{2,3} 1:L3/0{3,2}\n"
        "b2 UpdateMetadata {1,2,3}\n"
        "b2 LeaderAndIsr 0:L2/0{2,3} 1:L3/0{3,2}\n"
        "b2 UpdateMetadata {1,2,3} 0:L2/0{2,3} 1:L3/0{3,2}\n"
        "b3 UpdateMetadata {1,2,3}\n"
        "b3 LeaderAndIsr 0:L2/0{2,3} 1:L3/0{3,2}\n"
        "b3 UpdateMetadata {1,2,3} 0:L2/0{2,3} 1:L3/0{3,2}\n");
  CHECK(controller.orders_to<model::UpdateMetadataRequest>(kB2)[0].controller_epoch == 2);
  CHECK_FALSE(controller.is_armed(model::TimerKind::rebalance_check, model::seconds(5)));  // it is switched off
  // What it writes from now on is its own decision.
  REQUIRE(altered(controller, alter(settled, {kB2})).error == ErrorCode::none);
  CHECK(controller.state(kT0).controller_epoch == 2);
  CHECK(controller.state(kT1).controller_epoch == 1);
  // Topic u is not there yet.
  CHECK(controller.controller().partitions[2].phase == model::PartitionPhase::unknown);
}

TEST_CASE("every state that a controller writes bears its epoch") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.write(kB2, model::zk_delete(model::paths::controller()));
  SUBCASE("an ISR that a leader asked for") { altered(controller, alter(settled, {kB2})); }
  SUBCASE("an ISR without a dead replica") { controller.close_session(kB3); }
  SUBCASE("a new leader epoch") { controller.act(model::Reassign{kT0, {kB2, kB3}}); }
  const model::Znode* state = model::find(controller.znodes(), model::paths::partition_state(kT, 0));
  CHECK(std::get<model::PartitionState>(state->data).controller_epoch == 2);
}

// KafkaController.onControllerFailover: ReplicaStateMachine.startup comes before PartitionStateMachine.startup.
TEST_CASE("a new controller tells what it has read, takes the dead out of the ISRs, and then elects") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.prepare(kB1, model::zk_delete(model::paths::controller()));
  controller.close_session(kB3);
  const auto orders = controller.orders_to<model::LeaderAndIsrRequest>(kB2);
  REQUIRE(orders.size() == 3);
  CHECK(shown(orders[0].partitions[0].isr) == "{2,3}");
  CHECK(orders[0].partitions[1].leader == kB3);
  CHECK(controller.state(kT1).leader == kB2);
  CHECK(controller.state(kT1).leader_epoch == 2);  // without a leader, then with b2
}

TEST_CASE("a new controller that elects before it removes dead replicas does both once") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.rules.failover_removes_dead_replicas_first = false;
  controller.prepare(kB1, model::zk_delete(model::paths::controller()));
  SUBCASE("one replica is dead") {
    controller.close_session(kB3);
    CHECK(shown(controller.state(kT0).isr) == "{2}");
    CHECK(controller.state(kT1).leader == kB2);
  }
  SUBCASE("all are dead") {
    model::ZkOp end;
    end.type = model::ZkOpType::close_session;
    controller.prepare(kB3, end);
    controller.close_session(kB2);
    CHECK(controller.told<model::ElectionFailed>().size() == 2);  // one for each partition
  }
}

// KafkaController.initializeControllerContext reads the state of every partition first.
TEST_CASE("a new controller of many partitions is silent while it reads them") {
  Plan plan = two_partitions();
  plan.config.other_partitions.count = 1'000;
  const Settled settled(plan);
  SteppedController controller(settled.cluster);
  controller.write(kB2, model::zk_delete(model::paths::controller()));
  CHECK(controller.is_armed(model::TimerKind::take_time, model::milliseconds(140)));
  CHECK(controller.orders() == "");
  controller.give(model::TimerFired{{model::TimerKind::take_time}});
  CHECK(controller.orders_to<model::LeaderAndIsrRequest>(kB2).size() == 1);
  CHECK(controller.orders_to<model::LeaderAndIsrRequest>(kB2)[0].other_partitions == 1'000);
}

// --- ISR change notifications (up to 2.6)
// -----------------------------------------------------------------------------

TEST_CASE("under 2.6 the controller reads every partition that notifications name, tells everybody and deletes them") {
  const Settled settled(two_partitions("2.6"));
  SteppedController controller(settled.cluster);
  const auto shrink = [&](int number, NodeId leader) {
    const model::PartitionState state{leader, 0, {leader}, 1};
    controller.prepare(leader, model::zk_set(model::paths::partition_state(kT, number), state, -1));
    model::IsrChangeInfo info;
    info.partitions.push_back(model::partition_id(number));
    controller.prepare(leader, model::zk_create(model::paths::isr_change_prefix(), info, false, true));
  };
  shrink(0, kB2);
  shrink(1, kB3);
  controller.give(model::Connected{{kB1, kNoNode, ChannelKind::client, 0, 0}});
  CHECK(controller.orders() ==
        "b1 UpdateMetadata {1,2,3} 0:L2/0{2} 1:L3/0{3}\n"
        "b2 UpdateMetadata {1,2,3} 0:L2/0{2} 1:L3/0{3}\n"
        "b3 UpdateMetadata {1,2,3} 0:L2/0{2} 1:L3/0{3}\n");
  CHECK(model::children_of(controller.znodes(), model::paths::isr_changes()).empty());
  CHECK(controller.told<model::ControllerMoved>().empty());
  controller.close_session(kB3);  // and it goes on
  CHECK(controller.orders() != "");
}

// KafkaController.onControllerFailover: deleteIsrChangeNotifications.
TEST_CASE("a new controller deletes the notifications that it finds, since it reads every state anyway") {
  const Settled settled(two_partitions("2.6"));
  SteppedController controller(settled.cluster);
  controller.write(kB2, model::zk_set(model::paths::controller(), model::ControllerInfo{kB2}, -1));
  model::IsrChangeInfo info;
  info.partitions.push_back(kT0);
  controller.write(kB2, model::zk_create(model::paths::isr_change_prefix(), info, false, true));
  controller.write(kB2, model::zk_delete(model::paths::controller()));
  CHECK(model::children_of(controller.znodes(), model::paths::isr_changes()).empty());
  CHECK(controller.orders_to<model::UpdateMetadataRequest>(kB1).size() == 2);
}

// The guard of KAFKA-6082 again.
TEST_CASE("a controller that has been replaced learns it when it deletes a notification") {
  const Settled settled(two_partitions("2.6"));
  SteppedController controller(settled.cluster);
  controller.write(kB2, model::zk_set(model::paths::controller_epoch(), model::ControllerEpochInfo{2}, -1));
  model::IsrChangeInfo info;
  info.partitions.push_back(kT0);
  controller.write(kB2, model::zk_create(model::paths::isr_change_prefix(), info, false, true));
  CHECK(controller.told<model::ControllerMoved>().size() == 1);
}

// --- requests on their way (ControllerChannelManager, RequestSendThread)
// -------------------------------------------------

TEST_CASE("a control request that is not answered is sent again after 100 ms, before any other") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.brokers_answer = false;
  controller.close_session(kB3);
  REQUIRE(controller.orders() ==
          "b1 UpdateMetadata {1,2} 1:L2/1{2}\n"
          "b2 LeaderAndIsr 1:L2/1{2}\n");
  const model::ConnectionId via = controller.sent()[0].via;
  SUBCASE("its connection is gone") { controller.give(model::Disconnected{via, model::DisconnectReason::reset}); }
  SUBCASE("controller.socket.timeout.ms is over") {
    controller.give(model::TimerFired{{model::TimerKind::sender_timeout, 2}});
    REQUIRE(controller.closes().size() == 1);
    CHECK(controller.closes()[0] == via);
  }
  CHECK(controller.is_armed(model::TimerKind::sender_backoff, model::milliseconds(100)));
  controller.give(model::Disconnected{via, model::DisconnectReason::reset});  // of a connection that is gone
  CHECK(controller.orders() == "");
  // A connection that does not open is given up as well.
  controller.give(model::TimerFired{{model::TimerKind::sender_backoff, 2}});
  CHECK(controller.closes().empty());
  controller.give(model::TimerFired{{model::TimerKind::sender_timeout, 2}});
  CHECK(controller.closes().size() == 1);
  CHECK(controller.is_armed(model::TimerKind::sender_backoff, model::milliseconds(100)));
  controller.brokers_answer = true;
  controller.give(model::TimerFired{{model::TimerKind::sender_backoff, 2}});
  CHECK(controller.orders().starts_with("b2 LeaderAndIsr 1:L2/1{2}\nb2 UpdateMetadata"));
  CHECK(controller.sent()[0].via.number > via.number);
  controller.give(model::TimerFired{{model::TimerKind::sender_timeout, 3}});  // b3 has no connection any more
  CHECK(controller.closes().empty());
}

}  // namespace controller_orders_test
