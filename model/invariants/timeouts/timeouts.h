// The invariant timeouts-kept. timeouts.cpp has the table of the timeouts by which one node gives up another.
//
// A decision must not come before its condition has lasted for the timeout, nor much later. The condition is derived
// from the messages that the decider receives and sends, and never from its timestamps or timers. The decider's state
// shows only its role, its peers and its decisions. The check looks at every step, so it runs only if
// ClusterConfig::checks_timeouts asks for it.
#pragma once

#include "model/invariants/timeouts/timeout_history.h"
#include "model/step.h"

namespace model {

struct View;

// One step of one node.
struct WatchedStep {
  NodeId node{};
  Instant now{};  // on the node's clock
  // At some time since its previous step, the node was paused, stalled or stopping, or its disk had a fault.
  bool is_impaired = false;
  const Input* input = nullptr;      // null: the node takes no step, and is only looked at
  const Effects* effects = nullptr;  // null before the step
};

// Call it before and after every step, and for every running node at the end. It sets TimeoutHistory::breach.
void watch_timeouts(TimeoutHistory& history, const View& view, const WatchedStep& step);

}  // namespace model
