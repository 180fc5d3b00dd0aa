// The messages that only Kafka's tools and administrative clients send. messages.h states the conventions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/wire/protocol/field_types.h"

namespace wire {

struct DescribeGroupsRequest {
  std::vector<std::string> groups{};
  bool include_authorized_operations = false;
};

struct DescribeGroupsResponse {
  struct Member {
    std::string member_id{};
    std::optional<std::string> group_instance_id{};
    std::string client_id{}, client_host{};
    Bytes member_metadata{}, member_assignment{};
  };
  struct Group {
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message{};
    std::string group_id{}, group_state{}, protocol_type{}, protocol_data{};
    std::vector<Member> members{};
    std::int32_t authorized_operations = INT32_MIN;
  };
  std::int32_t throttle_time_ms = 0;
  std::vector<Group> groups{};
};

struct ElectLeadersRequest {
  struct Topic {
    std::string topic{};
    std::vector<std::int32_t> partitions{};
  };
  std::int8_t election_type = 0;                         // 0: preferred, 1: unclean
  std::optional<std::vector<Topic>> topic_partitions{};  // nullopt: all partitions
  std::int32_t timeout_ms = 60000;
};

struct ElectLeadersResponse {
  struct Partition {
    std::int32_t partition_id = 0;
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message{};
  };
  struct Topic {
    std::string topic{};
    std::vector<Partition> partition_result{};
  };
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::vector<Topic> replica_election_results{};
};

struct DescribeQuorumRequest {
  struct Topic {
    std::string topic_name{};
    std::vector<std::int32_t> partitions{};
  };
  std::vector<Topic> topics{};
};

struct DescribeQuorumResponse {
  struct Replica {
    std::int32_t replica_id = 0;
    Uuid replica_directory_id{};
    std::int64_t log_end_offset = 0, last_fetch_timestamp = -1, last_caught_up_timestamp = -1;
  };
  struct Partition {
    std::int32_t partition_index = 0;
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message{};
    std::int32_t leader_id = 0, leader_epoch = 0;
    std::int64_t high_watermark = 0;
    std::vector<Replica> current_voters{}, observers{};
  };
  struct Topic {
    std::string topic_name{};
    std::vector<Partition> partitions{};
  };
  struct Listener {
    std::string name{}, host{};
    std::int16_t port = 0;  // unsigned in Kafka
  };
  struct Node {
    std::int32_t node_id = 0;
    std::vector<Listener> listeners{};
  };
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message{};
  std::vector<Topic> topics{};
  std::vector<Node> nodes{};
};

struct DescribeClusterRequest {
  bool include_cluster_authorized_operations = false;
  std::int8_t endpoint_type = 1;  // 1: brokers, 2: controllers
  bool include_fenced_brokers = false;
};

struct DescribeClusterResponse {
  struct Broker {
    NodeEndpoint endpoint{};
    bool is_fenced = false;
  };
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> error_message{};
  std::int8_t endpoint_type = 1;
  std::string cluster_id{};
  std::int32_t controller_id = -1;
  std::vector<Broker> brokers{};
  std::int32_t cluster_authorized_operations = INT32_MIN;
};

}  // namespace wire
