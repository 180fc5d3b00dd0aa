#include "model/invariants/gaps/standstill_gaps.h"

#include "model/client/libraries.h"
#include "model/invariants/gaps/gap_history.h"
#include "model/invariants/history/copy_history.h"
#include "model/invariants/liveness.h"
#include "model/invariants/view.h"

namespace model {
namespace {

bool has_epoch_of_dead_candidate(const View& view, NodeId broker) {
  if (raft_at(view, broker) == nullptr) return false;
  const LeaderEpoch own = raft_disk_at(view, broker)->election.epoch;
  bool is_known = false;
  for (const NodeId voter : view.history.quorum.voters) {
    const RaftDisk& disk = *raft_disk_at(view, voter);
    if (raft_at(view, voter) != nullptr && disk.election.epoch >= own) return false;
    // A voter with a new disk has forgotten its epochs.
    is_known = is_known || disk.election.epoch >= own || disk.directory > 1;
  }
  return is_known;
}

// The whole ISR has records above the high watermark. The high watermark waited for a replica outside the ISR that had
// caught up, and that replica has died since.
bool is_held_back_from_outside(const View& view, PartitionId p, NodeId id) {
  const Partition& leader = *leader_at(view, p, id);
  const PartitionWrites& writes = view.history.writes.partitions[index(p)];
  if (!writes.able_since || leader.high_watermark >= log_at(view, p, id).end()) return false;
  const auto lacks_records = [&](NodeId member) { return log_at(view, p, member).end() <= leader.high_watermark; };
  if (has_any(history_of(view, p).stored.isr, lacks_records)) return false;
  const Duration lag = view.config.broker(id).replica_lag_time_max;
  bool has_waited = false;
  for (const Remote& remote : leader.remotes) {
    if (remote.log_end > leader.high_watermark) continue;
    if (in_maximal_isr(leader, remote.replica)) return false;
    has_waited |= remote.last_caught_up.us + lag.us >= writes.looked_at.us && !is_alive(view, remote.replica);
  }
  return has_waited;
}

bool withholds_latest_offset(const View& view, PartitionId p, NodeId id) {
  const Partition& leader = *leader_at(view, p, id);
  if (view.history.writes.partitions[index(p)].able_since || leader.high_watermark >= leader.epoch_start) return false;
  const PartitionConfig& partition = view.config.partitions[index(p)];
  for (std::size_t i = 0; i < view.config.consumers.size(); ++i) {
    const auto& read = std::get<Consumer>(view.nodes[view.config.first_consumer() + i]).memory.partitions;
    const auto number = static_cast<std::size_t>(partition.number);
    if (view.config.consumers[i].topic == partition.topic && number < read.size() &&
        read[number].state == PositionState::awaits_reset)
      return true;
  }
  return false;
}

// The controller's request to delete the replica is lost only with a session or with the controller.
bool is_forgotten(const View& view, PartitionId p, NodeId host) {
  const Partition* replica =
      history_of(view, p).assignment.replicas.contains(host) ? nullptr : replica_at(view, p, host);
  return replica != nullptr && (view.history.brokers[static_cast<std::size_t>(host)].registrations > 1 ||
                                replica->controller_epoch < view.history.controller_epoch);
}

// The writes to a forgotten leader also delay the other partitions on their connection.
void open_forgotten_replicas(History& history, const View& view, PartitionId p) {
  for (const NodeId host : history_of(view, p).hosts) {
    if (!is_forgotten(view, p, host)) continue;
    open_standstill(history, view, gap_of(GapId::forgotten_leader, p));
    for (std::size_t i = 0; leader_at(view, p, host) != nullptr && i < history.partitions.size(); ++i) {
      if (history.partitions[i].stored.leader == host)
        open_standstill(history, view, gap_of(GapId::forgotten_leader, partition_id(i)));
    }
  }
}

template <typename Matches>
bool has_batch_in_flight(const ProducerMemory& memory, Matches matches) {
  for (const ProducerLink& link : memory.links) {
    for (const ProducerRequest& request : link.in_flight) {
      if (has_any(request.batches, [&](const ProducerBatch& batch) { return matches(request, batch); })) return true;
    }
  }
  return false;
}

bool has_batch_behind_younger(const View& view, NodeId producer) {
  const Clock clock(view.history.writes.moment.now);
  const ProducerConfig& config = view.config.producer(producer);
  const auto is_overdue = [&](const ProducerBatch& batch) {
    return clock.has_elapsed(batch.created, config.delivery_timeout);
  };
  const auto is_blocked = [&](const ProducerPartition& partition) {
    const auto& queue = partition.accumulated;
    return !queue.empty() && queue.front().attempts > 0 && !is_overdue(queue.front()) && has_any(queue, is_overdue);
  };
  if (config.enable_idempotence) return false;
  const ProducerMemory& memory = producer_at(view, producer).memory;
  const auto is_sent_after_younger = [&](const ProducerRequest& later, const ProducerBatch& batch) {
    return has_batch_in_flight(memory, [&](const ProducerRequest& request, const ProducerBatch& other) {
      return request.number < later.number && other.partition == batch.partition && !is_overdue(other);
    });
  };
  return has_any(memory.partitions, is_blocked) ||
         has_batch_in_flight(memory, [&](const ProducerRequest& request, const ProducerBatch& batch) {
           return is_overdue(batch) && is_sent_after_younger(request, batch);
         });
}

bool is_buffer_held_by_offline_partition(const View& view, std::size_t producer) {
  const auto can_be_written = [&](const ProducerBatch& batch) {
    return view.history.writes.partitions[index(batch.partition)].able_since &&
           is_alive(view, history_of(view, batch.partition).stored.leader);
  };
  return producer_at(view, view.config.producer_id(producer)).memory.buffer_is_full &&
         !all_open_batches(view, producer, can_be_written);
}

// A producer's thread may go to sleep just before a request times out, and for as long again (NetworkClient.poll).
bool first_tries_dead_broker(const View& view, NodeId producer) {
  const Clock clock(view.history.writes.moment.now);
  const ProducerConfig& config = view.config.producer(producer);
  const Duration limit = config.request_timeout + timeout_check(library_rules(config.library), config.request_timeout);
  return has_any(producer_at(view, producer).memory.links, [&](const ProducerLink& link) {
    const BrokerMemory& broker = broker_at(view, link.broker).memory;
    if (link.failures > 0) return false;
    if (link.in_flight.empty()) return link.state == LinkState::connecting && broker.phase == BrokerPhase::down;
    // A new process knows nothing of the connections of the dead one.
    const auto is_link = [&](const Served& served) { return served.via == connection_of(producer, link); };
    return !has_any(broker.served, is_link) && !clock.has_elapsed(link.in_flight.front().sent, limit);
  });
}

bool is_unfenced_after_death(const View& view, NodeId broker) {
  const BrokerHistory& past = view.history.brokers[static_cast<std::size_t>(broker)];
  const Duration session = view.config.quorum.broker_session_timeout * 5 / 4;
  return past.is_registered && broker_at(view, broker).memory.phase == BrokerPhase::down &&
         !Clock(view.history.writes.moment.now).has_elapsed(past.unfenced_at, session);
}

void open_standstills_of_cluster(History& history, const View& view) {
  for (const auto& [writer, backlog] : history.writes.backlogs) {
    if (!Clock(history.writes.moment.now).has_elapsed(backlog.moved_in_vain, kSlowButWorking))
      open_standstill(history, view, gap_of(GapId::request_backlog, writer.first));
  }
  for (std::size_t i = 0; i < view.config.producers.size(); ++i) {
    const NodeId producer = view.config.producer_id(i);
    if (has_batch_behind_younger(view, producer)) open_standstill(history, view, gap_of(GapId::expiry_order, producer));
    if (first_tries_dead_broker(view, producer)) open_standstill(history, view, gap_of(GapId::unused_leader, producer));
    if (is_buffer_held_by_offline_partition(view, i))
      open_standstill(history, view, gap_of(GapId::shared_buffer, producer));
  }
  const GapId obstacle = obstacle_to_controller(view);
  if (obstacle != GapId::none) open_standstill(history, view, gap_of(obstacle));
  if (obstacle == GapId::no_controller || !view.config.is_kraft()) return;
  const auto votes = [&](NodeId id) { return history.quorum.voters.contains(id) && raft_at(view, id) != nullptr; };
  if (!has_any(view.config.bootstrap_servers(), votes))
    open_standstill(history, view, gap_of(GapId::no_bootstrap_voter));
  for (std::size_t id = 1; id <= view.config.brokers.size(); ++id) {
    if (has_epoch_of_dead_candidate(view, node_id(id)))
      open_standstill(history, view, gap_of(GapId::dead_candidate, node_id(id)));
    if (is_unfenced_after_death(view, node_id(id)))
      open_standstill(history, view, gap_of(GapId::late_heartbeat, node_id(id)));
  }
}

void open_standstills_of_partition(History& history, const View& view, PartitionId p) {
  open_forgotten_replicas(history, view, p);
  const NodeId leader = current_leader(view, p);
  if (leader == kNoNode) return;
  if (is_held_back_from_outside(view, p, leader))
    open_standstill(history, view, gap_of(GapId::high_watermark_rests, p));
  if (withholds_latest_offset(view, p, leader)) open_standstill(history, view, gap_of(GapId::offset_not_available, p));
  if (view.config.data_takes_time ? is_being_copied(view, p, leader) : is_limited_by_fetch_size(view, p, leader))
    open_standstill(history, view, gap_of(GapId::still_copying, p));
}

}  // namespace

void look_at_standstills(History& history, const View& view) {
  open_standstills_of_cluster(history, view);
  for (std::size_t p = 0; p < history.partitions.size(); ++p)
    open_standstills_of_partition(history, view, partition_id(p));
  close_past_standstills(history);
}

}  // namespace model
