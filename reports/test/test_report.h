// What `test` found out, in the formats that people and CI read. No format depends on a clock or on the number of
// threads.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "reports/run/verdict.h"
#include "reports/test/limit_table.h"
#include "reports/text/file_problem.h"
#include "sim/kernel/plan.h"
#include "sim/run/experiment/summary.h"

namespace reports {

// A hit of a search of `test --protocol` that does not fail the gate.
struct GateFinding {
  std::string file;       // of the saved scenario
  std::string invariant;  // that broke first
  std::string sentence;   // what happened
  std::int64_t runs = 1;  // of its cluster that broke this invariant first
};

// Where the entries of the lists "expect", "faults" and "exposes" stand, in the order of the file.
struct EntryPlaces {
  std::vector<std::pair<std::int32_t, std::int32_t>> expectations, faults, exposes;  // line, column
};

// The runs were plays of Kafka's own code.
struct KafkaTest {
  std::string version{};
  std::vector<std::string> folders{};  // of the plays that did not pass
  bool is_in_suite = false;
  std::string bug{};                            // "known" or "not seen" for the suite's test of a known bug
  std::vector<std::string> requested_faults{};  // that the user's program has asked for in the worst play
};

// A file, and the summary of its runs.
struct TestedScenario {
  std::string file{};  // as given or found
  std::string name{};  // the file without folders and extension; without a file, the faults
  std::vector<FileProblem> problems{};
  sim::Summary summary{};
  std::vector<std::int32_t> columns{};  // by Summary::checks, from 1; 0 or missing: unknown
  std::string title{}, assumptions{};
  std::string scope{};                              // as scope_text() gives it
  std::vector<std::string> notes{};                 // those caveats of the summary that follow from the settings alone
  std::vector<std::string> dropped_expectations{};  // by --mode
  std::string harm_text{};                          // of the worst run
  std::vector<TextRow> rows{};                      // empty if the verdict's line says enough
  std::vector<bool> is_in_rows{};                   // by Summary::checks
  std::vector<std::string> cause{};                 // of the worst row
  std::vector<std::string> hints{};                 // those notes that cannot change the verdict
  std::string answer{};                             // for -v: whole lines about all runs (reports/run/answer.h)
  bool is_verbose = false, has_file = true;
  std::string repeat{}, why_lost{};  // commands for the worst run and for the worst loss
  std::string race_command{};        // a whole line, if the worst run is a race
  std::vector<GateFinding> findings{};
  std::optional<KafkaTest> kafka{};
  sim::Check decided_by = sim::broken_load_check();  // of the worst run, unless that shows only a known bug

  const std::string& label() const { return has_file ? file : name; }
  bool is_known_bug() const { return kafka && kafka->bug == "known"; }
  bool is_bad() const { return summary.runs.empty(); }  // there are errors among the problems
};
// Adds the summary, and what the reports need of its plan.
void add_summary(TestedScenario& scenario, const sim::Plan& plan, sim::Summary summary, const EntryPlaces& places);
// Returns the column of one of the scenario's checks.
std::int32_t column_of(const TestedScenario& scenario, const sim::WorstCheck& check);
// Returns the first run that lost the most records. The scenario must not be bad.
const sim::RunResult& largest_loss(const TestedScenario& scenario);

bool is_good(const TestedScenario& scenario);
int exit_of(const TestedScenario& scenario);
// "PASS", "PASS WITH LOSS", "LOST", "FAIL", "UNDECIDED", "BAD", or KafkaTest::bug
std::string_view word_of(const TestedScenario& scenario);
// "passed", "safety violated", "not met", "vacuous", "bad"
std::string_view verdict_of(const TestedScenario& scenario);
// "11 of 11 expectations · 20 of 20 seeds passed · writes stopped for 9.5 s"
VerdictLine verdict_line_of(const TestedScenario& scenario);
// The same line with its remarks in parentheses, for a format that has no other place for them.
std::string figures_of(const TestedScenario& scenario);
// A check that did not hold, as one sentence without a place: "expected controller_elected ...; found: ...".
std::string sentence_of(const TestedScenario& scenario, const sim::WorstCheck& check);
// "8 passed, 0 failed", and ", 2 findings" if there are any; what is vacuous or bad has failed.
std::string text_of_totals(const std::vector<TestedScenario>& scenarios);

// One line, whose first word is padded to `width`. Below it comes what failed, with its place and how to repeat it.
std::string text_of_scenario(const TestedScenario& scenario, bool colour, std::size_t columns, std::size_t width = 0);
// The same for -q. A pass takes one line, and one more for its first note. Among other scenarios, a pass with neither a
// note nor a loss takes none.
std::string quiet_text_of_scenario(const TestedScenario& scenario, bool colour, std::size_t columns, bool is_alone,
                                   std::size_t width = 0);
// The text of each scenario, and then the totals.
std::string text_of_test(const std::vector<TestedScenario>& scenarios, bool colour, std::size_t columns = 100,
                         bool is_quiet = false);
// {"version": 1, "scenarios": [{"name", "file", "title", "assumptions", "notes", "verdict", "exit",
//  "seeds": [first, last], "seed", "events",
//  "expectations": [{"text", "line", "column", "met", "decided", "found", "seed"}],
//  "faults": [{"text", "line", "column", "effect", "found", "seed"}],
//  "invariants": [{"name", "kind", "held", "exposed", "suspended", "found", "seed"}],
//  "lost": {"records", "seed", "kind", "causes"}, "losses_are_expected", "problems": [{"severity", "line", "column",
//  "code", "message", "hint"}], "repeat"}], "passed", "failed"}; "lost" are acknowledged records that no invariant
//  covers, of the seed that lost most.
std::string json_of_test(const std::vector<TestedScenario>& scenarios);
// Adds the members of one of those "scenarios" to the open object.
void write_scenario_members(JsonWriter& json, const TestedScenario& scenario);

}  // namespace reports
