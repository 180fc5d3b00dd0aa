#include "sim/run/session_verdict.h"

#include <algorithm>

#include "sim/kernel/session.h"
#include "sim/run/application_checks.h"

namespace sim {
namespace {

// A client cannot send to a dead leader, so a request that came just before the fault or has waited through it counts.
bool meets_period(const SessionInput& input, Time from, Time until) {
  const auto* fetch = std::get_if<model::FetchRequest>(&input.request);
  const model::Duration age = input.ages.empty() ? model::Duration{} : std::ranges::max(input.ages);
  return is_traffic(input) && input.at - age <= until &&
         from <= input.at + kLate + (fetch == nullptr ? model::Duration{} : fetch->max_wait);
}

// `idle_max`: a broken connection counts only if it was in use so shortly before.
bool is_hindered(const Outcome& outcome, Time from, Time until, std::optional<model::Duration> idle_max) {
  return std::ranges::any_of(outcome.impact.application.hindrances, [&](const ApplicationFigures::Hindrance& one) {
    return from <= one.at && one.at <= until && (!idle_max || (one.idle && *one.idle <= *idle_max));
  });
}

bool has_traffic_during(const Plan& plan, const Outcome& outcome, Time from, Time until) {
  const std::vector<SessionInput>& inputs = plan.session->inputs;
  // Whoever types a fault goes on to try it, and a closed port shows no attempt.
  if (plan.session->name.empty() && is_hindered(outcome, from, until, std::nullopt)) return true;
  const auto meets = [&](const SessionInput& input) { return meets_period(input, from, until); };
  const auto is_later = [&](const SessionInput& input) {
    return input.kind == SessionInput::Kind::request && input.at >= from;
  };
  return std::ranges::any_of(inputs, meets) &&
         (std::any_of(inputs.rbegin(), inputs.rend(), is_later) || is_hindered(outcome, from, until, kLate));
}

bool is_unrelated(const Plan& plan, const Outcome& outcome, const AppliedFault& applied) {
  const model::ClusterConfig& config = plan.config;
  const auto is_unused = [&](model::NodeId node) {
    return config.is_broker(node) &&
           std::ranges::none_of(outcome.impact.application.partitions, [&](model::PartitionId id) {
             const auto number = static_cast<std::size_t>(config.partitions[index(id)].number);
             return model::is_among(config.topic_of(id).assignment[number], node);
           });
  };
  const auto are_unused = [&](const std::vector<model::NodeId>& nodes) {
    return !nodes.empty() && std::ranges::all_of(nodes, is_unused);
  };
  // A reassignment changes the replicas, and a broker may be the controller.
  if (std::ranges::count(plan.faults, FaultKind::reassign, &Fault::kind) > 0 ||
      applied.note.find("controller") != std::string::npos)
    return false;
  return are_unused(applied.who) || are_unused(applied.from) || are_unused(applied.to);
}

bool is_felt(const Plan& plan, const Outcome& outcome, Time from) {
  constexpr model::Duration kInUse = model::seconds(5);  // longer than the default interval of heartbeats
  return is_hindered(outcome, from, plan.until, kInUse) ||
         std::ranges::any_of(outcome.impact.episodes,
                             [&](const Episode& episode) { return !episode.clients.empty() && episode.until > from; });
}

// A lone fault must concern the application. Among several, one that does is enough, as in a rolling restart.
void add_untested_faults(const Plan& plan, const Outcome& outcome, std::vector<Untested>& untested) {
  using enum Untested::Kind;
  const Session& session = *plan.session;
  std::optional<std::size_t> first;
  bool is_related = false;
  for (std::size_t i = 0; i < outcome.faults.size(); ++i) {
    const AppliedFault& applied = outcome.faults[i].applied;
    const Fault& fault = plan.faults[applied.row];
    if (applied.undo || applied.at < Time{0} || fault.kind == FaultKind::start || fault.kind == FaultKind::resume ||
        fault.kind == FaultKind::heal)
      continue;
    first = first.value_or(i);
    is_related |= !is_unrelated(plan, outcome, applied);
    if (session.drill.empty() &&
        !has_traffic_during(plan, outcome, applied.at, fault.lasts ? applied.at + *fault.lasts : plan.until))
      untested.push_back({idle_fault, i});
  }
  if (first && !is_related) untested.push_back({unrelated_fault, *first});
  if (session.drill.empty() || session.drill == kHealthyRow || !session.application_faults.empty()) return;
  if (!first) untested.push_back({row_not_struck});
  if (first && !is_felt(plan, outcome, outcome.faults[*first].applied.at)) untested.push_back({unfelt_fault, *first});
}

}  // namespace

std::vector<Untested> untested_in(const Plan& plan, const Outcome& outcome) {
  using enum Untested::Kind;
  const Session& session = *plan.session;
  const auto last_traffic = std::find_if(session.inputs.rbegin(), session.inputs.rend(), is_traffic);
  if (last_traffic == session.inputs.rend()) return {{no_traffic}};
  std::vector<Untested> untested;
  const std::int64_t read = outcome.impact.consumers[plan.config.consumer_index(plan.config.application)].read;
  if (session.has_feed && outcome.impact.application.fed_and_fetched == 0) untested.push_back({feed_unread});
  if (!session.drill.empty() && !session.has_feed && session.writers.empty() && read == 0) return {{no_records}};
  if (session.has_check && !session.check_exit) untested.push_back({check_unfinished});
  add_untested_faults(plan, outcome, untested);
  for (std::size_t i = 0; i < session.application_faults.size(); ++i) {
    const ApplicationFault& fault = session.application_faults[i];
    if (!fault.at) untested.push_back({not_struck, i});
    if (fault.at && last_traffic->at < *fault.at + fault.lasts) untested.push_back({not_resumed, i});
  }
  return untested;
}

void add_session_checks(const Plan& plan, Outcome& outcome, std::vector<RunCheck>& checks) {
  const Session& session = *plan.session;
  outcome.losses_are_expected |= allows_harm(plan, outcome, "records_lost");
  if (session.fingerprint != outcome.fingerprint) {
    checks.clear();  // they are about another run
    return;
  }
  if (severity_of(verdict_of(checks)) >= severity_of(Verdict::safety_violated)) return;
  for (std::size_t i = plan.config.modelled_producers(); i < outcome.impact.producers.size(); ++i)
    outcome.failing_loss += outcome.losses_are_expected ? 0 : outcome.impact.producers[i].lost;
  if (session.command_exit) checks.push_back(broken_if(*session.command_exit != 0));
  for (const ApplicationCheck& check : application_checks(plan, outcome)) {
    if (session.is_strict || check.kind == ApplicationCheck::Kind::check) checks.push_back(broken_if(check.fails()));
  }
  checks.push_back(undecided_unless(untested_in(plan, outcome).empty()));
  checks.push_back(undecided_unless(std::ranges::none_of(session.refusals, &Refusal::blocks)));
  checks.push_back(undecided_unless(session.awaited_topics.empty()));
  // A late, exhausted or interrupted simulator can make a command or an expectation fail, but it cannot invent a loss.
  if (session.behind >= kBehindMax || !session.limit.empty() || session.command_stop == CommandStop::interrupted)
    checks = {RunCheck{}};
  checks.push_back(broken_if(outcome.failing_loss > 0));
}

}  // namespace sim
