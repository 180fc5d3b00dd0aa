#include "cli/rehearse/kafka_case.h"

#include <set>
#include <utility>

#include "cli/load.h"
#include "cli/question.h"
#include "cli/scenario_file.h"
#include "reports/run/check_words.h"
#include "reports/text/words.h"
#include "sim/kernel/fault_moment.h"
#include "tools/rehearse/compare/timing.h"
#include "tools/rehearse/script/played_scenario.h"
#include "tools/rehearse/script/refusals.h"
#include "tools/rehearse/script/script.h"
#include "tools/rehearse/verdict/kafka_settings.h"
#include "tools/rehearse/verdict/kafka_suite.h"

namespace cli {
namespace {

constexpr std::uint64_t kPlayedMoments = 3;

sim::Plan plan_of_play(const KafkaCase& one, std::uint64_t nth) {
  sim::Plan plan = one.plan;
  set_seed(plan, plan.seed + nth);
  return plan;
}

void sort_settings(KafkaCase& one) {
  const scenarios::Value played = scenarios::played_scenario(one.plan, one.origin, one.settings);
  scenarios::KafkaSettings settings = scenarios::kafka_settings_of(one.plan, one.origin, played);
  refuse_case(one, scenarios::refusals_of(one.plan, played));
  refuse_case(one, settings.refusals);
  std::set<std::string> keys;
  for (const sim::IgnoredSetting& setting : settings.left_out) keys.insert(setting.key);
  if (!keys.empty())
    one.summary.caveats.insert("note: Kafka does not get " + reports::listed({keys.begin(), keys.end()}));
  one.plan.origins.ignored = std::move(settings.left_out);
}

std::string kafka_command(const KafkaCase& one, const RehearseArguments& arguments, std::uint64_t seed) {
  std::string command = repeat_command(arguments.run, "test", one.path, seed) + " --on-kafka";
  if (!arguments.kafka_home.empty()) command += " --kafka-home " + shell_word(arguments.kafka_home);
  if (!arguments.classpath.empty()) command += " --classpath " + shell_word(arguments.classpath_text);
  return command;
}

}  // namespace

std::optional<KafkaCase> load_kafka_case(const std::string& path, const RunArguments& run, bool is_only_file) {
  ScenarioFile file = load_file(path, run);
  if (!file.plan && is_only_file && run.describes_scenario() && exit_of_refusal(path, run) == kUsage) {
    print_problems(load_plan(path, run).errors);
    return std::nullopt;
  }
  std::erase_if(file.problems, [](const reports::FileProblem& one) { return one.code == "not-modelled"; });
  KafkaCase one{.path = path, .settings = run.settings};
  one.tested = {path.empty() ? file.name : path, file.name, file.problems};
  if (!file.plan) return one;
  one.plan = *std::move(file.plan);
  if (!change_plan(run, one.plan)) return std::nullopt;
  note_side_effects(path, run, one.plan);
  set_seed(one.plan, run.seeds ? run.seeds->first : run.seed.value_or(one.plan.seed));
  one.origin = scenarios::edited_scenario(base_text(path, run).value.value_or(""), load_options(run));
  one.plays = seeds_of(run, one.plan).value_or(kPlayedMoments);
  one.kafka.version = one.plan.version;
  sort_settings(one);
  return one;
}

void refuse_case(KafkaCase& one, const std::vector<std::string>& reasons) {
  for (const std::string& reason : reasons) {
    one.plays = 0;
    one.tested.problems.push_back({false, 0, 0, "not-playable", reason, "", "error[not-playable]: " + reason});
  }
}

std::string kafka_script(const KafkaCase& one, std::uint64_t nth_play) {
  sim::Plan plan = sim::stopped_at_end(plan_of_play(one, nth_play));
  for (sim::Fault& fault : plan.faults) fault.window.reset();
  return scenarios::script_of(play_name(one.path), plan, scenarios::played_scenario(plan, one.origin, one.settings))
      .text;
}

bool judge_kafka_play(KafkaCase& one, const scenarios::PlayEvidence& evidence, const std::string& folder) {
  const sim::Plan plan = plan_of_play(one, one.summary.runs.size());
  const sim::Verdict verdict = add_play(one.summary, sim::stopped_at_end(plan), moment_of(plan), evidence);
  if (evidence.recording) one.kafka.version = evidence.recording->kafka_version;
  if (one.is_in_suite) one.kafka.bug = scenarios::standing_of_bug(one.tested.name, one.summary);
  const bool has_failed = verdict != sim::Verdict::passed && one.kafka.bug.empty();
  if (has_failed) one.kafka.folders.push_back(folder);
  return has_failed;
}

void conclude_case(KafkaCase& one, const RehearseArguments& arguments) {
  if (one.plays == 0) return;
  if (one.summary.worst.verdict == sim::Verdict::passed && !one.is_in_suite) {
    for (const std::string& race : scenarios::unseen_races(one.plan, one.summary))
      one.summary.caveats.insert("note: " + race);
  }
  if (has_windows(one.plan))
    one.summary.caveats.insert("worst play: " + reports::moment_text(one.summary.worst_moment));
  one.kafka.is_in_suite = one.is_in_suite;
  one.tested.kafka = one.kafka;
  one.tested.repeat = kafka_command(one, arguments, one.summary.worst_moment.seed);
  add_summary(one.tested, one.plan, one.summary, places_of(one.path, text_of_file(one.path)));
}

}  // namespace cli
