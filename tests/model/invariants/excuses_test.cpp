// Each excuse ends: what is missing afterwards is a failure again.
#include "model/invariants/excuses.h"

#include <doctest/doctest.h>

#include <string_view>

#include "model/invariants/invariant.h"
#include "model/invariants/liveness.h"
#include "tests/support/model/invariants/told_by_hand.h"

namespace excuses_test {

using namespace model;
using namespace model::test;

// --- what a machine lost ------------------------------------------------------------------------------

TEST_CASE("a replica that is admitted to the ISR after its broker has registered anew owes what its machine lost") {
  for (const bool has_registered : {true, false}) {
    ToldByHand told;
    told.commit_ten();
    told.lose_log(kB2, 4);
    told.store(kB1, 0, {kB1, kB3});
    if (has_registered) told.register_again(kB2);
    CHECK(misses_what_it_lost(told.view(), kT0, kB2));
    told.store(kB1, 0, {kB1, kB3, kB2});
    CHECK(misses_what_it_lost(told.view(), kT0, kB2) == !has_registered);
    told.elect(kB2, 1, {kB2});
    CHECK(only(told).reason == (has_registered ? LossReason::none : LossReason::power_loss));
  }
}

TEST_CASE("what it loses while a leader already asks for it is not made good by its admission") {
  for (const bool loses_after_asking : {false, true}) {
    ToldByHand told;
    told.commit_ten();
    told.store(kB1, 0, {kB1});
    if (!loses_after_asking) told.lose_log(kB2, 5);
    told.broker(kB2).memory.phase = BrokerPhase::running;
    told.propose(kB1, {kB1}, {kB1, kB2});
    if (loses_after_asking) told.lose_log(kB2, 5);
    told.register_again(kB2);
    told.store(kB1, 0, {kB1, kB2});
    CHECK(misses_what_it_lost(told.view(), kT0, kB2) == loses_after_asking);
  }
}

TEST_CASE("nor is what it loses while its last fetch is on the way") {
  ToldByHand told;
  told.commit_ten();
  told.store(kB1, 0, {kB1});
  told.lose_log(kB2, 5);
  told.broker(kB2).memory.phase = BrokerPhase::down;
  told.propose(kB1, {kB1}, {kB1, kB2});
  told.register_again(kB2);
  told.store(kB1, 0, {kB1, kB2});
  CHECK(misses_what_it_lost(told.view(), kT0, kB2));
}

TEST_CASE("a leader cannot know of a machine's loss until the replica has fetched") {
  ToldByHand told;
  told.commit_ten();
  told.lose_log(kB2, 4);
  CHECK(misses_it_unnoticed(told.view(), kT0, kB2));
  told.append_to({kB2}, 0, kAll, 4, 1);
  CHECK_FALSE(misses_it_unnoticed(told.view(), kT0, kB2));
  CHECK(misses_what_it_lost(told.view(), kT0, kB2));
}

TEST_CASE("an election that lost records excuses nobody who is elected before its leader acts") {
  ToldByHand told;
  told.commit_ten();
  truncate(told.log(kB3), 7);
  told.tell(kB3, Truncated{kT0, 10, 7, 0});
  told.lose_log(kB2, 4);
  told.store(kB2, 1, {kB2, kB3});
  CHECK(told.past().loss == LossReason::power_loss);
  told.elect(kB3, 2, {kB3});
  CHECK(only(told).reason == LossReason::none);
  CHECK(only(told).first_value == 7);
}

// --- an epoch that was led on -----------------------------------------------------------------------------

TEST_CASE("an epoch that was led on without its records excuses nothing once all have those of a later leader") {
  ToldByHand told;
  told.commit_ten();
  told.lose_log(kB1, 2);
  observe_start(told.history, kB1);
  told.lead(kB1, 0);
  REQUIRE(told.past().reused_epoch == 0);
  told.move_high_watermark(kB2, 10, false);
  told.broker(kB1).memory.partitions.front().role = Role::follower;
  told.elect(kB2, 1, {kB1, kB2, kB3});
  CHECK(told.past().reused_epoch == kNoEpoch);  // they had kept them
  CHECK(told.past().committed.end() == 10);
  CHECK(told.lost.empty());
  truncate(told.log(kB3), 5);
  told.tell(kB3, Truncated{kT0, 10, 5, 1});
  told.elect(kB3, 2, {kB3});
  CHECK(only(told).reason == LossReason::none);
}

TEST_CASE("it does as long as one of them has other records of it") {
  ToldByHand told;
  told.commit_ten();
  told.lose_log(kB1, 2);
  observe_start(told.history, kB1);
  told.lead(kB1, 0);
  told.append_to({kB1}, 0, kAll, 20, 3);
  told.elect(kB2, 1, {kB1, kB2, kB3});
  CHECK(told.past().reused_epoch == 0);
  truncate(told.log(kB1), 2);
  told.tell(kB1, Truncated{kT0, 5, 2, 1});
  CHECK(told.past().reused_epoch == 0);  // it may write more: it has not heard that it leads no longer
  told.broker(kB1).memory.partitions.front().role = Role::follower;
  told.tell(kB1, Truncated{kT0, 2, 2, 1});
  CHECK(told.past().reused_epoch == kNoEpoch);
}

// --- a change of the ISR that its leader forgot --------------------------------------------------------------

namespace {

// b1 leads alone and asks for b2. `forgets`: metadata with the partition epoch that it has comes before the answer.
void ask_for_b2(ToldByHand& told, bool forgets) {
  told.use_kraft();
  told.commit_ten();
  told.store(kB1, 0, {kB1});
  told.propose(kB1, {kB1}, {kB1, kB2});
  if (forgets) told.tell(kB1, IsrCommitted{kT0, {kB1}, told.version});
  if (!forgets) told.refuse(kB1, ErrorCode::operation_not_attempted);
  told.store(kB1, 0, {kB1, kB2});
}

void commit_alone(ToldByHand& told) {
  told.append_to({kB1}, 0, kAll, 10, 5);
  told.move_high_watermark(kB1, 15);
  told.acknowledge(kAll, 10, 5);
}

}  // namespace

TEST_CASE("in KRaft mode a leader may forget its change of the ISR by older metadata, and by nothing else") {
  for (const bool forgets : {true, false}) {
    ToldByHand told;
    ask_for_b2(told, forgets);
    CHECK(told.replica(kB1).unaware_of == (forgets ? Replicas{kB2} : Replicas{}));
    commit_alone(told);
    told.elect(kB2, 1, {kB2});
    CHECK(only(told).reason == (forgets ? LossReason::forgotten_isr_change : LossReason::none));
  }
}

TEST_CASE("it waits for the new member again once metadata has told it of the change") {
  ToldByHand told;
  ask_for_b2(told, true);
  CHECK(is_behind(told.past(), kB2));
  told.tell(kB1, IsrCommitted{kT0, {kB1, kB2}, told.version});
  CHECK(told.replica(kB1).unaware_of.empty());
  CHECK_FALSE(is_behind(told.past(), kB2));
  commit_alone(told);
  told.elect(kB2, 1, {kB2});
  CHECK(only(told).reason == LossReason::none);
}

TEST_CASE("in KRaft mode a leader's new process does not know of the change that the last one asked for") {
  for (const bool is_known : {false, true}) {
    ToldByHand told;
    told.use_kraft();
    told.history.quorum.members.resize(1);
    told.commit_ten();
    told.store(kB1, 0, {kB1});
    const PartitionEpoch asked_in = told.version;
    told.propose(kB1, {kB1}, {kB1, kB2});
    observe_start(told.history, kB1);
    if (is_known) told.store(kB1, 0, {kB1, kB2});
    told.take_role(kB1, 0);
    told.tell(kB1, BecameLeader{kT0, 0, kNoEpoch, is_known ? told.version : asked_in, 10, 10, {}});
    if (!is_known) told.store(kB1, 0, {kB1, kB2});
    CHECK(told.replica(kB1).unaware_of == (is_known ? Replicas{} : Replicas{kB2}));
    commit_alone(told);
    told.elect(kB2, 1, {kB2});
    CHECK(only(told).reason == (is_known ? LossReason::none : LossReason::forgotten_isr_change));
  }
}

TEST_CASE("nor does a deposed leader wait for it, however complete it was when that leader forgot it") {
  ToldByHand told;
  ask_for_b2(told, true);
  told.elect(kB2, 1, {kB2});
  CHECK(is_behind(told.past(), kB2));
  told.tell(kB1, BecameFollower{kT0, kB2, 1, told.version, 10, 10});
  CHECK(told.replica(kB1).unaware_of.empty());
  told.append_to({kB2}, 1, kAll, 10, 1);
  CHECK_FALSE(is_behind(told.past(), kB2));
}

TEST_CASE("what a leader commits alone is lost by the election of whom it forgot, also if that came first") {
  ToldByHand told;
  told.use_kraft();
  told.commit_ten();
  told.store(kB1, 0, {kB1});
  const PartitionEpoch asked_in = told.version;
  told.propose(kB1, {kB1}, {kB1, kB2});
  told.store(kB1, 0, {kB1, kB2});
  told.elect(kB2, 1, {kB2});
  CHECK(told.past().loss_epoch == kNoEpoch);
  told.tell(kB1, IsrCommitted{kT0, {kB1}, asked_in});
  CHECK(told.past().loss_epoch == 1);
  CHECK(told.past().loss_reason == LossReason::forgotten_isr_change);
}

TEST_CASE("a leader whose larger ISR was refused looks at its high watermark with the next record") {
  for (const ErrorCode error : {ErrorCode::ineligible_replica, ErrorCode::fenced_leader_epoch}) {
    ToldByHand told;
    told.commit_ten();
    told.propose(kB1, {kB1, kB2}, {kB1, kB2, kB3});
    told.refuse(kB1, error);
    CHECK(is_held_back_from_outside(told.view(), kT0) == (error == ErrorCode::ineligible_replica));
    told.append_to({kB1}, 0, kAll, 10, 1);
    CHECK_FALSE(is_held_back_from_outside(told.view(), kT0));
  }
}

// --- reassignments ----------------------------------------------------------------------------------------------

TEST_CASE("a leader that was told of a reassignment's target alone is waited for, in whatever epoch it acts") {
  ToldByHand told;
  told.commit_ten();
  told.take_role(kB1, 1).replicas = {kB1};
  told.store(kB1, 1, {kB1, kB2, kB3});
  told.store(kB1, 2, {kB1, kB2, kB3});  // by the next controller, and b1 has not heard of it
  told.lead(kB1, 1);
  told.append_to({kB1}, 1, kAll, 10, 5);
  told.move_high_watermark(kB1, 15);
  CHECK(is_behind(told.past(), kB2));
  told.take_role(kB1, 1).replicas = {kB1, kB2, kB3};
  told.lead(kB1, 1);
  CHECK(is_behind(told.past(), kB2));
  told.append_to({kB2}, 1, kAll, 10, 5);
  CHECK_FALSE(is_behind(told.past(), kB2));
}

TEST_CASE("the last member of an ISR whose replica a reassignment took away may stay in it until somebody leads") {
  ToldByHand told;
  told.commit_ten();
  const auto is_assigned = [&] {
    Breach breach;
    return find_invariant("isr-assigned")->holds(told.view(), kT0, breach);
  };
  told.tell(kZooKeeper, AssignmentChanged{50, kT0, {kB2, kB3}, {}, {}});
  CHECK_FALSE(is_assigned());
  told.store(kNoNode, 1, {kB1});
  CHECK(is_assigned());
  told.store(kB1, 2, {kB1});
  CHECK_FALSE(is_assigned());
}

TEST_CASE("whom a leader was not told of counts again once it is admitted to the ISR anew") {
  ToldByHand told;
  told.commit_ten();
  told.broker(kB1).memory.partitions.front().replicas = {kB1, kB3};
  told.elect(kB1, 1, {kB1, kB2, kB3});
  told.append_to({kB1, kB3}, 1, kAll, 10, 5);
  told.move_high_watermark(kB1, 15);
  CHECK(is_behind(told.past(), kB2));
  told.store(kB1, 1, {kB1, kB3});
  told.broker(kB1).memory.partitions.front().replicas = {kB1, kB2, kB3};
  told.lead(kB1, 2);
  CHECK(is_behind(told.past(), kB2));
  told.store(kB1, 2, {kB1, kB3, kB2});
  CHECK_FALSE(is_behind(told.past(), kB2));
}

TEST_CASE("in KRaft mode no leader is told of a reassignment's target before the others leave the ISR") {
  ToldByHand told;
  told.use_kraft();
  told.commit_ten();
  told.broker(kB1).memory.partitions.front().replicas = {kB1, kB3};
  told.elect(kB1, 1, {kB1, kB2, kB3});
  CHECK_FALSE(is_behind(told.past(), kB2));
}

TEST_CASE("what a reassignment gave up is assigned to nobody once its leader knows and the ISR does not name it") {
  ToldByHand told;
  told.commit_ten();
  told.tell(kZooKeeper, AssignmentChanged{50, kT0, {kB1, kB2, kB3}, {kB3}, {}});
  told.tell(kZooKeeper, AssignmentChanged{51, kT0, {kB1, kB2}, {}, {}});
  CHECK(told.past().given_up == Replicas{kB3});
  told.store(kB1, 0, {kB1, kB2});
  CHECK(told.past().given_up == Replicas{kB3});  // its leader may ask for it again
  told.broker(kB1).memory.partitions.front().replicas = {kB1, kB2};
  told.elect(kB1, 1, {kB1, kB2});
  CHECK(told.past().given_up.empty());
}

TEST_CASE("a leader that went with its replica is replaced when another broker has gone or another one controls") {
  const auto move_away = [](ToldByHand& told) {
    told.commit_ten();
    told.tell(kZooKeeper, AssignmentChanged{50, kT0, {kB2, kB3}, {}, {}});
    told.store(kNoNode, 1, {kB2, kB3});
  };
  ToldByHand gone, controlled, kraft;
  move_away(gone);
  CHECK(gone.past().leader_moved_away);
  gone.notice(kB1);
  CHECK_FALSE(gone.past().leader_moved_away);
  move_away(controlled);
  controlled.tell(kZooKeeper, ControllerElected{60, kB2, 2});
  CHECK_FALSE(controlled.past().leader_moved_away);
  kraft.use_kraft();
  move_away(kraft);
  CHECK_FALSE(kraft.past().leader_moved_away);
}

TEST_CASE("who comes back into a leaderless partition by a reassignment under way is elected at the next occasion") {
  const auto is_led = [](ToldByHand& told) {
    Breach breach;
    return find_invariant("partition-led")->holds(told.view(), kT0, breach);
  };
  ToldByHand told;
  told.commit_ten();
  std::get<ZooKeeper>(told.nodes.front()).memory.running = true;
  for (const NodeId id : {kB1, kB2, kB3}) told.broker(id).memory.phase = BrokerPhase::running;
  told.store(kNoNode, 1, {kB3});
  CHECK_FALSE(is_led(told));
  told.tell(kZooKeeper, AssignmentChanged{50, kT0, {kB2, kB3, kB1}, {kB2, kB3}, {kB1}});
  CHECK(is_led(told));
  told.tell(kZooKeeper, AssignmentChanged{51, kT0, {kB2, kB3}, {}, {}});
  CHECK_FALSE(is_led(told));
}

TEST_CASE("since KIP-497 an election from outside the ISR completes no reassignment, and the next change does") {
  for (const std::string_view kind : {"KRaft", "ZooKeeper", "before KIP-497"}) {
    const bool is_kraft = kind == "KRaft", has_kip_497 = kind != "before KIP-497";
    ToldByHand told;
    if (!has_kip_497) told.rules.isr_channel = IsrChannel::zookeeper;
    if (is_kraft) {
      told.use_kraft();
      told.broker(kB1).disk.raft.emplace();
      told.broker(kB1).memory.kraft.emplace().raft.running = true;
    }
    told.commit_ten();
    told.tell(kZooKeeper, AssignmentChanged{50, kT0, {kB2, kB1}, {}, {kB1}});
    for (const NodeId id : {kB1, kB2, kB3}) told.broker(id).memory.phase = BrokerPhase::running;
    std::get<ZooKeeper>(told.nodes.front()).memory.running = true;
    const auto has_ended = [&] {
      Breach breach;
      return find_invariant("reassignment-ends")->holds(told.view(), kT0, breach);
    };
    told.store(kNoNode, 1, {});
    told.elect(kB2, 2, {kB2});
    CHECK(has_ended() == has_kip_497);
    told.store(kB2, 2, {kB2});
    CHECK_FALSE(has_ended());
  }
}

// --- what was acknowledged ------------------------------------------------------------------------------------------

TEST_CASE("a leader that forgot its ISR may answer and delete its replica at once") {
  ToldByHand told;
  told.use_kraft();
  told.commit_ten();
  told.replica(kB1).unaware_of = {kB2};
  told.broker(kB1).memory.partitions.front() = {};
  told.tell(kB1, AcksAllAnswered{kT0, 10, 5, 1, 15});
  told.tell(kAll, RecordsAcknowledged{kT0, 10, 5, 10});
  REQUIRE(told.past().excused.size() == 1);
  CHECK(told.past().excused.front().first == 10);
  CHECK(told.past().answered_blindly.empty());
}

TEST_CASE("a record of acks=1 is owed once it is committed") {
  ToldByHand told;
  told.elect(kB1, 0, {kB1, kB2});
  told.append_to({kB1, kB2}, 0, kLeader, 0, 5);
  told.move_high_watermark(kB1, 3);
  told.acknowledge(kLeader, 0, 5);
  truncate(told.log(kB2), 0);
  told.tell(kB2, Truncated{kT0, 5, 0, 0});
  told.elect(kB2, 1, {kB2});
  REQUIRE(told.lost.size() == 2);
  CHECK(told.lost[0].reason == LossReason::none);
  CHECK(told.lost[0].count == 3);
  CHECK(told.lost[1].reason == LossReason::acks);
  CHECK(told.lost[1].count == 2);
}

TEST_CASE("an operator's request for an unclean election outlasts a clean election for a minute") {
  for (const int after : {59, 61}) {
    ToldByHand told;
    told.commit_ten();
    CHECK_FALSE(may_lose_records(told.past()));
    observe_unclean_request(told.history, kT0);
    told.history.writes.moment.now.us += seconds(after).us;
    told.elect(kB2, 1, {kB2, kB3});
    CHECK(may_lose_records(told.past()) == (after < 60));
  }
}

// --- what nobody has to settle --------------------------------------------------------------------------

TEST_CASE("a refused change stays pending only where a leader is behind and nobody tells it") {
  const auto is_stuck = [](ToldByHand& told, ErrorCode error) {
    told.refuse(kB1, error);
    return told.replica(kB1).stuck_pending;
  };
  ToldByHand told;
  told.commit_ten();
  told.propose(kB1, {kB1}, {kB1, kB2});
  CHECK_FALSE(is_stuck(told, ErrorCode::invalid_update_version));  // it knows what is stored
  told.store(kB1, 0, {kB1});
  CHECK(is_stuck(told, ErrorCode::invalid_update_version));
  CHECK_FALSE(is_stuck(told, ErrorCode::unknown_server_error));  // it asks again
  told.use_kraft();
  CHECK_FALSE(is_stuck(told, ErrorCode::invalid_update_version));  // the metadata log tells it
}

TEST_CASE("that nobody elects a controller is over when a broker registers, which runs for it") {
  ToldByHand told;
  std::get<ZooKeeper>(told.nodes.front()).memory.running = true;
  told.history.missed_vacancy = 30;
  CHECK_FALSE(can_be_controlled(told.view()));
  told.register_again(kB2);
  CHECK(can_be_controlled(told.view()));
  told.history.brokers[static_cast<std::size_t>(kB2)].is_registered = false;  // it died first
  CHECK_FALSE(can_be_controlled(told.view()));
}

TEST_CASE("a follower may miss its leader only if that is gone or if its own metadata is late") {
  ToldByHand told;
  told.tell(kB2, LeaderUnavailable{kT0, kB1, 3});
  CHECK(told.replica(kB2).missed_epoch == kNoEpoch);
  told.history.brokers[2].metadata_is_late = true;
  told.tell(kB2, LeaderUnavailable{kT0, kB1, 3});
  CHECK(told.replica(kB2).missed_epoch == 3);
  told.tell(kZooKeeper, BrokerUnregistered{30, kB1});
  told.tell(kB3, LeaderUnavailable{kT0, kB1, 4});
  CHECK(told.replica(kB3).missed_epoch == 4);
}

TEST_CASE("metadata that came late is no excuse if it shows everybody who lives") {
  ToldByHand told;
  told.broker(kB1).memory.cached_live = {kB1, kB2, kB3};
  told.tell(kB1, ControlRequestApplied{kB2, 1, 1});
  CHECK_FALSE(told.history.brokers[1].metadata_is_late);
  told.broker(kB1).memory.cached_live = {kB1, kB2};
  told.tell(kB1, ControlRequestApplied{kB2, 1, 1});
  CHECK(told.history.brokers[1].metadata_is_late);
}

TEST_CASE("before KAFKA-18106 a broker that came back is excused until it is unfenced or fenced, and not for ever") {
  ToldByHand told;
  told.use_kraft();
  told.register_again(kB2);
  CHECK(told.history.brokers[2].is_coming_back);
  told.tell(kB1, BrokerChanged{50, kB2, 40, false, false});
  CHECK_FALSE(told.history.brokers[2].is_coming_back);
  told.tell(kB1, BrokerChanged{60, kB2, 40, true, false});
  CHECK_FALSE(told.history.brokers[2].is_coming_back);
}

}  // namespace excuses_test
