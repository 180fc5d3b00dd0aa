#include "cli/kafka/kafka_case.h"

#include <fmt/format.h>

#include <set>
#include <utility>

#include "cli/kafka/low_rate.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/question.h"
#include "cli/scenario_file.h"
#include "kafka/script/played_scenario.h"
#include "kafka/script/refusals.h"
#include "kafka/script/script.h"
#include "kafka/verdict/kafka_settings.h"
#include "kafka/verdict/kafka_suite.h"
#include "reports/run/check_words.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/plan/settings.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/experiment/aimed_races.h"
#include "sim/run/record_guards.h"

namespace cli {
namespace {

constexpr std::uint64_t kPlayedMoments = 3;

bool has_limit(const sim::Plan& plan) {
  return model::has_any(plan.expectations, [](const sim::Expectation& row) { return limited_harm(row).has_value(); });
}

bool has_moved(const sim::Plan& plan, const sim::Moment& moment) {
  return plan.schedule && moment.times.back() != plan.schedule->first;
}

// The seed alone gives the times of any other play.
bool needs_moment_option(const sim::Plan& plan, const sim::Moment& moment) {
  return moment.race != sim::Race::none || has_moved(plan, moment);
}

// `play` is the last planned one, and the summary does not have it yet.
void pursue_races(KafkaCase& one, JudgedPlay& play, const scenarios::PlayEvidence& evidence) {
  sim::Summary so_far = one.summary;
  add_play(so_far, play.moment, play.outcome, evidence);
  const std::vector<sim::WantedRace> unmet = unmet_races(one.plan, so_far, one.watched);
  if (unmet.empty() || so_far.worst.verdict > sim::Verdict::undecided) return;
  if (one.races.empty()) one.races = attempts_on_kafka(one.plan, unmet, one.watched);
  if (one.plays < one.watched.size() + one.races.size()) {
    ++one.plays;
  } else {
    doubt_missed_races(one.plan, unmet, play.outcome);
  }
}

// `unchanged` is the plan before --set. Only the warnings that are true of Kafka too are kept or printed.
void sort_warnings(KafkaCase& one, sim::Plan unchanged, const scenarios::Value& played, Notes notes) {
  const auto is_of_model = [&](const auto& problem) {
    return concerns_only_model(problem.code, problem.message, played);
  };
  std::erase_if(one.tested.problems, is_of_model);
  for (std::vector<scenarios::Problem>& warnings : scenarios::apply_settings(unchanged, one.settings)) {
    std::erase_if(warnings, is_of_model);
    if (notes == Notes::printed) print_problems(warnings);
  }
}

void sort_settings(KafkaCase& one, const scenarios::Value& played) {
  scenarios::KafkaSettings settings = scenarios::kafka_settings_of(one.plan, played);
  refuse_case(one, scenarios::refusals_of(one.plan, played));
  refuse_case(one, settings.refusals);
  std::set<std::string> keys;
  for (const sim::IgnoredSetting& setting : settings.left_out) keys.insert(setting.key);
  if (!keys.empty())
    one.summary.caveats.insert("note: Kafka does not get " + reports::listed({keys.begin(), keys.end()}));
  one.plan.origins.ignored = std::move(settings.left_out);
}

std::string kafka_command(const KafkaCase& one, const RehearseArguments& arguments, std::string_view name) {
  sim::Moment worst = one.summary.worst_moment;
  const bool needs_times = needs_moment_option(one.plan, worst);
  if (one.plan.schedule && !has_moved(one.plan, worst)) worst.times.pop_back();
  RunArguments run = needs_times ? at_moment(arguments.run, worst) : arguments.run;
  if (!one.chosen_rate.empty()) run.edits.rate = one.chosen_rate;
  std::string command =
      repeat_command(run, name, one.path, worst.seed) + on_kafka_words(arguments.kafka_home, arguments.classpath_text);
  for (const std::string& log : arguments.logs) command += " --log " + shell_word(log);
  if (arguments.out != kPlaysFolder) command += " --out " + shell_word(arguments.out);
  return command;
}

std::optional<KafkaCase> read_case(const std::string& path, const RunArguments& run, bool is_only_file, Notes notes) {
  ScenarioFile file = load_file(path, run);
  if (!file.plan && is_only_file && run.describes_scenario() && exit_of_refusal(path, run) == kUsage) {
    print_problems(load_plan(path, run).errors);
    return std::nullopt;
  }
  KafkaCase one{.path = path, .settings = run.settings};
  one.tested = untested_scenario(file, run);
  if (!file.plan) {
    std::erase_if(one.tested.problems, [](const auto& problem) { return problem.code == "not-modelled"; });
    return one;
  }
  one.plan = *file.plan;
  if (!change_plan(run, one.plan)) return std::nullopt;
  note_side_effects(path, run, one.plan);
  set_seed(one.plan, run.seeds ? run.seeds->first : run.seed.value_or(one.plan.seed));
  one.origin = scenarios::edited_scenario(base_text(path, run).value.value_or(""), load_options(run));
  one.plays = seeds_of(run, one.plan).value_or(kPlayedMoments);
  one.kafka.version = one.plan.version;
  const scenarios::Value played = scenarios::played_scenario(one.plan, one.origin, one.settings);
  sort_warnings(one, *std::move(file.plan), played, notes);
  sort_settings(one, played);
  if (const std::string warning = scenarios::warning_of_downgrade(one.plan); !warning.empty() && one.plays > 0)
    one.summary.caveats.insert("warning: " + warning);
  return one;
}

}  // namespace

std::optional<KafkaCase> load_kafka_case(const std::string& path, const RunArguments& run, bool is_only_file) {
  return read_case(path, run, is_only_file, Notes::printed);
}

std::optional<KafkaCase> at_low_rate(const KafkaCase& one, RunArguments run) {
  if (one.plays == 0 || !allows_low_rate(one.path, run, one.plan)) return std::nullopt;
  run.edits.rate = kLowRate;
  std::optional<KafkaCase> low = read_case(one.path, run, false, Notes::left_to_caller);
  if (!low || low->plays == 0) return std::nullopt;
  if (one.plan.schedule && !low->plan.schedule) try_other_moments(*low, run);
  low->chosen_rate = kLowRate;
  low->plan.notes.sentences.emplace_back(kLowRateNote);
  return low;
}

void try_other_moments(KafkaCase& one, const RunArguments& run) {
  if (one.plays == 0 || !has_limit(one.plan) || !may_move(run, one.plan)) return;
  make_movable(one.plan, longest_period(one.plan));
  one.plays = seeds_of(run, one.plan).value_or(kPlayedMoments);
}

void refuse_case(KafkaCase& one, const std::vector<std::string>& reasons) {
  for (const std::string& reason : reasons) {
    one.plays = 0;
    one.tested.problems.push_back({false, 0, 0, "not-playable", reason, "", "error[not-playable]: " + reason});
  }
}

void warn_of_unobservable(const KafkaCase& one) {
  for (const sim::Expectation& row : one.plan.expectations) {
    const std::optional<scenarios::Unobservable> why = scenarios::why_unobservable(one.plan, row);
    if (!why) continue;
    const std::string line = row.line > 0 ? ":" + std::to_string(row.line) : "";
    print_error(
        reports::one_line(fmt::format("{}{}: warning[unobservable]: no play can decide \"{}\": {}{}{}", one.tested.file,
                                      line, row.text, why->reason, why->cure.empty() ? "" : "; ", why->cure)) +
        "\n");
  }
}

sim::Moment moment_of_play(const KafkaCase& one, std::uint64_t nth) {
  if (!one.races.empty() && nth >= one.watched.size()) return one.races.at(nth - one.watched.size());
  return moment_of(sim::at_moment(one.plan, nth, {}));
}

std::string kafka_script(const KafkaCase& one, std::uint64_t nth_play) {
  const sim::Moment moment = moment_of_play(one, nth_play);
  const bool has_drawn_times = moment.times.size() > (one.plan.schedule ? 1U : 0U);
  const bool is_exact = needs_moment_option(one.plan, moment) || !has_drawn_times;
  const sim::Plan plan = plan_at(one.plan, moment);
  return scenarios::inspected_script_of(play_name(one.path), plan, one.origin, one.settings, is_exact).text;
}

bool may_add_race(const KafkaCase& one) { return one.plays > 1 && has_windows(one.plan) && has_limit(one.plan); }

JudgedPlay judge_kafka_play(KafkaCase& one, const scenarios::PlayEvidence& evidence) {
  const sim::Moment moment = moment_of_play(one, one.summary.runs.size());
  const sim::Plan plan = plan_at(one.plan, moment);
  JudgedPlay play{moment, outcome_of_play(plan, evidence)};
  if (!may_add_race(one)) return play;
  if (moment.race == sim::Race::none) one.watched.push_back(watch_play(plan, evidence));
  if (one.summary.runs.size() + 1 == one.plays) pursue_races(one, play, evidence);
  return play;
}

bool add_kafka_play(KafkaCase& one, JudgedPlay play, const scenarios::PlayEvidence& evidence,
                    const std::string& folder) {
  const sim::Verdict verdict = play.outcome.verdict;
  add_play(one.summary, play.moment, std::move(play.outcome), evidence);
  if (evidence.findings && !evidence.findings->release.empty()) one.kafka.version = evidence.findings->release;
  if (evidence.recording) one.kafka.version = evidence.recording->kafka_version;
  if (one.summary.worst_moment == play.moment)
    one.kafka.requested_faults = evidence.findings ? evidence.findings->requested_faults : std::vector<std::string>();
  if (one.kafka.is_in_suite) one.kafka.bug = scenarios::standing_of_bug(one.tested.name, one.summary);
  const bool has_failed = verdict != sim::Verdict::passed && one.kafka.bug.empty();
  if (has_failed) one.kafka.folders.push_back(folder);
  return has_failed;
}

void conclude_case(KafkaCase& one, const RehearseArguments& arguments, std::string_view command) {
  if (one.plays == 0) return;
  one.plan.version = one.kafka.version;  // the report names the release that ran
  const bool has_passed = one.summary.worst.verdict == sim::Verdict::passed;
  if (has_passed && !one.kafka.is_in_suite) {
    for (const std::string& race : scenarios::unseen_races(one.plan, one.summary))
      one.summary.caveats.insert("note: " + race);
  }
  if (has_windows(one.plan) && one.summary.runs.size() == one.plays && (!has_passed || command == "run"))
    one.summary.caveats.insert("worst play: " + reports::moment_text(one.summary.worst_moment));
  one.tested.kafka = one.kafka;
  one.tested.repeat = kafka_command(one, arguments, command);
  const auto is_breach = [](const sim::Check& check) {
    return check.subject == sim::Check::Subject::invariant && check.state == sim::CheckState::broken;
  };
  if (model::has_any(one.summary.worst.checks, is_breach)) one.tested.why_lost = kafka_command(one, arguments, "why");
  add_summary(one.tested, one.plan, one.summary, places_of(one.path, text_of_file(one.path)));
  one.tested.decided_by.is_allowed |= one.tested.is_known_bug();
}

}  // namespace cli
