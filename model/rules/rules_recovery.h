// The decision points of recovery, a part of Rules (rules.h). Planted defects change them (defects_recovery.cpp), and a
// few differ between releases.
#pragma once

namespace model {

struct RecoveryRules {
  // --- after a failover or a lost message ---
  bool metadata_cache_takes_every_epoch = true;  // KAFKA-9212: also if the leader stays the same
  bool truncation_drops_empty_epochs = true;     // KAFKA-10706: also if there is no record to remove
  bool truncation_trims_epoch_cache = true;      // UnifiedLog.truncateTo
  bool truncation_moves_fetch_offset = true;  // AbstractFetcherThread.updateFetchOffsetAndMaybeMarkTruncationComplete
  bool repeated_isr_change_succeeds = true;   // KAFKA-14144: if the ISR is the requested one already
  bool retried_isr_change_keeps_members = true;  // KAFKA-15353
  bool newer_broker_epoch_is_accepted = true;    // KAFKA-9839: the controller may see a registration first
  bool failover_announces_brokers_first = true;  // KAFKA-4443: before any LeaderAndIsr
  bool shutdown_uses_cached_controller = true;   // KAFKA-9189; false: it asks ZooKeeper, without a timeout
  bool shutdown_skips_last_backoff = true;       // PR-11246; false: it also sleeps after its last failed attempt

  // --- after a power loss or a lost disk ---
  bool checkpoint_is_capped_by_log = true;          // a power loss may leave the log shorter than the checkpoint
  bool high_watermark_starts_at_checkpoint = true;  // false: at the end of the recovered log
  bool directory_report_is_repeated = true;         // until the metadata name the new disk
  bool bounced_broker_fails_first = true;           // it may have lost records, so it leaves its ISRs

  // --- during a reassignment ---
  bool cancellation_needs_old_isr_member = true;   // unless unclean election is on
  bool completion_awaits_every_added = true;       // false: one added replica in the ISR is enough
  bool new_target_keeps_original_replicas = true;  // until the new target is reached
  bool failover_reads_removing_replicas = true;    // from the topic's znode

  // --- eligible leader replicas ---
  bool min_isr_change_clears_elr = true;        // the high watermark may move without them afterwards
  bool last_known_leader_waits_for_elr = true;  // it is elected only when the ELR is empty
  bool elr_outlives_empty_isr = true;           // its members stay when the last one of the ISR joins them

  // --- flush.messages ---
  bool followers_flush = true;
  bool flushes_at_limit = true;  // false: only beyond it

  // --- committed offsets ---
  bool commit_waits_for_high_watermark = true;
  bool coordinator_loads_older_epochs = true;
  bool commit_is_appended_below_min_isr = true;  // CoordinatorPartitionWriter.append uses acks=1

  // --- groups ---
  bool initial_delay_always_extends = true;  // false: only before the first generation
  bool sync_waits_for_assignment = true;
  bool commits_are_fenced = true;
  bool commit_is_the_position = true;          // false: one more, as if the position were the last record's offset
  bool every_assignment_reads_commits = true;  // false: only that of the first generation
  bool commits_before_revoking = true;         // ConsumerCoordinator.onJoinPrepare
  bool expelled_member_rejoins = true;
  bool commits_outlive_coordinator = true;  // false: automatic commits end when the coordinator is lost
  bool loaded_members_expire = true;        // GroupCoordinator.onGroupLoaded
  bool requests_renew_session = true;       // heartbeats and commits

  // --- consumers ---
  bool position_epoch_follows_records = true;  // false: it stays that of the first record
  bool validates_for_same_leader = true;       // it may have lost records between its two epochs
  bool range_ends_at_log_end = true;           // a new leader's high watermark may be behind a consumer
  bool operator==(const RecoveryRules&) const = default;
};

}  // namespace model
