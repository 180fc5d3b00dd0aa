// The runs of the sides of a comparison.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "sim/run/experiment/experiment.h"

namespace reports {

struct ComparedMode {
  const sim::Plan* plan = nullptr;
  std::string changes{};       // of two sides: " --set acks=1", what the command line changes in this one
  sim::Summary shown{};        // the runs that the user has asked for, with their tallies
  sim::Summary paired{};       // the moments that decide the conclusion; exact times have moved
  sim::Outcome first{};        // of the first seed
  std::string race_command{};  // a whole line, if the worst run is a race
};

// Runs the plans, which have the same seed, as sim::run_range() does. To test their differences, it then brings them to
// 8 moments, and to 20 if those 8 disagree.
void run_sides(sim::Experiment experiment, std::span<ComparedMode> sides, std::optional<std::uint64_t> seeds,
               bool tests_differences);

sim::Tally median_tally(const ComparedMode& side);
// Returns the broken invariants, each with "" or with the first run that breaks it: " (seed 3)".
std::map<std::string, std::string> broken_in(const ComparedMode& side);
// The same for the invariants that did not hold, but that the side's release does not guarantee.
std::map<std::string, std::string> missing_guarantees_in(const ComparedMode& side);
// Returns what the running replicas outside the ISR still have to copy at the end of the first seed's run.
std::int64_t bytes_behind(const ComparedMode& side);

}  // namespace reports
