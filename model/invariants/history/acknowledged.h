// What producers were told is safe, and what of it a leader lacks.
#pragma once

#include <vector>

#include "model/invariants/history/history.h"

namespace model {

// Remembers that the records are acknowledged. Those of acks=0 are not: no broker has confirmed them.
void acknowledge(PartitionHistory& past, const ClusterConfig& config, NodeId producer, const RecordsAcknowledged& told);

// Appends to `lost` the acknowledged records that the leader's log lacks, and forgets them. Records of acks=1 that were
// never committed have the reason `acks`. Other records have the reason of an open gap, or none.
void find_lost(History& history, const View& view, PartitionId p, NodeId leader, std::vector<RecordLost>& lost);
// The same for a leader that has just taken over. If its election opened a gap, that gap explains every loss.
void find_lost_by_election(History& history, const View& view, PartitionId p, NodeId leader,
                           std::vector<RecordLost>& lost);

// The same for a partition without a leader: the acknowledged records that no replica has any longer.
// No later leader can have them.
void find_destroyed(History& history, const View& view, PartitionId p, std::vector<RecordLost>& lost);

// Extends the producer's last range if `next` continues it, and otherwise appends `next`.
void add_range(std::vector<AcknowledgedRange>& ranges, const AcknowledgedRange& next);
// Whether no log has a record that was acknowledged with acks=all, although later records of its producer are
// committed.
bool has_unwritten_record(const View& view, PartitionId p);
// A gap that loses records closes. The current leader's log is the partition's log from now on, and consumers are
// compared with that log.
void accept_losses(History& history, const View& view, PartitionId p, std::vector<RecordLost>& lost);

}  // namespace model
