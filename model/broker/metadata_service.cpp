// Answers what any broker can answer from its metadata cache: who leads a partition, and which broker coordinates a
// group (server/KafkaApis.handleTopicMetadataRequest, handleFindCoordinatorRequest).
#include "model/broker/broker.h"

namespace model {
namespace {

MetadataPartition cached_metadata(const BrokerMemory& memory, PartitionId p) {
  const CachedLeader& cached = memory.cached[index(p)];
  if (!cached.known) return {p, ErrorCode::unknown_topic_or_partition, kNoNode, kNoEpoch};
  if (!memory.cached_live.contains(cached.leader))
    return {p, ErrorCode::leader_not_available, kNoNode, cached.leader_epoch};
  return {p, ErrorCode::none, cached.leader, cached.leader_epoch};
}

DescribedPartition described_partition(const Broker& broker, PartitionId p) {
  const BrokerMemory& memory = broker.memory;
  const MetadataPartition cached = cached_metadata(memory, p);
  DescribedPartition described{cached.error, cached.leader, cached.leader_epoch};
  if (memory.kraft) {
    described.isr = memory.kraft->image.partitions[index(p)].isr;
    described.assignment = memory.kraft->image.partitions[index(p)].assignment;
  } else if (index(p) < memory.cached_states.size()) {
    described.isr = memory.cached_states[index(p)].isr;
    if (is_active(memory.controller, broker.id) && index(p) < memory.controller.partitions.size())
      described.assignment = memory.controller.partitions[index(p)].assignment;
    described.assignment.replicas = memory.cached_states[index(p)].replicas;
  }
  return described;
}

}  // namespace

void serve_metadata(const Context& context, Broker& broker, const ConnectionId& via, const MetadataRequest& request) {
  const BrokerMemory& memory = broker.memory;
  MetadataResponse response;
  response.brokers = memory.cached_live;
  const TopicConfig& topic = context.config.topics[index(request.topic)];
  for (std::size_t number = 0; number < topic.assignment.size(); ++number) {
    const PartitionId p = context.config.partition_of(request.topic, static_cast<std::int32_t>(number));
    response.partitions.push_back(cached_metadata(memory, p));
    if (!memory.cached[index(p)].known) response.error = ErrorCode::unknown_topic_or_partition;
  }
  answer(context, broker, via, std::move(response));
}

void serve_describe(const Context& context, Broker& broker, const ConnectionId& via, const DescribeRequest& request) {
  const ClusterConfig& config = context.config;
  // Clients cannot reach a KRaft controller, so Kafka names a broker, which forwards their requests.
  DescribeResponse response{config.is_kraft() ? broker.id : broker.memory.cached_controller, broker.memory.cached_live};
  for (const TopicId topic : request.topics) {
    DescribedTopic& described = response.topics.emplace_back(DescribedTopic{topic});
    if (!broker.memory.cached[index(config.partition_of(topic, 0))].known) continue;
    described.settings = settings_of(config, broker, topic);
    for (std::int32_t number = 0; number < std::ssize(config.topics[index(topic)].assignment); ++number)
      described.partitions.push_back(described_partition(broker, config.partition_of(topic, number)));
  }
  answer(context, broker, via, std::move(response));
}

void serve_find_coordinator(const Context& context, Broker& broker, const ConnectionId& via,
                            const FindCoordinatorRequest& request) {
  const CachedLeader& cached = broker.memory.cached[index(request.offsets)];
  const bool is_known = broker.memory.cached_live.contains(cached.leader);
  answer(context, broker, via,
         is_known ? FindCoordinatorResponse{ErrorCode::none, cached.leader}
                  : FindCoordinatorResponse{ErrorCode::coordinator_not_available, kNoNode});
}

}  // namespace model
