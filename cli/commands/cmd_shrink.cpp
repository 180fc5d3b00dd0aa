#include <fmt/format.h>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/commands/searching.h"
#include "cli/commands/shrink_on_kafka.h"
#include "cli/kafka/kafka_options.h"
#include "cli/load.h"
#include "cli/output.h"
#include "reports/search/search_report.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "scenarios/write/shrink.h"
#include "scenarios/write/small_cluster.h"
#include "scenarios/write/writer.h"

namespace cli {
namespace {

struct ShrinkCall {
  SearchArguments search;
  RehearseArguments kafka;
};

std::string size_words(const sim::Plan& plan) {
  const auto some = [](std::size_t count, const char* noun) {
    return reports::counted(static_cast<std::int64_t>(count), noun);
  };
  const model::ClusterConfig& config = plan.config;
  return reports::joined(
      {some(scenarios::fault_lines(plan).size(), "fault"), some(config.brokers.size(), "broker"),
       some(config.partitions.size(), "partition"), some(config.producers.size() + config.consumers.size(), "client"),
       reports::short_seconds({plan.until.us})},
      ", ");
}

int shrink_command(const ShrinkCall& call) {
  const SearchArguments& arguments = call.search;
  if (arguments.run.is_on_kafka) return shrink_on_kafka(arguments, call.kafka);
  int exit = kGood;
  std::optional<Searched> searched = load_searched(arguments, exit, SearchedEnd::of_story);
  if (!searched) return exit;
  const sim::Plan& plan = searched->plan;
  const bool is_asked = arguments.goal.count() > 0;
  // A late breach matters little to another goal, so it is not worth a run of a large scenario.
  if (!is_asked || !arguments.goal.breaks.empty() || !scenarios::is_large(plan)) extend_to_breach(*searched);
  const std::optional<sim::Goal> goal =
      is_asked ? goal_for(arguments.goal, plan) : sim::goal_shown_by(plan, sim::run(plan, {}));
  if (is_asked && !goal) return kUsage;
  const auto effort = arguments.run.has_no_budget ? scenarios::ShrinkEffort::endless : scenarios::ShrinkEffort::by_size;
  const auto small = goal ? scenarios::shrink(searched->scenario, *goal, scenarios::Shrinks::cluster,
                                              scenarios::FaultsAre::kept, 0, {}, effort)
                          : std::nullopt;
  if (!small) {
    print_error(fmt::format(
        "fencepost shrink: with seed {} nothing in this scenario {}; \"fencepost find\" searches for faults that do\n",
        plan.seed, goal ? reports::goal_words(*goal) : "breaks an invariant, fails an expectation or loses records"));
    return exit_code(sim::kNoChecks);
  }
  const std::string scenario = scenarios::file_text(*small);
  const std::string bound =
      small->is_cut_short ? "The budget ran out before every simplification was tried; --no-budget tries all.\n" : "";
  if (arguments.out == "-") print_error(bound);
  if (arguments.out == "-") return print(scenario) ? kGood : kUsage;
  std::string path = arguments.out.empty() ? searched->name + "-small.json" : arguments.out;
  const bool is_saved =
      arguments.out.empty() ? put_finding("shrink", "", path, scenario) : put_named_scenario("shrink", path, scenario);
  if (!is_saved) return kUsage;
  std::string text = small->reached.sentence + "\n";
  for (const std::string& line : scenarios::fault_lines(small->plan)) text += "  " + line + "\n";
  text += fmt::format("before  {}\nafter   {}\nwrote {} after {}\n{}again: {} run {}\n", size_words(plan),
                      size_words(small->plan), path, reports::counted(small->runs, "run"), bound,
                      shell_word(arguments.run.program), shell_word(path));
  return print(reports::with_broken_lines(text, columns())) ? kGood : kUsage;
}

constexpr const char* kShrinkHelp = R"(
Writes a smaller scenario that fails for the same reason. The result has fewer and shorter faults at
rounder times, a smaller cluster, fewer records, more default settings and an earlier end.

Without a goal, the command preserves the first broken invariant, or else an unmet expectation, or
else the loss of records. It exits with 12 if the run has none of these.

--on-kafka preserves the first broken invariant of Kafka's own code, with at most 40 plays. It first
plays only the last episodes of a search, and then removes faults and clients.

Examples:
  fencepost shrink all-isr-die-unclean --out -
  fencepost shrink kafka-20247-no-registration --on-kafka --kafka-version 4.0.0)";

void add_shrink_options(Options& options, ShrinkCall& call) {
  SearchArguments& shrink = call.search;
  add_one_run(options, shrink.run);
  add_budget(options, shrink.run);
  add_goal(options, shrink.goal);
  options.add({"--on-kafka", &shrink.run.is_on_kafka, "", "shrink a failure of Kafka's own code"});
  add_kafka_options(options, call.kafka);
  add_application_options(options, shrink.run);
  add_jobs(options, "with --on-kafka, make N plays at a time (default: one per core)");
  options.add(
      {"--out,-o", &shrink.out, "FILE", "the new file (default NAME-small.json); - is standard output", FileKind::any});
}

Wrong read_shrink(const Texts& texts, ShrinkCall& call) {
  SearchArguments& shrink = call.search;
  if (Wrong wrong = read_search(texts, shrink)) return wrong;
  if (Wrong wrong = read_on_kafka(shrink.run, call.kafka)) return wrong;
  if (shrink.run.is_on_kafka && shrink.goal.count() > 0 && shrink.goal.breaks.empty())
    return "--on-kafka preserves only a broken invariant of Kafka; name it with --breaks, or leave out the goal";
  return choose_scenario(shrink.run);
}

}  // namespace

constexpr Command kShrinkCommand = make_command<ShrinkCall, add_shrink_options, read_shrink, shrink_command>(
    {"shrink", Task::write_scenarios, "make a failing scenario as small as possible", kShrinkHelp});

}  // namespace cli
