// Which partition a record goes to (clients DefaultPartitioner, StickyPartitionCache, BuiltInPartitioner). Without a
// key Rules::partitioner decides.
#pragma once

#include <optional>
#include <string_view>

#include "model/client/accumulator.h"

namespace model {

// The number of the partition for a key in UTF-8. It is the same in every version, whether that partition has a leader
// or not (BuiltInPartitioner.partitionForKey).
std::int32_t partition_for_key(std::string_view key, std::int32_t partitions);
// The number of the partition that the next burst must go to; nullopt: any.
std::optional<std::int32_t> tied_partition(const Client& client);

// KafkaProducer.send of the next burst. The producer must have metadata. Returns whether it wakes the sending thread.
bool hand_over(Client& client);

}  // namespace model
