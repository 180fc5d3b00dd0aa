// What the player has found while it watched a play of Kafka's code. kafka/player/fencepost_player/inspection writes
// these values to findings.json.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "sim/run/run.h"

namespace scenarios {

// A reason why the play cannot decide the test, such as a departure from the script.
struct PlayDoubt {
  std::string code;  // "never-triggered"
  std::string what, cure;
};

// A line of the timeline about an upgrade or an application, for which the model has no words.
struct PlayEvent {
  sim::Time at;
  std::string who, what;
};

// A broker's log of a partition has grown.
struct PlayedAppend {
  sim::Time at;  // to the microsecond, unless the load made the player look less often
  model::NodeId broker{};
  model::PartitionId partition{};
  model::Offset end = 0;
};

// What the Java clients of the user's program were told, and what became of those records.
struct ProgramRecords {
  std::int64_t acknowledged = 0;   // with acks=0, the sent records whose outcome is known
  std::int64_t lost = 0;           // those of them that their partition's log lacks
  std::int64_t lost_silently = 0;  // the lost records with acks=0
  std::vector<std::string>
      story{};  // sentences about harmed records; empty if the play has neither failed nor lost any
};

struct KafkaFindings {
  // One for each invariant that a play of this mode can show. A broken one names the log file and its clock time. An
  // undecided one has a reason only if a lasting fault has kept it from being checked.
  std::vector<sim::Check> invariants;
  std::vector<PlayDoubt> undecided;        // an invariant that this program does not know is one of them
  std::vector<std::string> reports;        // sentences about harms and exits that break no invariant
  std::vector<sim::RecordedFault> faults;  // that struck, each at its first time
  std::vector<PlayEvent> story{};
  std::vector<std::string> requested_faults{};  // that the user's program has asked for, each with its time
  std::vector<PlayedAppend> appends{};          // by partition and time; only if a producer is not idempotent
  bool lacks_leader = false;                    // at the end, a partition with acknowledged records had no leader
  bool is_losing = false;                 // the play was cut off while a deposed leader still acknowledged records
  std::vector<model::NodeId> impaired{};  // at the end, they were down or paused, or had a faulty link or disk
  std::optional<sim::Time> until{};       // that the player has chosen for an open end
  std::string release{};                  // with which the servers have started, such as "3.9.1"
  std::vector<std::string> unchecked{};   // for each lasting fault, a sentence about the recovery that it prevents
  ProgramRecords of_program{};
  std::vector<std::string> notes{};  // what a user must know even after a pass, such as that the play may not repeat
  std::string first_broken{};        // the invariant that broke first, if any
};

// Knows the invariants of the model, and those that only a play checks.
std::optional<model::InvariantId> invariant_named(const std::string& name);

// `logs` is the folder of Kafka's logs. nullopt: the text does not have the findings of this plan.
std::optional<KafkaFindings> read_kafka_findings(const std::string& text, const sim::Plan& plan,
                                                 const std::string& logs);

}  // namespace scenarios
