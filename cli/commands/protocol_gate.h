// `test --protocol`: the library, the saved findings, the exhaustive elections, a fixed random search and the
// recordings, up to the first failure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cli/arguments.h"
#include "reports/test/test_report.h"

namespace cli {

// Runs scenario files as `test` does. A run fails when it exceeds `events_most` events; 0 is no limit. nullopt: an
// option is wrong, which has been printed.
using TestFiles = std::function<std::optional<std::vector<reports::TestedScenario>>(
    const RunArguments&, const std::vector<std::string>&, std::uint64_t events_most)>;

struct GateOptions {
  std::string baseline;          // the path of an earlier build; may be empty
  bool has_no_baseline = false;  // --defect does not make this build its own baseline
  bool shows_stages = false;     // the text of each stage is printed when the stage ends
};

struct GateResult {
  std::vector<reports::TestedScenario> scenarios;  // a search counts as one; only the last ones can have failed
  std::string text;                                // what is left to print
  std::vector<std::string> stale_findings{};       // that no seed has exercised
};

// `own_files` are tested after the saved findings. Findings and a shrunk failure are written to protocol-found/.
// nullopt: the gate could not run, and the reason has been printed.
std::optional<GateResult> run_gate(RunArguments run, const GateOptions& options,
                                   const std::vector<std::string>& own_files, const TestFiles& test);

}  // namespace cli
