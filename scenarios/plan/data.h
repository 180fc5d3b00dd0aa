// The keys of a scenario that say how much data there is, where it goes, and how fast it can move.
#pragma once

#include <cstdint>

#include "scenarios/plan/plan_builder.h"

namespace scenarios {

inline constexpr std::int64_t kRecordBytesMax = 100'000'000;

// Returns the largest "count" of a producer whose rate is known.
std::int64_t most_records(const model::ProducerConfig& producer);

// "record_size" and "holds". Records have a kilobyte if the topic holds data and names no size.
void read_topic_data(const TopicParts& parts, model::TopicConfig& topic, Problems& problems);

// "rate", "count", "partition" and "keys" of a producer whose topic is known. Without a count it sends for `lasts`.
void read_records(const ProducerParts& parts, model::Duration lasts, const model::ClusterConfig& config,
                  model::ProducerConfig& producer, Problems& problems);

// "network" and "disk", once all nodes are known.
void read_bandwidths(const ClusterParts& parts, sim::Plan& plan, Problems& problems);

// Reads "also_at" of a producer that starts at `start`, after read_records.
void read_extra_records(const Value& times, sim::Time start, sim::Time end, model::ProducerConfig& producer,
                        Problems& problems);

}  // namespace scenarios
