#include "reports/run/compared_runs.h"

#include "sim/kernel/fault_moment.h"
#include "sim/run/threads.h"

#include <algorithm>
#include <iterator>

namespace reports {

ComparedMode compared(const sim::Plan& plan, const std::vector<sim::Tally>& tallies, std::uint64_t first_seed) {
  ComparedMode mode{&plan, sim::median_of(tallies)};
  mode.first_seed = mode.lost.seed = first_seed;
  mode.silences.assign(plan.config.producers.size(), {0, first_seed});
  for (std::size_t i = 0; i < tallies.size(); ++i) {
    const std::uint64_t seed = first_seed + i;
    mode.harms.push_back(tallies[i].harms);
    for (const std::string& name : tallies[i].broken) mode.broken.emplace(name, seed);
    if (tallies[i].lost > mode.lost.value) mode.lost = {tallies[i].lost, seed};
    for (std::size_t p = 0; p < mode.silences.size(); ++p) {
      const std::int64_t silence = tallies[i].silences[p].us;
      if (silence > mode.silences[p].value) mode.silences[p] = {silence, seed};
    }
  }
  return mode;
}

ComparedMode run_compared(const sim::Plan& plan, std::uint64_t first_seed, std::uint64_t last_seed, int jobs,
                          const std::function<void(std::uint64_t)>& on_runs) {
  constexpr std::uint64_t kComparedAtOnce = 200;
  sim::Plan seeded = plan;
  sim::set_seed(seeded, first_seed);
  sim::MessageCounter counter;
  sim::Outcome first = sim::run(seeded, {.keep_figures = true, .observer = &counter, .decides_liveness = true});
  std::vector<sim::Tally> tallies{sim::tally_of(plan, first)};
  tallies.front().messages = counter.messages();
  on_runs(1);
  for (std::uint64_t done = first_seed; done < last_seed;) {
    const std::uint64_t count = std::min(last_seed - done, kComparedAtOnce);
    std::ranges::move(sim::run_tallied(plan, done + 1, done + count, jobs), std::back_inserter(tallies));
    on_runs(count);
    done += count;
  }
  ComparedMode mode = compared(plan, tallies, first_seed);
  mode.first = std::move(first);
  return mode;
}

std::int64_t bytes_behind(const ComparedMode& side) {
  constexpr std::int64_t kMost = INT64_MAX / 16;
  std::int64_t bytes = 0;
  for (const sim::BrokerBehind& broker : side.first.impact.ending.behind)
    bytes = std::min(bytes + std::min(broker.bytes, kMost), kMost);
  return bytes;
}

void try_further_moments(std::span<ComparedMode> sides, std::size_t moments, int jobs) {
  model::Duration period;
  for (const ComparedMode& side : sides) {
    moments = std::min(moments, static_cast<std::size_t>(sim::moments_for(sim::cost_of(*side.plan, side.first))));
    period = std::max(period, sim::longest_period(*side.plan));
  }
  for (ComparedMode& side : sides) {
    const bool has_windows = sim::has_windows(*side.plan);
    if (has_windows && side.further_harms.empty()) side.further_harms.assign(side.harms.begin() + 1, side.harms.end());
    sim::Plan plan = *side.plan;
    plan.seed = side.first_seed;
    const std::size_t done = 1 + side.further_harms.size();
    std::vector<sim::Tally> tallies(std::max({moments, side.harms.size(), done}) - done);
    sim::for_each_on_threads(tallies.size(), jobs, [&](std::size_t i) {
      const sim::Plan moved = sim::at_moment(plan, done + i, period);
      tallies[i] = sim::tally_of(moved, sim::run(moved, {.keep_figures = true, .decides_liveness = true}));
    });
    for (const sim::Tally& tally : tallies) {
      side.further_harms.push_back(tally.harms);
      for (const std::string& name : tally.broken)
        side.broken.emplace(name, has_windows ? side.first_seed + side.further_harms.size() : kAtOtherMoment);
    }
  }
}

std::vector<sim::Harms> harms_by_moment(const ComparedMode& side) {
  if (side.further_harms.empty()) return side.harms;
  std::vector<sim::Harms> all{side.harms.front()};
  all.insert(all.end(), side.further_harms.begin(), side.further_harms.end());
  return all;
}

}  // namespace reports
