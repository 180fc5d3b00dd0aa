// Turns the command line into an experiment (sim/run/experiment), and the experiment's runs back into commands.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cli/load.h"
#include "reports/run/text_run.h"
#include "sim/run/experiment/experiment.h"

namespace cli {

// A scenario, and what its runs have shown.
struct Question {
  LoadedPlan loaded;
  sim::Summary summary{};
};

// Returns how many seeds the options ask for. nullopt: the plan has windows, so the experiment decides.
std::optional<std::uint64_t> seeds_of(const RunArguments& arguments, const sim::Plan& plan);

// Fills the summaries. Faults with exact times keep them.
void ask(const RunArguments& arguments, std::span<Question> questions, const sim::Experiment& experiment);
// The same for `test`, whose limits must hold wherever the faults fall. It makes the plans movable (fault_moment.h),
// unless the user has asked for one moment. Other expectations are judged at the written times, with every seed that
// --seeds or a window asks for.
void ask_at_every_moment(const RunArguments& arguments, std::span<Question> questions,
                         const sim::Experiment& experiment);
// Whether `test` moves the plan's faults with exact times, if it has any.
bool may_move(const RunArguments& arguments, const sim::Plan& plan);

// Gives the variants the longest of their windows, which derive from the settings. Each variant has one file.
void share_window(std::span<RunArguments> variants);
// Gives the plans the latest of their ends, because the plan with the longer run would look better in every quantile. A
// story that never ends prolongs only its own runs. The plans get a note if their ends differed.
void share_end(std::span<LoadedPlan> plans);

// Returns the arguments that give exactly this run.
RunArguments at_moment(RunArguments arguments, const sim::Moment& moment);
// Returns the fewest options that select this run: {"--seed", "3", "--moment", "12.5s"}.
std::vector<std::string> options_for(const sim::Moment& moment);
std::string command_for(std::string_view command, const RunArguments& arguments, const Question& question,
                        sim::Moment moment);
// "race (appended but not copied): fencepost run ...", with a line break, or "" unless the worst run is a race.
std::string race_line(const RunArguments& arguments, const Question& question, const sim::Summary& summary);

// Returns the plan of the worst run, with its times and its end.
sim::Plan worst_plan(const Question& question);
// Returns the options that print the question's answer. The caller proves the causes that the answer names.
reports::TextOptions answer_options(const RunArguments& arguments, const Question& question);

}  // namespace cli
