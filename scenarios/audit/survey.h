// All attempts of an audit, by class of partitions, and what other settings would change.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "scenarios/audit/probes.h"
#include "sim/audit/audit.h"

namespace scenarios {

// Is told how many runs were just made.
using CountRuns = std::function<void(std::size_t)>;

struct Surveyed {
  PartitionClass members;
  Probe probe;
  std::vector<sim::Attempt> attempts;
};
using Survey = std::vector<Surveyed>;

Surveyed survey_class(const sim::Plan& cluster, const Value& scenario, const PartitionClass& members,
                      const sim::WorstOptions& options);
sim::Exposures exposures_in(const Survey& survey);

// Tries the settings that bear on durability and failover, one at a time. A setting of topics gets the whole search
// again. A time-out gets all single failures again, on the partitions with the longest outages.
std::vector<sim::Advice> advice_on(const sim::Plan& cluster, const Value& scenario, const Survey& survey,
                                   const sim::WorstOptions& options, const CountRuns& count);

}  // namespace scenarios
