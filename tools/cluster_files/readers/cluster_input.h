// What the files of a cluster state, before the statements are merged into one cluster.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/source.h"
#include "scenarios/plan/ignored_settings.h"
#include "tools/cluster_files/from_cluster.h"
#include "tools/cluster_files/readers/properties.h"
#include "tools/cluster_files/readers/topic_description.h"

namespace scenarios {

// One file and its problems. A Reading keeps views into itself, so it cannot move.
struct Reading {
  Reading(std::string file_name, std::string file_text);
  Reading(const Reading&) = delete;
  Reading& operator=(const Reading&) = delete;

  std::string name, text;
  Source source;
  Problems problems;
};

struct InputLine {
  std::string_view file;    // a Reading's name
  std::int32_t number = 0;  // 0: the file as a whole, because it lacks the line
};
InputLine line_of(const DescribedTopic& topic);
InputLine line_of(const DescribedConfig& config);

struct InputPlace {
  Reading* file = nullptr;
  std::size_t begin = 0, end = 0;

  InputLine line() const;
  void error(std::string_view code, std::string message, std::string hint = {}) const;
  void warning(std::string_view code, std::string message, std::string hint = {}) const;
  void unused_key(std::string message, std::string hint = {}) const;  // warns of a key that the model leaves out
};
// `part` is a view into the text of `file`.
InputPlace place_in(Reading& file, std::string_view part);
// Returns the last component of a path, with control characters replaced.
std::string file_name_of(std::string_view path);

// Where a setting was found. A later origin outranks an earlier one.
enum class SettingOrigin : std::uint8_t { file, log, cluster_default, in_force };

struct StatedSetting {
  Property property;
  Reading* file = nullptr;
  SettingOrigin origin = SettingOrigin::file;
  bool is_default = false;  // nobody is known to have chosen the value, so the value causes no warning
  bool is_unset = false;    // Kafka reports null
  bool is_dynamic = false;  // kafka-configs.sh has set it, so Kafka itself ranks it above the files

  InputPlace key_place() const { return {file, property.key_begin, property.key_end}; }
  InputPlace value_place() const { return {file, property.value_begin, property.value_end}; }
};

// What one file states about one broker or controller.
struct ProcessPart {
  InputPlace place;
  SettingOrigin origin = SettingOrigin::file;
  std::vector<StatedSetting> settings{};  // each key once
  std::optional<std::int32_t> id{};       // if the file names the process outside of its settings
  std::string host{};                     // the name of its service or pod
  std::string logged_at{};                // the start of the log line, which sorts by time
  bool has_open_id = false;               // its id is a placeholder
  bool has_open_rack = false;             // its rack is a placeholder
  bool is_partial = false;                // only the dynamic settings are listed
  bool is_deployed = false, is_ephemeral = false;
  std::string_view editable_text{};         // the file with all its values, if it holds nothing but these settings
  std::vector<StatedSetting> unmodelled{};  // of those that Kafka reports, the ones that do not affect the scenario
  std::vector<StatedSetting> open{};        // their values are placeholders, so `settings` lacks them
  bool has_guessed_rack = false;            // a reader may have made up its broker.rack
};
const StatedSetting* find_stated(const std::vector<StatedSetting>& settings, std::string_view key);

struct StatedClusterId {
  std::string id;
  InputLine line;
};

// An earlier source outranks a later one, except that a reassignment replaces the replicas of all others.
enum class TopicSource : std::uint8_t { description, kcat, current_assignment, log_dirs, deployment, reassignment };
struct TopicList {
  TopicSource source = TopicSource::description;
  Reading* file = nullptr;
  std::vector<DescribedTopic> topics{};  // partitions may be missing, and may be in any order
};

// The brokers that were running when a tool was called.
struct LiveBrokers {
  Reading* file = nullptr;
  std::set<std::int32_t> ids{};
  bool is_complete = true;  // false: the tool may have been asked about only some brokers
};

// What a file shows about the cluster's Kafka. A version is an index into model::release_lines().
struct ReleaseClue {
  // Clues are applied in this order. `required`: Kafka would not start in another mode.
  enum class Weight : std::uint8_t { required, software, inferred };
  InputPlace place;
  std::string says;  // follows the file's name: "shows no eligible leader replicas"
  Weight weight = Weight::inferred;
  std::optional<bool> is_kraft{};
  std::optional<std::int32_t> oldest{}, newest{};
  std::optional<bool> has_eligible_leader_replicas{};
  std::string patch_release{};  // "3.6.1", if the file names one
};

struct ClusterInput {
  std::deque<Reading> readings;  // in the order of the files
  std::vector<ProcessPart> processes;
  std::vector<StatedSetting> cluster_defaults;     // "Default configs for brokers"
  std::vector<StatedSetting> unmodelled_defaults;  // like ProcessPart::unmodelled
  std::vector<TopicList> topic_lists;
  std::vector<DescribedTopic> topic_settings;                         // from kafka-configs.sh, without partitions
  std::map<std::string, std::map<std::int32_t, std::int64_t>> sizes;  // the largest replica, by topic and partition
  std::vector<LiveBrokers> live;
  std::set<std::int32_t> failed_disks;   // the brokers with an offline log folder
  std::optional<LiveBrokers> observers;  // of the quorum
  std::vector<std::int32_t> voters;      // as the quorum reports them, ascending
  InputLine voters_line;
  std::vector<StatedClusterId> cluster_ids;
  std::map<std::string, std::string> host_names;  // Deployment::host_names
  std::vector<ReleaseClue> clues;
  std::optional<std::int32_t> metadata_version;  // finalized, as an index into model::release_lines()
  std::optional<std::int32_t> kraft_version;
  std::vector<ProcessPart> clients;
  bool has_consumer = false;
  std::vector<FileSetting> client_settings;              // those that the scenario does not use, as they may be saved
  std::map<std::string, std::string> deployed_settings;  // Deployment::other_settings
  std::vector<std::string> assumptions;
  bool assumes_placement = false;          // the files may hide a broker, or the real id or rack of a broker
  bool assumes_settings = false;           // the files may hide the real value of a broker's setting
  bool hides_settings = false;             // the brokers take settings from a file that was not read
  const Reading* topics_option = nullptr;  // the file of --topics, if it is the output of kafka-topics.sh
  std::vector<Problem> errors, warnings;   // those that belong to no Reading
  std::set<std::int32_t> guessed_racks;    // brokers whose broker.rack a reader has made up
  std::optional<std::int32_t> leader_with_lagging_voter;  // the quorum's leader, if some other voter is far behind
  std::set<std::string> disputed;                         // the subjects of disagree()
  ClusterKnowledge knowledge;

  // "server.properties:7", with as many folders as it takes to tell the file from the others.
  std::string name_of(const InputLine& line) const;
  // Notes that the two lines contradict each other, which counts as not understood. `cure` is the step that settles it.
  // A subject is noted once, and only the first few subjects are.
  void disagree(const InputLine& one, const InputLine& other, const std::string& subject, std::string_view cure);
  // Adds an assumption that may make the cluster look healthier than it is.
  void doubt(const std::string& sentence) {
    assumptions.push_back(sentence);
    knowledge.not_understood.push_back(sentence);
  }
  // Keeps the setting if it is a throttle.
  void note_throttle(StandingThrottle setting);
  bool has_errors() const;
};

inline constexpr std::string_view kOlderExportCure = "leave out the older export";

// Reads each file according to its kind. If a file does not describe a cluster, that is the only error.
void read_cluster_input(const ClusterFiles& files, ClusterInput& input);

// Moves the problems of all files into `errors` and `warnings`. Equal messages are reported once, and none quotes a
// line or a value that could not be parsed.
void take_problems(ClusterInput& input, std::vector<Problem>& errors, std::vector<Problem>& warnings);
// Returns the first few problems of each kind, for people. No decision may depend on the result.
std::vector<Problem> few_of(std::vector<Problem> problems);

}  // namespace scenarios
