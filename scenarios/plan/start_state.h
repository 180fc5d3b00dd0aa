// The keys that let a cluster begin degraded: "down" and "ephemeral" of the cluster, and "isr" of a topic.
#pragma once

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// Fills Plan::down, Plan::ephemeral and TopicConfig::first_isr. The plan must have its cluster and its faults, and no
// boot yet. `is_other_mode`: the mode was chosen outside the file, so controllers that this mode lacks are ignored.
//
// first_isr becomes the ISR that Kafka's controller would have stored: brokers that are down are left out. If all
// members are down, only the first one stays, because Kafka keeps only the last leader in such an ISR.
void read_start_state(const Value& cluster, bool is_other_mode, sim::Plan& plan, Problems& problems);

}  // namespace scenarios
