// Defects of replication: the high watermark, the ISR, truncation, the fences of leader epochs.
#include <algorithm>
#include <array>

#include "model/rules/defects.h"
#include "model/rules/history.h"

namespace model {
namespace {

bool holds_back_if_committed_member(const Partition& partition, const Remote& remote, Offset, Duration, bool,
                                    const Clock&) {
  return partition.isr.contains(remote.replica);
}

// Acts as if a shrink were stored as soon as it is asked for.
bool holds_back_unless_leaving(const Partition& partition, const Remote& remote, Offset, Duration lag_max, bool alive,
                               const Clock& clock) {
  if (partition.pending == PendingIsr::shrink) return partition.proposed.contains(remote.replica);
  return in_maximal_isr(partition, remote.replica) || (alive && !clock.has_elapsed(remote.last_caught_up, lag_max));
}

// "More than", where "at least" is meant.
bool moves_above_min_isr(const Partition& partition, std::int32_t min_isr) {
  return static_cast<std::int32_t>(partition.isr.size()) > min_isr;
}

bool joins_with_any_fetch(const Partition&, const Remote&, bool alive) { return alive; }

ErrorCode accept_any_epoch(LeaderEpoch, LeaderEpoch) { return ErrorCode::none; }

LeaderEpoch last_epoch_but_one(const Log& log, LeaderEpoch own) {
  for (std::size_t i = log.batches.size(); i-- > 0;) {
    if (log.batches[i].epoch != log.batches.back().epoch) return log.batches[i].epoch;
  }
  return own;
}

constexpr std::array kHighWatermark{
    Defect{"follower-trusts-high-watermark", Modes::both,
           "A follower adopts the leader's high watermark even for records that it does not have.",
           [](Rules& rules) { rules.follower_high_watermark = [](Offset leaders, const Log&) { return leaders; }; }},
    Defect{"high-watermark-falls", Modes::both, "A leader's high watermark falls back to what its slowest replica has.",
           [](Rules& rules) {
             rules.leader_high_watermark = [](Offset, Offset reached) { return std::max(reached, Offset{0}); };
           }},
    Defect{"commits-alone", Modes::both, "A leader's high watermark waits for no follower.",
           [](Rules& rules) {
             rules.holds_back_high_watermark = [](const Partition&, const Remote&, Offset, Duration, bool,
                                                  const Clock&) { return false; };
           }},
    Defect{"high-watermark-ignores-pending-expansion", Modes::both,
           "The high watermark does not wait for a replica whose admission to the ISR is not confirmed yet.",
           [](Rules& rules) { rules.holds_back_high_watermark = holds_back_if_committed_member; }},
    Defect{"high-watermark-assumes-pending-shrink", Modes::both,
           "The high watermark no longer waits for a replica whose removal from the ISR is not confirmed yet.",
           [](Rules& rules) { rules.holds_back_high_watermark = holds_back_unless_leaving; }},
    Defect{"high-watermark-wants-one-more", Modes::both,
           "The high watermark moves only while the ISR has more members than min.insync.replicas.",
           [](Rules& rules) { rules.high_watermark_may_move = moves_above_min_isr; }},
    Defect{"high-watermark-one-short", Modes::both,
           "A leader's high watermark stays one record short of what every replica has.",
           [](Rules& rules) {
             rules.leader_high_watermark = [](Offset held, Offset reached) { return std::max(held, reached - 1); };
           }},
    Defect{"high-watermark-ignores-min-isr", Modes::both,
           "The high watermark moves while the ISR is smaller than min.insync.replicas.", before_kafka_15583},
};

constexpr std::array kIsr{
    Defect{"isr-check-at-once", Modes::both,
           "The leader looks at its ISR all the time instead of every half replica.lag.time.max.ms.",
           [](Rules& rules) { rules.isr_check_is_periodic = false; }},
    Defect{"joins-isr-at-once", Modes::both, "Any fetch lets a replica into the ISR, however far behind it is.",
           [](Rules& rules) { rules.may_join_isr = joins_with_any_fetch; }},
    Defect{"joins-isr-behind-epoch-start", Modes::both,
           "A replica joins the ISR before it has reached the start of the epoch.", before_kafka_7128},
    Defect{"isr-write-unchecked", Modes::zookeeper,
           "An ISR change is written over a state that its proposer has not seen.",
           [](Rules& rules) { rules.isr_writes_compare_epochs = false; }},
    Defect{"lost-isr-change-taken-back", Modes::both,
           "A leader treats a lost answer to its ISR change as a refusal, and returns to the previous ISR.",
           [](Rules& rules) { rules.lost_alter_partition = LostAnswer::taken_for_refusal; }},
    Defect{"isr-change-forgotten", Modes::both,
           "A leader forgets a change of the ISR that it has asked for, and does not wait for the replicas that it "
           "admits.",
           [](Rules& rules) { rules.asked_isr_change_is_pending = false; }},
    Defect{"replica-end-never-falls", Modes::both,
           "A leader believes that a follower still has all records that it ever had, even after it has lost its disk.",
           [](Rules& rules) { rules.known_replica_end_may_fall = false; }},
    Defect{"follower-keeps-log-ends", Modes::both,
           "A leader that becomes a follower keeps the log ends of the other replicas, and trusts them when it leads "
           "again.",
           [](Rules& rules) { rules.follower_forgets_log_ends = false; }},
    Defect{"isr-read-back-skipped", Modes::zookeeper,
           "A leader that writes its ISR to ZooKeeper treats a version conflict as a refusal, although its own first "
           "attempt caused the conflict.",
           [](Rules& rules) { rules.refused_isr_write_is_read_back = false; }},
    Defect{"rejoining-dead-replica", Modes::both, "A replica that is dead or shutting down is taken into the ISR.",
           before_kip_841},
};

constexpr std::array kLogs{
    Defect{"truncates-to-high-watermark", Modes::both,
           "A follower of a new leader truncates its log to its own high watermark.", before_kip_101},
    Defect{"truncates-by-epoch-end-only", Modes::both,
           "A leader says where an epoch ends and not which epoch it means.", before_kip_279},
    Defect{"never-truncates", Modes::both,
           "A follower of a new leader fetches from the end of its log, without comparing the logs.",
           [](Rules& rules) { rules.truncation = TruncationProtocol::never; }},
    Defect{"skips-truncation-for-same-leader", Modes::both, "A follower compares logs only when another broker leads.",
           before_kafka_7164},
    // With fetches that compare logs themselves (KIP-595) this question is never asked.
    Defect{"truncation-unfenced", Modes::both, "A leader answers where an epoch ends in whatever epoch it is asked.",
           [](Rules& rules) {
             rules.truncation = TruncationProtocol::offsets_for_leader_epoch;
             rules.check_truncation_epoch = accept_any_epoch;
           }},
    Defect{"fetch-unfenced", Modes::both, "A leader serves and counts a fetch of a follower in another epoch.",
           [](Rules& rules) { rules.check_fetch_epoch = accept_any_epoch; }},
    Defect{"high-watermark-counts-other-epochs", Modes::both,
           "A fetch from a follower in another epoch moves the high watermark, but does not let the follower into the "
           "ISR.",
           [](Rules& rules) {
             rules.check_fetch_epoch = accept_any_epoch;
             rules.other_epochs_join_isr = false;
           }},
    Defect{"isr-admits-other-epochs", Modes::both,
           "A follower in another epoch joins the ISR, but does not move the high watermark.",
           [](Rules& rules) {
             rules.check_fetch_epoch = accept_any_epoch;
             rules.other_epochs_move_high_watermark = false;
           }},
    Defect{"stamps-older-epoch", Modes::both,
           "A leader stamps new records with the second-to-last epoch of its log, if it has two.",
           [](Rules& rules) { rules.stamped_epoch = last_epoch_but_one; }},
    Defect{"new-leader-notes-no-epoch", Modes::both,
           "A leader notes where its epoch begins only with its first record.", before_kafka_7415},
};

}  // namespace

std::span<const Defect> high_watermark_defects() { return kHighWatermark; }
std::span<const Defect> isr_defects() { return kIsr; }
std::span<const Defect> log_defects() { return kLogs; }

}  // namespace model
