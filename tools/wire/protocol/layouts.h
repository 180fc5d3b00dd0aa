// Each function reads or writes the body of one message, in the stream's version. Writing may change the message.
// The order and the versions of the fields follow the specifications in common/message of Kafka's kafka-clients jars.
#pragma once

#include "tools/wire/protocol/messages.h"
#include "tools/wire/protocol/stream.h"

namespace wire {

// data_layouts.cpp
void layout(Stream& stream, ProduceRequest& request);
void layout(Stream& stream, ProduceResponse& response);
void layout(Stream& stream, FetchRequest& request);
void layout(Stream& stream, FetchResponse& response);
void layout(Stream& stream, ListOffsetsRequest& request);
void layout(Stream& stream, ListOffsetsResponse& response);
void layout(Stream& stream, InitProducerIdRequest& request);
void layout(Stream& stream, InitProducerIdResponse& response);
void layout(Stream& stream, OffsetForLeaderEpochRequest& request);
void layout(Stream& stream, OffsetForLeaderEpochResponse& response);

// group_layouts.cpp
void layout(Stream& stream, OffsetCommitRequest& request);
void layout(Stream& stream, OffsetCommitResponse& response);
void layout(Stream& stream, OffsetFetchRequest& request);
void layout(Stream& stream, OffsetFetchResponse& response);
void layout(Stream& stream, FindCoordinatorRequest& request);
void layout(Stream& stream, FindCoordinatorResponse& response);
void layout(Stream& stream, JoinGroupRequest& request);
void layout(Stream& stream, JoinGroupResponse& response);
void layout(Stream& stream, HeartbeatRequest& request);
void layout(Stream& stream, HeartbeatResponse& response);
void layout(Stream& stream, LeaveGroupRequest& request);
void layout(Stream& stream, LeaveGroupResponse& response);
void layout(Stream& stream, SyncGroupRequest& request);
void layout(Stream& stream, SyncGroupResponse& response);
void layout(Stream& stream, ListGroupsRequest& request);
void layout(Stream& stream, ListGroupsResponse& response);

// cluster_layouts.cpp
void layout(Stream& stream, NodeEndpoint& endpoint);
void layout(Stream& stream, MetadataRequest& request);
void layout(Stream& stream, MetadataResponse& response);
void layout(Stream& stream, ApiVersionsRequest& request);
void layout(Stream& stream, ApiVersionsResponse& response);
void layout(Stream& stream, DescribeConfigsRequest& request);
void layout(Stream& stream, DescribeConfigsResponse& response);
void layout(Stream& stream, ListPartitionReassignmentsRequest& request);
void layout(Stream& stream, ListPartitionReassignmentsResponse& response);
void layout(Stream& stream, CreateTopicsRequest& request);
void layout(Stream& stream, CreateTopicsResponse& response);
void layout(Stream& stream, DeleteTopicsRequest& request);
void layout(Stream& stream, DeleteTopicsResponse& response);
void layout(Stream& stream, SaslHandshakeRequest& request);
void layout(Stream& stream, SaslHandshakeResponse& response);

// tool_layouts.cpp
void layout(Stream& stream, DescribeGroupsRequest& request);
void layout(Stream& stream, DescribeGroupsResponse& response);
void layout(Stream& stream, ElectLeadersRequest& request);
void layout(Stream& stream, ElectLeadersResponse& response);
void layout(Stream& stream, DescribeQuorumRequest& request);
void layout(Stream& stream, DescribeQuorumResponse& response);
void layout(Stream& stream, DescribeClusterRequest& request);
void layout(Stream& stream, DescribeClusterResponse& response);

}  // namespace wire
