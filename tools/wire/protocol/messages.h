// Kafka's requests and responses, with Kafka's field names and defaults. One type serves every version of a message:
//
// - A field that a version lacks keeps its default when decoded, and is left out when encoded.
// - A version carries either a topic's name or its id. In a request, the other is empty or zero. Set both in a
//   response. Ids replace names from Produce 13, Fetch 13, OffsetCommit 10 and OffsetFetch 10 on.
// - Where newer versions carry a list instead of one group, key or member, the type always has the list.
// - Nullable fields default to null. Null records are decoded as no bytes.
// - Tagged fields are sent only if they differ from their defaults. Those that no client needs are omitted.
#pragma once

#include <variant>

#include "tools/wire/protocol/cluster_messages.h"
#include "tools/wire/protocol/data_messages.h"
#include "tools/wire/protocol/group_messages.h"
#include "tools/wire/protocol/tool_messages.h"

namespace wire {

// Both variants are in the order of the API keys.
using Request =
    std::variant<ProduceRequest, FetchRequest, ListOffsetsRequest, MetadataRequest, OffsetCommitRequest,
                 OffsetFetchRequest, FindCoordinatorRequest, JoinGroupRequest, HeartbeatRequest, LeaveGroupRequest,
                 SyncGroupRequest, DescribeGroupsRequest, ListGroupsRequest, SaslHandshakeRequest, ApiVersionsRequest,
                 CreateTopicsRequest, DeleteTopicsRequest, InitProducerIdRequest, OffsetForLeaderEpochRequest,
                 DescribeConfigsRequest, ElectLeadersRequest, ListPartitionReassignmentsRequest, DescribeQuorumRequest,
                 DescribeClusterRequest>;
using Response =
    std::variant<ProduceResponse, FetchResponse, ListOffsetsResponse, MetadataResponse, OffsetCommitResponse,
                 OffsetFetchResponse, FindCoordinatorResponse, JoinGroupResponse, HeartbeatResponse, LeaveGroupResponse,
                 SyncGroupResponse, DescribeGroupsResponse, ListGroupsResponse, SaslHandshakeResponse,
                 ApiVersionsResponse, CreateTopicsResponse, DeleteTopicsResponse, InitProducerIdResponse,
                 OffsetForLeaderEpochResponse, DescribeConfigsResponse, ElectLeadersResponse,
                 ListPartitionReassignmentsResponse, DescribeQuorumResponse, DescribeClusterResponse>;

}  // namespace wire
