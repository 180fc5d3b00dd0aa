// The gaps that leave a partition without a leader, or keep it from making progress.
#include "model/rules/gap_rows.h"
#include "model/rules/rules.h"

namespace model {
namespace {

Gap given_up_leader_gap() {
  return {
      .id = GapId::given_up_leader,
      .name = "gap-given-up-leader",
      .modes = Modes::zookeeper,
      .what =
          "A reassignment removes the leader's replica and elects no successor. Either a second reassignment removes a "
          "leader that the first one added, or no target replica can be elected.",
      .harm =
          "The partition has no leader until another broker fails or another controller takes over. If the removed "
          "replica was the only member of the ISR, its records are lost.",
      .grade = EvidenceGrade::real_cluster,
      .evidence =
          "KafkaController.updateCurrentReassignment and stopRemovedReplicasOfReassignedPartition, KAFKA-14808; "
          "rehearsal gap-given-up-leader (Kafka 3.9.1)",
      .scope = GapScope::partition,
      .damages = {Property::committed_log, Property::assignment, Property::leadership},
      .reason = LossReason::reassignment,
      .nearby_defect = "broker-failure-ignored"};
}

Gap zombie_reassignment_gap() {
  return {.id = GapId::zombie_reassignment,
          .name = "gap-zombie-reassignment",
          .modes = Modes::zookeeper,
          .is_present = [](const Rules& rules) { return !rules.controller_writes_are_guarded; },
          .what = "A deposed controller stores the end of a reassignment, although it failed to change the ISR.",
          .harm = "The ISR names replicas that are not assigned, and one of them can remain the stored leader.",
          .evidence = "KAFKA-6082",
          .scope = GapScope::partition,
          .damages = {Property::committed_log, Property::follower_offsets, Property::assignment, Property::leadership,
                      Property::replication},
          .reason = LossReason::reassignment,
          .repair = [](Rules& rules) { rules.controller_writes_are_guarded = true; },
          .nearby_defect = "removed-replicas-stay-in-isr"};
}

Gap elected_off_disk_gap() {
  return {
      .id = GapId::elected_off_disk,
      .name = "gap-elected-off-disk",
      .modes = Modes::kraft,
      .is_present = [](const Rules& rules) { return rules.kraft.directory_reports != DirectoryReports::never; },
      .what =
          "A broker reports its new disk before it has registered with that disk. The controller builds two changes of "
          "the partition from the same state, so the second change does not account for the first.",
      .harm =
          "The broker can lead from outside the ISR until it registers. Or a replica that has just been removed is "
          "elected, and nobody leads.",
      .grade = EvidenceGrade::real_cluster,
      .evidence =
          "handleAssignReplicasToDirs in ReplicationControlManager; seen with Kafka 4.0.2, not kept as a recording",
      .scope = GapScope::partition,
      .damages = {Property::election, Property::assignment, Property::fencing, Property::leadership},
      .nearby_defect = "fenced-broker-stays-in-isr"};
}

Gap new_disk_gap() {
  return {.id = GapId::new_disk,
          .name = "gap-new-disk",
          .modes = Modes::kraft,
          .is_present = [](const Rules& rules) { return rules.kraft.leads_only_from_known_disk; },
          .what =
              "The only replica that may lead returns with a new disk. The controller does not elect it when the "
              "broker is unfenced, nor when the replica is assigned to the new disk.",
          .harm = "The partition has no leader until the next preferred election, or until a broker is unfenced.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "ReplicationControlManager.LeaderAcceptor tests the directory from before the change; rehearsal "
              "gap-new-disk (Kafka 3.9.1)",
          .scope = GapScope::partition,
          .damages = {Property::leadership},
          .repair = [](Rules& rules) { rules.kraft.leads_only_from_known_disk = false; },
          .nearby_defect = "unfencing-elects-nobody"};
}

Gap cleared_eligible_gap() {
  return {.id = GapId::cleared_eligible,
          .name = "gap-cleared-eligible",
          .kind = GapKind::by_design,
          .modes = Modes::kraft,
          .is_present = has_eligible_replicas,
          .what =
              "A change of min.insync.replicas clears the eligible leader replicas, even if the ISR is empty. Kafka "
              "keeps them in its index by broker (BrokersToElrs); the model forgets them completely.",
          .harm = "Only an unclean election gives the partition a leader again.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "ReplicationControlManager.removeTopicElrs, KAFKA-16540; rehearsal gap-cleared-eligible (Kafka 4.4.0); "
              "also seen with 4.3.1",
          .scope = GapScope::partition,
          .damages = {Property::last_candidate},
          .repair = switch_off<GapId::cleared_eligible>,
          .nearby_defect = "any-config-change-clears-elr"};
}

Gap stopping_leader_gap() {
  return {
      .id = GapId::stopping_leader,
      .name = "gap-stopping-leader",
      .modes = Modes::kraft,
      .is_present =
          [](const Rules& rules) {
            return has_eligible_replicas(rules) && !rules.kraft.last_known_leader_must_be_active;
          },
      .what = "The controller elects the last known leader although that broker is fenced or shutting down.",
      .harm = "The ISR cannot grow, and the partition takes no writes, until the broker is active again.",
      .grade = EvidenceGrade::real_cluster,
      .evidence =
          "PartitionChangeBuilder.canElectLastKnownLeader, KAFKA-19522; rehearsal gap-stopping-leader (Kafka 4.0.2)",
      .scope = GapScope::partition,
      .damages = {Property::isr_changes, Property::fencing, Property::leadership},
      .repair = [](Rules& rules) { rules.kraft.last_known_leader_must_be_active = true; },
      .nearby_defect = "fenced-broker-stays-in-isr"};
}

Gap pending_isr_change_gap() {
  return {.id = GapId::pending_isr_change,
          .name = "gap-pending-isr-change",
          .is_present = has_alter_partition,
          .what =
              "A deposed controller refuses an ISR change for a topic that it does not know. Or the ZooKeeper "
              "controller refuses a change because the leader does not know the stored state. The leader keeps the "
              "change pending until the partition changes again.",
          .harm = "The ISR neither shrinks nor grows. The leader waits for the larger ISR, so it loses no records.",
          .evidence = "Partition.handleAlterPartitionError",
          .scope = GapScope::partition,
          .damages = {Property::isr_changes},
          .nearby_defect = "alter-partition-not-retried"};
}

Gap discarded_isr_change_gap() {
  return {.id = GapId::discarded_isr_change,
          .name = "gap-discarded-isr-change",
          .modes = Modes::zookeeper,
          .is_present = [](const Rules& rules) { return !rules.isr_change_waits_for_older; },
          .what =
              "A leader proposes an ISR change while its change from an earlier epoch is still in flight. The answer "
              "to the older change discards the newer change, which stays pending.",
          .harm = "The ISR neither shrinks nor grows until the next leader epoch.",
          .evidence = "KAFKA-12686",
          .scope = GapScope::partition,
          .damages = {Property::isr_changes},
          .repair = [](Rules& rules) { rules.isr_change_waits_for_older = true; },
          .nearby_defect = "alter-partition-not-retried"};
}

Gap unknown_isr_change_gap() {
  return {.id = GapId::unknown_isr_change,
          .name = "gap-unknown-isr-change",
          .modes = Modes::zookeeper,
          .is_present = has_alter_partition,
          .what =
              "The controller loses its connection to ZooKeeper while it writes an ISR. Its second attempt conflicts "
              "with the first, and the controller treats the change as failed.",
          .harm = "A reassignment that waited for this change ends only with the next change or the next controller.",
          .evidence = "KafkaController.tryProcessAlterPartition",
          .scope = GapScope::partition,
          .damages = {Property::controllers_isr},
          .nearby_defect = "failover-forgets-removing-replicas"};
}

Gap unknown_creation_gap() {
  return {.id = GapId::unknown_creation,
          .name = "gap-unknown-creation",
          .modes = Modes::zookeeper,
          .what = "The controller repeats the creation of a partition's state, and takes NodeExists for a failure.",
          .harm = "No broker learns of the new partition until another controller takes over.",
          .evidence = "initializeLeaderAndIsrForPartitions in ZkPartitionStateMachine",
          .scope = GapScope::partition,
          .damages = {Property::node_view},
          .nearby_defect = "broker-failure-ignored"};
}

Gap expired_lease_gap() {
  return {.id = GapId::expired_lease,
          .name = "gap-expired-lease",
          .what =
              "The lease of a read replica ends while a fetch is in flight. The consumer then takes that follower's "
              "OFFSET_OUT_OF_RANGE for an answer of the leader.",
          .harm = "The consumer applies auto.offset.reset, and so reads records again, skips records or fails.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "FetchCollector.handleInitializeErrors and SubscriptionState.preferredReadReplica; rehearsal "
              "gap-expired-lease (Kafka 4.4.0)",
          .scope = GapScope::records,
          .damages = {Property::consumer_position},
          .nearby_defect = "follower-resets-consumer"};
}

Gap high_watermark_rests_gap() {
  return {.id = GapId::high_watermark_rests,
          .name = "gap-high-watermark-rests",
          .what =
              "The leader does not recompute its high watermark when a replica outside the ISR stops holding it back. "
              "This happens when that replica dies, or when the controller refuses to admit it. A lower "
              "min.insync.replicas does not make the leader recompute it either.",
          .harm = "The last records stay uncommitted until the next write, although every member of the ISR has them.",
          .evidence = "Partition.updateFollowerFetchState and handleAlterPartitionError",
          .scope = GapScope::partition,
          .damages = {Property::high_watermark},
          .nearby_defect = "high-watermark-wants-one-more"};
}

Gap shrink_commits_nothing_gap() {
  return {.id = GapId::shrink_commits_nothing,
          .name = "gap-shrink-commits-nothing",
          .modes = Modes::zookeeper,
          .is_present = [](const Rules& rules) { return !rules.isr_answer_moves_high_watermark; },
          .what = "The leader does not recompute its high watermark when the controller confirms a smaller ISR.",
          .harm = "The last records stay uncommitted until the next write.",
          .evidence = "KAFKA-13091",
          .scope = GapScope::partition,
          .damages = {Property::high_watermark},
          .repair = [](Rules& rules) { rules.isr_answer_moves_high_watermark = true; },
          .nearby_defect = "high-watermark-wants-one-more"};
}

Gap forgotten_leader_gap() {
  return {
      .id = GapId::forgotten_leader,
      .name = "gap-forgotten-leader",
      .modes = Modes::zookeeper,
      .what =
          "A reassignment removes the replica of a broker that is paused or cut off. When the broker returns, the "
          "controller tells it only about the replicas that it still has.",
      .harm =
          "The broker keeps its role. Clients that write to it or read from it wait until they renew their metadata.",
      .evidence = "KafkaController.onBrokerStartup",
      .scope = GapScope::partition,
      .damages = {Property::write_path, Property::read_path},
      .nearby_defect = "leader-refuses-writes"};
}

Gap reassignment_unclean_gap() {
  return {.id = GapId::reassignment_unclean,
          .name = "gap-reassignment-unclean",
          .is_present = has_alter_partition,
          .what =
              "The controller elects a target replica of a reassignment from outside the ISR, and does not check "
              "afterwards whether the reassignment is complete.",
          .harm = "The reassignment ends only with the next change of the partition.",
          .evidence = "PartitionChangeBuilder.build completes before it elects; KafkaController since KIP-497",
          .scope = GapScope::partition,
          .damages = {Property::reassignment},
          .nearby_defect = "failover-forgets-removing-replicas"};
}

Gap reassignment_replaced_gap() {
  return {
      .id = GapId::reassignment_replaced,
      .name = "gap-reassignment-replaced",
      .modes = Modes::kraft,
      .is_present = [](const Rules& rules) { return rules.kraft.reassignment_needs != ReassignmentNeeds::all_targets; },
      .what =
          "A second reassignment removes a replica that the first reassignment is still adding. The controller waits "
          "for that replica in an ISR from which it has just removed the replica.",
      .harm = "The partition keeps all its replicas, and the reassignment never ends by itself.",
      .evidence = "maybeCompleteReassignment in PartitionReassignmentReplicas",
      .scope = GapScope::partition,
      .damages = {Property::reassignment},
      .repair = [](Rules& rules) { rules.kraft.reassignment_needs = ReassignmentNeeds::all_targets; },
      .nearby_defect = "never-rejoins-isr"};
}

Gap still_copying_gap() {
  return {.id = GapId::still_copying,
          .name = "gap-still-copying",
          .kind = GapKind::by_design,
          .what =
              "The scenario limits the bandwidth or the size of fetches, and a follower is still copying records. Its "
              "log advances, or it waits for other copies that advance.",
          .harm = "No setting bounds the time that the copy takes.",
          .evidence = "ReplicaFetcherThread and ReplicationQuotaManager",
          .scope = GapScope::partition,
          .damages = {Property::replication},
          .nearby_defect = "never-rejoins-isr"};
}

Gap offset_not_available_gap() {
  return {.id = GapId::offset_not_available,
          .name = "gap-offset-not-available",
          .kind = GapKind::by_design,
          .is_present = [](const Rules& rules) { return rules.min_isr_capped_by_replicas; },
          .what =
              "A new leader's ISR is smaller than min.insync.replicas, so its high watermark cannot reach the start of "
              "its epoch. Until then the leader refuses to tell the latest offset.",
          .harm = "A consumer that starts with auto.offset.reset=latest gets no position until a replica returns.",
          .grade = EvidenceGrade::real_cluster,
          .evidence =
              "Partition.maybeIncrementLeaderHW and fetchOffsetForTimestamp, since KAFKA-15583; rehearsal "
              "gap-offset-not-available (Kafka 3.9.1)",
          .scope = GapScope::partition,
          .damages = {Property::read_path},
          .nearby_defect = "high-watermark-one-short"};
}

Gap removed_but_admitted_gap() {
  return {
      .id = GapId::removed_but_admitted,
      .name = "gap-removed-but-admitted",
      .modes = Modes::zookeeper,
      .what =
          "A reassignment completes while the leader is shutting down, so the leader epoch stays. The leader keeps the "
          "old assignment, and admits a removed replica to the ISR.",
      .harm =
          "The ISR names a broker that is not assigned. If that broker is its last member, no replica can be elected.",
      .grade = EvidenceGrade::real_cluster,
      .evidence =
          "moveReassignedPartitionLeaderIfRequired and tryProcessAlterPartition in KafkaController; rehearsal "
          "gap-removed-but-admitted (Kafka 3.9.1)",
      .scope = GapScope::partition,
      .damages = {Property::isr_members, Property::follower_offsets, Property::assignment},
      .nearby_defect = "removed-replicas-stay-in-isr"};
}

}  // namespace

std::vector<Gap> partition_gaps() {
  return {expired_lease_gap(),
          given_up_leader_gap(),
          zombie_reassignment_gap(),
          elected_off_disk_gap(),
          new_disk_gap(),
          cleared_eligible_gap(),
          stopping_leader_gap(),
          pending_isr_change_gap(),
          discarded_isr_change_gap(),
          unknown_isr_change_gap(),
          high_watermark_rests_gap(),
          shrink_commits_nothing_gap(),
          forgotten_leader_gap(),
          reassignment_unclean_gap(),
          reassignment_replaced_gap(),
          still_copying_gap(),
          offset_not_available_gap(),
          removed_but_admitted_gap(),
          unknown_creation_gap()};
}

}  // namespace model
