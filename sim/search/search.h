// A search over schedules of faults. Its runs are numbered, and come in blocks. The first blocks enumerate single
// failures. Each later one draws its schedules and learns from its own runs alone. So a block depends only on its
// number, and workers, shards and interruptions change no result.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "sim/search/futures.h"
#include "sim/search/record.h"
#include "sim/search/space.h"

namespace sim {

// A search saves its progress after each block, so expensive runs come in short blocks. Those still leave an Aim some
// runs to learn from.
inline constexpr std::uint64_t kShortBlockRuns = 20;
// Most runs end when the cluster has recovered. One run in this many goes on, to show what appears long after that.
inline constexpr std::uint64_t kPatientEvery = 25;

struct Hit;

struct SearchOptions {
  std::int32_t failures = 2;    // in one schedule, at most
  std::uint64_t runs = 10'000;  // the budget of all shards together
  bool finds_all = false;       // it does not stop at the first hit
  std::uint64_t shard = 1, shards = 1;
  std::uint64_t blocks_done = 0;  // of this shard, before an interruption
  int jobs = 1;
  // If it returns true, the hit is only counted. Several threads call it. It may be empty.
  std::function<bool(const Hit&)> is_known{};
  bool lists_every_hit = false;  // Block::hits has every run that reaches the goal, with or without the defects
  std::uint64_t block_runs = kBlockRuns;
  // If a run acknowledges a record that has one copy, one more run cuts the power of its broker. Random pairs of
  // faults seldom do that to the one weak partition among many.
  bool strikes_single_copies = false;
};

struct Hit {
  Plan plan;
  Reached reached;
  std::uint64_t run = 0;    // its number, from 1
  std::int64_t faults = 0;  // that the search added
  std::int64_t times = 1;   // runs of the block with this cause
};

struct GapRuns {
  std::uint64_t opened = 0;     // runs in which the gap opened
  std::uint64_t suspended = 0;  // runs in which it suspended an invariant
};

struct Block {
  std::uint64_t runs = 0, events = 0;
  std::uint64_t events_shared = 0;  // those that were not run again (futures.h)
  std::uint64_t unrelated = 0;      // runs that reach the goal without the planted defects too, and are no hits
  model::Duration simulated;
  std::int64_t nearest = 0;  // from 0 to 100
  std::map<model::GapId, GapRuns> gaps;
  Coverage coverage;
  std::map<std::string, std::int64_t> known;  // as in SearchRecord
  std::vector<Hit> hits;                      // for each cause the first of those with the fewest faults
};

// Gets the blocks of a shard in their order, one at a time. Returns false to stop the search.
using TakeBlock = std::function<bool(const Block&)>;

void search(const Space& space, const SearchOptions& options, const TakeBlock& take);

// Whether the budget is enough for all that there is to try. Only single failures have an end.
bool is_exhaustive(const Space& space, const SearchOptions& options);

// --- for the other kinds of search (exhaustive.h, cluster_search.h) ---

// The runs of one block, numbered from 0.
struct BlockRuns {
  std::uint64_t first = 0, end = 0;
  bool finds_all = false;
  const std::atomic<bool>* is_over = nullptr;  // another worker has ended the search

  // Whether run `number` must be made, if `block` has the results of the earlier runs.
  bool wants(std::uint64_t number, const Block& block) const {
    return number < end && !*is_over && (finds_all || block.hits.empty());
  }
};
// Splits `runs` runs into blocks, and calls `run_block` for the blocks of the shard on `options.jobs` threads.
void run_blocks(std::uint64_t runs, const SearchOptions& options,
                const std::function<Block(const BlockRuns&)>& run_block, const TakeBlock& take);

// Runs a plan of plan_in(). The run ends early only if it does not reach the goal.
Future run_schedule(const Space& space, const Plan& plan, std::optional<Time> may_end, Futures& futures);
void count_run(Block& block, const Plan& plan, const Future& future);
void add_hit(Block& block, const SearchOptions& options, Hit hit);
// Makes the runs with faults that react to each other (reactive_faults.h), and passes each hit with its schedule to
// `take`.
void search_reactively(const Space& space, std::uint64_t number, std::int32_t failures, const BlockRuns& runs,
                       Block& block, const std::function<void(Hit, const Schedule&)>& take);

}  // namespace sim
