#include "model/client/accumulator.h"

#include "model/client/sequences.h"
#include "model/rules/rules.h"

namespace model {

namespace {

// With max.in.flight.requests.per.connection=1 a partition is muted until the broker has answered, also if the batch
// has expired meanwhile.
bool is_muted(const Client& client, PartitionId partition) {
  if (client.config.max_in_flight != 1) return false;
  const auto is_of_partition = [&](const ProducerBatch& batch) { return batch.partition == partition; };
  for (const ProducerLink& link : client.memory.links) {
    for (const ProducerRequest& request : link.in_flight) {
      if (has_any(request.batches, is_of_partition)) return true;
      if (has_any(request.expired, is_of_partition)) return true;
    }
  }
  return false;
}

std::int16_t free_slot(const ProducerMemory& memory) {
  for (std::int16_t slot = 0;; ++slot) {
    const bool taken =
        has_any(memory.accumulated, [&](const ProducerBatch& batch) { return batch.retry_slot == slot; });
    if (!taken) return slot;
  }
}

void insert(SmallVec<ProducerBatch, 2>& batches, std::size_t at, const ProducerBatch& batch) {
  batches.push_back(batch);
  std::rotate(batches.begin() + at, batches.end() - 1, batches.end());
}

void stop_waiting(Client& client, ProducerBatch& batch) {
  if (batch.retry_slot < 0) return;
  client.context.disarm({TimerKind::produce_retry, static_cast<std::uint32_t>(batch.retry_slot)});
  batch.retry_slot = -1;
}

[[gnu::noinline]] void start_batch(Client& client, PartitionId partition, std::int32_t value, bool arms_linger) {
  ProducerBatch& batch = client.memory.accumulated.emplace_back();
  batch.partition = partition;
  batch.first_value = value;
  batch.count = burst_at(client, value);
  batch.created = client.context.clock.now();
  batch.queued = batch.created;
  batch.lingering = client.config.linger > Duration{} && !is_full(client, batch);
  if (batch.lingering && arms_linger) {
    const auto about = static_cast<std::uint32_t>(number_of(client, partition));
    client.context.arm({TimerKind::produce_linger, about}, client.config.linger);
  }
}

// The partitions that a broker leads, by number.
SmallVec<std::size_t, 8> led_by(const Client& client, NodeId broker) {
  SmallVec<std::size_t, 8> led;
  for (std::size_t number = 0; number != client.memory.partitions.size(); ++number) {
    if (client.memory.partitions[number].leader == broker) led.push_back(number);
  }
  return led;
}

// RecordAccumulator.drainIndex and nodesDrainIndex
std::int32_t& drain_turn(Client& client, NodeId broker) {
  auto& turns = client.memory.drain_turns;
  const std::size_t at = client.context.rules.drain_turns_by_broker ? static_cast<std::size_t>(broker) : 0;
  while (turns.size() <= at) turns.push_back(0);
  return turns[at];
}

void take(Client& client, ProducerBatch* batch, SmallVec<ProducerBatch, 1>& drained) {
  assign_sequence(client, *batch);
  batch->lingering = false;
  batch->sequence_was_reset = false;
  batch->leader_epoch = state_of(client, batch->partition).leader_epoch;
  drained.push_back(*batch);
  client.memory.accumulated.erase(batch);
}

}  // namespace

bool append(Client& client, PartitionId partition, std::int32_t value) {
  if (ProducerBatch* open = open_batch(client, partition, value)) return append_to(client, *open, value);
  // A batch of the model holds records that follow one another. One that would join a lingering batch in Kafka begins
  // its own, which waits no longer than that one.
  const ProducerBatch* last = last_batch(client.memory, partition);
  const bool waits_with_last = last != nullptr && last->lingering;
  if (!waits_with_last) end_linger(client, number_of(client, partition));
  start_batch(client, partition, value, !waits_with_last);
  return !waits_with_last;
}

SmallVec<TimerKey, 1> ready_timers(const Client& client) {
  SmallVec<TimerKey, 1> timers;
  for (const ProducerBatch& batch : client.memory.accumulated) {
    const PartitionId p = batch.partition;
    if (first_batch(client.memory, p) != &batch || state_of(client, p).leader == kNoNode || is_muted(client, p))
      continue;
    if (batch.retry_slot >= 0)
      timers.push_back({TimerKind::produce_retry, static_cast<std::uint32_t>(batch.retry_slot)});
    if (batch.lingering)
      timers.push_back({TimerKind::produce_linger, static_cast<std::uint32_t>(number_of(client, p))});
  }
  return timers;
}

bool has_ready_batch(const Client& client, NodeId broker) {
  for (const ProducerBatch& batch : client.memory.accumulated) {
    const PartitionId p = batch.partition;
    if (state_of(client, p).leader != broker || first_batch(client.memory, p) != &batch) continue;
    if (is_done_waiting(batch) && !is_muted(client, p)) return true;
  }
  return false;
}

// RecordAccumulator.drainBatchesForOneNode. A partition that must wait for its sequences ends the round. With a turn
// for each broker the next round begins with that partition again, so it holds up those behind it.
SmallVec<ProducerBatch, 1> drain(Client& client, NodeId broker) {
  SmallVec<ProducerBatch, 1> drained;
  const SmallVec<std::size_t, 8> led = led_by(client, broker);
  std::int32_t& turn = drain_turn(client, broker);
  const std::size_t start = static_cast<std::size_t>(turn) % led.size();
  std::size_t at = start;
  do {
    const auto number = static_cast<std::int32_t>(led[at]);
    const PartitionId partition = client.context.config.partition_of(client.config.topic, number);
    const std::size_t next = at + 1 == led.size() ? 0 : at + 1;
    turn = static_cast<std::int32_t>(client.context.rules.drain_turns_by_broker ? at : next);
    at = next;
    auto& queue = client.memory.accumulated;
    const ProducerBatch* first = first_batch(client.memory, partition);
    if (first == nullptr || first->retry_slot >= 0 || is_muted(client, partition)) continue;
    if (waits_for_sequences(client, *first)) break;
    take(client, queue.begin() + (first - queue.begin()), drained);
  } while (at != start);
  return drained;
}

// RecordAccumulator.reenqueue: batches with sequences return to their place in the order. A batch without one goes
// before all others of its partition, so several failed batches are sent in reverse order, as in Kafka.
void queue_again(Client& client, ProducerBatch batch) {
  const Rules& rules = client.context.rules;
  ++batch.attempts;
  batch.queued = client.context.clock.now();
  if (!rules.retries_keep_sequence) batch.first_sequence = -1;
  const bool has_new_leader = state_of(client, batch.partition).leader_epoch > batch.leader_epoch;
  if (!has_new_leader || !rules.new_leader_ends_retry_backoff) {
    batch.retry_slot = free_slot(client.memory);
    const Backoff wait = backoff(client.config.retry_backoff, client.config.retry_backoff_max, batch.attempts - 1);
    client.context.arm({TimerKind::produce_retry, static_cast<std::uint32_t>(batch.retry_slot)}, wait.shortest,
                       wait.longest);
  }
  auto& queue = client.memory.accumulated;
  std::size_t at = 0;
  for (; at != queue.size(); ++at) {
    if (queue[at].partition != batch.partition) continue;
    if (queue[at].first_sequence < 0 || queue[at].first_sequence >= batch.first_sequence) break;
  }
  insert(queue, at, batch);
}

void end_retry_backoff(Client& client, std::int16_t slot) {
  for (ProducerBatch& batch : client.memory.accumulated) {
    if (batch.retry_slot == slot) batch.retry_slot = -1;
  }
}

void end_retry_backoffs(Client& client, PartitionId partition) {
  for (ProducerBatch& batch : client.memory.accumulated) {
    if (batch.partition == partition) stop_waiting(client, batch);
  }
}

void end_linger(Client& client, std::int32_t partition_number) {
  for (ProducerBatch& batch : client.memory.accumulated) {
    if (number_of(client, batch.partition) == partition_number) batch.lingering = false;
  }
}

}  // namespace model
