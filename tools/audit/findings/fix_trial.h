// Repeats the search that found a risk on a changed cluster, and compares the risks before and after.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "tools/audit/findings/cases.h"

namespace scenarios {

struct FixTrial {
  AuditedCluster cluster;        // the caller changes it
  std::vector<bool> partitions;  // by PartitionId: those that are changed and tried
  sim::Fix fix{};
};

// Returns the unchanged cluster of that case. The trial covers the whole topics of `partitions`, because a setting
// does. A risk of the quorum needs only one partition.
FixTrial trial_of(const AuditCase& in, std::vector<bool> partitions, const sim::Risk& risk, const AuditInput& input);

// Fills in `before` and `after` of the trial's fix. nullopt: the changed cluster is not possible.
std::optional<Survey> run_trial(FixTrial& trial, const AuditCase& in, const sim::Risk& risk, Surveyor& surveyor);

// Whether more partitions than before have a risk that counts.
bool adds_risk(const sim::Fix& fix, const std::function<bool(const sim::Risk&)>& counts);

// A risk that comes back under another cause is not removed. Two failures can lose records in several ways at once, so
// there each cause is judged alone.
bool removes(const sim::Fix& fix, const sim::Risk& risk);

}  // namespace scenarios
