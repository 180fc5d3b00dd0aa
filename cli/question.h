// Turns the command line into an experiment (sim/run/experiment), and the experiment's runs back into commands.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cli/load.h"
#include "cli/progress.h"
#include "reports/run/text_run.h"
#include "sim/run/experiment/experiment.h"

namespace cli {

// A scenario, and what its runs have shown.
struct Question {
  LoadedPlan loaded;
  sim::Summary summary{};
  std::string later_end{};  // the --until with which the plan was loaded again; empty: it was not
};

sim::Experiment experiment_with(int jobs, Progress& progress);

// Returns how many seeds the options ask for. nullopt: the plan has windows, so the budget decides.
std::optional<std::uint64_t> seeds_of(const RunArguments& arguments, const sim::Plan& plan);
// Returns what a question may spend on the stops that outlast its runs: nothing if the user has chosen the end.
sim::StopBudget stop_budget_of(const RunArguments& arguments, const sim::Plan& plan);
// Whether ask() may discard the first runs of this question: it has a limit, and the user has given no end.
bool may_end_later(const RunArguments& arguments, const Question& question);

// Fills the summaries. A question whose limit needs a later end then runs once more, at the same moments, after a call
// of `on_restart`.
void ask(
    const RunArguments& arguments, std::span<Question> questions, sim::Experiment experiment,
    const std::function<void()>& on_restart = [] {});

// Gives the variants the longest of their windows, and the latest of their ends. Both derive from the settings, and the
// variant with the longer run would look better in every quantile. Each variant has one file. Returns whether the ends
// differed.
bool share_window_and_end(std::span<RunArguments> variants);

// Returns the arguments that give exactly this run.
RunArguments at_moment(RunArguments arguments, const sim::Moment& moment, const std::string& later_end = "");
// Returns the fewest options that select this run: {"--seed", "3", "--moment", "12.5s"}.
std::vector<std::string> options_for(const sim::Moment& moment, const std::string& later_end);
std::string command_for(std::string_view command, const RunArguments& arguments, const Question& question,
                        const sim::Moment& moment);
// "race (appended but not copied): fencepost run ...", with a line break, or "" unless the worst run is a race.
std::string race_line(const RunArguments& arguments, const Question& question, const sim::Summary& summary);

// Proves the causes in the worst run, and returns the options that print the question's answer.
reports::TextOptions prepare_answer(const RunArguments& arguments, Question& question);

}  // namespace cli
