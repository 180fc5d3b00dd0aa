// The cluster on virtual time: nodes, clock, event queue, timers, connections and faults. It hands inputs to
// model::step and carries out the effects. It decides nothing of the protocol. What it is made of stands in engine.h.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "model/node_declaration.h"
#include "sim/kernel/local_clock.h"
#include "sim/kernel/observer.h"
#include "sim/kernel/plan.h"
#include "sim/kernel/roles.h"

namespace sim {

struct Engine;

struct BatchInFlight {
  model::NodeId broker{};  // its receiver
  model::PartitionId partition{};
  model::Batch batch;
};

class World {
 public:
  explicit World(const Plan& plan, Observer* observer = nullptr);
  ~World();
  World(const World&) = delete;
  World& operator=(const World&) = delete;

  // Carries out the next event. False: no event is left before Plan::until.
  bool step();
  bool step_until(Time t);  // the same, if it comes at or before t
  void run_until(Time t);   // every event at or before t
  void run() { run_until(plan_end()); }
  void run_past_end(Time t);  // as run_until, but Plan::until does not stop it

  Time now() const;
  Time plan_end() const;
  std::uint64_t events() const;
  std::uint64_t fingerprint() const;  // of everything that has happened so far
  const std::vector<model::Node>& nodes() const;
  bool is_running(model::NodeId node) const;  // paused included
  bool is_paused(model::NodeId node) const;
  bool was_impaired(model::NodeId node) const;  // as in model::WatchedStep
  bool has_power(model::NodeId node) const;
  bool is_cut(model::NodeId from, model::NodeId to) const;  // every packet in this direction is lost now
  const LocalClock& clock_of(model::NodeId node) const;
  BusyTimes busy_times(model::NodeId node) const;
  // When the timer fires, or is empty if it is not armed. The time is in the past if the timer waits for a paused node.
  std::optional<Time> due(model::NodeId node, model::TimerKey timer) const;

  // A fault that only its end can undo is at work: a process sleeps, a link is cut.
  bool is_disturbed() const;
  // A fault that is over may still have packets on their way.
  bool has_late_packets() const;
  // When the last packet that a delay has slowed arrives. It is before the boot if there is no such packet.
  Time last_delayed_arrival() const;
  // The batches with acks=0 that their broker can still append, from the network or from its queue. A pause, a cut or
  // a disk fault without "for" rules that out.
  std::vector<BatchInFlight> unanswered_batches() const;

  // Roles now, from what ZooKeeper has stored or the metadata quorum has committed.
  ClusterView view() const;
  model::NodeId controller() const;
  const model::PartitionState* partition_state(model::PartitionId partition) const;
  model::Replicas assignment(model::PartitionId partition) const;

  // Effects by Plan::faults row, counted so far.
  const std::vector<FaultEffect>& fault_effects() const;
  std::int32_t times_triggered(std::size_t row) const;  // of a fault with a trigger; it strikes Fault::after later

  // --- several futures of one past ---
  // Before the first event: faults will be added to the plan while it runs.
  void expect_more_faults();
  // The plan has got one more fault, which can_be_added() and comes later than now(). The run is the same as if the
  // plan had always had it.
  void take_added_fault();

  // --- a live session (session.h) ---
  // The plan's session has got more inputs, which come later than now().
  void take_added_inputs();
  Time next_event_time() const;  // no event comes earlier
  bool refuses_connections(model::NodeId server) const;

  class Snapshot {
   public:
    explicit Snapshot(const World& world);
    ~Snapshot();

   private:
    friend class World;
    const World* origin_;
    std::unique_ptr<const Engine> state_;
  };
  // Only the world that made it can take it. The caller puts the plan and the observer back as they were.
  void rewind(const Snapshot& snapshot);

 private:
  std::unique_ptr<Engine> engine_;
};

}  // namespace sim
