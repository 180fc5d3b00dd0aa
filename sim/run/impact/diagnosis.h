// Explains a period of harm. At each moment it asks what stood in the way: on the path from the client through the
// leader to the ISR, or in the partition's state. The event that removed the obstacle names the phase.
#pragma once

#include <optional>
#include <vector>

#include "sim/run/impact/impairment_index.h"
#include "sim/run/impact/mechanisms.h"
#include "sim/run/run.h"

namespace sim {

struct Diagnosed {
  std::vector<Phase> phases;  // they cover the period without gaps
  Causes causes;
};

class Diagnosis {
 public:
  // The plan, the evidence and the gaps outlive it.
  Diagnosis(const Plan& plan, const Evidence& evidence, const std::vector<ImpairmentSpan>& spans,
            const std::vector<model::OpenGap>& gaps);

  Diagnosed of(const Harmed& harmed) const;
  // For a harm without an obstacle: the impairments of the partition's replicas and of their links in that period.
  Causes around(const Harmed& harmed) const;
  // What made a consumer skip records or read them again.
  Causes of_misreading(const Harmed& harmed) const;
  // Whether the partition was being reassigned when the harm began.
  bool was_moving(const Harmed& harmed) const;
  // What had taken the metadata log from voters before that time.
  Causes of_lost_metadata(Time at) const;
  std::vector<EpisodeReason> reasons_of(const Episode& episode) const;
  RoleLoss role_loss_of(const Episode& episode) const;

 private:
  using Spans = ImpairmentIndex::Spans;
  // One moment of a harm. The functions that take it add the impairments that they blame to `causes`, and lower
  // `next` to the time at which their answer may change.
  struct Moment {
    const Harmed& harmed;
    Time at;
    const PartitionStatus& status;
    Causes& causes;
    Time& next;
  };

  // Each returns a phase whose `until` is the latest time at which it may end.
  Phase phase_at(const Moment& now) const;
  Phase with_log_recovery(const Moment& now, Phase phase) const;
  std::optional<Phase> until_expiry(const Moment& now, model::NodeId broker, Time expiry) const;
  bool could_fail_over(const Moment& now) const;
  Phase behind_obstacle(const Moment& now, const Spans& obstacles) const;
  Phase without_replicas(const Moment& now, Phase phase) const;
  std::optional<Phase> without_controller(Time at, Causes& causes) const;
  std::optional<Phase> without_candidate(Time at, Causes& causes) const;
  bool has_majority(Time at, const Spans& impairments) const;
  Phase session_phase(model::NodeId broker, Time until) const;
  Phase eviction_phase(model::NodeId leader, model::NodeId follower, Time until) const;

  // In client_waits.cpp.
  Phase of_consumer(const Moment& now) const;
  // What holds up a write of the consumer to its partition of __consumer_offsets. nullopt: that partition is missing.
  std::optional<Phase> towards_coordinator(const Moment& now, model::NodeId consumer) const;
  Phase at_client(const Moment& now) const;
  std::optional<Phase> until_coordinator(const Moment& now) const;
  std::optional<Phase> until_answer(const Moment& now, model::NodeId link) const;
  std::optional<Phase> until_reconnect(const Moment& now, model::NodeId link) const;
  std::optional<Phase> until_metadata(const Moment& now) const;
  std::optional<Phase> behind_stale_replica(const Moment& now) const;
  bool is_referred_again(model::NodeId consumer, model::PartitionId partition, model::NodeId replica, Time from,
                         Time until) const;
  const Route& route_of(model::NodeId client, model::PartitionId partition) const;
  model::NodeId known_leader(const Moment& now) const;
  model::NodeId read_replica(const Moment& now) const;  // kNoNode: the client turns to the leader
  model::NodeId server_of(const Moment& now) const;

  // In group_waits.cpp. The harmed node is the first member of the group.
  Phase of_group(const Moment& now) const;
  Phase without_owner(const Moment& now, const GroupEvents& group, model::NodeId candidate) const;
  std::optional<Phase> until_member_expires(const Moment& now, model::NodeId member, Time latest) const;
  // What kept the member from its coordinator in that period.
  Spans absences_of(model::NodeId member, Time from, Time until) const;

  // In reasons.cpp.
  RoleLoss loss_of_leader(model::PartitionId partition, Time at) const;
  RoleLoss loss_of_controller(Time at) const;
  bool gap_at(model::GapId id, const Harmed& harmed) const;
  EpisodeReason of_failures(const Episode& episode, Time& middle) const;
  void add_placement(const Episode& episode, model::PartitionId partition, Time at,
                     std::vector<EpisodeReason>& reasons) const;
  void add_read_replica(const Episode& episode, model::PartitionId partition, Time at,
                        std::vector<EpisodeReason>& reasons) const;
  void add_offsets_topic(const Episode& episode, Time at, std::vector<EpisodeReason>& reasons) const;
  void add_oversized_records(const Episode& episode, std::vector<EpisodeReason>& reasons) const;
  void add_preferred_election(const Episode& episode, model::PartitionId partition,
                              std::vector<EpisodeReason>& reasons) const;

  // In last_replica.cpp.
  std::optional<Absence> absence_of(model::NodeId broker, Time at) const;  // nullopt: the controller can elect it
  bool asks_for_unclean_elections(model::PartitionId partition, Time at, Time& next) const;
  // Returns the brokers that may lead and what bars the others, if none of those brokers can be elected. Otherwise it
  // returns nothing. `next` is lowered to the time at which the answer may change.
  std::vector<EpisodeReason> awaited_replicas(model::PartitionId partition, const PartitionStatus& status, Time at,
                                              Time& next) const;
  bool lacks_successor(const Moment& now) const;  // the stored leader is absent, and no election could replace it
  void add_last_replica(const Episode& episode, model::PartitionId partition,
                        std::vector<EpisodeReason>& reasons) const;
  bool has_no_broker(const Episode& episode, Time middle) const;

  // In open_path.cpp: the waits in which no impairment lies between the client, the leader and the ISR.
  Phase on_open_path(const Moment& now) const;
  std::optional<Phase> until_eviction(const Moment& now) const;
  std::optional<Phase> until_informed(const Moment& now) const;
  std::optional<Phase> until_retransmission(const Moment& now) const;
  std::optional<Phase> retransmission_between(const Moment& now, model::NodeId a, model::NodeId b) const;
  std::optional<Phase> until_copied(const Moment& now) const;
  std::optional<Phase> until_next_fetch(const Moment& now) const;
  std::optional<Phase> behind_returning_follower(const Moment& now) const;
  std::optional<Phase> while_saturated(const Moment& now) const;
  // Returns the far end of the longest link from the leader to the client or the ISR, or kNoNode if all are short.
  model::NodeId farthest(model::NodeId client, const PartitionStatus& status) const;
  model::Duration latency(model::NodeId a, model::NodeId b) const;
  Spans towards_controller(model::NodeId broker, Time from, Time until) const;

  bool needs_isr(const Harmed& harmed) const;
  bool is_down(model::NodeId node, Time at) const;
  Spans on_path(const Moment& now) const;
  Time end_of_obstacle(const Moment& now, const ImpairmentSpan& obstacle) const;
  void of_broker(model::NodeId broker, model::NodeId leader, Time from, Time until, Spans& found) const;
  // Returns the statuses of the partition from the one that holds at `at` on, or all if it does not exist yet.
  std::span<const PartitionStatus> statuses_from(model::PartitionId partition, Time at) const;

  const model::ClusterConfig& config_;
  const std::vector<Latency>& latencies_;
  const Evidence& evidence_;
  const std::vector<model::OpenGap>& gaps_;
  bool ignores_unclean_setting_;
  Route no_route_;
  GroupEvents no_group_;
  ImpairmentIndex index_;
  std::vector<model::NodeId> deciders_;  // ZooKeeper, or the controllers of KRaft mode
  std::vector<Time> controller_changes_;
};

ImpairmentIndex::Spans only(bool (*is_wanted)(const Impairment&), ImpairmentIndex::Spans spans);
// The wait for the end of an impairment of that node, or of one of its links.
Phase until_repair(const Impairment& impairment, model::NodeId node);

// Adds the impairments that block, or else all. A slow link does not explain a wait while something blocks the way.
void blame(const ImpairmentIndex::Spans& spans, Causes& causes);

// Returns a time within which the cluster and its clients work around an absent node or a cut link, if they ever do.
model::Duration longest_workaround(const model::ClusterConfig& config);

}  // namespace sim
