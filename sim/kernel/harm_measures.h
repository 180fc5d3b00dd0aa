// The measures of a run's impact, which a plan's expectations can limit. sim/run/impact/harms.h computes their values.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace sim {

// Without such a client, nothing is measured.
enum class Sufferer : std::uint8_t { cluster, producer, consumer };

struct HarmMeasure {
  std::string_view key;  // in JSON; the key of a time ends in "_us"
  std::string_view label;
  Sufferer sufferer = Sufferer::cluster;
  std::string_view clause{};  // of a kind of episode; {} stands for the amount
  bool is_time() const { return key.ends_with("_us"); }
  std::string_view name() const { return key.substr(0, key.size() - (is_time() ? 3 : 0)); }  // in expectations
};

// The first rows have the order of EpisodeKind, but do not depend on the kinds that episodes are given.
inline constexpr auto kHarmMeasures = std::to_array<HarmMeasure>({
    {"metadata_lost_us", "time with lost metadata", Sufferer::cluster, "committed metadata was lost for {}"},
    {"records_lost", "records lost", Sufferer::producer, "{} records were lost"},
    {"records_skipped", "records skipped", Sufferer::consumer, "{} records were skipped"},
    {"records_failed", "records given up", Sufferer::producer, "{} records were given up"},
    {"records_duplicated", "records duplicated", Sufferer::producer, "{} records were duplicated"},
    {"records_read_again", "records read again", Sufferer::consumer, "{} records were read again"},
    {"records_reordered", "records out of order", Sufferer::producer, "{} records were written out of order"},
    {"writes_stopped_us", "time with stopped writes", Sufferer::producer, "writes stopped for {}"},
    {"reads_stopped_us", "time with stopped reads", Sufferer::consumer, "reads stopped for {}"},
    {"lag_growing_us", "time with growing lag", Sufferer::consumer, "the lag grew for {}"},
    {"writes_slow_us", "time with slow writes", Sufferer::producer, "writes were slow or stopped for {}"},
    {"reads_slow_us", "time with slow reads", Sufferer::consumer, "reads were slow or stopped for {}"},
    {"no_leader_us", "time without a leader", Sufferer::cluster, "a leader was unavailable for {}"},
    {"below_min_isr_us", "time below min.insync.replicas", Sufferer::cluster, "an ISR was below its minimum for {}"},
    {"no_controller_us", "time without a controller", Sufferer::cluster, "no controller was available for {}"},
    {"partitions_harmed", "partitions affected"},
    {"records_stuck", "records stuck at the end", Sufferer::producer},
    {"under_replicated_us", "time with reduced redundancy"},
    {"recovery_us", "time to recover"},
    {"records_read_then_lost", "records read and later lost", Sufferer::consumer},
    // These are the values of the client that fared worst.
    {"longest_wait_us", "longest wait of a late record", Sufferer::producer},
    {"write_median_us", "write latency, median", Sufferer::producer},
    {"write_p99_us", "write latency, p99", Sufferer::producer},
    {"read_median_us", "end-to-end latency, median", Sufferer::consumer},
    {"read_p99_us", "end-to-end latency, p99", Sufferer::consumer},
});

consteval std::size_t harm_index(std::string_view key) {
  std::size_t i = 0;
  while (kHarmMeasures.at(i).key != key) ++i;
  return i;
}

}  // namespace sim
