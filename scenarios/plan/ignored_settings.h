// Fills Plan::Origins::ignored, the real settings of Kafka that a scenario has and the model does not simulate.
#pragma once

#include <string_view>

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// Takes the settings of the brokers, topics, clients and faults, and the list "ignored_settings" of "origins". The
// scenario has no errors.
void read_ignored_settings(const Value& root, sim::Plan& plan);

// Takes a setting of `--set`, which replaces all earlier values of the key. A modelled key changes nothing.
void set_ignored_setting(std::string_view key, std::string_view value, sim::Plan& plan);

}  // namespace scenarios
