// A recording of a real cluster under faults, as values. It has two halves: what a replay may be told (set-up,
// faults, how fast processes came up, the end) and what was observed. The replay takes the first half alone, so
// that no observation can reach it. Times are whole milliseconds, the recordings' own resolution; 0 is the
// scenario's 0.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/config.h"
#include "model/data/log.h"
#include "model/ids.h"
#include "model/rules/held_rules.h"
#include "sim/kernel/plan.h"

namespace sim {

using Millis = std::int64_t;

// How much earlier or later than in a recording something may happen in a run.
inline constexpr Millis kTolerance = 1'500;

// A rehearsal's producers send nothing new for this long before the end, so that replicas and consumers can catch up.
inline constexpr Millis kSettling = 3'000;
// A recording without such a time has not checked the records that were acknowledged this shortly before its end.
inline constexpr Millis kUncheckedTail = 2'000;

constexpr Time time_of(Millis t) { return {t * 1000}; }
// To the nearest millisecond, as ZooKeeper's log and the nodes' own logs have it.
constexpr Millis millis_of(Time t) {
  const std::int64_t shifted = t.us + 500;
  return shifted >= 0 ? shifted / 1000 : -((999 - shifted) / 1000);
}
std::string recorded_time_text(Millis t);  // as a decimal number: "16.582", "-3.3", "10.0"

// --- what a replay may be told -------------------------------------------------------------------

// How fast a process came up. `started` is nullopt for a process of the boot. Every member that was not seen is
// nullopt.
struct ProcessStart {
  model::NodeId node{};
  std::optional<Millis> started;         // the process
  std::optional<Millis> up;              // its ZooKeeper session opened; in KRaft mode its member of the quorum began
  std::optional<Millis> registered;      // a broker's first start only
  std::optional<Millis> isr_check_from;  // its first periodic ISR check
};
struct ProducerStart {
  Millis start = 0;                 // its process
  std::optional<Millis> first_ack;  // nullopt: it had no acknowledgement
};
struct ConsumerStart {
  Millis start = 0;                   // its process
  std::optional<Millis> first_fetch;  // empty: it never fetched
};
// kafka-producer-perf-test: records of one size with acks=1, as fast as the machine allows.
struct RecordedLoad {
  model::TopicId topic{};
  Millis began = 0, ended = 0;  // its process
  std::int32_t records = 0, size = 0;
};
struct TopicCreation {
  model::TopicId topic{};
  Millis t = 0;
};
struct RecordingSetup {
  std::string name;
  std::string version;
  model::ClusterConfig config;
  model::HeldRules rules;
  std::vector<std::string> defects;  // planted in `rules`, by name
  std::vector<Fault> faults;         // in the order of the file
  Millis end = 0;
  Millis settling = 0;  // the last part of the time until `end`; 0 in an older recording
  std::vector<ProcessStart> starts;
  std::vector<ProducerStart> producers;  // by ClusterConfig::producers, without the loads
  std::vector<ConsumerStart> consumers;  // by ClusterConfig::consumers
  std::vector<RecordedLoad> loads;       // the last of ClusterConfig::producers are theirs; no recording shows them
  std::vector<TopicCreation> topics_created;
  std::optional<model::NodeId> controller_at_0;  // in KRaft mode the leader of the quorum
  // `fencepost rehearse` made the recording. Unlike the older recorder, it applies each fault at one instant, starts
  // its clients on time, and has consumers without a group. The members below are set only for a rehearsal.
  bool is_rehearsal = false;
  std::string scenario;  // the JSON of its "cluster" and "clients"
  std::vector<ClientVersion> client_versions;
  std::vector<std::string> places;  // these three are those of Plan
  std::vector<model::NodeId> down, ephemeral;
  std::vector<Latency> latencies;  // LinkSettings::by_way
  // The scenario that the player was to play, with its triggers. An older recording does not have it.
  std::optional<Plan> script;
};

// --- what was observed, in a recording or in a run -----------------------------------------------

struct Subject {
  enum class Form : std::uint8_t { partition, broker, controller };
  Form form{};
  std::int32_t id = 0;  // PartitionId or broker id; 0 for the controller, or the leader of the quorum
  auto operator<=>(const Subject&) const = default;
};
struct StoryFact {
  enum class Kind : std::uint8_t {
    partition_state,
    broker_registered,
    broker_unregistered,
    controller_epoch,  // ZooKeeper mode
    broker_changed,    // KRaft mode
    leader_change,     // KRaft mode
  };
  Millis t = 0;
  Kind kind{};
  model::PartitionId partition{};       // partition_state
  model::NodeId node = model::kNoNode;  // leader, broker, who holds /controller or leads the quorum
  std::int32_t epoch = 0;               // leader epoch or controller epoch, as committed
  model::Replicas isr;                  // partition_state
  std::optional<bool> fenced{};         // broker_changed; empty: not changed
  bool in_controlled_shutdown = false;  // broker_changed
};
Subject subject_of(const StoryFact& fact);

struct ShrinkProposal {
  Millis t = 0;
  model::PartitionId partition{};
  model::Replicas to;
};
struct SilentWindow {
  Millis from = 0;
  Millis to = 0;
};
// A server's process changes its state, or the server takes or leaves the office of controller.
struct ServerEvent {
  enum class Kind : std::uint8_t { starts, ends, pauses, resumes, takes_office, leaves_office };
  Millis t = 0;
  model::NodeId node = model::kNoNode;  // kNoNode: the present controller
  Kind kind{};
};
// A period in which a client's records were late, as sim/run/impact/episode.h defines it. Only recordings have these,
// because a run has its Impact.
struct LatePeriod {
  std::optional<model::PartitionId> partition;  // nullopt: the producer has not said where the records were to go
  Millis from = 0, to = 0;
  Millis longest_wait = 0, longest_stall = 0;  // of one record; without any progress
};
// What a consumer has read, against the final log of each partition's leader. Without a leader, the longest log counts.
// Partitions from which the consumer has read nothing are left out.
struct CheckedReads {
  std::int64_t repeated = 0;  // it got the same record at the same offset again
  std::int64_t skipped = 0;   // they lie between its first and its last record, and it never got them
  std::int64_t vanished = 0;  // it got them, and the log has other records there or none
  std::int64_t unread = 0;    // they follow its last record
};
struct MissingRecords {
  model::NodeId replica{};
  std::int64_t count = 0;
};
using ReplicaCount = MissingRecords;
struct ClientPartition {
  std::int32_t number = 0;
  std::int64_t acked = 0;
  Millis first_ack = 0;
  Millis last_ack = 0;
  std::vector<SilentWindow> silent;     // longer than a second
  std::vector<MissingRecords> missing;  // per replica: acknowledged, and not in its log at the end
  // Per replica: records whose value occurs earlier in its log, and first occurrences that follow a higher value. Both
  // are empty if the recording does not say.
  std::vector<ReplicaCount> duplicated{}, reordered{};
};
struct ClientError {
  std::string name;  // Kafka's exception: "NotLeaderOrFollowerException"
  std::int64_t count = 0;
  Millis first = 0;
  Millis last = 0;
};
struct ClientResult {
  std::vector<ClientPartition> partitions;  // in the order of their first acknowledgement
  std::vector<ClientError> errors;          // in the order of their first occurrence
  std::optional<Millis> slowest{};          // from a record's scheduled time to its acknowledgement
  std::vector<LatePeriod> late{};
};
struct ReaderAsked {  // from here on it asks this broker
  Millis t = 0;
  model::PartitionId partition{};
  model::NodeId broker{};
  model::Offset offset = 0;
};
struct ReaderPreferred {  // it was told to prefer this broker; equal answers less than 2 s apart are one
  Millis t = 0;
  model::PartitionId partition{};
  model::NodeId broker{};
  std::int64_t times = 1;
  Millis last = 0;
};
struct ReaderResult {
  std::int64_t read = 0;
  std::optional<Millis> last_read;
  std::vector<SilentWindow> silent;  // longer than a second
  std::vector<ReaderPreferred> preferred;
  std::vector<ReaderAsked> asked;  // changes only, the first 60
  std::optional<CheckedReads> checked{};
  std::optional<Millis> slowest{};  // from a record's scheduled time until the consumer had it
  std::vector<LatePeriod> late{};
};
struct ReplicaLog {
  model::PartitionId partition{};
  model::NodeId replica{};
  model::Offset log_end_offset = 0;
  std::int64_t records = 0;
  std::vector<model::EpochStart> epochs;  // of the record batches
};
struct Observed {
  std::vector<StoryFact> story;  // from the boot on, in commit order
  std::vector<ShrinkProposal> shrinks;
  std::vector<model::NodeId> failed_starts;  // one entry each
  std::vector<ClientResult> clients;         // by ClusterConfig::producers
  std::vector<ReaderResult> readers;         // by ClusterConfig::consumers
  std::vector<ReplicaLog> logs;              // by partition, then replica
  std::vector<ServerEvent> server_events{};  // ascending
};

// A fact of a recording in the words of a scenario, as in FactPattern. A field that the recording lacks is left out.
using FactFields = std::vector<std::pair<std::string, std::string>>;
struct ShownFact {
  Millis t = 0;
  std::string name;
  FactFields fields;
};
const std::string* field_of(const FactFields& fields, std::string_view name);  // null if there is none

// What identifies a play of Kafka's code on a virtual clock.
struct VirtualClock {
  std::uint64_t seed = 0;
  std::string jdk;          // its version
  std::string fingerprint;  // of the threads' turns and the bytes that were sent
};

struct Recording {
  RecordingSetup setup;
  std::string kafka_version;      // as the file has it; RecordingSetup::version is that of the rules
  std::string not_supported;      // why this model cannot replay it; empty: it can
  bool has_observations = false;  // false: only what a replay may be told was in the file
  Observed observed;
  std::vector<ShownFact> facts;               // of a rehearsal: what the metadata and the nodes' logs show
  std::vector<std::string> deviations;        // how the play departed from its script
  std::optional<VirtualClock> virtual_clock;  // nullopt: real processes were recorded
};

}  // namespace sim
