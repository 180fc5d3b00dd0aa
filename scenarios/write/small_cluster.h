// A small cluster that stands in for a large scenario. It keeps one partition of each class (partition_classes.h) for
// each kind of client that uses the class, and everything that the faults and expectations name. Its brokers, topics
// and clients keep their names, so its faults also fit the large scenario.
#pragma once

#include <optional>

#include "scenarios/json/value_tree.h"
#include "scenarios/write/cuts.h"
#include "sim/search/goal.h"

namespace scenarios {

// Whether the plan has so many partitions or writes that a search should avoid running it.
bool is_large(const sim::Plan& plan);

// Whether less traffic may change the answer: the cluster has a bandwidth or a throttle, or the goal is about lag,
// latency, a number of records, or anything that the user has defined.
bool can_load_decide(const sim::Plan& plan, const sim::Goal& goal);
// Whether the goal compares a time with a limit. A small cluster gives only a similar time.
bool is_about_time(const sim::Plan& plan, const sim::Goal& goal);

struct SmallCluster {
  Value scenario;
  sim::Plan plan;
  PartitionNames real_names;  // of its partitions in the large scenario
};

struct SmallClusterOptions {
  // Only this partition is kept, besides those that are named. nullopt: every class is kept.
  std::optional<model::PartitionId> only{};
  bool thins_traffic = true;
};

// `scenario` is what scenario_of() wrote of `plan`. Consumers, and partitions without a producer, are left out if they
// cannot affect the goal. nullopt: the result does not load.
std::optional<SmallCluster> small_cluster_of(const Value& scenario, const sim::Plan& plan, const sim::Goal& goal,
                                             const SmallClusterOptions& options);

// Returns `large` with the faults of `changed`, which is the scenario of `small` with other faults.
Value with_faults_of(Value large, const SmallCluster& small, const Value& changed);

}  // namespace scenarios
