// Options that several commands have.
#pragma once

#include <string>
#include <vector>

#include "cli/arguments/options.h"

namespace cli {

inline constexpr const char* kSearchJobsAbout = "use N threads; 0 means one per core (default 0)";

std::string alternatives(const std::vector<std::string>& words);  // "text|json"

void add_format(Options& options, const std::vector<std::string>& known = formats(),
                const char* about = "text for people, json for programs");
void add_quiet(Options& options, RunArguments& run);
void add_colour(Options& options);
void add_jobs(Options& options, const char* about);
void add_budget(Options& options, RunArguments& run);
void add_invariants(Options& options, RunArguments& run);
void add_baseline(Options& options, std::string& program);
void add_expectations(Options& options, RunArguments& run);  // --expect and --never
void add_defect(Options& options, std::vector<std::string>& defects);

// These change one side of a comparison. `whose` is "B" or "both runs", for the help.
Option& add_version(Options& options, const char* name, std::string& version, const std::string& about);
Option& add_without(Options& options, const char* name, RunArguments& run, const std::string& whose);
Option& add_set(Options& options, const char* name, RunArguments& run, const std::string& whose);
Option& add_defect(Options& options, const char* name, RunArguments& run, const std::string& whose);

// Adds the options that describe or change a scenario. Every command that runs a scenario has all of them.
void add_scenario_options(Options& options, RunArguments& run);
// Adds the files, the seeds and the scenario options of a command that runs many scenarios.
void add_runs(Options& options, RunArguments& run, const char* files, const char* about);
// Adds the file and the scenario options of a command that looks into one run.
void add_one_run(Options& options, RunArguments& run);

bool has_scenario_options(const RunArguments& run);
// If FILE is missing, gives RunArguments::files the empty name and reads the files of --from. Call read_runs() first.
Wrong choose_scenario(RunArguments& run);
Wrong read_scenario_options(const Texts& texts, RunArguments& run);  // read_runs(), and then choose_scenario()
// Adds the goals of find and shrink.
void add_goal(Options& options, GoalArguments& goal);

}  // namespace cli
