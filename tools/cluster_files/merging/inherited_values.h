// kafka-topics.sh --describe prints the values that a topic inherits from the brokers as if they were its own. An old
// export would therefore hide a later change of the brokers' files.
#pragma once

#include <vector>

#include "tools/cluster_files/from_cluster.h"
#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/node_file.h"

namespace scenarios {

// Notes an exported value as not understood if it differs from the servers' files and may be inherited. If the files'
// value is less safe, the topic gets that one, and its settings count as assumed. Call it after note_origins().
//
// A topic that shows the files' value, or no value, proves that the other topics' values are their own.
void doubt_inherited_values(const std::vector<NodeFile>& nodes, const KafkaRelease& release,
                            std::vector<DescribedTopic>& topics, ClusterInput& input);

}  // namespace scenarios
