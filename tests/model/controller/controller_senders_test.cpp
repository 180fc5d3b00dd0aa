// The connections of the controller of ZooKeeper mode to the brokers (ControllerChannelManager, RequestSendThread).
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include <doctest/doctest.h>

#include "tests/support/model/controller/lone_controller.h"

namespace controller_senders_test {

using namespace model;
using namespace model::test;

namespace {

// Of the controller to b2, with this connection.
constexpr std::uint32_t kNumber = 7;
constexpr ConnectionId kVia{kB1, kB2, ChannelKind::control, 0, kNumber};
constexpr TimerKey kTimeout{TimerKind::sender_timeout, 2}, kBackoff{TimerKind::sender_backoff, 2};

struct OneSender : Alone {
  Sender& begin_in(Sender::State state) {
    controller().senders.clear();
    Sender& sender = controller().senders.emplace_back();
    sender.broker = kB2;
    sender.state = state;
    sender.connection = kNumber;
    return sender;
  }
  Sender& sender() { return controller().senders[0]; }
  void order() {
    with([&](const Context& context) { return enqueue(context, b1, kB2, StopReplicaRequest{kB1, 1, -1, {}}), 0; });
  }
  bool disarms(TimerKey key) const { return std::count(out.disarms.begin(), out.disarms.end(), key) != 0; }
  bool arms(TimerKey key) const {
    return std::any_of(out.arms.begin(), out.arms.end(), [&](const Arm& arm) { return arm.key == key; });
  }
};

}  // namespace

TEST_CASE("a control request is sent on an open connection, and opens one where there is none") {
  OneSender one;
  one.begin_in(Sender::State::closed);
  one.order();
  CHECK(one.out.connects.size() == 1);
  CHECK(one.arms(kTimeout));
  CHECK(one.sender().state == Sender::State::connecting);
  for (const Sender::State state : {Sender::State::connecting, Sender::State::waiting}) {
    one.begin_in(state);
    one.order();
    CHECK(one.out.connects.empty());
    CHECK(one.out.sends.empty());
  }
  one.begin_in(Sender::State::open);
  one.order();
  CHECK(one.out.sends.size() == 1);
  CHECK(one.arms(kTimeout));
  one.order();  // one at a time
  CHECK(one.out.sends.empty());
  CHECK(one.sender().queue.size() == 2);
}

TEST_CASE("the controller knows its connections by their numbers") {
  OneSender one;
  ConnectionId unknown = kVia, old = kVia;
  unknown.server = kB3;
  old.number = kNumber - 1;
  const auto opens = [&](const ConnectionId& via) {
    return one.with([&](const Context& context) { return on_sender_connected(context, one.b1, via); });
  };
  const auto ends = [&](const ConnectionId& via) {
    return one.with([&](const Context& context) { return on_sender_disconnected(context, one.b1, via); });
  };
  const auto answers = [&](const ConnectionId& via) {
    one.with([&](const Context& context) { return on_control_answer(context, one.b1, via, {}), 0; });
    return one.sender().queue.empty();
  };
  one.begin_in(Sender::State::connecting).queue.push_back(StopReplicaRequest{kB1, 1, -1, {}});
  CHECK_FALSE(opens(unknown));
  CHECK_FALSE(opens(old));
  CHECK(one.sender().state == Sender::State::connecting);
  CHECK(opens(kVia));
  CHECK(one.disarms(kTimeout));
  CHECK(one.out.sends.size() == 1);
  CHECK_FALSE(opens(kVia));
  CHECK_FALSE(answers(unknown));
  CHECK_FALSE(answers(old));
  CHECK(answers(kVia));
  CHECK(one.disarms(kTimeout));
  one.order();
  one.sender().in_flight = false;
  CHECK_FALSE(answers(kVia));  // to what was not asked
  CHECK_FALSE(ends(unknown));
  CHECK_FALSE(ends(old));
  CHECK(one.sender().state == Sender::State::open);
  CHECK(ends(kVia));
  CHECK(one.sender().state == Sender::State::waiting);
  CHECK(one.disarms(kTimeout));
  CHECK(one.arms(kBackoff));
}

TEST_CASE("with a broker its connection goes, and everything that waits for it") {
  OneSender one;
  const auto closed = [&](Sender::State state) {
    one.begin_in(state);
    one.with([&](const Context& context) { return remove_sender(context, one.b1, kB2), 0; });
    CHECK(one.controller().senders.empty());
    CHECK(one.disarms(kTimeout));
    CHECK(one.disarms(kBackoff));
    return one.out.closes.size();
  };
  CHECK(closed(Sender::State::closed) == 0);
  CHECK(closed(Sender::State::waiting) == 0);
  CHECK(closed(Sender::State::connecting) == 1);
  CHECK(closed(Sender::State::open) == 1);
  one.order();  // nobody is there
  CHECK(one.out.connects.empty());
}

}  // namespace controller_senders_test
