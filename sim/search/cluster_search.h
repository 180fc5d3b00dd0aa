// The search of `find` without a scenario. It makes a few runs with reactive faults in each of many clusters.
#pragma once

#include <cstdint>
#include <functional>

#include "sim/search/search.h"

namespace sim {

// A defect often needs a rare combination of settings, so many clusters find more than many runs in one cluster.
inline constexpr std::uint64_t kClusterRuns = 25;
static_assert(kBlockRuns % kClusterRuns == 0);

enum class Defects : std::uint8_t { planted, left_out };
// Returns the cluster with this number, counted from 0. Several threads call it, and it must depend on its arguments
// alone.
using ClusterSeries = std::function<Plan(std::uint64_t number, Defects)>;

// The goal is a broken invariant. If defects are planted, a run is a hit only if it needs them.
void search(const ClusterSeries& cluster_of, const Goal& goal, const SearchOptions& options, const TakeBlock& take);

}  // namespace sim
