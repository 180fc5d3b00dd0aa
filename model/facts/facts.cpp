#include "model/facts/facts.h"

namespace model {

std::string_view name_of(LossReason reason) {
  switch (reason) {
    case LossReason::none:
      return "none";
    case LossReason::acks:
      return "acks";
    case LossReason::unclean_election:
      return "unclean_election";
    case LossReason::power_loss:
      return "power_loss";
    case LossReason::lost_isr_write:
      return "lost_isr_write";
    case LossReason::reassignment:
      return "reassignment";
    case LossReason::forgotten_isr_change:
      return "forgotten_isr_change";
    case LossReason::raised_min_isr:
      return "raised_min_isr";
    case LossReason::skipped_leader_epoch:
      return "skipped_leader_epoch";
    case LossReason::reused_sequence:
      return "reused_sequence";
    case LossReason::fixed_replication_bug:
      return "fixed_replication_bug";
  }
  return "";
}

std::string_view name_of(ResetReason reason) {
  switch (reason) {
    case ResetReason::no_position:
      return "no_position";
    case ResetReason::out_of_range:
      return "out_of_range";
    case ResetReason::truncated:
      return "truncated";
    case ResetReason::committed:
      return "committed";
  }
  return "";
}

std::string_view name_of(GroupState state) {
  switch (state) {
    case GroupState::empty:
      return "empty";
    case GroupState::preparing_rebalance:
      return "preparing_rebalance";
    case GroupState::completing_rebalance:
      return "completing_rebalance";
    case GroupState::stable:
      return "stable";
  }
  return "";
}

std::string_view name_of(RemovalReason reason) {
  switch (reason) {
    case RemovalReason::left:
      return "left";
    case RemovalReason::session_expired:
      return "session_expired";
    case RemovalReason::rebalance_timeout:
      return "rebalance_timeout";
  }
  return "";
}

std::string_view name_of(QuorumRole role) {
  switch (role) {
    case QuorumRole::unattached:
      return "unattached";
    case QuorumRole::prospective:
      return "prospective";
    case QuorumRole::candidate:
      return "candidate";
    case QuorumRole::leader:
      return "leader";
    case QuorumRole::follower:
      return "follower";
    case QuorumRole::resigned:
      return "resigned";
  }
  return "";
}

std::string_view name_of(VoteRefusal reason) {
  switch (reason) {
    case VoteRefusal::none:
      return "none";
    case VoteRefusal::epoch_has_passed:
      return "epoch_has_passed";
    case VoteRefusal::voted_for_another:
      return "voted_for_another";
    case VoteRefusal::is_candidate:
      return "is_candidate";
    case VoteRefusal::has_leader:
      return "has_leader";
    case VoteRefusal::shorter_log:
      return "shorter_log";
  }
  return "";
}

std::string_view name_of(VoterChangeRefusal reason) {
  switch (reason) {
    case VoterChangeRefusal::not_leader:
      return "not_leader";
    case VoterChangeRefusal::change_under_way:
      return "change_under_way";
    case VoterChangeRefusal::nothing_committed:
      return "nothing_committed";
    case VoterChangeRefusal::kraft_version:
      return "kraft_version";
    case VoterChangeRefusal::is_voter:
      return "is_voter";
    case VoterChangeRefusal::is_not_voter:
      return "is_not_voter";
    case VoterChangeRefusal::is_only_voter:
      return "is_only_voter";
    case VoterChangeRefusal::is_lagging:
      return "is_lagging";
    case VoterChangeRefusal::is_unreachable:
      return "is_unreachable";
  }
  return "";
}

std::string_view name_of(QuorumFault fault) {
  switch (fault) {
    case QuorumFault::two_leaders:
      return "two_leaders";
    case QuorumFault::truncation_below_high_watermark:
      return "truncation_below_high_watermark";
    case QuorumFault::high_watermark_decreased:
      return "high_watermark_decreased";
    case QuorumFault::invalid_request:
      return "invalid_request";
    case QuorumFault::illegal_transition:
      return "illegal_transition";
    case QuorumFault::vote_changed:
      return "vote_changed";
    case QuorumFault::record_contradicts_state:
      return "record_contradicts_state";
  }
  return "";
}

namespace {

constexpr std::array<FactRow, kFactKinds> kRows{{
    {"zk_session_opened", "ZooKeeper opened a session."},
    {"zk_session_closed",
     "ZooKeeper closed a session, because it expired or its client ended it, and deleted its ephemeral znodes."},
    {"broker_registered", "/brokers/ids/N was created; the transaction's zxid is the broker epoch."},
    {"broker_unregistered", "/brokers/ids/N is gone."},
    {"controller_elected", "A broker created /controller."},
    {"controller_vacated", "/controller is gone."},
    {"controller_epoch", "/controller_epoch was raised by the broker that won the election."},
    {"topic_created", "A topic and its assignment were written."},
    {"partition_state", "A partition's leader, leader epoch or ISR was written."},
    {"zk_create", "A notification or admin znode was created."},
    {"zk_delete", "A notification or admin znode was deleted."},
    {"start_failed",
     "A new broker process exits: it could not connect or register in time, or an older session still owns its id."},
    {"stopped", "A broker process ended after a controlled shutdown."},
    {"isr_check_starts", "A broker's periodic ISR check began."},
    {"zk_connection_lost", "A broker lost its connection to ZooKeeper; its session may still be valid."},
    {"zk_session_expired_seen", "A broker learned that its session has expired."},
    {"believes_controller", "A broker won the controller election and acts as controller."},
    {"controller_resigned", "A broker gave up the controller's role or cleared its controller state."},
    {"controller_moved", "ZooKeeper refused a write from a controller with a stale epoch."},
    {"controller_sees_brokers", "The controller noticed brokers that started, stopped or restarted."},
    {"election_failed", "An election found no replica that may lead; the partition stays as it is."},
    {"became_leader", "A broker began to lead a partition in a leader epoch."},
    {"became_follower", "A broker began to follow a leader in a leader epoch."},
    {"leader_unavailable",
     "A broker cannot follow a new leader, because its metadata does not list that broker as alive."},
    {"truncates", "A follower truncated its log to where it agrees with the leader's log."},
    {"high_watermark", "A replica's high watermark moved."},
    {"records_appended", "A replica appended records to its log."},
    {"isr_shrink_proposed", "A leader proposed to take lagging replicas out of the ISR."},
    {"isr_expand_proposed", "A leader proposed to add a replica that has caught up to the ISR."},
    {"isr_committed", "A leader learned that its ISR change was committed."},
    {"isr_change_refused", "A leader's ISR change was refused."},
    {"request_fenced", "A node refused a request that names an epoch other than its own."},
    {"not_enough_replicas", "A leader refused a write because the ISR is smaller than min.insync.replicas."},
    {"control_request_applied", "A broker accepted a control request and is carrying it out."},
    {"acks_all_answered", "A leader acknowledged a write that every member of the ISR has."},
    {"log_lost", "A log lost records, because its machine lost power or its disk."},
    {"producer_starts", "A producer began to send."},
    {"records_acknowledged", "A producer's records were acknowledged."},
    {"records_failed", "A producer gave up on records."},
    {"record_lost", "The current leader lacks records that were acknowledged."},
    {"invariant_violated", "An invariant of the protocol is broken."},
    {"topic_config", "A topic's configuration was written."},
    {"topic_config_applied", "A broker began to use a topic's changed configuration."},
    {"assignment_changed", "A reassignment of a partition began, was replaced by another one or was completed."},
    {"reassignment_refused", "The controller refused to reassign a partition."},
    {"replica_deleted", "A broker deleted its replica of a partition."},
    {"leader_change", "A leader of the metadata quorum committed the first record of its epoch."},
    {"broker_changed", "A broker was fenced, unfenced or began its controlled shutdown."},
    {"elr_changed", "A partition's eligible leader replicas were written."},
    {"quorum_role", "A member of the metadata quorum changed its role, or the epoch, leader or vote of its role."},
    {"vote_answered", "A member of the metadata quorum granted its vote, or refused it for a reason."},
    {"metadata_appended", "A member of the metadata quorum appended records to its log."},
    {"metadata_truncated",
     "A member of the metadata quorum truncated its log to where it agrees with the leader's log."},
    {"metadata_high_watermark", "A member's high watermark of the metadata log moved."},
    {"metadata_snapshot", "A member made a snapshot of the metadata, or replaced its log with a snapshot."},
    {"metadata_log_lost", "A metadata log lost records, because its machine lost power or its disk."},
    {"quorum_failed", "A member of the metadata quorum found a contradiction, and its process ended."},
    {"registration_refused", "The controller refused a broker's registration; it will ask again."},
    {"consumer_starts", "A consumer began to read."},
    {"fetches_from", "A consumer fetches from a different broker than before."},
    {"preferred_read_replica", "A leader told a consumer to read from another replica."},
    {"records_consumed", "A consumer handed records to its application."},
    {"position_reset", "A consumer continues at an offset other than the one that it had reached."},
    {"consumer_failed", "A consumer gave up because it has no valid position and auto.offset.reset is none."},
    {"latest_offset", "A leader reported its latest offset to a consumer."},
    {"controller_race_lost", "A broker tried to become controller, but another broker created /controller first."},
    {"voters_changed", "The set of voters of the metadata quorum was committed."},
    {"voter_change_refused", "The leader of the metadata quorum refused to add or remove a voter."},
    {"record_duplicated", "A leader committed records that were already in the committed log."},
    {"record_reordered", "A leader committed records behind a record that their producer sent later."},
    {"gap_opened", "A situation began in which Kafka itself does not keep some invariants."},
    {"invariant_suspended", "An invariant did not hold, and an open gap explains why."},
    {"halted", "A server could not write to its failed disk, and its process ended."},
    {"log_recovery_started", "A broker began to recover its logs after an unclean stop."},
    {"log_recovered", "A broker finished the recovery of its logs."},
    {"producer_failed", "An idempotent librdkafka producer found a gap in its sequences, which is fatal."},
    {"offset_committed", "A consumer's commit of an offset was acknowledged."},
    {"coordinator_lost", "A consumer could not commit or fetch its offsets."},
    {"commit_stored", "A group coordinator acknowledged a commit at this offset of __consumer_offsets."},
    {"commit_loaded", "A group coordinator looked up a consumer's last commit; the offset is -1 if there is none."},
    {"group_state", "A coordinator changed or loaded a group's state."},
    {"member_awaited", "A rebalance waits for this member."},
    {"member_removed", "A coordinator removed a member from its group."},
    {"commit_checked", "A coordinator checked the generation of a commit."},
    {"partition_assigned", "A member got this partition."},
    {"partitions_revoked", "A member gave up its partitions."},
    {"member_failed", "A coordinator refused a member for good."},
}};

}  // namespace

const std::array<FactRow, kFactKinds>& fact_rows() { return kRows; }

const PartitionId* partition_of_any(const Fact& fact) {
  return std::visit(
      [](const auto& held) -> const PartitionId* {
        if constexpr (requires { held.partition; }) {
          if constexpr (requires { held.has_partition; }) {
            if (!held.has_partition) return nullptr;
          }
          return &held.partition;
        } else {
          return nullptr;
        }
      },
      fact);
}

}  // namespace model
