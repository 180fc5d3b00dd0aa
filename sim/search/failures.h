// Everything that counts as one failure of a cluster, and plans with such failures.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kernel/plan.h"

namespace sim {

// How slowly the cluster reacts, by its settings.
struct Pace {
  model::Duration session;  // until a dead broker is missed
  model::Duration notice;   // until any lasting failure has changed leaders and ISRs
};
Pace pace_of(const model::ClusterConfig& config);

struct Failure {
  Fault fault;                      // without a time
  std::string words;                // as an operator says it: "b2 loses power"
  std::vector<model::NodeId> hits;  // machines
  bool needs_repair = false;        // it lasts until somebody mends it; Fault::lasts is left open
};

// Those that the partition has when the run begins.
inline const model::Replicas& first_replicas(const model::ClusterConfig& config, model::PartitionId p) {
  return config.topic_of(p).assignment[static_cast<std::size_t>(config.partitions[index(p)].number)];
}
// The partitions that clients use; all of them if there are no clients.
std::vector<model::PartitionId> used_partitions(const model::ClusterConfig& config);
// Whether the scenario has flush settings, log recovery, or a failed or hung disk. Only then does a search fail and
// hang disks, so that stored seeds of other scenarios keep their runs.
bool is_about_disks(const Plan& plan);
// The partitions whose brokers fail. In a cluster that stands for a large one, an unused partition may be alone on its
// broker, whereas every broker of the large cluster has used partitions too.
enum class StruckPartitions : std::uint8_t { used, all };
// Of the controllers, of the brokers with those partitions, and of their racks. The commonest come first.
std::vector<Failure> single_failures(const Plan& plan, StruckPartitions struck = StruckPartitions::used);
// What else can be done to a cluster: elections, changed settings and voters, and the failures of a whole ZooKeeper.
std::vector<Failure> other_failures(const Plan& plan);

// Returns ZooKeeper or the controllers, and the brokers, in the order of their ids.
std::vector<model::NodeId> servers_of(const model::ClusterConfig& config);
// Whether the node is a voter of the metadata quorum, or can become one.
inline bool may_vote(const model::ClusterConfig& config, model::NodeId node) {
  return config.is_controller(node) || config.voters.contains(node);
}
inline bool wipes_voter(const Failure& failure, const model::ClusterConfig& config) {
  return failure.fault.kind == FaultKind::wipe && may_vote(config, failure.hits.front());
}

// Faults in addition to those of a plan.
struct Schedule {
  std::uint64_t seed = 1;
  std::vector<Fault> faults{};
};
Time end_of(const Schedule& schedule);  // of its last fault
// Producers that wrote until the end of `plan` write until the new end.
Plan with_schedule(const Plan& plan, const Schedule& schedule, Time until);
// Whether a scenario may have this fault. Dice also draw the disk of a consumer, or a cut of b1 from b1.
bool is_sensible(const Fault& fault, const model::ClusterConfig& config);

}  // namespace sim
