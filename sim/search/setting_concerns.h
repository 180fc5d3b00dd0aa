// Which faults put a setting to the test. A defect often needs one uncommon setting and the faults that the setting is
// about, and independent draws seldom bring them together.
#pragma once

#include <cstdint>
#include <vector>

#include "model/config.h"

namespace sim {

enum class Concern : std::uint8_t {
  shutdowns,
  restarts,  // with and without a loss of records
  lost_isr,  // no member of the ISR is left
  lagging_replicas,
  moved_replicas,
  lost_controllers,
  lost_requests,  // of clients
};

// Has one entry for each group of settings that differs from Kafka's defaults, so an entry may occur several times.
std::vector<Concern> concerns_of(const model::ClusterConfig& config);

}  // namespace sim
