#include "sim/search/search.h"

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>

#include "sim/kernel/progress.h"
#include "sim/run/threads.h"
#include "sim/search/aim.h"
#include "sim/search/draw.h"
#include "sim/search/reactive_faults.h"

namespace sim {
namespace {

// Returns the hit of `schedule` with a power loss of the leader that has the only copy.
std::optional<Hit> strike_single_copy(const Space& space, Schedule schedule, const Opening& copy, Futures& futures) {
  Fault fault;
  fault.kind = FaultKind::power_loss;
  fault.who = {node_target(space.plan, copy.node)};
  // With another seed, the ISR shrinks at another time. A late fault finds it short in most runs.
  fault.at = std::max(copy.at, std::min(copy.at + space.pace.notice / 2, end_of(schedule) - model::seconds(1)));
  fault.lasts = space.pace.session;
  schedule.faults.push_back(std::move(fault));
  Plan plan = plan_in(space, schedule, false);
  std::optional<Reached> reached = reached_by(space.goal, plan, futures.run(plan).outcome);
  if (!reached) return std::nullopt;
  return Hit{std::move(plan), std::move(*reached), 0, std::ssize(schedule.faults)};
}

Block search_block(const Space& space, const SearchOptions& options, const BlockRuns& runs) {
  Block block;
  const std::uint64_t listed = count_enumerated(space), number = runs.first / options.block_runs;
  // Two failures come before three. Then every other block may take all that are allowed.
  const auto drawn = static_cast<std::int64_t>(number - std::min(number, listed / options.block_runs));
  const bool is_full = drawn >= options.failures && drawn % 2 == 1;
  const auto failures =
      is_full ? options.failures : 2 + static_cast<std::int32_t>(drawn / 2 % std::max(options.failures - 1, 1));
  // Half of the blocks react to the run. Only an Aim can steer towards the other goals.
  if (space.goal.kind == Goal::Kind::breaks && (drawn % 4 == 1 || drawn % 4 == 2)) {
    search_reactively(space, number, failures, runs, block,
                      [&](Hit hit, const Schedule&) { add_hit(block, options, std::move(hit)); });
    return block;
  }
  Aim aim(space, stream_key(space.plan.seed, StreamKind::faults, number), failures);
  Futures futures(space.plan, options_for(space.goal));
  for (std::uint64_t i = runs.first; runs.wants(i, block); ++i) {
    Schedule schedule = i < listed ? enumerated(space, i) : aim.next();
    const bool is_patient = i <= space.failures.size() || i % kPatientEvery == 0;  // also each failure once
    Plan plan = plan_in(space, schedule, is_patient);
    Future future = run_schedule(space, plan, early_end(space, schedule, is_patient), futures);
    count_run(block, space.plan, future);
    auto& [outcome, scout, events_shared, recovered] = future;
    if (std::optional<Reached> reached = reached_by(space.goal, plan, outcome)) {
      add_hit(block, options,
              {std::move(plan), std::move(*reached), i + 1, static_cast<std::int64_t>(schedule.faults.size())});
      continue;
    }
    if (options.strikes_single_copies && scout.single_copy && std::ssize(schedule.faults) < options.failures) {
      if (std::optional<Hit> hit = strike_single_copy(space, schedule, *scout.single_copy, futures)) {
        hit->run = i + 1;
        add_hit(block, options, std::move(*hit));
      }
    }
    const std::int64_t near = space.goal.kind == Goal::Kind::lost
                                  ? 100 / static_cast<std::int64_t>(1 + scout.smallest_isr)
                                  : nearness(space.goal, plan, outcome);
    block.nearest = std::max(block.nearest, near);
    if (i >= listed) aim.learn(std::move(schedule), std::move(scout), near);
  }
  return block;
}

void count_gaps(Block& block, const Outcome& outcome) {
  std::map<model::GapId, model::RowSet> suspended;
  for (const model::OpenGap& gap : outcome.gaps) suspended[gap.what.gap] |= gap.suspended;
  bool is_unsafe = false;
  for (const auto& [gap, rows] : suspended) {
    ++block.gaps[gap].opened;
    if (rows == 0) continue;
    ++block.gaps[gap].suspended;
    for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
      if (!model::contains(rows, i)) continue;
      const model::Invariant& row = model::invariants()[i];
      ++block.coverage.invariants[std::string(row.name)].gaps[std::string(model::name_of(gap))];
      is_unsafe |= row.kind == model::InvariantKind::safety;
    }
  }
  if (is_unsafe) ++block.coverage.suspended_runs;
}

}  // namespace

bool is_exhaustive(const Space& space, const SearchOptions& options) {
  return options.failures == 1 && count_enumerated(space) <= options.runs;
}

void search(const Space& space, const SearchOptions& options, const TakeBlock& take) {
  const auto run_block = [&](const BlockRuns& runs) { return search_block(space, options, runs); };
  run_blocks(is_exhaustive(space, options) ? count_enumerated(space) : options.runs, options, run_block, take);
}

Future run_schedule(const Space& space, const Plan& plan, std::optional<Time> may_end, Futures& futures) {
  Future future = futures.run(plan, may_end);
  // A finding is a plan, so it is what the whole of that plan shows.
  if (may_end && reached_by(space.goal, plan, future.outcome)) future = futures.run(plan);
  return future;
}

void search_reactively(const Space& space, std::uint64_t number, std::int32_t failures, const BlockRuns& runs,
                       Block& block, const std::function<void(Hit, const Schedule&)>& take) {
  const Goal& goal = space.goal;
  ReactiveFaults faults(space, stream_key(space.plan.seed, StreamKind::faults, number), failures);
  for (std::uint64_t i = runs.first; runs.wants(i, block); ++i) {
    const bool is_patient = i % kPatientEvery == 0;
    const auto [schedule, future] = faults.run(is_patient);
    count_run(block, space.plan, future);
    if (!reached_by(goal, space.plan, future.outcome)) continue;
    // The run may have ended early, and a finding must be what its whole plan shows.
    Plan plan = plan_in(space, schedule, is_patient);
    std::optional<Reached> reached = reached_by(goal, plan, run(plan, options_for(goal)));
    if (!reached) continue;
    take({std::move(plan), std::move(*reached), i + 1, std::ssize(schedule.faults)}, schedule);
  }
}

void count_run(Block& block, const Plan& plan, const Future& future) {
  ENSURE(future.outcome.impact.imbalances.empty());
  ++block.coverage.runs;
  if (records_lost(plan, future.outcome, model::Acks::all) > 0) ++block.coverage.losing_runs;
  for (std::size_t i = 0; i < future.outcome.invariants.size(); ++i) {
    if (!model::applies_to(model::invariants()[i], plan.config)) continue;
    const InvariantResult& result = future.outcome.invariants[i];
    InvariantRuns& counted = block.coverage.invariants[std::string(model::invariants()[i].name)];
    if (result.exposures > 0 || result.broken || result.suspended || model::contains(future.recovered, i))
      ++counted.exercised;
    if (result.suspended || (result.broken && !result.promised)) ++counted.suspended;
  }
  bool is_undecided = false;
  for (std::size_t i = 0; i < future.outcome.expectations.size(); ++i) {
    const Expectation& row = plan.expectations.at(i);
    if (row.is_invariant())
      block.coverage.invariants[row.name].exercised += future.outcome.expectations[i].is_exercised ? 1 : 0;
    if (row.form == Expectation::Form::harm && !future.outcome.expectations[i].decided) is_undecided = true;
  }
  if (is_undecided) ++block.coverage.undecided_runs;
  ++block.runs;
  count_runs(1);
  block.events += future.outcome.events;
  block.events_shared += future.events_shared;
  block.simulated = block.simulated + future.outcome.simulated;
  count_gaps(block, future.outcome);
}

void add_hit(Block& block, const SearchOptions& options, Hit hit) {
  if (options.lists_every_hit) return block.hits.push_back(std::move(hit));
  if (options.is_known && options.is_known(hit)) {
    ++block.known[hit.reached.cause];
    return;
  }
  for (Hit& known : block.hits) {
    if (known.reached.cause != hit.reached.cause || known.plan.mode != hit.plan.mode ||
        severity_of(known.reached.broken) != severity_of(hit.reached.broken))
      continue;
    hit.times = ++known.times;
    if (hit.faults < known.faults) known = std::move(hit);
    return;
  }
  block.hits.push_back(std::move(hit));
}

void run_blocks(std::uint64_t runs, const SearchOptions& options,
                const std::function<Block(const BlockRuns&)>& run_block, const TakeBlock& take) {
  std::atomic<std::uint64_t> next{options.blocks_done};
  std::atomic<bool> is_over{false};
  std::mutex turn;
  std::map<std::uint64_t, Block> early;  // done before one that comes first
  std::uint64_t taken = options.blocks_done;
  expect_runs(runs / options.shards - std::min(runs / options.shards, options.blocks_done * options.block_runs));
  on_threads(static_cast<std::size_t>(std::max(options.jobs, 1)), [&](std::size_t) {
    while (!is_over) {
      const std::uint64_t own = next++, first = (own * options.shards + options.shard - 1) * options.block_runs;
      if (first >= runs) return;
      Block block = run_block({first, std::min(first + options.block_runs, runs), options.finds_all, &is_over});
      const std::lock_guard lock(turn);
      early.emplace(own, std::move(block));
      for (; !is_over && early.contains(taken); early.erase(taken++)) {
        if (!options.finds_all && !early[taken].hits.empty()) is_over = true;
        if (is_over) expect_runs(0);  // `take` may need long for the finding
        if (!take(early[taken])) is_over = true;
      }
    }
  });
  expect_runs(0);
}

}  // namespace sim
