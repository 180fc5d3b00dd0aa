#include "tools/cluster_files/from_cluster.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <limits>
#include <set>
#include <string_view>

#include "model/rules/rules.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/loader.h"
#include "scenarios/plan/plan_builder.h"
#include "scenarios/plan/release.h"
#include "tools/cluster_files/broker_racks.h"
#include "tools/cluster_files/merging/assumptions.h"
#include "tools/cluster_files/merging/cluster_clients.h"
#include "tools/cluster_files/merging/cluster_nodes.h"
#include "tools/cluster_files/merging/cluster_settings.h"
#include "tools/cluster_files/merging/cluster_state.h"
#include "tools/cluster_files/merging/cluster_topics.h"
#include "tools/cluster_files/merging/disagreements.h"
#include "tools/cluster_files/merging/inherited_values.h"
#include "tools/cluster_files/merging/membership.h"
#include "tools/cluster_files/merging/plausible_releases.h"
#include "tools/cluster_files/merging/process_merge.h"
#include "tools/cluster_files/merging/topic_merge.h"
#include "tools/cluster_files/merging/unknown_values.h"
#include "tools/cluster_files/merging/unmodelled_settings.h"
#include "tools/cluster_files/merging/value_origins.h"
#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/stories/cluster_story.h"
#include "tools/cluster_files/stories/story_clients.h"

namespace scenarios {
namespace {

class Builder {
 public:
  explicit Builder(const ClusterFiles& files) : files_(files) {}

  Result<DescribedCluster> build() {
    read_cluster_input(files_, input_);
    if (!input_.readings.empty()) describe();
    Result<DescribedCluster> result;
    take_problems(input_, result.errors, result.warnings);
    cluster_.knowledge = std::move(input_.knowledge);
    std::ranges::copy(files_.unread, std::back_inserter(cluster_.knowledge.not_understood));
    ClusterKnowledge& known = cluster_.knowledge;
    known.is_invented =
        (known.has_made_up_brokers && !files_.unread.empty()) || (known.has_made_up_topic && input_.hides_settings);
    known.has_source_code = files_.has_source_code;
    known.is_reshaped = files_.changes != ClusterChanges{};
    note_warnings(result.warnings, cluster_.knowledge);
    result.errors = few_of(std::move(result.errors));
    result.warnings = few_of(std::move(result.warnings));
    if (result.errors.empty()) result.value = std::move(cluster_);
    return result;
  }

 private:
  // The settings are read even after an error, so that all mistakes in the files are reported at once.
  void describe() {
    drop_stale_reassignments(input_);
    std::vector<std::int32_t> listed = listed_brokers(input_);
    // decide_nodes() checks the exact limit. Far beyond it, merging the nodes would only waste memory.
    constexpr std::size_t kNodesMax = std::size_t{5} * kBrokersMax;
    if (std::max({listed.size(), input_.processes.size(), input_.voters.size()}) > kNodesMax) {
      return InputPlace{&input_.readings.front()}.error(
          "out-of-range", "a scenario has at most " + std::to_string(kBrokersMax) + " brokers");
    }
    nodes_ = merge_processes(listed, input_);
    const std::optional<ReleaseDecision> decision = decide_release(files_, nodes_, input_);
    if (!decision) return;
    use_release(*decision);
    for (NodeFile& node : nodes_) read_settings(decision->profile, sketch_.is_kraft, node);
    change_defaults(files_.changes, nodes_);
    std::vector<FileClient> clients = clients_of(decision->profile);
    if (input_.has_errors()) return;
    replace_unknown_quorum(nodes_, input_);
    const std::vector<std::int32_t> assumed = decide_nodes(nodes_, std::move(listed), sketch_, input_);
    std::vector<DescribedTopic> topics = merge_topics(input_);
    if (input_.has_errors()) return;
    check_membership(nodes_, input_);
    check_reports(nodes_, input_);
    replace_unknown_values(sketch_, nodes_, input_);
    use_least_defaults(nodes_, input_);
    sketch_.down = down_brokers(nodes_, sketch_, input_);
    stop_lagging_voter(sketch_, input_);
    const std::vector<std::string> of_settings = merge_settings(nodes_, *decision, topics, sketch_, input_);
    tell_missing_settings(nodes_, sketch_, assumed, topics, input_);
    add_assumptions(of_settings);
    note_origins(nodes_, sketch_, topics, input_);
    settle_clients(nodes_, sketch_, clients, input_);
    doubt_inherited_values(nodes_, decision->release, topics, input_);
    note_unmodelled_settings(nodes_, sketch_, topics, input_);
    assume_topics(nodes_, std::ssize(sketch_.brokers), topics, input_);
    // Kafka places replicas by racks only if the brokers have broker.rack. --broker-racks describes the brokers before
    // any change.
    const bool knows_racks = !sketch_.racks.empty() || !input_.knowledge.unknown_racks.empty() ||
                             files_.changes.racks + files_.changes.brokers > 0;
    if (knows_racks) take_broker_racks();
    change_layout(files_.changes, sketch_, topics);
    cluster_.placed_topics = place_topics(nodes_, sketch_, topics, input_);
    spare_single_replicas(nodes_, topics);
    if (!knows_racks) take_broker_racks();
    if (files_.changes.racks > 0) settle_racks();
    if (input_.has_errors()) return;
    use_topics(choose_topics(topics, topic_defaults(sketch_, decision->profile), sketch_.down, input_));
    if (input_.has_errors()) return;
    tell_keys();
    std::optional<ClusterStory> story = story_of(files_.wanted);
    if (!story) return;
    use_clients(clients, *story);
    cluster_.has_producer = std::ranges::count(clients, KeyOwner::producer, &FileClient::role) > 0;
    cluster_.scenario = text_of(sketch_, *story);
  }

  // The loader reports an unknown release.
  std::vector<FileClient> clients_of(const model::Profile& of_cluster) {
    const model::Profile* given =
        files_.client_version.empty() ? nullptr : model::nearest_profile(kafka_version_of(files_.client_version));
    return read_clients(given != nullptr ? *given : of_cluster, given != nullptr, input_);
  }

  void take_broker_racks() {
    if (files_.broker_racks.empty()) return;
    Problem problem;
    problem.file = "--broker-racks";
    problem.code = "bad-value";
    problem.message = move_brokers(files_.broker_racks, sketch_);
    if (!problem.message.empty()) return input_.errors.push_back(problem);
    settle_racks();
  }

  void settle_racks() {
    input_.knowledge.unknown_racks.clear();
    input_.knowledge.origins.placement = sim::Origin::read;
    std::erase_if(input_.assumptions,
                  [](const std::string& one) { return one.find("--broker-racks") != std::string::npos; });
  }

  void add_assumptions(const std::vector<std::string>& more) {
    input_.assumptions.insert(input_.assumptions.end(), more.begin(), more.end());
  }

  void use_release(const ReleaseDecision& decision) {
    cluster_.release = decision.release;
    cluster_.plausible = decision.plausible;
    cluster_.release_doubt = decision.doubt;
    sketch_.is_kraft = decision.release.mode == "kraft";
    sketch_.version = decision.release.version;
    if (!decision.doubt.empty()) sketch_.version_note = "assumed, because " + decision.doubt + ".";
  }

  void use_topics(ClusterTopics chosen) {
    weakest_ = chosen.weakest;
    sketch_.topics = std::move(chosen.topics);
    sketch_.other_partitions = chosen.other_partitions;
    sketch_.others_note = std::move(chosen.others_note);
    cluster_.assumptions = input_.assumptions;
    describe_files();
    sketch_.notes.insert(sketch_.notes.end(), cluster_.assumptions.begin(), cluster_.assumptions.end());
    sketch_.notes.insert(sketch_.notes.end(), chosen.notes.begin(), chosen.notes.end());
    std::set<std::string_view> names;
    for (const SketchTopic& topic : sketch_.topics) names.insert(topic.name);
    std::erase_if(cluster_.placed_topics, [&](const std::string& name) { return !names.contains(name); });
    for (const auto& [name, sizes] : input_.sizes) {
      std::int64_t sum = 0;
      for (const auto& [partition, size] : sizes) sum += std::min(size, std::numeric_limits<std::int64_t>::max() - sum);
      if (names.contains(name)) cluster_.topic_bytes.emplace_back(name, sum);
    }
  }

  std::optional<ClusterStory> story_of(ClusterScenario wanted) {
    const SketchFacts facts = facts_of(sketch_);
    const bool waits = wanted == ClusterScenario::rolling_restart;
    if (waits || wanted == ClusterScenario::rolling_restart_no_wait)
      return rolling_restart(sketch_, facts, weakest_, waits);
    if (wanted == ClusterScenario::reassignment) return reassignment(sketch_, facts);
    if (wanted == ClusterScenario::crash) return crash_of_leader(sketch_, facts);
    const bool is_rack = wanted == ClusterScenario::rack_outage;
    std::optional<ClusterStory> story = is_rack ? rack_outage(sketch_, facts) : disk_lost(sketch_, facts);
    if (!story && is_rack) {
      InputPlace{&input_.readings.front()}.error("missing-key", "no file names the rack of its broker",
                                                 "add broker.rack");
    } else if (!story) {
      InputPlace{&input_.readings.front()}.error(
          "one-disk", "the only controller has its log on this disk, so no cluster would be left");
    }
    return story;
  }

  void describe_files() {
    std::string made = "Made from";
    constexpr std::size_t kToldMax = 12;
    const std::size_t count = files_.properties.size(), told = count > kToldMax + 1 ? kToldMax : count;
    for (std::size_t i = 0; i < told; ++i) made += " " + file_name_of(files_.properties[i].name) + ",";
    if (told < count) made += " " + std::to_string(count - told) + " more like these,";
    if (files_.topics) made += " " + file_name_of(files_.topics->name) + ",";
    made.back() = '.';
    sketch_.notes.push_back(made);
  }

  void tell_keys() {
    std::set<std::string> without_effect, unknown;
    std::size_t unreadable = 0;
    for (const NodeFile& node : nodes_) {
      without_effect.insert(node.without_effect.begin(), node.without_effect.end());
      unknown.insert(node.unknown.begin(), node.unknown.end());
      unreadable += node.unreadable;
    }
    // A key without effect in a controller's file may have one in a broker's file.
    for (const NodeFile& node : nodes_) {
      for (const std::string& key : node.written) without_effect.erase(key);
    }
    const auto tell = [&](std::string note, const std::set<std::string>& keys) {
      constexpr std::size_t kToldMax = 250;
      for (const std::string& key : keys) {
        if (static_cast<std::size_t>(std::count(note.begin(), note.end(), ',')) < kToldMax) note += " " + key + ",";
      }
      if (keys.size() > kToldMax) note += " and " + std::to_string(keys.size() - kToldMax) + " more,";
      note.back() = '.';
      if (!keys.empty()) sketch_.notes.push_back(note);
    };
    tell("Not modelled, so without effect here:", without_effect);
    tell("Not known as keys of a broker, and left out:", unknown);
    if (unreadable > 0) sketch_.notes.push_back("Lines without a key of Kafka: " + std::to_string(unreadable) + ".");
  }

  const ClusterFiles& files_;
  ClusterInput input_;
  std::vector<NodeFile> nodes_;
  std::size_t weakest_ = 0;  // among the topics of the sketch
  ClusterSketch sketch_;
  DescribedCluster cluster_;
};

}  // namespace

std::span<const ClusterStoryName> cluster_stories() {
  using enum ClusterScenario;
  static constexpr auto kStories = std::to_array<ClusterStoryName>({
      {"rolling-restart", "each broker in turn restarts, when the previous broker is in sync again", rolling_restart},
      {"rolling-restart-no-wait", "each broker in turn restarts, whether the previous broker is in sync or not",
       rolling_restart_no_wait},
      {"rack-outage", "the rack that hurts most loses power", rack_outage},
      {"reassignment", "replicas move to other brokers under a throttle", reassignment},
      {"disk-lost", "the broker whose disk matters most comes back with an empty one", disk_lost},
  });
  return kStories;
}

Result<DescribedCluster> describe_cluster(const ClusterFiles& files) {
  Result<DescribedCluster> made = Builder(files).build();
  if (!made.ok()) return made;
  // The scenario that a user gets must load. If it does not, report that instead of writing it.
  Result<sim::Plan> loaded = load_scenario("scenario", made.value->scenario);
  if (loaded.ok()) return made;
  made.value.reset();
  made.errors = std::move(loaded.errors);
  for (Problem& problem : made.errors) problem.message = "the scenario would not load: " + problem.message;
  return made;
}

Result<std::string> scenario_from_cluster(const ClusterFiles& files) {
  Result<DescribedCluster> made = describe_cluster(files);
  Result<std::string> result{{}, std::move(made.errors), std::move(made.warnings)};
  if (made.value) result.value = std::move(made.value->scenario);
  return result;
}

}  // namespace scenarios
