// Decides which of the settings that the model ignores reach Kafka's code.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// --on-kafka judges a play by the player's checks. `rehearse` compares it with the model, which has no transactions.
enum class PlayJudge : std::uint8_t { checks, model };

// Copies the settings of a real cluster's files from "origins" into the "config" of their owners. It skips
// transactions, because the user did not ask for them, and compaction and retention if the model judges. The
// scenario's topics are objects.
void add_file_settings(const sim::Plan& plan, PlayJudge judge, Value& scenario);

// In the next two functions, `played` is what played_scenario() returns for the plan.

// Returns the plan's ignored settings that Kafka does not get either.
std::vector<sim::IgnoredSetting> settings_left_out(const sim::Plan& plan, const Value& played);
// Whether the scenario sets the key for a server, a topic or a client, and that owner gets it.
bool reaches_kafka(std::string_view key, const Value& played);

}  // namespace scenarios
