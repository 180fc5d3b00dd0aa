#include "model/client/accumulator.h"

#include <span>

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
  SmallVec<bool, 64> taken;
  for (const std::uint32_t number : memory.busy.numbers) {
    for_each_retried_batch(memory.partitions[number], [&](const ProducerBatch& batch) {
      if (batch.retry_slot < 0) return;
      const auto slot = static_cast<std::size_t>(batch.retry_slot);
      while (taken.size() <= slot) taken.push_back(false);
      taken[slot] = true;
    });
  }
  return static_cast<std::int16_t>(std::find(taken.begin(), taken.end(), false) - taken.begin());
}

void stop_waiting(Client& client, ProducerBatch& batch) {
  if (batch.retry_slot < 0) return;
  client.context.disarm({TimerKind::produce_retry, static_cast<std::uint32_t>(batch.retry_slot)});
  batch.retry_slot = -1;
}

void note_busy(Client& client, PartitionId partition) {
  auto& busy = client.memory.busy.numbers;
  const auto number = static_cast<std::uint32_t>(number_of(client, partition));
  if (std::binary_search(busy.begin(), busy.end(), number)) return;
  busy.push_back(number);
  std::rotate(std::lower_bound(busy.begin(), busy.end() - 1, number), busy.end() - 1, busy.end());
}

[[gnu::noinline]] void start_batch(Client& client, PartitionId partition, std::int32_t value) {
  ProducerPartition& state = state_of(client, partition);
  end_linger(state);
  note_busy(client, partition);
  ProducerBatch& batch = state.accumulated.push_back({});
  batch.partition = partition;
  batch.first_value = value;
  batch.count = burst_at(client, value);
  batch.elsewhere = number_records(client, partition, value, batch.count);
  batch.created = client.context.clock.now();
  batch.queued = batch.created;
  batch.lingering = client.config.linger > Duration{} && !is_full(client, batch);
  if (batch.lingering) {
    const auto about = static_cast<std::uint32_t>(number_of(client, partition));
    client.context.arm({TimerKind::produce_linger, about}, client.config.linger);
  }
}

// The partitions that a broker leads, by number.
std::span<const std::uint32_t> led_by(Client& client, NodeId broker) {
  auto& all = client.memory.busy.by_leader;
  const auto leader_of = [&](std::uint32_t number) { return client.memory.partitions[number].leader; };
  if (all.empty()) {
    SmallVec<std::pair<NodeId, std::uint32_t>, 8> pairs;
    for (std::uint32_t number = 0; number != client.memory.partitions.size(); ++number)
      pairs.push_back({leader_of(number), number});
    std::sort(pairs.begin(), pairs.end());
    for (const auto& pair : pairs) all.push_back(pair.second);
  }
  return {std::ranges::lower_bound(all, broker, {}, leader_of), std::ranges::upper_bound(all, broker, {}, leader_of)};
}

// RecordAccumulator.drainIndex and nodesDrainIndex
std::int32_t& drain_turn(Client& client, NodeId broker) {
  auto& turns = client.memory.drain_turns;
  const std::size_t at = client.context.rules.drain_turns_by_broker ? static_cast<std::size_t>(broker) : 0;
  while (turns.size() <= at) turns.push_back(0);
  return turns[at];
}

ProducerBatch take_first(Client& client, ProducerPartition& partition) {
  ProducerBatch& batch = partition.accumulated.front();
  assign_sequence(client, batch);
  batch.lingering = false;
  batch.sequence_was_reset = false;
  batch.leader_epoch = partition.leader_epoch;
  return partition.accumulated.take(&batch);
}

bool has_too_many_in_flight(const Client& client, PartitionId partition) {
  if (!client.config.enable_idempotence || client.library().records_in_flight == 0) return false;
  std::int32_t records = 0;
  for_each_batch_in_flight(
      client.memory, [&](const ProducerBatch& batch) { records += batch.partition == partition ? batch.count : 0; });
  return records >= client.library().records_in_flight;
}

}  // namespace

bool append(Client& client, PartitionId partition, std::int32_t value) {
  if (ProducerBatch* open = open_batch(client, partition)) return append_to(client, *open, value);
  start_batch(client, partition, value);
  return true;
}

SmallVec<TimerKey, 1> ready_timers(const Client& client) {
  SmallVec<TimerKey, 1> timers;
  for (const ProducerPartition& partition : client.memory.partitions) {
    if (partition.accumulated.empty() || partition.leader == kNoNode) continue;
    const ProducerBatch& batch = partition.accumulated.front();
    if (is_muted(client, batch.partition)) continue;
    if (batch.retry_slot >= 0)
      timers.push_back({TimerKind::produce_retry, static_cast<std::uint32_t>(batch.retry_slot)});
    if (batch.lingering)
      timers.push_back({TimerKind::produce_linger, static_cast<std::uint32_t>(number_of(client, batch.partition))});
  }
  return timers;
}

SmallVec<NodeId, 8> ready_brokers(Client& client) {
  SmallVec<NodeId, 8> ready;
  auto& busy = client.memory.busy.numbers;
  std::size_t kept = 0;
  for (const std::uint32_t number : busy) {
    ProducerPartition& partition = client.memory.partitions[number];
    if (partition.accumulated.empty()) {
      partition.queued_batches = std::min(partition.queued_batches, 0);
      continue;
    }
    busy[kept++] = number;
    partition.queued_batches = static_cast<std::int32_t>(partition.accumulated.size());
    const ProducerBatch& first = partition.accumulated.front();
    if (partition.leader == kNoNode) {
      client.memory.metadata_needed = true;
    } else if (first.retry_slot < 0 && !first.lingering && !ready.contains(partition.leader) &&
               !is_muted(client, first.partition)) {
      ready.push_back(partition.leader);
    }
  }
  while (busy.size() > kept) busy.pop_back();
  if (ready.size() > 1) std::sort(ready.begin(), ready.end());
  return ready;
}

// RecordAccumulator.drainBatchesForOneNode. A partition that must wait for its sequences ends the round, and so does a
// batch that does not fit. With a turn for each broker the next round begins with that partition again, so it holds up
// those behind it.
SmallVec<ProducerBatch, 1> drain(Client& client, NodeId broker) {
  SmallVec<ProducerBatch, 1> drained;
  const std::span<const std::uint32_t> led = led_by(client, broker);
  const auto& busy = client.memory.busy.numbers;
  const auto place_in = [](const auto& numbers, std::uint32_t number) {
    return static_cast<std::size_t>(std::ranges::lower_bound(numbers, number) - numbers.begin());
  };
  std::int32_t& turn = drain_turn(client, broker);
  const std::size_t start = static_cast<std::size_t>(turn) % led.size(), first_busy = place_in(busy, led[start]);
  std::size_t last = (start == 0 ? led.size() : start) - 1;  // where the round ends
  std::int64_t bytes = 0;
  bool keeps_turn = client.context.rules.drain_turns_by_broker;
  for (std::size_t i = first_busy; i < first_busy + busy.size(); ++i) {
    const std::uint32_t number = busy[i < busy.size() ? i : i - busy.size()];
    ProducerPartition& partition = client.memory.partitions[number];
    if (partition.leader != broker || partition.accumulated.empty()) continue;
    const ProducerBatch& first = partition.accumulated.front();
    if (first.retry_slot >= 0 || is_muted(client, first.partition)) continue;
    if (client.library().sends_one_partition) {
      if (first.lingering || waits_for_sequences(client, first) || has_too_many_in_flight(client, first.partition))
        continue;
      turn = static_cast<std::int32_t>(place_in(led, number) + 1);
      drained.push_back(take_first(client, partition));
      return drained;
    }
    bytes += kBatchHeaderBytes + first.count * record_bytes(client.context.config, client.config);
    const bool overfills = bytes > client.config.max_request_size && !drained.empty();
    if (overfills || waits_for_sequences(client, first)) {
      keeps_turn |= overfills && !client.context.rules.oversized_batch_loses_turn;
      last = place_in(led, number);
      break;
    }
    drained.push_back(take_first(client, partition));
  }
  turn = static_cast<std::int32_t>(keeps_turn ? last : (last + 1) % led.size());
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
  auto& queue = state_of(client, batch.partition).accumulated;
  std::size_t at = 0;
  while (at != queue.size() && queue[at].first_sequence >= 0 && queue[at].first_sequence < batch.first_sequence) ++at;
  while (client.library().retries_keep_order && at != queue.size() && queue[at].attempts > 0 &&
         queue[at].first_value < batch.first_value)
    ++at;
  queue.insert(at, batch);
  note_busy(client, batch.partition);
}

void end_retry_backoff(Client& client, std::int16_t slot) {
  for (const std::uint32_t number : client.memory.busy.numbers) {
    for_each_retried_batch(client.memory.partitions[number], [&](ProducerBatch& batch) {
      if (batch.retry_slot == slot) batch.retry_slot = -1;
    });
  }
}

void end_retry_backoffs(Client& client, PartitionId partition) {
  for_each_retried_batch(state_of(client, partition), [&](ProducerBatch& batch) { stop_waiting(client, batch); });
}

void end_linger(ProducerPartition& partition) {
  if (!partition.accumulated.empty()) partition.accumulated.back().lingering = false;
}

}  // namespace model
