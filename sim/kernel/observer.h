// Watches a run. An observer is told in order what happens, and cannot change it: a run has the same fingerprint with
// and without one.
#pragma once

#include <span>

#include "model/facts/facts.h"
#include "model/message.h"
#include "model/step.h"
#include "sim/kernel/impairments.h"
#include "sim/kernel/plan.h"

namespace model {
struct WatchedStep;
}

namespace sim {

// What a fault did, counted until the run ends.
struct FaultEffect {
  std::int64_t held = 0;     // messages and timers that waited for a paused process
  std::int64_t stalled = 0;  // messages and connection attempts that a cut or a power loss kept back
  std::int64_t lost = 0;     // messages that died with a process
  std::int64_t reset = 0;    // connections torn down
  bool acted = false;        // an operator's act reached somebody; a process started or stopped
  std::int64_t delayed = 0;  // packets that took longer on their way
  std::int64_t dropped = 0;  // packets that a lossy way lost, to be sent again
  std::int64_t slowed = 0;   // writes to a slow disk
  std::int64_t skewed = 0;   // timers that ran by a clock that is too fast or too slow
  std::int64_t wiped = 0;    // records that a disk lost
  std::int64_t count() const { return held + stalled + lost + reset + delayed + dropped + slowed + skewed + wiped; }
  bool any() const { return acted || count() > 0; }
};

// The cause of an event or a fault: the event in whose step the message was sent, the timer armed, or the connection
// opened or closed; or a fault. Neither: it comes from the plan.
class Cause {
 public:
  constexpr Cause() = default;
  static constexpr Cause event(std::uint64_t number) { return Cause(static_cast<std::int64_t>(number)); }
  static constexpr Cause fault(std::uint32_t number) { return Cause(-std::int64_t{number}); }
  constexpr bool is_event() const { return code_ > 0; }
  constexpr bool is_fault() const { return code_ < 0; }
  // As EventView and AppliedFault number them; 0: it is none.
  constexpr std::uint64_t event() const { return is_event() ? static_cast<std::uint64_t>(code_) : 0; }
  constexpr std::uint32_t fault() const { return is_fault() ? static_cast<std::uint32_t>(-code_) : 0; }
  bool operator==(const Cause&) const = default;

 private:
  explicit constexpr Cause(std::int64_t code) : code_(code) {}
  std::int64_t code_ = 0;
};

struct AppliedFault {
  Time at;
  std::size_t row = 0;                       // index into Plan::faults
  bool undo = false;                         // the end of `lasts`
  std::vector<model::NodeId> who, from, to;  // resolved
  std::string note;                          // roles at that moment: "controller, leader of t-0"
  std::uint32_t number = 0;                  // in the order in which they are told, from 1
  // If Observer::wants_causes(): of an undoing the fault that ends, of one that waited for a fact or a state the event.
  Cause cause = {};
};

enum class EventKind : std::uint8_t { message, timer, connected, disconnected, started, act };

struct EventView {
  Time at;
  std::uint64_t number = 0;
  EventKind kind{};
  model::NodeId node{};                 // where it happens
  model::NodeId peer = model::kNoNode;  // message, connected, disconnected
  model::ConnectionId via;              // message, connected, disconnected
  const model::Body* body = nullptr;    // message
  model::TimerKey timer;                // timer
  Cause cause = {};                     // if Observer::wants_causes()
};

// Hashes what happens and where, but not the event's number and cause.
inline void hash_append(model::Hasher& hasher, const EventView& event) {
  model::hash_append(hasher, event.at.us);
  model::hash_append(hasher, event.kind);
  model::hash_append(hasher, event.node);
  model::hash_append(hasher, event.peer);
  model::hash_append(hasher, event.via);
  model::hash_append(hasher, event.timer);
  if (event.body != nullptr) model::hash_append(hasher, *event.body);
}

// The way between two nodes is open again, but TCP waits for its timer before it repeats a packet.
struct Retransmission {
  Time sent, repeated;
  model::NodeId client{}, server{};
};

// For how long a machine's network card and disk have worked at their limit so far. A part without a limit has 0.
struct BusyTimes {
  model::Duration sending, receiving, disk;
};

class TraceRing;

class Observer {
 public:
  virtual ~Observer() = default;
  // A process begins, before its first step.
  virtual void on_start(Time, model::NodeId) {}
  // Told after the step, when the nodes are as it left them.
  virtual void on_fact(Time, model::NodeId, const model::Fact&) {}
  // A node has taken one of Kafka's flawed decisions. Told before the facts of its step.
  virtual void on_gap(Time, model::NodeId, const model::GapOpened&) {}
  // Every fact of a step has been told; only after steps that told facts or gaps.
  virtual void on_step_over(Time) {}
  // These enclose the step in which a broker receives a message of the ZooKeeper controller.
  virtual void before_control_request(model::NodeId, const model::Body&) {}
  virtual void after_control_request(Time) {}
  // Before and after every step, if ClusterConfig::checks_timeouts. The facts of the step are told afterwards.
  virtual void on_watched_step(Time, const model::WatchedStep&) {}
  virtual void on_fault(const AppliedFault&) {}
  // An earlier fault has a late effect: a process halts, or log recovery begins or ends.
  virtual void on_aftermath(Time) {}
  // The kernel asks once, at the start. It reports changes after their fault, and before what follows from them.
  virtual bool wants_impairments() const { return false; }
  virtual void on_impairments(std::span<const ImpairmentChange>) {}
  // These two also come only if it wants impairments. A client's reports come before the facts of its step, and a
  // retransmission is told when its time is known.
  virtual void on_reports(Time, model::NodeId, const model::ClientReports&) {}
  virtual void on_retransmission(const Retransmission&) {}
  virtual bool wants_events() const { return false; }
  // That EventView::cause is filled in, which takes memory for each message and timer. Asked once, at the start.
  virtual bool wants_causes() const { return false; }
  virtual void on_event(const EventView&) {}
  // Where the kernel keeps the last events, which costs less than being told of each. Asked once, at the start.
  virtual TraceRing* trace_ring() { return nullptr; }
};

}  // namespace sim
