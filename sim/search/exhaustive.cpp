#include "sim/search/exhaustive.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "sim/run/threads.h"
#include "sim/search/draw.h"
#include "sim/search/ephemeral_voters.h"

namespace sim {
namespace {

bool wipes_a_voter(const Fault& fault, const model::ClusterConfig& config) {
  return fault.kind == FaultKind::wipe && may_vote(config, fault.who.front().node);
}

// Raft makes no guarantees if a voter forgets its state, except that kraft.version=1 lets one of several voters do so.
bool may_wipe_a_voter(const Space& space) {
  const model::ClusterConfig& config = space.plan.config;
  const auto wipes = [&](const Fault& fault) {
    return fault.kind == FaultKind::wipe && std::ranges::any_of(fault.who, [&](const Target& who) {
             return who.form != Target::Form::node || may_vote(config, who.node);
           });
  };
  return space.goal.kind != Goal::Kind::breaks || (config.quorum.kraft_version > 0 && config.voters.size() > 1 &&
                                                   std::ranges::none_of(space.plan.faults, wipes));
}

std::vector<Fault> faults_to_try(const ExhaustiveSpace& all) {
  const Plan& plan = all.space.plan;
  std::vector<Fault> faults;
  Fault fault;
  fault.lasts = all.lasts;
  for (const FaultKind kind : {FaultKind::crash, FaultKind::pause, FaultKind::power_loss, FaultKind::wipe}) {
    for (const model::NodeId node : all.servers) {
      fault.kind = kind;
      fault.who = {node_target(plan, node)};
      if (kind == FaultKind::wipe && node == model::kZooKeeper) continue;  // it stands for a whole ensemble
      if (wipes_a_voter(fault, plan.config) && !may_wipe_a_voter(all.space)) continue;
      if (all.space.goal.kind != Goal::Kind::breaks || !may_empty_voter(plan, fault)) faults.push_back(fault);
    }
  }
  fault.kind = FaultKind::cut;
  fault.who.clear();
  fault.one_way = true;
  for (const model::NodeId from : all.servers) {
    for (const model::NodeId to : all.servers) {
      fault.from = {node_target(plan, from)};
      fault.to = {node_target(plan, to)};
      if (from != to) faults.push_back(fault);
    }
  }
  for (Fault crash : std::vector(faults)) {
    for (const auto lasts : {std::optional(kShortFault), std::optional<model::Duration>()}) {
      crash.lasts = lasts;
      if (crash.kind == FaultKind::crash) faults.push_back(crash);
    }
  }
  return faults;
}

// The cluster must notice the fault. In ZooKeeper mode a broker cannot even restart before its session has expired.
model::Duration duration_to_try(const Space& space) {
  const model::ClusterConfig& config = space.plan.config;
  const model::Duration fetch = config.is_kraft() ? config.quorum.controller_quorum_fetch_timeout : model::Duration{};
  return std::min(std::max(space.pace.session, fetch), space.pace.notice) * 3 / 2;
}

// A run may end when the plan's own faults are over. A fault that waits for a trigger may come at any time.
void end_after_own_faults(Space& space, const ElectionWindow& window) {
  const Plan& plan = space.plan;
  space.own_faults_end = std::ranges::any_of(plan.faults, has_trigger) ? plan.until : window.faults_end;
  space.earliest_end = std::max(space.own_faults_end, window.to);
  for (const Start& start : plan.starts) space.earliest_end = std::max(space.earliest_end, start.at);
}

Schedule schedule_with(const ExhaustiveSpace& all, const std::vector<Injection>& injections) {
  Schedule schedule{all.space.plan.seed};
  for (const Injection& injection : injections) {
    schedule.faults.push_back(all.faults[injection.fault]);
    schedule.faults.back().at = injection.at;
  }
  return schedule;
}

std::vector<Injection> next_injections(const ExhaustiveSpace& all, const std::vector<Injection>& earlier) {
  if (!all.window) return {};
  const model::ClusterConfig& config = all.space.plan.config;
  const Plan plan = plan_in(all.space, schedule_with(all, earlier), false);
  std::vector<Injection> next =
      injections_in(plan, all.faults, {all.window->from, all.window->to, all.pruning, kExhaustiveParentsMax});
  if (const auto& again = all.window->comeback) {
    const std::vector<Injection> more =
        injections_in(plan, all.faults, {again->first, again->second, all.pruning, kExhaustiveParentsMax});
    next.insert(next.end(), more.begin(), more.end());
  }
  if (earlier.empty()) return next;
  const auto wipes_second_voter = [&](const Injection& later) {
    return all.space.goal.kind == Goal::Kind::breaks && wipes_a_voter(all.faults[later.fault], config) &&
           std::ranges::any_of(earlier, [&](const Injection& one) {
             return one.fault != later.fault && wipes_a_voter(all.faults[one.fault], config);
           });
  };
  std::erase_if(next, [&](const Injection& one) { return one <= earlier.back() || wipes_second_voter(one); });
  return next;
}

// Counts the children of the schedules with `added` faults. Returns false if a listing was cut short.
bool count_children(ExhaustiveSpace& all, std::size_t added, int jobs) {
  std::vector<std::uint64_t> counts(all.count(added));
  for_each_on_threads((counts.size() + kBlockRuns - 1) / kBlockRuns, jobs, [&](std::size_t part) {
    ExhaustiveSchedules schedules(all);
    for (std::size_t i = part * kBlockRuns; i < std::min<std::size_t>((part + 1) * kBlockRuns, counts.size()); ++i)
      counts[i] = schedules.children_of(added, i).size();
  });
  if (std::ranges::any_of(counts, [](std::uint64_t count) { return count > kExhaustiveParentsMax; })) return false;
  std::partial_sum(counts.begin(), counts.end(), counts.begin());
  all.children_until.push_back(std::move(counts));
  return true;
}

}  // namespace

std::uint64_t ExhaustiveSpace::count() const {
  std::uint64_t sum = 0;
  for (std::size_t added = 0; added <= children_until.size(); ++added) sum += count(added);
  return sum;
}

std::optional<ExhaustiveSpace> exhaustive_space(const Plan& plan, const Goal& goal, const SearchOptions& options,
                                                Pruning pruning) {
  ExhaustiveSpace all;
  all.servers = servers_of(plan.config);
  if (all.servers.size() > kExhaustiveServersMax) return std::nullopt;
  all.space = space_of(plan, goal);
  all.window = election_window(plan);
  if (all.window) end_after_own_faults(all.space, *all.window);
  all.lasts = duration_to_try(all.space);
  all.faults = faults_to_try(all);
  all.pruning = pruning;
  for (std::size_t added = 0; std::cmp_less(added, options.failures) && all.count(added) > 0; ++added) {
    if (all.count(added) > kExhaustiveParentsMax || !count_children(all, added, options.jobs)) return std::nullopt;
  }
  return all;
}

std::vector<Injection> ExhaustiveSchedules::injections_of(std::size_t added, std::uint64_t rank) {
  if (added == 0) return {};
  const std::vector<std::uint64_t>& until = space_.children_until[added - 1];
  const auto parent = static_cast<std::uint64_t>(std::ranges::upper_bound(until, rank) - until.begin());
  const Injection last = children_of(added - 1, parent)[rank - (parent == 0 ? 0 : until[parent - 1])];
  std::vector<Injection> injections = parents_[added - 1].injections;
  injections.push_back(last);
  return injections;
}

const std::vector<Injection>& ExhaustiveSchedules::children_of(std::size_t added, std::uint64_t rank) {
  if (parents_.size() <= added) parents_.resize(added + 1);
  if (parents_[added].rank != rank) {
    const std::vector<Injection> injections = injections_of(added, rank);
    parents_[added] = {rank, injections, next_injections(space_, injections)};
  }
  return parents_[added].children;
}

Schedule ExhaustiveSchedules::at(std::uint64_t number) {
  std::size_t added = 0;
  for (; number >= space_.count(added); ++added) number -= space_.count(added);
  return schedule_with(space_, injections_of(added, number));
}

void search(const ExhaustiveSpace& all, const SearchOptions& options, const TakeBlock& take) {
  const Space& space = all.space;
  const auto run_block = [&](const BlockRuns& runs) {
    Block block;
    ExhaustiveSchedules schedules(all);
    Futures futures(space.plan, options_for(space.goal));
    for (std::uint64_t i = runs.first; runs.wants(i, block); ++i) {
      const Schedule schedule = schedules.at(i);
      const bool is_patient = schedule.faults.empty();
      Plan plan = plan_in(space, schedule, is_patient);
      const Future future = run_schedule(space, plan, early_end(space, schedule, is_patient), futures);
      count_run(block, space.plan, future);
      if (std::optional<Reached> reached = reached_by(space.goal, plan, future.outcome))
        add_hit(block, options, {std::move(plan), std::move(*reached), i + 1, std::ssize(schedule.faults)});
    }
    return block;
  };
  run_blocks(std::min(all.count(), options.runs), options, run_block, take);
}

}  // namespace sim
