// Partitions that differ only by names behave alike, so an audit or a search of a large cluster tries one of them.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"

namespace scenarios {

struct PartitionClass {
  // What decides their fate: the settings of the topic, which replicas share a rack or are behind, and the settings and
  // roles of their brokers.
  std::string shape;
  std::size_t kind = 0;                        // numbers topics with the same settings and equally exposed partitions
  std::vector<model::PartitionId> partitions;  // the first stands for all
};
std::vector<PartitionClass> classes_of(const sim::Plan& cluster);

// Returns the brokers of a smaller cluster, ascending: `kept`, the voters, one broker of each rack if latencies differ,
// and running brokers until there are `least`.
std::vector<model::NodeId> brokers_around(const sim::Plan& cluster, std::set<model::NodeId> kept, std::size_t least);

// Returns the topic's own flush settings as JSON members, each after a comma.
std::string flush_members(const model::TopicConfig& topic);
// Empty: every replica is in the ISR.
model::Replicas first_isr_of(const model::TopicConfig& topic, std::size_t number);

}  // namespace scenarios
