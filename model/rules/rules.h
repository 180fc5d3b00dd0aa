// The decision points of the protocol: where releases of Kafka and planted defects may differ. A table of rules has no
// state. The newest release's is in rules/newest.cpp, and rules/changes.cpp says what each release had differently. No
// other code compares versions.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "model/broker/partition.h"
#include "model/config.h"
#include "model/data/log.h"
#include "model/data/znode.h"
#include "model/errors.h"
#include "model/facts/gap_facts.h"
#include "model/rules/defect.h"
#include "model/rules/modes.h"
#include "model/rules/rules_kraft.h"
#include "model/rules/rules_recovery.h"
#include "model/rules/rules_timeouts.h"
#include "model/time.h"

namespace model {

// How a leader commits a change of the ISR.
enum class IsrChannel : std::uint8_t {
  alter_partition,  // asks the controller (KIP-497)
  zookeeper,        // writes the state znode itself, and holds the partition's lock meanwhile
};
// How a follower finds the offset at which its log diverges from the leader's.
enum class TruncationProtocol : std::uint8_t {
  fetch_answer,              // the answer to its fetch names it (KIP-595 in ZooKeeper mode, 2.8)
  offsets_for_leader_epoch,  // asks the leader before it fetches, several times if need be (KIP-279)
  high_watermark,            // does not ask: truncates to its own high watermark (before KIP-101)
  never,                     // does not ask and does not truncate
};

// What a leader does if the answer to its ISR change is lost. The change may have been carried out.
enum class LostAnswer : std::uint8_t {
  asked_again,        // asks again until it has an answer; the high watermark waits for the larger ISR meanwhile
  forgotten,          // keeps waiting for the answer, which never comes
  taken_for_refusal,  // returns to the last ISR that it knows to be committed
};

// Where a producer puts records without a key.
enum class Partitioner : std::uint8_t {
  in_turn,   // each record into the next partition that has a leader
  by_batch,  // into one partition until a batch is begun (KIP-480)
  by_bytes,  // into one partition for batch.size bytes (KIP-794)
};
// What an idempotent producer does when a broker misses a sequence.
enum class SequenceRecovery : std::uint8_t {
  new_producer_id,  // the batch fails, and so does what was sent under the old id
  new_epoch,        // KIP-360: it is retried in a new producer epoch, which all partitions have to begin together
  new_epoch_by_partition,  // each partition begins it for itself
};

struct ElectionView {
  const PartitionState& state;
  const Replicas& assignment;
  const Brokers& live;  // without brokers that are shutting down
  const Brokers& shutting_down;
  bool allow_unclean = false;
};
// leader kNoNode: no replica is eligible.
struct ElectionChoice {
  NodeId leader = kNoNode;
  Replicas isr;
};

// An invariant that a release is known to break, and the change that closed the gap.
struct KnownGap {
  std::string_view invariant;  // "high-watermark-min-isr"
  std::string_view closed_by;  // "KAFKA-15583"
  bool operator==(const KnownGap&) const = default;
};

// A value that is given here is that of the newest release.
struct Rules {
  std::string name;                  // "3.9"
  std::vector<KnownGap> known_gaps;  // guarantees that the release does not give at all; they are checked too
  GapSet absent_gaps = 0;            // the rows of gaps.h that this release does not have
  GapSet repaired_gaps = 0;          // the model takes the right decision instead of Kafka's; only tests set it

  // --- the high watermark ---
  // Must the high watermark wait for this replica? (Partition.maybeIncrementLeaderHW)
  bool (*holds_back_high_watermark)(const Partition&, const Remote&, Offset leader_end, Duration lag_max, bool alive,
                                    const Clock&);
  // False holds the high watermark where it is. (KAFKA-15583)
  bool (*high_watermark_may_move)(const Partition&, std::int32_t min_isr);
  // A leader's next high watermark, from the present one and the offset that every replica in question has reached
  Offset (*leader_high_watermark)(Offset held, Offset reached);
  // A follower's high watermark after a fetch (UnifiedLog.updateHighWatermark)
  Offset (*follower_high_watermark)(Offset leaders, const Log&);

  // --- the ISR ---
  // May a replica outside the ISR be proposed for it? (Partition.needsExpandIsr)
  bool (*may_join_isr)(const Partition&, const Remote&, bool alive);
  // Must a member leave the ISR? (Partition.getOutOfSyncReplicas)
  bool (*must_leave_isr)(const Remote&, Offset leader_end, Duration lag_max, const Clock&);
  IsrChannel isr_channel = IsrChannel::alter_partition;
  bool isr_check_is_periodic = true;      // false: a check comes as soon as a replica has lagged for too long
  bool isr_writes_compare_epochs = true;  // an ISR change names the partition epoch that it changes
  bool isr_admits_only_live = true;       // KIP-841, in the controller
  LostAnswer lost_alter_partition = LostAnswer::asked_again;
  bool asked_isr_change_is_pending = true;  // the high watermark waits for the larger ISR until there is an answer
  bool isr_change_waits_for_older = true;   // KAFKA-12686; false: the answer to an older change discards a newer one
  bool isr_answer_moves_high_watermark = true;  // KAFKA-13091
  bool diverged_fetches_are_ignored = true;     // KAFKA-13141: their offset is not the follower's log end
  bool known_replica_end_may_fall = true;       // a replica that lost records fetches at a lower offset than before

  bool follower_forgets_log_ends = true;       // those of the other replicas, which it knew as leader
  bool refused_isr_write_is_read_back = true;  // before KIP-497: the first attempt may have succeeded

  // --- leader epochs and truncation ---
  // none, fenced_leader_epoch or unknown_leader_epoch for a request that names a leader epoch (KIP-320): the first is
  // for fetches, the second for OffsetsForLeaderEpoch
  ErrorCode (*check_fetch_epoch)(LeaderEpoch requested, LeaderEpoch local);
  ErrorCode (*check_truncation_epoch)(LeaderEpoch requested, LeaderEpoch local);
  // If check_fetch_epoch accepts a fetch in another leader epoch: may its sender join the ISR, move the high watermark?
  bool other_epochs_move_high_watermark = true;
  bool other_epochs_join_isr = true;
  bool fetch_names_leader_epoch = true;  // KIP-320, for followers
  TruncationProtocol truncation = TruncationProtocol::fetch_answer;
  // The answer to OffsetsForLeaderEpoch (LeaderEpochFileCache.endOffsetFor)
  EpochEnd (*answer_epoch_end)(const Log&, LeaderEpoch);
  bool truncates_for_same_leader = true;       // KAFKA-7164: in every new epoch, even if the leader is the same
  bool new_leader_notes_its_epoch = true;      // KAFKA-7415: when it becomes leader, not with its first record
  bool late_epoch_answers_are_ignored = true;  // KAFKA-7786: answers to OffsetsForLeaderEpoch of an earlier epoch
  bool late_fetch_answers_are_ignored = true;  // KAFKA-18723: answers to a follower's fetches of an earlier epoch
  // The epoch with which a leader stamps what it appends
  LeaderEpoch (*stamped_epoch)(const Log&, LeaderEpoch own);

  // --- a broker and the controller ---
  bool (*accepts_controller_epoch)(ControllerEpoch requested, ControllerEpoch seen);
  // requested -1: the request names none
  bool (*accepts_broker_epoch)(BrokerEpoch requested, BrokerEpoch own);
  bool broker_epochs = true;                           // KIP-380: the controller notices a restart by the broker epoch
  bool requests_name_broker_epoch = true;              // KIP-380
  bool controller_channel_checks_api_versions = true;  // KAFKA-10674
  // Must a broker act on this LeaderAndIsr? (ReplicaManager.becomeLeaderOrFollower)
  bool (*is_new_leader_epoch)(LeaderEpoch requested, LeaderEpoch local);
  bool skips_older_partition_epoch = true;       // KAFKA-13790: LeaderAndIsr with a smaller partition epoch than ours
  bool stop_replica_checks_epoch = true;         // if the request has a leader epoch (KIP-570)
  bool deleted_replica_answers_requests = true;  // KAFKA-9198; false: waiting requests time out
  bool follower_fetches_from_new_leader = true;
  bool brokers_run_for_vacancy = true;  // when /controller is deleted

  // --- produce ---
  // Does a leader take a write? `heard`: when its ZooKeeper client last heard from the server.
  bool (*may_take_write)(Instant heard, Duration session_timeout, const Clock&);
  bool min_isr_capped_by_replicas = true;     // min(min.insync.replicas, replication factor)
  bool min_isr_checked_before_append = true;  // a write that fails the check is not appended
  bool acks_all_waits_for_high_watermark = true;
  bool recognises_duplicates = true;             // by a sequence that the log has already
  bool checks_sequence_order = true;             // each sequence must follow the producer's last one
  bool unknown_producers_begin_anywhere = true;  // KIP-360; false: a producer without a batch in the log begins at 0

  // --- controller ---
  // A new controller's epoch, from the last one (KafkaZkClient.registerControllerAndIncrementControllerEpoch)
  ControllerEpoch (*next_controller_epoch)(ControllerEpoch stored);
  bool controller_writes_are_guarded = true;  // KAFKA-6082: multi(check /controller_epoch, write)
  // Strategies offline, preferred, controlled shutdown, reassignment (controller/Election)
  ElectionChoice (*elect_offline)(const ElectionView&);
  ElectionChoice (*elect_preferred)(const ElectionView&);
  ElectionChoice (*elect_controlled_shutdown)(const ElectionView&);
  ElectionChoice (*elect_reassigned)(const ElectionView&);  // `assignment` is the target
  LeaderEpoch (*epoch_after_election)(LeaderEpoch stored, ControllerEpoch);
  // Leader epoch after the controller takes a replica out of an ISR (ReplicaStateMachine.removeReplicasFromIsr)
  LeaderEpoch (*epoch_after_isr_removal)(LeaderEpoch);
  // First ISR of a partition, with its leader in front. Empty: the partition gets no leader yet
  // (PartitionStateMachine.initializeLeaderAndIsr).
  Replicas (*first_isr)(const Replicas& assignment, const Brokers& online);
  bool last_isr_member_stays = true;                 // an empty ISR would not say which replica has the data
  bool failover_removes_dead_replicas_first = true;  // before it elects (KafkaController.onControllerFailover)
  bool failover_takes_replicas_offline = true;       // KAFKA-3143: the replicas on dead brokers leave their ISRs
  bool stopping_leader_is_told = true;               // KAFKA-7482: of its successor, in a controlled shutdown
  bool unclean_setting_elects = true;        // KAFKA-6835: when a topic's unclean.leader.election.enable is turned on
  bool broker_failure_elects = true;         // KafkaController.onBrokerFailure
  bool rebalance_elects_preferred = true;    // KafkaController.checkAndTriggerAutoLeaderRebalance
  bool rebalances_while_reassigning = true;  // KAFKA-10149
  bool isr_notifications_are_deleted = true;
  // Can a reassignment be completed? (KafkaController.isReassignmentComplete)
  bool (*is_reassignment_complete)(const Replicas& target, const Replicas& isr);
  bool removed_replicas_leave_isr_first = true;  // before their logs are deleted
  bool failover_resumes_reassignments = true;    // KafkaController.initializePartitionReassignments

  // --- clients ---
  // What happens to a producer's requests when one of them has timed out (KAFKA-14317)
  ErrorCode error_of_timed_out_request = ErrorCode::request_timed_out;
  bool connects_time_out = true;    // socket.connection.setup.timeout.ms (KIP-601)
  bool requests_time_out = true;    // request.timeout.ms
  bool deliveries_time_out = true;  // delivery.timeout.ms
  bool retries_keep_sequence = true;
  bool leaderless_partitions_renew_metadata = true;  // KAFKA-7831: at once; false: when there is a batch for one
  bool metadata_backoff_grows = true;                // KIP-580: while the answers bring nothing new
  Partitioner partitioner = Partitioner::by_bytes;
  bool batches_have_delivery_timeout = true;  // KIP-91; false: one that waits fails after request.timeout.ms
  SequenceRecovery sequence_recovery = SequenceRecovery::new_epoch_by_partition;
  bool ignores_failures_of_older_ids = true;  // KAFKA-8484: they do not change the sequences of the new producer id
  bool new_leader_ends_retry_backoff = true;  // KAFKA-15415
  bool refusals_name_new_leader = true;       // KIP-951: a broker that no longer leads says who does
  bool drain_turns_by_broker = true;          // KAFKA-13834; false: one turn for all brokers
  bool oversized_batch_loses_turn = true;     // with one turn: the next request begins after a batch that did not fit
  bool expired_batches_are_done = true;       // KAFKA-14831: a late answer is no second failure
  // --- consumers ---
  bool consumers_read_from_followers = true;     // KIP-392
  bool consumers_accept_followers = true;        // KAFKA-8365, the consumer's half of KIP-392
  bool preferred_replica_is_in_isr = true;       // KAFKA-14372
  bool followers_wake_fetches = true;            // KAFKA-14334: when their high watermark moves
  bool refers_consumers_at_once = true;          // KAFKA-13767: to their preferred read replica
  bool consumers_name_leader_epoch = true;       // KIP-320, in their fetches
  bool consumers_validate_positions = true;      // KIP-320, the consumer's half
  bool consumers_check_fetch_offset = true;      // they ignore an answer if their position has moved since the fetch
  bool consumers_doubt_lagging_replicas = true;  // if a follower says out of range, they ask the leader
  bool fetch_errors_renew_metadata = true;       // a consumer looks up the leader after a broker has refused its fetch
  bool members_rejoin_for_racks = true;          // KIP-881
  // The offset after the last record that a consumer may read from this replica
  Offset (*consumer_bound)(const Partition&, const Log&);
  // none or offset_not_available for a consumer that asks a leader for the latest offset (KIP-207)
  ErrorCode (*check_latest_offset)(const Partition&);

  // --- ZooKeeper ---
  bool session_outlives_connection = true;
  bool expiry_deletes_ephemerals = true;

  QuorumRules quorum;
  KraftRules kraft;
  RecoveryRules recovery;
  TimeoutRules timeouts;
  bool operator==(const Rules&) const = default;
};

// What a release of Kafka is to the model: how it decides, and its defaults.
struct Profile {
  std::string version;  // "3.9", "3.7.1"
  Rules rules;
  BrokerSettings broker;
  QuorumSettings quorum;
  ProducerConfig producer;
  ConsumerConfig consumer;
  bool zookeeper = true;  // modes in which it runs
  bool kraft = true;
  bool operator==(const Profile&) const = default;
};
// The last patch release of each minor one, from 0.10.2 on, oldest first.
std::span<const Profile> profiles();
// "3.7" and each patch release of it, such as "3.7.1". nullptr: there is no such release, or it is not known here.
const Profile* find_profile(std::string_view version);
// As find_profile(), but a later release has the profile of nearest_release().
const Profile* nearest_profile(std::string_view version);

// Rules::consumer_bound of every release. Only a planted defect lets consumers read past the high watermark.
Offset consumer_bound(const Partition& partition, const Log& log);

}  // namespace model
