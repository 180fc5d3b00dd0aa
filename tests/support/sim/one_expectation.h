// A short run with one expectation, for tests of how it is judged and refuted.
#pragma once

#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <utility>

#include "scenarios/loader.h"

namespace sim::test {

// b1 leads t-0; p1 has its twenty records acknowledged by 4 s; b2 is down from 5 s to 8 s, when its id is still
// registered.
inline Plan plan_with(std::string_view expectation) {
  auto result = scenarios::load_scenario("test.json", R"({
    "cluster": {"brokers": 2, "topics": {"t": {"partitions": [[1, 2]]}}},
    "clients": [{"producer": "p1", "rate": "10/s", "start": "1s", "count": 20}],
    "faults": [{"at": "5s", "crash": "b2", "for": "3s"}],
    "until": "30s",
    "expect": [)" + std::string(expectation) + "]}");
  REQUIRE_MESSAGE(result.ok(), scenarios::text_of(result.errors.front()));
  REQUIRE(result.value->expectations.size() == 1);
  return std::move(*result.value);
}

}  // namespace sim::test
