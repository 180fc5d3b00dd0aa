// What a leader does with the controller's answer to an ISR change (Partition.submitAlterPartition,
// DelayedOperations.checkAndCompleteAll).
#include <utility>
#include <variant>
#include <vector>

#include <doctest/doctest.h>

#include "tests/support/model/broker/leading_broker.h"

namespace isr_commits_test {

using namespace sim::test;
using model::AlterPartitionRequest;
using model::ChannelKind;
using model::ErrorCode;
using model::PendingIsr;
using model::Replicas;
using model::TimerKind;

namespace {

struct Leader : LeadingBroker {
  using LeadingBroker::LeadingBroker;
  model::ConnectionId channel() {
    const model::AlterPartitionChannel& alter = (*this)->memory.alter_partition;
    return {kBroker, alter.controller, ChannelKind::alter_partition, 0, alter.connection};
  }
  void connect() { open(channel()); }
  void settle(ErrorCode error, const Replicas& isr = {}) {
    model::AlterPartitionResponse response;
    response.partitions.push_back({kPartition0, error, kBroker, partition().leader_epoch, 1, isr});
    receive(channel(), response);
  }
  void refuse(ErrorCode error) {
    model::AlterPartitionResponse response;
    response.error = error;
    receive(channel(), response);
  }
  // b3 has not fetched for longer than replica.lag.time.max.ms, and b1 has all records.
  void shrink() {
    wait(model::seconds(11));
    fetch(kOne, log().end());
    fire(TimerKind::isr_check);
    REQUIRE(partition().proposed == Replicas{kBroker, kOne});
  }
};

}  // namespace

TEST_CASE("with a committed shrink the high watermark goes on: consumers are answered first, then acks=all") {
  Leader leader;
  leader.produce(batch_of(1), model::Acks::all);
  model::FetchRequest request{model::kNoNode, model::milliseconds(500), 1, {{kPartition0, 0, model::kNoEpoch, 0}}};
  request.client = kConsumer;
  leader.ask(kConsumer, ChannelKind::client, request);
  leader.shrink();
  leader.connect();
  CHECK(leader.partition().high_watermark == 0);
  leader.settle(ErrorCode::none, {kBroker, kOne});
  CHECK(leader.partition().high_watermark == 1);
  CHECK(leader.partition().proposed.empty());
  REQUIRE(leader.effects().sends.size() == 2);
  CHECK(std::holds_alternative<model::FetchResponse>(leader.effects().sends[0].body));
  CHECK(std::holds_alternative<model::ProduceResponse>(leader.effects().sends[1].body));
}

TEST_CASE("a change that the controller did not attempt is over, and the next check proposes it again") {
  for (const ErrorCode error : {ErrorCode::operation_not_attempted, ErrorCode::ineligible_replica}) {
    Leader leader;
    leader.shrink();
    leader.connect();
    leader.settle(error);
    CHECK(leader.partition().pending == PendingIsr::none);
    CHECK(leader.partition().proposed.empty());
    leader.fire(TimerKind::isr_check);
    CHECK(leader.only<AlterPartitionRequest>().partitions[0].new_isr == Replicas{kBroker, kOne});
  }
}

TEST_CASE("a change that was not sent yet is in the way of another one, as one without an answer is") {
  Leader leader;
  leader.shrink();
  leader.move_to(kBroker);  // in a new epoch, while the channel still connects
  leader.wait(model::seconds(11));
  leader.fetch(kOne, 0);
  leader.fire(TimerKind::isr_check);
  REQUIRE(leader.told<model::IsrChangeRefused>().size() == 1);
  CHECK(leader.told<model::IsrChangeRefused>()[0].error == ErrorCode::operation_not_attempted);
  leader.connect();
  REQUIRE(leader.only<AlterPartitionRequest>().partitions.size() == 1);
  CHECK(leader.only<AlterPartitionRequest>().partitions[0].leader_epoch == 0);
}

TEST_CASE("a leader that is refused altogether says so of each change, and hears nothing of a request it gave up") {
  Leader leader;
  leader.shrink();
  leader.connect();
  leader.refuse(ErrorCode::stale_broker_epoch);
  REQUIRE(leader.told<model::IsrChangeRefused>().size() == 1);
  CHECK(leader.told<model::IsrChangeRefused>()[0].error == ErrorCode::stale_broker_epoch);
  leader.fire(TimerKind::alter_partition_retry);
  leader.fire(TimerKind::alter_partition_timeout);
  leader.fire(TimerKind::alter_partition_retry);
  for (const ErrorCode late : {ErrorCode::stale_broker_epoch, ErrorCode::not_controller}) {
    leader.refuse(late);
    CHECK(leader.effects().arms.empty());
    CHECK(leader.effects().closes.empty());
  }
}

TEST_CASE("one check proposes every ISR that has to shrink, and the next one comes after half of the time they have") {
  KraftBroker broker(led_config({{kBroker, kOne}, {kBroker, kOne}}));
  broker.run();
  broker.commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, {kBroker, kOne}, {kBroker, kOne}, kBroker},
                 model::PartitionRecord{kPartition1, {kBroker, kOne}, {kBroker, kOne}, kBroker}});
  broker.wait(model::seconds(11));
  broker.fire(TimerKind::isr_check);
  CHECK(broker.told<model::IsrShrinkProposed>().size() == 2);
  CHECK(broker.armed_ms(TimerKind::isr_check, 5'000));
  broker.rules.isr_check_is_periodic = false;  // a planted defect
  broker.fire(TimerKind::isr_check);
  CHECK(broker.armed_ms(TimerKind::isr_check, 50));
}

TEST_CASE("a connection to the controller that opens after it was given up carries nothing") {
  Leader leader;
  leader.shrink();
  const model::ConnectionId late = leader.channel();
  leader.fire(TimerKind::alter_partition_timeout);
  leader.open(late);
  leader.fire(TimerKind::alter_partition_retry);
  CHECK(leader.connects(ChannelKind::alter_partition).size() == 1);
  CHECK(leader.sent<AlterPartitionRequest>().empty());
}

TEST_CASE("planted: a leader that knows no leaving replicas names no broker epoch for them") {
  Leader leader({kBroker, kOne});
  leader.rules.kraft.leader_knows_leaving_replicas = false;
  model::PartitionChangeRecord leaving;
  leaving.partition = kPartition0;
  leaving.assignment = model::ReplicaAssignment{{kBroker, kOne, kThree}, {}, {kOne}};
  leader.commit({leaving});
  leader.fetch(kThree, 0);
  leader.connect();
  const auto request = leader.only<AlterPartitionRequest>();
  REQUIRE(request.partitions[0].isr_epochs.size() == 3);
  CHECK(request.partitions[0].isr_epochs[0] == kEpoch);
  CHECK(request.partitions[0].isr_epochs[1] == -1);
}

}  // namespace isr_commits_test
