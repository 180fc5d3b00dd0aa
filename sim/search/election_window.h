// The part of a run in which the scenario's own faults cause elections.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "sim/kernel/plan.h"

namespace sim {

// The window stays open this long after the last node has learned the result, to cover the first requests that the new
// leader gets.
inline constexpr model::Duration kAfterElection = model::milliseconds(100);

struct ElectionWindow {
  Time from;                       // the scenario's first fault
  Time to;                         // kAfterElection after the last node has learned the result of the last election
  Time faults_end;                 // the last time at which a fault of the scenario begins or ends
  bool elects_controller = false;  // the ZooKeeper controller, or the leader of the quorum
  std::vector<model::PartitionId> partitions;  // that get another leader, ascending
  // From the end of the last fault until the deposed leader has learned the result, if that is after `to`.
  std::optional<std::pair<Time, Time>> comeback{};
};

// Runs the plan once. Returns nullopt if no election follows a fault of the plan.
std::optional<ElectionWindow> election_window(const Plan& plan);

}  // namespace sim
