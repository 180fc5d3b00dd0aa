#include "model/invariants/history/committed.h"

#include <algorithm>

#include "model/invariants/view.h"

namespace model {
namespace {

void look_at_replicas(PartitionHistory& past, const View& view, PartitionId p) {
  for (const NodeId replica : past.hosts) look_at_replica(past, view, p, replica);
}

std::int32_t& end_of_values(PartitionHistory& past, const ClusterConfig& config, NodeId producer) {
  return past.committed_values[config.producer_index(producer)];
}

void note_committed_values(PartitionHistory& past, const ClusterConfig& config, const Batch& batch) {
  if (!batch.has_producer()) return;
  std::int32_t& end = end_of_values(past, config, batch.producer);
  end = std::max(end, end_index(batch));
}

// The earliest batch before the last committed one that holds the producer's record; null: there is none. `end` is
// lowered to the first record for which the answer may differ.
const Batch* find_copy(const PartitionHistory& past, NodeId producer, std::int32_t record, std::int32_t& end) {
  const Batch* copy = nullptr;
  for (std::size_t i = past.committed.batches.size() - 1; i-- > 0;) {
    const Batch& held = past.committed.batches[i];
    if (held.producer != producer) continue;
    const std::int32_t held_end = end_index(held);
    if (held_end > record) end = std::min(end, first_index(held) > record ? first_index(held) : held_end);
    if (first_index(held) <= record && record < held_end) copy = &held;
    // Everything before a batch that came in order has smaller indexes.
    const bool is_late = std::binary_search(past.late_batches.begin(), past.late_batches.end(), held.base_offset);
    if (first_index(held) <= record && !is_late) break;
  }
  return copy;
}

// The last committed batch begins below `highest`, the end of its producer's indexes before it.
[[gnu::noinline, gnu::cold]] void note_misplaced(PartitionHistory& past, const View& view, PartitionId p, NodeId leader,
                                                 std::int32_t highest) {
  const Batch& batch = past.committed.batches.back();
  const std::int32_t last = std::min(end_index(batch), highest);
  for (std::int32_t record = first_index(batch); record < last;) {
    std::int32_t end = last;
    const Batch* copy = find_copy(past, batch.producer, record, end);
    const Offset offset = batch.base_offset + record - first_index(batch);
    const std::int32_t value = value_at(view, p, batch.producer, record);
    const Elsewhere elsewhere{value - record};
    if (copy != nullptr) {
      const Offset first_offset = copy->base_offset + record - first_index(*copy);
      past.misplaced.push_back(
          {leader, RecordDuplicated{p, batch.producer, value, end - record, offset, first_offset, elsewhere}});
    } else {
      const std::int32_t after = value_at(view, p, batch.producer, highest - 1);
      past.misplaced.push_back(
          {leader, RecordReordered{p, batch.producer, value, end - record, offset, after, elsewhere}});
    }
    record = end;
  }
  past.late_batches.push_back(batch.base_offset);
}

}  // namespace

[[gnu::flatten]] void look_at_replica(PartitionHistory& past, const View& view, PartitionId p, NodeId replica) {
  past.replicas[static_cast<std::size_t>(replica)].committed_held =
      view.logs.agree_until(p, kCommitted, past.committed, replica, log_at(view, p, replica), kNoBound);
}

[[gnu::flatten]] void commit(PartitionHistory& past, const View& view, PartitionId p, NodeId leader,
                             Offset high_watermark) {
  const Log& log = log_at(view, p, leader);
  const Offset bound = std::min(high_watermark, log.end());
  if (past.committed.end() >= bound) return;
  if (past.committed.batches.empty()) past.committed.start = log.start;
  for (std::size_t i = first_batch_at(log, past.committed.end()); i < log.batches.size(); ++i) {
    if (log.batches[i].base_offset >= bound) break;
    const Offset from = past.committed.end();
    Batch& batch = past.committed.batches.emplace_back(log.batches[i]);
    const Offset end = std::min(batch.end(), bound);
    const auto skipped = static_cast<std::int32_t>(std::max<Offset>(0, from - batch.base_offset));
    batch.base_offset += skipped;
    batch.first_value += skipped;
    if (batch.first_sequence >= 0) batch.first_sequence += skipped;
    batch.count = static_cast<std::int32_t>(end - batch.base_offset);
    if (!batch.has_producer()) continue;
    const std::int32_t highest = end_of_values(past, view.config, batch.producer);
    if (first_index(batch) < highest) [[unlikely]]
      note_misplaced(past, view, p, leader, highest);
    note_committed_values(past, view.config, batch);
  }
  look_at_replicas(past, view, p);
}

void cut_committed(History& history, const View& view, PartitionId p, Offset end) {
  PartitionHistory& past = history.partitions[index(p)];
  if (end >= past.committed.end()) return;
  const auto& batches = past.committed.batches;
  history.cuts.push_back({p, end, {batches.begin() + first_batch_at(past.committed, end), batches.end()}});
  truncate(past.committed, end);
  past.lowest_cut = std::min(past.lowest_cut, end);
  std::erase_if(past.late_batches, [end](Offset offset) { return offset >= end; });
  std::fill(past.committed_values.begin(), past.committed_values.end(), 0);
  for (const Batch& batch : past.committed.batches) note_committed_values(past, view.config, batch);
  view.logs.cut(p, kCommitted, end);
  look_at_replicas(past, view, p);
}

bool is_committed(const PartitionHistory& past, NodeId producer, std::int32_t record, std::int32_t& end) {
  for (const Batch& batch : past.committed.batches) {
    const std::int32_t batch_end = end_index(batch);
    if (batch.producer != producer || batch_end <= record) continue;
    const bool is_there = first_index(batch) <= record;
    end = std::min(end, is_there ? batch_end : first_index(batch));
    if (is_there) return true;
  }
  return false;
}

}  // namespace model
