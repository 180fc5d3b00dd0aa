// The part of the Diagnosis for consumer groups. A partition waits for its owner, or for the group to find one.
#include <algorithm>

#include "sim/run/impact/diagnosis.h"

namespace sim {
namespace {

bool stops_polls(const Impairment& impairment) { return impairment.kind == Impairment::Kind::stalled; }

}  // namespace

Diagnosis::Spans Diagnosis::absences_of(model::NodeId member, Time from, Time until) const {
  Spans found;
  index_.of_node(member, from, until, found);
  for (const PartitionStatus& status : statuses_from(evidence_.of(member).offsets, from)) {
    if (status.at > until) break;
    if (status.leader != model::kNoNode) index_.of_link(member, status.leader, from, until, found);
  }
  return only(blocks, found);
}

// The wait is one for the session if the session expires by `latest`, or if the run ends first.
std::optional<Phase> Diagnosis::until_member_expires(const Moment& now, model::NodeId member, Time latest) const {
  const NodeEvents& own = evidence_.of(member);
  const Spans present = absences_of(member, now.at, now.at), stalls = only(stops_polls, present);
  const Time poll_expiry = stalls.empty() ? Time{} : first_after(own.poll_expiries, stalls.front()->from);
  // The session does not run out while the heartbeats go on.
  if (!stalls.empty() && stalls.size() == present.size() && now.at < poll_expiry) {
    now.next = std::min(now.next, poll_expiry);
    if (poll_expiry > std::min(latest, stalls.back()->until)) return std::nullopt;
    blame(stalls, now.causes);
    return Phase{PhaseKind::poll_interval, {}, poll_expiry, member, own.poll_interval.setting, own.poll_interval.value};
  }
  const model::Duration session = model::milliseconds(own.session.value);
  const Time expiry = first_after(own.session_ends, now.at);
  if (expiry > latest) return std::nullopt;
  const Spans absences = absences_of(member, now.at - session, now.at);
  if (expiry == kNoEnd && absences.empty()) return std::nullopt;
  // A new coordinator gives the member a whole session again, so the time before that has another reason.
  if (const Time renewal = (expiry == kNoEnd ? now.harmed.until : expiry) - session; now.at < renewal) {
    now.next = std::min(now.next, renewal);
    return std::nullopt;
  }
  blame(absences, now.causes);
  return Phase{PhaseKind::member_session, {}, expiry, member, own.session.setting, own.session.value};
}

Phase Diagnosis::without_owner(const Moment& now, const GroupEvents& group, model::NodeId candidate) const {
  Causes causes;
  const std::optional<Phase> inner = towards_coordinator({now.harmed, now.at, now.status, causes, now.next}, candidate);
  if (!inner) return {PhaseKind::group_coordinator, {}, kNoEnd, candidate};
  now.next = std::min(now.next, inner->until);
  Time change = kNoEnd;
  const model::NodeId* awaited = value_at(group.awaited, now.at, change);
  now.next = std::min(now.next, change);
  const bool awaits = awaited != nullptr && *awaited != model::kNoNode;
  if (const auto phase = awaits ? until_member_expires(now, *awaited, change) : std::nullopt) return *phase;
  if (inner->kind < PhaseKind::follower_fetch && inner->kind != PhaseKind::slow_path) {
    now.causes.merge(causes);
    return inner->node == candidate ? *inner : Phase{PhaseKind::group_coordinator, {}, inner->until, candidate};
  }
  if (const Spans absences = awaits ? absences_of(*awaited, now.at, now.at) : Spans{}; !absences.empty()) {
    blame(absences, now.causes);
    return until_repair(absences.front()->what, *awaited);
  }
  // A member that has left or returned since the group was last stable has started the rebalance.
  Time began = now.at;
  for (auto state = std::make_reverse_iterator(group.states.upper_bound(now.at));
       state != group.states.rend() && state->second != model::GroupState::stable; ++state)
    began = state->first;
  for (const model::NodeId member : config_.members_with(now.harmed.node))
    blame(absences_of(member, began - kLate, now.at), now.causes);
  return {PhaseKind::rebalance, {}, kNoEnd};
}

Phase Diagnosis::of_group(const Moment& now) const {
  const auto known = evidence_.groups.find(config_.group_of(now.harmed.node));
  const GroupEvents& group = known == evidence_.groups.end() ? no_group_ : known->second;
  // A member that could take the partition: its next owner if that one is present, or else any present member.
  std::vector<model::NodeId> members = config_.members_with(now.harmed.node);
  std::pair<Time, model::NodeId> owner{{}, model::kNoNode};
  if (const auto owners = group.owners.find(now.harmed.partition); owners != group.owners.end()) {
    const auto next = owners->second.upper_bound(now.at);
    if (value_at(owners->second, now.at, now.next) != nullptr) owner = *std::prev(next);
    if (next != owners->second.end()) members.insert(members.begin(), next->second);
  }
  std::erase_if(members, [&](model::NodeId member) { return evidence_.of(member).starts.empty(); });
  const auto present = std::ranges::find_if(members, [&](model::NodeId member) {
    const NodeEvents& own = evidence_.of(member);
    return own.starts.front() <= now.at && absences_of(member, now.at, now.at).empty();
  });
  const auto [since, member] = owner;
  if (member != model::kNoNode) {
    const NodeEvents& own = evidence_.of(member);
    const bool is_replaceable = present != members.end() && !absences_of(member, now.at, now.at).empty();
    // A stalled static member gives up its partitions long before the coordinator knows.
    const bool is_stalled = !only(stops_polls, absences_of(member, now.at, now.at)).empty();
    const Time end =
        std::min({is_stalled ? kNoEnd : first_after(own.revocations, since), first_after(own.starts, since),
                  is_replaceable ? first_after(own.removals, since) : kNoEnd});
    if (now.at < end) {
      now.next = std::min(now.next, end);
      const auto phase = is_replaceable
                             ? until_member_expires(now, member, now.harmed.ended ? now.harmed.until : kNoEnd)
                             : std::nullopt;
      if (phase) return *phase;
      Harmed own_wait = now.harmed;
      own_wait.node = member;
      const Phase usual = of_consumer({own_wait, now.at, now.status, now.causes, now.next});
      // A member that commits before it joins again has stopped reading already.
      const model::GroupState* state = value_at(group.states, now.at, now.next);
      if (usual.kind < PhaseKind::follower_fetch || state == nullptr || *state == model::GroupState::stable)
        return usual;
    }
  }
  return without_owner(now, group, present != members.end() ? *present : members.front());
}

}  // namespace sim
