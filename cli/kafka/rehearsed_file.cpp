#include "cli/kafka/rehearsed_file.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "cli/kafka/low_rate.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/standard_input.h"
#include "kafka/script/played_scenario.h"
#include "kafka/script/refusals.h"
#include "kafka/script/script.h"
#include "kafka/script/timing.h"
#include "model/rules/defect.h"
#include "reports/conform/outcome_words.h"
#include "reports/text/words.h"
#include "scenarios/json/text_file.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/loader.h"
#include "scenarios/plan/kafka_clients.h"
#include "scenarios/plan/settings.h"
#include "scenarios/recording/recordings.h"
#include "sim/kernel/fault_moment.h"
#include "sim/replay/replay.h"
#include "sim/run/story_end.h"
#include "tools/rehearse/compare/rehearsal.h"
#include "tools/rehearse/compare/robustness.h"
#include "tools/rehearse/compare/scaling.h"

namespace cli {
namespace {

// Loads the scenario and its text. A real application replaces the clients of a scenario that has no file.
scenarios::Result<sim::Plan> load_for_play(const std::string& path, const RehearseArguments& arguments,
                                           std::string& text) {
  scenarios::Result<sim::Plan> loaded = load_plan(path, arguments.run);
  if (!loaded.value) return loaded;
  text = base_text(path, arguments.run).value.value();
  if (arguments.client.empty() || !path.empty()) return loaded;
  scenarios::Value scenario = scenarios::tree_of_json(text);
  for (const char* key : {"clients", "expect"}) erase_member(scenario, key);
  text = scenarios::json_of(scenario);
  return scenarios::load_scenario(shown_name(path), text, load_options(arguments.run));
}

scenarios::Script script_for(const RehearsedFile& file, const sim::Plan& plan, const RehearseArguments& arguments) {
  const sim::Plan stopped = arguments.client.empty() ? sim::stopped_at_end(plan) : plan;
  return scenarios::script_of(
      play_name(file.path), stopped,
      scenarios::played_scenario(stopped, file.origin, arguments.run.settings, scenarios::PlayJudge::model));
}

// The judge pairs the partitions and clients of the recording with those of the prediction.
bool is_recording_of(const sim::Plan& plan, const sim::Recording& recording) {
  const model::ClusterConfig &planned = plan.config, &recorded = recording.setup.config;
  const auto has_same_flows = [](const model::ProducerConfig& a, const model::ProducerConfig& b) {
    return a.topic == b.topic && a.partitions == b.partitions;
  };
  return planned.brokers.size() == recorded.brokers.size() && planned.controllers == recorded.controllers &&
         planned.partitions == recorded.partitions && planned.consumers.size() == recorded.consumers.size() &&
         std::ranges::equal(planned.producers, recorded.producers, has_same_flows);
}

// The player leaves the cause of its failure in the play's folder.
std::string failure_of_player(int exit, const std::string& folder) {
  const scenarios::Result<std::string> text = scenarios::read_file(folder + "/failure.txt", scenarios::kTextBytesMax);
  if (text.value) return text.value->substr(0, text.value->find('\n'));
  return "the player ended with exit code " + std::to_string(exit) + "; standard error has its message";
}

// Kafka is compared with the model, so both end where the model's story does.
sim::Plan with_end_of_model(sim::Plan plan) {
  sim::Plan whole = plan;
  const sim::Outcome outcome =
      run_to_end(whole, [](const sim::Plan& one) { return sim::run(one, {.keep_figures = true}); });
  const sim::Time latest = outcome.last_fault + (sim::kLongestPlayedAftermath - model::milliseconds(sim::kSettling));
  const model::Duration more = std::max(std::min(whole.until, latest), plan.until) - plan.until;
  plan.origins.has_open_end = false;
  return with_later_end(std::move(plan), more);
}

std::optional<RehearsedFile> read_rehearsed_file(const std::string& path, const RehearseArguments& arguments,
                                                 bool prints_warnings) {
  RehearsedFile file;
  file.path = path;
  std::string text;
  scenarios::Result<sim::Plan> loaded = load_for_play(path, arguments, text);
  print_problems(loaded.errors);
  if (prints_warnings) print_problems(loaded.warnings);
  for (const scenarios::Problem& problem : loaded.errors) file.refusals.push_back(scenarios::headline_of(problem));
  if (!loaded.value) return file;
  file.is_valid = true;
  file.plan = std::move(*loaded.value);
  sim::set_seed(file.plan, arguments.run.seed.value_or(file.plan.seed));
  for (sim::Fault& fault : file.plan.faults) fault.window.reset();  // every prediction is for the played times
  if (prints_warnings) print_notes(file.plan);
  RunArguments only_settings = arguments.run, only_defects = arguments.run;
  only_settings.defects.clear();
  only_defects.settings.clear();
  if (!change_plan(only_settings, file.plan)) return std::nullopt;
  if (file.plan.origins.has_open_end && arguments.client.empty()) file.plan = with_end_of_model(std::move(file.plan));
  file.origin = scenarios::edited_scenario(text, load_options(arguments.run));
  scenarios::Value played =
      scenarios::played_scenario(file.plan, file.origin, arguments.run.settings, scenarios::PlayJudge::model);
  if (auto scaled = arguments.as_written ? std::nullopt : scenarios::scaled_down(file.plan, played)) {
    file.origin = played = std::move(scaled->scenario);
    file.plan = std::move(scaled->plan);
    file.scaling = std::move(scaled->changes);
  }
  file.refusals = scenarios::refusals_of(file.plan, played);
  if (!file.refusals.empty()) return file;

  loaded = scenarios::load_scenario(path, scenarios::json_of(played), {.mode = "", .version = arguments.model_version});
  for (const scenarios::Problem& problem : loaded.errors) {
    file.refusals.push_back((arguments.model_version.empty() ? "" : "--model-version: ") + problem.message);
  }
  if (!loaded.value) return file;
  file.judging = std::move(*loaded.value);
  file.judging.expectations = file.plan.expectations;
  std::ranges::copy_if(file.plan.origins.ignored, std::back_inserter(file.judging.origins.ignored),
                       [](const sim::IgnoredSetting& one) { return one.key == scenarios::kTransactionalId; });
  if (!change_plan(only_defects, file.judging)) return std::nullopt;
  return file;
}

}  // namespace

std::string play_name(const std::string& path) {
  return path.empty() || path == kStandardInput ? "scenario" : name_of(path);
}

void choose_rate(RehearseArguments& arguments) {
  RunArguments& run = arguments.run;
  if (!arguments.is_virtual || arguments.as_written || run.files != std::vector{std::string()}) return;
  std::optional<sim::Plan> plan = load_plan("", run).value;
  if (!plan) return;
  scenarios::apply_settings(*plan, run.settings);  // loading the file reports the problems
  if (!run.expect.empty() || !run.never.empty() || !allows_low_rate("", run, *plan)) return;
  run.edits.rate = kLowRate;
  print_error(shown_name("") + ": note: " + kLowRateNote + "\n");
}

std::optional<RehearsedFile> load_rehearsed_file(const std::string& path, const RehearseArguments& arguments) {
  return read_rehearsed_file(path, arguments, true);
}

std::optional<RehearsedFile> with_seed(const RehearsedFile& file, const RehearseArguments& arguments,
                                       std::uint64_t seed) {
  RehearseArguments seeded = arguments;
  seeded.run.seed = seed;
  return read_rehearsed_file(file.path, seeded, false);
}

std::string script_as_written(const RehearsedFile& file, const RehearseArguments& arguments) {
  return script_for(file, file.plan, arguments).text;
}

reports::Play refused_play(const RehearsedFile& file) {
  reports::Play play;
  play.name = play_name(file.path);
  play.file = file.path.empty() ? shown_name("") : file.path;
  play.reasons = file.refusals;
  return play;
}

PreparedPlay prepare_play(const RehearsedFile& file, const RehearseArguments& arguments) {
  // The timing does not depend on the rules that judge, so that --defect and --model-version judge the same play.
  sim::TimingCheck check{sim::TimingCheck::Status::skipped, sim::timing_of(file.plan), {}};
  if (!arguments.as_written && !arguments.is_virtual) check = sim::check_timing(file.plan);
  scenarios::Script script = script_for(file, sim::retimed(file.plan, check.timing), arguments);
  if (!script.left_out.empty()) {
    print_error(shown_name(file.path) + ": warning: the cluster does not get " + reports::listed(script.left_out) +
                ", because a rehearsal chooses its own addresses, folders, security and plug-ins\n");
  }
  reports::Play play = refused_play(file);
  play.verdict = reports::PlayVerdict::ready;
  play.kafka_version = file.plan.version;
  play.has_own_classes = !arguments.classpath.empty();
  if (arguments.is_virtual) play.virtual_seed = file.plan.seed;
  sim::Forecast forecast = sim::forecast_of(sim::retimed(file.judging, check.timing));
  play.preparation = {file.judging, std::move(check), std::move(forecast), file.scaling};
  return {std::move(play), std::move(script.text)};
}

std::optional<sim::Recording> load_played(int exit, const RehearseArguments& arguments, reports::Play& play) {
  if (exit != kGood) {
    play.reasons.push_back(failure_of_player(exit, play.folder));
    return std::nullopt;
  }
  const std::string path = play.folder + "/recording.json";
  const scenarios::Result<std::string> text = scenarios::read_file(path, scenarios::kTextBytesMax);
  scenarios::Result<sim::Recording> loaded{{}, text.errors, {}};
  const auto load = arguments.run.is_on_kafka ? scenarios::load_recording_of_kafka : scenarios::load_recording;
  if (text.value) loaded = load(path, *text.value, arguments.model_version);
  for (const scenarios::Problem& problem : loaded.errors) play.reasons.push_back(scenarios::headline_of(problem));
  if (!loaded.value) return std::nullopt;
  const sim::Recording& recording = *loaded.value;
  if (!recording.not_supported.empty()) {
    play.reasons.push_back(recording.not_supported + "; --model-version names the rules to judge by");
  } else if (!recording.setup.is_rehearsal || !recording.has_observations) {
    play.reasons.push_back(path + " is not the complete recording of a rehearsal");
  }
  return play.reasons.empty() ? std::move(loaded.value) : std::nullopt;
}

void judge_play(int exit, const RehearseArguments& arguments, reports::Play& play) {
  play.verdict = reports::PlayVerdict::not_played;
  std::optional<sim::Recording> recording = load_played(exit, arguments, play);
  if (!recording || !play.preparation) return;
  const reports::Preparation& preparation = *play.preparation;
  if (!is_recording_of(preparation.written, *recording)) {
    play.reasons.emplace_back("the recording has another cluster or other clients than the script");
    return;
  }
  for (const std::string& name : preparation.written.defects) sim::plant(*model::find_defect(name), recording->setup);
  recording->setup.script = sim::stopped_at_end(sim::retimed(preparation.written, preparation.timing.timing));
  play.kafka_version = recording->kafka_version;
  play.virtual_clock = recording->virtual_clock;
  play.reasons = recording->deviations;
  play.review = sim::review_of(*recording, preparation.written, preparation.timing.timing, preparation.forecast,
                               arguments.run.jobs);
  if (auto shortfall = reports::load_shortfall(play.review->conformance.outcome, recording->setup.config))
    play.reasons.push_back(*shortfall);
  if (const auto untested = reports::untested_text(play.review->conformance)) play.reasons.push_back(*untested);
  if (play.review->conformance.outcome.agrees()) {
    for (const sim::Fault& fault : play.review->idle_faults) {
      play.reasons.push_back("\"" + fault.text + "\" at " + reports::short_seconds({fault.at.us}) +
                             " had no effect; correct or remove that fault");
    }
  }
  if (play.reasons.empty()) {
    play.verdict =
        play.review->conformance.outcome.agrees() ? reports::PlayVerdict::agrees : reports::PlayVerdict::differs;
  }
}

}  // namespace cli
