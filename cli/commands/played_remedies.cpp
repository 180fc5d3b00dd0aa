#include "cli/commands/played_remedies.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "cli/commands/advice.h"
#include "cli/kafka/kafka_plays.h"
#include "cli/kafka/low_rate.h"
#include "cli/output.h"
#include "cli/question.h"
#include "reports/text/wrap.h"
#include "sim/run/experiment/paired.h"
#include "sim/run/story_end.h"
#include "sim/run/story_facts.h"
#include "sim/why/causes_of_episodes.h"
#include "tools/remedies/advice_report.h"
#include "tools/remedies/explained_harms.h"
#include "tools/remedies/safety.h"

namespace cli {
namespace {

int say_no_remedy(const std::string& reason) {
  return print(reports::with_broken_lines("\nNo remedy was played, because " + reason + ".\n", columns())) ? kGood
                                                                                                           : kUsage;
}

// Each change is played at the moment and the rate of the explained play.
RunArguments arguments_of_play(const RunArguments& asked, const KafkaCase& played) {
  RunArguments run = at_moment(asked, played.summary.worst_moment);
  const bool has_default_rate = played.path.empty() && !run.has_cluster_files() && run.edits.rate.empty();
  if (has_default_rate) run.edits.rate = played.chosen_rate.empty() ? kFullRate : played.chosen_rate;
  run.quiet = true;
  return run;
}

// Leaves `result` empty if Kafka's code cannot play the change.
int play_change(RehearseArguments arguments, const RunArguments& run, std::optional<sim::RunResult>& result) {
  arguments.run = run;
  arguments.logs.clear();
  KafkaCases cases = load_kafka_cases(arguments, run.files);
  if (cases.exit != kGood) return cases.exit;
  const auto measure = [&](KafkaCase& one, const scenarios::PlayEvidence& evidence, const std::string& folder) {
    add_kafka_play(one, judge_kafka_play(one, evidence), evidence, folder);
    if (evidence.impact) result = one.summary.runs.back();
    if (result && !evidence.findings->first_broken.empty()) result->broken.insert(evidence.findings->first_broken);
    return false;
  };
  return play_kafka_cases(cases, arguments, {measure, [](KafkaCase&) { return true; }});
}

void judge_played_change(const sim::RunResult& before, const sim::RunResult& after, remedies::Trial& trial) {
  trial.before = {before};
  trial.runs = {after};
  trial.fixes.clear();
  trial.remark = remedies::damage_of(remedies::kind_of_measure(trial.harm), trial.before, trial.runs,
                                     accepts_loss(trial.proposal));
  const sim::PairedResult gain =
      sim::compare_paired(sim::kHarmMeasures[trial.harm].is_time(), measures_of(trial.before, trial.harm),
                          measures_of(trial.runs, trial.harm), remedies::kLeastGainPercent);
  using enum remedies::Trial::Result;
  trial.result = gain.ranking != sim::Ranking::better ? no_help : trial.remark.empty() ? helps : harmful;
  trial.is_recommended = trial.result == helps;
}

}  // namespace

int play_remedies(const RehearseArguments& arguments, const KafkaCase& played, std::size_t harm) {
  const RunArguments run = arguments_of_play(arguments.run, played);
  RunArguments of_model = run;
  of_model.is_on_kafka = false;
  std::optional<sim::Plan> plan = run.programs.client.empty() ? reloaded_plan(played.path, of_model) : std::nullopt;
  if (!plan) return say_no_remedy("the model chooses them, and only Kafka's code can run this scenario");
  const LoadedPlan loaded{played.path, with_story_end(*std::move(plan)), {}, {}, {}};
  sim::Outcome outcome = sim::run_for_story(loaded.plan);
  if (outcome.impact.harms[harm].value == 0)
    return say_no_remedy("the model chooses them, and does not show this harm with the same seed");
  sim::prove_causes(loaded.plan, outcome);
  const remedies::Advice of_runs = advice_for(of_model, loaded, outcome, {.harms = {harm}});
  const auto before = std::ranges::find(played.summary.runs, played.summary.worst_moment, &sim::RunResult::moment);
  remedies::Advice advice{.harms = {harm}, .totals = {}, .limit = of_runs.limit, .before = {*before}, .trials = {}};
  for (remedies::Trial trial : of_runs.trials) {
    const bool replaces_own_kafka = !trial.proposal.new_release.empty() && !arguments.kafka_home.empty();
    if (!trial.is_recommended || replaces_own_kafka) continue;
    std::optional<sim::RunResult> after;
    const std::optional<RunArguments> changed = arguments_with_remedy(run, loaded, trial.proposal);
    if (const int exit = changed ? play_change(arguments, *changed, after) : kGood; exit != kGood) return exit;
    trial.result = remedies::Trial::Result::not_applicable;
    trial.is_recommended = false;
    if (after) judge_played_change(*before, *after, trial);
    advice.trials.push_back(std::move(trial));
  }
  if (advice.trials.empty()) return say_no_remedy("no change removes a quarter of this harm in the model");
  const std::string source = "The model has chosen these changes, and each figure is of one play on Kafka's code.\n";
  return print("\n" + text_of_advice(advice, true, columns()) + reports::with_broken_lines(source, columns())) ? kGood
                                                                                                               : kUsage;
}

}  // namespace cli
