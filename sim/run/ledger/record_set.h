// Sets of offsets, and sets of the records of one partition.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "model/data/log.h"

namespace sim {

// A set of integers. Every range is [first, end).
class Ranges {
 public:
  using Range = std::pair<std::int64_t, std::int64_t>;

  void add(std::int64_t first, std::int64_t end);
  void add(const Ranges& other);
  void remove(std::int64_t first, std::int64_t end);
  std::int64_t count(std::int64_t first = 0, std::int64_t end = INT64_MAX) const;
  const std::vector<Range>& all() const { return ranges_; }
  bool operator==(const Ranges&) const = default;

 private:
  std::vector<Range> ranges_;  // ascending, with a gap between neighbours
};

// Consecutive records of a partition. A record is identified by its producer and its index (record_numbers.h), or, if
// it has no producer, by its offset minus `elsewhere`.
struct RecordRange {
  model::NodeId producer = model::kNoNode;
  std::int64_t first = 0, end = 0;
};
// Returns those records of a batch, or of a RecordsConsumed, whose offsets are in [from, to). The range may be empty.
template <typename Records>
RecordRange records_of(const Records& batch, model::Offset from = 0, model::Offset to = INT64_MAX) {
  const std::int64_t shift =
      batch.producer == model::kNoNode ? -batch.elsewhere.records : model::first_index(batch) - batch.base_offset;
  return {batch.producer, std::max(batch.base_offset, from) + shift,
          std::min(batch.base_offset + batch.count, to) + shift};
}

class RecordSet {
 public:
  void add(const RecordRange& records) { by_producer_[records.producer].add(records.first, records.end); }
  void add(std::span<const model::Batch> batches);
  void add(const RecordSet& other);
  void remove(const RecordSet& other);
  std::int64_t count(const RecordRange& among) const;
  std::int64_t count_outside(const RecordSet& other) const;

 private:
  std::map<model::NodeId, Ranges> by_producer_;
};

}  // namespace sim
