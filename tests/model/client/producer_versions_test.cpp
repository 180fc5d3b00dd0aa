// What a producer decides otherwise than its predecessors did, rule by rule. producer_oracle_test.cpp compares all of
// it with Kafka's own.
#include <cstdint>
#include <vector>

#include "tests/support/model/client/driven_producer.h"

namespace producer_versions_test {

using namespace model;
using namespace model::test::producing;

namespace {

// The partitions of the first records, each sent alone and acknowledged.
std::vector<std::size_t> partitions_of_records(Partitioner partitioner, std::uint32_t choice) {
  Driven driven(two_brokers(3));
  driven.rules.partitioner = partitioner;
  driven.give(Started{});
  driven.open(kB1);
  driven.choice = choice;
  driven.reply_metadata(kB1, kB1);
  std::vector<std::size_t> partitions;
  for (std::int32_t value = 0; value != 6; ++value) {
    const auto request = driven.take<ProduceRequest>(kB1);
    REQUIRE(request.has_value());
    partitions.push_back(index(request->partitions[0].partition));
    driven.reply_produce(kB1, ErrorCode::none, value, request->partitions[0].partition);
    driven.advance(milliseconds(50));
  }
  return partitions;
}

}  // namespace

// DefaultPartitioner before KIP-480, StickyPartitionCache before KIP-794
TEST_CASE("records without a key go round, or to another partition with each batch, or stay for batch.size bytes") {
  using Partitions = std::vector<std::size_t>;
  CHECK(partitions_of_records(Partitioner::in_turn, 1) == Partitions{1, 2, 0, 1, 2, 0});
  CHECK(partitions_of_records(Partitioner::by_batch, 0) == Partitions{0, 1, 0, 1, 0, 1});
  CHECK(partitions_of_records(Partitioner::by_bytes, 2) == Partitions{2, 2, 2, 2, 2, 2});
}

TEST_CASE("records in turn pass over a partition without a leader") {
  Driven driven(two_brokers(3));
  driven.rules.partitioner = Partitioner::in_turn;
  driven.boot();
  driven.producer.memory.partitions[1].leader = kNoNode;
  driven.sends.clear();
  driven.advance(milliseconds(200));
  std::vector<std::size_t> partitions;
  while (const auto request = driven.take<ProduceRequest>(kB1)) {
    for (const ProduceData& data : request->partitions) partitions.push_back(index(data.partition));
  }
  CHECK(partitions == std::vector<std::size_t>{2, 0, 2, 0});
}

// ProducerBatch.maybeExpire before KIP-91
TEST_CASE("before KIP-91 a batch fails when it has waited for request.timeout.ms, and none that is in flight") {
  for (const bool has_delivery_timeout : {false, true}) {
    Driven driven(two_brokers(1));
    driven.rules.batches_have_delivery_timeout = has_delivery_timeout;
    driven.settings().max_in_flight = 1;
    driven.settings().interval = seconds(1);
    driven.settings().count = 2;
    driven.settings().request_timeout = seconds(10);
    driven.settings().delivery_timeout = seconds(20);
    driven.rules.requests_time_out = false;
    driven.boot();
    driven.take_batch(kB1);
    driven.advance(seconds(12));  // the second record waits for the answer to the first one
    REQUIRE(driven.failed.size() == (has_delivery_timeout ? 0 : 1));
    if (!has_delivery_timeout) {
      CHECK(driven.failed[0].first_value == 1);
      CHECK_FALSE(driven.failed[0].outcome_unknown);
    }
    driven.advance(seconds(100));
    CHECK(driven.failed.size() == (has_delivery_timeout ? 2 : 1));
  }
}

// Sender.sendProducerData: the thread sleeps no longer than until the next batch expires.
TEST_CASE("a batch fails as soon as delivery.timeout.ms have passed") {
  Driven driven(two_brokers(1));
  driven.settings().count = 2;
  driven.settings().interval = milliseconds(300);
  driven.settings().delivery_timeout = milliseconds(6'500);
  driven.boot();
  driven.advance(milliseconds(6'499));
  CHECK(driven.failed.empty());
  driven.advance(milliseconds(1));
  CHECK(driven.failed.size() == 1);
  driven.advance(milliseconds(299));
  CHECK(driven.failed.size() == 1);
  driven.advance(milliseconds(1));
  CHECK(driven.failed.size() == 2);
}

// TransactionManager.canRetry, Sender.failBatch
TEST_CASE("before KIP-360 a gap in the sequences fails the batch and what else was sent under that producer id") {
  Driven driven(idempotent());
  driven.rules.sequence_recovery = SequenceRecovery::new_producer_id;
  driven.settings().count = 3;
  driven.boot();
  driven.advance(milliseconds(50));
  driven.take_batch(kB1);
  driven.take_batch(kB1);
  driven.reply_produce(kB1, ErrorCode::out_of_order_sequence_number);
  REQUIRE(driven.failed.size() == 1);
  CHECK(driven.take<InitProducerIdRequest>(kB1));
  driven.reply_produce(kB1, ErrorCode::not_enough_replicas);
  REQUIRE(driven.failed.size() == 2);
  CHECK(driven.failed[1].error == ErrorCode::out_of_order_sequence_number);
  driven.reply(kB1, InitProducerIdResponse{});
  driven.advance(milliseconds(50));
  const Batch next = driven.take_batch(kB1);
  CHECK(next.first_value == 2);
  CHECK(next.first_sequence == 0);
  CHECK(next.producer_epoch == 1);  // stands for another producer id
}

// Sender.completeBatch: with its retries used up, nobody knows whether the leader has the batch.
TEST_CASE("after a batch that has used up its retries the next one meets a gap, and fails in its turn") {
  Driven driven(idempotent());
  driven.settings().retries = 1;
  driven.settings().interval = seconds(1);
  driven.boot();
  const auto refuse_twice = [&](ErrorCode error) {
    for (int attempt = 0; attempt != 2; ++attempt) {
      driven.take_batch(kB1);
      driven.reply_produce(kB1, error);
      driven.advance(milliseconds(200));
    }
  };
  refuse_twice(ErrorCode::not_enough_replicas);
  REQUIRE(driven.failed.size() == 1);
  driven.advance(milliseconds(600));
  const Batch next = driven.take_batch(kB1);
  CHECK(next.first_sequence == 1);
  CHECK(next.producer_epoch == 0);
}

// KAFKA-15415, ProducerBatch.hasLeaderChangedForTheOngoingRetry
TEST_CASE("a new leader ends the back-off of a retry only since KAFKA-15415, and a refusal may name it") {
  for (const bool ends : {false, true}) {
    Driven driven(two_brokers(1));
    driven.rules.new_leader_ends_retry_backoff = ends;
    driven.settings().retries = 10;
    driven.settings().count = 1;
    driven.boot();
    driven.take_batch(kB1);
    ProduceResult refused{kP0, ErrorCode::not_leader_or_follower};
    refused.leader = kB2;
    refused.leader_epoch = 1;
    driven.reply(kB1, ProduceResponse{{refused}});
    CHECK(driven.producer.memory.partitions[0].leader == kB2);
    CHECK(driven.connects_to(kB2) == (ends ? 1 : 0));
    driven.advance(milliseconds(80));
    CHECK(driven.connects_to(kB2) == 1);
  }
}

TEST_CASE("without KIP-951 a producer does not heed who leads, and asks for metadata") {
  Driven driven(two_brokers(1));
  driven.rules.refusals_name_new_leader = false;
  driven.settings().retries = 10;
  driven.boot();
  ProduceResult refused{kP0, ErrorCode::not_leader_or_follower};
  refused.leader = kB2;
  refused.leader_epoch = 1;
  driven.reply(kB1, ProduceResponse{{refused}});
  CHECK(driven.producer.memory.partitions[0].leader == kB1);
  CHECK(driven.producer.memory.metadata_needed);
}

// Metadata.timeToAllowUpdate
TEST_CASE("since KIP-580 metadata that bring nothing new are asked for ever more rarely") {
  const auto waits = [](bool grows) {
    Driven driven(two_brokers(1));
    driven.rules.metadata_backoff_grows = grows;
    driven.give(Started{});
    driven.open(kB1);
    REQUIRE(driven.take<MetadataRequest>(kB1));
    driven.reply_metadata(kB1, kNoNode, 1);
    std::vector<std::int64_t> found;
    for (std::int64_t last = driven.now.us; found.size() < 6; driven.advance(milliseconds(1))) {
      if (!driven.take<MetadataRequest>(kB1)) continue;
      found.push_back((driven.now.us - last) / 1'000);
      last = driven.now.us;
      driven.reply_metadata(kB1, kNoNode, 1);
    }
    return found;
  };
  CHECK(waits(false) == std::vector<std::int64_t>{80, 80, 80, 80, 80, 80});
  CHECK(waits(true) == std::vector<std::int64_t>{80, 80, 160, 320, 640, 800});
}

// ClusterConnectionStates.ready comes with the answer to ApiVersions.
TEST_CASE("a broker that accepts connections and never answers is tried ever more rarely") {
  Driven driven(two_brokers(1));
  driven.boot();
  std::vector<std::int64_t> waits;
  for (int i = 0; i != 4; ++i) {
    const std::size_t before = driven.connects_to(kB1);
    driven.lose(kB1);
    const std::int64_t lost = driven.now.us;
    while (driven.connects_to(kB1) == before) driven.advance(milliseconds(1));
    waits.push_back((driven.now.us - lost) / 1'000);
    driven.give(Connected{driven.connection_to(kB1)});
  }
  CHECK(waits == std::vector<std::int64_t>{50, 80, 160, 320});
}

TEST_CASE("a new connection carries only ApiVersions, and is closed if that has no answer within request.timeout.ms") {
  Driven driven(two_brokers(1));
  driven.give(Started{});
  const ConnectionId via = driven.connection_to(kB1);
  driven.give(Connected{via});
  CHECK(driven.take<ApiVersionsRequest>(kB1));
  driven.advance(driven.settings().request_timeout - milliseconds(1));
  CHECK(driven.sends.empty());
  CHECK(driven.closes.empty());
  driven.advance(milliseconds(1));
  CHECK(driven.closes == std::vector{via});
}

TEST_CASE("a bootstrap connection stays idle after the first metadata, and its end renews the metadata") {
  Driven driven(two_brokers(1));
  driven.give(Started{});
  const ConnectionId bootstrap = driven.connection_to(kB1);
  driven.open_as_it_is(kB1);
  REQUIRE(driven.take<MetadataRequest>(kB1));
  driven.reply_metadata(kB1, kB1);
  CHECK(driven.connects_to(kB1) == 2);
  CHECK_FALSE(driven.take<ProduceRequest>(kB1));
  driven.open_as_it_is(kB1);
  driven.advance(milliseconds(150));
  CHECK(driven.take<ProduceRequest>(kB1));
  CHECK(driven.closes.empty());
  CHECK_FALSE(driven.producer.memory.metadata_needed);
  driven.give(Disconnected{bootstrap, DisconnectReason::reset});
  CHECK(driven.producer.memory.metadata_needed);
}

// TransactionManager.adjustSequencesDueToFailedBatch
TEST_CASE("before KIP-360 the sequences behind a refused batch close up, and those before it stay") {
  Driven driven(idempotent());
  driven.rules.sequence_recovery = SequenceRecovery::new_producer_id;
  driven.settings().count = 4;
  driven.boot();
  driven.advance(milliseconds(150));
  for (const ErrorCode error : {ErrorCode::not_enough_replicas, ErrorCode::out_of_order_sequence_number,
                                ErrorCode::invalid_request, ErrorCode::out_of_order_sequence_number}) {
    driven.reply_produce(kB1, error);
  }
  REQUIRE(driven.failed.size() == 1);
  CHECK(driven.failed[0].first_value == 2);
  std::vector<std::int32_t> sequences;
  for (const ProducerBatch& batch : waiting_batches(driven.producer)) sequences.push_back(batch.first_sequence);
  CHECK(sequences == std::vector<std::int32_t>{0, 1, 2});
  CHECK(driven.producer.memory.partitions[0].next_sequence == 3);
}

TEST_CASE("before KIP-360 a first batch that is refused leaves its sequence to the next one") {
  Driven driven(idempotent());
  driven.rules.sequence_recovery = SequenceRecovery::new_producer_id;
  driven.settings().count = 2;
  driven.boot();
  driven.advance(milliseconds(50));
  driven.reply_produce(kB1, ErrorCode::invalid_request);
  driven.reply_produce(kB1, ErrorCode::out_of_order_sequence_number);  // it was sent with sequence 1
  CHECK(driven.failed.size() == 1);
  driven.sends.clear();
  driven.advance(milliseconds(100));
  const Batch next = driven.take_batch(kB1);
  CHECK(next.first_sequence == 0);
  CHECK(next.producer_epoch == 0);
}

// ProducerBatch.maybeExpire before KIP-91
TEST_CASE("before KIP-91 linger.ms come on top of request.timeout.ms, and a failed attempt begins them anew") {
  Driven fresh(two_brokers(1));
  fresh.rules.batches_have_delivery_timeout = false;
  fresh.settings().count = 1;
  fresh.settings().linger = seconds(2);
  fresh.settings().request_timeout = seconds(10);
  fresh.give(Started{});
  fresh.open(kB1);
  fresh.reply_metadata(kB1, kB2);  // b2 never answers
  fresh.advance(seconds(12));
  CHECK(fresh.failed.empty());
  fresh.advance(milliseconds(1));
  CHECK(fresh.failed.size() == 1);

  Driven failed(two_brokers(1));
  failed.rules.batches_have_delivery_timeout = false;
  failed.settings().count = 1;
  failed.settings().retries = 10;
  failed.settings().request_timeout = seconds(10);
  failed.boot();
  failed.advance(seconds(5));
  failed.producer.memory.partitions[0].leader = kB2;
  failed.reply_produce(kB1, ErrorCode::not_enough_replicas);
  failed.advance(seconds(10));
  CHECK(failed.failed.empty());
  failed.advance(milliseconds(101));
  CHECK(failed.failed.size() == 1);
}

}  // namespace producer_versions_test
