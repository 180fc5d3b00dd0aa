#include "model/base/stable_sort.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace stable_sort_test {

TEST_CASE("every sequence of up to six keys is sorted as std::ranges::stable_sort sorts it") {
  using Item = std::pair<int, std::string>;
  for (int size = 0, sequences = 1; size <= 6; ++size, sequences *= 4) {
    for (int digits = 0; digits < sequences; ++digits) {
      std::vector<Item> items;
      items.reserve(static_cast<std::size_t>(size));
      for (int place = 0; place < size; ++place) items.emplace_back((digits >> (2 * place)) & 3, std::to_string(place));
      std::vector<Item> wanted = items;
      std::ranges::stable_sort(wanted, std::greater(), &Item::first);
      model::stable_sort(items, std::greater(), &Item::first);
      REQUIRE(items == wanted);
    }
  }
}

}  // namespace stable_sort_test
