// The inside of a World: state of a run, and the loop that hands inputs to model::step and carries out
// its effects.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/data/throttles.h"
#include "model/metadata/replay_cache.h"
#include "model/node.h"
#include "sim/kernel/application.h"
#include "sim/kernel/committed_metadata.h"
#include "sim/kernel/connections.h"
#include "sim/kernel/dice.h"
#include "sim/kernel/disk_faults.h"
#include "sim/kernel/event_queue.h"
#include "sim/kernel/local_clock.h"
#include "sim/kernel/observer.h"
#include "sim/kernel/origins.h"
#include "sim/kernel/plan.h"
#include "sim/kernel/publication.h"
#include "sim/kernel/roles.h"
#include "sim/kernel/timers.h"
#include "sim/kernel/transfers.h"
#include "sim/kernel/writeback.h"

namespace sim {

// Durations of a start that are known beforehand. Each replaces the first draw of its timer.
struct Pins {
  std::optional<model::Duration> connect, registration, isr_check;
  bool any() const { return connect || registration || isr_check; }
};

enum class ProcessEnd : std::uint8_t { exit, kill, power_loss };

// The AppliedFault::number that last caused each impairment of a machine, or 0.
struct ImpairmentCauses {
  std::uint32_t down = 0, stopping = 0, paused = 0, no_power = 0, empty_disk = 0, skewed_clock = 0;
};

// An application of a fault that keeps a process down or paused until the fault ends.
struct Hold {
  FaultKind kind{};
  std::size_t row = 0;
  std::uint32_t number = 0;  // of the AppliedFault
};

struct Process {
  bool running = false, has_run = false;
  bool paused = false;
  bool is_recovering = false;                     // its logs
  bool has_disk_fault = false;                    // repeats `disk` beside the members that every event reads
  bool has_plain_timers = true;                   // no pins are left, and its clock runs as usual
  std::int32_t paused_by = Connections::kNoRow;   // fault row
  std::int32_t stopped_by = Connections::kNoRow;  // fault row that asked it to end
  std::int64_t raft_waits_until_us = INT64_MIN;   // its quorum member waits for a slow disk
  std::optional<std::uint32_t> restart;  // the slot of a Control that starts it again when its shutdown is complete
  Pins pins;
  LocalClock clock;                              // of its machine
  std::int32_t skewed_by = Connections::kNoRow;  // fault row that set its rate
  std::vector<Event> waiting;                    // what came up while it was paused, in order
  Dice choices, resume, exit;
  const model::Rules* rules = nullptr;
  ImpairmentCauses causes;
  DiskCondition disk;
  std::vector<Hold> holds;
  std::vector<std::uint32_t> stalls;  // the numbers of the AppliedFaults
  std::int64_t paused_at_us = 0;
  bool was_impaired = false;    // since its last step; kept only if the steps are watched
  bool awaits_release = false;  // it would have started by now, but for its holds
  void note_timers() { has_plain_timers = clock.is_as_usual() && !pins.any(); }
};

// A fault, or the end of one, or a planned start, or an operator's next attempt, that waits for its time.
struct Control {
  enum class What : std::uint8_t { start, fault, undo, retry, input };
  What what = What::fault;
  std::size_t row = 0;                // of Plan::starts or Plan::faults
  AppliedFault applied;               // undo, a deferred start: its nodes; retry: its first time
  std::vector<model::NodeId> held{};  // undo: the other nodes that it holds, which were down or paused already
};

struct WaitingAct {
  model::NodeId node{};
  model::Act act;
  Cause cause;
};

struct Engine {
  Engine(const Plan& run, Observer* watcher);
  // A copy still refers to members of the original. It may only be kept, and copied back to that address.
  explicit Engine(const Engine&) = default;
  Engine& operator=(const Engine&) = delete;

  const Plan& plan;
  Observer* observer;
  bool wants_events, wants_causes, watches_steps;
  TraceRing* ring;
  std::uint64_t seed;  // of every stream

  std::int64_t now_us;
  std::uint64_t events = 0;
  std::uint32_t faults_told = 0;
  Origins origins;  // if wants_causes, but for `now`
  model::Hasher hasher;
  std::vector<model::Node> nodes;
  std::optional<CommittedMetadata> committed;  // KRaft mode
  std::vector<Process> processes;
  EventQueue queue;
  std::vector<FaultEffect> fault_effects;
  Timers timers;
  Connections connections;
  model::Effects effects;        // of the step that is being carried out
  model::ClientReports reports;  // of that step, if the observer wants impairments
  Writeback writeback;
  std::optional<Transfers> transfers;         // if the plan has bandwidths
  std::optional<model::Throttles> throttles;  // if it has throttled replicas
  std::optional<model::ReplayCache> replays;  // if it has many brokers

  // What model::step is given. Nodes with the same rules share a Context, so most steps need not build one.
  model::Clock clock{model::kNever};
  model::Choices choices;
  std::optional<model::Context> context;

  std::vector<Control> controls;           // by the slot of their event
  std::vector<WaitingAct> acts;            // by the slot of their event
  model::FactSet trigger_facts = 0;        // bit i: a fault waits for the i-th kind of fact
  model::FactSet state_facts = 0;          // bit i: a state that a fault waits for may come with such a fact
  std::vector<std::int32_t> times_left;    // of triggers, by fault row
  std::vector<char> held_before;           // of states that faults wait for, by fault row
  std::uint32_t current_fault = 0;         // the number of the fault that is being applied or undone, or 0
  std::optional<Published> published;      // if the observer wants impairments
  std::optional<Application> application;  // in a session

  Process& process(model::NodeId node) { return processes[static_cast<std::size_t>(node)]; }
  Time now() const { return {now_us}; }
  ClusterView view() const { return {nodes, plan.config, committed ? &*committed : nullptr, &plan.places}; }

  // Whether a fault may delay the node's own timers now.
  bool is_impaired(model::NodeId node);

  // Carries out the next event at or before `limit`. False: there is none.
  bool advance(std::int64_t limit_us);

  // Each returns whether anything changed.
  bool start_process(model::NodeId node, const Pins& pins);
  bool end_process(model::NodeId node, std::int32_t row, ProcessEnd how);
  bool pause(model::NodeId node, std::int32_t row);
  bool resume(model::NodeId node);
  // A write has failed. The end of the process is an event.
  void halt(model::NodeId node, DiskFault fault);
  // False: no process is there. A paused one gets it when it wakes.
  bool act(model::NodeId node, const model::Act& what);
  // The disk of a process that has ended: what it lost is told and returned, in records.
  std::int64_t cut_to_flushed(model::NodeId node);
  std::int64_t wipe(model::NodeId node);
  // `row`: the fault that sets it.
  void set_clock_rate(model::NodeId node, std::int32_t per_mille, std::int32_t row);
  // Begins an event in which the real application acts.
  void begin_input();
  void read_first_value(model::RecordsConsumed& consumed) const;
  // A fact of the kernel's own.
  void tell(model::NodeId node, const model::Fact& fact);

 private:
  // An event that has begun, and whose node is about to take its step.
  struct Delivery {
    model::NodeId node{};
    std::uint32_t packet = kNoSlot;  // holds the body of a message until the step is over
    bool is_watched = false;         // the observer has been told before the step
    model::Input input;
  };

  // Each returns false if no process sees the event now.
  bool begin_packet(const Event& event, Delivery& delivery);
  bool begin_unusual_packet(const Event& event, Delivery& delivery);
  bool begin_timer(const Event& event, Delivery& delivery);
  void begin_message(const Arrival& arrival, Delivery& delivery);
  void renew_context(const model::Rules& rules);
  bool on_act(const Event& event);
  void hold(Process& process, const Event& event);
  void begin(const EventView& view);
  void show(EventView view);
  void take_step(model::NodeId node, const model::Input& input);
  void take_watched_step(model::NodeId node, const model::Input& input);
  void wait_for_election_write(model::NodeId node, const model::Input& input);
  void carry_out(model::NodeId node);
  void open_and_close(model::NodeId node);
  void note_unusual(model::NodeId node, const model::Fact& fact);
  void note_committed(model::NodeId node);
  void tell_gaps(model::NodeId node);
  void tell_facts(model::NodeId node);
  void arm(model::NodeId node, const model::Arm& arm);
  void arm_skewed_or_pinned(model::NodeId node, const model::Arm& wanted);
};

}  // namespace sim
