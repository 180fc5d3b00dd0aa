// Scenarios as plans, with what the command line changes in them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/arguments.h"
#include "model/rules/held_rules.h"
#include "scenarios/json/result.h"
#include "scenarios/loader.h"
#include "sim/kernel/plan.h"

namespace cli {

void print_problems(const std::vector<scenarios::Problem>& problems);  // on standard error

struct LoadedPlan {
  std::string path;  // as given
  sim::Plan plan;
  model::HeldRules rules;                   // before --defect
  std::vector<sim::ClientVersion> clients;  // the same
  std::vector<std::string> defects;         // of the file
};
struct LoadedPlans {
  std::vector<LoadedPlan> plans;  // by RunArguments::files; empty unless all are good
  int exit = kGood;
};
// Tells every problem of every file and every setting on standard error. A name that is no file gets the
// nearest scenario of its folder or of the library.
LoadedPlans load_plans(const RunArguments& arguments, bool without_expectations = false);
// How a scenario is read for them.
scenarios::LoadOptions load_options(const RunArguments& arguments);

// The scenario at `path` or, for "-", of standard input. One that is not there gets the nearest of its folder or of the
// library as a hint, a folder the command that takes it.
scenarios::Result<sim::Plan> load_plan(const std::string& path, const scenarios::LoadOptions& options);
// What --set, --defect and --never change. False: they are wrong, which is said on standard error.
bool change_plan(const RunArguments& arguments, sim::Plan& plan);

std::string shell_word(const std::string& word);  // for a shell
// " --mode kraft --set acks=1": what the command line changes in a scenario, but for its seed, quoted for a shell.
std::string changes_of(const RunArguments& arguments);
// A command that repeats one run, quoted for a shell.
std::string repeat_command(const RunArguments& arguments, std::string_view command, const std::string& path,
                           std::uint64_t seed);

// The part of change_plan() that reads --invariants. Returns the errors without printing them.
std::vector<scenarios::Problem> add_own_invariants(const RunArguments& arguments, sim::Plan& plan);

}  // namespace cli
