// A broker's channel to the active controller (BrokerLifecycleManager, NodeToControllerRequestThread): one request at a
// time, and what comes too late. Then what a broker reports of its disks (AssignmentsManager).
#include <doctest/doctest.h>

#include "tests/support/model/broker/leading_broker.h"

namespace lifecycle_channel_test {

using namespace sim::test;
using model::AssignReplicasToDirsRequest;
using model::BrokerHeartbeatRequest;
using model::BrokerHeartbeatResponse;
using model::BrokerRegistrationResponse;
using model::BrokerState;
using model::ChannelKind;
using model::DirectoryReports;
using model::ErrorCode;
using model::TimerKind;

namespace {

model::ClusterConfig nothing_to_serve() { return kraft_config({{kOne, kThree}}); }

// process.roles=broker,controller
model::ClusterConfig both_roles() {
  model::ClusterConfig config = nothing_to_serve();
  config.controllers = 0;
  config.voters = {kOne, kBroker, kThree};
  return config;
}

}  // namespace

TEST_CASE("a broker sends no second heartbeat while the first one has no answer") {
  KraftBroker broker(nothing_to_serve());
  broker.run();
  broker.fire(TimerKind::lifecycle_send);
  CHECK(broker.sent<BrokerHeartbeatRequest>().size() == 1);
  broker.fire(TimerKind::lifecycle_send);
  CHECK(broker.sent<BrokerHeartbeatRequest>().empty());
}

TEST_CASE("a heartbeat that cannot be sent is given up after half a session, and the next one keeps its time") {
  KraftBroker broker(nothing_to_serve());
  broker.rules = model::find_profile("3.9.1")->rules;
  broker.run();
  broker.give(model::Disconnected{broker.lifecycle_channel(), model::DisconnectReason::reset});
  broker.fire(TimerKind::lifecycle_send);
  broker.wait(model::milliseconds(4'499));
  broker.fire(TimerKind::lifecycle_send);
  CHECK(broker.kraft().lifecycle.channel.in_flight);
  broker.wait(model::milliseconds(1));
  broker.fire(TimerKind::lifecycle_send);
  CHECK_FALSE(broker.kraft().lifecycle.channel.in_flight);
  broker.connect_lifecycle();
  CHECK(broker.effects().arms.empty());
}

TEST_CASE("the end of a connection that was given up is no news") {
  KraftBroker broker(nothing_to_serve());
  broker.register_now();
  const model::ConnectionId via = broker.lifecycle_channel();
  broker.fire(TimerKind::lifecycle_timeout);
  REQUIRE(broker.closes(ChannelKind::broker_lifecycle));
  broker.give(model::Disconnected{via, model::DisconnectReason::reset});
  CHECK(broker.effects().arms.empty());
}

TEST_CASE("a broker that was found caught up gets ready when it has published") {
  KraftBroker broker(nothing_to_serve());
  broker.recover();
  CHECK(broker.state() == BrokerState::recovery);
  CHECK_FALSE(broker.is_running(TimerKind::begin_serving));
  broker.commit({KraftBroker::registered(2, kEpoch, true)});
  CHECK(broker.is_running(TimerKind::begin_serving));
}

TEST_CASE("a broker that closes down waits for nothing that the controller could say") {
  KraftBroker broker(kraft_config({{kOne, kBroker}}));
  SUBCASE("it has never served") {
    broker.recover();
    broker.commit({KraftBroker::registered(2, kEpoch, true)});
    REQUIRE(broker.is_running(TimerKind::begin_serving));
    broker.give(model::Act{model::Stop{}});
  }
  SUBCASE("it was let go") {
    broker.run();
    broker.give(model::Act{model::Stop{}});
    const model::ConnectionId via = broker.lifecycle_channel();
    broker.heard(true, false, true);
    broker.give(model::Disconnected{via, model::DisconnectReason::reset});
    CHECK(broker.effects().arms.empty());
  }
  SUBCASE("its last heartbeat has no answer after five minutes") {
    broker.run();
    broker.give(model::Act{model::Stop{}});
    const model::ConnectionId via = broker.lifecycle_channel();
    broker.fire(TimerKind::shutdown_timeout);
    CHECK(broker.closes(ChannelKind::broker_lifecycle));
    broker.give(model::Disconnected{via, model::DisconnectReason::reset});
    CHECK(broker.effects().arms.empty());
  }
  CHECK(broker.state() == BrokerState::shutting_down);
  for (const TimerKind kind : {TimerKind::lifecycle_send, TimerKind::lifecycle_timeout, TimerKind::begin_serving}) {
    CHECK_FALSE(broker.is_running(kind));
  }
}

TEST_CASE("a broker that is stopped before it has come up ends at once") {
  KraftBroker broker(nothing_to_serve());
  broker.give(model::Started{});
  broker.give(model::Act{model::Stop{}});
  CHECK(broker.effects().exits);
  CHECK(broker.effects().arms.empty());
}

TEST_CASE("a broker connects again to the quorum when the connection that it reads metadata with is gone") {
  KraftBroker broker(nothing_to_serve());
  broker.give(model::Started{});
  broker.fire(TimerKind::quorum_start);
  const model::ConnectionId via = broker.connects(ChannelKind::quorum).at(0);
  broker.open(via);
  broker.give(model::Disconnected{via, model::DisconnectReason::reset});
  CHECK(broker.is_running(TimerKind::quorum_reconnect));
}

TEST_CASE("what an operator asks of the controller does not stop a broker") {
  KraftBroker broker(nothing_to_serve());
  broker.run();
  broker.give(model::Act{model::Elect{kPartition0, false}});
  CHECK(broker.state() == BrokerState::running);
}

// --- disks (KIP-858) ----------------------------------------------------------------------------------------------

TEST_CASE("only logs that are elsewhere are reported, since 3.7, and before the registration in vain until 3.9") {
  struct Row {
    DirectoryReports reports;
    std::uint32_t directory;
    bool waits, sends;
  };
  for (const Row row :
       {Row{DirectoryReports::never, 2, false, false}, Row{DirectoryReports::at_once, 1, false, false},
        Row{DirectoryReports::once_registered, 2, true, false}, Row{DirectoryReports::at_once, 2, true, true}}) {
    KraftBroker broker(kraft_config({{kOne, kBroker}}));
    broker.rules.kraft.directory_reports = row.reports;
    broker->disk.raft->directory = row.directory;
    broker.begin_registration();  // it has no answer yet
    broker.fire(TimerKind::isr_check);
    broker.commit({KraftBroker::registered(1, 5), KraftBroker::registered(2, 6), model::TopicRecord{},
                   model::PartitionRecord{kPartition0, {kOne, kBroker}, {kOne, kBroker}, kOne}});
    REQUIRE(broker.kraft().published);
    CHECK(broker.is_running(TimerKind::assign_directories) == row.waits);
    if (!row.waits) continue;
    broker.fire(TimerKind::assign_directories);
    CHECK(broker.sent<AssignReplicasToDirsRequest>().size() == (row.sends ? 1U : 0U));
    CHECK(broker.armed_ms(TimerKind::assign_directories, 500));
    broker.answer(model::BrokerRegistrationResponse{model::ErrorCode::none, kEpoch});
    broker.fire(TimerKind::assign_directories);
    CHECK(broker.sent<AssignReplicasToDirsRequest>().size() == 1);
  }
}

TEST_CASE("a broker that the metadata does not know yet reports no logs") {
  KraftBroker broker(kraft_config({{kOne, kBroker}}));
  broker.rules.kraft.directory_reports = DirectoryReports::at_once;
  broker->disk.raft->directory = 2;
  broker.begin_registration();
  broker.fire(TimerKind::isr_check);
  broker.commit({KraftBroker::registered(1, 5), model::TopicRecord{},
                 model::PartitionRecord{kPartition0, {kOne, kBroker}, {kOne, kBroker}, kOne}});
  broker.fire(TimerKind::assign_directories);
  CHECK(broker.sent<AssignReplicasToDirsRequest>().empty());
}

// --- a process with both roles ------------------------------------------------------------------------------------

TEST_CASE("requests for the controller are answered by a process that has one, and by no other") {
  for (const bool both : {true, false}) {
    KraftBroker broker(both ? both_roles() : nothing_to_serve());
    broker.come_up();  // another node leads the quorum
    broker.receive(broker.accept(kOne, ChannelKind::alter_partition), model::AlterPartitionRequest{kOne, 5, {}});
    CHECK(broker.sent<model::AlterPartitionResponse>().size() == (both ? 1U : 0U));
    CHECK(broker.effects().closes.empty());
    broker.receive(broker.accept(kOne, ChannelKind::broker_lifecycle),
                   BrokerHeartbeatRequest{kOne, 5, 0, false, false});
    CHECK(broker.sent<model::BrokerHeartbeatResponse>().size() == (both ? 1U : 0U));
    CHECK(broker.effects().closes.empty());
  }
}

TEST_CASE("a process with both roles votes") {
  KraftBroker broker(both_roles());
  broker.come_up();
  broker.receive(broker.accept(kOne, ChannelKind::quorum), model::VoteRequest{{kOne, 0}, {kBroker, 0}, 7, {}, false});
  CHECK(broker.sent<model::VoteResponse>().size() == 1);
}

TEST_CASE("a process with both roles goes on after its broker has stopped, while no other node leads the quorum") {
  for (const bool both : {true, false}) {
    KraftBroker broker(both ? both_roles() : nothing_to_serve());
    broker.come_up();
    broker.know_leader(model::kNoNode);
    broker.give(model::Act{model::Stop{}});
    broker.fire(TimerKind::shutdown_steps);
    CHECK(broker.effects().exits != both);
    CHECK(broker.is_running(TimerKind::quorum_shutdown) == both);
  }
}

TEST_CASE("the time-out of a heartbeat was 30 s, then half a session, and is the heartbeat interval") {
  for (const auto& [version, timeout_ms] : {std::pair{"3.3.1", 30'000}, {"3.9.1", 4'500}, {"4.1", 2'000}}) {
    KraftBroker broker(nothing_to_serve());
    broker.rules = model::find_profile(version)->rules;
    broker.begin_registration();
    CHECK(broker.armed_ms(TimerKind::lifecycle_timeout, timeout_ms));
  }
}

TEST_CASE("a broker that is refused asks again after the heartbeat interval") {
  KraftBroker broker(nothing_to_serve());
  broker.begin_registration();
  broker.answer(BrokerRegistrationResponse{ErrorCode::duplicate_broker_registration, -1});
  CHECK(broker.armed_ms(TimerKind::lifecycle_send, 2'000));
}

TEST_CASE("a heartbeat that was given up while its connection opened leaves the next one where it was") {
  KraftBroker broker(nothing_to_serve());
  broker.rules = model::find_profile("3.9.1")->rules;
  broker.run();
  broker.give(model::Disconnected{broker.lifecycle_channel(), model::DisconnectReason::reset});
  broker.fire(TimerKind::lifecycle_send);
  broker.wait(model::milliseconds(4'500));
  broker.fire(TimerKind::lifecycle_send);
  REQUIRE(broker.armed_ms(TimerKind::lifecycle_send, 98, 102));
  broker.connect_lifecycle();
  CHECK(broker.effects().sends.empty());
  CHECK(broker.is_running(TimerKind::lifecycle_send));
  CHECK_FALSE(broker.is_running(TimerKind::lifecycle_timeout));
  // One that is answered makes up for those that have failed.
  broker.fire(TimerKind::lifecycle_send);
  broker.heard(true, false);
  CHECK_FALSE(broker.is_running(TimerKind::lifecycle_timeout));
  broker.fire(TimerKind::lifecycle_send);
  broker.answer(BrokerHeartbeatResponse{ErrorCode::stale_broker_epoch, false, true, false});
  CHECK(broker.armed_ms(TimerKind::lifecycle_send, 98, 102));
}

}  // namespace lifecycle_channel_test
