// The scene's own copy of a replica's log. A fact tells a truncation only after the records are gone, so the copy is
// what still knows them.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "model/data/log.h"
#include "model/metadata/metadata_log.h"
#include "reports/scene/label.h"

namespace reports::scene {

// The offsets from `from` up to but not including `to`.
struct Stretch {
  model::Offset from = 0, to = 0;
};

// Ascending and disjoint.
class Stretches {
 public:
  void add(Stretch stretch);  // after all others
  void cut(model::Offset to);
  bool overlaps(Stretch stretch) const;
  std::int64_t count() const { return count_; }
  const std::vector<Stretch>& all() const { return all_; }

 private:
  std::vector<Stretch> all_;
  std::int64_t count_ = 0;
};

// Records by their producer and their running number there.
class RecordSet {
 public:
  void add(model::NodeId producer, std::int32_t first, std::int32_t count);
  void remove(const model::Batch& batch);
  // Adds the offsets of those records of the batch that are in the set.
  void find(const model::Batch& batch, Stretches& found) const;
  bool empty() const { return ends_.empty(); }

 private:
  std::map<std::pair<model::NodeId, std::int32_t>, std::int32_t> ends_;  // of disjoint ranges, by their first record
};

// What the producers of one partition were told, and what became of it.
struct RecordFates {
  RecordSet acknowledged, failed, lost;
  std::int64_t failures = 0, losses = 0;  // how often `failed` and `lost` have grown
};

struct Records {
  std::vector<model::Batch> batches;
  Stretches lost;

  model::Offset from() const { return batches.empty() ? 0 : batches.front().base_offset; }
  model::Offset end() const { return batches.empty() ? 0 : batches.back().end(); }
  const model::Batch* batch_at(model::Offset offset) const;  // null if no batch has the offset
};
// Whether both have the same record at that offset.
bool agree_at(const Records& a, const Records& b, model::Offset offset);

// Records that a log once had.
struct Ghost {
  Records records;
  Label how;  // "truncated"
  std::int64_t acknowledged = 0;
};

class LogCopy {
 public:
  void follow(const model::Log& log);
  void follow(const model::MetadataLog& log);
  // Removes the records from `to` on. They become a ghost unless `how` is empty.
  void cut(model::Offset to, const Label& how, const RecordFates& fates);
  // Marks the lost and the failed records, and drops ghosts of records that the log has fetched again.
  void review(const RecordFates& fates);

  const Records& records() const { return records_; }
  const std::vector<model::EpochStart>& epochs() const { return epochs_; }  // each change between two records
  const std::vector<Ghost>& ghosts() const { return ghosts_; }
  const Stretches& twice() const { return twice_; }  // records that an earlier offset has too
  const Stretches& failed() const { return failed_; }
  // How many records of a producer's batch the log has, at any offset.
  std::int64_t count_held(const model::Batch& batch) const;

 private:
  void append(const model::Batch& batch);
  void keep(Ghost ghost);

  Records records_;
  std::vector<model::EpochStart> epochs_;
  std::vector<Ghost> ghosts_;
  RecordSet held_;
  Stretches twice_, failed_;
  std::size_t failed_checked_ = 0, lost_checked_ = 0;  // how many batches have been looked up
  std::int64_t failures_seen_ = 0, losses_seen_ = 0;
};

}  // namespace reports::scene
