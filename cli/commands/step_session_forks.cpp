// Forks of a walk: the scenario's text with one more fault, loaded and run again.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cli/commands/step_session.h"
#include "cli/load.h"
#include "cli/new_scenario.h"
#include "cli/output.h"
#include "model/invariants/invariant.h"
#include "reports/run/verdict.h"
#include "reports/text/words.h"
#include "scenarios/loader.h"
#include "scenarios/plan/spoken.h"
#include "scenarios/schema.h"
#include "sim/kernel/fault_moment.h"

namespace cli {
namespace {

// "passed", "safety violated (acked-record-lost)", "not met, 3 of 4 expectations"
std::string verdict_of(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<std::string> broken;
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    if (outcome.invariants[i].broken) broken.emplace_back(model::invariants()[i].name);
  }
  std::string text = fmt::format("{}, {}", sim::text_of(outcome.verdict), reports::score_text(outcome));
  if (!broken.empty()) text += "; broken: " + reports::joined(broken, ", ");
  for (const std::string& harm : reports::harms_in_brief(plan, outcome, 0)) text += "; " + harm;
  return text;
}

}  // namespace

std::optional<sim::Plan> StepSession::plan_of(const std::string& scenario, std::string& wrong) const {
  const RunArguments& run = arguments_.run;
  scenarios::Result<sim::Plan> loaded = scenarios::load_scenario(run.files.front(), scenario, load_options(run));
  if (!loaded.ok()) {
    wrong = scenarios::sentences_of(loaded.errors);
    return std::nullopt;
  }
  if (run.seed) sim::set_seed(*loaded.value, *run.seed);
  if (!change_plan(run, *loaded.value)) {
    wrong = "the file no longer accepts what --set and --defect ask for";
    return std::nullopt;
  }
  return std::move(loaded.value);
}

StepAnswer StepSession::fork(std::string_view words) {
  const std::size_t place = machine_->place();
  if (words.empty()) {
    StepAnswer answer;
    for (std::size_t i = 0; i < forks_.size(); ++i) answer.text += fmt::format("  {}. {}\n", i + 1, forks_[i].fault);
    if (forks_.empty()) answer.text = "no fork yet; write fork crash leader(t-0) for 5s\n";
    return answer;
  }
  if (machine_->now() >= machine_->plan().until || place == machine_->moves()) {
    return StepAnswer::refused("the run is over: go back to the step at which the fork should begin");
  }
  // Faults come before what else happens in their instant, and this step has happened.
  const sim::Time at = machine_->now() + model::microseconds(1);
  const auto fault = scenarios::spoken_fault(words, at, machine_->plan());
  if (!fault.ok()) return StepAnswer::refused(scenarios::sentences_of(fault.errors));
  std::string text = scenarios::with_fault(scenario_, *fault.value), wrong;
  std::optional<sim::Plan> plan = plan_of(text, wrong);
  if (!plan) return StepAnswer::refused(wrong);
  const std::string before = verdict_of(machine_->plan(), machine_->story().outcome);
  const std::unique_ptr<sim::TimeMachine> trunk = std::move(machine_);
  trunk->go_to(0);  // frees its world
  start(std::move(*plan));
  forks_.push_back({std::exchange(scenario_, std::move(text)), *fault.value, place});
  const std::size_t common = trunk->common_moves(*machine_);
  StepAnswer answer;
  answer.text = fmt::format("fork {}: {}\n  the run comes to: {}\n  before the fork:  {}\n", forks_.size(),
                            *fault.value, verdict_of(machine_->plan(), machine_->story().outcome), before);
  if (common < place) {
    answer.text +=
        fmt::format("  this fault changes the run before it comes, from {} s on: some of it is known at the boot\n",
                    reports::seconds_text(machine_->time_at(common + 1).us));
  }
  machine_->go_to(std::min(place, machine_->moves()));
  answer.text += changed_watches();
  return answer;
}

StepAnswer StepSession::undo(std::string_view) {
  if (forks_.empty()) return StepAnswer::refused("no fork to take back");
  Fork last = std::move(forks_.back());
  std::string wrong;
  std::optional<sim::Plan> plan = plan_of(last.before, wrong);
  if (!plan) return StepAnswer::refused(wrong);
  forks_.pop_back();
  scenario_ = std::move(last.before);
  start(std::move(*plan));
  machine_->go_to(std::min(last.place, machine_->moves()));
  return {StepAnswer::Kind::good, fmt::format("taken back: {}\n{}", last.fault, changed_watches())};
}

StepAnswer StepSession::save(std::string_view words) {
  if (words.empty()) return StepAnswer::refused("save it where? Write save fork.json");
  if (forks_.empty()) return StepAnswer::refused("there is no fork to save; write fork crash leader(t-0) for 5s");
  const std::string path = words.ends_with(".json") ? std::string(words) : std::string(words) + ".json";
  // A schema that the scenario names is to be found from the fork as well.
  const bool has_schema = !scenarios::schema_of(scenario_).empty();
  const std::string scenario = has_schema ? with_schema_from(path, scenario_) : scenario_;
  if (!create_file("step", path, scenario)) return StepAnswer::refused("nothing was saved");
  return {StepAnswer::Kind::good,
          fmt::format("wrote {}; it has the expectations of {}\nrun it: {}\n{}", path, machine_->plan().file,
                      repeat_command(arguments_.run, "run", path, machine_->plan().seed),
                      put_schema_beside("step", path, scenario))};
}

}  // namespace cli
