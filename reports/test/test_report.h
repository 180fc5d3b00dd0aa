// What `test` found out: for each scenario the results of its runs folded into one list of checks, and that list in
// the formats that people and CI read. No format depends on a clock or on the order in which runs ended.
#pragma once

#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "reports/text/file_problem.h"
#include "sim/kernel/plan.h"
#include "sim/run/impact/harm_spread.h"
#include "sim/run/run.h"

namespace reports {

// In the order of severity.
enum class Standing : std::uint8_t {
  skipped,  // an invariant that no run put to the test, and that none had to
  held,     // an expectation was met, a fault had an effect, an invariant held or may break
  idle,     // it had to be put to the test and was not: vacuous
  failed,
};

// One thing that a scenario is tested for.
struct Check {
  enum class Kind : std::uint8_t { expectation, fault, invariant };
  Kind kind{};
  std::string text;                       // as in the scenario, one line; the name of an invariant
  std::int32_t line = 0, column = 0;      // in the scenario's file, from 1; 0 unknown
  Standing standing = Standing::skipped;  // the worst of all seeds...
  std::uint64_t seed = 0;                 // ...the first seed that came to it...
  std::string found;                      // ...and what was there: a sentence without its first capital; may be empty.
                                          // Of an invariant that was not put to the test: what is needed for that
  bool is_suspended = false;              // a gap has suspended the invariant with some seed
};

// A hit of a search of `test --protocol` that does not fail the gate.
struct GateFinding {
  std::string file;       // of the saved scenario
  std::string invariant;  // that broke first
  std::string sentence;   // what happened
  std::int64_t runs = 1;  // of its cluster that broke this invariant first
};

struct TestedScenario {
  std::string file;  // as given or found
  std::string name;  // the file without folders and extension
  std::string title;
  std::vector<FileProblem> problems;
  bool is_bad = false;  // no run was possible: there are errors among the problems
  std::uint64_t first_seed = 0, last_seed = 0;
  std::vector<Check> checks;  // expectations and faults in the order of the file, then all invariants
  std::array<std::int64_t, sim::kVerdicts> by_verdict{};  // runs, by sim::Verdict
  std::uint64_t events = 0;                               // of all runs
  sim::Verdict verdict = sim::Verdict::vacuous;           // the worst of all runs...
  std::uint64_t verdict_seed = 0;                         // ...and the first seed that came to it
  std::string repeat;                                     // a command that repeats the run of that seed
  // Acknowledged records that were lost although no invariant was broken.
  std::int64_t most_lost = 0;   // in one run...
  std::uint64_t lost_seed = 0;  // ...the first seed that lost that many...
  bool settings_allow_it = true;
  bool losses_are_expected = true;  // by the scenario, in each run that lost any
  std::string why_lost;             // ...and a command that tells why
  std::int64_t lost_to_bugs = 0;    // the part of most_lost that was lost to a Kafka bug
  // The largest loss of each kind in one run. The two may come from different seeds.
  std::int64_t most_to_bugs = 0, most_by_design = 0;
  // These describe the first seed that harmed users most.
  std::vector<sim::Episode> harms;
  std::uint64_t harm_seed = UINT64_MAX;
  std::string harm_text;
  std::set<std::string> caveats;                  // of all seeds
  std::vector<std::string> dropped_expectations;  // by --mode
  sim::HarmSpread spread;
  bool expects_harms = false;  // only then does the text show the spread
  std::vector<GateFinding> findings;
  bool has_windows = false;
  std::vector<sim::Harms> moments;  // of all runs, if the scenario has windows
};

// Where the entries of the lists "expect", "faults" and "exposes" stand, in the order of the file.
struct EntryPlaces {
  std::vector<std::pair<std::int32_t, std::int32_t>> expectations, faults, exposes;  // line, column
};

// The checks of a plan, before anything was run. Faults of the boot are none.
TestedScenario scenario_of(const sim::Plan& plan, std::string file, const EntryPlaces& places);
// Folds one run in. The order of the calls does not matter.
void add_outcome(TestedScenario& scenario, const sim::Plan& plan, const sim::Outcome& outcome);

bool is_good(const Check& check);
bool is_good(const TestedScenario& scenario);
int exit_of(const TestedScenario& scenario);  // 0, 10, 11, 12; 65 if it is bad
// "PASS", "PASS WITH LOSS", "LOST", "FAIL", "VACUOUS", "BAD"
std::string_view word_of(const TestedScenario& scenario);
// "passed", "safety violated", "not met", "vacuous", "bad"
std::string_view verdict_of(const TestedScenario& scenario);
// "11 of 11 expectations · 5,123 events": what happened, for one line.
std::string figures_of(const TestedScenario& scenario);
// "6,000 acknowledged records lost, as these settings allow, and no expectation names them"; empty if the scenario
// expects them, or none were lost.
std::string loss_text(const TestedScenario& scenario);
// A check that did not hold, as one sentence without a place: "expected controller_elected ...; found: ...".
std::string sentence_of(const TestedScenario& scenario, const Check& check);
// "8 passed, 0 failed", and ", 2 findings" if there are any; what is vacuous or bad has failed.
std::string text_of_totals(const std::vector<TestedScenario>& scenarios);

// One line for each scenario, below it what failed with its place and how to repeat it, then the totals.
std::string text_of_test(const std::vector<TestedScenario>& scenarios, bool colour, bool omits_passes = false);
// {"version": 1, "scenarios": [{"name", "file", "title", "verdict", "exit", "seeds": [first, last], "seed", "events",
//  "expectations": [{"text", "line", "column", "met", "decided", "found", "seed"}],
//  "faults": [{"text", "line", "column", "effect", "found", "seed"}],
//  "invariants": [{"name", "kind", "held", "exposed", "suspended", "found", "seed"}],
//  "lost": {"records", "seed"}, "losses_are_expected", "problems": [{"severity", "line", "column", "code", "message",
//  "hint"}], "repeat"}], "passed", "failed"}; "lost" are acknowledged records that no invariant covers, of the seed
//  that lost most.
std::string json_of_test(const std::vector<TestedScenario>& scenarios);

}  // namespace reports
