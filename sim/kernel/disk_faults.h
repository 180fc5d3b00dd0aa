// Disks that have failed or hang. The first write to a failed disk halts the process (LogManager.handleLogDirFailure,
// KafkaRaftClientDriver). A hung disk blocks the thread that writes, because no disk call of Kafka has a timeout.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/kernel/observer.h"

namespace sim {

struct Engine;

struct DiskFault {
  FaultKind kind{};
  std::size_t row = 0;
  std::uint32_t number = 0;  // AppliedFault::number
  std::int64_t until_us = 0;
};
struct DiskCondition {
  std::vector<DiskFault> faults;
  // Of the present process:
  std::int32_t blocked_requests = 0;
  bool has_blocked_fetcher = false;

  // The fault of that kind that lasts longest; null: there is none.
  const DiskFault* find(FaultKind kind) const;
};

void begin_disk_fault(Engine& engine, const AppliedFault& applied);
// `applied` is the fault's beginning. Returns the processes that it has halted, and that can start again now.
std::vector<model::NodeId> end_disk_fault(Engine& engine, const AppliedFault& applied);

// A packet or a timer is due at a process whose disk has a fault. These return true if the process does not take it
// now, because the process has halted or has to wait.
bool disk_stops_packet(Engine& engine, model::NodeId node, std::uint32_t packet);
bool disk_stops_timer(Engine& engine, model::NodeId node, std::uint32_t slot);

}  // namespace sim
