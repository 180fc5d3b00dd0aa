#include "cli/rehearse/kafka_test.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <filesystem>
#include <utility>

#include "cli/load.h"
#include "cli/output.h"
#include "cli/rehearse/folders.h"
#include "cli/rehearse/kafka_case.h"
#include "cli/rehearse/play_queue.h"
#include "cli/scenario_file.h"
#include "reports/test/kafka_text.h"
#include "reports/text/words.h"
#include "scenarios/plan/release.h"
#include "tools/rehearse/verdict/kafka_suite.h"

namespace cli {
namespace {

std::vector<std::string> kafka_suite_files(const RunArguments& run) {
  const std::string folder = built_in_folder("kafka");
  if (folder.empty()) {
    print_error(fmt::format("fencepost test: scenarios/kafka is missing; {}\n", kDataHint));
    return {};
  }
  std::vector<std::string> files = find_scenarios({folder}).files;
  const std::string version = scenarios::kafka_version_of(run.version);
  std::erase_if(files,
                [&](const auto& file) { return !scenarios::is_in_kafka_suite(name_of(file), version, run.mode); });
  std::stable_partition(files.begin(), files.end(),
                        [](const std::string& file) { return !name_of(file).starts_with("bug-"); });
  if (files.empty())
    print_error(fmt::format("fencepost test: the suite has nothing for this mode of Kafka {}\n", version));
  return files;
}

// Adds the player's refusals. Returns an exit code other than 0 if this machine can play nothing.
int ask_about_cases(const Player& player, std::vector<KafkaCase>& cases) {
  std::vector<KafkaCase*> playable;
  std::vector<std::string> scripts;
  for (KafkaCase& one : cases) {
    if (one.plays == 0) continue;
    playable.push_back(&one);
    scripts.push_back(kafka_script(one, 0));
  }
  if (scripts.empty()) return kGood;
  const PlayerRefusals refusals = check_scripts(player, scripts);
  for (std::size_t i = 0; i < refusals.by_script.size(); ++i) refuse_case(*playable[i], refusals.by_script[i]);
  return refusals.exit;
}

// A method that returns an exit code other than 0 ends the command.
class KafkaPlays {
 public:
  KafkaPlays(const Player& player, const RehearseArguments& arguments, KafkaTestOptions options,
             std::vector<KafkaCase>& cases)
      : arguments_(arguments), options_(options), cases_(cases), queue_(player, arguments, arguments.run.jobs) {}

  int play_all() {
    for (KafkaCase& one : cases_) {
      for (std::uint64_t nth = 0; nth < one.plays; ++nth) {
        int exit = start(one, nth);
        while (exit == kGood && queue_.is_full()) exit = collect();
        if (exit != kGood) return exit;
      }
    }
    int exit = report_finished();
    while (exit == kGood && !queue_.is_empty()) exit = collect();
    return exit;
  }

 private:
  int start(KafkaCase& one, std::uint64_t nth) {
    reports::Play play;
    play.virtual_seed = one.plan.seed + nth;
    play.folder = make_play_folder(arguments_.out, play_name(one.path)).value_or("");
    if (play.folder.empty() || !write_file(play.folder + "/script.json", kafka_script(one, nth))) return kUsage;
    queue_.start(std::move(play));
    playing_.push_back(&one);
    return kGood;
  }

  int collect() {
    std::optional<EndedPlay> ended = queue_.poll();
    if (!ended) return kGood;
    if (ended->exit == kInterrupted) return kInterrupted;
    const std::string folder = ended->play.folder;
    if (ended->exit == kUsage || ended->exit == sim::kMissingTool) {
      print_error(ended->messages);
      discard(folder);
      return ended->exit;
    }
    KafkaCase& one = *playing_.front();
    playing_.pop_front();
    const bool keeps_folder = judge_kafka_play(one, evidence_of(one, *ended), folder);
    if (!keeps_folder) discard(folder);
    if (keeps_folder && !write_file(folder + "/timeline.txt", ended->messages)) return kUsage;
    return report_finished();
  }

  scenarios::PlayEvidence evidence_of(const KafkaCase& one, EndedPlay& ended) const {
    const std::string folder = ended.play.folder;
    scenarios::PlayEvidence evidence;
    evidence.findings =
        scenarios::read_kafka_findings(text_of_file(folder + "/findings.json"), one.plan, folder + "/logs");
    evidence.recording = load_played(ended.exit, arguments_, ended.play);
    evidence.failure = ended.play.reasons.empty() ? "the player left no findings" : ended.play.reasons.front();
    return evidence;
  }

  // make_play_folder() has made this folder for one play.
  static void discard(const std::filesystem::path& folder) {
    std::error_code error;
    std::filesystem::remove_all(folder, error);
  }

  int report_finished() {
    for (; reported_ < cases_.size() && cases_[reported_].summary.runs.size() == cases_[reported_].plays; ++reported_) {
      KafkaCase& one = cases_[reported_];
      conclude_case(one, arguments_);
      const bool is_plain_pass =
          word_of(one.tested) == "PASS" && (one.is_in_suite || one.tested.summary.caveats.empty());
      if (!options_.prints_text || (arguments_.run.quiet && is_plain_pass)) continue;
      if (!print(reports::text_of_scenario(one.tested, is_coloured(arguments_.run.colour), columns()))) return kUsage;
    }
    return kGood;
  }

  const RehearseArguments& arguments_;
  KafkaTestOptions options_;
  std::vector<KafkaCase>& cases_;
  PlayQueue queue_;
  std::deque<KafkaCase*> playing_;  // in the order of the queue
  std::size_t reported_ = 0;
};

void announce_plays(const std::vector<KafkaCase>& cases) {
  std::int64_t plays = 0;
  for (const KafkaCase& one : cases) plays += static_cast<std::int64_t>(one.plays);
  if (plays == 0) return;
  print_error("starting " + reports::counted(plays, "play") +
              " on Kafka's code; the first play of a build also prepares its classes\n");
}

}  // namespace

KafkaTestResult test_on_kafka(const RehearseArguments& arguments, const std::vector<std::string>& files,
                              KafkaTestOptions options) {
  std::vector<std::string> paths = options.has_suite ? kafka_suite_files(arguments.run) : std::vector<std::string>();
  const std::size_t in_suite = paths.size();
  if (options.has_suite && in_suite == 0) return {.exit = kUsage};
  paths.insert(paths.end(), files.begin(), files.end());
  std::vector<KafkaCase> cases;
  for (const std::string& path : paths) {
    std::optional<KafkaCase> one = load_kafka_case(path, arguments.run, paths.size() == 1);
    if (!one) return {.exit = kUsage};
    one->is_in_suite = cases.size() < in_suite;
    cases.push_back(*std::move(one));
  }
  std::optional<Player> player = find_player(arguments.kafka_home, arguments.classpath, true);
  if (!player) return {.exit = sim::kMissingTool};
  player->inspects = true;
  KafkaTestResult result{.exit = ask_about_cases(*player, cases)};
  if (result.exit != kGood) return result;
  if (!arguments.run.quiet) announce_plays(cases);
  std::error_code error;
  const bool had_folder = std::filesystem::exists(arguments.out, error);
  result.exit = KafkaPlays(*player, arguments, options, cases).play_all();
  if (!had_folder) std::filesystem::remove(arguments.out, error);  // only an empty folder goes
  for (KafkaCase& one : cases) result.scenarios.push_back(std::move(one.tested));
  result.text = reports::text_of_kafka_totals(result.scenarios, columns());
  return result;
}

}  // namespace cli
