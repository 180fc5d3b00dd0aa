// What an idempotent producer does with its sequence numbers when a batch fails for good, and when it writes to several
// partitions (clients TransactionManager, RecordAccumulator).
#include "tests/support/model/client/driven_producer.h"

namespace producer_sequences_test {

using namespace model;
using namespace model::test::producing;

namespace {

// Records come one a second, and the test says to which partition.
Driven to_two_partitions() {
  ClusterConfig config = two_brokers(2);
  config.producers[0].enable_idempotence = true;
  config.producers[0].retries = 2'147'483'647;
  config.producers[0].interval = seconds(1);
  Driven driven(config);
  driven.boot();
  return driven;
}
void write_to(Driven& driven, PartitionId partition) {
  driven.choice = static_cast<std::uint32_t>(index(partition));
  driven.producer.memory.chosen = -1;  // the sticky partition is chosen anew
  driven.advance(seconds(1));
}
ProduceData take_data(Driven& driven) {
  const auto request = driven.take<ProduceRequest>(kB1);
  REQUIRE(request.has_value());
  REQUIRE(request->partitions.size() == 1);
  return request->partitions[0];
}
// A record that the leader appends.
void write_well(Driven& driven, PartitionId partition) {
  write_to(driven, partition);
  REQUIRE(take_data(driven).partition == partition);
  driven.reply_produce(kB1, ErrorCode::none, 0, partition);
}

}  // namespace

TEST_CASE("a request says how many replicas are to have it, and how long the leader may wait for them") {
  Driven driven(two_brokers(1));
  driven.settings().acks = Acks::leader;
  driven.settings().request_timeout = milliseconds(7'000);
  driven.boot();
  const auto request = driven.take<ProduceRequest>(kB1);
  REQUIRE(request.has_value());
  CHECK(request->acks == Acks::leader);
  CHECK(request->timeout == milliseconds(7'000));
  const auto looks = std::find_if(driven.timers.begin(), driven.timers.end(),
                                  [](const auto& timer) { return timer.key.kind == TimerKind::client_timeout; });
  REQUIRE(looks != driven.timers.end());
  CHECK(looks->due == driven.now.us + 7'001'000);
}

TEST_CASE("each partition has its own sequence, and begins at 0 in a producer epoch that another one began") {
  Driven driven = to_two_partitions();
  CHECK(take_data(driven).batch.first_sequence == 0);
  driven.reply_produce(kB1, ErrorCode::none, 0);
  write_to(driven, kP1);
  const ProduceData other = take_data(driven);
  CHECK(other.partition == kP1);
  CHECK(other.batch.first_sequence == 0);
  driven.reply_produce(kB1, ErrorCode::none, 0, kP1);
  write_to(driven, kP0);
  CHECK(take_data(driven).batch.first_sequence == 1);
  driven.reply_produce(kB1, ErrorCode::out_of_order_sequence_number);  // the leader has lost what came before
  driven.advance(milliseconds(100));
  const ProduceData again = take_data(driven);
  CHECK(again.batch.first_sequence == 0);
  CHECK(again.batch.producer_epoch == 1);
  driven.reply_produce(kB1, ErrorCode::none, 1);
  write_to(driven, kP1);
  const ProduceData next = take_data(driven);
  CHECK(next.partition == kP1);
  CHECK(next.batch.first_sequence == 0);
  CHECK(next.batch.producer_epoch == 1);
}

TEST_CASE("what is in flight in the old producer epoch is waited for before its partition begins the new one") {
  Driven driven = to_two_partitions();
  take_data(driven);
  driven.reply_produce(kB1, ErrorCode::none, 0);
  write_to(driven, kP0);
  take_data(driven);
  write_to(driven, kP1);
  CHECK(take_data(driven).batch.producer_epoch == 0);
  driven.reply_produce(kB1, ErrorCode::out_of_order_sequence_number);
  driven.advance(milliseconds(100));
  CHECK(take_data(driven).partition == kP0);
  write_to(driven, kP1);
  CHECK_FALSE(driven.take<ProduceRequest>(kB1));
  driven.reply_produce(kB1, ErrorCode::none, 0, kP1);
  const ProduceData next = take_data(driven);
  CHECK(next.partition == kP1);
  CHECK(next.batch.first_sequence == 0);
  CHECK(next.batch.producer_epoch == 1);
}

// Sender.failBatch: the leader never expects the sequences behind a batch that it will not get.
TEST_CASE("after a batch that failed for good the next one begins a producer epoch") {
  Driven driven(idempotent());
  driven.settings().interval = seconds(1);
  driven.boot();
  driven.take_batch(kB1);
  bool is_unknown = false;
  SUBCASE("the leader has refused it") { driven.reply_produce(kB1, ErrorCode::invalid_request); }
  SUBCASE("nobody knows whether the leader has it") {
    driven.reply_produce(kB1, ErrorCode::unknown_server_error);
    is_unknown = true;
  }
  REQUIRE(driven.failed.size() == 1);
  CHECK(driven.failed[0].outcome_unknown == is_unknown);
  driven.advance(seconds(1));
  const Batch next = driven.take_batch(kB1);
  CHECK(next.first_value == 1);
  CHECK(next.first_sequence == 0);
  CHECK(next.producer_epoch == 1);
}

TEST_CASE("a batch that was numbered anew and is refused for its old number begins no further epoch") {
  Driven driven(idempotent());
  driven.boot();
  driven.take_batch(kB1);
  driven.advance(milliseconds(50));
  driven.take_batch(kB1);
  driven.reply_produce(kB1, ErrorCode::invalid_request);  // the second one has sequence 0 from now on
  driven.reply_produce(kB1, ErrorCode::out_of_order_sequence_number);
  CHECK(driven.producer.memory.producer_epoch == 1);
  driven.sends.clear();
  driven.advance(milliseconds(120));
  const Batch again = driven.take_batch(kB1);
  CHECK(again.first_value == 1);
  CHECK(again.first_sequence == 0);
  CHECK(again.producer_epoch == 1);
}

TEST_CASE("with max.in.flight.requests.per.connection=1 a request waits for the answer to the one before") {
  ClusterConfig config = two_brokers(2);
  config.producers[0].max_in_flight = 1;
  config.producers[0].interval = seconds(1);
  Driven driven(config);
  driven.boot();
  take_data(driven);
  write_to(driven, kP1);
  CHECK_FALSE(driven.take<ProduceRequest>(kB1));
  driven.reply_produce(kB1, ErrorCode::none, 0);
  CHECK(take_data(driven).partition == kP1);
}

TEST_CASE("in a new producer epoch the leader expects sequence 0, and refuses nothing else for good") {
  Driven driven(idempotent());
  driven.settings().interval = seconds(1);
  driven.boot();
  const auto refuse = [&](ErrorCode error) {
    driven.take_batch(kB1);
    driven.reply_produce(kB1, error);
    driven.advance(milliseconds(100));
  };
  refuse(ErrorCode::unknown_producer_id);
  CHECK(driven.producer.memory.producer_epoch == 1);
  for (Offset offset = 0; offset < 3; ++offset) {
    const Batch batch = driven.take_batch(kB1);
    CHECK(batch.producer_epoch == 1);
    CHECK(batch.first_sequence == offset);
    driven.reply_produce(kB1, ErrorCode::none, offset);
    driven.advance(seconds(1));
  }
  refuse(ErrorCode::out_of_order_sequence_number);
  CHECK(driven.producer.memory.producer_epoch == 2);
  driven.take_batch(kB1);
  driven.reply_produce(kB1, ErrorCode::none, 3);
  driven.advance(seconds(1));
  refuse(ErrorCode::out_of_order_sequence_number);  // of sequence 1, the next one
  CHECK(driven.producer.memory.producer_epoch == 3);
}

TEST_CASE("once metadata is known no record fails for want of it") {
  Driven driven(two_brokers(1));
  driven.boot();
  driven.give(TimerFired{{TimerKind::metadata_timeout, 0}});
  CHECK(driven.failed.empty());
}

// RecordAccumulator.drain looks at what is full or has lingered only to find the brokers that are ready.
TEST_CASE("a batch that has lingered takes along what lingers for the same broker") {
  ClusterConfig config = two_brokers(2);
  config.producers[0].linger = milliseconds(1'500);
  config.producers[0].interval = seconds(1);
  Driven driven(config);
  driven.boot();
  driven.choice = 1;
  driven.producer.memory.chosen = -1;
  driven.advance(milliseconds(1'499));
  CHECK_FALSE(driven.take<ProduceRequest>(kB1));
  driven.advance(milliseconds(1));
  const auto request = driven.take<ProduceRequest>(kB1);
  REQUIRE(request.has_value());
  CHECK(request->partitions.size() == 2);
}

// In Kafka it joins the batch that is there. In the model it has one of its own, since other records lie between them.
TEST_CASE("a record that comes to a lingering batch waits no longer than that") {
  ClusterConfig config = two_brokers(2);
  config.producers[0].linger = milliseconds(2'500);
  config.producers[0].interval = seconds(1);
  config.producers[0].count = 3;
  Driven driven(config);
  driven.boot();
  write_to(driven, kP1);
  write_to(driven, kP0);
  CHECK_FALSE(driven.take<ProduceRequest>(kB1));
  driven.advance(milliseconds(500));
  const auto request = driven.take<ProduceRequest>(kB1);
  REQUIRE(request.has_value());
  REQUIRE(request->partitions.size() == 2);
  CHECK(request->partitions[0].batch.first_value == 0);
  CHECK(request->partitions[0].batch.count == 2);
  CHECK(driven.producer.numbers.value_at(0, 1) == 2);
  CHECK(request->partitions[1].batch.first_value == 1);
  CHECK_FALSE(driven.take<ProduceRequest>(kB1));
}

// Sender.sendProducerData chooses how long the thread sleeps before it looks for what has expired.
TEST_CASE("what is behind a batch that expired during its back-off is sent when that would have ended") {
  Driven driven(two_brokers(1));
  driven.settings().retries = 10;
  driven.settings().count = 2;
  driven.settings().interval = milliseconds(300);
  driven.settings().delivery_timeout = milliseconds(500);
  driven.settings().retry_backoff = driven.settings().retry_backoff_max = milliseconds(600);
  driven.boot();
  driven.take_batch(kB1);
  driven.reply_produce(kB1, ErrorCode::not_enough_replicas);
  driven.advance(milliseconds(599));
  CHECK(driven.failed.size() == 1);
  CHECK_FALSE(driven.take<ProduceRequest>(kB1));
  driven.advance(milliseconds(1));
  CHECK(driven.take_batch(kB1).first_value == 1);
}

TEST_CASE("a producer without records asks for nothing") {
  Driven driven(two_brokers(1));
  driven.settings().count = 0;
  driven.give(Started{});
  CHECK(driven.connects.empty());
  CHECK(driven.timers.empty());
}

TEST_CASE("a producer that got no producer id waits for retry.backoff.ms, whatever else happens") {
  Driven driven(idempotent());
  driven.give(Started{});
  driven.open(kB1);
  driven.reply_metadata(kB1, kB1);
  REQUIRE(driven.take<InitProducerIdRequest>(kB1));
  driven.reply(kB1, InitProducerIdResponse{ErrorCode::broker_not_available});
  driven.advance(milliseconds(79));  // a record has fallen due
  driven.give(TimerFired{{TimerKind::metadata_refresh, 1}});
  CHECK_FALSE(driven.take<InitProducerIdRequest>(kB1));
  driven.advance(milliseconds(1));
  CHECK(driven.take<InitProducerIdRequest>(kB1));
}

TEST_CASE("what a partition had acknowledged in one producer epoch does not count in the next") {
  Driven driven = to_two_partitions();
  take_data(driven);
  driven.reply_produce(kB1, ErrorCode::none, 0);
  for (int i = 0; i != 3; ++i) write_well(driven, kP1);
  write_to(driven, kP0);
  take_data(driven);
  driven.reply_produce(kB1, ErrorCode::unknown_producer_id);
  driven.advance(milliseconds(100));
  REQUIRE(take_data(driven).batch.producer_epoch == 1);
  driven.reply_produce(kB1, ErrorCode::none, 1);
  write_well(driven, kP1);
  write_to(driven, kP1);
  REQUIRE(take_data(driven).batch.first_sequence == 1);
  driven.reply_produce(kB1, ErrorCode::out_of_order_sequence_number, kUnknownOffset, kP1);  // of the next one
  CHECK(driven.producer.memory.producer_epoch == 2);
}

// RecordAccumulator.insertInSequenceOrder: every partition has a queue of its own.
TEST_CASE("a batch returns to its place among those of its partition, whatever waits for others") {
  Driven driven = to_two_partitions();
  take_data(driven);
  driven.reply_produce(kB1, ErrorCode::none, 0);
  for (const PartitionId partition : {kP0, kP0, kP1, kP1}) write_well(driven, partition);
  for (const PartitionId partition : {kP1, kP0, kP0}) {
    write_to(driven, partition);
    take_data(driven);
  }
  driven.reply_produce(kB1, ErrorCode::not_enough_replicas, kUnknownOffset, kP1);  // sequence 2
  driven.reply_produce(kB1, ErrorCode::out_of_order_sequence_number);              // the next one: it becomes 0
  driven.reply_produce(kB1, ErrorCode::out_of_order_sequence_number);              // this one has become 1
  driven.advance(milliseconds(200));
  CHECK(take_data(driven).partition == kP1);
  const ProduceData again = take_data(driven);
  CHECK(again.partition == kP0);
  CHECK(again.batch.first_sequence == 0);
}

TEST_CASE("a retry with another sequence is a planted defect; without idempotence it has none") {
  for (const bool is_idempotent : {true, false}) {
    Driven driven(is_idempotent ? idempotent() : two_brokers(1));
    driven.rules.retries_keep_sequence = false;
    driven.settings().retries = 10;
    driven.settings().count = 1;
    driven.boot();
    CHECK(driven.take_batch(kB1).first_sequence == (is_idempotent ? 0 : -1));
    driven.reply_produce(kB1, ErrorCode::not_enough_replicas);
    driven.advance(milliseconds(100));
    const Batch again = driven.take_batch(kB1);
    CHECK(again.first_sequence == (is_idempotent ? 1 : -1));
    CHECK(again.producer_epoch == (is_idempotent ? 0 : -1));
  }
}

TEST_CASE("a batch that failed for good begins no producer epoch without idempotence") {
  Driven driven(two_brokers(1));
  driven.settings().retries = 1;
  driven.boot();
  driven.reply_produce(kB1, ErrorCode::invalid_request);
  REQUIRE(driven.failed.size() == 1);
  CHECK(driven.producer.memory.producer_epoch == 0);
}

// Kafka's producer asks for another producer id then, which is not modelled.
TEST_CASE("a producer epoch has 16 bits: the last one does not end") {
  Driven driven(idempotent());
  driven.settings().interval = seconds(1);
  driven.producer.memory.producer_epoch = 32'767;
  driven.boot();
  driven.take_batch(kB1);
  driven.reply_produce(kB1, ErrorCode::invalid_request);
  driven.advance(seconds(1));
  CHECK(driven.take_batch(kB1).producer_epoch == 32'767);
}

// TransactionManager.canRetry.
TEST_CASE("a leader that does not know the producer gets the batch again in a new epoch") {
  Driven driven(idempotent());
  driven.settings().count = 1;
  driven.boot();
  driven.take_batch(kB1);
  driven.reply_produce(kB1, ErrorCode::unknown_producer_id);
  CHECK(driven.failed.empty());
  driven.advance(milliseconds(200));
  CHECK(driven.take_batch(kB1).producer_epoch == 1);
}

TEST_CASE("a leader that forgets the producer costs one epoch, however many batches it refuses") {
  Driven driven(idempotent());
  driven.settings().count = 2;
  driven.boot();
  driven.advance(milliseconds(50));
  for (std::int16_t epoch = 1; epoch != 3; ++epoch) {
    driven.reply_produce(kB1, ErrorCode::unknown_producer_id);
    driven.reply_produce(kB1, ErrorCode::unknown_producer_id);
    CHECK(driven.producer.memory.producer_epoch == epoch);
    driven.sends.clear();
    driven.advance(seconds(1));
    CHECK(driven.take_batch(kB1).producer_epoch == epoch);
  }
}

// InvalidProducerEpochException is no RetriableException.
TEST_CASE("a batch of an older producer epoch than the leader knows fails") {
  Driven driven(idempotent());
  driven.settings().interval = seconds(1);
  driven.boot();
  driven.take_batch(kB1);
  driven.reply_produce(kB1, ErrorCode::invalid_producer_epoch);
  REQUIRE(driven.failed.size() == 1);
  CHECK(driven.failed[0].error == ErrorCode::invalid_producer_epoch);
  driven.advance(seconds(1));
  const Batch next = driven.take_batch(kB1);
  CHECK(next.producer_epoch == 1);
  CHECK(next.first_sequence == 0);
}

// RecordAccumulator.mutePartition.
TEST_CASE("with one request in flight a partition waits for its answer, even if another broker leads by now") {
  Driven driven(two_brokers(1));
  driven.settings().max_in_flight = 1;
  driven.boot();
  driven.take_batch(kB1);
  driven.give(TimerFired{{TimerKind::metadata_refresh, 1}});
  driven.give(TimerFired{{TimerKind::metadata_refresh, 0}});
  driven.open(kB2);
  REQUIRE(driven.take<MetadataRequest>(kB2));
  driven.reply_metadata(kB2, kB2, 1);
  driven.advance(driven.settings().interval);
  CHECK_FALSE(driven.take<ProduceRequest>(kB2));
  driven.reply_produce(kB1, ErrorCode::none, 0);
  CHECK(driven.take<ProduceRequest>(kB2));
}

// BuiltInPartitioner.nextPartition.
TEST_CASE("records without a key go to partitions that have a leader, if there is one") {
  Driven driven(two_brokers(2));
  driven.give(Started{});
  driven.open(kB1);
  MetadataResponse answer;
  answer.brokers = {kB1, kB2};
  answer.partitions.push_back({kP0, ErrorCode::leader_not_available, kNoNode, 0});
  SUBCASE("one") {
    answer.partitions.push_back({kP1, ErrorCode::none, kB1, 0});
    driven.reply(kB1, answer);
    const auto request = driven.take<ProduceRequest>(kB1);
    REQUIRE(request.has_value());
    CHECK(request->partitions[0].partition == kP1);
  }
  SUBCASE("none") {
    answer.partitions.push_back({kP1, ErrorCode::leader_not_available, kNoNode, 0});
    driven.reply(kB1, answer);
    CHECK(waiting_batches(driven.producer).size() == 1);
  }
}

TEST_CASE("with a connection only what was asked on it is put off") {
  Driven driven(idempotent());
  SUBCASE("a producer id") {
    driven.give(Started{});
    driven.open(kB1);
    REQUIRE(driven.take<InitProducerIdRequest>(kB1));
    driven.lose(kB1);
    CHECK(driven.producer.memory.producer_id_backing_off);
  }
  SUBCASE("metadata") {
    driven.boot();
    driven.give(TimerFired{{TimerKind::metadata_refresh, 1}});
    driven.give(TimerFired{{TimerKind::metadata_refresh, 0}});
    REQUIRE(driven.take<MetadataRequest>(kB1));
    driven.lose(kB1);
    CHECK_FALSE(driven.producer.memory.producer_id_backing_off);
  }
}

TEST_CASE("a producer's connection minds its own timers, each at its time") {
  Driven driven(two_brokers(1));
  const TimerKey of_batch{TimerKind::produce_retry, 1}, connects{TimerKind::client_connect_timeout, 1};
  const auto state = [&] { return driven.producer.memory.links[0].state; };
  driven.give(Started{});
  driven.give(TimerFired{of_batch});
  CHECK(state() == LinkState::connecting);
  driven.open(kB1);
  driven.give(TimerFired{connects});
  driven.give(TimerFired{{TimerKind::client_backoff, 1}});
  CHECK(state() == LinkState::open);
  driven.lose(kB1);
  driven.give(TimerFired{of_batch});
  CHECK(state() == LinkState::backing_off);
}

TEST_CASE("records that wait for metadata fail one after the other, a minute each") {
  Driven driven(two_brokers(1));
  driven.give(Started{});
  driven.advance(seconds(121));
  REQUIRE(driven.failed.size() == 2);
  CHECK(driven.failed[0].first_value == 0);
  CHECK(driven.failed[1].first_value == 1);
}

TEST_CASE("the delivery time-out counts from the first record that is on its way") {
  Driven driven(two_brokers(1));
  driven.boot();
  const auto due = [&] {
    for (const Driven::Armed& timer : driven.timers) {
      if (timer.key.kind == TimerKind::delivery_timeout) return timer.due;
    }
    return std::int64_t{-1};
  };
  const std::int64_t first = due();
  CHECK(first == driven.settings().delivery_timeout.us);
  driven.advance(driven.settings().interval);
  CHECK(due() == first);
  driven.reply_produce(kB1, ErrorCode::none, 0);
  driven.advance(driven.settings().interval);
  CHECK(due() == first);  // it is armed once
}

}  // namespace producer_sequences_test
