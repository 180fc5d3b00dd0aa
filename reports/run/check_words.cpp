#include "reports/run/check_words.h"

#include <fmt/format.h>

#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "scenarios/on_kafka/invariants.h"
#include "sim/run/application_checks.h"
#include "sim/run/losses.h"

namespace reports {

std::string check_text(const sim::Check& check) { return check.reason + (check.cure.empty() ? "" : "; ") + check.cure; }

std::string sentence_of(const sim::Check& check, const std::string& moment) {
  using enum sim::Check::Subject;
  std::string text = check.reason + (moment.empty() || check.is_about_input ? "" : " (" + moment + ")") +
                     (check.cure.empty() ? "" : "; ") + check.cure;
  const bool is_decided = check.state != sim::CheckState::undecided;
  if (check.subject == expectation)
    return "expected " + check.name + (text.empty() ? "" : is_decided ? "; found: " : ", but ") + text;
  if (check.subject == fault) return fmt::format("\"{}\" {}", check.name, text);
  if (check.subject != invariant) return text;
  if (!is_decided) return check.name + " " + text;
  return fmt::format("{} {} {}. {}", check.name, check.if_broken == sim::Verdict::not_met ? "not met" : "violated",
                     text, scenarios::invariant_words(check.row).statement);
}

std::string_view mark_of(sim::CheckState state) {
  return state == sim::CheckState::held ? "held" : state == sim::CheckState::broken ? "BROKEN" : "undecided";
}

std::string moment_text(const sim::Moment& moment) {
  if (is_about_write(moment.race)) return fmt::format("race: {}", name_of(moment.race));
  std::vector<std::string> times;
  times.reserve(moment.times.size());
  for (const sim::Time at : moment.times) times.push_back(seconds_text(at.us) + " s");
  return fmt::format("seed {}{}{}", moment.seed, times.empty() ? "" : ", at ", listed(times));
}

std::string text_of_check(const sim::Check& check, const std::string& path, const std::string& moment,
                          std::size_t columns) {
  std::string text = fmt::format("{:<11}", mark_of(check.state));
  const std::string place = check.line > 0 && prevents_pass(check) ? fmt::format("{}:{}: ", path, check.line) : "";
  append_wrapped(text, place + sentence_of(check, moment), text.size(), columns);
  return text;
}

bool is_complaint(const sim::Check& check) {
  return prevents_pass(check) && check.subject != sim::Check::Subject::application &&
         (check.subject != sim::Check::Subject::invariant || check.state == sim::CheckState::undecided);
}

std::vector<std::string> complaints_of(const sim::Plan& plan, const sim::Outcome& outcome, const std::string& path) {
  std::vector<std::string> texts;
  for (const sim::Check& check : outcome.checks) {
    if (!is_complaint(check) || is_loss_check(check)) continue;
    const std::string place = fmt::format("{}:{}: ", path.empty() ? plan.file : path, check.line);
    texts.push_back((check.line > 0 ? place : "") + sentence_of(check));
  }
  return texts;
}

std::vector<sim::Check> checks_of_application(const sim::Outcome& outcome) {
  return {std::ranges::find(outcome.checks, sim::Check::Subject::application, &sim::Check::subject),
          outcome.checks.end()};
}

std::string_view claim_of(const sim::Check& check) { return sim::kApplicationRules.at(check.row).claim; }

std::vector<std::string> check_lines(const sim::Outcome& outcome) {
  constexpr std::array kStates{"not visible", "held", "BROKEN"};
  std::vector<std::string> lines;
  for (const sim::Check& check : checks_of_application(outcome)) {
    const std::string text = check_text(check);
    const char* allowance =
        check.name == "commits" || check.name == "progress" ? " (--check accepts it)" : " (an expectation allows it)";
    lines.push_back(fmt::format("{:<12} {}{}{}{}", kStates.at(static_cast<std::size_t>(check.state)), claim_of(check),
                                text.empty() ? "" : ": ", text, check.is_allowed ? allowance : ""));
  }
  return lines;
}

std::vector<std::string> checks_in_brief(const sim::Outcome& outcome) {
  const std::vector<sim::Check> checks = checks_of_application(outcome);
  std::vector<std::string> parts;
  for (const sim::Check& check : checks) {
    if (check.state != sim::CheckState::broken || check.name == "lost") continue;
    const std::string text = check_text(check);
    parts.push_back((check.is_allowed ? "allowed: " : "broken: ") + text.substr(0, text.find(';')));
    if (!check.is_allowed && outcome.verdict == sim::Verdict::passed) parts.back() += " (fails with --strict)";
  }
  if (checks.empty()) return parts;
  const auto count = [&](sim::CheckState state) { return std::ranges::count(checks, state, &sim::Check::state); };
  parts.push_back(fmt::format("{} of {} held", count(sim::CheckState::held), counted(std::ssize(checks), "check")));
  if (count(sim::CheckState::undecided) > 0)
    parts.back() += fmt::format(", {} not visible", count(sim::CheckState::undecided));
  return parts;
}

std::string sent_again_text(const sim::Outcome& outcome) {
  const sim::ApplicationFigures& figures = outcome.impact.application;
  if (figures.sent_again == 0) return "";
  return counted(figures.sent_again, "record") + " sent again with a new timestamp" +
         (figures.stored_twice == 0 ? ""
                                    : fmt::format(", {} of them in the log twice",
                                                  grouped(static_cast<std::uint64_t>(figures.stored_twice))));
}

void write_checks(JsonWriter& json, const sim::Outcome& outcome) {
  constexpr std::array kStates{"not_visible", "held", "broken"};
  json.begin_array();
  for (const sim::Check& check : checks_of_application(outcome)) {
    json.begin_object();
    json.member("name", check.name);
    json.member("state", kStates.at(static_cast<std::size_t>(check.state)));
    json.member("records", check.amount);
    json.member("allowed", check.is_allowed);
    json.member("text", check_text(check));
    json.end_object();
  }
  json.end_array();
}

}  // namespace reports
