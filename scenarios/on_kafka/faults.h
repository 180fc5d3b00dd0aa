// The faults that only Kafka's own code plays. The kernel sees each of them as FaultKind::external, with a time, a
// window or a trigger. Neither recipe below needs an edit in sim/.
//
// To add a fault:
// 1. Add its row to kKafkaFaults. The loader's keys, the verbs of --fault and `describe faults` come from that row.
// 2. Write its reader, as scenarios/plan/upgrade.cpp does, and list it in scenarios/plan/kafka_only.cpp. The reader
//    reports kNeedsKafka, and fills Fault::text, the targets and Fault::external. The writers of scenarios and of
//    scripts copy those, so they need no edit.
// 3. Add its keys to scenarios/scenario.schema.json. If --fault takes new words, add them in
//    scenarios/plan/spoken_faults.cpp.
// 4. Play it: add its row to kafka/player/fencepost_player/faults/table.py, and its members to `Step` in script.py.
//
// To add a kind of client:
// 1. In scenarios/plan/plan_reader.cpp, check its entry of "clients", report kNeedsKafka, and add its name to
//    Plan::external_clients instead of passing the entry to read_client(). Faults can then name it.
// 2. The plan has only the name, so take the entry from the scenario's JSON: skip it where
//    kafka/script/played_scenario.cpp and scenarios/write/writer.cpp pair the entries with the model's clients, and
//    copy it into the script in kafka/script/script.cpp.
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
