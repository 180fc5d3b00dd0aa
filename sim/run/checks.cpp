#include "sim/run/checks.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/kernel/number_words.h"
#include "sim/run/record_guards.h"

namespace sim {
namespace {

// "12", "at least 23.516 s in total (the longest episode took 8.004 s)", or "" if the value says nothing.
std::string amount_text(std::size_t harm, const Impact& impact) {
  const Measure measure = impact.harms[harm];
  if (!measure.is_exact() && (measure.value == 0 || measure.doubt == Doubt::never_succeeded)) return "";
  std::string text = measure.is_exact() ? "" : "at least ";
  if (!kHarmMeasures[harm].is_time()) return text + std::to_string(measure.value);
  text += measure.value > 0 && measure.value < 10'000 ? std::to_string(measure.value) + " µs"
                                                      : seconds_text(measure.value) + " s";
  if (measure.most != INT64_MAX) text += " and at most " + seconds_text(measure.most) + " s";
  const model::Duration longest = longest_episode(impact.episodes, harm);
  if (longest.us > 0 && measure.value - longest.us >= kNoticed.us)
    text += " in total (the longest episode took " + seconds_text(longest.us) + " s" + ")";
  return text;
}

DoubtWords why_absent(const Fault& fault) {
  constexpr std::string_view kCure = "change the trigger, or give the fault a time";
  if (fault.when) return {"the fact it waits for was not emitted", kCure};
  if (fault.when_state) return {"the state it waits for never became true", kCure};
  return {"the run ends before it", "choose a later --until"};
}

std::string why_idle(const Plan& plan, const AppliedFault& applied) {
  const FaultKind kind = plan.faults[applied.row].kind;
  if (kind == FaultKind::throttle) return "no topic and no reassignment names throttled replicas";
  if (plan.config.is_kraft() && traits_of(kind).is_asked) return "no active controller answered";
  if (applied.from.size() != 1 || applied.from != applied.to) return "nobody noticed it";
  return plan.config.name_of(applied.from.front()) + " is on both sides";
}

void add_fault_checks(const Plan& plan, const Outcome& outcome, std::vector<Check>& checks) {
  std::vector<const RecordedFault*> last(plan.faults.size());
  for (const RecordedFault& fault : outcome.faults) {
    if (!fault.applied.undo) last[fault.applied.row] = &fault;
  }
  for (std::size_t i = 0; i < last.size(); ++i) {
    const Fault& fault = plan.faults[i];
    const bool has_effect = last[i] != nullptr && last[i]->effect.any();
    if (has_effect && fault.line == 0 && fault.at < Time{0}) continue;
    Check check{Check::Subject::fault, i, fault.text.empty() ? std::string(name_of(fault.kind)) : fault.text};
    check.line = fault.line;
    if (has_effect) {
      check.state = CheckState::held;
    } else if (last[i] != nullptr) {
      check.reason = "had no effect: " + why_idle(plan, last[i]->applied);
      check.cure = "change its target or its time";
    } else {
      check.reason = fmt::format("never happened: {}", why_absent(fault).reason);
      check.cure = why_absent(fault).cure;
    }
    checks.push_back(std::move(check));
  }
}

std::string need_of(const model::Invariant& row, const Plan& plan, const Outcome& outcome) {
  if (!model::applies_in(row.modes, plan.config.is_kraft()))
    return plan.config.is_kraft() ? "ZooKeeper mode" : "KRaft mode";
  if (row.kind == model::InvariantKind::safety) return std::string(row.precondition);
  const bool is_undecided = outcome.invariants[static_cast<std::size_t>(model::id_of(row))].is_undecided;
  if (is_undecided && outcome.quiet.us < 0) return "all faults to end";
  const std::optional<Time> end = end_for_liveness(row, plan, outcome);
  if (!end) return "a cluster whose data takes no time";
  if (outcome.quiet.us < 0 || *end <= plan.until) return std::string(row.precondition);
  return fmt::format(R"(more than {} without a fault; "until": "{}s" gives it)", short_seconds(outcome.quiet),
                     end->us / 1'000'000);
}

Check check_invariant(const Plan& plan, const Outcome& outcome, std::size_t i) {
  const model::Invariant& row = model::invariants()[i];
  const InvariantResult& result = outcome.invariants[i];
  Check check{Check::Subject::invariant, i, std::string(row.name)};
  check.is_suspended = result.suspended && !result.broken;
  if (row.kind == model::InvariantKind::safety) check.if_broken = Verdict::safety_violated;
  if (result.broken) {
    const std::string where = result.breach.has_partition ? ", " + plan.config.name_of(result.breach.partition) : "";
    check.state = CheckState::broken;
    check.reason = fmt::format("at {} s{}: {}", seconds_text(result.at.us), where, result.breach.what);
    check.is_allowed = !result.promised || is_expected(plan, i);
  } else if (result.exposures > 0) {
    check.state = CheckState::held;
  } else if (std::ranges::contains(plan.exposes, model::id_of(row))) {
    check.reason = "was never exercised";
    check.cure = "needed: " + need_of(row, plan, outcome);
  } else {
    check.is_required = false;
  }
  return check;
}

// Returns a fault without an end that still impairs something, or nullptr.
const Fault* lasting_fault(const Plan& plan, const Outcome& outcome) {
  for (const ImpairmentSpan& span : spans_of(outcome.impairments)) {
    if (span.until != kNoEnd || span.what.fault == 0 || span.what.fault > outcome.faults.size()) continue;
    const Fault& fault = plan.faults[outcome.faults[span.what.fault - 1].applied.row];
    if (!fault.lasts && traits_of(fault).can_last()) return &fault;
  }
  return nullptr;
}

}  // namespace

ExpectationResult judge_limit(const Expectation& row, const Impact& impact, DoubtWords doubt) {
  const Measure measure = impact.harms[row.harm];
  const CheckState state = allows_any_amount(row) ? CheckState::held : check_limit(measure, row.least, row.most);
  const std::string amount = amount_text(row.harm, impact);
  ExpectationResult result{
      state != CheckState::undecided,
      state == CheckState::held,
      {},
      amount + (amount.empty() || doubt.reason.empty() ? "" : ", and ") + std::string(doubt.reason)};
  if (!result.decided) {
    result.cure = doubt.cure;
    result.needs_later_end = needs_later_end(measure.doubt);
  }
  const bool counts_late_records = row.harm == harm_index("longest_wait_us") ||
                                   (row.harm < kEpisodeKinds && is_client_wait(static_cast<EpisodeKind>(row.harm)));
  if (result.met && counts_late_records && 0 < row.most && row.most < kLate.us - 1)
    result.found += ", but a wait below 1 s does not count; write_p99 and read_p99 show such waits";
  return result;
}

Check check_expectation(const Plan& plan, const Outcome& outcome, std::size_t i) {
  const Expectation& row = plan.expectations[i];
  const ExpectationResult& result = outcome.expectations[i];
  Check check{Check::Subject::expectation, i, row.text, CheckState::undecided, result.found, result.cure};
  check.line = row.line;
  check.needs_later_end = result.needs_later_end;
  if (result.decided) check.state = result.met ? CheckState::held : CheckState::broken;
  if (check.state == CheckState::broken && check.reason.empty()) check.reason = "none";
  const std::optional<std::size_t> harm = limited_harm(row);
  if (!harm) return check;
  const std::int64_t value = outcome.impact.harms[*harm].value,
                     most = row.form == Expectation::Form::never ? 0 : row.most;
  check.amount = most == INT64_MAX || value < row.least ? row.least - value : value - most;
  return check;
}

std::optional<Time> end_for_liveness(const model::Invariant& row, const Plan& plan, const Outcome& outcome) {
  if (plan.config.data_takes_time && row.was_tested != nullptr) return std::nullopt;
  const bool had_faults = std::ranges::any_of(outcome.faults, [&](const RecordedFault& fault) {
    return plan.faults[fault.applied.row].kind != FaultKind::create_topic;
  });
  const Time end = plan.until - outcome.quiet + model::quiet_needed(row, plan.config, had_faults);
  return Time{(end.us + 999'999) / 1'000'000 * 1'000'000};
}

std::string cure_of_open_harm(const Plan& plan, const OpenHarm& harm) {
  if (harm.lasting_fault != nullptr)
    return fmt::format(R"(give "{}" an end, such as "for 30s")", harm.lasting_fault->text);
  const auto has_run_out = [&](const Start& start) {
    if (!plan.config.is_producer(start.node)) return false;
    const model::ProducerConfig& producer = plan.config.producer(start.node);
    return start.at + producer.due_after(producer.count - 1) + producer.interval < plan.until;
  };
  if (harm.has_recovered && model::has_any(plan.starts, has_run_out))
    return R"(keep the producers at work with a higher "count")";
  return plan.origins.has_open_end || harm.needs_chosen_end ? "choose a later --until"
                                                            : "leave out the end, or choose a later --until";
}

void name_cure_of_open_harms(const Plan& plan, Outcome& outcome) {
  if (plan.config.has_application()) return;  // a session ends with its command
  const Ending& ending = outcome.impact.ending;
  const bool has_recovered = ending.leaderless.empty() && ending.under_replicated.empty();
  for (ExpectationResult& result : outcome.expectations) {
    if (!result.needs_later_end) continue;
    const bool cuts_fault_short = outcome.last_fault > plan.until;
    result.cure =
        cure_of_open_harm(plan, cuts_fault_short ? OpenHarm{} : OpenHarm{lasting_fault(plan, outcome), has_recovered});
  }
}

void keep_checks_of_moment(const Plan& plan, std::vector<Check>& checks) {
  if (plan.schedule_shift.us == 0) return;
  std::erase_if(checks, [&](const Check& check) {
    if (check.subject == Check::Subject::expectation) return !limited_harm(plan.expectations[check.row]);
    // The run at the written times shows that each fault has an effect, and that each exposed invariant is exercised.
    const bool is_idle = check.state == CheckState::undecided && check.is_required;
    return is_idle && (check.subject == Check::Subject::fault || check.subject == Check::Subject::invariant);
  });
}

void add_mode_check(const Plan& plan, std::vector<Check>& checks) {
  if (!plan.origins.lacks_mode) return;
  checks.insert(checks.begin(), undecided_check("mode", R"(the file has no "mode", so it has run with ZooKeeper)",
                                                R"(add "mode": "zookeeper" or "kraft" to "cluster", or give --mode)"));
  checks.front().is_about_input = true;
}

std::vector<Check> checks_of(const Plan& plan, const Outcome& outcome) {
  std::vector<Check> checks;
  checks.reserve(outcome.expectations.size() + outcome.invariants.size());
  if (!outcome.impact.imbalances.empty())
    checks.push_back({Check::Subject::run, 0, "ledger", CheckState::broken, "the counts of records do not add up", "",
                      Verdict::internal_error});
  for (std::size_t i = 0; i < outcome.expectations.size(); ++i) checks.push_back(check_expectation(plan, outcome, i));
  add_fault_checks(plan, outcome, checks);
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    Check check = check_invariant(plan, outcome, i);
    if (prevents_pass(check) || model::applies_to(model::invariants()[i], plan.config))
      checks.push_back(std::move(check));
  }
  keep_checks_of_moment(plan, checks);
  add_mode_check(plan, checks);
  return checks;
}

}  // namespace sim
