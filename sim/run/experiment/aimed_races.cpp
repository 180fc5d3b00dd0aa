#include "sim/run/experiment/aimed_races.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <tuple>
#include <utility>

#include "sim/run/checks.h"
#include "sim/run/story_end.h"

namespace sim {
namespace {

// A follower is late for about one write in twenty, so a slow producer may need many seeds. A harm without a limit
// decides no verdict, and gets fewer.
constexpr std::uint64_t kSeedsForLimit = 64, kSeedsWithoutLimit = 12, kFewestSeeds = 3;
constexpr std::size_t kShiftsPerSeed = 3;
// A planned fault comes before all other events of its time.
constexpr model::Duration kJustAfter = model::microseconds(1);
// A shifted write comes so much before its change, which is less than any message takes.
constexpr model::Duration kJustBefore = model::microseconds(20);

template <typename Predicate>
bool has_fault_in(const Plan& plan, Window window, Predicate is_meant) {
  return model::has_any(plan.faults, [&](const Fault& fault) {
    return fault.window == FaultWindow{window.first, window.second} && is_meant(fault.kind);
  });
}

// Returns the moment at which the window's faults meet the best of these writes.
std::optional<Moment> onto_write(Plan plan, Window window, const std::vector<WatchedWrite>& writes, Race race) {
  const bool is_copy = race == Race::uncopied;
  const auto rank = [&](const WatchedWrite& one) {
    const model::ProducerConfig& producer = plan.config.producer(one.producer);
    return std::tuple(is_copy || one.answered, one.struck,
                      is_exposed(producer, is_copy ? EpisodeKind::records_lost : EpisodeKind::records_duplicated),
                      is_copy ? one.is_queued : producer.acks == model::Acks::all,
                      is_copy ? one.copy_time() : model::Duration{});
  };
  const auto best = std::ranges::max_element(writes, {}, rank);
  if (best == writes.end() || (!is_copy && !best->answered)) return std::nullopt;
  // A reset drops the answer on its way, whereas every other fault must keep the leader from sending it.
  const bool resets = has_fault_in(plan, window, [](FaultKind kind) { return kind == FaultKind::reset; });
  const Time step = is_copy ? best->appended : best->answered.value_or(best->appended);
  // With acks=0, a write is lost on its way to the leader.
  const bool is_after = (is_copy || resets) && plan.config.producer(best->producer).acks != model::Acks::none;
  set_time(plan, window, is_after ? step + kJustAfter : step);
  Moment moment = moment_of(plan);
  moment.race = race;
  return moment;
}

// The producers still start before the first fault, unless they write so rarely that this leaves no choice.
model::Duration longest_shift(const Plan& plan) {
  const Time first_fault = windows_of(plan).begin()->first.first;
  model::Duration longest{}, room = plan.until - Time{0};
  for (const Start& start : plan.starts) {
    if (!plan.config.is_producer(start.node) || !plan.config.producer(start.node).extra_records.empty()) continue;
    longest = std::max({longest, plan.config.producer(start.node).interval, (first_fault - start.at) / 2});
    room = std::min(room, plan.until - start.at);
  }
  return std::min(longest, room);
}

class RaceSearch {
 public:
  RaceSearch(const Plan& plan, std::vector<WantedRace> wanted) : plan_(plan) {
    plan_.expectations.clear();
    for (WantedRace& race : wanted) open_.push_back({std::move(race)});
  }

  // The first `moments` seeds are those of the range. If none of them has a change that can cause a harm, then the
  // faults cannot cause it.
  FurtherRaces search(std::uint64_t moments, std::uint64_t budget) {
    const std::map<Window, Time> windows = windows_of(plan_);
    const std::uint64_t first = first_race_seed(plan_.seed);
    bool has_met_budget = false;
    for (std::uint64_t nth = 0; nth < kSeedsForLimit; ++nth) {
      std::erase_if(open_, [&](const Search& one) {
        return one.is_met || (nth >= moments && one.first_attempts.empty()) ||
               (nth >= kSeedsWithoutLimit && one.race.limits.empty());
      });
      has_met_budget = !open_.empty() && nth >= kFewestSeeds && events_ >= budget;
      if (open_.empty() || has_met_budget) break;
      set_seed(plan_, first + nth);
      const Window window = std::next(windows.begin(), static_cast<std::ptrdiff_t>(nth % windows.size()))->first;
      if (window == plan_.schedule) draw_schedule(plan_);
      try_seed(window);
    }
    AimedRace doubt;
    for (const Search& one : open_) {
      if (one.is_met || !one.is_possible || one.race.limits.empty() || was_harmless(one)) continue;
      if (doubt.missed.empty()) doubt.moment = one.first_attempts.front();
      doubt.missed.push_back(one.race);
    }
    if (!doubt.missed.empty()) found_.push_back(std::move(doubt));
    return {std::move(found_), has_met_budget};
  }

 private:
  struct Search {
    WantedRace race;
    std::vector<Moment> first_attempts{};  // of one seed; empty if no change has asked for any
    bool is_possible = false, is_met = false;
  };

  // A leader that was paused or cut off may still answer a write after its successor has taken over. If an attempt has
  // led to that state, the race was met, although it has duplicated nothing.
  bool was_harmless(const Search& one) const {
    if (one.race.harm != EpisodeKind::records_duplicated) return false;
    return model::has_any(one.first_attempts, [&](const Moment& moment) {
      const Plan aimed = plan_at(plan_, moment);
      const WatchedRun run = watch_writes(aimed, windows_of(aimed).begin()->first, aimed.until);
      return model::has_any(run.changes, [&](const Change& change) {
        return change.has_unanswered_copy && can_cause(aimed, one.race, change);
      });
    });
  }

  void try_seed(Window window) {
    const WatchedRun trial = watch_writes(plan_, window, plan_.until);
    events_ += trial.events;
    for (Search& one : open_) {
      bool has_change = false;
      for (const Change& change : trial.changes) {
        if (!can_cause(plan_, one.race, change)) continue;
        has_change = true;
        // Since KIP-966, a small ISR only makes the write wait, so it is worth an attempt but proves no risk.
        one.is_possible |= change.kind != Change::Kind::small_isr;
      }
      if (!has_change) continue;
      const std::vector<Moment> attempts = attempts_at(plan_, window, trial, one.race);
      const Moment unaimed{plan_.seed, moment_of(plan_).times, race_for(one.race.harm), plan_.write_shift};
      if (one.first_attempts.empty()) one.first_attempts = attempts.empty() ? std::vector{unaimed} : attempts;
      for (const Moment& moment : attempts) {
        if (!one.is_met) attempt(moment);
      }
    }
  }

  void attempt(Moment moment) {
    const Plan aimed = plan_at(plan_, moment);
    const Outcome outcome = run(aimed, {.keep_figures = true});
    events_ += cost_of(aimed, outcome);
    bool is_useful = false;
    for (Search& one : open_) {
      if (one.is_met || !has_met(aimed, one.race, outcome)) continue;
      one.is_met = true;
      if (!std::exchange(is_useful, true)) moment.race = race_for(one.race.harm);
    }
    if (is_useful) found_.push_back({std::move(moment)});
  }

  Plan plan_;
  std::vector<Search> open_;
  std::vector<AimedRace> found_;
  std::uint64_t events_ = 0;
};

}  // namespace

std::uint64_t first_race_seed(std::uint64_t seed) { return seed > INT64_MAX - kSeedsForLimit ? 1 : seed; }

std::vector<AimedRace> races_of(const Plan& plan, std::uint64_t seed) {
  std::vector<AimedRace> races;
  if (plan.config.producers.empty()) return races;
  for (const auto& [window, at] : windows_of(plan)) {
    Plan trial = plan;
    set_seed(trial, first_race_seed(seed));
    set_time(trial, window, window.second);
    const std::vector<WatchedWrite> writes = watch_writes(trial, window, window.second - kJustAfter).writes;
    for (const Race race : {Race::uncopied, Race::unanswered}) {
      if (const std::optional<Moment> moment = onto_write(trial, window, writes, race)) races.push_back({*moment});
    }
  }
  return races;
}

std::vector<Moment> attempts_at(const Plan& plan, Window window, const WatchedRun& trial, const WantedRace& wanted) {
  const Race race = race_for(wanted.harm);
  std::vector<Moment> attempts;
  std::vector<WatchedWrite> writes;
  std::ranges::copy_if(trial.writes, std::back_inserter(writes), [&](const WatchedWrite& write) {
    return wanted.from <= write.appended && write.appended <= wanted.to &&
           concerns(plan, wanted, write.producer, write.partition);
  });
  // An operator's act changes nothing at once.
  if (has_fault_in(plan, window, [](FaultKind kind) { return !traits_of(kind).is_act; })) {
    if (const std::optional<Moment> moment = onto_write(plan, window, writes, race)) attempts.push_back(*moment);
    // A cut right after the append lets the followers copy the write, and keeps the leader from learning that.
    const std::optional<Moment> early = onto_write(plan, window, writes, Race::uncopied);
    if (early && wanted.harm == EpisodeKind::records_duplicated)
      attempts.push_back({early->seed, early->times, race, early->shift});
  }
  std::vector<model::Duration> shifts;
  for (const NearMiss& miss : trial.near_misses) {
    if (miss.at < wanted.from || miss.at > wanted.to || !concerns(plan, wanted, miss.client, miss.partition)) continue;
    shifts.push_back(miss.early - kJustBefore);
    // A copy is left behind only if the successor has it before it stops fetching.
    if (race == Race::unanswered) shifts.push_back(miss.early - miss.copy_time - kJustBefore);
  }
  const model::Duration longest = longest_shift(plan);
  std::erase_if(shifts, [&](model::Duration shift) { return shift.us <= 0 || shift > longest; });
  std::ranges::sort(shifts);
  shifts.erase(std::unique(shifts.begin(), shifts.end()), shifts.end());
  shifts.resize(std::min(shifts.size(), kShiftsPerSeed));
  for (const model::Duration shift : shifts)
    attempts.push_back({plan.seed, moment_of(plan).times, race, plan.write_shift + shift});
  return attempts;
}

FurtherRaces further_races(const Plan& plan, const Summary& summary, std::uint64_t budget) {
  // A run has no figures if a planted defect has kept it from ending.
  if (!has_windows(plan) || !summary.worst.has_figures) return {};
  std::vector<WantedRace> wanted = wanted_races(plan, summary);
  if (wanted.empty()) return {};
  // The trial runs must see the late elections of the story too, whatever their moment.
  const Time end = end_of_story(plan, summary.worst);
  const bool is_longer = plan.origins.has_open_end && end > plan_at(plan, summary.worst_moment).until;
  const Plan whole = is_longer ? with_later_end(plan, end - plan.until + longest_period(plan)) : plan;
  return RaceSearch(whole, std::move(wanted)).search(summary.typical().size(), budget);
}

void doubt_missed_races(const Plan& plan, const std::vector<WantedRace>& races, Outcome& outcome) {
  if (races.empty() || outcome.expectations.empty()) return;
  for (const WantedRace& missed : races) {
    for (const std::size_t row : missed.limits) {
      if (outcome.expectations[row].met) outcome.expectations[row] = missed_race(plan, missed.harm);
    }
  }
  for (Check& check : outcome.checks) {
    if (check.subject == Check::Subject::expectation) check = check_expectation(plan, outcome, check.row);
  }
  outcome.verdict = verdict_of(outcome.checks);
}

}  // namespace sim
