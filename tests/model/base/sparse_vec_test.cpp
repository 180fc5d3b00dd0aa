#include "model/base/sparse_vec.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "sim/kernel/dice.h"

namespace sparse_vec_test {

using model::SparseVec;

namespace {

using Numbers = SparseVec<std::int32_t, 4>;

std::vector<std::size_t> used(Numbers& numbers) {
  std::vector<std::size_t> places;
  numbers.for_each_used([&](std::size_t place, std::int32_t) { places.push_back(place); });
  return places;
}

}  // namespace

TEST_CASE("reading uses no place, and a write uses its stretch alone") {
  Numbers numbers;
  numbers.assign(10, 7);
  const Numbers& seen = numbers;
  CHECK(seen[9] == 7);
  CHECK(used(numbers).empty());
  CHECK(numbers.find(5) == nullptr);
  numbers[5] = 1;
  CHECK(used(numbers) == std::vector<std::size_t>{4, 5, 6, 7});
  CHECK(seen[4] == 7);
  REQUIRE(numbers.find(6) != nullptr);
  CHECK(numbers.next_used(0) == 4);
  CHECK(numbers.next_used(8) == 10);
}

TEST_CASE("the last stretch ends with the vector") {
  Numbers numbers;
  numbers.assign(10, 0);
  numbers[9] = 1;
  CHECK(used(numbers) == std::vector<std::size_t>{8, 9});
}

TEST_CASE("a long vector has shorter stretches") {
  Numbers numbers;
  numbers.assign(5'001, 7);
  for (const std::size_t at : {1U, 2U, 4'003U, 5'000U}) numbers[at] = static_cast<std::int32_t>(at);
  CHECK(used(numbers) == std::vector<std::size_t>{0, 1, 2, 3, 4'002, 4'003, 5'000});
  const Numbers& seen = numbers;
  for (const std::size_t at : {1U, 2U, 4'003U, 5'000U}) CHECK(seen[at] == static_cast<std::int32_t>(at));
  CHECK(seen[3] == 7);
}

TEST_CASE("it holds what a plain vector holds, copies are apart, and used places do not change the hash") {
  sim::Dice dice(1);
  for (int round = 0; round < 200; ++round) {
    const std::size_t size = 1 + dice.below(40);
    std::vector<std::int32_t> plain(size, 3);
    Numbers numbers;
    numbers.assign(size, 3);
    for (int change = 0; change < 20; ++change) {
      const std::size_t at = dice.below(size);
      plain[at] = numbers[at] = static_cast<std::int32_t>(dice.below(5));
    }
    const Numbers copy = numbers;
    CHECK(model::hash_of(copy) == model::hash_of(plain));
    numbers[0] += 1;
    for (std::size_t i = 0; i < size; ++i) CHECK(copy[i] == plain[i]);
  }
}

}  // namespace sparse_vec_test
