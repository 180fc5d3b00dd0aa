// What Kafka checks between the keys of one process when it starts.
#pragma once

#include <string>
#include <string_view>

#include <vector>
#include "model/config.h"

namespace scenarios {

// Empty, or why a broker with these settings would not start (KafkaConfig.validateValues).
std::string broker_conflict(const model::BrokerSettings& settings);

// The keys that the user has set, in any spelling. The defaults of the other keys give way to them.
using ExplicitKeys = std::vector<std::string_view>;
struct SettledProducer {
  std::string conflict;  // why the client refuses the keys that were set
  // What the real client refuses as well, but the model runs; what to write instead; and the key to change.
  std::string refusal, hint;
  std::string_view key;
};
// Turns idempotence off and raises the delivery timeout where their defaults conflict with other keys, as clients of
// that version do (ProducerConfig.postProcessAndValidateIdempotenceConfigs, KafkaProducer.configureInflightRequests and
// configureDeliveryTimeout).
SettledProducer settle_producer(model::ProducerConfig& producer, const ExplicitKeys& keys, std::string_view version);
// Gives a producer that is not settled yet the last of the `settings` ("key=value") for each key that
// settle_producer() reads, and settles it. A value that --set replaces thus leaves no trace in the other keys.
void settle_with_settings(model::ProducerConfig& producer, ExplicitKeys keys, const std::vector<std::string>& settings,
                          std::string_view version);
// Returns why the real consumer would not start, or an empty text. The model runs such a consumer.
std::string consumer_refusal(const model::ConsumerConfig& consumer);

}  // namespace scenarios
