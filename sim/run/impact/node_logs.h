// What an operator would find in the logs of brokers and clients.
#pragma once

#include <string>
#include <vector>

#include "sim/run/impact/evidence.h"
#include "sim/run/impairment_spans.h"

namespace sim {

// Returns Impact::server_waits. The time in which a process was down or paused does not count.
std::vector<ServerWait> server_waits_of(const Plan& plan, const Evidence& evidence,
                                        const std::vector<ImpairmentSpan>& spans);

// Returns Episode::errors. The log of a real application is unknown.
std::vector<EpisodeError> errors_of(const model::ClusterConfig& config, const Evidence& evidence,
                                    const Episode& episode);

// "NOT_ENOUGH_REPLICAS"
std::string logged_name(model::ErrorCode error);

}  // namespace sim
