// What a member of the metadata quorum leaves behind when its role, its connection or its process ends.
#include <algorithm>
#include <tuple>

#include <doctest/doctest.h>

#include "model/raft/member.h"
#include "tests/support/model/raft/stepped_quorum.h"

namespace raft_timers_test {

using namespace model;
using sim::test::rules_with;
using sim::test::SteppedMember;
using sim::test::SteppedQuorum;

namespace {

// c1 leads in epoch 1, c2 and c3 follow it.
struct Led {
  explicit Led(bool pre_vote = false) : quorum(3, rules_with(pre_vote)) {
    quorum.start_all();
    for (const std::int32_t number : {1, 2, 3}) quorum[number].now = {5'000'000};
    quorum.elect(1);
  }
  ConnectionId connection(std::int32_t from, std::int32_t to) {
    for (const Peer& peer : quorum[from].memory().peers) {
      if (peer.node == quorum.id(to)) return {quorum.id(from), peer.node, ChannelKind::quorum, 0, peer.connection};
    }
    FAIL("never connected");
    return {};
  }
  BeginQuorumEpochRequest begins(std::int32_t leader, LeaderEpoch epoch, std::int32_t to) const {
    return {quorum.id(leader), epoch, {quorum.id(to), 0}};
  }
  SteppedQuorum quorum;
};

}  // namespace

TEST_CASE("the votes that made a leader stand in its first record") {
  Led led;
  CHECK(led.quorum[1].disk().log.batches.front().appended == led.quorum[1].now);
  const auto& first = std::get<LeaderChangeRecord>(led.quorum[2].disk().log.batches.front().records[0]);
  CHECK(first.leader == led.quorum.id(1));
  CHECK(first.voters.size() == 3);
  CHECK(first.granting.size() >= 2);
  CHECK(first.granting.contains(led.quorum.id(1)));
}

TEST_CASE("who did not vote for a leader does not stand in its first record") {
  SteppedQuorum quorum(3, rules_with(false));
  quorum.start_all();
  quorum.cut_off = {quorum.id(3)};
  quorum.elect(1);
  const auto& first = std::get<LeaderChangeRecord>(quorum[1].disk().log.batches.front().records[0]);
  CHECK(first.voters.size() == 3);
  CHECK(first.granting == Replicas{quorum.id(1), quorum.id(2)});
}

TEST_CASE("a leader that hears of a later one has no timer of its office left") {
  Led led;
  SteppedMember& former = led.quorum[1];
  former.with([](const Context& context, Raft raft) {
    return prepare_append(context, raft, 1, SmallVec<MetadataRecord, 1>{NoOpRecord{}});
  });
  REQUIRE(former.is_armed(TimerKind::quorum_linger));
  REQUIRE(former.is_armed(TimerKind::quorum_check));
  former.answer_to<BeginQuorumEpochResponse>(led.quorum.id(2), led.begins(2, 2, 1));
  REQUIRE(former.role<Follower>() != nullptr);
  for (const TimerKind kind : {TimerKind::quorum_check, TimerKind::quorum_begin, TimerKind::quorum_linger,
                               TimerKind::quorum_election, TimerKind::quorum_backoff}) {
    CHECK_FALSE(former.is_armed(kind));
  }
  CHECK(former.is_armed(TimerKind::quorum_fetch));
}

TEST_CASE("who hears of an epoch without a leader has no timer of its role left, and waits for an election") {
  for (const std::int32_t number : {1, 2}) {
    Led led;
    SteppedMember& member = led.quorum[number];
    const VoteRequest request{{led.quorum.id(3), 0}, {member.id(), 0}, 5, {0, 0}, false};
    CHECK_FALSE(member.answer_to<VoteResponse>(led.quorum.id(3), request).granted);
    REQUIRE(member.role<Unattached>() != nullptr);
    for (const TimerKind kind :
         {TimerKind::quorum_check, TimerKind::quorum_begin, TimerKind::quorum_linger, TimerKind::quorum_fetch}) {
      CHECK_FALSE(member.is_armed(kind));
    }
    CHECK(member.is_armed(TimerKind::quorum_election));
  }
}

TEST_CASE("an answer of an epoch that is over changes nothing") {
  Led led;
  led.quorum.fire(2, TimerKind::quorum_fetch);
  led.quorum.settle();
  SteppedMember& leader = led.quorum[2];
  REQUIRE(leader.role<Leader>() != nullptr);
  leader.fire(TimerKind::quorum_begin);
  const ConnectionId via = led.connection(2, 3);
  leader.receive(via, BeginQuorumEpochResponse{ErrorCode::fenced_leader_epoch, led.quorum.id(1), 1});
  CHECK(leader.role<Leader>() != nullptr);
  CHECK(leader.memory().running);
}

TEST_CASE("a follower that stands for election waits for no fetch, and a candidate that follows for no election") {
  Led led;
  SteppedMember& member = led.quorum[2];
  member.fire(TimerKind::quorum_fetch);
  REQUIRE(member.role<Candidate>() != nullptr);
  CHECK_FALSE(member.is_armed(TimerKind::quorum_fetch));
  member.fire(TimerKind::quorum_election);  // it has lost, and backs off
  REQUIRE(member.is_armed(TimerKind::quorum_backoff));
  member.answer_to<BeginQuorumEpochResponse>(led.quorum.id(3), led.begins(3, member.memory().epoch, 2));
  REQUIRE(member.role<Follower>() != nullptr);
  CHECK_FALSE(member.is_armed(TimerKind::quorum_election));
  CHECK_FALSE(member.is_armed(TimerKind::quorum_backoff));
}

TEST_CASE("a leader that takes its leave of an epoch that is over is told so, and nobody stands for election") {
  Led led;
  led.quorum.fire(2, TimerKind::quorum_fetch);
  led.quorum.settle();
  REQUIRE(led.quorum[2].role<Leader>() != nullptr);
  SteppedMember& member = led.quorum[3];
  const Duration wait = member.timer(TimerKind::quorum_fetch).min;
  const EndQuorumEpochRequest late{led.quorum.id(2), 1, {led.quorum.id(3)}};
  CHECK(member.answer_to<EndQuorumEpochResponse>(led.quorum.id(1), late).error == ErrorCode::fenced_leader_epoch);
  CHECK(member.timer(TimerKind::quorum_fetch).min == wait);
}

TEST_CASE("an answer on a connection that is gone counts for nothing") {
  Led led;
  SteppedMember& member = led.quorum[2];
  const ConnectionId old = led.connection(2, 1);
  member.give(Disconnected{old, DisconnectReason::reset});
  member.fire(TimerKind::quorum_reconnect, static_cast<std::uint16_t>(led.quorum.id(1)));
  const ConnectionId next = led.connection(2, 1);
  REQUIRE(next.number > old.number);
  member.open(next);
  REQUIRE(member.all_sent<QuorumFetchRequest>().size() == 1);
  QuorumFetchResponse answer;
  answer.leader = led.quorum.id(1);
  answer.epoch = 1;
  answer.high_watermark = member.memory().high_watermark;
  member.receive(old, answer);
  CHECK(member.all_sent<QuorumFetchRequest>().empty());
  member.receive(next, answer);
  CHECK(member.all_sent<QuorumFetchRequest>().size() == 1);
}

TEST_CASE("a candidate that is stopped does not stand again") {
  Led led;
  SteppedMember& member = led.quorum[2];
  led.quorum.cut_off = {led.quorum.id(2)};
  member.fire(TimerKind::quorum_fetch);
  REQUIRE(member.role<Candidate>() != nullptr);
  const LeaderEpoch epoch = member.memory().epoch;
  member.stop();
  CHECK_FALSE(member.memory().shutdown_over);  // it waits until somebody leads
  for (const std::int32_t voter : {1, 3}) {
    const ConnectionId via = led.connection(2, voter);
    member.open(via);
    // c1 still owed an answer to a fetch, which the first one passes for.
    for (int i = 0; i < 2; ++i) member.receive(via, VoteResponse{ErrorCode::none, kNoNode, epoch, false});
  }
  const auto& answers = member.role<Candidate>()->answers;
  REQUIRE(std::count_if(answers.begin(), answers.end(), [](const auto& each) { return each.vote == Vote::rejected; }) ==
          2);
  CHECK_FALSE(member.is_armed(TimerKind::quorum_backoff));
  CHECK(member.memory().epoch == epoch);
}

TEST_CASE("a candidate that is stopped while it backs off does not stand again") {
  Led led;
  SteppedMember& member = led.quorum[2];
  member.fire(TimerKind::quorum_fetch);
  member.fire(TimerKind::quorum_election);
  member.stop();
  const LeaderEpoch epoch = member.memory().epoch;
  member.fire(TimerKind::quorum_backoff);
  CHECK(member.memory().epoch == epoch);
}

TEST_CASE("a member that is stopped looks for no leader") {
  SteppedQuorum quorum(3, rules_with(false));
  SteppedMember& member = quorum[1];
  member.start();
  const ConnectionId first = member.effects().connects.front();
  member.open(first);
  REQUIRE(member.all_sent<QuorumFetchRequest>().size() == 1);
  member.stop();
  REQUIRE_FALSE(member.memory().shutdown_over);
  member.give(Disconnected{first, DisconnectReason::reset});
  CHECK(member.effects().connects.empty());
}

// CandidateState and KafkaRaftClient.pollCandidate, since KIP-996.
TEST_CASE("with pre-votes a candidate that has lost waits for the end of its election time-out") {
  Led led(true);
  SteppedMember& member = led.quorum[2];
  member.with([](const Context& context, Raft raft) { return become_candidate(context, raft), 0; });
  for (VoterAnswer& answer : member.role<Candidate>()->answers) {
    if (answer.voter != member.id()) answer.vote = Vote::rejected;
  }
  member.with([](const Context&, Raft) { return 0; });
  CHECK_FALSE(member.is_armed(TimerKind::quorum_backoff));
  CHECK_FALSE(member.role<Candidate>()->backing_off);
  member.fire(TimerKind::quorum_election);
  CHECK(member.role<Prospective>() != nullptr);
}

// RequestManager.isResponseExpected.
TEST_CASE("a request that had to wait for its connection has no time-out any more once it is answered") {
  SteppedQuorum quorum(3, rules_with(false));
  SteppedMember& member = quorum[2];
  member.disk().election = {2, quorum.id(1), {}};
  member.start();
  const auto leader = static_cast<std::uint16_t>(quorum.id(1));
  const ConnectionId via = member.effects().connects.front();
  member.open(via);
  REQUIRE(member.is_armed(TimerKind::quorum_request, leader));
  QuorumFetchResponse answer;
  answer.leader = quorum.id(1);
  answer.epoch = 2;
  member.receive(via, answer);
  CHECK_FALSE(member.is_armed(TimerKind::quorum_request, leader));
}

TEST_CASE("who has lost a pre-vote waits for a whole election time-out again") {
  Led led(true);
  SteppedMember& member = led.quorum[2];
  member.memory().state = Unattached{};
  member.with([](const Context& context, Raft raft) { return become_prospective(context, raft), 0; });
  for (VoterAnswer& answer : member.role<Prospective>()->answers) {
    if (answer.voter != member.id()) answer.vote = Vote::rejected;
  }
  member.with([](const Context&, Raft) { return 0; });
  REQUIRE(member.role<Unattached>() != nullptr);
  CHECK(member.timer(TimerKind::quorum_election).min == milliseconds(1'000));
  CHECK(std::any_of(member.effects().arms.begin(), member.effects().arms.end(),
                    [](const Arm& arm) { return arm.key.kind == TimerKind::quorum_election; }));
}

// QuorumState.transitionTo...: an IllegalStateException there, and the end of the process.
TEST_CASE("a transition that no member may make ends its process") {
  const auto breaks = [](std::int32_t number, auto transition) {
    Led led(true);
    SteppedMember& member = led.quorum[number];
    member.with([&](const Context& context, Raft raft) { return transition(context, raft), 0; });
    const auto failed = member.all_told<QuorumFailed>();
    return failed.size() == 1 && failed[0].fault == QuorumFault::illegal_transition;
  };
  constexpr std::int32_t kLeader = 1, kFollower = 2;
  const NodeId other = Led().quorum.id(3);
  const auto stand = [](const Context& context, Raft raft) { become_candidate(context, raft); };
  const auto ask_beforehand = [](const Context& context, Raft raft) { become_prospective(context, raft); };
  const auto win = [](const Context& context, Raft raft) { become_leader(context, raft); };
  const auto step_down = [](const Context& context, Raft raft) { become_resigned(context, raft, {}); };
  CHECK(breaks(kLeader, stand));
  CHECK(breaks(kLeader, ask_beforehand));
  CHECK(breaks(kLeader, win));
  CHECK(breaks(kFollower, win));
  CHECK(breaks(kFollower, step_down));
  CHECK(breaks(kFollower, [&](const Context& context, Raft raft) {
    ask_beforehand(context, raft);
    ask_beforehand(context, raft);
  }));
  CHECK(breaks(kFollower, [&](const Context& context, Raft raft) {
    stand(context, raft);
    win(context, raft);  // with its own vote alone
  }));
  for (const std::int32_t number : {kLeader, kFollower}) {
    CHECK(breaks(number, [](const Context& context, Raft raft) { become_unattached(context, raft, 1, kNoNode); }));
    CHECK(breaks(number, [&](const Context& context, Raft raft) { become_follower(context, raft, 1, other); }));
    CHECK(breaks(number, [](const Context& context, Raft raft) { become_follower(context, raft, 2, raft.id); }));
    CHECK_FALSE(breaks(number, [&](const Context& context, Raft raft) { become_follower(context, raft, 2, other); }));
  }
  CHECK(breaks(kFollower, [&](const Context& context, Raft raft) {
    ask_beforehand(context, raft);
    become_unattached(context, raft, 0, kNoNode);  // an epoch that is over
  }));
  CHECK_FALSE(breaks(kFollower, stand));
  CHECK_FALSE(breaks(kFollower, ask_beforehand));
  CHECK_FALSE(breaks(kLeader, step_down));
}

TEST_CASE("a timer of a role that is over, had it fired all the same, changes nothing") {
  const auto survives = [](std::int32_t number, TimerKind kind) {
    Led led(true);
    SteppedMember& member = led.quorum[number];
    const std::size_t role = member.memory().state.index();
    member.give(TimerFired{{kind}});
    CHECK(member.memory().running);
    CHECK(member.memory().state.index() == role);
    CHECK(member.memory().epoch == 1);
  };
  for (const TimerKind kind : {TimerKind::quorum_begin, TimerKind::quorum_linger, TimerKind::quorum_check,
                               TimerKind::quorum_backoff, TimerKind::quorum_election}) {
    survives(2, kind);
  }
  for (const TimerKind kind : {TimerKind::quorum_fetch, TimerKind::quorum_backoff, TimerKind::quorum_election}) {
    survives(1, kind);
  }
  SteppedQuorum quorum(3, rules_with(false), 4);
  quorum[4].start();
  quorum[4].give(TimerFired{{TimerKind::quorum_election}});
  CHECK(quorum[4].role<Unattached>() != nullptr);  // an observer stands for no election
  CHECK(quorum[4].memory().running);
}

// RequestManager.hasRequestTimedOut: what has never been sent has failed.
TEST_CASE(
    "a request that waits for its connection as long as an answer may take is made anew after the retry back-off") {
  Led led;
  SteppedMember& member = led.quorum[2];
  const auto leader = static_cast<std::uint16_t>(led.quorum.id(1));
  member.give(Disconnected{led.connection(2, 1), DisconnectReason::reset});
  member.fire(TimerKind::quorum_reconnect, leader);
  REQUIRE(member.effects().connects.size() == 1);
  CHECK(member.timer(TimerKind::quorum_request, leader).min == milliseconds(2'000));
  member.fire(TimerKind::quorum_request, leader);
  CHECK(member.timer(TimerKind::quorum_retry, leader).min == milliseconds(20));
  member.open(led.connection(2, 1));
  CHECK(member.all_sent<QuorumFetchRequest>().empty());
  member.fire(TimerKind::quorum_retry, leader);
  CHECK(member.all_sent<QuorumFetchRequest>().size() == 1);
}

TEST_CASE("a connection that is gone takes the time-out of its request along") {
  SteppedQuorum quorum(3, rules_with(false));
  SteppedMember& member = quorum[2];
  member.disk().election = {2, quorum.id(1), {}};
  member.start();
  const ConnectionId via = member.effects().connects.front();
  member.open(via);
  const auto since_sent = static_cast<std::uint16_t>(256 + number(quorum.id(1)));
  REQUIRE(member.is_armed(TimerKind::quorum_request, since_sent));
  member.give(Disconnected{via, DisconnectReason::reset});
  CHECK_FALSE(member.is_armed(TimerKind::quorum_request, since_sent));
}

// KafkaRaftClient.pollFollowerAsObserver, maybeSendFetchToAnyBootstrap.
TEST_CASE("an observer that misses its leader asks the voters, one at a time") {
  SteppedQuorum quorum(3, rules_with(false), 4);
  SteppedMember& observer = quorum[4];
  const auto leader = static_cast<std::uint16_t>(quorum.id(2));
  observer.disk().election = {1, quorum.id(2), {}};
  observer.start();
  REQUIRE(observer.effects().connects.size() == 1);
  const ConnectionId via = observer.effects().connects[0];
  REQUIRE(via.server == quorum.id(2));
  const auto asks_another = [&] {
    REQUIRE(observer.effects().connects.size() == 1);
    CHECK(observer.effects().connects[0].server == quorum.id(1));
  };
  SUBCASE("its answer is overdue") {
    observer.open(via);
    observer.fire(TimerKind::quorum_request, leader);
    asks_another();
  }
  SUBCASE("its connection is gone") {
    observer.give(Disconnected{via, DisconnectReason::reset});
    asks_another();
  }
  SUBCASE("it has fetched nothing for too long") {
    observer.fire(TimerKind::quorum_fetch);
    observer.give(Disconnected{via, DisconnectReason::refused});
    asks_another();
    observer.fire(TimerKind::quorum_reconnect, leader);
    CHECK(observer.effects().connects.empty());
  }
}

TEST_CASE("an answer that finds another role changes nothing, even where a rule lets it count") {
  Rules keeps = rules_with(false);
  keeps.quorum.drops_answers_of_older_roles = false;
  SUBCASE("to a leader that has resigned") {
    keeps.quorum.unattached_voter_fetches = false;  // or they have no time to vote
    SteppedQuorum quorum(3, keeps);
    quorum.start_all();
    quorum.elect(1);
    SteppedMember& former = quorum[1];
    former.fire(TimerKind::quorum_begin);
    REQUIRE(former.all_sent<BeginQuorumEpochRequest>().size() == 2);
    const ConnectionId via = former.effects().sends[0].via;
    former.fire(TimerKind::quorum_check);
    REQUIRE(former.role<Resigned>() != nullptr);
    former.receive(via, BeginQuorumEpochResponse{ErrorCode::none, quorum.id(1), 1});
    CHECK(former.role<Resigned>() != nullptr);
  }
  SUBCASE("to a resigned leader that waits for an election") {
    keeps.quorum.pre_vote = true;
    keeps.quorum.unattached_voter_fetches = false;
    SteppedQuorum quorum(3, keeps);
    quorum.start_all();
    quorum.elect(1);
    SteppedMember& former = quorum[1];
    former.fire(TimerKind::quorum_check);
    REQUIRE(former.all_sent<EndQuorumEpochRequest>().size() == 2);
    const ConnectionId via = former.effects().sends[0].via;
    former.memory().state = Unattached{};
    former.receive(via, EndQuorumEpochResponse{ErrorCode::none, kNoNode, 1});
    CHECK(former.role<Unattached>() != nullptr);
  }
  SUBCASE("to a follower that asks for votes beforehand") {
    Rules pre_vote = rules_with(true);
    pre_vote.quorum.drops_answers_of_older_roles = false;
    SteppedQuorum quorum(3, pre_vote);
    SteppedMember& former = quorum[2];
    former.disk().election = {2, quorum.id(1), {}};
    former.start();
    const ConnectionId via = former.effects().connects.front();
    former.open(via);
    QuorumFetchResponse fetched;
    fetched.leader = quorum.id(1);
    fetched.epoch = 2;
    fetched.snapshot = OffsetAndEpoch{1, 5};
    former.receive(via, fetched);
    REQUIRE(former.all_sent<FetchSnapshotRequest>().size() == 1);
    former.fire(TimerKind::quorum_fetch);
    REQUIRE(former.role<Prospective>() != nullptr);
    Snapshot snapshot;
    snapshot.id = {1, 5};
    FetchSnapshotResponse answer{ErrorCode::none, quorum.id(1), 2, {}};
    answer.snapshot.push_back(snapshot);
    former.receive(via, answer);
    CHECK(former.role<Prospective>() != nullptr);
    CHECK(former.disk().log.end() == 0);
  }
}

// KafkaRaftClient.binaryExponentialElectionBackoffMs.
TEST_CASE("a candidate draws its back-off from twice as many tenths of a second each time, up to the longest") {
  SteppedQuorum quorum(3, rules_with(false));
  SteppedMember& member = quorum[1];
  member.start();
  member.fire(TimerKind::quorum_election);
  struct Draw {
    std::uint32_t slots = 0, chosen = 0;
  };
  const auto back_off = [&](std::int32_t retries, std::uint32_t chosen) {
    Draw draw{0, chosen};
    const Choices choices{[](void* source, std::uint32_t n) {
                            static_cast<Draw*>(source)->slots = n;
                            return std::min(static_cast<Draw*>(source)->chosen, n - 1);
                          },
                          &draw};
    member.role<Candidate>()->retries = retries;
    member.role<Candidate>()->backing_off = false;
    Effects out;
    const Clock clock(member.now);
    on_raft_timer({quorum.rules, quorum.config, clock, choices, out}, member.raft(), {TimerKind::quorum_election});
    REQUIRE(out.arms.size() == 1);
    return std::tuple{std::int64_t{draw.slots}, out.arms[0].min.us / 1'000, out.arms[0].max.us / 1'000};
  };
  CHECK(back_off(1, 1) == std::tuple{2, 100, 100});
  CHECK(back_off(2, 3) == std::tuple{4, 300, 300});
  CHECK(back_off(4, 12) == std::tuple{16, 1'000, 1'000});
  CHECK(back_off(30, 0) == std::tuple{2 << 20, 0, 0});
  quorum.rules.quorum.election_retry = ElectionRetry::jittered_backoff;
  // Under 4.0's rules refusals are what a candidate backs off for, and the longest wait varies a little.
}

TEST_CASE("a candidate that backs off asks for no votes") {
  SteppedQuorum quorum(3, rules_with(false));
  SteppedMember& member = quorum[1];
  member.start();
  member.fire(TimerKind::quorum_election);
  REQUIRE(member.effects().connects.size() == 1);
  const ConnectionId via = member.effects().connects[0];
  member.fire(TimerKind::quorum_election);
  REQUIRE(member.role<Candidate>()->backing_off);
  member.give(Disconnected{via, DisconnectReason::refused});
  member.fire(TimerKind::quorum_reconnect, static_cast<std::uint16_t>(via.server));
  CHECK(member.effects().connects.empty());
}

TEST_CASE("a connection that does not come about in time is given up, and one that did makes the next wait short") {
  SteppedQuorum quorum(3, rules_with(false));
  SteppedMember& member = quorum[2];
  const auto leader = static_cast<std::uint16_t>(quorum.id(1));
  member.disk().election = {2, quorum.id(1), {}};
  member.start();
  const ConnectionId first = member.effects().connects.front();
  member.fire(TimerKind::quorum_reconnect, leader);
  REQUIRE(member.effects().closes.size() == 1);
  CHECK(member.effects().closes[0] == first);
  member.fire(TimerKind::quorum_reconnect, leader);
  const ConnectionId second = member.effects().connects.front();
  member.open(second);
  member.give(Disconnected{second, DisconnectReason::reset});
  CHECK(member.timer(TimerKind::quorum_reconnect, leader).min == milliseconds(40));
}

}  // namespace raft_timers_test
