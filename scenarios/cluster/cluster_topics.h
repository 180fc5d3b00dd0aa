// The topics of a description as a scenario has them: all but Kafka's own and those that are being deleted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/cluster/cluster_sketch.h"
#include "scenarios/cluster/topic_description.h"
#include "scenarios/json/source.h"

namespace scenarios {

struct ClusterTopics {
  std::vector<SketchTopic> topics;
  std::size_t weakest = 0;  // the place of `weakest` among them
  std::int64_t other_partitions = 0;
  std::string others_note;
  std::vector<std::string> notes;
};

// `weakest`: the topic that gets its room first, by its place in the description. Reports that no topic is left, and
// warns of partitions beyond the limits of a scenario: they are only counted.
ClusterTopics choose_topics(const std::vector<DescribedTopic>& described, std::optional<std::size_t> weakest,
                            Problems& problems);

// `brokers` and all that have a replica, ascending.
std::vector<std::int32_t> with_replicas(const std::vector<std::int32_t>& brokers,
                                        const std::vector<DescribedTopic>& described);

// "101, 102, 200 to 260"
std::string text_of(const std::vector<std::int32_t>& ids);

bool contains(const std::vector<std::int32_t>& ids, std::int32_t id);

}  // namespace scenarios
