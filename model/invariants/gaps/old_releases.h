// The preconditions of the gaps in model/rules/gaps_old_replication.cpp. The judge reads them from the replicas' logs
// and epochs, so a planted defect with the same harm does not open them.
#pragma once

#include "model/invariants/view.h"

namespace model {

// Whether the release has a gap that open_gaps_of_old_release() opens.
bool has_old_replication(const Rules& rules);
// The history does not know the fact yet.
void open_gaps_of_old_release(History& history, const View& view, const Told& told);

// The follower has records that the broker that it follows lacks.
bool has_diverged(const View& view, PartitionId p, NodeId follower);
// The leader counts records of a follower that differ from its own.
bool counts_diverged_follower(const View& view, PartitionId p, NodeId leader);

}  // namespace model
