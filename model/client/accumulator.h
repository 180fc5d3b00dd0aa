// The batches of a producer that wait to be sent: which of them a request takes, and when a failed one may be sent
// again (clients RecordAccumulator). How a batch ends is in outcomes.h, its sequence number in sequences.h, and where
// its records came from in partitioner.h. Used by the producer's files only.
#pragma once

#include <algorithm>
#include <cstddef>

#include "model/client/producer.h"
#include "model/data/sizes.h"

namespace model {

// One step of one producer.
struct Client {
  const Context& context;
  const ProducerConfig& config;
  NodeId id;
  ProducerMemory& memory;
};

// The number of a partition within its topic.
inline std::int32_t number_of(const Client& client, PartitionId partition) {
  return client.context.config.partitions[index(partition)].number;
}
// What a producer knows of a partition of its topic.
inline ProducerPartition& state_of(Client& client, PartitionId partition) {
  return client.memory.partitions[static_cast<std::size_t>(number_of(client, partition))];
}
inline const ProducerPartition& state_of(const Client& client, PartitionId partition) {
  return client.memory.partitions[static_cast<std::size_t>(number_of(client, partition))];
}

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
// The batch has no room for another burst.
inline bool is_full(const Client& client, const ProducerBatch& batch) {
  return (batch.count + client.config.burst) * record_bytes(client.context.config, client.config) > batch_size(client);
}
// The first and the last of those that wait; nullptr: there is none.
inline const ProducerBatch* first_batch(const ProducerMemory& memory, PartitionId partition) {
  for (const ProducerBatch& batch : memory.accumulated) {
    if (batch.partition == partition) return &batch;
  }
  return nullptr;
}
inline ProducerBatch* last_batch(ProducerMemory& memory, PartitionId partition) {
  for (ProducerBatch* batch = memory.accumulated.end(); batch != memory.accumulated.begin();) {
    if ((--batch)->partition == partition) return batch;
  }
  return nullptr;
}

// A burst joins the last batch of its partition or begins a new one. Returns whether that wakes the sending thread,
// which is not told of a record in a batch that waits anyway (KafkaProducer.doSend).
bool append(Client& client, PartitionId partition, std::int32_t value);
// The batch that the next record can join; nullptr: there is none.
[[gnu::always_inline]] inline ProducerBatch* open_batch(Client& client, PartitionId partition, std::int32_t value) {
  ProducerBatch* last = last_batch(client.memory, partition);
  if (last == nullptr || last->attempts != 0 || is_full(client, *last)) return nullptr;
  return last->first_value + last->count == value ? last : nullptr;
}
// The same as append, for the batch that open_batch has returned.
[[gnu::always_inline]] inline bool append_to(Client& client, ProducerBatch& batch, std::int32_t value) {
  batch.count += burst_at(client, value);
  if (!is_full(client, batch)) return first_batch(client.memory, batch.partition) != &batch;
  batch.lingering = false;
  return true;
}

// A batch waits whose partition has no known leader.
inline bool has_leaderless_batch(const Client& client) {
  const auto& queue = client.memory.accumulated;
  return has_any(queue,
                 [&](const ProducerBatch& batch) { return state_of(client, batch.partition).leader == kNoNode; });
}
// Counts the batches of each partition, for the partitioner.
inline void note_queues(Client& client) {
  for (ProducerPartition& partition : client.memory.partitions) {
    partition.queued_batches = std::min(partition.queued_batches, 0);
  }
  for (const ProducerBatch& batch : client.memory.accumulated) {
    std::int32_t& queued = state_of(client, batch.partition).queued_batches;
    queued = std::max(queued, 0) + 1;
  }
}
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
