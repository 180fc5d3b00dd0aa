// The impact of a run as a fixed list of numbers, so that runs can be compared. A larger number is always worse.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "sim/run/impact/impact.h"

namespace sim {

struct HarmMeasure {
  std::string_view key;  // in JSON; the key of a time ends in "_us"
  std::string_view label;
  bool is_time() const { return key.ends_with("_us"); }
};

// The first rows are those of EpisodeKind: the records of all such episodes, or the time that they cover.
inline constexpr auto kHarmMeasures = std::to_array<HarmMeasure>({
    {"metadata_lost_us", "time with lost metadata"},
    {"records_lost", "records lost"},
    {"records_skipped", "records skipped"},
    {"records_failed", "records given up"},
    {"records_duplicated", "records duplicated"},
    {"records_read_again", "records read again"},
    {"records_reordered", "records out of order"},
    {"writes_stopped_us", "time with stopped writes"},
    {"reads_stopped_us", "time with stopped reads"},
    {"lag_growing_us", "time with growing lag"},
    {"writes_slow_us", "time with slow writes"},
    {"reads_slow_us", "time with slow reads"},
    {"no_leader_us", "time without a leader"},
    {"below_min_isr_us", "time below min.insync.replicas"},
    {"no_controller_us", "time without a controller"},
    {"partitions_harmed", "partitions affected"},
    {"records_stuck", "records stuck at the end"},
    {"under_replicated_us", "time with reduced redundancy"},
    {"recovery_us", "time to recover"},
    {"records_read_then_lost", "records read and later lost"},
    // These are the values of the client that fared worst.
    {"longest_wait_us", "longest wait of a late record"},
    {"write_median_us", "write latency, median"},
    {"write_p99_us", "write latency, p99"},
    {"read_median_us", "end-to-end latency, median"},
    {"read_p99_us", "end-to-end latency, p99"},
});
using Harms = std::array<std::int64_t, kHarmMeasures.size()>;

Harms harms_of(const Impact& impact);

}  // namespace sim
