// One risk of a cluster, with the topics that have it, a scenario that shows it and a fix that removes it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tools/audit/search/loss_sizes.h"
#include "tools/audit/search/procedure.h"
#include "tools/audit/search/risk.h"
#include "tools/remedies/catalogue.h"

namespace sim {

inline constexpr std::string_view kConsumerOffsets = "__consumer_offsets";

// In the order of a report. A made-up topic stands for those of the user, if the files name none.
enum class TopicRole : std::uint8_t { of_user, made_up, offsets, internal };

using remedies::Remedy;

struct BrokerGrowth {
  std::string broker;
  std::int64_t before = 0, after = 0;  // replicas
};

// A change of the cluster that was tried. It lists only what it really changes.
struct Fix {
  std::set<Remedy> remedies;
  std::int32_t replicas = 0, controllers = 0, racks = 0;  // the new numbers, where a remedy is about them
  std::string version;                                    // of newer_kafka
  bool is_of_quorum = false;
  bool leaves_zookeeper = false;                 // newer_kafka needs a migration to KRaft mode
  std::int32_t default_min_insync_replicas = 0;  // of the brokers
  std::set<std::int32_t> min_insync_replicas;    // the new values
  std::set<std::string> timeouts;                // the keys that default_timeouts resets
  // These leave out the topics whose replicas the files do not name. Such topics are changed in their own files.
  std::vector<Reassignment> reassignments;
  std::map<std::string, std::map<std::string, std::string>> topic_configs;  // by topic, then by key
  // The same for all topics, with the key "replicas" for their number.
  std::map<std::string, std::map<std::string, std::string>> new_values;
  std::int64_t copied_replicas = 0, copied_bytes = 0;  // no bytes: the sizes are unknown
  BrokerGrowth fullest;                                // of the brokers that get replicas
  // A lower min.insync.replicas gives up a guarantee. That is the operator's decision, so it gets no command.
  bool lowers_min_insync_replicas = false;
  bool needs_real_racks = false;  // the finding may only come from racks that the audit has assumed
  Procedure procedure;
  std::string harm_on_the_way;  // what the simulated procedure did to a partition; the procedure is then dropped
  std::vector<std::string> precautions;  // against the bugs of Kafka that the procedure comes close to
  // How many of the changed partitions have each risk.
  std::map<Risk, std::int64_t> before, after;
};

// A line of the user's files. If the key is not set, it is the line at which the key belongs.
struct SourceLine {
  std::string file;
  std::int32_t line = 0;
  std::string key;  // as that file spells it
  bool is_set = true;
  auto operator<=>(const SourceLine&) const = default;
};

// A new value that the patch leaves out, because a running cluster needs other steps first or would ignore the edit.
struct ManualChange {
  // In the order that is safe.
  enum class Stage : std::uint8_t { at_once, after_reassignment, after_all_replicas, producers } stage{};
  std::string value;
  std::vector<SourceLine> lines;
  bool may_be_dynamic = false;  // a dynamic setting may outrank these lines
};

struct AuditFinding {
  Risk risk;
  std::vector<std::string> topics;  // by their roles
  TopicRole role{};                 // of the first topic
  std::int64_t partitions = 0;
  bool is_of_whole_topics = false;  // every partition of these topics has the risk
  std::string assumption;           // "all controllers are in one rack"; empty: every case has the risk
  bool rests_on_placement = false;  // the assumption is about where servers or replicas are
  bool rests_on_release = false;    // the likeliest of the plausible releases does not have it
  bool is_inherent = false;         // a cluster with three replicas and three controllers in three racks has it too
  bool is_avoidable = false;        // tools/audit/findings/avoidable.h
  std::int32_t stopping_machines =
      0;  // writes stop for as long as so many machines are down; 0: this is no such outage

  // Of the likeliest attempt that shows the risk.
  std::string failures;  // in an operator's words
  std::int32_t machines = 0;
  bool needs_rack = false;
  std::int32_t lost_races = 0;  // as in Attempt
  std::int32_t replicas = 0, in_sync = 0, min_insync_replicas = 0, voters = 0;
  bool has_mixed_topics = false;  // other partitions of the finding have other numbers
  std::string file, scenario;     // its name and its text

  std::vector<LossSize> losses;
  std::vector<SourceLine> sources;
  bool is_patched = false;  // the patched files were read and tried again, and the risk was gone
  std::optional<Fix> fix;   // nullopt: the risk survived every change that was tried
};

}  // namespace sim
