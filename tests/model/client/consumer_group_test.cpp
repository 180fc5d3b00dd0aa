// A consumer that is a member of a group: when it may read, its coordinator, and why it joins again.
#include <doctest/doctest.h>

#include "tests/support/model/client/driven_consumer.h"

namespace consumer_group_test {

using namespace model;
using namespace model::test::consuming;

namespace {

constexpr TimerKey kFirstMetadata{TimerKind::group_join, 0};
constexpr TimerKey kJoined{TimerKind::group_join, 1};
constexpr TimerKey kCoordinatorRetry{TimerKind::group_join, 2};

// Its coordinator is b2, and it has asked b1 for record 10.
DrivenConsumer member_of_b2() {
  DrivenConsumer reader;
  reader.config.racks = {"east", "west"};
  reader.settings().group_offsets = kP0;
  reader.settings().client_rack = "west";
  reader.give(Started{});
  reader.open(kB1);
  reader.taken<FindCoordinatorRequest>(kB1);
  reader.reply(kB1, FindCoordinatorResponse{ErrorCode::none, kB2});
  reader.taken<MetadataRequest>(kB1);
  reader.reply_metadata(kB1, kB1);
  reader.open(kB2);
  reader.taken<ListOffsetsRequest>(kB1);
  reader.reply(kB1, ListOffsetsResponse{kP0, ErrorCode::none, 0, 10});
  REQUIRE(reader.taken<FetchRequest>(kB1).partitions[0].fetch_offset == 10);
  return reader;
}

}  // namespace

TEST_CASE("a consumer asks for metadata while it joins its group, and reads when it has joined") {
  DrivenConsumer reader;
  reader.settings().group_join = seconds(3);
  reader.settings().first_metadata_max = milliseconds(500);
  reader.give(Started{});
  CHECK(reader.is_armed(kFirstMetadata, 0, 500));
  CHECK(reader.is_armed(kJoined, 3'000, 3'000));
  CHECK(reader.effects().connects.empty());
  reader.fire(kFirstMetadata);
  reader.open(kB1);
  reader.taken<MetadataRequest>(kB1);
  reader.reply_metadata(kB1, kB1);
  CHECK_FALSE(reader.take<ListOffsetsRequest>(kB1));
  reader.fire({TimerKind::metadata_refresh, 0});
  CHECK_FALSE(reader.take<ListOffsetsRequest>(kB1));
  reader.fire(kJoined);
  CHECK(reader.take<ListOffsetsRequest>(kB1));
}

TEST_CASE("a member finds its coordinator, and commits what it has read before it reads on") {
  DrivenConsumer reader;
  reader.settings().group_offsets = kP0;
  reader.give(Started{});
  reader.open(kB1);
  reader.taken<FindCoordinatorRequest>(kB1);
  reader.reply(kB1, FindCoordinatorResponse{ErrorCode::coordinator_not_available, kNoNode});
  CHECK(reader.is_armed(kCoordinatorRetry, 80, 120));
  CHECK_FALSE(reader.take<FindCoordinatorRequest>(kB1));
  reader.reply_metadata(kB1, kB1);
  CHECK_FALSE(reader.take<ListOffsetsRequest>(kB1));
  reader.fire(kCoordinatorRetry);
  reader.taken<FindCoordinatorRequest>(kB1);
  reader.reply(kB1, FindCoordinatorResponse{ErrorCode::none, kB1});
  reader.taken<ListOffsetsRequest>(kB1);
  reader.reply(kB1, ListOffsetsResponse{kP0, ErrorCode::none, 0, 10});
  reader.taken<FetchRequest>(kB1);
  reader.reply_fetch(kB1, records_at(10, 1));
  CHECK(reader.take<OffsetCommitRequest>(kB1));
  CHECK_FALSE(reader.take<FetchRequest>(kB1));
  reader.reply(kB1, OffsetCommitResponse{});
  CHECK(reader.taken<FetchRequest>(kB1).partitions[0].fetch_offset == 11);
  reader.reply_fetch(kB1, records_at(11, 1));
  reader.taken<OffsetCommitRequest>(kB1);
  reader.reply(kB1, OffsetCommitResponse{ErrorCode::not_coordinator});
  CHECK_FALSE(reader.take<FetchRequest>(kB1));
  reader.fire(kCoordinatorRetry);
  CHECK(reader.take<FindCoordinatorRequest>(kB1));
}

// KIP-881: a member that names its rack is given partitions by the racks of the replicas that are alive.
TEST_CASE("a member that names its rack joins again when a replica's broker comes or goes") {
  for (const bool names_rack : {true, false}) {
    for (const bool rejoins : {true, false}) {
      DrivenConsumer reader = member_of_b2();
      if (!names_rack) reader.settings().client_rack = "";
      reader.rules.members_rejoin_for_racks = rejoins;
      reader.learn(kB2, kB1, 0);
      CHECK_FALSE(reader.take<JoinGroupRequest>(kB2));
      reader.learn(kB2, kB1, 0, {kB1});
      CHECK(reader.take<JoinGroupRequest>(kB2).has_value() == (names_rack && rejoins));
    }
  }
}

TEST_CASE("a member whose coordinator is not connected yet reads nothing, and has nothing to tell it") {
  DrivenConsumer reader;
  reader.settings().group_offsets = kP0;
  reader.give(Started{});
  reader.open(kB1);
  reader.reply(kB1, FindCoordinatorResponse{ErrorCode::none, kB2});
  reader.reply_metadata(kB1, kB1);
  CHECK_FALSE(reader.take<ListOffsetsRequest>(kB1));
  reader.open(kB2);
  CHECK_FALSE(reader.take<JoinGroupRequest>(kB2));
  CHECK_FALSE(reader.take<OffsetCommitRequest>(kB2));
  CHECK(reader.take<ListOffsetsRequest>(kB1));
}

TEST_CASE("a member that has joined again asks the leader first: its read replica is forgotten") {
  DrivenConsumer reader;
  reader.config.racks = {"east", "west"};
  reader.settings().group_offsets = kP0;
  reader.settings().client_rack = "west";
  reader.give(Started{});
  reader.open(kB1);
  reader.reply(kB1, FindCoordinatorResponse{ErrorCode::none, kB2});
  reader.reply_metadata(kB1, kB1);
  reader.open(kB2);
  reader.reply(kB1, ListOffsetsResponse{kP0, ErrorCode::none, 0, 10});
  reader.taken<FetchRequest>(kB1);
  reader.reply_fetch(kB1, prefers(kB2));
  reader.taken<FetchRequest>(kB2);
  reader.take<MetadataRequest>(kB1);
  reader.learn(kB1, kB1, 0, {kB1});
  reader.taken<JoinGroupRequest>(kB2);
  reader.learn(kB1, kB1, 0);  // b2 was away for a moment
  reader.reply_fetch(kB2, nothing_new());
  reader.reply(kB2, JoinGroupResponse{});
  CHECK(reader.take<FetchRequest>(kB1));
  CHECK_FALSE(reader.take<FetchRequest>(kB2));
}

// ConsumerCoordinator.poll: without a coordinator nothing is fetched, and what arrives is not handed over.
TEST_CASE("records that reach a member without a coordinator are fetched again when it has one") {
  DrivenConsumer reader = member_of_b2();
  reader.lose(kB2);
  CHECK(reader.is_armed(kCoordinatorRetry, 80, 120));
  reader.reply_fetch(kB1, records_at(10, 1));
  CHECK(reader.told<RecordsConsumed>().empty());
  CHECK_FALSE(reader.take<FetchRequest>(kB1));
  reader.reply_metadata(kB1, kB1);
  CHECK_FALSE(reader.take<FindCoordinatorRequest>(kB1));
  reader.fire(kCoordinatorRetry);
  reader.taken<FindCoordinatorRequest>(kB1);
  reader.reply(kB1, FindCoordinatorResponse{ErrorCode::none, kB2});
  CHECK(reader.effects().connects.empty());  // it may not be tried again yet
  reader.fire({TimerKind::client_backoff, 2});
  reader.open(kB2);
  CHECK(reader.taken<FetchRequest>(kB1).partitions[0].fetch_offset == 10);
}

TEST_CASE("a member that has ended asks for nothing any more") {
  DrivenConsumer reader = member_of_b2();
  reader.settings().auto_offset_reset = OffsetReset::none;
  reader.fail_fetch(kB1, ErrorCode::offset_out_of_range);
  REQUIRE(reader.told<ConsumerFailed>().size() == 1);
  reader.fire({TimerKind::metadata_refresh, 0});
  CHECK(reader.effects().connects.empty());
  CHECK(reader.effects().closes.empty());
}

TEST_CASE("a member keeps its coordinator when it loses another broker") {
  DrivenConsumer reader = member_of_b2();
  reader.lose(kB1);
  CHECK_FALSE(reader.is_armed(kCoordinatorRetry, 80, 120));
  CHECK(reader.consumer.memory.group.coordinator == kB2);
}

TEST_CASE("a member whose question for the coordinator is lost asks again after retry.backoff.ms") {
  DrivenConsumer reader;
  reader.settings().group_offsets = kP0;
  reader.give(Started{});
  reader.open(kB1);
  reader.taken<FindCoordinatorRequest>(kB1);
  reader.lose(kB1);
  CHECK(reader.is_armed(kCoordinatorRetry, 80, 120));
}

TEST_CASE("a member commits once, and joins again with another coordinator if the first one refuses") {
  DrivenConsumer reader = member_of_b2();
  reader.reply_fetch(kB1, records_at(10, 1));
  reader.taken<OffsetCommitRequest>(kB2);
  reader.fire({TimerKind::metadata_refresh, 0});
  CHECK_FALSE(reader.take<OffsetCommitRequest>(kB2));
  reader.reply(kB2, OffsetCommitResponse{});
  reader.taken<FetchRequest>(kB1);
  reader.reply_fetch(kB1, nothing_new());
  reader.learn(kB2, kB1, 0, {kB1});
  reader.taken<JoinGroupRequest>(kB2);
  reader.reply(kB2, JoinGroupResponse{ErrorCode::not_coordinator});
  CHECK(reader.is_armed(kCoordinatorRetry, 80, 120));
  reader.fire(kCoordinatorRetry);
  reader.taken<FindCoordinatorRequest>(kB1);
  reader.reply_fetch(kB1, nothing_new());
  reader.reply(kB1, FindCoordinatorResponse{ErrorCode::none, kB1});
  CHECK(reader.take<JoinGroupRequest>(kB1));
}

TEST_CASE("only its own timer ends the back-off of a member") {
  DrivenConsumer reader;
  reader.settings().group_offsets = kP0;
  reader.give(Started{});
  reader.open(kB1);
  reader.taken<FindCoordinatorRequest>(kB1);
  reader.reply(kB1, FindCoordinatorResponse{ErrorCode::coordinator_not_available, kNoNode});
  reader.fire({TimerKind::metadata_refresh, 0});
  CHECK_FALSE(reader.take<FindCoordinatorRequest>(kB1));
  reader.fire(kCoordinatorRetry);
  CHECK(reader.take<FindCoordinatorRequest>(kB1));
}

TEST_CASE("an answer on a connection that the consumer does not have is ignored") {
  DrivenConsumer reader = member_of_b2();
  const Body answer = FetchResponse{};
  reader.give(Received{{NodeId{99}, kB1, ChannelKind::client, 0, 999}, &answer});
  CHECK(reader.effects().sends.empty());
}

}  // namespace consumer_group_test
