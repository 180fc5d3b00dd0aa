// Opens and closes the gaps of a run, and says which gap suspends a breach.
#pragma once

#include <vector>

#include "model/invariants/history/history.h"
#include "model/invariants/invariant.h"

namespace model {

// Opens a gap that a node has reported. If the gap is open already, its scope has to become healthy again.
void open_reported_gap(History& history, const View& view, const GapOpened& gap);
// The same for a gap that the judge has found. Does nothing if the cluster's release or mode does not have the gap.
void open_gap(History& history, const View& view, const GapOpened& gap);
// The same for a standstill whose precondition holds now (standstill_gaps.h).
void open_standstill(History& history, const View& view, const GapOpened& gap);
// Closes the standstills for which open_standstill was not called at the present time.
void close_past_standstills(History& history);
// Null: it is not open.
const OpenGap* find_open_gap(const History& history, const GapOpened& gap);

// The open gap that explains a loss of the partition's records: one that the last election opened, or else the oldest.
// Null: no open gap loses records.
// For committed records, a gap that has done its harm comes last.
OpenGap* losing_gap(History& history, PartitionId p, bool are_committed = true);
// Whether the election of the partition's stored leader opened this gap, or that leader's return without its records.
bool is_of_last_election(const History& history, const OpenGap& gap);
// The losses of the partition's new leader have been counted. See OpenGap::has_done_its_harm.
void limit_gaps_of_election(History& history, PartitionId p);
// Whether the broker's high watermark says what is committed. The broker must be the current leader. While a gap can
// lose records, the cluster must also know the broker's process, because another replica may still take over.
bool defines_committed(const View& view, PartitionId p, NodeId broker);

// Returns the gap that suspends this breach, or null. The gap remembers the invariant. For a liveness invariant, the
// end of a gap counts like the end of a fault: the cluster gets the invariant's usual time to recover. A standstill
// that has closed suspends only the breach of a write that was waiting during the standstill.
const OpenGap* suspend(History& history, const View& view, InvariantId invariant, const Breach& breach);

// Closes the partition's gaps whose scope is healthy, and returns whether there were any. The acknowledged records that
// the leader lacks then are appended to `lost`.
bool close_gaps_of(History& history, const View& view, PartitionId p, std::vector<RecordLost>& lost);
// The same for all gaps. Returns whether any closed.
bool close_gaps(History& history, const View& view, std::vector<RecordLost>& lost);

}  // namespace model
