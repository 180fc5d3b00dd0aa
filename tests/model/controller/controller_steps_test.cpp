// Steps of the controller of ZooKeeper mode, one by one, with answers that seldom come.
#include <algorithm>
#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

#include <doctest/doctest.h>

#include "model/controller/steps.h"
#include "tests/support/model/controller/lone_controller.h"

namespace controller_steps_test {

using namespace model;
using namespace model::test;

// KafkaZkClient.registerControllerAndIncrementControllerEpoch, checkControllerAndEpoch.
TEST_CASE("a broker that could not register is controller all the same if its name and its epoch stand in ZooKeeper") {
  Alone alone;
  ConfirmRegistration reads_name{7, false, ZkCode::node_exists}, reads_epoch{7, true, ZkCode::node_exists};
  alone.answer(reads_name, ZkCode::ok, ControllerInfo{kB2});
  CHECK(alone.tells<ControllerRaceLost>());
  CHECK(alone.next<ReadController>() != nullptr);
  alone.answer(reads_name, ZkCode::ok, ControllerInfo{kB1});
  REQUIRE(alone.next<ConfirmRegistration>() != nullptr);
  CHECK(alone.next<ConfirmRegistration>()->reading_epoch);
  alone.answer(reads_epoch, ZkCode::ok, ControllerEpochInfo{8});
  CHECK_FALSE(alone.tells<BelievesController>());
  CHECK(alone.next<ReadController>() != nullptr);
  alone.answer(reads_epoch, ZkCode::ok, ControllerEpochInfo{7});
  CHECK(alone.tells<BelievesController>());
  CHECK(alone.controller().epoch == 7);
  alone.answer(reads_epoch, ZkCode::no_node, ControllerEpochInfo{7});
  CHECK_FALSE(alone.tells<BelievesController>());
  for (const bool reads : {false, true}) {
    alone.begin(ConfirmRegistration{7, reads, ZkCode::node_exists});
    REQUIRE(alone.asked().size() == 1);
    CHECK(alone.asked()[0].ops[0].path == (reads ? paths::controller_epoch() : paths::controller()));
  }
}

// The same transaction creates /controller and raises the epoch.
TEST_CASE("a broker is controller once it has registered, and has to ask who is when it could not") {
  Alone alone;
  alone.begin(RegisterAsController{7, 3});
  REQUIRE(alone.asked().size() == 1);
  CHECK(alone.asked()[0].multi);
  CHECK(alone.asked()[0].ops.size() == 2);
  alone.controller().active_id = kNoNode;
  alone.answer(RegisterAsController{7, 3}, ZkCode::node_exists);
  CHECK(alone.next<ConfirmRegistration>() != nullptr);
  CHECK(alone.controller().active_id == kNoNode);
  alone.answer(RegisterAsController{7, 3}, ZkCode::ok);
  CHECK(alone.tells<BelievesController>());
  CHECK(alone.controller().active_id == kB1);
  CHECK(alone.controller().epoch == 8);
}

// KafkaController.elect, maybeResign.
TEST_CASE("only a broker that takes part in the election runs for a vacant office or loses the race") {
  Alone alone;
  const auto reads = [&](bool then_elect, ZkCode code, ZnodeData found = {}) {
    alone.controller().active_id = kNoNode;
    alone.answer(ReadController{then_elect}, code, std::move(found), 1);
    return alone.next<ReadControllerEpoch>() != nullptr;
  };
  CHECK(reads(true, ZkCode::no_node));
  CHECK_FALSE(reads(false, ZkCode::no_node));
  CHECK_FALSE(reads(true, ZkCode::ok, ControllerInfo{kB2}));
  CHECK(alone.tells<ControllerRaceLost>());
  CHECK_FALSE(reads(false, ZkCode::ok, ControllerInfo{kB2}));
  CHECK_FALSE(alone.tells<ControllerRaceLost>());
  CHECK_FALSE(reads(true, ZkCode::ok, ControllerInfo{kB1}));  // it has won before
  CHECK_FALSE(alone.tells<ControllerRaceLost>());
}

// KafkaZkClient.maybeCreateControllerEpochZNode.
TEST_CASE("who has created the controller epoch registers with it, and who came second reads it") {
  Alone alone;
  alone.answer(CreateControllerEpoch{}, ZkCode::ok);
  REQUIRE(alone.next<RegisterAsController>() != nullptr);
  CHECK(alone.next<RegisterAsController>()->epoch == 0);
  alone.answer(CreateControllerEpoch{}, ZkCode::node_exists);
  CHECK(alone.next<ReadControllerEpoch>() != nullptr);
  alone.begin(CreateControllerEpoch{});
  REQUIRE(alone.asked().size() == 1);
  CHECK(std::get<ControllerEpochInfo>(alone.asked()[0].ops[0].data).epoch == 0);
}

TEST_CASE("a process is slow in its first office, and in no other") {
  Alone alone;
  alone.config.startup.first_office_min = alone.config.startup.first_office_max = milliseconds(500);
  alone.b1.memory.has_been_controller = false;
  const auto waits = [&] {
    std::vector<std::int64_t> found;
    alone.answer(ConfirmRegistration{7, true, ZkCode::node_exists}, ZkCode::ok, ControllerEpochInfo{7});
    for (const ControllerStep& step : alone.controller().program) {
      const auto* wait = std::get_if<TakeTime>(&step);
      if (wait == nullptr) continue;
      found.push_back(wait->min.us / 1'000);
      found.push_back(wait->max.us / 1'000);
    }
    return found;
  };
  CHECK(waits() == std::vector<std::int64_t>{500, 500, 100, 100});  // the last one comes first
  CHECK(waits().empty());
  alone.config.startup.first_office_min = alone.config.startup.first_office_max = {};
  alone.b1.memory.has_been_controller = false;
  CHECK(waits().empty());
  alone.config.other_partitions.count = 1;  // but it reads every partition
  CHECK(waits().size() == 2);
}

// PartitionStateMachine.doElectLeaderForPartitions: failedElections and updatesToRetry.
TEST_CASE("a partition whose state has another version by now is read again before the controller elects") {
  Alone alone;
  ElectLeaders elect;
  elect.round.writing = true;
  elect.round.items = {{kT0, kNoNode}};
  elect.round.states = {alone.controller().partitions[0].state};
  SUBCASE("it was written by somebody else") {
    CHECK(alone.answer(elect, ZkCode::bad_version) == Progress::waiting);
    REQUIRE(alone.out.sends.size() == 1);
    CHECK(std::get<ZkRequest>(alone.out.sends[0].body).ops[0].type == ZkOpType::get);
    CHECK_FALSE(elect.round.writing);
    CHECK(elect.round.answers == 0);
  }
  SUBCASE("it is gone") {
    CHECK(alone.answer(elect, ZkCode::no_node) == Progress::done);
    CHECK(alone.asked().empty());
  }
}

TEST_CASE("the controller changes no state that is gone or that a newer controller has written") {
  Alone alone;
  ElectLeaders elect;
  elect.todo = {kT0};
  CHECK(alone.begin(elect) == Progress::waiting);
  PartitionState state = alone.partition(kT0).state;
  SUBCASE("gone") { CHECK(alone.answer(elect, ZkCode::no_node) == Progress::done); }
  SUBCASE("gone, and only its epoch was to grow") {
    BumpLeaderEpoch bump;
    bump.todo = {kT0};
    alone.begin(bump);
    CHECK(alone.answer(bump, ZkCode::no_node) == Progress::done);
  }
  SUBCASE("of a newer controller") {
    state.controller_epoch = alone.controller().epoch + 1;
    CHECK(alone.answer(elect, ZkCode::ok, state) == Progress::done);
  }
  SUBCASE("its own") {
    CHECK(alone.answer(elect, ZkCode::ok, state) == Progress::waiting);
    CHECK(alone.asked().size() == 1);
    return;
  }
  CHECK(alone.asked().empty());
}

// ReplicaStateMachine.removeReplicasFromIsr: of one partition replica by replica.
TEST_CASE("two replicas of a partition leave its ISR one after the other") {
  Alone alone;
  TakeReplicasOffline offline;
  offline.todo = {{kT0, kB2}, {kT0, kB3}, {kT1, kB2}};
  CHECK(alone.begin(offline) == Progress::waiting);
  CHECK(alone.asked().size() == 2);
  CHECK(offline.todo.size() == 1);
}

// PartitionReassignmentIsrChangeHandler.
TEST_CASE("a controller watches the states of partitions that move, as long as leaders write them themselves") {
  Alone alone;
  const auto watches = [&](IsrChannel channel, const Replicas& adding) {
    alone.rules.isr_channel = channel;
    alone.controller().partitions[0].assignment.adding = adding;
    return alone.with([&](const Context& context) { return read_state(context, alone.controller(), kT0); })
        .ops[0]
        .watch;
  };
  CHECK(watches(IsrChannel::zookeeper, {kB1}));
  CHECK_FALSE(watches(IsrChannel::zookeeper, {}));
  CHECK_FALSE(watches(IsrChannel::alter_partition, {kB1}));
}

// ControllerEventManager.clearAndPut, KafkaController.processExpire.
TEST_CASE("with its session a controller loses what it was doing, and tells brokers that wait for their shutdown") {
  Alone alone;
  const ConnectionId via{kB2, kB1, ChannelKind::controlled_shutdown, 0, 9};
  const Body request = ControlledShutdownRequest{kB2, -1};
  alone.controller().busy = true;
  alone.with([&](const Context& context) { return step(context, alone.b1, Received{via, &request}), 0; });
  REQUIRE(alone.controller().queue.size() == 1);
  alone.controller().program.push_back(AnnounceBrokers{});
  alone.with([&](const Context& context) { return expire_controller(context, alone.b1), 0; });
  CHECK(alone.controller().program.empty());
  REQUIRE(alone.out.sends.size() == 1);
  CHECK(alone.out.sends[0].via == via);
  CHECK(std::get<ControlledShutdownResponse>(alone.out.sends[0].body).error == ErrorCode::stale_controller_epoch);
}

TEST_CASE("work that was given up ends no other step when its time is over") {
  Alone alone;
  alone.controller().current = ElectLeaders{};
  alone.with([&](const Context& context) { return on_time_taken(context, alone.b1), 0; });
  CHECK(alone.controller().current.has_value());
}

// --- what it reads --------------------------------------------------------------------------------------------

TEST_CASE("what vanishes while the controller reads it is left out") {
  Alone alone;
  SUBCASE("a topic") {
    alone.controller().partitions.assign(3, {});
    for (const bool at_failover : {true, false}) {
      CHECK(alone.answer(ReadTopics{at_failover, {kT}, 0}, ZkCode::no_node) == Progress::done);
      CHECK(alone.controller().program.empty());
    }
  }
  SUBCASE("a broker: nobody came or went") {
    ReadBrokers read;
    read.paths = {paths::broker_id(kB2)};
    for (const NodeId id : alone.controller().live) {
      read.found.push_back(id);
      read.epochs.push_back(live_epoch(alone.controller(), id));
    }
    CHECK(alone.answer(read, ZkCode::no_node) == Progress::done);
    CHECK_FALSE(alone.tells<ControllerSeesBrokers>());
    CHECK(alone.controller().program.empty());
  }
  SUBCASE("a notification") {
    const ReadNotifications read{{paths::isr_changes()}, {}, 0};
    alone.answer(ReadNotifications{read}, ZkCode::no_node);
    CHECK(alone.next<DeleteNotifications>() != nullptr);
    alone.rules.isr_notifications_are_deleted = false;
    alone.answer(ReadNotifications{read}, ZkCode::no_node);
    CHECK(alone.controller().program.empty());
  }
}

TEST_CASE("a new controller deletes notifications without a look at them") {
  Alone alone;
  ZkResponse listed;
  listed.children = {paths::isr_changes()};
  for (const bool at_failover : {true, false}) {
    ListNotifications list{at_failover};
    alone.controller().program.clear();
    alone.with([&](const Context& context) { return resume(context, alone.b1, list, 0, listed); });
    CHECK((alone.next<DeleteNotifications>() != nullptr) == at_failover);
    CHECK((alone.next<ReadNotifications>() != nullptr) != at_failover);
  }
  alone.begin(DeleteNotifications{listed.children, 0});
  REQUIRE(alone.asked().size() == 1);
  CHECK(alone.asked()[0].multi);  // with the check of the controller epoch
}

TEST_CASE("a partition that two notifications name is read once") {
  Alone alone;
  IsrChangeInfo info;
  info.partitions.push_back(kT0);
  alone.answer(ReadNotifications{{paths::isr_changes()}, {kT0}, 0}, ZkCode::ok, info);
  REQUIRE(alone.next<ReadPartitionStates>() != nullptr);
  CHECK(alone.next<ReadPartitionStates>()->partitions.size() == 1);
}

TEST_CASE("a partition whose state another broker has created first stays new") {
  Alone alone;
  CreatePartitions create{{kT2}, {alone.partition(kT0).state}, 2, 0};
  alone.answer(create, ZkCode::node_exists);
  CHECK_FALSE(alone.partition(kT2).has_state);
}

// --- its events (ControllerEventManager) -----------------------------------------------------------------------

TEST_CASE("the controller handles one event at a time, and answers to an earlier one are late") {
  Alone alone;
  Controller& controller = alone.controller();
  REQUIRE_FALSE(controller.busy);
  const std::uint32_t before = controller.generation;
  alone.put(BrokerChange{});
  CHECK(alone.asked().size() == 1);
  CHECK(controller.busy);
  CHECK(controller.generation == before + 1);
  alone.put(TopicChange{});
  CHECK(alone.asked().empty());
  CHECK(controller.queue.size() == 1);
  ZkResponse none;
  none.results.push_back({});
  const auto reply = [&](std::uint32_t generation, ZkCode code) {
    none.code = code;
    alone.with(
        [&](const Context& context) { return on_controller_reply(context, alone.b1, generation << 16U, {}, none), 0; });
    return controller.current && std::holds_alternative<ListBrokers>(*controller.current);
  };
  CHECK(reply(before, ZkCode::ok));
  CHECK(reply(before + 1, ZkCode::session_expired));
  CHECK_FALSE(reply(before + 1, ZkCode::ok));
  controller.current.reset();
  CHECK_FALSE(reply(controller.generation, ZkCode::ok));  // nobody waits for it
}

TEST_CASE("a watch on /brokers or on notifications is about what it names, and one on a state about its partition") {
  Alone alone;
  alone.controller().busy = true;
  const auto seen = [&](ZkEventType type, const Path& path) {
    alone.controller().queue.clear();
    alone.with([&](const Context& context) { return on_controller_watch(context, alone.b1, {type, path, 1}), 0; });
    REQUIRE(alone.controller().queue.size() == 1);
    return alone.controller().queue.front();
  };
  const ZkEventType children = ZkEventType::node_children_changed, data = ZkEventType::node_data_changed;
  CHECK(std::holds_alternative<BrokerChange>(seen(children, paths::broker_ids())));
  CHECK(std::holds_alternative<TopicChange>(seen(children, paths::topics())));
  CHECK(std::holds_alternative<IsrChangeNotification>(seen(children, paths::isr_changes())));
  CHECK(std::holds_alternative<ControllerChange>(seen(data, paths::controller())));
  CHECK(std::holds_alternative<Reelect>(seen(ZkEventType::node_deleted, paths::controller())));
  const auto named = [&](TopicId topic, int number) {
    return std::get<PartitionReassignmentIsrChange>(seen(data, paths::partition_state(topic, number))).partition;
  };
  CHECK(named(kT, 1) == kT1);
  CHECK(named(kU, 0) == kT2);
  alone.rules.brokers_run_for_vacancy = false;
  CHECK(std::holds_alternative<ControllerChange>(seen(ZkEventType::node_deleted, paths::controller())));
}

// ControllerContext.resetContext.
TEST_CASE("a controller that resigns forgets the cluster") {
  Alone alone;
  Controller& controller = alone.controller();
  const std::uint32_t before = controller.generation;
  controller.epoch_version = 3;
  controller.shutting_down.push_back(kB2);
  controller.batch.metadata = controller.busy = true;
  controller.current = AnnounceBrokers{};
  controller.queue.push_back(BrokerChange{});
  alone.with([&](const Context& context) { return expire_controller(context, alone.b1), 0; });
  CHECK(alone.tells<ControllerResigned>());
  CHECK(std::count(alone.out.disarms.begin(), alone.out.disarms.end(), TimerKey{TimerKind::rebalance_check}) == 1);
  CHECK(controller.active_id == kNoNode);
  CHECK(controller.epoch == 0);
  CHECK(controller.epoch_version == 0);
  CHECK(controller.generation == before + 1);
  CHECK_FALSE(controller.busy);
  CHECK_FALSE(controller.current.has_value());
  CHECK(controller.queue.empty());
  CHECK(controller.live.empty());
  CHECK(controller.live_epochs.empty());
  CHECK(controller.shutting_down.empty());
  CHECK(controller.partitions.empty());
  CHECK(controller.topics_known.empty());
  CHECK(controller.senders.empty());
  CHECK_FALSE(controller.batch.metadata);
}

// ControllerMovedException: the check of /controller_epoch has failed.
TEST_CASE("whatever a replaced controller was writing, it gives up the event and reads who is controller") {
  Alone alone;
  Controller& controller = alone.controller();
  const auto give_up = [&](auto step) {
    ZkResponse refused;
    refused.code = ZkCode::bad_version;
    refused.results.push_back({ZkCode::bad_version, {}, {}, {}});
    refused.results.push_back({ZkCode::runtime_inconsistency, {}, {}, {}});
    controller.program.assign(1, AnnounceBrokers{});
    controller.batch.metadata = true;
    const std::uint32_t before = controller.generation;
    alone.with([&](const Context& context) { return resume(context, alone.b1, step, 0, refused); });
    CHECK(alone.tells<ControllerMoved>());
    CHECK(controller.generation == before + 1);
    CHECK_FALSE(controller.batch.metadata);
    CHECK(controller.program.size() == 1);
    REQUIRE(alone.next<ReadController>() != nullptr);
    CHECK_FALSE(alone.next<ReadController>()->then_elect);
  };
  give_up(DeleteNotifications{{paths::isr_changes()}, 0});
  give_up(CreatePartitions{{kT2}, {{}}, 0, 0});
  ElectLeaders elect;
  elect.round = {true, {{kT0, kNoNode}}, {{}}, {0}, 0};
  give_up(elect);
  give_up(WriteAssignment{kT0, {{kB1}, {}, {}}});
  CHECK(alone.partition(kT0).assignment.replicas == Replicas{kB2, kB3});
}

}  // namespace controller_steps_test
