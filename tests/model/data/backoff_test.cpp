// How long Kafka's clients wait, and what they remember of attempts to connect.
#include "model/data/backoff.h"

#include <doctest/doctest.h>

#include <vector>

namespace backoff_test {

using namespace model;

TEST_CASE("a back-off doubles with each failure up to its limit, a fifth more or less and never beyond") {
  const std::vector<std::int64_t> shortest = {8'000, 16'000, 24'000, 24'000},
                                  longest = {12'000, 24'000, 30'000, 30'000};
  for (std::int32_t failures = 0; failures < 4; ++failures) {
    const Backoff wait = backoff(seconds(10), seconds(30), failures);
    const auto i = static_cast<std::size_t>(failures);
    CHECK(wait.shortest == milliseconds(shortest[i]));
    CHECK(wait.longest == milliseconds(longest[i]));
  }
}

TEST_CASE("a back-off whose limit is no more than its base is the limit, without jitter") {
  for (const std::int64_t base : {50, 80}) {
    const Backoff wait = backoff(milliseconds(base), milliseconds(50), 3);
    CHECK(wait.shortest == milliseconds(50));
    CHECK(wait.longest == milliseconds(50));
  }
}

TEST_CASE("attempts to connect are counted by node until one succeeds") {
  const NodeId one{1}, two{2};
  FailedConnects failed;
  failed.add(one);
  failed.add(two);
  failed.add(two);
  CHECK(failed.to(one) == 1);
  CHECK(failed.to(two) == 2);
  for (int i = 0; i < 100; ++i) failed.add(one);
  CHECK(failed.to(one) == 8);
  failed.forget(two);
  failed.forget(NodeId{3});
  CHECK(failed.to(two) == 0);
}

}  // namespace backoff_test
