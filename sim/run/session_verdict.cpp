#include "sim/run/session_verdict.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/base/stable_sort.h"
#include "sim/kernel/number_words.h"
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

bool is_unrelated(const Plan& plan, const Outcome& outcome, const RecordedFault& recorded) {
  const AppliedFault& applied = recorded.applied;
  const model::ClusterConfig& config = plan.config;
  const auto is_unused = [&](model::NodeId node) {
    return config.is_broker(node) &&
           std::ranges::none_of(outcome.impact.application.partitions, [&](model::PartitionId id) {
             const auto number = static_cast<std::size_t>(config.partitions[index(id)].number);
             return std::ranges::contains(config.topic_of(id).assignment[number], node);
           });
  };
  const auto are_unused = [&](const std::vector<model::NodeId>& nodes) {
    return !nodes.empty() && std::ranges::all_of(nodes, is_unused);
  };
  // A reassignment changes the replicas, and a broker may be the controller.
  if (std::ranges::count(plan.faults, FaultKind::reassign, &Fault::kind) > 0 ||
      std::ranges::contains(applied.who.empty() ? applied.from : applied.who, recorded.controller))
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
void add_untested_faults(const Plan& plan, const Outcome& outcome, std::vector<Check>& checks) {
  const Session& session = *plan.session;
  const auto dated = [&](const AppliedFault& applied) {
    return fmt::format(R"("{}" at {} s)", plan.faults[applied.row].text, seconds_text(applied.at.us));
  };
  const Time end = outcome.impact.application_end.value_or(plan.until);
  const AppliedFault* first = nullptr;
  bool is_related = false;
  for (const RecordedFault& recorded : outcome.faults) {
    const AppliedFault& applied = recorded.applied;
    const Fault& fault = plan.faults[applied.row];
    if (applied.undo || applied.at < Time{0} || fault.kind == FaultKind::start || fault.kind == FaultKind::resume ||
        fault.kind == FaultKind::heal)
      continue;
    if (first == nullptr) first = &applied;
    is_related |= !is_unrelated(plan, outcome, recorded);
    if (!session.drill.empty() ||
        has_traffic_during(plan, outcome, applied.at, fault.lasts ? applied.at + *fault.lasts : plan.until))
      continue;
    const std::string cause =
        end <= applied.at ? fmt::format(", because it had ended at {} s", seconds_text(end.us)) : "";
    checks.push_back(undecided_check("fault", "the application neither wrote nor read during " + dated(applied) + cause,
                                     "move the fault, or let the application work for longer"));
  }
  if (first != nullptr && !is_related)
    checks.push_back(undecided_check("fault",
                                     dated(*first) + " hit no broker that holds a partition of the application",
                                     "name a role, such as leader(t-0)"));
  const auto is_planned = [](const ApplicationFault& fault) { return fault.kind != ApplicationFault::Kind::exit; };
  if (session.drill.empty() || session.drill == kHealthyRow ||
      std::ranges::any_of(session.application_faults, is_planned))
    return;
  if (first != nullptr && !session.application_faults.empty()) return;
  if (first == nullptr || !is_felt(plan, outcome, first->at))
    checks.push_back(
        undecided_check("fault", "the program never felt the failure", "let it write or read for some seconds longer"));
}

void add_untested(const Plan& plan, const Outcome& outcome, std::vector<Check>& checks) {
  const Session& session = *plan.session;
  const auto last_traffic = std::find_if(session.inputs.rbegin(), session.inputs.rend(), is_traffic);
  if (last_traffic == session.inputs.rend())
    return checks.push_back(undecided_check(
        "traffic", "the application neither wrote nor read",
        session.drill.empty() ? "" : "let it connect to KAFKA_BOOTSTRAP_SERVERS, and give a reader --feed TOPIC"));
  const std::int64_t read = outcome.impact.consumers[plan.config.consumer_index(plan.config.application)].read;
  if (!session.drill.empty() && !session.has_feed && session.writers.empty() && read == 0)
    return checks.push_back(undecided_check("traffic", "the application found no record to read", "add --feed TOPIC"));
  if (session.has_feed && outcome.impact.application.fed_and_fetched == 0)
    checks.push_back(undecided_check("traffic", "the application fetched no record of the feed",
                                     "give --feed a topic that it reads"));
  if (session.has_check && !session.check_exit)
    checks.push_back(undecided_check("check", "--check did not run to its end"));
  add_untested_faults(plan, outcome, checks);
  const std::string shortfall = shortfall_of(session);
  if (!shortfall.empty() && session.check_exit != 0)
    checks.push_back(undecided_check(
        "output", shortfall, session.has_check ? "" : "if the program need not write them all, let --check decide"));
  for (const ApplicationFault& fault : session.application_faults) {
    const std::string quoted = '"' + fault.text + '"';
    if (!fault.at)
      checks.push_back(
          undecided_check("fault", quoted + " never happened", "let the application work and commit for longer"));
    // A service may have finished its work before its restart.
    const bool must_return = fault.kind == ApplicationFault::Kind::crash || fault.kind == ApplicationFault::Kind::pause;
    if (must_return && fault.at && last_traffic->at < *fault.at + fault.lasts)
      checks.push_back(undecided_check("traffic", "the application neither wrote nor read after " + quoted,
                                       "let it wait longer than its session.timeout.ms"));
  }
}

void add_command_end(const Session& session, std::vector<Check>& checks) {
  if (session.command_stop != CommandStop::interrupted) {
    if (session.command_exit.value_or(0) == 0) return;
    const std::string end = session.command_stop == CommandStop::killed
                                ? " did not end on SIGTERM, and needed SIGKILL"
                                : fmt::format(" ended with exit code {}", session.command_exit.value_or(0));
    checks.push_back({Check::Subject::run, 0, "command", CheckState::broken,
                      session.name + end + (session.last_error.empty() ? "" : ": " + session.last_error)});
  } else if (session.command_exit) {
    checks.push_back(undecided_check("command", "--check was interrupted before it had ended"));
  } else if (session.has_check) {
    // A command that was stopped at --until has no exit code either, so the signal may have reached either process.
    checks.push_back(undecided_check(
        "command", "the session was interrupted before --check had ended; --check runs after the command"));
  } else {
    checks.push_back(undecided_check("command", session.name + " was interrupted before it had ended",
                                     "let it end, or stop it with --until"));
  }
}

void add_simulator_limits(const Session& session, std::vector<Check>& checks) {
  const auto add = [&](const std::string& reason) { checks.push_back(undecided_check("simulator", reason)); };
  const auto blocking = std::ranges::find(session.refusals, true, &Refusal::blocks);
  if (!session.limit.empty()) {
    add("the session reached its limit of " + session.limit);
  } else if (blocking != session.refusals.end()) {
    checks.push_back(
        undecided_check("simulator", "the simulator refused the application: " + blocking->sentence,
                        "let the program do without that, or run a Java program with --on-kafka --client"));
  }
  if (!session.awaited_topics.empty())
    add("a fault or an expectation names " + first_few(session.awaited_topics, "topics") + ", which nobody created");
  if (session.behind >= kBehindMax)
    add(fmt::format("the simulation fell {} behind the clock, so the clients' timeouts did not fit the cluster",
                    short_seconds(session.behind)));
}

}  // namespace

void add_session_checks(const Plan& plan, Outcome& outcome) {
  const Session& session = *plan.session;
  std::vector<Check>& checks = outcome.checks;
  outcome.losses_are_expected |= allows_harm(plan, outcome, "records_lost");
  if (session.fingerprint != outcome.fingerprint) {
    // The other checks are about another run.
    checks = {undecided_check(
        "replay",
        fmt::format("this replay differs from the session, whose fingerprint was {}, so its figures are not valid; "
                    "the file was edited, or another version of Fencepost saved it",
                    hex16(session.fingerprint.value_or(0))),
        session.stored.verdict.empty() ? "" : "`run` shows the stored result")};
    return;
  }
  const bool is_model_wrong = verdict_of(checks) >= Verdict::safety_violated;
  add_command_end(session, checks);
  add_simulator_limits(session, checks);
  add_untested(plan, outcome, checks);
  std::ranges::move(application_checks(plan, outcome), std::back_inserter(checks));
  model::stable_sort(checks, {}, &Check::subject);
  if (is_model_wrong) return;
  // A late, exhausted or interrupted simulator can make a command or an expectation fail, but it cannot invent a loss.
  const bool is_distorted =
      session.behind >= kBehindMax || !session.limit.empty() || session.command_stop == CommandStop::interrupted;
  for (Check& check : checks) {
    const bool is_loss = check.subject == Check::Subject::application && check.name == "lost";
    if (is_loss && prevents_pass(check)) outcome.failing_loss = check.amount;
    if (!is_loss && is_distorted) check.if_broken = Verdict::undecided;
    // A drill asks whether the program felt its failure as a whole, of which a reset may have found no connection.
    if (check.subject == Check::Subject::fault && !session.drill.empty()) check.is_required = false;
  }
}

}  // namespace sim
