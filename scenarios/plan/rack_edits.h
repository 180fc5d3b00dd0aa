// Edits the "racks" of a cluster's JSON. ZooKeeper is one node in the model, so it stands in the rack that would hold
// the majority of its ensemble. If no rack would, ZooKeeper is in no rack, and survives the loss of any one.
#pragma once

#include "scenarios/json/json_value.h"

namespace scenarios {

bool lists_brokers_in_racks(const Value& cluster);

// Deals the brokers out to the racks a, b, c, ... in turn. It does the same with the dedicated controllers, or with
// three ZooKeeper servers, unless the cluster places some of them. A wrong `count` is reported as a problem of --racks.
void spread_over_racks(const Value& count, Value& cluster, Problems& problems);

// Replaces the controllers in the racks with ZooKeeper, or the reverse. The cluster must still have its old mode.
void exchange_metadata_servers(Value& cluster);

}  // namespace scenarios
