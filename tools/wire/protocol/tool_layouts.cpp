// The layouts of the messages in tool_messages.h.
#include "tools/wire/protocol/layouts.h"

namespace wire {
namespace {

void layout_replicas(Stream& stream, std::vector<DescribeQuorumResponse::Replica>& replicas) {
  for (auto& replica : stream.array(replicas)) {
    stream.field(replica.replica_id);
    if (stream.since(2)) stream.field(replica.replica_directory_id);
    stream.field(replica.log_end_offset);
    if (stream.since(1)) stream.field(replica.last_fetch_timestamp);
    if (stream.since(1)) stream.field(replica.last_caught_up_timestamp);
    stream.end_struct();
  }
}

void layout_nodes(Stream& stream, std::vector<DescribeQuorumResponse::Node>& nodes) {
  for (auto& node : stream.array(nodes)) {
    stream.field(node.node_id);
    for (auto& listener : stream.array(node.listeners)) {
      stream.field(listener.name);
      stream.field(listener.host);
      stream.field(listener.port);
      stream.end_struct();
    }
    stream.end_struct();
  }
}

}  // namespace

void layout(Stream& stream, DescribeGroupsRequest& request) {
  stream.field(request.groups);
  if (stream.since(3)) stream.field(request.include_authorized_operations);
  stream.end_struct();
}

void layout(Stream& stream, DescribeGroupsResponse& response) {
  if (stream.since(1)) stream.field(response.throttle_time_ms);
  for (auto& group : stream.array(response.groups)) {
    stream.field(group.error_code);
    if (stream.since(6)) stream.field(group.error_message);
    stream.field(group.group_id);
    stream.field(group.group_state);
    stream.field(group.protocol_type);
    stream.field(group.protocol_data);
    for (auto& member : stream.array(group.members)) {
      stream.field(member.member_id);
      if (stream.since(4)) stream.field(member.group_instance_id);
      stream.field(member.client_id);
      stream.field(member.client_host);
      stream.bytes(member.member_metadata);
      stream.bytes(member.member_assignment);
      stream.end_struct();
    }
    if (stream.since(3)) stream.field(group.authorized_operations);
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, ElectLeadersRequest& request) {
  if (stream.since(1)) stream.field(request.election_type);
  for (auto& topic : stream.array(request.topic_partitions)) {
    stream.field(topic.topic);
    stream.field(topic.partitions);
    stream.end_struct();
  }
  stream.field(request.timeout_ms);
  stream.end_struct();
}

void layout(Stream& stream, ElectLeadersResponse& response) {
  stream.field(response.throttle_time_ms);
  if (stream.since(1)) stream.field(response.error_code);
  for (auto& topic : stream.array(response.replica_election_results)) {
    stream.field(topic.topic);
    for (auto& partition : stream.array(topic.partition_result)) {
      stream.field(partition.partition_id);
      stream.field(partition.error_code);
      stream.field(partition.error_message);
      stream.end_struct();
    }
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, DescribeQuorumRequest& request) {
  for (auto& topic : stream.array(request.topics)) {
    stream.field(topic.topic_name);
    for (auto& partition : stream.array(topic.partitions)) {
      stream.field(partition);
      stream.end_struct();
    }
    stream.end_struct();
  }
  stream.end_struct();
}

void layout(Stream& stream, DescribeQuorumResponse& response) {
  stream.field(response.error_code);
  if (stream.since(2)) stream.field(response.error_message);
  for (auto& topic : stream.array(response.topics)) {
    stream.field(topic.topic_name);
    for (auto& partition : stream.array(topic.partitions)) {
      stream.field(partition.partition_index);
      stream.field(partition.error_code);
      if (stream.since(2)) stream.field(partition.error_message);
      stream.field(partition.leader_id);
      stream.field(partition.leader_epoch);
      stream.field(partition.high_watermark);
      layout_replicas(stream, partition.current_voters);
      layout_replicas(stream, partition.observers);
      stream.end_struct();
    }
    stream.end_struct();
  }
  if (stream.since(2)) layout_nodes(stream, response.nodes);
  stream.end_struct();
}

void layout(Stream& stream, DescribeClusterRequest& request) {
  stream.field(request.include_cluster_authorized_operations);
  if (stream.since(1)) stream.field(request.endpoint_type);
  if (stream.since(2)) stream.field(request.include_fenced_brokers);
  stream.end_struct();
}

void layout(Stream& stream, DescribeClusterResponse& response) {
  stream.field(response.throttle_time_ms);
  stream.field(response.error_code);
  stream.field(response.error_message);
  if (stream.since(1)) stream.field(response.endpoint_type);
  stream.field(response.cluster_id);
  stream.field(response.controller_id);
  for (auto& broker : stream.array(response.brokers)) {
    stream.field(broker.endpoint.node_id);
    stream.field(broker.endpoint.host);
    stream.field(broker.endpoint.port);
    stream.field(broker.endpoint.rack);
    if (stream.since(2)) stream.field(broker.is_fenced);
    stream.end_struct();
  }
  stream.field(response.cluster_authorized_operations);
  stream.end_struct();
}

}  // namespace wire
