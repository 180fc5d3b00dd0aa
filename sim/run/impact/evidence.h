// What a run records so that its episodes can be found and explained afterwards.
#pragma once

#include <map>
#include <optional>
#include <tuple>
#include <vector>

#include "sim/run/impact/impact.h"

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
  bool awaits_commit = false;        // a consumer has waited for records that were acknowledged but not committed
  bool follows_truncation = false;   // a consumer's position was not in the leader's log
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

struct ReplicaEvents {
  struct Role {
    Time at;
    model::LeaderEpoch leader_epoch = 0;
    bool leads = false;
  };
  std::vector<Role> roles;
  std::vector<Time> early_fetches;  // the leader refused them, because it did not know their epoch yet
};

// When something happened to a node, ascending.
struct NodeEvents {
  std::vector<Time> starts, registrations, session_ends, metadata_losses;
  std::vector<Time> refused_registrations;  // the session of the previous process had not ended
  std::vector<Saturation> saturations;
  BusyTimes busy;                      // at the last sample
  std::vector<Time> hanging_connects;  // a client before KIP-601 keeps waiting for a connection
  std::vector<std::int64_t> lags;      // of a consumer, one for each sample
  // Of a consumer with a group.id. The maps have the end of a period as the key, and its beginning as the value.
  std::map<Time, Time> coordinator_waits;  // it fetched nothing
  std::map<Time, Time> commit_troubles;  // its last commit failed or was lost; the period ends when a new process asks
  Time last_commit_at;
  model::Offset last_commit = model::kUnknownOffset;
  bool has_failed_commit = false;
};

class Evidence {
 public:
  explicit Evidence(const model::ClusterConfig& config);  // outlives it

  void on_fact(Time at, model::NodeId node, const model::Fact& fact);
  void on_status(model::PartitionId partition, PartitionStatus status);
  void on_load(model::NodeId node, Time at, model::Duration step, const BusyTimes& busy);
  enum class Fate : std::uint8_t { served, given_up, open };
  // The oldest record of a batch, or of a backlog, has waited from `since` until `at`.
  void on_wait(model::NodeId client, model::PartitionId partition, Time since, Time at, Fate fate,
               bool awaits_commit = false);
  // Adds a period, or extends the last one of the same kind, node and partition if the two overlap.
  Harmed& add(const Harmed& more);

  NodeEvents& of(model::NodeId node) { return nodes[static_cast<std::size_t>(node)]; }
  const NodeEvents& of(model::NodeId node) const { return nodes[static_cast<std::size_t>(node)]; }

  std::vector<Harmed> harmed;
  std::vector<Harmed> vacancies;                       // every time without a controller, ascending
  std::vector<std::vector<PartitionStatus>> statuses;  // by PartitionId
  std::map<model::PartitionId, std::vector<Time>> shrink_proposals;
  // The broker from which a consumer reads a partition, from each time on.
  std::map<std::pair<model::NodeId, model::PartitionId>, std::map<Time, model::NodeId>> sources;
  std::map<std::pair<model::NodeId, model::PartitionId>, ReplicaEvents> replicas;
  std::map<Time, model::NodeId> controllers;  // from each time on
  // The long ones, by the two nodes in ascending order.
  std::map<std::pair<model::NodeId, model::NodeId>, std::vector<Retransmission>> retransmissions;
  std::vector<NodeEvents> nodes;
  std::vector<ClientTimeout> timeouts;
  std::optional<Time> metadata_lost;

 private:
  const model::ClusterConfig& config_;
  std::vector<std::vector<Time>> last_served_;  // by NodeId and partition number
  std::map<std::tuple<EpisodeKind, model::NodeId, model::PartitionId>, std::size_t> latest_;
};

// Whether the fact says that a leader of the quorum lacks committed metadata.
bool shows_lost_metadata(const model::Fact& fact);

}  // namespace sim
