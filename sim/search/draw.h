// Faults drawn at random, in addition to those of the scenario. The same plan and seed draw the same faults. The dice
// of the run itself are not used.
#pragma once

#include <cstdint>

#include "sim/kernel/plan.h"

namespace sim {

struct DrawLimits {
  std::int32_t faults_min = 1, faults_max = 6;
  model::Duration settled = model::seconds(3);  // no fault before this time of the run
  // The last part of the run has no faults, so that liveness can be judged. Only a fault that waits for a fact may
  // still come in it.
  model::Duration quiet = model::seconds(45);
  model::Duration longest = model::seconds(15);  // that one fault lasts
  bool disks = true;                             // whether disks may fail too: power losses
};

// The plan with its own faults and drawn ones. Expectations are dropped: they are about the plan's own
// story. Time is added if the limits leave less than ten seconds for faults.
Plan with_drawn_faults(const Plan& plan, std::uint64_t seed, const DrawLimits& limits);

// One more fault for this plan, at `at`. It may be one that a scenario refuses, such as the slow disk of a consumer.
Fault drawn_fault(const Plan& plan, std::uint64_t seed, Time at, model::Duration longest);

Target node_target(const Plan& plan, model::NodeId node);

}  // namespace sim
