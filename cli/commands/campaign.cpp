#include "cli/commands/campaign.h"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <map>
#include <set>

#include "cli/commands/baseline.h"
#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/own_files.h"
#include "cli/progress.h"
#include "cli/scenario_file.h"
#include "model/base/stable_sort.h"
#include "reports/run/check_words.h"
#include "reports/search/coverage.h"
#include "reports/search/search_report.h"
#include "reports/text/words.h"
#include "scenarios/plan/props.h"
#include "scenarios/write/confirmation.h"
#include "scenarios/write/critical_situation.h"
#include "scenarios/write/finding_limits.h"
#include "scenarios/write/shrink.h"
#include "scenarios/write/writer.h"
#include "sim/search/ephemeral_voters.h"
#include "sim/search/exhaustive.h"

namespace cli {
namespace {

// A campaign's id hashes this text, which is the release that introduced the format. With another text, `find` would no
// longer resume stored campaigns, and `merge` would refuse to combine their shards with new shards.
constexpr const char* kCampaignFormat = "0.2.0";

sim::SearchOptions options_of(const SearchArguments& arguments, std::int64_t budget, std::int64_t blocks_done) {
  const auto wide = [](std::int64_t number) { return static_cast<std::uint64_t>(number); };
  return {arguments.failures,     wide(budget),      arguments.finds_all, wide(arguments.shard),
          wide(arguments.shards), wide(blocks_done), arguments.run.jobs};
}

sim::Discovery discovery_of(const sim::Hit& hit, const sim::SearchRecord& record) {
  sim::Discovery found;
  found.cause = hit.reached.cause;
  found.broken = hit.reached.broken;
  found.run = static_cast<std::int64_t>(hit.run);
  found.times = hit.times;
  if (record.has_random_clusters) found.mode = hit.plan.mode;
  found.faults_before = static_cast<std::int64_t>(scenarios::fault_lines(hit.plan).size());
  return found;
}

// Saves the scenario of a discovery, and describes it in `found`. False: the file could not be written.
bool put_discovery(scenarios::Shrunk shrunk, const Campaign& campaign, const std::string& folder,
                   sim::Discovery& found) {
  const sim::Goal& goal = campaign.goal;
  if (goal.kind == sim::Goal::Kind::breaks) shrunk.scenario = scenarios::with_critical_situation(shrunk, goal);
  shrunk = with_limit_of_goal(std::move(shrunk), goal, campaign.fixed_faults);
  found.sentence = shrunk.reached.sentence;
  found.is_unsafe = shrunk.reached.is_unsafe;
  if (campaign.record.has_random_clusters) found.cluster = reports::cluster_words(shrunk.plan);
  found.faults = scenarios::fault_lines(shrunk.plan);
  found.scenario = scenarios::file_text(shrunk);
  found.file = scenarios::file_name_for(found.cause, found.scenario);
  return put_finding("find", folder, found.file, found.scenario);
}

// Only a hit that stands for its cause is shrunk. False: its file could not be written.
bool take_hit(const sim::Hit& hit, const Campaign& campaign, const std::string& folder,
              const scenarios::IsKnownFailure& is_known, sim::SearchRecord& record) {
  const sim::Goal& goal = campaign.goal;
  sim::Discovery found = discovery_of(hit, record);
  if (sim::is_best(record, found)) {
    // An invariant holds in every cluster. The other goals ask about this one, so it keeps its brokers and settings.
    auto how_far = goal.kind == sim::Goal::Kind::breaks ? scenarios::Shrinks::cluster : scenarios::Shrinks::load;
    // Faults that suit a small part of a cluster may be harmless in the whole of it.
    if (!record.has_random_clusters && scenarios::is_large(hit.plan)) how_far = scenarios::Shrinks::times;
    std::optional<scenarios::Shrunk> small =
        scenarios::shrink(scenarios::scenario_of(hit.plan, campaign.origin_of(hit)), goal, how_far,
                          scenarios::FaultsAre::drawn, campaign.fixed_faults, is_known);
    ENSURE(small.has_value());
    if (!put_discovery(*std::move(small), campaign, folder, found)) return false;
  }
  sim::add_discovery(record, std::move(found));
  return true;
}

// A small cluster cannot show what the size alone causes. False: a file could not be written.
bool try_large_scenario(const SmallSearch& small, const Campaign& campaign, const std::string& folder,
                        sim::SearchRecord& record) {
  const sim::Plan& plan = small.large.plan;
  const auto reached = sim::reached_by(campaign.goal, plan, sim::run(plan, sim::options_for(campaign.goal)));
  return !reached || take_hit({plan, *reached, 1}, campaign, folder, {}, record);
}

// Confirms hits of the small cluster in the large scenario, those with the fewest faults first. That costs several long
// runs, so a block tries only a few hits of each cause, and counts the others. False: a file could not be written.
bool take_small_hits(std::vector<sim::Hit> hits, const SmallSearch& small, const Campaign& campaign, bool finds_all,
                     const std::string& folder, sim::SearchRecord& record) {
  constexpr int kTriesOfCause = 3;
  model::stable_sort(hits, [](const sim::Hit& a, const sim::Hit& b) { return a.faults < b.faults; });
  std::map<std::string, int> tries;
  std::map<std::string, std::int64_t> unconfirmed;
  for (const sim::Hit& hit : hits) {
    sim::Discovery found = discovery_of(hit, record);
    if (!sim::is_best(record, found) || (!finds_all && !record.discoveries.empty())) continue;
    std::optional<scenarios::Shrunk> confirmed;
    if (++tries[found.cause] <= kTriesOfCause)
      confirmed = confirmed_in(small.large.scenario, small.cluster, hit.plan, campaign.goal, campaign.fixed_faults);
    if (!confirmed) {
      ++unconfirmed[found.cause];
      continue;
    }
    unconfirmed.erase(found.cause);
    found.cause = confirmed->reached.cause;
    found.broken = confirmed->reached.broken;
    if (sim::is_best(record, found) && !put_discovery(*std::move(confirmed), campaign, folder, found)) return false;
    sim::add_discovery(record, std::move(found));
  }
  for (const auto& [cause, runs] : unconfirmed) record.unconfirmed_runs += runs;
  return true;
}

// Returns nullopt if the search must run the scenario itself.
std::optional<SmallSearch> small_search_of(Searched large, const sim::Goal& goal, const SearchArguments& arguments) {
  // A search of every single failure can pass, and a time that is only similar does not justify that.
  const bool needs_exact_times = arguments.failures == 1 && scenarios::is_about_time(large.plan, goal);
  if (scenarios::can_load_decide(large.plan, goal) || needs_exact_times || !arguments.baseline.empty())
    return std::nullopt;
  if (!goal.is_about_expectations()) {
    large.plan.expectations.clear();
    erase_member(large.scenario, "expect");
  }
  std::optional<scenarios::SmallCluster> cluster = scenarios::small_cluster_of(large.scenario, large.plan, goal, {});
  if (!cluster) return std::nullopt;
  sim::Space space = sim::space_of(cluster->plan, goal, sim::StruckPartitions::all);
  return SmallSearch{std::move(large), std::move(*cluster), std::move(space)};
}

void fit_to_large_scenario(const Searched& large, const SearchArguments& arguments, Campaign& campaign) {
  campaign.small = small_search_of(large, campaign.goal, arguments);
  sim::SearchRecord& record = campaign.record;
  if (!campaign.small || scenarios::is_large(campaign.small->cluster.plan)) record.block_runs = sim::kShortBlockRuns;
  if (!campaign.small) return;
  const model::ClusterConfig& config = campaign.small->cluster.plan.config;
  record.small_cluster =
      reports::listed({reports::counted(std::ssize(config.brokers), "broker"),
                       reports::counted(std::ssize(config.partitions), "partition"),
                       reports::counted(std::ssize(config.producers) + std::ssize(config.consumers), "client")});
  record.is_exhaustive = sim::is_exhaustive(campaign.small->space, options_of(arguments, arguments.runs, 0));
}

std::string best_so_far(const sim::SearchRecord& record, const sim::Goal& goal, std::int64_t nearest) {
  if (!record.discoveries.empty())
    return reports::counted(static_cast<std::int64_t>(sim::findings_in(record).size()), "finding");
  if (goal.least.us > 0) return "longest so far " + reports::tenths({goal.least.us * nearest / 100});
  if (goal.kind == sim::Goal::Kind::lost && nearest > 0)
    return fmt::format("smallest ISR so far {}", 100 / nearest - 1);
  return "nothing so far";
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

// The search ignores the scenario's expectations, so they are checked once, without added faults.
void judge_scenario_itself(sim::Plan plan, Campaign& campaign) {
  plan.origins.allows_losses = true;
  const sim::Outcome outcome = sim::run(plan, {.decides_liveness = true});
  campaign.own_checks = outcome.checks;
  if (outcome.verdict == sim::Verdict::passed) return;
  for (sim::Expectation& row : plan.expectations) row.line = 0;  // the plan was loaded from a rewritten text
  for (sim::Fault& fault : plan.faults) fault.line = 0;
  campaign.closing += "The scenario itself does not pass, even without added faults.\n";
  if (const auto breach = sim::reached_by({}, plan, outcome)) campaign.closing += "  " + breach->sentence + "\n";
  for (const std::string& complaint : reports::complaints_of(plan, outcome, campaign.name))
    campaign.closing += "  " + complaint + "\n";
}

// A cluster that refuses every write cannot lose a record, so NOT FOUND would look like a proof.
bool can_lose_records(const sim::Plan& plan, model::Acks acks) {
  const sim::Outcome outcome = sim::run(plan, {.keep_figures = true, .totals_only = true});
  for (std::size_t i = 0; i < plan.config.producers.size(); ++i) {
    if (plan.config.producers[i].acks == acks && outcome.impact.producers[i].acknowledged > 0) return true;
  }
  print_error(
      "fencepost: no run can test --lost, because no such record is acknowledged even without added faults; `fencepost "
      "run` says why\n");
  return false;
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
          "or of a partition's leader. The election must come before \"until\".\n" +
          campaign.closing);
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

}  // namespace

std::optional<Campaign> campaign_of_file(const FindArguments& arguments, int& exit) {
  const std::optional<Searched> searched = load_searched(arguments.search, exit);
  const std::optional<sim::Goal> goal = searched ? goal_for(arguments.search.goal, searched->plan) : std::nullopt;
  if (searched) exit = kUsage;
  if (!goal) return std::nullopt;
  Campaign campaign;
  campaign.name = searched->name;
  campaign.goal = *goal;
  campaign.subject = scenarios::json_of(scenarios::with_written_props(searched->scenario));
  campaign.record.budget = arguments.search.runs;
  if (goal->kind == sim::Goal::Kind::lost && !can_lose_records(searched->plan, goal->acks)) {
    // "Undecided" is a result, so a script still gets its JSON: a search without runs.
    const bool is_reported = arguments.search.run.format != Format::json ||
                             print(reports::json_of_search(empty_record(arguments.search, campaign), ""));
    exit = is_reported ? exit_code(sim::kNoChecks) : kUsage;
    return std::nullopt;
  }
  campaign.origin_of = [scenario = searched->scenario](const sim::Hit&) { return scenario; };
  campaign.closing = blind_spot(searched->plan, *goal);
  if (goal->kind == sim::Goal::Kind::unmet) campaign.fixed_faults = scenarios::fault_lines(searched->plan).size();
  if (arguments.is_exhaustive) {
    if (!goal->is_about_expectations()) judge_scenario_itself(searched->plan, campaign);
    const bool fails = verdict_of(campaign.own_checks) > sim::Verdict::undecided;
    if (fails && !scenarios::fault_lines(searched->plan).empty()) exit = exit_code(campaign.own_checks);
    if (!make_exhaustive(arguments, searched->plan, campaign)) return std::nullopt;
    return campaign;
  }
  sim::Space space = sim::space_of(searched->plan, *goal);
  campaign.record.is_exhaustive = sim::is_exhaustive(space, options_of(arguments.search, arguments.search.runs, 0));
  campaign.run = [space = std::move(space)](const auto& options, const auto& take) {
    sim::search(space, options, take);
  };
  if (scenarios::is_large(searched->plan)) fit_to_large_scenario(*searched, arguments.search, campaign);
  return campaign;
}

std::optional<Campaign> campaign_of_random_clusters(const SearchArguments& arguments, int& exit) {
  exit = kUsage;
  const model::Invariant* invariant = model::find_invariant(arguments.goal.breaks);
  const std::optional<RandomClusters> clusters = RandomClusters::of(arguments.run, invariant);
  if (!clusters) return std::nullopt;
  Campaign campaign;
  campaign.name = "random";
  const std::optional<sim::Goal> asked =
      goal_of_breaking(arguments.goal.breaks, clusters->at(0, sim::Defects::planted).plan);
  if (!asked) return std::nullopt;
  campaign.goal = *asked;
  campaign.subject = fmt::format("random {}{}", arguments.run.seed.value_or(1), changes_of(arguments.run));
  campaign.subject += arguments.run.invariants_text;
  campaign.record.budget = arguments.runs;
  campaign.record.has_random_clusters = true;
  campaign.record.generator = scenarios::kClusterGenerator;
  campaign.run = [all = *clusters, goal = campaign.goal](const auto& options, const auto& take) {
    const auto plan_of = [&](std::uint64_t number, sim::Defects defects) { return all.at(number, defects).plan; };
    sim::search(sim::ClusterSeries(plan_of), goal, options, take);
  };
  campaign.origin_of = [all = *clusters](const sim::Hit& hit) {
    return all.at((hit.run - 1) / sim::kClusterRuns, sim::Defects::planted).scenario;
  };
  return campaign;
}

sim::SearchRecord empty_record(const SearchArguments& arguments, const Campaign& campaign) {
  sim::SearchRecord record = campaign.record;
  record.goal = reports::goal_words(campaign.goal);
  record.invariant = campaign.goal.own_invariant;
  if (campaign.goal.invariant) record.invariant = model::row_of(*campaign.goal.invariant).name;
  record.failures = arguments.failures;
  record.shards = arguments.shards;
  record.shards_seen = {arguments.shard};
  const std::string all = fmt::format("{} {} {} {} {} {} {}", kCampaignFormat, campaign.subject, record.goal,
                                      record.failures, record.budget, record.shards, arguments.finds_all);
  record.campaign = reports::hex16(model::hash_of(all + arguments.baseline)).substr(0, 10);
  return record;
}

bool continue_search(const SearchArguments& arguments, const Campaign& campaign, const std::string& folder,
                     const std::string& path, sim::SearchRecord& record) {
  if (!arguments.finds_all && !record.discoveries.empty()) return true;
  sim::Block all;
  bool is_written = true;
  sim::SearchOptions options = options_of(arguments, record.budget, record.blocks);
  options.block_runs = static_cast<std::uint64_t>(record.block_runs);
  Baseline baseline(arguments.baseline, folder);
  scenarios::IsKnownFailure is_known;
  if (!arguments.baseline.empty()) {
    is_known = [&](const scenarios::Shrunk& one) { return baseline.has({one.plan, one.reached}, one.scenario); };
    if (!baseline.works()) return false;
    options.is_known = [&](const sim::Hit& hit) { return baseline.has(hit, campaign.origin_of(hit)); };
  }
  const SmallSearch* small = campaign.small && !record.small_cluster.empty() ? &*campaign.small : nullptr;
  const auto take = [&](const sim::Block& block) {
    if (small != nullptr) {
      if (record.blocks == 0 && arguments.shard == 1) is_written = try_large_scenario(*small, campaign, folder, record);
      is_written = is_written && take_small_hits(block.hits, *small, campaign, arguments.finds_all, folder, record);
    } else {
      for (const sim::Hit& hit : block.hits)
        is_written = is_written && take_hit(hit, campaign, folder, is_known, record);
    }
    ++record.blocks;
    record.coverage.add(block.coverage);
    for (const auto& [cause, runs] : block.known) record.known[cause] += runs;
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
    note_progress(best_so_far(record, campaign.goal, all.nearest));
    is_written = is_written && (path.empty() || replace_in_folder(path, reports::json_of_search(record, folder)));
    return is_written && (arguments.finds_all || record.discoveries.empty());
  };
  if (small != nullptr) {
    options.finds_all = options.lists_every_hit = true;  // only a confirmed hit ends the search
    options.strikes_single_copies = campaign.goal.kind != sim::Goal::Kind::breaks;
    sim::search(small->space, options, take);
  } else {
    campaign.run(options, take);
  }
  note_progress("");
  if (arguments.run.verbose && all.events > 0) {
    print_error(reports::table_of_coverage(record.coverage));
    print_statistics(all);
  }
  return is_written;
}

}  // namespace cli
