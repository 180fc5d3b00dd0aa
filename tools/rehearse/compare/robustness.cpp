#include "tools/rehearse/compare/robustness.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "sim/replay/outcome_judge.h"
#include "sim/replay/replay.h"
#include "tools/rehearse/compare/rehearsal.h"
#include "tools/rehearse/compare/shortening.h"

namespace sim {
namespace {

constexpr std::int64_t kUsualSeeds = 12;
constexpr std::int64_t kTimingEventsMax = 4'000'000;  // about two seconds
constexpr int kTimingRoundsMax = 4;
// The smallest step comes first, because a wider gap may cross a timeout that the scenario must stay within.
constexpr std::array kWidenings{model::milliseconds(500), model::seconds(1), model::seconds(2), model::seconds(4)};

bool starts_servers(const Fault& fault) {
  return fault.kind == FaultKind::start || (traits_of(fault.kind).ends_process && fault.lasts);
}

std::vector<Nudge> nudges_of(const Plan& plan) {
  std::vector<Nudge> nudges;
  for (std::size_t row = 0; row < plan.faults.size(); ++row) {
    const Fault& fault = plan.faults[row];
    if (fault.is_old_topic) continue;
    for (const Nudge::Kind kind : {Nudge::Kind::begin, Nudge::Kind::end}) {
      const bool has_end = fault.lasts && fault.at + *fault.lasts < plan.until;
      if (has_trigger(fault) || (kind == Nudge::Kind::end && !has_end)) continue;
      nudges.push_back({row, kind, false});
      nudges.push_back({row, kind, true});
    }
    if (starts_servers(fault)) nudges.push_back({row, Nudge::Kind::slow_restart, true});
  }
  return nudges;
}

// Returns false if the nudge would move the fault before 0, or its end before its beginning.
bool apply_nudge(const Nudge& nudge, Plan& plan) {
  Fault& fault = plan.faults[nudge.row];
  const model::Duration by{nudge.is_later ? kNudge.us : -kNudge.us};
  if (nudge.kind == Nudge::Kind::slow_restart) {
    fault.pin_connect = kSlowRestart - plan.config.startup.register_max;
  } else if (nudge.kind == Nudge::Kind::end) {
    fault.lasts = fault.lasts.value_or(model::Duration{}) + by;
  } else {
    fault.at = fault.at + by;
    if (fault.lasts > kNudge) fault.lasts = fault.lasts.value_or(model::Duration{}) - by;
  }
  return fault.at.us >= 0 && fault.lasts.value_or(kNudge).us > 0;
}

ObservedOutcome with_timing(ObservedOutcome outcome, const Timing& timing) {
  const auto move = [&](Millis& t) { t = millis_of(timing.played(time_of(t))); };
  move(outcome.end);
  for (ControllerChange& change : outcome.controllers) move(change.t);
  for (SilentWindow& vacancy : outcome.vacancies) {
    move(vacancy.from);
    move(vacancy.to);
  }
  for (std::vector<Leadership>& states : outcome.partitions) {
    for (Leadership& state : states) move(state.from);
  }
  for (ClientOutcome& client : outcome.clients) {
    for (Flow& flow : client.flows) {
      for (SilentWindow& window : flow.silences) {
        move(window.from);
        move(window.to);
      }
    }
  }
  return outcome;
}

std::array<bool, 3> harms_of(const ObservedOutcome& outcome) {
  const RecordTotals totals = totals_of(outcome);
  return {totals.lost > 0, totals.duplicated > 0, totals.reordered > 0};
}

class TimingSearch {
 public:
  explicit TimingSearch(const Plan& plan)
      : plan_(plan), setup_(setup_of(plan)), judge_(setup_, LossSizes::ignored), nudges_(nudges_of(plan)) {
    setup_.controller_at_0 = controller_at_zero(plan);
  }

  TimingCheck check() {
    using enum TimingCheck::Status;
    TimingCheck result{robust, timing_of(plan_), {}};
    if (nudges_.empty()) return result;
    learn_usual_outcomes();
    if (is_spent() || 4 * recurring_ < kUsualSeeds) {
      result.status = is_spent() ? too_large : chance;
      return result;
    }
    result.sensitive = sensitive_nudges(result.timing);
    if (is_spent()) result.status = too_large;
    if (result.sensitive.empty()) return result;
    const std::optional<Timing> better = search(result.timing, result.sensitive);
    result.status = better ? retimed : sensitive;
    if (better) result.timing = *better;
    return result;
  }

 private:
  // One plan, and the usual outcomes at its timing.
  struct Trial {
    Plan plan;
    std::vector<ObservedOutcome> usual;
  };

  bool is_spent() const { return events_ > kTimingEventsMax; }

  ObservedOutcome outcome_with(const Plan& plan, std::int64_t nth_seed) {
    const SettledPlan played = settled(plan, setup_.controller_at_0);
    const Simulated run = replay(played.setup, played.plan, plan.seed + static_cast<std::uint64_t>(nth_seed), false);
    events_ += static_cast<std::int64_t>(run.events);
    return outcome_of(played.setup, run.observed);
  }

  // An outcome that only one seed has says nothing about the next seed, so it does not count as recurring.
  void learn_usual_outcomes() {
    for (std::int64_t i = 0; i < kUsualSeeds && !is_spent(); ++i) {
      ObservedOutcome outcome = outcome_with(plan_, i);
      if (usual_.empty() || harms_of(outcome) == harms_of(usual_.front())) usual_.push_back(std::move(outcome));
    }
    recurring_ = std::ranges::count_if(usual_, [&](const ObservedOutcome& one) {
      return std::ranges::any_of(
          usual_, [&](const ObservedOutcome& other) { return &one != &other && judge_.compare(one, other).agrees(); });
    });
  }

  Trial trial_of(const Timing& timing) const {
    Trial trial{retimed(plan_, timing), {}};
    for (const ObservedOutcome& outcome : usual_) trial.usual.push_back(with_timing(outcome, timing));
    return trial;
  }

  bool keeps_outcome(const Trial& trial, std::int64_t nth_seed) {
    const ObservedOutcome outcome = outcome_with(trial.plan, nth_seed);
    return std::ranges::any_of(trial.usual,
                               [&](const ObservedOutcome& usual) { return judge_.compare(usual, outcome).agrees(); });
  }

  // A sequential test. The score drifts up if the trial keeps the outcome more than half as often as the plan as
  // written. If every seed has the outcome as written, three runs with the same result decide.
  bool survives(const Trial& trial) {
    std::int64_t score = 0;
    for (std::int64_t i = 0; i < kUsualSeeds && !is_spent(); ++i) {
      score += (keeps_outcome(trial, i) ? 2 * kUsualSeeds : 0) - recurring_;
      if (score >= 3 * kUsualSeeds || score <= -3 * kUsualSeeds) break;
    }
    return score >= 0;
  }

  bool survives(const Timing& timing, const Nudge& nudge) {
    Trial trial = trial_of(timing);
    return !apply_nudge(nudge, trial.plan) || survives(trial);
  }

  std::vector<Nudge> sensitive_nudges(const Timing& timing) {
    std::vector<Nudge> sensitive;
    for (const Nudge& nudge : nudges_) {
      if (!is_spent() && !survives(timing, nudge)) sensitive.push_back(nudge);
    }
    return sensitive;
  }

  bool is_as_reliable_as_written(const Timing& timing) {
    const Trial trial = trial_of(timing);
    std::int64_t kept = 0;
    for (std::int64_t i = 0; i < kUsualSeeds; ++i) kept += keeps_outcome(trial, i) ? 1 : 0;
    return kept >= recurring_ && harms_of(outcome_with(trial.plan, 0)).front() == harms_of(usual_.front()).front();
  }

  // A nudge may push a moment too close to its neighbour, so the gap on that side is widened. It may also push the
  // moment beyond a timeout that began at the neighbour on the other side, so that gap is narrowed.
  std::vector<Timing> candidates_for(const Timing& timing, const Nudge& nudge) const {
    const Fault& fault = plan_.faults[nudge.row];
    const model::Duration offset =
        nudge.kind == Nudge::Kind::begin ? model::Duration{} : fault.lasts.value_or(model::Duration{});
    const std::size_t last = timing.moments.size() - 1;
    const std::size_t moment = has_trigger(fault) ? last : timing.moment_at(fault.at + offset);
    const std::size_t ahead = std::min(nudge.is_later ? moment + 1 : moment, last);
    const std::size_t behind = nudge.is_later ? moment : moment + 1;
    std::vector<Timing> candidates;
    for (const model::Duration by : kWidenings) {
      if (ahead > 0) candidates.emplace_back(timing).widen(ahead, by);
    }
    if (behind > 0 && behind < last && timing.moments[behind].played - timing.moments[behind - 1].played > kNudge * 2) {
      candidates.emplace_back(timing).widen(behind, model::Duration{-kNudge.us});
    }
    return candidates;
  }

  // Returns whether it changed the timing.
  bool mend(Timing& timing, const Nudge& nudge) {
    if (survives(timing, nudge)) return false;  // mending another nudge has helped this one too
    for (Timing& candidate : candidates_for(timing, nudge)) {
      if (!survives(candidate, nudge) || !survives(trial_of(candidate)) || is_spent()) continue;
      timing = std::move(candidate);
      return true;
    }
    return false;
  }

  std::optional<Timing> search(Timing timing, std::vector<Nudge> sensitive) {
    for (int round = 0; round < kTimingRoundsMax && !sensitive.empty(); ++round) {
      bool has_changed = false;
      for (const Nudge& nudge : sensitive) has_changed = mend(timing, nudge) || has_changed;
      if (!has_changed) return std::nullopt;
      sensitive = sensitive_nudges(timing);
    }
    if (is_spent() || !sensitive.empty() || !is_as_reliable_as_written(timing)) return std::nullopt;
    return timing;
  }

  const Plan& plan_;
  RecordingSetup setup_;
  OutcomeJudge judge_;
  std::vector<Nudge> nudges_;
  std::vector<ObservedOutcome> usual_;  // that of the scenario's own seed comes first
  std::int64_t recurring_ = 0;          // how many of them equal another one
  std::int64_t events_ = 0;
};

}  // namespace

TimingCheck check_timing(const Plan& plan) {
  const Timing shorter = shortened_timing(plan);
  const Plan shortened = retimed(plan, shorter);
  TimingCheck check = TimingSearch(shortened).check();
  check.is_shortened = shortened.until < plan.until;
  for (std::size_t i = 0; i < shorter.moments.size(); ++i)
    check.timing.moments.at(i).written = shorter.moments[i].written;
  for (const Fault& fault : plan.faults) {
    const Time start = fault.at + fault.lasts.value_or(model::Duration{});
    if (!starts_servers(fault) || has_trigger(fault) || start >= plan.until) continue;
    const model::Duration missing = check.timing.played(start) + kAfterRestart - check.timing.played(plan.until);
    if (missing.us > 0) check.timing.widen(check.timing.moments.size() - 1, missing);
  }
  return check;
}

}  // namespace sim
