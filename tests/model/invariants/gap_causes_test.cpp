// The judge opens a gap only under the gap's whole precondition.
#include "model/invariants/gaps/gap_causes.h"

#include <doctest/doctest.h>

#include "model/invariants/history/machine_losses.h"
#include "tests/support/model/invariants/told_by_hand.h"

namespace gap_causes_test {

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
    CHECK(told.is_open(GapId::admitted_after_loss) == loses_after_asking);
  }
}

TEST_CASE("nor is what it loses while its last fetch is on the way") {
  ToldByHand told;
  told.commit_ten();
  told.store(kB1, 0, {kB1});
  told.broker(kB2).disk.connections = 7;
  told.lose_log(kB2, 5);
  Remote& remote = told.broker(kB1).memory.partitions.front().remotes.emplace_back(
      Remote{.replica = kB2, .last_fetch{}, .last_caught_up{}});
  SUBCASE("the last process has sent the fetch") { remote.connection = 7; }
  SUBCASE("but a fetch of the next process shows the leader what is missing") { remote.connection = 8; }
  told.propose(kB1, {kB1}, {kB1, kB2});
  told.register_again(kB2);
  told.store(kB1, 0, {kB1, kB2});
  CHECK(misses_what_it_lost(told.view(), kT0, kB2) == (remote.connection == 7));
}

TEST_CASE("a leader cannot know of a machine's loss until the replica has fetched") {
  ToldByHand told;
  told.commit_ten();
  told.lose_log(kB2, 4);
  CHECK(reported_end(told.view(), kT0, kB1, kB2) == 10);
  told.append_to({kB2}, 0, kAll, 4, 1);
  CHECK(reported_end(told.view(), kT0, kB1, kB2) == 5);
  CHECK(misses_what_it_lost(told.view(), kT0, kB2));
}

// --- elections --------------------------------------------------------------------------------------------

TEST_CASE("an election is unclean by design only if no member of the ISR can lead") {
  for (const bool is_member_alive : {false, true}) {
    ToldByHand told(true);
    told.commit_ten();
    told.store(kB1, 0, {kB1, kB3});
    told.tell(kZooKeeper, ControllerElected{60, kB3, 1});
    Controller& controller = told.broker(kB3).memory.controller;
    controller.active_id = kB3;
    controller.epoch = 1;
    controller.live = is_member_alive ? Brokers{kB2, kB3} : Brokers{kB2};
    told.store(kB2, 1, {kB2});
    CHECK(told.is_open(GapId::unclean_election) == !is_member_alive);
  }
}

TEST_CASE("the last known leader is a guess by design only if every other eligible replica restarted uncleanly") {
  for (const bool is_awaited : {false, true}) {
    ToldByHand told;
    told.rules = find_profile("4.4")->rules;
    told.use_kraft();
    told.history.quorum.image.eligible_leader_replicas_version = 1;
    told.past().min_insync_replicas = 2;
    told.commit_ten();
    told.store(kB1, 0, {kB1});
    told.store(kNoNode, 1, {});
    told.tell(kB1, ElrChanged{30, kT0, {}, {kB1}});
    told.history.brokers[2].started_uncleanly = true;
    told.history.brokers[3].started_uncleanly = !is_awaited;
    told.store(kB1, 2, {kB1});
    CHECK(told.is_open(GapId::last_known_leader) == !is_awaited);
  }
}

TEST_CASE("a skipped epoch opens a gap only if another broker has led in it") {
  for (const NodeId between : {kB3, kB1}) {
    ToldByHand told;
    told.commit_ten();
    told.store(between, 1, {kB1, kB2, kB3});
    told.store(kB1, 2, {kB1, kB2});
    told.take_role(kB1, 2);
    told.report(kB1, GapId::skipped_epoch);
    CHECK(told.is_open(GapId::skipped_epoch) == (between == kB3));
  }
}

// --- changes of the ISR ------------------------------------------------------------------------------------

TEST_CASE("a late copy of a refused ISR change opens a gap only after the error ineligible_replica") {
  for (const ErrorCode error : {ErrorCode::ineligible_replica, ErrorCode::operation_not_attempted}) {
    ToldByHand told;
    told.use_kraft();
    told.commit_ten();
    told.store(kB1, 0, {kB1});
    told.propose(kB1, {kB1}, {kB1, kB2});
    told.refuse(kB1, error);
    CHECK_FALSE(told.is_open(GapId::forgotten_isr_change));
    told.store(kB1, 0, {kB1, kB2});
    CHECK(told.is_open(GapId::forgotten_isr_change) == (error == ErrorCode::ineligible_replica));
  }
}

TEST_CASE("an ISR change that is stored after its leader has restarted opens a gap") {
  for (const bool is_stored_first : {false, true}) {
    ToldByHand told;
    told.use_kraft();
    told.commit_ten();
    told.store(kB1, 0, {kB1});
    told.propose(kB1, {kB1}, {kB1, kB2});
    if (is_stored_first) told.store(kB1, 0, {kB1, kB2});
    told.start(kB1);
    if (!is_stored_first) told.store(kB1, 0, {kB1, kB2});
    CHECK(told.is_open(GapId::forgotten_isr_change) == !is_stored_first);
  }
}

// --- metadata -----------------------------------------------------------------------------------------------

TEST_CASE("metadata is late only if no controller waits for the request, and if it omits a live broker") {
  for (const bool is_awaited : {false, true}) {
    for (const bool is_complete : {false, true}) {
      ToldByHand told;
      told.broker(kB1).memory.cached_live = is_complete ? Brokers{kB1, kB2, kB3} : Brokers{kB1, kB2};
      Sender& sender = told.broker(kB2).memory.controller.senders.emplace_back();
      sender.broker = kB1;
      sender.in_flight = is_awaited;
      sender.queue.push_back(LeaderAndIsrRequest{});
      told.tell(kB1, ControlRequestApplied{kB2, 1, 1});
      CHECK(told.is_open(GapId::late_metadata) == (!is_awaited && !is_complete));
    }
  }
}

TEST_CASE("a request that drops a registered broker is late unless the controller awaits an UpdateMetadata") {
  for (const bool awaits_metadata : {false, true}) {
    for (const bool is_complete : {false, true}) {
      ToldByHand told;
      BrokerMemory& memory = told.broker(kB1).memory;
      memory.cached_controller = kB2;
      memory.cached_live = is_complete ? Brokers{kB1, kB2, kB3} : Brokers{kB1, kB2};
      for (std::size_t p = 0; p < memory.cached.size(); ++p)
        memory.cached[p].leader_epoch = told.history.partitions[p].stored.leader_epoch;
      Sender& sender = told.broker(kB2).memory.controller.senders.emplace_back();
      sender.broker = kB1;
      sender.in_flight = true;
      sender.queue.push_back(awaits_metadata ? Body(UpdateMetadataRequest{}) : Body(LeaderAndIsrRequest{}));
      note_reported_gap(told.history, told.view(), kB1, gap_of(GapId::late_metadata));
      CHECK(told.is_open(GapId::late_metadata) == (!awaits_metadata && !is_complete));
    }
  }
}

TEST_CASE("the judge does not open a gap that the release or the mode does not have") {
  ToldByHand told;
  open_gap(told.history, told.view(), gap_of(GapId::lost_isr_write, kT0));
  open_gap(told.history, told.view(), gap_of(GapId::forgotten_isr_change, kT0));
  CHECK(told.history.gaps.all.empty());
}

// --- what was acknowledged ----------------------------------------------------------------------------------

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
    observe_unclean_request(told.history, kT0);
    told.history.writes.moment.now.us += seconds(after).us;
    told.elect(kB2, 1, {kB2});
    told.store(kB3, 2, {kB3});
    CHECK(told.is_open(GapId::unclean_election) == (after < 60));
  }
}

}  // namespace gap_causes_test
