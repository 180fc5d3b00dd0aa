// The messages that consumer groups use. messages.h states the conventions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/wire/protocol/field_types.h"

namespace wire {

struct OffsetCommitRequest {
  struct Partition {
    std::int32_t partition_index = 0;
    std::int64_t committed_offset = 0;
    std::int32_t committed_leader_epoch = -1;
    std::optional<std::string> committed_metadata{};
  };
  struct Topic {
    std::string name{};
    Uuid topic_id{};
    std::vector<Partition> partitions{};
  };
  std::string group_id{};
  std::int32_t generation_id_or_member_epoch = -1;
  std::string member_id{};
  std::optional<std::string> group_instance_id{};
  std::int64_t retention_time_ms = -1;
  std::vector<Topic> topics{};
};

struct OffsetCommitResponse {
  struct Partition {
    std::int32_t partition_index = 0;
    ErrorCode error_code = ErrorCode::none;
  };
  struct Topic {
    std::string name{};
    Uuid topic_id{};
    std::vector<Partition> partitions{};
  };
  std::int32_t throttle_time_ms = 0;
  std::vector<Topic> topics{};
};

struct OffsetFetchRequest {
  struct Topic {
    std::string name{};
    Uuid topic_id{};
    std::vector<std::int32_t> partition_indexes{};
  };
  struct Group {
    std::string group_id{};
    std::optional<std::string> member_id{};
    std::int32_t member_epoch = -1;
    std::optional<std::vector<Topic>> topics{};  // nullopt: all topics
  };
  std::vector<Group> groups{};  // exactly one before version 8
  bool require_stable = false;
};

// Version 1 has no error of a group, so that error is sent with each listed partition.
struct OffsetFetchResponse {
  struct Partition {
    std::int32_t partition_index = 0;
    std::int64_t committed_offset = 0;
    std::int32_t committed_leader_epoch = -1;
    std::optional<std::string> metadata{};
    ErrorCode error_code = ErrorCode::none;
  };
  struct Topic {
    std::string name{};
    Uuid topic_id{};
    std::vector<Partition> partitions{};
  };
  struct Group {
    std::string group_id{};
    std::vector<Topic> topics{};
    ErrorCode error_code = ErrorCode::none;
  };
  std::int32_t throttle_time_ms = 0;
  std::vector<Group> groups{};  // one for each group of the request
};

struct FindCoordinatorRequest {
  std::int8_t key_type = 0;                     // 0: group, 1: transaction, 2: share group
  std::vector<std::string> coordinator_keys{};  // exactly one before version 4
};

struct FindCoordinatorResponse {
  struct Coordinator {
    std::string key{};
    std::int32_t node_id = 0;
    std::string host{};
    std::int32_t port = 0;
    ErrorCode error_code = ErrorCode::none;
    std::optional<std::string> error_message{};
  };
  std::int32_t throttle_time_ms = 0;
  std::vector<Coordinator> coordinators{};  // one for each key of the request
};

struct JoinGroupRequest {
  struct Protocol {
    std::string name{};
    Bytes metadata{};
  };
  std::string group_id{};
  std::int32_t session_timeout_ms = 0;
  std::int32_t rebalance_timeout_ms = -1;  // the session timeout in version 0
  std::string member_id{};
  std::optional<std::string> group_instance_id{};
  std::string protocol_type{};
  std::vector<Protocol> protocols{};
  std::optional<std::string> reason{};
};

struct JoinGroupResponse {
  struct Member {
    std::string member_id{};
    std::optional<std::string> group_instance_id{};
    Bytes metadata{};
  };
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::int32_t generation_id = -1;
  std::optional<std::string> protocol_type{};
  std::optional<std::string> protocol_name{};
  std::string leader{};
  bool skip_assignment = false;
  std::string member_id{};
  std::vector<Member> members{};
};

struct HeartbeatRequest {
  std::string group_id{};
  std::int32_t generation_id = 0;
  std::string member_id{};
  std::optional<std::string> group_instance_id{};
};

struct HeartbeatResponse {
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
};

struct LeaveGroupRequest {
  struct Member {
    std::string member_id{};
    std::optional<std::string> group_instance_id{};
    std::optional<std::string> reason{};
  };
  std::string group_id{};
  std::vector<Member> members{};  // exactly one before version 3
};

struct LeaveGroupResponse {
  struct Member {
    std::string member_id{};
    std::optional<std::string> group_instance_id{};
    ErrorCode error_code = ErrorCode::none;
  };
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::vector<Member> members{};  // before version 3, the member's error is sent as the response's error
};

struct SyncGroupRequest {
  struct Assignment {
    std::string member_id{};
    Bytes assignment{};
  };
  std::string group_id{};
  std::int32_t generation_id = 0;
  std::string member_id{};
  std::optional<std::string> group_instance_id{};
  std::optional<std::string> protocol_type{};
  std::optional<std::string> protocol_name{};
  std::vector<Assignment> assignments{};
};

struct SyncGroupResponse {
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::optional<std::string> protocol_type{};
  std::optional<std::string> protocol_name{};
  Bytes assignment{};
};

struct ListGroupsRequest {
  std::vector<std::string> states_filter{};
  std::vector<std::string> types_filter{};
};

struct ListGroupsResponse {
  struct Group {
    std::string group_id{};
    std::string protocol_type{};
    std::string group_state{};
    std::string group_type{};
  };
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::vector<Group> groups{};
};

}  // namespace wire
