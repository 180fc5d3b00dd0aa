#include "model/data/log.h"

#include <algorithm>

namespace model {

void assign_epoch(SmallVec<EpochStart, 2>& epochs, LeaderEpoch epoch, Offset offset) {
  if (!epochs.empty() && epochs.back().epoch == epoch && offset >= epochs.back().start) return;
  while (!epochs.empty() && (epochs.back().epoch >= epoch || epochs.back().start >= offset)) epochs.pop_back();
  epochs.push_back({epoch, offset});
}

[[gnu::flatten]] void append(Log& log, const Batch& batch) {
  ENSURE(batch.base_offset == log.end());
  ENSURE(batch.count > 0);
  assign_epoch(log, batch.epoch, batch.base_offset);
  if (batch.is_held() && batch.first_value > 0 && !log.batches.empty() && log.batches.back().is_held()) {
    log.batches.back().count += batch.count;
    return;
  }
  log.batches.push_back(batch);
}

EpochEnd end_of_other_epoch(const Log& log, LeaderEpoch epoch) {
  const EpochStart* next =
      std::find_if(log.epochs.begin(), log.epochs.end(), [&](const EpochStart& entry) { return entry.epoch > epoch; });
  if (next == log.epochs.end()) return {};
  if (next == log.epochs.begin()) return {epoch, next->start};
  return {(next - 1)->epoch, next->start};
}

void truncate(Log& log, Offset offset) {
  while (!log.epochs.empty() && log.epochs.back().start >= std::min(offset, log.end())) log.epochs.pop_back();
  if (offset >= log.end()) return;
  while (!log.batches.empty() && log.batches.back().base_offset >= offset) log.batches.pop_back();
  if (!log.batches.empty() && log.batches.back().end() > offset) {
    Batch& last = log.batches.back();
    last.count = static_cast<std::int32_t>(offset - last.base_offset);
  }
  while (!log.group_records.empty() && log.group_records.back().offset >= offset) log.group_records.pop_back();
  if (log.batches.empty()) log.start = std::min(log.start, offset);
  log.flushed = std::min(log.flushed, offset);
}

const GroupRecord& content_of(const Log& log, const Batch& batch) {
  const auto found = std::ranges::lower_bound(log.group_records, batch.base_offset, {}, &GroupRecord::offset);
  ENSURE(found != log.group_records.end() && found->offset == batch.base_offset);
  return *found;
}

const Batch* last_group_batch(const Log& log, GroupId group, Generation generation, Offset below) {
  for (std::size_t i = first_batch_at(log, below); i-- > 0;) {
    const Batch& batch = log.batches[i];
    if (batch.is_of_group() && batch.first_value == generation && static_cast<GroupId>(batch.producer_epoch) == group)
      return &batch;
  }
  return nullptr;
}

}  // namespace model
