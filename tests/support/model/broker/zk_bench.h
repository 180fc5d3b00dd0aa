// A broker's ZooKeeper client, seen from the server's end of its connection.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

#include "model/broker/broker.h"
#include "model/rules/rules.h"
#include "model/step.h"

namespace model::test {

inline constexpr TimerKey kPing{TimerKind::zk_ping, 0};
inline constexpr TimerKey kEarlyPing{TimerKind::zk_ping, 1};
inline constexpr TimerKey kReadTimeout{TimerKind::zk_read_timeout, 0};
inline constexpr TimerKey kZkConnectTimeout{TimerKind::zk_connect_timeout, 0};
inline constexpr TimerKey kReconnect{TimerKind::zk_reconnect, 0};
inline constexpr std::int64_t kOversleep = 1;  // ms, of the sending thread: at least
inline constexpr SessionId kSession = 5;
// Known to nobody but the test, and of an owner that does nothing with the reply.
inline const Path kWatched = Path{} / Word::free_words;
inline const Path kOther = Path{} / Word::config / Word::free_words;

struct Due {
  std::int64_t from_ms, to_ms;
  bool operator==(const Due&) const = default;
};

// A broker of which only the ZooKeeper client is looked at. The test is its server, and its clock.
struct ZkBench {
  ClusterConfig config;
  Broker broker;
  Effects out;  // of the last step
  std::int64_t now_ms = 0;
  std::int64_t and_us = 0;  // after now_ms
  std::map<TimerKey, Due> timers;
  ConnectionId via;  // of the last attempt

  explicit ZkBench(std::int64_t timeout_ms = 18'000) {
    BrokerSettings settings;
    settings.zookeeper_session_timeout = milliseconds(timeout_ms);
    config.brokers.push_back(settings);
    broker.id = NodeId{1};
  }

  // `act` gets a context; then its effects are carried out as a driver does.
  template <typename Act>
  void carry_out(Act&& act) {
    out.clear();
    const Clock clock(Instant{now_ms * 1000 + and_us});
    const Choices choices;
    act(Context{find_profile("3.9")->rules, config, clock, choices, out});
    for (const ConnectionId& opened : out.connects) {
      if (opened.kind == ChannelKind::zookeeper) via = opened;
    }
    for (const TimerKey& key : out.disarms) timers.erase(key);
    for (const Arm& arm : out.arms) timers[arm.key] = {now_ms + arm.min.us / 1000, now_ms + arm.max.us / 1000};
  }
  void give(const Input& input) {
    carry_out([&](const Context& context) { step(context, broker, input); });
  }
  void receive(const Body& body) { give(Received{via, &body}); }
  void receive_at(std::int64_t at_ms, const Body& body) {
    now_ms = at_ms;
    receive(body);
  }
  // At the earliest instant that the arming allows.
  void fire(TimerKey key) {
    REQUIRE(timers.contains(key));
    now_ms = std::max(now_ms, timers[key].from_ms);
    timers.erase(key);
    give(TimerFired{key});
  }
  void ask(ZkOp op) {
    carry_out(
        [&](const Context& context) { zk_request(context, broker, ZkOwner::nobody, 0, zk_single(std::move(op))); });
  }

  void start() {
    give(Started{});
    if (timers.contains({TimerKind::zk_start, 0})) fire({TimerKind::zk_start, 0});
  }
  void shake_hands(SessionId session, std::int64_t timeout_ms) {
    give(Connected{via});
    receive(ZkConnectResponse{session, milliseconds(timeout_ms)});
  }
  void open(std::int64_t timeout_ms) {
    start();
    shake_hands(kSession, timeout_ms);
  }
  void reconnect() {
    give(Disconnected{via, DisconnectReason::reset});
    fire(kReconnect);
  }

  template <typename B>
  std::vector<B> sent() const {
    std::vector<B> found;
    for (const Send& send : out.sends) {
      if (send.via != via) continue;
      if (const B* one = std::get_if<B>(&send.body)) found.push_back(*one);
    }
    return found;
  }
  bool pinged() const { return sent<ZkPing>().size() == 1; }
  template <typename F>
  int told() const {
    return static_cast<int>(std::count_if(out.facts.begin(), out.facts.end(),
                                          [](const Fact& fact) { return std::holds_alternative<F>(fact); }));
  }
  bool closed(const ConnectionId& connection) const {
    return std::count(out.closes.begin(), out.closes.end(), connection) == 1;
  }
};

inline ZkResponse answer_to(const ZkRequest& request, ZkCode code, Zxid zxid) {
  ZkResponse response;
  response.xid = request.xid;
  response.code = code;
  response.zxid = zxid;
  response.results.emplace_back().code = code;
  return response;
}

}  // namespace model::test
