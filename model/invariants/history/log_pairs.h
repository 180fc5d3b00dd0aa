// Where the logs of two replicas part. Logs only grow at the end, unless a fact says that one was cut. So records that
// were compared once are not compared again, and judging costs as much as there are new records.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <vector>

#include "model/base/small_vec.h"
#include "model/config.h"
#include "model/data/log.h"
#include "model/ids.h"

namespace model {

class LogPairs {
 public:
  explicit LogPairs(const ClusterConfig& config);

  // The replica's log was cut back to `end`.
  void cut(PartitionId p, NodeId replica, Offset end);
  // The first offset at which the logs hold different records, or where the shorter one or `bound` ends.
  [[gnu::always_inline]] Offset agree_until(PartitionId p, NodeId a, const Log& log_a, NodeId b, const Log& log_b,
                                            Offset bound) {
    Offset& known = agreed(p, a, b);
    const Offset end = std::min(std::min(log_a.end(), log_b.end()), bound);
    if (known >= end) return end;
    // Replicas that keep up differ from the last look by one batch.
    const Batch& last = log_a.batches.back();
    if (last.base_offset > known || last != log_b.batches.back()) [[unlikely]]
      return compare(known, log_a, log_b, end);
    known = last.end();
    return end;
  }

 private:
  struct Pair {
    std::uint32_t ids = 0;  // of both replicas, the lower one first
    Offset agreed = 0;      // compared and equal below
    bool has(NodeId replica) const { return node_id(ids >> 16U) == replica || node_id(ids & 0xffffU) == replica; }
  };
  static constexpr std::size_t kPlaces = 16;
  // The pairs of one partition that were compared.
  struct Pairs {
    SmallVec<Pair, 6> all{Pair{}};               // never empty: its first entry is unused until a pair takes it
    std::array<std::uint8_t, kPlaces> places{};  // by a hash of the ids: where in `all` to look first
  };
  [[gnu::always_inline]] Offset& agreed(PartitionId p, NodeId a, NodeId b) {
    const auto ids = static_cast<std::uint32_t>(std::min(a, b)) << 16U | static_cast<std::uint32_t>(std::max(a, b));
    Pairs& pairs = pairs_[index(p)];
    // The hash is the same for both orders of a and b.
    const auto x = static_cast<std::size_t>(a), y = static_cast<std::size_t>(b);
    std::uint8_t& place = pairs.places[(x * y + x + y) % kPlaces];
    if (pairs.all[place].ids != ids) [[unlikely]]
      return find_or_add(pairs, ids, place);
    return pairs.all[place].agreed;
  }
  static Offset& find_or_add(Pairs& pairs, std::uint32_t ids, std::uint8_t& place);
  static Offset compare(Offset& known, const Log& log_a, const Log& log_b, Offset end);

  std::vector<Pairs> pairs_;  // by PartitionId
};

// Same record at the same offset: producer, value and epoch. Both batches hold `offset`.
bool same_record(const Batch& a, const Batch& b, Offset offset);
// Null: the log does not hold it.
const Batch* batch_at(const Log& log, Offset offset);
// Epoch of the record at `offset`, kNoEpoch if there is none.
LeaderEpoch epoch_at(const Log& log, Offset offset);

}  // namespace model
