// What a run records so that its episodes can be found and explained afterwards.
#pragma once

#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "model/client/reports.h"
#include "sim/run/impact/impact.h"
#include "sim/run/impact/redundancy.h"

namespace sim {

// A period of harm for one client in one partition, for one partition, or for the controller.
struct Harmed {
  EpisodeKind kind{};                   // late records count as slow, until their episode is classified
  model::NodeId node = model::kNoNode;  // the client; for no_controller the former controller
  model::PartitionId partition{};
  Time from, until;
  bool ended = true;
  std::int64_t records = 0;
  model::Duration longest_wait{};
  Time stall_from{}, stall_until{};  // the longest time without progress
  bool awaits_commit = false;        // a consumer waits for records that are not committed yet
  bool follows_truncation = false;   // a consumer's position was not in the leader's log
  bool is_blocked = false;           // the records waited for a partition that made no progress
  model::Duration stall() const { return stall_until - stall_from; }
  void extend(const Harmed& more);
};

// The committed state of a partition from `at` until its next status.
struct PartitionStatus {
  Time at;
  model::NodeId leader = model::kNoNode;
  bool has_taken_role = false, is_led = false, is_below_min_isr = false, is_under_replicated = false;
  std::int32_t min_insync_replicas = 0;
  model::Replicas isr, replicas;
  model::LeaderEpoch leader_epoch = 0;
  bool is_moving = false;
  bool operator==(const PartitionStatus&) const = default;
};

// A machine's network card or disk worked at its limit, as far as the samples show.
struct Saturation {
  Time from, until;
  PhaseKind kind{};
};

// Periods that do not overlap. The key is the end of a period, and the value its beginning.
using Periods = std::map<Time, Time>;

// Returns the value that holds at that time, or null. `next` is lowered to the time of the next value.
template <typename Value>
const Value* value_at(const std::map<Time, Value>& values, Time at, Time& next) {
  const auto later = values.upper_bound(at);
  if (later != values.end()) next = std::min(next, later->first);
  return later == values.begin() ? nullptr : &std::prev(later)->second;
}
// Returns whether a period includes that time. `next` is lowered to the time at which the answer changes.
bool is_within(const Periods& periods, Time at, Time& next);

// How one client reaches one partition.
struct Route {
  std::map<Time, model::NodeId> leaders;   // that it believes in, from each time on
  std::map<Time, model::NodeId> replicas;  // that the leader has told a consumer to read from; kNoNode: none
  Periods backlogs;                        // a consumer had committed records to read, or no position
  std::vector<std::size_t> waits;          // indexes into Evidence::harmed
};

struct ReplicaEvents {
  struct Role {
    Time at;
    model::LeaderEpoch leader_epoch = 0;
    bool leads = false;
  };
  std::vector<Role> roles;
  std::vector<Time> early_fetches;  // the leader refused them, because it did not know their epoch yet
  std::vector<Time> late_fetches;   // the leader refused them, because their epoch was over
  Periods holds;                    // it was outside the ISR, and its leader's high watermark waited for it
  Periods stalls;                   // it lacked records of its leader, and appended none
};

// When something happened to a node, ascending.
struct NodeEvents {
  std::vector<Time> starts, registrations, session_ends, metadata_losses;
  std::optional<Time> metadata_regained;    // it first had committed metadata again after its last loss
  std::vector<Time> refused_registrations;  // the session of the previous process had not ended
  std::vector<Saturation> saturations;
  model::QuorumRole role{};
  BusyTimes busy;                            // at the last sample
  std::vector<std::int64_t> lags;            // of a consumer, one for each sample
  std::map<Time, model::ServerWaits> needs;  // of a broker, from each time on
  std::vector<Time> failed_starts;
  // What a client has reported. The maps have the value from each time on.
  model::Acks acks = model::Acks::leader;
  std::map<model::NodeId, std::map<Time, model::LinkChanged>> links;  // by broker; kNoNode: to the coordinator
  std::map<Time, model::NodeId> metadata_sources;                     // that it waits for; kNoNode: none
  std::map<Time, model::Brokers> brokers;                             // that it knows
  std::vector<Time> metadata_expiries, fatal_errors;
  model::Limit metadata_age;
  std::vector<std::pair<Time, model::GaveUp>> failures;
  // At most one of a kind within kNoticed. The flag says that the client's own timeout caused the error.
  std::map<std::pair<model::ErrorCode, bool>, std::vector<Time>> errors;
  // Of a consumer with a group.id.
  model::PartitionId offsets{};
  Periods coordinator_waits;  // it fetched nothing
  Periods commit_troubles;    // its last commit failed or was lost; the period ends when a new process asks
  Time last_commit_at;
  model::Offset last_commit = model::kUnknownOffset;
  bool has_failed_commit = false;
  // Of a consumer that subscribes.
  model::Limit session, poll_interval;
  std::vector<Time> poll_expiries;
  std::vector<Time> revocations, removals;  // session_ends has the removals for an expired session
};

// The maps have the value from each time on.
struct GroupEvents {
  std::map<model::PartitionId, std::map<Time, model::NodeId>> owners;  // the member that got the partition last
  std::map<Time, model::NodeId> awaited;                               // by a rebalance; kNoNode: nobody
  std::map<Time, model::GroupState> states;
};

class Evidence {
 public:
  explicit Evidence(const model::ClusterConfig& config);

  void on_fact(Time at, model::NodeId node, const model::Fact& fact);
  void on_report(Time at, model::NodeId client, const model::ClientReport& report);
  // `isr`: the replicas that should copy what a leader appends.
  void on_append(Time at, model::NodeId broker, const model::RecordsAppended& append, const model::Replicas& isr);
  // From now on, only this follower outside the ISR holds back the partition's high watermark. kNoNode: none does.
  void on_holder(Time at, model::PartitionId partition, model::NodeId follower);
  bool has_holder(model::PartitionId partition) const { return holders_.contains(partition); }
  void on_end(Time at);
  void on_status(model::PartitionId partition, PartitionStatus status);
  void on_load(model::NodeId node, Time at, model::Duration step, const BusyTimes& busy);
  // Adds a period, or extends the last one of the same kind, node and partition if the two overlap.
  Harmed& add(Harmed more);

  NodeEvents& of(model::NodeId node) { return nodes[static_cast<std::size_t>(node)]; }
  const NodeEvents& of(model::NodeId node) const { return nodes[static_cast<std::size_t>(node)]; }

  std::vector<Harmed> harmed;
  std::vector<Harmed> vacancies;                       // every time without a controller, ascending
  std::vector<std::vector<PartitionStatus>> statuses;  // by PartitionId
  std::map<model::PartitionId, std::vector<Time>> shrink_proposals;
  std::map<std::pair<model::NodeId, model::PartitionId>, Route> routes;
  std::map<std::pair<model::NodeId, model::PartitionId>, ReplicaEvents> replicas;
  std::map<Time, model::NodeId> controllers;  // from each time on
  std::map<Time, model::Replicas> voters;     // as committed, from each change on
  // Both are as committed, from each change on. The flag is unclean.leader.election.enable.
  std::map<model::PartitionId, std::map<Time, model::ElrChanged>> eligible_replicas;
  std::map<model::TopicId, std::map<Time, bool>> unclean_settings;
  // The long ones, by the two nodes in ascending order.
  std::map<std::pair<model::NodeId, model::NodeId>, std::vector<Retransmission>> retransmissions;
  std::map<model::GroupId, GroupEvents> groups;
  std::vector<NodeEvents> nodes;
  std::vector<ClientTimeout> timeouts;
  std::vector<Time> fetch_timeouts;  // a follower of the quorum began an election
  std::optional<Time> metadata_lost;
  Redundancy redundancy;

 private:
  void on_group_fact(Time at, model::NodeId node, const model::Fact& fact);
  void on_start(Time at, model::NodeId client);

  struct Lagging {
    model::NodeId follower{};
    Time since;
  };
  std::vector<std::vector<Lagging>> lagging_;  // by PartitionId
  std::map<model::PartitionId, Lagging> holders_;
  std::map<std::tuple<EpisodeKind, model::NodeId, model::PartitionId>, std::size_t> latest_;
};

// Whether the fact says that a leader of the quorum lacks committed metadata.
bool shows_lost_metadata(const model::Fact& fact);

}  // namespace sim
