// A replica's log: batches in offset order, and the leader-epoch cache, which finds the offset at which two logs
// diverge (storage LeaderEpochFileCache, UnifiedLog). Bounds are exclusive: `end()` is the log end offset, which is the
// offset of the next record.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "model/data/group_records.h"
#include "model/data/record_numbers.h"
#include "model/ids.h"

namespace model {

// What the model knows about a batch of a real producer. Its bytes are stored outside the model.
struct Payload {
  static constexpr bool kIsInternal = true;
  std::int32_t bytes = 0;   // with the header; 0: the configuration gives the size (sizes.h)
  std::int32_t number = 0;  // in that store; no decision depends on it
  FIELDS(bytes, number);
  bool operator==(const Payload&) const = default;
};

// Records that were appended together. Within a partition, a record is identified by its producer and its index
// (record_numbers.h). To drop the first records of a batch, raise first_value. That keeps the indexes exact, but
// first_value is then only a lower bound of the first record's value.
struct Batch {
  Offset base_offset = 0;
  std::int32_t count = 0;
  LeaderEpoch epoch = kNoEpoch;  // of the leader that appended it
  std::int32_t first_value = 0;
  std::int32_t first_sequence = -1;  // negative: not idempotent
  std::int16_t producer_epoch = -1;
  NodeId producer = kNoNode;
  Elsewhere elsewhere{};
  Payload payload{};
  Offset end() const { return base_offset + count; }
  // The log had these records when the run began. No producer wrote them, and a fetch may take any part of them.
  bool is_held() const { return first_sequence == kHeld; }
  static constexpr std::int32_t kHeld = -2;
  // A GroupRecord. producer_epoch is its group, and first_value its generation.
  bool is_of_group() const { return first_sequence == kOfGroup; }
  bool is_commit() const { return is_of_group() && first_value == kNoGeneration; }
  static constexpr std::int32_t kOfGroup = -3;
  bool has_producer() const { return !is_held() && !is_of_group(); }
  FIELDS(base_offset, count, epoch, first_value, first_sequence, producer_epoch, producer, elsewhere, payload);
  bool operator==(const Batch&) const = default;
};

struct EpochStart {
  LeaderEpoch epoch = kNoEpoch;
  Offset start = 0;
  FIELDS(epoch, start);
  bool operator==(const EpochStart&) const = default;
};

// Where an epoch ends. Undefined: epoch -1, end -1.
struct EpochEnd {
  LeaderEpoch epoch = kNoEpoch;
  Offset end = kUnknownOffset;
  FIELDS(epoch, end);
  bool operator==(const EpochEnd&) const = default;
};

struct Log {
  SmallVec<Batch, 2> batches;
  SmallVec<EpochStart, 2> epochs;  // both members strictly increase
  Offset start = 0;
  Offset flushed = 0;                        // <= end(); a power loss cuts the log to here
  std::vector<GroupRecord> group_records{};  // the contents of the batches of groups, by offset
  FIELDS(batches, epochs, start, flushed, group_records);
  bool operator==(const Log&) const = default;

  [[gnu::always_inline]] Offset end() const {
    if (batches.empty()) [[unlikely]]
      return start;
    return batches.back().end();
  }
  LeaderEpoch latest_epoch() const { return epochs.empty() ? kNoEpoch : epochs.back().epoch; }
};

// Notes that `epoch` starts at `offset` unless the cache already ends with it. Entries that contradict
// the new one are dropped from the end (KAFKA-7415).
void assign_epoch(SmallVec<EpochStart, 2>& epochs, LeaderEpoch epoch, Offset offset);
inline void assign_epoch(Log& log, LeaderEpoch epoch, Offset offset) { assign_epoch(log.epochs, epoch, offset); }

// Appends a batch whose base_offset equals end() and whose epoch is stamped. Parts of a held batch become one
// again.
void append(Log& log, const Batch& batch);

// end_of_epoch, for an epoch that is neither -1 nor the latest one.
[[gnu::pure]] EpochEnd end_of_other_epoch(const Log& log, LeaderEpoch epoch);
// The largest epoch <= `epoch` that the cache knows and the offset at which the next one starts; the
// log end for the latest epoch; undefined if `epoch` is -1 or newer than all, or the cache is empty
// (KIP-279, LeaderEpochFileCache.endOffsetFor).
inline EpochEnd end_of_epoch(const Log& log, LeaderEpoch epoch) {
  if (epoch == kNoEpoch) return {};
  if (epoch != log.latest_epoch()) [[unlikely]]
    return end_of_other_epoch(log, epoch);
  return {epoch, log.end()};
}

// Removes every record at or beyond `offset` and the epochs that start there; cuts a batch that
// straddles it. Without effect on records when `offset` >= end().
void truncate(Log& log, Offset offset);

// Index of the first batch that holds `from` or lies beyond it; the number of batches if there is none.
template <typename Batches>
[[gnu::noinline]] std::size_t search_batch(const Batches& batches, Offset from) {
  const auto at = std::upper_bound(batches.begin(), batches.end(), from,
                                   [](Offset offset, const auto& batch) { return offset < batch.end(); });
  return static_cast<std::size_t>(at - batches.begin());
}
// The same. A replica that keeps up asks for the last batch, or for the end, so this looks there first.
template <typename Batches>
[[gnu::always_inline]] inline std::size_t first_batch_in(const Batches& batches, Offset from) {
  const std::size_t size = batches.size();
  if (size == 0 || from >= batches.back().end()) return size;
  if (from >= batches.back().base_offset) return size - 1;
  return search_batch(batches, from);
}
[[gnu::always_inline]] inline std::size_t first_batch_at(const Log& log, Offset from) {
  return first_batch_in(log.batches, from);
}

// The content of a batch of this log for which is_of_group() holds.
const GroupRecord& content_of(const Log& log, const Batch& batch);
// The group's last record of that generation below an offset, or its last commit for kNoGeneration. Null: there is
// none.
const Batch* last_group_batch(const Log& log, GroupId group, Generation generation, Offset below);

}  // namespace model
