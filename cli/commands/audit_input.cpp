#include "cli/commands/audit_input.h"

#include <fmt/format.h>
#include <fnmatch.h>

#include <algorithm>
#include <set>
#include <utility>

#include <functional>
#include <tuple>
#include "cli/cluster_files.h"
#include "cli/commands/audit_patch.h"
#include "cli/commands/searching.h"
#include "cli/given_files.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/standard_input.h"
#include "reports/text/escape.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/release.h"
#include "scenarios/plan/topics.h"
#include "tools/audit/findings/cases.h"
#include "tools/cluster_files/broker_racks.h"
#include "tools/cluster_files/saved_origins.h"
#include "tools/cluster_files/yaml/yaml_documents.h"

namespace cli {
namespace {

constexpr std::string_view kNoAcks = "The producer with acks=0 is tried with acks=1. It loses at least as much.";

// Returns the scenario with the plausible release of that index. nullopt: that release does not fit.
using ScenarioOfRelease = std::function<std::optional<std::string>(std::size_t)>;

scenarios::AuditInput input_of_cluster(const scenarios::DescribedCluster& described, const Searched& usual,
                                       const ScenarioOfRelease& scenario_of, const AuditArguments& arguments) {
  scenarios::AuditInput input;
  input.release_doubt = described.release_doubt;
  input.assumptions = described.assumptions;
  input.knowledge = described.knowledge;
  input.hides_topics = input.knowledge.has_made_up_topic && !arguments.collect.bootstrap_server.empty();
  if (input.hides_topics)
    input.knowledge.not_understood.emplace_back("The cluster showed no topic; allow Describe on all topics.");
  if (const auto& moving = input.knowledge.moving; !moving.empty()) {
    input.assumptions.push_back(
        fmt::format("A reassignment of {}-{}{} is running; the present ISR and the final replicas are both tried.",
                    moving.front().topic, moving.front().partition,
                    moving.size() > 1 ? fmt::format(" and {} more", moving.size() - 1) : ""));
  }
  input.placed_topics = {described.placed_topics.begin(), described.placed_topics.end()};
  input.topic_bytes = {described.topic_bytes.begin(), described.topic_bytes.end()};
  input.has_producer = described.has_producer && !usual.plan.config.producers.empty();
  input.judges_acks1 = input.has_producer && usual.plan.config.producers.front().acks != model::Acks::all;
  if (input.has_producer && usual.plan.config.producers.front().acks == model::Acks::none)
    input.assumptions.emplace_back(kNoAcks);
  for (std::size_t i = 0; i < described.plausible.size(); ++i) {
    std::optional<Searched> one;
    if (described.plausible[i] == described.release) {
      input.usual = input.releases.size();
      one = usual;
    } else if (const std::optional<std::string> text = scenario_of(i)) {
      one = searched_quietly(*text, arguments.search.run);
    }
    if (!one || one->plan.config.partitions.size() != usual.plan.config.partitions.size()) continue;
    input.releases.push_back(
        scenarios::audited_cluster(std::move(one->plan), std::move(one->scenario), input.has_producer));
  }
  return input;
}

// The options narrow the plausible releases. Somebody who has edited the scenario's release has settled it.
void narrow_releases(const scenarios::Value& scenario, const RunArguments& run, scenarios::SavedCluster& saved) {
  scenarios::DescribedCluster& cluster = saved.described;
  const bool is_edited = text_at(scenario, "cluster version") != cluster.release.version ||
                         text_at(scenario, "cluster mode") != cluster.release.mode;
  const std::optional<bool> has_feature = eligible_leader_replicas_in(run.settings);
  const std::string version = scenarios::kafka_version_of(run.version);
  for (std::ptrdiff_t i = std::ssize(cluster.plausible) - 1; i >= 0; --i) {
    const auto one = cluster.plausible.begin() + i;
    const bool has_version = version.empty() || (version + ".").starts_with(one->version + ".");
    const bool has_mode = run.mode.empty() || run.mode == one->mode;
    if (!is_edited && has_version && has_mode && has_feature != !one->has_eligible_leader_replicas) continue;
    cluster.plausible.erase(one);
    saved.changes.erase(saved.changes.begin() + i);
  }
  if (cluster.plausible.size() < 2) cluster.release_doubt.clear();
}

scenarios::AuditInput input_of_saved(scenarios::SavedCluster saved, const std::string& text, Searched usual,
                                     const AuditArguments& arguments) {
  const RunArguments& run = arguments.search.run;
  const scenarios::Value scenario = scenarios::tree_of_json(text);
  narrow_releases(scenario, run, saved);
  const auto scenario_of = [&](std::size_t i) {
    scenarios::Value changed = scenario;
    for (const char* key : {"faults", "expect"}) erase_member(changed, key);
    merge_patch(changed, saved.changes[i]);
    return json_of(changed);
  };
  scenarios::DescribedCluster& cluster = saved.described;
  if (cluster.plausible.empty()) {
    cluster.plausible = {cluster.release};
  } else if (!std::ranges::contains(cluster.plausible, cluster.release)) {
    const auto nearest = std::ranges::max_element(cluster.plausible, {}, [&](const scenarios::KafkaRelease& one) {
      return std::tuple(one.mode == cluster.release.mode, !one.has_eligible_leader_replicas, &one);
    });
    cluster.release = *nearest;
    usual = searched_quietly(scenario_of(static_cast<std::size_t>(nearest - cluster.plausible.begin())), run)
                .value_or(usual);
  }
  // An edit of the scenario may have removed a broker.
  std::set<std::int32_t> brokers;
  for (std::size_t id = 1; id <= usual.plan.config.brokers.size(); ++id)
    brokers.insert(usual.plan.config.kafka_id(model::node_id(id)));
  std::erase_if(cluster.knowledge.moving, [&](const sim::Reassignment& move) {
    const std::set<std::int32_t> targets(move.replicas.begin(), move.replicas.end());
    return targets.size() < move.replicas.size() || targets.size() > model::kReplicasMax ||
           !std::ranges::includes(brokers, targets);
  });
  return input_of_cluster(cluster, usual, scenario_of, arguments);
}

std::optional<scenarios::AuditInput> input_of_scenario(const AuditArguments& arguments, int& exit) {
  std::optional<Searched> searched = load_searched(arguments.search, exit);
  if (!searched) return std::nullopt;
  if (searched->plan.config.topics.empty()) {
    print_error("fencepost audit: this cluster has no topic, so nothing can be lost; add \"topics\" to it\n");
    exit = kBadScenario;
    return std::nullopt;
  }
  const RunArguments& run = arguments.search.run;
  const std::string text = base_text(run.files.front(), run).value.value_or("");
  scenarios::Result<scenarios::SavedCluster> saved = scenarios::read_origins(shown_name(run.files.front()), text);
  print_problems(saved.errors);
  exit = kBadScenario;
  if (!saved.errors.empty()) return std::nullopt;
  if (saved.value) return input_of_saved(std::move(*saved.value), text, std::move(*searched), arguments);
  scenarios::AuditInput input;
  input.is_scenario = true;
  // `new --from` leaves the key out if no file states it.
  const scenarios::Value* cluster = searched->scenario.find("cluster");
  const scenarios::Value* config = cluster == nullptr ? nullptr : cluster->find("config");
  scenarios::ValueOrigins& origins = input.knowledge.origins;
  if (config != nullptr && config->find("min.insync.replicas") != nullptr)
    origins.default_min_insync_replicas = sim::Origin::read;
  origins.placement = origins.quorum = sim::Origin::read;
  for (const model::TopicConfig& topic : searched->plan.config.topics)
    origins.topics[topic.name] = {sim::Origin::read, sim::Origin::read};
  if (!searched->names_version) input.release_doubt = "the default of a scenario; set --kafka-version";
  input.releases.push_back(scenarios::audited_cluster(std::move(searched->plan), std::move(searched->scenario), false));
  return input;
}

// These two return what is wrong with the option, or an empty text.
std::string place_brokers(const std::string& list, scenarios::AuditInput& input) {
  if (input.is_scenario && !input.releases.front().plan.places.empty()) return "the scenario has racks already";
  const model::ClusterConfig& config = input.releases.front().plan.config;
  input.ignores_racks = config.racks.empty() && input.knowledge.unknown_racks.empty();
  if (input.ignores_racks && !input.placed_topics.empty())
    input.assumptions.emplace_back(
        "Kafka places replicas without regard to the racks, because no file sets broker.rack.");
  std::map<std::int32_t, std::string> racks;
  for (std::size_t id = 1; id <= config.brokers.size(); ++id) racks[config.kafka_id(model::node_id(id))];
  std::string wrong = scenarios::read_broker_racks(list, racks);
  if (!wrong.empty()) return wrong;
  for (scenarios::AuditedCluster& cluster : input.releases) {
    for (std::size_t id = 1; id <= config.brokers.size(); ++id)
      scenarios::move_broker(model::node_id(id), racks.at(config.kafka_id(model::node_id(id))), cluster);
  }
  for (scenarios::AuditedCluster& cluster : input.releases) scenarios::place_unknown_replicas(input, 0, cluster.plan);
  input.knowledge.unknown_racks.clear();
  input.knowledge.origins.placement = sim::Origin::read;
  return "";
}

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
    if (!std::ranges::contains(known, rack))
      input.assumptions.push_back("Rack " + rack + " of --controller-racks is a separate site without brokers.");
  }
  return "";
}

void take_acks(const RunArguments& run, scenarios::AuditInput& input) {
  for (const std::string& setting : run.settings) {
    if (setting.starts_with("acks=")) input.judges_acks1 = setting == "acks=1" || setting == "acks=0";
    if (setting == "acks=0" && !std::ranges::contains(input.assumptions, kNoAcks))
      input.assumptions.emplace_back(kNoAcks);
  }
}

// `release` settles what the files leave open, and may be null.
std::optional<scenarios::AuditInput> input_with_texts(scenarios::ClusterFiles files, const scenarios::FileTexts& texts,
                                                      const sim::Plan* release, const AuditArguments& arguments) {
  for (scenarios::ClusterFile& file : files.properties) {
    if (texts.contains(file.name)) file.text = texts.at(file.name);
  }
  if (files.topics && texts.contains(files.topics->name)) files.topics->text = texts.at(files.topics->name);
  if (release != nullptr) {
    files.mode = release->mode;
    files.version = release->version;
    files.has_eligible_leader_replicas = scenarios::has_eligible_leader_replicas(*release);
  }
  const std::optional<scenarios::DescribedCluster> described = scenarios::describe_cluster(files).value;
  if (!described) return std::nullopt;
  const std::optional<Searched> usual = searched_quietly(described->scenario, arguments.search.run);
  if (!usual) return std::nullopt;
  scenarios::AuditInput input = input_of_cluster(
      *described, *usual, [](std::size_t) { return std::nullopt; }, arguments);
  if (!arguments.search.run.broker_racks.empty()) place_brokers(arguments.search.run.broker_racks, input);
  if (!arguments.controller_racks.empty()) place_controllers(arguments.controller_racks, input);
  take_acks(arguments.search.run, input);
  return input;
}

std::optional<scenarios::AuditInput> input_of_files(const AuditArguments& arguments,
                                                    const std::vector<std::string>& paths, int& exit) {
  const RunArguments& run = arguments.search.run;
  exit = kBadScenario;
  std::optional<scenarios::ClusterFiles> files = read_cluster_files(paths, run);
  if (!files) return std::nullopt;
  choose_release(run, *files);
  const std::optional<scenarios::DescribedCluster> described = described_cluster(*files, exit);
  if (!described) return std::nullopt;
  const std::optional<Searched> usual = searched_of_text("cluster", described->scenario, run, exit);
  if (!usual) return std::nullopt;
  const auto scenario_of = [&](std::size_t i) { return scenario_with_release(*files, described->plausible[i]); };
  scenarios::AuditInput input = input_of_cluster(*described, *usual, scenario_of, arguments);
  input.files = files->paths;
  input.understood_command = files->understood_command;
  if (!input.knowledge.is_reshaped) input.editable = editable_files(*files);
  input.reread = [given = *files, is_open = input.releases.size() > 1, &arguments](const scenarios::FileTexts& texts,
                                                                                   const sim::Plan& plan) {
    return input_with_texts(given, texts, is_open ? &plan : nullptr, arguments);
  };
  return input;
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
  const auto accepts = [&](const char* option, const std::string& racks, const auto& place) {
    const std::string wrong = racks.empty() ? "" : place(racks, *input);
    if (!wrong.empty()) print_error(fmt::format("fencepost audit: {}: {}\n", option, wrong));
    return wrong.empty();
  };
  if (!accepts("--broker-racks", arguments.search.run.broker_racks, place_brokers) ||
      !accepts("--controller-racks", arguments.controller_racks, place_controllers)) {
    exit = kUsage;
    return std::nullopt;
  }
  if (input->knowledge.origins.placement == sim::Origin::read)
    std::erase_if(input->assumptions,
                  [](const std::string& one) { return one.find("--broker-racks") != std::string::npos; });
  take_acks(arguments.search.run, *input);
  accept_topics(arguments.accept, *input);
  input->rule = arguments.rule;
  return input;
}

}  // namespace cli
