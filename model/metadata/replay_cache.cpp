#include "model/metadata/replay_cache.h"

#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "model/base/value.h"
#include "model/metadata/image.h"
#include "model/metadata/metadata_log.h"
#include "model/metadata/records.h"

namespace model {
namespace {

// Each entry keeps two old images alive.
constexpr std::size_t kReplaysKept = 16;

std::uint64_t hash_of_batches(std::span<const MetadataBatch> batches) {
  Hasher hasher;
  for (const MetadataBatch& batch : batches) hasher.add(batch.records.content());
  return hasher.value();
}

}  // namespace

const ReplayResult* ReplayCache::result_of(const MetadataImage& image, std::span<const MetadataBatch> batches) {
  const std::uint64_t hash = hash_of_batches(batches);
  for (const Entry& entry : entries_) {
    if (entry.batches == hash && entry.before == image) return &entry.result;
  }
  MetadataImage after = image;
  for (const MetadataBatch& batch : batches) {
    for (const MetadataRecord& record : batch.records) {
      ++replayed_records_;
      if (!replay(after, record, after.offset)) return nullptr;
    }
  }
  std::vector<PartitionSummary> changed;
  for_each_changed_partition(image.partitions, after.partitions,
                             [&](const PartitionSummary& one) { changed.push_back(one); });
  if (entries_.size() < kReplaysKept) entries_.emplace_back();
  Entry& entry = entries_[added_++ % kReplaysKept];
  entry = {hash, image, {std::move(after), std::move(changed)}};
  return &entry.result;
}

}  // namespace model
