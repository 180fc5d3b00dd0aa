#include "model/data/record_numbers.h"

#include <algorithm>

namespace model {

std::int32_t RecordNumbers::value_at(std::int32_t partition, std::int32_t index) const {
  if (static_cast<std::size_t>(partition) >= partitions_.size()) return index;
  const Numbered& numbered = partitions_[static_cast<std::size_t>(partition)];
  // Each run has at least one record, so a recent record is in one of the last runs.
  const auto later = static_cast<std::size_t>(std::max(numbered.count - index, 0));
  const Run* end = numbered.runs.end();
  const Run* next = std::partition_point(end - std::min(later, numbered.runs.size()), end,
                                         [&](const Run& run) { return run.first_index <= index; });
  return next == numbered.runs.begin() ? index : index + (next - 1)->elsewhere.records;
}

std::int32_t RecordNumbers::next_value() const {
  std::int32_t all = 0;
  for (const Numbered& numbered : partitions_) all += numbered.count;
  return all;
}

// The runs never influence a step, and there can be millions of them.
void hash_append(Hasher& hasher, const RecordNumbers& numbers) {
  for (const RecordNumbers::Numbered& numbered : numbers.partitions_) hash_append(hasher, numbered.count);
}

}  // namespace model
