// Finds the moments of a range's races. A trial run shows the writes, and a run does not depend on its later faults, so
// each race is an ordinary run with exact times.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/run/experiment/write_watch.h"

namespace sim {

struct AimedRace {
  Moment moment;
  std::vector<WantedRace> missed{};  // no attempt has met these; the moment is then the first attempt
};

// Returns this seed, unless the seeds after it would not fit into a scenario file.
std::uint64_t first_race_seed(std::uint64_t seed);

// Returns both races for each window whose faults hit a producer or a replica while records are written. The faults
// move onto a write of this seed.
std::vector<AimedRace> races_of(const Plan& plan, std::uint64_t seed);

// Returns the moments that may meet the race, the most promising first. `trial` is a run of this plan. An attempt moves
// the window's faults onto a write, or shifts the writes onto a change that comes later, such as the handover of a
// clean stop or a fencing.
std::vector<Moment> attempts_at(const Plan& plan, Window window, const WatchedRun& trial, const WantedRace& wanted);

struct FurtherRaces {
  std::vector<AimedRace> races{};
  bool has_met_budget = false;
};

// Makes attempts at each race that is still wanted after the summary's runs, with the seeds from the plan's on. Returns
// the attempts that have shown a harm, and one for the limits that stay undecided. The search costs nothing if the
// settings permit no harm, and otherwise about `budget` events at most.
FurtherRaces further_races(const Plan& plan, const Summary& summary, std::uint64_t budget);

// Makes the limits of the missed races undecided, unless the run has broken them.
void doubt_missed_races(const Plan& plan, const std::vector<WantedRace>& races, Outcome& outcome);

}  // namespace sim
