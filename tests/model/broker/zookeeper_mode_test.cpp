// A broker in ZooKeeper mode under the hands of a test: its stop, its checkpoints, and what waits for a partition whose
// ISR is being written.
#include <utility>
#include <vector>

#include <doctest/doctest.h>

#include "tests/support/model/broker/stepped_broker.h"
#include "tests/support/sim/cluster_fixture.h"

namespace zookeeper_mode_test {

using namespace sim::test;
using model::ChannelKind;
using model::ControlledShutdownRequest;
using model::ControlledShutdownResponse;
using model::ErrorCode;
using model::kNoNode;
using model::TimerKind;
using sim::Plan;

namespace {

// b1 is the controller, b2 leads both partitions.
struct Settled {
  Cluster cluster;
  explicit Settled(std::string_view version = "3.9") : cluster(plan(version)) { cluster.run_until(at_s(5)); }
  static Plan plan(std::string_view version) {
    Plan plan = three_brokers(version);
    add_topic(plan, "t", {{kB2, kB3}, {kB2, kB3}});
    return plan;
  }
};

// Of the last step; {0, 0}: it was not armed.
std::pair<std::int64_t, std::int64_t> armed_ms(const SteppedBroker& broker, TimerKind kind) {
  std::pair<std::int64_t, std::int64_t> found{0, 0};
  for (const model::Arm& arm : broker.effects().arms) {
    if (arm.key.kind == kind) found = {arm.min.us / 1000, arm.max.us / 1000};
  }
  return found;
}
std::pair<std::int64_t, std::int64_t> after_ms(std::int64_t ms) { return {ms, ms}; }
bool disarms(const SteppedBroker& broker, TimerKind kind) {
  for (const model::TimerKey& key : broker.effects().disarms) {
    if (key.kind == kind) return true;
  }
  return false;
}

model::ConnectionId connected(SteppedBroker& broker) {
  REQUIRE(broker.effects().connects.size() == 1);
  const model::ConnectionId via = broker.effects().connects.front();
  broker.open(via);
  return via;
}

}  // namespace

// --- controlled shutdown (KafkaServer.controlledShutdown) -----------------------------------------------------

TEST_CASE("a broker that is not let go asks controlled.shutdown.max.retries times, and then stops all the same") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB2);
  broker.give(model::Act{model::Stop{}});
  CHECK(armed_ms(broker, TimerKind::shutdown_timeout) == after_ms(30'000));
  for (int attempt = 1; attempt <= 3; ++attempt) {
    const model::ConnectionId via = connected(broker);
    CHECK(via.server == kB1);
    CHECK(broker.sent<ControlledShutdownRequest>().broker_epoch == broker->memory.broker_epoch);
    if (attempt == 1) {
      broker.receive(via, ControlledShutdownResponse{ErrorCode::none, {kT0}});
      CHECK(broker.effects().closes.size() == 1);
    } else if (attempt == 2) {
      broker.give(model::Disconnected{via, model::DisconnectReason::reset});
    } else {
      broker.give(model::TimerFired{{TimerKind::shutdown_timeout}});
    }
    CHECK(broker.effects().stops_listening == (attempt == 3));
    if (attempt == 3) break;
    CHECK(armed_ms(broker, TimerKind::shutdown_retry) == after_ms(5'000));
    broker.give(model::Act{model::Stop{}});  // once is enough
    CHECK(broker.effects().connects.empty());
    broker.give(model::TimerFired{{TimerKind::shutdown_retry}});
  }
}

TEST_CASE("a broker that is let go stops listening, closes its session and ends") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB2);
  const model::ConnectionId client = broker.accept(kP1, ChannelKind::client);
  broker.receive(client, model::MetadataRequest{});
  broker->memory.partitions[0].high_watermark = 7;
  broker.give(model::Act{model::Stop{}});
  const model::ConnectionId controller = connected(broker);
  broker.receive(controller, ControlledShutdownResponse{});
  CHECK(broker.effects().stops_listening);
  for (const model::ConnectionId& via : {client, controller}) {
    bool closed = false;
    for (const model::ConnectionId& id : broker.effects().closes) closed = closed || id == via;
    CHECK(closed);
  }
  for (const model::Served& served : broker->memory.served) CHECK_FALSE(served.used);
  CHECK(disarms(broker, TimerKind::shutdown_timeout));
  CHECK(broker->disk.partitions[0].checkpoint == 7);
  CHECK(armed_ms(broker, TimerKind::shutdown_steps) == std::pair<std::int64_t, std::int64_t>{60, 120});
  broker.receive(broker.accept(kP1, ChannelKind::client), model::MetadataRequest{});
  CHECK(broker.effects().sends.empty());
  broker.give(model::TimerFired{{TimerKind::shutdown_steps}});
  CHECK(broker.sent<model::ZkRequest>().ops[0].type == model::ZkOpType::close_session);
  CHECK_FALSE(broker.effects().exits);
  broker.give(model::TimerFired{{TimerKind::shutdown_steps}});
  CHECK(broker.effects().exits);
  CHECK(broker.all_told<model::Stopped>().size() == 1);
}

// KafkaController.shutdown.
TEST_CASE("a controller that stops leaves the brokers that it has connections to") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB1);
  std::vector<model::ConnectionId> asked;  // one is served, the other one waits, and its sender does not
  for (int i = 0; i < 2; ++i) {
    asked.push_back(broker.accept(kB2, ChannelKind::controlled_shutdown));
    broker.receive(asked.back(), ControlledShutdownRequest{kB2, -1});
  }
  broker.give(model::Disconnected{asked.back(), model::DisconnectReason::reset});
  broker->memory.shutdown.stage = model::ShutdownProgress::Stage::closing;
  broker.give(model::TimerFired{{TimerKind::shutdown_steps}});
  for (const model::Send& send : broker.effects().sends) CHECK(send.via != asked.back());
  std::size_t closed = 0;
  for (const model::ConnectionId& via : broker.effects().closes) closed += via.kind == ChannelKind::control ? 1U : 0U;
  CHECK(closed == 3);
}

// Each attempt has a network client of its own.
TEST_CASE("what a controller says of an attempt that is over is not heard") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB2);
  broker.give(model::Act{model::Stop{}});
  const model::ConnectionId first = connected(broker);
  broker.give(model::TimerFired{{TimerKind::shutdown_timeout}});
  CHECK(broker.effects().closes.size() == 1);
  CHECK(disarms(broker, TimerKind::shutdown_timeout));
  broker.give(model::TimerFired{{TimerKind::shutdown_timeout}});  // a late one has nothing to end
  CHECK(broker.effects().closes.empty());
  const auto say_again = [&] {
    broker.give(model::Connected{first});
    CHECK(broker.effects().sends.empty());
    broker.receive(first, ControlledShutdownResponse{});
    CHECK_FALSE(broker.effects().stops_listening);
    broker.give(model::Disconnected{first, model::DisconnectReason::reset});
    CHECK(armed_ms(broker, TimerKind::shutdown_retry) == after_ms(0));
  };
  say_again();
  broker.give(model::TimerFired{{TimerKind::shutdown_retry}});
  const model::ConnectionId second = connected(broker);
  broker.give(model::TimerFired{{TimerKind::shutdown_retry}});  // it asks already
  CHECK(broker.effects().connects.empty());
  say_again();
  broker.receive(second, ControlledShutdownResponse{ErrorCode::stale_broker_epoch, {}});
  CHECK_FALSE(broker.effects().stops_listening);
  CHECK(armed_ms(broker, TimerKind::shutdown_retry) == after_ms(5'000));
}

TEST_CASE("without controlled.shutdown.enable, or with no retries, a broker asks nobody before it stops") {
  struct Row {
    bool enabled;
    std::int32_t retries;
  };
  for (const Row row : {Row{false, 3}, Row{true, 0}, Row{true, 1}}) {
    Plan plan = Settled::plan("3.9");
    for (model::BrokerSettings& settings : plan.config.brokers) {
      settings.controlled_shutdown_enable = row.enabled;
      settings.controlled_shutdown_max_retries = row.retries;
    }
    Cluster cluster(std::move(plan));
    cluster.run_until(at_s(5));
    SteppedBroker broker(cluster, kB2);
    broker.give(model::Act{model::Stop{}});
    const bool asks = row.enabled && row.retries == 1;
    CHECK(broker.effects().stops_listening != asks);
    CHECK(broker.effects().connects.size() == (asks ? 1U : 0U));
  }
}

TEST_CASE("a broker that knows no controller looks again after controlled.shutdown.retry.backoff.ms") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB2);
  broker->memory.cached_controller = kNoNode;
  broker.give(model::Act{model::Stop{}});
  CHECK(broker.effects().connects.empty());
  CHECK(armed_ms(broker, TimerKind::shutdown_retry) == after_ms(5'000));
  broker->memory.cached_controller = kB3;
  broker.give(model::TimerFired{{TimerKind::shutdown_retry}});
  CHECK(connected(broker).server == kB3);
}

// --- periodic tasks ---------------------------------------------------------------------------------------------

TEST_CASE("high watermarks are checkpointed every five seconds from the first LeaderAndIsr on") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB2);
  broker->memory.checkpointing = false;
  broker->memory.partitions[0].high_watermark = 7;
  const model::LeaderAndIsrRequest order{kB1, 1, -1, {}};
  broker.receive(broker.accept(kB1, ChannelKind::control), order);
  CHECK(armed_ms(broker, TimerKind::checkpoint_high_watermarks) == after_ms(5'000));
  CHECK(broker->disk.partitions[0].checkpoint == 7);
  broker.receive(broker.accept(kB1, ChannelKind::control), order);
  CHECK(armed_ms(broker, TimerKind::checkpoint_high_watermarks) == after_ms(0));
  broker->memory.partitions[0].high_watermark = 9;
  broker->memory.partitions[1].hosted = false;  // nobody has said yet what it is in this process
  broker->disk.partitions[1].checkpoint = 4;
  broker.give(model::TimerFired{{TimerKind::checkpoint_high_watermarks}});
  CHECK(broker->disk.partitions[0].checkpoint == 9);
  CHECK(broker->disk.partitions[1].checkpoint == 4);
  CHECK(armed_ms(broker, TimerKind::checkpoint_high_watermarks) == after_ms(5'000));
}

TEST_CASE("the ISR is checked every half replica.lag.time.max.ms, and under 2.6 changes of it announced every 2.5 s") {
  for (const std::string_view version : {"2.6", "3.9"}) {
    const Settled settled(version);
    SteppedBroker broker(settled.cluster, kB2);
    broker->memory.isr_check_started = false;
    broker.give(model::TimerFired{{TimerKind::isr_check}});
    CHECK(armed_ms(broker, TimerKind::isr_check) == after_ms(5'000));
    CHECK(armed_ms(broker, TimerKind::isr_change_propagation) == after_ms(version == "2.6" ? 2'500 : 0));
  }
}

// --- orders of the controller ---------------------------------------------------------------------------------

TEST_CASE("a new log needs its topic's configuration, which takes a process a moment for the first one") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB1);
  broker->memory.has_created_log = false;
  const auto lead = [&](model::PartitionId p) {
    broker.receive(broker.accept(kB1, ChannelKind::control),
                   model::LeaderAndIsrRequest{kB1, 1, -1, {{p, true, kB1, 3, 1, 3, {kB1}, {kB1}}}});
    CHECK(broker.told<model::BecameLeader>().leader_epoch == 3);
  };
  lead(kT0);
  CHECK(armed_ms(broker, TimerKind::first_log) == std::pair<std::int64_t, std::int64_t>{20, 150});
  CHECK(broker.count_sent<model::ZkRequest>() == 0);
  broker.give(model::TimerFired{{TimerKind::first_log, static_cast<std::uint16_t>(kT)}});
  CHECK(broker.sent<model::ZkRequest>().ops[0].path == model::paths::topic_config(kT));
  lead(kT1);
  CHECK(armed_ms(broker, TimerKind::first_log) == after_ms(0));
  CHECK(broker.sent<model::ZkRequest>().ops[0].path == model::paths::topic_config(kT));
}

// ReplicaManager.makeFollowers looks for the leader in the metadata cache.
TEST_CASE("a leader that is not among the live brokers is unavailable, and a LeaderAndIsr without one names none") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB3);
  const auto follow = [&](model::NodeId leader) {
    broker.receive(broker.accept(kB1, ChannelKind::control),
                   model::LeaderAndIsrRequest{kB1, 1, -1, {{kT0, false, leader, 7, 1, 7, {kB2}, {kB2, kB3}}}});
    return broker.all_told<model::LeaderUnavailable>().size();
  };
  CHECK(follow(kNoNode) == 0);
  broker->memory.cached_live = {kB1, kB3};
  CHECK(follow(kB2) == 1);
}

// The controller answers after it has written to ZooKeeper, and the connection is muted until then.
TEST_CASE("whoever asks the controller for a change gets no other answer before that one") {
  const Settled settled;
  const model::BrokerMemory& asker = settled.cluster.broker(kB2).memory;
  const model::Partition& led = asker.partitions[0];
  const model::AlterPartitionRequest shrink{
      kB2, asker.broker_epoch, {{kT0, led.leader_epoch, led.partition_epoch, {kB2}, {}}}};
  for (const model::Body& request :
       {model::Body{shrink}, model::Body{ControlledShutdownRequest{kB2, asker.broker_epoch}}}) {
    SteppedBroker broker(settled.cluster, kB1);
    const model::ConnectionId via = broker.accept(kB2, ChannelKind::alter_partition);
    broker.receive(via, request);
    CHECK(broker.count_sent<model::ZkRequest>() > 0);
    broker.receive(via, model::MetadataRequest{});
    CHECK(broker.count_sent<model::MetadataResponse>() == 0);
  }
}

TEST_CASE("a StopReplica of an older leader epoch deletes nothing, and one without an epoch does") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB2);
  broker->memory.partitions[0].leader_epoch = 1;
  const auto stop = [&](model::LeaderEpoch epoch) {
    broker.receive(broker.accept(kB1, ChannelKind::control),
                   model::StopReplicaRequest{kB1, 1, -1, {{kT0, epoch, true}}});
    CHECK(broker.sent<model::ControlResponse>().error == ErrorCode::none);
    return broker->disk.partitions[0].created;
  };
  CHECK(stop(0));
  CHECK(broker.told<model::RequestFenced>().error == ErrorCode::fenced_leader_epoch);
  CHECK_FALSE(stop(-1));
}

TEST_CASE("a follower in ZooKeeper mode names no broker epoch") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB3);
  const model::Fetcher& fetcher = broker->memory.fetchers[0];
  broker.give(model::Disconnected{{kB3, kB2, ChannelKind::fetch, fetcher.id, fetcher.connection},
                                  model::DisconnectReason::reset});
  broker.give(model::TimerFired{{TimerKind::fetch_backoff, 0}});
  connected(broker);
  CHECK(broker.sent<model::FetchRequest>().replica_epoch == -1);
}

TEST_CASE("a leader in ZooKeeper mode names no broker epochs with an ISR") {
  const Settled settled;
  SteppedBroker leader(settled.cluster, kB2);
  model::Partition& partition = leader->memory.partitions[0];
  partition.isr = {kB2};
  leader.receive(leader.accept(kB3, ChannelKind::fetch),
                 model::FetchRequest{kB3, model::seconds(1), 1, {{kT0, partition.leader_epoch, model::kNoEpoch, 0}}});
  connected(leader);
  const auto request = leader.sent<model::AlterPartitionRequest>();
  CHECK(request.partitions[0].new_isr == model::Replicas{kB2, kB3});
  CHECK(request.partitions[0].isr_epochs.empty());
}

// --- a partition's lock (up to 2.6) --------------------------------------------------------------------------------

TEST_CASE("a request that needs two partitions waits until neither is locked by an ISR write") {
  const Settled settled("2.6");
  SteppedBroker broker(settled.cluster, kB2);
  broker->memory.partitions[0].frozen = broker->memory.partitions[1].frozen = true;
  model::ProduceRequest request;
  request.acks = model::Acks::leader;
  request.partitions.push_back({kT0, {0, 1, -1, 7, -1, -1, kP1}});
  request.partitions.push_back({kT1, {0, 1, -1, 7, -1, -1, kP1}});
  broker.receive(broker.accept(kP1, ChannelKind::client), request);
  const auto look = [&] {
    model::unblock_requests(*broker);
    broker.give(model::Connected{{kB2, kNoNode, ChannelKind::client, 0, 0}});
    return broker.count_sent<model::ProduceResponse>();
  };
  CHECK(look() == 0);
  broker->memory.partitions[0].frozen = false;
  CHECK(look() == 0);
  CHECK(broker->log(kT0).end() == 0);
  broker->memory.partitions[1].frozen = false;
  CHECK(look() == 1);
  CHECK(broker->log(kT0).end() == 1);
  CHECK(broker->memory.requests_queued == 0);
}

// KafkaZkClient.conditionalUpdatePath reads the znode back only after BADVERSION.
TEST_CASE("an ISR write that finds no znode has failed at once, and frees the partition") {
  const Settled settled("2.6");
  SteppedBroker broker(settled.cluster, kB2);
  model::Partition& partition = broker->memory.partitions[0];
  model::Remote* follower = find_remote(partition, kB3);
  REQUIRE(follower != nullptr);
  follower->log_end = model::kUnknownOffset;
  follower->last_caught_up = model::kNever;
  broker.give(model::TimerFired{{TimerKind::isr_check}});
  REQUIRE(partition.frozen);
  model::ZkResponse gone;
  gone.xid = broker.sent<model::ZkRequest>().xid;
  gone.code = model::ZkCode::no_node;
  broker.receive(broker.effects().sends.front().via, gone);
  CHECK(broker.told<model::IsrChangeRefused>().partition == kT0);
  CHECK(broker.count_sent<model::ZkRequest>() == 0);
  CHECK_FALSE(partition.frozen);
}

}  // namespace zookeeper_mode_test
