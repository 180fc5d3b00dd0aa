// Repeats a hit of a small cluster (small_cluster.h) in the scenario for which that cluster stands.
#pragma once

#include <cstddef>
#include <optional>

#include "scenarios/write/shrink.h"
#include "scenarios/write/small_cluster.h"

namespace scenarios {

// Returns `large` with the faults that the hit needs, and how its own run reaches the goal. The two clusters draw
// different latencies and timers, so the faults get a few chances: simplified, as they were found, a little later, and
// with the hit's seed. nullopt: none of those runs reaches the goal. `fixed_faults` is as in shrink().
std::optional<Shrunk> confirmed_in(const Value& large, const SmallCluster& small, const sim::Plan& hit,
                                   const sim::Goal& goal, std::size_t fixed_faults);

}  // namespace scenarios
