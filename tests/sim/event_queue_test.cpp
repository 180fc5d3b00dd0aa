#include "sim/kernel/event_queue.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <vector>

#include <doctest/doctest.h>

#include "sim/kernel/dice.h"
#include "tests/support/sim/next_event.h"

namespace event_queue_test {

using sim::Event;
using sim::EventQueue;
using sim::Wake;

TEST_CASE("an event carries its table and slot") {
  EventQueue queue;
  queue.push(-5, Wake::timer, 0xabcdef);
  const Event event = sim::test::next_event(queue);
  CHECK(event.at_us == -5);
  CHECK(event.wake() == Wake::timer);
  CHECK(event.slot() == 0xabcdef);
  CHECK(queue.empty());
}

TEST_CASE("times before zero come before times after it") {
  EventQueue queue;
  for (const std::int64_t at : {3, -1, 0, -15'000'000, 7}) queue.push(at, Wake::packet, 0);
  std::vector<std::int64_t> popped;
  while (!queue.empty()) popped.push_back(sim::test::next_event(queue).at_us);
  CHECK(popped == std::vector<std::int64_t>{-15'000'000, -1, 0, 3, 7});
}

TEST_CASE("events of one time come in the order in which they were scheduled") {
  EventQueue queue;
  // The table and the slot are part of the key, but behind the sequence number.
  for (std::uint32_t i = 0; i < 200; ++i) {
    queue.push(100, i % 2 == 0 ? Wake::act : Wake::packet, 1000 - i);
  }
  for (std::uint32_t i = 0; i < 200; ++i) REQUIRE(sim::test::next_event(queue).slot() == 1000 - i);
}

TEST_CASE("the queue sorts like a sorted list, whatever is pushed between the pops") {
  EventQueue queue;
  std::vector<Event> reference;  // latest first
  sim::Dice dice(4);
  std::int64_t now = 0;
  const auto push = [&] {
    const std::int64_t after = dice.range(0, 50);
    const Event event{now + after, queue.draw_order(Wake::packet, 1)};
    queue.push(event);
    reference.insert(std::upper_bound(reference.begin(), reference.end(), event,
                                      [](const Event& a, const Event& b) { return sim::comes_before(b, a); }),
                     event);
  };
  for (int round = 0; round < 20'000; ++round) {
    const std::int64_t pushes = dice.range(0, queue.size() < 100 ? 3 : 1);
    for (std::int64_t i = 0; i < pushes; ++i) push();
    REQUIRE(queue.size() == reference.size());
    if (queue.empty()) continue;
    if (Event early; dice.below(4) == 0) REQUIRE_FALSE(queue.pop_until(reference.back().at_us - 1, early));
    const Event event = sim::test::next_event(queue);
    REQUIRE(event.order == reference.back().order);
    REQUIRE(event.at_us == reference.back().at_us);
    now = event.at_us;
    reference.pop_back();
  }
}

TEST_CASE("a queue with thousands of events keeps their order, whether they are dense or sparse") {
  for (const std::int64_t spread : {3'000, 900'000, 1'100'000, 40'000'000}) {
    CAPTURE(spread);
    EventQueue queue;
    std::set<Event, decltype(&sim::comes_before)> reference(&sim::comes_before);
    sim::Dice dice(5);
    std::int64_t now = -2'000'000;
    const auto push = [&](std::int64_t least, std::int64_t most) {
      const Event event{now + dice.range(least, most), queue.draw_order(Wake::timer, 1)};
      queue.push(event);
      reference.insert(event);
    };
    for (int i = 0; i < 2'500; ++i) push(30'000'000, 31'000'000);
    for (int i = 0; i < 3'000; ++i) push(0, spread);
    for (int round = 0; !reference.empty(); ++round) {
      REQUIRE(queue.size() == reference.size());
      if (Event early; dice.below(4) == 0) REQUIRE_FALSE(queue.pop_until(reference.begin()->at_us - 1, early));
      const Event event = sim::test::next_event(queue);
      REQUIRE(event.order == reference.begin()->order);
      now = event.at_us;
      reference.erase(reference.begin());
      if (round < 20'000) push(0, dice.below(2) == 0 ? 200 : spread);
    }
    CHECK(queue.empty());
  }
}

TEST_CASE("a calendar refuses the events that it could not keep in order") {
  sim::Calendar calendar;
  REQUIRE(calendar.offer({1'000, 1}));
  CHECK_FALSE(calendar.offer({1'001, 2}));
  CHECK_FALSE(calendar.offer({0, 3}));
  CHECK_FALSE(calendar.offer({2 * sim::Calendar::kReachUs, 4}));
  CHECK(calendar.offer({sim::Calendar::kReachUs, 5}));
  calendar.pop();
  CHECK(calendar.first().order == 5);
}

}  // namespace event_queue_test
