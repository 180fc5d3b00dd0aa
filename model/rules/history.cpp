#include "model/rules/history.h"

#include <algorithm>

namespace model {
namespace {

// The high watermark waited for a replica that had caught up not long ago, dead or alive.
bool holds_back_dead_or_alive(const Partition& partition, const Remote& remote, Offset, Duration lag_max, bool,
                              const Clock& clock) {
  return in_maximal_isr(partition, remote.replica) || !clock.has_elapsed(remote.last_caught_up, lag_max);
}

bool may_join_isr_dead_or_alive(const Partition& partition, const Remote& remote, bool) {
  return remote.log_end >= partition.high_watermark && remote.log_end >= partition.epoch_start;
}

bool may_join_isr_at_high_watermark(const Partition& partition, const Remote& remote, bool alive) {
  return alive && remote.log_end >= partition.high_watermark;
}

bool may_join_isr_dead_at_high_watermark(const Partition& partition, const Remote& remote, bool) {
  return remote.log_end >= partition.high_watermark;
}

// A replica with the whole log left the ISR all the same when it had not fetched for long.
bool must_leave_isr_by_time(const Remote& remote, Offset, Duration lag_max, const Clock& clock) {
  return clock.has_elapsed(remote.last_caught_up, lag_max);
}

bool may_always_move(const Partition&, std::int32_t) { return true; }

ErrorCode check_no_epoch(LeaderEpoch, LeaderEpoch) { return ErrorCode::none; }

bool accepts_only_own_epoch(BrokerEpoch requested, BrokerEpoch own) { return requested == -1 || requested == own; }

ErrorCode whatever_it_is(const Partition&) { return ErrorCode::none; }

// Where the next epoch begins that the leader knows, without its number.
EpochEnd answer_start_of_next_epoch(const Log& log, LeaderEpoch epoch) {
  if (epoch == kNoEpoch || log.epochs.empty()) return {};
  if (epoch == log.latest_epoch()) return {kNoEpoch, log.end()};
  if (epoch < log.epochs[0].epoch) return {};
  const EpochStart* next =
      std::find_if(log.epochs.begin(), log.epochs.end(), [&](const EpochStart& entry) { return entry.epoch > epoch; });
  return next == log.epochs.end() ? EpochEnd{} : EpochEnd{kNoEpoch, next->start};
}

}  // namespace

void before_kip_101(Rules& rules) {
  rules.truncation = TruncationProtocol::high_watermark;
  rules.truncates_for_same_leader = false;
}

void before_kip_207(Rules& rules) { rules.check_latest_offset = whatever_it_is; }

void before_kip_279(Rules& rules) {
  rules.truncation = TruncationProtocol::offsets_for_leader_epoch;
  rules.answer_epoch_end = answer_start_of_next_epoch;
}

void before_kip_320(Rules& rules) {
  rules.fetch_names_leader_epoch = false;
  rules.consumers_name_leader_epoch = false;
  rules.check_fetch_epoch = check_no_epoch;
  rules.check_truncation_epoch = check_no_epoch;
  rules.consumers_validate_positions = false;
}

void before_kip_380(Rules& rules) {
  rules.broker_epochs = false;
  rules.requests_name_broker_epoch = false;
}

void before_kip_841(Rules& rules) {
  rules.may_join_isr = may_join_isr_dead_or_alive;
  rules.isr_admits_only_live = false;
}

void before_kafka_6082(Rules& rules) { rules.controller_writes_are_guarded = false; }

// Whether the replica has to live is another matter.
void before_kafka_7128(Rules& rules) {
  const bool also_dead = rules.may_join_isr == may_join_isr_dead_or_alive;
  rules.may_join_isr = also_dead ? may_join_isr_dead_at_high_watermark : may_join_isr_at_high_watermark;
}

void before_kafka_7152(Rules& rules) {
  rules.must_leave_isr = must_leave_isr_by_time;
  rules.timeouts.idle_follower_is_in_sync = false;
}

void before_kafka_7164(Rules& rules) { rules.truncates_for_same_leader = false; }

void before_kafka_7415(Rules& rules) { rules.new_leader_notes_its_epoch = false; }

void before_kafka_9839(Rules& rules) { rules.accepts_broker_epoch = accepts_only_own_epoch; }

void before_kafka_15021(Rules& rules) { rules.holds_back_high_watermark = holds_back_dead_or_alive; }

void before_kafka_15583(Rules& rules) { rules.high_watermark_may_move = may_always_move; }

}  // namespace model
