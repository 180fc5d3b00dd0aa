// The scenario that --from starts with: a real cluster with clients, but without faults and expectations.
#pragma once

#include <string>

#include "scenarios/plan/scenario_edits.h"

namespace scenarios {

// `story` is DescribedCluster::scenario. Up to four topics get a producer like the story's, and a consumer. Topics that
// differ in their replication or their settings are preferred. The end of the run fits the faults of `edits`.
std::string what_if_scenario(const std::string& story, const ScenarioEdits& edits);

}  // namespace scenarios
