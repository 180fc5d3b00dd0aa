#include "tools/remedies/trials.h"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>
#include <utility>

#include "sim/kernel/fault_moment.h"
#include "sim/run/threads.h"

namespace remedies {
namespace {

using Result = Trial::Result;

constexpr std::size_t kMoments = 8, kFewestMoments = 3, kConfirmed = 3;
constexpr std::uint64_t kTrialEvents = 16'000'000;

// What a trial needs to know about a run.
struct Observed {
  sim::Harms harms{};
  std::set<std::string> idle_clients;  // they are dead or stuck at the end, or have never worked
  std::set<std::size_t> broken;        // invariants
  std::ptrdiff_t felt_faults = 0;
};

Observed observed_in(const sim::Plan& plan, const sim::Outcome& outcome) {
  const sim::Impact& impact = outcome.impact;
  Observed seen;
  seen.harms = impact.harms;
  for (const sim::DeadClient& dead : impact.ending.dead_clients)
    seen.idle_clients.insert(plan.config.name_of(dead.client) + " dead");
  const auto note = [&](const std::string& name, const sim::Waits& waits, std::int64_t records) {
    if (waits.cut_short == sim::Doubt::ongoing) seen.idle_clients.insert(name + " stuck");
    if (records == 0) seen.idle_clients.insert(name);
  };
  for (std::size_t i = 0; i < impact.producers.size(); ++i)
    note(plan.config.producers[i].name, impact.producers[i].waits, impact.producers[i].acknowledged);
  for (std::size_t i = 0; i < impact.consumers.size(); ++i)
    note(plan.config.consumers[i].name, impact.consumers[i].waits, impact.consumers[i].read);
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    if (outcome.invariants[i].broken && outcome.invariants[i].promised) seen.broken.insert(i);
  }
  seen.felt_faults = std::ranges::count_if(outcome.faults, [](const sim::RecordedFault& one) {
    return one.applied.at >= sim::Time{0} && !one.applied.undo && one.effect.any();
  });
  return seen;
}

std::int64_t total_of(std::span<const Observed> runs, std::size_t harm) {
  std::int64_t total = 0;
  for (const Observed& run : runs) total += run.harms[harm].value;
  return total;
}

std::string_view damage_of(std::span<const Observed> before, std::span<const Observed> after) {
  constexpr auto kGuarded = std::to_array<std::pair<std::size_t, std::string_view>>({
      {sim::harm_index("records_lost"), "loses more records"},
      {sim::harm_index("records_skipped"), "skips more records"},
      {sim::harm_index("records_failed"), "fails more records"},
  });
  for (const auto& [harm, words] : kGuarded) {
    if (total_of(after, harm) > total_of(before, harm)) return words;
  }
  for (std::size_t i = 0; i < after.size(); ++i) {
    if (!std::ranges::includes(before[i].idle_clients, after[i].idle_clients)) return "stops a client";
    if (!std::ranges::includes(before[i].broken, after[i].broken)) return "breaks an invariant";
  }
  return "";
}

bool removes_quarter(std::int64_t before, std::int64_t after) { return before > 0 && 4 * after <= 3 * before; }

struct Candidate {
  Trial trial;
  sim::Plan plan;
  std::vector<Observed> runs{};
};

class RemedySearch {
 public:
  RemedySearch(const Symptom& symptom, const Loader& load, int jobs)
      : symptom_(symptom),
        load_(load),
        jobs_(jobs),
        harm_(static_cast<std::size_t>(symptom.harm)),
        period_(sim::longest_period(symptom.plan)),
        runs_left_(static_cast<std::size_t>(kTrialEvents / sim::cost_of(symptom.plan, symptom.outcome))),
        unchanged_{{}, symptom.plan, {observed_in(symptom.plan, symptom.outcome)}} {}

  Advice run() {
    std::vector<Trial> singles;
    Trial together{"these timeouts together", "", Effect::on_timing, {}};
    std::set<std::string> timeouts;
    for (const Change& change : changes()) {
      const Options options = change.propose(change, symptom_);
      if (options.empty()) continue;
      singles.push_back({std::string(change.name), std::string(change.price), change.effect, options});
      if (change.least_ms > 0) timeouts.emplace(change.name);
    }
    try_once(singles);
    std::size_t useless = 0;
    bool has_timeout = false;
    for (const Candidate& one : candidates_) {
      if (!timeouts.contains(one.trial.name)) continue;
      has_timeout = has_timeout || one.trial.result == Result::unconfirmed;
      if (one.trial.result != Result::no_help) continue;
      ++useless;
      together.options.insert(together.options.end(), one.trial.options.begin(), one.trial.options.end());
      if (together.price.find(one.trial.price) == std::string::npos)
        together.price += (together.price.empty() ? "" : "; ") + one.trial.price;
    }
    if (useless > 1 && !has_timeout) try_once({together});
    confirm_best();
    Advice advice{harm_, harms_of(unchanged_), {}};
    for (Candidate& one : candidates_) {
      one.trial.harms = harms_of(one);
      advice.trials.push_back(std::move(one.trial));
    }
    return advice;
  }

 private:
  static std::vector<sim::Harms> harms_of(const Candidate& candidate) {
    std::vector<sim::Harms> harms;
    harms.reserve(candidate.runs.size());
    for (const Observed& run : candidate.runs) harms.push_back(run.harms);
    return harms;
  }

  void run_moments(const std::vector<Candidate*>& candidates, std::size_t first, std::size_t end) {
    const std::size_t each = end - first;
    for (Candidate* one : candidates) one->runs.resize(end);
    runs_left_ -= candidates.size() * each;
    sim::for_each_on_threads(candidates.size() * each, jobs_, [&](std::size_t i) {
      Candidate& one = *candidates[i / each];
      sim::Plan plan = sim::at_moment(one.plan, first + i % each, period_);
      plan.expectations.clear();
      one.runs[first + i % each] = observed_in(plan, sim::run(plan, {.keep_figures = true}));
    });
  }

  // A value that is not exact proves no gain, and neither does a run that one of the faults has missed.
  void judge(Candidate& candidate, Result if_good) const {
    const std::vector<Observed>& after = candidate.runs;
    const std::span<const Observed> before = std::span(unchanged_.runs).first(after.size());
    std::int64_t remaining = 0;
    std::size_t improved = 0;
    for (std::size_t i = 0; i < after.size(); ++i) {
      const sim::Measure was = before[i].harms[harm_], is = after[i].harms[harm_];
      const bool is_proof = is.is_exact() && after[i].felt_faults >= before[i].felt_faults;
      remaining += is_proof ? is.value : std::max(is.value, was.value);
      if (is_proof && removes_quarter(was.value, is.value)) ++improved;
    }
    const bool may_be_luck =
        candidate.trial.effect == Effect::on_timing && improved < std::min(after.size(), kFewestMoments);
    // Any change moves a count a little, so only a change that would otherwise be offered is called harmful.
    candidate.trial.result = Result::no_help;
    if (may_be_luck || !removes_quarter(total_of(before, harm_), remaining)) return;
    candidate.trial.damage = damage_of(before, after);
    candidate.trial.result = candidate.trial.damage.empty() ? if_good : Result::harmful;
  }

  void try_once(const std::vector<Trial>& trials) {
    constexpr std::size_t kToConfirmOne = 2 * (kFewestMoments - 1);
    std::vector<Candidate*> loaded;
    candidates_.reserve(candidates_.size() + trials.size());
    for (const Trial& trial : trials) {
      Candidate& one = candidates_.emplace_back(Candidate{trial, {}});
      if (loaded.size() + kToConfirmOne >= runs_left_) continue;
      std::optional<sim::Plan> plan = load_(one.trial.options);
      one.trial.result = Result::not_applicable;
      if (!plan) continue;
      one.plan = *std::move(plan);
      loaded.push_back(&one);
    }
    run_moments(loaded, 0, 1);
    for (Candidate* one : loaded) judge(*one, Result::unconfirmed);
  }

  void sort_candidates() {
    std::ranges::stable_sort(candidates_, {}, [&](const Candidate& one) {
      const bool has_gain = one.trial.result == Result::helps || one.trial.result == Result::unconfirmed;
      return std::tuple(one.trial.result, one.trial.effect == Effect::weakens_durability,
                        has_gain ? total_of(one.runs, harm_) : 0);
    });
  }

  void confirm_best() {
    sort_candidates();
    std::vector<Candidate*> best{&unchanged_};
    for (Candidate& one : candidates_) {
      if (one.trial.result == Result::unconfirmed && best.size() <= kConfirmed &&
          (best.size() + 1) * (kFewestMoments - 1) <= runs_left_)
        best.push_back(&one);
    }
    if (best.size() == 1) return;
    run_moments(best, 1, std::min(kMoments, 1 + runs_left_ / best.size()));
    for (Candidate* one : std::span(best).subspan(1)) judge(*one, Result::helps);
    sort_candidates();
  }

  const Symptom& symptom_;
  const Loader& load_;
  int jobs_;
  std::size_t harm_;
  model::Duration period_;
  std::size_t runs_left_;
  Candidate unchanged_;
  std::vector<Candidate> candidates_;
};

}  // namespace

std::optional<sim::EpisodeKind> harm_to_cure(const sim::Impact& impact) {
  using enum sim::EpisodeKind;
  // A long slow episode may contain short stalls, which count as stopped time but are not the harm.
  const auto value_of = [&](sim::EpisodeKind kind) {
    const bool has_episode = std::ranges::count(impact.episodes, kind, &sim::Episode::kind) > 0;
    return has_episode ? impact.harms.at(static_cast<std::size_t>(kind)).value : 0;
  };
  if (value_of(records_lost) > 0) return records_lost;
  if (value_of(records_skipped) > 0) return records_skipped;
  // Reads follow the writes a little later.
  if (value_of(reads_stopped) * 10 > value_of(writes_stopped) * 11) return reads_stopped;
  if (value_of(writes_stopped) > 0) return writes_stopped;
  if (impact.episodes.empty()) return std::nullopt;
  return std::ranges::min_element(impact.episodes,
                                  [](const sim::Episode& a, const sim::Episode& b) { return is_worse(a, b); })
      ->kind;
}

Advice find_remedies(const Symptom& symptom, const Loader& load, int jobs) {
  return RemedySearch(symptom, load, jobs).run();
}

}  // namespace remedies
