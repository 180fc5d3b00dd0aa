#include "sim/run/application_checks.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/kernel/harm_measures.h"
#include "sim/kernel/number_words.h"
#include "sim/kernel/session.h"

namespace sim {
namespace {

constexpr std::string_view kAddCheck = "add --check";

// The check is broken if it has a `harm`, undecided if the wire has a `gap`, and held otherwise.
Check application_check(std::string_view name, std::string harm, DoubtWords gap = {}) {
  const auto row = std::ranges::find(kApplicationRules, name, &ApplicationRule::name) - kApplicationRules.begin();
  Check check{Check::Subject::application, static_cast<std::size_t>(row), std::string(name), CheckState::broken,
              std::move(harm)};
  if (!check.reason.empty()) return check;
  check.state = gap.reason.empty() ? CheckState::held : CheckState::undecided;
  check.reason = gap.reason;
  check.cure = gap.cure;
  return check;
}

Check counted_check(std::string_view name, std::int64_t records, const std::string& harm, DoubtWords gap,
                    bool is_allowed) {
  Check check = application_check(name, records > 0 ? harm : "", gap);
  check.amount = records;
  check.is_allowed = is_allowed && records > 0;
  return check;
}

// Returns the total of the real writers, and the writer that has the largest part of it.
std::pair<std::int64_t, SessionWriter> harmed_writes(const Plan& plan, const Impact& impact,
                                                     std::int64_t ProducerFigures::*harm) {
  const auto real = std::span(impact.producers).subspan(plan.config.modelled_producers());
  std::int64_t total = 0;
  for (const ProducerFigures& figures : real) total += figures.*harm;
  return {total,
          plan.session->writers[static_cast<std::size_t>(std::ranges::max_element(real, {}, harm) - real.begin())]};
}

std::string records_text(std::int64_t records, Doubt doubt) {
  return (doubt == Doubt::none ? "" : "at least ") + counted(records, "record");
}

bool expects_fact(const Plan& plan, std::string_view fact) {
  return std::ranges::any_of(plan.expectations, [&](const Expectation& row) {
    return row.form == Expectation::Form::fact && model::fact_rows()[row.pattern.fact].name == fact;
  });
}

Check check_lost(const Plan& plan, const Outcome& outcome) {
  const auto [records, writer] = harmed_writes(plan, outcome.impact, &ProducerFigures::lost);
  const std::string harm = counted(records, writer.acks == model::Acks::none ? "record" : "acknowledged record") +
                           " lost" +
                           (writer.acks == model::Acks::all
                                ? " despite acks=all"
                                : fmt::format("; the program writes with acks={}", static_cast<int>(writer.acks)));
  return counted_check("lost", records, harm, words_of(outcome.impact.harms[harm_index("records_lost")].doubt),
                       outcome.losses_are_expected);
}

Check check_duplicated(const Plan& plan, const Outcome& outcome) {
  const auto [records, writer] = harmed_writes(plan, outcome.impact, &ProducerFigures::duplicated);
  const Doubt doubt = outcome.impact.harms[harm_index("records_duplicated")].doubt;
  const char* cause = writer.is_idempotent ? "the producer began new sequences, as after a short delivery timeout"
                                           : "idempotence is off";
  return counted_check("duplicated", records, records_text(records, doubt) + " written twice; " + cause,
                       words_of(doubt),
                       allows_harm(plan, outcome, "records_duplicated") || expects_fact(plan, "record_duplicated"));
}

DoubtWords gap_of_abandoned(const Session& session, const ApplicationFigures& figures) {
  if (!session.unacknowledged) return {"this saved session does not say which records were sent again"};
  if (figures.left_at_end > 0) return {"a signal ended the command before its last records were acknowledged"};
  if (figures.unclear > 0) return {"the program repeats the content of its records", kAddCheck};
  if (figures.may_have_dropped) return {"the client may have dropped records that it could not send", kAddCheck};
  if (std::ranges::count(session.writers, model::Acks::none, &SessionWriter::acks) == 0) return {};
  return {"a writer with acks=0 gets no acknowledgement"};
}

// A service that a signal has ended has not reported on its last records, but it has gone on after the earlier ones.
Check check_abandoned(const Plan& plan, const Outcome& outcome) {
  const Session& session = *plan.session;
  const ApplicationFigures& figures = outcome.impact.application;
  const bool reports_success = session.name.empty() || session.command_exit == 0;
  const std::int64_t records = figures.passed_over + (reports_success ? figures.left_at_end : 0);
  const char* cause =
      figures.passed_over > 0 ? "went on after a delivery error" : "did not flush, or ignored a delivery error";
  return counted_check("abandoned", records,
                       "at least " + counted(records, "record") + " abandoned; the program " + cause,
                       gap_of_abandoned(session, figures),
                       allows_harm(plan, outcome, "records_failed") || expects_fact(plan, "records_failed"));
}

Check check_skipped(const Plan& plan, const Outcome& outcome, std::int64_t records) {
  const ApplicationFigures& figures = outcome.impact.application;
  const Doubt doubt = outcome.impact.harms[harm_index("records_skipped")].doubt;
  DoubtWords gap = words_of(doubt);
  if (doubt != Doubt::none && figures.skips_doubt == Doubt::inside_application)
    gap = {"the killed process may not have processed what it had fetched", kAddCheck};
  if (!figures.has_group) gap = {"the reader has no group", kAddCheck};
  const char* cause =
      figures.jumped_to_end ? "began again at the end of the log" : "moved past them without fetching them";
  return counted_check("skipped", records, records_text(records, doubt) + " skipped; the group " + cause, gap,
                       allows_harm(plan, outcome, "records_skipped"));
}

Check check_commits(const ApplicationFigures& figures) {
  Check check = application_check("commits", "");
  check.state = figures.commits_advance;
  check.amount = figures.behind_commit;
  if (check.state == CheckState::undecided) check.reason = "a group made no commit, or none after the last fault";
  if (check.state != CheckState::broken) return check;
  check.reason = "commits stand still " + counted(check.amount, "record") + " behind";
  if (figures.vain_generations > 1)
    check.reason += fmt::format("; {} generations fetched the same records, so check max.poll.interval.ms",
                                figures.vain_generations);
  return check;
}

}  // namespace

bool allows_harm(const Plan& plan, const Outcome& outcome, std::string_view harm) {
  for (std::size_t i = 0; i < plan.expectations.size(); ++i) {
    const Expectation& row = plan.expectations[i];
    if (row.form == Expectation::Form::harm && kHarmMeasures[row.harm].key == harm && row.most > 0 &&
        (outcome.expectations[i].met || !outcome.expectations[i].decided))
      return true;
  }
  return false;
}

std::vector<Check> application_checks(const Plan& plan, const Outcome& outcome) {
  const Session& session = *plan.session;
  std::vector<Check> checks;
  if (!session.writers.empty()) {
    checks = {check_lost(plan, outcome), check_duplicated(plan, outcome)};
    if (session.command_exit.value_or(0) == 0) checks.push_back(check_abandoned(plan, outcome));
  }
  const ConsumerFigures& reads = outcome.impact.consumers[plan.config.consumer_index(plan.config.application)];
  if (reads.read + reads.skipped > 0) checks.push_back(check_skipped(plan, outcome, reads.skipped));
  if (outcome.impact.application.has_group) checks.push_back(check_commits(outcome.impact.application));
  if (session.is_stuck)
    checks.push_back(
        application_check("progress", "the program had work left, but made no progress for over a minute"));
  if (session.check_exit)
    checks.push_back(application_check(
        "check", session.check_exit == 0 ? "" : fmt::format("--check ended with exit code {}", *session.check_exit)));
  for (Check& check : checks) {
    check.is_required =
        check.state != CheckState::undecided && (session.is_strict || check.name == "lost" || check.name == "check");
    if (session.has_check && check.cure == kAddCheck) check.cure.clear();
  }
  return checks;
}

}  // namespace sim
