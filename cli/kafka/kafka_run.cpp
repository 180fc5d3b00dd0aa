#include "cli/kafka/kafka_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "cli/kafka/kafka_plays.h"
#include "cli/output.h"
#include "kafka/report/played_run.h"
#include "reports/run/harm_table.h"
#include "reports/text/escape.h"
#include "reports/text/wrap.h"
#include "sim/kernel/fault_moment.h"

namespace cli {
namespace {

class PlayedRuns {
 public:
  explicit PlayedRuns(const RehearseArguments& arguments)
      : arguments_(arguments), run_(arguments.run), options_(text_options_of(run_)) {}

  // Each play gets a report of its own, and also counts for the summary of its scenario.
  void add_play(KafkaCase& one, const scenarios::PlayEvidence& evidence, const std::string& folder) {
    if (one.summary.runs.empty()) notes_ = one.summary.caveats;
    const JudgedPlay play = judge_kafka_play(one, evidence);
    KafkaCase alone = one;
    alone.plan = plan_at(one.plan, play.moment);
    alone.summary = {};
    alone.summary.caveats = notes_;
    alone.kafka.folders.clear();
    add_kafka_play(alone, play, evidence, folder);
    conclude_case(alone, arguments_, "run");
    const reports::PlayedRun& run =
        runs_.emplace_back(played_run_of(std::move(alone.tested), evidence, folder, run_.verbose));
    add_kafka_play(one, play, evidence, folder);
    checks_.push_back(run.tested.decided_by);
    if (run_.format == Format::jsonl) show(json_of_played_run(run, true));
  }

  bool finish_case(const KafkaCase& one) {
    if (run_.format == Format::text) show(text_of_case(one));
    if (run_.format != Format::json) runs_.clear();
    return is_written_;
  }

  CommandResult finish() {
    if (run_.format == Format::json)
      show(runs_.size() == 1 && !run_.seeds ? json_of_played_run(runs_.front(), false) : json_of_played_runs(runs_));
    return is_written_ ? CommandResult(checks_) : kUsage;
  }

 private:
  void show(const std::string& text) { is_written_ = is_written_ && print(text); }

  std::string text_of_case(const KafkaCase& one) {
    std::string text = std::exchange(has_text_, true) ? "\n" : "";
    if (run_.files.size() > 1) text += reports::one_line(one.tested.file) + "\n";
    if (one.plays == 1) return text + text_of_played_run(one.plan, runs_.front(), options_);
    for (const reports::PlayedRun& run : runs_) text += text_of_played_seed(run, options_);
    const sim::Moment& worst = one.summary.worst_moment;
    const auto nth = std::ranges::find(one.summary.runs, worst, &sim::RunResult::moment) - one.summary.runs.begin();
    const std::string title = worst.race == sim::Race::none ? fmt::format("The worst seed, {}", worst.seed)
                                                            : fmt::format("The worst race ({})", name_of(worst.race));
    return text + reports::with_broken_lines(reports::text_of_tally(one.summary), columns()) +
           reports::text_of_spread(one.summary, columns()) + "\n" + title + ":\n\n" +
           text_of_played_run(one.plan, runs_.at(static_cast<std::size_t>(nth)), options_);
  }

  const RehearseArguments& arguments_;
  const RunArguments& run_;
  reports::TextOptions options_;
  std::vector<reports::PlayedRun> runs_;  // of the present scenario; for --format json, of all scenarios
  std::set<std::string> notes_;           // that the present scenario had before its first play
  std::vector<sim::Check> checks_;        // one for each play
  bool is_written_ = true, has_text_ = false;
};

}  // namespace

bool are_all_playable(const std::vector<KafkaCase>& cases) {
  for (const KafkaCase& one : cases) {
    for (const reports::FileProblem& problem : one.tested.problems) {
      const bool lacks_file = problem.code == "not-playable";
      print_error((lacks_file ? reports::one_line(one.tested.file) + ": " : "") + text_of(problem, 0));
    }
  }
  return std::ranges::count(cases, 0U, &KafkaCase::plays) == 0;
}

reports::TextOptions text_options_of(const RunArguments& run) {
  return {.colour = is_coloured(run.colour),
          .path = "",
          .repeat = "",
          .columns = columns(),
          .is_verbose = run.verbose,
          .is_quiet = run.quiet};
}

reports::PlayedRun played_run_of(reports::TestedScenario tested, const scenarios::PlayEvidence& evidence,
                                 const std::string& folder, bool is_verbose) {
  reports::PlayedRun run{std::move(tested), folder};
  if (evidence.recording) run.clock = evidence.recording->virtual_clock.value_or(sim::VirtualClock{});
  if (evidence.recording && evidence.impact) add_evidence(*evidence.recording, *evidence.impact, is_verbose, run);
  if (evidence.findings) add_story(evidence.findings->story, run);
  return run;
}

CommandResult run_on_kafka(const RehearseArguments& arguments) {
  KafkaCases cases = load_kafka_cases(arguments, arguments.run.files);
  if (cases.exit != kGood) return cases.exit;
  if (!are_all_playable(cases.all)) return kBadScenario;
  cases.player.keeps_disks = true;
  PlayedRuns runs(arguments);
  const auto keep = [&](KafkaCase& one, const scenarios::PlayEvidence& evidence, const std::string& folder) {
    runs.add_play(one, evidence, folder);
    return true;
  };
  const int exit = play_kafka_cases(cases, arguments, {keep, [&](KafkaCase& one) { return runs.finish_case(one); }});
  return exit != kGood ? exit : runs.finish();
}

}  // namespace cli
