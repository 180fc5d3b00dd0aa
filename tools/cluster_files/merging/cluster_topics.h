// The topics of a description as a scenario has them: all but those that are being deleted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/cluster_files/merging/cluster_weakness.h"
#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {

struct ClusterTopics {
  std::vector<SketchTopic> topics;
  std::size_t weakest = 0;  // the place of `weakest` among them
  std::int64_t other_partitions = 0;
  std::string others_note;
  std::vector<std::string> notes;
};

// The weakest topic gets its room first. Reports that no topic is left, and warns of partitions beyond the limits of a
// scenario: they are only counted. `down`: the brokers that do not run at the start.
ClusterTopics choose_topics(const std::vector<DescribedTopic>& described, const TopicDefaults& defaults,
                            const std::vector<std::int32_t>& down, ClusterInput& input);

// "101, 102, 200 to 260"
std::string text_of(const std::vector<std::int32_t>& ids);

// "broker 4", "brokers 4, 5"
std::string brokers_named(const std::vector<std::int32_t>& ids);
// "orders", "orders and payments", "orders and 3 more topics"
std::string topics_named(const std::vector<std::string>& names);

bool contains(const std::vector<std::int32_t>& ids, std::int32_t id);

}  // namespace scenarios
