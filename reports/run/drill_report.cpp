#include "reports/run/drill_report.h"

#include <fmt/format.h>

#include <map>

#include "reports/run/check_words.h"
#include "reports/run/invariants.h"
#include "reports/run/verdict.h"
#include "reports/text/escape.h"
#include "reports/text/junit_xml.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "sim/kernel/session.h"
#include "sim/run/application_checks.h"

namespace reports {
namespace {

std::string_view result_of(const DrilledRow& row) {
  if (row.verdict() == sim::Verdict::passed) return "ok";
  return row.verdict() == sim::Verdict::undecided ? "undecided" : "failed";
}

std::vector<std::string> remarks_on_passed_row(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<std::string> parts;
  for (const auto& [what, harm] : {std::pair("writes", sim::harm_index("writes_stopped_us")),
                                   std::pair("reads", sim::harm_index("reads_stopped_us"))}) {
    const sim::Measure stop = outcome.impact.harms[harm];
    if (stop.value > 0)
      parts.push_back(
          fmt::format("{} stopped for {}{}", what, stop.is_exact() ? "" : "at least ", rounded({stop.value})));
  }
  parts.push_back(sent_again_text(outcome));
  parts.push_back(shortfall_of(*plan.session));
  const sim::FinalCount count = plan.session->count.value_or(sim::FinalCount{});
  if (count.unread > 0 && !count.must_read_all)
    parts.push_back(counted(count.unread.value_or(0), "record") + " of the input left unread");
  for (const sim::OutputCount& output : count.outputs) {
    if (plan.session->drill == sim::kHealthyRow && output.expected == 0 && !output.topic.empty())
      parts.push_back(
          fmt::format("{} got {}, not one for each fed record", output.topic, counted(output.records, "record")));
  }
  if (plan.session->drill == sim::kHealthyRow && plan.session->command_stop != sim::CommandStop::none)
    parts.push_back("stopped as a service after " +
                    rounded(outcome.impact.application_end.value_or(plan.until) - sim::Time{0}));
  std::erase(parts, "");
  return parts;
}

const DrilledRow& worst_row(const DrillReport& report) {
  return *std::ranges::max_element(report.rows, {}, &DrilledRow::verdict);
}

std::string restarts_text(const sim::Session& session) {
  std::int64_t restarts = 0;
  std::string first;
  for (const sim::ApplicationFault& fault : session.application_faults) {
    if (fault.kind != sim::ApplicationFault::Kind::exit) continue;
    if (restarts == 0) first = fault.text;
    ++restarts;
  }
  if (restarts == 0) return "";
  return (restarts == 1 ? "restarted after " : fmt::format("restarted {} times, first after ", restarts)) + first;
}

}  // namespace

void describe_row(const sim::Plan& plan, const sim::Outcome& outcome, DrilledRow& row) {
  using Kind = sim::ApplicationFault::Kind;
  const sim::Session& session = *plan.session;
  const bool has_passed = outcome.verdict == sim::Verdict::passed;
  row.has_expectations = !plan.expectations.empty();
  row.invisible.clear();
  std::vector<std::string> parts;
  for (const sim::Check& check : checks_of_application(outcome)) {
    if (check.state == sim::CheckState::broken)
      parts.push_back(check_text(check) + (check.is_allowed ? " (allowed)" : ""));
    if (check.state != sim::CheckState::undecided) continue;
    row.invisible.push_back(check.row);
    if (!has_passed && check.name == "abandoned" && outcome.impact.application.left_at_end > 0)
      parts.push_back(check.reason);
  }
  if (sim::ends_with_breach(plan, outcome)) parts.push_back(invariants_in_brief(outcome));
  for (std::string& more :
       has_passed ? remarks_on_passed_row(plan, outcome) : complaints_of(plan, outcome, row.session))
    parts.push_back(std::move(more));
  if (row.judged.doubt) parts = {check_text(*row.judged.doubt)};
  parts.push_back(restarts_text(session));
  std::erase(parts, "");
  row.text = one_line(joined(parts, " · "));
  row.checks.clear();
  JsonWriter json(row.checks);
  write_checks(json, outcome);
  for (const sim::Fault& fault : plan.faults)
    row.fault_duration = std::max(row.fault_duration, fault.lasts.value_or(model::Duration{}));
  for (const sim::ApplicationFault& fault : session.application_faults) {
    if (fault.kind != Kind::exit) row.fault_duration = fault.lasts;
  }
}

std::string text_of_row(const DrilledRow& row, bool colour, std::size_t columns) {
  constexpr std::size_t kTitleWidth = 32, kResultWidth = 10;
  std::string text = padded(row.title, kTitleWidth);
  const std::string_view result = result_of(row) == "failed" ? "FAILED" : result_of(row);
  text += paint(result, ink_of_word(word_of(row.verdict(), false, false)), colour);
  if (row.text.empty()) return text + "\n";
  text.append(kResultWidth - result.size(), ' ');
  append_wrapped(text, row.text, kTitleWidth + kResultWidth, columns);
  return text;
}

std::string text_after_rows(const DrillReport& report, bool colour, std::size_t columns) {
  std::map<std::size_t, std::vector<std::string>> invisible;
  std::map<std::string, std::vector<std::string>> left_out;
  for (const DrilledRow& row : report.rows) {
    for (const std::size_t rule : row.invisible) invisible[rule].push_back(row.name);
  }
  for (const auto& [name, reason] : report.left_out) left_out[reason].push_back(name);
  std::string text = "\n";
  std::vector<std::string> subjects;
  for (const auto& [rule, names] : invisible) {
    subjects.emplace_back(sim::kApplicationRules.at(rule).subject);
    text += fmt::format("Not visible on the wire in {}: whether {}. {}\n",
                        names.size() > 1 && names.size() == report.rows.size() ? "any row" : listed(names),
                        sim::kApplicationRules.at(rule).claim,
                        report.has_check ? "Only your --check decides that." : "Add --check.");
  }
  const std::string unseen = subjects.empty() ? "" : " · not visible: " + joined(subjects, ", ");
  for (const auto& [reason, names] : left_out)
    text += fmt::format("Left out, because {}: {}.\n", reason, listed(names));
  if (report.rows.size() > 1)
    text += fmt::format(
        "Failures of the cluster lasted {}. To reach the longer timeouts of a client, raise --fault-duration.\n",
        short_seconds(report.fault_duration));
  const DrilledRow& worst = worst_row(report);
  if (worst.verdict() != sim::Verdict::passed)
    text += fmt::format("The program's output is in {}.\n", one_line(worst.log));
  const std::string_view word = word_of(report.verdict, false, false);
  text = with_broken_lines(text, columns) + paint(word, ink_of_word(word), colour);
  if (report.verdict != worst.verdict()) return text + "  no failure was tried\n";
  const auto alike = std::ranges::count(report.rows, result_of(worst), result_of);
  if (worst.verdict() != sim::Verdict::passed)
    return text + fmt::format("  {} of {}{} · again: {}\n", alike, report.rows.size(), unseen, one_line(worst.again));
  const std::string limits = worst.has_expectations ? "" : fmt::format("{} · ", kNoLimit);
  return text + fmt::format("  {}{} of {}{}\n", limits, alike, report.rows.size(), unseen);
}

std::string json_of_drill(const DrillReport& report, int exit) {
  std::string text;
  JsonWriter json(text, 3);
  json.begin_object();
  json.member("version", 1);
  json.member("verdict", name_of(report.verdict));
  json.member("exit", exit);
  json.member("fault_duration_us", report.fault_duration.us);
  json.key("rows");
  json.begin_array();
  for (const DrilledRow& row : report.rows) {
    json.begin_object();
    json.member("name", row.name);
    json.member("title", row.title);
    json.member("result", result_of(row));
    json.member("text", row.text);
    json.member("fault_duration_us", row.fault_duration.us);
    json.key("checks");
    json.raw(row.checks);
    json.member("session", row.session);
    json.member("log", row.log);
    json.member("again", row.again);
    json.end_object();
  }
  json.end_array();
  json.key("left_out");
  json.begin_array();
  for (const auto& [name, reason] : report.left_out) {
    json.begin_object();
    json.member("name", name);
    json.member("reason", reason);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return text + "\n";
}

std::string junit_of_drill(const DrillReport& report) {
  JunitSuite suite{"drill"};
  for (const DrilledRow& row : report.rows) {
    std::string text = row.title + ": " + (row.text.empty() ? "ok" : row.text);
    for (const std::size_t rule : row.invisible)
      text += fmt::format("\nnot visible: {}", sim::kApplicationRules.at(rule).claim);
    const JunitResult result = row.verdict() == sim::Verdict::passed ? JunitResult::passed : JunitResult::failure;
    suite.cases.push_back({"drill", std::string(row.name), row.session, 1, result,
                           row.verdict() == sim::Verdict::undecided ? "vacuous" : "check", row.text,
                           fmt::format("{}\nlog: {}\nagain: {}", text, row.log, row.again), text});
  }
  const bool is_untried = report.verdict != worst_row(report).verdict();
  for (const auto& [name, reason] : report.left_out)
    suite.cases.push_back({"drill", std::string(name), report.rows.front().session, 1,
                           is_untried ? JunitResult::failure : JunitResult::skipped, "vacuous", reason, reason});
  return junit_xml({suite});
}

}  // namespace reports
