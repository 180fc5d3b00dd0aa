// The runs of one side of a comparison.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "sim/run/tally.h"

namespace reports {

inline constexpr std::uint64_t kAtOtherMoment = UINT64_MAX;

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
  // Of the moments after the first seed's (sim::at_moment), which only test the differences.
  std::vector<sim::Harms> further_harms = {};
  std::map<std::string, std::uint64_t> broken =
      {};  // invariants, with the first seed that breaks each, or kAtOtherMoment
  std::uint64_t first_seed = 0;
  sim::Outcome first = {};  // of the first seed
};
// Not empty: a tally for each seed from `first_seed` on.
ComparedMode compared(const sim::Plan& plan, const std::vector<sim::Tally>& tallies, std::uint64_t first_seed);

// Runs the plan, which must outlive the result. `on_runs` is told how many further runs have ended.
ComparedMode run_compared(
    const sim::Plan& plan, std::uint64_t first_seed, std::uint64_t last_seed, int jobs = 1,
    const std::function<void(std::uint64_t)>& on_runs = [](std::uint64_t) {});

// Returns what the running replicas outside the ISR still have to copy at the end of the first seed's run.
std::int64_t bytes_behind(const ComparedMode& side);

// Brings the sides to this many moments each, or to fewer if their runs are large, but to as many as they have seeds.
// The figures of the sides do not change.
void try_further_moments(std::span<ComparedMode> sides, std::size_t moments, int jobs);
// Returns the harms by moment, or by seed if no further moment was tried.
std::vector<sim::Harms> harms_by_moment(const ComparedMode& side);

}  // namespace reports
