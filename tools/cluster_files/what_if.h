// The scenario that --from starts with: a real cluster with clients, but without faults and expectations.
#pragma once

#include <string>

#include "scenarios/plan/scenario_edits.h"

namespace scenarios {

struct WhatIfCluster {
  std::string story;  // DescribedCluster::scenario
  std::vector<std::string> placed_topics{}, not_understood{};
  bool has_unknown_racks = false;
  std::vector<std::string> ignored_settings{};
  bool has_stand_ins = false;
};

// Adds the members about the input that was not understood to a scenario's "origins".
void note_not_understood(const WhatIfCluster& cluster, Value& origins);

// Up to 100 copies of the story's clients, each with a consumer, cover the audit's classes of partitions and the groups
// that the faults of `edits` hit (sim/run/impact/client_reach.h). One topic of each kind whose placement is unknown
// gets partitions on all brokers. The end of the run fits the faults.
std::string what_if_scenario(const WhatIfCluster& cluster, const ScenarioEdits& edits);

}  // namespace scenarios
