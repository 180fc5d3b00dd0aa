// Carries out the runs of an experiment on its threads, and adds them to their summaries in the order of their calls.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/run/experiment/aimed_races.h"
#include "sim/run/experiment/experiment.h"

namespace sim {

struct PlannedRun {
  Variant variant;
  std::uint64_t nth = 0;  // moment, unless this is a race
  std::optional<AimedRace> race{};
};

// Returns false if Experiment::on_run has stopped the experiment.
bool run_all(const Experiment& experiment, const std::vector<PlannedRun>& runs);

}  // namespace sim
