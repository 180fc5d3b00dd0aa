#include "sim/kernel/faults.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sim/kernel/engine.h"
#include "sim/kernel/holds.h"
#include "sim/kernel/operator_acts.h"
#include "sim/kernel/roles.h"
#include "sim/kernel/triggers.h"

namespace sim {
namespace {

using Nodes = std::vector<model::NodeId>;

void schedule_planned(Engine& engine, Time at, Control::What what, std::size_t row) {
  engine.controls.push_back({what, row, {}});
  engine.queue.push_planned(at.us, static_cast<std::uint32_t>(engine.controls.size() - 1));
}

void schedule(Engine& engine, std::int64_t at_us, Control control) {
  if (engine.wants_causes && control.applied.number == 0) control.applied.cause = engine.origins.now;
  engine.controls.push_back(std::move(control));
  engine.queue.push(at_us, Wake::control, static_cast<std::uint32_t>(engine.controls.size() - 1));
}

// --- part of the fingerprint, and told ---------------------------------------------------------------

void fold(Engine& engine, const AppliedFault& applied) {
  engine.hasher.add(static_cast<std::uint64_t>(applied.at.us));
  engine.hasher.add((static_cast<std::uint64_t>(applied.row) << 1) | (applied.undo ? 1U : 0U));
  for (const Nodes* nodes : {&applied.who, &applied.from, &applied.to}) {
    engine.hasher.add(nodes->size());
    for (const model::NodeId node : *nodes) engine.hasher.add(static_cast<std::uint64_t>(node));
  }
}

// What follows has begun with it.
void announce(Engine& engine, AppliedFault& announced) {
  fold(engine, announced);
  if (engine.application && announced.at >= Time{0}) engine.application->on_fault(announced.at);
  announced.number = engine.current_fault = ++engine.faults_told;
  engine.origins.now = Cause::fault(announced.number);
  if (engine.observer == nullptr) return;
  AppliedFault applied = announced;
  const Nodes& subject = applied.who.empty() ? applied.from : applied.who;
  applied.note = note_roles(subject, engine.view());
  engine.observer->on_fault(applied);
}

// --- kinds -------------------------------------------------------------------------------------------

Pins pins_of(const Fault& fault) { return {fault.pin_connect, fault.pin_register, fault.pin_isr_check}; }

// SIGTERM. A broker or controller shuts down step by step; the other processes end at once.
bool stop(Engine& engine, model::NodeId node, std::int32_t row) {
  const model::ClusterConfig& config = engine.plan.config;
  Process& there = engine.process(node);
  if (!there.running) return false;
  if (there.causes.stopping == 0) there.causes.stopping = engine.current_fault;
  const bool is_member = config.is_consumer(node) && config.consumer(node).subscribes;
  if (!config.is_broker(node) && !config.is_controller(node) && !is_member)
    return engine.end_process(node, row, ProcessEnd::exit);
  there.stopped_by = row;
  publish_machines(engine);
  return engine.act(node, model::Stop{});
}

// The process first, if there is one: no disk goes from under a running process.
bool wipe(Engine& engine, model::NodeId node, std::int32_t row) {
  Process& there = engine.process(node);
  const bool has_halted = std::ranges::count(there.disk.faults, there.causes.down, &DiskFault::number) > 0;
  const bool ended = engine.end_process(node, row, ProcessEnd::kill) || has_halted;
  if (has_halted) there.causes.down = engine.current_fault;
  there.disk = {};
  there.has_disk_fault = false;
  engine.process(node).causes.empty_disk = engine.current_fault;
  publish_machines(engine);
  engine.fault_effects[static_cast<std::size_t>(row)].wiped += engine.wipe(node);
  return ended;
}

// A machine keeps the page cache of a process that has ended, so a power loss hurts it too. Returns whether a process
// ended.
bool lose_power(Engine& engine, model::NodeId node, std::int32_t row) {
  if (engine.process(node).running) return engine.end_process(node, row, ProcessEnd::power_loss);
  if (!engine.connections.has_power(node)) return false;
  engine.connections.lose_power(engine.now_us, node, row);
  engine.process(node).causes.no_power = engine.current_fault;
  publish_machines(engine);
  engine.fault_effects[static_cast<std::size_t>(row)].wiped += engine.cut_to_flushed(node);
  judge_states(engine);
  return false;
}

// Whether a process changed.
bool hit(Engine& engine, const Fault& fault, model::NodeId node, std::int32_t row) {
  switch (fault.kind) {
    case FaultKind::crash:
      return engine.end_process(node, row, ProcessEnd::kill);
    case FaultKind::power_loss:
      return lose_power(engine, node, row);
    case FaultKind::wipe:
      return wipe(engine, node, row);
    case FaultKind::stop:
      return stop(engine, node, row);
    case FaultKind::start:
      return engine.start_process(node, pins_of(fault));
    case FaultKind::pause:
      return engine.pause(node, row);
    case FaultKind::resume:
      return engine.resume(node);
    case FaultKind::cut:
    case FaultKind::heal:
    case FaultKind::delay:
    case FaultKind::lose:
    case FaultKind::reset:
    case FaultKind::slow_disk:
    case FaultKind::clock_rate:
    case FaultKind::expire_session:
    case FaultKind::elect:
    case FaultKind::move_controller:
    case FaultKind::create_topic:
    case FaultKind::alter_config:
    case FaultKind::reassign:
    case FaultKind::add_voter:
    case FaultKind::remove_voter:
    case FaultKind::throttle:
    case FaultKind::fail_disk:
    case FaultKind::hang_disk:
    case FaultKind::stall:
    case FaultKind::external:
      return false;  // not about single processes
  }
  return false;
}

// Each direction that the fault is about.
template <typename Visit>
void for_each_way(const Fault& fault, const AppliedFault& sides, Visit visit) {
  for (const model::NodeId a : sides.from) {
    for (const model::NodeId b : sides.to) {
      visit(a, b);
      if (!fault.one_way) visit(b, a);
    }
  }
}

bool heal(Engine& engine, const Fault& fault, const AppliedFault& sides) {
  if (fault.from.empty() && fault.to.empty()) return engine.connections.heal_all(engine.now_us);
  bool any = false;
  for_each_way(fault, sides, [&](model::NodeId a, model::NodeId b) {
    any |= engine.connections.heal_direction(engine.now_us, a, b);
  });
  return any;
}

void reset(Engine& engine, std::size_t row, const AppliedFault& sides) {
  for (const model::NodeId a : sides.from) {
    for (const model::NodeId b : sides.to) {
      const std::int64_t before = engine.fault_effects[row].reset;
      engine.connections.reset(engine.now_us, row, a, b);
      if (engine.fault_effects[row].reset > before) publish_moment(engine, Impairment::Kind::reset, a, b);
    }
  }
}

// Whether any of them had a session.
bool expire_sessions(Engine& engine, const Nodes& owners) {
  bool any = false;
  for (const model::NodeId owner : owners) {
    if (!has_session(engine.view(), owner)) continue;
    publish_moment(engine, Impairment::Kind::session_expired, owner);
    any |= engine.act(model::kZooKeeper, model::ExpireSession{owner});
  }
  return any;
}

// Returns the nodes whose processes have changed. `held` gets the other nodes that the fault holds.
Nodes hit_each(Engine& engine, std::size_t row, const Nodes& who, Nodes& held) {
  const Fault& fault = engine.plan.faults[row];
  Nodes changed;
  for (const model::NodeId node : who) {
    const bool has_hit = hit(engine, fault, node, static_cast<std::int32_t>(row));
    if (has_hit) changed.push_back(node);
    if (add_hold(engine, row, node, has_hit) && !has_hit) held.push_back(node);
  }
  // Of a pause, what it holds back shows whether it did anything.
  if (!changed.empty() && fault.kind != FaultKind::pause) engine.fault_effects[row].acted = true;
  return changed;
}

void begin_stall(Engine& engine, const AppliedFault& applied) {
  for (const model::NodeId node : applied.who) {
    Process& there = engine.process(node);
    if (!there.running) continue;
    there.stalls.push_back(applied.number);
    engine.fault_effects[applied.row].acted = true;
    if (there.stalls.size() == 1) engine.act(node, model::Stall{true});
  }
}

void end_stall(Engine& engine, const AppliedFault& applied) {
  for (const model::NodeId node : applied.who) {
    std::vector<std::uint32_t>& stalls = engine.process(node).stalls;
    const std::size_t ended = std::erase(stalls, applied.number);
    if (ended > 0 && stalls.empty()) engine.act(node, model::Stall{false});
  }
}

// Of a fault with one side, the other one.
Nodes everybody_but(const Nodes& side, const model::ClusterConfig& config) {
  Nodes others;
  for (std::size_t i = config.is_kraft() ? 1 : 0; !side.empty() && i < config.machine_count(); ++i) {
    const auto node = model::node_id(i);
    if (std::find(side.begin(), side.end(), node) == side.end()) others.push_back(node);
  }
  return others;
}

AppliedFault resolved(const Engine& engine, std::size_t row) {
  const Fault& fault = engine.plan.faults[row];
  const model::ClusterConfig& config = engine.plan.config;
  AppliedFault applied{engine.now(), row, false, {}, {}, {}, {}};
  applied.who = resolve(fault.who, engine.view());
  applied.from = resolve_side(fault.from, engine.view());
  applied.to = resolve_side(fault.to, engine.view());
  if (fault.to.empty()) applied.to = everybody_but(applied.from, config);
  if (fault.kind == FaultKind::elect || fault.kind == FaultKind::move_controller || fault.kind == FaultKind::reassign) {
    const model::NodeId holder = controller_of(engine.view());
    applied.who.clear();
    if (holder != model::kNoNode) applied.who.push_back(holder);
  }
  return applied;
}

// Of an operator's act or of ZooKeeper: whether it reached somebody.
bool act(Engine& engine, const Fault& fault, const AppliedFault& applied) {
  if (traits_of(fault.kind).is_asked) return ask_cluster(engine, fault, applied);
  if (fault.kind == FaultKind::throttle) {
    set_throttles(engine, fault);
    return engine.throttles.has_value();
  }
  if (fault.kind == FaultKind::expire_session) return expire_sessions(engine, applied.who);
  if (fault.kind == FaultKind::heal) return heal(engine, fault, applied);
  if (fault.kind != FaultKind::move_controller || applied.who.empty()) return false;
  // An operator deletes it in ZooKeeper. Without a controller the node does not exist.
  return engine.act(model::kZooKeeper, model::MoveController{});
}

// What lasts, or hits processes.
void disturb(Engine& engine, std::size_t row, AppliedFault& applied, Nodes& held) {
  const Fault& fault = engine.plan.faults[row];
  switch (fault.kind) {
    case FaultKind::crash:
    case FaultKind::power_loss:
    case FaultKind::stop:
    case FaultKind::start:
    case FaultKind::pause:
    case FaultKind::resume:
    case FaultKind::wipe:
      applied.who = hit_each(engine, row, applied.who, held);
      return;
    case FaultKind::cut:
      return for_each_way(fault, applied,
                          [&](model::NodeId a, model::NodeId b) { engine.connections.cut(applied.number, row, a, b); });
    case FaultKind::delay:
    case FaultKind::lose:
      return for_each_way(fault, applied, [&](model::NodeId a, model::NodeId b) {
        engine.connections.disturbances().add_way(applied.number, row, fault, a, b);
      });
    case FaultKind::reset:
      return reset(engine, row, applied);
    case FaultKind::fail_disk:
    case FaultKind::hang_disk:
      return begin_disk_fault(engine, applied);
    case FaultKind::stall:
      return begin_stall(engine, applied);
    case FaultKind::slow_disk:
      for (const model::NodeId node : applied.who) {
        engine.connections.disturbances().add_disk(applied.number, row, fault, node);
      }
      return;
    case FaultKind::clock_rate:
      for (const model::NodeId node : applied.who) {
        engine.set_clock_rate(node, fault.per_mille, static_cast<std::int32_t>(row));
      }
      return;
    case FaultKind::heal:
    case FaultKind::expire_session:
    case FaultKind::elect:
    case FaultKind::move_controller:
    case FaultKind::create_topic:
    case FaultKind::alter_config:
    case FaultKind::reassign:
    case FaultKind::add_voter:
    case FaultKind::remove_voter:
    case FaultKind::throttle:
    case FaultKind::external:
      return;  // acts
  }
}

// The admin client asks again while nobody is in office, until default.api.timeout.ms is over.
constexpr std::int64_t kAskAgain = 100'000, kGiveUp = 60'000'000;

void attempt(Engine& engine, std::size_t row, const AppliedFault& applied) {
  const Fault& fault = engine.plan.faults[row];
  const bool acted = act(engine, fault, applied);
  engine.fault_effects[row].acted |= acted;
  if (acted || !engine.committed || !traits_of(fault.kind).is_asked) return;
  if (engine.now_us + kAskAgain > applied.at.us + kGiveUp) return;
  schedule(engine, engine.now_us + kAskAgain, {Control::What::retry, row, applied});
}

// A process that is still shutting down is started when it has exited, as a service manager would do. Takes such
// processes out of `who`, and returns whether that has left nobody.
bool defer_starts(Engine& engine, Control control, Nodes& who) {
  const std::size_t deferred = std::erase_if(who, [&](model::NodeId node) {
    Process& there = engine.process(node);
    if (!there.running || there.stopped_by == Connections::kNoRow) return false;
    control.applied.who = {node};
    control.held.clear();
    there.restart = static_cast<std::uint32_t>(engine.controls.size());
    engine.controls.push_back(control);
    return true;
  });
  return deferred > 0 && who.empty();
}

void apply(Engine& engine, const Control& control) {
  const std::size_t row = control.row;
  const Fault& fault = engine.plan.faults[row];
  AppliedFault applied = resolved(engine, row);
  applied.cause = control.applied.cause;
  if (!control.applied.who.empty()) applied.who = control.applied.who;
  if (fault.kind == FaultKind::start && defer_starts(engine, control, applied.who)) return;
  announce(engine, applied);
  Nodes held;
  disturb(engine, row, applied, held);
  attempt(engine, row, applied);
  if (fault.lasts && !(applied.who.empty() && applied.from.empty() && held.empty())) {
    schedule(engine, engine.now_us + fault.lasts->us, {Control::What::undo, row, std::move(applied), std::move(held)});
  }
}

void undo(Engine& engine, const Control& control) {
  const Fault& fault = engine.plan.faults[control.row];
  const bool holds_nodes = traits_of(fault.kind).ends_process || fault.kind == FaultKind::pause;
  Nodes who = holds_nodes ? release_holds(engine, control) : control.applied.who;
  if (holds_nodes && who.empty()) return;
  if (fault.kind == FaultKind::stop && defer_starts(engine, control, who)) return;
  AppliedFault ending{engine.now(), control.row, true, who, control.applied.from, control.applied.to, {}};
  ending.cause = Cause::fault(control.applied.number);
  announce(engine, ending);
  switch (fault.kind) {
    case FaultKind::pause:
      for (const model::NodeId node : who) engine.resume(node);
      return;
    case FaultKind::stall:
      return end_stall(engine, control.applied);
    case FaultKind::crash:
    case FaultKind::power_loss:
    case FaultKind::wipe:
    case FaultKind::stop:
      for (const model::NodeId node : who) engine.start_process(node, pins_of(fault));
      return;
    case FaultKind::fail_disk:
    case FaultKind::hang_disk:
      for (const model::NodeId node : end_disk_fault(engine, control.applied)) {
        if (may_start(engine, node)) engine.start_process(node, pins_of(fault));
      }
      return;
    case FaultKind::cut:
    case FaultKind::delay:
    case FaultKind::lose:
    case FaultKind::slow_disk:
      engine.connections.heal_application(engine.now_us, control.applied.number);
      return;
    case FaultKind::clock_rate:
      for (const model::NodeId node : who) {
        // A later fault may have set another rate since.
        if (engine.process(node).causes.skewed_clock != control.applied.number) continue;
        engine.set_clock_rate(node, LocalClock::kAsUsual, Connections::kNoRow);
      }
      return;
    case FaultKind::start:
    case FaultKind::resume:
    case FaultKind::heal:
    case FaultKind::reset:
    case FaultKind::expire_session:
    case FaultKind::elect:
    case FaultKind::move_controller:
    case FaultKind::create_topic:
    case FaultKind::alter_config:
    case FaultKind::reassign:
    case FaultKind::add_voter:
    case FaultKind::remove_voter:
    case FaultKind::throttle:
    case FaultKind::external:
      return;  // these do not last
  }
}

void finish_fault(Engine& engine, std::size_t row) {
  const FaultSubject subject = traits_of(engine.plan.faults[row].kind).subject;
  if (subject == FaultSubject::nodes) publish_machines(engine);
  if (subject == FaultSubject::sides) publish_links(engine);
  engine.current_fault = 0;
}

}  // namespace

void schedule_fault(Engine& engine, std::int64_t at_us, std::size_t row) {
  schedule(engine, at_us, {Control::What::fault, row, {}});
}

void schedule_added_fault(Engine& engine) {
  const std::size_t row = engine.fault_effects.size();
  ENSURE(row + 1 == engine.plan.faults.size());
  const Fault& fault = engine.plan.faults[row];
  ENSURE(can_be_added(fault) && fault.at > engine.now());
  engine.fault_effects.emplace_back();
  schedule_planned(engine, fault.at, Control::What::fault, row);
}

void schedule_plan(Engine& engine) {
  const Plan& plan = engine.plan;
  arm_triggers(engine);
  for (std::size_t row = 0; row < plan.starts.size(); ++row) {
    if (std::binary_search(plan.down.begin(), plan.down.end(), plan.starts[row].node)) continue;
    schedule_planned(engine, plan.starts[row].at, Control::What::start, row);
  }
  for (std::size_t row = 0; row < plan.faults.size(); ++row) {
    const Fault& fault = plan.faults[row];
    if (has_trigger(fault)) continue;
    schedule_planned(engine, fault.at, Control::What::fault, row);
  }
}

[[gnu::noinline]] void carry_out_control(Engine& engine, std::uint32_t slot) {
  const Control control = engine.controls[slot];
  switch (control.what) {
    case Control::What::start: {
      engine.origins.now = {};
      const Start& start = engine.plan.starts[control.row];
      if (!may_start(engine, start.node)) return publish_machines(engine);
      engine.start_process(start.node, {start.connect, start.registration, start.isr_check});
      return;
    }
    case Control::What::fault:
      apply(engine, control);
      return finish_fault(engine, control.row);
    case Control::What::undo:
      undo(engine, control);
      return finish_fault(engine, control.row);
    case Control::What::input:
      return engine.application->carry_out_input(engine);
    case Control::What::retry:
      engine.origins.now = Cause::fault(control.applied.number);
      attempt(engine, control.row, control.applied);
      return;
  }
}

}  // namespace sim
