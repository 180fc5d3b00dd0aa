// Requests to a member of the metadata quorum that contradict themselves, and what a leader keeps of those who fetch.
#include <algorithm>
#include <vector>

#include <doctest/doctest.h>

#include "model/raft/member.h"
#include "tests/support/model/raft/stepped_quorum.h"

namespace raft_requests_test {

using namespace model;
using sim::test::rules_with;
using sim::test::SteppedMember;
using sim::test::SteppedQuorum;

namespace {

// c1 leads in epoch 1, c4 and c5 are observers.
struct Led {
  Led() : quorum(3, rules_with(false), 5) {
    quorum.start_all();
    quorum.elect(1);
  }
  SteppedMember& leader() { return quorum[1]; }
  QuorumFetchRequest fetch(std::int32_t replica, Offset offset) const {
    return {{quorum.id(replica), 0}, 1, offset, offset > 0 ? 1 : 0, milliseconds(0), kUnknownOffset};
  }
  ErrorCode error_of(const QuorumFetchRequest& request) {
    return leader().answer_to<QuorumFetchResponse>(quorum.id(2), request).error;
  }
  VoteRequest vote(LeaderEpoch epoch) const { return {{quorum.id(3), 0}, {quorum.id(2), 0}, epoch, {1, 1}, false}; }
  const VoterProgress& progress(std::int32_t replica) {
    Leader& office = *leader().role<Leader>();
    VoterProgress* found = find(office.voters, {quorum.id(replica), 0});
    if (found == nullptr) found = find(office.observers, {quorum.id(replica), 0});
    REQUIRE(found != nullptr);
    return *found;
  }
  void append_record() {
    leader().with([](const Context& context, Raft raft) {
      return prepare_append(context, raft, 1, SmallVec<MetadataRecord, 1>{NoOpRecord{}});
    });
    leader().fire(TimerKind::quorum_linger);
  }
  SteppedQuorum quorum;
};

}  // namespace

// KafkaRaftClient.validateFetchRequest and handleFetchRequest.
TEST_CASE("a fetch below 0, or from an epoch later than its own, is invalid") {
  Led led;
  CHECK(led.error_of(led.fetch(2, 1)) == ErrorCode::none);
  CHECK(led.error_of(led.fetch(2, 0)) == ErrorCode::none);
  std::vector<QuorumFetchRequest> wrong(4, led.fetch(2, 1));
  wrong[0].fetch_offset = -1;
  wrong[1].last_fetched_epoch = -1;
  wrong[2].last_fetched_epoch = 2;
  wrong[3].max_wait = milliseconds(-1);
  for (const QuorumFetchRequest& request : wrong) CHECK(led.error_of(request) == ErrorCode::invalid_request);
}

TEST_CASE("a vote is not asked for by nobody, nor with a log below 0 or of the epoch that is stood for") {
  Led led;
  const auto error_of = [&](const VoteRequest& request) {
    return led.quorum[2].answer_to<VoteResponse>(led.quorum.id(3), request).error;
  };
  std::vector<VoteRequest> wrong(4, led.vote(2));
  wrong[0].candidate.node = kNoNode;
  wrong[1].last.offset = -1;
  wrong[2].last.epoch = -1;
  wrong[3].last.epoch = 2;
  for (const VoteRequest& request : wrong) CHECK(error_of(request) == ErrorCode::invalid_request);
  CHECK(led.quorum[2].memory().epoch == 1);
  VoteRequest beforehand = led.vote(1);
  beforehand.pre_vote = true;
  CHECK(error_of(beforehand) == ErrorCode::none);
  beforehand.last.epoch = 2;
  CHECK(error_of(beforehand) == ErrorCode::invalid_request);
  VoteRequest empty = led.vote(2);
  empty.last = {0, 0};
  CHECK(error_of(empty) == ErrorCode::none);
  CHECK(led.quorum[2].memory().epoch == 2);
}

// LeaderState.clearInactiveObservers.
TEST_CASE("a leader forgets an observer that has not fetched for five minutes") {
  Led led;
  led.leader().answer_to<QuorumFetchResponse>(led.quorum.id(4), led.fetch(4, 1));
  const auto observers = [&] { return led.leader().role<Leader>()->observers.size(); };
  const std::size_t before = observers();
  REQUIRE(before >= 1);
  led.leader().now.us += seconds(299).us;
  led.leader().answer_to<QuorumFetchResponse>(led.quorum.id(5), led.fetch(5, 1));
  CHECK(observers() == 2);
  led.leader().now.us += seconds(2).us;
  led.leader().answer_to<QuorumFetchResponse>(led.quorum.id(5), led.fetch(5, 1));
  CHECK(observers() == 1);
  CHECK(led.leader().role<Leader>()->observers[0].voter.node == led.quorum.id(5));
}

TEST_CASE("a leader keeps what it knows of an observer that fetches late") {
  Led led;
  led.leader().answer_to<QuorumFetchResponse>(led.quorum.id(4), led.fetch(4, 1));
  const Instant first = led.leader().now;
  led.append_record();
  led.leader().now.us += seconds(301).us;
  led.leader().answer_to<QuorumFetchResponse>(led.quorum.id(4), led.fetch(4, 1));
  CHECK(led.progress(4).last_caught_up == first);
}

// LeaderState.ReplicaState.updateFollowerState.
TEST_CASE("who asks for what was the end of the log when it asked before, had caught up then") {
  Led led;
  const auto fetch_after = [&](Duration wait, Offset offset) {
    led.leader().now.us += wait.us;
    led.leader().answer_to<QuorumFetchResponse>(led.quorum.id(2), led.fetch(2, offset));
    return led.leader().now;
  };
  const Instant first = fetch_after(seconds(1), 1);
  CHECK(led.progress(2).last_caught_up == first);
  led.append_record();
  const Instant second = fetch_after(seconds(1), 1);
  CHECK(led.progress(2).last_caught_up == first);
  CHECK(led.progress(2).last_fetch == second);
  CHECK(led.progress(2).leader_end_at_fetch == 2);
  led.append_record();
  fetch_after(seconds(1), 2);
  CHECK(led.progress(2).last_caught_up == second);
  fetch_after(seconds(1), 1);  // it has lost its log
  CHECK(led.progress(2).last_caught_up == second);
  CHECK(led.progress(2).end == 1);
}

TEST_CASE("a snapshot is served by its name, and one that is not there is not found") {
  Led led;
  MetadataImage image;
  image.offset = 1;
  led.leader().with([&](const Context& context, Raft raft) { return make_snapshot(context, raft, image), 0; });
  const auto ask = [&](LeaderEpoch epoch, OffsetAndEpoch id) {
    const FetchSnapshotRequest request{{led.quorum.id(2), 0}, epoch, id};
    return led.leader().answer_to<FetchSnapshotResponse>(led.quorum.id(2), request);
  };
  CHECK(ask(1, {1, 1}).error == ErrorCode::none);
  CHECK(ask(1, {1, 1}).snapshot.size() == 1);
  CHECK(ask(1, {1, 2}).error == ErrorCode::snapshot_not_found);
  CHECK(ask(1, {1, 2}).snapshot.empty());
  CHECK(ask(0, {1, 1}).error == ErrorCode::fenced_leader_epoch);
  CHECK(ask(2, {1, 1}).error == ErrorCode::unknown_leader_epoch);
}

TEST_CASE("with a snapshot a follower knows that everything in it is committed") {
  Led led;
  SteppedMember& follower = led.quorum[2];
  Snapshot snapshot;
  snapshot.id = {1, 40};
  snapshot.image.offset = 40;
  follower.with([&](const Context& context, Raft raft) { return load_snapshot(context, raft, snapshot), 0; });
  CHECK(follower.memory().high_watermark == 40);
  CHECK(follower.disk().log.end() == 40);
  RaftListener listener;
  CHECK(snapshot_to_load(follower.raft(), listener) != nullptr);
  listener.next_offset = 40;
  CHECK(snapshot_to_load(follower.raft(), listener) == nullptr);
}

// Until KIP-1166 a fetch waits for records alone (KafkaRaftClient.onUpdateLeaderHighWatermark).
TEST_CASE("a fetch that waits is a sign of life of when it came, not of when the high watermark moves") {
  SteppedQuorum quorum(5, rules_with(false));
  quorum.start_all();
  quorum.cut_off = {quorum.id(2), quorum.id(3), quorum.id(4), quorum.id(5)};
  quorum[1].fire(TimerKind::quorum_election);
  for (VoterAnswer& answer : quorum[1].role<Candidate>()->answers) answer.vote = Vote::granted;
  quorum[1].with([](const Context&, Raft) { return 0; });
  const auto fetch_of = [&](std::int32_t replica) {
    const QuorumFetchRequest fetch{{quorum.id(replica), 0}, 1, 1, 1, milliseconds(500), kUnknownOffset};
    quorum[1].receive({quorum.id(replica), quorum.id(1), ChannelKind::quorum, 0, 900}, fetch);
  };
  const Instant came = quorum[1].now;
  fetch_of(2);
  quorum[1].now.us += milliseconds(100).us;
  fetch_of(3);
  REQUIRE(quorum[1].memory().high_watermark == 1);
  CHECK(find(quorum[1].role<Leader>()->voters, {quorum.id(2), 0})->last_fetch == came);
}

// KAFKA-17332: a controller that is no voter yet may become one, and must not have forgotten anything then.
TEST_CASE("a controller that only observes has on disk what it has fetched") {
  Led led;
  led.quorum.fire(4, TimerKind::quorum_retry, static_cast<std::uint16_t>(led.quorum.id(1)));
  led.quorum.settle();
  const MetadataLog& log = led.quorum[4].disk().log;
  REQUIRE(log.end() == 1);
  CHECK(log.flushed == 1);
}

TEST_CASE("a broker, which can never vote, leaves the metadata that it has fetched to the page cache") {
  Led led;
  SteppedMember broker(led.quorum.config, led.quorum.rules, NodeId{99});
  broker.disk().election = {1, led.quorum.id(1), {}};
  broker.start();
  const ConnectionId via = broker.effects().connects.front();
  broker.open(via);
  QuorumFetchResponse answer;
  answer.leader = led.quorum.id(1);
  answer.epoch = 1;
  answer.records = {{0, 1, {}, {NoOpRecord{}}}};
  broker.receive(via, answer);
  CHECK(broker.disk().log.end() == 1);
  CHECK(broker.disk().log.flushed == 0);
}

TEST_CASE("who asks a voter that turns out to lead follows it, and takes its records") {
  SteppedQuorum quorum(3, rules_with(false));
  SteppedMember& member = quorum[2];
  member.disk().election = {2, kNoNode, {}};
  member.start();
  const ConnectionId via = member.effects().connects.front();
  member.open(via);
  QuorumFetchResponse answer;
  answer.leader = via.server;
  answer.epoch = 2;
  answer.records = {{0, 2, {}, {NoOpRecord{}}}};
  member.receive(via, answer);
  REQUIRE(member.role<Follower>() != nullptr);
  CHECK(member.role<Follower>()->leader == via.server);
  CHECK(member.disk().log.end() == 1);
}

TEST_CASE("records beyond the end of the log end the process, and tell it nothing about what is committed") {
  SteppedQuorum quorum(3, rules_with(false));
  SteppedMember& member = quorum[2];
  member.disk().election = {2, quorum.id(1), {}};
  member.start();
  const ConnectionId via = member.effects().connects.front();
  member.open(via);
  QuorumFetchResponse answer;
  answer.leader = quorum.id(1);
  answer.epoch = 2;
  answer.high_watermark = 6;
  answer.records = {{5, 2, {}, {NoOpRecord{}}}};
  member.receive(via, answer);
  CHECK(member.told<QuorumFailed>().fault == QuorumFault::illegal_transition);
  CHECK(member.all_told<MetadataHighWatermarkMoved>().empty());
}

TEST_CASE("a fetch of an empty log is answered with the name of the snapshot, and with no records") {
  Led led;
  MetadataImage image;
  image.offset = 1;
  led.leader().with([&](const Context& context, Raft raft) { return make_snapshot(context, raft, image), 0; });
  led.append_record();
  const auto answer = led.leader().answer_to<QuorumFetchResponse>(led.quorum.id(2), led.fetch(2, 0));
  CHECK(answer.snapshot == OffsetAndEpoch{1, 1});
  CHECK(answer.records.empty());
}

TEST_CASE("a snapshot brings its voters along") {
  SteppedQuorum quorum(3, rules_with(false), 4);
  quorum.config.quorum.kraft_version = 1;
  SteppedMember& follower = quorum[2];
  follower.start();
  Snapshot snapshot;
  snapshot.id = {1, 40};
  for (const std::int32_t number : {1, 2, 3, 4}) snapshot.voters.push_back({quorum.id(number), 1});
  follower.with([&](const Context& context, Raft raft) { return load_snapshot(context, raft, snapshot), 0; });
  CHECK(follower.memory().voters == snapshot.voters);
  CHECK(follower.all_told<MetadataTruncated>().empty());
}

// SnapshotGenerator.maybeScheduleEmit.
TEST_CASE("a snapshot is due when as many bytes as configured have been written since the last one") {
  SteppedQuorum quorum(1, rules_with(false));
  quorum.config.quorum.metadata_log_max_record_bytes_between_snapshots = 100;
  SteppedMember& member = quorum[1];
  member.start();
  REQUIRE(member.memory().high_watermark == 1);
  MetadataImage image;
  image.offset = 1;
  const auto snapshots = [&] {
    member.with([&](const Context& context, Raft raft) { return make_snapshot_if_due(context, raft, image), 0; });
    return member.disk().log.snapshots.size();
  };
  quorum.config.quorum.metadata_record_bytes = 99;
  CHECK(snapshots() == 0);
  quorum.config.quorum.metadata_record_bytes = 100;
  CHECK(snapshots() == 1);
}

TEST_CASE("without a linger records are in the log at once") {
  Led led;
  led.quorum.config.quorum.controller_quorum_append_linger = {};
  const Offset end = led.leader().disk().log.end();
  led.leader().with([](const Context& context, Raft raft) {
    return prepare_append(context, raft, 1, SmallVec<MetadataRecord, 1>{NoOpRecord{}});
  });
  CHECK(led.leader().disk().log.end() == end + 1);
  CHECK_FALSE(led.leader().is_armed(TimerKind::quorum_linger));
}

// KafkaRaftClient.onBecomeLeader, LeaderState.appendStartOfEpochControlRecords.
TEST_CASE("a new leader writes the voters unless a snapshot holds them") {
  for (const bool are_held : {true, false}) {
    SteppedQuorum quorum(1, rules_with(false));
    quorum.config.quorum.kraft_version = 1;
    SteppedMember& member = quorum[1];
    Snapshot snapshot;
    snapshot.id = {1, 40};
    if (are_held) snapshot.voters.push_back({quorum.id(1), 1});
    start_from(member.disk().log, snapshot);
    member.start();
    REQUIRE(member.role<Leader>() != nullptr);
    CHECK(member.disk().log.batches.front().records.size() == (are_held ? 1 : 2));
  }
}

TEST_CASE("an observer that is stopped has nothing to wait for, whether it knows a leader or not") {
  SteppedQuorum quorum(3, rules_with(false), 4);
  quorum[4].start();
  REQUIRE(quorum[4].role<Unattached>() != nullptr);
  quorum[4].stop();
  CHECK(quorum[4].memory().shutdown_over);
}

TEST_CASE("an answer that names another leader is no failure of who gave it") {
  Rules keeps = rules_with(false);
  keeps.quorum.drops_answers_of_older_roles = false;
  SteppedQuorum quorum(3, keeps);
  SteppedMember& member = quorum[2];
  member.disk().election = {2, quorum.id(1), {}};
  member.start();
  const ConnectionId via = member.effects().connects.front();
  member.open(via);
  QuorumFetchResponse answer;
  answer.leader = quorum.id(3);
  answer.epoch = 3;
  answer.error = ErrorCode::fenced_leader_epoch;
  member.receive(via, answer);
  REQUIRE(member.role<Follower>()->leader == quorum.id(3));
  CHECK_FALSE(member.is_armed(TimerKind::quorum_retry, static_cast<std::uint16_t>(quorum.id(1))));
}

TEST_CASE("an answer about a snapshot is a sign of the leader's life") {
  SteppedQuorum quorum(3, rules_with(false));
  SteppedMember& member = quorum[2];
  member.disk().election = {2, quorum.id(1), {}};
  member.start();
  const ConnectionId via = member.effects().connects.front();
  member.open(via);
  QuorumFetchResponse fetched;
  fetched.leader = quorum.id(1);
  fetched.epoch = 2;
  fetched.snapshot = OffsetAndEpoch{1, 5};
  member.receive(via, fetched);
  member.receive(via, FetchSnapshotResponse{ErrorCode::snapshot_not_found, quorum.id(1), 2, {}});
  const auto& arms = member.effects().arms;
  CHECK(std::any_of(arms.begin(), arms.end(), [](const Arm& arm) { return arm.key.kind == TimerKind::quorum_fetch; }));
}

TEST_CASE("a leader tells where its log starts, and forgets the fetches that wait when it resigns") {
  Led led;
  MetadataImage image;
  image.offset = 1;
  led.leader().with([&](const Context& context, Raft raft) { return make_snapshot(context, raft, image), 0; });
  CHECK(snapshot_to_load(led.leader().raft(), RaftListener{}) != nullptr);  // who has read nothing begins with it
  delete_before(led.leader().disk().log, 1);
  CHECK(led.leader().answer_to<QuorumFetchResponse>(led.quorum.id(2), led.fetch(2, 1)).log_start == 1);
  QuorumFetchRequest patient = led.fetch(2, 1);
  patient.max_wait = milliseconds(500);
  led.leader().receive({led.quorum.id(2), led.leader().id(), ChannelKind::quorum, 0, 900}, patient);
  const auto& parked = led.leader().memory().parked;
  REQUIRE(std::any_of(parked.begin(), parked.end(), [](const ParkedQuorumFetch& each) { return each.used; }));
  led.leader().fire(TimerKind::quorum_check);
  CHECK(std::none_of(parked.begin(), parked.end(), [](const ParkedQuorumFetch& each) { return each.used; }));
}

// RequestManager.onResponseResult: an error, so it backs off.
TEST_CASE("a voter that was asked for another disk's vote is asked again after the retry back-off") {
  SteppedQuorum quorum(3, rules_with(false));
  SteppedMember& member = quorum[1];
  member.start();
  const ConnectionId via = member.effects().connects.front();
  member.fire(TimerKind::quorum_election);
  member.open(via);
  REQUIRE(member.all_sent<VoteRequest>().size() == 1);
  member.receive(via, VoteResponse{ErrorCode::invalid_voter_key, kNoNode, 1, false});
  CHECK(member.is_armed(TimerKind::quorum_retry, static_cast<std::uint16_t>(via.server)));
  for (const VoterAnswer& answer : member.role<Candidate>()->answers) CHECK(answer.vote != Vote::rejected);
}

TEST_CASE("a fetch whose wait is over is answered once, with the high watermark that there was") {
  Led led;
  REQUIRE(led.leader().memory().high_watermark == 1);
  QuorumFetchRequest patient = led.fetch(2, 1);
  patient.max_wait = milliseconds(500);
  led.leader().receive({led.quorum.id(2), led.leader().id(), ChannelKind::quorum, 0, 900}, patient);
  const auto& parked = led.leader().memory().parked;
  const auto* at = std::find_if(parked.begin(), parked.end(),
                                [](const ParkedQuorumFetch& each) { return each.used && each.via.number == 900; });
  REQUIRE(at != parked.end());
  led.leader().fire(TimerKind::quorum_fetch_wait, static_cast<std::uint16_t>(at - parked.begin()));
  CHECK(led.leader().sent<QuorumFetchResponse>().high_watermark == 1);
  CHECK_FALSE(at->used);
}

TEST_CASE("a leader that is told of a later epoch of its own ends its process") {
  Led led;
  const BeginQuorumEpochRequest begin{led.leader().id(), 5, {led.leader().id(), 0}};
  led.leader().answer_to<BeginQuorumEpochResponse>(led.quorum.id(2), begin);
  CHECK(led.leader().told<QuorumFailed>().fault == QuorumFault::two_leaders);
}

TEST_CASE("since Kafka 4.0, a resigned leader that hears of a higher epoch keeps its election timer") {
  Led led;
  led.quorum.rules.quorum.pre_vote = true;
  led.leader().fire(TimerKind::quorum_check);
  REQUIRE(led.leader().is_armed(TimerKind::quorum_election));
  const VoteRequest behind{{led.quorum.id(3), 0}, {led.leader().id(), 0}, 5, {0, 0}, false};
  CHECK_FALSE(led.leader().answer_to<VoteResponse>(led.quorum.id(3), behind).granted);
  REQUIRE(led.leader().role<Unattached>() != nullptr);
  CHECK(led.leader().is_armed(TimerKind::quorum_election));
  for (const Arm& arm : led.leader().effects().arms) CHECK(arm.key.kind != TimerKind::quorum_election);
}

TEST_CASE("a single voter that may come back as leader stays the leader of its epoch") {
  Rules careless = rules_with(false);
  careless.quorum.restarted_leader_resigns = false;
  SteppedQuorum quorum(1, careless);
  quorum[1].disk().election = {5, quorum.id(1), {}};
  quorum[1].start();
  CHECK(quorum[1].role<Leader>() != nullptr);
  CHECK(quorum[1].memory().epoch == 5);
  CHECK(quorum[1].memory().running);
}

TEST_CASE("an observer looks for the leader also where voters only wait") {
  Rules older = rules_with(false);
  older.quorum.unattached_voter_fetches = false;
  SteppedQuorum quorum(3, older, 4);
  quorum[4].start();
  CHECK(quorum[4].effects().connects.size() == 1);
}

TEST_CASE("a process that ends in order leaves its whole log on disk") {
  Rules lazy = rules_with(false);
  lazy.quorum.voters_flush_before_fetching = false;
  SteppedQuorum quorum(3, lazy);
  quorum.start_all();
  quorum.elect(1);
  REQUIRE(quorum[2].disk().log.flushed == 0);
  quorum[2].stop();
  CHECK(quorum[2].disk().log.flushed == 1);
}

TEST_CASE("a member that is stopped while it asks beforehand stays as it is when it has lost") {
  SteppedQuorum quorum(3, rules_with(true));
  SteppedMember& member = quorum[1];
  member.start();
  member.fire(TimerKind::quorum_election);
  for (VoterAnswer& answer : member.role<Prospective>()->answers) {
    if (answer.voter != member.id()) answer.vote = Vote::rejected;
  }
  member.stop();
  CHECK(member.role<Prospective>() != nullptr);
  CHECK_FALSE(member.memory().shutdown_over);
}

TEST_CASE("a member that has resigned does not follow another leader of the same epoch") {
  Led led;
  led.leader().fire(TimerKind::quorum_check);
  led.leader().with(
      [&](const Context& context, Raft raft) { return become_follower(context, raft, 1, led.quorum.id(2)), 0; });
  CHECK(led.leader().told<QuorumFailed>().fault == QuorumFault::illegal_transition);
}

TEST_CASE("only a leader changes the voters") {
  Led led;
  const ErrorCode error = led.quorum[2].with([&](const Context& context, Raft raft) {
    return add_voter(context, raft, {led.quorum.id(4), 1});
  });
  CHECK(error == ErrorCode::not_leader_or_follower);
}

}  // namespace raft_requests_test
