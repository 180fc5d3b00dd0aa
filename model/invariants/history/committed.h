// What has been committed, and how much of it each replica holds. Part of what History remembers.
#pragma once

#include "model/invariants/history/history.h"

namespace model {

// The end of the replica's log has changed: looks how much of the committed records it holds.
void look_at_replica(PartitionHistory& past, const View& view, PartitionId p, NodeId replica);
// What the current leader holds below its high watermark is committed from now on. Offsets that were committed before
// keep their records, also if the leader has others there: then an invariant is broken, and has to see it.
void commit(PartitionHistory& past, const View& view, PartitionId p, NodeId leader, Offset high_watermark);
// A legitimate loss took all records from `end` on.
void cut_committed(History& history, const View& view, PartitionId p, Offset end);
// Whether the producer's record is committed. `end` is lowered to where that answer ends to be true of the indexes that
// follow.
bool is_committed(const PartitionHistory& past, NodeId producer, std::int32_t record, std::int32_t& end);

}  // namespace model
