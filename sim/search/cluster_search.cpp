#include "sim/search/cluster_search.h"

#include <algorithm>
#include <utility>

#include "sim/search/reactive_faults.h"

namespace sim {
namespace {

bool needs_defects(const Hit& hit, const Schedule& schedule, const Plan& sound, const Goal& goal) {
  const Plan plan = with_schedule(sound, schedule, hit.plan.until);
  const std::optional<Reached> reached = reached_by(goal, plan, run(plan, options_for(goal)));
  return !reached || reached->cause != hit.reached.cause;
}

void search_cluster(const ClusterSeries& cluster_of, const Goal& goal, std::int32_t failures, const BlockRuns& runs,
                    Block& block) {
  const std::uint64_t number = runs.first / kClusterRuns;
  const Space space = space_of(cluster_of(number, Defects::planted), goal);
  ReactiveFaults faults(space, stream_key(space.plan.seed, StreamKind::faults, number), failures);
  for (std::uint64_t i = runs.first; runs.wants(i, block); ++i) {
    const bool is_patient = i % kPatientEvery == 0;
    const auto [schedule, future] = faults.run(is_patient);
    count_run(block, future);
    if (!reached_by(goal, space.plan, future.outcome)) continue;
    // The run may have ended early, and a finding must be what its whole plan shows.
    Plan plan = plan_in(space, schedule, is_patient);
    std::optional<Reached> reached = reached_by(goal, plan, run(plan, options_for(goal)));
    if (!reached) continue;
    Hit hit{std::move(plan), std::move(*reached), i + 1, std::ssize(schedule.faults)};
    if (space.plan.defects.empty() || needs_defects(hit, schedule, cluster_of(number, Defects::left_out), goal)) {
      add_hit(block, std::move(hit));
    } else {
      ++block.unrelated;
    }
  }
}

}  // namespace

void search(const ClusterSeries& cluster_of, const Goal& goal, const SearchOptions& options, const TakeBlock& take) {
  ENSURE(goal.kind == Goal::Kind::breaks);
  const auto run_block = [&](const BlockRuns& runs) {
    Block block;
    for (BlockRuns part = runs; runs.wants(part.first, block); part.first += kClusterRuns) {
      part.end = std::min(part.first + kClusterRuns, runs.end);
      search_cluster(cluster_of, goal, options.failures, part, block);
    }
    return block;
  };
  run_blocks(options.runs, options, run_block, take);
}

}  // namespace sim
