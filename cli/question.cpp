#include "cli/question.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "cli/output.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/plan/settings.h"
#include "scenarios/plan/spoken.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/record_guards.h"
#include "sim/run/story_end.h"

namespace cli {
namespace {

// Each range has its own number of moments. The other questions run together, so that they share the threads.
void ask_each(const RunArguments& arguments, const std::vector<Question*>& questions, sim::Experiment experiment) {
  if (model::has_any(questions, [](const Question* one) { return has_windows(one->loaded.plan); }))
    experiment.jobs = arguments.moment_jobs;
  std::vector<sim::Variant> together;
  for (Question* question : questions) {
    sim::Plan& plan = question->loaded.plan;
    if (arguments.seeds) set_seed(plan, arguments.seeds->first);
    const sim::Variant variant{&plan, &question->summary};
    if (seeds_of(arguments, plan)) {
      together.push_back(variant);
    } else {
      run_range(experiment, {&variant, 1}, std::nullopt);
    }
  }
  if (!together.empty()) run_range(experiment, together, seeds_of(arguments, *together.front().plan));
}

bool is_limit(const sim::Expectation& row) { return limited_harm(row).has_value(); }

// nullopt: the plan stays as it is.
std::optional<sim::Plan> movable_plan(const RunArguments& arguments, sim::Plan plan) {
  const bool has_stake = !plan.config.producers.empty() || model::has_any(plan.expectations, is_limit);
  if (has_stake && may_move(arguments, plan)) make_movable(plan, longest_period(plan));
  return plan.schedule ? std::optional(std::move(plan)) : std::nullopt;
}

}  // namespace

std::optional<std::uint64_t> seeds_of(const RunArguments& arguments, const sim::Plan& plan) {
  if (arguments.seeds) return arguments.seeds->second - arguments.seeds->first + 1;
  if (arguments.seed || !arguments.trace.empty() || !has_windows(plan) || plan.config.has_application()) return 1;
  return std::nullopt;
}

void ask(const RunArguments& arguments, std::span<Question> questions, const sim::Experiment& experiment) {
  std::vector<Question*> all;
  for (Question& question : questions) all.push_back(&question);
  ask_each(arguments, all, experiment);
}

bool may_move(const RunArguments& arguments, const sim::Plan& plan) {
  const bool has_one_seed = arguments.seed || (arguments.seeds && arguments.seeds->first == arguments.seeds->second);
  return !has_one_seed && !plan.origins.needs_its_times && !plan.config.has_application();
}

void ask_at_every_moment(const RunArguments& arguments, std::span<Question> questions,
                         const sim::Experiment& experiment) {
  std::vector<Question*> as_written, moved;
  std::vector<std::optional<sim::Plan>> movable;
  for (Question& question : questions) {
    const sim::Plan& plan = question.loaded.plan;
    // The first moment has the written times, which is enough for one seed.
    const bool needs_more_seeds =
        seeds_of(arguments, plan) != 1U && (!std::ranges::all_of(plan.expectations, is_limit) || !plan.exposes.empty());
    if (!movable.emplace_back(movable_plan(arguments, plan)) || needs_more_seeds) as_written.push_back(&question);
  }
  ask_each(arguments, as_written, experiment);
  for (std::size_t i = 0; i < questions.size(); ++i) {
    sim::Summary& summary = questions[i].summary;
    std::optional<sim::Plan>& plan = movable[i];
    if (!plan || (!summary.runs.empty() && summary.worst.verdict != sim::Verdict::passed)) continue;
    summary = {};
    questions[i].loaded.plan = *std::move(plan);
    moved.push_back(&questions[i]);
  }
  ask_each(arguments, moved, experiment);
}

// The real load reports any mistake.
void share_window(std::span<RunArguments> variants) {
  model::Duration period;
  for (const RunArguments& variant : variants) {
    std::optional<sim::Plan> plan = load_plan(variant.files.front(), variant, true).value;
    if (!plan || !plan->origins.has_typed_faults) continue;
    scenarios::apply_settings(*plan, variant.settings);
    period = std::max(period, longest_period(*plan));
  }
  for (RunArguments& variant : variants) variant.edits.period = period;
}

void share_end(std::span<LoadedPlan> plans) {
  std::set<sim::Time> ends;
  for (const LoadedPlan& loaded : plans) {
    ends.insert(loaded.plan.until);
    if (!loaded.plan.origins.has_open_end) continue;
    sim::Plan latest = loaded.plan;
    for (const auto& [window, at] : windows_of(latest)) set_time(latest, window, window.second);
    const sim::Outcome outcome =
        run_to_end(latest, [](const sim::Plan& one) { return sim::run(one, {.keep_figures = true}); });
    if (!is_cut_off(latest, outcome)) ends.insert(latest.until);
  }
  for (LoadedPlan& loaded : plans) {
    const model::Duration more = *ends.rbegin() - loaded.plan.until;
    loaded.plan = with_later_end(std::move(loaded.plan), more);
    if (ends.size() > 1)
      loaded.plan.notes.sentences.push_back("all sides run until " + scenarios::spelled_time(*ends.rbegin()) +
                                            ", the latest of their ends");
  }
}

RunArguments at_moment(RunArguments arguments, const sim::Moment& moment) {
  std::vector<std::string> times(moment.times.size());
  std::ranges::transform(moment.times, times.begin(), scenarios::spelled_time);
  arguments.seeds.reset();
  arguments.seed = moment.seed;
  if (!times.empty()) arguments.edits.moment = reports::joined(times, ",");
  if (moment.shift.us > 0) arguments.edits.write_shift = scenarios::spelled_time({moment.shift.us});
  return arguments;
}

std::vector<std::string> options_for(const sim::Moment& moment) {
  std::vector<std::string> options{"--seed", std::to_string(moment.seed)};
  if (moment.race != sim::Race::none) {
    const scenarios::ScenarioEdits edits = at_moment({}, moment).edits;
    options.insert(options.end(), {"--moment", edits.moment});
    if (!edits.write_shift.empty()) options.insert(options.end(), {"--shift-writes", edits.write_shift});
  }
  return options;
}

// A saved session takes no option that changes it.
std::string command_for(std::string_view command, const RunArguments& arguments, const Question& question,
                        sim::Moment moment) {
  const sim::Plan& plan = question.loaded.plan;
  if (plan.schedule && moment.times.back() == plan.schedule->first) moment.times.pop_back();  // the written time
  return repeat_command(plan.config.has_application() ? arguments : at_moment(arguments, moment), command,
                        question.loaded.path, moment.seed);
}

std::string race_line(const RunArguments& arguments, const Question& question, const sim::Summary& summary) {
  const sim::Moment& race = summary.worst_moment;
  if (!is_about_write(race.race)) return "";
  return fmt::format("race ({}): {}\n", name_of(race.race),
                     reports::one_line(command_for("run", arguments, question, race)));
}

sim::Plan worst_plan(const Question& question) {
  return plan_of_run(question.loaded.plan, question.summary.worst_moment, question.summary.worst);
}

reports::TextOptions answer_options(const RunArguments& arguments, const Question& question) {
  const sim::Summary& summary = question.summary;
  reports::TextOptions options{is_coloured(arguments.colour), question.loaded.path,
                               command_for("run", arguments, question, summary.worst_moment)};
  options.why_lost = command_for("why", arguments, question, summary.worst_moment);
  options.columns = columns();
  options.is_verbose = arguments.verbose;
  options.is_quiet = arguments.quiet;
  if (!summary.has_one_run()) options.range = &summary;
  // The line "again" repeats the worst run of a failure.
  if (summary.worst.verdict == sim::Verdict::passed) options.race_command = race_line(arguments, question, summary);
  return options;
}

}  // namespace cli
