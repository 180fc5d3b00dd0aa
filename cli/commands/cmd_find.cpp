#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <set>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/commands/searching.h"
#include "cli/output.h"
#include "cli/progress.h"
#include "reports/search/search_report.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "scenarios/write/shrink.h"
#include "scenarios/write/writer.h"
#include "sim/search/ephemeral_voters.h"
#include "sim/search/search.h"

namespace cli {
namespace {

sim::SearchRecord empty_record(const SearchArguments& arguments, const Searched& searched, const sim::Goal& goal) {
  sim::SearchRecord record;
  record.goal = reports::goal_words(goal);
  record.failures = arguments.failures;
  record.budget = arguments.runs;
  record.shards = arguments.shards;
  record.shards_seen = {arguments.shard};
  const std::string all = fmt::format("{} {} {} {} {} {} {}", kVersion, scenarios::json_of(searched.scenario),
                                      record.goal, record.failures, record.budget, record.shards, arguments.finds_all);
  record.campaign = reports::hex16(model::hash_of(all)).substr(0, 10);
  return record;
}

// Only a hit that stands for its cause is shrunk. False: its file could not be written.
bool take_hit(const sim::Hit& hit, const Searched& searched, const sim::Goal& goal, const std::string& folder,
              sim::SearchRecord& record) {
  sim::Discovery found;
  found.cause = hit.reached.cause;
  found.broken = hit.reached.broken;
  found.run = static_cast<std::int64_t>(hit.run);
  found.times = hit.times;
  found.faults_before = static_cast<std::int64_t>(scenarios::fault_lines(hit.plan).size());
  if (sim::is_best(record, found)) {
    // An invariant holds in every cluster. The other goals ask about this one, so it keeps its brokers and settings.
    const auto how_far = goal.kind == sim::Goal::Kind::breaks ? scenarios::Shrinks::cluster : scenarios::Shrinks::load;
    const std::optional<scenarios::Shrunk> small = scenarios::shrink(
        scenarios::scenario_of(hit.plan, searched.scenario), goal, how_far, scenarios::FaultsAre::drawn);
    ENSURE(small.has_value());
    found.sentence = small->reached.sentence;
    found.is_unsafe = small->reached.is_unsafe;
    found.faults = scenarios::fault_lines(small->plan);
    found.scenario = scenarios::file_text(*small);
    found.file = scenarios::file_name_for(found.cause, found.scenario);
    if (!put_scenario("find", folder + found.file, found.scenario)) return false;
  }
  sim::add_discovery(record, std::move(found));
  return true;
}

std::string best_so_far(const sim::SearchRecord& record, const sim::Goal& goal, std::int64_t nearest) {
  const std::string text = fmt::format(", {} h simulated, ", record.simulated_us / 3'600'000'000);
  if (!record.discoveries.empty())
    return text + reports::counted(static_cast<std::int64_t>(sim::findings_in(record).size()), "finding");
  if (goal.least.us > 0) return text + "longest so far " + reports::tenths({goal.least.us * nearest / 100});
  if (goal.kind == sim::Goal::Kind::lost && nearest > 0)
    return text + fmt::format("smallest ISR so far {}", 100 / nearest - 1);
  return text + "nothing so far";
}

void print_speed(const sim::Block& all) {
  const double seconds = std::max(static_cast<double>(std::clock()) / CLOCKS_PER_SEC, 1e-3);
  print_error(
      fmt::format("{:.0f} runs per second of CPU time, {} events per run, {} % of them shared with an earlier run\n",
                  static_cast<double>(all.runs) / seconds, reports::grouped(all.events / all.runs),
                  100 * all.events_shared / all.events));
}

// What the search could not have found, which its result does not show. Empty: it left nothing out.
std::string blind_spot(const sim::Plan& plan, const sim::Goal& goal) {
  constexpr std::size_t kTopicsNamed = 6;
  const auto is_voter = [&](model::NodeId node) { return sim::is_ephemeral_voter(plan, node); };
  if (goal.kind == sim::Goal::Kind::breaks && std::ranges::any_of(plan.ephemeral, is_voter)) {
    return "The search stopped no voter that has ephemeral storage, because Raft makes no guarantees then.\n";
  }
  std::set<std::string> written;
  for (const model::ProducerConfig& producer : plan.config.producers) {
    if (producer.acks == goal.acks) written.insert(plan.config.topics[model::index(producer.topic)].name);
  }
  const auto others = static_cast<std::int64_t>(plan.config.topics.size() - written.size());
  if (goal.kind != sim::Goal::Kind::lost || others == 0) return "";
  return fmt::format(
      "The search looked only at the topics that have a producer with acks={}: {}. fencepost audit covers the {} "
      "too.\n",
      goal.acks == model::Acks::all ? "all" : "1",
      written.size() <= kTopicsNamed ? reports::listed({written.begin(), written.end()})
                                     : fmt::format("{} topics", written.size()),
      others == 1 ? "other topic" : reports::counted(others, "other topic"));
}

int find_command(const SearchArguments& arguments) {
  int exit = kGood;
  const std::optional<Searched> searched = load_searched(arguments, exit);
  if (!searched) return exit;
  const std::optional<sim::Goal> goal = goal_for(arguments.goal, searched->plan);
  const auto folder =
      goal ? made_folder(arguments.out.empty() ? searched->name + "-found" : arguments.out) : std::nullopt;
  if (!folder) return kUsage;

  std::optional<sim::SearchRecord> record = empty_record(arguments, *searched, *goal);
  const std::string path =
      fmt::format("{}{}-{}-of-{}{}", *folder, record->campaign, arguments.shard, arguments.shards, kRecordExtension);
  std::error_code error;
  if (std::filesystem::exists(path, error)) {
    record = load_record(path);
    if (!record) return kBadScenario;
    print_error(
        fmt::format("fencepost find: continuing after {} of {}\n", reports::counted(record->runs, "run"), path));
  }
  const sim::Space space = sim::space_of(searched->plan, *goal);
  const auto wide = [](std::int64_t number) { return static_cast<std::uint64_t>(number); };
  const sim::SearchOptions options{arguments.failures,    wide(arguments.runs),   arguments.finds_all,
                                   wide(arguments.shard), wide(arguments.shards), wide(record->blocks),
                                   arguments.run.jobs};
  record->is_exhaustive = sim::is_exhaustive(space, options);
  sim::Block all;
  bool is_written = true;
  if (arguments.finds_all || record->discoveries.empty()) {
    Progress progress(wide(std::max<std::int64_t>(arguments.runs / arguments.shards - record->runs, 0)));
    sim::search(space, options, [&](const sim::Block& block) {
      for (const sim::Hit& hit : block.hits)
        is_written = is_written && take_hit(hit, *searched, *goal, *folder, *record);
      ++record->blocks;
      record->runs += static_cast<std::int64_t>(block.runs);
      record->events += static_cast<std::int64_t>(block.events);
      record->simulated_us += block.simulated.us;
      all = {all.runs + block.runs,
             all.events + block.events,
             all.events_shared + block.events_shared,
             {},
             std::max(all.nearest, block.nearest),
             {}};
      progress.add(block.runs, best_so_far(*record, *goal, all.nearest));
      return is_written = is_written && replace_file(path, reports::json_of_search(*record, *folder));
    });
  }
  record->shards_done = record->shards_seen;
  if (!is_written || !replace_file(path, reports::json_of_search(*record, *folder))) return kUsage;
  if (arguments.run.verbose && all.events > 0) print_speed(all);
  exit = report_search(arguments, *record, *folder);
  const std::string unseen = reports::with_broken_lines(blind_spot(searched->plan, *goal), columns());
  if (arguments.run.format == Format::json) {
    print_error(unseen);
  } else if (!print(unseen)) {
    exit = kInternal;
  }
  if (!arguments.keeps_record) std::filesystem::remove(path, error);
  if (arguments.out.empty()) std::filesystem::remove(*folder, error);  // only if it is empty
  return exit;
}

constexpr const char* kFindHelp = R"(
Adds faults to a scenario until a run reaches the goal. It then shrinks that run and writes it as a
scenario. The search tries single failures first. Without a goal it looks for any broken invariant.
--lost counts records written with acks=all, or with acks=1 if no producer uses acks=all.

The result does not depend on --jobs. After an interruption, the same command continues the search.

The command exits with 10 if it finds lost records or a broken safety invariant, and with 11 if it
reaches another goal. If it finds nothing, it exits with 14, or with 0 if --failures 1 let it try
every single failure.

Examples:
  fencepost find leader-crash --lost
  fencepost find leader-crash --offline 60s --failures 3
  fencepost find leader-crash --defect commits-alone --breaks isr-complete)";

void add_find_options(Options& options, SearchArguments& find) {
  Texts& texts = options.texts;
  add_one_run(options, find.run);
  add_goal(options, find.goal);
  options.add({"--failures", &texts.failures, "N", "add at most N faults (default 2)"});
  options.add({"--runs,--budget", &texts.runs, "N", "stop after N runs, counted over all shards (default 10000)"});
  options.add({"--all", &find.finds_all, "", "use the whole budget, and report each cause once"});
  options.add({"--shard", &texts.shard, "K/N", "run only part K of N of the search, such as 3/16"});
  add_jobs(options, kSearchJobsAbout);
  options.add({"--out,-o", &find.out, "DIR", "write the results to this folder (default NAME-found)", FileKind::any});
  add_format(options);
  options.add({"--verbose,-v", &find.run.verbose, "", "print the speed of the search on standard error"});
}

}  // namespace

constexpr Command kFindCommand = make_command<SearchArguments, add_find_options, read_search, find_command>(
    {"find", Task::check_a_cluster, "search for the smallest set of faults that reaches a goal", kFindHelp});

}  // namespace cli
