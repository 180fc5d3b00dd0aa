// Chooses the faults of a run while the run goes on. Each fault reacts to the earlier ones: it waits for a step of the
// recovery, and then hits a node that has a role in that step (fitting_fault.h).
//
// An Aim needs one run for each fault that it aims. Here one run is enough for a whole chain of faults. The result is
// still an ordinary schedule, with fixed times and nodes.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/search/fitting_fault.h"
#include "sim/search/futures.h"

namespace sim {

struct ReactiveRun {
  Schedule schedule;
  Future future;  // of plan_in() with this schedule, up to early_end()
};

class ReactiveFaults {
 public:
  // `space` outlives it, and its goal is a broken invariant. The same arguments give the same runs. A run has between
  // one and `failures` faults.
  ReactiveFaults(const Space& space, std::uint64_t seed, std::int32_t failures);

  // `is_patient`: as for plan_in().
  ReactiveRun run(bool is_patient);

 private:
  bool chance(std::uint64_t percent) { return dice_.below(100) < percent; }
  std::optional<Opening> wait_for_cue(World& world, const Scout& scout, Time until);
  Situation next_situation(World& world, const Scout& scout, const Schedule& earlier);
  void count_features(const Scout& scout);

  const Space& space_;
  Dice dice_;
  std::uint64_t failures_, runs_ = 0;
  std::uint64_t seed_ = 1;  // of all runs, so that they share their boot
  Time from_;               // of the faults
  FaultFocus focus_;
  Futures futures_;
  std::vector<std::uint64_t> runs_with_ = std::vector<std::uint64_t>(kFeatures);
};

}  // namespace sim
