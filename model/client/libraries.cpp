#include "model/client/libraries.h"

#include "model/base/crc.h"
#include "model/client/partitioner.h"
#include "model/data/sizes.h"

namespace model::librdkafka {
namespace {

template <typename Config>
Config common_defaults() {
  Config config;
  config.library = Library::librdkafka;
  config.request_timeout = seconds(60);
  config.reconnect_backoff = milliseconds(100);
  config.reconnect_backoff_max = seconds(10);
  config.socket_connection_setup_timeout = seconds(30);
  config.metadata_recovery_strategy = RecoveryStrategy::rebootstrap;
  return config;
}

}  // namespace

ProducerConfig producer_defaults() {
  auto producer = common_defaults<ProducerConfig>();
  producer.enable_idempotence = false;
  producer.max_in_flight = 1'000'000;
  producer.batch_records = static_cast<std::int32_t>((1'000'000 - kBatchHeaderBytes) / ClusterConfig{}.record_bytes);
  producer.linger = milliseconds(5);
  producer.delivery_timeout = seconds(300);
  producer.buffer_memory = std::int64_t{1} << 30;
  producer.buffer_records = 100'000;
  producer.max_block = {};
  producer.key_hash = KeyHash::consistent_random;
  producer.max_request_size = 1'000'000;
  return producer;
}

ConsumerConfig consumer_defaults() {
  auto consumer = common_defaults<ConsumerConfig>();
  consumer.fetch_error_backoff = milliseconds(500);
  return consumer;
}

}  // namespace model::librdkafka

namespace model {
namespace {

// librdkafka takes the magnitude of the signed hash, as Sarama does.
std::uint32_t fnv1a_of(std::string_view key) {
  std::uint32_t hash = 0x811c9dc5;
  for (const char byte : key) hash = (hash ^ static_cast<unsigned char>(byte)) * 0x01000193U;
  return hash >> 31U == 0 ? hash : -hash;
}

}  // namespace

std::int32_t partition_for_key(KeyHash hash, std::string_view key, std::int32_t partitions) {
  if (hash == KeyHash::murmur2 || hash == KeyHash::murmur2_random) return partition_for_key(key, partitions);
  const bool is_crc = hash == KeyHash::consistent || hash == KeyHash::consistent_random;
  return static_cast<std::int32_t>((is_crc ? crc_of<kCrc32>(key) : fnv1a_of(key)) %
                                   static_cast<std::uint32_t>(partitions));
}

}  // namespace model
