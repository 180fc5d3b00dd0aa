// Excuses of replicas. In some situations Kafka itself loses records, or waits without end. What follows from them
// breaks no invariant. Each excuse has an end; otherwise the next failure would hide behind the last fault:
//
//   excuse                       ends when
//   its machine lost records     the replica holds them again. Or its broker has registered again and the replica is
//   (misses_what_it_lost)        admitted to the ISR: then its leader has seen that it holds what is committed
//   a leader did not wait for    the replica holds what is committed again, or is admitted to the ISR again
//   it (is_behind)
//   a leader knows its log end   the replica follows that leader and has what the leader believes it has. Or that
//   from before it truncated     leader steps down. The replica is behind until then
//   a later reassignment gave    with ZooKeeper: its leader has been told of the assignment, and the ISR does not name
//   the replica up               the replica
//   an election may have lost    the leader that it chose acts, or a later election chose one that has all records
//   records (loss)
//   a leader kept using an       every replica that may hold the old records of that epoch holds those of a later
//   epoch after losing its       epoch's leader instead
//   records (reused_epoch)
//   a late order made a leader   the same: its epoch counts as reused
//   of an emptied replica
//   an unclean election was      one such election has happened, or a leader is stored more than a minute later
//   asked for
//
// isr_changes.h has what leaders do not know of the ISR.
#pragma once

#include "model/invariants/history.h"

namespace model {

// This version of Kafka does not keep that invariant.
bool has_known_gap(const View& view, std::string_view invariant);

// The machine lost records of this replica, and the replica does not hold them again yet.
bool misses_what_it_lost(const View& view, PartitionId p, NodeId replica);
// The same, and no leader can know it yet: it learns with the replica's first fetch where that log ends.
bool misses_it_unnoticed(const View& view, PartitionId p, NodeId replica);
// KRaft mode: a broker names its new disk before it has registered with it. One record then elects it and the next
// takes it out of the ISR, since both are made from the state before
// (ReplicationControlManager.handleAssignReplicasToDirs). Fencing looks only at ISRs, so it stays the stored leader
// until it registers.
bool is_elected_off_disk(const View& view, PartitionId p);
// `broker` had deleted its replica, and a late order has made it lead again with an empty log.
bool leads_revived(const View& view, PartitionId p, NodeId broker);
bool is_behind(const PartitionHistory& past, NodeId replica);
// Whether the topic's configuration or the operator allows an election from outside the ISR.
inline bool may_lose_records(const PartitionHistory& past) {
  return past.unclean_configured || past.unclean_requests > 0;
}

void fall_behind(PartitionHistory& past, NodeId replica, LossReason why);
// The same for a `leader` that may be deposed. If the replica leads already, its election loses what `leader` commits.
void leave_behind(PartitionHistory& past, NodeId leader, NodeId replica, LossReason why);
// Stores the new assignment, and notes which replicas it gives up or takes back.
void note_assignment(PartitionHistory& past, const AssignmentChanged& told);
// `broker` has been told which replicas the partition has. With ZooKeeper it may know the target of a reassignment
// alone.
void note_left_out(PartitionHistory& past, const View& view, PartitionId p, NodeId broker);
// A leader that hears of its re-election, and not of another leader before it, keeps the log ends of its followers
// (Partition.makeLeader, Replica.resetReplicaState). They may truncate for that other leader, and it commits without
// them.
void note_skipped_epochs(PartitionHistory& past, const View& view, NodeId broker, const BecameLeader& told);
// The leader commits while the controller keeps replicas eligible, since it believes that this leader cannot: the
// leader has not heard of a raised min.insync.replicas, or a reassignment has left it fewer replicas than that.
void note_commit_without_eligible(PartitionHistory& past, const View& view, PartitionId p, NodeId leader);
// `broker` has not heard of a raised min.insync.replicas, and moves its high watermark. If it is deposed, the replicas
// that it does not wait for may have been elected as eligible already.
void note_deposed_commit(PartitionHistory& past, const View& view, PartitionId p, NodeId broker);
// `leader` takes over with `log`, and may bring back records that an earlier leader had lost. That one, and each
// replica that has followed it, is in the ISR or eligible without them.
void note_records_back(PartitionHistory& past, NodeId leader, const Log& log, Offset high_watermark);
// For both: PartitionHistory knows the new state already, and the one before it.
void note_admitted(PartitionHistory& past, const View& view);
void note_election(PartitionHistory& past, const View& view, PartitionId p);

// A replica may still follow the leader of an election that loses records, though a later election has replaced that
// one.
void note_truncated(PartitionHistory& past, NodeId replica, const Truncated& cut);

// What `leader` lacks is lost for good. A machine that lost records has to get back only those that are committed, or
// that this leader has seen it fetch.
void write_off(PartitionHistory& past, const View& view, PartitionId p, NodeId leader);

// Whether `broker` lost records and came back before any controller noticed that it was away.
bool leads_on(const PartitionHistory& past, const View& view, PartitionId p, NodeId broker);

// False: end_excuses() has nothing to do.
inline bool has_excuses(const PartitionHistory& past) {
  return !past.behind.empty() || !past.given_up.empty() || past.reused_epoch != kNoEpoch;
}
// Ends the excuses that are over, and returns whether there were any. Records that are lost by it are appended to
// `lost`.
bool end_excuses(PartitionHistory& past, const View& view, PartitionId p, std::vector<RecordLost>& lost);

}  // namespace model
