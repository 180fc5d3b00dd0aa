#include "model/invariants/history/acknowledged.h"

#include <algorithm>
#include <span>
#include <utility>

#include "model/invariants/gaps/gap_history.h"
#include "model/invariants/history/committed.h"
#include "model/invariants/history/machine_losses.h"
#include "model/invariants/view.h"
#include "model/rules/gaps.h"

namespace model {
namespace {

// Sorted and merged, so that one pass answers for a whole range.
std::vector<AcknowledgedRange> values_in(const View& view, PartitionId p, std::span<const NodeId> holders) {
  std::vector<AcknowledgedRange> held;
  for (const NodeId holder : holders) {
    const Log& log = holder == kCommitted ? history_of(view, p).committed : log_at(view, p, holder);
    for (const Batch& batch : log.batches) {
      held.push_back({batch.producer, first_index(batch), end_index(batch)});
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

// The end of the stretch from `record` on that is held, or that is missing; at most `end`.
std::int32_t end_of_stretch(const std::vector<AcknowledgedRange>& held, NodeId producer, std::int32_t record,
                            std::int32_t end, bool& present) {
  const auto stretch = std::partition_point(held.begin(), held.end(), [&](const AcknowledgedRange& range) {
    return std::pair(range.producer, range.end) <= std::pair(producer, record);
  });
  present = false;
  if (stretch == held.end() || stretch->producer != producer) return end;
  present = stretch->first <= record;
  return std::min(end, present ? stretch->end : stretch->first);
}

// Consecutive records that are lost for the same reason are one loss.
void add_loss(std::vector<RecordLost>& lost, const RecordLost& next) {
  RecordLost* last = lost.empty() ? nullptr : &lost.back();
  if (last != nullptr && last->partition == next.partition && last->producer == next.producer &&
      last->reason == next.reason && last->gap == next.gap && end_index(*last) == first_index(next)) {
    last->count += next.count;
  } else {
    lost.push_back(next);
  }
}

// Finds the acknowledged records that none of `holders` has. `takes_all`: the open gap also explains the loss of
// records that were never committed.
void find_missing(History& history, const View& view, PartitionId p, std::span<const NodeId> holders, bool takes_all,
                  std::vector<RecordLost>& lost) {
  PartitionHistory& past = history.partitions[index(p)];
  const OpenGap *first = losing_gap(history, p, false), *active = losing_gap(history, p);
  if (active != nullptr && active->has_done_its_harm) active = nullptr;
  if (past.is_damaged) first = active = nullptr;
  const std::vector<AcknowledgedRange> held = values_in(view, p, holders);
  std::vector<AcknowledgedRange> kept;
  for (const AcknowledgedRange& range : past.acknowledged) {
    for (std::int32_t record = range.first; record < range.end;) {
      bool present = false;
      std::int32_t end = end_of_stretch(held, range.producer, record, range.end, present);
      if (present) {
        kept.push_back({range.producer, record, end});
      } else {
        const Acks acks = view.config.producer(range.producer).acks;
        const bool is_owed = takes_all || acks != Acks::leader || is_committed(past, range.producer, record, end);
        const OpenGap* open = first != active && is_committed(past, range.producer, record, end) ? active : first;
        const GapId gap = is_owed && open != nullptr ? open->what.gap : GapId::none;
        const LossReason unexplained = is_owed ? LossReason::none : LossReason::acks;
        const LossReason why = gap == GapId::none ? unexplained : row_of(gap).reason;
        const std::int32_t value = value_at(view, p, range.producer, record);
        add_loss(lost,
                 {p, range.producer, value, end - record, static_cast<std::int32_t>(acks), why, gap, {value - record}});
      }
      record = end;
    }
  }
  past.acknowledged = std::move(kept);
}

}  // namespace

void find_lost(History& history, const View& view, PartitionId p, NodeId leader, std::vector<RecordLost>& lost) {
  find_missing(history, view, p, {&leader, 1}, false, lost);
}

void find_lost_by_election(History& history, const View& view, PartitionId p, NodeId leader,
                           std::vector<RecordLost>& lost) {
  const OpenGap* gap = losing_gap(history, p);
  find_missing(history, view, p, {&leader, 1}, gap != nullptr && is_of_last_election(history, *gap), lost);
}

void find_destroyed(History& history, const View& view, PartitionId p, std::vector<RecordLost>& lost) {
  const PartitionHistory& past = history.partitions[index(p)];
  const auto has_lost = [&](NodeId replica) { return misses_what_it_lost(view, p, replica); };
  const bool has_no_copy =
      !past.is_damaged && has_any(past.hosts, has_lost) && std::ranges::all_of(past.stored.isr, has_lost);
  const std::size_t before = lost.size();
  // The gap opens only if a record is missing, so the reason is filled in afterwards.
  find_missing(history, view, p, {past.hosts.begin(), past.hosts.size()}, has_no_copy, lost);
  for (std::size_t i = before; has_no_copy && i < lost.size(); ++i) {
    if (lost[i].reason != LossReason::none) continue;
    open_gap(history, view, gap_of(GapId::power_loss, p));
    lost[i].reason = LossReason::power_loss;
    lost[i].gap = GapId::power_loss;
  }
}

bool has_unwritten_record(const View& view, PartitionId p) {
  const PartitionHistory& past = history_of(view, p);
  SmallVec<NodeId, 4> holders = past.hosts;
  holders.push_back(kCommitted);
  const std::vector<AcknowledgedRange> held = values_in(view, p, {holders.begin(), holders.size()});
  // A deposed leader may acknowledge records beyond the committed log, and a machine may lose them. Without
  // idempotence, such a record can be older than the committed ones.
  const bool has_lost_tail =
      has_any(past.hosts, [&](NodeId host) { return history_of(view, p, host).lost_end > past.committed.end(); });
  return has_any(past.acknowledged, [&](const AcknowledgedRange& range) {
    if (has_lost_tail && !view.config.producer(range.producer).enable_idempotence) return false;
    const std::int32_t end = std::min(range.end, past.committed_values[view.config.producer_index(range.producer)]);
    if (view.config.producer(range.producer).acks != Acks::all || end <= range.first) return false;
    bool present = false;
    const std::int32_t stretch = end_of_stretch(held, range.producer, range.first, end, present);
    return !present || stretch < end;
  });
}

void accept_losses(History& history, const View& view, PartitionId p, std::vector<RecordLost>& lost) {
  PartitionHistory& past = history.partitions[index(p)];
  const NodeId leader = current_leader(view, p);
  const Offset high_watermark = leader_at(view, p, leader)->high_watermark;
  find_lost(history, view, p, leader, lost);
  look_at_replica(past, view, p, leader);
  cut_committed(history, view, p, replica_of(past, leader).committed_held);
  commit(past, view, p, leader, high_watermark);
  write_off(past, view, p, leader);
  if (history.readers.shown.empty()) return;
  // A coordinator that has lost generations uses their numbers again.
  std::erase_if(history.readers.owners, [&](const auto& generation) {
    return view.config.consumer(generation.second.begin()->second).offsets_partition() == p;
  });
  // A deposed leader may have served records that the committed log never had.
  const Log& log = log_at(view, p, leader);
  for (const Batch& shown : std::exchange(history.readers.shown[index(p)], {})) {
    const Offset kept = std::min(log.end(), first_difference({log.batches.begin(), log.batches.size()}, shown));
    if (kept < shown.end()) past.lowest_cut = std::min(past.lowest_cut, kept);
  }
  history.readers.shown_end[index(p)] = std::min(history.readers.shown_end[index(p)], high_watermark);
}

void add_range(std::vector<AcknowledgedRange>& ranges, const AcknowledgedRange& next) {
  for (auto range = ranges.rbegin(); range != ranges.rend(); ++range) {
    if (range->producer != next.producer) continue;
    if (range->end != next.first) break;
    range->end = next.end;
    return;
  }
  ranges.push_back(next);
}

void acknowledge(PartitionHistory& past, const ClusterConfig& config, NodeId producer,
                 const RecordsAcknowledged& told) {
  if (config.producer(producer).acks != Acks::none)
    add_range(past.acknowledged, {producer, first_index(told), end_index(told)});
}

}  // namespace model
