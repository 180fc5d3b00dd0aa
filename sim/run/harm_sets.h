// Sets of kHarmMeasures, as bits. They say which limits a thing that is not simulated could decide.
#pragma once

#include <cstdint>

#include "sim/kernel/harm_measures.h"

namespace sim::harm_sets {

constexpr std::uint64_t harms_of(Sufferer sufferer) {
  std::uint64_t harms = 0;
  for (std::size_t i = 0; i < kHarmMeasures.size(); ++i) {
    if (kHarmMeasures[i].sufferer == sufferer) harms |= 1ULL << i;
  }
  return harms;
}
inline constexpr std::uint64_t kSkips = 1ULL << harm_index("records_skipped");
inline constexpr std::uint64_t kPositions = kSkips | 1ULL << harm_index("records_read_again");
inline constexpr std::uint64_t kAllReads = harms_of(Sufferer::consumer) | 1ULL << harm_index("longest_wait_us") |
                                           1ULL << harm_index("partitions_harmed") | 1ULL << harm_index("recovery_us");
inline constexpr std::uint64_t kAllTraffic = kAllReads | harms_of(Sufferer::producer);
inline constexpr std::uint64_t kRetries = 1ULL << harm_index("records_duplicated") |
                                          1ULL << harm_index("records_reordered") |
                                          1ULL << harm_index("records_failed");
inline constexpr std::uint64_t kCatchUp = 1ULL << harm_index("under_replicated_us");
inline constexpr std::uint64_t kAllHarms = kAllTraffic | harms_of(Sufferer::cluster);
// What a slower or later answer can cause. The protocol still decides whether an acknowledged record survives.
inline constexpr std::uint64_t kDelays =
    kAllHarms & ~(1ULL << harm_index("records_lost") | 1ULL << harm_index("records_read_then_lost") |
                  1ULL << harm_index("metadata_lost_us"));

}  // namespace sim::harm_sets
