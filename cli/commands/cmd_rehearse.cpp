#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/kafka/application.h"
#include "cli/kafka/folders.h"
#include "cli/kafka/kafka_options.h"
#include "cli/kafka/play_queue.h"
#include "cli/kafka/player.h"
#include "cli/kafka/rehearsed_file.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/targets.h"
#include "tools/rehearse/report/play.h"

namespace cli {
namespace {

const std::vector<std::string>& rehearsal_formats() {
  static const std::vector<std::string> kWords{"text", "json", "junit"};
  return kWords;
}

// A play that differs matters more than a scenario that was refused.
sim::Check check_of(reports::PlayVerdict worst) {
  using enum reports::PlayVerdict;
  switch (worst) {
    case ready:
    case agrees:
    case differs:
      return sim::decided_check("Kafka does what the model predicts", worst != differs, sim::Verdict::safety_violated);
    case refused:
      return sim::broken_load_check();
    case not_played:
      break;
  }
  return sim::undecided_check("the scenario is played as written");
}

// Collects the plays, and shows each as soon as it has its verdict.
class PlayList {
 public:
  explicit PlayList(const RehearseArguments& arguments) : arguments_(arguments) {}

  // Returns false if the output cannot be written.
  bool add(reports::Play play) {
    const bool is_text = arguments_.run.format == Format::text;
    const std::string text =
        reports::text_of_play(play, is_text && is_coloured(arguments_.run.colour), columns(), arguments_.run.verbose);
    if (!is_text && play.verdict == reports::PlayVerdict::refused) print_error(text);
    plays_.push_back(std::move(play));
    return !is_text || print(text);
  }

  // `lacks_tool`: some play could not start for that reason.
  CommandResult finish(bool lacks_tool) const {
    const Format format = arguments_.run.format;
    if (!arguments_.junit.empty() && !write_file(arguments_.junit, reports::junit_of_plays(plays_))) return kUsage;
    const std::string text = format == Format::json    ? reports::json_of_plays(plays_)
                             : format == Format::junit ? reports::junit_of_plays(plays_)
                             : plays_.size() > 1       ? reports::text_of_verdicts(plays_)
                                                       : "";
    if (!print(text)) return kUsage;
    const reports::PlayVerdict worst = reports::worst_verdict(plays_);
    if (lacks_tool && worst != reports::PlayVerdict::differs) return sim::kMissingTool;
    return plays_.empty() ? std::vector<sim::Check>() : std::vector{check_of(worst)};
  }

 private:
  const RehearseArguments& arguments_;
  std::vector<reports::Play> plays_;
};

// Adds the player's refusals to the files. Returns an exit code other than 0 if nothing can be played on this machine.
int ask_player(const RehearseArguments& arguments, std::vector<RehearsedFile>& files, std::optional<Player>& player) {
  std::vector<RehearsedFile*> playable;
  std::vector<std::string> scripts;
  for (RehearsedFile& file : files) {
    if (!file.refusals.empty()) continue;
    playable.push_back(&file);
    scripts.push_back(script_as_written(file, arguments));
  }
  if (playable.empty()) return kGood;
  player = find_player(arguments.kafka_home, arguments.classpath, arguments.is_virtual);
  if (!player) return sim::kMissingTool;
  PlayerRefusals refusals = check_scripts(*player, scripts);
  for (std::size_t i = 0; i < refusals.by_script.size(); ++i) playable[i]->refusals = std::move(refusals.by_script[i]);
  return refusals.exit;
}

// Plays files into a list. A method that returns an exit code other than 0 ends the command.
class Rehearsals {
 public:
  Rehearsals(const Player& player, const RehearseArguments& arguments, int jobs, PlayList& plays)
      : arguments_(arguments), queue_(player, arguments, jobs), plays_(plays) {}

  bool lacks_tool() const { return !files_without_tool_.empty(); }

  int play_file(const RehearsedFile& file) {
    const PreparedPlay prepared = prepare_play(file, arguments_);
    for (int i = 0; i < arguments_.repeat && !files_without_tool_.contains(prepared.play.file); ++i) {
      const int exit = i > 0 && arguments_.is_virtual ? play_seed(file, file.plan.seed + static_cast<std::uint64_t>(i))
                                                      : play_once(prepared);
      if (exit != kGood) return exit;
    }
    return kGood;
  }

  int finish() {
    int exit = kGood;
    while (exit == kGood && !queue_.is_empty()) exit = collect();
    return exit;
  }

 private:
  int play_seed(const RehearsedFile& file, std::uint64_t seed) {
    const std::optional<RehearsedFile> seeded = with_seed(file, arguments_, seed);
    if (!seeded) return kUsage;
    if (seeded->refusals.empty()) return play_once(prepare_play(*seeded, arguments_));
    const int exit = finish();  // keeps the order of the seeds
    return exit == kGood ? report(refused_play(*seeded)) : exit;
  }

  // Returns when there is room for another play.
  int play_once(const PreparedPlay& prepared) {
    reports::Play play = prepared.play;
    play.folder = make_play_folder(arguments_.out, play.name).value_or("");
    if (play.folder.empty() || !write_file(play.folder + "/script.json", prepared.script)) return kUsage;
    if (arguments_.dry_run) return report(std::move(play));
    queue_.start(std::move(play));
    int exit = collect();
    while (exit == kGood && queue_.is_full()) exit = collect();
    return exit;
  }

  int collect() {
    std::optional<EndedPlay> ended = queue_.poll();
    if (!ended) return kGood;
    print_error(ended->messages);
    if (ended->exit == kInterrupted || ended->exit == kUsage) return ended->exit;
    if (ended->exit == sim::kMissingTool) files_without_tool_.insert(ended->play.file);
    judge_play(ended->exit, arguments_, ended->play);
    return report(std::move(ended->play));
  }

  int report(reports::Play play) { return plays_.add(std::move(play)) ? kGood : kUsage; }

  const RehearseArguments& arguments_;
  PlayQueue queue_;
  PlayList& plays_;
  std::set<std::string> files_without_tool_;  // a repetition would miss the tool too
};

// Real clusters would disturb each other's timing.
int parallel_plays(const RehearseArguments& arguments, const std::vector<RehearsedFile>& files) {
  const auto playable = std::ranges::count_if(files, [](const RehearsedFile& file) { return file.refusals.empty(); });
  return arguments.is_virtual && playable * arguments.repeat > 1 ? std::max(arguments.run.jobs, 1) : 1;
}

CommandResult rehearse_command(const RehearseArguments& given) {
  if (!given.client.empty()) return rehearse_application(given);
  RehearseArguments arguments = given;
  choose_rate(arguments);
  const Found found = scenarios_to_run(arguments.run);
  for (const std::string& mistake : found.mistakes) print_error("fencepost rehearse: " + mistake + "\n");
  if (!found.mistakes.empty() || !may_write("rehearse", arguments.junit, arguments.run, found.files)) return kUsage;
  if (!found.left_out.empty()) print_error("fencepost rehearse: " + found.left_out + "\n");
  std::vector<RehearsedFile> files;
  for (const std::string& path : found.files) {
    std::optional<RehearsedFile> file = load_rehearsed_file(path, arguments);
    if (!file) return kUsage;
    files.push_back(std::move(*file));
  }
  std::optional<Player> player;
  const int obstacle = ask_player(arguments, files, player);
  PlayList plays(arguments);
  for (const RehearsedFile& file : files) {
    if (file.refusals.empty()) continue;
    reports::Play play = refused_play(file);
    play.is_skipped = file.is_valid && std::ranges::count(arguments.run.files, file.path) == 0;
    if (!plays.add(std::move(play))) return kUsage;
  }
  // A dry run needs no Java. Without the tools it only lacks the player's own refusals.
  if (obstacle != kGood && !(arguments.dry_run && obstacle == sim::kMissingTool)) return obstacle;
  Rehearsals rehearsals(player.value_or(Player{}), arguments, parallel_plays(arguments, files), plays);
  for (const RehearsedFile& file : files) {
    const int exit = file.refusals.empty() ? rehearsals.play_file(file) : kGood;
    if (exit != kGood) return exit;
  }
  const int interruption = rehearsals.finish();
  if (interruption != kGood) return interruption;
  return plays.finish(rehearsals.lacks_tool());
}

constexpr const char* kRehearseHelp = R"(
Starts a throwaway Kafka cluster on this machine, plays the clients and faults of each scenario, and
compares the outcome with the model's. The outcome consists of the fate of every record, the
sequence of leaders and ISRs, changes of the controller, and stalls. Timing is only a remark.

With --virtual, Kafka's code runs on a virtual clock in one JVM. The seed decides the whole play,
faults keep their exact times, and a busy machine changes nothing. This needs Python, a JDK,
and Maven or --kafka-home. Without --virtual, real processes run in real time. They also need Linux
namespaces, iproute2 and a quiet machine.

The command first scales high rates and large sizes down, as far as the model keeps the outcome. For
real processes, it also shortens long repairs, and looks for a timing whose outcome survives moving
each fault by a second. Each play leaves its script, its recording and the logs in a new folder.
The scenario's expectations are checked too. They can fail a JUnit report, but set no exit code.

A play "agrees" (exit code 0) if at least 5 % of 200 seeds have its outcome, and "agrees, but rare"
(0) if fewer do. It "differs" (10) if no seed does. A scenario that cannot be played is "refused"
(65). A play is "not played as written" (12) if it departed from its script, or if its timing
removed a harm that every seed predicts. Within a folder, a valid scenario that is refused counts as
skipped, unless nothing is left to play.

With --client, your own application uses the cluster, which it finds through KAFKA_BOOTSTRAP_SERVERS
or {bootstrap}. One scenario is played as written, and the model judges nothing. The output has the
cluster's story and the application's exit code. A failing application gives exit code 11.

Examples:
  fencepost rehearse skipped-epoch-wide
  fencepost rehearse --virtual skipped-epoch-wide --kafka-version 4.4 --repeat 3
  fencepost rehearse --virtual skipped-epoch-wide --kafka-version 4.4 --classpath my-fix
  fencepost rehearse --fault 'crash leader(t-0) at 5s for 20s' --client ./my-service
  fencepost rehearse scenarios/library --kafka-home ~/kafka --junit junit.xml)";

void add_rehearse_options(Options& options, RehearseArguments& rehearse) {
  RunArguments& run = rehearse.run;
  options.add({"DIR|FILE", &run.files, "...", "scenarios, or folders with scenarios", FileKind::scenario});
  add_scenario_options(options, run);
  options.named("--kafka-version").about = "run this Kafka version instead of the scenario's";
  options.add({"--virtual", &rehearse.is_virtual, "", "run Kafka's code on a virtual clock, repeatably"});
  add_kafka_options(options, rehearse);
  options.add({"--client", &rehearse.client, "COMMAND", "run this shell command against the real cluster"});
  add_version(options, "--model-version", rehearse.model_version, "judge by the rules of this Kafka version").heading =
      kDeveloperOptions;
  options.named("--defect").about = "judge by a model with this bug (fencepost describe defects)";
  options.add({"--repeat", &rehearse.repeat_text, "N",
               "play each scenario N times; --virtual takes the following seeds (default 1)"});
  options.add({"--as-written", &rehearse.as_written, "", "do not scale the scenario down, and keep its timing"});
  options.add({"--verbose,-v", &run.verbose, "", "show every partition, and each predicted outcome in full"});
  options.add({"--dry-run", &rehearse.dry_run, "", "write the script and the prediction, but start nothing"});
  options.add(
      {"--out,-o", &rehearse.out, "DIR", "make the folders of the plays here (default rehearsals)", FileKind::any});
  add_format(options, rehearsal_formats(), "text for people, json for programs, junit for CI");
  options.add({"--junit", &rehearse.junit, "FILE", "also write a JUnit report to this file", FileKind::any})
      .may_be_empty = true;
  add_jobs(options, "judge with N threads, and run N virtual plays at once; 0 means one per core (default 0)");
  add_colour(options);
}

Wrong read_client(RehearseArguments& rehearse) {
  RunArguments& run = rehearse.run;
  if (rehearse.client.empty()) return std::nullopt;
  if (rehearse.is_virtual)
    return "--client cannot be combined with --virtual, because your program runs in real time; leave out --virtual";
  if (rehearse.client.size() > 1 || rehearse.client.front().empty()) return "--client takes one command line";
  if (run.files.size() > 1) return "--client plays one scenario; put the command and its arguments in quotes";
  if (rehearse.dry_run || rehearse.repeat > 1 || !rehearse.junit.empty() || run.format == Format::junit ||
      !run.defects.empty())
    return "--client cannot be combined with --dry-run, --repeat, --defect or a JUnit report";
  rehearse.as_written = true;
  return std::nullopt;
}

Wrong read_rehearse(const Texts& texts, RehearseArguments& rehearse) {
  constexpr int kRepeatsMax = 1'000;
  rehearse.run.jobs = 0;
  if (auto wrong = read_runs(texts, rehearse.run)) return wrong;
  if (auto wrong = read_version("--model-version", rehearse.model_version)) return wrong;
  if (auto wrong = read_count("--repeat", rehearse.repeat_text, 1, kRepeatsMax, rehearse.repeat)) return wrong;
  if (rehearse.out.empty()) return "--out takes a folder";
  if (auto wrong = read_kafka_options(rehearse)) return wrong;
  if (rehearse.run.files.empty() && !rehearse.run.describes_scenario()) {
    if (rehearse.client.empty()) return "DIR|FILE is required, or else --from or --fault";
    rehearse.run.files.emplace_back();  // the default cluster
  } else if (auto wrong = choose_scenario(rehearse.run)) {
    return wrong;
  }
  if (auto wrong = read_format(texts, rehearsal_formats(), rehearse.run.format)) return wrong;
  return read_client(rehearse);
}

}  // namespace

constexpr Command kRehearseCommand =
    make_command<RehearseArguments, add_rehearse_options, read_rehearse, rehearse_command>(
        {"rehearse", Task::check_the_model, "check the model against Kafka's own code", kRehearseHelp});

}  // namespace cli
