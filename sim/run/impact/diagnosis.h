// Explains a period of harm. At each moment it asks what stood in the way: on the path from the client through the
// leader to the ISR, or in the partition's state. The event that removed the obstacle names the phase.
#pragma once

#include <optional>
#include <vector>

#include "sim/run/impact/impairment_index.h"

namespace sim {

struct Diagnosed {
  std::vector<Phase> phases;  // they cover the period without gaps
  Causes causes;
};

class Diagnosis {
 public:
  // The plan and the evidence outlive it.
  Diagnosis(const Plan& plan, const Evidence& evidence, const std::vector<ImpairmentSpan>& spans);

  Diagnosed of(const Harmed& harmed) const;
  // For a harm without an obstacle: the impairments of the partition's replicas and of their links in that period.
  Causes around(const Harmed& harmed) const;
  // What made a consumer skip records or read them again.
  Causes of_misreading(const Harmed& harmed) const;
  // Whether the partition was being reassigned when the harm began.
  bool was_moving(const Harmed& harmed) const;
  // What had taken the metadata log from voters before that time.
  Causes of_lost_metadata(Time at) const;

 private:
  using Spans = ImpairmentIndex::Spans;
  // One moment of a harm. The functions that take it add the impairments that they blame to `causes`.
  struct Moment {
    const Harmed& harmed;
    Time at;
    const PartitionStatus& status;
    Causes& causes;
  };

  // Each returns a phase whose `until` is the latest time at which it may end.
  Phase phase_at(const Moment& now) const;
  Phase with_log_recovery(const Moment& now, Phase phase) const;
  // Lowers `next` to the time at which such a wait begins or changes.
  std::optional<Phase> until_coordinator(const Moment& now, Time& next) const;
  Phase behind_obstacle(const Moment& now, const Spans& obstacles) const;
  Phase without_replicas(const Moment& now, Phase phase) const;
  Phase at_client(const Moment& now) const;
  std::optional<Phase> until_timeout(const Moment& now) const;
  std::optional<Phase> without_controller(Time at, Causes& causes) const;
  Phase session_phase(model::NodeId broker, Time until) const;
  Phase eviction_phase(model::NodeId leader, model::NodeId follower, Time until) const;

  // In open_path.cpp: the waits in which no impairment lies between the client, the leader and the ISR.
  Phase on_open_path(const Moment& now) const;
  std::optional<Phase> until_eviction(const Moment& now) const;
  std::optional<Phase> until_informed(const Moment& now) const;
  std::optional<Phase> until_retransmission(const Moment& now) const;
  // These two lower `next` to the time at which such a wait begins.
  std::optional<Phase> until_next_fetch(const Moment& now, Time& next) const;
  std::optional<Phase> while_saturated(const Moment& now, Time& next) const;
  Spans towards_controller(model::NodeId broker, Time from, Time until) const;

  bool needs_isr(const Harmed& harmed) const;
  model::NodeId server_of(const Moment& now) const;
  Spans on_path(const Moment& now) const;
  Time end_of_obstacle(const Moment& now, const ImpairmentSpan& obstacle) const;
  void of_broker(model::NodeId broker, model::NodeId leader, Time from, Time until, Spans& found) const;
  // Returns the statuses of the partition from the one that holds at `at` on, or all if it does not exist yet.
  std::span<const PartitionStatus> statuses_from(model::PartitionId partition, Time at) const;

  const model::ClusterConfig& config_;
  const Evidence& evidence_;
  ImpairmentIndex index_;
  std::vector<model::NodeId> deciders_;  // ZooKeeper, or the controllers of KRaft mode
  std::vector<Time> controller_changes_;
};

// Adds the impairments that block, or else all. A slow link does not explain a wait while something blocks the way.
void blame(const ImpairmentIndex::Spans& spans, Causes& causes);

// Appends a phase, or extends the last one if it is the same wait.
void append_phase(std::vector<Phase>& phases, const Phase& next);

}  // namespace sim
