// The worst that can happen to a cluster. Only the cluster of a scenario counts: its clients, faults and expectations
// do not. `scenario` is what scenario_of() wrote of `cluster`, which has at least one topic.
#pragma once

#include <string>

#include "scenarios/search/survey.h"

namespace scenarios {

sim::Audit audit(const sim::Plan& cluster, const Value& scenario, const sim::WorstOptions& options,
                 const CountRuns& count);

// The text of the scenario in which the fewest failures lose records of acks=all, by a brief audit. It expects the
// loss. Empty: none was found that holds with several seeds.
std::string worst_loss(const sim::Plan& cluster, const Value& scenario);

}  // namespace scenarios
