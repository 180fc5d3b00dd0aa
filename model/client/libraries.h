// The differences between client libraries, as one row for each. The clients' code reads these rows, and never asks
// which library it is. librdkafka 2 otherwise has the rules of the newest Java client. The comments name its functions.
#pragma once

#include <array>
#include <string_view>

#include "model/config.h"

namespace model {

// The defaults describe the Java client.
struct LibraryRules {
  // --- the names of limits, as --set accepts them ---
  std::string_view producer_timeout_key = "producer.request.timeout.ms";
  std::string_view consumer_timeout_key = "consumer.request.timeout.ms";
  std::string_view metadata_age_key = "metadata.max.age.ms";
  std::string_view delivery_timeout_key = "delivery.timeout.ms";
  std::string_view record_size_key = "max.request.size";

  // --- connections ---
  Duration timeout_scan{};  // how often it looks for overdue requests and records; 0: whenever its thread wakes
  bool setup_timeout_grows = true;
  bool has_handshake_timeout = false;    // api.version.request.timeout.ms
  bool prefers_untried_brokers = false;  // rd_kafka_connect_any
  bool prefers_oldest_attempt = true;    // if its release has KIP-601 (NetworkClient.leastLoadedNode)
  bool reconnects_at_timeout = false;    // its back-off counts from the last attempt

  // --- producers ---
  bool sends_one_partition = false;  // in each request (rd_kafka_toppar_producer_serve)
  // An idempotent producer holds a partition back while so many of its records are in flight; 0: no limit.
  std::int32_t records_in_flight = 0;
  bool has_ack_timeout = false;             // the broker gets another timeout than the one that the client enforces
  bool send_blocks = true;                  // false: it queues without metadata, and a full queue refuses at once
  bool expiry_closes_connection = false;    // rd_kafka_broker_timeout_scan
  bool expires_single_records = false;      // that it has not sent yet (rd_kafka_msgq_age_scan)
  bool leader_change_costs_retry = true;    // rd_kafka_handle_Produce_error
  bool retries_keep_order = false;          // even without idempotence
  bool sequence_gap_is_fatal = false;       // rd_kafka_handle_idempotent_Produce_error
  bool partitioner_sticks_by_time = false;  // for twice linger.ms (rd_kafka_conf_finalize)

  // --- consumers ---
  bool fetch_wait_extends_timeout = false;  // rd_kafka_broker_fetch_toppars
  bool backs_off_after_fetch_error = false;
  bool drops_answer_of_old_replica = false;  // rd_kafka_fetch_reply_handle_partition
  bool commits_only_read_offsets = false;    // not a position that came from a reset
  bool commits_in_background = false;        // false: automatic commits need a poll
  bool zero_interval_stops_commits = false;
  Duration read_replica_lease{};  // rd_kafka_toppar_fetch_decide; 0: metadata.max.age.ms

  // --- members of groups ---
  Duration join_grace = seconds(5);        // that JoinGroup may take beyond max.poll.interval.ms
  bool session_limits_requests = false;    // Heartbeat and SyncGroup (rdkafka_request.c)
  bool expires_itself = false;             // false: it only drops its coordinator (rd_kafka_cgrp_session_timeout_check)
  bool rebalance_restarts_commits = true;  // auto.commit.interval.ms counts from the assignment
  bool rejoins_for_racks = true;           // if its release has KIP-881
};

// By Library.
inline constexpr std::array kLibraryRules{
    LibraryRules{},
    LibraryRules{
        .producer_timeout_key = "socket.timeout.ms",
        .consumer_timeout_key = "consumer.socket.timeout.ms",
        .metadata_age_key = "topic.metadata.refresh.interval.ms",
        .delivery_timeout_key = "message.timeout.ms",
        .record_size_key = "producer.message.max.bytes",
        .timeout_scan = seconds(1),
        .setup_timeout_grows = false,
        .has_handshake_timeout = true,
        .prefers_untried_brokers = true,
        .prefers_oldest_attempt = false,
        .reconnects_at_timeout = true,
        .sends_one_partition = true,
        .records_in_flight = 5,
        .has_ack_timeout = true,
        .send_blocks = false,
        .expiry_closes_connection = true,
        .expires_single_records = true,
        .leader_change_costs_retry = false,
        .retries_keep_order = true,
        .sequence_gap_is_fatal = true,
        .partitioner_sticks_by_time = true,
        .fetch_wait_extends_timeout = true,
        .backs_off_after_fetch_error = true,
        .drops_answer_of_old_replica = true,
        .commits_only_read_offsets = true,
        .commits_in_background = true,
        .zero_interval_stops_commits = true,
        .read_replica_lease = seconds(300),
        .join_grace = seconds(3),
        .session_limits_requests = true,
        .expires_itself = true,
        .rebalance_restarts_commits = false,
        .rejoins_for_racks = false,
    },
};
constexpr const LibraryRules& library_rules(Library library) {
  return kLibraryRules[static_cast<std::size_t>(library)];
}

// When a client with requests in flight next looks for overdue ones.
constexpr Duration timeout_check(const LibraryRules& library, Duration request_timeout) {
  return library.timeout_scan > Duration{} ? library.timeout_scan : request_timeout + milliseconds(1);
}

// By KeyHash.
inline constexpr auto kKeyHashNames = std::to_array<std::string_view>(
    {"murmur2_random", "consistent_random", "fnv1a_random", "murmur2", "consistent", "fnv1a"});
std::int32_t partition_for_key(KeyHash hash, std::string_view key, std::int32_t partitions);

// The defaults are those of librdkafka's CONFIGURATION.md.
namespace librdkafka {
ProducerConfig producer_defaults();
ConsumerConfig consumer_defaults();
}  // namespace librdkafka

}  // namespace model
