// A search over schedules of faults. Its runs are numbered, and come in blocks. The first blocks enumerate single
// failures. Each later one draws its schedules and learns from its own runs alone. So a block depends only on its
// number, and workers, shards and interruptions change no result.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "sim/search/space.h"

namespace sim {

inline constexpr std::uint64_t kBlockRuns = 100;

struct SearchOptions {
  std::int32_t failures = 2;    // in one schedule, at most
  std::uint64_t runs = 10'000;  // the budget of all shards together
  bool finds_all = false;       // it does not stop at the first hit
  std::uint64_t shard = 1, shards = 1;
  std::uint64_t blocks_done = 0;  // of this shard, before an interruption
  int jobs = 1;
};

struct Hit {
  Plan plan;
  Reached reached;
  std::uint64_t run = 0;    // its number, from 1
  std::int64_t faults = 0;  // that the search added
  std::int64_t times = 1;   // runs of the block with this cause
};

struct Block {
  std::uint64_t runs = 0, events = 0;
  std::uint64_t events_shared = 0;  // those that were not run again (futures.h)
  model::Duration simulated;
  std::int64_t nearest = 0;  // from 0 to 100
  std::vector<Hit> hits;     // for each cause the first of those with the fewest faults
};

// Hands each block of the shard to `take`, in their order and one at a time, until it returns false.
void search(const Space& space, const SearchOptions& options, const std::function<bool(const Block&)>& take);

// Whether the budget is enough for all that there is to try. Only single failures have an end.
bool is_exhaustive(const Space& space, const SearchOptions& options);

}  // namespace sim
