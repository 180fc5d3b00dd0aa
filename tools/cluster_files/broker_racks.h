// The option --broker-racks, which outranks the racks of a cluster's files.
#pragma once

#include <cstdint>
#include <map>
#include <string>

namespace scenarios {

struct ClusterSketch;

// `list` is "a,b,c", by ascending id, or "1=a,2=b,3=c". `racks` has an empty entry for each broker's id. Returns what
// is wrong with the list, or an empty text.
std::string read_broker_racks(const std::string& list, std::map<std::int32_t, std::string>& racks);
// The same for the brokers of a sketch. Dedicated controllers keep their racks.
std::string move_brokers(const std::string& list, ClusterSketch& sketch);

}  // namespace scenarios
