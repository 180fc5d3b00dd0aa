#include "reports/run/check_words.h"

#include <fmt/format.h>

#include "reports/text/words.h"
#include "sim/kernel/session.h"

namespace reports {
namespace {

using CheckKind = sim::ApplicationCheck::Kind;

// The writer that has most of this harm.
const sim::SessionWriter& worst_writer(const sim::Plan& plan, const sim::Outcome& outcome,
                                       std::int64_t sim::ProducerFigures::*harm) {
  const auto real = std::span(outcome.impact.producers).subspan(plan.config.modelled_producers());
  return plan.session->writers[static_cast<std::size_t>(std::ranges::max_element(real, {}, harm) - real.begin())];
}

std::string broken_check_text(const sim::Plan& plan, const sim::Outcome& outcome, const sim::ApplicationCheck& check) {
  const sim::ApplicationFigures& figures = outcome.impact.application;
  const auto records = [&](std::size_t harm) {
    return (outcome.impact.harms[harm].is_exact() ? "" : "at least ") + counted(check.records, "record");
  };
  switch (check.kind) {
    case CheckKind::lost: {
      const model::Acks acks = worst_writer(plan, outcome, &sim::ProducerFigures::lost).acks;
      return counted(check.records, acks == model::Acks::none ? "record" : "acknowledged record") + " lost" +
             (acks == model::Acks::all ? " despite acks=all"
                                       : fmt::format("; the program writes with acks={}", static_cast<int>(acks)));
    }
    case CheckKind::skipped:
      return records(sim::harm_index("records_skipped")) + " skipped; the group " +
             (figures.jumped_to_end ? "began again at the end of the log" : "moved past them without fetching them");
    case CheckKind::duplicated:
      return records(sim::harm_index("records_duplicated")) + " written twice; " +
             (worst_writer(plan, outcome, &sim::ProducerFigures::duplicated).is_idempotent
                  ? "the producer began new sequences, as after a short delivery timeout"
                  : "idempotence is off");
    case CheckKind::abandoned:
      return "at least " + counted(check.records, "record") + " abandoned; the program " +
             (figures.passed_over > 0 ? "went on after a delivery error"
                                      : "did not flush, or ignored a delivery error");
    case CheckKind::commits:
      return "commits stand still " + counted(check.records, "record") + " behind" +
             (figures.vain_generations < 2
                  ? ""
                  : fmt::format("; {} generations fetched the same records, so check max.poll.interval.ms",
                                figures.vain_generations));
    case CheckKind::progress:
      return "the program had work left, but made no progress for over a minute";
    case CheckKind::check:
      break;
  }
  return fmt::format("--check ended with exit code {}", plan.session->check_exit.value());
}

std::string_view why_invisible(const sim::Plan& plan, const sim::Outcome& outcome, CheckKind kind) {
  const sim::ApplicationFigures& figures = outcome.impact.application;
  const auto doubt = [&](std::size_t harm) { return explanation_of(outcome.impact.harms[harm].doubt); };
  if (kind == CheckKind::lost) return doubt(sim::harm_index("records_lost"));
  if (kind == CheckKind::duplicated) return doubt(sim::harm_index("records_duplicated"));
  if (kind == CheckKind::commits) return "a group made no commit, or none after the last fault";
  if (kind == CheckKind::skipped) {
    if (!figures.has_group) return "the reader has no group; add --check";
    if (figures.skips_doubt == sim::Doubt::inside_application)
      return "the killed process may not have processed what it had fetched; add --check";
    return doubt(sim::harm_index("records_skipped"));
  }
  if (!plan.session->unacknowledged) return "this saved session does not say which records were sent again";
  if (figures.left_at_end > 0) return "a signal ended the command before its last records were acknowledged";
  if (figures.unclear > 0) return "the program repeats the content of its records; add --check";
  if (figures.may_have_dropped) return "the client may have dropped records that it could not send; add --check";
  return "a writer with acks=0 gets no acknowledgement";
}

}  // namespace

std::string_view claim_of(sim::ApplicationCheck::Kind kind) {
  constexpr std::array kClaims{"no acknowledged record is lost",
                               "no record is skipped",
                               "no retry writes a record twice",
                               "no record is abandoned",
                               "commits advance",
                               "the program finishes its work",
                               "--check succeeds"};
  return kClaims.at(static_cast<std::size_t>(kind));
}

std::string check_text(const sim::Plan& plan, const sim::Outcome& outcome, const sim::ApplicationCheck& check) {
  if (check.state == sim::CheckState::held) return "";
  if (check.state == sim::CheckState::broken) return broken_check_text(plan, outcome, check);
  const std::string_view reason = why_invisible(plan, outcome, check.kind);
  return std::string(plan.session->has_check ? reason.substr(0, reason.find("; add --check")) : reason);
}

std::vector<std::string> check_lines(const sim::Plan& plan, const sim::Outcome& outcome) {
  constexpr std::array kStates{"not visible", "held", "BROKEN"};
  std::vector<std::string> lines;
  for (const sim::ApplicationCheck& check : sim::application_checks(plan, outcome)) {
    const std::string text = check_text(plan, outcome, check);
    lines.push_back(fmt::format("{:<12} {}{}{}{}", kStates.at(static_cast<std::size_t>(check.state)),
                                claim_of(check.kind), text.empty() ? "" : ": ", text,
                                check.is_allowed ? " (an expectation allows it)" : ""));
  }
  return lines;
}

std::vector<std::string> checks_in_brief(const sim::Plan& plan, const sim::Outcome& outcome) {
  const std::vector<sim::ApplicationCheck> checks = sim::application_checks(plan, outcome);
  std::vector<std::string> parts;
  for (const sim::ApplicationCheck& check : checks) {
    if (check.state != sim::CheckState::broken || check.kind == CheckKind::lost) continue;
    const std::string text = check_text(plan, outcome, check);
    parts.push_back((check.is_allowed ? "allowed: " : "broken: ") + text.substr(0, text.find(';')));
    if (check.fails() && outcome.verdict == sim::Verdict::passed) parts.back() += " (fails with --strict)";
  }
  if (checks.empty()) return parts;
  const auto count = [&](sim::CheckState state) {
    return std::ranges::count(checks, state, &sim::ApplicationCheck::state);
  };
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

void write_checks(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome) {
  constexpr std::array kStates{"not_visible", "held", "broken"};
  json.begin_array();
  for (const sim::ApplicationCheck& check : sim::application_checks(plan, outcome)) {
    json.begin_object();
    json.member("name", sim::kApplicationChecks.at(static_cast<std::size_t>(check.kind)));
    json.member("state", kStates.at(static_cast<std::size_t>(check.state)));
    json.member("records", check.records);
    json.member("allowed", check.is_allowed);
    json.member("text", check_text(plan, outcome, check));
    json.end_object();
  }
  json.end_array();
}

}  // namespace reports
