// A play sends every record through Kafka's code, so the default cluster writes fewer records there than in the model.
// It does so only where that cannot hide a harm.
#pragma once

#include <string>

#include "cli/arguments.h"
#include "sim/run/experiment/experiment.h"

namespace cli {

inline constexpr const char* kLowRate = "10/s";
inline constexpr const char* kFullRate = "100/s";  // of scenarios::default_scenario()
inline constexpr const char* kLowRateNote =
    "to save time, the default cluster writes 10 records/s on Kafka's code; --rate 100/s gives the model's rate";

// Whether the scenario is the default cluster without --rate, and neither a race for a record nor the load can decide
// its verdict. A lost record fails even without a limit, so nothing may be able to lose one. `plan` has the full rate.
bool allows_low_rate(const std::string& path, const RunArguments& run, const sim::Plan& plan);

// A stop begins to count with its first record, so it looks shorter at the low rate. Returns whether these harms of a
// play at that rate leave a limit so little room that only the full rate can decide it.
bool is_near_limit(const sim::Plan& plan, const sim::Harms& harms);

}  // namespace cli
