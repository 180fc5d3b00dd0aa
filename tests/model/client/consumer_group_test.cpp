// A consumer that is a member of a group: when it may read, its coordinator, and why it joins again.
#include <doctest/doctest.h>

#include "model/client/membership.h"
#include "tests/support/model/client/driven_consumer.h"

namespace consumer_group_test {

using namespace model;
using namespace model::test::consuming;

namespace {

constexpr TimerKey kFirstMetadata{TimerKind::group_join, 0};
constexpr TimerKey kJoined{TimerKind::group_join, 1};
constexpr TimerKey kCoordinatorRetry{TimerKind::group_join, 2};

constexpr MemberId kId{kReader, 0, 1};

// It has an open connection to its coordinator b2.
DrivenConsumer with_coordinator(bool subscribes, Library library = Library::java) {
  DrivenConsumer reader;
  reader.config.racks = {"east", "west"};
  reader.settings().group_offsets = kP0;
  reader.settings().client_rack = "west";
  reader.settings().subscribes = subscribes;
  reader.settings().group_id = subscribes ? "g" : "";
  reader.settings().library = library;
  reader.give(Started{});
  reader.open(kB1);
  reader.taken<MetadataRequest>(kB1);
  reader.reply_metadata(kB1, kB1);
  reader.taken<FindCoordinatorRequest>(kB1);
  reader.reply(kB1, FindCoordinatorResponse{ErrorCode::none, kB2});
  reader.open(kB2);
  return reader;
}

// It has asked b1 for record 10. A subscriber leads generation 4.
DrivenConsumer member_of_b2(bool subscribes = true, Library library = Library::java) {
  DrivenConsumer reader = with_coordinator(subscribes, library);
  if (subscribes) {
    reader.taken<JoinGroupRequest>(kB2);
    reader.reply(kB2, JoinGroupResponse{ErrorCode::member_id_required, kId});
    REQUIRE(reader.taken<JoinGroupRequest>(kB2).from.member == kId);
    reader.reply(kB2, JoinGroupResponse{ErrorCode::none, kId, 4, kId, {{.id = kId, .subscription = "t"}}});
    reader.reply(kB2,
                 SyncGroupResponse{ErrorCode::none, reader.taken<SyncGroupRequest>(kB2).assignments.at(0).assignment});
  }
  reader.taken<OffsetFetchRequest>(kB2);
  reader.reply(kB2, OffsetFetchResponse{ErrorCode::none, {{kP0, kNoEpoch, 10}}});
  REQUIRE(reader.taken<FetchRequest>(kB1).partitions[0].fetch_offset == 10);
  return reader;
}

void answer_heartbeat(DrivenConsumer& reader, ErrorCode error) {
  reader.fire({TimerKind::group_heartbeat});
  REQUIRE(reader.taken<HeartbeatRequest>(kB2).from.generation == 4);
  reader.reply(kB2, HeartbeatResponse{error});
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

TEST_CASE("the consumer of a recording commits what it has read before it reads on") {
  DrivenConsumer reader = member_of_b2(false);
  reader.reply_fetch(kB1, records_at(10, 1));
  CHECK(reader.taken<OffsetCommitRequest>(kB2).offsets.at(0).offset == 11);
  CHECK_FALSE(reader.take<FetchRequest>(kB1));
  reader.reply(kB2, OffsetCommitResponse{});
  CHECK(reader.taken<FetchRequest>(kB1).partitions[0].fetch_offset == 11);
  reader.reply_fetch(kB1, records_at(11, 1));
  reader.reply(kB2, OffsetCommitResponse{ErrorCode::not_coordinator});
  CHECK_FALSE(reader.take<FetchRequest>(kB1));
  reader.fire(kCoordinatorRetry);
  CHECK(reader.take<FindCoordinatorRequest>(kB1));
}

TEST_CASE("a consumer validates the leader epoch of a commit before it reads on from that commit") {
  DrivenConsumer reader = with_coordinator(false);
  reader.taken<OffsetFetchRequest>(kB2);
  reader.reply(kB2, OffsetFetchResponse{ErrorCode::none, {{kP0, 0, 10}}});
  CHECK(reader.taken<OffsetsForLeaderEpochRequest>(kB1).partitions[0].epoch == 0);
}

TEST_CASE("a member commits before it joins again, and takes no more records") {
  DrivenConsumer reader = member_of_b2();
  answer_heartbeat(reader, ErrorCode::rebalance_in_progress);
  CHECK(reader.taken<OffsetCommitRequest>(kB2).offsets.at(0).offset == 10);
  reader.reply_fetch(kB1, records_at(10, 1));
  CHECK(reader.told<RecordsConsumed>().empty());
  CHECK_FALSE(reader.take<JoinGroupRequest>(kB2));
  reader.reply(kB2, OffsetCommitResponse{});
  CHECK(reader.taken<JoinGroupRequest>(kB2).from.member == kId);
}

TEST_CASE("an expelled member joins again without a commit, and drops an id that the coordinator does not know") {
  for (const ErrorCode error : {ErrorCode::unknown_member_id, ErrorCode::illegal_generation}) {
    DrivenConsumer reader = member_of_b2();
    answer_heartbeat(reader, error);
    CHECK(reader.told<PartitionsRevoked>().at(0).lost);
    CHECK_FALSE(reader.take<OffsetCommitRequest>(kB2));
    CHECK((reader.taken<JoinGroupRequest>(kB2).from.member == kId) == (error == ErrorCode::illegal_generation));
  }
}

TEST_CASE("after a silent session, Java drops its coordinator, and librdkafka drops its partitions") {
  for (const Library library : {Library::java, Library::librdkafka}) {
    DrivenConsumer reader = member_of_b2(true, library);
    reader.fire({TimerKind::group_session});
    CHECK(reader.told<PartitionsRevoked>().empty() == (library == Library::java));
    CHECK(reader.told<CoordinatorLost>().empty() == (library == Library::librdkafka));
  }
}

TEST_CASE("a leader that names its rack starts a rebalance when a replica's broker goes") {
  for (const bool names_rack : {true, false}) {
    for (const bool rejoins : {true, false}) {
      DrivenConsumer reader = member_of_b2();
      if (!names_rack) reader.settings().client_rack = "";
      reader.rules.members_rejoin_for_racks = rejoins;
      reader.learn(kB1, kB1, 0, {kB1});
      CHECK(reader.take<OffsetCommitRequest>(kB2).has_value() == (names_rack && rejoins));
    }
  }
}

TEST_CASE("range assignment serves static members first, and gives the first members one partition more") {
  const MemberId second{kReader, 0, 2}, third{kReader, 0, 3};
  const auto given = assign_ranges(one_reader(8), {{.id = second, .subscription = "t"},
                                                   {.id = kId, .subscription = "t"},
                                                   {.id = third, .group_instance_id = "a", .subscription = "t"}});
  std::string text;
  for (const MemberAssignment& one : given) text += std::to_string(one.member.number) + ": " + one.assignment + "; ";
  CHECK(text == "3: 0 3; 1: 3 6; 2: 6 8; ");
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
  reader.reply_metadata(kB1, kB1);
  reader.taken<FindCoordinatorRequest>(kB1);
  reader.lose(kB1);
  CHECK(reader.is_armed(kCoordinatorRetry, 80, 120));
}

TEST_CASE("only its own timer ends the back-off of a member") {
  DrivenConsumer reader;
  reader.settings().group_offsets = kP0;
  reader.give(Started{});
  reader.open(kB1);
  reader.reply_metadata(kB1, kB1);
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
