// The worst that can happen to a cluster. Only the cluster of a scenario counts: its clients, faults and expectations
// do not. `scenario` is what scenario_of() wrote of `cluster`, which has at least one topic.
#pragma once

#include <string>

#include "scenarios/audit/survey.h"

namespace scenarios {

sim::Audit audit(const sim::Plan& cluster, const Value& scenario, const sim::WorstOptions& options,
                 const CountRuns& count);

// The text of a scenario with the worst loss that a brief audit finds. That is records of acks=all by one failure, else
// by two, else by any number of crashes; else records of acks=1. It expects the loss, unless that depends on the seed.
// Empty: nothing is lost.
std::string worst_loss(const sim::Plan& cluster, const Value& scenario);

}  // namespace scenarios
