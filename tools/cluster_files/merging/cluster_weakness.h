// Which topic of a cluster looks weakest, by its settings alone. A scenario keeps that one if it has no room for all,
// and a rolling restart writes to it. What a topic really loses is for an audit to say.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/cluster_files/readers/topic_description.h"

namespace scenarios {

// Has the quorum a majority while these are away? `voters`: as in TopicDefaults.
bool is_decided_without(const std::vector<std::int32_t>& brokers, const std::vector<std::int32_t>& voters);

// The defaults of topics without settings of their own, and how the version treats them.
struct TopicDefaults {
  std::int32_t min_insync = 1;
  bool is_unclean = false;
  bool is_capped = true;             // min.insync.replicas, by the number of replicas
  bool heeds_unclean = true;         // its controllers, in this mode
  std::vector<std::int32_t> voters;  // brokers that are the controllers as well; none: controllers are of their own
};
// Its place in the description; of equals the first. Kafka's own topics and those that are being deleted do not count.
std::optional<std::size_t> weakest_topic(const std::vector<DescribedTopic>& described, const TopicDefaults& defaults);

// Topics of Kafka itself. Their partitions are counted, but no scenario is about them.
bool is_internal(const std::string& topic);

}  // namespace scenarios
