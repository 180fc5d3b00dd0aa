#include "sim/kernel/holds.h"

#include <algorithm>

namespace sim {
namespace {

bool is_pause(const Hold& hold) { return hold.kind == FaultKind::pause; }

bool may_resume(Process& process) {
  const auto next = std::ranges::find_if(process.holds, is_pause);
  if (next == process.holds.end()) return true;
  process.paused_by = static_cast<std::int32_t>(next->row);
  process.causes.paused = next->number;
  return false;
}

// The machine gets no process yet.
void restore_power(Engine& engine, model::NodeId node) {
  if (engine.connections.has_power(node)) return;
  Process& process = engine.process(node);
  if (const auto next = std::ranges::find(process.holds, FaultKind::power_loss, &Hold::kind);
      next != process.holds.end()) {
    process.causes.no_power = next->number;
    return;
  }
  engine.connections.start(engine.now_us, node);
  engine.connections.stop_listening(node);
}

}  // namespace

bool add_hold(Engine& engine, std::size_t row, model::NodeId node, bool has_hit) {
  const Fault& fault = engine.plan.faults[row];
  Process& process = engine.process(node);
  if (fault.kind == FaultKind::start || fault.kind == FaultKind::resume) return false;
  if (fault.kind == FaultKind::pause && !process.paused) return false;
  // Replacing the disk of a node that is down does not postpone the node's return.
  if (fault.kind == FaultKind::wipe && !fault.lasts && (!has_hit || !process.holds.empty())) return false;
  process.holds.push_back({fault.kind, row, engine.current_fault});
  return true;
}

void drop_pauses(Process& process) { std::erase_if(process.holds, is_pause); }

bool may_start(Engine& engine, model::NodeId node) {
  Process& process = engine.process(node);
  const auto next = std::ranges::find_if_not(process.holds, is_pause);
  if (next == process.holds.end()) return true;
  process.awaits_release = true;
  process.causes.down = next->number;
  engine.fault_effects[next->row].acted = true;
  return false;
}

std::vector<model::NodeId> release_holds(Engine& engine, const Control& undoing) {
  const FaultKind kind = engine.plan.faults[undoing.row].kind;
  engine.origins.now = Cause::fault(undoing.applied.number);
  std::vector<model::NodeId> released;
  for (const bool was_hit : {true, false}) {
    for (const model::NodeId node : was_hit ? undoing.applied.who : undoing.held) {
      Process& process = engine.process(node);
      std::erase_if(process.holds, [&](const Hold& hold) { return hold.number == undoing.applied.number; });
      const bool returns = kind == FaultKind::pause ? (was_hit || process.paused) && may_resume(process)
                                                    : (was_hit || process.awaits_release) && may_start(engine, node);
      if (returns) {
        released.push_back(node);
      } else if (kind == FaultKind::power_loss) {
        restore_power(engine, node);
      }
    }
  }
  return released;
}

}  // namespace sim
