// How a broker reads the metadata log and acts on it. The loader replays committed records into an image
// (image/loader/MetadataLoader). When the broker has caught up, the publisher applies the changes of the image to the
// replicas (server/metadata/BrokerMetadataPublisher, ReplicaManager.applyDelta). All records that are read in one step
// are applied together.
#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "model/broker/broker.h"
#include "model/broker/disk.h"
#include "model/metadata/replay_cache.h"
#include "model/rules/gaps.h"
#include "model/rules/rules.h"

namespace model {
namespace {

// The state before new records are read, to find out what they change.
struct Before {
  bool published = false;
  PartitionTable partitions;
  TopicTable topics;
  const std::vector<PartitionSummary>* changed = nullptr;  // the partitions, if the replay cache knows them
};

Before remember(const KraftMemory& kraft) { return {kraft.published, kraft.image.partitions, kraft.image.topics}; }

// Of every partition, if nothing was published before.
template <typename Visit>
void for_each_changed(const MetadataImage& image, const Before& before, Visit&& visit) {
  if (!before.published) {
    for (std::size_t i = 0; i < image.partitions.size(); ++i) visit(summary_of(image.partitions, i));
  } else if (before.changed != nullptr) {
    for (const PartitionSummary& partition : *before.changed) visit(partition);
  } else {
    for_each_changed_partition(before.partitions, image.partitions, visit);
  }
}

// --- the loader ----------------------------------------------------------------------------------

// False: a record contradicts the state, and the process ends.
bool replay_batch(const Context& context, KraftMemory& kraft, const MetadataBatch& batch) {
  for (const MetadataRecord& record : batch.records) {
    if (replay(kraft.image, record, kraft.image.offset)) continue;
    context.tell(QuorumFailed{QuorumFault::record_contradicts_state, batch.epoch});
    context.out.exits = true;
    return false;
  }
  kraft.listener.next_offset = batch.end();
  kraft.listener.epoch = batch.epoch;
  return true;
}

bool reads_on(const Context& context, const KraftMemory& kraft, LeaderEpoch epoch) {
  return context.rules.kraft.loader_survives_leader_change || kraft.listener.epoch == -1 ||
         kraft.listener.epoch == epoch;
}

// Reads the committed batches through the replay cache, and returns the partitions that they change. Returns null and
// reads nothing in the unusual cases, which read_committed handles.
const std::vector<PartitionSummary>* read_cached(const Context& context, Broker& broker) {
  if (context.replays == nullptr || !context.rules.kraft.loader_survives_leader_change) return nullptr;
  KraftMemory& kraft = *broker.memory.kraft;
  const Raft raft = raft_of(broker);
  const MetadataBatch* first = next_committed(raft, kraft.listener);
  if (first == nullptr || snapshot_to_load(raft, kraft.listener) != nullptr) return nullptr;
  const MetadataLog& log = raft.disk.log;
  const std::span batches(first, log.batches.data() + first_batch_at(log, raft.memory.high_watermark));
  const ReplayResult* result = context.replays->result_of(kraft.image, batches);
  if (result == nullptr) return nullptr;
  kraft.image = result->image;
  kraft.listener.next_offset = batches.back().end();
  kraft.listener.epoch = batches.back().epoch;
  return &result->changed;
}

// Reads every committed record. False: the process ends.
bool read_committed(const Context& context, Broker& broker) {
  KraftMemory& kraft = *broker.memory.kraft;
  const Raft raft = raft_of(broker);
  if (const Snapshot* snapshot = snapshot_to_load(raft, kraft.listener)) {
    if (!reads_on(context, kraft, snapshot->id.epoch)) return true;
    kraft.image = snapshot->image;
    kraft.listener.next_offset = snapshot->id.offset;
    kraft.listener.epoch = snapshot->id.epoch;
  }
  for (const MetadataBatch* batch = next_committed(raft, kraft.listener); batch != nullptr;
       batch = next_committed(raft, kraft.listener)) {
    if (!reads_on(context, kraft, batch->epoch)) return true;
    if (!replay_batch(context, kraft, *batch)) return false;
  }
  return true;
}

// An idle controller writes two a second. They must not cost a look at every broker and topic.
bool has_only_no_ops(Broker& broker) {
  const Raft raft = raft_of(broker);
  RaftListener listener = broker.memory.kraft->listener;
  if (snapshot_to_load(raft, listener) != nullptr) return false;
  while (const MetadataBatch* batch = next_committed(raft, listener)) {
    for (const MetadataRecord& record : batch->records) {
      if (!std::holds_alternative<NoOpRecord>(record)) return false;
    }
    listener.next_offset = batch->end();
  }
  return true;
}

bool has_something_to_read(Broker& broker) {
  const Raft raft = raft_of(broker);
  const RaftListener& listener = broker.memory.kraft->listener;
  return snapshot_to_load(raft, listener) != nullptr || next_committed(raft, listener) != nullptr;
}

// MetadataLoader.stillNeedToCatchUp: the loader has caught up when it has reached the high watermark and has read at
// least one record.
void note_catching_up(KraftMemory& kraft) {
  if (kraft.caught_up || kraft.image.data_records == 0) return;
  kraft.caught_up = kraft.image.offset >= kraft.raft.high_watermark;
}

// A broker publishes the metadata after it has begun to register and its replica manager has started, which also starts
// the ISR check (BrokerServer.startup).
bool may_publish(const Context& context, const Broker& broker) {
  const KraftMemory& kraft = *broker.memory.kraft;
  if (!kraft.caught_up) return false;
  if (!context.rules.kraft.publishes_after_catch_up) return true;
  const BrokerState state = kraft.lifecycle.state;
  if (!context.rules.kraft.publishes_before_registration && state == BrokerState::starting) return false;
  return state != BrokerState::not_running && broker.memory.isr_check_started;
}

// --- the publisher -------------------------------------------------------------------------------

// The cache changes before the replicas, so that answers about a replica are never older than its role.
void set_cache(Broker& broker, const Before& before) {
  BrokerMemory& memory = broker.memory;
  const MetadataImage& image = memory.kraft->image;
  memory.cached_controller = known_controller(broker);
  memory.cached_live = active_brokers(image);
  for_each_changed(image, before, [&](const PartitionSummary& partition) {
    memory.cached[index(partition.partition)] = {partition.exists, partition.leader, partition.leader_epoch};
  });
}

LeaderAndIsrPartition item_of(const Context& context, PartitionId p, const PartitionRegistration& partition) {
  LeaderAndIsrPartition item;
  item.partition = p;
  item.leader = partition.leader;
  item.leader_epoch = partition.leader_epoch;
  item.partition_epoch = partition.partition_epoch;
  item.isr = partition.isr;
  item.replicas = partition.assignment.replicas;
  if (!context.rules.kraft.leader_knows_leaving_replicas) item.replicas = target_of(partition.assignment);
  return item;
}

// `is_new`: the partition was created while this process was reading the log.
void follow(const Context& context, Broker& broker, PartitionId p, const PartitionRegistration& partition,
            bool is_new) {
  if (!context.rules.kraft.stopping_broker_steps_down && is_in_controlled_shutdown(broker)) return;
  // A broker that shuts down does not fetch for replicas outside the ISR, since they would only join it again.
  const bool stays_away =
      is_in_controlled_shutdown(broker) && (partition.leader == kNoNode || !partition.isr.contains(broker.id));
  // A leader that is not registered has no address. The follower does not look again in this epoch (KAFKA-19331).
  const bool is_known = find_broker(broker.memory.kraft->image, partition.leader) != nullptr;
  LeaderAndIsrPartition item = item_of(context, p, partition);
  item.is_new = is_new;
  make_follower(context, broker, item, is_known);
  if (stays_away) stop_fetching(context, broker, p);
}

void report_directories(const Context& context, const Broker& broker) {
  constexpr Duration kAssignMin = milliseconds(100), kAssignMax = milliseconds(120);
  const bool reports = context.rules.kraft.directory_reports != DirectoryReports::never;
  if (reports && !logs_elsewhere(broker).empty()) {
    context.arm({TimerKind::assign_directories}, kAssignMin, kAssignMax);
  }
}

void apply_partitions(const Context& context, Broker& broker, const Before& before) {
  const MetadataImage& image = broker.memory.kraft->image;
  SmallVec<PartitionId, 4> to_follow;
  SmallVec<PartitionId, 4> to_lead;
  bool is_any_misplaced = false;
  for_each_changed(image, before, [&](const PartitionSummary& partition) {
    const PartitionId p = partition.partition;
    const std::size_t i = index(p);
    if (!partition.replicas.contains(broker.id)) {
      // Also a replica that only an earlier process has had (LogManager.isStrayKraftReplica).
      if (!std::as_const(broker.disk).partitions[i].created) return;
      const bool has_records = std::as_const(broker.disk).partitions[i].log.end() > 0;
      if (!before.published && has_records) enters_gap(context, gap_of(GapId::old_snapshot, p));
      stop_fetching(context, broker, p);
      delete_replica(context, broker, p);
    } else {
      (partition.leader == broker.id ? to_lead : to_follow).push_back(p);
      const bool is_new = before.published && !before.partitions[i].assignment.replicas.contains(broker.id);
      is_any_misplaced |= is_new && directory_of(image.partitions[i], broker.id) != broker.disk.raft->directory;
    }
  });
  // The controller took it for the disk of an earlier process (ReplicaManager.maybeUpdateTopicAssignment).
  if (is_any_misplaced) report_directories(context, broker);
  for (const PartitionId p : to_lead) make_leader(context, broker, item_of(context, p, image.partitions[index(p)]));
  for (const PartitionId p : to_follow) {
    follow(context, broker, p, image.partitions[index(p)], before.published && !before.partitions[index(p)].exists);
  }
  drop_idle_fetchers(context, broker);
  run_fetchers(context, broker);
}

void tell_changed_configs(const Context& context, const Broker& broker, const Before& before) {
  const MetadataImage& image = broker.memory.kraft->image;
  if (image.topics == before.topics) return;
  for (std::size_t i = 0; i < image.topics.size(); ++i) {
    const TopicSettings& settings = image.topics[i].settings;
    if (settings == before.topics[i].settings) continue;
    context.tell(
        TopicConfigApplied{topic_id(i), settings.min_insync_replicas, settings.unclean_leader_election_enable});
  }
}

void publish(const Context& context, Broker& broker, const Before& before) {
  KraftMemory& kraft = *broker.memory.kraft;
  kraft.published = true;
  set_cache(broker, before);
  apply_partitions(context, broker, before);
  if (before.published) return tell_changed_configs(context, broker, before);
  // The logs are open now, so a crash from here on is not a clean shutdown.
  broker.disk.clean_shutdown_epoch = -1;
  start_checkpoints(context, broker);
  finish_startup(context, broker);
  report_directories(context, broker);
}

}  // namespace

SmallVec<PartitionId, 2> logs_elsewhere(const Broker& broker) {
  SmallVec<PartitionId, 2> partitions;
  const PartitionTable& known = broker.memory.kraft->image.partitions;
  for (std::size_t i = 0; i < known.size(); ++i) {
    if (!known[i].assignment.replicas.contains(broker.id)) continue;
    if (directory_of(known[i], broker.id) == broker.disk.raft->directory) continue;
    partitions.push_back(partition_id(i));
  }
  return partitions;
}

void load_metadata(const Context& context, Broker& broker) {
  if (broker.memory.shutdown.stage == ShutdownProgress::Stage::closing) return;
  KraftMemory& kraft = *broker.memory.kraft;
  const bool has_more = has_something_to_read(broker);
  if (!has_more && kraft.published) return;
  const bool is_idle = kraft.published && has_only_no_ops(broker);
  Before before = is_idle ? Before{} : remember(kraft);
  if (!is_idle) before.changed = read_cached(context, broker);
  if (!read_committed(context, broker)) return;
  make_snapshot_if_due(context, raft_of(broker), kraft.image);
  note_catching_up(kraft);
  if (!may_publish(context, broker) || !load_logs(context, broker)) return;
  if (!is_idle) return publish(context, broker, before);
  broker.memory.cached_controller = known_controller(broker);
  drop_idle_fetchers(context, broker);
  run_fetchers(context, broker);
}

BrokerEpoch published_broker_epoch(const Broker& broker, NodeId replica) {
  const MetadataImage& image = broker.memory.kraft->image;
  return is_active(image, replica) ? find_broker(image, replica)->broker_epoch : -1;
}

}  // namespace model
