#include "scenarios/plan/librdkafka_checks.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <optional>

#include "model/base/lower_case.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/client_spelling.h"
#include "scenarios/plan/ignored_settings.h"

namespace scenarios {
namespace {

struct PropertyRange {
  std::string_view key;
  std::int32_t min = 0, max = 0;
};
struct PropertyWords {
  std::string_view key, words;  // separated by commas
};

// An alias has the row of the name that client_key_of returns. A key that only producers or only consumers model has a
// row too, because the other kind of client still checks its value.
constexpr auto kPropertyRanges = std::to_array<PropertyRange>({
    {"acks", -1, 1'000},
    {"api.version.fallback.ms", 0, 604'800'000},
    {"auto.commit.interval.ms", 0, 86'400'000},
    {"batch.num.messages", 1, 1'000'000},
    {"batch.size", 1, INT32_MAX},
    {"broker.address.ttl", 0, 86'400'000},
    {"compression.level", -1, 12},
    {"connections.max.idle.ms", 0, INT32_MAX},
    {"consume.callback.max.messages", 0, 1'000'000},
    {"coordinator.query.interval.ms", 1, 3'600'000},
    {"delivery.timeout.ms", 0, INT32_MAX},
    {"enabled_events", 0, INT32_MAX},
    {"fetch.error.backoff.ms", 0, 300'000},
    {"fetch.max.bytes", 0, 2'147'483'135},
    {"fetch.min.bytes", 0, INT32_MAX},
    {"fetch.queue.backoff.ms", 0, 300'000},
    {"fetch.wait.max.ms", 0, 300'000},
    {"heartbeat.interval.ms", 1, 3'600'000},
    {"internal.termination.signal", 0, 128},
    {"linger.ms", 0, 900'000},
    {"log_level", 0, 7},
    {"max.in.flight.requests.per.connection", 1, 1'000'000},
    {"max.partition.fetch.bytes", 1, 1'000'000'000},
    {"max.poll.interval.ms", 1, 86'400'000},
    {"max.poll.records", 1, INT32_MAX},
    {"message.copy.max.bytes", 0, 1'000'000'000},
    {"message.max.bytes", 1'000, 1'000'000'000},
    {"metadata.max.age.ms", 1, 86'400'000},
    {"metadata.recovery.rebootstrap.trigger.ms", 0, INT32_MAX},
    {"metadata.request.timeout.ms", 10, 900'000},
    {"offset.store.sync.interval.ms", -1, 86'400'000},
    {"queue.buffering.backpressure.threshold", 1, 1'000'000},
    {"queue.buffering.max.kbytes", 1, INT32_MAX},
    {"queue.buffering.max.messages", 0, INT32_MAX},
    {"queued.max.messages.kbytes", 1, 2'097'151},
    {"queued.min.messages", 1, 10'000'000},
    {"receive.message.max.bytes", 1'000, INT32_MAX},
    {"reconnect.backoff.jitter.ms", 0, 3'600'000},
    {"request.timeout.ms", 1, 900'000},
    {"retries", 0, INT32_MAX},
    {"sasl.kerberos.min.time.before.relogin", 0, 86'400'000},
    {"sasl.oauthbearer.assertion.claim.exp.seconds", 1, INT32_MAX},
    {"sasl.oauthbearer.assertion.claim.nbf.seconds", 0, INT32_MAX},
    {"session.timeout.ms", 1, 3'600'000},
    {"socket.blocking.max.ms", 1, 60'000},
    {"socket.max.fails", 0, 1'000'000},
    {"socket.receive.buffer.bytes", 0, 100'000'000},
    {"socket.send.buffer.bytes", 0, 100'000'000},
    {"statistics.interval.ms", 0, 86'400'000},
    {"sticky.partitioning.linger.ms", 0, 900'000},
    {"test.mock.broker.rtt", 0, 3'600'000},
    {"test.mock.num.brokers", 0, 10'000},
    {"topic.auto.commit.interval.ms", 10, 86'400'000},
    {"topic.compression.level", -1, 12},
    {"topic.consume.callback.max.messages", 0, 1'000'000},
    {"topic.metadata.propagation.max.ms", 0, 3'600'000},
    {"topic.metadata.refresh.fast.cnt", 0, 1'000},
    {"topic.metadata.refresh.fast.interval.ms", 1, 60'000},
    {"topic.offset.store.sync.interval.ms", -1, 86'400'000},
    {"transaction.timeout.ms", 1'000, INT32_MAX},
});

constexpr auto kPropertyWords = std::to_array<PropertyWords>({
    {"auto.offset.reset", "smallest, earliest, beginning, largest, latest, end, error"},
    {"broker.address.family", "any, v4, v6"},
    {"client.dns.lookup", "use_all_dns_ips, resolve_canonical_bootstrap_servers_only"},
    {"compression.type", "none, gzip, snappy, lz4, zstd"},
    {"group.protocol", "classic, consumer"},
    {"isolation.level", "read_uncommitted, read_committed"},
    {"offset.store.method", "none, file, broker"},
    {"partitioner", "random, consistent, consistent_random, murmur2, murmur2_random, fnv1a, fnv1a_random"},
    {"queuing.strategy", "fifo, lifo"},
    {"sasl.oauthbearer.assertion.algorithm", "RS256, ES256"},
    {"sasl.oauthbearer.grant.type", "client_credentials, urn:ietf:params:oauth:grant-type:jwt-bearer"},
    {"sasl.oauthbearer.metadata.authentication.type", "none, azure_imds, aws_iam"},
    {"sasl.oauthbearer.method", "default, oidc"},
    {"security.protocol", "plaintext, ssl, sasl_plaintext, sasl_ssl"},
    {"ssl.endpoint.identification.algorithm", "none, https"},
    {"topic.compression.codec", "none, gzip, snappy, lz4, zstd, inherit"},
    {"topic.compression.type", "none, gzip, snappy, lz4, zstd, inherit"},
    {"topic.offset.store.method", "file, broker"},
    {"topic.queuing.strategy", "fifo, lifo"},
});

constexpr auto kBooleanProperties = std::to_array<std::string_view>({
    "allow.auto.create.topics",
    "api.version.request",
    "auto.commit.enable",
    "check.crcs",
    "delivery.report.only.error",
    "enable.auto.commit",
    "enable.auto.offset.store",
    "enable.gapless.guarantee",
    "enable.idempotence",
    "enable.metrics.push",
    "enable.partition.eof",
    "enable.random.seed",
    "enable.sasl.oauthbearer.unsecure.jwt",
    "enable.sparse.connections",
    "enable.ssl.certificate.verification",
    "enable_sasl_queue",
    "log.connection.close",
    "log.queue",
    "log.thread.name",
    "produce.offset.report",
    "sasl.oauthbearer.assertion.claim.jti.include",
    "socket.keepalive.enable",
    "socket.nagle.disable",
    "topic.auto.commit.enable",
    "topic.enable.auto.commit",
    "topic.metadata.refresh.sparse",
    "topic.produce.offset.report",
});

constexpr std::string_view kDebugContexts =
    "generic, broker, topic, metadata, feature, queue, msg, protocol, cgrp, security, fetch, interceptor, plugin, "
    "consumer, admin, eos, mock, assignor, conf, telemetry, all";

// librdkafka reads an integer with strtol, so it accepts "0x10" and ignores whatever follows the digits.
std::optional<std::int32_t> leading_integer(const std::string& text) {
  char* end = nullptr;
  const auto number = static_cast<std::int32_t>(std::strtoll(text.c_str(), &end, 0));
  return end == text.c_str() ? std::nullopt : std::optional(number);
}

bool is_listed_word(std::string_view words, std::string_view text) {
  return std::ranges::any_of(comma_separated(words), [&](const std::string& word) {
    return model::lower_case(trimmed(word)) == model::lower_case(trimmed(text));
  });
}

bool is_debug_context(std::string_view text) {
  const std::string_view context = trimmed(text, " +-");
  return context.empty() || is_listed_word(kDebugContexts, context);
}

// Eager and cooperative assignors cannot be mixed.
bool are_compatible_assignors(std::string_view text) {
  bool has_eager = false, has_cooperative = false;
  for (const std::string& part : comma_separated(text)) {
    const std::string_view name = trimmed(part);
    if (name == "range" || name == "roundrobin") {
      has_eager = true;
    } else if (name == "cooperative-sticky") {
      has_cooperative = true;
    } else if (!name.empty()) {
      return false;
    }
  }
  return !has_eager || !has_cooperative;
}

// The settings that the user has written, by the names that client_key_of returns.
struct WrittenProperties {
  std::map<std::string_view, std::string> values;

  bool has(std::string_view key) const { return values.contains(key); }
  bool is(std::string_view key, std::string_view words) const {
    return has(key) && is_listed_word(words, values.at(key));
  }
  bool is_on(std::string_view key) const { return is(key, "true, t, 1"); }
  std::int64_t number(std::string_view key, std::int64_t otherwise) const {
    const std::optional<std::int32_t> value = has(key) ? leading_integer(values.at(key)) : std::nullopt;
    return value ? *value : otherwise;
  }
};

// These functions return a condition that the settings do not meet, or an empty text.
std::string unmet_by_transactions(const WrittenProperties& written) {
  if (written.has("enable.idempotence") && !written.is_on("enable.idempotence")) return "enable.idempotence is true";
  if (written.number("acks", -1) != -1) return "acks is all";
  if (written.number("retries", 1) < 1) return "retries is above 0";
  if (written.number("max.in.flight.requests.per.connection", 1) > 5) return "max.in.flight is at most 5";
  const std::int64_t timeout = written.number("transaction.timeout.ms", 60'000);
  if (written.number("socket.timeout.ms", 0) > timeout + 100)
    return "socket.timeout.ms is at most transaction.timeout.ms + 100";
  if (written.number("delivery.timeout.ms", 0) > timeout) return "message.timeout.ms is at most transaction.timeout.ms";
  if (!written.has("delivery.timeout.ms") && written.number("linger.ms", 0) >= timeout)
    return "linger.ms is below transaction.timeout.ms";
  return {};
}

std::string unmet_by_producer(const WrittenProperties& written) {
  if (written.has("transactional.id")) {
    if (const std::string unmet = unmet_by_transactions(written); !unmet.empty())
      return unmet + ", because transactional.id is set";
  } else if (!written.is_on("enable.idempotence")) {
    return written.is_on("enable.gapless.guarantee")
               ? "enable.idempotence is true, because enable.gapless.guarantee is set"
               : "";
  }
  if (written.number("queue.buffering.backpressure.threshold", 1) > 1)
    return "queue.buffering.backpressure.threshold is 1, because the producer is idempotent";
  if (written.is("queuing.strategy", "lifo") || written.is("topic.queuing.strategy", "lifo"))
    return "queuing.strategy is fifo, because the producer is idempotent";
  return {};
}

std::string unmet_by_consumer(const WrittenProperties& written) {
  for (const std::string_view key :
       {"session.timeout.ms", "partition.assignment.strategy", "group.protocol.type", "heartbeat.interval.ms"}) {
    if (written.has(key) && written.is("group.protocol", "consumer"))
      return "group.protocol is classic, because " + std::string(key) + " is set";
  }
  const std::int64_t message = written.number("message.max.bytes", 1'000'000);
  const std::int64_t queued = written.number("queued.max.messages.kbytes", 65'536) * 1'024;
  const std::int64_t fetch =
      written.number("fetch.max.bytes", std::max(std::min<std::int64_t>(52'428'800, queued), message));
  if (fetch < message) return "fetch.max.bytes is at least message.max.bytes";
  if (written.number("receive.message.max.bytes", INT64_MAX) < fetch + 512)
    return "receive.message.max.bytes is at least fetch.max.bytes + 512";
  return {};
}

}  // namespace

std::string advice_on_librdkafka_value(std::string_view key, std::string_view text) {
  key = client_key_of(model::Library::librdkafka, key);
  if (text.starts_with(kUnsavedValue) || (key == "acks" && is_listed_word("all", text))) return {};
  if (key == "debug" && !std::ranges::all_of(comma_separated(text), is_debug_context))
    return "write some of " + std::string(kDebugContexts);
  if (key == "partition.assignment.strategy" && !are_compatible_assignors(text))
    return "write range, roundrobin or both, or only cooperative-sticky";
  if ((key == "sasl.mechanism" || key == "sasl.mechanisms") &&
      trimmed(text).find_first_of(", ") != std::string_view::npos)
    return "write one mechanism";
  if (std::ranges::contains(kBooleanProperties, key) && !is_listed_word("true, t, 1, false, f, 0", text))
    return "write true or false";
  for (const PropertyWords& row : kPropertyWords) {
    if (row.key != key) continue;
    // The partitioner is a text that librdkafka compares exactly. An empty enumeration keeps its default.
    const bool is_listed = is_listed_word(row.words, text);
    const bool is_valid =
        key == "partitioner" ? is_listed && text == model::lower_case(text) : is_listed || text.empty();
    if (!is_valid) return "write one of " + std::string(row.words);
  }
  for (const PropertyRange& row : kPropertyRanges) {
    if (row.key != key) continue;
    const std::optional<std::int32_t> number =
        leading_integer(client_value_of(model::Library::librdkafka, key, SettingKind::integer, row.max, text));
    if (!number || *number < row.min || *number > row.max)
      return "write a number from " + std::to_string(row.min) + " to " + std::to_string(row.max);
  }
  return {};
}

std::string librdkafka_refusal(KeyOwner owner, const Value& config) {
  WrittenProperties written;
  for (const Member& member : config.members) {
    std::string& text = written.values[client_key_of(model::Library::librdkafka, member.key)];
    text = member.value.text;
    if (member.value.kind == Value::Kind::boolean) text = member.value.boolean ? "true" : "false";
  }
  const std::string unmet = owner == KeyOwner::producer ? unmet_by_producer(written) : unmet_by_consumer(written);
  return unmet.empty() ? "" : "librdkafka does not start unless " + unmet;
}

}  // namespace scenarios
