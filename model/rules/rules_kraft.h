// The decision points of KRaft mode, a part of Rules (rules.h): those of the metadata quorum, and those of the
// controller. The rules about records and replicas are in rules.h for both modes.
#pragma once

#include <cstdint>
#include <optional>

#include "model/ids.h"
#include "model/metadata/image.h"
#include "model/metadata/metadata_log.h"
#include "model/time.h"

namespace model {

// When a candidate tries again after it has lost an election.
enum class ElectionRetry : std::uint8_t {
  exponential_backoff,  // after a back-off, which is constant once it has reached its maximum
  jittered_backoff,     // as above if others refused it, with some jitter; when its election timer runs out if they are
                        // silent (4.0)
  rest_of_timeout,      // when its election timer runs out (KAFKA-18345, 4.1)
};

struct QuorumRules {
  // --- elections ---
  bool pre_vote = true;  // KIP-996
  ElectionRetry election_retry = ElectionRetry::rest_of_timeout;
  bool fetch_timeout_ends_following = true;
  bool observers_return_to_leader = true;  // after a fetch time-out (KAFKA-19354)
  bool (*is_up_to_date)(const OffsetAndEpoch& candidate, const OffsetAndEpoch& own);
  bool votes_once_per_epoch = true;
  bool known_leader_prevents_vote = true;     // in that leader's epoch
  bool resigned_leader_refuses_votes = true;  // in the epoch that it led
  bool votes_are_durable = true;
  bool election_state_is_durable = true;  // false: the quorum-state file is not written
  // A follower may grant pre-votes until it has fetched from its leader (KAFKA-17641); false: it never does.
  bool fresh_follower_grants_pre_vote = true;
  bool fetching_follower_refuses_pre_vote = true;  // KIP-996: this keeps a returning voter from deposing the leader
  bool vote_outlives_transition = true;      // a member that changes its role keeps its vote in the epoch (KAFKA-17641)
  bool restarted_leader_resigns = true;      // KAFKA-10527
  bool unattached_voter_fetches = true;      // KAFKA-17030: to learn who leads
  bool drops_answers_of_older_roles = true;  // RequestManager.resetAll
  bool drops_answers_of_older_epochs = true;
  std::int32_t (*majority)(std::int32_t voters);

  // --- leaders ---
  bool check_quorum = true;                        // KAFKA-15489
  bool begin_quorum_epoch_is_repeated = true;      // KAFKA-16536; false: only until it is acknowledged
  bool begin_quorum_epoch_spares_fetchers = true;  // a voter that has fetched lately knows its leader
  bool resignation_fails_parked_fetches = true;    // KAFKA-10677
  bool new_leader_keeps_its_log = true;            // even the records that it does not know to be committed
  bool resigning_leader_names_successors = true;
  // May a leader's high watermark move to `candidate`? (KAFKA-12619)
  bool (*high_watermark_may_be)(Offset candidate, Offset epoch_start);
  bool new_high_watermark_wakes_fetches = true;  // KIP-1166

  // --- followers ---
  bool voters_flush_before_fetching = true;  // KAFKA-10533
  bool truncates_when_diverging = true;
  bool truncation_restores_voters = true;  // KRaftControlRecordStateMachine.truncateNewEntries
  bool log_starts_at_snapshots = true;     // KAFKA-14238: retention deletes only records that a snapshot holds
  bool appends_only_current_epoch = true;  // KAFKA-18723: answers to fetches of an earlier epoch are ignored
  bool operator==(const QuorumRules&) const = default;
};

// When the controller looks for brokers whose session has expired.
enum class FenceCheck : std::uint8_t {
  at_expiry,     // when a session is due to expire
  every_eighth,  // eight times in the length of a session
};

// When a broker gives up a heartbeat or a registration that the controller does not answer.
enum class HeartbeatTimeout : std::uint8_t {
  socket_timeout,      // after controller.socket.timeout.ms, which is longer than a session
  half_session,        // KAFKA-14392
  heartbeat_interval,  // KAFKA-19294; the broker also waits that long before it tries again
};

// What a process gets that repeats its registration.
enum class RepeatedRegistration : std::uint8_t {
  changes_nothing,
  new_epoch,    // and it stays unfenced
  begins_anew,  // a new epoch, and it is fenced; what it leads it leads on
};

// Which replicas have to be in the ISR before a reassignment is complete.
enum class ReassignmentNeeds : std::uint8_t {
  added_replicas,         // those that it adds
  all_targets,            // those that stay too (KAFKA-15665)
  all_targets_to_shrink,  // those that stay too if there are to be fewer than before (4.3)
};
inline bool needs_all_targets(ReassignmentNeeds needs, const ReplicaAssignment& assignment) {
  const bool shrinks = assignment.adding.size() < assignment.removing.size();
  return needs == ReassignmentNeeds::all_targets || (needs == ReassignmentNeeds::all_targets_to_shrink && shrinks);
}

// When a broker tells the controller that its logs are on another disk than the metadata say (AssignReplicasToDirs).
enum class DirectoryReports : std::uint8_t {
  never,            // before KIP-858
  once_registered,  // the controller refuses reports that come before
  at_once,
};

struct KraftRules {
  std::int16_t metadata_version = 33;  // of a newly formatted cluster: 7 is 3.3-IV3, 33 is 4.4-IV2

  // --- active and standby controllers ---
  bool renouncing_reverts = true;  // a controller that renounces returns to the committed state (KAFKA-13100)
  bool renouncing_resigns = true;  // it also resigns as leader of the quorum (KAFKA-13104)
  bool answers_wait_for_commit = true;
  bool standby_reads_everything = true;     // a standby controller replays every committed record
  bool contacts_are_seeded = true;          // a new active controller starts a session for each broker
  bool fenced_contacts_are_seeded = false;  // for fenced brokers too (4.0, until KAFKA-19130)

  // --- brokers ---
  bool session_outlives_connection = true;
  HeartbeatTimeout heartbeat_timeout = HeartbeatTimeout::heartbeat_interval;
  FenceCheck fence_check = FenceCheck::every_eighth;
  // May the controller unfence a broker that has read the metadata up to `reported`? (KAFKA-13955)
  bool (*has_caught_up)(Offset reported, Offset registered_at, Offset log_end);
  bool duplicate_registration_is_refused = true;  // as long as the session of the old incarnation is valid
  bool new_registration_has_new_epoch = true;     // a new broker epoch
  RepeatedRegistration repeated_registration = RepeatedRegistration::changes_nothing;
  bool new_incarnation_leaves_isr = true;  // KAFKA-18106
  bool checks_broker_epoch = true;
  bool fenced_broker_leaves_isr = true;
  bool shutdown_waits_for_others = true;  // until the other brokers know the new leaders
  bool shutdown_offset_is_kept = true;    // KAFKA-14292: it does not move with every heartbeat
  bool fencing_forgets_offset = true;     // how far the broker has read, until its next heartbeat

  // --- partitions ---
  bool isr_shrink_bumps_leader_epoch = false;  // before KAFKA-15021
  bool election_bumps_leader_epoch = true;
  bool elects_from_isr_only = true;  // unless unclean election is on
  // The controller obeys unclean.leader.election.enable (KAFKA-12670); false: only an operator's election may be
  // unclean.
  bool unclean_election_is_configurable = true;
  bool unclean_election_is_last_resort = true;
  bool only_min_isr_clears_elr = true;  // a change of another setting of the topic does not
  bool unfencing_elects = true;         // a leader for partitions that have none
  // Until 4.0 a periodic election came one interval after the first write that left something to elect; since then it
  // comes every interval.
  bool periodic_elections_wait_for_need = false;
  bool leads_only_from_known_disk = true;  // KIP-858: the disk that the metadata name for the replica
  bool eligible_leader_replicas = true;    // KIP-966, if the feature is enabled
  bool uncleanly_shut_down_leave_elr = true;
  bool elr_ends_with_min_isr = true;             // the ELR is empty while the ISR has min.insync.replicas members
  bool last_known_leader_must_be_active = true;  // KAFKA-19522
  bool last_leader_is_noted_at_once = true;      // when a partition loses it; false: when the ISR becomes empty (4.0)
  ReassignmentNeeds reassignment_needs = ReassignmentNeeds::all_targets_to_shrink;
  bool assigned_directory_keeps_elr = true;  // false: a broker that tells of its directory wipes the partition's ELR

  // --- AlterPartition ---
  bool isr_names_broker_epochs = true;          // KIP-903
  bool newer_epochs_are_not_controller = true;  // KAFKA-14154; false: fenced_leader_epoch
  bool checks_partition_epoch = true;
  bool isr_admits_only_active = true;  // KIP-841
  // A leader refuses a fetch whose broker epoch is older than the follower's registration (KIP-903).
  bool fetches_check_broker_epoch = true;

  // --- how a broker reads the metadata ---
  // A broker opens its logs as soon as it has read the metadata. False: only when it is registered and the controller
  // finds it caught up, so that one that is back within its old session waits for the end of it.
  bool publishes_before_registration = true;
  bool stopping_broker_steps_down = true;  // KAFKA-14296: as soon as it reads that another broker leads
  DirectoryReports directory_reports = DirectoryReports::at_once;
  bool publishes_after_catch_up = true;       // MetadataLoader: the first publication waits for the high watermark
  bool loader_survives_leader_change = true;  // it keeps reading when another node leads the quorum
  bool leader_knows_leaving_replicas = true;  // the replicas that a reassignment removes, until it is complete
  bool operator==(const KraftRules&) const = default;
};

}  // namespace model
