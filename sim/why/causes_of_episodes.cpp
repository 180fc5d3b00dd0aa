#include "sim/why/causes_of_episodes.h"

#include <algorithm>
#include <map>
#include <set>

#include "model/base/stable_sort.h"
#include "sim/run/budget.h"
#include "sim/run/experiment/paired.h"
#include "sim/run/impact/episodes.h"
#include "sim/search/futures.h"
#include "sim/why/needs.h"
#include "sim/why/tested_waits.h"

namespace sim {
namespace {

using Rows = std::vector<std::size_t>;  // of Plan::faults

// A few reruns gain too little to be worth much memory.
constexpr std::uint64_t kBytesOfSnapshots = 32'000'000;

// In another run, the same harm may come this much earlier or later.
model::Duration slack_of(const Episode& episode) { return std::max(kLate, episode.length() / 5); }

bool keeps_size(const Episode& episode, const std::vector<Episode>& others) {
  const auto is_most = [](std::int64_t part, std::int64_t whole) { return 5 * part >= 4 * whole; };
  const std::vector<model::PartitionId>& wanted = episode.worst_hit.empty() ? episode.partitions : episode.worst_hit;
  std::set<model::PartitionId> hit;
  std::int64_t records = 0;
  model::Duration length, longest_wait;
  Time covered = episode.from - slack_of(episode);
  for (const Episode& other : others) {
    const bool shares_client =
        episode.clients.empty() || std::ranges::find_first_of(other.clients, episode.clients) != other.clients.end();
    if (family_of(other.kind) != family_of(episode.kind) || !shares_client || other.from > episode.until + kLate ||
        other.until < episode.from - kLate)
      continue;
    if (episode.kind == EpisodeKind::metadata_lost) return true;
    std::vector<model::PartitionId> shared;
    std::ranges::set_intersection(wanted, other.partitions, std::back_inserter(shared));
    if (shared.empty() && !wanted.empty() && !counts_records(episode.kind)) continue;
    hit.insert(shared.begin(), shared.end());
    records += other.records;
    longest_wait = std::max(longest_wait, other.longest_wait);
    const Time from = std::max(other.from, covered);
    covered = std::max(from, std::min(other.until, episode.until + slack_of(episode)));
    length = length + (covered - from);
  }
  if (counts_records(episode.kind)) return is_most(records, episode.records);
  // A long period of slightly late records is not the same harm as one long wait.
  return is_most(length.us, episode.length().us) && longest_wait * 2 >= episode.longest_wait &&
         is_most(std::ssize(hit), std::ssize(wanted));
}

std::string halved_setting(const Phase& phase) {
  return phase.setting.ends_with(".ms") && !phase.is_guess
             ? std::string(phase.setting) + "=" + std::to_string(phase.value / 2)
             : "";
}

// Any change shifts the later events a little, so a gain must be large enough to come from the timeout.
void mark_decisive(const std::string& halved, const std::vector<Episode>& rerun, Episode& episode) {
  const auto is_tried = [&](const Phase& phase) { return halved_setting(phase) == halved; };
  if (std::ranges::none_of(episode.phases, is_tried)) return;
  const model::Duration gain = episode.length() - time_in_harm(episode, rerun);
  for (Phase& phase : episode.phases) {
    if (!is_tried(phase)) continue;
    const std::int64_t at_stake = std::min(model::milliseconds(phase.value), episode.length()).us;
    phase.is_decisive = gain >= kNoticed && is_better(true, exactly(at_stake - gain.us), exactly(at_stake));
  }
}

// The reruns share this plan's faults, and then as many others as they can.
Plan boot_of(Plan plan) {
  plan.faults.erase(std::ranges::find(plan.faults, false, &Fault::is_old_topic), plan.faults.end());
  return plan;
}

class CauseProver {
 public:
  CauseProver(const Plan& plan, const Outcome& outcome)
      : plan_(plan),
        outcome_(outcome),
        boot_(boot_of(plan)),
        futures_(boot_, {.keep_figures = true}, kBytesOfSnapshots),
        budget_(Work::proof, plan, cost_of(plan, outcome)) {
    for (const Episode& episode : outcome.impact.episodes) {
      // A loss may be found at any later time.
      if (!episode.is_proven)
        until_ = std::max(until_, counts_records(episode.kind) ? plan.until : episode.until + slack_of(episode));
    }
    until_ = std::min(until_, plan.until);
  }

  bool has_skipped() const { return has_skipped_; }

  void prove(Episode& episode) {
    is_spent_ = false;
    Rows candidates;
    for (const std::int32_t fault : episode.faults) add_row(static_cast<std::size_t>(fault), candidates);
    Rows suspects = candidates;
    add_earlier(episode, true, suspects);
    Rows all = suspects;
    add_earlier(episode, false, all);
    // The named faults must be enough without any other. The last set has every earlier fault, and needs no rerun.
    for (const Rows* tried : {&candidates, &suspects, &all}) {
      if (tried->size() < all.size() && !happens_without(other_rows(*tried), episode)) {
        if (is_spent_) return;
        continue;
      }
      Rows needed = needed_of(*tried, candidates, episode);
      if (is_spent_) return;
      // Beside a real cause, a fault without a measurable effect has only tipped a race, so nothing is proven.
      const auto is_faint = [&](std::size_t row) { return std::ranges::count(suspects, row) == 0; };
      const bool is_race = std::ranges::any_of(needed, is_faint) && !std::ranges::all_of(needed, is_faint);
      if (is_race) std::erase_if(needed, is_faint);
      keep_only(needed, episode);
      episode.is_proven = !is_race;
      return;
    }
  }

 private:
  std::size_t row_of(std::int32_t fault) const { return outcome_.faults[static_cast<std::size_t>(fault)].applied.row; }

  // Faults of one kind and instant may be one fault that the scenario spells as several entries.
  Rows rows_beside(std::size_t row) const {
    const auto first =
        std::ranges::find(outcome_.faults, row, [](const RecordedFault& one) { return one.applied.row; });
    Rows rows;
    for (const RecordedFault& other : outcome_.faults) {
      const AppliedFault& applied = other.applied;
      if (applied.at == first->applied.at && !applied.undo && plan_.faults[applied.row].kind == plan_.faults[row].kind)
        rows.push_back(applied.row);
    }
    return rows;
  }

  void add_row(std::size_t fault, Rows& rows) const {
    for (const std::size_t row : rows_beside(outcome_.faults[fault].applied.row)) {
      if (std::ranges::count(rows, row) == 0) rows.push_back(row);
    }
  }

  // Without a repair or a topic, the rerun would answer another question.
  bool is_removable(const AppliedFault& applied) const {
    return !applied.undo && Time{0} <= applied.at && is_disturbance(plan_.faults[applied.row].kind);
  }

  bool precedes(std::size_t fault, const Episode& episode) const {
    const AppliedFault& applied = outcome_.faults[fault].applied;
    return is_removable(applied) && applied.at <= episode.until;
  }

  void add_earlier(const Episode& episode, bool measurable, Rows& rows) const {
    for (std::size_t i = 0; i < outcome_.faults.size(); ++i) {
      if (precedes(i, episode) && is_measurable(plan_, outcome_.faults[i]) == measurable) add_row(i, rows);
    }
  }

  std::set<std::size_t> other_rows(const Rows& kept) const {
    std::set<std::size_t> rows;
    for (const RecordedFault& fault : outcome_.faults) {
      if (is_removable(fault.applied)) rows.insert(fault.applied.row);
    }
    for (const std::size_t row : kept) rows.erase(row);
    return rows;
  }

  bool happens_without(const std::set<std::size_t>& rows, const Episode& episode) {
    if (rows.empty()) return true;
    auto known = reruns_.find(rows);
    if (known == reruns_.end()) {
      is_spent_ = is_spent_ || !budget_.allows(cost_until(until_, plan_, outcome_));
      has_skipped_ |= is_spent_;
      if (is_spent_) return false;
      Plan plan = without_faults(plan_, rows);
      plan.until = until_;
      plan.expectations.clear();
      Future rerun = futures_.run(plan);
      budget_.charge(cost_of(plan, rerun.outcome) - rerun.events_shared);
      known = reruns_.emplace(rows, std::move(rerun.outcome.impact.episodes)).first;
    }
    return keeps_size(episode, known->second);
  }

  bool hits_awaited_node(std::size_t row, const Episode& episode) const {
    const auto longest =
        std::ranges::max_element(episode.phases, {}, [](const Phase& one) { return one.until - one.from; });
    return longest != episode.phases.end() && model::has_any(outcome_.faults, [&](const RecordedFault& one) {
             return one.applied.row == row && std::ranges::contains(one.applied.who, longest->node);
           });
  }

  // If two faults can replace each other, the one that comes first in `rows` stays. Of two entries of one fault, the
  // entry stays that hits the node of the longest wait.
  Rows needed_of(const Rows& rows, const Rows& candidates, const Episode& episode) {
    std::set<std::size_t> removed = other_rows(rows);
    const auto try_without = [&](const Rows& more) {
      std::set<std::size_t> trial = removed;
      trial.insert(more.begin(), more.end());
      if (is_spent_ || trial == removed || !happens_without(trial, episode)) return;
      // Removing other faults can uncover a similar outage. A fault that stood in the way stays if the whole run needs
      // it.
      const bool stood_in_way = std::ranges::count(candidates, more.front()) > 0;
      if (!stood_in_way || happens_without({more.begin(), more.end()}, episode)) removed = std::move(trial);
    };
    // Whole faults go before their entries, so that the spelling does not decide between faults.
    for (auto row = rows.rbegin(); row != rows.rend(); ++row) try_without(rows_beside(*row));
    const auto is_kept = [&](std::size_t row) { return !removed.contains(row); };
    Rows entries(rows.rbegin(), rows.rend());
    std::stable_partition(entries.begin(), entries.end(),
                          [&](std::size_t row) { return !hits_awaited_node(row, episode); });
    for (const std::size_t row : entries) {
      if (std::ranges::count_if(rows_beside(row), is_kept) > 1) try_without({row});
    }
    Rows needed;
    std::ranges::copy_if(rows, std::back_inserter(needed), is_kept);
    return needed;
  }

  void keep_only(const Rows& needed, Episode& episode) const {
    const auto is_dropped = [&](std::int32_t fault) { return std::ranges::count(needed, row_of(fault)) == 0; };
    std::erase_if(episode.faults, is_dropped);
    std::erase_if(episode.impairments, [&](const Impairment& one) {
      return one.fault != 0 && is_dropped(static_cast<std::int32_t>(one.fault) - 1);
    });
    for (auto fault = static_cast<std::int32_t>(outcome_.faults.size()); fault-- > 0;) {
      const auto has_same_row = [&](std::int32_t other) { return row_of(other) == row_of(fault); };
      if (!is_dropped(fault) && precedes(static_cast<std::size_t>(fault), episode) &&
          std::ranges::none_of(episode.faults, has_same_row))
        episode.faults.push_back(fault);
    }
    std::ranges::sort(episode.faults);
  }

  const Plan& plan_;
  const Outcome& outcome_;
  Plan boot_;
  Futures futures_;
  Budget budget_;
  Time until_;
  std::map<std::set<std::size_t>, std::vector<Episode>> reruns_;  // by the rows that are removed
  bool is_spent_ = false;     // the present episode has needed a rerun beyond the budget
  bool has_skipped_ = false;  // some episode has
};

}  // namespace

void prove_causes(const Plan& plan, Outcome& outcome) {
  test_waits(plan, outcome);
  std::vector<Episode*> unproven;
  std::set<EpisodeKind> without_fault;
  for (const Episode& episode : outcome.impact.episodes) {
    if (episode.faults.empty()) without_fault.insert(episode.kind);
  }
  for (Episode& episode : outcome.impact.episodes) {
    // Where the same harm also comes without a fault, even the only fault needs a rerun.
    if (!episode.faults.empty() && without_fault.contains(episode.kind)) episode.is_proven = false;
    if (!episode.is_proven) unproven.push_back(&episode);
  }
  // Without a fault, a real application would have sent other requests.
  if (unproven.empty() || plan.config.has_application()) return;
  model::stable_sort(unproven, [](const Episode* a, const Episode* b) { return is_worse(*a, *b); });
  CauseProver prover(plan, outcome);
  for (Episode* episode : unproven) prover.prove(*episode);
  outcome.has_skipped_proofs |= prover.has_skipped();
  name_triggers(plan, outcome);
}

void prove_timeouts(const Plan& plan, ApplySetting apply, std::span<Episode> episodes, Outcome& outcome) {
  if (plan.config.has_application()) return;
  struct Trial {
    std::string setting;
    model::Duration longest{};
    Time until{};
  };
  std::vector<Trial> trials;
  for (const Episode& episode : episodes) {
    for (const Phase& phase : episode.phases) {
      const std::string setting = halved_setting(phase);
      if (setting.empty()) continue;
      auto trial = std::ranges::find(trials, setting, &Trial::setting);
      if (trial == trials.end()) trial = trials.insert(trial, {setting});
      trial->longest = std::max(trial->longest, phase.until - phase.from);
      trial->until = std::max(trial->until, episode.until + kLate);
    }
  }
  model::stable_sort(trials, std::greater(), &Trial::longest);
  Budget budget(Work::proof, plan, cost_of(plan, outcome));
  for (const Trial& trial : trials) {
    if (!budget.allows(cost_until(std::min(trial.until, plan.until), plan, outcome))) {
      outcome.has_skipped_proofs = true;
      break;
    }
    Plan changed = plan;
    changed.until = std::min(trial.until, plan.until);
    changed.expectations.clear();
    const bool is_accepted = apply(changed, trial.setting);
    if (!is_accepted) continue;
    const Outcome rerun = run(changed, {.keep_figures = true});
    budget.charge(cost_of(changed, rerun));
    for (Episode& episode : episodes) mark_decisive(trial.setting, rerun.impact.episodes, episode);
  }
}

}  // namespace sim
