#include "model/client/partitioner.h"

#include <algorithm>

#include "model/rules/rules.h"

namespace model {

namespace {

// The partitioner keeps to a partition for batch.size bytes (BuiltInPartitioner). They count a header for each batch
// and a few bytes for each record. If every record has a batch of its own, about 230 small records are enough. If
// records share batches, because they wait behind a slow request, it takes more of them.
constexpr std::int32_t kBatchSize = 16'384;
constexpr std::int32_t kSmallRecord = 10;

using Numbers = SmallVec<std::int32_t, 8>;

// Those with a leader; if none has one, all of them.
Numbers candidates(const Client& client) {
  Numbers all, led;
  for (const ProducerPartition& partition : client.memory.partitions) {
    const auto number = static_cast<std::int32_t>(all.size());
    all.push_back(number);
    if (partition.leader != kNoNode) led.push_back(number);
  }
  return led.empty() ? all : led;
}

std::int32_t draw(const Client& client, const Numbers& from) {
  return from[client.context.choices.below(static_cast<std::uint32_t>(from.size()))];
}

PartitionId partition_at(const Client& client, std::int32_t number) {
  return client.context.config.partition_of(client.config.topic, number);
}

// DefaultPartitioner before KIP-480
[[gnu::noinline]] bool hand_over_in_turn(Client& client, std::int32_t value) {
  const Numbers numbers = candidates(client);
  std::int32_t& turn = client.memory.turn;
  if (turn < 0) {
    turn = static_cast<std::int32_t>(client.context.choices.below(static_cast<std::uint32_t>(numbers.size())));
  }
  client.memory.chosen = numbers[static_cast<std::size_t>(turn++) % numbers.size()];
  return append(client, partition_at(client, client.memory.chosen), value);
}

// StickyPartitionCache.nextPartition: never the same again, if there is another one.
void choose_another(Client& client) {
  Numbers others;
  const Numbers all = candidates(client);
  for (const std::int32_t number : all) {
    if (number != client.memory.chosen) others.push_back(number);
  }
  client.memory.chosen = draw(client, others.empty() ? all : others);
}

// KIP-480. A record that needs a new batch takes it to another partition, where an older one may be open still.
[[gnu::noinline]] bool hand_over_by_batch(Client& client, std::int32_t value) {
  const bool stays =
      client.memory.chosen >= 0 && open_batch(client, partition_at(client, client.memory.chosen)) != nullptr;
  if (!stays) choose_another(client);
  return append(client, partition_at(client, client.memory.chosen), value);
}

// BuiltInPartitioner.nextPartition: the longer the queue of a partition is, the more seldom it is chosen. This needs a
// batch in each partition to begin with (partitioner.adaptive.partitioning.enable).
void choose_by_queues(Client& client) {
  const Numbers numbers = candidates(client);
  const auto queued = [&](std::int32_t number) {
    return client.memory.partitions[static_cast<std::size_t>(number)].queued_batches;
  };
  std::int32_t longest = 0;
  for (const std::int32_t number : numbers) longest = std::max(longest, queued(number));
  const bool each_had_one = std::none_of(client.memory.partitions.begin(), client.memory.partitions.end(),
                                         [](const ProducerPartition& each) { return each.queued_batches < 0; });
  const auto weight = [&](std::int32_t number) {
    return static_cast<std::uint32_t>(each_had_one ? longest + 1 - queued(number) : 1);
  };
  std::uint32_t total = 0;
  for (const std::int32_t number : numbers) total += weight(number);
  const std::int32_t* chosen = numbers.begin();
  for (std::uint32_t drawn = client.context.choices.below(total); drawn >= weight(*chosen);) drawn -= weight(*chosen++);
  client.memory.chosen = *chosen;
  client.memory.chosen_bytes = 0;
}

// rd_kafka_msg_sticky_partition
[[gnu::noinline]] bool hand_over_by_time(Client& client, std::int32_t value) {
  ProducerMemory& memory = client.memory;
  if (client.config.key_hash >= KeyHash::murmur2) {
    memory.chosen = partition_for_key(client.config.key_hash, "", static_cast<std::int32_t>(memory.partitions.size()));
  } else if (memory.chosen < 0 || client.context.clock.has_elapsed(memory.chosen_at, client.config.linger * 2)) {
    memory.chosen = draw(client, candidates(client));
    memory.chosen_at = client.context.clock.now();
  }
  return append(client, partition_at(client, memory.chosen), value);
}

// KIP-794
bool hand_over_by_bytes(Client& client, std::int32_t value) {
  ProducerMemory& memory = client.memory;
  const bool has_size = client.config.record_bytes > 0;
  const std::int64_t bytes =
      has_size ? std::int64_t{client.config.record_bytes} * burst_at(client, value) : kSmallRecord;
  const std::int64_t stays_for = has_size ? kBatchHeaderBytes + batch_size(client) : kBatchSize;
  if (memory.chosen < 0 || memory.chosen_bytes >= 2 * stays_for) [[unlikely]]
    choose_by_queues(client);
  if (ProducerBatch* open = open_batch(client, partition_at(client, memory.chosen))) [[likely]] {
    memory.chosen_bytes += bytes;
    return append_to(client, *open, value);
  }
  // It changes the partition only when a batch is full, so that it leaves no half-filled batch.
  if (memory.chosen_bytes >= stays_for) choose_by_queues(client);
  memory.chosen_bytes += kBatchHeaderBytes + bytes;
  return append(client, partition_at(client, memory.chosen), value);
}

}  // namespace

// MurmurHash2 (A. Appleby) with Kafka's seed.
std::int32_t partition_for_key(std::string_view key, std::int32_t partitions) {
  constexpr std::uint32_t kSeed = 0x9747b28c, kFactor = 0x5bd1e995;
  const auto word_of = [](std::string_view bytes) {
    std::uint32_t word = 0;
    for (std::size_t i = bytes.size(); i-- > 0;) word = word << 8U | static_cast<unsigned char>(bytes[i]);
    return word;
  };
  std::uint32_t hash = kSeed ^ static_cast<std::uint32_t>(key.size());
  for (; key.size() >= 4; key.remove_prefix(4)) {
    const std::uint32_t word = word_of(key.substr(0, 4)) * kFactor;
    hash = (hash * kFactor) ^ ((word ^ (word >> 24U)) * kFactor);
  }
  if (!key.empty()) hash = (hash ^ word_of(key)) * kFactor;
  hash = (hash ^ (hash >> 13U)) * kFactor;
  return static_cast<std::int32_t>((hash ^ (hash >> 15U)) & 0x7fffffffU) % partitions;
}

std::optional<std::int32_t> tied_partition(const Client& client) {
  const std::vector<std::int32_t>& tied = client.config.partitions;
  if (tied.empty()) return std::nullopt;
  return tied[static_cast<std::size_t>(client.memory.next_value / client.config.burst) % tied.size()];
}

bool hand_over(Client& client) {
  const std::optional<std::int32_t> tied = tied_partition(client);
  const std::int32_t value = client.memory.next_value;
  client.memory.next_value += next_burst(client);
  if (tied) return append(client, partition_at(client, *tied), value);
  if (client.library().partitioner_sticks_by_time) return hand_over_by_time(client, value);
  switch (client.context.rules.partitioner) {
    case Partitioner::in_turn:
      return hand_over_in_turn(client, value);
    case Partitioner::by_batch:
      return hand_over_by_batch(client, value);
    case Partitioner::by_bytes:
      break;
  }
  return hand_over_by_bytes(client, value);
}

}  // namespace model
