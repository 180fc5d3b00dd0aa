// `test --protocol`: the library, the saved findings, the exhaustive elections and a fixed random search, up to the
// first failure.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cli/arguments.h"
#include "reports/test/test_report.h"

namespace cli {

// Runs scenario files as `test` does. nullopt: an option is wrong, which has been printed.
using TestFiles = std::function<std::optional<std::vector<reports::TestedScenario>>(const RunArguments&,
                                                                                    const std::vector<std::string>&)>;

struct GateResult {
  std::vector<reports::TestedScenario> scenarios;  // a search counts as one; only the last ones can have failed
  std::string text;                                // a line for each stage, the failure, and the totals
};

// `own_files` are tested after the saved findings. A shrunk failure is written to protocol-found/. nullopt: the gate
// could not run, and the reason has been printed.
std::optional<GateResult> run_gate(RunArguments run, const std::string& baseline,
                                   const std::vector<std::string>& own_files, const TestFiles& test);

}  // namespace cli
