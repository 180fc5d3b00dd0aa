// The hundreds of brokers of a large cluster replay the same batches of the metadata log onto the same image. This
// cache remembers the latest results, so that the first broker does the work and the others copy its image. A result
// depends only on the image and the batches, so a run is the same with and without the cache.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "model/ids.h"
#include "model/metadata/image.h"
#include "model/metadata/metadata_log.h"
#include "model/metadata/partition_table.h"

namespace model {

// What every broker reads of a changed partition. It is a fifth of the size of a PartitionRegistration.
struct PartitionSummary {
  PartitionId partition{};
  bool exists = false;
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch = kNoEpoch;
  Replicas replicas;
};

inline PartitionSummary summary_of(const PartitionTable& table, std::size_t i) {
  const PartitionRegistration& row = table[i];
  return {partition_id(i), row.exists, row.leader, row.leader_epoch, row.assignment.replicas};
}

// Visits the summary of each partition whose partition epoch differs between two tables of one size, ascending.
template <typename Visit>
void for_each_changed_partition(const PartitionTable& before, const PartitionTable& after, Visit&& visit) {
  after.for_each_change(before, [&](std::size_t i) {
    if (after[i].partition_epoch != before[i].partition_epoch) visit(summary_of(after, i));
  });
}

struct ReplayResult {
  MetadataImage image;
  std::vector<PartitionSummary> changed;  // see for_each_changed_partition
};

class ReplayCache {
 public:
  // Replays the batches onto a copy of the image; the first batch begins at image.offset. Returns null if a record
  // contradicts the state. The result is valid until the next call.
  const ReplayResult* result_of(const MetadataImage& image, std::span<const MetadataBatch> batches);

  // How many records were replayed because the cache did not have the result.
  std::int64_t replayed_records() const { return replayed_records_; }

 private:
  struct Entry {
    std::uint64_t batches = 0;  // a hash of their records
    MetadataImage before;
    ReplayResult result;
  };

  std::vector<Entry> entries_;
  std::size_t added_ = 0;  // a new entry replaces the oldest one
  std::int64_t replayed_records_ = 0;
};

}  // namespace model
