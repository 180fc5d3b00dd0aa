// The member "impact" of a run. docs/reference/results.schema.json lists its members.
#pragma once

#include "reports/text/json_writer.h"
#include "sim/run/impact/impact.h"

namespace reports {

void write_impact(JsonWriter& json, const model::ClusterConfig& config, const sim::Impact& impact);
// These write the members of an episode, with and without its causes and phases.
void write_episode(JsonWriter& json, const model::ClusterConfig& config, const sim::Episode& episode);
void write_harm_of(JsonWriter& json, const model::ClusterConfig& config, const sim::Episode& episode);
void write_harms(JsonWriter& json, const sim::Harms& harms);  // the member "harms"

}  // namespace reports
