// The state in which the files show a cluster: which brokers are down, and which replicas are out of sync.
#pragma once

#include <cstdint>
#include <vector>

#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {

// Returns the brokers of `sketch` that are down, and adds an assumption with the reason. A broker is down if
// - a list of running brokers lacks it. A list that may be partial does not count against a member of an ISR;
// - it is in the last ISR of a partition without a leader, and nothing shows that it runs; or
// - it has replicas but is in no ISR, nothing shows that it runs, and it has no file while other brokers have one.
// A scenario cannot start without a broker or without a majority of its quorum, so those are left running.
std::vector<std::int32_t> down_brokers(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch,
                                       ClusterInput& input);

// Returns the ISR with which a partition starts, the leader first. The result is empty if the ISR has all replicas
// except those that a reassignment is adding.
std::vector<std::int32_t> first_isr_of(const DescribedPartition& partition, const std::vector<std::int32_t>& down);

// A voter that is far behind cannot help to commit. The status of the quorum does not say which voter it is.
void stop_lagging_voter(ClusterSketch& sketch, ClusterInput& input);

}  // namespace scenarios
