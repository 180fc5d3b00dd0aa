// Applies the rules of layout.h to a cluster's JSON. ZooKeeper is one node in the model, so it stands in the rack that
// would hold the majority of its ensemble. If no rack would, ZooKeeper is in no rack, and survives the loss of any one.
#pragma once

#include "scenarios/json/json_value.h"

namespace scenarios {

// These carry out --brokers, --controllers, --racks and --replicas. A wrong `count` is reported here or by the loader.
// They leave a malformed list as it is, so that the loader reports it at its place.
void resize_brokers_in(const Value& count, Value& cluster, Problems& problems);
void resize_controllers_in(const Value& count, Value& cluster);  // dedicated ones
// Spreads the dedicated controllers or three ZooKeeper servers too, except for those at a site without brokers. A new
// rack is as far from each other rack as the first two racks with a latency are from each other.
void resize_racks_in(const Value& count, Value& cluster, Problems& problems);
void resize_listed_replicas(const Value& count, Value& cluster, Problems& problems);

// Replaces the controllers in the racks with ZooKeeper, or the reverse. The cluster must still have its old mode.
void exchange_metadata_servers(Value& cluster);

}  // namespace scenarios
