// The messages that write and read records. messages.h states the conventions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/wire/protocol/field_types.h"

namespace wire {

struct ProduceRequest {
  struct Partition {
    std::int32_t index = 0;
    Bytes records{};
  };
  struct Topic {
    std::string name{};
    Uuid topic_id{};
    std::vector<Partition> partition_data{};
  };
  std::optional<std::string> transactional_id{};
  std::int16_t acks = 0;
  std::int32_t timeout_ms = 0;
  std::vector<Topic> topic_data{};
};

struct ProduceResponse {
  struct RecordError {
    std::int32_t batch_index = 0;
    std::optional<std::string> batch_index_error_message{};
  };
  struct Partition {
    std::int32_t index = 0;
    ErrorCode error_code = ErrorCode::none;
    std::int64_t base_offset = 0;
    std::int64_t log_append_time_ms = -1;
    std::int64_t log_start_offset = -1;
    std::vector<RecordError> record_errors{};
    std::optional<std::string> error_message{};
    LeaderIdAndEpoch current_leader{};
  };
  struct Topic {
    std::string name{};
    Uuid topic_id{};
    std::vector<Partition> partition_responses{};
  };
  std::vector<Topic> responses{};
  std::int32_t throttle_time_ms = 0;
  std::vector<NodeEndpoint> node_endpoints{};
};

struct FetchRequest {
  struct Partition {
    std::int32_t partition = 0;
    std::int32_t current_leader_epoch = -1;
    std::int64_t fetch_offset = 0;
    std::int32_t last_fetched_epoch = -1;
    std::int64_t log_start_offset = -1;
    std::int32_t partition_max_bytes = 0;
  };
  struct Topic {
    std::string topic{};
    Uuid topic_id{};
    std::vector<Partition> partitions{};
  };
  struct ForgottenTopic {
    std::string topic{};
    Uuid topic_id{};
    std::vector<std::int32_t> partitions{};
  };
  std::int32_t replica_id = -1;
  std::int32_t max_wait_ms = 0;
  std::int32_t min_bytes = 0;
  std::int32_t max_bytes = INT32_MAX;
  std::int8_t isolation_level = 0;
  std::int32_t session_id = 0;
  std::int32_t session_epoch = -1;
  std::vector<Topic> topics{};
  std::vector<ForgottenTopic> forgotten_topics_data{};
  std::string rack_id{};
};

struct FetchResponse {
  struct DivergingEpoch {
    std::int32_t epoch = -1;
    std::int64_t end_offset = -1;
  };
  struct AbortedTransaction {
    std::int64_t producer_id = 0;
    std::int64_t first_offset = 0;
  };
  struct Partition {
    std::int32_t partition_index = 0;
    ErrorCode error_code = ErrorCode::none;
    std::int64_t high_watermark = 0;
    std::int64_t last_stable_offset = -1;
    std::int64_t log_start_offset = -1;
    DivergingEpoch diverging_epoch{};
    LeaderIdAndEpoch current_leader{};
    std::optional<std::vector<AbortedTransaction>> aborted_transactions{};
    std::int32_t preferred_read_replica = -1;
    Bytes records{};
  };
  struct Topic {
    std::string topic{};
    Uuid topic_id{};
    std::vector<Partition> partitions{};
  };
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::int32_t session_id = 0;
  std::vector<Topic> responses{};
  std::vector<NodeEndpoint> node_endpoints{};
};

struct ListOffsetsRequest {
  struct Partition {
    std::int32_t partition_index = 0;
    std::int32_t current_leader_epoch = -1;
    std::int64_t timestamp = 0;  // -1: latest, -2: earliest, -3: the record with the largest timestamp
  };
  struct Topic {
    std::string name{};
    std::vector<Partition> partitions{};
  };
  std::int32_t replica_id = 0;
  std::int8_t isolation_level = 0;
  std::vector<Topic> topics{};
};

struct ListOffsetsResponse {
  struct Partition {
    std::int32_t partition_index = 0;
    ErrorCode error_code = ErrorCode::none;
    std::int64_t timestamp = -1;
    std::int64_t offset = -1;
    std::int32_t leader_epoch = -1;
  };
  struct Topic {
    std::string name{};
    std::vector<Partition> partitions{};
  };
  std::int32_t throttle_time_ms = 0;
  std::vector<Topic> topics{};
};

struct InitProducerIdRequest {
  std::optional<std::string> transactional_id{};
  std::int32_t transaction_timeout_ms = 0;
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = -1;
};

struct InitProducerIdResponse {
  std::int32_t throttle_time_ms = 0;
  ErrorCode error_code = ErrorCode::none;
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = 0;
};

struct OffsetForLeaderEpochRequest {
  struct Partition {
    std::int32_t partition = 0;
    std::int32_t current_leader_epoch = -1;
    std::int32_t leader_epoch = 0;
  };
  struct Topic {
    std::string topic{};
    std::vector<Partition> partitions{};
  };
  std::int32_t replica_id = -2;
  std::vector<Topic> topics{};
};

struct OffsetForLeaderEpochResponse {
  struct Partition {
    ErrorCode error_code = ErrorCode::none;
    std::int32_t partition = 0;
    std::int32_t leader_epoch = -1;
    std::int64_t end_offset = -1;
  };
  struct Topic {
    std::string topic{};
    std::vector<Partition> partitions{};
  };
  std::int32_t throttle_time_ms = 0;
  std::vector<Topic> topics{};
};

}  // namespace wire
