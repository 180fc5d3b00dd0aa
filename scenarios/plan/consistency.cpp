#include "scenarios/plan/consistency.h"

#include <cstdint>
#include <optional>

#include "model/client/libraries.h"
#include "model/rules/changes.h"
#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/client_spelling.h"

namespace scenarios {
namespace {

bool has_change(std::string_view version, std::string_view id) {
  const std::optional<model::Release> release = model::nearest_release(version);
  const model::Change* change = model::find_change(id);
  return release && change != nullptr && model::has(*release, *change);
}

template <typename Client>
std::string backoff_refusal(const Client& client) {
  if (client.reconnect_backoff_max >= client.reconnect_backoff) return {};
  return "librdkafka does not start unless reconnect.backoff.max.ms is at least reconnect.backoff.ms";
}

}  // namespace

std::string consumer_refusal(const model::ConsumerConfig& consumer) {
  if (consumer.library == model::Library::java) {
    const bool is_late = !consumer.group_id.empty() && consumer.heartbeat_interval >= consumer.session_timeout;
    return is_late ? "a Java consumer does not start unless heartbeat.interval.ms is below session.timeout.ms" : "";
  }
  if (consumer.max_poll_interval < consumer.session_timeout)
    return "librdkafka does not start unless max.poll.interval.ms is at least session.timeout.ms";
  if (consumer.fetch_min_bytes > 100'000'000) return "librdkafka does not start with fetch.min.bytes above 100000000";
  if (consumer.max_partition_fetch_bytes > 1'000'000'000)
    return "librdkafka does not start with max.partition.fetch.bytes above 1000000000";
  return backoff_refusal(consumer);
}

std::string broker_conflict(const model::BrokerSettings& settings) {
  if (settings.replica_fetch_wait_max > settings.replica_socket_timeout) {
    return "replica.socket.timeout.ms must be at least replica.fetch.wait.max.ms";
  }
  if (settings.replica_fetch_wait_max > settings.replica_lag_time_max) {
    return "replica.fetch.wait.max.ms must be at most replica.lag.time.max.ms, or ISRs change all the time";
  }
  return {};
}

SettledProducer settle_producer(model::ProducerConfig& producer, const ExplicitKeys& keys, std::string_view version) {
  constexpr std::int32_t kInFlightMax = 5;
  SettledProducer settled;
  const bool is_java = producer.library == model::Library::java;
  constexpr std::string_view kInFlight = "max.in.flight.requests.per.connection";
  const auto is_set = [&](std::string_view key) {
    return model::has_any(keys,
                          [&](std::string_view written) { return client_key_of(producer.library, written) == key; });
  };
  const bool is_demanded = is_set("enable.idempotence");
  if (producer.enable_idempotence) {
    const std::int32_t most = has_change(version, "KAFKA-5494") ? kInFlightMax : 1;
    const bool is_default =
        !is_set(kInFlight) &&
        producer.max_in_flight ==
            (is_java ? model::ProducerConfig{} : model::librdkafka::producer_defaults()).max_in_flight;
    if (is_default) producer.max_in_flight = most;
    const bool is_too_much = producer.max_in_flight > most;
    std::string& conflict = settled.conflict;
    if (producer.acks != model::Acks::all) conflict = "enable.idempotence needs acks \"all\"";
    if (producer.retries == 0) conflict = "enable.idempotence needs retries above 0";
    if (producer.max_in_flight > kInFlightMax) {
      conflict = "enable.idempotence needs max.in.flight.requests.per.connection of at most 5";
    }
    if (!conflict.empty()) producer.enable_idempotence = false;
    if (!is_demanded) conflict.clear();
    if (is_too_much && conflict.empty() && (is_demanded || has_change(version, "KAFKA-17927"))) {
      settled.key = kInFlight;
      settled.refusal =
          "a producer of Kafka " + std::string(version) +
          " does not start with max.in.flight.requests.per.connection=" + std::to_string(producer.max_in_flight) +
          " unless enable.idempotence is false; the model runs it " +
          (producer.enable_idempotence ? "anyway" : "without idempotence");
      settled.hint = "set it to at most " + std::to_string(most) + ", or enable.idempotence to false";
    }
  }
  if (!is_java) {
    if (producer.delivery_timeout <= producer.linger) {  // rd_kafka_conf_finalize
      if (is_set("linger.ms") || producer.linger != model::librdkafka::producer_defaults().linger)
        settled.conflict = "message.timeout.ms must be greater than linger.ms";
      producer.linger = producer.delivery_timeout - model::milliseconds(1);
    }
    settled.refusal = backoff_refusal(producer);
    return settled;
  }
  const model::Duration least = std::min(producer.linger + producer.request_timeout, model::seconds(86'400));
  if (producer.delivery_timeout < least) {
    if (is_set("delivery.timeout.ms")) {
      settled.conflict = "delivery.timeout.ms must be at least linger.ms + request.timeout.ms";
    }
    producer.delivery_timeout = least;
  }
  return settled;
}

void settle_with_settings(model::ProducerConfig& producer, ExplicitKeys keys, const std::vector<std::string>& settings,
                          std::string_view version) {
  for (const std::string_view key : {"acks", "delivery.timeout.ms", "enable.idempotence", "linger.ms",
                                     "max.in.flight.requests.per.connection", "request.timeout.ms", "retries"}) {
    const std::optional<std::string> value = last_producer_value(settings, producer.library, key);
    if (value && apply_key(version, key, *value, producer).message.empty()) keys.push_back(key);
  }
  settle_producer(producer, keys, version);
}

}  // namespace scenarios
