// The settings that a search of Kafka's code draws.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace scenarios {

enum class DrawnFor : std::uint8_t {
  servers,
  kraft,
  zookeeper,
  new_coordinator,  // the servers of Kafka 4
  producer,
  consumer,
  classic_member,
};

// The keys of a row constrain each other, so a row is left out if the user has named any of them.
struct DrawnSettings {
  DrawnFor owner{};
  std::uint64_t percent = 0;
  std::array<std::string_view, 3> choices{};  // the members of a JSON object, with the same keys in each choice
};

// Virtual time is the cost of a play, so most worlds have these.
inline constexpr auto kDrawnTimeouts = std::to_array<DrawnSettings>({
    {DrawnFor::kraft,
     100,
     {R"("broker.session.timeout.ms": 2000, "broker.heartbeat.interval.ms": 500)",
      R"("broker.session.timeout.ms": 3000, "broker.heartbeat.interval.ms": 750)",
      R"("broker.session.timeout.ms": 1500, "broker.heartbeat.interval.ms": 500)"}},
    {DrawnFor::kraft,
     40,
     {R"("controller.quorum.election.timeout.ms": 500, "controller.quorum.election.backoff.max.ms": 250)",
      R"("controller.quorum.election.timeout.ms": 200, "controller.quorum.election.backoff.max.ms": 100)"}},
    {DrawnFor::zookeeper, 100, {R"("zookeeper.session.timeout.ms": 2000)", R"("zookeeper.session.timeout.ms": 4000)"}},
    {DrawnFor::zookeeper, 100, {R"("controlled.shutdown.retry.backoff.ms": 1000)"}},
    {DrawnFor::servers,
     100,
     {R"("replica.lag.time.max.ms": 1500, "replica.socket.timeout.ms": 2000, "replica.fetch.wait.max.ms": 500)",
      R"("replica.lag.time.max.ms": 2000, "replica.socket.timeout.ms": 2000, "replica.fetch.wait.max.ms": 500)",
      R"("replica.lag.time.max.ms": 4000, "replica.socket.timeout.ms": 4000, "replica.fetch.wait.max.ms": 1000)"}},
    {DrawnFor::servers, 60, {R"("replica.fetch.backoff.ms": 200)"}},
    {DrawnFor::servers,
     100,
     {R"("request.timeout.ms": 2000, "controller.socket.timeout.ms": 2000)",
      R"("request.timeout.ms": 4000, "controller.socket.timeout.ms": 4000)"}},
    {DrawnFor::servers,
     100,
     {R"("socket.connection.setup.timeout.ms": 1000, "socket.connection.setup.timeout.max.ms": 2000)"}},
    {DrawnFor::servers, 100, {R"("group.initial.rebalance.delay.ms": 500)"}},
    {DrawnFor::new_coordinator,
     100,
     {R"("group.consumer.heartbeat.interval.ms": 1000, "group.consumer.min.heartbeat.interval.ms": 1000,
         "group.consumer.session.timeout.ms": 4000, "group.consumer.min.session.timeout.ms": 4000)"}},
    {DrawnFor::producer,
     100,
     {R"("request.timeout.ms": 1500, "delivery.timeout.ms": 4000, "linger.ms": 0)",
      R"("request.timeout.ms": 2000, "delivery.timeout.ms": 120000, "linger.ms": 0)",
      R"("request.timeout.ms": 5000, "delivery.timeout.ms": 120000, "linger.ms": 5)"}},
    {DrawnFor::producer,
     100,
     {R"("socket.connection.setup.timeout.ms": 1000, "socket.connection.setup.timeout.max.ms": 2000)"}},
    {DrawnFor::consumer, 100, {R"("request.timeout.ms": 3000, "fetch.max.wait.ms": 500)"}},
    {DrawnFor::consumer,
     100,
     {R"("socket.connection.setup.timeout.ms": 1000, "socket.connection.setup.timeout.max.ms": 2000)"}},
    {DrawnFor::consumer, 100, {R"("auto.commit.interval.ms": 1000)"}},
    {DrawnFor::consumer, 100, {R"("metadata.max.age.ms": 5000)", R"("metadata.max.age.ms": 20000)"}},
    {DrawnFor::classic_member,
     100,
     {R"("session.timeout.ms": 6000, "heartbeat.interval.ms": 1000, "max.poll.interval.ms": 10000)"}},
});

inline constexpr auto kDrawnSettings = std::to_array<DrawnSettings>({
    // These three save idle wake-ups.
    {DrawnFor::servers, 70, {R"("num.network.threads": 1)"}},
    {DrawnFor::servers, 40, {R"("num.io.threads": 1)"}},
    {DrawnFor::kraft, 70, {R"("metadata.max.idle.interval.ms": 0)", R"("metadata.max.idle.interval.ms": 3000)"}},
    // These make the little data of a play fill several segments, fetches and snapshots.
    {DrawnFor::servers, 50, {R"("log.roll.ms": 4000)", R"("log.roll.ms": 15000)"}},
    {DrawnFor::servers, 40, {R"("log.index.interval.bytes": 100)"}},
    {DrawnFor::servers, 60, {R"("replica.fetch.max.bytes": 1)", R"("replica.fetch.max.bytes": 400)"}},
    {DrawnFor::kraft,
     60,
     {R"("metadata.log.max.record.bytes.between.snapshots": 500)",
      R"("metadata.log.max.record.bytes.between.snapshots": 3000)"}},
    {DrawnFor::kraft, 50, {R"("metadata.log.segment.ms": 10000, "metadata.max.retention.bytes": 1000)"}},
    {DrawnFor::consumer, 30, {R"("max.partition.fetch.bytes": 300)"}},
    {DrawnFor::consumer, 20, {R"("max.poll.records": 1)"}},
    {DrawnFor::producer, 50, {R"("batch.size": 0)", R"("batch.size": 400)"}},
    // These let rare tasks run within a play, or choose another path through the code.
    {DrawnFor::servers, 30, {R"("leader.imbalance.check.interval.seconds": 5)"}},
    {DrawnFor::servers, 40, {R"("log.segment.delete.delay.ms": 1000)"}},
    {DrawnFor::servers, 30, {R"("log.flush.offset.checkpoint.interval.ms": 5000)"}},
    {DrawnFor::servers, 20, {R"("replica.high.watermark.checkpoint.interval.ms": 1000)"}},
    {DrawnFor::servers, 15, {R"("log.flush.interval.messages": 1)", R"("log.flush.interval.messages": 10)"}},
    {DrawnFor::servers, 15, {R"("num.replica.fetchers": 2)"}},
    {DrawnFor::servers, 10, {R"("max.incremental.fetch.session.cache.slots": 0)"}},
    {DrawnFor::servers, 10, {R"("controlled.shutdown.enable": false)"}},
    {DrawnFor::producer, 20, {R"("max.in.flight.requests.per.connection": 1)"}},
    {DrawnFor::classic_member,
     40,
     {R"("partition.assignment.strategy": "org.apache.kafka.clients.consumer.CooperativeStickyAssignor")"}},
});

// These two codecs need no native library, so they work with every release on every processor.
inline constexpr auto kDrawnCompression = std::to_array<DrawnSettings>({
    {DrawnFor::producer, 15, {R"("compression.type": "gzip")", R"("compression.type": "lz4")"}},
});

}  // namespace scenarios
