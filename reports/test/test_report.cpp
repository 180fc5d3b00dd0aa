#include "reports/test/test_report.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "reports/run/answer.h"
#include "reports/run/assumptions.h"
#include "reports/run/check_words.h"
#include "reports/run/harm_table.h"
#include "reports/run/limits.h"
#include "reports/run/settings.h"
#include "reports/run/verdict.h"
#include "reports/test/kafka_text.h"
#include "reports/text/colour.h"
#include "reports/text/escape.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "scenarios/on_kafka/invariants.h"
#include "sim/kernel/fault_moment.h"
#include "sim/verdict/exit_code.h"

namespace reports {
namespace {

using Subject = sim::Check::Subject;

bool is_single(const TestedScenario& scenario) { return scenario.summary.has_one_run(); }

std::int64_t count_passed(const std::vector<TestedScenario>& scenarios) {
  return std::ranges::count_if(scenarios,
                               [](const TestedScenario& one) { return is_good(one) && !one.is_known_bug(); });
}

std::int64_t count_failed(const std::vector<TestedScenario>& scenarios) {
  return std::ranges::count_if(scenarios, [](const TestedScenario& one) { return !is_good(one); });
}

// Orders the numbers in the caveats by their value, so that "at 8.1 s" comes before "at 18.7 s".
std::vector<std::string> in_natural_order(const std::set<std::string>& caveats) {
  const auto padded = [](std::string_view text) {
    std::string key;
    std::string digits;
    for (const char letter : text) {
      if (letter >= '0' && letter <= '9') {
        digits += letter;
      } else {
        key += digits.empty() ? std::string(1, letter) : fmt::format("{:0>20}{}", std::exchange(digits, ""), letter);
      }
    }
    return key + digits;
  };
  std::vector sorted(caveats.begin(), caveats.end());
  std::ranges::stable_sort(sorted, {}, padded);
  return sorted;
}

// The table says all about a limit that has held or is broken.
std::string check_lines_of(const TestedScenario& scenario, std::size_t columns) {
  std::string text;
  const std::vector<sim::WorstCheck>& checks = scenario.summary.checks;
  for (std::size_t i = 0; i < checks.size(); ++i) {
    const sim::WorstCheck& check = checks[i];
    const bool is_in_rows = i < scenario.is_in_rows.size() && scenario.is_in_rows[i];
    if (!prevents_pass(check) || (is_in_rows && check.state == sim::CheckState::broken)) continue;
    text += text_of_check(check, scenario.file, is_single(scenario) ? "" : moment_text(check.moment), columns);
  }
  return text;
}

std::vector<std::string> shown_caveats(const TestedScenario& scenario) {
  std::vector<std::string> caveats = in_natural_order(scenario.summary.caveats);
  if (!scenario.is_verbose)
    std::erase_if(caveats, [&](const std::string& one) { return std::ranges::contains(scenario.hints, one); });
  return caveats;
}

std::string details(const TestedScenario& scenario, std::size_t columns) {
  std::string text;
  if (scenario.kafka && scenario.kafka->is_in_suite && is_good(scenario)) return text;
  for (const FileProblem& problem : scenario.problems) text += text_of(problem, 2);
  text += indented(text_of_limit_rows(scenario.rows, is_single(scenario)) + check_lines_of(scenario, columns - 2));
  const auto add_line = [&](const std::string& line) {
    text += with_broken_lines("  " + one_line(line) + "\n", columns);
  };
  if (scenario.answer.empty()) {
    std::ranges::for_each(scenario.cause, add_line);
    if (!scenario.summary.estimates.empty() || scenario.summary.has_met_budget)
      add_line("Tried " + runs_text(scenario.summary) + ".");
    if (scenario.is_verbose && !scenario.is_bad()) add_line(scenario.assumptions);
    std::ranges::for_each(shown_caveats(scenario), add_line);
  }
  text += indented(scenario.answer);
  for (const sim::Check& check : scenario.summary.checks) {
    if (check.subject == Subject::harm && check.state == sim::CheckState::broken)
      add_line(scenario.cause.empty() ? check_text(check) : check.cure);
  }
  if (scenario.kafka && !is_good(scenario)) {
    for (const std::string& fault : scenario.kafka->requested_faults) text += "  requested: " + one_line(fault) + "\n";
  }
  if (scenario.kafka && !scenario.kafka->folders.empty())
    text += fmt::format("  Kafka's logs: {}\n", one_line(joined(scenario.kafka->folders, ", ")));
  if ((word_of(scenario) == "LOST" || (scenario.kafka && !is_good(scenario))) && !scenario.why_lost.empty())
    text += fmt::format("  why: {}\n", one_line(scenario.why_lost));
  if (!is_good(scenario) && !scenario.repeat.empty()) text += fmt::format("  again: {}\n", one_line(scenario.repeat));
  return text + indented(scenario.race_command);
}

// The table has the harms.
VerdictLine shown_line(const TestedScenario& scenario) {
  if (scenario.rows.empty()) return verdict_line_of(scenario);
  if (scenario.kafka) return {verdict_line_of(scenario).text, {}};
  std::vector<std::string> findings;
  if (is_good(scenario) || !scenario.summary.worst.expectations.empty())
    findings.push_back(score_text(scenario.summary));
  count_dropped(scenario.dropped_expectations, findings);
  if (!is_single(scenario)) findings.push_back(passed_text(scenario.summary));
  return verdict_line(std::move(findings), "", "");
}

// The totals of a suite name its release.
std::string headline(const TestedScenario& scenario, const VerdictLine& line, bool colour, std::size_t columns,
                     std::size_t width) {
  const std::string_view word = word_of(scenario);
  const bool is_in_suite = scenario.kafka && scenario.kafka->is_in_suite;
  width = std::max({width, word.size(), is_in_suite ? std::string_view("not seen").size() : 0});
  std::string text = paint(word, ink_of_word(word), colour) + std::string(width + 2 - word.size(), ' ');
  std::vector parts{line.text, is_in_suite ? "" : scenario.scope};
  std::erase(parts, "");
  append_parts(text, one_line(is_in_suite ? scenario.name : scenario.label()) + "  " + joined(parts, " · "), " · ",
               width + 4, columns, width + 2);
  return text;
}

void write_check(JsonWriter& json, const TestedScenario& scenario, const sim::WorstCheck& check) {
  const bool is_decided = check.state != sim::CheckState::undecided;
  json.begin_object();
  if (check.subject == Subject::invariant) {
    json.member("name", check.name);
    json.member("kind",
                scenarios::invariant_words(check.row).kind == model::InvariantKind::safety ? "safety" : "liveness");
    json.member("held", !is_decided || !prevents_pass(check));
    json.member("exposed", is_decided);
    json.member("suspended", check.is_suspended);
  } else {
    json.member("text", check.name);
    json.member("line", check.line);
    json.member("column", column_of(scenario, check));
    json.member(check.subject == Subject::fault ? "effect" : "met", check.state == sim::CheckState::held);
    if (check.subject != Subject::fault) json.member("decided", is_decided);
  }
  json.member("found", check_text(check));
  json.member("seed", check.moment.seed);
  json.end_object();
}

// A check of the whole run is listed among the expectations.
void write_checks(JsonWriter& json, std::string_view key, const TestedScenario& scenario, Subject subject) {
  json.key(key);
  json.begin_array();
  for (const sim::WorstCheck& check : scenario.summary.checks) {
    if (std::max(check.subject, Subject::expectation) == subject) write_check(json, scenario, check);
  }
  json.end_array();
}

void write_kafka(JsonWriter& json, const KafkaTest& kafka, const sim::Summary& summary) {
  json.key("kafka");
  json.begin_object();
  json.member("version", kafka.version);
  json.list("folders", kafka.folders);
  json.list("notes", in_natural_order(summary.caveats));
  json.list("requested_faults", kafka.requested_faults);
  if (!kafka.bug.empty()) json.member("bug", kafka.bug);
  json.end_object();
}

}  // namespace

void write_scenario_members(JsonWriter& json, const TestedScenario& scenario) {
  const sim::Summary& summary = scenario.summary;
  json.member("name", scenario.name);
  json.member("file", scenario.file);
  json.member("title", scenario.title);
  json.member("assumptions", scenario.assumptions);
  json.list("notes", std::vector(summary.caveats.begin(), summary.caveats.end()));
  json.member("verdict", verdict_of(scenario));
  json.member("exit", exit_of(scenario));
  if (!scenario.is_bad()) {
    json.key("seeds");
    json.raw(fmt::format("[{}, {}]", summary.typical().front().moment.seed, summary.typical().back().moment.seed));
    json.member("seed", summary.worst_moment.seed);
    json.member("events", summary.events);
    write_checks(json, "expectations", scenario, Subject::expectation);
    json.list("dropped_expectations", scenario.dropped_expectations);
    write_checks(json, "faults", scenario, Subject::fault);
    write_checks(json, "invariants", scenario, Subject::invariant);
    const sim::RunResult& loss = largest_loss(scenario);
    json.key("lost");
    json.begin_object();
    json.member("records", loss.lost());
    json.member("seed", loss.lost() > 0 ? loss.moment.seed : 0);
    json.member("kind", name_of(worst_harms_of(summary)[sim::harm_index("records_lost")].kind()));
    json.key("causes");
    json.begin_array();
    for (const sim::LossCause cause : loss.loss_causes) json.value(name_of(cause));
    json.end_array();
    json.end_object();
    json.member("losses_are_expected",
                std::ranges::any_of(summary.runs, &sim::RunResult::has_loss) && losses_are_expected(summary));
    write_spread(json, summary);
    json.member("repeat", scenario.repeat);
  }
  if (scenario.kafka) write_kafka(json, *scenario.kafka, summary);
  write_problems(json, scenario.problems);
}

void add_summary(TestedScenario& scenario, const sim::Plan& plan, sim::Summary summary, const EntryPlaces& places) {
  scenario.title = plan.title;
  scenario.scope = scope_text(plan, !summary.has_one_run() && has_windows(plan));
  scenario.assumptions = assumptions_sentence(plan);
  scenario.dropped_expectations = plan.notes.dropped_expectations;
  bool needs_table = plan.origins.has_typed_faults || has_windows(plan);
  for (const sim::Check& check : summary.checks) {
    // A guard may cover only some records, so its own line says what it has found.
    const bool is_guard =
        check.subject == Subject::expectation && plan.expectations[check.row].form == sim::Expectation::Form::never;
    scenario.is_in_rows.push_back(has_limit_row(plan, check) && !is_guard);
    needs_table |= has_limit_row(plan, check) && (!is_guard || prevents_pass(check));
  }
  if (needs_table) scenario.rows = limit_rows(plan, summary, scenario.file);
  if (needs_table && summary.worst.verdict == sim::Verdict::passed)
    scenario.cause = open_stop_lines(plan, summary.worst);
  if (!scenario.kafka)
    scenario.harm_text = joined(harms_in_brief(plan, summary.worst, lost_with_reason(summary.worst)), ", ");
  // A test of Kafka has its own notes about races.
  if (!scenario.kafka) {
    for (const std::string& line : permitted_harm_notes(plan, worst_harms_of(summary)))
      scenario.hints.push_back("note: " + line);
  }
  scenario.notes = scenario.hints;
  for (const std::string& line : note_lines(plan)) scenario.notes.push_back("note: " + line);
  summary.caveats.insert_range(scenario.notes);
  // Entries may share a line, and the plan has them in the order of the file.
  std::map<Subject, std::multimap<std::int32_t, std::int32_t>> unused;
  unused[Subject::expectation].insert(places.expectations.begin(), places.expectations.end());
  unused[Subject::fault].insert(places.faults.begin(), places.faults.end());
  for (sim::WorstCheck& check : summary.checks) {
    std::int32_t& column = scenario.columns.emplace_back(check.line > 0 ? 1 : 0);
    auto& own = unused[check.subject];
    if (own.contains(check.line)) column = own.extract(own.lower_bound(check.line)).mapped();
    for (std::size_t i = 0; i < std::min(plan.exposes.size(), places.exposes.size()); ++i) {
      if (check.subject == Subject::invariant && static_cast<std::size_t>(plan.exposes[i]) == check.row)
        std::tie(check.line, column) = places.exposes[i];
    }
  }
  scenario.decided_by = deciding_check(summary.worst.checks);
  scenario.summary = std::move(summary);
}

std::int32_t column_of(const TestedScenario& scenario, const sim::WorstCheck& check) {
  const auto i = static_cast<std::size_t>(&check - scenario.summary.checks.data());
  return i < scenario.columns.size() ? scenario.columns[i] : 0;
}

bool is_good(const TestedScenario& scenario) { return !prevents_pass(scenario.decided_by); }

int exit_of(const TestedScenario& scenario) { return sim::exit_code(verdict_of(scenario.decided_by)); }

std::string_view word_of(const TestedScenario& scenario) {
  if (scenario.kafka && !scenario.kafka->bug.empty()) return scenario.kafka->bug;
  if (scenario.kafka && scenario.kafka->is_in_suite && is_good(scenario)) return "PASS";  // its losses are intended
  return scenario.is_bad() ? "BAD" : word_of(scenario.summary);
}

std::string_view verdict_of(const TestedScenario& scenario) {
  return scenario.is_bad() ? "bad" : sim::name_of(scenario.summary.worst.verdict);
}

VerdictLine verdict_line_of(const TestedScenario& scenario) {
  if (scenario.is_bad())
    return {counted(static_cast<std::int64_t>(count_errors(scenario.problems)), "error") + ", not run", {}};
  const sim::Summary& summary = scenario.summary;
  std::vector<std::string> findings;
  if (word_of(scenario) == "FAIL") findings.emplace_back(verdict_of(scenario));
  if (!scenario.is_known_bug() && (is_good(scenario) || !summary.worst.expectations.empty()))
    findings.push_back(score_text(summary));
  count_dropped(scenario.dropped_expectations, findings);
  if (!is_single(scenario)) findings.push_back(passed_text(summary));
  if (scenario.kafka) return kafka_verdict_line(scenario, *scenario.kafka, findings);
  const auto exercised = std::ranges::count_if(summary.checks, [](const sim::Check& check) {
    return check.subject == Subject::invariant && check.state != sim::CheckState::undecided && !prevents_pass(check);
  });
  const std::int64_t to_bugs = worst_loss_of(summary).lost_to_bugs;
  const std::int64_t by_design =
      std::ranges::max_element(summary.runs, {}, &sim::RunResult::lost_by_design)->lost_by_design;
  std::vector<std::string> harms;
  if (to_bugs > 0) harms.push_back(bug_loss_text(to_bugs, to_bugs));
  if (by_design > 0) harms.push_back(counted(by_design, "acknowledged record") + " lost by design");
  // A loss takes the place of the other harms.
  const bool has_loss = !harms.empty();
  std::string others = scenario.harm_text;
  if (!others.empty() && !is_single(scenario)) others += " (" + moment_text(summary.worst_moment) + ")";
  VerdictLine line =
      verdict_line(findings, counted(exercised, "invariant") + " exercised", has_loss ? joined(harms, ", ") : others);
  if (has_loss && !others.empty()) line.remarks.push_back(others);
  if (const auto suspended = std::ranges::count(summary.checks, true, &sim::Check::is_suspended); suspended > 0)
    line.remarks.push_back(counted(suspended, "invariant") + " suspended by a gap");
  for (const FileProblem& problem : scenario.problems) {
    if (problem.code == "known-alarm") line.remarks.push_back(problem.message);
  }
  return line;
}

std::string figures_of(const TestedScenario& scenario) {
  const VerdictLine line = verdict_line_of(scenario);
  return line.remarks.empty() ? line.text : line.text + " (also: " + joined(line.remarks, "; ") + ")";
}

const sim::RunResult& largest_loss(const TestedScenario& scenario) {
  return *std::ranges::max_element(scenario.summary.runs, {}, &sim::RunResult::lost);
}

std::string sentence_of(const TestedScenario& scenario, const sim::WorstCheck& check) {
  return one_line(sentence_of(check, is_single(scenario) ? "" : moment_text(check.moment)));
}

std::string text_of_totals(const std::vector<TestedScenario>& scenarios) {
  std::int64_t findings = 0;
  for (const TestedScenario& scenario : scenarios) findings += std::ssize(scenario.findings);
  const std::int64_t known = std::ranges::count_if(scenarios, &TestedScenario::is_known_bug);
  return fmt::format("{} passed, {} failed{}{}", count_passed(scenarios), count_failed(scenarios),
                     known == 0 ? "" : ", " + counted(known, "known bug"),
                     findings == 0 ? "" : ", " + counted(findings, "finding"));
}

std::string text_of_scenario(const TestedScenario& scenario, bool colour, std::size_t columns, std::size_t width) {
  const VerdictLine line = shown_line(scenario);
  std::string text = headline(scenario, line, colour, columns, width);
  if (!line.remarks.empty()) text += with_broken_lines("  also: " + joined(line.remarks, "; ") + "\n", columns);
  return text + details(scenario, columns);
}

std::string quiet_text_of_scenario(const TestedScenario& scenario, bool colour, std::size_t columns, bool is_alone,
                                   std::size_t width) {
  if (!is_good(scenario)) return text_of_scenario(scenario, colour, columns, width);
  const bool is_in_suite = scenario.kafka && scenario.kafka->is_in_suite;
  std::vector<std::string> notes = shown_caveats(scenario);
  for (const FileProblem& problem : scenario.problems) notes.push_back("warning: " + sentence_of(problem));
  if (is_in_suite) notes.clear();
  if (!is_alone && notes.empty() && word_of(scenario) == "PASS") return "";
  constexpr std::size_t kUnbroken = 10'000;
  const std::string text = headline(scenario, verdict_line_of(scenario), colour, kUnbroken, width);
  if (notes.empty()) return text;
  const std::string more = notes.size() > 1 ? fmt::format(" (and {} more without -q)", notes.size() - 1) : "";
  return text + "  " + one_line(notes.front()) + more + "\n";
}

std::string text_of_test(const std::vector<TestedScenario>& scenarios, bool colour, std::size_t columns,
                         bool is_quiet) {
  std::size_t width = 0;
  for (const TestedScenario& scenario : scenarios) width = std::max(width, word_of(scenario).size());
  std::string text;
  for (const TestedScenario& scenario : scenarios) {
    text += is_quiet ? quiet_text_of_scenario(scenario, colour, columns, scenarios.size() == 1, width)
                     : text_of_scenario(scenario, colour, columns, width);
  }
  return text + text_of_totals(scenarios) + "\n";
}

std::string json_of_test(const std::vector<TestedScenario>& scenarios) {
  std::string out;
  JsonWriter json(out, 4);
  json.begin_object();
  json.member("version", 1);
  json.key("scenarios");
  json.begin_array();
  for (const TestedScenario& scenario : scenarios) {
    json.begin_object();
    write_scenario_members(json, scenario);
    json.end_object();
  }
  json.end_array();
  json.member("passed", count_passed(scenarios));
  json.member("failed", count_failed(scenarios));
  json.key("findings");
  json.begin_array();
  for (const TestedScenario& scenario : scenarios) {
    for (const GateFinding& finding : scenario.findings) {
      json.begin_object();
      json.member("scenario", finding.file);
      json.member("invariant", finding.invariant);
      json.member("sentence", finding.sentence);
      json.member("runs", finding.runs);
      json.end_object();
    }
  }
  json.end_array();
  json.end_object();
  return out;
}

}  // namespace reports
