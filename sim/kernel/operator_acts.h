// What an operator does with Kafka's tools. In KRaft mode they ask the controller for what they otherwise write to
// ZooKeeper.
#pragma once

#include "sim/kernel/observer.h"

namespace sim {

struct Engine;

// A tool sets its throttles before it asks for the rest.
void set_throttles(Engine& engine, const Fault& fault);
// Returns whether somebody answered.
bool ask_cluster(Engine& engine, const Fault& fault, const AppliedFault& applied);

}  // namespace sim
