#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include <utility>
#include "cli/arguments/shared_options.h"
#include "cli/commands/campaign.h"
#include "cli/commands/commands.h"
#include "cli/kafka/kafka_options.h"
#include "cli/kafka/kafka_search.h"
#include "cli/output.h"
#include "cli/own_files.h"
#include "cli/standard_input.h"
#include "reports/search/coverage.h"
#include "reports/search/search_report.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "scenarios/plan/release.h"
#include "scenarios/plan/upgrade.h"

namespace cli {
namespace {

constexpr int kExhaustiveFailuresMax = 3, kRandomRuns = 100'000;
constexpr int kEpisodeFailures = 5, kKafkaPlays = 10;

struct FindCall : FindArguments {
  RehearseArguments kafka;
};

// Text that accompanies the result must not mix with JSON on standard output.
bool print_remark(const SearchArguments& arguments, const std::string& text) {
  const std::string lines = reports::with_broken_lines(text, columns());
  if (arguments.run.format != Format::json) return print(lines);
  print_error(lines);
  return true;
}

Campaign campaign_on_kafka(const PreparedSearch& prepared) {
  const std::vector<std::string>& files = prepared.search.run.files;
  Campaign campaign;
  campaign.name = files.empty() || files.front().empty() ? "kafka" : stem_for_results(files.front());
  if (prepared.search.goal.breaks != "any") campaign.goal.own_invariant = prepared.search.goal.breaks;
  campaign.subject = prepared.subject;
  campaign.record.budget = prepared.search.runs;
  return campaign;
}

int continue_plays(const PreparedSearch& prepared, const std::string& folder, const std::string& path,
                   sim::SearchRecord& record) {
  const auto put = [&](std::string& name, const std::string& text) { return put_finding("find", folder, name, text); };
  const auto save = [&] { return replace_in_folder(path, reports::json_of_search(record, folder)); };
  const int exit = continue_on_kafka(prepared, {folder, put, save}, record);
  if (exit == kGood && prepared.search.run.verbose) print_error(reports::table_of_coverage(record.coverage));
  return exit;
}

CommandResult find_command(const FindCall& find) {
  const SearchArguments& arguments = find.search;
  int exit = kGood;
  const std::optional<PreparedSearch> on_kafka =
      arguments.run.is_on_kafka ? prepare_search("find", arguments, find.kafka, exit) : std::nullopt;
  if (exit != kGood) return exit;
  const std::optional<Campaign> campaign = on_kafka          ? campaign_on_kafka(*on_kafka)
                                           : find.has_file() ? campaign_of_file(find, exit)
                                                             : campaign_of_random_clusters(arguments, exit);
  if (!campaign) return exit;
  const std::optional<std::string> folder =
      arguments.out.empty() ? campaign->name + "-found/" : made_folder(arguments.out);
  if (!folder) return kUsage;
  if (!print_remark(arguments, campaign->opening)) return kUsage;

  std::optional<sim::SearchRecord> record = empty_record(arguments, *campaign);
  const std::string path =
      fmt::format("{}{}-{}-of-{}{}", *folder, record->campaign, arguments.shard, arguments.shards, kRecordExtension);
  std::error_code error;
  const bool had_folder = std::filesystem::exists(*folder, error);
  bool keeps_record = arguments.keeps_record;
  if (std::filesystem::exists(path, error)) {
    record = load_record(path);
    if (!record) return kBadScenario;
    keeps_record = keeps_record || !record->shards_done.empty();  // it is the result of --shard 1/1
    print_error(fmt::format("fencepost find: continuing after {} of {}\n",
                            reports::counted(record->runs, on_kafka ? "play" : "run"), path));
    if (std::exchange(record->generator, campaign->record.generator) != campaign->record.generator)
      print_error("fencepost find: those runs had another generator of random clusters; the rest uses this build's\n");
  }
  if (on_kafka) {
    exit = continue_plays(*on_kafka, *folder, path, *record);
    if (exit != kGood) return exit;
  } else if (!continue_search(arguments, *campaign, *folder, path, *record)) {
    return kUsage;
  }
  record->shards_done = record->shards_seen;
  if (!replace_in_folder(path, reports::json_of_search(*record, *folder))) return kUsage;
  const bool is_reported = report_search(arguments, *record, *folder) && print_remark(arguments, campaign->closing);
  if (!keeps_record) std::filesystem::remove(path, error);
  if (!had_folder) std::filesystem::remove(*folder, error);  // only if it is empty
  if (!is_reported) return kUsage;
  std::vector<sim::Check> checks = checks_of(*record);
  if (record->discoveries.empty()) checks.append_range(campaign->own_checks);
  return checks;
}

constexpr const char* kFindHelp = R"(
Adds faults to a scenario until a run reaches the goal. It then shrinks that run and writes it as a
scenario. The search tries single failures first. Without a goal it looks for any broken invariant.
--lost counts records written with acks=all, or with acks=1 if no producer uses acks=all.

Without FILE, --from, --fault or an option that sizes the cluster, the search generates random
clusters too, and looks for a broken invariant. The defaults are then --failures 6 and
--runs 100000.

--exhaustive needs a scenario whose faults cause an election. It adds each fault between every two
steps of that election. The default is then --failures 1, and the number of runs has no limit.

--on-kafka searches Kafka's own code for a broken invariant. Each run is a play with its own cluster
and settings, as far as FILE and the options leave them open. An episode has up to --failures faults,
and ends when the cluster has recovered. A play begins episodes for four virtual minutes (--until),
and then completes the last one. The defaults are --failures 5 and --runs 10. With --upgrade-to, a
play is one rolling upgrade, by default from 3.9. With --client, a play is one run of your program,
with episodes for 30 s, and without the faults after which Kafka may lose acks=all records.

The result does not depend on --jobs. After an interruption, the same command continues the search.

The command exits with 10 if it finds lost records or a broken safety invariant, and with 11 if it
reaches another goal. If it finds nothing, it exits with 14. It exits with 0 instead if it tried
every schedule of --exhaustive, or every single failure of a scenario with --failures 1. It exits
with 12 if no run exercised the invariant that --breaks names, or any of your own invariants, or
if a large scenario has confirmed no hit.

Examples:
  fencepost find leader-crash --lost
  fencepost find leader-crash --expect 'writes_stopped <= 10s' --unmet
  fencepost find leader-crash --offline 60s --failures 3
  fencepost find leader-crash --defect commits-alone --breaks isr-complete
  fencepost find --defect elr-survives-unclean-shutdown
  fencepost find --on-kafka --kafka-version 4.4 --classpath my-change
  fencepost find --on-kafka --kafka-version 3.9 --upgrade-to 4.4
  fencepost find election-of-controller --exhaustive)";

void add_find_options(Options& options, FindCall& arguments) {
  Texts& texts = options.texts;
  SearchArguments& find = arguments.search;
  add_one_run(options, find.run);
  options.named("FILE").about = "a scenario; without one, the search generates random clusters";
  add_goal(options, find.goal);
  add_invariants(options, find.run);
  add_baseline(options, find.baseline);
  options.add({"--on-kafka", &find.run.is_on_kafka, "", "search Kafka's own code on a virtual clock"});
  add_kafka_options(options, arguments.kafka);
  add_application_options(options, find.run);
  add_version(options, "--upgrade-to", find.upgrade_to, "draw the failures into a rolling upgrade to this release");
  options.add({"--exhaustive", &arguments.is_exhaustive, "", "try each fault between every two steps of an election"});
  options.add({"--failures", &texts.failures, "N", "add at most N faults (default 2)"});
  options.add({"--runs", &texts.runs, "N", "stop after N runs, counted over all shards (default 10000)"});
  options.add({"--all", &find.finds_all, "", "use the whole budget, and report each cause once"});
  options.add({"--shard", &texts.shard, "K/N", "run only part K of N of the search, such as 3/16"});
  add_jobs(options, kSearchJobsAbout);
  options.add({"--out,-o", &find.out, "DIR", "write the results to this folder (default NAME-found)", FileKind::any});
  add_format(options);
  options.add({"--verbose,-v", &find.run.verbose, "",
               "print counts for each invariant and gap, and the speed, on standard error"});
}

Wrong read_find_on_kafka(FindCall& find) {
  const SearchArguments& search = find.search;
  RunArguments& run = find.search.run;
  if (search.goal.lost)
    return "--lost also counts losses by design; with --on-kafka, use --breaks acked-record-not-lost";
  if ((search.goal.count() > 0 && search.goal.breaks.empty()) || !run.invariants.empty())
    return "--on-kafka looks only for broken invariants of Kafka (--breaks); test --on-kafka checks your own limits";
  if (find.is_exhaustive) return "--exhaustive needs the steps of the model, so it does not go with --on-kafka";
  if (!search.baseline.empty())
    return "--baseline is about the model; with --on-kafka, put changed classes into --classpath";
  if (!search.upgrade_to.empty() && !scenarios::can_be_release(search.upgrade_to))
    return "--upgrade-to takes a release of Kafka, such as 4.4";
  if (!run.files.empty() || run.has_cluster_files() || !run.broker_racks.empty()) return choose_scenario(run);
  if (run.version.empty())
    run.version = run.mode == "zookeeper" || !search.upgrade_to.empty() ? "3.9" : scenarios::known_versions().back();
  return std::nullopt;
}

Wrong read_find(const Texts& texts, FindCall& find) {
  SearchArguments& search = find.search;
  if (find.is_exhaustive) search.failures = 1;
  if (search.run.is_on_kafka) {
    search.failures = kEpisodeFailures;
    search.runs = kKafkaPlays;
  } else if (!find.has_file()) {
    search.failures = kRandomFailures;
    search.runs = kRandomRuns;
  }
  if (Wrong wrong = read_search(texts, search)) return wrong;
  find.kafka.has_upgrade = !search.upgrade_to.empty();
  if (find.kafka.has_upgrade && !search.run.is_on_kafka)
    return "--upgrade-to needs --on-kafka, because mixed versions are not modelled";
  if (Wrong wrong = read_on_kafka(search.run, find.kafka)) return wrong;
  if (search.run.is_on_kafka) return read_find_on_kafka(find);
  if (Wrong wrong = find.has_file() ? choose_scenario(search.run) : Wrong()) return wrong;
  const bool looks_for_any = search.goal.count() == 0 || search.goal.breaks == "any";
  if (!search.baseline.empty() && !looks_for_any && search.goal.breaks.empty())
    return "--baseline compares broken invariants, so it takes no goal other than --breaks";
  const bool names_own = !search.goal.breaks.empty() && model::find_invariant(search.goal.breaks) == nullptr;
  if (!search.run.invariants.empty() && !looks_for_any && !names_own && !search.goal.unmet)
    return "--invariants is a goal of its own; leave out the other goal";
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

constexpr Command kFindCommand = make_command<FindCall, add_find_options, read_find, find_command>(
    {"find", Task::run_and_test, "search for the fewest faults that do harm", kFindHelp});

}  // namespace cli
