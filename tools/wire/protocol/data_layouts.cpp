// The layouts of the messages in data_messages.h.
#include "tools/wire/protocol/layouts.h"

namespace wire {
namespace {

TaggedField current_leader_field(Stream& stream, std::uint32_t tag, int first_version, LeaderIdAndEpoch& leader) {
  const auto content = [&stream, &leader] {
    stream.field(leader.leader_id);
    stream.field(leader.leader_epoch);
    stream.end_struct();
  };
  return {.tag = tag,
          .first_version = first_version,
          .is_set = leader.leader_id != -1 || leader.leader_epoch != -1,
          .content = content};
}

TaggedField node_endpoints_field(Stream& stream, int first_version, std::vector<NodeEndpoint>& endpoints) {
  const auto content = [&stream, &endpoints] {
    for (auto& endpoint : stream.array(endpoints)) layout(stream, endpoint);
  };
  return {.tag = 0, .first_version = first_version, .is_set = !endpoints.empty(), .content = content};
}

TaggedField diverging_epoch_field(Stream& stream, FetchResponse::DivergingEpoch& diverging) {
  const auto content = [&stream, &diverging] {
    stream.field(diverging.epoch);
    stream.field(diverging.end_offset);
    stream.end_struct();
  };
  return {
      .tag = 0, .first_version = 12, .is_set = diverging.epoch != -1 || diverging.end_offset != -1, .content = content};
}

// KIP-903 moved the replica's id into this field.
TaggedField replica_state_field(Stream& stream, std::int32_t& replica_id) {
  const auto content = [&stream, &replica_id] {
    std::int64_t replica_epoch = -1;
    stream.field(replica_id);
    stream.field(replica_epoch);
    stream.end_struct();
  };
  return {.tag = 1, .first_version = 15, .is_set = replica_id != -1, .content = content};
}

}  // namespace

void layout(Stream& stream, ProduceRequest& request) {
  if (stream.since(3)) stream.field(request.transactional_id);
  stream.field(request.acks);
  stream.field(request.timeout_ms);
  for (auto& topic : stream.array(request.topic_data)) {
    if (stream.until(12)) stream.field(topic.name);
    if (stream.since(13)) stream.field(topic.topic_id);
    for (auto& partition : stream.array(topic.partition_data)) {
      stream.field(partition.index);
      stream.records(partition.records);
      stream.end_struct();
    }
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, ProduceResponse& response) {
  for (auto& topic : stream.array(response.responses)) {
    if (stream.until(12)) stream.field(topic.name);
    if (stream.since(13)) stream.field(topic.topic_id);
    for (auto& partition : stream.array(topic.partition_responses)) {
      stream.field(partition.index);
      stream.field(partition.error_code);
      stream.field(partition.base_offset);
      if (stream.since(2)) stream.field(partition.log_append_time_ms);
      if (stream.since(5)) stream.field(partition.log_start_offset);
      if (stream.since(8)) {
        for (auto& record_error : stream.array(partition.record_errors)) {
          stream.field(record_error.batch_index);
          stream.field(record_error.batch_index_error_message);
          stream.end_struct();
        }
      }
      if (stream.since(8)) stream.field(partition.error_message);
      stream.end_struct({current_leader_field(stream, 0, 10, partition.current_leader)});
    }
    stream.end_struct();
  }
  if (stream.since(1)) stream.field(response.throttle_time_ms);
  stream.end_struct({node_endpoints_field(stream, 10, response.node_endpoints)});
}

void layout(Stream& stream, FetchRequest& request) {
  if (stream.until(14)) stream.field(request.replica_id);
  stream.field(request.max_wait_ms);
  stream.field(request.min_bytes);
  stream.field(request.max_bytes);
  stream.field(request.isolation_level);
  if (stream.since(7)) stream.field(request.session_id);
  if (stream.since(7)) stream.field(request.session_epoch);
  for (auto& topic : stream.array(request.topics)) {
    if (stream.until(12)) stream.field(topic.topic);
    if (stream.since(13)) stream.field(topic.topic_id);
    for (auto& partition : stream.array(topic.partitions)) {
      stream.field(partition.partition);
      if (stream.since(9)) stream.field(partition.current_leader_epoch);
      stream.field(partition.fetch_offset);
      if (stream.since(12)) stream.field(partition.last_fetched_epoch);
      if (stream.since(5)) stream.field(partition.log_start_offset);
      stream.field(partition.partition_max_bytes);
      stream.end_struct();
    }
    stream.end_struct();
  }
  if (stream.since(7)) {
    for (auto& forgotten_topic : stream.array(request.forgotten_topics_data)) {
      if (stream.until(12)) stream.field(forgotten_topic.topic);
      if (stream.since(13)) stream.field(forgotten_topic.topic_id);
      stream.field(forgotten_topic.partitions);
      stream.end_struct();
    }
  }
  if (stream.since(11)) stream.field(request.rack_id);
  stream.end_struct({replica_state_field(stream, request.replica_id)});
}

void layout(Stream& stream, FetchResponse& response) {
  stream.field(response.throttle_time_ms);
  if (stream.since(7)) stream.field(response.error_code);
  if (stream.since(7)) stream.field(response.session_id);
  for (auto& topic : stream.array(response.responses)) {
    if (stream.until(12)) stream.field(topic.topic);
    if (stream.since(13)) stream.field(topic.topic_id);
    for (auto& partition : stream.array(topic.partitions)) {
      stream.field(partition.partition_index);
      stream.field(partition.error_code);
      stream.field(partition.high_watermark);
      stream.field(partition.last_stable_offset);
      if (stream.since(5)) stream.field(partition.log_start_offset);
      for (auto& aborted_transaction : stream.array(partition.aborted_transactions)) {
        stream.field(aborted_transaction.producer_id);
        stream.field(aborted_transaction.first_offset);
        stream.end_struct();
      }
      if (stream.since(11)) stream.field(partition.preferred_read_replica);
      stream.records(partition.records);
      stream.end_struct({diverging_epoch_field(stream, partition.diverging_epoch),
                         current_leader_field(stream, 1, 12, partition.current_leader)});
    }
    stream.end_struct();
  }
  stream.end_struct({node_endpoints_field(stream, 16, response.node_endpoints)});
}

void layout(Stream& stream, ListOffsetsRequest& request) {
  stream.field(request.replica_id);
  if (stream.since(2)) stream.field(request.isolation_level);
  for (auto& topic : stream.array(request.topics)) {
    stream.field(topic.name);
    for (auto& partition : stream.array(topic.partitions)) {
      stream.field(partition.partition_index);
      if (stream.since(4)) stream.field(partition.current_leader_epoch);
      stream.field(partition.timestamp);
      stream.end_struct();
    }
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, ListOffsetsResponse& response) {
  if (stream.since(2)) stream.field(response.throttle_time_ms);
  for (auto& topic : stream.array(response.topics)) {
    stream.field(topic.name);
    for (auto& partition : stream.array(topic.partitions)) {
      stream.field(partition.partition_index);
      stream.field(partition.error_code);
      stream.field(partition.timestamp);
      stream.field(partition.offset);
      if (stream.since(4)) stream.field(partition.leader_epoch);
      stream.end_struct();
    }
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, InitProducerIdRequest& request) {
  stream.field(request.transactional_id);
  stream.field(request.transaction_timeout_ms);
  if (stream.since(3)) stream.field(request.producer_id);
  if (stream.since(3)) stream.field(request.producer_epoch);
  stream.end_struct();
}

void layout(Stream& stream, InitProducerIdResponse& response) {
  stream.field(response.throttle_time_ms);
  stream.field(response.error_code);
  stream.field(response.producer_id);
  stream.field(response.producer_epoch);
  stream.end_struct();
}

void layout(Stream& stream, OffsetForLeaderEpochRequest& request) {
  if (stream.since(3)) stream.field(request.replica_id);
  for (auto& topic : stream.array(request.topics)) {
    stream.field(topic.topic);
    for (auto& partition : stream.array(topic.partitions)) {
      stream.field(partition.partition);
      if (stream.since(2)) stream.field(partition.current_leader_epoch);
      stream.field(partition.leader_epoch);
      stream.end_struct();
    }
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, OffsetForLeaderEpochResponse& response) {
  if (stream.since(2)) stream.field(response.throttle_time_ms);
  for (auto& topic : stream.array(response.topics)) {
    stream.field(topic.topic);
    for (auto& partition : stream.array(topic.partitions)) {
      stream.field(partition.error_code);
      stream.field(partition.partition);
      if (stream.since(1)) stream.field(partition.leader_epoch);
      stream.field(partition.end_offset);
      stream.end_struct();
    }
    stream.end_struct();
  }
  stream.end_struct();
}

}  // namespace wire
