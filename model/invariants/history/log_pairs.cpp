#include "model/invariants/history/log_pairs.h"

#include <algorithm>

namespace model {
namespace {

// Equal from `offset` on, as far as both reach.
bool same_stretch(const Batch& a, const Batch& b, Offset offset) {
  const auto value = [&](const Batch& batch) { return first_index(batch) + (offset - batch.base_offset); };
  const auto sequence = [&](const Batch& batch) {
    return batch.first_sequence < 0 ? -1 : batch.first_sequence + (offset - batch.base_offset);
  };
  return a.epoch == b.epoch && a.producer == b.producer && a.producer_epoch == b.producer_epoch &&
         value(a) == value(b) && sequence(a) == sequence(b);
}

}  // namespace

LogPairs::LogPairs(const ClusterConfig& config) : pairs_(config.partitions.size()) {}

void LogPairs::cut(PartitionId p, NodeId replica, Offset end) {
  for (Pair& pair : pairs_[index(p)].all) {
    if (pair.has(replica)) pair.agreed = std::min(pair.agreed, end);
  }
}

[[gnu::noinline]] Offset& LogPairs::find_or_add(Pairs& pairs, std::uint32_t ids, std::uint8_t& place) {
  Pair* found = std::find_if(pairs.all.begin(), pairs.all.end(), [&](const Pair& pair) { return pair.ids == ids; });
  if (found == pairs.all.end()) found = pairs.all.front().ids == 0 ? &pairs.all.front() : &pairs.all.emplace_back();
  found->ids = ids;
  place = static_cast<std::uint8_t>(std::min<std::ptrdiff_t>(found - pairs.all.begin(), UINT8_MAX));
  return found->agreed;
}

[[gnu::noinline, gnu::flatten]] Offset LogPairs::compare(Offset& known, const Log& log_a, const Log& log_b,
                                                         Offset end) {
  std::size_t i = first_batch_at(log_a, known);
  std::size_t j = first_batch_at(log_b, known);
  while (known < end && same_stretch(log_a.batches[i], log_b.batches[j], known)) {
    known = std::min(log_a.batches[i].end(), log_b.batches[j].end());
    if (log_a.batches[i].end() == known) ++i;
    if (log_b.batches[j].end() == known) ++j;
  }
  return std::min(known, end);
}

bool same_record(const Batch& a, const Batch& b, Offset offset) { return same_stretch(a, b, offset); }

const Batch* batch_at(const Log& log, Offset offset) {
  if (offset < log.start || offset >= log.end()) return nullptr;
  return &log.batches[first_batch_at(log, offset)];
}

LeaderEpoch epoch_at(const Log& log, Offset offset) {
  const Batch* batch = batch_at(log, offset);
  return batch == nullptr ? kNoEpoch : batch->epoch;
}

}  // namespace model
