#include "reports/test/junit.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/invariants/invariant.h"
#include "reports/text/junit_xml.h"

namespace reports {
namespace {

// Not the name alone: two folders may have a scenario of the same name.
std::string class_of(const TestedScenario& scenario) {
  const std::string& file = scenario.file;
  return file.ends_with(".json") ? file.substr(0, file.size() - 5) : file;
}

std::string place(const TestedScenario& scenario, std::int32_t line) {
  return line > 0 ? fmt::format("{}:{}", scenario.file, line) : scenario.file;
}

std::string_view prefix_of(Check::Kind kind) {
  switch (kind) {
    case Check::Kind::expectation:
      return "";
    case Check::Kind::fault:
      return "fault: ";
    case Check::Kind::invariant:
      return "invariant: ";
  }
  return "";
}

std::string_view failure_type(const Check& check) {
  if (check.standing == Standing::idle) return "vacuous";
  return check.kind == Check::Kind::invariant ? "invariant" : "expectation";
}

// As the exit codes rank what can fail: 10, 11, 12.
int severity(const Check& check) {
  if (is_good(check)) return 0;
  if (check.standing == Standing::idle) return 1;
  const bool is_safety =
      check.kind == Check::Kind::invariant && model::find_invariant(check.text)->kind == model::InvariantKind::safety;
  return is_safety ? 3 : 2;
}

JunitCase plain_case(const TestedScenario& scenario) { return {class_of(scenario), "run", scenario.file}; }

JunitCase case_of_bad(const TestedScenario& scenario) {
  JunitCase result = plain_case(scenario);
  result.result = JunitResult::error;
  for (const FileProblem& problem : scenario.problems) {
    if (problem.is_warning) continue;
    if (result.details.empty()) {
      result.name = fmt::format("{}:{} {}", problem.line, problem.column, problem.code);
      result.line = problem.line;
      result.type = problem.code;
      result.message = sentence_of(problem);
    }
    result.details += (result.details.empty() ? "" : "\n") + problem.text;
  }
  return result;
}

// Named after the worst that failed, the first of its kind.
JunitCase case_of_failed(const TestedScenario& scenario) {
  JunitCase result = plain_case(scenario);
  result.line = 0;
  result.result = JunitResult::failure;
  result.type = "verdict";
  result.message = verdict_of(scenario);
  const auto worst = std::max_element(scenario.checks.begin(), scenario.checks.end(),
                                      [](const Check& a, const Check& b) { return severity(a) < severity(b); });
  if (worst != scenario.checks.end() && !is_good(*worst)) {
    result.name = std::string(prefix_of(worst->kind)) + worst->text;
    result.line = worst->line;
    result.type = failure_type(*worst);
    result.message = sentence_of(scenario, *worst);
  }
  result.details = fmt::format("{}: {}", place(scenario, result.line), result.message);
  for (auto check = scenario.checks.begin(); check != scenario.checks.end(); ++check) {
    if (check == worst || is_good(*check)) continue;
    result.details += fmt::format("\n{}: {}", place(scenario, check->line), sentence_of(scenario, *check));
  }
  if (!scenario.repeat.empty()) result.details += "\nagain: " + scenario.repeat;
  return result;
}

// What the text says of it: how much was judged, and which losses nobody expected.
std::string output_of(const TestedScenario& scenario) {
  std::string text = fmt::format("{}  {}", word_of(scenario), figures_of(scenario));
  if (const std::string loss = loss_text(scenario); !loss.empty()) {
    text += "\n" + loss + (scenario.why_lost.empty() ? "" : "\nwhy: " + scenario.why_lost);
  }
  return text;
}

// Every scenario is one test and every finding a skipped one, so that the counts are those of the text.
JunitSuite suite_of(const TestedScenario& scenario) {
  JunitCase own = is_good(scenario) ? plain_case(scenario)
                  : scenario.is_bad ? case_of_bad(scenario)
                                    : case_of_failed(scenario);
  own.output = output_of(scenario);
  JunitSuite suite{scenario.file, {own}};
  for (const GateFinding& finding : scenario.findings)
    suite.cases.push_back({"findings", finding.file, finding.file, 1, JunitResult::skipped, "", finding.sentence});
  suite.properties.emplace_back("title", scenario.title);
  suite.properties.emplace_back("verdict", verdict_of(scenario));
  if (scenario.is_bad) return suite;
  suite.properties.emplace_back("seed", scenario.first_seed == scenario.last_seed
                                            ? std::to_string(scenario.first_seed)
                                            : fmt::format("{}:{}", scenario.first_seed, scenario.last_seed));
  suite.properties.emplace_back("events", std::to_string(scenario.events));
  suite.properties.emplace_back("lost by design", std::to_string(scenario.most_lost));
  return suite;
}

}  // namespace

std::string junit_of_test(const std::vector<TestedScenario>& scenarios) {
  std::vector<JunitSuite> suites;
  suites.reserve(scenarios.size());
  for (const TestedScenario& scenario : scenarios) suites.push_back(suite_of(scenario));
  return junit_xml(suites);
}

}  // namespace reports
