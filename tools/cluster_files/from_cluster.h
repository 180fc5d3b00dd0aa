// A scenario from a real cluster's files. docs/reference/cluster-inputs.md lists the kinds of files, and what is
// inferred from them.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenarios/json/result.h"
#include "tools/audit/cluster_knowledge.h"
#include "tools/cluster_files/cluster_changes.h"

namespace scenarios {

struct ClusterFile {
  std::string name;  // for messages; the scenario names its last component
  std::string text;
  // Reads a file that this one refers to, by its path from this file's folder. Empty: no other file can be read.
  std::function<std::optional<std::string>(const std::string&)> read_beside{};
  // Whether the user has excluded a service or a script of that name. Empty: nothing is excluded.
  std::function<bool(const std::string&)> is_ignored{};
};
// crash: a leader dies and comes back.
enum class ClusterScenario : std::uint8_t {
  crash,
  rolling_restart,
  rolling_restart_no_wait,
  rack_outage,
  reassignment,
  disk_lost
};
// Those that have to be asked for.
struct ClusterStoryName {
  std::string_view name, about;
  ClusterScenario scenario = ClusterScenario::crash;
};
std::span<const ClusterStoryName> cluster_stories();
struct ClusterFiles {
  std::vector<ClusterFile> properties;  // of any kind, in any order: each file is recognised by its content
  std::optional<ClusterFile> topics;    // of any kind too; it outranks other descriptions of the same topics
  std::string version;                  // of Kafka; empty: what the files allow
  ClusterScenario wanted = ClusterScenario::crash;
  // These settle what the files leave open.
  std::string mode{};  // "kraft" or "zookeeper"
  std::optional<bool> has_eligible_leader_replicas{};
  std::vector<std::string> unread{};  // sentences about the files that were not understood
  std::string broker_racks{};         // the option
  std::vector<std::string> paths{};   // of all files that are read, including those that a Compose file refers to
  std::string understood_command{};   // the user's command without the unread files; empty: there is none
  ClusterChanges changes{};
  bool has_source_code = false;  // a folder holds an application, which is not examined
  std::string client_version{};  // of the Java clients; empty: they have the cluster's
};

// A kind of Kafka that a cluster may run.
struct KafkaRelease {
  std::string mode, version;  // "kraft", "3.9"
  bool has_eligible_leader_replicas = false;
  bool operator==(const KafkaRelease&) const = default;
};

struct DescribedCluster {
  // The text of a scenario that loads. Each client's file is a client, and the producer with the weakest acks is first.
  std::string scenario;
  // Of that scenario: the newest plausible one, without eligible leader replicas if possible. If plausible, ZooKeeper
  // mode is preferred for a file with broker.id, and the version of inter.broker.protocol.version in that mode.
  KafkaRelease release;
  // Every release that the files and the options allow, oldest first within a mode. There is at least one.
  std::vector<KafkaRelease> plausible{};
  // Why several releases are plausible, and how to settle it: "topics.txt shows no eligible leader replicas; set
  // --kafka-version". It is empty if only one release is plausible.
  std::string release_doubt{};
  // Everything else that the files do not say, one sentence each: what was assumed, and after a semicolon which
  // input settles it. The first screen of an audit shows only those with that second part.
  std::vector<std::string> assumptions{};
  std::vector<std::string> placed_topics{};  // the files do not name their replicas, so Kafka's own placement is used
  bool has_producer = false;                 // the files hold a producer's settings
  std::vector<std::pair<std::string, std::int64_t>> topic_bytes{};  // one copy of each topic, where the files say it
  ClusterKnowledge knowledge{};
};
// Returns the cluster, or everything that is wrong with the files. Warnings name what the scenario leaves out. Neither
// repeats the value of a key that the model does not know, since that value may be a password.
Result<DescribedCluster> describe_cluster(const ClusterFiles& files);

// The text of a scenario that loads, or what is wrong with the files, all of it. Warnings name what the scenario leaves
// out. No value of a key that the model does not know is in either, since it may be a password.
Result<std::string> scenario_from_cluster(const ClusterFiles& files);

}  // namespace scenarios
