#include "cli/kafka/kafka_plays.h"

#include <algorithm>
#include <deque>
#include <filesystem>
#include <utility>

#include "cli/kafka/folders.h"
#include "cli/kafka/low_rate.h"
#include "cli/kafka/play_queue.h"
#include "cli/output.h"
#include "cli/progress.h"
#include "cli/scenario_file.h"
#include "reports/text/words.h"
#include "sim/kernel/fault_moment.h"

namespace cli {
namespace {

// Adds the player's refusals. Returns an exit code other than 0 if this machine can play nothing.
int ask_about_cases(Player& player, std::vector<KafkaCase>& cases) {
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

// make_play_folder() has made this folder for one play.
void discard(const std::filesystem::path& folder) {
  std::error_code error;
  std::filesystem::remove_all(folder, error);
}

// A method that returns an exit code other than 0 ends the command.
class KafkaPlays {
 public:
  KafkaPlays(const Player& player, const RehearseArguments& arguments, const PlayHandlers& handlers,
             std::vector<KafkaCase>& cases)
      : arguments_(arguments), handlers_(handlers), cases_(cases), queue_(player, arguments, arguments.run.jobs) {}

  int play_all() {
    for (KafkaCase& one : cases_) {
      for (std::uint64_t nth = 0; nth < one.plays; ++nth) {
        int exit = start(one, nth);
        // The plays of one case stay together, and the last one may add a race.
        const auto must_wait = [&] { return nth + 1 == one.plays && may_add_race(one) && !queue_.is_empty(); };
        while (exit == kGood && (queue_.is_full() || must_wait())) exit = collect();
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
    play.virtual_seed = moment_of_play(one, nth).seed;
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
    const bool keeps_folder = handlers_.on_play(one, evidence_of(one, *ended), folder);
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
    if (!evidence.findings || !evidence.recording) return evidence;
    if (const auto history =
            scenarios::read_played_history(folder + "/history.txt", evidence.recording->setup.config)) {
      const sim::Plan plan = plan_at(one.plan, moment_of_play(one, one.summary.runs.size()));
      evidence.impact = played_impact(plan, *history, *evidence.recording, *evidence.findings);
    } else {
      evidence.failure = "the player left no readable history.txt";
    }
    return evidence;
  }

  int report_finished() {
    for (; reported_ < cases_.size() && cases_[reported_].summary.runs.size() == cases_[reported_].plays; ++reported_) {
      if (!handlers_.on_case(cases_[reported_])) return kUsage;
    }
    return kGood;
  }

  const RehearseArguments& arguments_;
  const PlayHandlers& handlers_;
  std::vector<KafkaCase>& cases_;
  PlayQueue queue_;
  std::deque<KafkaCase*> playing_;  // in the order of the queue
  std::size_t reported_ = 0;
};

void announce_plays(const std::vector<KafkaCase>& cases) {
  std::int64_t plays = 0;
  for (const KafkaCase& one : cases) plays += static_cast<std::int64_t>(one.plays);
  if (plays == 0) return;
  expect_plays(static_cast<std::uint64_t>(plays));
  print_error("starting " + reports::counted(plays, "play") +
              " on Kafka's code; the first play of a build also prepares its classes\n");
}

// Plays at the low rate that nobody has reported yet, because the full rate may still replace them.
struct HeldPlays {
  std::vector<std::pair<scenarios::PlayEvidence, std::string>> plays{};  // with their folders
  bool need_full_rate = false;
  int exit = kGood;
};

HeldPlays hold_plays(const Player& player, const RehearseArguments& arguments, const KafkaCase& low) {
  HeldPlays held;
  const auto hold = [&](KafkaCase& one, const scenarios::PlayEvidence& evidence, const std::string& folder) {
    if (held.need_full_rate) return false;
    held.plays.emplace_back(evidence, folder);
    add_kafka_play(one, judge_kafka_play(one, evidence), evidence, folder);
    held.need_full_rate =
        one.summary.worst.verdict == sim::Verdict::passed && is_near_limit(one.plan, one.summary.runs.back().harms);
    if (held.need_full_rate) one.plays = one.summary.runs.size();
    return true;
  };
  std::vector<KafkaCase> cases{low};
  const PlayHandlers handlers{hold, [](KafkaCase&) { return true; }};
  held.exit = KafkaPlays(player, arguments, handlers, cases).play_all();
  return held;
}

// Chooses the rate of the default cluster too.
int play_cases(KafkaCases& cases, const RehearseArguments& arguments, const PlayHandlers& handlers) {
  const auto play_all = [&] { return KafkaPlays(cases.player, arguments, handlers, cases.all).play_all(); };
  std::optional<KafkaCase> low = cases.all.size() == 1 ? at_low_rate(cases.all.front(), arguments.run) : std::nullopt;
  if (!low) return play_all();
  KafkaCase& one = cases.all.front();
  if (std::ranges::count(one.plan.expectations, sim::Expectation::Form::harm, &sim::Expectation::form) == 0) {
    one = *std::move(low);
    return play_all();
  }
  const HeldPlays held = hold_plays(cases.player, arguments, *low);
  const bool is_decided = held.exit == kGood && !held.need_full_rate;
  if (is_decided) one = *std::move(low);
  for (const auto& [evidence, folder] : held.plays) {
    if (!is_decided || !handlers.on_play(one, evidence, folder)) discard(folder);
  }
  if (is_decided) return handlers.on_case(one) ? kGood : kUsage;
  if (held.exit != kGood) return held.exit;
  one.chosen_rate = kFullRate;
  if (!arguments.run.quiet) {
    expect_plays(one.plays);
    print_error("a play at " + std::string(kLowRate) + " came near a limit, so the plays start again at " +
                one.chosen_rate + "\n");
  }
  return play_all();
}

}  // namespace

KafkaCases load_kafka_cases(const RehearseArguments& arguments, const std::vector<std::string>& paths) {
  KafkaCases cases;
  for (const std::string& path : paths) {
    std::optional<KafkaCase> one = load_kafka_case(path, arguments.run, paths.size() == 1);
    if (!one) return {.exit = kUsage};
    cases.all.push_back(*std::move(one));
  }
  std::optional<Player> player = find_player(arguments.kafka_home, arguments.classpath, true);
  if (!player) return {.exit = sim::kMissingTool};
  cases.player = *std::move(player);
  cases.player.inspects = true;
  cases.player.logs = arguments.logs;
  cases.player.programs = arguments.run.programs;
  cases.player.debug_port = arguments.debug_port;
  cases.exit = ask_about_cases(cases.player, cases.all);
  return cases;
}

int play_kafka_cases(KafkaCases& cases, const RehearseArguments& arguments, const PlayHandlers& handlers) {
  for (const KafkaCase& one : cases.all) {
    if (one.plays > 0) warn_of_unobservable(one);
  }
  if (!arguments.run.quiet) announce_plays(cases.all);
  std::error_code error;
  const bool had_folder = std::filesystem::exists(arguments.out, error);
  const int exit = play_cases(cases, arguments, handlers);
  if (!had_folder) std::filesystem::remove(arguments.out, error);  // only an empty folder goes
  return exit;
}

}  // namespace cli
