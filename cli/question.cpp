#include "cli/question.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "cli/output.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/plan/settings.h"
#include "scenarios/plan/spoken.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/record_guards.h"
#include "sim/why/causes_of_episodes.h"

namespace cli {
namespace {

// Returns false if the question needs no later end, or if the scenario cannot have one.
bool move_end(RunArguments arguments, Question& question) {
  sim::Plan& plan = question.loaded.plan;
  const std::optional<sim::Time> end = later_end_for(plan, question.summary);
  if (!end) return false;
  const sim::Time until = std::min(*end, sim::Time{scenarios::kUntilMax.us});
  arguments.edits.until = scenarios::spelled_time(until);
  arguments.seed = plan.seed;
  std::optional<sim::Plan> longer = reloaded_plan(question.loaded.path, arguments);
  if (!longer) return false;
  longer->notes.sentences.push_back(fmt::format("a limit was undecided at {}, so the run was repeated until {}",
                                                sim::short_seconds({plan.until.us}), sim::short_seconds({until.us})));
  plan = *std::move(longer);
  question.later_end = arguments.edits.until;
  return true;
}

bool has_open_end(const RunArguments& arguments, const sim::Plan& plan) {
  return arguments.edits.until.empty() && !plan.origins.has_written_end && !plan.config.has_application();
}

}  // namespace

sim::Experiment experiment_with(int jobs, Progress& progress) {
  return {.jobs = jobs,
          .on_progress = [&progress](std::uint64_t done, std::uint64_t all) { progress.count(done, all); }};
}

std::optional<std::uint64_t> seeds_of(const RunArguments& arguments, const sim::Plan& plan) {
  if (arguments.seeds) return arguments.seeds->second - arguments.seeds->first + 1;
  if (arguments.seed || !arguments.trace.empty() || !has_windows(plan) || plan.config.has_application()) return 1;
  return std::nullopt;
}

sim::StopBudget stop_budget_of(const RunArguments& arguments, const sim::Plan& plan) {
  return has_open_end(arguments, plan) ? sim::budget_for_open_end() : sim::StopBudget{};
}

bool may_end_later(const RunArguments& arguments, const Question& question) {
  const sim::Plan& plan = question.loaded.plan;
  return has_open_end(arguments, plan) && question.later_end.empty() &&
         model::has_any(plan.expectations, [](const sim::Expectation& row) { return limited_harm(row).has_value(); });
}

void ask(const RunArguments& arguments, std::span<Question> questions, sim::Experiment experiment,
         const std::function<void()>& on_restart) {
  if (std::ranges::any_of(questions, [](const Question& one) { return has_windows(one.loaded.plan); }))
    experiment.jobs = arguments.moment_jobs;
  // Each range has a budget of its own. The other questions run together, so that they share the threads.
  std::vector<sim::Variant> together;
  for (Question& question : questions) {
    sim::Plan& plan = question.loaded.plan;
    if (arguments.seeds) set_seed(plan, arguments.seeds->first);
    question.summary.stop_budget = stop_budget_of(arguments, plan);
    const sim::Variant variant{&plan, &question.summary};
    if (seeds_of(arguments, plan)) {
      together.push_back(variant);
    } else {
      run_range(experiment, {&variant, 1}, std::nullopt);
    }
  }
  if (!together.empty()) run_range(experiment, together, seeds_of(arguments, *together.front().plan));
  for (Question& question : questions) {
    if (!may_end_later(arguments, question)) continue;
    const bool has_moved = move_end(arguments, question);
    if (!has_moved) continue;
    on_restart();
    const sim::Variant variant{&question.loaded.plan, &question.summary};
    const std::size_t moments = std::exchange(question.summary, {}).moments;
    question.summary.stop_budget = sim::budget_for_open_end();
    run_range(experiment, {&variant, 1}, moments);
  }
}

// The real load reports any mistake.
bool share_window_and_end(std::span<RunArguments> variants) {
  const bool has_own_ends = !variants.front().edits.until.empty();
  model::Duration period;
  for (const RunArguments& variant : variants) {
    std::optional<sim::Plan> plan = load_plan(variant.files.front(), variant, true).value;
    if (!plan) return false;
    if (!plan->origins.has_typed_faults) continue;
    scenarios::apply_settings(*plan, variant.settings);
    period = std::max(period, longest_period(*plan));
  }
  std::set<sim::Time> ends;
  for (RunArguments& variant : variants) {
    variant.edits.period = period;
    const std::optional<sim::Plan> plan = load_plan(variant.files.front(), variant, true).value;
    if (!plan) return false;
    ends.insert(plan->until);
  }
  for (RunArguments& variant : variants) {
    if (variant.edits.until.empty() && (ends.size() > 1 || period.us > 0))
      variant.edits.until = scenarios::spelled_time(*ends.rbegin());
  }
  return ends.size() > 1 && !has_own_ends;
}

RunArguments at_moment(RunArguments arguments, const sim::Moment& moment, const std::string& later_end) {
  std::vector<std::string> times(moment.times.size());
  std::ranges::transform(moment.times, times.begin(), scenarios::spelled_time);
  arguments.seeds.reset();
  arguments.seed = moment.seed;
  if (!times.empty()) arguments.edits.moment = reports::joined(times, ",");
  if (moment.shift.us > 0) arguments.edits.write_shift = scenarios::spelled_time({moment.shift.us});
  if (!later_end.empty()) arguments.edits.until = later_end;
  return arguments;
}

std::vector<std::string> options_for(const sim::Moment& moment, const std::string& later_end) {
  std::vector<std::string> options{"--seed", std::to_string(moment.seed)};
  if (moment.race != sim::Race::none) {
    const scenarios::ScenarioEdits edits = at_moment({}, moment).edits;
    options.insert(options.end(), {"--moment", edits.moment});
    if (!edits.write_shift.empty()) options.insert(options.end(), {"--shift-writes", edits.write_shift});
  }
  if (!later_end.empty()) options.insert(options.end(), {"--until", later_end});
  return options;
}

// A saved session takes no option that changes it.
std::string command_for(std::string_view command, const RunArguments& arguments, const Question& question,
                        const sim::Moment& moment) {
  const bool is_session = question.loaded.plan.config.has_application();
  return repeat_command(is_session ? arguments : at_moment(arguments, moment, question.later_end), command,
                        question.loaded.path, moment.seed);
}

std::string race_line(const RunArguments& arguments, const Question& question, const sim::Summary& summary) {
  const sim::Moment& race = summary.worst_moment;
  if (race.race == sim::Race::none) return "";
  return fmt::format("race ({}): {}\n", name_of(race.race),
                     reports::one_line(command_for("run", arguments, question, race)));
}

reports::TextOptions prepare_answer(const RunArguments& arguments, Question& question) {
  sim::Summary& summary = question.summary;
  const sim::Plan worst = plan_at(question.loaded.plan, summary.worst_moment);
  // The other runs may have spent the budget.
  sim::StopBudget budget = stop_budget_of(arguments, worst);
  continue_stops(worst, summary.worst, budget);
  prove_causes(worst, summary.worst);
  reports::TextOptions options{is_coloured(arguments.colour), question.loaded.path,
                               command_for("run", arguments, question, summary.worst_moment)};
  options.why_lost = command_for("why", arguments, question, summary.worst_moment);
  options.columns = columns();
  options.is_verbose = arguments.verbose;
  options.is_quiet = arguments.quiet;
  if (summary.runs.size() > 1) options.range = &summary;
  // The line "again" repeats the worst run of a failure.
  if (summary.worst.verdict == sim::Verdict::passed) options.race_command = race_line(arguments, question, summary);
  return options;
}

}  // namespace cli
