#include "model/invariants/acknowledged.h"

#include <algorithm>
#include <span>
#include <utility>

#include "model/invariants/committed.h"
#include "model/invariants/excuses.h"
#include "model/invariants/view.h"

namespace model {
namespace {

// Sorted and merged, so that one pass answers for a whole range.
std::vector<AcknowledgedRange> values_in(const View& view, PartitionId p, std::span<const NodeId> holders) {
  std::vector<AcknowledgedRange> held;
  for (const NodeId holder : holders) {
    for (const Batch& batch : log_at(view, p, holder).batches) {
      held.push_back({batch.producer, batch.first_value, batch.first_value + batch.count});
    }
  }
  std::sort(held.begin(), held.end(), [](const AcknowledgedRange& a, const AcknowledgedRange& b) {
    return a.producer != b.producer ? a.producer < b.producer
                                    : (a.first != b.first ? a.first < b.first : a.end < b.end);
  });
  std::vector<AcknowledgedRange> merged;
  for (const AcknowledgedRange& next : held) {
    if (!merged.empty() && merged.back().producer == next.producer && merged.back().end >= next.first) {
      merged.back().end = std::max(merged.back().end, next.end);
    } else {
      merged.push_back(next);
    }
  }
  return merged;
}

// The end of the stretch from `value` on that is held, or that is missing; at most `end`.
std::int32_t end_of_stretch(const std::vector<AcknowledgedRange>& held, NodeId producer, std::int32_t value,
                            std::int32_t end, bool& present) {
  const auto stretch = std::partition_point(held.begin(), held.end(), [&](const AcknowledgedRange& range) {
    return std::pair(range.producer, range.end) <= std::pair(producer, value);
  });
  present = false;
  if (stretch == held.end() || stretch->producer != producer) return end;
  present = stretch->first <= value;
  return std::min(end, present ? stretch->end : stretch->first);
}

// Why the value may be missing. `end` is lowered to where that answer ends to be true of the values that follow.
LossReason excuse_for(const PartitionHistory& past, NodeId producer, std::int32_t value, std::int32_t& end) {
  for (const ExcusedRange& range : past.excused) {
    if (range.producer != producer || range.end <= value) continue;
    if (range.first <= value) {
      end = std::min(end, range.end);
      return range.why;
    }
    end = std::min(end, range.first);
  }
  return LossReason::none;
}

// Consecutive records that are lost for the same reason are one loss.
void add_loss(std::vector<RecordLost>& lost, const RecordLost& next) {
  RecordLost* last = lost.empty() ? nullptr : &lost.back();
  if (last != nullptr && last->partition == next.partition && last->producer == next.producer &&
      last->reason == next.reason && last->first_value + last->count == next.first_value) {
    last->count += next.count;
  } else {
    lost.push_back(next);
  }
}

// Of the acknowledged records, those that none of `holders` has.
void find_missing(PartitionHistory& past, const View& view, PartitionId p, std::span<const NodeId> holders,
                  LossReason reason, std::vector<RecordLost>& lost) {
  const std::vector<AcknowledgedRange> held = values_in(view, p, holders);
  std::vector<AcknowledgedRange> kept;
  for (const AcknowledgedRange& range : past.acknowledged) {
    for (std::int32_t value = range.first; value < range.end;) {
      bool present = false;
      std::int32_t end = end_of_stretch(held, range.producer, value, range.end, present);
      if (present) {
        kept.push_back({range.producer, value, end});
      } else {
        const Acks acks = view.config.producer(range.producer).acks;
        LossReason why = reason;
        // A committed record must not be lost, even if its leader was excused when it acknowledged the record.
        const bool is_owed = why == LossReason::none && is_committed(past, range.producer, value, end);
        if (why == LossReason::none && acks == Acks::leader && !is_owed) why = LossReason::acks;
        if (why == LossReason::none && !is_owed) why = excuse_for(past, range.producer, value, end);
        // A leader kept using an epoch after losing its records. A replica with the old ones took them for the new
        // ones.
        if (why == LossReason::none && past.reused_epoch != kNoEpoch) why = LossReason::power_loss;
        add_loss(lost, {p, range.producer, value, end - value, static_cast<std::int32_t>(acks), why});
      }
      value = end;
    }
  }
  past.acknowledged = std::move(kept);
}

}  // namespace

void find_lost(PartitionHistory& past, const View& view, PartitionId p, NodeId leader, LossReason reason,
               std::vector<RecordLost>& lost) {
  find_missing(past, view, p, {&leader, 1}, reason, lost);
}

void find_destroyed(PartitionHistory& past, const View& view, PartitionId p, std::vector<RecordLost>& lost) {
  if (!past.replicas.any_used([](const ReplicaHistory& replica) { return replica.lost_end > 0; })) return;
  find_missing(past, view, p, {past.hosts.begin(), past.hosts.size()}, LossReason::power_loss, lost);
}

void acknowledge(PartitionHistory& past, const ClusterConfig& config, NodeId producer,
                 const RecordsAcknowledged& told) {
  if (config.producer(producer).acks == Acks::none) return;
  const std::int32_t end = told.first_value + told.count;
  const auto blind = std::find_if(
      past.answered_blindly.begin(), past.answered_blindly.end(),
      [&](const AnsweredBlindly& one) { return one.base_offset == told.base_offset && one.count == told.count; });
  if (blind != past.answered_blindly.end()) {
    past.excused.push_back({producer, told.first_value, end, blind->why});
    past.answered_blindly.erase(blind);
  }
  for (auto range = past.acknowledged.rbegin(); range != past.acknowledged.rend(); ++range) {
    if (range->producer != producer) continue;
    if (range->end != told.first_value) break;
    range->end = end;
    return;
  }
  past.acknowledged.push_back({producer, told.first_value, end});
}

void note_answer(PartitionHistory& past, const View& view, NodeId broker, const AcksAllAnswered& told) {
  const Partition* leader = leader_at(view, told.partition, broker);
  LossReason why = LossReason::none;
  if (leader != nullptr && leader->leader_epoch < past.loss_epoch) why = past.loss_reason;
  if (leads_revived(view, told.partition, broker)) why = LossReason::reassignment;
  const ReplicaHistory& replica = past.replicas[static_cast<std::size_t>(broker)];
  for (const Behind& one : past.behind) {
    if (replica.overrated.contains(one.replica)) why = one.why;
  }
  if (!replica.unaware_of.empty()) {
    why = view.config.is_kraft() ? LossReason::forgotten_isr_change : LossReason::lost_isr_write;
    if (view.config.is_kraft() && replica.min_insync_replicas < past.min_insync_replicas)
      why = LossReason::raised_min_isr;
  }
  if (why == LossReason::none) return;
  if (leader == nullptr) {
    past.answered_blindly.push_back({told.base_offset, told.count, why});
    return;
  }
  const Log& log = log_at(view, told.partition, broker);
  for (std::size_t i = first_batch_at(log, told.base_offset); i < log.batches.size(); ++i) {
    const Batch& batch = log.batches[i];
    if (batch.base_offset >= told.base_offset + told.count) break;
    past.excused.push_back({batch.producer, batch.first_value, batch.first_value + batch.count, why});
  }
}

}  // namespace model
