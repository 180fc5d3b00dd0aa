// Measures the outages that end by themselves, and whether lower timeouts shorten them.
#pragma once

#include <vector>

#include "tools/audit/findings/survey.h"
#include "tools/audit/search/audit.h"

namespace scenarios {

// Repeats the crash and the restart of a broker that stopped writes longest, with a producer that writes every 20 ms.
sim::EverydayCost everyday_cost(const Survey& survey, Surveyor& surveyor);

// Halves the session timeout and replica.lag.time.max.ms, one at a time, and tries each single failure again on the
// partition with the longest outages. Returns the settings that shorten an outage by a tenth and lengthen none.
std::vector<sim::ShorterTimeout> shorter_timeouts(const Survey& survey, Surveyor& surveyor);

}  // namespace scenarios
