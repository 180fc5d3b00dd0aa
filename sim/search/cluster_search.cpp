#include "sim/search/cluster_search.h"

#include <algorithm>
#include <utility>

namespace sim {
namespace {

bool needs_defects(const Hit& hit, const Schedule& schedule, const Plan& sound, const Goal& goal) {
  const Plan plan = with_schedule(sound, schedule, hit.plan.until);
  const std::optional<Reached> reached = reached_by(goal, plan, run(plan, options_for(goal)));
  return !reached || reached->cause != hit.reached.cause;
}

void search_cluster(const ClusterSeries& cluster_of, const Goal& goal, const SearchOptions& options,
                    const BlockRuns& runs, Block& block) {
  const std::uint64_t number = runs.first / kClusterRuns;
  const Space space = space_of(cluster_of(number, Defects::planted), goal);
  search_reactively(space, number, options.failures, runs, block, [&](Hit hit, const Schedule& schedule) {
    if (options.lists_every_hit || space.plan.defects.empty() ||
        needs_defects(hit, schedule, cluster_of(number, Defects::left_out), goal)) {
      add_hit(block, options, std::move(hit));
    } else {
      ++block.unrelated;
    }
  });
}

}  // namespace

void search(const ClusterSeries& cluster_of, const Goal& goal, const SearchOptions& options, const TakeBlock& take) {
  ENSURE(goal.kind == Goal::Kind::breaks);
  const auto run_block = [&](const BlockRuns& runs) {
    Block block;
    for (BlockRuns part = runs; runs.wants(part.first, block); part.first += kClusterRuns) {
      part.end = std::min(part.first + kClusterRuns, runs.end);
      search_cluster(cluster_of, goal, options, part, block);
    }
    return block;
  };
  run_blocks(options.runs, options, run_block, take);
}

}  // namespace sim
