// Defects of recovery: after failovers and lost records, during reassignments, with eligible leader replicas, and in
// consumers.
#include <array>

#include "model/rules/defects.h"

namespace model {
namespace {

constexpr std::array kRecoveryDefects{
    Defect{"metadata-keeps-old-leader-epoch", Modes::zookeeper,
           "Brokers tell clients the old leader epoch if the leader is still the same (as in KAFKA-9212).",
           [](Rules& rules) { rules.recovery.metadata_cache_takes_every_epoch = false; }},
    Defect{"empty-epoch-survives-truncation", Modes::both,
           "A follower keeps an epoch without records that its leader does not know (before KAFKA-10706).",
           [](Rules& rules) { rules.recovery.truncation_drops_empty_epochs = false; }},
    Defect{"repeated-isr-change-refused", Modes::zookeeper,
           "The controller refuses the retry of an ISR change that it has carried out (before KAFKA-14144).",
           [](Rules& rules) { rules.recovery.repeated_isr_change_succeeds = false; }},
    Defect{"isr-change-retried-empty", Modes::kraft,
           "An ISR change that is sent again to the next controller names no members (before KAFKA-15353).",
           [](Rules& rules) { rules.recovery.retried_isr_change_keeps_members = false; }},
    Defect{"newer-broker-epoch-refused", Modes::zookeeper,
           "A broker refuses requests for a registration of which it has not heard yet (before KAFKA-9839).",
           [](Rules& rules) { rules.recovery.newer_broker_epoch_is_accepted = false; }},
    Defect{"failover-announces-brokers-late", Modes::zookeeper,
           "A new controller names leaders before it says which brokers are alive (before KAFKA-4443).",
           [](Rules& rules) { rules.recovery.failover_announces_brokers_first = false; }},
    Defect{"checkpoint-beyond-log-end", Modes::both,
           "A restarted replica takes its checkpoint as high watermark although its log ends before it.",
           [](Rules& rules) { rules.recovery.checkpoint_is_capped_by_log = false; }},
    Defect{"recovered-log-counts-as-committed", Modes::both,
           "A restarted replica takes the end of its log as high watermark.",
           [](Rules& rules) { rules.recovery.high_watermark_starts_at_checkpoint = false; }},
    Defect{"new-disk-reported-once", Modes::kraft,
           "A broker with a new disk tries only once to tell the controller where its logs are.",
           [](Rules& rules) { rules.recovery.directory_report_is_repeated = false; }},
    Defect{"bounced-broker-keeps-roles", Modes::zookeeper,
           "A broker that restarted between two looks of the controller keeps its leaderships and its place in ISRs.",
           [](Rules& rules) { rules.recovery.bounced_broker_fails_first = false; }},
    Defect{"cancellation-elects-outside-isr", Modes::kraft,
           "A reassignment is cancelled although only its new replicas are in the ISR.",
           [](Rules& rules) { rules.recovery.cancellation_needs_old_isr_member = false; }},
    Defect{"reassignment-completes-with-first", Modes::kraft,
           "A reassignment is completed as soon as one of its new replicas is in the ISR.",
           [](Rules& rules) { rules.recovery.completion_awaits_every_added = false; }},
    Defect{"new-target-deletes-original-replicas", Modes::zookeeper,
           "A reassignment that replaces another one deletes all replicas outside its target at once.",
           [](Rules& rules) { rules.recovery.new_target_keeps_original_replicas = false; }},
    Defect{"failover-forgets-removing-replicas", Modes::zookeeper,
           "A new controller does not read which replicas a reassignment removes.",
           [](Rules& rules) { rules.recovery.failover_reads_removing_replicas = false; }},
    Defect{"elr-survives-min-isr-change", Modes::kraft, "Replicas stay eligible when min.insync.replicas changes.",
           [](Rules& rules) { rules.recovery.min_isr_change_clears_elr = false; }},
    Defect{"last-known-leader-before-elr", Modes::kraft,
           "The last known leader is elected although an eligible replica may still return.",
           [](Rules& rules) { rules.recovery.last_known_leader_waits_for_elr = false; }},
    Defect{"last-isr-member-replaces-elr", Modes::kraft,
           "When the ISR becomes empty, its last member replaces the eligible replicas instead of joining them.",
           [](Rules& rules) { rules.recovery.elr_outlives_empty_isr = false; }},
    Defect{"consumer-keeps-first-epoch", Modes::both,
           "A consumer validates its position with the epoch of the first record that it read.",
           [](Rules& rules) { rules.recovery.position_epoch_follows_records = false; }},
    Defect{"consumer-trusts-same-leader", Modes::both,
           "A consumer does not validate its position when the same broker leads in a new epoch.",
           [](Rules& rules) { rules.recovery.validates_for_same_leader = false; }},
    Defect{"out-of-range-above-high-watermark", Modes::both,
           "A replica tells a consumer that an offset between its high watermark and its log end is out of range.",
           [](Rules& rules) { rules.recovery.range_ends_at_log_end = false; }},
    Defect{"flush-only-on-leader", Modes::both, "A follower ignores flush.messages.",
           [](Rules& rules) { rules.recovery.followers_flush = false; }},
    Defect{"flush-one-record-late", Modes::both,
           "A log is flushed only when it has more unflushed records than flush.messages.",
           [](Rules& rules) { rules.recovery.flushes_at_limit = false; }},
    Defect{"commit-answered-at-append", Modes::both,
           "A group coordinator acknowledges a commit before its followers have the commit.",
           [](Rules& rules) { rules.recovery.commit_waits_for_high_watermark = false; }},
    Defect{"commit-not-loaded", Modes::both, "A new group coordinator does not load the commits of earlier leaders.",
           [](Rules& rules) { rules.recovery.coordinator_loads_older_epochs = false; }},
};

}  // namespace

std::span<const Defect> recovery_defects() { return kRecoveryDefects; }

}  // namespace model
