// Answers what any broker can answer from its metadata cache: who leads a partition, and which broker coordinates a
// group (server/KafkaApis.handleTopicMetadataRequest, handleFindCoordinatorRequest).
#include "model/broker/broker.h"

namespace model {

void serve_metadata(const Context& context, Broker& broker, const ConnectionId& via, const MetadataRequest& request) {
  const BrokerMemory& memory = broker.memory;
  MetadataResponse response;
  response.brokers = memory.cached_live;
  const TopicConfig& topic = context.config.topics[index(request.topic)];
  for (std::size_t number = 0; number < topic.assignment.size(); ++number) {
    const PartitionId p = context.config.partition_of(request.topic, static_cast<std::int32_t>(number));
    const CachedLeader& cached = memory.cached[index(p)];
    if (!cached.known) {
      response.error = ErrorCode::unknown_topic_or_partition;
      response.partitions.push_back({p, response.error, kNoNode, kNoEpoch});
    } else if (!memory.cached_live.contains(cached.leader)) {
      response.partitions.push_back({p, ErrorCode::leader_not_available, kNoNode, cached.leader_epoch});
    } else {
      response.partitions.push_back({p, ErrorCode::none, cached.leader, cached.leader_epoch});
    }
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
