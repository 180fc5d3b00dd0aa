// A consumer's dealings with its group's coordinator (ConsumerCoordinator). With a group.id, the consumer commits as
// after KafkaConsumer.assign: it is the only member, so it needs no rebalance. Automatic commits do not hold up its
// reads.
#pragma once

#include <optional>
#include <string_view>

#include "model/client/positions.h"

namespace model {

// The number of the partition of __consumer_offsets that keeps a group's commits (GroupCoordinator.partitionFor). The
// id is UTF-8.
std::int32_t partition_for_group(std::string_view id, std::int32_t partitions);

void start_commits(Reader& reader);
std::optional<ConsumerRequest::Kind> next_group_request(const Reader& reader);
// Commits the present positions.
OffsetCommitRequest next_commit(Reader& reader);
// Other answers and timers are ignored.
void take_group_answer(Reader& reader, const Body& body);
void on_group_timer(Reader& reader, TimerKey key);
// The consumer looks for its coordinator again after a back-off.
void lose_coordinator(Reader& reader, ErrorCode error);
void close_coordinator_link(Reader& reader);
// If a member names its rack, the group assigns partitions by the racks of their replicas. Only live brokers count, so
// the member has to join again when a broker with a replica fails or returns.
void look_at_racks(Reader& reader, const Brokers& before);

}  // namespace model
