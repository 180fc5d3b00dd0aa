// Which records a replica's machine has lost in a power failure or with its disk, and who can know of that loss.
#pragma once

#include "model/invariants/history/history.h"

namespace model {

// The log was cut to what survived. The replica's committed_held must be up to date.
void note_machine_loss(History& history, const View& view, NodeId broker, const LogLost& told);

// The machine lost records of this replica, and the replica does not hold them again yet. False if the replica also
// lacks committed records that survived on its disk, because the machine's loss does not explain that.
bool misses_what_it_lost(const View& view, PartitionId p, NodeId replica);

// Whether the replica sent the leader's last fetch before its machine lost records. A cut or a pause can delay such a
// fetch until the next process has fetched too (KAFKA-14139).
bool is_last_fetch_from_before_loss(const View& view, PartitionId p, NodeId leader, NodeId replica);

// The highest log end that the replica's last fetch at the leader can have reported. It is above the replica's log end
// if the log was lost or deleted after the replica sent that fetch.
Offset reported_end(const View& view, PartitionId p, NodeId leader, NodeId replica);

// No controller of this epoch has seen the broker go since its machine lost records. Only a controller that sees a
// broker go takes it out of the ISR, and the next controller sees only the broker that came back.
bool is_loss_unnoticed(const ReplicaHistory& replica, ControllerEpoch epoch);

// The records that `leader` lacks are lost for good. From now on a replica misses only records that are committed, or
// that this leader has seen it fetch.
void write_off(PartitionHistory& past, const View& view, PartitionId p, NodeId leader);

}  // namespace model
