// How large records are. Bytes are numbers: a batch says how many records it has, and the configuration how large each
// of them is. Only the batch of a real producer has a size of its own.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "model/config.h"
#include "model/data/log.h"

namespace model {

// DefaultRecordBatch.RECORD_BATCH_OVERHEAD. The size of held records includes their headers.
inline constexpr std::int64_t kBatchHeaderBytes = 61;
inline std::int64_t header_bytes(const Batch& batch) { return batch.is_held() ? 0 : kBatchHeaderBytes; }

inline std::int64_t record_bytes(const ClusterConfig& config, const ProducerConfig& producer) {
  return producer.record_bytes > 0 ? producer.record_bytes : config.record_bytes;
}
// `producer`: kNoNode for the records that the partition held when the run began.
inline std::int64_t record_bytes(const ClusterConfig& config, PartitionId p, NodeId producer) {
  if (config.is_producer(producer)) return record_bytes(config, config.producer(producer));
  const std::int32_t of_topic = config.topic_of(p).record_bytes;
  return of_topic > 0 ? of_topic : config.record_bytes;
}
// Whether the broker refuses every record of that producer (UnifiedLog.analyzeAndValidateRecords). Kafka limits the
// batch, but the Java client splits a refused batch, so the size of one modelled record decides.
inline bool is_too_large(const ClusterConfig& config, NodeId broker, PartitionId p, const Batch& batch) {
  const std::int64_t own = config.topic_of(p).max_message_bytes;
  return (batch.payload.bytes > 0 ? batch.payload.bytes : record_bytes(config, p, batch.producer) + kBatchHeaderBytes) >
         (own == kInherited ? config.broker(broker).message_max_bytes : own);
}
// Counts the records at and beyond `from`, and the headers of their batches.
std::int64_t bytes_of(const ClusterConfig& config, PartitionId p, std::span<const Batch> batches, Offset from = 0);

// "11 B", "1.5 kB", "40 MB": in thousands, rounded to a tenth.
std::string bytes_text(std::int64_t bytes);

// A log with so many records of leader epoch 0, all of them flushed.
Log held_log(Offset records);

}  // namespace model
