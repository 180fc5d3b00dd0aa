// A run as text for people: the cluster, what happened, the result, and how to repeat it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/run/experiment/summary.h"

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
  bool is_quiet = false;                // -q: only the harms, the verdict, and what qualifies them
  const sim::Summary* range = nullptr;  // the run is the worst of these
  std::string race_command{};           // a whole line, if the worst run of the range is a race
};

// The lines of the timeline after TextOptions::shown_until and up to `until`. The run may still be under way.
std::string text_of_timeline(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options,
                             sim::Time until = {INT64_MAX});

// A report of one run, or of a range. With --fault, the answer (answer.h) comes first. Only a single run has a
// timeline, which needs Outcome::facts, best with those of each record.
std::string text_of_run(const sim::Plan& plan, const sim::Outcome& outcome, const TextOptions& options);

// "seed 7  PASS  4 of 4 expectations · 6,152 events, fingerprint 53de64a7…": one line for one of many seeds.
std::string text_of_seed(const sim::Outcome& outcome, const TextOptions& options);
// "100 seeds: 97 passed, 2 not met, 1 undecided; 12 lost acknowledged records by design, at most 200 (seed 7)"
std::string text_of_tally(const sim::Summary& summary);

}  // namespace reports
