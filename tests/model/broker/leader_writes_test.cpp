// What a leader makes of a ProduceRequest: acks, errors, and the sequence numbers of an idempotent producer.
#include <cstdint>
#include <limits>
#include <utility>

#include <doctest/doctest.h>

#include "tests/support/model/broker/leading_broker.h"

namespace leader_writes_test {

using namespace sim::test;
using model::Acks;
using model::ErrorCode;
using model::kUnknownOffset;
using model::Offset;
using model::TimerKind;

namespace {

std::pair<ErrorCode, Offset> outcome(const model::ProduceResult& result) { return {result.error, result.base_offset}; }
std::pair<ErrorCode, Offset> at(Offset offset) { return {ErrorCode::none, offset}; }
std::pair<ErrorCode, Offset> refused(ErrorCode error) { return {error, kUnknownOffset}; }

std::pair<ErrorCode, Offset> write(LeadingBroker& leader, const model::Batch& batch) {
  leader.produce(batch);
  return outcome(leader.produced());
}

}  // namespace

// KafkaApis.sendNoOpResponseExemptThrottle and closeConnection: with acks=0 there is no response that could carry an
// error.
TEST_CASE("with acks=0 a write that fails closes the producer's connection, and one that succeeds says nothing") {
  LeadingBroker leader;
  leader.produce(batch_of(1), Acks::none);
  CHECK(leader.log().end() == 1);
  CHECK(leader.effects().sends.empty());
  CHECK(leader.effects().closes.empty());
  leader.move_to(kOne);
  const model::ConnectionId via = leader.produce(batch_of(1), Acks::none);
  CHECK(leader.log().end() == 1);
  CHECK(leader.effects().sends.empty());
  REQUIRE(leader.effects().closes.size() == 1);
  CHECK(leader.effects().closes[0] == via);
  const std::size_t served = leader->memory.served.size();
  leader.produce(batch_of(1), Acks::none);
  CHECK(leader->memory.served.size() == served);  // nothing is left of the one before
  // Who waits for a response gets the error and keeps the connection.
  CHECK(write(leader, batch_of(1)) == refused(ErrorCode::not_leader_or_follower));
  CHECK(leader.effects().closes.empty());
}

TEST_CASE("with acks=0 one partition that fails is enough to close the connection, whichever it is") {
  KraftBroker broker(led_config({{kOne, kBroker}, {kBroker, kOne}}));
  broker.run();
  broker.commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, {kOne, kBroker}, {kOne, kBroker}, kOne},
                 model::PartitionRecord{kPartition1, {kBroker, kOne}, {kBroker, kOne}, kBroker}});
  model::ProduceRequest request;
  request.acks = Acks::none;
  for (const model::PartitionId p : {kPartition0, kPartition1}) request.partitions.push_back({p, batch_of(1)});
  broker.receive(broker.accept(kProducer, model::ChannelKind::client), request);
  CHECK(broker.log(1).end() == 1);
  CHECK(broker.closes(model::ChannelKind::client));
}

// KIP-951.
TEST_CASE("a broker that does not lead says who does, and since when, unless it is older than that") {
  LeadingBroker leader;
  leader.produce(batch_of(1));
  CHECK(leader.produced().leader == model::kNoNode);  // it is the one
  leader.move_to(kOne);
  for (const bool names : {true, false}) {
    leader.rules.refusals_name_new_leader = names;
    leader.produce(batch_of(1));
    CHECK(leader.produced().leader == (names ? kOne : model::kNoNode));
    CHECK(leader.produced().leader_epoch == (names ? 1 : model::kNoEpoch));
  }
}

TEST_CASE("in KRaft mode the metadata has the configuration of a new log, and nobody is asked for it") {
  const LeadingBroker leader;
  CHECK_FALSE(leader.is_running(TimerKind::first_log));
  LeadingBroker other;
  CHECK(other->memory.zk.pending.empty());
}

TEST_CASE("a write to a partition that this broker does not lead, or does not know, is refused with the reason") {
  KraftBroker broker(led_config({{kBroker, kOne}, {kOne, kBroker}, {kBroker, kOne}}));
  broker.run();
  broker.commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, {kBroker, kOne}, {kBroker, kOne}, kBroker},
                 model::PartitionRecord{kPartition1, {kOne, kBroker}, {kOne, kBroker}, kOne}});
  model::ProduceRequest request;
  request.acks = Acks::leader;
  for (const model::PartitionId p : {kPartition0, kPartition1, model::PartitionId{2}})
    request.partitions.push_back({p, batch_of(3)});
  broker.receive(broker.accept(kProducer, model::ChannelKind::client), request);
  const auto response = broker.only<model::ProduceResponse>();
  REQUIRE(response.partitions.size() == 3);
  CHECK(outcome(response.partitions[0]) == at(0));
  CHECK(outcome(response.partitions[1]) == refused(ErrorCode::not_leader_or_follower));
  CHECK(outcome(response.partitions[2]) == refused(ErrorCode::unknown_topic_or_partition));
  CHECK(broker.log(1).end() == 0);
}

// --- idempotence ----------------------------------------------------------------------------------

// ProducerStateEntry.NUM_BATCHES_TO_RETAIN: as many as max.in.flight.requests.per.connection may be at most.
TEST_CASE("a leader knows the last five batches of each producer again, and appends none of them twice") {
  LeadingBroker leader;
  for (std::int32_t sequence = 0; sequence < 7; ++sequence) {
    CHECK(write(leader, batch_of(1, sequence)) == at(2 * sequence));
    write(leader, batch_of(1, sequence, 0, kOtherProducer));
  }
  for (std::int32_t sequence = 2; sequence < 7; ++sequence) {
    CHECK(write(leader, batch_of(1, sequence)) == at(2 * sequence));
  }
  CHECK(write(leader, batch_of(1, 1)) == refused(ErrorCode::out_of_order_sequence_number));
  CHECK(leader.log().end() == 14);
  CHECK(write(leader, batch_of(1)) == at(14));  // without a sequence it is a new record every time
  CHECK(write(leader, batch_of(1)) == at(15));
}

TEST_CASE("planted: a leader that knows no batch again appends it twice, one that checks no order takes any") {
  LeadingBroker leader;
  leader.rules.recognises_duplicates = false;
  CHECK(write(leader, batch_of(1, 0)) == at(0));
  CHECK(write(leader, batch_of(1, 0)) == at(1));
  leader.rules.checks_sequence_order = false;
  CHECK(write(leader, batch_of(1, 7)) == at(2));
}

// ProducerAppendInfo.checkSequence, checkProducerEpoch.
TEST_CASE("a batch has to follow the producer's last one, and a new producer epoch begins with sequence 0") {
  LeadingBroker without;
  CHECK(write(without, batch_of(1)) == at(0));
  CHECK(write(without, batch_of(1, 5)) == at(1));  // a record without a sequence says nothing of the next one
  LeadingBroker leader;
  CHECK(write(leader, batch_of(2, 5)) == at(0));  // nothing is known of the producer: any sequence may begin
  CHECK(write(leader, batch_of(1, 8)) == refused(ErrorCode::out_of_order_sequence_number));
  CHECK(write(leader, batch_of(3, 5)) == refused(ErrorCode::out_of_order_sequence_number));  // it is not that batch
  CHECK(write(leader, batch_of(1, 7)) == at(2));
  CHECK(write(leader, batch_of(1, 8, 1)) == refused(ErrorCode::out_of_order_sequence_number));
  CHECK(write(leader, batch_of(2, 5, 1)) == refused(ErrorCode::out_of_order_sequence_number));  // as in epoch 0
  CHECK(write(leader, batch_of(1, 0, 1)) == at(3));
  CHECK(write(leader, batch_of(1, 8, 0)) == refused(ErrorCode::invalid_producer_epoch));
  CHECK(write(leader, batch_of(1, 1, 1)) == at(4));
}

TEST_CASE("sequence numbers go on at 0 after the largest one") {
  constexpr std::int32_t kLargest = std::numeric_limits<std::int32_t>::max();
  LeadingBroker leader;
  CHECK(write(leader, batch_of(2, kLargest - 1)) == at(0));
  CHECK(write(leader, batch_of(1, 1)) == refused(ErrorCode::out_of_order_sequence_number));
  CHECK(write(leader, batch_of(1, 0)) == at(2));
  CHECK(write(leader, batch_of(1, 0)) == at(2));  // it is that one again
}

// --- acks=all -------------------------------------------------------------------------------------

TEST_CASE("acks=all is answered when the high watermark has passed the batch, or with a time-out") {
  LeadingBroker leader;
  const model::ConnectionId via = leader.produce(batch_of(2), Acks::all);
  CHECK(leader.effects().sends.empty());
  CHECK(leader.armed_ms(TimerKind::produce_wait, 1'500));
  leader.fetch(kOne, 2);
  leader.fetch(kThree, 1);
  CHECK(leader.sent<model::ProduceResponse>().empty());
  leader.fetch(kThree, 2);
  CHECK(outcome(leader.produced()) == at(0));
  CHECK(leader.effects().sends.back().via == via);
  CHECK_FALSE(leader.is_running(TimerKind::produce_wait));

  leader.produce(batch_of(1), Acks::all);
  leader.give(model::TimerFired{leader.effects().arms.back().key});
  CHECK(outcome(leader.produced()) == refused(ErrorCode::request_timed_out));
  CHECK(leader.log().end() == 3);        // the record stays, and may be committed yet
  leader.fire(TimerKind::produce_wait);  // a late one has nothing to end
  CHECK(leader.effects().sends.empty());
}

TEST_CASE("acks=all to two partitions is answered when both are decided") {
  KraftBroker broker(led_config({{kBroker, kOne}, {kBroker, kOne}}));
  broker.run();
  broker.commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, {kBroker, kOne}, {kBroker, kOne}, kBroker},
                 model::PartitionRecord{kPartition1, {kBroker, kOne}, {kBroker, kOne}, kBroker}});
  model::ProduceRequest request;
  request.acks = Acks::all;
  request.timeout = model::seconds(1);
  request.partitions.push_back({kPartition0, batch_of(1)});
  request.partitions.push_back({kPartition1, batch_of(1)});
  broker.receive(broker.accept(kProducer, model::ChannelKind::client), request);
  const model::ConnectionId via = broker.accept(kOne, model::ChannelKind::fetch);
  const auto fetch = [&](Offset first, Offset second) {
    broker.receive(via, model::FetchRequest{
                            kOne,
                            model::milliseconds(0),
                            1,
                            {{kPartition0, 0, model::kNoEpoch, first}, {kPartition1, 0, model::kNoEpoch, second}}});
    return broker.sent<model::ProduceResponse>();
  };
  CHECK(fetch(0, 1).empty());
  CHECK(broker.told<model::AcksAllAnswered>().size() == 1);
  SUBCASE("or with a time-out for the one that is not") {
    broker.fire(TimerKind::produce_wait);
    CHECK(broker.told<model::AcksAllAnswered>().empty());
    const auto late = broker.only<model::ProduceResponse>();
    CHECK(outcome(late.partitions[0]) == refused(ErrorCode::request_timed_out));
    CHECK(outcome(late.partitions[1]) == at(0));
  }
  SUBCASE("with the second one") {
    request.acks = Acks::leader;
    request.partitions = {{kPartition1, batch_of(1)}};
    broker.receive(broker.accept(kProducer, model::ChannelKind::client), request);
    CHECK(fetch(0, 2).empty());
    CHECK(broker.told<model::AcksAllAnswered>().empty());
    const auto answered = fetch(1, 2);
    REQUIRE(answered.size() == 1);
    CHECK(broker.told<model::AcksAllAnswered>().size() == 1);  // the other one was decided before
    CHECK(outcome(answered[0].partitions[0]) == at(0));
    CHECK(outcome(answered[0].partitions[1]) == at(0));
  }
}

TEST_CASE("a batch that comes again with acks=all waits for the same high watermark as the first time") {
  LeadingBroker leader;
  leader.produce(batch_of(2, 0), Acks::all);
  leader.produce(batch_of(2, 0), Acks::all);
  CHECK(leader.effects().sends.empty());
  CHECK(leader.log().end() == 2);
  leader.fetch(kOne, 2);
  leader.fetch(kThree, 2);
  CHECK(leader.sent<model::ProduceResponse>().size() == 2);
}

// Partition.maybeIncrementLeaderHW looks at the clock only when it is called.
TEST_CASE("a replica outside the ISR holds acks=all back while it is caught up, until the next write finds it late") {
  LeadingBroker leader;
  for (const model::NodeId follower : {kOne, kThree}) leader.fetch(follower, 0);
  model::PartitionChangeRecord shrunk;
  shrunk.partition = kPartition0;
  shrunk.isr = model::Replicas{kBroker, kOne};
  leader.commit({shrunk});
  leader.produce(batch_of(1), Acks::all);
  leader.fetch(kOne, 1);
  CHECK(leader.partition().high_watermark == 0);
  leader.wait(model::seconds(11));
  leader.produce(batch_of(1));
  CHECK(leader.partition().high_watermark == 1);
  CHECK(leader.sent<model::ProduceResponse>().size() == 2);
}

// ReplicaManager.appendToLocalLog, Partition.checkEnoughReplicasReachOffset.
TEST_CASE(
    "an ISR below min.insync.replicas refuses acks=all before the append, and fails it when it shrinks after it") {
  LeadingBroker small({kBroker}, 2);
  small.produce(batch_of(1), Acks::all);
  CHECK(outcome(small.produced()) == refused(ErrorCode::not_enough_replicas));
  CHECK(small.log().end() == 0);
  CHECK(write(small, batch_of(1)) == at(0));          // acks=1 does not ask for it
  CHECK(small.partition().high_watermark == 0);       // but nobody reads it yet (KAFKA-15583)
  small.rules.min_isr_checked_before_append = false;  // a planted defect
  small.produce(batch_of(1), Acks::all);
  CHECK(outcome(small.produced()).first == ErrorCode::not_enough_replicas);
  CHECK(small.log().end() == 2);

  LeadingBroker leader({kBroker, kOne}, 2);
  leader.produce(batch_of(1), Acks::all);
  CHECK(leader.effects().sends.empty());
  leader.rules.high_watermark_may_move = [](const model::Partition&, std::int32_t) { return true; };  // before 3.7
  model::PartitionChangeRecord shrunk;
  shrunk.partition = kPartition0;
  shrunk.isr = model::Replicas{kBroker};
  leader.commit({shrunk, model::BrokerRegistrationChangeRecord{kOne, 5, model::FenceChange::fence, false},
                 model::BrokerRegistrationChangeRecord{kThree, 9, model::FenceChange::fence, false}});
  CHECK(outcome(leader.produced()) == refused(ErrorCode::not_enough_replicas_after_append));
}

TEST_CASE("a producer that is gone is waited for by nobody") {
  LeadingBroker leader;
  leader.give(model::Disconnected{leader.produce(batch_of(1), Acks::all), model::DisconnectReason::reset});
  CHECK_FALSE(leader.is_running(TimerKind::produce_wait));
  leader.give(model::Disconnected{leader.fetch(kOne, 1), model::DisconnectReason::reset});
  CHECK_FALSE(leader.is_running(TimerKind::fetch_wait));
}

TEST_CASE("min.insync.replicas asks for no more replicas than the partition has") {
  KraftBroker broker(led_config({{kBroker, kOne}}, 3));
  broker.run();
  broker.commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, {kBroker, kOne}, {kBroker, kOne}, kBroker}});
  model::ProduceRequest request;
  request.partitions.push_back({kPartition0, batch_of(1)});
  broker.receive(broker.accept(kProducer, model::ChannelKind::client), request);
  CHECK(broker.sent<model::ProduceResponse>().empty());  // it waits for b1
  CHECK(broker.log().end() == 1);
  broker.rules.min_isr_capped_by_replicas = false;
  broker.receive(broker.accept(kProducer, model::ChannelKind::client), request);
  CHECK(broker.only<model::ProduceResponse>().partitions[0].error == ErrorCode::not_enough_replicas);
}

TEST_CASE("planted: a leader that does not wait for the high watermark acknowledges acks=all at once") {
  LeadingBroker leader;
  leader.rules.acks_all_waits_for_high_watermark = false;
  leader.produce(batch_of(2), Acks::all);
  CHECK(outcome(leader.produced()) == at(0));
  REQUIRE(leader.told<model::AcksAllAnswered>().size() == 1);
  CHECK(leader.told<model::AcksAllAnswered>()[0].high_watermark == 0);
}

}  // namespace leader_writes_test
