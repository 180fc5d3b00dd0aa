#include "reports/test/junit.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/text/junit_xml.h"

namespace reports {
namespace {

// Not the name alone: two folders may have a scenario of the same name.
std::string class_of(const TestedScenario& scenario) {
  const std::string& file = scenario.label();
  return file.ends_with(".json") ? file.substr(0, file.size() - 5) : file;
}

std::string place(const TestedScenario& scenario, std::int32_t line) {
  return line > 0 ? fmt::format("{}:{}", scenario.file, line) : scenario.file;
}

std::string prefix_of(sim::Check::Subject subject) {
  if (subject == sim::Check::Subject::fault) return "fault: ";
  return subject == sim::Check::Subject::invariant ? "invariant: " : "";
}

std::string_view failure_type(const sim::Check& check) {
  if (check.state == sim::CheckState::undecided) return "vacuous";
  return check.subject == sim::Check::Subject::invariant ? "invariant" : "expectation";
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
  const std::vector<sim::WorstCheck>& checks = scenario.summary.checks;
  const auto worst = std::ranges::max_element(checks, {}, [](const sim::Check& one) { return verdict_of(one); });
  if (worst != checks.end() && prevents_pass(*worst)) {
    result.name = prefix_of(worst->subject) + worst->name;
    result.line = worst->line;
    result.type = failure_type(*worst);
    result.message = sentence_of(scenario, *worst);
  }
  result.details = fmt::format("{}: {}", place(scenario, result.line), result.message);
  for (auto check = checks.begin(); check != checks.end(); ++check) {
    if (check == worst || !prevents_pass(*check)) continue;
    result.details += fmt::format("\n{}: {}", place(scenario, check->line), sentence_of(scenario, *check));
  }
  if (word_of(scenario) == "LOST" && !scenario.why_lost.empty()) result.details += "\nwhy: " + scenario.why_lost;
  if (!scenario.repeat.empty()) result.details += "\nagain: " + scenario.repeat;
  return result;
}

// What the text says of it: how much was judged, and the notes.
std::string output_of(const TestedScenario& scenario) {
  std::string text = fmt::format("{}  {}", word_of(scenario), figures_of(scenario));
  // The pytest plugin warns of every later line, and a scenario's own settings are no reason to fail `-W error`.
  if (!scenario.is_bad()) text += ". " + scenario.assumptions;
  for (const std::string& note : scenario.notes) text += " (" + note + ")";
  for (const std::string& caveat : scenario.summary.caveats) {
    if (std::ranges::count(scenario.notes, caveat) == 0) text += "\n" + caveat;
  }
  for (const FileProblem& problem : scenario.problems) {
    if (problem.is_warning) text += "\n" + problem.text;
  }
  return text;
}

// Every scenario is one test and every finding a skipped one, so that the counts are those of the text.
JunitSuite suite_of(const TestedScenario& scenario) {
  JunitCase own = is_good(scenario)   ? plain_case(scenario)
                  : scenario.is_bad() ? case_of_bad(scenario)
                                      : case_of_failed(scenario);
  own.output = output_of(scenario);
  if (scenario.is_known_bug()) {
    own.result = JunitResult::skipped;
    own.message = "known bug of Kafka: " + figures_of(scenario);
  }
  JunitSuite suite{scenario.label(), {own}};
  for (const GateFinding& finding : scenario.findings)
    suite.cases.push_back({"findings", finding.file, finding.file, 1, JunitResult::skipped, "", finding.sentence});
  suite.properties.emplace_back("title", scenario.title);
  suite.properties.emplace_back("verdict", verdict_of(scenario));
  if (scenario.is_bad()) return suite;
  const sim::Summary& summary = scenario.summary;
  const std::uint64_t first = summary.typical().front().moment.seed, last = summary.typical().back().moment.seed;
  suite.properties.emplace_back("seed", first == last ? std::to_string(first) : fmt::format("{}:{}", first, last));
  suite.properties.emplace_back("events", std::to_string(summary.events));
  // The records of a user's program on Kafka's code are not counted.
  if (!scenario.kafka || worst_harms_of(summary)[sim::harm_index("records_lost")].is_measured())
    suite.properties.emplace_back("lost by design", std::to_string(largest_loss(scenario).lost()));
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
