#include "cli/advice.h"

#include <algorithm>

#include "cli/question.h"
#include "model/base/ensure.h"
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
    std::optional<RealCluster> upgraded = run.cluster->read_again(run.version, run.cluster->changes);
    if (!upgraded) return std::nullopt;
    run.cluster->described = std::move(upgraded->described);
    run.cluster->version = run.version;
  }
  run.seed = loaded.plan.seed;
  run.invariants.clear();
  run.expect.clear();
  run.never.clear();
  // The end follows from the window. Only a rolling restart of more brokers needs a later one.
  if (!run.edits.faults.empty()) run.edits.period = sim::longest_period(loaded.plan);
  return reloaded_plan(loaded.path, run, run.settings.size() - own_settings);
}

}  // namespace

remedies::Advice advice_for(const RunArguments& arguments, const LoadedPlan& loaded, const sim::Outcome& outcome,
                            sim::EpisodeKind harm) {
  const auto load = [&](remedies::Options& options) { return plan_with_remedy(arguments, loaded, options); };
  Progress progress(0);
  return remedies::find_remedies({loaded.plan, outcome, harm}, load, experiment_with(arguments.moment_jobs, progress));
}

}  // namespace cli
