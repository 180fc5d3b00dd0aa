// The controller's requests LeaderAndIsr, UpdateMetadata and StopReplica (server/ReplicaManager.becomeLeaderOrFollower,
// maybeUpdateMetadataCache, stopReplicas), and how a replica changes its role (cluster/Partition.makeLeader,
// makeFollower).
#include <algorithm>
#include <utility>

#include "model/broker/broker.h"
#include "model/data/first_isr.h"
#include "model/rules/gaps.h"
#include "model/rules/rules.h"

namespace model {
namespace {

// A broker refuses a control request for an older incarnation of itself, then one from an older controller. This is
// Kafka's order.
ErrorCode check_control_request(const Context& context, Broker& broker, const ConnectionId& via,
                                BrokerEpoch broker_epoch, ControllerEpoch controller_epoch) {
  BrokerMemory& memory = broker.memory;
  const bool is_early = !context.rules.recovery.newer_broker_epoch_is_accepted && broker_epoch > memory.broker_epoch;
  if (context.rules.requests_name_broker_epoch &&
      (is_early || !context.rules.accepts_broker_epoch(broker_epoch, memory.broker_epoch))) {
    if (broker_epoch > memory.broker_epoch) enters_gap(context, gap_of(GapId::early_control_request, broker.id));
    context.tell(
        RequestFenced{via.client, ErrorCode::stale_broker_epoch, false, {}, broker_epoch, memory.broker_epoch});
    return ErrorCode::stale_broker_epoch;
  }
  if (!context.rules.accepts_controller_epoch(controller_epoch, memory.controller_epoch)) {
    context.tell(RequestFenced{
        via.client, ErrorCode::stale_controller_epoch, false, {}, controller_epoch, memory.controller_epoch});
    return ErrorCode::stale_controller_epoch;
  }
  memory.controller_epoch = controller_epoch;
  context.tell(ControlRequestApplied{via.client, controller_epoch, broker_epoch});
  return ErrorCode::none;
}

// Opens the log when the first LeaderAndIsr names the partition. The high watermark is that of the last checkpoint. For
// a new log the broker reads the topic's configuration from ZooKeeper, which also delays its next ping by a third of a
// session (LogManager.getOrCreateLog, ZkConfigRepository). In KRaft mode the image has the configuration.
void open_log(const Context& context, Broker& broker, PartitionId p) {
  Partition& partition = broker.partition(p);
  if (partition.hosted) return;
  partition.hosted = true;
  PartitionDisk& disk = broker.disk.partitions[index(p)];
  partition.high_watermark = std::min(disk.checkpoint, disk.log.end());
  const RecoveryRules& rules = context.rules.recovery;
  const Offset stored = rules.high_watermark_starts_at_checkpoint ? disk.checkpoint : disk.log.end();
  const Offset recovered = rules.checkpoint_is_capped_by_log ? std::min(stored, disk.log.end()) : stored;
  if (recovered != partition.high_watermark)  // only with a planted defect
    context.tell(HighWatermarkMoved{p, std::exchange(partition.high_watermark, recovered), recovered, false});
  if (disk.created) return;
  disk.created = true;
  if (broker.memory.kraft) return;
  const TopicId topic = context.config.partitions[index(p)].topic;
  if (std::exchange(broker.memory.has_created_log, true)) return read_log_settings(context, broker, topic);
  const StartupTimes& times = context.config.startup;
  context.arm({TimerKind::first_log, static_cast<std::uint32_t>(topic)}, times.first_log_min, times.first_log_max);
}

void rebuild_remotes(Partition& partition, NodeId self) {
  SmallVec<Remote, 2> remotes;
  for (const NodeId replica : partition.replicas) {
    if (replica == self) continue;
    const Remote* known = find_remote(partition, replica);
    remotes.push_back(known != nullptr ? *known : Remote{});
    remotes.back().replica = replica;
  }
  partition.remotes = std::move(remotes);
}

// Replica.resetReplicaState: what a leader still knows about the other replicas in its new epoch.
void reset_remotes(const Context& context, Partition& partition, bool was_leader) {
  for (Remote& remote : partition.remotes) {
    const Instant if_in_isr = partition.isr.contains(remote.replica) ? context.clock.now() : kNever;
    remote.last_fetch_leader_end = was_leader ? partition.epoch_start : kUnknownOffset;
    remote.last_fetch = was_leader ? if_in_isr : kNever;
    remote.last_caught_up = if_in_isr;
    remote.connection = 0;  // no fetch has arrived in this epoch
  }
}

// An accepted LeaderAndIsr always begins a new leader epoch. In KRaft mode the metadata also has changes of the ISR
// within an epoch.
bool begins_epoch(const Broker& broker, const LeaderAndIsrPartition& item) {
  return !broker.memory.kraft || item.leader_epoch > broker.memory.partitions[index(item.partition)].leader_epoch;
}

void begin_leader_epoch(const Context& context, Broker& broker, const LeaderAndIsrPartition& item, bool was_leader) {
  const PartitionId p = item.partition;
  Partition& partition = broker.partition(p);
  partition.epoch_start = broker.log(p).end();
  if (context.rules.new_leader_notes_its_epoch) assign_epoch(broker.log(p), item.leader_epoch, partition.epoch_start);
  reset_remotes(context, partition, was_leader);
}

// The leader has missed at least one epoch, and knows a member of the ISR to have records that are not committed.
bool trusts_old_log_ends(const Partition& partition, const LeaderAndIsrPartition& item) {
  return partition.role == Role::leader && item.leader_epoch > partition.leader_epoch + 1 &&
         has_any(partition.remotes, [&](const Remote& remote) {
           return remote.log_end > partition.high_watermark && item.isr.contains(remote.replica);
         });
}

// The metadata repeats what the answer to an earlier AlterPartition has said, and the leader has asked for a larger ISR
// since.
bool repeats_known_state(const Broker& broker, const Partition& partition, const LeaderAndIsrPartition& item) {
  return broker.memory.kraft && partition.pending == PendingIsr::expand &&
         item.partition_epoch == partition.partition_epoch;
}

}  // namespace

void read_log_settings(const Context& context, Broker& broker, TopicId topic) {
  zk_request(context, broker, ZkOwner::nobody, 0, zk_single(zk_read(ZkOpType::get, paths::topic_config(topic), false)));
}

void make_leader(const Context& context, Broker& broker, const LeaderAndIsrPartition& item) {
  const PartitionId p = item.partition;
  Partition& partition = broker.partition(p);
  if (context.rules.skips_older_partition_epoch && item.partition_epoch < partition.partition_epoch) return;
  if (repeats_known_state(broker, partition, item) && !enters_gap(context, gap_of(GapId::forgotten_isr_change, p)))
    return;
  wake_followers(broker, p);
  stop_fetching(context, broker, p);
  open_log(context, broker, p);
  if (trusts_old_log_ends(partition, item) && !enters_gap(context, gap_of(GapId::skipped_epoch, p)))
    partition.remotes.clear();
  const bool was_leader = partition.role == Role::leader;
  const bool is_new_epoch = begins_epoch(broker, item);
  const LeaderEpoch previous = partition.leader_epoch;
  const bool forgets_change = partition.pending != PendingIsr::none;
  const bool learns_isr =
      !is_new_epoch && was_leader && (forgets_change || item.partition_epoch > partition.partition_epoch);
  partition.controller_epoch = item.controller_epoch;
  partition.replicas = item.replicas;
  partition.isr = item.isr;
  partition.pending = PendingIsr::none;  // a pending change is dropped: the controller has the committed ISR
  partition.proposed.clear();
  rebuild_remotes(partition, broker.id);
  if (is_new_epoch) begin_leader_epoch(context, broker, item, was_leader);
  partition.leader_epoch = item.leader_epoch;
  partition.partition_epoch = item.partition_epoch;
  partition.leader = broker.id;
  partition.role = Role::leader;
  if (is_new_epoch || !was_leader) {
    context.tell(BecameLeader{p, item.leader_epoch, previous, item.partition_epoch, partition.epoch_start,
                              partition.high_watermark, partition.isr});
  }
  if (!was_leader) load_groups(context, broker, p);
  if (learns_isr) context.tell(IsrCommitted{p, partition.isr, partition.partition_epoch});
  advance_high_watermark(context, broker, p);
}

void make_follower(const Context& context, Broker& broker, const LeaderAndIsrPartition& item, bool may_fetch) {
  const PartitionId p = item.partition;
  Partition& partition = broker.partition(p);
  open_log(context, broker, p);
  if (context.rules.skips_older_partition_epoch && item.partition_epoch < partition.partition_epoch) return;
  const bool is_new_epoch = begins_epoch(broker, item);
  const bool is_new_role = partition.role != Role::follower;
  wake_followers(broker, p);
  if (is_new_epoch) stop_fetching(context, broker, p);
  const NodeId previous_leader = partition.leader;
  partition.leader = item.leader;
  partition.leader_epoch = item.leader_epoch;
  partition.partition_epoch = item.partition_epoch;
  partition.replicas = item.replicas;
  partition.isr.clear();
  partition.pending = PendingIsr::none;
  partition.proposed.clear();
  if (context.rules.follower_forgets_log_ends) partition.remotes.clear();
  partition.role = Role::follower;
  if (!is_new_epoch && !is_new_role) return;  // its fetcher continues (KAFKA-13161)
  context.tell(BecameFollower{p, item.leader, item.leader_epoch, item.partition_epoch, broker.log(p).end(),
                              partition.high_watermark});
  complete_parked_requests(context, broker, p);
  const bool other_leader = previous_leader != kNoNode && previous_leader != item.leader;
  if (!may_fetch || !is_new_epoch || (other_leader && !context.rules.follower_fetches_from_new_leader)) return;
  if (item.is_new && item.leader_epoch == 0 && starts_behind(context.config, p, broker.id)) {
    partition.fetch_state = FetchState::failed;
    return;
  }
  start_fetching(context, broker, p, previous_leader);
}

// ReplicaManager.stopPartitions with delete.
void delete_replica(const Context& context, Broker& broker, PartitionId p) {
  Partition& partition = broker.partition(p);
  PartitionDisk& disk = broker.disk.partitions[index(p)];
  if (disk.created) context.tell(ReplicaDeleted{p, partition.leader_epoch, disk.log.end()});
  wake_followers(broker, p);
  partition = {};
  disk = {};
  if (context.rules.deleted_replica_answers_requests) complete_parked_requests(context, broker, p);
}

void start_checkpoints(const Context& context, Broker& broker) {
  if (broker.memory.checkpointing) return;
  broker.memory.checkpointing = true;
  checkpoint_high_watermarks(broker);
  context.arm({TimerKind::checkpoint_high_watermarks},
              context.config.broker(broker.id).replica_high_watermark_checkpoint_interval);
}

namespace {

// If the leader is not among the live brokers, the replica could not fetch. Then its role and epoch stay as they are,
// and an old leader still takes itself for the leader. The same happens if the LeaderAndIsr names no leader.
void follow_live_leader(const Context& context, Broker& broker, const LeaderAndIsrPartition& item) {
  if (broker.memory.cached_live.contains(item.leader)) return make_follower(context, broker, item, true);
  open_log(context, broker, item.partition);
  if (item.leader != kNoNode) context.tell(LeaderUnavailable{item.partition, item.leader, item.leader_epoch});
}

bool is_newer(const Context& context, Broker& broker, const ConnectionId& via, const LeaderAndIsrPartition& item) {
  const Partition& partition = broker.partition(item.partition);
  if (context.rules.is_new_leader_epoch(item.leader_epoch, partition.leader_epoch))
    return item.replicas.contains(broker.id);
  if (item.leader_epoch < partition.leader_epoch) {
    context.tell(RequestFenced{via.client, ErrorCode::stale_controller_epoch, true, item.partition, item.leader_epoch,
                               partition.leader_epoch});
  }
  return false;
}

// Kafka locks one partition at a time, first those that the broker will lead. Returns false at a frozen partition. The
// next attempt continues there, because the earlier partitions have their epochs by then.
bool take_roles(const Context& context, Broker& broker, const ConnectionId& via, const LeaderAndIsrRequest& request) {
  SmallVec<const LeaderAndIsrPartition*, 2> to_follow;
  for (const LeaderAndIsrPartition& item : request.partitions) {
    if (!is_newer(context, broker, via, item)) continue;
    if (item.leader != broker.id) {
      to_follow.push_back(&item);
      continue;
    }
    if (broker.partition(item.partition).frozen) return false;
    make_leader(context, broker, item);
  }
  for (const LeaderAndIsrPartition* item : to_follow) {
    if (broker.partition(item->partition).frozen && broker.memory.cached_live.contains(item->leader)) return false;
    follow_live_leader(context, broker, *item);
  }
  return true;
}

}  // namespace

bool on_leader_and_isr(const Context& context, Broker& broker, const ConnectionId& via,
                       const LeaderAndIsrRequest& request) {
  const ErrorCode error = check_control_request(context, broker, via, request.broker_epoch, request.controller_epoch);
  if (error == ErrorCode::none) {
    const bool is_done = take_roles(context, broker, via, request);
    start_checkpoints(context, broker);
    drop_idle_fetchers(context, broker);
    run_fetchers(context, broker);
    if (!is_done) return false;
  }
  answer(context, broker, via, ControlResponse{error});
  return true;
}

void on_update_metadata(const Context& context, Broker& broker, const ConnectionId& via,
                        const UpdateMetadataRequest& request) {
  const ErrorCode error = check_control_request(context, broker, via, request.broker_epoch, request.controller_epoch);
  if (error == ErrorCode::none) {
    BrokerMemory& memory = broker.memory;
    memory.cached_controller = request.controller;
    if (has_any(memory.cached_live, [&](NodeId known) { return !request.live_brokers.contains(known); }))
      enters_gap(context, gap_of(GapId::late_metadata));
    memory.cached_live = request.live_brokers;
    for (const UpdateMetadataPartition& item : request.partitions) {
      const CachedLeader& cached = memory.cached[index(item.partition)];
      if (!context.rules.recovery.metadata_cache_takes_every_epoch && cached.known && cached.leader == item.leader)
        continue;
      if (item.leader_epoch < cached.leader_epoch) enters_gap(context, gap_of(GapId::late_metadata));
      const bool is_new = !cached.known;
      memory.cached[index(item.partition)] = {true, item.leader, item.leader_epoch};
      if (!context.config.has_application()) continue;
      const auto [topic, number] = context.config.partitions[index(item.partition)];
      if (is_new && number == 0 && context.config.is_late(topic))  // topic_configs.cpp takes the answer
        zk_request(context, broker, ZkOwner::topic_config, static_cast<std::uint32_t>(index(topic)),
                   zk_single(zk_read(ZkOpType::get, paths::topic_config(topic), false)));
      memory.cached_states.resize(memory.cached.size());
      memory.cached_states[index(item.partition)] = item;
    }
  }
  answer(context, broker, via, ControlResponse{error});
}

bool on_stop_replica(const Context& context, Broker& broker, const ConnectionId& via,
                     const StopReplicaRequest& request) {
  for (const StopReplicaPartition& item : request.partitions) {
    if (item.delete_partition && broker.partition(item.partition).frozen) return false;
  }
  const ErrorCode error = check_control_request(context, broker, via, request.broker_epoch, request.controller_epoch);
  if (error == ErrorCode::none) {
    for (const StopReplicaPartition& item : request.partitions) {
      Partition& partition = broker.partition(item.partition);
      if (context.rules.stop_replica_checks_epoch && item.leader_epoch >= 0 &&
          item.leader_epoch < partition.leader_epoch) {
        context.tell(RequestFenced{via.client, ErrorCode::fenced_leader_epoch, true, item.partition, item.leader_epoch,
                                   partition.leader_epoch});
        continue;
      }
      // Without delete_partition only the fetcher stops. Role, epoch and log stay as they are, so a leader keeps
      // leading.
      stop_fetching(context, broker, item.partition);
      if (!item.delete_partition) continue;
      const LeaderEpoch last_epoch = std::max(partition.leader_epoch, item.leader_epoch);
      delete_replica(context, broker, item.partition);
      if (is_repaired(context.rules, GapId::revived_replica)) partition.leader_epoch = last_epoch;
    }
    drop_idle_fetchers(context, broker);
  }
  answer(context, broker, via, ControlResponse{error});
  return true;
}

void checkpoint_high_watermarks(Broker& broker) {
  broker.memory.partitions.for_each_used([&](std::size_t p, const Partition& partition) {
    if (partition.hosted) broker.disk.partitions[p].checkpoint = partition.high_watermark;
  });
}

}  // namespace model
