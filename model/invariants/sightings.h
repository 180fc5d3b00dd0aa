// What the planted defects break. sightings.inc lists it: for each defect the invariants that it breaks, and one random
// run that shows each. tests/model/invariants/trust_test.cpp writes and checks the list.
//
// The list comes from 500 random runs of each defect. So an invariant that a defect breaks in fewer than one run in a
// hundred may be missing. A defect that is listed without an invariant broke none in 500 runs or more.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace model {

// A random run in which a planted defect breaks an invariant.
struct Sighting {
  std::string_view defect;
  std::string_view invariant = {};  // empty: the defect broke no invariant in any run
  std::string_view scenario = {};   // "neutral": tests/random/neutral.json
  std::uint64_t seed = 0;
};

// Sorted by the names of the defects, then of the invariants. Every planted defect is in it.
std::span<const Sighting> sightings();
// Whether a run has shown that the defect breaks the invariant.
bool is_seen_to_break(std::string_view defect, std::string_view invariant);

}  // namespace model
