// A stable sort whose algorithm is compiled once.
//
// Each call of std::stable_sort instantiates about 10 kB of code, which made a twentieth of the program. This sort
// costs an indirect call for each comparison, so the code that handles every event keeps the standard one.
#pragma once

#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

namespace model {

// Returns the indexes below `count` in a stable order. is_before(context, a, b) compares the items at two indexes.
std::vector<std::size_t> stable_order(std::size_t count, const void* context,
                                      bool (*is_before)(const void*, std::size_t, std::size_t));

// Gives the same result as std::ranges::stable_sort.
template <typename Items, typename Less = std::less<>, typename Projection = std::identity>
void stable_sort(Items& items, Less less = {}, Projection projection = {}) {
  if (items.size() < 2) return;
  const auto is_before = [&](std::size_t a, std::size_t b) -> bool {
    return less(std::invoke(projection, items[a]), std::invoke(projection, items[b]));
  };
  std::vector<std::size_t> order =
      stable_order(items.size(), &is_before, [](const void* compare, std::size_t a, std::size_t b) {
        return (*static_cast<decltype(&is_before)>(compare))(a, b);
      });
  // Moves the items along each cycle of the permutation. An index that names itself is done.
  for (std::size_t first = 0; first < order.size(); ++first) {
    if (order[first] == first) continue;
    auto displaced = std::move(items[first]);
    std::size_t at = first;
    for (; order[at] != first; at = std::exchange(order[at], at)) items[at] = std::move(items[order[at]]);
    items[at] = std::move(displaced);
    order[at] = at;
  }
}

}  // namespace model
