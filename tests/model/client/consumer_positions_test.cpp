// What a consumer asks and what it makes of each answer: records, errors, another leader, a preferred read replica, and
// a connection that is gone.
#include <doctest/doctest.h>

#include "tests/support/model/client/driven_consumer.h"

namespace consumer_positions_test {

using namespace model;
using namespace model::test::consuming;

namespace {

constexpr TimerKey kPositionRetry{TimerKind::position_retry, 0};
constexpr TimerKey kLease{TimerKind::preferred_replica_lease, 0};

OffsetsForLeaderEpochResponse epoch_end(LeaderEpoch epoch, Offset end, ErrorCode error = ErrorCode::none) {
  return {{{kP0, error, 1, {epoch, end}}}};
}

// It has read [10, 15) of epoch 0 from b1 and asks for more.
DrivenConsumer after_reading() {
  DrivenConsumer reader;
  reader.boot();
  reader.taken<FetchRequest>(kB1);
  reader.reply_fetch(kB1, records_at(10, 5));
  REQUIRE(reader.taken<FetchRequest>(kB1).partitions[0].fetch_offset == 15);
  return reader;
}

// b2 leads in epoch 1, and has been asked whether the position is good.
DrivenConsumer awaiting_validation(OffsetReset reset = OffsetReset::latest) {
  DrivenConsumer reader = after_reading();
  reader.settings().auto_offset_reset = reset;
  reader.fail_fetch(kB1, ErrorCode::not_leader_or_follower);
  reader.learn(kB1, kB2, 1);
  reader.open(kB2);
  const auto asked = reader.taken<OffsetsForLeaderEpochRequest>(kB2);
  REQUIRE(asked.replica == kNoNode);
  REQUIRE(asked.partitions[0].epoch == 0);
  REQUIRE(asked.partitions[0].current_leader_epoch == 1);
  REQUIRE_FALSE(reader.take<FetchRequest>(kB2));
  return reader;
}

}  // namespace

TEST_CASE("a consumer looks up where it begins, and fetches with its own limits and rack") {
  DrivenConsumer reader;
  reader.config.racks = {"east", "west"};
  reader.settings().client_rack = "west";
  reader.settings().fetch_max_wait = milliseconds(123);
  reader.settings().fetch_min_bytes = 45;
  reader.settings().max_partition_fetch_bytes = 678;
  reader.boot();
  const auto fetch = reader.taken<FetchRequest>(kB1);
  CHECK(fetch.replica == kNoNode);
  CHECK(fetch.client == kReader);
  CHECK(fetch.rack == reader.config.rack_id("west"));
  CHECK(fetch.max_wait == milliseconds(123));
  CHECK(fetch.min_bytes == 45);
  CHECK(fetch.partition_max_bytes == 678);
  REQUIRE(fetch.partitions.size() == 1);
  CHECK(fetch.partitions[0].fetch_offset == 10);
  CHECK(fetch.partitions[0].current_leader_epoch == 0);
}

TEST_CASE("a consumer that begins at the earliest offset asks for it") {
  DrivenConsumer reader;
  reader.settings().auto_offset_reset = OffsetReset::earliest;
  reader.give(Started{});
  reader.open(kB1);
  reader.reply_metadata(kB1, kB1);
  CHECK(reader.taken<ListOffsetsRequest>(kB1).earliest);
  reader.reply(kB1, ListOffsetsResponse{kP0, ErrorCode::none, 2, 10});
  CHECK(reader.taken<FetchRequest>(kB1).partitions[0].fetch_offset == 2);
}

TEST_CASE("a consumer looks up all positions at once") {
  DrivenConsumer reader(one_reader(2));
  reader.give(Started{});
  reader.open(kB1);
  reader.reply_metadata(kB1, kB1);
  CHECK(reader.taken<ListOffsetsRequest>(kB1).partition == kP0);
  CHECK(reader.taken<ListOffsetsRequest>(kB1).partition == kP1);
  reader.fire({TimerKind::metadata_refresh, 0});
  CHECK_FALSE(reader.take<ListOffsetsRequest>(kB1));
}

TEST_CASE("one request fetches all partitions that a broker leads, and the next one waits for its answer") {
  DrivenConsumer reader(one_reader(2));
  reader.boot();
  CHECK(reader.taken<FetchRequest>(kB1).partitions.size() == 1);  // the second position was not known yet
  reader.reply_fetch(kB1, records_at(10, 1));
  CHECK(reader.taken<FetchRequest>(kB1).partitions.size() == 2);
  reader.fire({TimerKind::metadata_refresh, 0});
  CHECK_FALSE(reader.take<FetchRequest>(kB1));
}

// --- errors of a fetch (FetchCollector.handleInitializeErrors) ---------------------------------------

TEST_CASE("a broker that does not lead any more costs a look at the metadata, one that is behind does not") {
  DrivenConsumer reader = after_reading();
  reader.fire({TimerKind::metadata_refresh, 0});
  reader.fail_fetch(kB1, ErrorCode::unknown_leader_epoch);
  CHECK_FALSE(reader.take<MetadataRequest>(kB1));
  CHECK(reader.taken<FetchRequest>(kB1).partitions[0].fetch_offset == 15);
  reader.fail_fetch(kB1, ErrorCode::not_leader_or_follower);
  CHECK(reader.take<MetadataRequest>(kB1));
}

TEST_CASE("a position that is out of range is reset, unless a read replica said so: the leader is asked first") {
  DrivenConsumer reader = after_reading();
  reader.reply_fetch(kB1, prefers(kB2));
  reader.open(kB2);
  CHECK(reader.taken<FetchRequest>(kB2).partitions[0].fetch_offset == 15);
  reader.fail_fetch(kB2, ErrorCode::offset_out_of_range);
  CHECK_FALSE(reader.take<ListOffsetsRequest>(kB1));
  CHECK(reader.taken<FetchRequest>(kB1).partitions[0].fetch_offset == 15);
  reader.fail_fetch(kB1, ErrorCode::offset_out_of_range);
  reader.taken<ListOffsetsRequest>(kB1);
  reader.reply(kB1, ListOffsetsResponse{kP0, ErrorCode::none, 0, 12});
  const auto reset = reader.told<PositionReset>();
  REQUIRE(reset.size() == 1);
  CHECK(reset[0].from == 15);
  CHECK(reset[0].to == 12);
  CHECK(reset[0].reason == ResetReason::out_of_range);
}

TEST_CASE("without a reset policy a position that is out of range ends the application") {
  DrivenConsumer reader = after_reading();
  reader.settings().auto_offset_reset = OffsetReset::none;
  reader.fail_fetch(kB1, ErrorCode::offset_out_of_range);
  REQUIRE(reader.told<ConsumerFailed>().size() == 1);
  CHECK(reader.told<ConsumerFailed>()[0].reason == ResetReason::out_of_range);
  CHECK(reader.told<ConsumerFailed>()[0].position == 15);
  CHECK(reader.effects().closes.size() == 1);
  CHECK(reader.effects().sends.empty());
  reader.fire({TimerKind::metadata_refresh, 1});
  CHECK(reader.effects().connects.empty());
  CHECK(reader.told<ConsumerFailed>().empty());
}

// KafkaConsumer.close. b1 sends what the consumer was to read from b2, which it is not connected to yet.
TEST_CASE("a consumer that ends closes the connections that it has, and those that it has begun") {
  DrivenConsumer reader = after_reading();
  reader.settings().auto_offset_reset = OffsetReset::none;
  reader.wait(seconds(40));
  reader.reply_fetch(kB1, prefers(kB2));
  reader.fire(kLease);
  CHECK(reader.effects().closes.empty());
  reader.fail_fetch(kB1, ErrorCode::offset_out_of_range);
  REQUIRE(reader.told<ConsumerFailed>().size() == 1);
  CHECK(reader.effects().closes.size() == 2);
  reader.fire({TimerKind::metadata_refresh, 1});
  CHECK(reader.effects().closes.empty());
}

TEST_CASE("without a reset policy a consumer that has no position ends at the first partition, and asks nothing") {
  DrivenConsumer reader(one_reader(2));
  reader.settings().auto_offset_reset = OffsetReset::none;
  reader.give(Started{});
  reader.open(kB1);
  reader.reply_metadata(kB1, kB1);
  CHECK(reader.told<ConsumerFailed>().size() == 1);
  CHECK(reader.effects().sends.empty());
  CHECK(reader.effects().closes.size() == 1);
}

TEST_CASE("before KAFKA-7831 a consumer asks for metadata again when it needs a leader that is missing") {
  DrivenConsumer reader = after_reading();
  reader.rules.leaderless_partitions_renew_metadata = false;
  reader.learn(kB1, kNoNode, 0);
  reader.fire({TimerKind::metadata_refresh, 0});
  CHECK(reader.take<MetadataRequest>(kB1));

  DrivenConsumer fresh;
  fresh.rules.leaderless_partitions_renew_metadata = false;
  fresh.give(Started{});
  fresh.open(kB1);
  fresh.taken<MetadataRequest>(kB1);
  fresh.reply_metadata(kB1, kNoNode);
  fresh.fire({TimerKind::metadata_refresh, 0});
  CHECK(fresh.take<MetadataRequest>(kB1));
}

// --- another leader (KIP-320) --------------------------------------------------------------------------

TEST_CASE("a new leader that has the last record that was read lets the consumer go on") {
  for (const Offset end : {15, 40}) {
    DrivenConsumer reader = awaiting_validation();
    reader.reply(kB2, epoch_end(0, end));
    CHECK(reader.told<PositionReset>().empty());
    const auto fetch = reader.taken<FetchRequest>(kB2);
    CHECK(fetch.partitions[0].fetch_offset == 15);
    CHECK(fetch.partitions[0].current_leader_epoch == 1);
  }
}

TEST_CASE("where the new leader's log parts from what was read, the consumer goes back to") {
  DrivenConsumer reader = awaiting_validation();
  reader.reply(kB2, epoch_end(0, 12));
  REQUIRE(reader.told<PositionReset>().size() == 1);
  CHECK(reader.told<PositionReset>()[0].reason == ResetReason::truncated);
  CHECK(reader.taken<FetchRequest>(kB2).partitions[0].fetch_offset == 12);

  DrivenConsumer lost = awaiting_validation();
  lost.reply(kB2, epoch_end(kNoEpoch, kUnknownOffset));  // it knows nothing of that epoch
  CHECK(lost.take<ListOffsetsRequest>(kB2));
  CHECK_FALSE(lost.take<FetchRequest>(kB2));

  DrivenConsumer strict = awaiting_validation(OffsetReset::none);
  strict.reply(kB2, epoch_end(0, 12));
  REQUIRE(strict.told<ConsumerFailed>().size() == 1);
  CHECK(strict.told<ConsumerFailed>()[0].reason == ResetReason::truncated);
}

TEST_CASE("a leader that cannot judge a position yet is asked again after retry.backoff.ms, with newer metadata") {
  DrivenConsumer reader = awaiting_validation();
  reader.fire({TimerKind::metadata_refresh, 0});
  reader.reply(kB2, epoch_end(0, 15, ErrorCode::unknown_leader_epoch));
  CHECK(reader.is_armed(kPositionRetry, 80, 120));
  CHECK((reader.take<MetadataRequest>(kB1) || reader.take<MetadataRequest>(kB2)));
  CHECK_FALSE(reader.take<OffsetsForLeaderEpochRequest>(kB2));
  reader.fire(kPositionRetry);
  CHECK(reader.take<OffsetsForLeaderEpochRequest>(kB2));
  CHECK_FALSE(reader.take<FetchRequest>(kB2));
}

TEST_CASE("a leader that is new is asked about the position at once, whatever the one before has said") {
  DrivenConsumer reader = awaiting_validation();
  reader.reply(kB2, epoch_end(0, 15, ErrorCode::unknown_leader_epoch));
  reader.learn(kB2, kB1, 2);
  CHECK(reader.taken<OffsetsForLeaderEpochRequest>(kB1).partitions[0].current_leader_epoch == 2);
}

TEST_CASE("an answer about a position under an earlier leader decides nothing") {
  DrivenConsumer reader = awaiting_validation();
  reader.learn(kB1, kB2, 2);
  reader.reply(kB2, epoch_end(0, 12));
  CHECK(reader.told<PositionReset>().empty());
  CHECK(reader.taken<OffsetsForLeaderEpochRequest>(kB2).partitions[0].current_leader_epoch == 2);
}

TEST_CASE("a leader that was away for a moment and comes back in its epoch need not judge the position again") {
  DrivenConsumer reader = after_reading();
  reader.learn(kB1, kNoNode, 0);
  reader.learn(kB1, kB1, 0);
  CHECK_FALSE(reader.take<OffsetsForLeaderEpochRequest>(kB1));
  reader.fail_fetch(kB1, ErrorCode::unknown_leader_epoch);
  CHECK_FALSE(reader.take<OffsetsForLeaderEpochRequest>(kB1));
}

TEST_CASE("a position that cannot be looked up is looked up again after retry.backoff.ms") {
  DrivenConsumer reader;
  reader.give(Started{});
  reader.open(kB1);
  reader.reply_metadata(kB1, kB1);
  reader.taken<ListOffsetsRequest>(kB1);
  reader.reply(kB1, ListOffsetsResponse{kP0, ErrorCode::not_leader_or_follower, 0, 0});
  CHECK(reader.is_armed(kPositionRetry, 80, 120));
  reader.fire({TimerKind::metadata_refresh, 0});  // of another matter
  CHECK_FALSE(reader.take<ListOffsetsRequest>(kB1));
  reader.fire(kPositionRetry);
  CHECK(reader.take<ListOffsetsRequest>(kB1));
  CHECK_FALSE(reader.take<FetchRequest>(kB1));
}

// --- the preferred read replica (KIP-392) ----------------------------------------------------------------

TEST_CASE("a consumer keeps to its read replica for metadata.max.age.ms, while that is alive and the leader stays") {
  DrivenConsumer reader = after_reading();
  reader.settings().metadata_max_age = seconds(7);
  const auto fetches_from = [&] {
    for (const NodeId broker : {kB1, kB2}) {
      if (reader.take<FetchRequest>(broker)) return broker;
    }
    return kNoNode;
  };
  reader.reply_fetch(kB1, prefers(kB2));
  CHECK(reader.is_armed(kLease, 7'000, 7'000));
  REQUIRE(reader.told<ReadReplicaPreferred>().size() == 1);
  CHECK(reader.told<ReadReplicaPreferred>()[0].offset == 15);
  reader.open(kB2);
  CHECK(fetches_from() == kB2);
  reader.fire({TimerKind::metadata_refresh, 0});  // of another matter
  reader.reply_fetch(kB2, records_at(15, 1));
  CHECK(fetches_from() == kB2);
  reader.fire(kLease);
  CHECK(fetches_from() == kB1);
  reader.reply_fetch(kB2, nothing_new());
  CHECK(fetches_from() == kNoNode);

  reader.reply_fetch(kB1, prefers(kB2));
  CHECK(fetches_from() == kB2);
  reader.learn(kB1, kB1, 0, {kB1});  // b2 is gone
  CHECK(fetches_from() == kB1);
  reader.reply_fetch(kB1, prefers(kB2));
  CHECK(fetches_from() == kB1);  // it is not among the living
  reader.fire({TimerKind::metadata_refresh, 0});
  CHECK(reader.take<MetadataRequest>(kB1));  // perhaps it is by now
}

// SubscriptionState.validatePosition, FetchUtils.requestMetadataUpdate, AbstractFetch.selectReadReplica.
TEST_CASE("a read replica is forgotten with a new leader epoch, an error, or its broker") {
  DrivenConsumer reader = after_reading();
  reader.reply_fetch(kB1, prefers(kB2));
  reader.open(kB2);
  reader.taken<FetchRequest>(kB2);
  SUBCASE("a new leader epoch") {
    reader.learn(kB1, kB1, 1);
    reader.taken<OffsetsForLeaderEpochRequest>(kB1);
    reader.reply(kB1, epoch_end(0, 15));
  }
  SUBCASE("an error") { reader.fail_fetch(kB2, ErrorCode::not_leader_or_follower); }
  SUBCASE("its broker") {
    reader.learn(kB1, kB1, 0, {kB1});
    reader.fail_fetch(kB2, ErrorCode::unknown_leader_epoch);
    reader.taken<FetchRequest>(kB1);
    reader.learn(kB1, kB1, 0);
  }
  CHECK(reader.consumer.memory.partitions[0].preferred == kNoNode);
  CHECK(reader.take<FetchRequest>(kB1));
  CHECK_FALSE(reader.take<FetchRequest>(kB2));
}

// AbstractFetch.prepareFetchRequests looks for the leader first, and then for the read replica.
TEST_CASE("while its partition has no leader a consumer does not read from its read replica either") {
  DrivenConsumer reader = after_reading();
  reader.reply_fetch(kB1, prefers(kB2));
  reader.open(kB2);
  reader.taken<FetchRequest>(kB2);
  reader.learn(kB1, kNoNode, 0);
  reader.reply_fetch(kB2, records_at(15, 1));
  CHECK_FALSE(reader.take<FetchRequest>(kB2));
  CHECK_FALSE(reader.take<FetchRequest>(kB1));
  reader.learn(kB1, kB1, 0);
  CHECK(reader.taken<FetchRequest>(kB2).partitions[0].fetch_offset == 16);
}

// FetchCollector.initialize.
TEST_CASE("records that two brokers send are read once; twice is a planted defect") {
  for (const bool checks : {true, false}) {
    DrivenConsumer reader = after_reading();
    reader.rules.consumers_check_fetch_offset = checks;
    reader.reply_fetch(kB1, prefers(kB2));
    reader.open(kB2);
    reader.fire(kLease);
    reader.reply_fetch(kB2, records_at(15, 1));
    CHECK(reader.told<RecordsConsumed>().size() == 1);
    reader.reply_fetch(kB1, records_at(15, 1));
    CHECK(reader.told<RecordsConsumed>().size() == (checks ? 0 : 1));
  }
}

TEST_CASE("a consumer that loses its read replica turns to the leader, and asks for metadata") {
  DrivenConsumer reader = after_reading();
  reader.reply_fetch(kB1, prefers(kB2));
  reader.open(kB2);
  reader.fire({TimerKind::metadata_refresh, 0});
  reader.taken<FetchRequest>(kB2);
  reader.lose(kB2);
  CHECK(reader.is_armed({TimerKind::client_backoff, 2}, 40, 60));
  CHECK(reader.take<MetadataRequest>(kB1));
  CHECK(reader.taken<FetchRequest>(kB1).partitions[0].fetch_offset == 15);
}

// --- connections -------------------------------------------------------------------------------------------

TEST_CASE("a fetch that is not answered within request.timeout.ms closes the connection") {
  DrivenConsumer reader = after_reading();
  CHECK(reader.is_armed({TimerKind::client_timeout, 0}, 30'001, 30'001));
  reader.wait(milliseconds(29'999));
  reader.fire({TimerKind::client_timeout, 0});
  CHECK(reader.effects().closes.empty());
  reader.wait(milliseconds(2));
  reader.fire({TimerKind::client_timeout, 0});
  REQUIRE(reader.effects().closes.size() == 1);
  CHECK(reader.effects().closes[0] == reader.connection_to(kB1));
  reader.fire({TimerKind::client_backoff, 1});
  reader.open(kB1);
  CHECK(reader.taken<FetchRequest>(kB1).partitions[0].fetch_offset == 15);
}

TEST_CASE("a request for metadata whose connection is gone is made again after retry.backoff.ms") {
  DrivenConsumer reader;
  reader.give(Started{});
  reader.open(kB1);
  reader.taken<MetadataRequest>(kB1);
  reader.lose(kB1);
  CHECK(reader.is_armed({TimerKind::metadata_refresh, 0}, 80, 120));
  reader.fire({TimerKind::client_backoff, 1});
  CHECK(reader.effects().connects.empty());
  reader.fire({TimerKind::metadata_refresh, 0});
  CHECK(reader.effects().connects.size() == 1);
}

TEST_CASE("a position whose broker is lost before it answers is looked up again after retry.backoff.ms") {
  DrivenConsumer reader;
  reader.give(Started{});
  reader.open(kB1);
  reader.reply_metadata(kB1, kB1);
  reader.lose(kB1);
  CHECK(reader.is_armed(kPositionRetry, 80, 120));
}

TEST_CASE("an answer to something else than what was asked changes nothing") {
  DrivenConsumer reader = after_reading();
  reader.reply_metadata(kB1, kB2, 1);
  CHECK(reader.partition().leader == kB1);
  reader.reply_fetch(kB1, records_at(15, 1));
  CHECK(reader.told<RecordsConsumed>().size() == 1);
}

TEST_CASE("a consumer that has lost the only broker it knows turns to the bootstrap list, from 4.0 on") {
  for (const bool is_new : {false, true}) {
    DrivenConsumer reader = after_reading();
    reader.settings().metadata_recovery_strategy = is_new ? RecoveryStrategy::rebootstrap : RecoveryStrategy::none;
    reader.learn(kB1, kB1, 0, {kB1});
    reader.lose(kB1);
    reader.fire({TimerKind::metadata_refresh, 0});
    bool asks_b2 = false;
    for (const ConnectionId& id : reader.effects().connects) asks_b2 = asks_b2 || id.server == kB2;
    CHECK(asks_b2 == is_new);
  }
}

TEST_CASE("a back-off that is over does not touch a connection that is open") {
  DrivenConsumer reader = after_reading();
  reader.fire({TimerKind::client_backoff, 1});
  reader.reply_fetch(kB1, records_at(15, 1));
  CHECK(reader.taken<FetchRequest>(kB1).partitions[0].fetch_offset == 16);
}

TEST_CASE("a connection that does not open in time is given up, and an old one says nothing any more") {
  DrivenConsumer reader;
  reader.give(Started{});
  const ConnectionId first = reader.connection_to(kB1);
  reader.fire({TimerKind::client_connect_timeout, 1});
  REQUIRE(reader.effects().closes.size() == 1);
  CHECK(reader.effects().closes[0] == first);
  reader.fire({TimerKind::metadata_refresh, 0});
  reader.fire({TimerKind::client_backoff, 1});
  reader.give(Connected{first});
  CHECK(reader.effects().sends.empty());
  reader.give(Disconnected{first, DisconnectReason::reset});
  CHECK(reader.effects().arms.empty());
}

TEST_CASE("a broker that refuses the connection, or never answers, is tried ever more rarely") {
  const TimerKey reconnects{TimerKind::client_backoff, 1};
  DrivenConsumer reader = after_reading();
  reader.lose(kB1);
  for (const bool answers : {true, false, true}) {
    reader.fire(reconnects);
    answers ? reader.open(kB1) : reader.give(Connected{reader.connection_to(kB1)});
    reader.lose(kB1);
    CHECK(reader.is_armed(reconnects, answers ? 40 : 80, answers ? 60 : 120));
  }
  DrivenConsumer refused;
  refused.give(Started{});
  refused.lose(kB1);
  CHECK(refused.is_armed(reconnects, 40, 60));
}

TEST_CASE("metadata that nobody has asked for changes nothing") {
  DrivenConsumer reader;
  reader.give(Started{});
  reader.open(kB1);
  reader.reply_metadata(kB1, kNoNode);
  reader.reply_metadata(kB1, kB1);
  CHECK_FALSE(reader.take<ListOffsetsRequest>(kB1));
}

TEST_CASE("a consumer's connection minds its own timers, and it starts once") {
  DrivenConsumer driven;
  const TimerKey of_group{TimerKind::group_join, 1};
  const auto state = [&] { return driven.consumer.memory.links[0].state; };
  driven.give(Started{});
  driven.fire(of_group);
  CHECK(state() == LinkState::connecting);
  driven.give(Started{});
  CHECK(driven.told<ConsumerStarted>().empty());
  driven.open(kB1);
  driven.fire({TimerKind::client_connect_timeout, 1});
  CHECK(state() == LinkState::open);
  driven.lose(kB1);
  driven.fire(of_group);
  CHECK(state() == LinkState::backing_off);
}

TEST_CASE("a consumer follows another leader, whatever its epoch is") {
  DrivenConsumer driven;
  driven.boot();
  driven.learn(kB1, kB2, 0);
  CHECK(driven.partition().position_leader == kB2);
}

}  // namespace consumer_positions_test
