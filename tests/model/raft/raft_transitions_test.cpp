// How a member of the metadata quorum goes from role to role: what it tells, what it writes, which timers stay. And
// what a member does no more that is stopped or has failed.
#include <algorithm>
#include <utility>

#include <doctest/doctest.h>

#include "model/raft/member.h"
#include "tests/support/model/raft/stepped_quorum.h"

namespace raft_transitions_test {

using namespace model;
using sim::test::rules_with;
using sim::test::SteppedMember;
using sim::test::SteppedQuorum;

namespace {

using About = decltype(TimerKey::about);

void win(SteppedMember& member) {
  for (VoterAnswer& answer : member.role<Candidate>()->answers) answer.vote = Vote::granted;
  member.with([](const Context&, Raft) { return 0; });
}

void lose(SmallVec<VoterAnswer, 5>& answers, NodeId itself) {
  for (VoterAnswer& answer : answers) {
    if (answer.voter != itself) answer.vote = Vote::rejected;
  }
}

// c1 leads in epoch 1, c2 and c3 follow it.
struct Led {
  explicit Led(const Rules& rules = rules_with(false), std::int32_t controllers = 0) : quorum(3, rules, controllers) {
    quorum.start_all();
    quorum.elect(1);
  }
  SteppedQuorum quorum;
};

bool has_armed(const SteppedMember& member, TimerKind kind) {
  const auto& arms = member.effects().arms;
  return std::any_of(arms.begin(), arms.end(), [kind](const Arm& arm) { return arm.key.kind == kind; });
}

}  // namespace

TEST_CASE("a voter whose disk is not known is the same on any disk") {
  const NodeId one{1}, two{2};
  CHECK(is_same_replica({one, 5}, {one, 5}));
  CHECK(is_same_replica({one, 0}, {one, 5}));
  CHECK(is_same_replica({one, 5}, {one, 0}));
  CHECK_FALSE(is_same_replica({one, 5}, {one, 1}));
  CHECK_FALSE(is_same_replica({one, 1}, {one, 5}));
  CHECK_FALSE(is_same_replica({one, 5}, {two, 5}));
}

TEST_CASE("a member tells each role it takes, and each vote it gives") {
  SteppedQuorum quorum(3, rules_with(false));
  SteppedMember& member = quorum[1];
  const auto tells = [&](QuorumRole role, LeaderEpoch epoch, NodeId voted) {
    const auto told = member.told<QuorumRoleChanged>();
    CHECK(told.role == role);
    CHECK(told.epoch == epoch);
    CHECK(told.voted == voted);
  };
  member.start();
  tells(QuorumRole::unattached, 0, kNoNode);
  const VoteRequest request{{quorum.id(2), 0}, {quorum.id(1), 0}, 0, {0, 0}, false};
  member.with([&](const Context& context, Raft raft) { return record_vote(context, raft, request.candidate), 0; });
  tells(QuorumRole::unattached, 0, quorum.id(2));
  member.fire(TimerKind::quorum_election);
  tells(QuorumRole::candidate, 1, member.id());
}

TEST_CASE("a single voter that led before asks beforehand as one without a leader") {
  SteppedQuorum quorum(1, rules_with(true));
  quorum[1].disk().election = {5, quorum.id(1), {}};
  quorum[1].start();
  REQUIRE(quorum[1].role<Leader>() != nullptr);
  const auto told = quorum[1].all_told<QuorumRoleChanged>();
  const auto asked = std::find_if(told.begin(), told.end(),
                                  [](const QuorumRoleChanged& each) { return each.role == QuorumRole::prospective; });
  REQUIRE(asked != told.end());
  CHECK(asked->leader == kNoNode);
}

TEST_CASE("a single voter that was a candidate wins the epoch that it stood for") {
  SteppedQuorum quorum(1, rules_with(false));
  quorum[1].disk().election = {5, kNoNode, {quorum.id(1), 0}};
  quorum[1].start();
  CHECK(quorum[1].role<Leader>() != nullptr);
  CHECK(quorum[1].memory().epoch == 5);
  CHECK(quorum[1].disk().processes == 1);
}

TEST_CASE("the observer of a single voter waits for it") {
  SteppedQuorum quorum(1, rules_with(false), 2);
  quorum[2].start();
  CHECK(quorum[2].role<Unattached>() != nullptr);
  CHECK(quorum[2].memory().running);
}

// QuorumState.initialize.
TEST_CASE("a candidate that is no voter any more comes back as one that waits") {
  SteppedQuorum quorum(3, rules_with(false));
  quorum.config.quorum.kraft_version = 1;
  SteppedMember& member = quorum[2];
  append(member.disk().log, {0, 1, {}, {VotersRecord{{{quorum.id(1), 1}, {quorum.id(3), 1}}}}});
  member.disk().election = {2, kNoNode, {quorum.id(2), 1}};
  member.start();
  CHECK(member.role<Unattached>() != nullptr);
}

TEST_CASE("an observer stands for no election, and nobody follows the leader of an epoch that is over") {
  const auto breaks = [](std::int32_t number, auto transition) {
    Led led(rules_with(true), 4);
    led.quorum[number].with([&](const Context& context, Raft raft) { return transition(context, raft), 0; });
    return led.quorum[number].all_told<QuorumFailed>().size() == 1;
  };
  CHECK(breaks(4, [](const Context& context, Raft raft) { become_prospective(context, raft); }));
  CHECK(breaks(4, [](const Context& context, Raft raft) { become_candidate(context, raft); }));
  const NodeId other = Led().quorum.id(3);
  const auto ask_then_follow = [other](LeaderEpoch epoch) {
    return [=](const Context& context, Raft raft) {
      become_prospective(context, raft);
      become_follower(context, raft, epoch, other);
    };
  };
  CHECK(breaks(2, ask_then_follow(0)));
  CHECK_FALSE(breaks(2, ask_then_follow(1)));
}

TEST_CASE("a role that ends takes its timers along, whatever ended it") {
  Led led(rules_with(true));
  SteppedMember& leader = led.quorum[1];
  CHECK_FALSE(leader.is_armed(TimerKind::quorum_election));
  leader.with([](const Context& context, Raft raft) {
    return prepare_append(context, raft, 1, SmallVec<MetadataRecord, 1>{NoOpRecord{}});
  });
  leader.with([](const Context& context, Raft raft) { return resign(context, raft, 1), 0; });
  REQUIRE(leader.role<Resigned>() != nullptr);
  for (const TimerKind kind : {TimerKind::quorum_check, TimerKind::quorum_begin, TimerKind::quorum_linger}) {
    CHECK_FALSE(leader.is_armed(kind));
  }
  for (auto* transition : {&become_prospective, &become_candidate}) {
    Led other(rules_with(true));
    SteppedMember& follower = other.quorum[2];
    REQUIRE(follower.is_armed(TimerKind::quorum_fetch));
    follower.with([&](const Context& context, Raft raft) { return transition(context, raft), 0; });
    CHECK_FALSE(follower.is_armed(TimerKind::quorum_fetch));
  }
}

TEST_CASE("a timer that is armed and disarmed in one step does not fire") {
  SteppedQuorum quorum(3, rules_with(false));
  quorum[1].with([](const Context& context, Raft) {
    context.arm({TimerKind::quorum_linger}, milliseconds(1));
    context.arm({TimerKind::quorum_check}, milliseconds(1));
    return disarm(context, {TimerKind::quorum_linger}), 0;
  });
  CHECK_FALSE(quorum[1].is_armed(TimerKind::quorum_linger));
  CHECK(quorum[1].is_armed(TimerKind::quorum_check));
}

TEST_CASE("asking beforehand is not written to disk") {
  Rules forgets = rules_with(true);
  forgets.quorum.vote_outlives_transition = false;
  SteppedQuorum quorum(3, forgets);
  const ElectionState stored{3, kNoNode, {quorum.id(3), 0}};
  quorum[1].disk().election = stored;
  quorum[1].start();
  quorum[1].fire(TimerKind::quorum_election);
  REQUIRE(quorum[1].role<Prospective>() != nullptr);
  CHECK(quorum[1].role<Prospective>()->voted.node == kNoNode);
  CHECK(quorum[1].disk().election == stored);
}

TEST_CASE("a new leader does not know yet what is committed") {
  Led led;
  SteppedMember& member = led.quorum[2];
  member.memory().high_watermark = 1;
  member.fire(TimerKind::quorum_fetch);
  win(member);
  REQUIRE(member.role<Leader>() != nullptr);
  CHECK(member.memory().high_watermark == kUnknownOffset);
}

// KafkaRaftClient.onBecomeLeader: ReplicatedLog.initializeLeaderEpoch.
TEST_CASE("a member that wins while it is stopped has begun its epoch in the log, without a record") {
  Led led;
  SteppedMember& member = led.quorum[2];
  member.fire(TimerKind::quorum_fetch);
  member.stop();
  win(member);
  REQUIRE(member.role<Resigned>() != nullptr);
  CHECK(position(member.disk().log) == OffsetAndEpoch{2, 1});
  member.fire(TimerKind::quorum_election);
  CHECK(member.role<Resigned>() != nullptr);
}

TEST_CASE("a member that is told of its own leadership in the epoch where it follows ends its process") {
  Led led;
  const BeginQuorumEpochRequest begins{led.quorum.id(2), 1, {led.quorum.id(2), 0}};
  led.quorum[2].answer_to<BeginQuorumEpochResponse>(led.quorum.id(3), begins);
  CHECK(led.quorum[2].told<QuorumFailed>().fault == QuorumFault::two_leaders);
}

// KafkaRaftClient.validateVoterOnlyRequest.
TEST_CASE("who is told of a leader in an epoch that is over, or of none, learns nothing") {
  SteppedQuorum quorum(3, rules_with(false));
  SteppedMember& member = quorum[2];
  member.disk().election = {5, kNoNode, {}};
  member.start();
  const auto error_of = [&](NodeId leader, LeaderEpoch epoch) {
    const BeginQuorumEpochRequest begins{leader, epoch, {quorum.id(2), 0}};
    return member.answer_to<BeginQuorumEpochResponse>(quorum.id(1), begins).error;
  };
  CHECK(error_of(quorum.id(1), 4) == ErrorCode::fenced_leader_epoch);
  CHECK(error_of(kNoNode, 6) == ErrorCode::invalid_request);
  CHECK(member.memory().running);
  CHECK(member.memory().epoch == 5);
  CHECK(member.role<Unattached>() != nullptr);
}

TEST_CASE("who asks beforehand and hears that its leader resigns goes on asking") {
  Led led(rules_with(true));
  SteppedMember& member = led.quorum[2];
  member.fire(TimerKind::quorum_fetch);
  REQUIRE(member.role<Prospective>() != nullptr);
  const EndQuorumEpochRequest ends{led.quorum.id(1), 1, {led.quorum.id(2)}};
  CHECK(member.answer_to<EndQuorumEpochResponse>(led.quorum.id(1), ends).error == ErrorCode::none);
  CHECK(member.role<Prospective>() != nullptr);
  CHECK_FALSE(member.is_armed(TimerKind::quorum_fetch));
}

TEST_CASE("a fetch time-out that ends no following is one of the rules, and does not concern observers") {
  Rules patient = rules_with(false);
  patient.quorum.fetch_timeout_ends_following = false;
  Led led(patient, 4);
  led.quorum[2].fire(TimerKind::quorum_fetch);
  CHECK_FALSE(led.quorum[2].role<Follower>()->fetch_timed_out);
  SteppedMember& observer = led.quorum[4];
  observer.with(
      [&](const Context& context, Raft raft) { return become_follower(context, raft, 2, led.quorum.id(1)), 0; });
  observer.fire(TimerKind::quorum_fetch);
  CHECK(observer.role<Follower>()->fetch_timed_out);
}

TEST_CASE("only a leader is asked to resign") {
  Led led;
  led.quorum[2].with([](const Context& context, Raft raft) { return resign(context, raft, 1), 0; });
  CHECK(led.quorum[2].role<Follower>() != nullptr);
}

TEST_CASE("a candidate that was refused backs off once") {
  Rules jittered = rules_with(true);
  jittered.quorum.election_retry = ElectionRetry::jittered_backoff;
  for (const Rules& rules : {rules_with(false), jittered}) {
    SteppedQuorum quorum(3, rules);
    SteppedMember& member = quorum[1];
    member.start();
    member.with([](const Context& context, Raft raft) { return become_candidate(context, raft), 0; });
    lose(member.role<Candidate>()->answers, member.id());
    member.with([](const Context&, Raft) { return 0; });
    CHECK(has_armed(member, TimerKind::quorum_backoff));
    member.with([](const Context&, Raft) { return 0; });
    CHECK_FALSE(has_armed(member, TimerKind::quorum_backoff));
    member.fire(TimerKind::quorum_election);
    CHECK(member.role<Candidate>() != nullptr);
    CHECK_FALSE(has_armed(member, TimerKind::quorum_backoff));
    CHECK(member.memory().epoch == 1);
  }
}

// RaftUtil.binaryExponentialElectionBackoffMs (4.0).
TEST_CASE(
    "since 4.0 a candidate that was refused backs off for a tenth of a second at least, and the longest wait varies") {
  Rules jittered = rules_with(true);
  jittered.quorum.election_retry = ElectionRetry::jittered_backoff;
  SteppedQuorum quorum(3, jittered);
  SteppedMember& member = quorum[1];
  member.start();
  member.with([](const Context& context, Raft raft) { return become_candidate(context, raft), 0; });
  const auto back_off = [&](std::int32_t retries, std::uint32_t chosen) {
    lose(member.role<Candidate>()->answers, member.id());
    member.role<Candidate>()->retries = retries;
    member.role<Candidate>()->backing_off = false;
    const Choices choices{
        [](void* choice, std::uint32_t n) { return std::min(*static_cast<std::uint32_t*>(choice), n - 1); }, &chosen};
    Effects out;
    const Clock clock(member.now);
    poll_raft({quorum.rules, quorum.config, clock, choices, out}, member.raft());
    REQUIRE(out.arms.size() == 1);
    return std::pair{out.arms[0].min, out.arms[0].max};
  };
  CHECK(back_off(1, 9) == std::pair{milliseconds(100), milliseconds(100)});
  CHECK(back_off(4, 9) == std::pair{milliseconds(1'000), milliseconds(1'000)});
  CHECK(back_off(4, 10) == std::pair{milliseconds(1'000), milliseconds(1'100)});
}

// KafkaRaftClient.maybeCleanSnapshots, every minute.
TEST_CASE("looking for old snapshots begins no election") {
  SteppedQuorum quorum(3, rules_with(false));
  quorum[1].start();
  CHECK(quorum[1].timer(TimerKind::quorum_clean).min == seconds(60));
  quorum[1].fire(TimerKind::quorum_clean);
  CHECK(quorum[1].timer(TimerKind::quorum_clean).min == seconds(60));
  CHECK(quorum[1].role<Unattached>() != nullptr);
}

TEST_CASE("a member that is stopped begins no election, and one whose shutdown is over asks for nothing") {
  SteppedQuorum quorum(3, rules_with(false));
  quorum[1].start();
  quorum[1].stop();
  quorum[1].fire(TimerKind::quorum_election);
  CHECK(quorum[1].role<Unattached>() != nullptr);
  CHECK(quorum[1].is_armed(TimerKind::quorum_shutdown));

  SteppedMember& follower = quorum[2];
  follower.disk().election = {2, quorum.id(1), {}};
  follower.start();
  const ConnectionId via = follower.effects().connects.front();
  follower.open(via);
  follower.receive(via, QuorumFetchResponse{ErrorCode::broker_not_available, quorum.id(1), 2, {}, {}, {}, {}, {}});
  follower.stop();
  REQUIRE(follower.memory().shutdown_over);
  CHECK_FALSE(follower.is_armed(TimerKind::quorum_shutdown));
  follower.fire(TimerKind::quorum_retry, static_cast<About>(via.server));
  CHECK(follower.effects().sends.empty());
}

TEST_CASE("a single voter that is stopped has nobody to wait for") {
  SteppedQuorum quorum(1, rules_with(false));
  quorum[1].start();
  quorum[1].stop();
  CHECK(quorum[1].memory().shutdown_over);
  CHECK(quorum[1].role<Leader>() != nullptr);
}

TEST_CASE("a process that has failed answers no request, and its timers do nothing") {
  Led led(rules_with(true));
  SteppedMember& member = led.quorum[2];
  const Peer& leader = member.memory().peers[0];
  const ConnectionId via{member.id(), leader.node, ChannelKind::quorum, 0, leader.connection};
  member.with(
      [](const Context& context, Raft raft) { return fail(context, raft, QuorumFault::illegal_transition), 0; });
  CHECK(member.effects().exits);
  member.fire(TimerKind::quorum_fetch);
  CHECK(member.role<Follower>() != nullptr);
  const VoteRequest request{{led.quorum.id(3), 0}, {led.quorum.id(2), 0}, 2, {1, 1}, false};
  member.receive({led.quorum.id(3), member.id(), ChannelKind::quorum, 0, 900}, request);
  CHECK(member.effects().sends.empty());
  CHECK(member.memory().epoch == 1);
  member.give(Disconnected{via, DisconnectReason::reset});
  CHECK(member.effects().connects.empty());
  CHECK(member.effects().sends.empty());
}

TEST_CASE("a timer of somebody else is none of the quorum's") {
  SteppedQuorum quorum(3, rules_with(false));
  quorum[1].start();
  quorum[1].with([](const Context& context, Raft raft) {
    CHECK(on_raft_timer(context, raft, {TimerKind::quorum_commit}));
    CHECK_FALSE(on_raft_timer(context, raft, {TimerKind::fetch_wait}));
    CHECK_FALSE(on_raft_timer(context, raft, {TimerKind::fence_stale_brokers}));
    return 0;
  });
}

}  // namespace raft_transitions_test
