#include "reports/scene/log_copy.h"

#include <algorithm>

namespace reports::scene {
namespace {

using model::Batch;
using model::Offset;

constexpr std::size_t kGhostsMax = 2;
// A producer gives up on a record soon after the record's last attempt, so only the end of a log is searched again.
constexpr std::size_t kBatchesSearchedAgain = 2'048;

Batch part_from(Batch batch, Offset from) {
  const auto skipped = static_cast<std::int32_t>(std::max<Offset>(from - batch.base_offset, 0));
  batch.base_offset += skipped;
  batch.first_value += skipped;
  batch.count -= skipped;
  return batch;
}

Stretches find_all(const RecordSet& set, const std::vector<Batch>& batches) {
  Stretches found;
  for (const Batch& batch : batches) set.find(batch, found);
  return found;
}

void drop_fetched_again(Ghost& ghost, const Records& log) {
  std::vector<Batch>& batches = ghost.records.batches;
  if (ghost.records.lost.count() > 0) return;
  auto kept = batches.begin();
  for (; kept != batches.end() && agree_at(ghost.records, log, kept->base_offset); ++kept) {
    if (kept->end() <= log.end()) continue;
    *kept = part_from(*kept, log.end());
    break;
  }
  batches.erase(batches.begin(), kept);
}

}  // namespace

void Stretches::add(Stretch stretch) {
  count_ += stretch.to - stretch.from;
  if (!all_.empty() && all_.back().to == stretch.from) {
    all_.back().to = stretch.to;
  } else {
    all_.push_back(stretch);
  }
}

void Stretches::cut(Offset to) {
  while (!all_.empty() && all_.back().to > to) {
    const Stretch last = all_.back();
    all_.pop_back();
    count_ -= last.to - last.from;
    if (last.from < to) add({last.from, to});
  }
}

bool Stretches::overlaps(Stretch stretch) const {
  const auto next = std::partition_point(all_.begin(), all_.end(), [&](Stretch one) { return one.to <= stretch.from; });
  return next != all_.end() && next->from < stretch.to;
}

void RecordSet::add(model::NodeId producer, std::int32_t first, std::int32_t count) {
  auto range = ends_.upper_bound({producer, first});
  const bool extends =
      range != ends_.begin() && std::prev(range)->first.first == producer && std::prev(range)->second >= first;
  range = extends ? std::prev(range) : ends_.emplace_hint(range, std::pair(producer, first), first);
  range->second = std::max(range->second, first + count);
  for (auto next = std::next(range);
       next != ends_.end() && next->first.first == producer && next->first.second <= range->second;) {
    range->second = std::max(range->second, next->second);
    next = ends_.erase(next);
  }
}

void RecordSet::remove(const Batch& batch) {
  auto range = ends_.upper_bound({batch.producer, first_index(batch)});
  if (range == ends_.begin() || (--range)->first.first != batch.producer) return;
  const std::int32_t end = range->second;
  range->second = std::min(end, first_index(batch));
  if (range->second == range->first.second) ends_.erase(range);
  if (end > end_index(batch)) ends_[{batch.producer, end_index(batch)}] = end;
}

void RecordSet::find(const Batch& batch, Stretches& found) const {
  const std::int32_t end = end_index(batch);
  auto range = ends_.upper_bound({batch.producer, first_index(batch)});
  if (range != ends_.begin()) --range;
  for (; range != ends_.end() && range->first < std::pair(batch.producer, end); ++range) {
    const std::int32_t from = std::max(range->first.second, first_index(batch)), to = std::min(range->second, end);
    if (range->first.first != batch.producer || from >= to) continue;
    found.add({batch.base_offset + from - first_index(batch), batch.base_offset + to - first_index(batch)});
  }
}

const Batch* Records::batch_at(Offset offset) const {
  const std::size_t at = model::first_batch_in(batches, offset);
  return at < batches.size() && batches[at].base_offset <= offset ? &batches[at] : nullptr;
}

bool agree_at(const Records& a, const Records& b, Offset offset) {
  const Batch* one = a.batch_at(offset);
  const Batch* other = b.batch_at(offset);
  if (one == nullptr || other == nullptr || one->epoch != other->epoch || one->producer != other->producer) {
    return false;
  }
  return one->producer == model::kNoNode ||
         first_index(*one) - one->base_offset == first_index(*other) - other->base_offset;
}

void LogCopy::append(const Batch& batch) {
  if (epochs_.empty() || epochs_.back().epoch != batch.epoch) epochs_.push_back({batch.epoch, batch.base_offset});
  records_.batches.push_back(batch);
  if (batch.producer == model::kNoNode) return;
  held_.find(batch, twice_);
  held_.add(batch.producer, first_index(batch), batch.count);
}

void LogCopy::follow(const model::Log& log) {
  if (log.end() < records_.end()) cut(log.end(), {}, {});
  for (std::size_t i = model::first_batch_at(log, records_.end()); i < log.batches.size(); ++i) {
    append(part_from(log.batches[i], records_.end()));
  }
}

void LogCopy::follow(const model::MetadataLog& log) {
  if (log.end() < records_.end()) cut(log.end(), {}, {});
  const auto add = [&](Offset end, model::LeaderEpoch epoch) {
    append({.base_offset = records_.end(), .count = static_cast<std::int32_t>(end - records_.end()), .epoch = epoch});
  };
  if (log.start > records_.end()) add(log.start, log.snapshots.empty() ? 0 : log.snapshots.front().id.epoch);
  for (std::size_t i = model::first_batch_at(log, records_.end()); i < log.batches.size(); ++i) {
    add(log.batches[i].end(), log.batches[i].epoch);
  }
}

void LogCopy::cut(Offset to, const Label& how, const RecordFates& fates) {
  if (to >= records_.end()) return;
  std::vector<Batch>& batches = records_.batches;
  std::size_t kept = model::first_batch_in(batches, to);
  Ghost ghost{.records = {}, .how = how};
  for (std::size_t i = kept; i < batches.size(); ++i) {
    const Batch gone = part_from(batches[i], to);
    ghost.records.batches.push_back(gone);
    if (gone.producer != model::kNoNode && !twice_.overlaps({gone.base_offset, gone.end()})) held_.remove(gone);
  }
  if (batches[kept].base_offset < to) {
    batches[kept].count = static_cast<std::int32_t>(to - batches[kept].base_offset);
    ++kept;
  }
  batches.resize(kept);
  while (!epochs_.empty() && epochs_.back().start >= to) epochs_.pop_back();
  for (Stretches* marked : {&twice_, &failed_, &records_.lost}) marked->cut(to);
  failed_checked_ = std::min(failed_checked_, kept);
  lost_checked_ = std::min(lost_checked_, kept);
  if (how.empty()) return;
  // A follower may need several rounds to find where its log diverges.
  if (!ghosts_.empty() && ghosts_.back().how == how && ghosts_.back().records.from() == ghost.records.end()) {
    const std::vector<Batch>& earlier = ghosts_.back().records.batches;
    ghost.records.batches.insert(ghost.records.batches.end(), earlier.begin(), earlier.end());
    ghosts_.pop_back();
  }
  ghost.acknowledged = find_all(fates.acknowledged, ghost.records.batches).count();
  ghost.records.lost = find_all(fates.lost, ghost.records.batches);
  keep(std::move(ghost));
}

// The oldest ghost without lost records makes room.
void LogCopy::keep(Ghost ghost) {
  ghosts_.push_back(std::move(ghost));
  if (ghosts_.size() <= kGhostsMax) return;
  const auto harmless = std::find_if(ghosts_.begin(), ghosts_.end(), [&](const Ghost& one) {
    return one.records.lost.count() == 0 && (&one != &ghosts_.back() || one.acknowledged == 0);
  });
  ghosts_.erase(harmless == ghosts_.end() ? ghosts_.begin() : harmless);
}

std::int64_t LogCopy::count_held(const Batch& batch) const {
  Stretches found;
  held_.find(batch, found);
  return found.count();
}

void LogCopy::review(const RecordFates& fates) {
  const std::vector<Batch>& batches = records_.batches;
  if (std::exchange(losses_seen_, fates.losses) != fates.losses) {
    lost_checked_ = 0;
    records_.lost = {};
    for (Ghost& ghost : ghosts_) ghost.records.lost = find_all(fates.lost, ghost.records.batches);
  }
  if (std::exchange(failures_seen_, fates.failures) != fates.failures && failed_checked_ > 0) {
    failed_checked_ -= std::min(failed_checked_, kBatchesSearchedAgain);
    failed_.cut(batches[failed_checked_].base_offset);
  }
  for (; lost_checked_ < batches.size(); ++lost_checked_) fates.lost.find(batches[lost_checked_], records_.lost);
  for (; failed_checked_ < batches.size(); ++failed_checked_) fates.failed.find(batches[failed_checked_], failed_);
  for (Ghost& ghost : ghosts_) drop_fetched_again(ghost, records_);
  std::erase_if(ghosts_, [](const Ghost& ghost) { return ghost.records.batches.empty(); });
}

}  // namespace reports::scene
