#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <functional>
#include <set>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/commands/random_clusters.h"
#include "cli/commands/searching.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/progress.h"
#include "reports/search/search_report.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "scenarios/write/shrink.h"
#include "scenarios/write/writer.h"
#include "sim/search/ephemeral_voters.h"
#include "sim/search/exhaustive.h"

namespace cli {
namespace {

constexpr int kExhaustiveFailuresMax = 3;
// The defaults for random clusters. Long schedules contain many short ones, and shrinking removes the needless faults.
constexpr int kRandomFailures = 6, kRandomRuns = 100'000;

struct FindArguments {
  SearchArguments search;
  bool is_exhaustive = false, has_budget = false;

  bool has_file() const { return !search.run.files.empty(); }
};

// One of the three kinds of search, ready to run.
struct Campaign {
  std::string name;  // of the default folder, without "-found"
  sim::Goal goal;
  std::string subject;       // differs between searches of different things
  sim::SearchRecord record;  // has the budget and the members that depend on the kind
  std::function<void(const sim::SearchOptions&, const sim::TakeBlock&)> run;
  std::function<scenarios::Value(const sim::Hit&)> origin_of;  // the scenario to which the hit adds its faults
  std::string opening, closing;                                // text before and after the result
};

sim::SearchOptions options_of(const SearchArguments& arguments, std::int64_t budget, std::int64_t blocks_done) {
  const auto wide = [](std::int64_t number) { return static_cast<std::uint64_t>(number); };
  return {arguments.failures,     wide(budget),      arguments.finds_all, wide(arguments.shard),
          wide(arguments.shards), wide(blocks_done), arguments.run.jobs};
}

sim::SearchRecord empty_record(const SearchArguments& arguments, const Campaign& campaign) {
  sim::SearchRecord record = campaign.record;
  record.goal = reports::goal_words(campaign.goal);
  record.failures = arguments.failures;
  record.shards = arguments.shards;
  record.shards_seen = {arguments.shard};
  const std::string all = fmt::format("{} {} {} {} {} {} {}", kVersion, campaign.subject, record.goal, record.failures,
                                      record.budget, record.shards, arguments.finds_all);
  record.campaign = reports::hex16(model::hash_of(all)).substr(0, 10);
  return record;
}

// Only a hit that stands for its cause is shrunk. False: its file could not be written.
bool take_hit(const sim::Hit& hit, const Campaign& campaign, const std::string& folder, sim::SearchRecord& record) {
  const sim::Goal& goal = campaign.goal;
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
        scenarios::scenario_of(hit.plan, campaign.origin_of(hit)), goal, how_far, scenarios::FaultsAre::drawn);
    ENSURE(small.has_value());
    found.sentence = small->reached.sentence;
    found.is_unsafe = small->reached.is_unsafe;
    if (record.has_random_clusters) found.cluster = reports::cluster_words(small->plan);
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

void print_statistics(const sim::Block& all) {
  for (const auto& [gap, runs] : all.gaps) {
    print_error(fmt::format("{} opened in {} of {} runs, and suspended an invariant in {}\n", model::name_of(gap),
                            reports::grouped(runs.opened), reports::grouped(all.runs),
                            reports::grouped(runs.suspended)));
  }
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

// Returns false if the search cannot start, after printing the reason.
bool make_exhaustive(const FindArguments& arguments, const sim::Plan& plan, Campaign& campaign) {
  std::optional<sim::ExhaustiveSpace> all =
      sim::exhaustive_space(plan, campaign.goal, options_of(arguments.search, 0, 0));
  if (!all) {
    print_error(fmt::format(
        "fencepost: --exhaustive: there are too many schedules to count. Use at most {} servers, a shorter election "
        "or fewer --failures.\n",
        sim::kExhaustiveServersMax));
    return false;
  }
  if (all->window) {
    campaign.opening = reports::text_of_schedule_count(*all) + "\n";
    campaign.record.bounds = reports::bounds_of(*all);
  } else {
    // A defect may prevent the election. The scenario itself is then the finding.
    bool has_hit = false;
    sim::search(*all, {}, [&](const sim::Block& block) { return has_hit = !block.hits.empty(); });
    if (!has_hit) {
      print_error(
          "fencepost: --exhaustive needs a scenario whose faults cause an election, such as a crash of the controller "
          "or of a partition's leader. The election must come before \"until\".\n");
      return false;
    }
  }
  sim::SearchRecord& record = campaign.record;
  record.schedules = static_cast<std::int64_t>(all->count());
  record.budget = arguments.has_budget ? std::min(record.budget, record.schedules) : record.schedules;
  record.is_exhaustive = record.budget == record.schedules;
  campaign.subject += " exhaustive";
  campaign.run = [space = std::move(*all)](const auto& options, const auto& take) {
    sim::search(space, options, take);
  };
  return true;
}

// These two return nullopt after printing the problem and setting `exit`.
std::optional<Campaign> campaign_of_file(const FindArguments& arguments, int& exit) {
  const std::optional<Searched> searched = load_searched(arguments.search, exit);
  const std::optional<sim::Goal> goal = searched ? goal_for(arguments.search.goal, searched->plan) : std::nullopt;
  if (searched) exit = kUsage;
  if (!goal) return std::nullopt;
  Campaign campaign;
  campaign.name = searched->name;
  campaign.goal = *goal;
  campaign.subject = scenarios::json_of(searched->scenario);
  campaign.record.budget = arguments.search.runs;
  campaign.origin_of = [scenario = searched->scenario](const sim::Hit&) { return scenario; };
  campaign.closing = blind_spot(searched->plan, *goal);
  if (arguments.is_exhaustive) {
    if (!make_exhaustive(arguments, searched->plan, campaign)) return std::nullopt;
    return campaign;
  }
  sim::Space space = sim::space_of(searched->plan, *goal);
  campaign.record.is_exhaustive = sim::is_exhaustive(space, options_of(arguments.search, arguments.search.runs, 0));
  campaign.run = [space = std::move(space)](const auto& options, const auto& take) {
    sim::search(space, options, take);
  };
  return campaign;
}

std::optional<Campaign> campaign_of_random_clusters(const SearchArguments& arguments, int& exit) {
  exit = kUsage;
  const model::Invariant* invariant = model::find_invariant(arguments.goal.breaks);
  const std::optional<RandomClusters> clusters = RandomClusters::of(arguments.run, invariant);
  if (!clusters) return std::nullopt;
  Campaign campaign;
  campaign.name = "random";
  if (invariant != nullptr) campaign.goal.invariant = model::id_of(*invariant);
  campaign.subject = fmt::format("random {}{}", arguments.run.seed.value_or(1), changes_of(arguments.run));
  campaign.record.budget = arguments.runs;
  campaign.record.has_random_clusters = true;
  campaign.run = [all = *clusters, goal = campaign.goal](const auto& options, const auto& take) {
    const auto plan_of = [&](std::uint64_t number, sim::Defects defects) { return all.at(number, defects).plan; };
    sim::search(sim::ClusterSeries(plan_of), goal, options, take);
  };
  campaign.origin_of = [all = *clusters](const sim::Hit& hit) {
    return all.at((hit.run - 1) / sim::kClusterRuns, sim::Defects::planted).scenario;
  };
  return campaign;
}

// Runs the blocks that `record` does not have yet, and saves the record after each. False: a file could not be written.
bool continue_search(const SearchArguments& arguments, const Campaign& campaign, const std::string& folder,
                     const std::string& path, sim::SearchRecord& record) {
  if (!arguments.finds_all && !record.discoveries.empty()) return true;
  sim::Block all;
  bool is_written = true;
  Progress progress(static_cast<std::uint64_t>(std::max<std::int64_t>(record.budget / record.shards - record.runs, 0)));
  campaign.run(options_of(arguments, record.budget, record.blocks), [&](const sim::Block& block) {
    for (const sim::Hit& hit : block.hits) is_written = is_written && take_hit(hit, campaign, folder, record);
    ++record.blocks;
    record.runs += static_cast<std::int64_t>(block.runs);
    record.unrelated_runs += static_cast<std::int64_t>(block.unrelated);
    record.events += static_cast<std::int64_t>(block.events);
    record.simulated_us += block.simulated.us;
    all.runs += block.runs;
    all.events += block.events;
    all.events_shared += block.events_shared;
    for (const auto& [gap, runs] : block.gaps) {
      all.gaps[gap].opened += runs.opened;
      all.gaps[gap].suspended += runs.suspended;
    }
    all.nearest = std::max(all.nearest, block.nearest);
    progress.add(block.runs, best_so_far(record, campaign.goal, all.nearest));
    return is_written = is_written && replace_file(path, reports::json_of_search(record, folder));
  });
  progress.clear();
  if (arguments.run.verbose && all.events > 0) print_statistics(all);
  return is_written;
}

// Text that accompanies the result must not mix with JSON on standard output.
bool print_remark(const SearchArguments& arguments, const std::string& text) {
  const std::string lines = reports::with_broken_lines(text, columns());
  if (arguments.run.format != Format::json) return print(lines);
  print_error(lines);
  return true;
}

int find_command(const FindArguments& find) {
  const SearchArguments& arguments = find.search;
  int exit = kGood;
  const std::optional<Campaign> campaign =
      find.has_file() ? campaign_of_file(find, exit) : campaign_of_random_clusters(arguments, exit);
  if (!campaign) return exit;
  const auto folder = made_folder(arguments.out.empty() ? campaign->name + "-found" : arguments.out);
  if (!folder) return kUsage;
  if (!print_remark(arguments, campaign->opening)) return kInternal;

  std::optional<sim::SearchRecord> record = empty_record(arguments, *campaign);
  const std::string path =
      fmt::format("{}{}-{}-of-{}{}", *folder, record->campaign, arguments.shard, arguments.shards, kRecordExtension);
  std::error_code error;
  if (std::filesystem::exists(path, error)) {
    record = load_record(path);
    if (!record) return kBadScenario;
    print_error(
        fmt::format("fencepost find: continuing after {} of {}\n", reports::counted(record->runs, "run"), path));
  }
  if (!continue_search(arguments, *campaign, *folder, path, *record)) return kUsage;
  record->shards_done = record->shards_seen;
  if (!replace_file(path, reports::json_of_search(*record, *folder))) return kUsage;
  exit = report_search(arguments, *record, *folder);
  if (!print_remark(arguments, campaign->closing)) exit = kInternal;
  if (!arguments.keeps_record) std::filesystem::remove(path, error);
  if (arguments.out.empty()) std::filesystem::remove(*folder, error);  // only if it is empty
  return exit;
}

constexpr const char* kFindHelp = R"(
Adds faults to a scenario until a run reaches the goal. It then shrinks that run and writes it as a
scenario. The search tries single failures first. Without a goal it looks for any broken invariant.
--lost counts records written with acks=all, or with acks=1 if no producer uses acks=all.

Without FILE, the search generates random clusters too, and looks for a broken invariant. The
defaults are then --failures 6 and --runs 100000.

--exhaustive needs a scenario whose faults cause an election. It adds each fault between every two
steps of that election. The default is then --failures 1, and the number of runs has no limit.

The result does not depend on --jobs. After an interruption, the same command continues the search.

The command exits with 10 if it finds lost records or a broken safety invariant, and with 11 if it
reaches another goal. If it finds nothing, it exits with 14. It exits with 0 instead if it tried
every schedule of --exhaustive, or every single failure of a scenario with --failures 1.

Examples:
  fencepost find leader-crash --lost
  fencepost find leader-crash --offline 60s --failures 3
  fencepost find leader-crash --defect commits-alone --breaks isr-complete
  fencepost find --defect elr-survives-unclean-shutdown
  fencepost find election-of-controller --exhaustive)";

void add_find_options(Options& options, FindArguments& arguments) {
  Texts& texts = options.texts;
  SearchArguments& find = arguments.search;
  add_one_run(options, find.run);
  Option& file = *std::ranges::find(options.all, "FILE", &Option::names);
  file.is_required = false;
  file.about = "a scenario; without one, the search generates random clusters";
  // A list can be empty, so an empty argument is not mistaken for a missing one.
  find.run.files.clear();
  file.into = &find.run.files;
  add_goal(options, find.goal);
  options.add({"--exhaustive", &arguments.is_exhaustive, "", "try each fault between every two steps of an election"});
  options.add({"--failures", &texts.failures, "N", "add at most N faults (default 2)"});
  options.add({"--runs,--budget", &texts.runs, "N", "stop after N runs, counted over all shards (default 10000)"});
  options.add({"--all", &find.finds_all, "", "use the whole budget, and report each cause once"});
  options.add({"--shard", &texts.shard, "K/N", "run only part K of N of the search, such as 3/16"});
  add_jobs(options, kSearchJobsAbout);
  options.add({"--out,-o", &find.out, "DIR", "write the results to this folder (default NAME-found)", FileKind::any});
  add_format(options);
  options.add(
      {"--verbose,-v", &find.run.verbose, "", "print how often each gap opened, and the speed, on standard error"});
}

Wrong read_find(const Texts& texts, FindArguments& find) {
  SearchArguments& search = find.search;
  if (find.is_exhaustive) search.failures = 1;
  if (!find.has_file()) {
    search.failures = kRandomFailures;
    search.runs = kRandomRuns;
  }
  if (Wrong wrong = read_search(texts, search)) return wrong;
  find.has_budget = !texts.runs.empty();
  if (find.is_exhaustive && !find.has_file())
    return "--exhaustive needs a scenario whose faults cause an election, such as election-of-controller";
  if (find.is_exhaustive && search.failures > kExhaustiveFailuresMax)
    return fmt::format("--exhaustive takes --failures from 1 to {}", kExhaustiveFailuresMax);
  if (!find.has_file() && search.goal.count() > 0 && search.goal.breaks.empty())
    return "this goal needs a scenario; in random clusters, the search looks only for broken invariants (--breaks)";
  return std::nullopt;
}

}  // namespace

constexpr Command kFindCommand = make_command<FindArguments, add_find_options, read_find, find_command>(
    {"find", Task::check_a_cluster, "search for the smallest set of faults that reaches a goal", kFindHelp});

}  // namespace cli
