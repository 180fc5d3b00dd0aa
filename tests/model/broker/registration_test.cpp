// How a broker comes up in ZooKeeper mode: its session, its registration, and when it begins to serve
// (KafkaServer.startup, KafkaZkClient.registerBroker, CheckedEphemeral).
#include <utility>

#include <doctest/doctest.h>

#include "tests/support/model/broker/stepped_broker.h"
#include "tests/support/sim/cluster_fixture.h"

namespace registration_test {

using namespace sim::test;
using model::ChannelKind;
using model::SessionId;
using model::TimerKind;
using model::ZkCode;
using model::ZkOpType;
using model::ZkRequest;

namespace {

constexpr SessionId kFirst = 70, kSecond = 71, kStranger = 99;

struct Settled {
  Cluster cluster;
  Settled() : cluster(plan()) { cluster.run_until(at_s(5)); }
  static sim::Plan plan() {
    sim::Plan plan = three_brokers("3.9");
    add_topic(plan, "t", {{kB2, kB3}});
    return plan;
  }
};

// b2 after a crash. The test is its ZooKeeper server.
struct Starting : SteppedBroker {
  explicit Starting(const Settled& settled) : SteppedBroker(settled.cluster, kB2) {
    (*this)->memory = {};
    give(model::Started{});
  }
  model::ConnectionId channel() {
    return {kB2, model::kZooKeeper, ChannelKind::zookeeper, 0, (*this)->memory.zk.connection};
  }
  void fire(TimerKind kind) { give(model::TimerFired{{kind}}); }
  bool arms(TimerKind kind) const {
    for (const model::Arm& arm : effects().arms) {
      if (arm.key.kind == kind) return true;
    }
    return false;
  }
  void open(SessionId session) {
    give(model::Connected{channel()});
    receive(channel(), model::ZkConnectResponse{session, model::seconds(6)});
  }
  // 0: it has no other session now, and opens one.
  void reconnect(SessionId session) {
    give(model::Disconnected{channel(), model::DisconnectReason::reset});
    fire(TimerKind::zk_reconnect);
    open(session);
  }
  // Its registration, which this session sends.
  ZkRequest begin(SessionId session = kFirst) {
    fire(TimerKind::zk_start);
    open(session);
    CHECK(arms(TimerKind::register_broker));
    fire(TimerKind::register_broker);
    return registration();
  }
  ZkRequest registration() const {
    for (const model::Send& send : effects().sends) {
      const auto* request = std::get_if<ZkRequest>(&send.body);
      if (request != nullptr && request->ops[0].path == model::paths::broker_id(kB2)) return *request;
    }
    FAIL("it asks nothing about its registration");
    return {};
  }
  void answer(const ZkRequest& request, ZkCode code, SessionId owner = 0, model::Zxid czxid = 0) {
    model::ZkResponse response;
    response.xid = request.xid;
    response.code = code;
    model::ZkResult& result = response.results.emplace_back();
    result.code = code;
    result.stat.ephemeral_owner = owner;
    result.stat.czxid = czxid;
    receive(channel(), response);
  }
  // The znode is there already, and belongs to `owner`.
  void find_owner(const ZkRequest& create, SessionId owner, model::Zxid czxid = 0) {
    CHECK(create.ops[0].type == ZkOpType::create);
    CHECK(create.ops[0].ephemeral);
    answer(create, ZkCode::node_exists);
    const ZkRequest read = registration();
    CHECK(read.ops[0].type == ZkOpType::get);
    answer(read, ZkCode::ok, owner, czxid);
  }
};

}  // namespace

TEST_CASE("a broker registers in its first session, and serves a little later") {
  const Settled settled;
  Starting broker(settled);
  CHECK(broker.arms(TimerKind::isr_check));
  CHECK(broker.arms(TimerKind::zk_start));
  const ZkRequest create = broker.begin();
  const model::ConnectionId early = broker.accept(kB3, ChannelKind::client);
  broker.receive(early, model::MetadataRequest{});
  CHECK(broker.count_sent<model::MetadataResponse>() == 0);
  broker.answer(create, ZkCode::ok, kFirst, 500);
  CHECK(broker->memory.broker_epoch == 500);
  CHECK(broker->memory.phase == model::BrokerPhase::running);
  CHECK(broker.count_sent<model::MetadataResponse>() == 0);
  CHECK(broker.arms(TimerKind::begin_serving));
  broker.fire(TimerKind::begin_serving);
  CHECK(broker.count_sent<model::MetadataResponse>() == 1);
}

TEST_CASE("a registration whose answer was lost is known again by its session") {
  const Settled settled;
  Starting broker(settled);
  broker.find_owner(broker.begin(), kFirst, 500);
  CHECK(broker->memory.broker_epoch == 500);
  CHECK(broker->memory.phase == model::BrokerPhase::running);
}

TEST_CASE("a broker whose last process still has a session does not start") {
  const Settled settled;
  Starting broker(settled);
  broker.find_owner(broker.begin(), kStranger);
  CHECK(broker.all_told<model::StartFailed>().size() == 1);
  CHECK(broker.effects().exits);
  CHECK(broker.sent<ZkRequest>().ops[0].type == ZkOpType::close_session);
}

TEST_CASE("a registration that was in the way and is gone is no reason to wait") {
  const Settled settled;
  Starting broker(settled);
  broker.answer(broker.begin(), ZkCode::node_exists);
  broker.answer(broker.registration(), ZkCode::no_node);
  CHECK(broker.registration().ops[0].type == ZkOpType::create);
}

// ZOOKEEPER-2985, KAFKA-7165.
TEST_CASE("a broker that registers again deletes what is left of its own expired session, and of no other") {
  const Settled settled;
  Starting broker(settled);
  broker.answer(broker.begin(), ZkCode::ok, kFirst, 500);
  broker.reconnect(0);
  broker.open(kSecond);
  SUBCASE("its own") {
    broker.find_owner(broker.registration(), kFirst);
    const ZkRequest remove = broker.registration();
    CHECK(remove.ops[0].type == ZkOpType::remove);
    broker.answer(remove, ZkCode::ok);
    const ZkRequest create = broker.registration();
    CHECK(create.ops[0].type == ZkOpType::create);
    broker.answer(create, ZkCode::ok, kSecond, 600);
    CHECK(broker->memory.broker_epoch == 600);
    CHECK_FALSE(broker.arms(TimerKind::begin_serving));  // it has never stopped
  }
  SUBCASE("another's") {
    broker.find_owner(broker.registration(), kStranger);
    CHECK(broker.count_sent<ZkRequest>() == 0);
    CHECK_FALSE(broker.effects().exits);
    CHECK(broker->memory.broker_epoch == 500);
  }
}

TEST_CASE("a broker that loses its first session before it registers does so in its time, and not once it stops") {
  const Settled settled;
  Starting broker(settled);
  broker.fire(TimerKind::zk_start);
  broker.open(kFirst);
  broker.reconnect(0);
  broker.open(kSecond);
  CHECK(broker.count_sent<ZkRequest>() == 0);
  SUBCASE("it goes on") {
    broker.fire(TimerKind::register_broker);
    CHECK(broker.registration().ops[0].type == ZkOpType::create);
  }
  SUBCASE("it stops") {
    broker.give(model::Act{model::Stop{}});
    CHECK(broker.effects().stops_listening);  // it has no leaders that a controller could move
    broker.fire(TimerKind::register_broker);
    CHECK(broker.count_sent<ZkRequest>() == 0);
  }
}

TEST_CASE("a broker that connects again in its session stays registered") {
  const Settled settled;
  Starting broker(settled);
  broker.answer(broker.begin(), ZkCode::ok, kFirst, 500);
  broker.reconnect(kFirst);
  for (const model::Send& send : broker.effects().sends) {
    const auto* request = std::get_if<ZkRequest>(&send.body);
    if (request != nullptr) CHECK(request->ops[0].path != model::paths::broker_id(kB2));
  }
}

TEST_CASE("a running broker whose session ends again before it has registered asks once in the next one") {
  const Settled settled;
  Starting broker(settled);
  broker.answer(broker.begin(), ZkCode::ok, kFirst, 500);
  for (const SessionId session : {kSecond, kStranger}) {
    broker.reconnect(0);
    broker.open(session);
    int asked = 0;
    for (const model::Send& send : broker.effects().sends) {
      const auto* request = std::get_if<ZkRequest>(&send.body);
      if (request != nullptr && request->ops[0].path == model::paths::broker_id(kB2)) ++asked;
    }
    CHECK(asked == 1);
  }
}

TEST_CASE("a process that does not run takes no input") {
  const Settled settled;
  SteppedBroker broker(settled.cluster, kB2);
  broker->memory = {};
  broker.give(model::Act{model::Stop{}});
  CHECK_FALSE(broker.effects().stops_listening);
  CHECK(broker.effects().arms.empty());
}

}  // namespace registration_test
