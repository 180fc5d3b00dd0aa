#include "scenarios/cluster/from_cluster.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <deque>
#include <set>
#include <string_view>

#include "model/rules/rules.h"
#include "scenarios/cluster/assumptions.h"
#include "scenarios/cluster/cluster_reading.h"
#include "scenarios/cluster/cluster_settings.h"
#include "scenarios/cluster/cluster_story.h"
#include "scenarios/cluster/cluster_topics.h"
#include "scenarios/cluster/cluster_weakness.h"
#include "scenarios/cluster/node_file.h"
#include "scenarios/cluster/properties.h"
#include "scenarios/cluster/topic_description.h"
#include "scenarios/loader.h"
#include "scenarios/plan/plan_builder.h"
#include "scenarios/plan/release.h"

namespace scenarios {
namespace {

using Ids = std::vector<std::int32_t>;

constexpr std::string_view kVoters = "kraft.version";
constexpr std::int32_t kAssumedBrokers = 3, kAssumedControllers = 3;

std::string file_name_of(std::string_view path) {
  const std::size_t slash = path.rfind('/');
  return std::string(slash == std::string_view::npos ? path : path.substr(slash + 1));
}

// "3.6-IV2" is {3, 6}
std::vector<std::int32_t> version_numbers(std::string_view text) {
  std::vector<std::int32_t> numbers;
  for (const char *at = text.data(), *end = at + text.size(); at < end; ++at) {
    std::int32_t number = 0;
    const auto [next, error] = std::from_chars(at, end, number);
    if (error != std::errc{} || number < 0) return {};
    numbers.push_back(number);
    at = next;
    if (at == end || *at != '.') break;
  }
  return numbers;
}

bool runs_in(const model::Profile& profile, bool is_kraft) { return is_kraft ? profile.kraft : profile.zookeeper; }

class Builder {
 public:
  explicit Builder(const ClusterFiles& files) : files_(files) {
    for (const ClusterFile& file : files.properties) readings_.emplace_back(file);
    if (files.topics) {
      topics_source_.emplace_back(files.topics->name, files.topics->text);
      topics_problems_.emplace_back(topics_source_.front());
      described_ = read_topic_description(topics_problems_.front());
    }
  }

  Result<std::string> build() {
    decide_mode();
    decide_version();
    for (Reading& reading : readings_) read_settings_of(reading);
    check_ids();
    if (has_errors()) return finish({});
    decide_nodes();
    if (has_errors()) return finish({});
    settle();
    tell_keys();
    const std::optional<ClusterStory> story = story_of(files_.wanted);
    return finish(story ? text_of(sketch_, *story) : "");
  }

 private:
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
      readings_.front().error("", "missing-key", "no file names the rack of its broker", "add broker.rack");
    } else if (!story) {
      readings_.front().error("", "one-disk",
                              "the only controller has its log on this disk, so no cluster would be left");
    }
    return story;
  }

  bool has_errors() const {
    const auto is_bad = [](const Problems& problems) { return problems.has_errors(); };
    return !option_.empty() || std::any_of(topics_problems_.begin(), topics_problems_.end(), is_bad) ||
           std::any_of(readings_.begin(), readings_.end(), [](const Reading& r) { return r.problems.has_errors(); });
  }

  std::vector<const NodeFile*> nodes() const {
    std::vector<const NodeFile*> nodes;
    for (const Reading& reading : readings_) nodes.push_back(&reading.node);
    return nodes;
  }

  // --- what the files are about ---

  void decide_mode() {
    sketch_.is_kraft =
        std::any_of(readings_.begin(), readings_.end(), [](const Reading& r) { return r.node.says_kraft; });
    for (Reading& reading : readings_) {
      const NodeFile& node = reading.node;
      if (sketch_.is_kraft && !node.says_kraft) {
        reading.error("zookeeper.connect", "conflict", "the other files are for KRaft mode, but this file is not",
                      "add process.roles, or leave this file out");
      } else if (sketch_.is_kraft && node.says_zookeeper) {
        reading.warning("zookeeper.connect", "not-modelled",
                        "a migration from ZooKeeper is not modelled; the scenario is in KRaft mode");
      }
    }
  }

  const model::Profile* newest_until(const std::vector<std::int32_t>& numbers) const {
    const model::Profile *found = nullptr, *oldest = nullptr;
    for (const model::Profile& profile : model::profiles()) {
      if (!runs_in(profile, sketch_.is_kraft)) continue;
      if (oldest == nullptr) oldest = &profile;
      if (numbers.empty() || version_numbers(profile.version) <= numbers) found = &profile;
    }
    return found != nullptr ? found : oldest;
  }

  void decide_version() {
    std::string protocol;
    const Reading* first = nullptr;
    for (Reading& reading : readings_) {
      if (version_numbers(reading.node.protocol).empty()) continue;
      if (first == nullptr) first = &reading;
      if (protocol.empty()) protocol = reading.node.protocol;
      if (reading.node.protocol != protocol) {
        reading.warning(
            "inter.broker.protocol.version", "conflict",
            "brokers of different versions are not modelled; the version of " + first->node.name + " is used");
      }
    }
    if (!files_.version.empty()) {
      profile_ = model::find_profile(kafka_version_of(files_.version));
      if (profile_ == nullptr || !runs_in(*profile_, sketch_.is_kraft)) {
        option_ =
            "Kafka " + files_.version + " does not run in " + (sketch_.is_kraft ? "KRaft" : "ZooKeeper") + " mode";
      }
    }
    if (profile_ == nullptr) profile_ = newest_until(version_numbers(protocol));
    sketch_.version = profile_->version;
    if (!files_.version.empty()) return;
    std::string numbers;
    for (const std::int32_t number : version_numbers(protocol)) {
      numbers += (numbers.empty() ? "" : ".") + std::to_string(number);
    }
    if (numbers.empty()) {
      sketch_.version_note = "The files name no version, so these are the rules and defaults of the newest version.";
    } else if (numbers != sketch_.version) {
      sketch_.version_note = "This is the known version that is closest to your " + numbers + ".";
    }
  }

  void read_settings_of(Reading& reading) {
    reading.node.broker = profile_->broker;
    reading.node.quorum = profile_->quorum;
    read_settings(reading.properties, sketch_.is_kraft, reading.node, reading.problems);
    const NodeFile& node = reading.node;
    const bool is_of_kafka =
        node.says_kraft || node.says_zookeeper || node.id || !node.written.empty() || !node.without_effect.empty();
    if (!is_of_kafka && !reading.problems.has_errors()) {
      reading.error("", "no-broker", "this file has no broker or controller keys", "give Kafka's server.properties");
    }
  }

  void check_ids() {
    const std::string key = sketch_.is_kraft ? "node.id" : "broker.id";
    std::set<std::int32_t> seen;
    for (Reading& reading : readings_) {
      const std::optional<std::int32_t> id = reading.node.id;
      if (id && !seen.insert(*id).second) {
        reading.error(key, "duplicate-id", "another file already has the id " + std::to_string(*id));
      }
    }
    for (Reading& reading : readings_) {
      if (reading.node.id || readings_.size() == 1) continue;
      // A description names brokers by their numbers: which of them this is cannot be guessed.
      if (!reading.has_open_id || files_.topics) {
        reading.error(key, "missing-key", "with several files, each file must name its node", "add " + key);
        continue;
      }
      const std::int32_t id = free_id(reading.node, seen);
      reading.node.id = id;
      seen.insert(id);
      // The placeholder of the number has been reported with its line.
      sketch_.notes.push_back(file_name_of(reading.node.name) + " is used as the file of node " + std::to_string(id) +
                              ".");
    }
  }

  // A controller is one of the voters, a broker alone is none.
  std::int32_t free_id(const NodeFile& node, const std::set<std::int32_t>& seen) const {
    const Ids ids = voters();
    const auto is_free = [&](std::int32_t id) { return seen.count(id) == 0; };
    const auto voter = std::find_if(ids.begin(), ids.end(), is_free);
    if (node.is_controller && voter != ids.end()) return *voter;
    std::int32_t id = 1;
    while (!is_free(id) || std::find(ids.begin(), ids.end(), id) != ids.end()) ++id;
    return id;
  }

  // --- who there is ---

  // Both roles in one process: a file says so, or a voter has replicas.
  bool any_combined() const {
    const Ids ids = voters();
    const auto is_voter = [&](std::int32_t id) { return std::find(ids.begin(), ids.end(), id) != ids.end(); };
    for (const DescribedTopic& topic : described_) {
      for (const DescribedPartition& partition : topic.partitions) {
        if (std::any_of(partition.replicas.begin(), partition.replicas.end(), is_voter)) return true;
      }
    }
    return std::any_of(readings_.begin(), readings_.end(),
                       [](const Reading& r) { return r.node.is_broker && r.node.is_controller; });
  }
  Ids ids_where(bool (*is_asked)(const NodeFile&)) const {
    Ids ids;
    for (const Reading& reading : readings_) {
      if (is_asked(reading.node) && reading.node.id) ids.push_back(*reading.node.id);
    }
    std::sort(ids.begin(), ids.end());
    return ids;
  }
  Ids voters() const {
    std::set<std::int32_t> ids;
    for (const Reading& reading : readings_) ids.insert(reading.node.voters.begin(), reading.node.voters.end());
    if (ids.empty()) {
      const Ids own = ids_where([](const NodeFile& node) { return node.is_controller; });
      ids.insert(own.begin(), own.end());
    }
    return {ids.begin(), ids.end()};
  }
  std::size_t voter_count() const {
    std::size_t servers = 0;
    for (const Reading& reading : readings_) servers = std::max(servers, reading.node.bootstrap_servers);
    const std::size_t count = std::max(voters().size(), servers);
    return count == 0 ? kAssumedControllers : count;
  }

  void decide_nodes() {
    Ids brokers = ids_where([](const NodeFile& node) { return node.is_broker; });
    Ids both;
    if (sketch_.is_kraft && any_combined()) {
      both = voters();
      if (both.size() > static_cast<std::size_t>(kControllersMax))
        both.resize(static_cast<std::size_t>(kControllersMax));
      // Voters without a file get the settings of those with one.
      for (const std::int32_t id : ids_where([](const NodeFile& node) { return !node.is_broker; }))
        std::erase(both, id);
      brokers.insert(brokers.end(), both.begin(), both.end());
    }
    std::sort(brokers.begin(), brokers.end());
    brokers.erase(std::unique(brokers.begin(), brokers.end()), brokers.end());
    if (files_.topics) {
      sketch_.brokers = with_replicas(brokers, described_);
      const TopicDefaults defaults = topic_defaults(nodes(), sketch_.is_kraft, profile_->rules, both);
      ClusterTopics chosen = choose_topics(described_, weakest_topic(described_, defaults), topics_problems_.front());
      weakest_ = chosen.weakest;
      sketch_.topics = std::move(chosen.topics);
      sketch_.other_partitions = chosen.other_partitions;
      sketch_.others_note = std::move(chosen.others_note);
      describe_files();
      sketch_.notes.insert(sketch_.notes.end(), chosen.notes.begin(), chosen.notes.end());
    } else {
      sketch_.brokers = std::move(brokers);
      assume_brokers();
      describe_files();
      assume_topic();
    }
    if (sketch_.brokers.size() > static_cast<std::size_t>(kBrokersMax)) {
      readings_.front().error("", "out-of-range",
                              "a scenario has at most " + std::to_string(kBrokersMax) + " brokers, not " +
                                  std::to_string(sketch_.brokers.size()));
    }
    decide_controllers(both);
  }

  // One file, or the files of controllers, do not show how many brokers there are, unless the brokers are the voters.
  void assume_brokers() {
    const bool is_whole = sketch_.brokers.size() > 1 || (sketch_.is_kraft && any_combined());
    if (!is_whole) {
      assumed_ = continue_ids(kAssumedBrokers, voters(), sketch_.brokers);
    } else if (any_combined()) {
      assumed_ = continue_ids(std::min(voter_count(), static_cast<std::size_t>(kControllersMax)), {}, sketch_.brokers);
    }
  }

  void assume_topic() {
    const auto is_broker = [](const Reading& reading) { return reading.node.is_broker; };
    const auto first = std::find_if(readings_.begin(), readings_.end(), is_broker);
    const bool is_known = first != readings_.end();
    sketch_.topics.push_back(assumed_topic(sketch_.brokers, is_known ? first->node.partitions : std::nullopt,
                                           is_known ? first->node.replicas : std::nullopt));
    sketch_.notes.emplace_back(
        "Topic t is made up, with num.partitions and default.replication.factor where they are set. Give the output of "
        "kafka-topics.sh --describe as --topics to have your own.");
  }

  void decide_controllers(const Ids& both) {
    if (!sketch_.is_kraft) return;
    if (any_combined()) {
      sketch_.combined = both;
      const std::size_t most =
          std::min({voter_count(), sketch_.brokers.size(), static_cast<std::size_t>(kControllersMax)});
      for (const std::int32_t id : sketch_.brokers) {
        if (sketch_.combined.size() >= most) break;
        if (std::find(both.begin(), both.end(), id) == both.end()) sketch_.combined.push_back(id);
      }
      std::sort(sketch_.combined.begin(), sketch_.combined.end());
      if (sketch_.combined.size() < voter_count()) {
        readings_.front().warning("controller.quorum.voters", "not-modelled",
                                  "controllers with and without a broker in one quorum are not modelled; only the "
                                  "controllers with a broker are used");
      }
      return;
    }
    constexpr auto kMost = static_cast<std::size_t>(kControllersMax);
    sketch_.controllers = voters();
    continue_ids(std::min(voter_count(), kMost), sketch_.controllers.empty() ? Ids{} : sketch_.brokers,
                 sketch_.controllers);
    if (voter_count() <= kMost) return;
    sketch_.controllers.resize(kMost);
    readings_.front().warning("controller.quorum.voters", "left-out",
                              "a scenario has at most " + std::to_string(kControllersMax) + " controllers");
  }

  // --- what is said about it ---

  void describe_files() {
    std::string made = "Made from";
    constexpr std::size_t kToldMax = 12;
    const std::size_t count = files_.properties.size(), told = count > kToldMax + 1 ? kToldMax : count;
    for (std::size_t i = 0; i < told; ++i) made += " " + file_name_of(files_.properties[i].name) + ",";
    if (told < count) made += " " + std::to_string(count - told) + " more like these,";
    if (files_.topics) made += " " + file_name_of(files_.topics->name) + ",";
    made.back() = '.';
    sketch_.notes.push_back(made);
    if (assumed_.empty()) return;
    sketch_.notes.push_back("The files do not say how many brokers there are. Assumed, with the same settings: " +
                            scenarios::text_of(assumed_) + ".");
  }

  void settle() {
    merge_settings(nodes(), sketch_, [&](std::string_view key, const NodeFile& first, const NodeFile& other) {
      for (Reading& reading : readings_) {
        if (&reading.node != &other) continue;
        reading.warning(key, "conflict",
                        "\"" + std::string(key) + "\" is the same for all nodes of the model; the value of " +
                            first.name + " is used");
      }
    });
    tell_others();
    const auto has_voters = [](const Reading& reading) { return !reading.node.voters.empty(); };
    const auto has_servers = [](const Reading& reading) { return reading.node.bootstrap_servers > 0; };
    const bool is_dynamic = std::any_of(readings_.begin(), readings_.end(), has_servers) &&
                            std::none_of(readings_.begin(), readings_.end(), has_voters);
    const auto is_version = [](const SketchSetting& setting) { return setting.key == kVoters; };
    const bool is_set = std::any_of(sketch_.config.begin(), sketch_.config.end(), is_version);
    if (is_set || !is_dynamic) return;
    // Voters that no file names stand in the log (KIP-853).
    const auto after = std::find_if(sketch_.config.begin(), sketch_.config.end(),
                                    [](const SketchSetting& setting) { return setting.key > kVoters; });
    sketch_.config.insert(after, {std::string(kVoters), "1"});
  }

  void tell_others() {
    const NodeFile* first = nullptr;
    Ids without = sketch_.brokers;
    for (const std::int32_t id : assumed_) std::erase(without, id);
    for (const Reading& reading : readings_) {
      if (!reading.node.is_broker) continue;
      if (first == nullptr) first = &reading.node;
      if (reading.node.id) std::erase(without, *reading.node.id);
    }
    if (first == nullptr || without.empty()) return;
    sketch_.notes.push_back("Brokers without a file of their own are set up as " + file_name_of(first->name) +
                            " says: " + scenarios::text_of(without) + ".");
  }

  void tell_keys() {
    std::set<std::string> without_effect, unknown;
    std::size_t unreadable = 0;
    for (const Reading& reading : readings_) {
      without_effect.insert(reading.node.without_effect.begin(), reading.node.without_effect.end());
      unknown.insert(reading.node.unknown.begin(), reading.node.unknown.end());
      unreadable += reading.node.unreadable;
    }
    // A key without effect in a controller's file may have one in a broker's file.
    for (const Reading& reading : readings_) {
      for (const std::string& key : reading.node.written) without_effect.erase(key);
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

  // --- the result ---

  // The length of a hidden value would reveal something about it, too.
  static void add(std::vector<Problem>& from, std::vector<Problem>& to) {
    for (Problem& problem : from) {
      const std::size_t stars = problem.source_line.find("****");
      if (stars != std::string::npos) problem.source_line.resize(stars + 3);
      to.push_back(std::move(problem));
    }
  }
  static void append(Problems& from, Result<std::string>& result) {
    Result<int> part = from.finish(0);
    add(part.errors, result.errors);
    add(part.warnings, result.warnings);
  }

  Result<std::string> finish(std::string text) {
    Result<std::string> result;
    for (Reading& reading : readings_) append(reading.problems, result);
    for (Problems& problems : topics_problems_) append(problems, result);
    if (!option_.empty()) {
      Problem problem;
      problem.file = "--kafka-version";
      problem.code = "wrong-mode";
      problem.message = option_;
      result.errors.push_back(std::move(problem));
    }
    if (result.errors.empty()) result.value = std::move(text);
    return result;
  }

  const ClusterFiles& files_;
  std::deque<Reading> readings_;  // which stay where they are
  std::deque<Source> topics_source_;
  std::deque<Problems> topics_problems_;
  std::vector<DescribedTopic> described_;
  const model::Profile* profile_ = nullptr;
  std::string option_;       // what is wrong with --kafka-version
  Ids assumed_;              // brokers that no file names
  std::size_t weakest_ = 0;  // among the topics of the sketch
  ClusterSketch sketch_;
};

}  // namespace

std::span<const ClusterStoryName> cluster_stories() {
  using enum ClusterScenario;
  static constexpr auto kStories = std::to_array<ClusterStoryName>({
      {"rolling-restart", "each broker in turn restarts, when the previous broker is in sync again", rolling_restart},
      {"rolling-restart-no-wait", "each broker in turn restarts, whether the previous broker is in sync or not",
       rolling_restart_no_wait},
      {"rack-outage", "the rack of a leader loses power", rack_outage},
      {"reassignment", "replicas move to other brokers under a throttle", reassignment},
      {"disk-lost", "a leader comes back with an empty disk", disk_lost},
  });
  return kStories;
}

Result<DescribedCluster> describe_cluster(const ClusterFiles& files) {
  Result<std::string> made = scenario_from_cluster(files);
  if (!made.ok()) return {{}, std::move(made.errors), std::move(made.warnings)};
  const sim::Plan plan = *load_scenario("scenario", *made.value).value;
  const KafkaRelease release{plan.mode, plan.version, plan.config.quorum.eligible_leader_replicas_version > 0};
  return {DescribedCluster{std::move(*made.value), release, {release}}, {}, std::move(made.warnings)};
}

Result<std::string> scenario_from_cluster(const ClusterFiles& files) {
  Result<std::string> made = Builder(files).build();
  if (!made.ok()) return made;
  // The scenario that a user gets must load. If it does not, report that instead of writing it.
  Result<sim::Plan> loaded = load_scenario("scenario", *made.value);
  if (loaded.ok()) return made;
  made.value.reset();
  made.errors = std::move(loaded.errors);
  for (Problem& problem : made.errors) problem.message = "the scenario would not load: " + problem.message;
  return made;
}

}  // namespace scenarios
