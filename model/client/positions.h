// The positions of a consumer: how they are reset, validated after a change of the leader, and moved by fetched records
// (clients SubscriptionState, OffsetFetcher, FetchCollector). Used by the consumer's files only.
#pragma once

#include "model/client/consumer.h"

namespace model {

// One step of one consumer.
struct Reader {
  const Context& context;
  const ConsumerConfig& config;
  NodeId id;
  ConsumerMemory& memory;
  // If this step has changed only some partitions, poll() can skip the others, which the previous poll has served.
  bool has_changed_all = true;
  SmallVec<PartitionId, 2> changed{};
  bool has_ended_fetch = false;
  const LibraryRules& library() const { return library_rules(config.library); }
};

inline PartitionId nth_partition(const Reader& reader, std::size_t number) {
  return reader.context.config.partition_of(reader.config.topic, static_cast<std::int32_t>(number));
}
ConsumerPartition& partition_of(Reader& reader, PartitionId id);  // of its topic; it must have metadata

// If the metadata names a new leader, the position has to be validated there, provided that the epoch of the record
// before it is known (SubscriptionState.maybeValidatePosition).
void follow_leader(Reader& reader, ConsumerPartition& partition, PartitionId id);
// Takes the position that the application has asked for before its first poll. A subscriber has no partition yet.
void seek(Reader& reader);
void forget_preferred(Reader& reader, ConsumerPartition& partition, PartitionId id);
// The reset or validation failed. The consumer tries again after retry.backoff.ms, with new metadata.
void wait_with_position(Reader& reader, ConsumerPartition& partition, PartitionId id);

void take_offsets(Reader& reader, const ConsumerRequest& request, const ListOffsetsResponse& answer);
void take_epoch_end(Reader& reader, const ConsumerRequest& request, const OffsetsForLeaderEpochResponse& answer);
void take_fetched(Reader& reader, NodeId from, const FetchPartition& asked, const FetchData& data);

}  // namespace model
