// Kafka's keys that the model implements, with the member that each sets.
//
// To add a Kafka setting:
// Add the setting to model/config.h, scenarios/plan/setting_tables.cpp and scenarios/write/random_cluster.cpp. In
// model/rules/changes.cpp, record which releases introduced it or changed its default. If it affects how long an
// election takes, add it to `times_of` in tools/cluster_files/stories/cluster_sketch.cpp and to
// from_cluster_runs_test.
// defaults_oracle_test compares the defaults with Kafka's configuration classes. With ACCEPT=1, it regenerates the
// lists of ignored keys. Add a key that those classes lack to scenarios/plan/unmodelled_keys.cpp, so that it is not
// taken for a misspelling. If an ignored key concerns replication, add it to `kReplicationKeys` in
// tools/cluster_files/readers/node_file.cpp, so that `new --from` warns.
#include <algorithm>
#include <limits>
#include <type_traits>
#include <utility>

#include "model/client/libraries.h"
#include "model/data/sizes.h"
#include "scenarios/plan/settings.h"

namespace scenarios {
namespace {

using model::BrokerSettings;
using model::ConsumerConfig;
using model::Duration;
using model::ProducerConfig;
using model::QuorumSettings;
using model::TopicConfig;

constexpr std::int64_t kInt = std::numeric_limits<std::int32_t>::max();
constexpr std::int64_t kDayMs = 86'400'000;

// One row per kind of member; the member pointer gives both setter and getter.
template <typename Owner, Duration Owner::*kMember>
constexpr Setting<Owner> ms(std::string_view key, std::int64_t min = 1, std::int64_t max = kDayMs) {
  return {key,
          SettingKind::milliseconds,
          min,
          max,
          [](Owner& owner, std::int64_t value) { owner.*kMember = model::milliseconds(value); },
          [](const Owner& owner) { return (owner.*kMember).us / 1'000; }};
}
template <typename Owner, Duration Owner::*kMember>
constexpr Setting<Owner> secs(std::string_view key) {
  return {key,
          SettingKind::seconds,
          1,
          kDayMs / 1'000,
          [](Owner& owner, std::int64_t value) { owner.*kMember = model::seconds(value); },
          [](const Owner& owner) { return (owner.*kMember).us / 1'000'000; }};
}
template <typename Owner, std::int32_t Owner::*kMember>
constexpr Setting<Owner> integer(std::string_view key, std::int64_t min, std::int64_t max = kInt) {
  return {key,
          SettingKind::integer,
          min,
          max,
          [](Owner& owner, std::int64_t value) { owner.*kMember = static_cast<std::int32_t>(value); },
          [](const Owner& owner) { return static_cast<std::int64_t>(owner.*kMember); }};
}
template <typename Owner, bool Owner::*kMember>
constexpr Setting<Owner> boolean(std::string_view key) {
  return {key,
          SettingKind::boolean,
          0,
          1,
          [](Owner& owner, std::int64_t value) { owner.*kMember = value != 0; },
          [](const Owner& owner) { return static_cast<std::int64_t>(owner.*kMember ? 1 : 0); }};
}

// Bytes: beyond 32 bits.
template <typename Owner, std::int64_t Owner::*kMember>
constexpr Setting<Owner> bytes(std::string_view key, std::int64_t min, std::int64_t max = std::int64_t{1} << 53) {
  return {key,
          SettingKind::integer,
          min,
          max,
          [](Owner& owner, std::int64_t value) { owner.*kMember = value; },
          [](const Owner& owner) { return owner.*kMember; }};
}

// An enumeration whose values are the places of its words.
template <typename Owner, auto kMember>
constexpr Setting<Owner> word(std::string_view key, std::span<const std::string_view> words) {
  using Word = std::remove_cvref_t<decltype(std::declval<Owner>().*kMember)>;
  return {key,
          SettingKind::word,
          0,
          static_cast<std::int64_t>(words.size()) - 1,
          [](Owner& owner, std::int64_t value) { owner.*kMember = static_cast<Word>(value); },
          [](const Owner& owner) { return static_cast<std::int64_t>(owner.*kMember); },
          words};
}

template <typename Owner>
constexpr Setting<Owner> lenient(Setting<Owner> row) {
  row.was_ignored = true;
  return row;
}

constexpr std::string_view kRecoveryStrategies[] = {"none", "rebootstrap"};  // in the order of model::RecoveryStrategy
// In the order of model::ReplicaSelector. Kafka's default, no class at all, is what the first does.
constexpr std::string_view kSelectors[] = {"org.apache.kafka.common.replica.LeaderSelector",
                                           "org.apache.kafka.common.replica.RackAwareReplicaSelector"};
constexpr std::string_view kOffsetResets[] = {"latest", "earliest", "none"};  // in the order of model::OffsetReset

using B = BrokerSettings;
constexpr Setting<B> kBrokerSettings[] = {
    boolean<B, &B::auto_leader_rebalance_enable>("auto.leader.rebalance.enable"),
    boolean<B, &B::controlled_shutdown_enable>("controlled.shutdown.enable"),
    integer<B, &B::controlled_shutdown_max_retries>("controlled.shutdown.max.retries", 0),
    ms<B, &B::controlled_shutdown_retry_backoff>("controlled.shutdown.retry.backoff.ms"),
    ms<B, &B::controller_socket_timeout>("controller.socket.timeout.ms"),
    bytes<B, &B::follower_replication_throttled_rate>("follower.replication.throttled.rate", 0, model::kUnthrottled),
    lenient(ms<B, &B::group_initial_rebalance_delay>("group.initial.rebalance.delay.ms", 0, kInt)),
    lenient(ms<B, &B::group_max_session_timeout>("group.max.session.timeout.ms", 0, kInt)),
    lenient(ms<B, &B::group_min_session_timeout>("group.min.session.timeout.ms", 0, kInt)),
    secs<B, &B::leader_imbalance_check_interval>("leader.imbalance.check.interval.seconds"),
    integer<B, &B::leader_imbalance_per_broker_percentage>("leader.imbalance.per.broker.percentage", 0, 100),
    bytes<B, &B::leader_replication_throttled_rate>("leader.replication.throttled.rate", 0, model::kUnthrottled),
    bytes<B, &B::log_flush_interval_messages>("log.flush.interval.messages", 1, model::kNoFlush),
    bytes<B, &B::log_flush_interval_ms>("log.flush.interval.ms", 0, model::kNoFlush),
    bytes<B, &B::log_flush_scheduler_interval_ms>("log.flush.scheduler.interval.ms", 1, model::kNoFlush),
    lenient(integer<B, &B::message_max_bytes>("message.max.bytes", 0)),
    integer<B, &B::min_insync_replicas>("min.insync.replicas", 1),
    integer<B, &B::num_replica_fetchers>("num.replica.fetchers", 1, 64),
    ms<B, &B::replica_fetch_backoff>("replica.fetch.backoff.ms", 0),
    integer<B, &B::replica_fetch_max_bytes>("replica.fetch.max.bytes", 0),
    integer<B, &B::replica_fetch_min_bytes>("replica.fetch.min.bytes", 0),
    integer<B, &B::replica_fetch_response_max_bytes>("replica.fetch.response.max.bytes", 0),
    ms<B, &B::replica_fetch_wait_max>("replica.fetch.wait.max.ms", 0),
    ms<B, &B::replica_high_watermark_checkpoint_interval>("replica.high.watermark.checkpoint.interval.ms"),
    ms<B, &B::replica_lag_time_max>("replica.lag.time.max.ms"),
    word<B, &B::replica_selector_class>("replica.selector.class", kSelectors),
    ms<B, &B::replica_socket_timeout>("replica.socket.timeout.ms"),
    integer<B, &B::replication_quota_window_num>("replication.quota.window.num", 1, 100'000),
    integer<B, &B::replication_quota_window_size_seconds>("replication.quota.window.size.seconds", 1, 86'400),
    ms<B, &B::request_timeout>("request.timeout.ms"),
    ms<B, &B::socket_connection_setup_timeout_max>("socket.connection.setup.timeout.max.ms"),
    ms<B, &B::socket_connection_setup_timeout>("socket.connection.setup.timeout.ms"),
    boolean<B, &B::unclean_leader_election_enable>("unclean.leader.election.enable"),
    lenient(bytes<B, &B::zookeeper_connection_timeout_ms>("zookeeper.connection.timeout.ms", 1, kInt)),
    ms<B, &B::zookeeper_session_timeout>("zookeeper.session.timeout.ms"),
};

using Q = QuorumSettings;
constexpr Setting<Q> kQuorumSettings[] = {
    ms<Q, &Q::broker_heartbeat_interval>("broker.heartbeat.interval.ms"),
    ms<Q, &Q::broker_session_timeout>("broker.session.timeout.ms"),
    ms<Q, &Q::controller_quorum_append_linger>("controller.quorum.append.linger.ms", 0),
    ms<Q, &Q::controller_quorum_election_backoff_max>("controller.quorum.election.backoff.max.ms", 0),
    ms<Q, &Q::controller_quorum_election_timeout>("controller.quorum.election.timeout.ms"),
    ms<Q, &Q::controller_quorum_fetch_timeout>("controller.quorum.fetch.timeout.ms"),
    ms<Q, &Q::controller_quorum_request_timeout>("controller.quorum.request.timeout.ms"),
    ms<Q, &Q::controller_quorum_retry_backoff>("controller.quorum.retry.backoff.ms", 0),
    integer<Q, &Q::eligible_leader_replicas_version>("eligible.leader.replicas.version", 0, 1),
    ms<Q, &Q::initial_broker_registration_timeout>("initial.broker.registration.timeout.ms"),
    integer<Q, &Q::kraft_version>("kraft.version", 0, 1),
    bytes<Q, &Q::metadata_log_max_record_bytes_between_snapshots>("metadata.log.max.record.bytes.between.snapshots", 1),
    ms<Q, &Q::metadata_log_max_snapshot_interval>("metadata.log.max.snapshot.interval.ms", 0),
    ms<Q, &Q::metadata_max_idle_interval>("metadata.max.idle.interval.ms", 0),
    bytes<Q, &Q::metadata_max_retention_bytes>("metadata.max.retention.bytes", -1),
};

using T = TopicConfig;
constexpr Setting<T> kTopicSettings[] = {
    bytes<T, &T::flush_messages>("flush.messages", 0, model::kNoFlush),
    bytes<T, &T::flush_ms>("flush.ms", 0, model::kNoFlush),
    {.key = kThrottledFollowers, .kind = SettingKind::text, .text = &T::follower_replication_throttled_replicas},
    {.key = kThrottledLeaders, .kind = SettingKind::text, .text = &T::leader_replication_throttled_replicas},
    lenient(bytes<T, &T::max_message_bytes>("max.message.bytes", 0, kInt)),
    integer<T, &T::min_insync_replicas>("min.insync.replicas", 1),
    boolean<T, &T::unclean_leader_election_enable>("unclean.leader.election.enable"),
};

// The model counts a batch in records of ClusterConfig::record_bytes.
constexpr std::int64_t kRecordBytes = 11;
constexpr Setting<ProducerConfig> batch_size() {
  return {"batch.size",
          SettingKind::integer,
          0,
          kInt,
          [](ProducerConfig& producer, std::int64_t bytes) {
            producer.batch_records =
                static_cast<std::int32_t>(std::max<std::int64_t>(1, (bytes - model::kBatchHeaderBytes) / kRecordBytes));
          },
          [](const ProducerConfig& producer) {
            // Several values hold this number of records. People write this one.
            constexpr std::int64_t kKilobyte = 1'024;
            const std::int64_t least = model::kBatchHeaderBytes + producer.batch_records * kRecordBytes;
            const std::int64_t most = least + kRecordBytes - 1;
            const std::int64_t round = most / kKilobyte * kKilobyte;
            return round >= least ? round : std::max(least, most / 1'000 * 1'000);
          }};
}

// People write Long.MAX_VALUE for a wait without end. No run lasts longer than a day.
constexpr Setting<ProducerConfig> max_block() {
  Setting<ProducerConfig> row = ms<ProducerConfig, &ProducerConfig::max_block>("max.block.ms", 0, INT64_MAX);
  row.set = [](ProducerConfig& producer, std::int64_t value) {
    producer.max_block = model::milliseconds(std::min(value, kDayMs));
  };
  return row;
}

using P = ProducerConfig;
constexpr Setting<P> kProducerSettings[] = {
    batch_size(),
    bytes<P, &P::buffer_memory>("buffer.memory", 0, INT64_MAX),
    ms<P, &P::delivery_timeout>("delivery.timeout.ms", 0),
    boolean<P, &P::enable_idempotence>("enable.idempotence"),
    ms<P, &P::linger>("linger.ms", 0),
    max_block(),
    integer<P, &P::max_in_flight>("max.in.flight.requests.per.connection", 1, 1'000),
    lenient(integer<P, &P::max_request_size>("max.request.size", 0)),
    ms<P, &P::metadata_max_age>("metadata.max.age.ms", 1),
    lenient(word<P, &P::metadata_recovery_strategy>("metadata.recovery.strategy", kRecoveryStrategies)),
    ms<P, &P::reconnect_backoff_max>("reconnect.backoff.max.ms", 0),
    ms<P, &P::reconnect_backoff>("reconnect.backoff.ms", 0),
    ms<P, &P::request_timeout>("request.timeout.ms"),
    integer<P, &P::retries>("retries", 0),
    ms<P, &P::retry_backoff_max>("retry.backoff.max.ms", 0),
    ms<P, &P::retry_backoff>("retry.backoff.ms", 0),
    lenient(ms<P, &P::socket_connection_setup_timeout_max>("socket.connection.setup.timeout.max.ms")),
    lenient(ms<P, &P::socket_connection_setup_timeout>("socket.connection.setup.timeout.ms")),
};

using C = ConsumerConfig;
constexpr Setting<C> kConsumerSettings[] = {
    ms<C, &C::auto_commit_interval>("auto.commit.interval.ms", 0, kInt),
    word<C, &C::auto_offset_reset>("auto.offset.reset", kOffsetResets),
    {.key = "client.rack", .kind = SettingKind::text, .text = &C::client_rack},
    boolean<C, &C::enable_auto_commit>("enable.auto.commit"),
    ms<C, &C::fetch_max_wait>("fetch.max.wait.ms", 0),
    integer<C, &C::fetch_min_bytes>("fetch.min.bytes", 0),
    {.key = "group.id", .kind = SettingKind::text, .text = &C::group_id},
    {.key = "group.instance.id", .kind = SettingKind::text, .text = &C::group_instance_id},
    lenient(ms<C, &C::heartbeat_interval>("heartbeat.interval.ms")),
    integer<C, &C::max_partition_fetch_bytes>("max.partition.fetch.bytes", 1),
    lenient(ms<C, &C::max_poll_interval>("max.poll.interval.ms")),
    ms<C, &C::metadata_max_age>("metadata.max.age.ms", 1),
    lenient(word<C, &C::metadata_recovery_strategy>("metadata.recovery.strategy", kRecoveryStrategies)),
    ms<C, &C::reconnect_backoff_max>("reconnect.backoff.max.ms", 0),
    ms<C, &C::reconnect_backoff>("reconnect.backoff.ms", 0),
    ms<C, &C::request_timeout>("request.timeout.ms"),
    ms<C, &C::retry_backoff_max>("retry.backoff.max.ms", 0),
    ms<C, &C::retry_backoff>("retry.backoff.ms", 0),
    lenient(ms<C, &C::session_timeout>("session.timeout.ms")),
    lenient(ms<C, &C::socket_connection_setup_timeout_max>("socket.connection.setup.timeout.max.ms")),
    lenient(ms<C, &C::socket_connection_setup_timeout>("socket.connection.setup.timeout.ms")),
};

// --- librdkafka: each alias has a row ---------------------------------------------------------------

// 0 and -1 mean no limit, and no run lasts longer than a day.
template <typename Owner, Duration Owner::*kMember>
constexpr Setting<Owner> limit_ms(std::string_view key, std::int64_t min, std::int64_t max) {
  Setting<Owner> row = ms<Owner, kMember>(key, min, max);
  row.set = [](Owner& owner, std::int64_t value) {
    owner.*kMember = model::milliseconds(value <= 0 ? kDayMs : std::min(value, kDayMs));
  };
  row.get = [](const Owner& owner) { return (owner.*kMember).us / 1'000 % kDayMs; };
  return row;
}

// The words repeat the order of the enumeration, which has `kValues` values.
template <typename Owner, auto kMember, std::int64_t kValues>
constexpr Setting<Owner> synonyms(std::string_view key, std::span<const std::string_view> words) {
  Setting<Owner> row = word<Owner, kMember>(key, words);
  row.set = [](Owner& owner, std::int64_t value) {
    owner.*kMember = static_cast<std::remove_cvref_t<decltype(owner.*kMember)>>(value % kValues);
  };
  return row;
}

constexpr std::string_view kResetSynonyms[] = {"latest",   "earliest", "error", "largest",
                                               "smallest", "none",     "end",   "beginning"};

constexpr Setting<P> kLibrdkafkaProducerSettings[] = {
    lenient(ms<P, &P::api_version_request_timeout>("api.version.request.timeout.ms", 1, 300'000)),
    batch_size(),
    limit_ms<P, &P::delivery_timeout>("delivery.timeout.ms", 0, kInt),
    boolean<P, &P::enable_idempotence>("enable.idempotence"),
    ms<P, &P::linger>("linger.ms", 0, 900'000),
    integer<P, &P::max_in_flight>("max.in.flight", 1, 1'000'000),
    integer<P, &P::max_in_flight>("max.in.flight.requests.per.connection", 1, 1'000'000),
    lenient(integer<P, &P::max_request_size>("message.max.bytes", 1'000, 1'000'000'000)),
    integer<P, &P::retries>("message.send.max.retries", 0),
    limit_ms<P, &P::delivery_timeout>("message.timeout.ms", 0, kInt),
    lenient(word<P, &P::metadata_recovery_strategy>("metadata.recovery.strategy", kRecoveryStrategies)),
    word<P, &P::key_hash>("partitioner", model::kKeyHashNames),
    {"queue.buffering.max.kbytes", SettingKind::integer, 1, kInt,
     [](P& producer, std::int64_t value) { producer.buffer_memory = value * 1'024; },
     [](const P& producer) { return producer.buffer_memory / 1'024; }},
    integer<P, &P::buffer_records>("queue.buffering.max.messages", 0),
    ms<P, &P::linger>("queue.buffering.max.ms", 0, 900'000),
    ms<P, &P::reconnect_backoff_max>("reconnect.backoff.max.ms", 0, 3'600'000),
    ms<P, &P::reconnect_backoff>("reconnect.backoff.ms", 0, 3'600'000),
    ms<P, &P::ack_timeout>("request.timeout.ms", 1, 900'000),
    integer<P, &P::retries>("retries", 0),
    ms<P, &P::retry_backoff_max>("retry.backoff.max.ms", 1, 300'000),
    ms<P, &P::retry_backoff>("retry.backoff.ms", 1, 300'000),
    lenient(ms<P, &P::socket_connection_setup_timeout>("socket.connection.setup.timeout.ms", 1'000, kInt)),
    ms<P, &P::request_timeout>("socket.timeout.ms", 10, 300'000),
    limit_ms<P, &P::metadata_max_age>("topic.metadata.refresh.interval.ms", -1, 3'600'000),
};

constexpr Setting<C> kLibrdkafkaConsumerSettings[] = {
    lenient(ms<C, &C::api_version_request_timeout>("api.version.request.timeout.ms", 1, 300'000)),
    ms<C, &C::auto_commit_interval>("auto.commit.interval.ms", 0),
    synonyms<C, &C::auto_offset_reset, 3>("auto.offset.reset", kResetSynonyms),
    {.key = "client.rack", .kind = SettingKind::text, .text = &C::client_rack},
    boolean<C, &C::enable_auto_commit>("enable.auto.commit"),
    ms<C, &C::fetch_error_backoff>("fetch.error.backoff.ms", 0, 300'000),
    integer<C, &C::max_partition_fetch_bytes>("fetch.message.max.bytes", 1),
    integer<C, &C::fetch_min_bytes>("fetch.min.bytes", 1),
    ms<C, &C::fetch_max_wait>("fetch.wait.max.ms", 0, 300'000),
    {.key = "group.id", .kind = SettingKind::text, .text = &C::group_id},
    {.key = "group.instance.id", .kind = SettingKind::text, .text = &C::group_instance_id},
    lenient(ms<C, &C::heartbeat_interval>("heartbeat.interval.ms", 1, 3'600'000)),
    integer<C, &C::max_partition_fetch_bytes>("max.partition.fetch.bytes", 1),
    lenient(ms<C, &C::max_poll_interval>("max.poll.interval.ms")),
    lenient(word<C, &C::metadata_recovery_strategy>("metadata.recovery.strategy", kRecoveryStrategies)),
    ms<C, &C::reconnect_backoff_max>("reconnect.backoff.max.ms", 0, 3'600'000),
    ms<C, &C::reconnect_backoff>("reconnect.backoff.ms", 0, 3'600'000),
    ms<C, &C::retry_backoff_max>("retry.backoff.max.ms", 1, 300'000),
    ms<C, &C::retry_backoff>("retry.backoff.ms", 1, 300'000),
    lenient(ms<C, &C::session_timeout>("session.timeout.ms", 1, 3'600'000)),
    lenient(ms<C, &C::socket_connection_setup_timeout>("socket.connection.setup.timeout.ms", 1'000, kInt)),
    ms<C, &C::request_timeout>("socket.timeout.ms", 10, 300'000),
    limit_ms<C, &C::metadata_max_age>("topic.metadata.refresh.interval.ms", -1, 3'600'000),
};

}  // namespace

std::span<const Setting<BrokerSettings>> broker_settings() { return kBrokerSettings; }
std::span<const Setting<QuorumSettings>> quorum_settings() { return kQuorumSettings; }
std::span<const Setting<TopicConfig>> topic_settings() { return kTopicSettings; }
std::span<const Setting<ProducerConfig>> producer_settings(model::Library library) {
  if (library == model::Library::librdkafka) return kLibrdkafkaProducerSettings;
  return kProducerSettings;
}
std::span<const Setting<ConsumerConfig>> consumer_settings(model::Library library) {
  if (library == model::Library::librdkafka) return kLibrdkafkaConsumerSettings;
  return kConsumerSettings;
}

}  // namespace scenarios
