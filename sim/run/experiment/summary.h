// What an experiment has found about one variant. Every command and format reads this type.
#pragma once

#include <bitset>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/kernel/loss_cause.h"
#include "sim/run/experiment/races.h"
#include "sim/run/run.h"
#include "sim/run/tally.h"

namespace sim {

// The part of an outcome that is kept for every run.
struct RunResult {
  Moment moment{};
  Verdict verdict = Verdict::undecided;
  Harms harms{};
  std::bitset<kEpisodeKinds> unended{};  // an episode of this kind lasted until the end
  std::set<std::string> broken{};        // invariants, including the user's
  std::set<std::string> excused{};       // broken invariants that the release does not guarantee
  std::set<std::string> idle_clients{};  // they are dead or stuck at the end, or have never worked
  std::int64_t felt_faults = 0;
  std::int64_t lost_to_bugs = 0, lost_by_design = 0;  // records (sim/run/losses.h)
  std::int64_t lost_silently = 0;                     // as in Outcome
  bool losses_are_expected = false, settings_allow_losses = false;
  std::set<LossCause> loss_causes{};
  std::optional<Tally> tally{};  // if Experiment::keeps_tallies

  std::int64_t lost() const { return lost_to_bugs + lost_by_design; }  // acknowledged records
  bool has_loss() const { return lost() + lost_silently > 0; }
};
RunResult result_of(const Plan& plan, const Outcome& outcome, Race race = Race::none);

// A check as it came out in its own worst run.
struct WorstCheck : Check {
  Moment moment{};
};

// Ranks two runs of one plan. The verdict decides, then the first failing limit, then lost and skipped records, then
// the longest stop, and then the other harms.
bool is_worse_run(const Outcome& a, const Outcome& b);

struct Summary {
  std::vector<RunResult> runs;  // the moments in the order of their seeds, and then the races
  std::size_t moments = 0;
  std::vector<WorstCheck> checks;  // ascending by subject and row
  Outcome worst;
  Moment worst_moment;
  std::set<std::string> caveats;  // of all runs
  std::set<PhaseKind> waits;      // likewise
  std::uint64_t events = 0;       // of all runs
  std::uint64_t cost = 0;         // of the first run
  std::uint64_t spent = 0;        // the cost of all runs, including those that were repeated with a later end
  bool has_met_budget = false;    // which has left out moments or races
  // Empty, or every moment of a screened range (screening.h). Those that `runs` lacks have come from a sample.
  std::vector<RunResult> estimates{};

  bool has_one_run() const { return runs.size() == 1 && estimates.empty(); }
  // Races are aimed, so they count only for the worst case.
  std::span<const RunResult> typical() const { return estimates.empty() ? std::span(runs).first(moments) : estimates; }
  std::span<const RunResult> races() const { return std::span(runs).subspan(moments); }
};
void add_run(Summary& summary, RunResult result, Outcome outcome);
std::int64_t count_passed(const Summary& summary);
// Returns the summary of a single run.
Summary summary_of(const Plan& plan, Outcome outcome);

// In these functions `harm` is an index into kHarmMeasures, and there is at least one run.
std::vector<Measure> measures_of(std::span<const RunResult> runs, std::size_t harm);
// These skip the moments that have left the harm to others (Doubt::not_tried).
std::vector<Measure> tried_measures_of(std::span<const RunResult> runs, std::size_t harm);
Harms medians_of(const Summary& summary);
Harms worst_harms_of(const Summary& summary);
const RunResult& worst_run_for(const Summary& summary, std::size_t harm);  // the first with the largest value

}  // namespace sim
