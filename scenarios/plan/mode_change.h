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

// Whether a scenario of ZooKeeper mode would say the same in KRaft mode: its release has that mode, and it names no
// server, setting, fault, fact or invariant that only ZooKeeper mode has.
bool fits_kraft_too(const Value& root, const LoadOptions& options, const Source& source);

// Keeps the named invariants, the harms and each "never" about harmed records, unless they name a fact or a node that
// the new mode lacks. `root` has been changed from `original`. Returns the texts of the dropped expectations.
std::vector<std::string> keep_portable_expectations(const Value& original, const LoadOptions& options,
                                                    const Source& source, Value& root);

}  // namespace scenarios
