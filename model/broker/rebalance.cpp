// The membership of a group (GroupCoordinator.handleJoinGroup, handleSyncGroup, handleLeaveGroup, onCompleteJoin and
// onExpireHeartbeat). Old timers may fire in vain, so each handler checks the state first.
#include <algorithm>
#include <utility>

#include "model/broker/broker.h"
#include "model/rules/rules.h"

namespace model {
namespace {

CoordinatedMember* find_member(std::vector<CoordinatedMember>& members, const MemberId& id) {
  const auto found = std::ranges::find(members, id, [](const CoordinatedMember& member) { return member.metadata.id; });
  return found == members.end() ? nullptr : &*found;
}

CoordinatedMember* find_static_member(CoordinatedGroup& group, const std::string& instance) {
  for (CoordinatedMember& member : group.members) {
    if (!instance.empty() && member.metadata.group_instance_id == instance) return &member;
  }
  return nullptr;
}

// GroupCoordinator.validateCurrentMember
ErrorCode check_member(CoordinatedGroup& group, const GroupSender& from) {
  const CoordinatedMember* holder = find_static_member(group, from.group_instance_id);
  if (holder == nullptr && !from.group_instance_id.empty()) return ErrorCode::unknown_member_id;
  if (holder != nullptr && holder->metadata.id != from.member) return ErrorCode::fenced_instance_id;
  return find_member(group.members, from.member) == nullptr ? ErrorCode::unknown_member_id : ErrorCode::none;
}

// The first of a member's protocols that all members support, including its own earlier request. Null: there is none.
const std::string* common_protocol(const CoordinatedGroup& group, const MemberMetadata& member) {
  for (const std::string& protocol : member.protocols) {
    const auto lacks_it = [&](const CoordinatedMember& other) {
      return !std::ranges::contains(other.metadata.protocols, protocol);
    };
    if (!has_any(group.members, lacks_it)) return &protocol;
  }
  return nullptr;
}

// Each member votes for its first common protocol (GroupMetadata.selectProtocol).
std::string selected_protocol(const CoordinatedGroup& group) {
  std::vector<std::string> votes;
  for (const CoordinatedMember& member : group.members) {
    if (const std::string* vote = common_protocol(group, member.metadata)) votes.push_back(*vote);
  }
  const auto support = [&](const std::string& vote) { return std::ranges::count(votes, vote); };
  return votes.empty() ? "" : *std::ranges::max_element(votes, {}, support);
}

void renew_session(const Context& context, CoordinatedMember& member) {
  member.last_heard = context.clock.now();
  context.arm({TimerKind::member_session, member.slot},
              context.rules.timeouts.applied(TimeoutId::member_session, member.metadata.session_timeout));
}

// One group during one step.
struct Coordination {
  const Context& context;
  Broker& broker;
  CoordinatedGroup& group;

  CoordinatedMember& add(std::vector<CoordinatedMember>& list, MemberMetadata metadata) const {
    renew_session(context, list.emplace_back(CoordinatedMember{std::move(metadata), broker.memory.member_slots++}));
    return list.back();
  }

  void enter(GroupState state, bool loaded = false) const {
    group.state = state;
    group.awaited = kNoNode;
    group.must_store = false;
    group.stored_end.reset();
    context.tell(GroupStateChanged{group.partition, group.id, state, group.generation,
                                   static_cast<std::int32_t>(group.members.size()), loaded});
  }

  template <typename Response>
  void reply(CoordinatedMember& member, std::optional<ConnectionId>& request, Response response) const {
    const std::optional<ConnectionId> via = std::exchange(request, std::nullopt);
    if (!via) return;
    answer(context, broker, *via, std::move(response));
    renew_session(context, member);
  }

  void refuse_waiting(CoordinatedMember& member, ErrorCode error) const {
    reply(member, member.join, JoinGroupResponse{error});
    reply(member, member.sync, SyncGroupResponse{error});
  }

  void hold(CoordinatedMember& member, std::optional<ConnectionId>& request, const ConnectionId& via) const {
    refuse_waiting(member, ErrorCode::rebalance_in_progress);
    find_served(broker, via)->parked = ParkedEvent{};
    request = via;
  }

  // A stable group asks nobody for an assignment, so it names no leader to the leader's successor.
  JoinGroupResponse join_result(const CoordinatedMember& member) const {
    JoinGroupResponse response{ErrorCode::none, member.metadata.id, group.generation,
                               group.members.front().metadata.id};
    const MemberMetadata& leader = group.members.front().metadata;
    response.protocol = group.protocol;
    response.leader_name = leader.group_instance_id.empty() ? leader.client_id : leader.group_instance_id;
    if (response.leader == response.member) {
      for (const CoordinatedMember& each : group.members) response.members.push_back(each.metadata);
    }
    if (response.leader == response.member && group.state == GroupState::stable) {
      response.leader = {};
      response.replaced_leader = member.replaced;
    }
    return response;
  }

  void answer_join(CoordinatedMember& member) const { reply(member, member.join, join_result(member)); }

  Duration rebalance_timeout() const {
    Duration longest;
    for (const CoordinatedMember& member : group.members)
      longest = std::max(longest, member.metadata.rebalance_timeout);
    return longest;
  }

  void wait(Duration limit) const { context.arm(group_timer(TimerKind::group_rebalance, group.id), limit); }

  void delay_join(Duration left) const {
    const Duration delay = std::min(context.config.broker(broker.id).group_initial_rebalance_delay, left);
    group.delay_left = left - delay;
    group.has_new_member = false;
    wait(delay);
  }

  void prepare_rebalance() const {
    if (group.state == GroupState::preparing_rebalance) return;
    for (CoordinatedMember& member : group.members)
      reply(member, member.sync, SyncGroupResponse{ErrorCode::rebalance_in_progress});
    group.state == GroupState::empty ? delay_join(rebalance_timeout()) : wait(rebalance_timeout());
    enter(GroupState::preparing_rebalance);
  }

  template <typename IsGone>
  void remove(RemovalReason reason, IsGone is_gone) const {
    const std::size_t before = group.members.size();
    for (auto member = group.members.begin(); member != group.members.end();) {
      if (!is_gone(*member)) {
        ++member;
        continue;
      }
      context.tell(MemberRemoved{group.partition, group.id, member->metadata.id.client, reason});
      refuse_waiting(*member, ErrorCode::unknown_member_id);
      member = group.members.erase(member);
    }
    if (group.members.size() < before) prepare_rebalance();
  }

  // A static member that has not joined keeps its place, and gets partitions, until its session expires.
  void complete_join() const {
    remove(RemovalReason::rebalance_timeout,
           [](const CoordinatedMember& member) { return !member.join && member.metadata.group_instance_id.empty(); });
    std::stable_partition(group.members.begin(), group.members.end(),
                          [](const CoordinatedMember& member) { return member.join.has_value(); });
    if (!group.members.empty()) {
      wait(rebalance_timeout());
      if (!group.members.front().join) return;
    }
    ++group.generation;
    enter(group.members.empty() ? GroupState::empty : GroupState::completing_rebalance);
    group.must_store = group.members.empty();
    if (!group.members.empty()) group.protocol = selected_protocol(group);
    for (CoordinatedMember& member : group.members) {
      member.owes_sync = true;
      member.join ? answer_join(member) : renew_session(context, member);
    }
  }

  void on_wait_over() const {
    if (group.state != GroupState::preparing_rebalance)
      return remove(RemovalReason::rebalance_timeout, [](const CoordinatedMember& member) { return member.owes_sync; });
    const Duration left = std::exchange(group.delay_left, std::nullopt).value_or(Duration{});
    group.has_new_member&& left > Duration{} ? delay_join(left) : complete_join();
  }

  void admit_member(const ConnectionId& via, MemberMetadata metadata) const {
    if (group.members.empty() && !metadata.protocols.empty()) group.protocol = metadata.protocols.front();
    CoordinatedMember& member = add(group.members, std::move(metadata));
    hold(member, member.join, via);
    group.has_new_member = group.generation == 0 || context.rules.recovery.initial_delay_always_extends;
    prepare_rebalance();
  }

  void join_without_id(const ConnectionId& via, MemberMetadata metadata) const {
    metadata.id = {via.client, broker.partition(group.partition).leader_epoch, ++group.issued_ids};
    if (metadata.group_instance_id.empty())
      return answer(
          context, broker, via,
          JoinGroupResponse{ErrorCode::member_id_required, add(group.pending, std::move(metadata)).metadata.id});
    CoordinatedMember* member = find_static_member(group, metadata.group_instance_id);
    if (member == nullptr) return admit_member(via, std::move(metadata));
    // The new process of a static member takes over its assignment (KIP-345).
    refuse_waiting(*member, ErrorCode::fenced_instance_id);
    metadata.assignment = member->metadata.assignment;
    member->replaced = std::exchange(member->metadata, std::move(metadata)).id;
    member->owes_sync = false;
    hold(*member, member->join, via);
    if (group.state != GroupState::stable || selected_protocol(group) != group.protocol) return prepare_rebalance();
    group.must_store = true;
  }

  void join_again(const ConnectionId& via, MemberMetadata metadata) const {
    CoordinatedMember& member = *find_member(group.members, metadata.id);
    const bool is_unchanged = member.metadata.subscription == metadata.subscription;
    // Only the leader of a stable group may ask for a rebalance without a new subscription.
    const bool has_missed_answer = group.state == GroupState::completing_rebalance ||
                                   (group.state == GroupState::stable && &member != group.members.data());
    if (is_unchanged && has_missed_answer) return answer(context, broker, via, join_result(member));
    metadata.assignment = member.metadata.assignment;
    metadata.client_id = member.metadata.client_id;
    member.metadata = std::move(metadata);
    hold(member, member.join, via);
    prepare_rebalance();
  }
};

}  // namespace

void serve_join(const Context& context, Broker& broker, const ConnectionId& via, const JoinGroupRequest& request) {
  const GroupSender& from = request.from;
  CoordinatedGroup* group = coordinated_group(broker, from);
  if (group == nullptr) return answer(context, broker, via, JoinGroupResponse{ErrorCode::not_coordinator});
  const BrokerSettings& settings = context.config.broker(broker.id);
  if (request.session_timeout < settings.group_min_session_timeout ||
      request.session_timeout > settings.group_max_session_timeout)
    return answer(context, broker, via, JoinGroupResponse{ErrorCode::invalid_session_timeout});
  const Coordination step{context, broker, *group};
  const MemberMetadata metadata{
      from.member, from.group_instance_id, request.session_timeout, request.rebalance_timeout, request.subscription,
      "",          request.protocols,      request.client_id};
  if (!request.protocols.empty() && common_protocol(*group, metadata) == nullptr)
    return answer(context, broker, via, JoinGroupResponse{ErrorCode::inconsistent_group_protocol});
  if (from.member == MemberId{}) return step.join_without_id(via, metadata);
  if (std::erase_if(group->pending,
                    [&](const CoordinatedMember& member) { return member.metadata.id == from.member; }) > 0)
    return step.admit_member(via, metadata);
  const ErrorCode error = check_member(*group, from);
  error == ErrorCode::none ? step.join_again(via, metadata) : answer(context, broker, via, JoinGroupResponse{error});
}

void serve_sync(const Context& context, Broker& broker, const ConnectionId& via, const SyncGroupRequest& request) {
  CoordinatedGroup* group = coordinated_group(broker, request.from);
  if (group == nullptr) return answer(context, broker, via, SyncGroupResponse{ErrorCode::not_coordinator});
  ErrorCode obstacle = ErrorCode::none;
  if (group->state == GroupState::preparing_rebalance) obstacle = ErrorCode::rebalance_in_progress;
  if (!request.protocol.empty() && request.protocol != group->protocol)
    obstacle = ErrorCode::inconsistent_group_protocol;
  const ErrorCode error = hear_member(context, *group, request.from, obstacle);
  if (error != ErrorCode::none) return answer(context, broker, via, SyncGroupResponse{error});
  CoordinatedMember& member = *find_member(group->members, request.from.member);
  member.owes_sync = false;
  const bool keeps_old = !context.rules.recovery.sync_waits_for_assignment && !member.metadata.assignment.empty();
  if (group->state == GroupState::stable || keeps_old) {
    answer(context, broker, via, SyncGroupResponse{ErrorCode::none, member.metadata.assignment, group->protocol});
  } else {
    Coordination{context, broker, *group}.hold(member, member.sync, via);
  }
  if (group->state == GroupState::stable || &member != group->members.data()) return;
  for (CoordinatedMember& each : group->members) {
    const auto given = std::ranges::find(request.assignments, each.metadata.id, &MemberAssignment::member);
    each.metadata.assignment = given == request.assignments.end() ? "" : given->assignment;
  }
  group->must_store = true;
}

void serve_leave(const Context& context, Broker& broker, const ConnectionId& via, const LeaveGroupRequest& request) {
  CoordinatedGroup* group = coordinated_group(broker, request.from);
  if (group == nullptr) return answer(context, broker, via, LeaveGroupResponse{ErrorCode::not_coordinator});
  // An administrator names a static member only by its instance id.
  GroupSender from = request.from;
  const CoordinatedMember* holder = find_static_member(*group, from.group_instance_id);
  if (holder != nullptr && from.member == MemberId{}) from.member = holder->metadata.id;
  const auto is_sender = [&](const CoordinatedMember& member) { return member.metadata.id == from.member; };
  const bool was_pending = std::erase_if(group->pending, is_sender) > 0;
  const ErrorCode error = was_pending ? ErrorCode::none : check_member(*group, from);
  answer(context, broker, via, LeaveGroupResponse{error});
  if (error == ErrorCode::none) Coordination{context, broker, *group}.remove(RemovalReason::left, is_sender);
}

ErrorCode hear_member(const Context& context, CoordinatedGroup& group, const GroupSender& from, ErrorCode obstacle) {
  if (const ErrorCode error = check_member(group, from); error != ErrorCode::none) return error;
  if (from.generation != group.generation) return ErrorCode::illegal_generation;
  if (obstacle != ErrorCode::none) return obstacle;
  if (context.rules.recovery.requests_renew_session) renew_session(context, *find_member(group.members, from.member));
  return ErrorCode::none;
}

void restore_generation(const Context& context, Broker& broker, CoordinatedGroup& group, const GroupRecord& record) {
  const Coordination step{context, broker, group};
  group.generation = record.generation;
  group.protocol = record.protocol;
  for (const MemberMetadata& member : record.members) {
    // A restart can leave the leader epoch as it was, and no new member may get the id of a loaded one.
    if (member.id.leader_epoch == broker.partition(group.partition).leader_epoch)
      group.issued_ids = std::max(group.issued_ids, member.id.number);
    if (context.rules.recovery.loaded_members_expire) {
      step.add(group.members, member);
    } else {
      group.members.push_back({member, broker.memory.member_slots++});
    }
  }
  step.enter(group.members.empty() ? GroupState::empty : GroupState::stable, true);
}

void try_complete_join(const Context& context, Broker& broker, CoordinatedGroup& group) {
  const bool is_preparing = group.state == GroupState::preparing_rebalance;
  if ((!is_preparing && group.state != GroupState::completing_rebalance) || group.delay_left) return;
  const CoordinatedMember* missing = nullptr;
  for (const auto* list : {&group.members, &group.pending}) {
    for (const CoordinatedMember& member : *list) {
      const bool is_needed = is_preparing ? !member.join : &member == group.members.data() && !member.sync;
      if (is_needed && (missing == nullptr || context.clock.is_older(member.last_heard, missing->last_heard)))
        missing = &member;
    }
  }
  if (is_preparing && missing == nullptr) return Coordination{context, broker, group}.complete_join();
  const NodeId awaited = missing == nullptr ? kNoNode : missing->metadata.id.client;
  if (std::exchange(group.awaited, awaited) != awaited) context.tell(MemberAwaited{group.partition, group.id, awaited});
}

void on_generation_stored(const Context& context, Broker& broker, CoordinatedGroup& group, ErrorCode error) {
  const Coordination step{context, broker, group};
  group.stored_end.reset();
  for (CoordinatedMember& member : group.members) {
    if (error != ErrorCode::none) step.refuse_waiting(member, error);
    if (member.join) step.answer_join(member);
    step.reply(member, member.sync, SyncGroupResponse{ErrorCode::none, member.metadata.assignment, group.protocol});
  }
  if (group.state == GroupState::completing_rebalance)
    error == ErrorCode::none ? step.enter(GroupState::stable) : step.prepare_rebalance();
}

void abandon_group(const Context& context, Broker& broker, CoordinatedGroup& group) {
  for (CoordinatedMember& member : group.members)
    Coordination{context, broker, group}.refuse_waiting(member, ErrorCode::not_coordinator);
}

bool on_coordinator_timer(const Context& context, Broker& broker, TimerKey key) {
  if (key.kind != TimerKind::member_session && key.kind != TimerKind::group_rebalance &&
      key.kind != TimerKind::group_store)
    return false;
  // A member cannot send heartbeats while its request waits, so its session begins anew with the answer.
  const auto has_expired = [&](const CoordinatedMember& member) {
    return key == TimerKey{TimerKind::member_session, member.slot} && !member.join && !member.sync;
  };
  for (CoordinatedGroup& group : broker.memory.groups) {
    const Coordination step{context, broker, group};
    std::erase_if(group.pending, has_expired);
    step.remove(RemovalReason::session_expired, has_expired);
    if (key == group_timer(TimerKind::group_rebalance, group.id)) step.on_wait_over();
    if (key == group_timer(TimerKind::group_store, group.id) && group.stored_end)
      on_generation_stored(context, broker, group, ErrorCode::rebalance_in_progress);
  }
  return true;
}

}  // namespace model
