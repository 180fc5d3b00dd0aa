// Opens the gaps whose precondition no single node can know. machine_losses.h, isr_changes.h and
// standstill_gaps.h open the others of that kind.
#pragma once

#include "model/invariants/history/elections.h"
#include "model/invariants/history/history.h"

namespace model {

// A node has reported a gap. Opens it, unless the rest of the cluster shows that the decision is harmless.
void note_reported_gap(History& history, const View& view, NodeId teller, const GapOpened& gap);

// A leader has been stored in a new epoch. The history knows the new state already, and the one before it.
void open_gaps_of_election(History& history, const View& view, PartitionId p, ElectionGround ground);
// `broker` has begun to lead. The history does not know that yet.
void open_gaps_of_leader(History& history, const View& view, NodeId broker, const BecameLeader& told);
// `broker` has moved its high watermark as leader.
void open_gaps_of_commit(History& history, const View& view, PartitionId p, NodeId broker);
// The partition's assignment or ISR has changed, and the history knows that already.
void open_gaps_of_assignment(History& history, const View& view, PartitionId p);
// A state has been stored after a reassignment, and the history knows that already.
void open_gaps_of_isr(History& history, const View& view, PartitionId p);
// Opens the gaps of the remaining facts. The history does not know the fact yet.
void open_gaps_of_fact(History& history, const View& view, const Told& told);

}  // namespace model
