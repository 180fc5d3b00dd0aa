// The measures of a run's impact, which a plan's expectations can limit. sim/run/impact/harms.h computes their values.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace sim {

// Without such a client, nothing is measured.
enum class Sufferer : std::uint8_t { cluster, producer, consumer };

// How a harm counts in a run that has no limit on it (sim/run/unlimited_harms.h). No value is 0, so a row must name
// one.
enum class WithoutLimit : std::uint8_t { fails = 1, fails_unless_it_ends, passes };

struct HarmMeasure {
  std::string_view key;  // in JSON; the key of a time ends in "_us"
  WithoutLimit without_limit;
  std::string_view label;
  Sufferer sufferer = Sufferer::cluster;
  std::string_view clause{};  // of a kind of episode; {} stands for the amount
  bool is_time() const { return key.ends_with("_us"); }
  std::string_view name() const { return key.substr(0, key.size() - (is_time() ? 3 : 0)); }  // in expectations
};

// The first rows have the order of EpisodeKind, but do not depend on the kinds that episodes are given.
inline constexpr auto kHarmMeasures = [] {
  using enum WithoutLimit;
  return std::to_array<HarmMeasure>({
      {"metadata_lost_us", passes, "time with lost metadata", Sufferer::cluster, "committed metadata was lost for {}"},
      {"records_lost", fails, "records lost", Sufferer::producer, "{} records were lost"},
      {"records_skipped", fails, "records skipped", Sufferer::consumer, "{} records were skipped"},
      {"records_failed", fails, "records failed", Sufferer::producer, "{} records failed"},
      {"records_duplicated", passes, "records duplicated", Sufferer::producer, "{} records were duplicated"},
      {"records_read_again", passes, "records read again", Sufferer::consumer, "{} records were read again"},
      {"records_reordered", passes, "records out of order", Sufferer::producer, "{} records were written out of order"},
      {"writes_stopped_us", fails_unless_it_ends, "time with stopped writes", Sufferer::producer,
       "writes stopped for {}"},
      {"reads_stopped_us", fails_unless_it_ends, "time with stopped reads", Sufferer::consumer, "reads stopped for {}"},
      {"lag_growing_us", passes, "time with growing lag", Sufferer::consumer, "the lag grew for {}"},
      {"writes_slow_us", passes, "time with slow writes", Sufferer::producer, "writes were slow or stopped for {}"},
      {"reads_slow_us", passes, "time with slow reads", Sufferer::consumer, "reads were slow or stopped for {}"},
      {"no_leader_us", passes, "time without a leader", Sufferer::cluster, "a leader was unavailable for {}"},
      {"below_min_isr_us", passes, "time below min.insync.replicas", Sufferer::cluster,
       "an ISR was below its minimum for {}"},
      {"no_controller_us", passes, "time without a controller", Sufferer::cluster,
       "no controller was available for {}"},
      {"partitions_harmed", passes, "partitions affected"},
      {"records_stuck", passes, "records stuck at the end", Sufferer::producer},
      {"under_replicated_us", passes, "time with reduced redundancy"},
      {"recovery_us", passes, "time to recover"},
      {"records_read_then_lost", passes, "records read and later lost", Sufferer::consumer},
      // These are the values of the client that fared worst.
      {"longest_wait_us", passes, "longest wait of a late record", Sufferer::producer},
      {"write_median_us", passes, "write latency, median", Sufferer::producer},
      {"write_p99_us", passes, "write latency, p99", Sufferer::producer},
      {"read_median_us", passes, "end-to-end latency, median", Sufferer::consumer},
      {"read_p99_us", passes, "end-to-end latency, p99", Sufferer::consumer},
  });
}();
static_assert(!std::ranges::contains(kHarmMeasures, WithoutLimit{}, &HarmMeasure::without_limit));

consteval std::size_t harm_index(std::string_view key) {
  std::size_t i = 0;
  while (kHarmMeasures.at(i).key != key) ++i;
  return i;
}

}  // namespace sim
