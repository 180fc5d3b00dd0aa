#include "tools/wire/protocol/apis.h"

#include <algorithm>
#include <array>

namespace wire {
namespace {

// Indexed by the key.
constexpr std::array kApiNames = {
    "Produce",
    "Fetch",
    "ListOffsets",
    "Metadata",
    "LeaderAndIsr",
    "StopReplica",
    "UpdateMetadata",
    "ControlledShutdown",
    "OffsetCommit",
    "OffsetFetch",
    "FindCoordinator",
    "JoinGroup",
    "Heartbeat",
    "LeaveGroup",
    "SyncGroup",
    "DescribeGroups",
    "ListGroups",
    "SaslHandshake",
    "ApiVersions",
    "CreateTopics",
    "DeleteTopics",
    "DeleteRecords",
    "InitProducerId",
    "OffsetForLeaderEpoch",
    "AddPartitionsToTxn",
    "AddOffsetsToTxn",
    "EndTxn",
    "WriteTxnMarkers",
    "TxnOffsetCommit",
    "DescribeAcls",
    "CreateAcls",
    "DeleteAcls",
    "DescribeConfigs",
    "AlterConfigs",
    "AlterReplicaLogDirs",
    "DescribeLogDirs",
    "SaslAuthenticate",
    "CreatePartitions",
    "CreateDelegationToken",
    "RenewDelegationToken",
    "ExpireDelegationToken",
    "DescribeDelegationToken",
    "DeleteGroups",
    "ElectLeaders",
    "IncrementalAlterConfigs",
    "AlterPartitionReassignments",
    "ListPartitionReassignments",
    "OffsetDelete",
    "DescribeClientQuotas",
    "AlterClientQuotas",
    "DescribeUserScramCredentials",
    "AlterUserScramCredentials",
    "Vote",
    "BeginQuorumEpoch",
    "EndQuorumEpoch",
    "DescribeQuorum",
    "AlterPartition",
    "UpdateFeatures",
    "Envelope",
    "FetchSnapshot",
    "DescribeCluster",
    "DescribeProducers",
    "BrokerRegistration",
    "BrokerHeartbeat",
    "UnregisterBroker",
    "DescribeTransactions",
    "ListTransactions",
    "AllocateProducerIds",
    "ConsumerGroupHeartbeat",
    "ConsumerGroupDescribe",
    "ControllerRegistration",
    "GetTelemetrySubscriptions",
    "PushTelemetry",
    "AssignReplicasToDirs",
    "ListConfigResources",
    "DescribeTopicPartitions",
    "ShareGroupHeartbeat",
    "ShareGroupDescribe",
    "ShareFetch",
    "ShareAcknowledge",
    "AddRaftVoter",
    "RemoveRaftVoter",
    "UpdateRaftVoter",
    "InitializeShareGroupState",
    "ReadShareGroupState",
    "WriteShareGroupState",
    "DeleteShareGroupState",
    "ReadShareGroupStateSummary",
    "StreamsGroupHeartbeat",
    "StreamsGroupDescribe",
    "DescribeShareGroupOffsets",
    "AlterShareGroupOffsets",
    "DeleteShareGroupOffsets",
    "StreamsGroupTopologyDescriptionUpdate",
    "UnregisterController",
};

// These versions are left out, because they differ in more than their layout:
// - Fetch before 4 returns the old record formats, and ListOffsets 0 returns the offsets of segments.
// - ListOffsets from 8 on asks about tiered storage.
// - OffsetCommit 0 and OffsetFetch 0 keep the offsets in ZooKeeper.
// - ApiVersions 5 makes the broker check its identity (KIP-1242).
// Produce before 3 carries the old record formats too, but librdkafka compresses only if version 0 is offered.
constexpr auto kSupportedApis = std::to_array<SupportedApi>({
    {ApiKey::produce, {0, 13}, 9},
    {ApiKey::fetch, {4, 18}, 12},
    {ApiKey::list_offsets, {1, 7}, 6},
    {ApiKey::metadata, {0, 13}, 9},
    {ApiKey::offset_commit, {1, 10}, 8},
    {ApiKey::offset_fetch, {1, 10}, 6},
    {ApiKey::find_coordinator, {0, 6}, 3},
    {ApiKey::join_group, {0, 9}, 6},
    {ApiKey::heartbeat, {0, 4}, 4},
    {ApiKey::leave_group, {0, 5}, 4},
    {ApiKey::sync_group, {0, 5}, 4},
    {ApiKey::describe_groups, {0, 6}, 5},
    {ApiKey::list_groups, {0, 5}, 3},
    {ApiKey::sasl_handshake, {0, 1}, INT16_MAX},
    {ApiKey::api_versions, {0, 4}, 3},
    {ApiKey::create_topics, {0, 7}, 5},
    {ApiKey::delete_topics, {0, 6}, 4},
    {ApiKey::init_producer_id, {0, 5}, 2},
    {ApiKey::offset_for_leader_epoch, {0, 4}, 4},
    {ApiKey::describe_configs, {0, 4}, 4},
    {ApiKey::elect_leaders, {0, 2}, 2},
    {ApiKey::list_partition_reassignments, {0, 0}, 0},
    {ApiKey::describe_quorum, {0, 2}, 0},
    {ApiKey::describe_cluster, {0, 2}, 0},
});

std::optional<VersionRange> intersection(VersionRange left, VersionRange right) {
  const VersionRange both{std::max(left.min, right.min), std::min(left.max, right.max)};
  if (both.min > both.max) return std::nullopt;
  return both;
}

}  // namespace

std::string api_name(ApiKey key) {
  const auto index = static_cast<std::size_t>(key);
  return index < kApiNames.size() ? kApiNames[index] : "API " + std::to_string(static_cast<int>(key));
}

std::span<const SupportedApi> supported_apis() { return kSupportedApis; }

std::vector<OfferedApi> offered_apis(const model::Release& release) {
  std::vector<OfferedApi> offered;
  for (const SupportedApi& api : kSupportedApis) {
    const auto advertised = model::advertised_versions(release, api.key);
    if (!advertised) continue;
    if (const auto both = intersection(*advertised, api.versions)) offered.push_back({api.key, *both});
  }
  return offered;
}

std::vector<Shortfall> shortfalls(const model::Release& release) {
  std::vector<Shortfall> found;
  for (const SupportedApi& api : kSupportedApis) {
    const auto advertised = model::advertised_versions(release, api.key);
    if (!advertised) continue;
    const auto offered = intersection(*advertised, api.versions);
    if (offered != advertised) found.push_back({api_name(api.key), *advertised, offered});
  }
  return found;
}

}  // namespace wire
