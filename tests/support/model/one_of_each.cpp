#include "tests/support/model/one_of_each.h"

#include <cstddef>
#include <utility>
#include <variant>

namespace tests {
namespace {

template <typename One, std::size_t... I>
std::vector<One> each_of(std::index_sequence<I...>) {
  std::vector<One> all;
  (all.emplace_back(std::variant_alternative_t<I, typename One::Alternatives>{}), ...);
  return all;
}

}  // namespace

std::vector<model::Fact> one_of_each_fact() {
  return each_of<model::Fact>(std::make_index_sequence<model::kFactKinds>{});
}

std::vector<model::Body> one_of_each_body() {
  return each_of<model::Body>(std::make_index_sequence<model::kBodyKinds>{});
}

}  // namespace tests
