// Faults that overlap on one node. The node stays down or paused until the last fault that holds it has ended, and a
// fault without "for" never ends. An explicit start or resume ends every hold. A pause holds a process and not its
// machine, so it ends with that process.
#pragma once

#include "sim/kernel/engine.h"

namespace sim {

// The current fault has been applied to the node. `has_hit`: it has ended, stopped or paused the process itself.
// Returns whether the fault holds the node.
bool add_hold(Engine& engine, std::size_t row, model::NodeId node, bool has_hit);
void drop_pauses(Process& process);

// A process is due to start. Returns false, and leaves the start to the last hold, if a fault keeps the node down.
bool may_start(Engine& engine, model::NodeId node);

// A fault ends. Returns the nodes that are to start or resume now.
std::vector<model::NodeId> release_holds(Engine& engine, const Control& undoing);

}  // namespace sim
