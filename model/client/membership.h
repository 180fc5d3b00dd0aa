// A subscribing consumer's part in the classic group protocol (AbstractCoordinator; rdkafka_cgrp.c). Rebalances are
// eager: each member commits and gives up all its partitions before it joins again.
#pragma once

#include <string>
#include <vector>

#include "model/client/positions.h"

namespace model {

// A subscription is the name of the topic. An assignment is "FIRST END", in partition numbers.
const std::string& subscription_of(const Reader& reader);
// RangeAssignor, without racks: static members come first, and the first members get one partition more.
std::vector<MemberAssignment> assign_ranges(const ClusterConfig& config, std::vector<MemberMetadata> members);

// Other answers and timers are ignored.
void take_member_answer(Reader& reader, const Body& body);
void on_member_timer(Reader& reader, TimerKey key);
// The coordinator has refused a request. This also serves a consumer that does not subscribe.
void take_group_error(Reader& reader, ErrorCode error);
void renew_own_session(Reader& reader);
void request_rejoin(Reader& reader);
// KafkaConsumer.close: the member commits, leaves the group unless it is static, and exits.
void close_member(Reader& reader);
void set_stalled(Reader& reader, bool is_stalled);
// The member loses its partitions without a commit, and joins again at its next poll. A dynamic member leaves the
// group, and a static member lets its session expire (KIP-62, KIP-345).
void exceed_poll_interval(Reader& reader);
// A member does not wait for the answer to its LeaveGroup, unless it closes.
void forget_membership(Reader& reader);
// Takes the steps that have waited for a commit.
void advance_member(Reader& reader);
inline bool owns_partitions(const Membership& member) {
  return member.stage == MemberStage::stable || member.stage == MemberStage::revoking;
}

}  // namespace model
