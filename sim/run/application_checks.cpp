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

Check check_reordered(const Plan& plan, const Outcome& outcome, std::int64_t records) {
  DoubtWords gap;
  if (std::ranges::any_of(plan.session->writers, &SessionWriter::is_ambiguous)) gap = words_of(Doubt::ambiguous_writer);
  return counted_check(
      "reordered", records,
      "at least " + counted(records, "record") + " out of order; a retry came behind later records of its key", gap,
      allows_harm(plan, outcome, "records_reordered") || expects_fact(plan, "record_reordered"));
}

// A client or its program can drop records before they reach the wire. Only a count shows that none is missing.
DoubtWords gap_of_count(const Plan& plan) {
  const Session& session = *plan.session;
  if (!session.count) {
    if (plan.faults.empty() && session.application_faults.empty()) return {};
    return {"the client may have dropped records that it could not send", kAddCheck};
  }
  for (const OutputCount& output : session.count->outputs) {
    if (output.expected == 0) return {"the first row does not show how many records to expect", kAddCheck};
    if (output.found() < output.expected) return {"the program wrote fewer records than in the first row", kAddCheck};
    if (output.repeats_content && output.records > output.expected)
      return {"the program repeats the content of its records", kAddCheck};
  }
  return {};
}

DoubtWords gap_of_abandoned(const Plan& plan, const ApplicationFigures& figures) {
  const Session& session = *plan.session;
  if (!session.unacknowledged) return {"this saved session does not say which records were sent again"};
  if (figures.left_at_end > 0) return {"the command ended before its last records were acknowledged"};
  if (figures.unclear > 0) return {"the program repeats the content of its records", kAddCheck};
  const DoubtWords uncounted = gap_of_count(plan);
  if (!uncounted.reason.empty()) return uncounted;
  if (std::ranges::count(session.writers, model::Acks::none, &SessionWriter::acks) == 0) return {};
  return {"a writer with acks=0 gets no acknowledgement"};
}

// A command that has failed, or that a signal has ended, has not claimed that its last records were delivered. But it
// has gone on after the earlier ones.
Check check_abandoned(const Plan& plan, const Outcome& outcome) {
  const Session& session = *plan.session;
  const ApplicationFigures& figures = outcome.impact.application;
  const bool reports_success = session.name.empty() || session.command_exit == 0;
  const std::int64_t records = figures.passed_over + (reports_success ? figures.left_at_end : 0);
  const char* cause = figures.passed_over > 0 ? "or its library went on after a failed write"
                                              : "did not flush, or ignored a delivery error";
  Check check =
      counted_check("abandoned", records, "at least " + counted(records, "record") + " abandoned; the program " + cause,
                    gap_of_abandoned(plan, figures),
                    allows_harm(plan, outcome, "records_failed") || expects_fact(plan, "records_failed"));
  if (records == 0 && figures.left_at_end > 0)
    check.reason = "the command ended with " + counted(figures.left_at_end, "unacknowledged record");
  return check;
}

Check check_skipped(const Plan& plan, const Outcome& outcome, std::int64_t records) {
  const ApplicationFigures& figures = outcome.impact.application;
  const Doubt doubt = outcome.impact.harms[harm_index("records_skipped")].doubt;
  DoubtWords gap = words_of(doubt);
  if (doubt != Doubt::none && figures.skips_doubt == Doubt::inside_application)
    gap = {"the earlier process may not have processed what it had fetched", kAddCheck};
  if (!figures.has_group) gap = {"the reader has no group", kAddCheck};
  const char* cause =
      figures.jumped_to_end ? "began again at the end of the log" : "moved past them without fetching them";
  return counted_check("skipped", records, records_text(records, doubt) + " skipped; the group " + cause, gap,
                       allows_harm(plan, outcome, "records_skipped"));
}

Check check_commits(const Session& session, const ApplicationFigures& figures) {
  const FinalCount count = session.count.value_or(FinalCount{});
  if (count.stale_commits > 0)
    return application_check("commits",
                             fmt::format("{} repeated an old offset of a partition that another member owned",
                                         counted(count.stale_commits, "commit")));
  const std::int64_t lag = count.lag.value_or(figures.behind_commit);
  std::string harm = (count.lag ? "the commits end " : "commits stand still ") + counted(lag, "record") + " behind";
  if (figures.commit_went_back && !count.lag)
    harm = "the last commit went back without a reset, and is " + counted(lag, "record") + " behind";
  if (figures.vain_generations > 1)
    harm += fmt::format("; {} generations fetched the same records, so check max.poll.interval.ms",
                        figures.vain_generations);
  DoubtWords gap;
  if (!count.lag && figures.commits_advance == CheckState::undecided)
    gap = {"a group made no commit, or none after the last fault"};
  return counted_check("commits", lag, harm, gap, count.lag && session.check_exit == 0);
}

Check check_progress(const Session& session, const FinalCount& count) {
  if (session.is_stuck)
    return application_check("progress", "the program had work left, but made no progress for over a minute");
  if (count.has_quit) {
    Check check = application_check("progress", "the service exited with 0, although it ran on in the first row");
    check.is_allowed = session.check_exit == 0;
    return check;
  }
  const std::int64_t unread = count.unread.value_or(0);
  DoubtWords gap;
  if (!count.lag) gap = {"a reader without commits does not show what it has processed", kAddCheck};
  if (unread > 0) gap = {"the first row left a part of the input unread too", kAddCheck};
  return counted_check("progress", count.must_read_all ? unread : 0,
                       counted(unread, "record") + " of the input left unread", gap, session.check_exit == 0);
}

}  // namespace

std::string shortfall_of(const Session& session) {
  if (!session.count) return "";
  for (const OutputCount& output : session.count->outputs) {
    if (output.found() < output.expected)
      return fmt::format("{} of the usual {} acknowledged{}",
                         output.found() == 0 ? "none" : "only " + grouped(static_cast<std::uint64_t>(output.found())),
                         counted(output.expected, "record"), output.topic.empty() ? "" : " in " + output.topic);
  }
  return "";
}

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
    checks = {check_lost(plan, outcome), check_duplicated(plan, outcome), check_abandoned(plan, outcome)};
    if (session.reordered) checks.push_back(check_reordered(plan, outcome, *session.reordered));
  }
  const ConsumerFigures& reads = outcome.impact.consumers[plan.config.consumer_index(plan.config.application)];
  if (reads.read + reads.skipped > 0) checks.push_back(check_skipped(plan, outcome, reads.skipped));
  const FinalCount count = session.count.value_or(FinalCount{});
  if (outcome.impact.application.has_group || count.lag)
    checks.push_back(check_commits(session, outcome.impact.application));
  const bool has_only_lag = count.unread == 0 && count.lag > 0;  // which the check of the commits reports
  if (session.is_stuck || count.has_quit || (count.unread && !has_only_lag))
    checks.push_back(check_progress(session, count));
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
