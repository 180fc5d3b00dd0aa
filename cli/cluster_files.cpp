#include "cli/cluster_files.h"

#include <algorithm>
#include <filesystem>

#include "cli/given_files.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/standard_input.h"
#include "cli/templates.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/loader.h"
#include "tools/cluster_files/saved_origins.h"

namespace cli {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> assumptions_of(const scenarios::DescribedCluster& cluster) {
  const scenarios::KafkaRelease& release = cluster.release;
  std::vector<std::string> lines;
  if (!cluster.release_doubt.empty()) {
    const auto adds_elr = [&](const scenarios::KafkaRelease& other) {
      return other.version == release.version && other.has_eligible_leader_replicas;
    };
    const bool leaves_out_elr =
        !release.has_eligible_leader_replicas && std::ranges::any_of(cluster.plausible, adds_elr);
    lines.push_back("assumed: Kafka " + release.version + " in " + (release.mode == "kraft" ? "KRaft" : "ZooKeeper") +
                    " mode" + (leaves_out_elr ? ", without eligible leader replicas" : "") + " (" +
                    cluster.release_doubt + ")");
  }
  for (const std::string& assumption : cluster.assumptions) {
    if (!std::ranges::contains(cluster.knowledge.not_understood, assumption)) lines.push_back("assumed: " + assumption);
  }
  if (cluster.knowledge.has_source_code) lines.emplace_back(scenarios::kApplicationsNote);
  return lines;
}

RealCluster cluster_to_run(const scenarios::DescribedCluster& described, const scenarios::ClusterFiles& files) {
  const scenarios::ClusterKnowledge& known = described.knowledge;
  return {.described = {described.scenario,
                        described.placed_topics,
                        known.not_understood,
                        !known.unknown_racks.empty(),
                        {known.ignored_settings.begin(), known.ignored_settings.end()},
                        known.has_stand_ins},
          .assumptions = assumptions_of(described),
          .version = files.version,
          .changes = files.changes,
          .paths = files.paths};
}

}  // namespace

bool is_cluster_file(const std::string& name) {
  const std::vector<std::string> known = names_to_start_from();
  const auto is_known = [&](const std::string& word) {
    return std::find(known.begin(), known.end(), word) != known.end();
  };
  std::error_code error;
  // A scenario of the library is copied by its name, with or without .json.
  if (name.ends_with(".json")) return !is_known(name.substr(0, name.rfind('.'))) && fs::exists(name, error);
  if (is_known(name)) return false;
  return name == kStandardInput || name.ends_with(".properties") || name.find('/') != std::string::npos ||
         fs::exists(name, error);
}

std::optional<scenarios::DescribedCluster> described_cluster(const scenarios::ClusterFiles& files, int& exit) {
  scenarios::Result<scenarios::DescribedCluster> made = scenarios::describe_cluster(files);
  print_problems(made.errors);
  print_problems(made.warnings);
  const auto is_of_option = [](const scenarios::Problem& problem) { return problem.line == 0; };
  exit = made.ok() ? kGood : std::any_of(made.errors.begin(), made.errors.end(), is_of_option) ? kUsage : kBadScenario;
  return std::move(made.value);
}

bool names_scenario_file(const RunArguments& run) {
  RunArguments on_any_engine;
  on_any_engine.is_on_kafka = true;
  return run.from.size() == 1 && run.topics.empty() && run.from.front().ends_with(".json") &&
         (load_plan(run.from.front(), {}).ok() || load_plan(run.from.front(), on_any_engine).ok());
}

std::optional<bool> eligible_leader_replicas_in(const std::vector<std::string>& settings) {
  std::optional<bool> is_on;
  for (const std::string& setting : settings) {
    if (setting.starts_with("eligible.leader.replicas.version=")) is_on = !setting.ends_with("=0");
  }
  return is_on;
}

void choose_release(const RunArguments& run, scenarios::ClusterFiles& files) {
  files.version = run.version;
  files.client_version = run.edits.client_version;
  files.changes = scenarios::cluster_changes_of(run.edits, run.settings);
  files.mode = run.mode;
  files.has_eligible_leader_replicas = eligible_leader_replicas_in(run.settings);
  // If the files have the other mode, --mode asks what would happen after a migration. The loader then changes the
  // mode.
  if (!run.mode.empty() && !scenarios::describe_cluster(files).ok()) files.mode.clear();
}

std::vector<std::string> story_names() {
  std::vector<std::string> names;
  for (const scenarios::ClusterStoryName& row : scenarios::cluster_stories()) names.emplace_back(row.name);
  return names;
}

std::optional<RealCluster> real_cluster(const char* command, const RunArguments& run, const std::string& story,
                                        int& exit) {
  std::optional<scenarios::ClusterFiles> files = read_cluster_files(run.from, run);
  exit = kBadScenario;
  if (!files) return std::nullopt;
  choose_release(run, *files);
  files->broker_racks = run.broker_racks;
  for (const scenarios::ClusterStoryName& row : scenarios::cluster_stories()) {
    if (row.name == story) files->wanted = row.scenario;
  }
  const std::optional<scenarios::DescribedCluster> described = described_cluster(*files, exit);
  if (!described) return std::nullopt;
  RealCluster cluster = cluster_to_run(*described, *files);
  if (!files->understood_command.empty())
    print_error(
        "fencepost: some files were not understood. If they do not affect the cluster, name only the others:\n  " +
        files->understood_command + "\n");
  if (std::string_view(command) == "new") cluster.origins = json_of(scenarios::origins_of(*described, *files));
  cluster.read_again = [given = *std::move(files)](const std::string& version,
                                                   const scenarios::ClusterChanges& changes) {
    scenarios::ClusterFiles changed = given;
    changed.version = version;
    changed.changes = changes;
    const std::optional<scenarios::DescribedCluster> other = scenarios::describe_cluster(changed).value;
    return other ? std::optional(cluster_to_run(*other, changed)) : std::nullopt;
  };
  return cluster;
}

}  // namespace cli
