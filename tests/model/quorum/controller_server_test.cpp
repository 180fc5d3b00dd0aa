// The process of a controller in KRaft mode: how it comes up, when it listens, when it asks, and how it ends.
#include <vector>

#include <doctest/doctest.h>

#include "model/quorum/controller_server.h"
#include "model/zookeeper/server.h"
#include "tests/support/model/raft/stepped_quorum.h"

namespace controller_server_test {

using namespace sim::test;
using model::ChannelKind;
using model::ConnectionId;
using model::NodeId;
using model::TimerKey;
using model::TimerKind;

namespace {

constexpr TimerKey kComesUp{TimerKind::quorum_start, 0}, kAsks{TimerKind::quorum_start, 1},
    kServes{TimerKind::quorum_start, 2};

struct Process {
  model::ClusterConfig config;
  model::Rules rules = rules_with(false);
  model::ControllerServer server;
  model::Effects out;  // of the last step

  explicit Process(std::int32_t voters) : config(quorum_of(voters)), server{config.controller(1), {}, {}} {}

  void give(const model::Input& input) {
    out.clear();
    const model::Clock clock(model::Instant{0});
    const model::Choices choices;
    model::step(model::Context{rules, config, clock, choices, out}, server, input);
  }
  void fire(TimerKey key) { give(model::TimerFired{key}); }
  ConnectionId from(std::uint32_t stranger) const { return {NodeId{99}, server.id, ChannelKind::quorum, 0, stranger}; }
  void ask(const ConnectionId& via) {
    const model::Body body = model::BeginQuorumEpochRequest{};
    give(model::Received{via, &body});
  }
  bool is_armed(TimerKey key, std::int64_t min_ms, std::int64_t max_ms) const {
    for (const model::Arm& arm : out.arms) {
      if (arm.key == key) return arm.min == model::milliseconds(min_ms) && arm.max == model::milliseconds(max_ms);
    }
    return false;
  }
};

}  // namespace

TEST_CASE("a controller that has not come up listens to nobody, and just ends when it is stopped") {
  Process process(3);
  process.ask(process.from(1));  // no process
  CHECK(process.out.closes.empty());
  process.give(model::Started{});
  CHECK(process.is_armed(kComesUp, 450, 750));
  process.fire(kServes);
  CHECK_FALSE(process.server.memory.serving);
  process.ask(process.from(1));
  REQUIRE(process.out.closes.size() == 1);
  CHECK(process.out.closes[0] == process.from(1));
  CHECK(process.out.sends.empty());
  process.give(model::Act{model::Reassign{}});
  CHECK_FALSE(process.out.exits);
  process.give(model::Act{model::Stop{}});
  CHECK(process.out.exits);
}

TEST_CASE("requests that come before the network server runs are answered when it does, unless the sender is gone") {
  Process process(3);
  process.give(model::Started{});
  process.fire(kComesUp);
  CHECK(process.is_armed(kServes, 500, 950));
  for (const std::uint32_t stranger : {1U, 2U, 3U}) {
    process.ask(process.from(stranger));
    CHECK(process.out.sends.empty());
    CHECK(process.out.closes.empty());
  }
  process.give(model::Disconnected{process.from(2), model::DisconnectReason::reset});
  process.fire(kServes);
  std::vector<ConnectionId> answered;
  for (const model::Send& send : process.out.sends) answered.push_back(send.via);
  CHECK(answered == std::vector<ConnectionId>{process.from(1), process.from(3)});
  process.ask(process.from(4));
  CHECK(process.out.sends.size() == 1);
}

TEST_CASE("a controller connects to nobody before it is ready to") {
  Process process(3);
  process.give(model::Started{});
  process.fire(kComesUp);
  CHECK(process.is_armed(kAsks, 300, 850));
  process.fire({TimerKind::quorum_election});
  CHECK(process.out.connects.empty());
  process.fire(kAsks);
  REQUIRE(process.out.connects.size() == 2);
  const model::ConnectionId via = process.out.connects[0];
  process.give(model::Connected{via});
  REQUIRE(process.out.sends.size() == 1);
  CHECK(std::holds_alternative<model::ApiVersionsRequest>(process.out.sends[0].body));
  const model::Body versions = model::ApiVersionsResponse{};
  process.give(model::Received{via, &versions});
  REQUIRE(process.out.sends.size() == 1);
  CHECK(std::holds_alternative<model::VoteRequest>(process.out.sends[0].body));
}

TEST_CASE("a controller that is alone in its quorum leads, and ends as soon as it is stopped") {
  Process process(1);
  process.give(model::Started{});
  process.fire(kComesUp);
  CHECK(std::holds_alternative<model::Leader>(process.server.memory.raft.state));
  process.give(model::Act{model::Stop{}});
  CHECK(process.out.exits);
  bool is_told = false;
  for (const model::Fact& fact : process.out.facts) is_told = is_told || std::holds_alternative<model::Stopped>(fact);
  CHECK(is_told);
}

TEST_CASE("requests of brokers and operators reach the controller above the quorum") {
  Process process(3);
  process.give(model::Started{});
  process.fire(kComesUp);
  process.fire(kServes);
  const model::Body heartbeat = model::BrokerHeartbeatRequest{};
  const ConnectionId via{NodeId{99}, process.server.id, ChannelKind::broker_lifecycle, 0, 1};
  process.give(model::Received{via, &heartbeat});
  REQUIRE(process.out.sends.size() == 1);
  CHECK(std::get<model::BrokerHeartbeatResponse>(process.out.sends[0].body).error == model::ErrorCode::not_controller);
  process.give(model::Act{model::Reassign{}});
  bool is_refused = false;
  for (const model::Fact& fact : process.out.facts) {
    is_refused = is_refused || std::holds_alternative<model::ReassignmentRefused>(fact);
  }
  CHECK(is_refused);
}

}  // namespace controller_server_test
