// Partitions that differ only by names fare alike, so an audit tries one of them. Its probe is a scenario of the
// cluster with that partition alone (sim/audit/worst.h).
#pragma once

#include <string>
#include <vector>

#include "scenarios/json/value_tree.h"
#include "sim/kernel/plan.h"

namespace scenarios {

struct PartitionClass {
  // What decides their fate: the settings of the topic, which replicas share a rack, the settings and roles of their
  // brokers.
  std::string shape;
  std::size_t kind = 0;                        // numbers topics with the same settings and equally exposed partitions
  std::vector<model::PartitionId> partitions;  // the first stands for all
};
std::vector<PartitionClass> classes_of(const sim::Plan& cluster);

struct Probe {
  Value scenario;
  sim::Plan plan;
};
// `scenario`: as scenario_of() wrote it. The topics of `cluster` may have other settings and replicas by now. Of a
// large cluster a probe keeps the replicas, the controllers and some others.
Probe probe_of(const sim::Plan& cluster, const Value& scenario, model::PartitionId partition);

}  // namespace scenarios
