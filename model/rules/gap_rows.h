// The rows of the table of gaps, for the files that define them. gaps.cpp joins them in this order.
#pragma once

#include "model/rules/gaps.h"
#include "model/rules/rules.h"

namespace model {

std::vector<Gap> record_gaps();           // scopes replica and records
std::vector<Gap> partition_gaps();        // scope partition
std::vector<Gap> cluster_gaps();          // scopes node and cluster
std::vector<Gap> old_replication_gaps();  // the bugs that were fixed between Kafka 0.11 and 2.8.1

template <GapId kGap>
void switch_off(Rules& rules) {
  rules.repaired_gaps |= set_of(kGap);
}

inline bool has_eligible_replicas(const Rules& rules) { return rules.kraft.eligible_leader_replicas; }
inline bool has_alter_partition(const Rules& rules) { return rules.isr_channel == IsrChannel::alter_partition; }

}  // namespace model
