// A run as text for people: the cluster, what happened, the result, and how to repeat it.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/run/run.h"

namespace reports {

struct TextOptions {
  bool colour = false;
  std::string path;                    // of the scenario, as given
  std::string repeat;                  // a command that repeats this run; empty: no such line
  std::vector<std::string> whys = {};  // by invariant, what led to a broken one; none: it is not said
  std::string why_lost = {};           // a command that tells why records were lost; empty: no such line
  std::vector<std::string> idle = {};  // planted defects that had no effect in this run
  std::size_t columns = 100;
  bool is_verbose = false;  // -v: every episode and violation, the effects of faults, and unexercised invariants
  // A live session has shown the cluster, and its timeline up to this time.
  std::optional<sim::Time> shown_until{};
  bool is_quiet = false;  // -q: only the harms, the verdict, and what qualifies them
};

// The lines of the timeline after TextOptions::shown_until and up to `until`. The run may still be under way.
std::string text_of_timeline(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options,
                             sim::Time until = {INT64_MAX});

// A report of one run. Needs Outcome::facts, best with those of each record.
std::string text_of_run(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options);

// "seed 7  PASS  4 of 4 expectations · fingerprint 53de64a7…": one line for one of many seeds.
std::string text_of_seed(const sim::Outcome& outcome, const TextOptions& options);
// How many seeds came to which verdict.
struct SeedTally {
  std::array<std::int64_t, sim::kVerdicts> by_verdict{};
  struct Losses {
    std::int64_t runs = 0;         // runs that lost acknowledged records
    std::int64_t most = 0;         // records that the worst run lost
    std::uint64_t worst_seed = 0;  // the seed of that run
    void add(std::int64_t lost, std::uint64_t seed);
  };
  Losses to_bugs, by_design;
  std::int64_t losing = 0;       // runs with a loss of either kind
  std::uint64_t worst_seed = 0;  // the seed to explain; a loss to a bug ranks above any loss by design
  void add(const sim::Outcome& outcome);
};
// "100 seeds: 97 passed, 2 not met, 1 vacuous; 12 lost acknowledged records by design, at most 200 (seed 7)"
std::string text_of_tally(const SeedTally& tally);

// Why the verdict is not PASS, a sentence each: expectations that failed or were never decided, and faults
// that had no effect or never came.
std::vector<std::string> complaints_of(const sim::Plan& plan, const sim::Outcome& outcome, const std::string& path);

}  // namespace reports
