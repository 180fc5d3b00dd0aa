// The reasons why a run could not have shown a harm, although the model has measured that harm exactly.
#pragma once

#include <bitset>
#include <string>
#include <string_view>
#include <vector>

#include "sim/run/run.h"

namespace sim {

struct BlindSpot {
  std::string reason, cure;  // clauses
  std::bitset<kHarmMeasures.size()> harms;
};
// Returns a spot if all faults of --fault hit only brokers without a replica or another role, and a spot for each
// ignored setting that matters in this plan. A bootstrap list of real addresses matters if a client needed it while as
// many brokers were out of reach as the list has addresses.
std::vector<BlindSpot> blind_spots(const Plan& plan, const Outcome& outcome);

// Returns the ignored settings with which Kafka would delete or withhold a client's records before the plan's end, as
// in "compaction (cleanup.policy=compact)".
std::vector<std::string> features_that_hide_records(const Plan& plan);

// Whether the table of the ignored settings that can matter has this key.
bool can_hide_harm(std::string_view key);

// Makes undecided the limits and guards on those harms, the guards on clients that the plan lacks, and every
// expectation if the cluster's files were not understood. A broken expectation stays broken, unless a stand-in may have
// broken it.
void doubt_blind_limits(const Plan& plan, Outcome& outcome);

}  // namespace sim
