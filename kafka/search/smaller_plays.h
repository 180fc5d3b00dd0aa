// Proposes smaller versions of a finding in Kafka's code. Every change alters the later order of the threads, so only a
// play can tell whether a proposal still fails. A proposal may also be an invalid scenario.
#pragma once

#include <string>
#include <vector>

#include "scenarios/json/json_value.h"

namespace scenarios {

struct SmallerPlay {
  std::string change;  // equal if a later call proposes the same change again
  Value scenario;
};

// The most promising proposal comes first. The last episodes alone start from the leaders and replicas that the
// "note" of their first fault lists. Then come fewer faults, and then fewer clients and no delayed threads.
std::vector<SmallerPlay> smaller_plays(const Value& scenario);

}  // namespace scenarios
