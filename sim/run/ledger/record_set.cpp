#include "sim/run/ledger/record_set.h"

#include <algorithm>

namespace sim {

void Ranges::add(std::int64_t first, std::int64_t end) {
  if (first >= end) return;
  if (!ranges_.empty() && ranges_.back().second == first) {
    ranges_.back().second = end;
    return;
  }
  const auto from = std::ranges::lower_bound(ranges_, first, {}, &Range::second);
  const auto to = std::ranges::upper_bound(ranges_, end, {}, &Range::first);
  const Range joined =
      from == to ? Range{first, end} : Range{std::min(first, from->first), std::max(end, std::prev(to)->second)};
  ranges_.insert(ranges_.erase(from, to), joined);
}

void Ranges::add(const Ranges& other) {
  for (const auto& [first, end] : other.ranges_) add(first, end);
}

void Ranges::remove(std::int64_t first, std::int64_t end) {
  const auto from = std::ranges::upper_bound(ranges_, first, {}, &Range::second);
  const auto to = std::ranges::lower_bound(ranges_, end, {}, &Range::first);
  if (from >= to) return;
  const Range touched{from->first, std::prev(to)->second};
  ranges_.erase(from, to);
  add(touched.first, first);
  add(end, touched.second);
}

std::int64_t Ranges::count(std::int64_t first, std::int64_t end) const {
  std::int64_t members = 0;
  auto range = std::ranges::upper_bound(ranges_, first, {}, &Range::second);
  for (; first < end && range != ranges_.end() && range->first < end; ++range)
    members += std::min(range->second, end) - std::max(range->first, first);
  return members;
}

void RecordSet::add(std::span<const model::Batch> batches) {
  for (const model::Batch& batch : batches) add(records_of(batch));
}

void RecordSet::add(const RecordSet& other) {
  for (const auto& [producer, ranges] : other.by_producer_) by_producer_[producer].add(ranges);
}

void RecordSet::remove(const RecordSet& other) {
  for (const auto& [producer, ranges] : other.by_producer_) {
    for (const auto& [first, end] : ranges.all()) by_producer_[producer].remove(first, end);
  }
}

std::int64_t RecordSet::count(const RecordRange& among) const {
  const auto ranges = by_producer_.find(among.producer);
  return ranges == by_producer_.end() ? 0 : ranges->second.count(among.first, among.end);
}

std::int64_t RecordSet::count_outside(const RecordSet& other) const {
  std::int64_t outside = 0;
  for (const auto& [producer, ranges] : by_producer_) {
    for (const auto& [first, end] : ranges.all()) outside += end - first - other.count({producer, first, end});
  }
  return outside;
}

}  // namespace sim
