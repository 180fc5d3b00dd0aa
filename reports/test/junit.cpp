#include "reports/test/junit.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/invariants/invariant.h"
#include "reports/text/escape.h"

namespace reports {
namespace {

// Every scenario is one test and every finding a skipped one, so that these figures are those of the text.
struct Counts {
  std::size_t tests = 0, failures = 0, errors = 0, skipped = 0;

  void add(const TestedScenario& scenario) {
    tests += 1 + scenario.findings.size();
    skipped += scenario.findings.size();
    if (is_good(scenario)) return;
    ++(scenario.is_bad ? errors : failures);
  }
};

std::string attributes(const Counts& counts) {
  return fmt::format("tests=\"{}\" failures=\"{}\" errors=\"{}\" skipped=\"{}\"", counts.tests, counts.failures,
                     counts.errors, counts.skipped);
}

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

// A scenario's own testcase. Report readers tell cases apart by classname and name.
struct Case {
  std::string name = "run";
  std::int32_t line = 1;
  std::string_view element;  // "failure", "error"; empty: it passed
  std::string type, message;
  std::string text;  // all that is wrong, each with its place
};

Case case_of_bad(const TestedScenario& scenario) {
  Case result;
  result.element = "error";
  for (const FileProblem& problem : scenario.problems) {
    if (problem.is_warning) continue;
    if (result.text.empty()) {
      result.name = fmt::format("{}:{} {}", problem.line, problem.column, problem.code);
      result.line = problem.line;
      result.type = problem.code;
      result.message = sentence_of(problem);
    }
    result.text += (result.text.empty() ? "" : "\n") + problem.text;
  }
  return result;
}

// Named after the worst that failed, the first of its kind.
Case case_of_failed(const TestedScenario& scenario) {
  Case result;
  result.line = 0;
  result.element = "failure";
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
  result.text = fmt::format("{}: {}", place(scenario, result.line), result.message);
  for (auto check = scenario.checks.begin(); check != scenario.checks.end(); ++check) {
    if (check == worst || is_good(*check)) continue;
    result.text += fmt::format("\n{}: {}", place(scenario, check->line), sentence_of(scenario, *check));
  }
  if (!scenario.repeat.empty()) result.text += "\nagain: " + scenario.repeat;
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

void append_case(std::string& out, const TestedScenario& scenario) {
  const Case row = is_good(scenario) ? Case{} : scenario.is_bad ? case_of_bad(scenario) : case_of_failed(scenario);
  out += fmt::format("    <testcase classname=\"{}\" name=\"{}\" file=\"{}\" line=\"{}\">\n",
                     xml_attribute(class_of(scenario)), xml_attribute(row.name), xml_attribute(scenario.file),
                     std::max(row.line, 1));
  if (!row.element.empty()) {
    out += fmt::format("      <{0} type=\"{1}\" message=\"{2}\">{3}</{0}>\n", row.element, xml_attribute(row.type),
                       xml_attribute(row.message), xml_text(row.text));
  }
  out += fmt::format("      <system-out>{}</system-out>\n    </testcase>\n", xml_text(output_of(scenario)));
}

void append_finding(std::string& out, const GateFinding& finding) {
  out += fmt::format("    <testcase classname=\"findings\" name=\"{0}\" file=\"{0}\" line=\"1\">\n",
                     xml_attribute(finding.file));
  out += fmt::format("      <skipped message=\"{}\"/>\n    </testcase>\n", xml_attribute(finding.sentence));
}

void append_properties(std::string& out, const TestedScenario& scenario) {
  const auto append = [&](std::string_view name, const std::string& value) {
    out += fmt::format("      <property name=\"{}\" value=\"{}\"/>\n", name, xml_attribute(value));
  };
  out += "    <properties>\n";
  append("title", scenario.title);
  append("verdict", std::string(verdict_of(scenario)));
  if (!scenario.is_bad) {
    append("seed", scenario.first_seed == scenario.last_seed
                       ? std::to_string(scenario.first_seed)
                       : fmt::format("{}:{}", scenario.first_seed, scenario.last_seed));
    append("events", std::to_string(scenario.events));
    append("lost by design", std::to_string(scenario.most_lost));
  }
  out += "    </properties>\n";
}

}  // namespace

std::string junit_of_test(const std::vector<TestedScenario>& scenarios) {
  Counts all;
  for (const TestedScenario& scenario : scenarios) all.add(scenario);
  std::string out = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";
  out += fmt::format("<testsuites name=\"fencepost\" {}>\n", attributes(all));
  for (const TestedScenario& scenario : scenarios) {
    Counts own;
    own.add(scenario);
    out += fmt::format("  <testsuite name=\"{}\" {}>\n", xml_attribute(scenario.file), attributes(own));
    append_properties(out, scenario);
    append_case(out, scenario);
    for (const GateFinding& finding : scenario.findings) append_finding(out, finding);
    out += "  </testsuite>\n";
  }
  return out + "</testsuites>\n";
}

}  // namespace reports
