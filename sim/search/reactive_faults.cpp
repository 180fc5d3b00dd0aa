#include "sim/search/reactive_faults.h"

#include <algorithm>
#include <bitset>

namespace sim {
namespace {

constexpr std::uint64_t kRunsOfFocus = 13;
// A broker needs about this long from the end of a fault until it is back in its ISRs.
constexpr model::Duration kComeback = model::seconds(3);
// By then the operating system has written the first records to disk, so a power loss takes only a part of the log.
constexpr model::Duration kAfterWriteback = model::seconds(36);
// A scenario lasts a day at most, which huge time-outs could exceed.
constexpr Time kLatestFaults = Time{} + model::seconds(43'200);

}  // namespace

ReactiveFaults::ReactiveFaults(const Space& space, std::uint64_t seed, std::int32_t failures)
    : space_(space),
      dice_(seed),
      failures_(static_cast<std::uint64_t>(failures)),
      from_(space.first),
      futures_(space.plan, options_for(space.goal)) {
  seed_ = 1 + dice_.below(99'999);
  if (chance(20)) from_ = from_ + kAfterWriteback;
}

// Runs the world until one of a random set of facts occurs. Facts that few runs have are more likely to be in the set.
std::optional<Opening> ReactiveFaults::wait_for_cue(World& world, const Scout& scout, Time until) {
  const std::uint64_t salt = dice_.next();
  const std::uint64_t percent = std::uint64_t{3} << dice_.below(3);
  for (std::size_t seen = scout.openings.size(); world.step_until(until);) {
    for (; seen < scout.openings.size(); ++seen) {
      const Opening& opening = scout.openings[seen];
      const std::uint64_t factor = runs_with_[opening.feature] * 4 < runs_ ? 4 : 1;
      const std::uint64_t name = opening.feature + kFeatures * static_cast<std::uint64_t>(opening.node);
      if (mix(salt ^ name) % 100 < percent * factor) return opening;
    }
  }
  return std::nullopt;
}

// Runs the world until just before the next fault.
Situation ReactiveFaults::next_situation(World& world, const Scout& scout, const Schedule& earlier) {
  constexpr model::Duration kTick = model::microseconds(1);
  const model::Duration session = space_.pace.session;
  if (!earlier.faults.empty()) world.run_until(earlier.faults.back().at);
  const Time calm = std::max(world.now(), end_of(earlier)) + kComeback;
  std::optional<Opening> cue;
  model::Duration wait = kTick;
  const std::uint64_t timing = dice_.below(100);
  if (earlier.faults.empty() || timing < 15) {
    wait = {dice_.range(1, (calm - world.now()).us)};
  } else if (timing < 45 && !earlier.faults.back().lasts && traits_of(earlier.faults.back().kind).is_act) {
    // An election or the move of a small partition is over within milliseconds.
    wait = draw_magnitude(dice_, model::microseconds(500), model::milliseconds(200));
  } else if (timing < 30) {
    wait = draw_magnitude(dice_, model::milliseconds(1), session);
  } else {
    cue = wait_for_cue(world, scout, calm);
    if (chance(70))
      wait = draw_magnitude(dice_, model::microseconds(100), chance(60) ? model::milliseconds(50) : session);
  }
  const Time at = world.now() + wait;
  world.run_until(at - kTick);
  return {space_, focus_, world, earlier, cue, at};
}

void ReactiveFaults::count_features(const Scout& scout) {
  std::bitset<kFeatures> counted;
  for (const Opening& opening : scout.openings) {
    if (opening.at < from_ || counted[opening.feature]) continue;
    counted[opening.feature] = true;
    ++runs_with_[opening.feature];
  }
  ++runs_;
}

ReactiveRun ReactiveFaults::run(bool is_patient) {
  if (runs_ % kRunsOfFocus == 0) focus_ = draw_focus(space_, dice_);
  Schedule schedule{seed_};
  // A later fault can repair what an earlier one has stalled, so short schedules are needed too.
  std::uint64_t count = 1 + dice_.below(failures_);
  count = std::max(count, 1 + dice_.below(failures_));
  // Brokers read the settings of topics only in runs that change them, so this choice must come before the boot.
  const bool alters = chance(focus_.alter_percent);
  const std::uint64_t first_alteration = dice_.below(count);

  // A fault moves the end of the schedule by less than this.
  const model::Duration stride = space_.pace.notice * 5 + kComeback * 2;
  Plan open = with_schedule(space_.plan, schedule, from_ + stride * static_cast<std::int64_t>(failures_ + 1));
  open.config.topic_configs_change |= alters;
  const auto next = [&](World& world, const Scout& scout) -> std::optional<Fault> {
    const std::size_t place = schedule.faults.size();
    if (place == count || end_of(schedule) > kLatestFaults) return std::nullopt;
    const Situation situation = next_situation(world, scout, schedule);
    const bool is_alteration = alters && (place == first_alteration || chance(10));
    return schedule.faults.emplace_back(is_alteration ? fitting_alteration(situation, dice_)
                                                      : fitting_fault(situation, dice_));
  };
  const auto set_end = [&](Plan& running) {
    const Plan whole = plan_in(space_, schedule, is_patient);
    running.until = whole.until;
    running.config.producers = whole.config.producers;
    return early_end(space_, schedule, is_patient);
  };
  Future future = futures_.run(open, LiveFaults{from_, next, set_end});
  count_features(future.scout);
  return {std::move(schedule), std::move(future)};
}

}  // namespace sim
