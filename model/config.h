// The configuration of a cluster. It never changes during a run, and every node shares it. Settings have Kafka's own
// names, with underscores for dots. Their defaults are those of Kafka 3.9; rules/changes.cpp has what was and is
// different in other releases.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "model/base/value.h"
#include "model/ids.h"
#include "model/time.h"

namespace model {

// Which replica a leader sends a consumer to (KIP-392). leader: LeaderSelector, or no selector, which is the default;
// rack_aware: RackAwareReplicaSelector.
enum class ReplicaSelector : std::uint8_t { leader, rack_aware };

// A rate in bytes a second that limits nothing.
inline constexpr std::int64_t kUnthrottled = INT64_MAX;

// Kafka's default for every limit of flushing, and the value of a limit that is taken from elsewhere (broker/disk.h).
inline constexpr std::int64_t kNoFlush = INT64_MAX, kInherited = -1;

inline constexpr std::string_view kOffsetsTopic = "__consumer_offsets";

struct BrokerSettings {
  Duration zookeeper_session_timeout = milliseconds(18'000);
  Duration replica_lag_time_max = milliseconds(30'000);
  Duration replica_fetch_wait_max = milliseconds(500);
  std::int32_t replica_fetch_min_bytes = 1;
  std::int32_t replica_fetch_max_bytes = 1 << 20;
  Duration replica_fetch_backoff = milliseconds(1'000);
  Duration replica_socket_timeout = milliseconds(30'000);
  std::int32_t num_replica_fetchers = 1;
  Duration replica_high_watermark_checkpoint_interval = milliseconds(5'000);
  Duration request_timeout = milliseconds(30'000);
  Duration controller_socket_timeout = milliseconds(30'000);
  Duration socket_connection_setup_timeout = milliseconds(10'000);
  Duration socket_connection_setup_timeout_max = milliseconds(30'000);
  bool auto_leader_rebalance_enable = true;
  Duration leader_imbalance_check_interval = seconds(300);
  std::int32_t leader_imbalance_per_broker_percentage = 10;
  bool controlled_shutdown_enable = true;
  std::int32_t controlled_shutdown_max_retries = 3;
  Duration controlled_shutdown_retry_backoff = milliseconds(5'000);
  bool unclean_leader_election_enable = false;
  std::int32_t min_insync_replicas = 1;
  ReplicaSelector replica_selector_class = ReplicaSelector::leader;
  std::int32_t replica_fetch_response_max_bytes = 10 << 20;
  // Bytes a second, when the run begins (throttles.h).
  std::int64_t leader_replication_throttled_rate = kUnthrottled, follower_replication_throttled_rate = kUnthrottled;
  std::int32_t replication_quota_window_num = 11;
  std::int32_t replication_quota_window_size_seconds = 1;
  std::int64_t log_flush_interval_messages = kNoFlush, log_flush_interval_ms = kInherited;
  std::int64_t log_flush_scheduler_interval_ms = kNoFlush;
  std::int32_t message_max_bytes = 1'048'588;
  Duration group_initial_rebalance_delay = seconds(3);
  Duration group_min_session_timeout = seconds(6), group_max_session_timeout = seconds(1'800);
  std::int64_t zookeeper_connection_timeout_ms = kInherited;  // from the session timeout
  FIELDS(zookeeper_session_timeout, replica_lag_time_max, replica_fetch_wait_max, replica_fetch_min_bytes,
         replica_fetch_max_bytes, replica_fetch_backoff, replica_socket_timeout, num_replica_fetchers,
         replica_high_watermark_checkpoint_interval, request_timeout, controller_socket_timeout,
         socket_connection_setup_timeout, socket_connection_setup_timeout_max, auto_leader_rebalance_enable,
         leader_imbalance_check_interval, leader_imbalance_per_broker_percentage, controlled_shutdown_enable,
         controlled_shutdown_max_retries, controlled_shutdown_retry_backoff, unclean_leader_election_enable,
         min_insync_replicas, replica_selector_class, replica_fetch_response_max_bytes,
         leader_replication_throttled_rate, follower_replication_throttled_rate, replication_quota_window_num,
         replication_quota_window_size_seconds, log_flush_interval_messages, log_flush_interval_ms,
         log_flush_scheduler_interval_ms, message_max_bytes, group_initial_rebalance_delay, group_min_session_timeout,
         group_max_session_timeout, zookeeper_connection_timeout_ms);
  bool operator==(const BrokerSettings&) const = default;
  Duration zookeeper_connection_timeout() const {
    return zookeeper_connection_timeout_ms == kInherited ? zookeeper_session_timeout
                                                         : milliseconds(zookeeper_connection_timeout_ms);
  }
};

// How long processes take to start. These are properties of the machine, not settings of Kafka.
struct StartupTimes {
  Duration connect_min = milliseconds(450), connect_max = milliseconds(750);        // start to ZooKeeper session
  Duration register_min = milliseconds(700), register_max = milliseconds(1'100);    // session to registration
  Duration isr_check_min = milliseconds(650), isr_check_max = milliseconds(1'050);  // session to first check
  Duration serve_min = milliseconds(150), serve_max = milliseconds(350);  // registration to first request served
  // KRaft mode: from published metadata to the request to be unfenced. Later heartbeats keep this phase.
  Duration ready_min = milliseconds(15), ready_max = milliseconds(60);
  Duration stop_min = milliseconds(60), stop_max = milliseconds(120);  // controlled shutdown to closed session
  // KRaft mode: from the start of a controller's raft member to its first request, and to its first answer. A cold JVM
  // is slow at both, which decides who wins the first election.
  Duration quorum_ask_min = milliseconds(300), quorum_ask_max = milliseconds(850);
  Duration quorum_serve_min = milliseconds(500), quorum_serve_max = milliseconds(950);
  // KRaft mode: how much later than broker.heartbeat.interval.ms the first heartbeat after the unfencing may come. The
  // first heartbeats are slow, and the later ones keep their phase.
  Duration heartbeat_late_max = milliseconds(250);
  // ZooKeeper mode: from the LeaderAndIsr to the read of the topic's settings, for the first log that a process
  // creates. The first time is slow, and the pings to ZooKeeper keep the phase.
  Duration first_log_min = milliseconds(20), first_log_max = milliseconds(150);
  // ZooKeeper mode: how long a process that becomes controller for the first time takes from reading the live brokers
  // to its first change of a partition. Before it reads the live brokers it takes a fifth of that.
  Duration first_office_min, first_office_max;
  Duration log_recovery{};  // of a broker that has not stopped cleanly
  FIELDS(connect_min, connect_max, register_min, register_max, isr_check_min, isr_check_max, serve_min, serve_max,
         ready_min, ready_max, stop_min, stop_max, quorum_ask_min, quorum_ask_max, quorum_serve_min, quorum_serve_max,
         heartbeat_late_max, first_log_min, first_log_max, first_office_min, first_office_max, log_recovery);
  bool operator==(const StartupTimes&) const = default;
};

struct TopicConfig {
  std::string name;
  std::vector<Replicas> assignment;  // by partition number; the first replica is the preferred leader
  std::int32_t min_insync_replicas = 1;
  bool unclean_leader_election_enable = false;
  std::int32_t first_partition = 0;  // PartitionId of partition 0; the others follow
  std::int32_t record_bytes = 0;     // 0: ClusterConfig::record_bytes
  Offset held_records = 0;           // in each replica when the run begins (sizes.h)
  // "*" or "0:1,0:2", when the run begins (throttles.h).
  std::string leader_replication_throttled_replicas{}, follower_replication_throttled_replicas{};
  // By partition number: the ISR when the run begins, with the leader first. An empty list, or no entry at all, means
  // every replica. The other replicas are behind, and do not catch up by themselves.
  std::vector<Replicas> first_isr{};
  std::int64_t flush_messages = kInherited, flush_ms = kInherited, max_message_bytes = kInherited;
  FIELDS(name, assignment, min_insync_replicas, unclean_leader_election_enable, first_partition, record_bytes,
         held_records, leader_replication_throttled_replicas, follower_replication_throttled_replicas, first_isr,
         flush_messages, flush_ms, max_message_bytes);
  bool operator==(const TopicConfig&) const = default;
};

struct PartitionConfig {
  TopicId topic{};
  std::int32_t number = 0;
  FIELDS(topic, number);
  bool operator==(const PartitionConfig&) const = default;
};

enum class Acks : std::int8_t { none = 0, leader = 1, all = -1 };

// A client of librdkafka has the rules of the newest Java client, except where client/libraries.h says otherwise. Its
// `request_timeout` is socket.timeout.ms, and its `metadata_max_age` is topic.metadata.refresh.interval.ms.
enum class Library : std::uint8_t { java, librdkafka };
// librdkafka's partitioners; the Java client hashes like the first. The last three hash a missing key as an empty one.
enum class KeyHash : std::uint8_t { murmur2_random, consistent_random, fnv1a_random, murmur2, consistent, fnv1a };
// What a client does when it can reach none of the brokers that it knows (KIP-899).
enum class RecoveryStrategy : std::uint8_t { none, rebootstrap };
// The node.id of each broker in a client's bootstrap.servers. An empty list reaches every broker.
using BootstrapIds = std::vector<std::int32_t>;

struct ProducerConfig {
  std::string name;
  TopicId topic{};
  Acks acks = Acks::all;
  Duration interval = milliseconds(50);  // between two bursts
  std::int32_t count = 0;                // records to send in all
  bool enable_idempotence = true;
  std::int32_t retries = 2'147'483'647;
  std::int32_t max_in_flight = 5;      // requests per connection
  std::int32_t batch_records = 1'483;  // batch.size, less the header, over ClusterConfig::record_bytes
  Duration linger = milliseconds(0);
  Duration request_timeout = milliseconds(30'000);
  Duration delivery_timeout = milliseconds(120'000);
  Duration retry_backoff = milliseconds(100);
  Duration retry_backoff_max = milliseconds(1'000);
  Duration reconnect_backoff = milliseconds(50);
  Duration reconnect_backoff_max = milliseconds(1'000);
  Duration metadata_max_age = seconds(300);
  std::int64_t buffer_memory = 32 << 20;
  Duration max_block = seconds(60);
  std::int32_t record_bytes = 0;  // 0: ClusterConfig::record_bytes
  // The application sends so many records at once, and they stay in one batch. So megabytes cost few events.
  std::int32_t burst = 1;
  // Numbers of the partitions that bursts go to in turn: a given one, or that of each key. Empty: the partitioner
  // chooses.
  std::vector<std::int32_t> partitions{};
  std::vector<std::string> keys{};  // side by side with `partitions`; empty: records have no keys
  // Single records besides the steady ones, from the start of the process, ascending. They are part of `count`.
  std::vector<Duration> extra_records{};
  Library library = Library::java;
  KeyHash key_hash = KeyHash::murmur2_random;
  // Only librdkafka has these. The first is its request.timeout.ms, which only the broker enforces.
  Duration ack_timeout = seconds(30);
  std::int32_t buffer_records = 0;  // queue.buffering.max.messages; 0: no limit
  Duration socket_connection_setup_timeout = seconds(10), socket_connection_setup_timeout_max = seconds(30);
  Duration api_version_request_timeout = seconds(10);  // only librdkafka has one
  RecoveryStrategy metadata_recovery_strategy = RecoveryStrategy::none;
  std::int32_t max_request_size = 1 << 20;  // bytes; message.max.bytes of librdkafka
  BootstrapIds bootstrap_servers{};
  FIELDS(name, topic, acks, interval, count, enable_idempotence, retries, max_in_flight, batch_records, linger,
         request_timeout, delivery_timeout, retry_backoff, retry_backoff_max, reconnect_backoff, reconnect_backoff_max,
         metadata_max_age, buffer_memory, max_block, record_bytes, burst, partitions, keys, extra_records, library,
         key_hash, ack_timeout, buffer_records, socket_connection_setup_timeout, socket_connection_setup_timeout_max,
         api_version_request_timeout, metadata_recovery_strategy, max_request_size, bootstrap_servers);
  bool operator==(const ProducerConfig&) const = default;

  // From the start of the process until the application sends that record.
  Duration due_after(std::int32_t value) const {
    std::int32_t earlier = 0;
    for (const Duration extra : extra_records) {
      const std::int64_t steady = std::min<std::int64_t>(count - std::ssize(extra_records), extra.us / interval.us + 1);
      if (value == steady + earlier) return extra;
      if (value < steady + earlier) break;
      ++earlier;
    }
    return interval * ((value - earlier) / burst);
  }
  // From the burst before until the burst that begins with that record.
  Duration pause_before(std::int32_t value) const {
    return extra_records.empty() ? interval : std::max(due_after(value) - due_after(value - 1), Duration{1});
  }
};

// Where a consumer begins if it has no position, or if no log has its position.
enum class OffsetReset : std::uint8_t { latest, earliest, none };

// Reads one topic: all its partitions, as with KafkaConsumer.assign, or those that its group gives it.
struct ConsumerConfig {
  std::string name;
  TopicId topic{};
  OffsetReset auto_offset_reset = OffsetReset::latest;
  Duration fetch_max_wait = milliseconds(500);
  std::int32_t fetch_min_bytes = 1;
  std::int32_t max_partition_fetch_bytes = 1 << 20;
  Duration request_timeout = milliseconds(30'000);
  Duration retry_backoff = milliseconds(100);
  Duration retry_backoff_max = milliseconds(1'000);
  Duration reconnect_backoff = milliseconds(50);
  Duration reconnect_backoff_max = milliseconds(1'000);
  Duration metadata_max_age = seconds(300);  // also how long it keeps to a preferred read replica
  std::string client_rack;                   // empty: none
  // KafkaConsumer.seek before the first poll: it begins there in each partition, and auto_offset_reset is not used.
  std::optional<Offset> seek;
  // A member of a group asks for metadata long before its group lets it read, so its metadata is old by then. Both
  // times count from the start of the process: the latest one for its first metadata, and the one at which it may read.
  // 0: it reads as soon as it knows the leaders.
  Duration first_metadata_max, group_join;
  // The partition that keeps its group's offsets, whose leader coordinates the group; nullopt: it is in no group.
  std::optional<PartitionId> group_offsets;
  std::string group_id{};
  bool enable_auto_commit = true;  // false: the application commits after each poll, and waits for the answer
  Duration auto_commit_interval = seconds(5);
  Library library = Library::java;
  Duration fetch_error_backoff{};  // only librdkafka has one
  Duration socket_connection_setup_timeout = seconds(10), socket_connection_setup_timeout_max = seconds(30);
  Duration api_version_request_timeout = seconds(10);  // only librdkafka has one
  RecoveryStrategy metadata_recovery_strategy = RecoveryStrategy::none;
  bool subscribes = false;
  GroupId group{};  // only subscribing consumers share a group
  std::string group_instance_id{};
  Duration session_timeout = seconds(45), heartbeat_interval = seconds(3), max_poll_interval = seconds(300);
  BootstrapIds bootstrap_servers{};
  FIELDS(name, topic, auto_offset_reset, fetch_max_wait, fetch_min_bytes, max_partition_fetch_bytes, request_timeout,
         retry_backoff, retry_backoff_max, reconnect_backoff, reconnect_backoff_max, metadata_max_age, client_rack,
         seek, first_metadata_max, group_join, group_offsets, group_id, enable_auto_commit, auto_commit_interval,
         library, fetch_error_backoff, socket_connection_setup_timeout, socket_connection_setup_timeout_max,
         api_version_request_timeout, metadata_recovery_strategy, subscribes, group, group_instance_id, session_timeout,
         heartbeat_interval, max_poll_interval, bootstrap_servers);
  bool operator==(const ConsumerConfig&) const = default;

  // A group without an id comes from a recording or from pins. Its consumer commits after each poll.
  bool has_group_id() const { return group_offsets && !group_id.empty(); }
  bool commits_each_poll() const { return group_offsets && (group_id.empty() || !enable_auto_commit); }
  PartitionId offsets_partition() const { return group_offsets.value_or(PartitionId{}); }
};

// What all processes of a cluster in KRaft mode share (raft/QuorumConfig, server/config/KRaftConfigs).
struct QuorumSettings {
  Duration controller_quorum_election_timeout = milliseconds(1'000);
  Duration controller_quorum_fetch_timeout = milliseconds(2'000);
  Duration controller_quorum_election_backoff_max = milliseconds(1'000);
  Duration controller_quorum_append_linger = milliseconds(25);
  Duration controller_quorum_request_timeout = milliseconds(2'000);
  Duration controller_quorum_retry_backoff = milliseconds(20);
  Duration broker_heartbeat_interval = milliseconds(2'000);
  Duration broker_session_timeout = milliseconds(9'000);
  Duration initial_broker_registration_timeout = milliseconds(60'000);
  Duration metadata_max_idle_interval = milliseconds(500);  // 0: no NoOp records
  Duration metadata_log_max_snapshot_interval = milliseconds(3'600'000);
  std::int64_t metadata_log_max_record_bytes_between_snapshots = 20'971'520;
  std::int64_t metadata_max_retention_bytes = 104'857'600;
  std::int32_t metadata_record_bytes = 100;           // not a setting of Kafka: the size of a record for the two above
  std::int32_t eligible_leader_replicas_version = 0;  // feature level with which the cluster is formatted (4.0)
  std::int32_t kraft_version = 0;                     // feature level too; 1: the log names the voters (KIP-853)
  FIELDS(controller_quorum_election_timeout, controller_quorum_fetch_timeout, controller_quorum_election_backoff_max,
         controller_quorum_append_linger, controller_quorum_request_timeout, controller_quorum_retry_backoff,
         broker_heartbeat_interval, broker_session_timeout, initial_broker_registration_timeout,
         metadata_max_idle_interval, metadata_log_max_snapshot_interval,
         metadata_log_max_record_bytes_between_snapshots, metadata_max_retention_bytes, metadata_record_bytes,
         eligible_leader_replicas_version, kraft_version);
  bool operator==(const QuorumSettings&) const = default;
};

// Partitions of the cluster that are not modelled one by one. They never change. They only take time when a controller
// in ZooKeeper mode takes over: it reads the state of each, then names all of them to every broker. A controller in
// KRaft mode has read them with the log already.
struct OtherPartitions {
  std::int32_t count = 0;
  Duration read = microseconds(140);  // per partition: 100,000 in 14 s (Kafka 1.1.0, docs/evidence/failover.md)
  FIELDS(count, read);
  bool operator==(const OtherPartitions&) const = default;
};

// The usual delays of a failover, which recordings have confirmed, cover this many partitions.
inline constexpr std::int32_t kPartitionsOfUsualFailover = 100;

// A consumer group of the real application.
struct RealGroup {
  std::string name;
  PartitionId offsets{};
  FIELDS(name, offsets);
  bool operator==(const RealGroup&) const = default;
};

struct ClusterConfig {
  std::vector<BrokerSettings> brokers;  // of broker 1, 2, ...
  std::vector<TopicConfig> topics;
  std::vector<PartitionConfig> partitions;  // by PartitionId
  std::vector<ProducerConfig> producers;    // node ids follow the brokers'
  Duration zookeeper_tick = milliseconds(2'000);
  StartupTimes startup;
  std::int32_t record_bytes = 11;    // of a record whose topic names no size, as VerifiableProducer writes them
  std::vector<std::string> racks{};  // broker.rack of broker 1, 2, ...; none: no racks
  // The scenario changes topic configurations while the cluster runs. Only then do brokers and the controller read them
  // from ZooKeeper, which saves events in all other runs.
  bool topic_configs_change = false;
  // The cluster runs in KRaft mode if it has voters. They are controllers, whose ids follow the producers', or brokers
  // with both roles. A controller that is not a voter at the start can be added later (KIP-853).
  Replicas voters{};
  Replicas quorum_bootstrap_servers{};  // controller.quorum.bootstrap.servers; empty: `voters`
  std::int32_t controllers = 0;         // processes with the controller's role alone
  QuorumSettings quorum{};
  OtherPartitions other_partitions{};
  std::vector<ConsumerConfig> consumers{};  // node ids follow the controllers'
  // node.id of each broker, and of each process that is only a controller, ascending. Empty: 1, 2, ...
  std::vector<std::int32_t> broker_ids{}, controller_ids{};
  // Records have a size, or a bandwidth or a throttle limits them. Then no setting says how long a copy may take.
  bool data_takes_time = false;
  // A fetcher of so many partitions opens a fetch session (broker/fetch_session.cpp). No run depends on the number.
  std::int32_t fetch_session_partitions = 4;
  // offsets.topic.replication.factor, if it exceeds the number of brokers so that the topic is never created; else 0.
  std::int32_t unmet_offsets_replicas = 0;
  std::int32_t late_topics = 0;  // so many of the last topics exist only once a real application has created them
  // In a session (sim/kernel/session.h), the last consumer is the machine of a real application, and the last
  // producers are that application's writers. The writers' ids follow those of all machines, so a new writer changes
  // neither another id nor a random number. The ids of real groups follow the consumers' indexes.
  NodeId application = kNoNode;
  std::size_t real_producers = 0;
  std::vector<RealGroup> real_groups{};
  bool checks_timeouts = false;  // the invariant timeouts-kept applies; no event depends on it
  FIELDS(brokers, topics, partitions, producers, zookeeper_tick, startup, record_bytes, racks, topic_configs_change,
         voters, quorum_bootstrap_servers, controllers, quorum, other_partitions, consumers, broker_ids, controller_ids,
         data_takes_time, fetch_session_partitions, unmet_offsets_replicas, late_topics, application, real_producers,
         real_groups, checks_timeouts);
  bool operator==(const ClusterConfig&) const = default;

  // How many partitions each cost a ZooKeeper controller time when it takes over. The first controller finds no topics.
  std::int32_t partitions_to_reload(bool is_first_controller = false) const {
    const std::int32_t beyond = static_cast<std::int32_t>(partitions.size()) - kPartitionsOfUsualFailover;
    return other_partitions.count + (is_first_controller || beyond < 0 ? 0 : beyond);
  }
  bool is_kraft() const { return !voters.empty(); }
  // The controllers that a broker or controller asks when it knows no leader of the quorum.
  const Replicas& bootstrap_servers() const {
    return quorum_bootstrap_servers.empty() ? voters : quorum_bootstrap_servers;
  }
  std::size_t node_count() const {
    return 1 + brokers.size() + producers.size() + static_cast<std::size_t>(controllers) + consumers.size();
  }
  bool has_application() const { return application != kNoNode; }
  std::size_t machine_count() const { return node_count() - real_producers; }
  std::size_t modelled_producers() const { return producers.size() - real_producers; }
  // The application, or one of its writers. A live session has not listed its writers yet.
  bool is_real(NodeId id) const { return id >= application && id != kNoNode; }
  NodeId machine_of(NodeId id) const { return is_real(id) ? application : id; }
  // The index of a direction in a table by sender, then receiver.
  std::size_t way(NodeId from, NodeId to) const {
    return static_cast<std::size_t>(machine_of(from)) * machine_count() + static_cast<std::size_t>(machine_of(to));
  }
  bool is_controller(NodeId id) const {  // a process with that role alone
    return static_cast<std::size_t>(id) > brokers.size() + modelled_producers() &&
           static_cast<std::size_t>(id) < first_consumer();
  }
  NodeId controller(std::int32_t number) const {  // c1, c2, ...
    return node_id(brokers.size() + modelled_producers() + static_cast<std::size_t>(number));
  }
  bool is_broker(NodeId id) const { return id != kZooKeeper && static_cast<std::size_t>(id) <= brokers.size(); }
  const BrokerSettings& broker(NodeId id) const { return brokers[static_cast<std::size_t>(id) - 1]; }
  bool is_producer(NodeId id) const {
    return producer_index(id) < (id > application ? producers.size() : modelled_producers());
  }
  std::size_t producer_index(NodeId id) const {
    const std::size_t place = static_cast<std::size_t>(id) - 1 - brokers.size();
    if (id > application) [[unlikely]]
      return place - static_cast<std::size_t>(controllers) - consumers.size();
    return place;
  }
  const ProducerConfig& producer(NodeId id) const { return producers[producer_index(id)]; }
  std::size_t first_consumer() const { return machine_count() - consumers.size(); }  // its node id
  bool is_consumer(NodeId id) const {
    return static_cast<std::size_t>(id) >= first_consumer() && static_cast<std::size_t>(id) < machine_count();
  }
  NodeId producer_id(std::size_t index) const {
    return node_id(index < modelled_producers() ? 1 + brokers.size() + index : node_count() - producers.size() + index);
  }
  NodeId consumer_id(std::size_t index) const { return node_id(first_consumer() + index); }
  std::size_t consumer_index(NodeId id) const { return static_cast<std::size_t>(id) - first_consumer(); }
  const ConsumerConfig& consumer(NodeId id) const { return consumers[consumer_index(id)]; }
  GroupId group_of(NodeId id) const {
    return consumer(id).subscribes ? consumer(id).group : static_cast<GroupId>(consumer_index(id));
  }
  // The consumers that share the partitions of a topic with this one, including itself, ascending.
  std::vector<NodeId> members_with(NodeId id) const {
    if (!consumer(id).subscribes) return {id};
    std::vector<NodeId> members;
    for (std::size_t i = 0; i < consumers.size(); ++i) {
      if (group_of(consumer_id(i)) == group_of(id) && consumers[i].topic == consumer(id).topic)
        members.push_back(consumer_id(i));
    }
    return members;
  }
  bool is_late(TopicId topic) const { return index(topic) + static_cast<std::size_t>(late_topics) >= topics.size(); }
  bool can_create(TopicId topic) const {  // at the boot or by a fault
    return !is_late(topic) && (unmet_offsets_replicas == 0 || topics[index(topic)].name != kOffsetsTopic);
  }
  std::string name_of(GroupId group) const {
    const auto at = static_cast<std::size_t>(group);
    if (at < consumers.size()) return consumers[at].group_id;
    return at - consumers.size() < real_groups.size() ? real_groups[at - consumers.size()].name : "none";
  }
  // kNoRack for an empty name, kForeignRack if no broker is in that rack.
  RackId rack_id(std::string_view name) const {
    if (name.empty()) return kNoRack;
    for (std::size_t i = 0; i < racks.size(); ++i) {
      if (racks[i] == name) return RackId(static_cast<std::int16_t>(i));
    }
    return kForeignRack;
  }
  RackId rack_of(NodeId broker) const {
    return racks.empty() ? kNoRack : rack_id(racks[static_cast<std::size_t>(broker) - 1]);
  }
  const TopicConfig& topic_of(PartitionId id) const { return topics[index(partitions[index(id)].topic)]; }
  PartitionId partition_of(TopicId topic, std::int32_t number) const {
    return partition_id(topics[index(topic)].first_partition + number);
  }
  std::string name_of(PartitionId id) const {  // "t-0"; "none" if there is no such partition
    if (index(id) >= partitions.size()) return "none";
    return topic_of(id).name + "-" + std::to_string(partitions[index(id)].number);
  }
  // Kafka's node.id of a broker or controller.
  std::int32_t kafka_id(NodeId id) const {
    const bool is_server = is_controller(id);
    const std::vector<std::int32_t>& ids = is_server ? controller_ids : broker_ids;
    const std::size_t rank = static_cast<std::size_t>(id) - (is_server ? brokers.size() + modelled_producers() : 0);
    return ids.empty() ? static_cast<std::int32_t>(rank) : ids[rank - 1];
  }
  bool is_listed(const BootstrapIds& list, NodeId broker) const {
    return list.empty() || std::find(list.begin(), list.end(), kafka_id(broker)) != list.end();
  }
  const BootstrapIds& bootstrap_of(NodeId client) const {
    return is_producer(client) ? producer(client).bootstrap_servers : consumer(client).bootstrap_servers;
  }
  std::string name_of(NodeId id) const {  // "zookeeper", "b1", "p1", "c1"; "none" for kNoNode
    if (id == kZooKeeper) return "zookeeper";
    if (id == kNoNode) return "none";
    if (is_controller(id)) return "c" + std::to_string(kafka_id(id));
    if (is_consumer(id)) return consumer(id).name;
    return is_broker(id) ? "b" + std::to_string(kafka_id(id)) : producer(id).name;
  }
};

}  // namespace model
