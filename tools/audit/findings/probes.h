// Partitions that differ only by names fare alike, so an audit tries one of them. Its probe is a scenario of the
// cluster with that partition alone (tools/audit/search/worst.h).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/json/value_tree.h"
#include "scenarios/write/partition_classes.h"
#include "sim/kernel/plan.h"
#include "tools/audit/search/procedure.h"

namespace scenarios {

// A cluster that an audit can change cheaply, without loading it again. The plan decides the racks, and the replicas,
// ISRs and settings of the topics. The scenario decides everything else.
struct AuditedCluster {
  sim::Plan plan;
  Value scenario;
};
// `scenario` is what scenario_of() wrote of `plan`. If `keeps_producer` is set, the producers of the probes get the
// settings of the scenario's first client, with a linger.ms of at most 500.
AuditedCluster audited_cluster(sim::Plan plan, Value scenario, bool keeps_producer);

void move_broker(model::NodeId broker, const std::string& rack, AuditedCluster& cluster);
// Returns the new replicas by partition, without the partitions that the cluster lacks.
std::map<model::PartitionId, model::Replicas> targets_of(const std::vector<sim::Reassignment>& moves,
                                                         const model::ClusterConfig& config);

// Partitions of two clusters fare alike if they have the same shape and this text is equal too.
std::string shape_of(const AuditedCluster& cluster);

struct Probe {
  Value scenario;
  sim::Plan plan;
};
// Of a large cluster, a probe keeps the replicas, the controllers and some other brokers. nullopt: the cluster was
// changed in a way that no scenario allows.
std::optional<Probe> probe_of(const AuditedCluster& cluster, model::PartitionId partition,
                              const model::Replicas& other_brokers = {});

}  // namespace scenarios
