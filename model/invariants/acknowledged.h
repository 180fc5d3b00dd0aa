// What producers were told is safe, and what of it a leader lacks.
#pragma once

#include <vector>

#include "model/invariants/history.h"

namespace model {

// Remembers that the records are acknowledged. Those of acks=0 are not: no broker has confirmed them.
void acknowledge(PartitionHistory& past, const ClusterConfig& config, NodeId producer, const RecordsAcknowledged& told);

// Appends to `lost` the acknowledged records that the leader's log lacks, and forgets them. `reason`: why records of
// acks=all may be missing.
void find_lost(PartitionHistory& past, const View& view, PartitionId p, NodeId leader, LossReason reason,
               std::vector<RecordLost>& lost);

// The same for a partition without a leader: the acknowledged records that no replica has after a power loss or a lost
// disk. No later leader can have them.
void find_destroyed(PartitionHistory& past, const View& view, PartitionId p, std::vector<RecordLost>& lost);

// A leader has answered acks=all. If an election that may lose records has deposed it, or if it does not know its ISR,
// its records may be lost: they are remembered as excused.
void note_answer(PartitionHistory& past, const View& view, NodeId broker, const AcksAllAnswered& told);

}  // namespace model
