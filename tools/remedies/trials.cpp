#include "tools/remedies/trials.h"

#include <algorithm>
#include <array>
#include <set>
#include <tuple>
#include <utility>

#include "sim/kernel/fault_moment.h"
#include "sim/run/experiment/paired.h"

namespace remedies {
namespace {

using Result = Trial::Result;

using sim::kFewestMoments;

constexpr std::size_t kConfirmed = 3;
constexpr std::int64_t kLeastGainPercent = 25;

std::int64_t total_of(std::span<const sim::RunResult> runs, std::size_t harm) {
  std::int64_t total = 0;
  for (const sim::RunResult& run : runs) total += run.harms[harm].value;
  return total;
}

std::string_view damage_of(std::span<const sim::RunResult> before, std::span<const sim::RunResult> after) {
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

struct Candidate {
  Trial trial;
  sim::Plan plan;
};

class RemedySearch {
 public:
  RemedySearch(const Symptom& symptom, const Loader& load, sim::Experiment experiment)
      : symptom_(symptom),
        load_(load),
        experiment_(std::move(experiment)),
        harm_(static_cast<std::size_t>(symptom.harm)),
        runs_left_(kConfirmed * sim::kVariantBudget / sim::cost_of(symptom.plan, symptom.outcome)),
        before_(sim::summary_of(symptom.plan, symptom.outcome)) {
    experiment_.period = sim::longest_period(symptom.plan);
    experiment_.run = [](sim::Plan plan) {
      plan.expectations.clear();
      return sim::run(plan, {.keep_figures = true});
    };
  }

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
    Advice advice{harm_, std::move(before_), {}};
    for (Candidate& one : candidates_) advice.trials.push_back(std::move(one.trial));
    return advice;
  }

 private:
  void try_moments(const std::vector<Candidate*>& candidates, std::uint64_t moments, Result if_good) {
    std::vector<sim::Variant> variants{{&symptom_.plan, &before_}};
    for (Candidate* one : candidates) variants.push_back({&one->plan, &one->trial.summary});
    for (const sim::Variant& variant : variants) runs_left_ -= moments - variant.summary->moments;
    run_moments(experiment_, variants, moments);
    for (Candidate* one : candidates) judge(one->trial, if_good);
  }

  void judge(Trial& trial, Result if_good) const {
    const std::vector<sim::Measure> before = measures_of(before_.runs, harm_);
    std::vector<sim::Measure> after = measures_of(trial.summary.runs, harm_);
    // A value that may still grow proves no gain, and neither does a run that one of the faults has missed.
    for (std::size_t i = 0; i < after.size(); ++i) {
      if (!is_comparable(after[i]) || trial.summary.runs[i].felt_faults < before_.runs[i].felt_faults)
        after[i] = std::max(after[i], before[i]);
    }
    const sim::PairedResult gain =
        compare_paired(sim::kHarmMeasures[harm_].is_time(), before, after, kLeastGainPercent);
    const bool may_be_luck = trial.effect == Effect::on_timing &&
                             std::cmp_less(gain.better, std::min<std::uint64_t>(after.size(), kFewestMoments));
    // Any change moves a count a little, so only a change that would otherwise be offered is called harmful.
    trial.result = Result::no_help;
    if (may_be_luck || gain.ranking != sim::Ranking::better) return;
    trial.damage = damage_of(before_.runs, trial.summary.runs);
    trial.result = trial.damage.empty() ? if_good : Result::harmful;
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
    try_moments(loaded, 1, Result::unconfirmed);
  }

  void sort_candidates() {
    std::ranges::stable_sort(candidates_, {}, [&](const Candidate& one) {
      const bool has_gain = one.trial.result == Result::helps || one.trial.result == Result::unconfirmed;
      return std::tuple(one.trial.result, one.trial.effect == Effect::weakens_durability,
                        has_gain ? total_of(one.trial.summary.runs, harm_) : 0);
    });
  }

  void confirm_best() {
    sort_candidates();
    std::vector<Candidate*> best;
    for (Candidate& one : candidates_) {
      if (one.trial.result == Result::unconfirmed && best.size() < kConfirmed &&
          (best.size() + 2) * (kFewestMoments - 1) <= runs_left_)
        best.push_back(&one);
    }
    if (best.empty()) return;
    try_moments(best, std::min(sim::kFewMoments, 1 + runs_left_ / (best.size() + 1)), Result::helps);
    sort_candidates();
  }

  const Symptom& symptom_;
  const Loader& load_;
  sim::Experiment experiment_;
  std::size_t harm_;
  std::uint64_t runs_left_;
  sim::Summary before_;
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

Advice find_remedies(const Symptom& symptom, const Loader& load, sim::Experiment experiment) {
  return RemedySearch(symptom, load, std::move(experiment)).run();
}

}  // namespace remedies
