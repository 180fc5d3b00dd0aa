// The messages that describe or change the cluster. messages.h states the conventions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/wire/protocol/field_types.h"

namespace wire {

struct MetadataRequest {
  struct Topic {
    Uuid topic_id{};
    std::string name{};  // empty if the topic is asked for by its id
  };
  std::optional<std::vector<Topic>> topics{};  // nullopt: all topics
  bool allow_auto_topic_creation = true;
  bool include_cluster_authorized_operations = false;
  bool include_topic_authorized_operations = false;
};

struct MetadataResponse {
  struct Partition {
    ErrorCode error_code = ErrorCode::none;
    std::int32_t partition_index = 0;
    std::int32_t leader_id = 0;
    std::int32_t leader_epoch = -1;
    std::vector<std::int32_t> replica_nodes{};
    std::vector<std::int32_t> isr_nodes{};
    std::vector<std::int32_t> offline_replicas{};
  };
  struct Topic {
    ErrorCode error_code = ErrorCode::none;
    std::string name{};
    Uuid topic_id{};
    bool is_internal = false;
    std::vector<Partition> partitions{};
    std::int32_t topic_authorized_operations = INT32_MIN;
  };
  std::int32_t throttle_time_ms = 0;
  std::vector<NodeEndpoint> brokers{};
  std::optional<std::string> cluster_id{};
  std::int32_t controller_id = -1;
  std::vector<Topic> topics{};
  std::int32_t cluster_authorized_operations = INT32_MIN;
  ErrorCode error_code = ErrorCode::none;
};

struct ApiVersionsRequest {
  std::string client_software_name{};
  std::string client_software_version{};
};

struct ApiVersionsResponse {
  struct Api {
    std::int16_t api_key = 0;
    std::int16_t min_version = 0;
    std::int16_t max_version = 0;
  };
  ErrorCode error_code = ErrorCode::none;
  std::vector<Api> api_keys{};
  std::int32_t throttle_time_ms = 0;
};

struct DescribeConfigsRequest {
  struct Resource {
    std::int8_t resource_type = 0;  // 2: topic, 4: broker
    std::string resource_name{};
    std::optional<std::vector<std::string>> configuration_keys{};  // nullopt: all keys
  };
  std::vector<Resource> resources{};
  bool include_synonyms = false;
  bool include_documentation = false;
};

struct DescribeConfigsResponse {
  struct Synonym {
    std::string name{};
    std::optional<std::string> value{};
    std::int8_t source = 0;
  };
  struct Config {
    std::string name{};
    std::optional<std::string> value{};
    bool read_only = false;
    std::int8_t config_source = -1;  // 1: set for the topic, 4: set in the broker's file, 5: default
    bool is_sensitive = false;
    std::vector<Synonym> synonyms{};
    std::int8_t config_type = 0;
    std::optional<std::string> documentation{};
  };
  struct Result {
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message{};
    std::int8_t resource_type = 0;
    std::string resource_name{};
    std::vector<Config> configs{};
  };
  std::int32_t throttle_time_ms = 0;
  std::vector<Result> results{};
};

struct ListPartitionReassignmentsRequest {
  struct Topic {
    std::string name{};
    std::vector<std::int32_t> partition_indexes{};
  };
  std::int32_t timeout_ms = 60000;
  std::optional<std::vector<Topic>> topics{};  // nullopt: all topics
};

struct ListPartitionReassignmentsResponse {
  struct Partition {
    std::int32_t partition_index = 0;
    std::vector<std::int32_t> replicas{};
    std::vector<std::int32_t> adding_replicas{};
    std::vector<std::int32_t> removing_replicas{};
  };
  struct Topic {
    std::string name{};
    std::vector<Partition> partitions{};
  };
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message{};
  std::vector<Topic> topics{};
};

struct CreateTopicsRequest {
  struct Assignment {
    std::int32_t partition_index = 0;
    std::vector<std::int32_t> broker_ids{};
  };
  struct Config {
    std::string name{};
    std::optional<std::string> value{};
  };
  struct Topic {
    std::string name{};
    std::int32_t num_partitions = 0;
    std::int16_t replication_factor = 0;
    std::vector<Assignment> assignments{};
    std::vector<Config> configs{};
  };
  std::vector<Topic> topics{};
  std::int32_t timeout_ms = 60000;
  bool validate_only = false;
};

struct CreateTopicsResponse {
  struct Config {
    std::string name{};
    std::optional<std::string> value{};
    bool read_only = false;
    std::int8_t config_source = -1;
    bool is_sensitive = false;
  };
  struct Topic {
    std::string name{};
    Uuid topic_id{};
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message{};
    std::int32_t num_partitions = -1;
    std::int16_t replication_factor = -1;
    std::vector<Config> configs{};
  };
  std::int32_t throttle_time_ms = 0;
  std::vector<Topic> topics{};
};

struct DeleteTopicsRequest {
  struct Topic {
    std::optional<std::string> name{};  // never null before version 6
    Uuid topic_id{};
    auto operator<=>(const Topic&) const = default;
  };
  std::vector<Topic> topics{};
  std::int32_t timeout_ms = 0;
};

struct DeleteTopicsResponse {
  struct Topic {
    std::optional<std::string> name{};
    Uuid topic_id{};
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message{};
  };
  std::int32_t throttle_time_ms = 0;
  std::vector<Topic> responses{};
};

struct SaslHandshakeRequest {
  std::string mechanism{};
};

struct SaslHandshakeResponse {
  ErrorCode error_code = ErrorCode::none;
  std::vector<std::string> mechanisms{};
};

}  // namespace wire
