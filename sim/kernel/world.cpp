#include "sim/kernel/world.h"

#include <algorithm>

#include "sim/kernel/engine.h"
#include "sim/kernel/faults.h"
#include "sim/kernel/progress.h"
#include "sim/kernel/roles.h"

namespace sim {
namespace {

bool advance_and_report(Engine& engine, std::int64_t limit_us) {
  constexpr std::uint64_t kEventsBetweenReports = 4'096;
  if (!engine.advance(limit_us)) return false;
  if (engine.events % kEventsBetweenReports == 0) [[unlikely]] {
    if (ProgressSink* sink = progress_sink()) sink->reach(&engine, engine.now(), engine.plan.until);
  }
  return true;
}

bool is_blocked_for_good(Engine& engine, const model::ConnectionId& via) {
  const auto is_endless = [&](const auto& fault) { return !engine.plan.faults[fault.row].lasts; };
  const Process& server = engine.process(via.server);
  return std::ranges::any_of(server.holds, is_endless) || std::ranges::any_of(server.disk.faults, is_endless) ||
         engine.connections.cuts().is_cut_for_good(via.client, via.server, engine.plan);
}

// A broker queues the requests of a connection while an earlier one waits, for example for ZooKeeper.
void add_queued_writes(Engine& engine,
                       std::vector<std::pair<model::ConnectionId, const model::ProduceRequest*>>& writes) {
  for (const model::Node& node : engine.nodes) {
    const auto* broker = std::get_if<model::Broker>(&node);
    if (broker == nullptr || !engine.process(broker->id).running) continue;
    for (const model::Served& served : broker->memory.served) {
      for (const model::Body& body : served.queue) {
        if (const auto* request = std::get_if<model::ProduceRequest>(&body)) writes.emplace_back(served.via, request);
      }
    }
  }
}

}  // namespace

World::World(const Plan& plan, Observer* observer) : engine_(std::make_unique<Engine>(plan, observer)) {}
World::~World() {
  if (ProgressSink* sink = progress_sink(); sink != nullptr && engine_ != nullptr) sink->leave(engine_.get(), now());
}

bool World::step() { return advance_and_report(*engine_, engine_->plan.until.us); }
bool World::step_until(Time t) { return advance_and_report(*engine_, std::min(t, engine_->plan.until).us); }

void World::run_until(Time t) { run_past_end(std::min(t, engine_->plan.until)); }

void World::run_past_end(Time t) {
  while (advance_and_report(*engine_, t.us)) {
  }
  engine_->now_us = std::max(engine_->now_us, t.us);
}

Time World::now() const { return engine_->now(); }
Time World::plan_end() const { return engine_->plan.until; }
std::uint64_t World::events() const { return engine_->events; }
std::uint64_t World::fingerprint() const { return engine_->hasher.value(); }
const std::vector<model::Node>& World::nodes() const { return engine_->nodes; }
bool World::is_running(model::NodeId node) const { return engine_->process(node).running; }
bool World::is_paused(model::NodeId node) const { return engine_->process(node).paused; }
bool World::has_power(model::NodeId node) const {
  return engine_->connections.has_power(engine_->plan.config.machine_of(node));
}
bool World::is_cut(model::NodeId from, model::NodeId to) const {
  const model::ClusterConfig& config = engine_->plan.config;
  return engine_->connections.cuts().is_cut(config.machine_of(from), config.machine_of(to));
}
const LocalClock& World::clock_of(model::NodeId node) const { return engine_->process(node).clock; }
BusyTimes World::busy_times(model::NodeId node) const {
  return engine_->transfers ? engine_->transfers->busy_times(engine_->now_us, engine_->plan.config.machine_of(node))
                            : BusyTimes{};
}
std::optional<Time> World::due(model::NodeId node, model::TimerKey timer) const {
  const std::optional<std::int64_t> at_us = engine_->timers.due_us(node, timer);
  return at_us ? std::optional(Time{*at_us}) : std::nullopt;
}
bool World::was_impaired(model::NodeId node) const { return engine_->process(node).was_impaired; }
bool World::is_disturbed() const {
  const auto& processes = engine_->processes;
  Connections& connections = engine_->connections;
  return connections.any_cut() || connections.disturbances().any() ||
         std::any_of(processes.begin(), processes.end(), [](const Process& process) {
           return process.paused || !process.stalls.empty() || !process.clock.is_as_usual() || process.is_recovering ||
                  (process.running && process.has_disk_fault);
         });
}
bool World::has_late_packets() const {
  constexpr model::Duration kUsual = model::milliseconds(500);  // of a packet between continents, with its processing
  return engine_->connections.has_late_packets((now() + kUsual).us);
}
Time World::last_delayed_arrival() const { return {engine_->connections.last_delayed_arrival_us()}; }

std::vector<BatchInFlight> World::unanswered_batches() const {
  auto writes = engine_->connections.undelivered_writes(engine_->now_us);
  add_queued_writes(*engine_, writes);
  std::vector<BatchInFlight> batches;
  for (const auto& [via, request] : writes) {
    if (request->acks != model::Acks::none || is_blocked_for_good(*engine_, via)) continue;
    for (const model::ProduceData& data : request->partitions)
      batches.push_back({via.server, data.partition, data.batch});
  }
  return batches;
}

ClusterView World::view() const { return engine_->view(); }
model::NodeId World::controller() const { return controller_of(engine_->view()); }
const model::PartitionState* World::partition_state(model::PartitionId partition) const {
  return state_of(engine_->view(), partition);
}
model::Replicas World::assignment(model::PartitionId partition) const {
  return assignment_of(engine_->view(), partition);
}
const std::vector<FaultEffect>& World::fault_effects() const { return engine_->fault_effects; }
std::int32_t World::times_triggered(std::size_t row) const {
  return engine_->plan.faults[row].times - engine_->times_left[row];
}

// One of them may take the power away.
void World::expect_more_faults() {
  ENSURE(events() == 0);
  engine_->writeback = Writeback(engine_->seed, engine_->plan.begins.us, engine_->plan.config, true);
}

void World::take_added_fault() { schedule_added_fault(*engine_); }

void World::take_added_inputs() { engine_->application->schedule(*engine_); }
Time World::next_event_time() const { return {engine_->queue.first_us()}; }
bool World::refuses_connections(model::NodeId server) const { return engine_->connections.refuses_connections(server); }

World::Snapshot::Snapshot(const World& world)
    : origin_(&world), state_(std::make_unique<const Engine>(*world.engine_)) {}
World::Snapshot::~Snapshot() = default;

void World::rewind(const Snapshot& snapshot) {
  ENSURE(snapshot.origin_ == this);
  Engine* const place = engine_.release();  // if memory runs out below, there is no engine to destroy
  std::destroy_at(place);
  engine_.reset(std::construct_at(place, *snapshot.state_));
}

}  // namespace sim
