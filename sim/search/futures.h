// Runs schedules without repeating what they have in common. Two runs of one seed are the same until their faults
// differ. So a run leaves a snapshot before each of its faults, and a later run starts from the last one that lies in
// its own past. Its outcome is that of run(), fingerprint included.
#pragma once

#include <cstdint>
#include <list>
#include <optional>

#include "sim/run/run.h"
#include "sim/search/scout.h"

namespace sim {

struct Future {
  Outcome outcome;
  Scout scout;
  std::uint64_t events_shared = 0;  // of Outcome::events, those that were not run again
};

class Futures {
 public:
  // `base` outlives it. Worlds and snapshots take about `bytes_most`: beyond that all are dropped.
  Futures(const Plan& base, const RunOptions& options, std::uint64_t bytes_most = 256'000'000);
  ~Futures();

  // `plan` is with_schedule() of the base. A plan with expectations runs from its boot. From `may_end` on, the run ends
  // as soon as the cluster has stayed recovered for a moment: its outcome is then that of a plan with that end.
  Future run(const Plan& plan, std::optional<Time> may_end = {});

 private:
  class Trunk;

  const Plan& base_;
  RunOptions options_;
  std::uint64_t bytes_most_;
  std::list<Trunk> trunks_;  // they must not move
};

}  // namespace sim
