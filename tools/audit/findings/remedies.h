// The changes of a cluster that an audit tries as fixes.
#pragma once

#include <set>
#include <vector>

#include "tools/audit/findings/audit.h"

namespace scenarios {

// Whether `partitions`, which is by PartitionId, has one of the topic's.
bool is_selected(const model::TopicConfig& topic, const std::vector<bool>& partitions);

struct RemedyOptions {
  bool prefers_writes = false;        // tools/remedies/design_rules.h explains it
  bool keeps_three_replicas = false;  // a partition with three replicas or more stays where it is
};

// Applies the remedies to the selected partitions of `cluster`, and returns what they changed. A remedy that has
// nothing to change is left out. A partition gets the same new replicas whichever partitions are selected, so the fixes
// of several findings agree.
//
// tools/remedies/design_rules.h gives the new values.
// - more_replicas and spread_replicas go together.
// - min_insync_replicas changes the whole topic.
// - more_racks moves brokers until three racks are equally full.
// - eligible_leader_replicas implies newer_kafka if the version lacks them.
// - more_controllers and spread_controllers go together: dedicated controllers in at least three racks.
sim::Fix apply_remedies(const std::set<sim::Remedy>& remedies, const std::vector<bool>& partitions,
                        RemedyOptions options, const AuditInput& input, AuditedCluster& cluster);

}  // namespace scenarios
