// The cluster part of a Plan from JSON values, shared by scenarios and recordings.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace scenarios {

inline constexpr std::int32_t kBrokersMax = 1'000;
inline constexpr std::int32_t kControllersMax = 9;
inline constexpr std::size_t kTopicsMax = 10'000;
inline constexpr std::size_t kReplicasInAllMax = 500'000;  // of all partitions together
inline constexpr std::size_t kProducersMax = 500;
inline constexpr std::size_t kConsumersMax = 500;
// A request about more of them would take a broker longer than the controller waits for its answer.
inline constexpr std::int64_t kOtherPartitionsMax = 500'000;
inline constexpr std::int64_t kRecordsMax = 20'000'000;  // per producer, if it sends them one by one

std::span<const std::string_view> modes();  // "zookeeper", "kraft"

struct TopicParts {
  std::string name;
  Position name_at;
  std::size_t name_end = 0;
  const Value* partitions = nullptr;  // [[1, 2, 3], ["b2", "b3"]], or how many there are
  const Value* config = nullptr;
  const Value* replicas = nullptr;  // of each partition, if `partitions` is their number
  const Value* record_size = nullptr;
  const Value* holds = nullptr;  // each partition, when the run begins
};
struct ProducerParts {
  const Value* name = nullptr;
  const Value* topic = nullptr;
  const Value* acks = nullptr;   // 0, 1, -1, "all"
  const Value* rate = nullptr;   // "20/s", "40MB/s", or a number of records per second
  const Value* start = nullptr;  // "1s"; in a recording, a number of seconds
  const Value* count = nullptr;
  const Value* props = nullptr;
  const Value* rack = nullptr;     // where it stands
  const Value* version = nullptr;  // of Kafka; null: the cluster's
  const Value* partition = nullptr;
  const Value* keys = nullptr;
  const Value* also_at = nullptr;
  const Value* library = nullptr;
};
struct ConsumerParts {
  const Value* name = nullptr;
  const Value* topic = nullptr;
  const Value* start = nullptr;
  const Value* props = nullptr;
  const Value* rack = nullptr;  // where it stands; null: in its client.rack
  const Value* seek = nullptr;
  const Value* version = nullptr;  // as a producer's
  const Value* library = nullptr;
  const Value* subscribe = nullptr;
};
// Where each part stands in the file; null if it is left out.
struct ClusterParts {
  const Value* whole = nullptr;  // where a missing part is reported
  const Value* mode = nullptr;
  std::string asked_mode;  // in the place of `mode`; empty: none
  const Value* version = nullptr;
  std::string asked_version;                // in the place of `version`; empty: none
  std::vector<std::string> without;         // ids of model::changes() that are put back
  std::vector<std::string> asked_settings;  // as LoadOptions::settings
  const Value* brokers = nullptr;           // how many there are, or their ids
  const Value* controllers = nullptr;       // KRaft mode: how many there are, or which brokers have that role as well
  std::optional<std::int32_t> controller_count;  // in their place, where they are not written so
  const Value* voters = nullptr;                 // which of the controllers vote at the start; null: all
  const Value* bootstrap_servers = nullptr;      // controller.quorum.bootstrap.servers; null: the voters
  const Value* tick_ms = nullptr;
  const Value* other_partitions = nullptr;
  const Value* log_recovery = nullptr;
  const Value* config = nullptr;
  const Value* per_broker = nullptr;
  const Value* racks = nullptr;    // {"us-east": [1, 2]}
  const Value* latency = nullptr;  // [{"between": ["us-east", "jp-tokyo"], "takes": "75ms"}]
  const Value* network = nullptr;  // "1Gbit/s", or {"brokers": "10Gbit/s", "b3": "1Gbit/s"}
  const Value* disk = nullptr;     // the same
  std::vector<TopicParts> topics;
  std::vector<TopicParts> late_topics;  // of a session (ClusterConfig::late_topics)
  std::vector<ProducerParts> producers;
  std::vector<ConsumerParts> consumers;
  std::vector<const Value*> copiers;  // their whole entries (kafka_clients.h)
  std::size_t loads = 0;              // so many idle producers follow the others, for the loads of a recording
  bool plain_seconds = false;         // recordings write durations as numbers of seconds
  bool has_application = false;       // the machine of a real application follows the consumers
  bool is_for_kafka = false;          // as in LoadOptions
  bool ignores_groups = false;        // the recording was made without the consumers' group.id
  // A client program's own defaults (VerifiableProducer has 0 for both); empty: the version's.
  std::optional<std::int32_t> producer_retries;
  std::optional<model::Duration> producer_linger;
};

// Fills version, rules and config, and one Start for each client at its `start`. plan.until must be set:
// a producer without `count` sends until then. ZooKeeper, the controllers and the brokers get no Start here.
void build_cluster(const ClusterParts& parts, sim::Plan& plan, Problems& problems);

// Reports a name that is malformed or taken. `what` is "a producer's name".
std::string read_client_name(const Value& at, std::string_view what, const model::ClusterConfig& config,
                             Problems& problems);

}  // namespace scenarios
