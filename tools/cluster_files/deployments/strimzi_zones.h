// The zones in which Kubernetes may run the pods of a Strimzi node pool. Preferences guarantee nothing, so only
// required rules count.
#pragma once

#include <string>
#include <vector>

#include "scenarios/json/json_value.h"

namespace scenarios {

struct PoolZones {
  std::vector<std::string> allowed;  // empty: any zone
  bool is_spread = false;            // an anti-affinity or a spread constraint keeps the pods apart
};

// A pool without a pod template of its own has that of the Kafka resource.
// `peers` are the pools over which the pods must be spread together, including `pool`. Without node pools, the Kafka
// resource stands for its pool.
PoolZones zones_of(const Value& pool, const std::vector<const Value*>& peers, const Value& kafka);

}  // namespace scenarios
