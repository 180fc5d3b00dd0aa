// The faults that only Kafka's own code plays. The kernel sees each of them as FaultKind::external, with a time, a
// window or a trigger. Neither recipe below needs an edit in sim/.
//
// To add a fault:
// 1. Add its row to kKafkaFaults. The loader's keys, the verbs of --fault and `describe faults` come from that row.
// 2. Write its reader in scenarios/plan/kafka_acts.cpp, and list it in scenarios/plan/kafka_only.cpp. The reader fills
//    Fault::text, the targets and the members of the step. The writers of scenarios and of scripts, the words of
//    --fault and the reader of recordings need no edit.
// 3. Add its keys to scenarios/scenario.schema.json.
// 4. Play it: add its row to kafka/player/fencepost_player/faults/table.py, and its members to `Step` in script.py.
//
// To add a kind of client, follow the copier:
// 1. In scenarios/plan/kafka_clients.cpp, check its entry of "clients", and add its name to Plan::external_clients.
//    Faults can then name it.
// 2. The plan has only the name, so kafka/script/scripted_clients.cpp takes the entry from the scenario's JSON. Skip
//    the entry wherever is_copier() is called.
// 3. Add it to scenarios/scenario.schema.json, and write its module in kafka/player/fencepost_player/workloads.
//
// A new invariant needs one row in invariants.h.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "sim/kernel/fault_kind.h"

namespace scenarios {

// An example writes NEWEST for the newest release.
inline constexpr auto kKafkaFaults = std::to_array<sim::FaultTraits>({
    {.kind = sim::FaultKind::external,
     .name = "upgrade",
     .noun = "upgrade",
     .subject = sim::FaultSubject::nodes,
     .members = {"to"},
     .is_act = true,
     .label = "Upgrade",
     .summary = "The servers restart one at a time with another release.",
     .description = "Only with --on-kafka: the servers restart one at a time with a newer or older release, each after "
                    "the cluster has recovered. \"cluster\" means the controllers, then the brokers, and then raises "
                    "the feature levels.",
     .vacuous_if = "the servers run that release already, or a lasting fault blocks it",
     .example = R"j({"at": "10s", "upgrade": "cluster", "to": "NEWEST"})j"},
    {.kind = sim::FaultKind::external,
     .name = "delete_records",
     .noun = "deletion of records",
     .subject = sim::FaultSubject::partition,
     .members = {"before"},
     .is_act = true,
     .label = "Delete records",
     .summary = "An operator deletes the oldest records of a partition.",
     .description = "Only with --on-kafka: kafka-delete-records: deletes a partition's records \"before\" an offset, "
                    "or else all below the high watermark.",
     .vacuous_if = "no server takes the request",
     .example = R"j({"at": "10s", "delete_records": "t-0", "before": 40})j"},
    {.kind = sim::FaultKind::external,
     .name = "delete_topic",
     .noun = "deletion",
     .subject = sim::FaultSubject::topic,
     .is_act = true,
     .label = "Delete the topic",
     .summary = "An operator deletes a topic.",
     .description = "Only with --on-kafka: kafka-topics: deletes a topic. A later \"create_topic\" creates it again, "
                    "as the scenario declares it.",
     .vacuous_if = "no server takes the request",
     .example = R"j({"at": "10s", "delete_topic": "t"})j"},
    {.kind = sim::FaultKind::external,
     .name = "add_partitions",
     .noun = "new partitions",
     .subject = sim::FaultSubject::topic,
     .members = {"to"},
     .is_act = true,
     .label = "Add partitions",
     .summary = "An operator adds partitions to a topic.",
     .description = "Only with --on-kafka: kafka-topics: raises the number of a topic's partitions \"to\" a new total. "
                    "No fault can name a new partition.",
     .vacuous_if = "no server takes the request",
     .example = R"j({"at": "10s", "add_partitions": "t", "to": 5})j"},
    {.kind = sim::FaultKind::external,
     .name = "cancel_reassignment",
     .noun = "cancelled reassignment",
     .subject = sim::FaultSubject::partition,
     .is_act = true,
     .label = "Cancel the reassignment",
     .summary = "An operator cancels the reassignment of a partition.",
     .description = "Only with --on-kafka: kafka-reassign-partitions: cancels a partition's reassignment, so that the "
                    "partition keeps its old replicas.",
     .vacuous_if = "no server takes the request",
     .example = R"j({"at": "10s", "cancel_reassignment": "t-0"})j"},
    {.kind = sim::FaultKind::external,
     .name = "alter_broker_config",
     .noun = "new config",
     .subject = sim::FaultSubject::nodes,
     .members = {"config"},
     .is_act = true,
     .label = "Change a broker setting",
     .summary = "An operator changes a setting of a broker while it runs.",
     .description = "Only with --on-kafka: kafka-configs: changes dynamic settings of a broker, or with \"cluster\" "
                    "the default of all brokers. null deletes a setting.",
     .vacuous_if = "no server takes the request",
     .example = R"j({"at": "10s", "alter_broker_config": "b1", "config": {"log.retention.ms": 5000}})j"},
    {.kind = sim::FaultKind::external,
     .name = "fail_directory",
     .noun = "failed directory",
     .subject = sim::FaultSubject::nodes,
     .members = {"directory"},
     .label = "Fail a log directory",
     .summary = "One log directory of a broker fails, and the others work.",
     .description = "Only with --on-kafka: one of a broker's \"log_directories\" fails, by default the last one, and "
                    "keeps its data. Directory 1 has the metadata log.",
     .undoing = "repairs the directory, and restarts a broker that has noticed the failure",
     .vacuous_if = "its target is no broker at that time",
     .example = R"j({"at": "10s", "fail_directory": "b1", "directory": 2, "for": "20s"})j"},
    {.kind = sim::FaultKind::external,
     .name = "fill_disk",
     .noun = "full disk",
     .subject = sim::FaultSubject::nodes,
     .members = {"directory"},
     .label = "Fill the disk",
     .summary = "No file of the server can grow.",
     .description = "Only with --on-kafka: the server's disk is full, or only that of one \"directory\". No file can "
                    "grow, but Kafka can read, truncate and delete files.",
     .undoing = "frees the space, and restarts a server that has got an error",
     .vacuous_if = "its target is no server at that time",
     .example = R"j({"at": "10s", "fill_disk": "b1", "for": "20s"})j"},
    {.kind = sim::FaultKind::external,
     .name = "move_replica",
     .noun = "moved replica",
     .subject = sim::FaultSubject::partition,
     .members = {"on", "directory"},
     .is_act = true,
     .label = "Move a replica",
     .summary = "An operator moves a replica to another log directory.",
     .description = "Only with --on-kafka: kafka-reassign-partitions: moves a partition's replica \"on\" a broker to "
                    "another of its \"log_directories\", by default the next one.",
     .vacuous_if = "no server takes the request",
     .example = R"j({"at": "10s", "move_replica": "t-0", "on": "b1", "directory": 2})j"},
    {.kind = sim::FaultKind::external,
     .name = "hold_thread",
     .noun = "held thread",
     .subject = sim::FaultSubject::flag,
     .members = {"until"},
     .label = "Hold a thread",
     .summary = "One thread of a server stops at a place in Kafka's code.",
     .description =
         "Only with --on-kafka: the thread that has reached the place in \"when\" stops there, and keeps its "
         "locks. It goes on after \"for\", or at the place in \"until\", whichever comes first.",
     .undoing = "lets the thread go on",
     .vacuous_if = "no thread reaches the place",
     .example = R"j({"when": {"enters": "Partition.makeLeader", "node": "b2"}, "hold_thread": true, "for": "2s"})j"},
    {.kind = sim::FaultKind::external,
     .name = "fail_io",
     .noun = "I/O error",
     .subject = sim::FaultSubject::flag,
     .label = "Fail a file operation",
     .summary = "One file operation of a server fails with an I/O error.",
     .description =
         "Only with --on-kafka: the thread that has reached the place in \"when\" gets an I/O error from its "
         "next operation on the server's disk. All other operations work.",
     .vacuous_if = "no thread reaches the place, or that thread uses no file afterwards",
     .example = R"j({"when": {"enters": "LogSegment.append", "node": "b2"}, "fail_io": true})j"},
});

// Returns the model's faults, and then those of kKafkaFaults.
inline std::vector<sim::FaultTraits> all_faults() {
  std::vector<sim::FaultTraits> rows(sim::fault_table().begin(), sim::fault_table().end());
  rows.insert(rows.end(), kKafkaFaults.begin(), kKafkaFaults.end());
  return rows;
}

// Searches both tables. Returns null if no fault has that name.
inline const sim::FaultTraits* find_fault_kind(std::string_view name) {
  const auto of_model = std::ranges::find(sim::fault_table(), name, &sim::FaultTraits::name);
  if (of_model != sim::fault_table().end()) return &*of_model;
  const auto of_kafka = std::ranges::find(kKafkaFaults, name, &sim::FaultTraits::name);
  return of_kafka == kKafkaFaults.end() ? nullptr : &*of_kafka;
}

}  // namespace scenarios
