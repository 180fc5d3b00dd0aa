#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>

#include "cli/arguments/shared_options.h"
#include "cli/commands/advice.h"
#include "cli/commands/commands.h"
#include "cli/commands/event_name.h"
#include "cli/commands/why_on_kafka.h"
#include "cli/output.h"
#include "cli/question.h"
#include "reports/run/answer.h"
#include "reports/run/assumptions.h"
#include "reports/run/check_words.h"
#include "reports/run/harm_table.h"
#include "reports/run/impact_words.h"
#include "reports/run/invariants.h"
#include "reports/run/limits.h"
#include "reports/run/log_words.h"
#include "reports/run/mechanism_words.h"
#include "reports/run/other_episodes.h"
#include "reports/story/waits.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "reports/why/episode_history.h"
#include "reports/why/violation_history.h"
#include "reports/why/why.h"
#include "scenarios/plan/harm_expectations.h"
#include "scenarios/plan/settings.h"
#include "sim/run/experiment/sample.h"
#include "sim/run/impact/mechanisms.h"
#include "sim/run/record_guards.h"
#include "sim/run/story_end.h"
#include "sim/run/story_facts.h"
#include "sim/why/causes_of_episodes.h"
#include "sim/why/explain.h"
#include "sim/why/wrong_step.h"
#include "tools/remedies/advice_report.h"
#include "tools/remedies/explained_harms.h"
#include "tools/remedies/follower_reads.h"

namespace cli {
namespace {

int refuse_question(const std::string& sentence) {
  std::string text;
  reports::append_wrapped(text, "fencepost why: " + sentence, 0, columns());
  print_error(text + "Try \"fencepost why --help\".\n");
  return kUsage;
}

// Returns the name of the first broken invariant, or "". A known gap of the release decides no verdict, so it is
// skipped.
std::string deciding_violation(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::optional<std::size_t> first;
  bool has_known_gap = false;
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    const sim::InvariantResult& result = outcome.invariants[i];
    if (reports::is_known_gap(plan, result, i)) {
      has_known_gap = true;
    } else if (result.broken && (!first || result.at < outcome.invariants[*first].at)) {
      first = i;
    }
  }
  if (!first) return "";
  return has_known_gap ? std::string(model::invariants()[*first].name) : "violation";
}

// Returns the event of a broken invariant of the user's. In KRaft mode, a partition_state without a leader counts as
// election_failed.
std::string breaking_event(const sim::Expectation& row, const sim::ExpectationResult& result, const sim::Plan& plan,
                           const sim::Outcome& outcome) {
  std::string own = std::string(model::fact_rows()[row.pattern.fact].name) + ":" + std::to_string(result.culprit);
  if (row.pattern.fact != model::kFactIndex<model::ElectionFailed> || !plan.config.is_kraft()) return own;
  std::int64_t number = 0;
  for (const sim::RecordedFact& told : outcome.facts) {
    const auto* changed = std::get_if<model::PartitionStateChanged>(&told.fact);
    if (changed == nullptr) continue;
    ++number;
    if (told.at == result.at && changed->state.leader == model::kNoNode &&
        sim::matches(row.pattern, plan.config, told.node, model::ElectionFailed{changed->partition}))
      return "partition_state:" + std::to_string(number);
  }
  return own;
}

// Returns the fact that broke the user's invariant of that name, or any of them for an empty name; else "".
std::string culprit_of(const sim::Plan& plan, const sim::Outcome& outcome, const std::string& name) {
  for (std::size_t i = 0; i < plan.expectations.size(); ++i) {
    const sim::Expectation& row = plan.expectations[i];
    if (row.is_invariant() && outcome.expectations[i].decided && !outcome.expectations[i].met &&
        (!sim::limited_harm(row) || outcome.expectations[i].culprit > 0) && (name.empty() || name == row.name))
      return breaking_event(row, outcome.expectations[i], plan, outcome);
  }
  return "";
}

// What went wrong: a broken invariant, or records that were lost, duplicated or reordered.
std::string default_event(const sim::Plan& plan, const sim::Outcome& outcome) {
  if (std::string violation = deciding_violation(plan, outcome); !violation.empty()) return violation;
  if (std::string culprit = culprit_of(plan, outcome, ""); !culprit.empty()) return culprit;
  if (!outcome.impact.losses.empty()) return "record_lost";
  if (!outcome.impact.misplaced.empty()) return std::string(model::name_of(outcome.impact.misplaced.front().fact));
  return std::ranges::any_of(outcome.invariants, &sim::InvariantResult::broken) ? "violation" : "";
}

// `event` names the kind, or is empty. The episodes have their proven causes. In a text, writes and reads may share
// one.
std::vector<sim::Episode> proven_episodes(const sim::Plan& plan, sim::Outcome& outcome, const std::string& event,
                                          bool is_text) {
  sim::prove_causes(plan, outcome);
  std::vector<sim::Episode> episodes = remedies::explained_episodes(plan, outcome, event);
  if (episodes.empty()) return {};
  if (is_text) sim::prove_timeouts(plan, scenarios::try_setting, episodes, outcome);
  std::vector<model::NodeId>& clients = episodes.front().clients;
  if (!is_text && !clients.empty() && plan.config.is_producer(clients.front()))
    std::erase_if(clients, [&](model::NodeId client) { return plan.config.is_consumer(client); });
  return episodes;
}

std::optional<sim::Episode> first_episode(const std::vector<sim::Episode>& episodes) {
  return episodes.empty() ? std::nullopt : std::optional(episodes.front());
}

std::string wrapped_lines(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) {
    if (!line.empty()) reports::append_wrapped(text, line, 0, columns());
  }
  return text;
}

// Tries remedies if the question is about a harm.
std::optional<remedies::Advice> advice_on(const WhyArguments& arguments, const LoadedPlan& loaded,
                                          const sim::Outcome& outcome) {
  const std::vector<std::size_t> harms =
      remedies::harms_to_cure(loaded.plan, outcome, episode_name_of(arguments.event));
  if (arguments.has_no_remedies || harms.empty() || !culprit_of(loaded.plan, outcome, "").empty()) return std::nullopt;
  return advice_for(arguments.run, loaded, outcome,
                    {harms, arguments.range, arguments.run.verbose || arguments.format == "json"});
}

std::string advice_text(const WhyArguments& arguments, const LoadedPlan& loaded, const sim::Outcome& outcome) {
  const std::optional<remedies::Advice> advice = advice_on(arguments, loaded, outcome);
  return advice ? "\n" + remedies::text_of_advice(*advice, arguments.run.verbose, columns()) : "";
}

// The history of a failed or repeated record does not say what the clients waited for.
std::string wait_text(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& harm, sim::Episode wait) {
  constexpr std::size_t kMostPhases = 4;
  if (!wait.faults.empty())
    std::erase_if(wait.reasons,
                  [&](const sim::EpisodeReason& one) { return std::ranges::contains(harm.reasons, one); });
  std::string text = "\n" + wrapped_lines({reports::episode_sentence(plan, outcome, wait)});
  std::vector<std::string> phases = reports::phase_lines(plan, wait);
  if (phases.size() > kMostPhases + 1) {
    phases.resize(kMostPhases);
    phases.emplace_back("  (run -v lists the later waits)");
  }
  for (const std::string& line : phases) text += reports::with_broken_lines(line + "\n", columns());
  return text + wrapped_lines({reports::total_with_other_episodes(plan, outcome, wait)});
}

// A partition that waits for its last replica needs an operator, even if another harm is worse.
std::string last_replica_text(const sim::Plan& plan, const sim::Outcome& outcome,
                              const std::vector<sim::Episode>& explained) {
  const auto names_replica = [](const sim::Episode& episode) {
    return model::has_any(episode.reasons, [](const sim::EpisodeReason& one) { return is_last_replica(one.kind); });
  };
  if (model::has_any(explained, names_replica)) return "";
  std::vector<sim::Episode> waits = reports::joint_episodes(outcome.impact.episodes);
  std::erase_if(waits, [&](const sim::Episode& one) { return sim::counts_records(one.kind) || !names_replica(one); });
  if (waits.empty()) return "";
  return wrapped_lines({reports::episode_sentence(plan, outcome, std::ranges::min(waits, sim::is_worse))});
}

bool has_trouble(const sim::Impact& impact) {
  return !impact.healthy_from || !impact.ending.dead_clients.empty() || !impact.server_waits.empty() ||
         !reports::redundancy_line(impact).empty();
}

std::string harmless_text(const sim::Plan& plan, const sim::Outcome& outcome) {
  const sim::Impact& impact = outcome.impact;
  const bool has_broken_check = std::ranges::count(outcome.checks, sim::CheckState::broken, &sim::Check::state) > 0;
  const bool is_unharmed = !has_broken_check && impact.ending.dead_clients.empty() && impact.server_waits.empty();
  return wrapped_lines({!is_unharmed          ? ""
                        : has_trouble(impact) ? "No record or client was harmed in this run."
                                              : "Nothing was harmed in this run."}) +
         wrapped_lines(reports::server_wait_lines(plan.config, impact)) +
         wrapped_lines({reports::clients_sentence(plan, outcome), reports::redundancy_line(impact),
                        reports::recovery_line(plan, outcome)}) +
         wrapped_lines(reports::caveat_lines(plan, outcome));
}

// Says what is known about a broken limit that no episode explains.
std::string unexplained_limit_text(const sim::Plan& plan, const sim::Outcome& outcome) {
  const std::size_t harm = sim::limited_harm(*remedies::broken_limits(plan, outcome).front()).value_or(0);
  std::vector<std::string> lines{"No record waited for over 1 s, so there is no wait to explain."};
  if (const std::optional<sim::Measure> calm = remedies::breach_without_faults(plan, outcome)) {
    lines = {fmt::format("No fault is the cause, because a run without faults breaks the limit too ({}).",
                         reports::harm_text(harm, *calm)),
             remedies::follower_delay_sentences(plan, outcome, harm, *calm)};
  } else if (sim::kHarmMeasures[harm].sufferer == sim::Sufferer::cluster) {
    lines = {reports::redundancy_line(outcome.impact), reports::recovery_line(plan, outcome)};
  }
  return wrapped_lines(lines) + wrapped_lines(reports::caveat_lines(plan, outcome));
}

// A limit or a long stop may have chosen another episode than the worst harm to records.
std::string other_record_harm(const sim::Plan& plan, const sim::Outcome& outcome,
                              const std::optional<sim::Episode>& explained) {
  const auto worst = std::ranges::min_element(outcome.impact.episodes, sim::is_worse);
  if (worst == outcome.impact.episodes.end() || !sim::counts_records(worst->kind)) return "";
  return explained && explained->kind == worst->kind
             ? ""
             : wrapped_lines({reports::episode_sentence(plan, outcome, *worst)});
}

// Says what the answer rests on. These lines count towards the length of a history.
std::string opening_text(const WhyArguments& arguments, const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<std::string> lines{reports::assumptions_sentence(plan), arguments.preface};
  const sim::Harms worst = arguments.range == nullptr ? outcome.impact.harms : worst_harms_of(*arguments.range);
  for (const std::string& note : reports::answer_notes(plan, worst))
    lines.push_back("note: " + reports::one_line(note));
  return wrapped_lines(lines);
}

// Returns the explanation of the worst episode, or of the worst one of the kind that `event` names. Returns "" if there
// is no episode of that kind, or if a broken invariant needs the chain of events.
std::string episode_answer(const WhyArguments& arguments, const LoadedPlan& loaded, sim::Outcome& outcome) {
  const std::string& event = arguments.event;
  const sim::Plan& plan = loaded.plan;
  const std::vector<sim::Episode> episodes = proven_episodes(plan, outcome, event, true);
  const std::optional<sim::Episode> worst = first_episode(episodes);
  const bool has_lost_disks = worst && worst->kind == sim::EpisodeKind::metadata_lost && !worst->faults.empty();
  if (event.empty() && !has_lost_disks && !deciding_violation(plan, outcome).empty()) return "";
  if (event.empty() && !culprit_of(plan, outcome, "").empty()) return "";
  std::string text;
  if (const auto complaints = reports::complaints_of(plan, outcome, loaded.path);
      event.empty() && !complaints.empty()) {
    // The history tells of a lost record, and needs the lines that its fact would take.
    const bool tells_loss = worst && worst->kind == sim::EpisodeKind::records_lost;
    const std::size_t length = tells_loss ? complaints.front().find("; found: record_lost") : std::string::npos;
    reports::append_wrapped(text, "The run does not pass: " + complaints.front().substr(0, length), 0, columns());
  }
  const bool has_limit = event.empty() && !remedies::broken_limits(plan, outcome).empty();
  if (!worst && has_limit) text += unexplained_limit_text(plan, outcome);
  const std::string other = event.empty() && (worst || has_limit)
                                ? other_record_harm(plan, outcome, worst) + last_replica_text(plan, outcome, episodes)
                                : "";
  if (!worst && !has_limit && event.empty() && default_event(plan, outcome).empty())
    text += harmless_text(plan, outcome);
  if (!worst && text.empty() && other.empty()) return "";
  text.insert(0, opening_text(arguments, plan, outcome));
  if (!worst) return text + other;
  if (event.empty() && !outcome.impact.ending.dead_clients.empty())
    text += wrapped_lines({reports::clients_sentence(plan, outcome)});
  if (event.empty() && !outcome.impact.ending.moving.empty())
    text += wrapped_lines({reports::capitalized(reports::recovery_line(plan, outcome))});
  if (arguments.run.quiet) {
    for (const sim::Episode& episode : episodes)
      text += wrapped_lines({reports::episode_sentence(plan, outcome, episode),
                             reports::total_with_other_episodes(plan, outcome, episode)});
    return text + other + wrapped_lines(reports::caveat_lines(plan, outcome));
  }
  if (!sim::counts_records(worst->kind))
    return reports::text_of_episode(plan, outcome, *worst, columns(), text) + (other.empty() ? "" : "\n" + other);
  return reports::text_of_episode(plan, sim::run(plan, {.keep_facts = true, .keep_record_facts = true}), *worst,
                                  columns(), text) +
         (episodes.size() > 1 ? wait_text(plan, outcome, *worst, episodes.back()) : "") +
         (other.empty() ? "" : "\n" + other);
}

// The reader gets the explanation while the remedies are tried.
int print_with_advice(const std::string& text, const WhyArguments& arguments, const LoadedPlan& loaded,
                      const sim::Outcome& outcome) {
  return print(text) && print(advice_text(arguments, loaded, outcome)) ? kGood : kUsage;
}

// "records_failed" is also the name of a fact, which comes first.
bool names_episode(const std::string& event) {
  for (std::size_t i = 0; i < sim::kEpisodeKinds; ++i) {
    const auto kind = static_cast<sim::EpisodeKind>(i);
    if (sim::name_of(kind) == event) return kind != sim::EpisodeKind::records_failed;
  }
  return false;
}

// Of a scenario with windows, a question about a harm or a violation is about the worst moment. This function changes
// the arguments and the plan to that moment. The number of an event has a meaning only in one run.
void choose_run(WhyArguments& arguments, Question& question) {
  sim::Plan& plan = question.loaded.plan;
  const std::string& event = arguments.event;
  const std::optional<std::size_t> harm = scenarios::find_harm(episode_name_of(event));
  const bool is_range = !seeds_of(arguments.run, plan);
  const bool is_about_trouble =
      harm || event.empty() || event == "violation" || model::find_invariant(event) != nullptr;
  arguments.repeat_options = options_for({plan.seed});
  if (is_range && !is_about_trouble) plan.notes.sentences.push_back(one_moment_note(plan));
  if (!is_about_trouble || !is_range) return;
  ask(arguments.run, {&question, 1},
      {.jobs = arguments.run.moment_jobs,
       .decides_verdict = !plan.expectations.empty(),
       .shortcuts = !harm || sim::is_ranked_by_sample(*harm) ? sim::Shortcuts::trials : sim::Shortcuts::none});
  const sim::Summary& summary = question.summary;
  const sim::Moment moment = harm ? worst_run_for(summary, *harm).moment : summary.worst_moment;
  arguments.repeat_options = options_for(moment);
  // The plan keeps its windows, because the remedies are tried at other moments too.
  arguments.run = at_moment(arguments.run, {moment.seed});
  plan = plan_at(plan, moment);
  arguments.range = &summary;
  arguments.preface = fmt::format("This is the worst of {}: {}", reports::runs_text(summary),
                                  reports::joined(arguments.repeat_options, " "));
}

// Answers a question about a harm that has not happened. If there are several moments, this one is their worst.
int report_absent_harm(const WhyArguments& arguments, const sim::Plan& plan, const sim::Outcome& outcome) {
  const std::size_t harm = scenarios::find_harm(episode_name_of(arguments.event)).value();
  const sim::Measure measure = outcome.impact.harms[harm];
  const std::string sentence =
      fmt::format("This run has no episode of the kind {} ({}: {}).", sim::kHarmMeasures[harm].name(),
                  sim::kHarmMeasures[harm].label, reports::harm_text(harm, measure));
  const std::optional<sim::Episode> worst = first_episode(remedies::explained_episodes(plan, outcome, ""));
  const std::string other = worst ? reports::episode_sentence(plan, outcome, *worst) : "";
  const std::string text = opening_text(arguments, plan, outcome) + wrapped_lines({sentence, other}) +
                           wrapped_lines(reports::caveat_lines(plan, outcome));
  return print(text) ? kGood : kUsage;
}

// Whether the event names a kind of episode, or the fact of a harmed record that the run lacks.
bool is_harm_without_fact(const std::string& event, const sim::Outcome& outcome) {
  const auto is_fact = [&](const sim::RecordedFact& told) { return model::name_of(told.fact) == event; };
  return (event == "records_failed" || names_episode(episode_name_of(event))) &&
         !model::has_any(outcome.facts, is_fact);
}

int explain_run(const WhyArguments& arguments, const LoadedPlan& loaded) {
  const sim::Plan& plan = loaded.plan;
  if (arguments.format == "text" && (arguments.event.empty() || names_episode(arguments.event))) {
    sim::Outcome outcome = sim::run_for_story(plan);
    const std::string text = episode_answer(arguments, loaded, outcome);
    if (!text.empty()) return print_with_advice(text, arguments, loaded, outcome);
    if (!arguments.event.empty()) return report_absent_harm(arguments, plan, outcome);
  }
  sim::CausalRun run = sim::run_with_causes(plan);
  std::string event = arguments.event.empty() ? default_event(plan, run.outcome) : arguments.event;
  if (!event.empty() && std::ranges::count(plan.expectations, event, &sim::Expectation::name) > 0) {
    event = culprit_of(plan, run.outcome, event);
    if (event.empty()) return refuse_question(arguments.event + " holds in this run");
  }
  // The chain of events does not show what happened to a harmed record, so the worst episode of that kind comes with
  // it.
  const bool is_json = arguments.format == "json";
  const std::string kind = is_json && arguments.event.empty() ? "" : episode_name_of(event);
  const auto write_advice = [&](reports::JsonWriter& json) {
    json.list("repeat_options", arguments.repeat_options);
    remedies::write_advice(json, advice_on(arguments, loaded, run.outcome).value_or(remedies::Advice{}));
  };
  const auto episode = is_json || arguments.format == "text"
                           ? first_episode(proven_episodes(plan, run.outcome, kind, !is_json))
                           : std::nullopt;
  const bool has_no_chain = is_harm_without_fact(event, run.outcome);
  if (is_json && (event.empty() || has_no_chain)) {
    const std::string question(episode ? sim::name_of(episode->kind) : event);
    return print(reports::json_of_why(plan, run, {}, question, nullptr, episode, write_advice)) ? kGood : kUsage;
  }
  if (arguments.format == "text" && has_no_chain && !episode) return report_absent_harm(arguments, plan, run.outcome);
  if (event.empty()) {
    return refuse_question("which EVENT? Every invariant held and no record was lost; the facts of this run are: " +
                           reports::joined(told_facts(run), ", "));
  }
  const NamedEvent named = find_event(plan, run, event);
  if (named.question.empty()) return refuse_question(named.wrong);
  const sim::Explanation explanation = sim::explain(plan, run, named.asked);
  if (arguments.format == "mermaid") return print(reports::mermaid_of_why(plan, run, explanation)) ? kGood : kUsage;
  if (arguments.format == "dot") return print(reports::dot_of_why(plan, run, explanation)) ? kGood : kUsage;
  const sim::Finding& finding = named.asked.finding;
  const std::optional<sim::WrongStep> wrong =
      finding.kind == sim::Finding::Kind::breach ? sim::wrong_step_of(plan, run, finding.invariant) : std::nullopt;
  const reports::WhyOptions options{is_coloured(arguments.run.colour), columns(), named.question,
                                    finding.kind == sim::Finding::Kind::state, wrong ? &*wrong : nullptr};
  std::string text = is_json ? "" : opening_text(arguments, plan, run.outcome);
  if (is_json) {
    text = reports::json_of_why(plan, run, explanation, named.question, options.wrong_step, episode, write_advice);
  } else if (arguments.event.empty() && finding.kind == sim::Finding::Kind::breach) {
    text = reports::text_of_violation(plan, run, explanation, options.wrong_step, columns(), text);
  } else {
    if (episode) text = reports::text_of_episode(plan, run.outcome, *episode, columns(), text) + "\n";
    text += reports::text_of_why(plan, run, explanation, options);
  }
  if (!is_json && !episode) text += wrapped_lines(reports::caveat_lines(plan, run.outcome));
  if (!is_json) return print_with_advice(text, arguments, loaded, run.outcome);
  return print(text) ? kGood : kUsage;
}

int why_command(const WhyArguments& asked) {
  if (asked.run.is_on_kafka) return why_on_kafka(asked);
  LoadedPlans plans = load_plans(asked.run, Notes::left_to_caller);
  if (plans.exit != kGood) return plans.exit;
  WhyArguments arguments = asked;
  Question question{std::move(plans.plans.front())};
  choose_run(arguments, question);
  question.loaded.plan = with_story_end(std::move(question.loaded.plan));
  if (arguments.format != "text") print_notes(question.loaded.plan);
  return explain_run(arguments, question.loaded);
}

constexpr const char* kWhyHelp = R"(
Explains one event of a run, step by step from the faults to the event. To find out which faults are
necessary, the command runs the scenario again without each of them. For a broken safety invariant,
the command first shows the step that made the state wrong.

EVENT has one of six forms.
  3130                the number of an event, as --trace prints it
  controller_elected  the last fact with this name; controller_elected:2 is the second one
  leader-complete     a broken invariant (fencepost describe invariants)
  violation           the first broken invariant
  'isr(t-0) at 12s'   a state at a given time
  writes_stopped      the worst episode of this kind (docs/reference/output.md); text or JSON

Without EVENT, the command briefly explains the first broken invariant, or else the worst episode:
the history of a typical harmed record, or what the clients waited for. If a fault has a window or
no time, the command explains the worst moment, unless --seed chooses one.

For a harm, the command then tries an operator's actions, designs, timeouts and a newer release.
It lists up to three changes that remove at least a quarter of the harm, each with its price.

--on-kafka plays the scenario on Kafka's own code, and EVENT is then an invariant or a harm. For a
broken invariant, the command prints the faults, and the 60 most relevant requests, log lines and
changes of the partitions, servers and clients concerned; -v prints all. A request appears when it
is answered, without its default values. "stored" marks committed metadata. For a harm, the model
chooses up to three remedies, and each gets one play.

Examples:
  fencepost why --fault 'cut b2 from b1 at 20s for 60s'
  fencepost why zombie-controller controller_elected
  fencepost why zombie-controller 'leader(t-1) at 20s'
  fencepost why zombie-controller truncates --format mermaid
  fencepost why unclean-by-hand record_lost:1 --format dot
  fencepost why bug-skipped-epoch --on-kafka)";

}  // namespace

constexpr Command kWhyCommand = make_command<WhyArguments, add_why_options, read_why, why_command>(
    {"why", Task::run_and_test, "explain a harm or an event, and try what helps", kWhyHelp});

}  // namespace cli
