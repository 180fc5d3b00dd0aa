#include "tools/wire/batch_store.h"

#include <algorithm>

namespace wire {

bool BatchStore::add(Bytes bytes, const ValidBatch& batch, std::vector<model::Batch>& parts) {
  const std::string_view kept = stored_.emplace_back(Stored{std::move(bytes)}).bytes;
  const auto [known, is_new] = numbers_.try_emplace(kept, stored_.size() - 1);
  std::int32_t count = 0;
  for (model::Batch& part : parts) {
    part.payload.number = static_cast<std::int32_t>(parts_.size());
    parts_.push_back({known->second, first_index(part) - count});
    count += part.count;
    part.payload.bytes = std::max(static_cast<std::int32_t>(std::ssize(kept) * part.count / batch.count), 1);
  }
  if (!is_new) {
    stored_.pop_back();
    return false;
  }
  for (const RecordSummary& record : batch.records) stored_.back().timestamps.push_back(record.timestamp);
  return true;
}

void BatchStore::append_to(Bytes& answer, const model::Batch& batch) const {
  const Part& part = parts_[static_cast<std::size_t>(batch.payload.number)];
  const Stored& stored = stored_[part.stored];
  const std::int32_t position = first_index(batch) - part.shift;
  if (position + batch.count == std::ssize(stored.timestamps) && (position == 0 || answer.empty()))
    return append_batch(answer, stored.bytes, batch.base_offset - position, batch.epoch);
  append_batch(answer, slice_batch(stored.bytes, position, batch.count), batch.base_offset, batch.epoch);
}

std::pair<std::int64_t, std::int32_t> BatchStore::find_timestamp(const model::Batch& batch, std::int64_t wanted) const {
  const Part& part = parts_[static_cast<std::size_t>(batch.payload.number)];
  const auto first = stored_[part.stored].timestamps.begin() + (first_index(batch) - part.shift);
  const auto end = first + batch.count;
  const auto found = wanted < 0 ? std::max_element(first, end)
                                : std::find_if(first, end, [&](std::int64_t timestamp) { return timestamp >= wanted; });
  return {found == end ? -1 : *found, static_cast<std::int32_t>(found - first)};
}

}  // namespace wire
