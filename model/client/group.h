// How a consumer finds its coordinator, commits its offsets and fetches them (ConsumerCoordinator). Automatic commits
// do not hold up its reads.
#pragma once

#include <optional>
#include <string_view>

#include "model/client/positions.h"

namespace model {

// The number of the partition of __consumer_offsets that keeps a group's commits (GroupCoordinator.partitionFor). The
// id is UTF-8.
std::int32_t partition_for_group(std::string_view id, std::int32_t partitions);

void start_commits(Reader& reader);
void arm_auto_commit(Reader& reader);
bool has_open_commit(const GroupSession& group);
// Returns the request that the coordinator should get now.
std::optional<ConsumerRequest::Kind> next_group_request(const Reader& reader);
// The request is being sent. A commit has the present positions.
Body group_request_body(Reader& reader, ConsumerRequest::Kind kind);
// Other answers and timers are ignored.
void take_group_answer(Reader& reader, const ConsumerRequest& request, const Body& body);
void on_group_timer(Reader& reader, TimerKey key);
// The consumer looks for its coordinator again after a back-off.
void lose_coordinator(Reader& reader, ErrorCode error);
void close_coordinator_link(Reader& reader);
// If a member names its rack, the group assigns partitions by the racks of their replicas. Only live brokers count, so
// the group's leader joins again when a broker with a replica fails or returns (KIP-881). The consumer of a recording
// is alone in its group, so it only fetches its offsets again.
void look_at_racks(Reader& reader, const Brokers& before);

}  // namespace model
