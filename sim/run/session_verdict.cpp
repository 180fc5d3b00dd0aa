#include "sim/run/session_verdict.h"

#include <algorithm>

#include "sim/kernel/harm_measures.h"
#include "sim/kernel/session.h"

namespace sim {
namespace {

// A client cannot send to a dead leader, so a request that came just before the fault or has waited through it counts.
bool meets_period(const SessionInput& input, Time from, Time until) {
  const auto* fetch = std::get_if<model::FetchRequest>(&input.request);
  const model::Duration age = input.ages.empty() ? model::Duration{} : std::ranges::max(input.ages);
  return is_traffic(input) && input.at - age <= until &&
         from <= input.at + kLate + (fetch == nullptr ? model::Duration{} : fetch->max_wait);
}

}  // namespace

std::vector<std::size_t> faults_without_traffic(const Plan& plan, const Outcome& outcome) {
  const std::vector<SessionInput>& inputs = plan.session->inputs;
  std::vector<std::size_t> idle;
  for (std::size_t i = 0; i < outcome.faults.size(); ++i) {
    const AppliedFault& applied = outcome.faults[i].applied;
    const Fault& fault = plan.faults[applied.row];
    if (applied.undo || applied.at < Time{0} || fault.kind == FaultKind::start || fault.kind == FaultKind::resume ||
        fault.kind == FaultKind::heal)
      continue;
    const Time until = fault.lasts ? applied.at + *fault.lasts : plan.until;
    const auto meets = [&](const SessionInput& input) { return meets_period(input, applied.at, until); };
    const auto is_later = [&](const SessionInput& input) {
      return input.kind == SessionInput::Kind::request && input.at >= applied.at;
    };
    if (std::ranges::none_of(inputs, meets) || std::none_of(inputs.rbegin(), inputs.rend(), is_later))
      idle.push_back(i);
  }
  return idle;
}

void add_session_checks(const Plan& plan, Outcome& outcome, std::vector<RunCheck>& checks) {
  const Session& session = *plan.session;
  for (std::size_t i = 0; i < plan.expectations.size(); ++i) {
    const Expectation& row = plan.expectations[i];
    outcome.losses_are_expected |= row.form == Expectation::Form::harm && row.harm == harm_index("records_lost") &&
                                   row.most > 0 && (outcome.expectations[i].met || !outcome.expectations[i].decided);
  }
  if (session.fingerprint != outcome.fingerprint) {
    checks.clear();  // they are about another run
    return;
  }
  if (severity_of(verdict_of(checks)) >= severity_of(Verdict::safety_violated)) return;
  for (std::size_t i = plan.config.modelled_producers(); i < outcome.impact.producers.size(); ++i)
    outcome.failing_loss += outcome.losses_are_expected ? 0 : outcome.impact.producers[i].lost;
  if (session.command_exit) checks.push_back(broken_if(*session.command_exit != 0));
  checks.push_back(undecided_unless(std::ranges::any_of(session.inputs, is_traffic)));
  checks.push_back(undecided_unless(faults_without_traffic(plan, outcome).empty()));
  checks.push_back(undecided_unless(std::ranges::none_of(session.refusals, &Refusal::blocks)));
  checks.push_back(undecided_unless(session.awaited_topics.empty()));
  // A late, exhausted or interrupted simulator can make a command or an expectation fail, but it cannot invent a loss.
  if (session.behind >= kBehindMax || !session.limit.empty() || session.command_stop == CommandStop::interrupted)
    checks = {RunCheck{}};
  checks.push_back(broken_if(outcome.failing_loss > 0));
}

}  // namespace sim
