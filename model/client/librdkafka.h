// librdkafka 2, on which the usual clients for Python, Go and .NET are built. The defaults are those of its
// CONFIGURATION.md. Besides them, it differs from the Java client in these ways:
// - A request times out after socket.timeout.ms, or when its first record does. Either closes the connection
//   (rd_kafka_broker_timeout_scan).
// - NOT_LEADER_OR_FOLLOWER costs no retry, and retried records keep their order (rd_kafka_handle_Produce_error).
// - A gap in the sequences is fatal (rd_kafka_handle_idempotent_Produce_error).
// - A full queue refuses a record at once.
// - Keys are hashed with CRC32, and records without a key change their partition every 10 ms.
#pragma once

#include <string_view>

#include "model/config.h"

namespace model::librdkafka {

inline constexpr Duration kTimeoutScan = seconds(1);
inline constexpr Duration kStickyTime = milliseconds(10);  // sticky.partitioning.linger.ms

ProducerConfig producer_defaults();
ConsumerConfig consumer_defaults();

// The partitioner consistent_random, for a key that is not empty.
std::int32_t partition_for_key(std::string_view key, std::int32_t partitions);

}  // namespace model::librdkafka
