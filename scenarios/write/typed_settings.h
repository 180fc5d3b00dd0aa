// Writes those settings of --set into a scenario's JSON that leave no trace in a plan.
#pragma once

#include <string>
#include <vector>

#include "model/config.h"
#include "scenarios/json/json_value.h"

namespace scenarios {

Value& config_of_client(Value& client);

// Gives a feature level, or a key without effect in the model, to each owner in a real cluster. Other keys change
// nothing. `setting` is a valid "key=value", and the scenario's topics are objects.
// `files` limits a client's setting to the clients of those files.
void add_unmodelled_setting(const model::ClusterConfig& config, const std::string& setting, Value& scenario,
                            const std::vector<std::string>& files = {});

}  // namespace scenarios
