// The script of a rehearsal: a scenario with every name, id and time resolved, so that the player needs no parser for
// scenarios. kafka/player/fencepost_player/script.py reads it, and describes its members.
#pragma once

#include <string>
#include <vector>

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace scenarios {

struct Script {
  std::string text;                   // of script.json
  std::vector<std::string> left_out;  // the keys of the scenario that no real process gets, sorted
};

// `scenario` is what played_scenario() returns for the plan. refusals_of() has found nothing in it. The faults'
// times are rounded to milliseconds, unless `keeps_microseconds`.
Script script_of(const std::string& name, const sim::Plan& plan, const Value& scenario,
                 bool keeps_microseconds = false);

// The same for `run` and `test`. Their play goes on after "until", so a fault may end later, and the player chooses an
// open end. The plan has the times of the play. `origin` and `settings` are as for played_scenario().
Script inspected_script_of(const std::string& name, const sim::Plan& plan, const Value& origin,
                           const std::vector<std::string>& settings, bool keeps_microseconds);

// The form in which a script has a state of the cluster, and the value that is asked for.
Value scripted_condition(const sim::Condition& condition, const model::ClusterConfig& config);

}  // namespace scenarios
