// Trial runs that find the writes at which a race can aim.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/kernel/fault_moment.h"
#include "sim/run/experiment/wanted_races.h"

namespace sim {

// The part of a write's path that a window's faults hit.
enum class Struck : std::uint8_t { nothing, follower, producer, leaders_link, leader };

// A write within a window, before the window's faults.
struct WatchedWrite {
  model::NodeId producer{};
  model::PartitionId partition{};
  model::Offset end = 0;
  Struck struck{};
  model::NodeId successor = model::kNoNode;  // the replica that would be elected
  Time appended{};
  std::optional<Time> copied{}, answered{};
  bool is_queued = false;  // the successor still lacked an earlier write, so it had no fetch waiting

  model::Duration copy_time() const { return copied.value_or(appended) - appended; }
};

// A producer's last append before a fault or a change of the leader, or a consumer's last read before a fault.
struct NearMiss {
  model::NodeId client{};
  model::PartitionId partition{};
  Time at;                      // of the fault or change
  model::Duration early{};      // by how much the record came too early
  model::Duration copy_time{};  // until the slowest follower had it
};

struct WatchedRun {
  std::vector<WatchedWrite> writes;
  std::vector<Change> changes;  // from the first fault on
  std::vector<NearMiss> near_misses;
  std::uint64_t events = 0;
};
// Runs the plan until `end`. `window` is one of the plan's.
WatchedRun watch_writes(const Plan& plan, Window window, Time end);

}  // namespace sim
