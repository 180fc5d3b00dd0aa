// A record has two numbers. Its value counts all records of its producer, and is the number that users see. Its index
// counts only the producer's records for the same partition. The records of a batch have consecutive indexes, but keys
// and round robin leave holes between their values. So all ranges of records are ranges of indexes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "model/base/small_vec.h"
#include "model/base/value.h"

namespace model {

// How many earlier records of the producer went to other partitions. That is a record's value minus its index.
struct Elsewhere {
  static constexpr bool kIsInternal = true;
  std::int32_t records = 0;
  FIELDS(records);
  bool operator==(const Elsewhere&) const = default;
};

// The indexes of a batch or of a fact about records. The end is exclusive.
template <typename Records>
constexpr std::int32_t first_index(const Records& records) {
  return records.first_value - records.elsewhere.records;
}
template <typename Records>
constexpr std::int32_t end_index(const Records& records) {
  return first_index(records) + records.count;
}

// The value of each index, for one producer. This table stands for the payload of the records, which batches do not
// carry. Partitions are given by their number within the topic.
class RecordNumbers {
 public:
  static constexpr bool kIsInternal = true;

  // Gives the partition's next indexes to `count` records with consecutive values.
  Elsewhere add(std::int32_t partition, std::int32_t first_value, std::int32_t count) {
    const auto at = static_cast<std::size_t>(partition);
    if (at >= partitions_.size()) [[unlikely]]
      partitions_.resize(at + 1);
    Numbered& numbered = partitions_[at];
    const Elsewhere elsewhere{first_value - numbered.count};
    if (elsewhere != numbered.latest) numbered.runs.push_back({numbered.count, elsewhere});
    numbered.latest = elsewhere;
    numbered.count += count;
    return elsewhere;
  }
  std::int32_t next_index(std::int32_t partition) const {
    const auto at = static_cast<std::size_t>(partition);
    return at < partitions_.size() ? partitions_[at].count : 0;
  }
  // An index that has not been given yet continues the latest values.
  std::int32_t value_at(std::int32_t partition, std::int32_t index) const;

  // How many records all processes of the producer have numbered.
  std::int32_t next_value() const;

  friend void hash_append(Hasher& hasher, const RecordNumbers& numbers);

 private:
  struct Run {
    std::int32_t first_index = 0;
    Elsewhere elsewhere;
  };
  struct Numbered {
    std::int32_t count = 0;
    Elsewhere latest;
    SmallVec<Run, 1> runs;  // before the first run, each value equals its index
  };
  std::vector<Numbered> partitions_;
};

}  // namespace model
