// One risk of a cluster, with the topics that have it, a scenario that shows it and a fix that removes it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/audit/loss_sizes.h"
#include "sim/audit/risk.h"

namespace sim {

inline constexpr std::string_view kConsumerOffsets = "__consumer_offsets";

// In the order in which an operator applies them.
enum class Remedy : std::uint8_t {
  restore_replicas,  // the brokers that are down run again, and every replica is in its ISR
  persistent_storage,
  more_replicas,
  spread_replicas,
  min_insync_replicas,
  clean_elections,
  newer_kafka,
  eligible_leader_replicas,
  more_controllers,
  spread_controllers,
  acks_all,
};

// A value that the commands of a fix depend on, and that the audit has only assumed.
enum class NeededInput : std::uint8_t { placement, default_min_insync_replicas, topics, release };

struct Reassignment {
  std::string topic;
  std::int32_t partition = 0;
  std::vector<std::int32_t> replicas;  // Kafka's ids
  bool operator==(const Reassignment&) const = default;
};

// A change of the cluster that was tried. It lists only what it really changes.
struct Fix {
  std::set<Remedy> remedies;
  std::int32_t replicas = 0, controllers = 0, racks = 0;  // the new numbers, where a remedy is about them
  std::string version;                                    // of newer_kafka
  bool leaves_zookeeper = false;                          // newer_kafka needs a migration to KRaft mode
  std::int32_t default_min_insync_replicas = 0;           // of the brokers
  std::set<std::int32_t> min_insync_replicas;             // the new values
  // These leave out the topics whose replicas the files do not name. Such topics are changed in their own files.
  std::vector<Reassignment> reassignments;
  std::map<std::string, std::map<std::string, std::string>> topic_configs;  // by topic, then by key
  std::int64_t copied_replicas = 0, copied_bytes = 0;                       // no bytes: the sizes are unknown
  // Unless this is empty, the fix has no commands at all. A part of a fix can do harm: min.insync.replicas=2 without
  // the reassignment stops the writes to a topic with one replica.
  std::set<NeededInput> needs;
  // How many of the changed partitions have each risk.
  std::map<Risk, std::int64_t> before, after;
};

struct AuditFinding {
  Risk risk;
  std::vector<std::string> topics;
  std::int64_t partitions = 0;
  bool is_of_whole_topics = false;  // every partition of these topics has the risk
  std::string assumption;           // "all controllers are in one rack"; empty: every case has the risk

  // Of the likeliest attempt that shows the risk.
  std::string failures;  // in an operator's words
  std::int32_t machines = 0;
  bool needs_rack = false;
  std::int32_t replicas = 0, in_sync = 0, min_insync_replicas = 0, voters = 0;
  bool has_mixed_topics = false;  // other partitions of the finding have other numbers
  std::string file, scenario;     // its name and its text

  std::vector<LossSize> losses;
  std::optional<Fix> fix;  // nullopt: the risk survived every change that was tried
};

}  // namespace sim
