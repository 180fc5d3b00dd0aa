// The member "session" of a scenario, which `serve` writes (sim/kernel/session.h). The rest of the file is the scenario
// that was served, with the faults that were typed meanwhile.
#pragma once

#include "scenarios/json/json_value.h"
#include "sim/kernel/session.h"

namespace scenarios {

// Completes a plan that has been read, with its boot. An empty object gives a session that has not begun.
void read_session(const Value& value, sim::Plan& plan, Problems& problems);

// Returns the member for a plan's session. `inputs` is the text of a SessionInputWriter.
Value session_value(const sim::Plan& plan, std::string_view inputs);

// Moves the boot and the inputs, so that the ports open this long before second 0.
void set_lead_in(sim::Plan& plan, model::Duration lead_in);

// The cluster of a session always has __consumer_offsets.
model::RealGroup real_group(const model::ClusterConfig& config, const std::string& name);

}  // namespace scenarios
