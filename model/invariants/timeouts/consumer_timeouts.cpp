// A member's session at its coordinator, and a consumer's lease of its read replica.
#include <algorithm>
#include <optional>

#include "model/client/libraries.h"
#include "model/invariants/timeouts/decider.h"

namespace model {
namespace {

// A coordinator gives a member a new slot whenever it admits or loads that member.
WatchKey member_key(const CoordinatedMember& member) {
  return {TimeoutId::member_session, member.metadata.id.client, member.slot};
}

template <typename Visit>
void for_each_member(const Decider& decider, Visit visit) {
  for (const CoordinatedGroup& group : broker_at(decider.view, decider.step.node).memory.groups) {
    for (const CoordinatedMember& member : group.members) visit(group, member);
  }
}

template <typename Kind, typename Matches>
bool tells(const Decider& decider, Matches matches) {
  return has_any(decider.step.effects->facts, [&](const Fact& fact) {
    const auto* told = std::get_if<Kind>(&fact);
    return told != nullptr && matches(*told);
  });
}

// Heartbeats, commits and SyncGroup renew a session.
const GroupSender* renewing_sender(const Decider& decider) {
  if (const auto* heartbeat = decider.received<HeartbeatRequest>()) return &heartbeat->from;
  if (const auto* commit = decider.received<OffsetCommitRequest>()) return &commit->from;
  const auto* sync = decider.received<SyncGroupRequest>();
  return sync == nullptr ? nullptr : &sync->from;
}

// nullopt: the body answers no such request.
std::optional<bool> confirms_renewal(const Body& body) {
  if (const auto* heartbeat = std::get_if<HeartbeatResponse>(&body))
    return heartbeat->error == ErrorCode::none || heartbeat->error == ErrorCode::rebalance_in_progress;
  if (const auto* commit = std::get_if<OffsetCommitResponse>(&body)) return commit->error == ErrorCode::none;
  if (const auto* sync = std::get_if<SyncGroupResponse>(&body)) return sync->error == ErrorCode::none;
  return std::nullopt;
}

void note_member_requests(const Decider& decider) {
  std::vector<MemberRequest>& open = decider.own.member_requests;
  if (const GroupSender* sender = renewing_sender(decider)) {
    open.push_back({decider.via(), std::nullopt, decider.step.now});
    for_each_member(decider, [&](const CoordinatedGroup& group, const CoordinatedMember& member) {
      if (group.id == sender->group && member.metadata.id == sender->member) open.back().member = member_key(member);
    });
  }
  for (const Send& sent : decider.step.effects->sends) {
    const std::optional<bool> is_confirmed = confirms_renewal(sent.body);
    const auto request = std::ranges::find(open, sent.via, &MemberRequest::via);
    if (!is_confirmed || request == open.end()) continue;
    TimeoutWatch* watch = decider.find(request->member.value_or(WatchKey{}));
    if (watch != nullptr && *is_confirmed)
      watch->contact.earliest = Clock(decider.step.now).later_of(watch->contact.earliest, request->arrived);
    if (watch != nullptr) watch->contact.latest = decider.step.now;
    open.erase(request);
  }
  if (const auto* gone = std::get_if<Disconnected>(decider.step.input))
    std::erase_if(open, [&](const MemberRequest& request) { return request.via == gone->via; });
}

void compare_members(const Decider& decider) {
  const ClusterConfig& config = decider.view.config;
  SmallVec<WatchKey, 8> present;
  for_each_member(decider, [&](const CoordinatedGroup& group, const CoordinatedMember& member) {
    const WatchKey key = present.emplace_back(member_key(member));
    // GroupCoordinator.onCompleteJoin renews every session.
    const auto begins_generation = [&](const GroupStateChanged& told) {
      return told.group == group.id && told.state == GroupState::completing_rebalance;
    };
    if (decider.find(key) != nullptr && !tells<GroupStateChanged>(decider, begins_generation)) return;
    decider.begin(
        key, config.is_real(key.peer) ? member.metadata.session_timeout : config.consumer(key.peer).session_timeout,
        decider.just_now());
  });
  decider.for_each(TimeoutId::member_session, [&](const WatchKey& key, const TimeoutWatch&) {
    if (std::ranges::contains(present, key)) return;
    // The same step may remove a newer process of this consumer for another reason.
    const auto is_removed = [&](bool has_expired) {
      return tells<MemberRemoved>(decider, [&](const MemberRemoved& told) {
        return told.consumer == key.peer && (told.reason == RemovalReason::session_expired) == has_expired;
      });
    };
    if (is_removed(true) && !is_removed(false)) decider.judge_decision(key);
    decider.own.watches.erase(key);
  });
}

// A static member's new process may get its answer at once, and its session with that answer.
void note_join_answers(const Decider& decider) {
  for (const Send& sent : decider.step.effects->sends) {
    if (!std::holds_alternative<JoinGroupResponse>(sent.body)) continue;
    for_each_member(decider, [&](const CoordinatedGroup&, const CoordinatedMember& member) {
      if (member.metadata.id.client == sent.via.client && !member.metadata.group_instance_id.empty())
        decider.find(member_key(member))->contact.latest = decider.step.now;
    });
  }
}

// A consumer also leaves its read replica after an error, or when the metadata lacks that broker (KIP-392).
bool has_reason_to_leave(const Decider& decider, const ConsumerMemory& memory, const WatchKey& key) {
  const auto is_error = [&](const FetchData& data) {
    return data.partition == partition_id(key.about) && data.error != ErrorCode::none;
  };
  const auto* fetched = decider.received<FetchResponse>();
  if (fetched != nullptr && has_any(fetched->partitions, is_error)) return true;
  if (std::holds_alternative<Disconnected>(*decider.step.input) || !decider.step.effects->closes.empty()) return true;
  return !memory.brokers.contains(key.peer);
}

}  // namespace

// A member cannot send heartbeats while it waits for its group. Another open request may not have been read yet.
void watch_waiting_members(const Decider& decider) {
  for_each_member(decider, [&](const CoordinatedGroup&, const CoordinatedMember& member) {
    TimeoutWatch* watch = member.join || member.sync ? decider.find(member_key(member)) : nullptr;
    if (watch != nullptr) watch->contact = decider.just_now();
  });
  for (const MemberRequest& request : decider.own.member_requests) {
    if (TimeoutWatch* watch = decider.find(request.member.value_or(WatchKey{})))
      watch->contact.latest = decider.step.now;
  }
}

void watch_members(const Decider& decider) {
  const ClusterConfig& config = decider.view.config;
  if (std::ranges::none_of(config.consumers, &ConsumerConfig::subscribes) && !config.has_application()) return;
  compare_members(decider);
  note_member_requests(decider);
  note_join_answers(decider);
}

void watch_leases(const Decider& decider) {
  const ClusterConfig& config = decider.view.config;
  const ConsumerMemory& memory =
      std::get<Consumer>(decider.view.nodes[static_cast<std::size_t>(decider.step.node)]).memory;
  const auto state_of = [&](PartitionId p) -> const ConsumerPartition& {
    return memory.partitions[static_cast<std::size_t>(config.partitions[index(p)].number)];
  };
  const auto basis_of = [&](PartitionId p) {
    return LeaseBasis{state_of(p).position_leader, state_of(p).position_leader_epoch, memory.member.revocations};
  };
  decider.for_each(TimeoutId::read_replica_lease, [&](const WatchKey& key, const TimeoutWatch& watch) {
    const PartitionId p = partition_id(key.about);
    if (!memory.failed && state_of(p).preferred == key.peer) return;
    if (!memory.failed && state_of(p).preferred == kNoNode && basis_of(p) == watch.basis &&
        !has_reason_to_leave(decider, memory, key))
      decider.judge_decision(key);
    decider.own.watches.erase(key);
  });
  const auto* fetched = decider.received<FetchResponse>();
  if (fetched == nullptr) return;
  for (const FetchData& data : fetched->partitions) {
    const NodeId replica = data.preferred_read_replica;
    const auto accepts = [&](const ReadReplicaPreferred& told) { return told.partition == data.partition; };
    if (replica == kNoNode || !tells<ReadReplicaPreferred>(decider, accepts) ||
        state_of(data.partition).preferred != replica)
      continue;
    const ConsumerConfig& consumer = config.consumer(decider.step.node);
    const Duration fixed = library_rules(consumer.library).read_replica_lease;
    const WatchKey key{TimeoutId::read_replica_lease, replica, static_cast<std::int64_t>(index(data.partition))};
    decider.begin(key, fixed > Duration{} ? fixed : consumer.metadata_max_age, decider.just_now()).basis =
        basis_of(data.partition);
  }
}

}  // namespace model
