// Translates a scenario's JSON to the mode of --mode, so that it asks the same question there.
#pragma once

#include <string>
#include <vector>

#include "scenarios/plan/plan_reader.h"

namespace scenarios {

// The session timeouts of the two modes have the same purpose.
constexpr std::string_view session_timeout_key(bool is_kraft) {
  return is_kraft ? "broker.session.timeout.ms" : "zookeeper.session.timeout.ms";
}

// Exchanges ZooKeeper and the controllers in faults and racks. A session timeout that the scenario or --set gives for
// the old mode carries over, unless the new mode has its own.
void change_mode(const LoadOptions& options, Value& root, sim::Plan::Notes& notes);

// Keeps the named invariants, the harms and each "never" about harmed records, unless they name a fact or a node that
// the new mode lacks. `root` has been changed from `original`. Returns the texts of the dropped expectations.
std::vector<std::string> keep_portable_expectations(const Value& original, const LoadOptions& options,
                                                    const Source& source, Value& root);

}  // namespace scenarios
