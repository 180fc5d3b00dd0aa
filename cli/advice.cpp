#include "cli/advice.h"

#include <algorithm>

#include "model/base/ensure.h"
#include "scenarios/plan/settings.h"
#include "sim/kernel/fault_moment.h"

namespace cli {
namespace {

void add_remedy_option(remedies::Option& option, RunArguments& run) {
  constexpr std::string_view kAcks = "acks=";
  if (option.name == "--kafka-version") {
    run.version = option.value;
  } else if (option.name != "--set") {
    const auto edit = std::ranges::find(scenarios::kEditOptions, option.name, &scenarios::EditOption::name);
    ENSURE(edit != scenarios::kEditOptions.end());
    run.edits.*edit->member = option.value;
  } else if (run.has_acks_option && option.value.starts_with(kAcks)) {
    // --set acks would contradict the user's --acks, whereas a second --acks replaces it.
    run.settings.front() = option.value;
    option = {"--acks", option.value.substr(kAcks.size())};
  } else {
    run.settings.push_back(option.value);
  }
}

std::optional<sim::Plan> plan_with_remedy(RunArguments run, const LoadedPlan& loaded, remedies::Options& options) {
  const std::size_t own_settings = run.settings.size();
  for (remedies::Option& option : options) add_remedy_option(option, run);
  // The files of a real cluster were read for their own release, and another release may read them differently.
  if (run.cluster && std::ranges::count(options, "--kafka-version", &remedies::Option::name) > 0) {
    const std::optional<std::string> story = run.cluster->story_with_version(run.version);
    if (!story) return std::nullopt;
    run.cluster->described.story = *story;
  }
  std::optional<sim::Plan> plan = load_plan(loaded.path, run).value;
  if (!plan) return std::nullopt;
  sim::set_seed(*plan, loaded.plan.seed);
  const std::vector<std::vector<scenarios::Problem>> problems = scenarios::apply_settings(*plan, run.settings);
  for (std::size_t i = 0; i < problems.size(); ++i) {
    const bool is_refused =
        std::ranges::count(problems[i], scenarios::Problem::Severity::error, &scenarios::Problem::severity) > 0;
    if (is_refused || (i >= own_settings && !problems[i].empty())) return std::nullopt;
  }
  separate_static_members(run, *plan);
  RunArguments defects;
  defects.defects = run.defects;
  defects.shared_defects = run.defects.size();  // a shared defect is not warned about again
  const bool is_planted = change_plan(defects, *plan);
  return is_planted ? plan : std::nullopt;
}

}  // namespace

remedies::Advice advice_for(const RunArguments& arguments, const LoadedPlan& loaded, const sim::Outcome& outcome,
                            sim::EpisodeKind harm) {
  const auto load = [&](remedies::Options& options) { return plan_with_remedy(arguments, loaded, options); };
  return remedies::find_remedies({loaded.plan, outcome, harm}, load, arguments.moment_jobs);
}

}  // namespace cli
