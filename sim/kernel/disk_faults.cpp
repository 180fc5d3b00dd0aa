#include "sim/kernel/disk_faults.h"

#include <algorithm>

#include "sim/kernel/delays.h"
#include "sim/kernel/engine.h"

namespace sim {
namespace {

constexpr std::int32_t kRequestThreads = 8;  // the default of num.io.threads
constexpr model::Duration kBeyondAnyRun = model::seconds(1'000'000);

bool uses_disk(model::TimerKind kind) {
  using enum model::TimerKind;
  return kind == checkpoint_high_watermarks || kind == flush_logs || kind == log_recovery || kind == zk_start ||
         kind == quorum_start || kind == quorum_linger || kind == quorum_election || kind == shutdown_steps;
}

bool halt_if_failed(Engine& engine, model::NodeId node) {
  const DiskFault* fault = engine.process(node).disk.find(FaultKind::fail_disk);
  if (fault == nullptr) return false;
  engine.fault_effects[fault->row].acted = true;
  engine.halt(node, *fault);
  return true;
}

}  // namespace

const DiskFault* DiskCondition::find(FaultKind kind) const {
  const DiskFault* longest = nullptr;
  for (const DiskFault& fault : faults) {
    if (fault.kind == kind && (longest == nullptr || fault.until_us > longest->until_us)) longest = &fault;
  }
  return longest;
}

void begin_disk_fault(Engine& engine, const AppliedFault& applied) {
  const Fault& fault = engine.plan.faults[applied.row];
  for (const model::NodeId node : applied.who) {
    if (!engine.plan.config.is_broker(node) && !engine.plan.config.is_controller(node))
      continue;  // a rack has others too
    engine.process(node).has_disk_fault = true;
    engine.process(node).disk.faults.push_back(
        {fault.kind, applied.row, applied.number, engine.now_us + fault.lasts.value_or(kBeyondAnyRun).us});
  }
}

std::vector<model::NodeId> end_disk_fault(Engine& engine, const AppliedFault& applied) {
  std::vector<model::NodeId> halted;
  for (const model::NodeId node : applied.who) {
    Process& process = engine.process(node);
    std::erase_if(process.disk.faults, [&](const DiskFault& fault) { return fault.number == applied.number; });
    process.has_disk_fault = !process.disk.faults.empty();
    if (!process.has_disk_fault) process.disk = {};
    if (!process.running && process.causes.down == applied.number) halted.push_back(node);
  }
  return halted;
}

[[gnu::noinline, gnu::cold]] bool disk_stops_packet(Engine& engine, model::NodeId node, std::uint32_t packet) {
  using enum model::ChannelKind;
  const model::Body* body = engine.connections.next_message(packet);
  if (body == nullptr) return false;
  const model::ChannelKind channel = engine.connections.connection_of(packet).kind;
  const bool writes = is_written(*body) || std::holds_alternative<model::LeaderAndIsrRequest>(*body);
  if (writes && halt_if_failed(engine, node)) {
    engine.connections.drop(packet);
    return true;
  }
  DiskCondition& disk = engine.process(node).disk;
  const DiskFault* hang = disk.find(FaultKind::hang_disk);
  if (hang == nullptr || hang->until_us <= engine.now_us) return false;
  const bool needs_thread =
      !is_answer(*body) && (channel == client || channel == fetch || !engine.plan.config.is_kraft());
  if (!writes && channel != quorum && !(needs_thread && disk.blocked_requests >= kRequestThreads)) return false;
  disk.blocked_requests += needs_thread ? 1 : 0;
  disk.has_blocked_fetcher |= channel == fetch && !needs_thread;
  ++engine.fault_effects[hang->row].held;
  engine.connections.hold(packet);
  engine.connections.redeliver(packet, hang->until_us);
  return true;
}

[[gnu::noinline, gnu::cold]] bool disk_stops_timer(Engine& engine, model::NodeId node, std::uint32_t slot) {
  const model::TimerKind kind = engine.timers.key(slot).kind;
  if (uses_disk(kind) && halt_if_failed(engine, node)) return true;
  const DiskCondition& disk = engine.process(node).disk;
  const DiskFault* hang = disk.find(FaultKind::hang_disk);
  const bool is_blocked = uses_disk(kind) || is_of_raft_thread(kind) ||
                          (kind == model::TimerKind::fetcher_timeout && disk.has_blocked_fetcher);
  if (hang == nullptr || hang->until_us <= engine.now_us || !is_blocked) return false;
  ++engine.fault_effects[hang->row].held;
  engine.timers.postpone(slot, hang->until_us);
  return true;
}

}  // namespace sim
