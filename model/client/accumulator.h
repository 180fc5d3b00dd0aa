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
  RecordNumbers& numbers;
  const LibraryRules& library() const { return library_rules(config.library); }
};

// The number of a partition within its topic.
inline std::int32_t number_of(const Client& client, PartitionId partition) {
  return client.context.config.partitions[index(partition)].number;
}
// send() has taken these records, which get the partition's next indexes.
inline Elsewhere number_records(Client& client, PartitionId partition, std::int32_t value, std::int32_t count) {
  report(client.context, RecordsSent{partition});
  return client.numbers.add(number_of(client, partition), value, count);
}
// What a producer knows of a partition of its topic.
inline ProducerPartition& state_of(Client& client, PartitionId partition) {
  return client.memory.partitions[static_cast<std::size_t>(number_of(client, partition))];
}
inline const ProducerPartition& state_of(const Client& client, PartitionId partition) {
  return client.memory.partitions[static_cast<std::size_t>(number_of(client, partition))];
}

template <typename Memory, typename Visit>
void for_each_batch_in_flight(Memory& memory, Visit visit) {
  for (auto& link : memory.links) {
    for (auto& request : link.in_flight) {
      for (auto& batch : request.batches) visit(batch);
    }
  }
}
// Visits every batch whose outcome the application has not been told: first those that wait. The time grows with the
// backlog, so a step of the producer must not use this.
template <typename Memory, typename Visit>
void for_each_batch(Memory& memory, Visit visit) {
  for (auto& partition : memory.partitions) {
    for (auto& batch : partition.accumulated) visit(batch);
  }
  for_each_batch_in_flight(memory, visit);
}
// Visits the waiting batches of a partition that have been sent before.
template <typename Partition, typename Visit>
void for_each_retried_batch(Partition& partition, Visit visit) {
  for (auto& batch : partition.accumulated) {
    if (batch.attempts == 0) return;
    visit(batch);
  }
}

// How many records the application sends with the one of that value.
inline std::int32_t burst_at(const Client& client, std::int32_t value) {
  return std::clamp(client.config.count - value, 1, client.config.burst);
}
inline std::int32_t next_burst(const Client& client) { return burst_at(client, client.memory.next_value); }
// The bytes that batch.size leaves for records.
inline std::int64_t batch_size(const Client& client) {
  return std::int64_t{client.config.batch_records} * client.context.config.record_bytes;
}
// The batch has no room for another burst.
inline bool is_full(const Client& client, const ProducerBatch& batch) {
  return (batch.count + client.config.burst) * record_bytes(client.context.config, client.config) > batch_size(client);
}

// A burst joins the last batch of its partition or begins a new one. Returns whether that wakes the sending thread,
// which is not told of a record in a batch that waits anyway (KafkaProducer.doSend).
bool append(Client& client, PartitionId partition, std::int32_t value);
// The batch that the next record can join; nullptr: there is none.
[[gnu::always_inline]] inline ProducerBatch* open_batch(Client& client, PartitionId partition) {
  auto& queue = state_of(client, partition).accumulated;
  if (queue.empty()) return nullptr;
  ProducerBatch& last = queue.back();
  if (last.attempts != 0 || is_full(client, last)) return nullptr;
  // A record that send() has refused (max.block.ms) has taken an index too.
  return end_index(last) == client.numbers.next_index(number_of(client, partition)) ? &last : nullptr;
}
// The same as append, for the batch that open_batch has returned.
[[gnu::always_inline]] inline bool append_to(Client& client, ProducerBatch& batch, std::int32_t value) {
  const std::int32_t count = burst_at(client, value);
  number_records(client, batch.partition, value, count);
  batch.count += count;
  if (!is_full(client, batch)) return &state_of(client, batch.partition).accumulated.front() != &batch;
  batch.lingering = false;
  return true;
}

// The timers after which a partition's first batch can be sent (ReadyCheckResult.nextReadyCheckDelayMs).
SmallVec<TimerKey, 1> ready_timers(const Client& client);
// RecordAccumulator.ready. Returns the brokers that should have a batch by now, in ascending order. Such a batch may
// still have to wait for its sequence. Also counts the batches for the partitioner, and asks for metadata if a batch
// has no leader.
SmallVec<NodeId, 8> ready_brokers(Client& client);
// Takes the first batch of every partition that `broker` leads, as far as they can be sent and together fit into
// max.request.size. A request takes its first batch whatever the size.
SmallVec<ProducerBatch, 1> drain(Client& client, NodeId broker);

// A batch has failed and is sent again after a back-off.
void queue_again(Client& client, ProducerBatch batch);
// A timer or a new leader ends the back-off.
void end_retry_backoff(Client& client, std::int16_t slot);
void end_retry_backoffs(Client& client, PartitionId partition);
void end_linger(ProducerPartition& partition);

}  // namespace model
