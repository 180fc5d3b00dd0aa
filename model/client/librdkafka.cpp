#include "model/client/librdkafka.h"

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
  producer.key_hash = KeyHash::crc32;
  return producer;
}

ConsumerConfig consumer_defaults() {
  auto consumer = common_defaults<ConsumerConfig>();
  consumer.fetch_error_backoff = milliseconds(500);
  return consumer;
}

std::int32_t partition_for_key(std::string_view key, std::int32_t partitions) {
  constexpr std::uint32_t kPolynomial = 0xedb88320;  // CRC-32 of IEEE 802.3, reflected
  std::uint32_t crc = ~0U;
  for (const char byte : key) {
    crc ^= static_cast<unsigned char>(byte);
    for (int bit = 0; bit < 8; ++bit) crc = (crc >> 1U) ^ ((crc & 1U) * kPolynomial);
  }
  return static_cast<std::int32_t>(~crc % static_cast<std::uint32_t>(partitions));
}

}  // namespace model::librdkafka
