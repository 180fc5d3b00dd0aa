// The output of kafka-topics.sh --describe, as Kafka's TopicCommand prints it: "Topic:t\tPartitionCount:1" before 2.4,
// "Topic: t\tPartitionCount: 1" since, with TopicId (2.8), Adding and Removing Replicas (2.5), Elr and LastKnownElr
// (3.8). A terminal turns tabs into blanks, so any blank between two columns will do.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "scenarios/json/source.h"

namespace scenarios {

inline constexpr std::size_t kDescriptionBytesMax = std::size_t{16} << 20;
inline constexpr std::size_t kDescribedPartitionsMax = 200'000;  // of all topics

enum class ElrColumn : std::uint8_t { missing, unavailable, reported };  // unavailable: "N/A"

// Brokers by Kafka's ids.
struct DescribedPartition {
  std::int32_t number = 0;
  std::optional<std::int32_t> leader;  // none: it has none
  std::vector<std::int32_t> replicas;
  std::vector<std::int32_t> isr, adding, removing;
  std::vector<std::int32_t> observers;  // of Confluent's, which are in none of the other lists
  bool has_isr = false;                 // a line may have lost its last columns
  Position at;                          // of the number
  std::size_t end = 0;
  ElrColumn elr_column = ElrColumn::missing;
  std::vector<std::int32_t> eligible{};  // Elr, or LastKnownElr if Elr is empty
  bool is_reassigned = false;            // the replicas are those of a reassignment that is taken as complete
};
struct DescribedConfig {
  std::string key, value;
  std::size_t key_begin = 0, key_end = 0, value_end = 0;
  Problems* problems = nullptr;  // of the file that the offsets point into
  bool is_inherited = false;     // the value comes from the broker that answered
  bool is_default = false;       // kafka-configs.sh shows that it is Kafka's built-in default
  bool is_override = false;      // a declaration or a dynamic setting is known to give it, and no broker's file
};
struct DescribedTopic {
  std::string name;
  Position at;  // of the name
  std::size_t end = 0;
  bool has_header = false;  // without one the tool printed only some of the partitions
  bool is_deleted = false;  // MarkedForDeletion
  std::optional<std::int32_t> partition_count;
  std::vector<DescribedConfig> configs;
  std::vector<DescribedPartition> partitions;  // 0, 1, ...
  Problems* problems = nullptr;                // of the file that `at` points into
  bool has_id = false;
  bool has_settings = false;                         // `configs` holds everything that is set for the topic
  std::optional<std::int32_t> replication_factor{};  // of a topic whose replicas no file names
};
// In the order of the text. Reports what is no line of the tool, and topics of which partitions are missing.
std::vector<DescribedTopic> read_topic_description(Problems& problems);

}  // namespace scenarios
