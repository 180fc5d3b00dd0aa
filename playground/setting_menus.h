// The Kafka settings that the page offers as menus. The text editor can change all others.
#pragma once

#include "reports/text/json_writer.h"
#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace playground {

// Writes the catalogue's member "settings", which has the meaning of each setting and the values to choose from.
void write_setting_choices(reports::JsonWriter& json);

// Writes a run's member "settings", which has the value in force of each setting that applies to the plan, and the
// places in the scenario that decide the value. `plan` was loaded from `root`.
void write_resolved_settings(reports::JsonWriter& json, const sim::Plan& plan, const scenarios::Value& root);

}  // namespace playground
