// Brokers at the active controller in KRaft mode: their registrations, sessions and heartbeats, and how they shut down.
#include <algorithm>

#include <doctest/doctest.h>

#include "tests/support/model/quorum/driven_controller.h"

namespace kraft_sessions_test {

using namespace model;
using namespace model::test::controlling;

namespace {

constexpr Heartbeat kWantsFence{true, false, kUnknownOffset, -1}, kWantsShutDown{false, true, kUnknownOffset, -1};

TimerKey expiry_of(NodeId broker) {
  return {TimerKind::fence_stale_brokers, static_cast<decltype(TimerKey::about)>(broker)};
}

struct Sessions : DrivenController {
  explicit Sessions(FenceCheck check = FenceCheck::at_expiry) { rules.kraft.fence_check = check; }
  const BrokerContact& contact(NodeId id) {
    for (const BrokerContact& each : controller().contacts) {
      if (each.broker == id) return each;
    }
    FAIL("no contact");
    return controller().contacts.front();
  }
  // Raft knows a newer epoch than it claimed, so that the next write is refused.
  void lose_next_write() { controller().claim_epoch = 0; }
  // The only timer of the kind.
  const Armed& timer_of(TimerKind kind) const {
    const auto is_it = [kind](const Armed& timer) { return timer.key.kind == kind; };
    REQUIRE(std::count_if(timers.begin(), timers.end(), is_it) == 1);
    return *std::find_if(timers.begin(), timers.end(), is_it);
  }
  std::int64_t wait_of(TimerKind kind) const { return timer_of(kind).due - now.us; }
};

}  // namespace

// --- sessions ------------------------------------------------------------------------------------

// BrokerHeartbeatManager.findOneStaleBroker: strictly more than the session has passed.
TEST_CASE("a broker that is silent for its session is fenced, one that is fenced has no session") {
  Sessions driven;
  driven.lead(1);
  driven.commit();
  driven.register_broker(kB1, 1);
  CHECK_FALSE(driven.is_armed(expiry_of(kB1)));
  driven.heartbeat(kB1, kWantsFence);
  CHECK_FALSE(driven.is_armed(expiry_of(kB1)));
  driven.heartbeat(kB1);
  REQUIRE(driven.is_armed(expiry_of(kB1)));
  CHECK(driven.wait_of(TimerKind::fence_stale_brokers) == milliseconds(9'000).us + 1);
  driven.advance(milliseconds(9'000));
  CHECK_FALSE(driven.broker(kB1).fenced);
  driven.advance(microseconds(1));
  CHECK(driven.broker(kB1).fenced);
}

TEST_CASE("a broker that was fenced at its own wish is not fenced once more when its session would end") {
  Sessions driven;
  driven.config.quorum.metadata_max_idle_interval = {};
  driven.boot();
  driven.heartbeat(kB1, kWantsFence);
  for (const NodeId other : {kB2, kB3, kB4, kB5}) driven.heartbeat(other, kWantsFence);
  const Offset end = driven.image().offset;
  driven.advance(seconds(10));
  CHECK(driven.image().offset == end);
}

TEST_CASE("a new controller begins sessions for the brokers that are not fenced, others only by the rules of 4.0") {
  for (const bool seeded : {true, false}) {
    for (const bool fenced_too : {true, false}) {
      CAPTURE(seeded);
      CAPTURE(fenced_too);
      Sessions driven;
      driven.rules.kraft.contacts_are_seeded = seeded;
      driven.rules.kraft.fenced_contacts_are_seeded = fenced_too;
      driven.boot();
      driven.heartbeat(kB1, kWantsFence);
      driven.lose_office(2);
      driven.now.us += seconds(5).us;
      driven.lead(3);
      CHECK(driven.contact(kB1).tracked == (seeded && fenced_too));
      CHECK(driven.contact(kB2).tracked == seeded);
      CHECK(driven.contact(kB2).contact == driven.now);
      CHECK(driven.is_armed(expiry_of(kB2)) == seeded);
      CHECK_FALSE(driven.is_armed(expiry_of(kB1)));
    }
  }
}

// PeriodicTaskControlManager.
TEST_CASE("after a broker was fenced the next one is looked for behind the requests that wait") {
  Sessions driven(FenceCheck::every_eighth);
  driven.boot();
  CHECK(driven.wait_of(TimerKind::fence_stale_brokers) == milliseconds(9'000).us / 8);
  driven.now.us += seconds(10).us;
  for (const NodeId other : {kB2, kB3, kB4, kB5}) driven.heartbeat(other);
  const TimerKey check = driven.timer_of(TimerKind::fence_stale_brokers).key;
  driven.fire(check);
  CHECK(driven.broker(kB1).fenced);
  CHECK_FALSE(driven.broker(kB2).fenced);
  CHECK(driven.wait_of(TimerKind::fence_stale_brokers) == milliseconds(35).us);
  driven.now.us += seconds(10).us;
  driven.lose_next_write();
  driven.fire(check);
  CHECK_FALSE(is_active(driven.controller()));
  CHECK_FALSE(driven.is_armed(check));
}

// --- registrations -------------------------------------------------------------------------------

TEST_CASE("another process of a broker registers only when the session of the last one is over") {
  Sessions driven;
  driven.boot();
  const BrokerRegistrationResponse refused = driven.register_broker(kB1, 2);
  CHECK(refused.error == ErrorCode::duplicate_broker_registration);
  CHECK(refused.broker_epoch == -1);
  driven.heartbeat(kB1, kWantsFence);
  CHECK(driven.register_broker(kB1, 2).error == ErrorCode::none);
  driven.rules.kraft.duplicate_registration_is_refused = false;
  CHECK(driven.register_broker(kB2, 2).error == ErrorCode::none);
}

TEST_CASE("another process has another broker epoch, unless a rule lets it keep the old one") {
  for (const bool is_new : {true, false}) {
    Sessions driven;
    driven.rules.kraft.new_registration_has_new_epoch = is_new;
    driven.boot();
    driven.heartbeat(kB1, kWantsFence);
    const BrokerEpoch before = driven.broker(kB1).broker_epoch;
    CHECK((driven.register_broker(kB1, 2).broker_epoch != before) == is_new);
  }
}

// ClusterControlManager.replay(RegisterBrokerRecord).
TEST_CASE(
    "a process that registers once more keeps its session with its epoch, since sessions have a place of their own") {
  for (const auto repeated : {RepeatedRegistration::changes_nothing, RepeatedRegistration::new_epoch}) {
    Sessions driven(FenceCheck::every_eighth);
    driven.rules.kraft.contacts_are_seeded = true;
    driven.rules.kraft.repeated_registration = repeated;
    driven.boot();
    driven.lose_office(2);
    driven.lead(3);
    REQUIRE(driven.contact(kB1).tracked);
    driven.register_broker(kB1, 1);
    CHECK(driven.contact(kB1).tracked == (repeated == RepeatedRegistration::changes_nothing));
  }
}

TEST_CASE("a process that begins anew when it registers once more has no session until its next heartbeat") {
  Sessions driven;
  driven.rules.kraft.repeated_registration = RepeatedRegistration::begins_anew;
  driven.boot();
  REQUIRE(driven.is_armed(expiry_of(kB1)));
  driven.register_broker(kB1, 1);
  CHECK(driven.broker(kB1).fenced);
  CHECK_FALSE(driven.is_armed(expiry_of(kB1)));
}

// --- shutdown ------------------------------------------------------------------------------------

TEST_CASE("a broker ends before the others know the new leaders only where a rule lets it") {
  for (const bool waits : {true, false}) {
    Sessions driven;
    driven.rules.kraft.shutdown_waits_for_others = waits;
    driven.boot_with_topic();
    CHECK_FALSE(driven.heartbeat(kB1, kWantsShutDown).should_shut_down);
    CHECK(driven.heartbeat(kB1, kWantsShutDown).should_shut_down != waits);
  }
}

TEST_CASE("a broker whose session ends while it shuts down may serve again") {
  Sessions driven;
  driven.boot_with_topic();
  driven.heartbeat(kB1, kWantsShutDown);
  REQUIRE(driven.contact(kB1).controlled_shutdown_at != kUnknownOffset);
  driven.advance(seconds(10));
  driven.commit();
  REQUIRE(driven.broker(kB1).fenced);
  CHECK_FALSE(driven.heartbeat(kB1).is_fenced);
}

TEST_CASE("a controller that loses its office as a broker shuts down keeps nothing of that") {
  Sessions driven;
  driven.boot_with_topic();
  driven.lose_next_write();
  driven.send_heartbeat(kB1, kWantsShutDown);
  CHECK(driven.take<BrokerHeartbeatResponse>(kB1)->error == ErrorCode::not_controller);
  CHECK(driven.controller().contacts.empty());
}

// --- requests of strangers -----------------------------------------------------------------------

TEST_CASE("who is not registered, or in another epoch, is refused and told of") {
  Sessions driven;
  driven.lead(1);
  driven.commit();
  driven.bring_up(kB1);
  const auto refused = [&](NodeId id, BrokerEpoch epoch) {
    AssignReplicasToDirsRequest request;
    request.broker = id;
    request.broker_epoch = epoch;
    driven.facts.clear();
    driven.request(id, ChannelKind::broker_lifecycle, request);
    const auto answer = driven.take<AssignReplicasToDirsResponse>(id);
    REQUIRE(answer.has_value());
    CHECK((answer->error == ErrorCode::stale_broker_epoch) == !driven.told<RequestFenced>().empty());
    return driven.told<RequestFenced>().empty() ? 0 : driven.told<RequestFenced>()[0].local;
  };
  const BrokerEpoch own = driven.broker(kB1).broker_epoch;
  CHECK(refused(kB1, own) == 0);
  CHECK(refused(kB1, own + 1) == own);
  CHECK(refused(kB2, own) == -1);
  driven.rules.kraft.checks_broker_epoch = false;
  CHECK(refused(kB1, own + 1) == 0);
  CHECK(refused(kB2, own) == -1);
}

TEST_CASE("another disk that holds none of its partitions takes a broker out of no ISR") {
  Sessions driven;
  driven.boot_with_topic();
  AssignReplicasToDirsRequest request;
  request.broker = kB1;
  request.broker_epoch = driven.broker(kB1).broker_epoch;
  request.directory = 2;
  driven.request(kB1, ChannelKind::broker_lifecycle, request);
  CHECK(driven.partition().isr.contains(kB1));
  request.partitions.push_back(kP0);
  driven.request(kB1, ChannelKind::broker_lifecycle, request);
  CHECK_FALSE(driven.partition().isr.contains(kB1));
}

TEST_CASE("a session that ends with its connection is one of the rules") {
  const auto is_fenced = [](bool outlives, const ConnectionId& via) {
    Sessions driven;
    driven.rules.kraft.session_outlives_connection = outlives;
    driven.lead(1);
    driven.commit();
    driven.bring_up(kB1);
    const Offset end = driven.image().offset;
    driven.with([&](const ControllerContext& c) { on_controller_disconnected(c, via); });
    CHECK((driven.image().offset > end) == driven.broker(kB1).fenced);
    if (driven.broker(kB1).fenced) {  // once
      const Offset fenced = driven.image().offset;
      driven.with([&](const ControllerContext& c) { on_controller_disconnected(c, via); });
      CHECK(driven.image().offset == fenced);
    }
    const bool found = driven.broker(kB1).fenced;
    driven.lose_office(2);
    driven.with([&](const ControllerContext& c) { on_controller_disconnected(c, via); });
    return found;
  };
  const ConnectionId own{kB1, kC1, ChannelKind::broker_lifecycle, 0, 1};
  CHECK(is_fenced(false, own));
  CHECK_FALSE(is_fenced(true, own));
  CHECK_FALSE(is_fenced(false, {kB2, kC1, ChannelKind::broker_lifecycle, 0, 1}));
  CHECK_FALSE(is_fenced(false, {kB1, kC2, ChannelKind::broker_lifecycle, 0, 1}));
}

// --- the office ----------------------------------------------------------------------------------

TEST_CASE("an office ends, and the process too, when the log is shorter than what was read from it") {
  Sessions driven;
  driven.boot();
  driven.leader().accumulator.next_offset = 1;
  driven.send_heartbeat(kB1, kWantsFence);
  CHECK(driven.exited);
  CHECK_FALSE(is_active(driven.controller()));
  CHECK(driven.take<BrokerHeartbeatResponse>(kB1)->error == ErrorCode::not_controller);
}

TEST_CASE("a periodic election that ends the office plans no other") {
  for (const TimerKind kind : {TimerKind::elect_preferred, TimerKind::elect_unclean}) {
    Sessions driven;
    driven.rules.kraft.periodic_elections_wait_for_need = false;
    driven.rules.kraft.unclean_election_is_configurable = true;
    driven.boot_with_topic();
    driven.fire({kind});
    CHECK(driven.is_armed({kind}));
    PartitionRegistration leaderless = driven.partition();
    leaderless.leader = kNoNode;
    driven.set_partition(leaderless);
    auto topic = driven.controller().working->topics[0];
    topic.settings.unclean_leader_election_enable = true;
    driven.controller().working->topics.set(0, topic);
    driven.lose_next_write();
    driven.fire({kind});
    CHECK_FALSE(is_active(driven.controller()));
    CHECK_FALSE(driven.is_armed({kind}));
  }
}

TEST_CASE("a process with both roles has its own settings of periodic elections") {
  for (const bool own : {true, false}) {
    DrivenController driven;
    driven.config.brokers.resize(6);  // b6 is the controller
    driven.config.brokers[0].auto_leader_rebalance_enable = !own;
    driven.config.brokers[5].auto_leader_rebalance_enable = own;
    driven.rules.kraft.periodic_elections_wait_for_need = false;
    driven.lead(1);
    CHECK(driven.is_armed({TimerKind::elect_preferred}) == own);
  }
}

TEST_CASE("a standby that leaves out changes of registrations reads everything else, and goes on behind them") {
  DrivenController driven;
  driven.rules.kraft.standby_reads_everything = false;
  driven.boot();
  CHECK_FALSE(driven.heartbeat(kB2).is_fenced);  // an active controller reads all
  REQUIRE_FALSE(find_broker(driven.controller().stable, kB2)->fenced);
  driven.lose_office(2);
  driven.receive({RegisterBrokerRecord{kB1, 7, 900, true, false, 1}});
  CHECK(find_broker(driven.controller().stable, kB1)->incarnation == 7);
  driven.receive({BrokerRegistrationChangeRecord{kB3, driven.broker(kB3).broker_epoch, FenceChange::fence, false}});
  CHECK(driven.controller().stable.offset == driven.log().end());
}

TEST_CASE("a snapshot is made when the records that make it due are read, and not by a process that ends") {
  DrivenController driven;
  driven.config.quorum.metadata_log_max_record_bytes_between_snapshots = 100;
  driven.lead(1);
  CHECK(driven.log().snapshots.size() == 1);
  driven.lose_office(2);
  driven.receive({NoOpRecord{}, BrokerRegistrationChangeRecord{kB1, 9'999, FenceChange::fence, false}});
  CHECK(driven.exited);
  CHECK(driven.log().snapshots.size() == 1);
}

TEST_CASE("a timer of somebody else is none of the controller's") {
  DrivenController driven;
  driven.with([](const ControllerContext& c) {
    CHECK_FALSE(on_controller_timer(c, {TimerKind::quorum_fetch}));
    CHECK(on_controller_timer(c, {TimerKind::elect_unclean}));
  });
}

}  // namespace kraft_sessions_test
