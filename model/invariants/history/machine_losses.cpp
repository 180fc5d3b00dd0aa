#include "model/invariants/history/machine_losses.h"

#include <algorithm>

#include "model/invariants/gaps/gap_history.h"
#include "model/invariants/view.h"

namespace model {

void note_machine_loss(History& history, const View& view, NodeId broker, const LogLost& told) {
  PartitionHistory& past = history.partitions[index(told.partition)];
  ReplicaHistory& replica = replica_of(past, broker);
  replica.reign_high_watermark = kUnknownOffset;
  replica.lost_end = std::max(replica.lost_end, told.from);
  replica.reported_end = std::max(replica.reported_end, told.from);
  replica.end_at_loss = std::max(replica.end_at_loss, told.from);
  replica.connection_at_loss = broker_at(view, broker).disk.connections;
  replica.survived = replica.committed_held;
  replica.lost_in_epoch = past.stored.leader_epoch;
  replica.registered_since = false;
  // A leader that asked to admit the replica did so because of the log that the replica had before.
  past.replicas.for_each_used([&](std::size_t, ReplicaHistory& leader) {
    for (IsrChange* change : {&leader.proposed, &leader.abandoned}) {
      if (change->joining.contains(broker) && !change->bereft.contains(broker)) change->bereft.push_back(broker);
    }
  });
  // If the broker is not registered, a controller saw it go earlier. It has not come back since, unless it was elected.
  if (history.brokers[static_cast<std::size_t>(broker)].is_registered || past.stored.leader == broker)
    replica.noticed_under = 0;
  open_gap(history, view, {GapId::lost_records, broker, true, told.partition});
}

bool misses_what_it_lost(const View& view, PartitionId p, NodeId replica) {
  const PartitionHistory& past = history_of(view, p);
  const ReplicaHistory& own = history_of(view, p, replica);
  if (own.lost_end <= 0) return false;
  const Offset end = log_at(view, p, replica).end();
  if (end < std::min(own.survived, past.committed.end())) return false;
  // A deposed leader may have filled its log with other records.
  return end < own.lost_end || own.committed_held < std::min(own.lost_end, past.committed.end());
}

bool is_last_fetch_from_before_loss(const View& view, PartitionId p, NodeId leader, NodeId replica) {
  const Partition* leading = leader_at(view, p, leader);
  const Remote* remote = leading == nullptr ? nullptr : find_remote(*leading, replica);
  return remote != nullptr && remote->connection > 0 &&
         remote->connection <= history_of(view, p, replica).connection_at_loss;
}

Offset reported_end(const View& view, PartitionId p, NodeId leader, NodeId replica) {
  const ReplicaHistory& own = history_of(view, p, replica);
  const Offset late = is_last_fetch_from_before_loss(view, p, leader, replica) ? own.end_at_loss : 0;
  return std::max({log_at(view, p, replica).end(), own.reported_end, late});
}

bool is_loss_unnoticed(const ReplicaHistory& replica, ControllerEpoch epoch) {
  return replica.noticed_under == 0 || replica.noticed_under < epoch;
}

void write_off(PartitionHistory& past, const View& view, PartitionId p, NodeId leader) {
  const Partition* leading = leader_at(view, p, leader);
  past.replicas.for_each_used([&](std::size_t id, ReplicaHistory& replica) {
    const Remote* remote = leading == nullptr ? nullptr : find_remote(*leading, node_id(id));
    const Offset owed = std::max(past.committed.end(), remote == nullptr ? 0 : remote->log_end);
    replica.lost_end = std::min(replica.lost_end, owed);
  });
}

}  // namespace model
