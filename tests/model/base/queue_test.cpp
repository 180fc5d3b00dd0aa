#include "model/base/queue.h"

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "model/base/value.h"
#include "sim/kernel/dice.h"

namespace queue_test {

namespace {

// Counts how often it is assigned, which is how a sequence moves its elements.
struct Counted {
  Counted(const Counted&) = default;
  explicit Counted(std::int64_t* counter) : moves(counter) {}
  Counted& operator=(const Counted& other) {
    if (this != &other) moves = other.moves;
    ++*moves;
    return *this;
  }
  std::int64_t* moves;
};

}  // namespace

TEST_CASE("a queue holds what a vector holds, wherever an element is taken or inserted") {
  sim::Dice dice(1);
  model::Queue<std::string, 1> queue;
  std::vector<std::string> plain;
  for (int round = 0; round < 2'000; ++round) {
    if (dice.below(10) == 0) {
      const std::size_t at = dice.below(plain.size() + 1);
      queue.insert(at, *plain.insert(plain.begin() + static_cast<std::ptrdiff_t>(at), std::to_string(round)));
    } else if (plain.empty() || dice.below(100) < 47) {
      plain.push_back(queue.push_back(std::to_string(round)));
    } else {
      const std::size_t at = dice.below(3) == 0 ? dice.below(plain.size()) : 0;
      REQUIRE(queue.take(queue.begin() + at) == plain[at]);
      plain.erase(plain.begin() + static_cast<std::ptrdiff_t>(at));
    }
    REQUIRE(model::hash_of(queue) == model::hash_of(plain));
    if (!plain.empty()) REQUIRE(queue[0] == plain[0]);
  }
}

TEST_CASE("emptying a queue from the front moves no more elements than the queue had") {
  constexpr std::int64_t kElements = 1'000;
  std::int64_t moves = 0;
  model::Queue<Counted, 1> queue;
  for (std::int64_t i = 0; i < kElements; ++i) queue.push_back(Counted(&moves));
  while (!queue.empty()) queue.take(queue.begin());
  CHECK(moves <= kElements);
}

}  // namespace queue_test
