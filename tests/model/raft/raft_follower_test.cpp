// What a follower of the metadata quorum, or an observer, makes of the answers to its fetches.
#include <algorithm>
#include <vector>

#include <doctest/doctest.h>

#include "model/raft/member.h"
#include "tests/support/model/raft/stepped_quorum.h"

namespace raft_follower_test {

using namespace model;
using sim::test::rules_with;
using sim::test::SteppedMember;
using sim::test::SteppedQuorum;

namespace {

using About = decltype(TimerKey::about);

// c2 follows c1 in epoch 2, and has asked it for what follows its log. Its log may have been given records before.
struct Following {
  explicit Following(const Rules& rules = rules_with(false), const MetadataLog& log = {}, std::int32_t number = 2)
      : quorum(3, rules, 4), member(quorum[number]) {
    member.disk().log = log;
    member.disk().election = {2, quorum.id(1), {}};
    member.start();
    via = member.effects().connects.front();
    member.open(via);
    REQUIRE(member.all_sent<QuorumFetchRequest>().size() == 1);
  }
  QuorumFetchResponse answer(LeaderEpoch epoch = 2) const {
    QuorumFetchResponse answer;
    answer.leader = quorum.id(1);
    answer.epoch = epoch;
    return answer;
  }
  bool backs_off(NodeId node) const { return member.is_armed(TimerKind::quorum_retry, static_cast<About>(node)); }
  bool has_armed(TimerKind kind) const {
    const auto& arms = member.effects().arms;
    return std::any_of(arms.begin(), arms.end(), [kind](const Arm& arm) { return arm.key.kind == kind; });
  }
  SteppedQuorum quorum;
  SteppedMember& member;
  ConnectionId via;
};

MetadataBatch record(Offset at, LeaderEpoch epoch) { return {at, epoch, {}, {NoOpRecord{}}}; }

MetadataLog log_of(const std::vector<LeaderEpoch>& epochs) {
  MetadataLog log;
  for (const LeaderEpoch epoch : epochs) append(log, record(log.end(), epoch));
  return log;
}

}  // namespace

TEST_CASE("a fetch waits for records for half a second, and each answer is a sign of the leader's life") {
  Following following;
  CHECK(following.member.sent<QuorumFetchRequest>().max_wait == milliseconds(500));
  following.member.receive(following.via, following.answer());
  CHECK(following.has_armed(TimerKind::quorum_fetch));
  CHECK(following.member.role<Follower>()->has_fetched);
  CHECK_FALSE(following.backs_off(following.via.server));
}

// KafkaRaftClient.handleUnexpectedError.
TEST_CASE("an answer with an error is no sign of life, and the leader is asked again after the retry back-off") {
  Following following;
  QuorumFetchResponse failed = following.answer();
  failed.error = ErrorCode::request_timed_out;
  failed.records = {record(0, 2)};
  following.member.receive(following.via, failed);
  CHECK_FALSE(following.has_armed(TimerKind::quorum_fetch));
  CHECK_FALSE(following.member.role<Follower>()->has_fetched);
  CHECK(following.member.disk().log.end() == 0);
  CHECK(following.backs_off(following.via.server));
}

// KafkaRaftClient.handleFetchResponse, KafkaMetadataLog.truncateToEndOffset.
TEST_CASE("a follower that is told where its log diverges cuts nothing that is committed") {
  const auto cut = [](const std::vector<LeaderEpoch>& epochs, Offset high_watermark, OffsetAndEpoch diverging) {
    Following following(rules_with(false), log_of(epochs));
    following.member.memory().high_watermark = high_watermark;
    QuorumFetchResponse answer = following.answer();
    answer.diverging = diverging;
    following.member.receive(following.via, answer);
    if (following.member.effects().exits) {
      CHECK(following.member.told<QuorumFailed>().fault == QuorumFault::truncation_below_high_watermark);
      CHECK_FALSE(following.has_armed(TimerKind::quorum_fetch));
      return kUnknownOffset;
    }
    const Offset end = following.member.disk().log.end();
    const bool was_cut = end < static_cast<Offset>(epochs.size());
    CHECK(following.member.all_told<MetadataTruncated>().size() == (was_cut ? 1 : 0));
    return end;
  };
  CHECK(cut({1, 1, 1, 1, 1}, 3, {1, 3}) == 3);
  CHECK(cut({1, 1, 1, 1, 1}, 4, {1, 3}) == kUnknownOffset);
  // The leader's epoch is not in this log: it is cut where the one before it ends.
  CHECK(cut({1, 1, 1, 2, 2}, 3, {1, 4}) == 3);
  CHECK(cut({0, 0, 0, 2, 2}, 4, {1, 4}) == kUnknownOffset);
  CHECK(cut({1, 1, 1, 1, 1}, 4, {2, 4}) == 5);
  CHECK(cut({1, 1, 1, 1, 1}, 4, {2, 3}) == kUnknownOffset);
}

TEST_CASE("a follower cuts its log down to the snapshot that it begins with, and no further") {
  for (const Offset to : {40, 39}) {
    MetadataLog log;
    Snapshot snapshot;
    snapshot.id = {1, 40};
    start_from(log, snapshot);
    append(log, record(40, 1));
    Following following(rules_with(false), log);
    QuorumFetchResponse answer = following.answer();
    answer.diverging = OffsetAndEpoch{1, to};
    following.member.receive(following.via, answer);
    CHECK(following.member.effects().exits == (to == 39));
    CHECK(following.member.disk().log.end() == (to == 39 ? 41 : 40));
  }
}

TEST_CASE("records that a follower has already are left out") {
  Following following(rules_with(false), log_of({1, 1}));
  QuorumFetchResponse answer = following.answer();
  answer.records = {record(1, 1), record(2, 2)};
  answer.high_watermark = 1;
  following.member.receive(following.via, answer);
  CHECK(following.member.disk().log.end() == 3);
  REQUIRE(following.member.all_told<MetadataHighWatermarkMoved>().size() == 1);
  answer.records = {};
  following.member.receive(following.via, answer);
  CHECK(following.member.memory().running);
  CHECK(following.member.all_told<MetadataHighWatermarkMoved>().empty());
}

// KAFKA-18723.
TEST_CASE("records that were asked for in an earlier epoch are not taken, unless a rule lets them be") {
  for (const bool only_current : {true, false}) {
    CAPTURE(only_current);
    Rules rules = rules_with(false);
    rules.quorum.drops_answers_of_older_roles = false;
    rules.quorum.appends_only_current_epoch = only_current;
    Following following(rules);
    const BeginQuorumEpochRequest begins{following.quorum.id(1), 3, {following.quorum.id(2), 0}};
    following.member.answer_to<BeginQuorumEpochResponse>(following.quorum.id(1), begins);
    REQUIRE(following.member.memory().epoch == 3);
    QuorumFetchResponse answer = following.answer(3);
    answer.records = {record(0, 2)};
    following.member.receive(following.via, answer);
    CHECK(following.member.disk().log.end() == (only_current ? 0 : 1));
  }
}

TEST_CASE("what another voter was asked in an earlier epoch does not count against the leader's records") {
  SteppedQuorum quorum(3, rules_with(false));
  SteppedMember& member = quorum[2];
  member.start();
  const ConnectionId first = member.effects().connects.front();
  REQUIRE(first.server == quorum.id(1));
  member.open(first);
  QuorumFetchResponse elsewhere;
  elsewhere.error = ErrorCode::fenced_leader_epoch;
  elsewhere.leader = quorum.id(3);
  elsewhere.epoch = 2;
  member.receive(first, elsewhere);
  const ConnectionId via = member.effects().connects.front();
  REQUIRE(via.server == quorum.id(3));
  member.open(via);
  QuorumFetchResponse answer;
  answer.leader = quorum.id(3);
  answer.epoch = 2;
  answer.records = {record(0, 2)};
  member.receive(via, answer);
  CHECK(member.disk().log.end() == 1);
}

// RequestManager.onResponseResult.
TEST_CASE("who is told the leader by a voter that does not lead leaves that voter without a back-off") {
  Rules keeps = rules_with(false);
  keeps.quorum.drops_answers_of_older_roles = false;
  SteppedQuorum quorum(3, keeps);
  SteppedMember& member = quorum[2];
  member.start();
  const ConnectionId via = member.effects().connects.front();
  member.open(via);
  QuorumFetchResponse answer;
  answer.error = ErrorCode::not_leader_or_follower;
  const auto backs_off = [&] {
    member.receive(via, answer);
    return member.is_armed(TimerKind::quorum_retry, static_cast<About>(via.server));
  };
  SUBCASE("it names the leader") {
    answer.leader = quorum.id(3);
    CHECK_FALSE(backs_off());
    CHECK(member.role<Follower>()->leader == quorum.id(3));
  }
  SUBCASE("it knows none either") {
    CHECK(backs_off());
    CHECK(member.role<Unattached>() != nullptr);
    CHECK(member.memory().running);
  }
  SUBCASE("it fails to say that it does not lead") {
    answer.error = ErrorCode::none;
    CHECK(backs_off());
    CHECK(member.role<Unattached>() != nullptr);
  }
}

TEST_CASE("who hears of a later epoch without a leader waits in it") {
  Following following;
  QuorumFetchResponse answer = following.answer(5);
  answer.error = ErrorCode::fenced_leader_epoch;
  answer.leader = kNoNode;
  following.member.receive(following.via, answer);
  CHECK(following.member.role<Unattached>() != nullptr);
  CHECK(following.member.disk().election == ElectionState{5, kNoNode, {}});
}

TEST_CASE("a leader that does not know any more that it leads is followed on") {
  Following following;
  QuorumFetchResponse answer = following.answer();
  answer.error = ErrorCode::not_leader_or_follower;
  answer.leader = kNoNode;
  following.member.receive(following.via, answer);
  REQUIRE(following.member.memory().running);
  CHECK(following.member.role<Follower>()->leader == following.quorum.id(1));
}

TEST_CASE("an observer that had missed its leader goes on asking it once it answers") {
  Following following(rules_with(false), {}, 4);
  SteppedMember& observer = following.member;
  observer.fire(TimerKind::quorum_fetch);
  REQUIRE(observer.role<Follower>()->fetch_timed_out);
  observer.receive(following.via, following.answer());
  CHECK_FALSE(observer.role<Follower>()->fetch_timed_out);
  CHECK(observer.sent<QuorumFetchRequest>().current_leader_epoch == 2);
}

// KafkaRaftClient.pollFollowerAsVoter.
TEST_CASE("a voter that cannot reach its leader asks another since pre-votes, and only waits before") {
  for (const bool pre_vote : {true, false}) {
    Following following(rules_with(pre_vote));
    following.member.give(Disconnected{following.via, DisconnectReason::reset});
    const auto& connects = following.member.effects().connects;
    REQUIRE(connects.size() == (pre_vote ? 1 : 0));
    if (pre_vote) CHECK(connects[0].server == following.quorum.id(3));
  }
}

TEST_CASE("a follower fetches no snapshot that it has") {
  for (const bool has_it : {true, false}) {
    MetadataLog log;
    if (has_it) {
      Snapshot snapshot;
      snapshot.id = {1, 5};
      start_from(log, snapshot);
    }
    Following following(rules_with(false), log);
    QuorumFetchResponse answer = following.answer();
    answer.snapshot = OffsetAndEpoch{1, 5};
    following.member.receive(following.via, answer);
    CHECK(following.member.all_sent<FetchSnapshotRequest>().size() == (has_it ? 0 : 1));
    CHECK(following.member.all_sent<QuorumFetchRequest>().size() == (has_it ? 1 : 0));
  }
}

// KafkaMetadataLog.truncateToLatestSnapshot.
TEST_CASE("a snapshot replaces a log that ends in an earlier epoch or before it, and no other") {
  const auto loads = [](const std::vector<LeaderEpoch>& epochs, OffsetAndEpoch id) {
    Following following(rules_with(false), log_of(epochs));
    Snapshot snapshot;
    snapshot.id = id;
    SteppedMember& member = following.member;
    member.with([&](const Context& context, Raft raft) { return load_snapshot(context, raft, snapshot), 0; });
    const Offset end = static_cast<Offset>(epochs.size());
    const auto cut = member.all_told<MetadataTruncated>();
    const bool was_longer = member.memory().running && end > id.offset;
    REQUIRE(cut.size() == (was_longer ? 1 : 0));
    if (was_longer) CHECK(cut[0].from == end);
    CHECK(member.disk().log.end() == (member.memory().running ? id.offset : end));
    return member.memory().running;
  };
  CHECK(loads({1, 1}, {1, 3}));
  CHECK(loads({1, 1, 1}, {2, 3}));
  CHECK(loads({1, 1, 1, 1}, {2, 3}));
  CHECK_FALSE(loads({1, 1, 1}, {1, 3}));
}

TEST_CASE("those above load a snapshot when the log begins beyond what they have read") {
  MetadataLog log;
  Snapshot snapshot;
  snapshot.id = {1, 40};
  start_from(log, snapshot);
  append(log, record(40, 1));
  Following following(rules_with(false), log);
  const auto loads = [&](Offset next) {
    RaftListener listener;
    listener.next_offset = next;
    return snapshot_to_load(following.member.raft(), listener) != nullptr;
  };
  CHECK_FALSE(loads(0));  // it is not known yet that anything is committed
  following.member.memory().high_watermark = 41;
  CHECK(loads(0));
  CHECK(loads(39));
  CHECK_FALSE(loads(40));
  const auto reads = [&](Offset next) {
    RaftListener listener;
    listener.next_offset = next;
    return next_committed(following.member.raft(), listener) != nullptr;
  };
  CHECK_FALSE(reads(39));
  CHECK(reads(40));
  CHECK_FALSE(reads(41));
}

TEST_CASE("a log that goes on beyond its snapshot is kept when the process starts") {
  for (const Offset snapshot_end : {1, 2}) {
    MetadataLog log = log_of({1, 1});
    Snapshot snapshot;
    snapshot.id = {1, snapshot_end};
    log.snapshots.push_back(snapshot);
    const Following following(rules_with(false), log);
    CHECK(following.member.disk().log == log);
  }
}

TEST_CASE("a snapshot that the leader fails to send is asked for again after the retry back-off") {
  Following following;
  QuorumFetchResponse answer = following.answer();
  answer.snapshot = OffsetAndEpoch{1, 5};
  following.member.receive(following.via, answer);
  REQUIRE(following.member.all_sent<FetchSnapshotRequest>().size() == 1);
  following.member.receive(following.via,
                           FetchSnapshotResponse{ErrorCode::request_timed_out, following.quorum.id(1), 2, {}});
  CHECK(following.backs_off(following.via.server));
  CHECK_FALSE(following.has_armed(TimerKind::quorum_fetch));
  CHECK(following.member.role<Follower>()->fetching_snapshot.has_value());
  following.member.fire(TimerKind::quorum_retry, static_cast<About>(following.via.server));
  CHECK(following.member.sent<FetchSnapshotRequest>().id == OffsetAndEpoch{1, 5});
}

TEST_CASE("a voter that is a broker too has on disk what it has fetched") {
  ClusterConfig config;
  config.brokers.resize(3);
  config.voters = {NodeId{1}, NodeId{2}, NodeId{3}};
  const Rules rules = rules_with(false);
  SteppedMember member(config, rules, NodeId{2});
  member.disk().election = {2, NodeId{1}, {}};
  member.start();
  const ConnectionId via = member.effects().connects.front();
  member.open(via);
  QuorumFetchResponse answer;
  answer.leader = NodeId{1};
  answer.epoch = 2;
  answer.records = {record(0, 2)};
  member.receive(via, answer);
  CHECK(member.disk().log.flushed == 1);
}

TEST_CASE("a snapshot that was asked for before a pre-vote was lost is not loaded any more") {
  Rules keeps = rules_with(true);
  keeps.quorum.drops_answers_of_older_roles = false;
  Following following(keeps);
  SteppedMember& member = following.member;
  QuorumFetchResponse answer = following.answer();
  answer.snapshot = OffsetAndEpoch{1, 5};
  member.receive(following.via, answer);
  member.fire(TimerKind::quorum_fetch);
  for (VoterAnswer& each : member.role<Prospective>()->answers) {
    if (each.voter != member.id()) each.vote = Vote::rejected;
  }
  member.with([](const Context&, Raft) { return 0; });
  REQUIRE(member.role<Follower>() != nullptr);
  FetchSnapshotResponse late{ErrorCode::none, following.quorum.id(1), 2, {}};
  late.snapshot.push_back({{1, 5}, {}, {}});
  member.receive(following.via, late);
  CHECK(member.disk().log.end() == 0);
}

}  // namespace raft_follower_test
