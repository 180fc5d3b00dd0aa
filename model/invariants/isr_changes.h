// What leaders know of the changes of the ISR that they asked for. Part of what History remembers.
//
// A leader waits for every replica that may lead next. So a change that it asked for counts until the leader learns
// what became of it. Kafka has two gaps: the leader believes that its change failed, and the change is carried out all
// the same. From then on the leader does not wait for the replicas that the change admitted
// (ReplicaHistory::unaware_of), and these may be elected without what was committed (PartitionHistory::behind).
//
//   before KIP-497 (2.7)   The leader writes the change itself, and the end of its session loses the answer
//                          (Partition.expandIsr, ZooKeeperClient.waitUntilConnected). The gap ends when the leader is
//                          told of another leader epoch, or asks for the same change and finds it stored.
//   KRaft mode             An answer to AlterPartition gave the leader a partition epoch before the metadata log did.
//                          When the log arrives, its record of the same epoch replaces the pending change
//                          (Partition.makeLeader). Or the leader's process is a new one, which does not know what the
//                          last one asked for, while the controller has not carried it out yet. Or the change was
//                          refused for an ineligible replica, and an earlier copy arrives once that one is eligible.
//                          The gap ends when the leader is told of the partition epoch that the change began.
//
// With ZooKeeper and KIP-497 there is no such gap: a broker ignores LeaderAndIsr of an equal leader epoch, and a leader
// asks again when an answer is lost.
#pragma once

#include "model/invariants/history.h"

namespace model {

void note_isr_proposed(PartitionHistory& past, const View& view, PartitionId p, NodeId leader, const Replicas& isr,
                       const Replicas& to);
// PartitionHistory knows the new state already, and the one before it.
void note_isr_stored(PartitionHistory& past, const View& view, const PartitionStateChanged& told);
void note_isr_learnt(PartitionHistory& past, const View& view, NodeId leader, const IsrCommitted& told);
void note_isr_refused(PartitionHistory& past, const View& view, NodeId leader, const IsrChangeRefused& told);
// The replica takes a role in another leader epoch, or its process ends: its changes of the ISR are over.
void forget_isr_changes(ReplicaHistory& replica);
// KRaft mode: its process ends, but the controller may still carry out what it had asked for.
void outlive_isr_changes(ReplicaHistory& replica);
// It leads, by metadata of this partition epoch. What its last process had asked for in that epoch may still come.
void begin_isr_changes(ReplicaHistory& replica, PartitionEpoch known);

}  // namespace model
