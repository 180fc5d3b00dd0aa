#include "model/invariants/committed.h"

#include <algorithm>

#include "model/invariants/view.h"

namespace model {
namespace {

void look_at_replicas(PartitionHistory& past, const View& view, PartitionId p) {
  for (const NodeId replica : past.hosts) look_at_replica(past, view, p, replica);
}

void note_committed_values(PartitionHistory& past, const ClusterConfig& config, const Batch& batch) {
  if (batch.is_held()) return;
  std::int32_t& end = past.committed_values[static_cast<std::size_t>(batch.producer) - 1 - config.brokers.size()];
  end = std::max(end, batch.first_value + batch.count);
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
    note_committed_values(past, view.config, batch);
  }
  look_at_replicas(past, view, p);
}

void cut_committed(PartitionHistory& past, const View& view, PartitionId p, Offset end) {
  if (end >= past.committed.end()) return;
  truncate(past.committed, end);
  std::fill(past.committed_values.begin(), past.committed_values.end(), 0);
  for (const Batch& batch : past.committed.batches) note_committed_values(past, view.config, batch);
  view.logs.cut(p, kCommitted, end);
  look_at_replicas(past, view, p);
}

bool is_committed(const PartitionHistory& past, NodeId producer, std::int32_t value, std::int32_t& end) {
  for (const Batch& batch : past.committed.batches) {
    const std::int32_t batch_end = batch.first_value + batch.count;
    if (batch.producer != producer || batch_end <= value) continue;
    const bool is_there = batch.first_value <= value;
    end = std::min(end, is_there ? batch_end : batch.first_value);
    if (is_there) return true;
  }
  return false;
}

}  // namespace model
