// The settings that random clusters get. random_cluster_test fails if a modelled setting is missing here.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "model/rules/modes.h"

namespace scenarios {

// A setting that gets one of its values, written as JSON, in `percent` of the draws.
struct RandomSetting {
  std::string_view key;
  std::uint64_t percent = 0;
  std::array<std::string_view, 3> values;  // unused places are empty
  model::Modes modes = model::Modes::both;
};
inline constexpr auto kKraftOnly = model::Modes::kraft, kZooKeeperOnly = model::Modes::zookeeper;

inline constexpr auto kShortTimeouts = std::to_array<RandomSetting>({
    {"replica.lag.time.max.ms", 100, {"2000", "3000", "5000"}},
    {"replica.socket.timeout.ms", 100, {"3000", "5000"}},
    {"request.timeout.ms", 100, {"3000", "5000"}},
    {"controller.socket.timeout.ms", 100, {"3000", "5000"}},
    {"socket.connection.setup.timeout.ms", 50, {"2000"}},
    {"zookeeper.session.timeout.ms", 100, {"2000", "3000", "4000"}, kZooKeeperOnly},
    {"broker.session.timeout.ms", 100, {"3000", "3000", "5000"}, kKraftOnly},
    {"broker.heartbeat.interval.ms", 100, {"1000"}, kKraftOnly},
});
inline constexpr auto kRandomBrokerSettings = std::to_array<RandomSetting>({
    {"leader.imbalance.check.interval.seconds", 100, {"5", "10", "20"}},
    {"auto.leader.rebalance.enable", 30, {"false"}},
    {"controlled.shutdown.enable", 8, {"false"}},
    {"controlled.shutdown.retry.backoff.ms", 50, {"500"}, kZooKeeperOnly},
    {"num.replica.fetchers", 10, {"2"}},
    {"replica.fetch.max.bytes", 30, {"1", "1", "220"}},
    {"replica.fetch.response.max.bytes", 5, {"1"}},
    {"replica.fetch.wait.max.ms", 50, {"1000"}},
    {"replica.fetch.backoff.ms", 20, {"200"}},
    {"replica.high.watermark.checkpoint.interval.ms", 20, {"1000", "20000"}},
    {"metadata.max.idle.interval.ms", 90, {"0", "2000", "5000"}, kKraftOnly},
    {"controller.quorum.append.linger.ms", 15, {"0", "200"}, kKraftOnly},
    {"controller.quorum.fetch.timeout.ms", 15, {"1500", "4000"}, kKraftOnly},
    {"initial.broker.registration.timeout.ms", 4, {"15000"}, kKraftOnly},
});
inline constexpr auto kFrequentSnapshots = std::to_array<RandomSetting>({
    {"metadata.log.max.record.bytes.between.snapshots", 85, {"500", "2000"}, kKraftOnly},
    {"metadata.log.max.snapshot.interval.ms", 25, {"5000"}, kKraftOnly},
    {"metadata.max.retention.bytes", 100, {"1000", "5000"}, kKraftOnly},
});
inline constexpr auto kRandomProducerSettings = std::to_array<RandomSetting>({
    {"request.timeout.ms", 100, {"2000", "4000"}},
    {"delivery.timeout.ms", 100, {"6000", "15000", "15000"}},
    {"linger.ms", 15, {"0", "300"}},
    {"batch.size", 10, {"91"}},
    {"metadata.max.age.ms", 20, {"3000"}},
});
inline constexpr auto kSmallBuffer = std::to_array<RandomSetting>({
    {"batch.size", 100, {"161"}},
    {"buffer.memory", 100, {"300"}},
    {"max.block.ms", 70, {"2000"}},
});
inline constexpr auto kWithoutIdempotence = std::to_array<RandomSetting>({
    {"enable.idempotence", 100, {"false"}},
    {"retries", 40, {"0", "2"}},
    {"max.in.flight.requests.per.connection", 30, {"1", "8"}},
});
inline constexpr auto kWithIdempotence = std::to_array<RandomSetting>({
    {"enable.idempotence", 70, {"true"}},
    {"retries", 100, {"3", "1000", "1000"}},  // the default of old producers is 0, which idempotence refuses
    {"max.in.flight.requests.per.connection", 10, {"1"}},
});
inline constexpr auto kRandomConsumerSettings = std::to_array<RandomSetting>({
    {"request.timeout.ms", 100, {"2000", "4000"}},
    {"auto.offset.reset", 65, {R"("earliest")"}},
    {"metadata.max.age.ms", 50, {"2000", "5000"}},
    {"max.partition.fetch.bytes", 20, {"1"}},
    {"fetch.min.bytes", 8, {"200"}},
    {"fetch.max.wait.ms", 40, {"1000"}},
});
inline constexpr auto kRareBrokerSettings = std::to_array<RandomSetting>({
    {"controlled.shutdown.max.retries", 15, {"1", "6"}, kZooKeeperOnly},
    {"leader.imbalance.per.broker.percentage", 15, {"0", "60"}, kZooKeeperOnly},
    {"min.insync.replicas", 15, {"1", "2"}},
    {"unclean.leader.election.enable", 15, {"true"}},
    {"replication.quota.window.num", 15, {"3"}},
    {"replication.quota.window.size.seconds", 15, {"2"}},
    {"socket.connection.setup.timeout.max.ms", 15, {"10000"}},
    {"controller.quorum.election.backoff.max.ms", 15, {"300", "2000"}, kKraftOnly},
    {"controller.quorum.election.timeout.ms", 15, {"500", "2000"}, kKraftOnly},
    {"controller.quorum.request.timeout.ms", 15, {"1000", "3000"}, kKraftOnly},
    {"controller.quorum.retry.backoff.ms", 15, {"100"}, kKraftOnly},
    {"zookeeper.connection.timeout.ms", 30, {"18000"}, kZooKeeperOnly},
});
inline constexpr auto kRareClientSettings = std::to_array<RandomSetting>({
    {"metadata.recovery.strategy", 25, {R"("none")", R"("rebootstrap")"}},
    {"reconnect.backoff.ms", 15, {"20", "300"}},
    {"reconnect.backoff.max.ms", 15, {"500", "2000"}},
    {"retry.backoff.ms", 15, {"50", "300"}},
    {"retry.backoff.max.ms", 15, {"300", "2000"}},
    {"socket.connection.setup.timeout.ms", 15, {"2000"}},
});
inline constexpr auto kRareJavaSettings = std::to_array<RandomSetting>({
    {"socket.connection.setup.timeout.max.ms", 15, {"10000"}},
});
inline constexpr auto kBrokerFlushes = std::to_array<RandomSetting>({
    {"log.flush.interval.messages", 30, {"1", "5"}},
    {"log.flush.interval.ms", 30, {"500", "3000"}},
    {"log.flush.scheduler.interval.ms", 100, {"1000"}},
});
inline constexpr auto kTopicFlushes = std::to_array<RandomSetting>({
    {"flush.messages", 60, {"1", "1", "5"}},
    {"flush.ms", 30, {"500", "3000"}},
});
inline constexpr auto kLibrdkafkaConnections = std::to_array<RandomSetting>({
    {"socket.timeout.ms", 100, {"3000", "5000"}},
    {"api.version.request.timeout.ms", 50, {"2000"}},
    {"topic.metadata.refresh.interval.ms", 50, {"3000"}},
});
inline constexpr auto kRandomLibrdkafkaProducer = std::to_array<RandomSetting>({
    {"request.timeout.ms", 100, {"2000", "4000"}},
    {"delivery.timeout.ms", 100, {"6000", "15000", "15000"}},
    {"linger.ms", 15, {"0", "300"}},
    {"retries", 15, {"3"}},
    {"max.in.flight.requests.per.connection", 15, {"1", "5"}},
    {"partitioner", 20, {R"("murmur2_random")", R"("fnv1a")", R"("consistent")"}},
    {"queue.buffering.max.messages", 8, {"20"}},
    {"queue.buffering.max.kbytes", 8, {"20"}},
    {"batch.size", 8, {"200"}},
});
inline constexpr auto kRandomLibrdkafkaConsumer = std::to_array<RandomSetting>({
    {"auto.offset.reset", 65, {R"("earliest")"}},
    {"fetch.error.backoff.ms", 20, {"100"}},
    {"max.partition.fetch.bytes", 20, {"1"}},
    {"fetch.min.bytes", 8, {"200"}},
    {"fetch.wait.max.ms", 40, {"1000"}},
});
inline constexpr auto kRandomCoordinatorSettings = std::to_array<RandomSetting>({
    {"group.initial.rebalance.delay.ms", 70, {"0", "1000"}},
    {"group.min.session.timeout.ms", 100, {"3000"}},
    {"group.max.session.timeout.ms", 10, {"6000"}},
});
inline constexpr auto kRandomCommitSettings = std::to_array<RandomSetting>({
    {"group.id", 100, {R"("g")"}},
    {"auto.commit.interval.ms", 80, {"1000", "2000"}},
    {"enable.auto.commit", 10, {"false"}},
});
inline constexpr auto kRandomMemberSettings = std::to_array<RandomSetting>({
    {"session.timeout.ms", 100, {"3000", "6000"}},
    {"heartbeat.interval.ms", 100, {"1000"}},
    {"max.poll.interval.ms", 100, {"6000", "10000"}},
});

}  // namespace scenarios
