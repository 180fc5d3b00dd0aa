// Runs schedules without repeating what they have in common. Two runs of one seed are the same until their faults
// differ. So a run leaves a snapshot before each of its faults, and a later run starts from the last one that lies in
// its own past. Its outcome is that of run(), fingerprint included.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <optional>

#include "sim/kernel/world.h"
#include "sim/run/run.h"
#include "sim/search/scout.h"

namespace sim {

struct Future {
  Outcome outcome;
  Scout scout;
  std::uint64_t events_shared = 0;  // of Outcome::events, those that were not run again
  model::RowSet recovered = 0;      // the liveness invariants that held when the run ended early
};

// Faults that are chosen while a run goes on.
struct LiveFaults {
  Time from;  // The first call of `next` comes at this time.
  // Advances the world and returns a fault that begins after the world's time. nullopt means that no fault follows.
  std::function<std::optional<Fault>(World&, const Scout&)> next;
  // Sets the end of the running plan and the counts of its producers. Returns the `may_end` of Futures::run().
  std::function<std::optional<Time>(Plan&)> set_end;
};

class Futures {
 public:
  // `base` outlives it. Worlds and snapshots take about `bytes_most`: beyond that all are dropped.
  Futures(const Plan& base, const RunOptions& options, std::uint64_t bytes_most = 256'000'000);
  ~Futures();

  // `plan` is with_schedule() of the base. A plan with expectations runs from its boot. From `may_end` on, the run ends
  // as soon as the cluster has stayed recovered for a moment: its outcome is then that of a plan with that end.
  Future run(const Plan& plan, std::optional<Time> may_end = {});
  // Runs `plan` with more faults. The plan may expect only invariants, and must last longer than any run of it will.
  Future run(const Plan& plan, const LiveFaults& live);

 private:
  class Trunk;
  Trunk& trunk_for(const Plan& plan);

  const Plan& base_;
  RunOptions options_;
  std::uint64_t bytes_most_;
  std::list<Trunk> trunks_;  // they must not move
};

}  // namespace sim
