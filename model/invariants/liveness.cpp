#include "model/invariants/liveness.h"

#include <algorithm>

#include "model/data/first_isr.h"
#include "model/raft/member.h"
#include "model/rules/gaps.h"

namespace model {
namespace {

// A leader has written its own removal from the voters, and `other` lacks that record. It no longer stands for election
// (QuorumState.transitionToCandidate), and votes for no shorter log. Raft lets it stand until the record is committed
// (Ongaro, section 4.2.2).
bool has_left_unheard(const View& view, NodeId former, NodeId other) {
  const LoggedVoters logged = logged_voters(view.config, raft_disk_at(view, former)->log);
  return logged.at >= raft_disk_at(view, other)->log.end() && !nodes_of(logged.voters).contains(former);
}

// By its own log, the node is an observer. It has fetched from a node that no longer leads.
bool clings_to_former_leader(const View& view, NodeId node) {
  const RaftMemory& raft = *raft_at(view, node);
  const auto* follower = std::get_if<Follower>(&raft.state);
  if (follower == nullptr || !follower->has_fetched) return false;
  const auto is_self = [&](const ReplicaKey& voter) { return voter == raft.self || voter == ReplicaKey{node, 0}; };
  const RaftMemory* leader = raft_at(view, follower->leader);
  return !has_any(voters_of(view.config, raft_disk_at(view, node)->log), is_self) &&
         (leader == nullptr || !is_leader(*leader));
}

// A voter with a new disk is no voter (KIP-853).
template <typename Refuses>
bool has_running_majority(const View& view, const Voters& voters, Refuses refuses) {
  const auto votes = [&](const ReplicaKey& voter) {
    return raft_at(view, voter.node) != nullptr && !refuses(voter.node) &&
           (voter.directory == 0 || voter.directory == raft_disk_at(view, voter.node)->directory);
  };
  return 2 * std::ranges::count_if(voters, votes) > std::ssize(voters);
}
bool never_refuses(NodeId /*voter*/) { return false; }

Voters committed_voters(const View& view) {
  if (!view.history.quorum.voter_keys.empty()) return view.history.quorum.voter_keys;
  return view.config.quorum.kraft_version > 0 ? first_voters(view.config) : voters_of(view.config, {});
}

bool is_seen_as_it_is(const View& view, NodeId id) {
  const BrokerMemory& memory = broker_at(view, id).memory;
  if (!view.history.brokers[static_cast<std::size_t>(id)].is_registered) return memory.phase == BrokerPhase::down;
  return memory.phase == BrokerPhase::running &&
         (view.config.is_kraft() || memory.zk.state == ZkClient::State::connected);
}

// The scenario has stopped the replica's fetcher. That ends with the first leader epoch, or with the broker's process.
bool is_still_held_back(const View& view, PartitionId p, NodeId replica) {
  const Partition* follower = replica_at(view, p, replica);
  return starts_behind(view.config, p, replica) && history_of(view, p).stored.leader_epoch == 0 &&
         follower != nullptr && follower->fetch_state == FetchState::failed;
}

}  // namespace

bool is_able_to_follow(const View& view, PartitionId p, NodeId replica) {
  return is_alive(view, replica) && !is_still_held_back(view, p, replica);
}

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
  if (memory.member.stage != MemberStage::unsubscribed &&
      (number >= memory.partitions.size() || memory.partitions[number].state == PositionState::unassigned))
    return {};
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
  return can_have_controller(view);
}

bool has_running_broker(const View& view) {
  for (std::size_t id = 1; id <= view.config.brokers.size(); ++id) {
    if (is_alive(view, node_id(id))) return true;
  }
  return false;
}

bool can_have_controller(const View& view) {
  if (view.config.is_kraft()) return has_running_majority(view, committed_voters(view), never_refuses);
  return std::get<ZooKeeper>(view.nodes.front()).memory.running;
}

// The voters are read from the disks, so that a node's wrong belief cannot excuse a missing controller. A log with an
// outdated set of voters cannot win, so it excuses nothing either.
GapId obstacle_to_controller(const View& view) {
  if (!can_have_controller(view)) return GapId::no_controller;
  if (!view.config.is_kraft() || view.config.quorum.kraft_version == 0) return GapId::none;
  const Voters committed = committed_voters(view);
  for (const NodeId candidate : nodes_of(committed)) {
    if (raft_at(view, candidate) == nullptr) continue;
    const LoggedVoters own = logged_voters(view.config, raft_disk_at(view, candidate)->log);
    if (own.voters != committed && own.at < committed_end(view.history.quorum)) continue;
    const auto has_left = [&](NodeId voter) { return has_left_unheard(view, voter, candidate); };
    const auto refuses = [&](NodeId voter) { return has_left(voter) || clings_to_former_leader(view, voter); };
    if (!has_running_majority(view, own.voters, never_refuses)) return GapId::uncommitted_voters;
    if (!has_running_majority(view, own.voters, has_left)) return GapId::removed_leader;
    if (has_gap(view.rules, GapId::added_voter) && !has_running_majority(view, own.voters, refuses))
      return GapId::added_voter;
  }
  return GapId::none;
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
  // A controlled shutdown that fails is still part of its fault. The margin below covers Kafka's default retries.
  const auto retry_time = [](const BrokerSettings& broker) {
    return broker.controlled_shutdown_retry_backoff * broker.controlled_shutdown_max_retries;
  };
  Duration longer_shutdown;
  for (const BrokerSettings& broker : config.brokers)
    longer_shutdown = std::max(longer_shutdown, retry_time(broker) - retry_time(BrokerSettings{}));
  return longer_shutdown + longest(config, &BrokerSettings::zookeeper_session_timeout) + config.zookeeper_tick * 2 +
         longest_request(config) + seconds(10);
}

Duration isr_time(const ClusterConfig& config) {
  return failover_time(config) + longest(config, &BrokerSettings::replica_socket_timeout) +
         longest(config, &BrokerSettings::replica_lag_time_max) * 2;
}

// A fetch waits for fetch.max.wait.ms, and a follower that serves it learns the high watermark one fetch late. After an
// election the consumer asks for metadata and validates its position, each after a back-off. The rest is for networks
// and disks that are slow but work.
Duration read_time(const ClusterConfig& config, const ConsumerConfig& consumer) {
  return consumer.group_join + consumer.fetch_max_wait * 2 + consumer.retry_backoff_max * 2 +
         longest(config, &BrokerSettings::replica_fetch_wait_max) + seconds(3);
}
Duration longest_read_time(const ClusterConfig& config) {
  Duration most;
  for (const ConsumerConfig& consumer : config.consumers) most = std::max(most, read_time(config, consumer));
  return most;
}
// A fetch that a fault has left without an answer ends after the consumer's request.timeout.ms.
Duration read_time_after_faults(const ClusterConfig& config) {
  Duration most;
  for (const ConsumerConfig& consumer : config.consumers) most = std::max(most, consumer.request_timeout);
  return std::max(isr_time(config), most) + longest_read_time(config);
}

}  // namespace model
