// Draws a fault that fits the state of a running cluster. For example, the fault hits the broker that leads now, or it
// lasts just long enough to shrink an ISR. The draw knows no defect and no invariant.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/kernel/dice.h"
#include "sim/kernel/world.h"
#include "sim/search/scout.h"
#include "sim/search/space.h"

namespace sim {

// What the faults of some runs concentrate on. A few kinds of faults on a few nodes meet each other far more often than
// faults that are drawn evenly (Groce and others, "Swarm Testing", 2012).
struct FaultFocus {
  std::vector<std::uint64_t> weights;  // by kind of fault
  model::PartitionId partition{};
  std::uint64_t controller_percent = 0;        // of the faults, hit ZooKeeper or a controller
  std::uint64_t alter_percent = 0;             // of the runs, change the settings of a topic
  model::NodeId wiped_voter = model::kNoNode;  // the only voter that may lose its disk
};
FaultFocus draw_focus(const Space& space, Dice& dice);

struct Situation {
  const Space& space;
  const FaultFocus& focus;
  const World& world;
  const Schedule& earlier;
  std::optional<Opening> cue;  // the fact that the fault reacts to
  Time at;                     // of the fault
};

// Returns any fault but a change of settings. The fault stays within what Kafka promises to survive.
Fault fitting_fault(const Situation& situation, Dice& dice);
// Returns a change of min.insync.replicas or unclean.leader.election.enable.
Fault fitting_alteration(const Situation& situation, Dice& dice);

// Returns a duration of at most `most`. Each order of magnitude from `least` on is about equally likely.
model::Duration draw_magnitude(Dice& dice, model::Duration least, model::Duration most);

}  // namespace sim
