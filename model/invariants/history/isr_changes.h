// The ISR changes that leaders have asked for. A change can be stored long after its leader has asked, and by then the
// leader may no longer wait for it, or the new member's machine may have lost records.
#pragma once

#include "model/invariants/history/history.h"

namespace model {

void note_isr_proposed(PartitionHistory& past, const View& view, PartitionId p, NodeId leader, const Replicas& isr,
                       const Replicas& to);
// The history knows the new state already, and the one before it. Can open gap-forgotten-isr-change and
// gap-admitted-after-loss.
void note_isr_stored(History& history, const View& view, const PartitionStateChanged& told);
// In gap-forgotten-isr-change, a leader that learns the state that it has asked to change abandons its change.
void note_isr_learned(History& history, NodeId leader, const IsrCommitted& told);
// Can open gap-forgotten-isr-change and gap-pending-isr-change.
void note_isr_refused(History& history, const View& view, NodeId leader, const IsrChangeRefused& told);
// KRaft mode: the leader no longer waits for its last change, but the controller may still store that change.
void abandon_isr_change(ReplicaHistory& leader);

}  // namespace model
