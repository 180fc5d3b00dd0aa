// How a client learns which brokers are alive and which of them leads each partition, and when it asks again (clients
// Metadata, NetworkClient.DefaultMetadataUpdater). Producers and consumers share this code: a `Client` is either of
// them, with its context, config and memory.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "model/client/link.h"
#include "model/message.h"
#include "model/rules/gaps.h"
#include "model/step.h"

namespace model {

inline constexpr TimerKey kMetadataRetry{TimerKind::metadata_refresh, 0};
inline constexpr TimerKey kMetadataAge{TimerKind::metadata_refresh, 1};

// metadata.max.age.ms have passed. That is no sign that there is nothing new.
template <typename Client>
void note_metadata_age(Client& client) {
  report(client.context, MetadataExpired{});
  client.memory.metadata_needed = true;
  client.memory.equal_metadata = 0;
}

// Metadata.rebootstrap drops the addresses of the leaders too. That matters only if the bootstrap list lacks a broker.
template <typename Client>
void forget_leaders(Client& client) {
  std::int32_t number = 0;
  for (auto& partition : client.memory.partitions) {
    const PartitionId id = client.context.config.partition_of(client.config.topic, number++);
    if (std::exchange(partition.leader, kNoNode) != kNoNode) report(client.context, LeaderKnown{id, kNoNode});
  }
}

// Called before a request for metadata. If the client cannot reach any broker that it knows, it returns to the
// bootstrap list (NetworkClient.DefaultMetadataUpdater.maybeUpdate).
template <typename Client>
void maybe_bootstrap_anew(Client& client) {
  auto& memory = client.memory;
  if (can_use_any(network_of(client), memory.links, memory.brokers)) return;
  const bool lacks_brokers = !client.config.bootstrap_servers.empty();
  const bool has_tried_list = lacks_brokers && memory.brokers.empty();
  if (has_tried_list || client.config.metadata_recovery_strategy != RecoveryStrategy::rebootstrap) {
    enters_gap(client.context, gap_of(GapId::no_rebootstrap));
    return;
  }
  memory.brokers.clear();
  if (lacks_brokers) forget_leaders(client);
}

// Arms the back-off before the next request for metadata. It grows with each answer that brings nothing new (KIP-580,
// Metadata.timeToAllowUpdate).
template <typename Client>
void arm_metadata_backoff(Client& client) {
  client.memory.metadata_backing_off = true;
  const bool grows = client.context.rules.metadata_backoff_grows;
  const std::int32_t longer = grows ? std::max(client.memory.equal_metadata - 1, 0) : 0;
  const Backoff wait = backoff(client.config.retry_backoff, client.config.retry_backoff_max, longer);
  client.context.arm(kMetadataRetry, wait.shortest, wait.longest);
}

// Metadata.updateLatestMetadata: an entry is ignored if its leader epoch is older than the one that the client knows.
// `on_new_leader(partition)` is called for a leader in a later epoch.
template <typename Client, typename OnNewLeader>
void take_partition(Client& client, const MetadataPartition& entry, OnNewLeader& on_new_leader) {
  const ClusterConfig& config = client.context.config;
  if (index(entry.partition) >= config.partitions.size()) return;
  const PartitionConfig& about = config.partitions[index(entry.partition)];
  if (about.topic != client.config.topic) return;
  const bool usable = entry.error == ErrorCode::none && entry.leader != kNoNode && config.is_broker(entry.leader);
  if (!usable && client.context.rules.leaderless_partitions_renew_metadata) client.memory.metadata_needed = true;
  auto& partition = client.memory.partitions[static_cast<std::size_t>(about.number)];
  if (entry.leader_epoch < partition.leader_epoch) return;
  if (entry.leader_epoch > partition.leader_epoch) client.memory.equal_metadata = 0;
  const bool is_new_leader = usable && entry.leader_epoch > partition.leader_epoch;
  partition.leader_epoch = entry.leader_epoch;
  const NodeId leader = usable ? entry.leader : kNoNode;
  if (std::exchange(partition.leader, leader) != leader) report(client.context, LeaderKnown{entry.partition, leader});
  if (is_new_leader) on_new_leader(entry.partition);
}

// `on_first` is called when the client has learned the partitions of its topic.
template <typename Client, typename OnFirst, typename OnNewLeader>
void take_metadata(Client& client, const MetadataResponse& answer, OnFirst on_first, OnNewLeader on_new_leader) {
  auto& memory = client.memory;
  report(client.context,
         MetadataReceived{answer.brokers, limit_of(client.library().metadata_age_key, client.config.metadata_max_age)});
  const auto await_next = [&] {
    arm_metadata_backoff(client);
    client.context.arm(kMetadataAge, client.config.metadata_max_age);
  };
  if (answer.brokers.empty()) {  // the broker has no metadata yet: NetworkClient ignores the answer
    memory.equal_metadata = 0;
    return await_next();
  }
  ++memory.equal_metadata;
  memory.metadata_needed = answer.error != ErrorCode::none || answer.partitions.empty();
  memory.brokers = answer.brokers;
  if (memory.metadata_needed) return await_next();
  if (memory.partitions.empty()) {
    const auto& assignment = client.context.config.topics[index(client.config.topic)].assignment;
    while (memory.partitions.size() < assignment.size()) memory.partitions.emplace_back();
    on_first();
  }
  for (const MetadataPartition& entry : answer.partitions) take_partition(client, entry, on_new_leader);
  await_next();
}

}  // namespace model
