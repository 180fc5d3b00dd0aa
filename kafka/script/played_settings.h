// Decides which of the settings that the model ignores reach Kafka's code.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// After "until", a play may go on for this long. It goes on for longer only while no retention can delete a record.
inline constexpr model::Duration kRecoveryMax = model::seconds(120);

// Copies the settings of a real cluster's files from "origins" into the "config" of their owners. It skips those for
// which a play would be refused, such as compaction or compression, because the user did not ask for them. The
// scenario's topics are objects.
void add_file_settings(const sim::Plan& plan, Value& scenario);

// In the next three functions, `played` is what played_scenario() returns for the plan.

// Returns the plan's ignored settings that Kafka does not get either.
std::vector<sim::IgnoredSetting> settings_left_out(const sim::Plan& plan, const Value& played);
// Returns the features that would make the checks of the records untrue, as in "compaction (cleanup.policy=compact)".
std::vector<std::string> features_against_checks(const sim::Plan& plan, const Value& played);
// Whether the scenario sets the key for a server, a topic or a client, and that owner gets it.
bool reaches_kafka(std::string_view key, const Value& played);

}  // namespace scenarios
