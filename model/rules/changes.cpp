// The table since 3.0; what came before stands in changes_until_2.cpp. The releases of a change are those whose tags
// hold its commit (github.com/apache/kafka, by the number in the subject line), and for releases after 3.8 those whose
// sources show it. What a row undoes in more than a few lines stands in history.h.
#include "model/rules/changes.h"

#include <algorithm>
#include <array>

#include "model/rules/history.h"

namespace model {
namespace {

// Invariants that Kafka could break.
constexpr auto kMinIsr = std::to_array<std::string_view>({"high-watermark-min-isr"});
constexpr auto kCountedWithoutRecords =
    std::to_array<std::string_view>({"isr-complete", "believed-isr-complete", "leader-complete", "no-committed-rewrite",
                                     "zombie-harmless", "acked-record-not-lost"});

// Settings that came with a change.
constexpr auto kRetryKeys =
    std::to_array<std::string_view>({"producer.retry.backoff.max.ms", "consumer.retry.backoff.max.ms"});
constexpr auto kRecoveryKeys =
    std::to_array<std::string_view>({"producer.metadata.recovery.strategy", "consumer.metadata.recovery.strategy"});
constexpr auto kSnapshotKeys = std::to_array<std::string_view>({"metadata.log.max.snapshot.interval.ms"});
constexpr auto kElrKeys = std::to_array<std::string_view>({"eligible.leader.replicas.version"});
constexpr auto kVoterKeys = std::to_array<std::string_view>({"kraft.version"});

// Oldest first; those of one release by id.
constexpr auto kSince3 = std::to_array<Change>({
    {.since = {"2.7.2", "2.8.1", "3.0.0"},
     .id = "KAFKA-13141",
     .what = "A leader does not count a fetch from a log that has diverged. Kafka 2.8.0 counted it, and could lose "
             "records written with acks=all.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.diverged_fetches_are_ignored = false; },
     .mends = kCountedWithoutRecords,
     .broken_since = "2.8.0"},
    {.since = {"3.0.0"},
     .id = "KAFKA-9189",
     .what = "A broker can shut down while ZooKeeper is away. Before, it waited for ZooKeeper to name the controller.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.recovery.shutdown_uses_cached_controller = false; }},
    {.since = {"3.0.0"},
     .id = "KAFKA-12686",
     .what = "A leader proposes an ISR again if an older proposal is still in flight. From 2.7 on the new proposal was "
             "discarded, and the ISR stayed as it was until the next leader epoch.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.isr_change_waits_for_older = false; },
     .broken_since = "2.7.0"},
    {.since = {"3.0.0"},
     .id = "KIP-679",
     .what = "Producers use acks=all by default.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.producer.acks = Acks::leader; }},
    {.since = {"3.0.0"},
     .id = "KIP-735",
     .what = "session.timeout.ms of a consumer is 45 s instead of 10 s.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.consumer.session_timeout = seconds(10); },
     .has_scenario = false},
    {.since = {"3.1.0"},
     .id = "KAFKA-13091",
     .what = "The high watermark moves as soon as the ISR has shrunk. From 2.7 on it waited for the next write.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.isr_answer_moves_high_watermark = false; },
     .broken_since = "2.7.0"},
    {.since = {"3.1.0"},
     .id = "PR-11246",
     .what = "A broker stops as soon as its last attempt at a controlled shutdown has failed. Before, it first waited "
             "for controlled.shutdown.retry.backoff.ms once more.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.recovery.shutdown_skips_last_backoff = false; }},
    {.since = {"3.0.1", "3.1.1", "3.2.0"},
     .id = "KAFKA-13598",
     .what = "Producers are idempotent by default.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.producer.enable_idempotence = false; }},
    {.since = {"3.2.0"},
     .id = "KAFKA-13767",
     .what = "A leader refers a consumer to the replica in its rack at once.",
     .undo = [](Profile& p) { p.rules.refers_consumers_at_once = false; }},
    {.since = {"3.3.0"},
     .id = "KAFKA-13790",
     .what = "A broker ignores partition metadata that is older than what it already has.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.skips_older_partition_epoch = false; },
     .has_scenario = false},
    {.since = {"3.3.0"},
     .id = "KAFKA-13834",
     .what = "A producer with many partitions rotates through each broker's partitions, independently of what it sends "
             "to other brokers.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.rules.drain_turns_by_broker = false; },
     .has_scenario = false},
    {.since = {"3.3.0"},
     .id = "KIP-841",
     .what = "A broker that is dead or shutting down cannot join an ISR.",
     .undo =
         [](Profile& p) {
           before_kip_841(p.rules);
           p.rules.kraft.isr_admits_only_active = false;
         }},
    {.since = {"3.3.0"},
     .id = "KIP-794",
     .what =
         "Records without a key change the partition after batch.size bytes, so that a slow broker gets no more than "
         "the others.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.rules.partitioner = Partitioner::by_batch; }},
    {.since = {"3.3.2", "3.4.0"},
     .id = "KAFKA-14292",
     .what = "A controlled shutdown does not wait for metadata that was written after the shutdown was requested.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.shutdown_offset_is_kept = false; }},
    {.since = {"3.3.2", "3.4.0"},
     .id = "KAFKA-14296",
     .what = "A broker in a controlled shutdown stops leading when it reads that another broker leads. Before, it kept "
             "acknowledging writes with acks=1 that were then lost.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.stopping_broker_steps_down = false; }},
    {.since = {"3.3.2", "3.4.0"},
     .id = "KAFKA-14334",
     .what = "A follower answers a waiting consumer as soon as its high watermark has moved.",
     .undo = [](Profile& p) { p.rules.followers_wake_fetches = false; }},
    {.since = {"3.3.2", "3.4.0"},
     .id = "KAFKA-14372",
     .what = "A consumer is referred only to replicas in the ISR.",
     .undo = [](Profile& p) { p.rules.preferred_replica_is_in_isr = false; }},
    {.since = {"3.3.2", "3.4.0"},
     .id = "KAFKA-14392",
     .what = "A broker gives up a heartbeat after half a session and turns to the new controller. Before, it waited "
             "for 30 s, so the new controller fenced every broker when the old controller's machine vanished.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.heartbeat_timeout = HeartbeatTimeout::socket_timeout; }},
    {.since = {"3.4.0"},
     .id = "KAFKA-10149",
     .what = "The controller elects preferred leaders while partitions are being reassigned. Before, one reassignment "
             "stopped these elections in the whole cluster.",
     .modes = Modes::zookeeper,
     .undo = [](Profile& p) { p.rules.rebalances_while_reassigning = false; }},
    {.since = {"3.4.0"},
     .id = "KAFKA-14307",
     .what = "A controller or broker makes a snapshot of the metadata when its last snapshot is an hour old.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.quorum.metadata_log_max_snapshot_interval = {}; },
     .keys = kSnapshotKeys},
    {.since = {"3.4.0"},
     .id = "KAFKA-14393",
     .what = "metadata.max.retention.bytes is 100 MiB instead of -1, no limit.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.quorum.metadata_max_retention_bytes = -1; },
     .has_scenario = false},
    {.since = {"3.5.0"},
     .id = "KAFKA-14317",
     .what = "A produce request without an answer is reported as request_timed_out, not as network_exception.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.rules.error_of_timed_out_request = ErrorCode::network_exception; }},
    {.since = {"3.5.0"},
     .id = "PR-13344",
     .what = "A broker that restarts quickly follows its leaders immediately. Before, it waited until its old session "
             "had ended.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.publishes_before_registration = false; }},
    {.since = {"3.5.0"},
     .id = "KIP-881",
     .what = "Members of a group join again when the racks of their partitions change.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.rules.members_rejoin_for_racks = false; },
     .has_scenario = false},
    {.since = {"3.5.0"},
     .id = "KIP-903",
     .what = "A broker that has restarted joins the ISR only by what it has fetched since.",
     .modes = Modes::kraft,
     .gate = Gate::feature,
     .undo = [](Profile& p) { p.rules.kraft.isr_names_broker_epochs = false; }},
    {.since = {"3.6.0"},
     .id = "KAFKA-14831",
     .what = "A broker's response for an expired batch no longer counts as a second failure.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.rules.expired_batches_are_done = false; },
     .has_scenario = false},
    {.since = {"3.6.0"},
     .id = "KAFKA-15021",
     .what = "The high watermark no longer waits for a replica that may not join the ISR.",
     .undo = [](Profile& p) { before_kafka_15021(p.rules); }},
    {.since = {"3.6.0"},
     .id = "KAFKA-15021-epoch",
     .what = "Shrinking the ISR does not begin a new leader epoch.",
     .modes = Modes::kraft,
     .gate = Gate::feature,
     .undo = [](Profile& p) { p.rules.kraft.isr_shrink_bumps_leader_epoch = true; }},
    {.since = {"3.6.1", "3.7.0"},
     .id = "KAFKA-15415",
     .what = "A batch whose partition has a new leader is sent to it at once.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.rules.new_leader_ends_retry_backoff = false; }},
    {.since = {"3.7.0"},
     .id = "KAFKA-15489",
     .what = "A leader of the quorum that is cut off from the others resigns.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.quorum.check_quorum = false; }},
    {.since = {"3.7.0"},
     .id = "KAFKA-15583",
     .what =
         "Nothing becomes visible while the ISR is smaller than min.insync.replicas. That setting also counts as at "
         "most the number of replicas, so a topic with one replica accepts writes with min.insync.replicas=2.",
     .undo =
         [](Profile& p) {
           before_kafka_15583(p.rules);
           p.rules.min_isr_capped_by_replicas = false;
         },
     .mends = kMinIsr,
     .guarantees = "high-watermark-min-isr"},
    {.since = {"3.7.0"},
     .id = "KIP-580",
     .what = "A client waits longer before each retry, up to retry.backoff.max.ms (1 s).",
     .gate = Gate::client,
     .undo =
         [](Profile& p) {
           p.producer.retry_backoff_max = p.producer.retry_backoff;
           p.consumer.retry_backoff_max = p.consumer.retry_backoff;
           p.rules.metadata_backoff_grows = false;
         },
     .keys = kRetryKeys},
    {.since = {"3.7.0"},
     .id = "KIP-858",
     .what = "A replica leads only from the disk that the metadata assigns to it.",
     .modes = Modes::kraft,
     .gate = Gate::feature,
     .undo =
         [](Profile& p) {
           p.rules.kraft.leads_only_from_known_disk = false;
           p.rules.kraft.fencing_forgets_offset = false;
           p.rules.kraft.directory_reports = DirectoryReports::never;
         }},
    {.since = {"3.7.0"},
     .id = "KIP-951",
     .what = "A broker that no longer leads a partition tells clients who does.",
     .undo = [](Profile& p) { p.rules.refusals_name_new_leader = false; }},
    {.since = {"3.7.1", "3.8.0"},
     .id = "KAFKA-16757",
     .what = "A broker that registers a second time stays unfenced.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.repeated_registration = RepeatedRegistration::begins_anew; },
     .has_scenario = false},
    {.since = {"3.8.0"},
     .id = "KAFKA-8206",
     .what = "A client can be told to return to its bootstrap servers, with metadata.recovery.strategy=rebootstrap.",
     .gate = Gate::client,
     .undo = [](Profile&) {},
     .keys = kRecoveryKeys,
     .has_scenario = false,
     .is_check = true},
    {.since = {"3.8.0"},
     .id = "KAFKA-15665",
     .what = "A reassignment ends only when all of its target replicas are in the ISR, not just the new ones.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.reassignment_needs = ReassignmentNeeds::added_replicas; }},
    {.since = {"3.9.0"},
     .id = "KAFKA-12670",
     .what = "unclean.leader.election.enable has an effect in KRaft mode.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.unclean_election_is_configurable = false; }},
    {.since = {"3.9.0"},
     .id = "KAFKA-16536",
     .what = "The leader of the quorum periodically announces that it leads.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.quorum.begin_quorum_epoch_is_repeated = false; },
     .has_scenario = false},
    {.since = {"3.9.0"},
     .id = "KAFKA-17190",
     .what = "A broker with a new disk reports the disk before it has registered, so that it cannot stay leader "
             "without its records.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.directory_reports = DirectoryReports::once_registered; }},
    {.since = {"3.9.0"},
     .id = "KAFKA-16952",
     .what = "A broker that registers a second time keeps its broker epoch.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.repeated_registration = RepeatedRegistration::new_epoch; },
     .has_scenario = false},
    {.since = {"3.9.0"},
     .id = "KIP-853",
     .what = "Controllers can be added to the quorum and removed from it.",
     .modes = Modes::kraft,
     .gate = Gate::feature,
     .undo = [](Profile&) {},
     .keys = kVoterKeys,
     .has_scenario = false},
});

constexpr auto kSince4 = std::to_array<Change>({
    {.since = {"3.9.1", "4.0.0"},
     .id = "KAFKA-17030",
     .what = "A controller that knows no leader of the quorum asks the others.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.quorum.unattached_voter_fetches = false; }},
    {.since = {"4.0.0"},
     .id = "KAFKA-17793",
     .what = "The controller looks for silent brokers eight times per session, and for better leaders every "
             "leader.imbalance.check.interval.seconds, whether something is wrong or not.",
     .modes = Modes::kraft,
     .undo =
         [](Profile& p) {
           p.rules.kraft.fence_check = FenceCheck::at_expiry;
           p.rules.kraft.periodic_elections_wait_for_need = true;
         }},
    {.since = {"4.0.0"},
     .id = "KAFKA-17927",
     .what = "A producer with more than five requests in flight on a connection does not start, unless "
             "enable.idempotence is false. Before, it was not idempotent.",
     .gate = Gate::client,
     .undo = [](Profile&) {},
     .has_scenario = false,
     .is_check = true},
    {.since = {"4.0.0"},
     .id = "KAFKA-18106",
     .what = "A broker that was killed and comes back within its session leaves its ISRs first.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.new_incarnation_leaves_isr = false; }},
    {.since = {"4.0.0"},
     .id = "KIP-848",
     .what = "The new group coordinator appends a commit even below min.insync.replicas, so a failed commit can count.",
     .modes = Modes::kraft,
     .undo =
         [](Profile& p) {
           p.rules.recovery.commit_is_appended_below_min_isr = p.rules.recovery.initial_delay_always_extends = false;
         }},
    {.since = {"4.0.0"},
     .id = "KIP-899",
     .what = "A client that can reach no broker that it knows asks its bootstrap servers again.",
     .gate = Gate::client,
     .undo =
         [](Profile& p) {
           p.producer.metadata_recovery_strategy = p.consumer.metadata_recovery_strategy = RecoveryStrategy::none;
         }},
    {.since = {"4.0.0"},
     .id = "KIP-966",
     .what =
         "Replicas that left the ISR last can still be elected cleanly, where eligible leader replicas are enabled.",
     .modes = Modes::kraft,
     .gate = Gate::feature,
     .undo = [](Profile& p) { p.rules.kraft.eligible_leader_replicas = false; },
     .keys = kElrKeys},
    {.since = {"4.0.0"},
     .id = "KIP-996",
     .what = "A controller asks whether it could win before it begins an election.",
     .modes = Modes::kraft,
     .undo =
         [](Profile& p) {
           p.rules.quorum.pre_vote = false;
           p.rules.quorum.election_retry = ElectionRetry::exponential_backoff;
         }},
    {.since = {"4.0.0"},
     .id = "KIP-1030",
     .what = "linger.ms is 5 instead of 0.",
     .gate = Gate::client,
     .undo = [](Profile& p) { p.producer.linger = {}; }},
    {.since = {"4.1.0"},
     .id = "KAFKA-18345",
     .what = "A controller that was refused by the others waits for the rest of its election time-out before it tries "
             "again.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.quorum.election_retry = ElectionRetry::jittered_backoff; }},
    {.since = {"3.9.1", "4.0.1", "4.1.0"},
     .id = "KAFKA-18723",
     .what = "A follower discards the answer to a fetch that it sent in an earlier leader epoch, and fetches again.",
     .undo = [](Profile& p) { p.rules.late_fetch_answers_are_ignored = false; }},
    {.since = {"4.1.0"},
     .id = "KAFKA-19130",
     .what = "A new controller begins no sessions for brokers that are fenced.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.fenced_contacts_are_seeded = true; }},
    {.since = {"3.9.2", "4.0.1", "4.1.0"},
     .id = "KAFKA-19294",
     .what = "A broker gives up a heartbeat after broker.heartbeat.interval.ms instead of half a session, and waits "
             "for that interval after a failure.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.heartbeat_timeout = HeartbeatTimeout::half_session; }},
    {.since = {"4.1.0"},
     .id = "KAFKA-19522",
     .what = "The last known leader of a partition is elected only if it is alive.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.last_known_leader_must_be_active = false; }},
    {.since = {"4.1.0"},
     .id = "KIP-966-default",
     .what = "New clusters have eligible leader replicas.",
     .modes = Modes::kraft,
     .gate = Gate::feature,
     .undo = [](Profile& p) { p.quorum.eligible_leader_replicas_version = 0; }},
    {.since = {"4.1.0"},
     .id = "KIP-1166",
     .what = "Controllers and brokers learn at once how much of the metadata is committed.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.quorum.new_high_watermark_wakes_fetches = false; }},
    {.since = {"4.1.1", "4.2.0"},
     .id = "PR-20629",
     .what = "The controller notes a partition's last known leader when the partition loses its leader. Before, it "
             "did so when the ISR became empty.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.last_leader_is_noted_at_once = false; },
     .has_scenario = false},
    {.since = {"4.2.0"},
     .id = "KAFKA-16926",
     .what = "The leader of the quorum announces its leadership only to voters that have not fetched lately.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.quorum.begin_quorum_epoch_spares_fetchers = false; },
     .has_scenario = false},
    {.since = {"4.2.0"},
     .id = "KAFKA-19354",
     .what = "A broker that has lost the leader of the quorum for a while asks it again, not only the first voters.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.quorum.observers_return_to_leader = false; }},
    {.since = {"4.3.0"},
     .id = "KAFKA-19975",
     .what = "A reassignment ends when its new replicas are in the ISR. It waits for the other replicas only if the "
             "number of replicas shrinks.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.reassignment_needs = ReassignmentNeeds::all_targets; }},
    {.since = {"4.3.0"},
     .id = "PR-20716",
     .what = "A broker that names its disk keeps a partition's eligible leader replicas.",
     .modes = Modes::kraft,
     .undo = [](Profile& p) { p.rules.kraft.assigned_directory_keeps_elr = false; }},
});

}  // namespace

std::span<const Change> changes() {
  static const std::vector<Change> kChanges = [] {
    std::vector<Change> all(changes_until_2().begin(), changes_until_2().end());
    all.insert(all.end(), kSince3.begin(), kSince3.end());
    all.insert(all.end(), kSince4.begin(), kSince4.end());
    return all;
  }();
  return kChanges;
}

bool has(const Release& release, const Change& change) {
  Release newest;
  for (const std::string_view number : change.since) {
    if (number.empty()) break;
    const Release brought = release_of(number).value();
    if (brought.line == release.line) return release.patch >= brought.patch;
    newest = std::max(newest, brought);
  }
  return release > newest;
}

}  // namespace model
