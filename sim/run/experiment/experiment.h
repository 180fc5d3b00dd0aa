// Runs variants of a scenario at the same moments. `run`, `test`, `compare` and `why` have no other loop over seeds or
// moments. No result depends on the number of threads.
#pragma once

#include <functional>
#include <optional>
#include <span>

#include "sim/run/experiment/summary.h"

namespace sim {

inline constexpr std::uint64_t kFewestMoments = 3, kFewMoments = 8, kManyMoments = 20;

// The plan has the first seed. Variants that are compared must have been loaded with one window and one end.
struct Variant {
  const Plan* plan = nullptr;
  Summary* summary = nullptr;
};

// What a range may do to cost less. Each includes those before it.
enum class Shortcuts : std::uint8_t {
  none,
  sample,  // it ranks the moments of a large cluster on a sample (screening.h)
  trials,  // its runs end early (trial_end.h), so that some latencies stay unmeasured
};

struct Experiment {
  int jobs = 1;
  model::Duration period{};              // over which exact times move after the first moment (at_moment)
  std::vector<Moment> chosen_moments{};  // if there are any, they replace the consecutive seeds
  bool keeps_tallies = false;
  bool decides_verdict = true;  // false: the budget (sim/run/budget.h) limits the moments and the search for races
  Shortcuts shortcuts = Shortcuts::none;
  std::optional<model::Duration> aftermath{};  // with which each run is a trial first
  // These three are called on any thread. Without `run`, a run keeps its figures and decides liveness. A plan with an
  // open end may run several times (story_end.h), and the other two see only the run that counts.
  std::function<Outcome(const Plan&)> run{};
  std::function<void(const Plan&, Outcome&)> explain{};
  std::function<std::vector<std::string>(const Plan&, const Outcome&)> caveats_of{};
  // This is called on the caller's thread, in the order of the runs. The summary does not have the run yet.
  // It gets the plan of the run too, and returns whether the experiment goes on.
  std::function<bool(const Variant&, const Plan&, const RunResult&, const Outcome&)> on_run{};
};

// Returns how many moments fit the budget of each variant, from kFewestMoments to kManyMoments. All have run once.
std::uint64_t affordable_moments(std::span<const Variant> variants);

// Brings each variant to this many moments.
void run_moments(const Experiment& experiment, std::span<const Variant> variants, std::uint64_t moments);

// Runs each variant with this many seeds. Without a number, variants with windows get kManyMoments, and others one.
// The aimed moments and the races follow if there are several moments. A given number of seeds allows no shortcut.
void run_range(Experiment experiment, std::span<const Variant> variants, std::optional<std::uint64_t> seeds);

}  // namespace sim
