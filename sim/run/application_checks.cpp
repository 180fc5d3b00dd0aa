#include "sim/run/application_checks.h"

#include <algorithm>

#include "sim/kernel/harm_measures.h"
#include "sim/kernel/session.h"

namespace sim {
namespace {

ApplicationCheck counted_check(ApplicationCheck::Kind kind, std::int64_t records, bool is_visible, bool is_allowed) {
  if (records > 0) return {kind, CheckState::broken, records, is_allowed};
  return {kind, is_visible ? CheckState::held : CheckState::undecided};
}

bool expects_fact(const Plan& plan, std::string_view fact) {
  return std::ranges::any_of(plan.expectations, [&](const Expectation& row) {
    return row.form == Expectation::Form::fact && model::fact_rows()[row.pattern.fact].name == fact;
  });
}

// A service that a signal has ended has not reported on its last records, but it has gone on after the earlier ones.
ApplicationCheck check_abandoned(const Plan& plan, const Outcome& outcome) {
  const Session& session = *plan.session;
  const ApplicationFigures& figures = outcome.impact.application;
  const bool reports_success = session.name.empty() || session.command_exit == 0;
  const bool is_visible = session.unacknowledged && figures.unclear + figures.left_at_end == 0 &&
                          !figures.may_have_dropped &&
                          std::ranges::count(session.writers, model::Acks::none, &SessionWriter::acks) == 0;
  return counted_check(ApplicationCheck::Kind::abandoned,
                       figures.passed_over + (reports_success ? figures.left_at_end : 0), is_visible,
                       allows_harm(plan, outcome, "records_failed") || expects_fact(plan, "records_failed"));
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

std::vector<ApplicationCheck> application_checks(const Plan& plan, const Outcome& outcome) {
  using enum ApplicationCheck::Kind;
  if (!plan.config.has_application() || plan.session->fingerprint != outcome.fingerprint) return {};
  const Session& session = *plan.session;
  const Impact& impact = outcome.impact;
  const ApplicationFigures& figures = impact.application;
  std::vector<ApplicationCheck> checks;
  if (!session.writers.empty()) {
    std::int64_t missing = 0, copies = 0;
    for (std::size_t i = plan.config.modelled_producers(); i < impact.producers.size(); ++i) {
      missing += impact.producers[i].lost;
      copies += impact.producers[i].duplicated;
    }
    checks.push_back(
        counted_check(lost, missing, impact.harms[harm_index("records_lost")].is_exact(), outcome.losses_are_expected));
    checks.push_back(
        counted_check(duplicated, copies, impact.harms[harm_index("records_duplicated")].is_exact(),
                      allows_harm(plan, outcome, "records_duplicated") || expects_fact(plan, "record_duplicated")));
    if (session.command_exit.value_or(0) == 0) checks.push_back(check_abandoned(plan, outcome));
  }
  const ConsumerFigures& reads = impact.consumers[plan.config.consumer_index(plan.config.application)];
  if (reads.read + reads.skipped > 0)
    checks.push_back(counted_check(skipped, reads.skipped,
                                   figures.has_group && impact.harms[harm_index("records_skipped")].is_exact(),
                                   allows_harm(plan, outcome, "records_skipped")));
  if (figures.has_group) checks.push_back({commits, figures.commits_advance, figures.behind_commit});
  if (session.is_stuck) checks.push_back({progress, CheckState::broken});
  if (session.check_exit) checks.push_back({check, session.check_exit == 0 ? CheckState::held : CheckState::broken});
  return checks;
}

}  // namespace sim
