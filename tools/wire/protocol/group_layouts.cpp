// The layouts of the messages in group_messages.h.
#include "model/base/ensure.h"
#include "tools/wire/protocol/layouts.h"

namespace wire {
namespace {

// Returns the single element that an older version carries instead of the list.
template <typename Element>
Element& only(std::vector<Element>& list) {
  if (list.empty()) list = std::vector<Element>(1);
  ENSURE(list.size() == 1);
  return list.front();
}

}  // namespace

void layout(Stream& stream, OffsetCommitRequest& request) {
  stream.field(request.group_id);
  stream.field(request.generation_id_or_member_epoch);
  stream.field(request.member_id);
  if (stream.since(7)) stream.field(request.group_instance_id);
  if (stream.since(2) && stream.until(4)) stream.field(request.retention_time_ms);
  for (auto& topic : stream.array(request.topics)) {
    if (stream.until(9)) stream.field(topic.name);
    if (stream.since(10)) stream.field(topic.topic_id);
    for (auto& partition : stream.array(topic.partitions)) {
      stream.field(partition.partition_index);
      stream.field(partition.committed_offset);
      if (stream.since(6)) stream.field(partition.committed_leader_epoch);
      std::int64_t commit_timestamp = -1;
      if (stream.until(1)) stream.field(commit_timestamp);
      stream.field(partition.committed_metadata);
      stream.end_struct();
    }
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, OffsetCommitResponse& response) {
  if (stream.since(3)) stream.field(response.throttle_time_ms);
  for (auto& topic : stream.array(response.topics)) {
    if (stream.until(9)) stream.field(topic.name);
    if (stream.since(10)) stream.field(topic.topic_id);
    for (auto& partition : stream.array(topic.partitions)) {
      stream.field(partition.partition_index);
      stream.field(partition.error_code);
      stream.end_struct();
    }
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, OffsetFetchRequest& request) {
  for (auto& group : stream.since(8) ? stream.array(request.groups) : std::span(&only(request.groups), 1)) {
    stream.field(group.group_id);
    if (stream.since(9)) stream.field(group.member_id);
    if (stream.since(9)) stream.field(group.member_epoch);
    for (auto& topic : stream.array(group.topics)) {
      if (stream.until(9)) stream.field(topic.name);
      if (stream.since(10)) stream.field(topic.topic_id);
      stream.field(topic.partition_indexes);
      stream.end_struct();
    }
    if (stream.since(8)) stream.end_struct();
  }
  if (stream.since(7)) stream.field(request.require_stable);
  stream.end_struct();
}

void layout(Stream& stream, OffsetFetchResponse& response) {
  if (stream.since(3)) stream.field(response.throttle_time_ms);
  for (auto& group : stream.since(8) ? stream.array(response.groups) : std::span(&only(response.groups), 1)) {
    if (stream.since(8)) stream.field(group.group_id);
    for (auto& topic : stream.array(group.topics)) {
      if (stream.until(9)) stream.field(topic.name);
      if (stream.since(10)) stream.field(topic.topic_id);
      for (auto& partition : stream.array(topic.partitions)) {
        if (stream.until(1) && group.error_code != ErrorCode::none) partition.error_code = group.error_code;
        stream.field(partition.partition_index);
        stream.field(partition.committed_offset);
        if (stream.since(5)) stream.field(partition.committed_leader_epoch);
        stream.field(partition.metadata);
        stream.field(partition.error_code);
        stream.end_struct();
      }
      stream.end_struct();
    }
    if (stream.since(2)) stream.field(group.error_code);
    if (stream.since(8)) stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, FindCoordinatorRequest& request) {
  if (stream.until(3)) stream.field(only(request.coordinator_keys));
  if (stream.since(1)) stream.field(request.key_type);
  if (stream.since(4)) stream.field(request.coordinator_keys);
  stream.end_struct();
}

void layout(Stream& stream, FindCoordinatorResponse& response) {
  if (stream.since(1)) stream.field(response.throttle_time_ms);
  if (stream.until(3)) {
    auto& coordinator = only(response.coordinators);
    stream.field(coordinator.error_code);
    if (stream.since(1)) stream.field(coordinator.error_message);
    stream.field(coordinator.node_id);
    stream.field(coordinator.host);
    stream.field(coordinator.port);
  } else {
    for (auto& coordinator : stream.array(response.coordinators)) {
      stream.field(coordinator.key);
      stream.field(coordinator.node_id);
      stream.field(coordinator.host);
      stream.field(coordinator.port);
      stream.field(coordinator.error_code);
      stream.field(coordinator.error_message);
      stream.end_struct();
    }
  }
  stream.end_struct();
}

void layout(Stream& stream, JoinGroupRequest& request) {
  stream.field(request.group_id);
  stream.field(request.session_timeout_ms);
  if (stream.since(1)) stream.field(request.rebalance_timeout_ms);
  if (stream.until(0)) request.rebalance_timeout_ms = request.session_timeout_ms;
  stream.field(request.member_id);
  if (stream.since(5)) stream.field(request.group_instance_id);
  stream.field(request.protocol_type);
  for (auto& protocol : stream.array(request.protocols)) {
    stream.field(protocol.name);
    stream.bytes(protocol.metadata);
    stream.end_struct();
  }
  if (stream.since(8)) stream.field(request.reason);
  stream.end_struct();
}

void layout(Stream& stream, JoinGroupResponse& response) {
  if (stream.since(2)) stream.field(response.throttle_time_ms);
  stream.field(response.error_code);
  stream.field(response.generation_id);
  if (stream.since(7)) stream.field(response.protocol_type);
  if (stream.until(6) && !response.protocol_name) response.protocol_name.emplace();  // not nullable yet
  stream.field(response.protocol_name);
  stream.field(response.leader);
  if (stream.since(9)) stream.field(response.skip_assignment);
  stream.field(response.member_id);
  for (auto& member : stream.array(response.members)) {
    stream.field(member.member_id);
    if (stream.since(5)) stream.field(member.group_instance_id);
    stream.bytes(member.metadata);
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, HeartbeatRequest& request) {
  stream.field(request.group_id);
  stream.field(request.generation_id);
  stream.field(request.member_id);
  if (stream.since(3)) stream.field(request.group_instance_id);
  stream.end_struct();
}

void layout(Stream& stream, HeartbeatResponse& response) {
  if (stream.since(1)) stream.field(response.throttle_time_ms);
  stream.field(response.error_code);
  stream.end_struct();
}

void layout(Stream& stream, LeaveGroupRequest& request) {
  stream.field(request.group_id);
  if (stream.until(2)) stream.field(only(request.members).member_id);
  if (stream.since(3)) {
    for (auto& member : stream.array(request.members)) {
      stream.field(member.member_id);
      stream.field(member.group_instance_id);
      if (stream.since(5)) stream.field(member.reason);
      stream.end_struct();
    }
  }
  stream.end_struct();
}

void layout(Stream& stream, LeaveGroupResponse& response) {
  if (stream.until(2) && response.error_code == ErrorCode::none && !response.members.empty()) {
    response.error_code = response.members.front().error_code;
  }
  if (stream.since(1)) stream.field(response.throttle_time_ms);
  stream.field(response.error_code);
  if (stream.since(3)) {
    for (auto& member : stream.array(response.members)) {
      stream.field(member.member_id);
      stream.field(member.group_instance_id);
      stream.field(member.error_code);
      stream.end_struct();
    }
  }
  stream.end_struct();
}

void layout(Stream& stream, SyncGroupRequest& request) {
  stream.field(request.group_id);
  stream.field(request.generation_id);
  stream.field(request.member_id);
  if (stream.since(3)) stream.field(request.group_instance_id);
  if (stream.since(5)) stream.field(request.protocol_type);
  if (stream.since(5)) stream.field(request.protocol_name);
  for (auto& assignment : stream.array(request.assignments)) {
    stream.field(assignment.member_id);
    stream.bytes(assignment.assignment);
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, SyncGroupResponse& response) {
  if (stream.since(1)) stream.field(response.throttle_time_ms);
  stream.field(response.error_code);
  if (stream.since(5)) stream.field(response.protocol_type);
  if (stream.since(5)) stream.field(response.protocol_name);
  stream.bytes(response.assignment);
  stream.end_struct();
}

void layout(Stream& stream, ListGroupsRequest& request) {
  if (stream.since(4)) stream.field(request.states_filter);
  if (stream.since(5)) stream.field(request.types_filter);
  stream.end_struct();
}

void layout(Stream& stream, ListGroupsResponse& response) {
  if (stream.since(1)) stream.field(response.throttle_time_ms);
  stream.field(response.error_code);
  for (auto& group : stream.array(response.groups)) {
    stream.field(group.group_id);
    stream.field(group.protocol_type);
    if (stream.since(4)) stream.field(group.group_state);
    if (stream.since(5)) stream.field(group.group_type);
    stream.end_struct();
  }
  stream.end_struct();
}

}  // namespace wire
