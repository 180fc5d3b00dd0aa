#include "cli/commands/audit_input.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <set>
#include <utility>

#include "cli/cluster_files.h"
#include "cli/commands/searching.h"
#include "cli/output.h"
#include "reports/text/escape.h"
#include "scenarios/audit/cases.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/topics.h"

namespace cli {
namespace {

std::optional<scenarios::AuditInput> input_of_scenario(const AuditArguments& arguments, int& exit) {
  std::optional<Searched> searched = load_searched(arguments.search, exit);
  if (!searched) return std::nullopt;
  if (searched->plan.config.topics.empty()) {
    print_error("fencepost audit: this cluster has no topic, so nothing can be lost; add \"topics\" to it\n");
    exit = kBadScenario;
    return std::nullopt;
  }
  scenarios::AuditInput input;
  input.is_scenario = true;
  // `new --from` leaves the key out if no file states it.
  const scenarios::Value* cluster = searched->scenario.find("cluster");
  const scenarios::Value* config = cluster == nullptr ? nullptr : cluster->find("config");
  input.assumed.default_min_insync_replicas = config == nullptr || config->find("min.insync.replicas") == nullptr;
  if (!searched->names_version) input.release_doubt = "the default of a scenario; set --kafka-version";
  input.releases.push_back(scenarios::audited_cluster(std::move(searched->plan), std::move(searched->scenario), false));
  return input;
}

std::optional<bool> eligible_leader_replicas_in(const std::vector<std::string>& settings) {
  std::optional<bool> is_on;
  for (const std::string& setting : settings) {
    if (setting.starts_with("eligible.leader.replicas.version=")) is_on = !setting.ends_with("=0");
  }
  return is_on;
}

// nullopt: the options do not fit that release, so it is not plausible.
std::optional<Searched> searched_with(const scenarios::KafkaRelease& release, scenarios::ClusterFiles files,
                                      const RunArguments& run) {
  files.mode = release.mode;
  files.version = release.version;
  files.has_eligible_leader_replicas = release.has_eligible_leader_replicas;
  const scenarios::Result<scenarios::DescribedCluster> described = scenarios::describe_cluster(files);
  return described.ok() ? searched_quietly(described.value->scenario, run) : std::nullopt;
}

std::optional<scenarios::AuditInput> input_of_files(const AuditArguments& arguments,
                                                    const std::vector<std::string>& paths, int& exit) {
  const RunArguments& run = arguments.search.run;
  exit = kBadScenario;
  std::optional<scenarios::ClusterFiles> files = read_cluster_files("audit", paths, arguments.topics);
  if (!files) return std::nullopt;
  files->version = run.version;
  files->mode = run.mode;
  files->has_eligible_leader_replicas = eligible_leader_replicas_in(run.settings);
  // If the files have the other mode, --mode asks what would happen after a migration. The loader then changes the
  // mode.
  if (!run.mode.empty() && !scenarios::describe_cluster(*files).ok()) files->mode.clear();
  std::optional<scenarios::DescribedCluster> described = described_cluster(*files, exit);
  if (!described) return std::nullopt;
  std::optional<Searched> usual = searched_of_text("cluster", described->scenario, run, exit);
  if (!usual) return std::nullopt;
  scenarios::AuditInput input;
  input.release_doubt = described->release_doubt;
  input.assumptions = described->assumptions;
  input.assumed = described->assumed;
  input.placed_topics = {described->placed_topics.begin(), described->placed_topics.end()};
  input.topic_bytes = {described->topic_bytes.begin(), described->topic_bytes.end()};
  input.has_producer = described->has_producer;
  input.judges_acks1 = input.has_producer && usual->plan.config.producers.front().acks != model::Acks::all;
  if (input.has_producer && usual->plan.config.producers.front().acks == model::Acks::none)
    input.assumptions.emplace_back("The producer with acks=0 is tried with acks=1. It loses at least as much.");
  for (const scenarios::KafkaRelease& release : described->plausible) {
    if (release == described->release) input.usual = input.releases.size();
    std::optional<Searched> one = release == described->release ? usual : searched_with(release, *files, run);
    if (!one) continue;
    input.releases.push_back(
        scenarios::audited_cluster(std::move(one->plan), std::move(one->scenario), input.has_producer));
  }
  return input;
}

// Returns what is wrong with the option, or an empty text.
std::string place_controllers(const std::string& list, scenarios::AuditInput& input) {
  const std::vector<std::string> racks = scenarios::comma_separated(list);
  if (!std::all_of(racks.begin(), racks.end(), scenarios::is_name))
    return "separate the racks by commas, as in zone-a,zone-b,zone-c";
  std::vector<std::string> known;
  for (scenarios::AuditedCluster& cluster : input.releases) {
    sim::Plan& plan = cluster.plan;
    if (plan.config.controllers == 0) continue;
    known = scenarios::racks_of_brokers(plan);
    if (known.empty()) return "no broker has a rack, so no rack can fail";
    if (std::cmp_not_equal(racks.size(), plan.config.controllers))
      return fmt::format("give one rack for each of the {} controllers, not {}", plan.config.controllers, racks.size());
    for (std::int32_t number = 1; number <= plan.config.controllers; ++number)
      plan.places[static_cast<std::size_t>(plan.config.controller(number))] =
          racks[static_cast<std::size_t>(number - 1)];
  }
  if (known.empty()) return "this cluster has no dedicated controllers";
  // A misspelt rack would make the quorum look safer than it is.
  for (const std::string& rack : std::set(racks.begin(), racks.end())) {
    if (!model::is_among(known, rack))
      input.assumptions.push_back("Rack " + rack + " of --controller-racks is a separate site without brokers.");
  }
  return "";
}

void accept_topics(const std::vector<std::string>& globs, scenarios::AuditInput& input) {
  for (const std::string& glob : globs) {
    bool matches = false;
    for (const model::TopicConfig& topic : input.releases[input.usual].plan.config.topics) {
      if (fnmatch(glob.c_str(), topic.name.c_str(), 0) != 0) continue;
      input.accepted_topics.insert(topic.name);
      matches = true;
    }
    if (!matches) print_error("--accept: warning[no-effect]: no topic matches \"" + reports::one_line(glob) + "\"\n");
  }
}

}  // namespace

std::optional<scenarios::AuditInput> load_audit_input(const AuditArguments& arguments,
                                                      const std::vector<std::string>& files, int& exit) {
  std::optional<scenarios::AuditInput> input =
      arguments.search.run.files.empty() ? input_of_files(arguments, files, exit) : input_of_scenario(arguments, exit);
  if (!input) return std::nullopt;
  const std::string wrong =
      arguments.controller_racks.empty() ? "" : place_controllers(arguments.controller_racks, *input);
  if (!wrong.empty()) {
    print_error("fencepost audit: --controller-racks: " + wrong + "\n");
    exit = kUsage;
    return std::nullopt;
  }
  for (const std::string& setting : arguments.search.run.settings) {
    if (setting.starts_with("acks=")) input->judges_acks1 = setting == "acks=1" || setting == "acks=0";
  }
  accept_topics(arguments.accept, *input);
  return input;
}

}  // namespace cli
