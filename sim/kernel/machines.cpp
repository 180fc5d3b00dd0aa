// What faults and operators do to the machines of an Engine: to their processes, disks and clocks.
#include <algorithm>
#include <utility>

#include "sim/kernel/engine.h"
#include "sim/kernel/holds.h"
#include "sim/kernel/triggers.h"

namespace sim {
namespace {

// A woken process reads its sockets and runs its overdue timers in an order of the scheduler's choice: a
// periodic check may run before what had arrived.
struct Waking {
  std::int64_t sockets_min, sockets_max;
  std::int64_t timers_max;  // 0: at once, one after the other as they were due
};
constexpr Waking kBrokerOrClient{0, 3'000, 6'000};
// One thread of ZooKeeper expires sessions and waits only for the time. What has arrived is read by a second thread and
// handled by a third. So most sessions whose time is up expire, even if a ping has arrived meanwhile.
constexpr Waking kZooKeeperServer{0, 3'000, 500};
// Overdue events wait in the very queue that requests reach through two more threads (KafkaEventQueue): a controller
// that slept for a session fences every broker before it hears of one.
constexpr Waking kQuorumController{5'000, 25'000, 0};
// A time-out of ZooKeeper's client is looked at after reading (ClientCnxn.SendThread), hence later.
constexpr std::int64_t kWakeReadTimeoutMin = 4'000, kWakeReadTimeoutMax = 8'000;

const Waking& waking_of(const model::ClusterConfig& config, model::NodeId node) {
  if (config.is_controller(node)) return kQuorumController;
  return node == model::kZooKeeper ? kZooKeeperServer : kBrokerOrClient;
}

}  // namespace

// --- processes -------------------------------------------------------------------------------------

bool Engine::start_process(model::NodeId node, const Pins& pins) {
  Process& starting = process(node);
  if (starting.running) return false;
  starting.running = starting.has_run = true;
  starting.causes.stopping = starting.causes.empty_disk = 0;
  starting.stopped_by = Connections::kNoRow;
  starting.holds.clear();
  starting.awaits_release = false;
  starting.pins = pins;
  starting.note_timers();
  for (std::size_t topic = 0; throttles && topic < plan.config.topics.size(); ++topic) {
    model::set_known(*throttles, model::topic_id(topic), node, true);
  }
  const Cause cause = origins.now;  // a fault may have more to do
  connections.start(now_us, node);
  if (observer != nullptr) observer->on_start(now(), node);
  publish_machines(*this);
  begin({{now_us}, 0, EventKind::started, node, model::kNoNode, {}, nullptr, {}});
  take_step(node, model::Started{});
  carry_out(node);
  judge_states(*this);
  origins.now = cause;
  return true;
}

[[gnu::noinline]] bool Engine::end_process(model::NodeId node, std::int32_t row, ProcessEnd how) {
  Process& ending = process(node);
  if (!ending.running) return false;
  ending.running = ending.paused = ending.is_recovering = ending.disk.has_blocked_fetcher = false;
  ending.disk.blocked_requests = 0;
  ending.stalls.clear();
  ending.causes.down = how == ProcessEnd::exit ? ending.causes.stopping : current_fault;
  drop_pauses(ending);
  ending.pins = {};
  ending.raft_waits_until_us = INT64_MIN;
  // If another fault ends the shutdown, that fault decides when the process returns.
  const std::optional<std::uint32_t> restart = std::exchange(ending.restart, std::nullopt);
  if (restart && how == ProcessEnd::exit) queue.push(now_us, Wake::control, *restart);
  const bool power_loss = how == ProcessEnd::power_loss;
  timers.disarm_all(node);
  model::Node& state = nodes[static_cast<std::size_t>(node)];
  if (power_loss) {
    ending.causes.no_power = current_fault;
    connections.lose_power(now_us, node, row);
  } else {
    connections.end_process(now_us, node, row,
                            how == ProcessEnd::kill ? ending.exit.range(0, plan.links.exit_max.us) : 0);
  }
  publish_machines(*this);
  model::crash(plan.config, state);
  for (const Event& event : std::exchange(ending.waiting, {})) {
    if (event.wake() == Wake::packet) connections.drop(event.slot());
  }
  const bool is_ephemeral = std::binary_search(plan.ephemeral.begin(), plan.ephemeral.end(), node);
  if (power_loss || is_ephemeral) {
    const std::int64_t records = is_ephemeral ? wipe(node) : cut_to_flushed(node);
    if (row != Connections::kNoRow) fault_effects[static_cast<std::size_t>(row)].wiped += records;
  }
  judge_states(*this);
  return true;
}

void Engine::halt(model::NodeId node, DiskFault fault) {
  origins.now = Cause::fault(fault.number);
  begin({{now_us}, 0, EventKind::act, node, model::kNoNode, {}, nullptr, {}});
  tell(node, model::Halted{});
  if (observer != nullptr) observer->on_step_over(now());
  current_fault = fault.number;
  end_process(node, static_cast<std::int32_t>(fault.row), ProcessEnd::kill);
  current_fault = 0;
  if (observer != nullptr) observer->on_aftermath(now());
}

// --- disks and clocks --------------------------------------------------------------------------------

namespace {

// Of the logs on a disk.
struct Ends {
  std::vector<model::Offset> partitions;
  model::Offset metadata = 0;
  model::LeaderEpoch quorum_epoch = 0;
};

Ends ends_of(const model::Node& node) {
  Ends ends;
  if (const model::RaftDisk* raft = raft_disk_of(node)) {
    ends.metadata = raft->log.end();
    ends.quorum_epoch = raft->election.epoch;
  }
  const auto* broker = std::get_if<model::Broker>(&node);
  if (broker == nullptr) return ends;
  for (const model::PartitionDisk& disk : broker->disk.partitions) ends.partitions.push_back(disk.log.end());
  return ends;
}

std::int64_t tell_lost(Engine& engine, model::NodeId node, const Ends& before) {
  const Ends after = ends_of(engine.nodes[static_cast<std::size_t>(node)]);
  std::int64_t records = 0;
  for (std::size_t p = 0; p < before.partitions.size(); ++p) {
    const model::Offset from = before.partitions[p], to = after.partitions[p];
    if (to >= from) continue;
    records += from - to;
    const auto partition = model::partition_id(p);
    engine.writeback.on_shorter(node, partition, to);
    engine.tell(node, model::LogLost{partition, from, to});
  }
  const bool loses_epoch = after.quorum_epoch < before.quorum_epoch;
  if (after.metadata < before.metadata || loses_epoch) {
    records += before.metadata - after.metadata;
    engine.writeback.on_shorter_metadata(node, after.metadata);
    engine.tell(node, model::MetadataLogLost{before.metadata, after.metadata});
  }
  if ((records > 0 || loses_epoch) && engine.observer != nullptr) engine.observer->on_step_over(engine.now());
  return records;
}

}  // namespace

std::int64_t Engine::cut_to_flushed(model::NodeId node) {
  model::Node& state = nodes[static_cast<std::size_t>(node)];
  const Ends before = ends_of(state);
  model::power_loss(plan.config, state);
  return tell_lost(*this, node, before);
}

std::int64_t Engine::wipe(model::NodeId node) {
  model::Node& state = nodes[static_cast<std::size_t>(node)];
  const Ends before = ends_of(state);
  model::wipe(plan.config, state);
  const std::int64_t records = tell_lost(*this, node, before);
  judge_states(*this);
  return records;
}

void Engine::set_clock_rate(model::NodeId node, std::int32_t per_mille, std::int32_t row) {
  Process& there = process(node);
  const std::int32_t before = there.clock.per_mille();
  there.clock.set_rate(now_us, per_mille);
  there.note_timers();
  there.skewed_by = row;
  there.causes.skewed_clock = current_fault;
  const std::int64_t moved = timers.rescale(now_us, node, before, per_mille);
  if (row != Connections::kNoRow) fault_effects[static_cast<std::size_t>(row)].skewed += moved;
}

bool Engine::pause(model::NodeId node, std::int32_t row) {
  Process& pausing = process(node);
  if (!pausing.running || pausing.paused) return false;
  pausing.paused = true;
  pausing.paused_by = row;
  pausing.paused_at_us = now_us;
  pausing.causes.paused = current_fault;
  return true;
}

bool Engine::resume(model::NodeId node) {
  Process& waking = process(node);
  if (!waking.paused) return false;
  drop_pauses(waking);
  waking.paused = false;
  waking.paused_by = Connections::kNoRow;
  if (auto* consumer = std::get_if<model::Consumer>(&nodes[static_cast<std::size_t>(node)]))
    model::note_pause(plan.config, *consumer, {now_us - waking.paused_at_us});
  const Waking& takes = waking_of(plan.config, node);
  std::int64_t run_before = 0;
  for (const Event& event : std::exchange(waking.waiting, {})) {
    switch (event.wake()) {
      case Wake::packet: {
        const std::int64_t after = waking.resume.range(takes.sockets_min, takes.sockets_max);
        connections.redeliver(event.slot(), now_us + after);
        break;
      }
      case Wake::timer: {
        // The ZooKeeper client's thread sleeps in a select: what has arrived wakes it as well, and is read before
        // it looks at its clock (ClientCnxn.SendThread.run).
        const model::TimerKind kind = timers.key(event.slot()).kind;
        const bool reads_first = kind == model::TimerKind::zk_read_timeout || kind == model::TimerKind::zk_ping;
        const std::int64_t after = reads_first ? waking.resume.range(kWakeReadTimeoutMin, kWakeReadTimeoutMax)
                                   : takes.timers_max == 0 ? run_before++
                                                           : waking.resume.range(0, takes.timers_max);
        timers.postpone(event.slot(), now_us + after);
        break;
      }
      case Wake::act:
        queue.push(now_us, Wake::act, event.slot());
        break;
      case Wake::control:
        break;  // nobody's to hold
    }
  }
  return true;
}

bool Engine::act(model::NodeId node, const model::Act& what) {
  Process& there = process(node);
  if (!there.running) return false;
  if (there.paused) {
    acts.push_back({node, what, origins.now});
    const auto slot = static_cast<std::uint32_t>(acts.size() - 1);
    hold(there, Event{now_us, queue.draw_order(Wake::act, slot)});
    return true;
  }
  const Cause cause = origins.now;
  begin({{now_us}, 0, EventKind::act, node, model::kNoNode, {}, nullptr, {}});
  hasher.add(model::hash_of(what));
  take_step(node, what);
  carry_out(node);
  origins.now = cause;
  return true;
}

}  // namespace sim
