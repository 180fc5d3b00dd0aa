#include "model/invariants/liveness.h"

#include <algorithm>

#include "model/rules/rules.h"

namespace model {
namespace {

bool has_epoch_of_dead_candidate(const View& view, LeaderEpoch epoch) {
  bool is_known = false;
  for (const NodeId voter : view.history.quorum.voters) {
    const RaftMemory* raft = raft_at(view, voter);
    if (raft != nullptr && raft->epoch >= epoch) return false;
    // A voter with a new disk has forgotten its epochs.
    const RaftDisk& disk = *raft_disk_at(view, voter);
    is_known = is_known || disk.election.epoch >= epoch || disk.directory > 1;
  }
  return is_known;
}

bool has_registered_twice(const View& view, const Broker& broker) {
  const BrokerRegistration* known = find_broker(view.history.quorum.image, broker.id);
  const auto& lifecycle = broker.memory.kraft->lifecycle;
  if (known == nullptr || !lifecycle.registered || known->broker_epoch <= broker.memory.broker_epoch) return false;
  return known->incarnation != lifecycle.incarnation ||
         view.rules.kraft.repeated_registration != RepeatedRegistration::changes_nothing;
}

bool asks_only_others(const View& view, const RaftMemory& raft) {
  const auto* follower = std::get_if<Follower>(&raft.state);
  return !view.rules.quorum.observers_return_to_leader && follower != nullptr && follower->fetch_timed_out &&
         !view.config.bootstrap_servers().contains(follower->leader);
}

bool is_seen_as_it_is(const View& view, NodeId id) {
  const BrokerMemory& memory = broker_at(view, id).memory;
  if (!view.history.brokers[static_cast<std::size_t>(id)].is_registered) return memory.phase == BrokerPhase::down;
  return memory.phase == BrokerPhase::running &&
         (view.config.is_kraft() || memory.zk.state == ZkClient::State::connected);
}

}  // namespace

Duration standstill_of(const View& view, std::size_t consumer, PartitionId p) {
  const NodeId id = node_id(view.config.first_consumer() + consumer);
  const ConsumerMemory& memory = std::get<Consumer>(view.nodes[static_cast<std::size_t>(id)]).memory;
  const PartitionConfig& partition = view.config.partitions[index(p)];
  const NodeId leader = current_leader(view, p);
  if (partition.topic != view.config.consumers[consumer].topic || !memory.joined || memory.failed ||
      leader == kNoNode) {
    return {};
  }
  const auto number = static_cast<std::size_t>(partition.number);
  const Offset position = number < memory.partitions.size() ? memory.partitions[number].position : kUnknownOffset;
  if (std::max<Offset>(position, 0) >= leader_at(view, p, leader)->high_watermark) return {};
  return {view.history.writes.moment.now.us - progress_of(view.history.readers, view.config, id, p).waiting_since.us};
}

bool is_at_work(const View& view) {
  for (std::size_t id = 1; id <= view.config.brokers.size(); ++id) {
    if (!is_seen_as_it_is(view, node_id(id))) return false;
  }
  const Clock clock(view.history.writes.moment.now);
  for (std::size_t i = 0; i < view.config.producers.size(); ++i) {
    const Duration usual = view.config.producers[i].linger + seconds(1);
    const auto is_young = [&](const ProducerBatch& batch) { return !clock.has_elapsed(batch.created, usual); };
    if (!all_open_batches(view, i, is_young)) return false;
  }
  for (std::size_t i = 0; i < view.config.consumers.size(); ++i) {
    for (std::size_t p = 0; p < view.config.partitions.size(); ++p) {
      if (standstill_of(view, i, partition_id(p)) > view.config.consumers[i].fetch_max_wait + seconds(1)) return false;
    }
  }
  return can_be_controlled(view);
}

bool can_be_controlled(const View& view) {
  if (view.config.is_kraft()) return majority_of_voters_runs(view);
  if (!std::get<ZooKeeper>(view.nodes.front()).memory.running) return false;
  const Zxid vacated = view.history.missed_vacancy;
  // A broker that has registered since runs for controller, unless it dies first (KafkaController.startup).
  return vacated == 0 || has_any(view.history.brokers, [&](const BrokerHistory& broker) {
           return broker.is_registered && broker.registered > vacated;
         });
}

bool is_stranded(const View& view, NodeId broker) {
  const RaftMemory* raft = view.config.is_broker(broker) ? raft_at(view, broker) : nullptr;
  return raft != nullptr && (has_epoch_of_dead_candidate(view, raft->epoch) ||
                             has_registered_twice(view, broker_at(view, broker)) || asks_only_others(view, *raft));
}

bool has_ineligible_member(const View& view, PartitionId p) {
  return has_any(history_of(view, p).stored.isr, [&](NodeId member) {
    return raft_at(view, member) != nullptr && has_registered_twice(view, broker_at(view, member));
  });
}

bool is_alive(const View& view, NodeId broker) {
  return can_be_controlled(view) && broker_at(view, broker).memory.phase == BrokerPhase::running &&
         !is_stranded(view, broker);
}

bool is_stuck(const View& view, PartitionId p) {
  const NodeId id = current_leader(view, p);
  if (id == kNoNode) return false;
  const Partition& leader = *leader_at(view, p, id);
  const PartitionHistory& past = history_of(view, p);
  // Before KAFKA-19522 the last known leader is elected even while it shuts down. No ISR with it is accepted.
  if (view.config.is_kraft() && !view.rules.kraft.last_known_leader_must_be_active && past.before.isr.empty() &&
      broker_at(view, id).memory.phase == BrokerPhase::stopping) {
    return true;
  }
  if (leader.pending == PendingIsr::none) return false;
  // Before KAFKA-12686 the answer to an older change could discard this one unsent.
  const AlterPartitionChannel& channel = broker_at(view, id).memory.alter_partition;
  const auto is_of_p = [p](const AlterPartitionItem& item) { return item.partition == p; };
  const bool is_queued = has_any(channel.sent, is_of_p) || has_any(channel.waiting, is_of_p);
  if (!view.rules.isr_change_waits_for_older && !is_queued) return true;
  return is_stranded(view, id) ||
         (leader.partition_epoch < past.stored_epoch && past.replicas[static_cast<std::size_t>(id)].stuck_pending);
}

bool has_missed_its_leader(const View& view, PartitionId p, NodeId replica) {
  const PartitionHistory& past = history_of(view, p);
  return past.replicas[static_cast<std::size_t>(replica)].missed_epoch == past.stored.leader_epoch;
}

bool is_held_back_from_outside(const View& view, PartitionId p) {
  const NodeId id = current_leader(view, p);
  if (id == kNoNode) return false;
  const Partition& leader = *leader_at(view, p, id);
  if (history_of(view, p).replicas[static_cast<std::size_t>(id)].must_look_again) return true;
  const Duration lag = view.config.broker(id).replica_lag_time_max;
  const Instant looked_at = view.history.writes.partitions[index(p)].looked_at;
  return std::any_of(leader.remotes.begin(), leader.remotes.end(), [&](const Remote& remote) {
    return !in_maximal_isr(leader, remote.replica) && remote.log_end <= leader.high_watermark &&
           remote.last_caught_up.us + lag.us >= looked_at.us && !is_alive(view, remote.replica);
  });
}

bool waits_for_the_dead(const View& view, PartitionId p) {
  const PartitionState& stored = history_of(view, p).stored;
  const auto runs = [&](NodeId broker) { return broker_at(view, broker).memory.phase == BrokerPhase::running; };
  // A broker that came back and has not been told of its replicas follows no leader.
  const auto takes_part = [&](NodeId broker) {
    return runs(broker) && broker_at(view, broker).memory.partitions[index(p)].leader_epoch == stored.leader_epoch;
  };
  bool anybody = false;
  for (std::size_t i = 1; i <= view.config.brokers.size(); ++i) anybody |= runs(node_id(i));
  if (anybody && can_be_controlled(view)) return false;
  const Partition* leader = stored.leader == kNoNode ? nullptr : leader_at(view, p, stored.leader);
  const auto is_asked_for = [&](NodeId broker) { return in_maximal_isr(*leader, broker) && !takes_part(broker); };
  return !std::all_of(stored.isr.begin(), stored.isr.end(), takes_part) ||
         (leader != nullptr && has_any(leader->replicas, is_asked_for));
}

bool has_forgotten_leader(const View& view, PartitionId p) {
  if (view.config.is_kraft()) return false;
  for (std::size_t i = 1; i <= view.config.brokers.size(); ++i) {
    const auto id = node_id(i);
    if (!history_of(view, p).assignment.replicas.contains(id) && leader_at(view, p, id) != nullptr) return true;
  }
  return false;
}

bool is_being_copied(const View& view, PartitionId p) {
  const NodeId leader = current_leader(view, p);
  if (copies_at_once(view) || leader == kNoNode) return false;
  const WriteHistory& writes = view.history.writes;
  if (!Clock(writes.moment.now).has_elapsed(writes.partitions[index(p)].looked_at, writes.settles)) return true;
  const Replicas& replicas = history_of(view, p).assignment.replicas;
  return std::any_of(replicas.begin(), replicas.end(), [&](NodeId id) {
    const Partition* follower = replica_at(view, p, id);
    return follower != nullptr && follower->leader == leader && follower->fetch_state == FetchState::fetching &&
           log_at(view, p, id).end() < log_at(view, p, leader).end();
  });
}

Duration longest(const ClusterConfig& config, Duration BrokerSettings::*setting) {
  Duration most;
  for (const BrokerSettings& broker : config.brokers) most = std::max(most, broker.*setting);
  return most;
}

Duration longest_request(const ClusterConfig& config) {
  return std::max(longest(config, &BrokerSettings::request_timeout),
                  longest(config, &BrokerSettings::controller_socket_timeout));
}

Duration failover_time(const ClusterConfig& config) {
  if (config.is_kraft()) {
    const QuorumSettings& quorum = config.quorum;
    return quorum.broker_session_timeout * 5 / 4 + quorum.controller_quorum_fetch_timeout * 2 +
           quorum.controller_quorum_election_timeout * 4 + longest_request(config) + seconds(8);
  }
  return longest(config, &BrokerSettings::zookeeper_session_timeout) + config.zookeeper_tick * 2 +
         longest_request(config) + seconds(10);
}

Duration isr_time(const ClusterConfig& config) {
  return failover_time(config) + longest(config, &BrokerSettings::replica_socket_timeout) +
         longest(config, &BrokerSettings::replica_lag_time_max) * 2;
}

}  // namespace model
