// One scenario in several modes, or with and without a change of its settings, side by side: what its faults cost in
// each.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/run/tally.h"

namespace reports {

struct WorstSeed {
  std::int64_t value = 0;
  std::uint64_t seed = 0;  // the first that has it
};
struct ComparedMode {
  const sim::Plan* plan = nullptr;
  sim::Tally tally;  // the median of the seeds
  // Of the seed that fared worst: records lost, and by producer the time without an acknowledged write, in
  // microseconds.
  WorstSeed lost = {};
  std::vector<WorstSeed> silences = {};
  std::string changes = {};            // of two sides: " --set acks=1", what the command line changes in this one
  std::vector<sim::Harms> harms = {};  // by seed
  sim::Outcome first = {};             // of the first seed
};
// Not empty: a tally for each seed from `first_seed` on.
ComparedMode compared(const sim::Plan& plan, const std::vector<sim::Tally>& tallies, std::uint64_t first_seed);

struct LeftOutMode {
  std::string mode, why;  // "Kafka 4.0 does not run in ZooKeeper mode"
};
struct Comparison {
  std::string path;  // of the scenario, as given
  std::uint64_t first_seed = 0, last_seed = 0;
  std::vector<ComparedMode> modes;
  std::vector<LeftOutMode> left_out = {};
  bool is_of_sides = false;  // `modes` are the variants A, B, C, ... that the command line names
};

// Whether two values of a harm differ. Times must differ by both 10 % and 1 ms.
inline bool is_noticeable(bool is_time, std::int64_t a, std::int64_t b) {
  const std::int64_t more = std::max(a, b), apart = more - std::min(a, b);
  return is_time ? apart >= 1'000 && apart * 10 >= more : apart > 0;
}

// A column for each mode or side; times in seconds. Of two sides also in words what B changes.
std::string text_of_comparison(const Comparison& comparison);
// {"version": 1, "comparisons": [{"file", "seeds": [first, last], "modes": [{"mode", "without_controller": {"total_us",
// "longest_us"}, "partitions": [...], "producers": [...], "records_acknowledged", ...}], "left_out": [...]}]}. Of two
// sides each of "modes" has its "side" and "changes" as well.
std::string json_of_comparisons(const std::vector<Comparison>& comparisons);

}  // namespace reports
