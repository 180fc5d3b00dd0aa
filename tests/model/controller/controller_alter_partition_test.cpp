// Which ISRs the controller of ZooKeeper mode writes for a leader that asks (KafkaController.tryProcessAlterPartition).
#include <string>

#include <doctest/doctest.h>

#include "tests/support/model/controller/stepped_controller.h"

namespace controller_alter_partition_test {

using namespace sim::test;
using model::ChannelKind;
using model::ErrorCode;
using model::Replicas;

TEST_CASE("an ISR that a leader asks for is written, told to everybody, and the same request again changes nothing") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  for (const bool is_first : {true, false}) {
    const auto result = altered(controller, alter(settled, {kB2}));
    CHECK(result.error == ErrorCode::none);
    CHECK(result.leader == kB2);
    CHECK(result.leader_epoch == 0);
    CHECK(result.partition_epoch == 1);
    CHECK(result.isr == Replicas{kB2});
    CHECK(controller.zookeeper_requests() == (is_first ? 1 : 0));
    if (!is_first) continue;
    CHECK(controller.orders() ==
          "b1 UpdateMetadata {1,2,3} 0:L2/0{2}\n"
          "b2 UpdateMetadata {1,2,3} 0:L2/0{2}\n"
          "b3 UpdateMetadata {1,2,3} 0:L2/0{2}\n");
  }
  model::AlterPartitionRequest again = alter(settled, {kB2});
  again.partitions[0].partition_epoch = 1;
  CHECK(altered(controller, again).partition_epoch == 1);
  again.partitions[0].partition_epoch = 2;  // the leader has heard from a later controller
  CHECK(altered(controller, again).error == ErrorCode::not_controller);
}

TEST_CASE("an ISR is not written over a state that the controller has not seen") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  const model::PartitionState state = controller.state(kT0);
  controller.write(kB2, model::zk_set(model::paths::partition_state(kT, 0), state, -1));
  CHECK(altered(controller, alter(settled, {kB2})).error == ErrorCode::invalid_update_version);
  CHECK(shown(controller.state(kT0).isr) == "{2,3}");
}

// KafkaController.tryProcessAlterPartition.
TEST_CASE("an ISR is refused by its epochs and for members that do not live, in this order") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  REQUIRE(altered(controller, alter(settled, {kB2})).partition_epoch == 1);
  const auto error_of = [&](model::PartitionId p, model::LeaderEpoch leader_epoch, model::PartitionEpoch epoch) {
    model::AlterPartitionRequest request = alter(settled, {kB2, kB3});
    request.partitions[0].partition = p;
    request.partitions[0].leader_epoch = leader_epoch;
    request.partitions[0].partition_epoch = epoch;
    return altered(controller, request).error;
  };
  CHECK(error_of(kT2, 0, 0) == ErrorCode::unknown_topic_or_partition);
  CHECK(controller.orders() == "");                         // nobody hears of a partition without a state
  CHECK(error_of(kT0, 1, 1) == ErrorCode::not_controller);  // the leader has heard from a later controller
  CHECK(error_of(kT0, 0, 2) == ErrorCode::not_controller);
  CHECK(error_of(kT0, 0, 0) == ErrorCode::invalid_update_version);
  CHECK(controller.zookeeper_requests() == 0);
  controller.close_session(kB3);
  CHECK(error_of(kT1, 0, 0) == ErrorCode::fenced_leader_epoch);
  model::AlterPartitionRequest as_it_is = alter(settled, {kB2});
  as_it_is.partitions[0].partition = kT1;
  CHECK(altered(controller, as_it_is).error == ErrorCode::fenced_leader_epoch);
  const model::LeaderEpoch now = controller.state(kT0).leader_epoch;
  CHECK(error_of(kT0, now, controller.controller().partitions[0].partition_epoch) == ErrorCode::ineligible_replica);
  CHECK(controller.state(kT0).isr == Replicas{kB2});
}

TEST_CASE("an older incarnation of a broker, and one that is gone, change no ISR") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  model::AlterPartitionRequest request = alter(settled, {kB2});
  const auto error = [&] {
    return controller.answer_to<model::AlterPartitionResponse>(kB2, ChannelKind::alter_partition, request).error;
  };
  --request.broker_epoch;
  CHECK(error() == ErrorCode::stale_broker_epoch);
  ++request.broker_epoch;
  controller.close_session(kB2);
  CHECK(error() == ErrorCode::stale_broker_epoch);
  request.broker_epoch = -1;
  CHECK(error() == ErrorCode::stale_broker_epoch);
}

TEST_CASE("before KIP-841 a dead broker may join the ISR, and where no epochs are compared a late ISR counts") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  REQUIRE(altered(controller, alter(settled, {kB2})).partition_epoch == 1);
  model::AlterPartitionRequest request = alter(settled, {kB2, kB3});
  SUBCASE("KIP-841") {
    controller.close_session(kB3);
    controller.rules.isr_admits_only_live = false;
    request.partitions[0].leader_epoch = controller.state(kT0).leader_epoch;
    request.partitions[0].partition_epoch = controller.controller().partitions[0].partition_epoch;
  }
  SUBCASE("epochs") { controller.rules.isr_writes_compare_epochs = false; }
  SUBCASE("KIP-380") {
    controller.rules.requests_name_broker_epoch = false;
    request.broker_epoch = -1;
    request.partitions[0].partition_epoch = 1;
  }
  CHECK(altered(controller, request).error == ErrorCode::none);
  CHECK(shown(controller.state(kT0).isr) == "{2,3}");
}

// The guard of KAFKA-6082 finds a newer /controller_epoch.
TEST_CASE("a controller that has been replaced without knowing changes no ISR, and does not say why") {
  const Settled settled(two_partitions());
  SteppedController controller(settled.cluster);
  controller.write(kB2, model::zk_set(model::paths::controller_epoch(), model::ControllerEpochInfo{2}, -1));
  const auto request = alter(settled, {kB2});
  CHECK(controller.answer_to<model::AlterPartitionResponse>(kB2, ChannelKind::alter_partition, request).error ==
        ErrorCode::unknown_server_error);
  CHECK(shown(controller.state(kT0).isr) == "{2,3}");
  controller.rules.controller_writes_are_guarded = false;
  CHECK(altered(controller, request).error == ErrorCode::none);
}

}  // namespace controller_alter_partition_test
