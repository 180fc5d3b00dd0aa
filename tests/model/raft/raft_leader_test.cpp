// What the leader of the metadata quorum does for those who fetch: fetches that wait, records that linger, and the
// repeated word that it leads.
#include <algorithm>

#include <doctest/doctest.h>

#include "model/raft/member.h"
#include "tests/support/model/raft/stepped_quorum.h"

namespace raft_leader_test {

using namespace model;
using sim::test::rules_with;
using sim::test::SteppedMember;
using sim::test::SteppedQuorum;

namespace {

using About = decltype(TimerKey::about);

Rules that_wakes_fetches() {
  Rules rules = rules_with(false);
  rules.quorum.new_high_watermark_wakes_fetches = true;
  return rules;
}

// c1 leads in epoch 1, c2 and c3 follow it. Their fetches wait at the end of its log. c4 is an observer.
struct Led {
  explicit Led(const Rules& rules = rules_with(false)) : quorum(3, rules, 4), leader(quorum[1]) {
    quorum.start_all();
    for (const std::int32_t number : {1, 2, 3, 4}) quorum[number].now = {5'000'000};
    quorum.elect(1);
    REQUIRE(leader.memory().high_watermark == 1);
    REQUIRE(waiting() == 2);
  }
  std::ptrdiff_t waiting() {
    const auto& parked = leader.memory().parked;
    return std::count_if(parked.begin(), parked.end(), [](const ParkedQuorumFetch& each) { return each.used; });
  }
  std::optional<Offset> prepare(std::int32_t number = 1) {
    return quorum[number].with([](const Context& context, Raft raft) {
      return prepare_append(context, raft, raft.memory.epoch, SmallVec<MetadataRecord, 1>{NoOpRecord{}});
    });
  }
  void append_record() {
    prepare();
    leader.fire(TimerKind::quorum_linger);
  }
  QuorumFetchRequest fetch(std::int32_t replica, Offset offset, Duration wait = milliseconds(500)) const {
    return {{quorum.id(replica), 0}, 1, offset, 1, wait, kUnknownOffset};
  }
  void receive(const QuorumFetchRequest& request) {
    leader.receive({request.replica.node, leader.id(), ChannelKind::quorum, 0, ++asked}, request);
  }
  const VoterProgress& progress(std::int32_t replica) {
    return *find(leader.role<Leader>()->voters, {quorum.id(replica), 0});
  }
  bool has_armed(TimerKind kind) const {
    const auto& arms = leader.effects().arms;
    return std::any_of(arms.begin(), arms.end(), [kind](const Arm& arm) { return arm.key.kind == kind; });
  }
  // Everything is committed. The log begins with a snapshot that ends at `offset`.
  void start_log_at(Offset offset) {
    while (leader.disk().log.end() < 5) append_record();
    receive(fetch(2, 5));
    MetadataImage image;
    image.offset = offset;
    leader.with([&](const Context& context, Raft raft) { return make_snapshot(context, raft, image), 0; });
    delete_before(leader.disk().log, offset);
  }
  SteppedQuorum quorum;
  SteppedMember& leader;
  std::uint32_t asked = 500;
};

}  // namespace

TEST_CASE("a fetch that waits is answered once, and not if its connection is gone") {
  Led led;
  const ConnectionId gone = led.leader.memory().parked[0].via;
  led.leader.give(Disconnected{gone, DisconnectReason::reset});
  CHECK(led.waiting() == 1);
  led.append_record();
  REQUIRE(led.leader.all_sent<QuorumFetchResponse>().size() == 1);
  CHECK(led.leader.effects().sends[0].via != gone);
  led.leader.fire(TimerKind::quorum_check);
  REQUIRE(led.leader.role<Resigned>() != nullptr);
  CHECK(led.leader.all_sent<QuorumFetchResponse>().empty());
}

TEST_CASE("a fetch that still waits from an earlier epoch is fenced when its leader leads again") {
  Rules keeps = rules_with(false);
  keeps.quorum.resignation_fails_parked_fetches = false;
  Led led(keeps);
  led.leader.fire(TimerKind::quorum_check);
  led.leader.fire(TimerKind::quorum_election);
  REQUIRE(led.waiting() == 2);
  for (VoterAnswer& answer : led.leader.role<Candidate>()->answers) answer.vote = Vote::granted;
  led.leader.with([](const Context&, Raft) { return 0; });
  REQUIRE(led.leader.role<Leader>() != nullptr);
  const auto answers = led.leader.all_sent<QuorumFetchResponse>();
  REQUIRE(answers.size() == 2);
  for (const QuorumFetchResponse& answer : answers) CHECK(answer.error == ErrorCode::fenced_leader_epoch);
}

// KIP-1166.
TEST_CASE("a fetch waits on when the high watermark stays, or is no news to it") {
  Led led(that_wakes_fetches());
  led.append_record();
  REQUIRE(led.waiting() == 0);
  QuorumFetchRequest informed = led.fetch(4, 2);
  informed.high_watermark = 2;
  led.receive(informed);
  led.receive(led.fetch(2, 2));
  REQUIRE(led.leader.memory().high_watermark == 2);
  CHECK(led.waiting() == 1);
  QuorumFetchRequest patient = led.fetch(2, 2);
  patient.high_watermark = 2;
  led.receive(patient);
  const Instant came = led.leader.now;
  led.leader.now.us += milliseconds(100).us;
  patient.replica.node = led.quorum.id(3);
  led.receive(patient);
  CHECK(led.waiting() == 3);
  CHECK(led.progress(2).last_fetch == came);
}

TEST_CASE("who asks for records that the log no longer has is given the name of the snapshot") {
  Led led;
  led.start_log_at(3);
  led.receive(led.fetch(3, 2));
  CHECK(led.leader.sent<QuorumFetchResponse>().snapshot == OffsetAndEpoch{1, 3});
  led.receive(led.fetch(3, 3));
  CHECK_FALSE(led.leader.sent<QuorumFetchResponse>().snapshot.has_value());
  CHECK(led.leader.sent<QuorumFetchResponse>().records.size() == 2);
}

TEST_CASE("an answer after a wait in vain tells where the log starts") {
  Led led;
  led.start_log_at(3);
  led.receive(led.fetch(3, 5));
  const auto& parked = led.leader.memory().parked;
  const auto* at = std::find_if(parked.begin(), parked.end(), [&](const ParkedQuorumFetch& each) {
    return each.used && each.via.number == led.asked;
  });
  REQUIRE(at != parked.end());
  led.leader.fire(TimerKind::quorum_fetch_wait, static_cast<About>(at - parked.begin()));
  CHECK(led.leader.sent<QuorumFetchResponse>().log_start == 3);
}

// LeaderState.updateCheckQuorumForFollowingVoter.
TEST_CASE("a voter that fetches a snapshot keeps its leader, an observer does not") {
  Led led;
  led.start_log_at(3);
  const auto ask = [&](std::int32_t replica, LeaderEpoch epoch) {
    const FetchSnapshotRequest request{{led.quorum.id(replica), 0}, epoch, {1, 3}};
    return led.leader.answer_to<FetchSnapshotResponse>(led.quorum.id(replica), request).snapshot.size();
  };
  CHECK(ask(4, 1) == 1);
  CHECK_FALSE(led.has_armed(TimerKind::quorum_check));
  CHECK(ask(2, 1) == 1);
  CHECK(led.has_armed(TimerKind::quorum_check));
  CHECK(ask(2, 0) == 0);
  CHECK_FALSE(led.has_armed(TimerKind::quorum_check));
}

// BatchAccumulator.
TEST_CASE("the linger begins with the first record that waits") {
  Led led;
  REQUIRE(led.prepare() == 1);
  CHECK(led.has_armed(TimerKind::quorum_linger));
  CHECK(led.prepare() == 2);
  CHECK_FALSE(led.has_armed(TimerKind::quorum_linger));
  led.leader.fire(TimerKind::quorum_clean);
  CHECK(led.leader.disk().log.end() == 1);
  CHECK(led.leader.all_sent<BeginQuorumEpochRequest>().empty());
  led.leader.now.us += milliseconds(25).us;
  led.leader.fire(TimerKind::quorum_linger);
  CHECK(led.leader.disk().log.end() == 3);
  CHECK(led.progress(1).last_caught_up == led.leader.now);
  led.quorum.config.quorum.controller_quorum_append_linger = microseconds(1);
  led.prepare();
  CHECK(led.has_armed(TimerKind::quorum_linger));
}

TEST_CASE("neither a follower nor a process that has failed appends a record") {
  Led led;
  CHECK(led.quorum[2].memory().epoch == 1);
  CHECK_FALSE(led.prepare(2).has_value());
  const auto appended = led.leader.with([](const Context& context, Raft raft) {
    fail(context, raft, QuorumFault::illegal_transition);
    fail(context, raft, QuorumFault::two_leaders);
    return prepare_append(context, raft, 1, SmallVec<MetadataRecord, 1>{NoOpRecord{}});
  });
  CHECK_FALSE(appended.has_value());
  CHECK(led.leader.told<QuorumFailed>().fault == QuorumFault::illegal_transition);
}

// KafkaRaftClient.maybeSendBeginQuorumEpochRequests.
TEST_CASE("with pre-votes a leader tells only those that have not fetched for half a fetch time-out that it leads") {
  Led led(rules_with(true));
  led.leader.now.us += milliseconds(1'000).us;
  led.receive(led.fetch(2, 1));
  led.leader.now.us += milliseconds(1).us;
  led.leader.fire(TimerKind::quorum_begin);
  CHECK(led.leader.sent<BeginQuorumEpochRequest>().voter.node == led.quorum.id(3));
}

TEST_CASE("the only voter tells nobody that it leads") {
  SteppedQuorum quorum(1, rules_with(false));
  quorum[1].start();
  REQUIRE(quorum[1].role<Leader>() != nullptr);
  CHECK_FALSE(quorum[1].is_armed(TimerKind::quorum_begin));
  CHECK_FALSE(quorum[1].is_armed(TimerKind::quorum_check));
  CHECK(quorum[1].timer(TimerKind::quorum_commit).min == milliseconds(0));
}

}  // namespace raft_leader_test
