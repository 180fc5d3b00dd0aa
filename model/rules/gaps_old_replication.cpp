// The gaps of replication bugs that Kafka has fixed. model/invariants/gaps/old_releases.h has their preconditions.
#include "model/rules/gap_rows.h"
#include "model/rules/newest.h"

namespace model {
namespace {

bool admits_before_epoch_start(const Rules& rules) {
  Partition leader;
  leader.epoch_start = 1;
  Remote follower;
  follower.log_end = leader.high_watermark = 0;
  return rules.may_join_isr(leader, follower, true);
}

Gap high_watermark_truncation_gap() {
  return {.id = GapId::high_watermark_truncation,
          .name = "gap-high-watermark-truncation",
          .is_present = [](const Rules& rules) { return rules.truncation == TruncationProtocol::high_watermark; },
          .what =
              "A follower truncates its log to its own high watermark, which drops records or keeps records that its "
              "leader lacks.",
          .harm = "Logs diverge. If that follower leads next, committed records are lost.",
          .evidence = "ReplicaManager.makeFollowers, as KIP-101 describes",
          .scope = GapScope::records,
          .damages = {Property::committed_log, Property::log_agreement},
          .reason = LossReason::fixed_replication_bug,
          .nearby_defect = "commits-alone",
          .fixed_by = "KIP-101"};
}

Gap unknown_epoch_gap() {
  return {.id = GapId::unknown_epoch,
          .name = "gap-unknown-epoch",
          .is_present =
              [](const Rules& rules) {
                return rules.truncation != TruncationProtocol::high_watermark &&
                       rules.answer_epoch_end != newest_rules().answer_epoch_end;
              },
          .what =
              "A follower asks where an epoch ends that its leader does not know. The answer does not name the epoch "
              "that both share.",
          .harm = "The follower keeps diverged records.",
          .evidence = "LeaderEpochFileCache.endOffsetFor, as KIP-279 describes",
          .scope = GapScope::records,
          .damages = {Property::committed_log, Property::log_agreement},
          .reason = LossReason::fixed_replication_bug,
          .nearby_defect = "never-truncates",
          .fixed_by = "KIP-279"};
}

Gap same_leader_gap() {
  return {.id = GapId::same_leader,
          .name = "gap-same-leader",
          .is_present = [](const Rules& rules) { return !rules.truncates_for_same_leader; },
          .what =
              "A follower does not truncate in a new epoch with the same leader, although their logs have diverged "
              "meanwhile.",
          .harm = "The follower appends behind records that the leader lacks.",
          .evidence = "Partition.makeFollower, as KAFKA-7164 describes",
          .scope = GapScope::records,
          .damages = {Property::committed_log, Property::log_agreement},
          .reason = LossReason::fixed_replication_bug,
          .nearby_defect = "commits-alone",
          .fixed_by = "KAFKA-7164"};
}

Gap early_isr_entry_gap() {
  return {.id = GapId::early_isr_entry,
          .name = "gap-early-isr-entry",
          .is_present = admits_before_epoch_start,
          .what = "A new leader admits a replica that has reached its high watermark, but not the start of its epoch.",
          .harm = "The replica may lack committed records. If it leads next, they are lost.",
          .evidence = "Partition.maybeExpandIsr, as KAFKA-7128 describes",
          .scope = GapScope::records,
          .damages = {Property::committed_log, Property::isr_admission},
          .reason = LossReason::fixed_replication_bug,
          .nearby_defect = "joins-isr-at-once",
          .fixed_by = "KAFKA-7128"};
}

Gap unfenced_fetch_gap() {
  return {
      .id = GapId::unfenced_fetch,
      .name = "gap-unfenced-fetch",
      .is_present = [](const Rules& rules) { return !rules.fetch_names_leader_epoch; },
      .what = "A leader serves a follower or a consumer that is in another leader epoch.",
      .harm = "The leader counts records that the follower lacks, logs diverge, and a deposed leader resets consumers.",
      .evidence = "the Fetch and OffsetsForLeaderEpoch requests without current_leader_epoch, as KIP-320 describes",
      .scope = GapScope::records,
      .damages = {Property::committed_log, Property::log_agreement},
      .reason = LossReason::fixed_replication_bug,
      .nearby_defect = "commits-alone",
      .fixed_by = "KIP-320"};
}

Gap diverged_fetch_gap() {
  return {.id = GapId::diverged_fetch,
          .name = "gap-diverged-fetch",
          .is_present = [](const Rules& rules) { return !rules.diverged_fetches_are_ignored; },
          .what = "A leader counts the offset of a fetch, although it answers that the follower's log has diverged.",
          .harm = "The leader commits records that the follower lacks. If that follower leads next, they are lost.",
          .evidence = "ReplicaManager.updateFollowerFetchState, as KAFKA-13141 describes",
          .scope = GapScope::records,
          .damages = {Property::committed_log, Property::follower_offsets},
          .reason = LossReason::fixed_replication_bug,
          .nearby_defect = "commits-alone",
          .fixed_by = "KAFKA-13141"};
}

Gap epoch_not_noted_gap() {
  return {.id = GapId::epoch_not_noted,
          .name = "gap-epoch-not-noted",
          .is_present =
              [](const Rules& rules) {
                const bool answers_all =
                    rules.new_leader_notes_its_epoch && rules.answer_epoch_end == newest_rules().answer_epoch_end;
                return rules.truncation != TruncationProtocol::high_watermark && !answers_all;
              },
          .what =
              "A leader has no answer for an epoch that is newer or older than all in its log, so the follower "
              "truncates to its own high watermark.",
          .harm = "The follower drops committed records, or keeps diverged ones.",
          .evidence = "LeaderEpochFileCache.endOffsetFor in Kafka 2.0.0",
          .scope = GapScope::records,
          .damages = {Property::committed_log, Property::log_agreement},
          .reason = LossReason::fixed_replication_bug,
          .nearby_defect = "never-truncates",
          .fixed_by = "KAFKA-7415"};
}

Gap cached_isr_gap() {
  return {.id = GapId::cached_isr,
          .name = "gap-cached-isr",
          .modes = Modes::zookeeper,
          .is_present = [](const Rules& rules) { return !has_alter_partition(rules); },
          .what =
              "A leader writes a new ISR to ZooKeeper and restarts before the controller knows of it. The controller "
              "sends it the old ISR from its cache.",
          .harm = "The leader commits with another ISR than the stored one, and its next change of the ISR fails.",
          .evidence = "ReplicaStateMachine, the transition to OnlineReplica, in Kafka 2.0.0",
          .scope = GapScope::records,
          .damages = {Property::committed_log, Property::follower_offsets, Property::replication},
          .reason = LossReason::fixed_replication_bug,
          .nearby_defect = "commits-alone",
          .fixed_by = "KIP-497"};
}

Gap zombie_write_gap() {
  return {.id = GapId::zombie_write,
          .name = "gap-zombie-write",
          .modes = Modes::zookeeper,
          .is_present = [](const Rules& rules) { return !rules.controller_writes_are_guarded; },
          .what = "A deposed controller stores a new leader epoch, and the brokers refuse its requests.",
          .harm =
              "No broker learns of the stored state, so the partition may have no leader and its ISR cannot change. "
              "Two controllers may also complete one reassignment.",
          .evidence = "KAFKA-6082",
          .scope = GapScope::partition,
          .damages = {Property::isr_changes, Property::assignment, Property::leadership},
          .nearby_defect = "never-rejoins-isr",
          .fixed_by = "KAFKA-6082"};
}

Gap late_refusal_gap() {
  return {.id = GapId::late_refusal,
          .name = "gap-late-refusal",
          .is_present = [](const Rules& rules) { return !rules.late_epoch_answers_are_ignored; },
          .what = "A follower takes the refusal of a request from its previous leader epoch for a current one.",
          .harm = "The follower stops fetching until the next leader epoch.",
          .evidence = "AbstractFetcherThread in Kafka 2.1.0, KAFKA-7786",
          .scope = GapScope::partition,
          .damages = {Property::replication},
          .nearby_defect = "never-rejoins-isr",
          .fixed_by = "KAFKA-7786"};
}

Gap stale_isr_version_gap() {
  return {
      .id = GapId::stale_isr_version,
      .name = "gap-stale-isr-version",
      .modes = Modes::zookeeper,
      .is_present = [](const Rules& rules) { return !has_alter_partition(rules); },
      .what = "A leader writes an ISR to ZooKeeper, and its session expires before the answer arrives.",
      .harm = "The leader keeps the znode's old version, so its changes of the ISR fail until the next leader epoch.",
      .evidence = "ReplicationUtils.updateLeaderAndIsr before KIP-497",
      .scope = GapScope::records,
      .damages = {Property::isr_changes},
      .nearby_defect = "never-rejoins-isr"};
}

}  // namespace

std::vector<Gap> old_replication_gaps() {
  return {high_watermark_truncation_gap(), unknown_epoch_gap(),  same_leader_gap(),
          early_isr_entry_gap(),           unfenced_fetch_gap(), diverged_fetch_gap(),
          epoch_not_noted_gap(),           cached_isr_gap(),     zombie_write_gap(),
          stale_isr_version_gap(),         late_refusal_gap()};
}

}  // namespace model
