// A scenario that a test spells out.
#pragma once

#include <string>
#include <string_view>

#include <doctest/doctest.h>

#include "scenarios/loader.h"
#include "sim/run/run.h"

namespace sim::test {

inline Plan plan_of_text(std::string_view text) {
  const auto loaded = scenarios::load_scenario("test.json", text);
  INFO(std::string(text));
  REQUIRE(loaded.ok());
  return *loaded.value;
}

// The invariants that the version promises and the run has broken, each with what was found.
inline std::string broken_in(const Outcome& outcome) {
  std::string broken;
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    const InvariantResult& result = outcome.invariants[i];
    if (result.broken && result.promised)
      broken += std::string(model::invariants()[i].name) + ": " + result.breach.what + "\n";
  }
  return broken;
}

}  // namespace sim::test
