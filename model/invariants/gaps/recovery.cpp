#include "model/invariants/gaps/recovery.h"

#include <algorithm>

#include "model/invariants/history/machine_losses.h"
#include "model/invariants/liveness.h"
#include "model/invariants/view.h"
#include "model/rules/gaps.h"

namespace model {
namespace {

// --- the cluster ----------------------------------------------------------------------------------

// ZooKeeper mode. Null: no broker acts as controller in the stored controller epoch.
const Controller* zookeeper_controller(const View& view) {
  const NodeId id = view.history.controller;
  if (id == kNoNode) return nullptr;
  const Controller& controller = broker_at(view, id).memory.controller;
  return is_active(controller, id) && controller.epoch == view.history.controller_epoch ? &controller : nullptr;
}

// KRaft mode: the active controller's metadata, with the records that are not committed yet. Null: no controller is
// active in the quorum's latest epoch.
const MetadataImage* active_image(const View& view) {
  const NodeId id = view.history.controller;
  const QuorumController* controller = id == kNoNode ? nullptr : controller_at(view, id);
  const bool is_current =
      controller != nullptr && is_active(*controller) && controller->claim_epoch == view.history.quorum.highest_led;
  return is_current ? &image_of(*controller) : nullptr;
}

bool is_cluster_healthy(const View& view) {
  if (!can_have_controller(view)) return false;
  return view.config.is_kraft() ? active_image(view) != nullptr : zookeeper_controller(view) != nullptr;
}

// --- replicas -------------------------------------------------------------------------------------

// Some of the lost records may never have been committed, and then no leader has them.
bool is_replica_healthy(const View& view, PartitionId p, NodeId id) {
  if (!misses_what_it_lost(view, p, id)) return true;
  const NodeId leader = current_leader(view, p);
  if (leader == kNoNode || leader == id || misses_what_it_lost(view, p, leader)) return false;
  const auto is_deposed_leader = [&](NodeId host) { return host != leader && leader_at(view, p, host) != nullptr; };
  const Log& log = log_at(view, p, leader);
  return !has_any(history_of(view, p).hosts, is_deposed_leader) &&
         view.logs.agree_until(p, leader, log, id, log_at(view, p, id), kNoBound) >= log.end();
}

// --- records --------------------------------------------------------------------------------------

bool has_decision_under_way(const View& view, PartitionId p) {
  if (view.config.is_kraft()) {
    const MetadataImage* image = active_image(view);
    return image == nullptr || image->partitions[index(p)].partition_epoch != history_of(view, p).stored_epoch;
  }
  const Controller* controller = zookeeper_controller(view);
  return controller == nullptr || controller->busy || !controller->queue.empty();
}

bool knows_stored_state(const View& view, PartitionId p, NodeId id) {
  const PartitionHistory& past = history_of(view, p);
  const Partition& leader = *leader_at(view, p, id);
  if (!view.history.brokers[static_cast<std::size_t>(id)].is_registered || !is_known_to_cluster(view, id)) return false;
  if (leader.partition_epoch != past.stored_epoch || leader.pending != PendingIsr::none) return false;
  const AlterPartitionChannel& channel = broker_at(view, id).memory.alter_partition;
  const auto is_of_partition = [p](const AlterPartitionItem& item) { return item.partition == p; };
  if (has_any(channel.sent, is_of_partition) || has_any(channel.waiting, is_of_partition)) return false;
  if (view.config.is_kraft() && published_min_insync_replicas(view, p, id) != past.min_insync_replicas) return false;
  return leader.replicas == past.assignment.replicas && without(past.stored.isr, leader.replicas).empty() &&
         without(past.eligible_leader_replicas, leader.replicas).empty();
}

bool is_in_step(const View& view, PartitionId p, NodeId id, NodeId host) {
  const PartitionHistory& past = history_of(view, p);
  const Partition& leader = *leader_at(view, p, id);
  const Partition* replica = replica_at(view, p, host);
  const bool is_down = broker_at(view, host).memory.phase == BrokerPhase::down;
  const bool must_follow = past.stored.isr.contains(host) || (!is_down && past.assignment.replicas.contains(host));
  if (replica == nullptr ? must_follow : replica->leader_epoch != leader.leader_epoch) return false;
  const Log& log = log_at(view, p, host);
  if (view.logs.agree_until(p, id, log_at(view, p, id), host, log, kNoBound) < log.end()) return false;
  const Remote* remote = find_remote(leader, host);
  if (past.stored.isr.contains(host) && remote != nullptr && remote->log_end > log.end()) return false;
  const bool may_lead = past.stored.isr.contains(host) || past.eligible_leader_replicas.contains(host);
  return !may_lead || log.end() >= leader.high_watermark;
}

bool are_logs_healthy(const View& view, PartitionId p) {
  const NodeId id = current_leader(view, p);
  if (id == kNoNode || !knows_stored_state(view, p, id) || has_decision_under_way(view, p)) return false;
  return std::ranges::all_of(history_of(view, p).hosts,
                             [&](NodeId host) { return host == id || is_in_step(view, p, id, host); });
}

bool is_consumer_current(const View& view, std::size_t consumer, PartitionId p, Instant since) {
  const ConsumerMemory& memory = std::get<Consumer>(view.nodes[view.config.first_consumer() + consumer]).memory;
  const PartitionConfig& partition = view.config.partitions[index(p)];
  const auto number = static_cast<std::size_t>(partition.number);
  const bool is_real = view.config.is_real(view.config.consumer_id(consumer));
  if (!is_real &&
      (partition.topic != view.config.consumers[consumer].topic || memory.failed || number >= memory.partitions.size()))
    return true;
  for (const ConsumerLink& link : memory.links) {
    if (has_any(link.in_flight, [&](const ConsumerRequest& request) { return request.sent.us <= since.us; }))
      return false;
  }
  if (is_real) return true;
  const ConsumerPartition& reader = memory.partitions[number];
  if (reader.state == PositionState::unassigned) return true;
  if (reader.state == PositionState::awaits_reset) return reader.reset_reason == ResetReason::no_position;
  const PartitionState& stored = history_of(view, p).stored;
  const bool is_validated =
      reader.position_leader_epoch == kNoEpoch || reader.position_leader_epoch == stored.leader_epoch;
  return reader.state == PositionState::fetching && is_validated &&
         reader.position <= leader_at(view, p, stored.leader)->high_watermark;
}

bool are_clients_current(const View& view, PartitionId p, Instant since) {
  const auto is_newer = [&](const ProducerBatch& batch) { return batch.partition != p || batch.created.us > since.us; };
  for (std::size_t i = 0; i < view.config.producers.size(); ++i) {
    if (!all_open_batches(view, i, is_newer)) return false;
  }
  for (std::size_t i = 0; i < view.config.consumers.size(); ++i) {
    if (!is_consumer_current(view, i, p, since)) return false;
  }
  return true;
}

// No consumer can notice that an epoch was used twice. It reads on in the other log once that has reached its position.
bool has_reader_on_other_fork(const View& view, PartitionId p, const Log& log) {
  const PartitionConfig& partition = view.config.partitions[index(p)];
  return has_any(view.history.readers.validating, [&](NodeId consumer) {
    if (view.config.consumer(consumer).topic != partition.topic) return false;
    const ReaderProgress& read = progress_of(view.history.readers, view.config, consumer, p);
    const auto& held = std::get<Consumer>(view.nodes[static_cast<std::size_t>(consumer)]).memory.partitions;
    const auto number = static_cast<std::size_t>(partition.number);
    if (number >= held.size() || held[number].state != PositionState::fetching) return false;
    return read.last_epoch != kNoEpoch && log.start < read.next && read.next <= log.end() &&
           log.batches[first_batch_at(log, read.next - 1)].epoch > read.last_epoch;
  });
}

bool are_records_healthy(const View& view, OpenGap& gap) {
  const PartitionId p = gap.what.partition;
  if (!are_logs_healthy(view, p)) {
    gap.healthy_since.reset();
    return false;
  }
  const NodeId leader = current_leader(view, p);
  if (!gap.healthy_since) {
    gap.healthy_since = view.history.writes.moment.now;
    gap.healthy_end = log_at(view, p, leader).end();
  }
  if (row_of(gap.what.gap).damages.overlaps({Property::log_agreement}) &&
      has_reader_on_other_fork(view, p, log_at(view, p, leader)))
    return false;
  return leader_at(view, p, leader)->high_watermark >= gap.healthy_end &&
         are_clients_current(view, p, *gap.healthy_since);
}

bool is_partition_healthy(const View& view, OpenGap& gap) {
  const PartitionHistory& past = history_of(view, gap.what.partition);
  const auto is_missing = [&](NodeId replica) {
    const Partition* hosted = replica_at(view, gap.what.partition, replica);
    const bool has_stopped = hosted != nullptr && hosted->fetch_state == FetchState::failed;
    return is_alive(view, replica) && (has_stopped || !past.stored.isr.contains(replica));
  };
  return are_records_healthy(view, gap) && !is_being_reassigned(past.assignment) &&
         !has_any(past.assignment.replicas, is_missing);
}

// --- nodes ----------------------------------------------------------------------------------------

bool follows_quorum(const View& view, NodeId id) {
  const RaftMemory* raft = raft_at(view, id);
  if (raft == nullptr) return true;
  const auto* follower = std::get_if<Follower>(&raft->state);
  return raft->epoch == view.history.quorum.highest_led &&
         (is_leader(*raft) || (follower != nullptr && !follower->fetch_timed_out));
}

// The cluster must have an active controller.
bool is_written_off(const View& view, NodeId id) {
  const auto counts_on_it = [&](const PartitionHistory& past) {
    return past.stored.leader == id || (past.stored.leader != kNoNode && past.stored.isr.contains(id));
  };
  const BrokerRegistration* newest = view.config.is_kraft() ? find_broker(*active_image(view), id) : nullptr;
  if (newest != nullptr && !newest->fenced) return false;
  return !view.history.brokers[static_cast<std::size_t>(id)].is_registered &&
         !has_any(view.history.partitions, counts_on_it);
}

bool knows_its_leaders(const View& view, NodeId id) {
  for (std::size_t i = 0; i < view.history.partitions.size(); ++i) {
    const PartitionHistory& past = view.history.partitions[i];
    if (past.stored.leader == kNoNode || !past.assignment.replicas.contains(id)) continue;
    const Partition* replica = replica_at(view, partition_id(i), id);
    if (replica == nullptr || replica->leader_epoch != past.stored.leader_epoch) return false;
  }
  return true;
}

bool has_own_registration(const View& view, NodeId id) {
  const MetadataImage* image = active_image(view);
  const BrokerRegistration* known = image == nullptr ? nullptr : find_broker(*image, id);
  const BrokerEpoch own = broker_at(view, id).memory.broker_epoch;
  return known != nullptr && known->broker_epoch == own && is_active(*image, id) &&
         view.history.brokers[static_cast<std::size_t>(id)].session == own;
}

bool is_broker_healthy(const View& view, NodeId id) {
  const BrokerMemory& memory = broker_at(view, id).memory;
  if (!is_cluster_healthy(view)) return false;
  if (memory.phase == BrokerPhase::down) return is_written_off(view, id);
  if (!is_alive(view, id) || !view.history.brokers[static_cast<std::size_t>(id)].is_registered) return false;
  const bool has_metadata =
      view.config.is_kraft() ? has_own_registration(view, id) && follows_quorum(view, id)
                             : memory.controller_epoch == view.history.controller_epoch && knows_live_brokers(view, id);
  return has_metadata && knows_its_leaders(view, id);
}

bool waits_for_tcp(const View& view, NodeId client) {
  const auto waits = [](const auto& link) { return link.state == LinkState::connecting && link.is_left_to_tcp; };
  const Node& node = view.nodes[static_cast<std::size_t>(client)];
  if (view.config.is_producer(client)) return has_any(std::get<Producer>(node).memory.links, waits);
  return has_any(std::get<Consumer>(node).memory.links, waits) || waits(std::get<Consumer>(node).memory.group.link);
}

bool is_client_healthy(const View& view, NodeId id) {
  if (waits_for_tcp(view, id)) return false;
  if (!view.config.is_producer(id)) return knows_running_broker(view, id);
  const Clock clock(view.history.writes.moment.now);
  const Duration limit = view.config.producer(id).delivery_timeout;
  const auto is_in_time = [&](const ProducerBatch& batch) { return !clock.has_elapsed(batch.created, limit); };
  return knows_running_broker(view, id) && all_open_batches(view, view.config.producer_index(id), is_in_time);
}

bool has_request_backlog(const View& view, NodeId producer) {
  return has_any(producer_at(view, producer).memory.links, [](const ProducerLink& link) {
    return std::ranges::any_of(link.in_flight, &ProducerRequest::is_backlogged);
  });
}

bool is_node_healthy(const View& view, NodeId id) {
  if (view.config.is_broker(id)) return is_broker_healthy(view, id);
  return raft_disk_at(view, id) != nullptr ? follows_quorum(view, id) : is_client_healthy(view, id);
}

}  // namespace

bool knows_running_broker(const View& view, NodeId client) {
  const Node& node = view.nodes[static_cast<std::size_t>(client)];
  const Brokers& known = view.config.is_producer(client) ? std::get<Producer>(node).memory.brokers
                                                         : std::get<Consumer>(node).memory.brokers;
  if (!known.empty()) return has_any(known, [&](NodeId broker) { return is_alive(view, broker); });
  const BootstrapIds& list = view.config.bootstrap_of(client);
  if (list.empty()) return true;
  for (std::size_t id = 1; id <= view.config.brokers.size(); ++id) {
    if (view.config.is_listed(list, node_id(id)) && is_alive(view, node_id(id))) return true;
  }
  return false;
}

bool knows_live_brokers(const View& view, NodeId broker) {
  const Brokers& known = broker_at(view, broker).memory.cached_live;
  for (std::size_t id = 1; id <= view.config.brokers.size(); ++id) {
    if (view.history.brokers[id].is_registered && !known.contains(node_id(id))) return false;
  }
  return true;
}

bool has_current_metadata(const View& view, NodeId broker) {
  const auto& cached = broker_at(view, broker).memory.cached;
  for (std::size_t p = 0; p < cached.size(); ++p) {
    const PartitionHistory& past = view.history.partitions[p];
    if (past.created && cached[p].leader_epoch < past.stored.leader_epoch) return false;
  }
  return knows_live_brokers(view, broker);
}

bool is_healthy_again(const View& view, OpenGap& gap) {
  switch (row_of(gap.what.gap).scope) {
    case GapScope::replica:
      return is_replica_healthy(view, gap.what.partition, gap.what.broker);
    case GapScope::records:
      return are_records_healthy(view, gap);
    case GapScope::partition:
      return is_partition_healthy(view, gap);
    case GapScope::node:
      if (gap.what.gap == GapId::request_backlog) return !has_request_backlog(view, gap.what.broker);
      if (gap.what.gap == GapId::late_metadata && is_alive(view, gap.what.broker) &&
          !has_current_metadata(view, gap.what.broker))
        return false;
      return is_node_healthy(view, gap.what.broker);
    case GapScope::cluster:
      return is_cluster_healthy(view);
  }
  return false;
}

}  // namespace model
