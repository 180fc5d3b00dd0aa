// The voters that the metadata log holds, and how they change (KIP-853).
#include <doctest/doctest.h>

#include "model/raft/member.h"
#include "tests/support/model/raft/append_records.h"
#include "tests/support/model/raft/stepped_quorum.h"

namespace raft_voters_test {

using namespace model;
using sim::test::append_records;
using sim::test::rules_with;
using sim::test::SteppedMember;
using sim::test::SteppedQuorum;

namespace {

// Voters of a quorum whose log holds them.
struct Dynamic {
  explicit Dynamic(std::int32_t voters, std::int32_t controllers) : quorum(voters, rules_with(false), controllers) {
    quorum.config.quorum.kraft_version = 1;
    quorum.start_all();
    quorum.elect(1);
    // Observers asked too early who leads.
    for (std::int32_t number = voters + 1; number <= controllers; ++number) {
      quorum.fire(number, TimerKind::quorum_retry, static_cast<std::uint16_t>(quorum.id(1)));
      quorum.settle();
    }
  }
  ErrorCode add(std::int32_t number, std::uint32_t directory = 1) {
    const ErrorCode error = quorum[1].add_answering_voter({quorum.id(number), directory});
    quorum.carry(quorum[1]);
    return error;
  }
  ErrorCode remove(std::int32_t number, std::uint32_t directory = 1) {
    const ErrorCode error = quorum[1].with([&](const Context& context, Raft raft) {
      return remove_voter(context, raft, {quorum.id(number), directory});
    });
    quorum.carry(quorum[1]);
    return error;
  }
  void settle() { quorum.settle(); }
  SteppedQuorum quorum;
};

}  // namespace

TEST_CASE("the first leader writes the voters with their disks, and they count from then on") {
  Dynamic dynamic(3, 3);
  const MetadataBatch& first = dynamic.quorum[1].disk().log.batches.front();
  REQUIRE(first.records.size() == 2);
  REQUIRE(std::holds_alternative<VotersRecord>(first.records[1]));
  const Voters voters = voters_of(dynamic.quorum.config, dynamic.quorum[2].disk().log);
  REQUIRE(voters.size() == 3);
  CHECK(voters[1] == ReplicaKey{dynamic.quorum.id(2), 1});
  CHECK(dynamic.quorum[2].memory().voters == voters);
  CHECK(dynamic.quorum[2].memory().voters_at == 1);
  CHECK(dynamic.quorum[1].role<Leader>()->voters[1].voter == voters[1]);
  dynamic.quorum[2].memory().self.directory = 2;
  CHECK_FALSE(dynamic.quorum[2].with([](const Context& context, Raft raft) { return is_voter(context, raft); }));
}

TEST_CASE("a voter is added when it has caught up, one at a time, and counts as soon as the record is written") {
  Dynamic dynamic(3, 4);
  SteppedQuorum& quorum = dynamic.quorum;
  CHECK(dynamic.add(2) == ErrorCode::duplicate_voter);
  REQUIRE(quorum[1].role<Leader>()->observers.size() == 1);
  CHECK(dynamic.add(4, 9) == ErrorCode::request_timed_out);  // another disk has not fetched
  CHECK(dynamic.add(4) == ErrorCode::none);
  CHECK(quorum[1].memory().voters.size() == 4);
  CHECK(quorum[1].role<Leader>()->voters.size() == 4);
  CHECK(quorum[1].role<Leader>()->observers.empty());
  CHECK(dynamic.remove(3) == ErrorCode::request_timed_out);
  dynamic.settle();
  CHECK(quorum[4].memory().voters.size() == 4);
  CHECK_FALSE(quorum[1].role<Leader>()->adding.has_value());
  CHECK(dynamic.remove(3) == ErrorCode::none);
  dynamic.settle();
  REQUIRE(quorum[1].role<Leader>() != nullptr);
  CHECK_FALSE(quorum[1].role<Leader>()->removing.has_value());
}

// LeaderState.isReplicaCaughtUp.
TEST_CASE("a voter is not added when it has fetched last more than an hour ago") {
  for (const bool is_late : {false, true}) {
    Dynamic dynamic(3, 4);
    const Instant fetched = dynamic.quorum[1].role<Leader>()->observers[0].last_fetch;
    dynamic.quorum[1].now = {fetched.us + (seconds(3'600) + milliseconds(is_late ? 1 : -1)).us};
    CHECK(dynamic.add(4) == (is_late ? ErrorCode::request_timed_out : ErrorCode::none));
  }
}

// AddVoterHandler.
TEST_CASE("a voter is not added before it has answered ApiVersions, and not at all if the request fails") {
  Dynamic dynamic(3, 4);
  SteppedMember& leader = dynamic.quorum[1];
  const ReplicaKey voter{dynamic.quorum.id(4), 1};
  REQUIRE(leader.with([&](const Context& context, Raft raft) { return add_voter(context, raft, voter); }) ==
          ErrorCode::none);
  const ConnectionId via = leader.effects().connects.front();
  CHECK(leader.memory().voters.size() == 3);
  CHECK(dynamic.remove(3) == ErrorCode::request_timed_out);  // one change at a time
  leader.give(Disconnected{via, DisconnectReason::refused});
  const auto refused = leader.told<VoterChangeRefused>();
  CHECK(refused.reason == VoterChangeRefusal::is_unreachable);
  CHECK(refused.error == ErrorCode::request_timed_out);
  CHECK(leader.memory().voters.size() == 3);
  CHECK(dynamic.add(4) == ErrorCode::request_timed_out);  // the connection backs off
  CHECK(dynamic.remove(3) == ErrorCode::none);
}

TEST_CASE("voters of the configuration cannot be changed") {
  SteppedQuorum quorum(3, rules_with(false));
  quorum.start_all();
  quorum.elect(1);
  const ErrorCode error = quorum[1].with([&](const Context& context, Raft raft) {
    return add_voter(context, raft, {quorum.id(2), 1});
  });
  CHECK(error == ErrorCode::unsupported_version);
}

TEST_CASE("a change of the voters that is refused is told with the reason") {
  Dynamic dynamic(3, 5);
  SteppedMember& leader = dynamic.quorum[1];
  const auto told = [&](ErrorCode error, VoterChangeRefusal reason) {
    const auto refused = leader.told<VoterChangeRefused>();
    CHECK(refused.error == error);
    CHECK(refused.reason == reason);
  };
  const auto change = [&](bool adds, std::int32_t number) {
    return leader.with([&](const Context& context, Raft raft) {
      const ReplicaKey voter{dynamic.quorum.id(number), 1};
      return adds ? add_voter(context, raft, voter) : remove_voter(context, raft, voter);
    });
  };
  CHECK(change(true, 2) == ErrorCode::duplicate_voter);
  told(ErrorCode::duplicate_voter, VoterChangeRefusal::is_voter);
  CHECK(change(false, 4) == ErrorCode::voter_not_found);
  told(ErrorCode::voter_not_found, VoterChangeRefusal::is_not_voter);
  REQUIRE(change(true, 4) == ErrorCode::none);
  CHECK(leader.all_told<VoterChangeRefused>().empty());
  CHECK(change(true, 5) == ErrorCode::request_timed_out);
  told(ErrorCode::request_timed_out, VoterChangeRefusal::change_under_way);
}

TEST_CASE("the last voter stays") {
  SteppedQuorum quorum(1, rules_with(false));
  quorum.config.quorum.kraft_version = 1;
  SteppedMember& leader = quorum[1];
  leader.start();
  REQUIRE(leader.role<Leader>() != nullptr);
  const ErrorCode error = leader.with([&](const Context& context, Raft raft) {
    return remove_voter(context, raft, {quorum.id(1), 1});
  });
  CHECK(error == ErrorCode::voter_not_found);
  CHECK(leader.told<VoterChangeRefused>().reason == VoterChangeRefusal::is_only_voter);
  CHECK(leader.memory().voters.size() == 1);
}

TEST_CASE("a leader that removes itself leads until that is committed") {
  Dynamic dynamic(3, 3);
  SteppedQuorum& quorum = dynamic.quorum;
  CHECK(dynamic.remove(5) == ErrorCode::voter_not_found);
  CHECK(dynamic.remove(1) == ErrorCode::none);
  CHECK(quorum[1].role<Leader>() != nullptr);
  CHECK(quorum[1].role<Leader>()->voters.size() == 2);
  dynamic.settle();
  CHECK(quorum[1].role<Leader>() == nullptr);
  CHECK(voters_of(quorum.config, quorum[2].disk().log).size() == 2);
  quorum[1].fire(TimerKind::quorum_election);
  CHECK(quorum[1].role<Unattached>() != nullptr);  // it may not stand for election
}

TEST_CASE("a leader that has removed itself and restarts does not stay resigned") {
  Dynamic dynamic(3, 3);
  SteppedMember& former = dynamic.quorum[1];
  REQUIRE(dynamic.remove(1) == ErrorCode::none);
  dynamic.settle();
  former.crash();
  former.start();
  REQUIRE(former.role<Resigned>() != nullptr);
  former.fire(TimerKind::quorum_election);
  CHECK(former.role<Unattached>() != nullptr);
}

TEST_CASE("a change of the voters is under way until its own record is committed") {
  Dynamic dynamic(3, 4);
  SteppedMember& leader = dynamic.quorum[1];
  append_records(leader, 1);
  const Offset before = leader.disk().log.end();
  REQUIRE(dynamic.add(4) == ErrorCode::none);
  REQUIRE(leader.memory().voters_at == before);
  for (const std::int32_t number : {2, 3}) {
    const QuorumFetchRequest fetch{{dynamic.quorum.id(number), 1}, 1, before, 1, milliseconds(0), kUnknownOffset};
    leader.answer_to<QuorumFetchResponse>(dynamic.quorum.id(number), fetch);
  }
  REQUIRE(leader.memory().high_watermark == before);
  CHECK(leader.role<Leader>()->adding.has_value());
}

TEST_CASE("voters that were written and cut off again are those before") {
  Dynamic dynamic(3, 4);
  SteppedMember& leader = dynamic.quorum[1];
  const Offset end = leader.disk().log.end();
  REQUIRE(dynamic.add(4) == ErrorCode::none);
  REQUIRE(voters_of(dynamic.quorum.config, leader.disk().log).size() == 4);
  truncate(leader.disk().log, end);
  leader.with([](const Context& context, Raft raft) { return find_voters(context, raft), 0; });
  CHECK(leader.memory().voters.size() == 3);
  CHECK(leader.memory().voters_at == 1);
}

TEST_CASE("a follower that cuts other voters off its log goes by those before") {
  SteppedQuorum quorum(3, rules_with(false), 4);
  quorum.config.quorum.kraft_version = 1;
  Voters three;
  for (const std::int32_t number : {1, 2, 3}) three.push_back({quorum.id(number), 1});
  Voters four = three;
  four.push_back({quorum.id(4), 1});
  SteppedMember& member = quorum[2];
  append(member.disk().log, {0, 1, {}, {VotersRecord{three}}});
  append(member.disk().log, {1, 1, {}, {VotersRecord{four}}});
  member.disk().election = {2, quorum.id(1), {}};
  member.start();
  REQUIRE(member.memory().voters == four);
  const ConnectionId via = member.effects().connects.front();
  member.open(via);
  QuorumFetchResponse answer;
  answer.leader = quorum.id(1);
  answer.epoch = 2;
  answer.diverging = OffsetAndEpoch{1, 1};
  member.receive(via, answer);
  CHECK(member.memory().voters == three);
}

// LeaderState.updateCheckQuorumForFollowingVoter.
TEST_CASE("a leader that has removed itself needs fetches from a majority of the others") {
  Dynamic dynamic(3, 3);
  SteppedMember& leader = dynamic.quorum[1];
  REQUIRE(dynamic.remove(1) == ErrorCode::none);
  const auto stays_after_fetch_of = [&](std::int32_t number) {
    const QuorumFetchRequest fetch{{dynamic.quorum.id(number), 1}, 1, 0, 0, milliseconds(0), kUnknownOffset};
    leader.answer_to<QuorumFetchResponse>(dynamic.quorum.id(number), fetch);
    for (const Arm& arm : leader.effects().arms) {
      if (arm.key.kind == TimerKind::quorum_check) return true;
    }
    return false;
  };
  CHECK_FALSE(stays_after_fetch_of(2));
  CHECK(stays_after_fetch_of(3));
}

TEST_CASE("until the log names the voters they count on any disk") {
  SteppedQuorum quorum(3, rules_with(false));
  quorum.config.quorum.kraft_version = 1;
  quorum[1].disk().directory = 2;
  quorum[1].start();
  quorum[1].fire(TimerKind::quorum_election);
  CHECK(quorum[1].role<Candidate>() != nullptr);
}

TEST_CASE("the log names the voters once, and a member that starts again finds them there") {
  Dynamic dynamic(3, 3);
  SteppedMember& next = dynamic.quorum[2];
  dynamic.quorum.fire(2, TimerKind::quorum_fetch);
  dynamic.settle();
  REQUIRE(next.role<Leader>() != nullptr);
  CHECK(next.disk().log.batches.back().records.size() == 1);
  next.crash();
  next.start();
  CHECK(next.memory().voters_at == 1);
  REQUIRE(next.memory().voters.size() == 3);
  CHECK(next.memory().voters[0].directory == 1);
}

TEST_CASE("a change of the voters does not linger, and takes the records along that do") {
  Dynamic dynamic(3, 4);
  SteppedMember& leader = dynamic.quorum[1];
  leader.with([](const Context& context, Raft raft) {
    return prepare_append(context, raft, 1, SmallVec<MetadataRecord, 1>{NoOpRecord{}});
  });
  REQUIRE(leader.is_armed(TimerKind::quorum_linger));
  REQUIRE(dynamic.add(4) == ErrorCode::none);
  CHECK(leader.disk().log.end() == 4);
  CHECK(leader.memory().voters_at == 3);
  CHECK_FALSE(leader.is_armed(TimerKind::quorum_linger));
}

// LeaderState.updateVoterAndObserverStates.
TEST_CASE("a leader keeps what it knows of a replica that becomes a voter or is one no more") {
  Dynamic dynamic(3, 4);
  Leader& leader = *dynamic.quorum[1].role<Leader>();
  const Instant fetched = dynamic.quorum[1].now = {5'000'000};
  append_records(dynamic.quorum[1], 1);
  dynamic.quorum.carry(dynamic.quorum[1]);
  dynamic.settle();
  REQUIRE(dynamic.add(4) == ErrorCode::none);
  for (const std::int32_t number : {2, 3, 4}) {
    CHECK(find(leader.voters, {dynamic.quorum.id(number), 1})->last_caught_up == fetched);
  }
  dynamic.settle();
  REQUIRE(dynamic.remove(3) == ErrorCode::none);
  const VoterProgress* former = find(leader.observers, {dynamic.quorum.id(3), 1});
  REQUIRE(former != nullptr);
  CHECK(former->end == 4);
}

TEST_CASE("voters are not changed before the last change is committed, nor before anything is") {
  Dynamic dynamic(3, 5);
  SteppedQuorum& quorum = dynamic.quorum;
  const auto refused = [&](std::int32_t leader, auto change) {
    quorum[leader].with([&](const Context& context, Raft raft) { return change(context, raft), 0; });
    const auto all = quorum[leader].all_told<VoterChangeRefused>();
    return all.empty() ? VoterChangeRefusal::is_voter : all[0].reason;
  };
  const auto add = [&](const Context& context, Raft raft) { add_voter(context, raft, {quorum.id(5), 1}); };
  const auto remove = [&](const Context& context, Raft raft) { remove_voter(context, raft, {quorum.id(3), 1}); };
  SUBCASE("in one step") {
    CHECK(refused(1, [&](const Context& context, Raft raft) {
            add(context, raft);
            remove(context, raft);
          }) == VoterChangeRefusal::change_under_way);
  }
  SUBCASE("in one step, the other way round") {
    CHECK(refused(1, [&](const Context& context, Raft raft) {
            remove(context, raft);
            add(context, raft);
          }) == VoterChangeRefusal::change_under_way);
  }
  SUBCASE("by a leader that did not begin it") {
    REQUIRE(dynamic.add(4) == ErrorCode::none);
    REQUIRE(quorum[1].memory().voters_at == quorum[1].memory().high_watermark);
    quorum[1].role<Leader>()->adding.reset();
    CHECK(refused(1, add) == VoterChangeRefusal::change_under_way);
  }
  SUBCASE("by a new leader") {
    quorum[2].fire(TimerKind::quorum_fetch);
    for (VoterAnswer& answer : quorum[2].role<Candidate>()->answers) answer.vote = Vote::granted;
    quorum[2].with([](const Context&, Raft) { return 0; });
    CHECK(refused(2, add) == VoterChangeRefusal::nothing_committed);
  }
}

TEST_CASE("an observer that has never reached the end of the log does not become a voter") {
  Dynamic dynamic(3, 4);
  SteppedMember& leader = dynamic.quorum[1];
  leader.now = {5'000'000};
  const ReplicaKey other_disk{dynamic.quorum.id(4), 9};
  const auto fetch = [&](Offset offset) {
    const QuorumFetchRequest request{other_disk, 1, offset, offset > 0 ? 1 : 0, milliseconds(0), kUnknownOffset};
    leader.answer_to<QuorumFetchResponse>(other_disk.node, request);
  };
  fetch(0);
  CHECK(dynamic.add(4, 9) == ErrorCode::request_timed_out);
  fetch(2);
  CHECK(dynamic.add(4, 9) == ErrorCode::none);
}

// KAFKA-16144.
TEST_CASE("a leader that is left as the only voter stays one without any fetch") {
  Dynamic dynamic(2, 2);
  SteppedMember& leader = dynamic.quorum[1];
  REQUIRE(dynamic.remove(2) == ErrorCode::none);
  leader.fire(TimerKind::quorum_check);
  CHECK(leader.role<Leader>() != nullptr);
  CHECK_FALSE(leader.is_armed(TimerKind::quorum_check));
}

}  // namespace raft_voters_test
