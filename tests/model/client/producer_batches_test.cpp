// Which batches a producer sends together and to whom, and what it does with those that wait (clients
// RecordAccumulator).
#include <algorithm>
#include <cstdint>
#include <optional>

#include "model/data/sizes.h"
#include "tests/support/model/client/driven_producer.h"

namespace producer_batches_test {

using namespace model;
using namespace model::test::producing;

namespace {

// Records come one a second, and the test says to which partition. The first one is for partition 0. A batch that
// fails waits for four seconds.
Driven to_two_partitions(Duration linger = {}) {
  ClusterConfig config = two_brokers(2);
  ProducerConfig& producer = config.producers[0];
  producer.retries = 10;
  producer.interval = seconds(1);
  producer.linger = linger;
  producer.retry_backoff = producer.retry_backoff_max = seconds(5);
  Driven driven(config);
  driven.boot();
  return driven;
}
void write_to(Driven& driven, PartitionId partition) {
  driven.choice = partition == kP0 ? 0 : 1'000;
  driven.producer.memory.chosen = -1;  // the sticky partition is chosen anew
  driven.advance(seconds(1));
}
// Of the oldest request to the broker, which has one batch.
PartitionId take_partition(Driven& driven, NodeId broker) {
  const auto request = driven.take<ProduceRequest>(broker);
  REQUIRE(request.has_value());
  REQUIRE(request->partitions.size() == 1);
  return request->partitions[0].partition;
}
ProducerPartition& partition(Driven& driven, std::size_t number) { return driven.producer.memory.partitions[number]; }
std::int64_t wait_for(const Driven& driven, TimerKey key) {
  for (const Driven::Armed& timer : driven.timers) {
    if (timer.key == key) return (timer.due - driven.now.us) / 1'000;
  }
  return -1;
}
ProduceResult refused_by(NodeId leader, LeaderEpoch epoch, PartitionId partition = kP0) {
  ProduceResult result{partition, ErrorCode::not_leader_or_follower};
  result.leader = leader;
  result.leader_epoch = epoch;
  return result;
}

}  // namespace

TEST_CASE("a request takes only the batches that together fit into max.request.size") {
  // Returns the partitions of each request. Four batches wait when the first one has lingered.
  const auto requests = [](std::string_view version, std::int32_t beyond_two_batches, std::int32_t burst = 1) {
    Driven driven(two_brokers(4));
    driven.rules = find_profile(version)->rules;
    ProducerConfig& producer = driven.settings();
    producer.partitions = {0, 1, 2, 3};
    producer.burst = burst;
    producer.count = 4 * burst;
    producer.interval = seconds(1);
    producer.linger = seconds(5);
    producer.max_request_size =
        static_cast<std::int32_t>(2 * (kBatchHeaderBytes + driven.config.record_bytes)) + beyond_two_batches;
    driven.boot();
    driven.advance(seconds(10));
    std::string text;
    while (const auto request = driven.take<ProduceRequest>(kB1)) {
      if (!text.empty()) text += " ";
      for (const ProduceData& data : request->partitions) text += std::to_string(index(data.partition));
    }
    return text;
  };
  CHECK(requests("3.9", 1'000) == "0123");
  CHECK(requests("3.9", 0) == "01 23");
  CHECK(requests("3.9", -1) == "0 1 2 3");
  CHECK(requests("3.9", 0, 50) == "0 1 2 3");  // each batch alone is too large
  // From 2.1 to 3.2, the batch that did not fit loses its turn.
  CHECK(requests("2.0", 0) == "01 23");
  CHECK(requests("2.1", 0) == "01 32");
}

TEST_CASE("rounds in which every batch has to wait pass the turn on, also if they are skipped") {
  ClusterConfig config = two_brokers(7);
  config.producers[0].enable_idempotence = true;
  config.producers[0].retries = 1'000;
  config.producers[0].partitions = {0, 1, 3, 4};
  config.producers[0].count = 4;
  config.producers[0].interval = seconds(1);
  Driven driven(config);
  driven.rules = find_profile("2.6")->rules;
  driven.boot();
  ProducerMemory& memory = driven.producer.memory;
  for (ProducerPartition& each : memory.partitions) each.unresolved = true;
  driven.advance(seconds(4));
  memory.drain_turns[0] = 0;
  driven.give(TimerFired{{TimerKind::client_timeout, 0}});
  // Seven partitions give eight rounds, which end at the partitions 1, 3, 4, 1, 3, 4, 1 and 3.
  CHECK(memory.drain_turns[0] == 4);
}

TEST_CASE("a batch that waits for its next attempt is not taken along by others") {
  Driven driven = to_two_partitions();
  take_partition(driven, kB1);
  driven.reply_produce(kB1, ErrorCode::not_enough_replicas);
  write_to(driven, kP1);
  CHECK(take_partition(driven, kB1) == kP1);
  CHECK(partition(driven, 0).queued_batches == 1);
  driven.reply_produce(kB1, ErrorCode::none, 0, kP1);
  CHECK(partition(driven, 1).queued_batches == 0);
}

TEST_CASE("each broker gets the batches of the partitions that it leads") {
  Driven driven = to_two_partitions();
  take_partition(driven, kB1);
  partition(driven, 1).leader = kB2;
  write_to(driven, kP1);
  write_to(driven, kP0);
  CHECK(take_partition(driven, kB1) == kP0);
  driven.open(kB2);
  CHECK(take_partition(driven, kB2) == kP1);
}

// RecordAccumulator.mutePartition.
TEST_CASE("with one request in flight its partitions wait for the answer, and no others") {
  Driven driven = to_two_partitions();
  driven.settings().max_in_flight = 1;
  take_partition(driven, kB1);
  partition(driven, 0).leader = partition(driven, 1).leader = kB2;
  write_to(driven, kP0);
  CHECK(driven.connects_to(kB2) == 0);
  write_to(driven, kP1);
  driven.open(kB2);
  CHECK(take_partition(driven, kB2) == kP1);
  driven.reply_produce(kB2, ErrorCode::none, 0, kP1);
  CHECK_FALSE(driven.take<ProduceRequest>(kB2));
  driven.reply_produce(kB1, ErrorCode::none, 0);
  CHECK(take_partition(driven, kB2) == kP0);
}

TEST_CASE("with one request in flight a partition waits for the answer, also when the batch has expired") {
  Driven driven(two_brokers(1));
  driven.settings().max_in_flight = 1;
  driven.settings().interval = seconds(3);
  driven.settings().delivery_timeout = seconds(5);
  driven.boot();
  driven.take_batch(kB1);
  partition(driven, 0).leader = kB2;
  driven.advance(milliseconds(5'500));
  driven.give(TimerFired{{TimerKind::metadata_refresh, 0}});  // wakes the sending thread
  REQUIRE(driven.failed.size() == 1);
  CHECK(driven.connects_to(kB2) == 0);
  driven.reply_produce(kB1, ErrorCode::none, 0);
  CHECK(driven.connects_to(kB2) == 1);
}

// RecordAccumulator.insertInSequenceOrder.
TEST_CASE("a batch that fails again returns before those with higher sequences, and before new ones") {
  Driven driven(idempotent());
  driven.boot();
  driven.advance(milliseconds(50));
  driven.lose(kB1);
  driven.advance(milliseconds(200));
  driven.sends.clear();
  driven.open(kB1);
  CHECK(driven.take_batch(kB1).first_sequence == 0);
  driven.reply_produce(kB1, ErrorCode::not_enough_replicas);
  const auto& queue = driven.producer.memory.partitions[0].accumulated;
  REQUIRE(queue.size() == 3);
  for (std::int32_t i = 0; i != 3; ++i) CHECK(queue[static_cast<std::size_t>(i)].first_value == i);
  REQUIRE(driven.take<MetadataRequest>(kB1));
  driven.reply_metadata(kB1, kB1);
  driven.advance(milliseconds(200));
  CHECK(driven.take_batch(kB1).first_sequence == 0);
  driven.settings().max_in_flight = 1;  // new records wait
  driven.reply_produce(kB1, ErrorCode::none, 0);
  CHECK(driven.take_batch(kB1).first_sequence == 1);
  driven.reply_produce(kB1, ErrorCode::not_enough_replicas);
  REQUIRE(queue.size() == 2);
  CHECK(queue[0].first_value == 1);
}

TEST_CASE("a record joins the batch of its own partition, whatever returned to the queue meanwhile") {
  Driven driven = to_two_partitions(seconds(10));
  driven.give(TimerFired{{TimerKind::produce_linger, 0}});
  take_partition(driven, kB1);
  write_to(driven, kP1);
  driven.reply_produce(kB1, ErrorCode::not_enough_replicas);
  driven.advance(seconds(1));
  const auto& queue = waiting_batches(driven.producer);
  REQUIRE(queue.size() == 2);
  CHECK(queue[0].count == 1);
  CHECK(queue[1].partition == kP1);
  CHECK(queue[1].count == 2);
}

// RecordAccumulator.append: `batchIsFull` if the partition has more than one batch.
TEST_CASE("a record behind a full batch wakes the sending thread, which then notices what has timed out") {
  Driven driven(two_brokers(1));
  driven.settings().batch_records = 400;
  driven.boot();
  driven.advance(milliseconds(30'049));
  CHECK(driven.closes.empty());
  driven.advance(milliseconds(1));
  CHECK(driven.closes.size() == 1);
}

TEST_CASE("a batch lingers from its own first record on, and not at all if that fills it") {
  Driven driven(two_brokers(1));
  driven.settings().linger = seconds(1);
  SUBCASE("two records fill a batch") {
    driven.settings().max_in_flight = 1;
    driven.settings().batch_records = 2;
    driven.boot();
    driven.advance(milliseconds(200));  // one batch is on its way, one is full, and one has begun
    CHECK(wait_for(driven, {TimerKind::produce_linger, 0}) == 1'000);
  }
  SUBCASE("one record fills it") {
    driven.settings().batch_records = 1;
    driven.boot();
    CHECK(driven.take_batch(kB1).count == 1);
  }
}

TEST_CASE("a batch that was taken along before its linger.ms were over does not linger when it fails") {
  Driven driven = to_two_partitions(milliseconds(1'500));
  driven.settings().retry_backoff = driven.settings().retry_backoff_max = milliseconds(100);
  write_to(driven, kP1);
  driven.advance(milliseconds(500));
  const auto both = driven.take<ProduceRequest>(kB1);
  REQUIRE(both.has_value());
  REQUIRE(both->partitions.size() == 2);
  driven.reply(kB1, ProduceResponse{
                        {ProduceResult{kP0, ErrorCode::none, 0}, ProduceResult{kP1, ErrorCode::not_enough_replicas}}});
  REQUIRE(driven.acked.size() == 1);
  CHECK(driven.acked[0].first_value == 0);
  driven.advance(milliseconds(120));
  CHECK(take_partition(driven, kB1) == kP1);
}

// ProducerBatch.hasLeaderChangedForTheOngoingRetry
TEST_CASE("a batch that fails when a newer leader is known already waits for no back-off since KAFKA-15415") {
  for (const bool ends : {false, true}) {
    Driven driven(two_brokers(1));
    driven.rules.new_leader_ends_retry_backoff = ends;
    driven.settings().retries = 10;
    driven.settings().count = 2;
    driven.boot();
    driven.advance(milliseconds(50));
    driven.reply(kB1, ProduceResponse{{refused_by(kB2, 1)}});
    CHECK(partition(driven, 0).leader_epoch == 1);
    driven.advance(milliseconds(100));
    driven.open(kB2);
    CHECK(driven.take_batch(kB2).first_value == 0);
    driven.reply(kB1, ProduceResponse{{refused_by(kB2, 1)}});
    CHECK(driven.take<ProduceRequest>(kB2).has_value() == ends);
  }
}

TEST_CASE("a refusal ends the back-offs of its own partition, and only if it names a newer leader") {
  Driven driven = to_two_partitions();
  take_partition(driven, kB1);
  driven.reply(kB1, ProduceResponse{{refused_by(kB1, 0)}});
  CHECK_FALSE(driven.take<ProduceRequest>(kB1));
  write_to(driven, kP1);
  CHECK(take_partition(driven, kB1) == kP1);
  driven.reply(kB1, ProduceResponse{{refused_by(kB1, 1, kP1)}});
  CHECK(take_partition(driven, kB1) == kP1);
}

// Metadata.updatePartitionLeadership
TEST_CASE("a refusal that names no leader leaves the one that is known, whatever its epoch is") {
  Driven driven(two_brokers(1));
  driven.boot();
  driven.reply(kB1, ProduceResponse{{refused_by(kNoNode, 1)}});
  CHECK(partition(driven, 0).leader == kB1);
}

// BuiltInPartitioner.updatePartitionLoadStats
TEST_CASE("the longer the queue of a partition is, the more seldom it is chosen, once each has had one") {
  Driven driven(two_brokers(3));
  driven.boot();
  partition(driven, 0).queued_batches = 0;
  partition(driven, 1).queued_batches = 2;
  driven.producer.memory.chosen = -1;
  SUBCASE("each has had one") {
    partition(driven, 2).queued_batches = 2;
    driven.choice = 2;  // of 0, 0, 0, 1, 2
    driven.advance(milliseconds(50));
    CHECK(driven.producer.memory.chosen == 0);
  }
  SUBCASE("one has had none") {
    partition(driven, 2).queued_batches = -1;
    driven.choice = 1;  // of 0, 1, 2
    driven.advance(milliseconds(50));
    CHECK(driven.producer.memory.chosen == 1);
  }
}

// --- connections -------------------------------------------------------------------------------------------

TEST_CASE("a producer that loses a connection asks for metadata, also if nothing was on its way") {
  Driven driven(two_brokers(1));
  driven.settings().count = 1;
  driven.boot();
  driven.reply_produce(kB1, ErrorCode::none, 0);
  driven.advance(milliseconds(100));
  driven.lose(kB1);
  CHECK(driven.connects_to(kB2) == 1);
}

TEST_CASE("a broker that has answered ApiVersions is tried again soon when its connection is gone") {
  const TimerKey reconnects{TimerKind::client_backoff, 1};
  Driven driven(two_brokers(1));
  driven.boot();
  driven.lose(kB1);
  for (const bool answers : {true, false, true}) {
    driven.advance(milliseconds(150));
    answers ? driven.open(kB1) : driven.give(Connected{driven.connection_to(kB1)});
    driven.lose(kB1);
    CHECK(wait_for(driven, reconnects) == (answers ? 40 : 80));
  }
}

TEST_CASE("an answer to nothing changes nothing") {
  Driven driven(two_brokers(1));
  driven.settings().count = 1;
  driven.boot();
  driven.reply_produce(kB1, ErrorCode::none, 0);
  const std::uint64_t before = hash_of(driven.producer);
  driven.reply_produce(kB1, ErrorCode::none, 0);
  CHECK(hash_of(driven.producer) == before);
  CHECK(driven.acked.size() == 1);
}

// Sender.sendProducerData chooses how long it sleeps before it gives up what is too old.
TEST_CASE("after an expiry only the age of a partition's first batch wakes the sending thread") {
  Driven driven = to_two_partitions(seconds(10));
  ProducerMemory& memory = driven.producer.memory;
  REQUIRE(memory.partitions[0].accumulated.size() == 1);
  memory.partitions[0].accumulated.front().lingering = false;
  ProducerBatch overdue = memory.partitions[0].accumulated.front();
  overdue.created.us -= driven.settings().delivery_timeout.us;
  memory.partitions[0].accumulated.push_back(overdue);
  memory.oversleeps = true;
  SUBCASE("with nothing in flight") {}
  SUBCASE("with a young batch in flight") {
    ProducerRequest& request = memory.links[1].in_flight.emplace_back();
    request.sent = driven.now;
    request.batches.push_back(memory.partitions[0].accumulated.front());
  }
  driven.give(TimerFired{{TimerKind::delivery_timeout, 0}});
  CHECK(memory.partitions[0].accumulated.size() == 2);
  memory.partitions[0].accumulated.front().created = overdue.created;
  driven.give(TimerFired{{TimerKind::delivery_timeout, 0}});
  CHECK(memory.partitions[0].accumulated.empty());
}

}  // namespace producer_batches_test
