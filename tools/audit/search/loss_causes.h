// Finds out why a run of a probe (tools/audit/search/worst.h) lost records that were acknowledged with acks=all.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "sim/run/run.h"
#include "sim/search/failures.h"
#include "tools/audit/search/risk.h"

namespace sim {

// The ISR at the moment when the probe's first producer got an acknowledgement.
struct Acknowledgement {
  std::int32_t first_value = 0, count = 0;
  model::Replicas isr;
};

// The result is empty if no such record was lost. It has several causes if each of them contributed.
std::set<RiskCause> loss_causes(const Plan& probe, const std::vector<Failure>& failures,
                                const std::vector<Acknowledgement>& acknowledgements, const Outcome& outcome);

// The running members of the partition's ISR when a run begins, with the leader first.
model::Replicas in_sync_at_start(const Plan& plan, model::PartitionId partition);

bool hits(const Failure& failure, model::NodeId node);
// Returns the rack that fails or is cut off, or an empty name if the failure is not that of a rack.
std::string_view rack_of(const Failure& failure);

// Whether the failure takes records from the disk of that machine.
bool destroys_copy(const Plan& probe, const Failure& failure, model::NodeId node);

}  // namespace sim
