// The batches of a producer that wait to be sent: which of them a request takes, and when a failed one may be sent
// again (clients RecordAccumulator). How a batch ends is in outcomes.h, its sequence number in sequences.h, and where
// its records came from in partitioner.h. Used by the producer's files only.
#pragma once

#include <algorithm>
#include <cstddef>

#include "model/client/producer.h"

namespace model {

// One step of one producer.
struct Client {
  const Context& context;
  const ProducerConfig& config;
  NodeId id;
  ProducerMemory& memory;
};

// What a producer knows of a partition of its topic.
ProducerPartition& state_of(Client& client, PartitionId partition);
const ProducerPartition& state_of(const Client& client, PartitionId partition);

// Visits every batch whose outcome the application has not been told: first those that wait.
template <typename Memory, typename Visit>
void for_each_batch(Memory& memory, Visit visit) {
  for (auto& batch : memory.accumulated) visit(batch);
  for (auto& link : memory.links) {
    for (auto& request : link.in_flight) {
      for (auto& batch : request.batches) visit(batch);
    }
  }
}

// How many records the application sends with the one of that value.
inline std::int32_t burst_at(const Client& client, std::int32_t value) {
  return std::clamp(client.config.count - value, 1, client.config.burst);
}
inline std::int32_t next_burst(const Client& client) { return burst_at(client, client.memory.next_value); }
inline std::int64_t batch_size(const Client& client) {
  return std::int64_t{client.config.batch_records} * client.context.config.record_bytes;
}

// A burst joins the last batch of its partition or begins a new one. Returns whether that wakes the sending thread,
// which is not told of a record in a batch that waits anyway (KafkaProducer.doSend).
bool append(Client& client, PartitionId partition, std::int32_t value);
// The same, if has_open_batch().
bool append_to_open_batch(Client& client, PartitionId partition, std::int32_t value);
// Can the next record join a batch that is there already?
bool has_open_batch(const Client& client, PartitionId partition, std::int32_t value);

bool has_leaderless_batch(const Client& client);  // one whose partition has no known leader
// Counts the batches of each partition, for the partitioner.
void note_queues(Client& client);
// Of those that wait; nullptr: there is none.
const ProducerBatch* first_batch(const ProducerMemory& memory, PartitionId partition);
// The timers after which a partition's first batch can be sent (ReadyCheckResult.nextReadyCheckDelayMs).
SmallVec<TimerKey, 1> ready_timers(const Client& client);
inline bool is_done_waiting(const ProducerBatch& batch) { return batch.retry_slot < 0 && !batch.lingering; }
// Is there a batch that `broker` should have by now? It may have to wait for its sequence all the same.
bool has_ready_batch(const Client& client, NodeId broker);
// Takes the first batch of every partition that `broker` leads, as far as they can be sent.
SmallVec<ProducerBatch, 1> drain(Client& client, NodeId broker);

// A batch has failed and is sent again after a back-off.
void queue_again(Client& client, ProducerBatch batch);
// A timer or a new leader ends the back-off.
void end_retry_backoff(Client& client, std::int16_t slot);
void end_retry_backoffs(Client& client, PartitionId partition);
void end_linger(Client& client, std::int32_t partition_number);

}  // namespace model
