// The gaps whose precondition is a lasting state of several nodes, such as a majority of voters that is down.
//
// Such a standstill is open only while its precondition holds. It does not wait for its scope to be healthy again,
// because it would then hide a cluster that fails to recover after the standstill.
//
// A node's wrong belief must not excuse itself. So the cause of a standstill is read from the disks, from the history
// and from which processes run. A broker's memory only narrows such a cause. The gaps of a producer's queues are read
// from those queues.
#pragma once

#include "model/invariants/history/history.h"

namespace model {

// Opens every standstill whose precondition holds now, and closes the others.
void look_at_standstills(History& history, const View& view);

}  // namespace model
