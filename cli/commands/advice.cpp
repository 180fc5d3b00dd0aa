#include "cli/commands/advice.h"

#include <algorithm>
#include <utility>

#include "sim/kernel/fault_moment.h"

namespace cli {

std::optional<RunArguments> arguments_with_remedy(RunArguments run, const LoadedPlan& loaded,
                                                  remedies::Proposal& proposal) {
  constexpr std::string_view kAcks = "acks=";
  scenarios::LoadOptions options = load_options(run);
  add_to_load_options(proposal, options);
  for (remedies::Option& option : proposal.options) {
    // --set acks would contradict the user's --acks, whereas a second --acks replaces it.
    if (run.has_acks_option && option.value.starts_with(kAcks)) option = {"--acks", option.value.substr(kAcks.size())};
    if (option.name != "--acks") continue;
    const std::string setting = std::string(kAcks) + option.value;
    options.settings.erase(
        std::remove(options.settings.begin() + std::ssize(run.settings), options.settings.end(), setting),
        options.settings.end());
    options.settings.front() = setting;
  }
  const bool is_upgrade = options.version != run.version;
  run.version = options.version;
  run.without = options.without;
  run.settings = options.settings;
  run.edits = options.edits;
  // The files of a real cluster were read for their own release, and another release may read them differently.
  if (run.cluster && is_upgrade) {
    std::optional<RealCluster> upgraded = run.cluster->read_again(run.version, run.cluster->changes);
    if (!upgraded) return std::nullopt;
    run.cluster->described = std::move(upgraded->described);
    run.cluster->version = run.version;
  }
  run.seed = loaded.plan.seed;
  run.invariants.clear();
  run.expect.clear();
  run.never.clear();
  // A remedy keeps the window, and with it the moments and the end.
  if (loaded.plan.origins.has_typed_faults) run.edits.period = sim::longest_period(loaded.plan);
  return run;
}

remedies::Advice advice_for(const RunArguments& arguments, const LoadedPlan& loaded, const sim::Outcome& outcome,
                            remedies::AdviceRequest request) {
  const remedies::Loader load = [&](remedies::Proposal& proposal) {
    const std::optional<RunArguments> run = arguments_with_remedy(arguments, loaded, proposal);
    return run ? reloaded_plan(loaded.path, *run, run->settings.size() - arguments.settings.size()) : std::nullopt;
  };
  const scenarios::Value scenario =
      edited_scenario(base_text(loaded.path, arguments).value.value(), load_options(arguments));
  request.experiment = {.jobs = arguments.moment_jobs};
  return remedies::find_remedies({loaded.plan, outcome, scenario, load}, request);
}

}  // namespace cli
