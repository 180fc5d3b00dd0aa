// The gaps that concern the records of a partition.
#include "model/rules/gap_rows.h"
#include "model/rules/rules.h"

namespace model {
namespace {

Gap unclean_election_gap() {
  return {.id = GapId::unclean_election,
          .name = "gap-unclean-election",
          .kind = GapKind::by_design,
          .what =
              "The topic's configuration or the operator allows an unclean election, and no member of the ISR can "
              "lead. The controller elects a replica from outside the ISR.",
          .harm = "The records that the new leader lacks are lost.",
          .grade = EvidenceGrade::real_cluster,
          .evidence = "recordings n08, q07, w05 and w06",
          .scope = GapScope::records,
          .damages = {Property::committed_log},
          .reason = LossReason::unclean_election,
          .election_rank = 1,
          .nearby_defect = "unclean-election-too-early"};
}

Gap last_known_leader_gap() {
  return {.id = GapId::last_known_leader,
          .name = "gap-last-known-leader",
          .kind = GapKind::by_design,
          .modes = Modes::kraft,
          .is_present = has_eligible_replicas,
          .what =
              "The ISR is empty, and every eligible leader replica has restarted after an unclean shutdown. The "
              "controller elects the last known leader, whatever unclean.leader.election.enable says.",
          .harm = "The records that this broker's machine lost are lost for the partition.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "PartitionChangeBuilder.canElectLastKnownLeader, KIP-966; rehearsal gap-last-known-leader (Kafka 4.4.0)",
          .scope = GapScope::records,
          .damages = {Property::committed_log},
          .reason = LossReason::power_loss,
          .election_rank = 2,
          .nearby_defect = "last-known-leader-before-elr"};
}

Gap unregistered_replica_gap() {
  return {.id = GapId::unregistered_replica,
          .name = "gap-unregistered-replica",
          .kind = GapKind::by_design,
          .modes = Modes::kraft,
          .is_present = has_eligible_replicas,
          .what =
              "A restarted broker counts for min.insync.replicas before it has registered, so a replica that stops "
              "cleanly does not become eligible. The controller later elects the last known leader.",
          .harm = "The leader's power loss loses records that other replicas still hold.",
          .grade = EvidenceGrade::real_cluster,
          .evidence = "Partition.isReplicaIsrEligible; rehearsal gap-unregistered-replica (Kafka 4.4.0)",
          .scope = GapScope::records,
          .damages = {Property::committed_log},
          .reason = LossReason::power_loss,
          .election_rank = 0,
          .nearby_defect = "last-known-leader-before-elr"};
}

Gap power_loss_gap() {
  return {.id = GapId::power_loss,
          .name = "gap-power-loss",
          .kind = GapKind::by_design,
          .what =
              "A member of the ISR leads although its machine has lost records. Either no controller noticed that the "
              "broker was away, or no other member of the ISR can lead. In the second case only KIP-966 remembers the "
              "unclean shutdown.",
          .harm = "The power loss or lost disk of one machine can lose acknowledged records.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "KafkaController and ReplicationControlManager elect by ISR membership alone; rehearsal gap-power-loss "
              "(Kafka 3.9.1)",
          .scope = GapScope::records,
          .damages = {Property::committed_log},
          .reason = LossReason::power_loss,
          .election_rank = 3,
          .nearby_defect = "elr-survives-unclean-shutdown"};
}

Gap eligible_but_dead_gap() {
  return {.id = GapId::eligible_but_dead,
          .name = "gap-eligible-but-dead",
          .kind = GapKind::by_design,
          .modes = Modes::kraft,
          .is_present = has_eligible_replicas,
          .what =
              "A broker that has lost power stays eligible until it registers again. A late heartbeat of its dead "
              "process unfences the broker, and the controller elects it.",
          .harm = "The records that the broker had not flushed can be lost.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "ReplicationControlManager.handleBrokerUnfenced; only ClusterControlManager.registerBroker asks how a "
              "process ended; rehearsal gap-eligible-but-dead (Kafka 4.4.0)",
          .scope = GapScope::records,
          .damages = {Property::committed_log},
          .reason = LossReason::power_loss,
          .election_rank = 4,
          .nearby_defect = "elr-survives-unclean-shutdown"};
}

Gap reused_epoch_gap() {
  return {
      .id = GapId::reused_epoch,
      .name = "gap-reused-epoch",
      .kind = GapKind::by_design,
      .what =
          "A leader's machine loses records, and the broker leads again in the same leader epoch because no "
          "controller has replaced it.",
      .harm =
          "The leader writes new records at the lost offsets. Followers cannot tell these from the old records of "
          "that epoch.",
      .grade = EvidenceGrade::real_cluster,
      .evidence =
          "Partition.makeLeader does not know that the log has lost records; rehearsal gap-reused-epoch (Kafka 3.9.1)",
      .scope = GapScope::records,
      .damages = {Property::committed_log, Property::log_agreement},
      .reason = LossReason::power_loss,
      .election_rank = 5,
      .nearby_defect = "election-keeps-leader-epoch"};
}

Gap lost_records_gap() {
  return {
      .id = GapId::lost_records,
      .name = "gap-lost-records",
      .kind = GapKind::by_design,
      .what =
          "A replica's machine loses records in a power failure or with its disk. The leader learns of the loss only "
          "from the replica's next fetch.",
      .harm = "The replica stays in the ISR without committed records, until it fetches them again or leaves the ISR.",
      .grade = EvidenceGrade::real_cluster,
      .evidence = "recordings w01 and w02",
      .scope = GapScope::replica,
      .damages = {Property::replica_log},
      .nearby_defect = "joins-isr-at-once"};
}

Gap skipped_epoch_gap() {
  return {
      .id = GapId::skipped_epoch,
      .name = "gap-skipped-epoch",
      .what =
          "A leader that is deposed and elected again hears only of the second election. It keeps the log ends of its "
          "followers, which may have truncated since.",
      .harm =
          "The leader commits records that such a follower lacks. If that follower leads next, the records are lost.",
      .grade = EvidenceGrade::real_cluster,
      .evidence =
          "Replica.resetReplicaState; recordings x02b (Kafka 4.4.0) and x04 (3.9.1), with x03 as the control; see "
          "docs/evidence/kafka-bugs.md",
      .scope = GapScope::records,
      .damages = {Property::committed_log, Property::follower_offsets},
      .reason = LossReason::skipped_leader_epoch,
      .repair = switch_off<GapId::skipped_epoch>,
      .nearby_defect = "follower-keeps-log-ends"};
}

Gap forgotten_isr_change_gap() {
  return {
      .id = GapId::forgotten_isr_change,
      .name = "gap-forgotten-isr-change",
      .modes = Modes::kraft,
      .what =
          "A leader forgets that it has asked for a larger ISR, and the controller stores that ISR. The leader forgets "
          "when it reads metadata with a partition epoch that it already knows, when its process restarts, or when the "
          "controller refuses one copy of the request and accepts a later copy.",
      .harm = "The leader commits without the new member. If that member leads next, acknowledged records are lost.",
      .grade = EvidenceGrade::real_cluster,
      .evidence =
          "Partition.makeLeader accepts an equal partition epoch; Partition.handleAlterPartitionError; rehearsal "
          "gap-forgotten-isr-change (Kafka 3.9.1 and 4.4.0, the refused copy only)",
      .scope = GapScope::records,
      .damages = {Property::committed_log, Property::leaders_isr},
      .reason = LossReason::forgotten_isr_change,
      .repair = switch_off<GapId::forgotten_isr_change>,
      .nearby_defect = "isr-change-forgotten"};
}

Gap lost_isr_write_gap() {
  return {
      .id = GapId::lost_isr_write,
      .name = "gap-lost-isr-write",
      .modes = Modes::zookeeper,
      .is_present = [](const Rules& rules) { return !has_alter_partition(rules); },
      .what =
          "A leader writes a larger ISR to ZooKeeper, and the answer is lost. Then its session expires, or the "
          "controller overwrites the state before the leader has read it back. The leader returns to the smaller ISR.",
      .harm = "The leader commits without the new member. If that member leads next, acknowledged records are lost.",
      .grade = EvidenceGrade::real_cluster,
      .evidence =
          "ZooKeeperClient.waitUntilConnected, fixed by KIP-497; Kafka 1.0 and older repeat the write in the new "
          "session, which the model does not do; rehearsal gap-lost-isr-write (Kafka 2.6.3)",
      .scope = GapScope::records,
      .damages = {Property::committed_log, Property::leaders_isr},
      .reason = LossReason::lost_isr_write,
      .repair = [](Rules& rules) { rules.isr_channel = IsrChannel::alter_partition; },
      .nearby_defect = "isr-read-back-skipped"};
}

Gap raised_min_isr_gap() {
  return {.id = GapId::raised_min_isr,
          .name = "gap-raised-min-isr",
          .modes = Modes::kraft,
          .is_present = has_eligible_replicas,
          .what =
              "The controller knows of a higher min.insync.replicas before the leader does. The controller keeps "
              "replicas eligible while the leader commits without them.",
          .harm = "If one of these replicas leads next, acknowledged records are lost.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "getTopicEffectiveMinIsr in ReplicationControlManager and Partition.isUnderMinIsr; rehearsal "
              "gap-raised-min-isr (Kafka 4.4.0)",
          .scope = GapScope::records,
          .damages = {Property::committed_log},
          .reason = LossReason::raised_min_isr,
          .nearby_defect = "high-watermark-ignores-min-isr"};
}

Gap admitted_after_loss_gap() {
  return {.id = GapId::admitted_after_loss,
          .name = "gap-admitted-after-loss",
          .modes = Modes::zookeeper,
          .what =
              "A leader asks to admit a replica to the ISR, and the replica's machine then loses records. The change "
              "is stored although the broker has a new process.",
          .harm = "If the replica leads before it has fetched those records again, they are lost.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "KafkaController.tryProcessAlterPartition ignores broker epochs; KIP-903 fixes only KRaft mode; "
              "KAFKA-14139; rehearsal gap-admitted-after-loss (Kafka 3.9.1)",
          .scope = GapScope::records,
          .damages = {Property::committed_log},
          .reason = LossReason::power_loss,
          .nearby_defect = "joins-isr-at-once"};
}

Gap reassignment_gap() {
  return {.id = GapId::reassignment,
          .name = "gap-reassignment",
          .modes = Modes::zookeeper,
          .what =
              "When a reassignment completes, the controller tells the leader of the target replicas before it removes "
              "the old replicas from the ISR. The leader commits without the old replicas.",
          .harm =
              "A controller that takes over between the two steps can elect an old replica, and acknowledged records "
              "are lost.",
          .evidence = "KafkaController.onPartitionReassignment, steps B3 and B4",
          .scope = GapScope::records,
          .damages = {Property::committed_log, Property::follower_offsets},
          .reason = LossReason::reassignment,
          .nearby_defect = "reassignment-completes-at-once"};
}

Gap given_up_replica_gap() {
  return {.id = GapId::given_up_replica,
          .name = "gap-given-up-replica",
          .modes = Modes::zookeeper,
          .what =
              "A second reassignment deletes a replica that the first reassignment was adding. The controller stores "
              "the new assignment before it corrects the ISR, and the leader can still admit the replica.",
          .harm =
              "The ISR names a replica that is not assigned or has no log. If a later reassignment adds that replica "
              "again, it can lead without records.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "KafkaController.updateCurrentReassignment, as in KAFKA-14808; compare KAFKA-9672; rehearsal "
              "gap-given-up-replica (Kafka 3.9.1)",
          .scope = GapScope::records,
          .damages = {Property::committed_log, Property::follower_offsets, Property::assignment},
          .reason = LossReason::reassignment,
          .nearby_defect = "removed-replicas-stay-in-isr"};
}

Gap revived_replica_gap() {
  return {.id = GapId::revived_replica,
          .name = "gap-revived-replica",
          .modes = Modes::zookeeper,
          .what =
              "A broker forgets the leader epoch when it deletes a replica. It then obeys an older LeaderAndIsr "
              "request that a network cut has delayed, and leads with an empty log.",
          .harm = "The records that this leader acknowledges are lost, and a consumer that asks it loses its position.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "ReplicaManager.stopPartitions and becomeLeaderOrFollower; rehearsal gap-revived-replica (Kafka 3.9.1)",
          .scope = GapScope::records,
          .damages = {Property::committed_log, Property::log_agreement},
          .reason = LossReason::reassignment,
          .repair = switch_off<GapId::revived_replica>,
          .nearby_defect = "never-truncates"};
}

Gap removed_but_eligible_gap() {
  return {
      .id = GapId::removed_but_eligible,
      .name = "gap-removed-but-eligible",
      .modes = Modes::kraft,
      .is_present = has_eligible_replicas,
      .what =
          "A broker stays an eligible leader replica after a reassignment has removed it. Kafka's controller throws "
          "an exception when it considers such a broker; the model's controller skips the broker.",
      .harm = "An eligible leader replica has no log. No record is lost yet (see gap-eligible-replicas).",
      .grade = EvidenceGrade::real_cluster,
      .evidence =
          "PartitionChangeBuilder.maybePopulateTargetElr keeps brokers that are no longer replicas; the effect of the "
          "exception was not traced; rehearsal gap-eligible-replicas (Kafka 4.4.0)",
      .scope = GapScope::records,
      .damages = {Property::eligible_replicas},
      .nearby_defect = "elr-kept"};
}

Gap eligible_replicas_gap() {
  return {.id = GapId::eligible_replicas,
          .name = "gap-eligible-replicas",
          .modes = Modes::kraft,
          .is_present = has_eligible_replicas,
          .what =
              "A reassignment returns a partition to a broker that is still an eligible leader replica, although an "
              "earlier "
              "reassignment has removed that broker (gap-removed-but-eligible).",
          .harm = "The broker can be elected with an empty log.",
          .grade = EvidenceGrade::real_cluster,
          .evidence = "rehearsals gap-eligible-replicas and gap-moved-replica-stays-eligible (Kafka 4.4.0)",
          .scope = GapScope::records,
          .damages = {Property::committed_log},
          .reason = LossReason::reassignment,
          .nearby_defect = "leaving-replicas-not-awaited"};
}

Gap second_batch_gap() {
  return {.id = GapId::second_batch,
          .name = "gap-second-batch",
          .is_present = [](const Rules& rules) { return rules.unknown_producers_begin_anywhere; },
          .what =
              "A leader whose log has no batch of a producer accepts any sequence number. A new leader can therefore "
              "refuse the producer's first batch and accept the second.",
          .harm =
              "The first batch is written later, out of order, although the producer is idempotent. Or the leader "
              "refuses it until it expires.",
          .evidence = "ProducerAppendInfo.checkSequence, KAFKA-15591",
          .scope = GapScope::records,
          .damages = {Property::producer_order},
          .repair = [](Rules& rules) { rules.unknown_producers_begin_anywhere = false; },
          .nearby_defect = "sequence-gaps-taken"};
}

Gap reused_sequence_gap() {
  return {.id = GapId::reused_sequence,
          .name = "gap-reused-sequence",
          .is_present = [](const Rules& rules) { return rules.sequence_recovery == SequenceRecovery::new_producer_id; },
          .what =
              "An idempotent producer gives up on a batch that may have been written, although it has retries left. It "
              "gives that batch's sequence numbers to the next batch. Before KAFKA-8484, a failed batch of an older "
              "producer id also makes the producer reuse sequence numbers. The producer's version counts, not the "
              "broker's.",
          .harm =
              "The leader treats a new batch as a duplicate, and acknowledges it without writing it. Batches can also "
              "be written out of order, or be refused until their retries are used up.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "Sender.completeBatch and adjustSequencesDueToFailedBatch in TransactionManager; rehearsal "
              "gap-reused-sequence (Kafka 2.4.1 as the producer)",
          .scope = GapScope::records,
          .damages = {Property::producer_order, Property::deduplication},
          .reason = LossReason::reused_sequence,
          .repair = [](Rules& rules) { rules.sequence_recovery = SequenceRecovery::new_epoch_by_partition; },
          .nearby_defect = "acknowledges-at-append"};
}

Gap restarted_sequence_gap() {
  return {.id = GapId::restarted_sequence,
          .name = "gap-restarted-sequence",
          .is_present = [](const Rules& rules) { return rules.sequence_recovery == SequenceRecovery::new_epoch; },
          .what =
              "A late success for an expired batch of an older producer epoch restarts the sequence numbers of the "
              "present epoch. The producer's version counts, not the broker's.",
          .harm = "The leader treats a new batch as a duplicate, and acknowledges it without writing it.",
          .evidence = "TransactionManager.handleCompletedBatch before KAFKA-12152",
          .scope = GapScope::records,
          .damages = {Property::producer_order, Property::deduplication},
          .reason = LossReason::reused_sequence,
          .repair = [](Rules& rules) { rules.sequence_recovery = SequenceRecovery::new_epoch_by_partition; },
          .nearby_defect = "acknowledges-at-append"};
}

Gap old_snapshot_gap() {
  return {.id = GapId::old_snapshot,
          .name = "gap-old-snapshot",
          .modes = Modes::kraft,
          .what =
              "A broker that has lost its metadata log fetches a snapshot, and acts on it before the later records "
              "arrive. The broker removes the replicas that are newer than the snapshot.",
          .harm = "If every member of the ISR does that, the partition starts again with an empty log.",
          .grade = EvidenceGrade::real_cluster,
          .evidence = "KafkaRaftClient.handleFetchSnapshotResponse and MetadataLoader.stillNeedToCatchUp; Kafka 4.4.0",
          .scope = GapScope::records,
          .damages = {Property::committed_log, Property::log_agreement},
          .reason = LossReason::power_loss,
          .nearby_defect = "elr-survives-unclean-shutdown"};
}

}  // namespace

std::vector<Gap> record_gaps() {
  return {unclean_election_gap(),  last_known_leader_gap(), power_loss_gap(),           eligible_but_dead_gap(),
          reused_epoch_gap(),      lost_records_gap(),      skipped_epoch_gap(),        forgotten_isr_change_gap(),
          lost_isr_write_gap(),    raised_min_isr_gap(),    admitted_after_loss_gap(),  reassignment_gap(),
          given_up_replica_gap(),  revived_replica_gap(),   removed_but_eligible_gap(), eligible_replicas_gap(),
          second_batch_gap(),      reused_sequence_gap(),   old_snapshot_gap(),         unregistered_replica_gap(),
          restarted_sequence_gap()};
}

}  // namespace model
