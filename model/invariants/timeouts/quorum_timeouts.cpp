// The timeouts of the metadata quorum: a follower gives up its leader, and a leader gives up its followers.
#include <algorithm>
#include <functional>

#include "model/invariants/timeouts/decider.h"
#include "model/rules/rules.h"

namespace model {
namespace {

Duration quorum_fetch_limit(const Decider& decider) {
  return decider.view.config.quorum.controller_quorum_fetch_timeout;
}

WatchKey majority_key(const Decider& decider) { return {TimeoutId::check_quorum, decider.step.node}; }

bool is_listed_voter(const Voters& voters, ReplicaKey replica) {
  return has_any(voters, [&](const ReplicaKey& voter) {
    return voter.node == replica.node && (voter.directory == 0 || voter.directory == replica.directory);
  });
}

void stop_watching_leader(const Decider& decider, bool has_timed_out) {
  decider.for_each(TimeoutId::quorum_fetch, [&](const WatchKey& key, const TimeoutWatch&) {
    if (has_timed_out) decider.judge_decision(key);
    decider.own.watches.erase(key);
  });
}

// The only voter hears from nobody, and never resigns for that (KAFKA-16144).
void watch_majority(const Decider& decider, const RaftMemory& raft, LastContact since) {
  decider.own.voters = raft.voters;
  decider.own.voter_fetches.clear();
  decider.own.watches.erase(majority_key(decider));
  if (decider.view.rules.quorum.check_quorum && raft.voters.size() > 1)
    decider.begin(majority_key(decider), quorum_fetch_limit(decider) * 3 / 2, since);
}

void note_quorum_role(const Decider& decider, const RaftMemory& raft, const QuorumRoleChanged& told) {
  const bool runs = told.role == QuorumRole::prospective || told.role == QuorumRole::candidate;
  stop_watching_leader(decider, runs && raft.voters.size() > 1);
  // A leader also resigns when its controller asks for that, and when it has committed its own removal.
  const auto renounces = [](const Fact& fact) { return std::holds_alternative<ControllerResigned>(fact); };
  if (told.role == QuorumRole::resigned && is_listed_voter(raft.voters, raft.self) &&
      !has_any(decider.step.effects->facts, renounces))
    decider.judge_decision(majority_key(decider));
  decider.own.watches.erase(majority_key(decider));
  if (told.role == QuorumRole::follower)
    decider.begin({TimeoutId::quorum_fetch, told.leader}, quorum_fetch_limit(decider), decider.just_now());
  if (told.role == QuorumRole::leader) watch_majority(decider, raft, decider.just_now());
}

// When the leader last had fetches from enough voters, by one of the two bounds.
Instant majority_contact(const Decider& decider, std::size_t needed, Instant LastContact::*bound) {
  SmallVec<std::int64_t, 8> times;
  for (const auto& [voter, contact] : decider.own.voter_fetches) times.push_back((contact.*bound).us);
  std::ranges::sort(times, std::greater<>{});
  return times.size() < needed ? kNever : Instant{times[needed - 1]};
}

bool is_served(const QuorumFetchResponse& answer) {
  return answer.error == ErrorCode::none && !answer.diverging && !answer.snapshot;
}

void note_voter_fetches(const Decider& decider, const RaftMemory& raft, TimeoutWatch& watch) {
  std::map<NodeId, LastContact>& fetches = decider.own.voter_fetches;
  if (const auto* fetch = decider.received<QuorumFetchRequest>()) {
    const auto* answer = decider.immediate_answer<QuorumFetchResponse>();
    if (is_listed_voter(raft.voters, fetch->replica) && (answer == nullptr || is_served(*answer)))
      fetches[fetch->replica.node] = decider.just_now();
  }
  for (const Send& sent : decider.step.effects->sends) {
    const auto* answer = std::get_if<QuorumFetchResponse>(&sent.body);
    const bool may_count =
        answer != nullptr ? is_served(*answer) : std::holds_alternative<FetchSnapshotResponse>(sent.body);
    if (may_count && nodes_of(raft.voters).contains(sent.via.client))
      fetches[sent.via.client].latest = decider.step.now;
  }
  for (const auto bound : {&LastContact::earliest, &LastContact::latest}) {
    const Instant heard = majority_contact(decider, fetching_voters_needed(raft), bound);
    watch.contact.*bound = Clock(decider.step.now).later_of(watch.contact.*bound, heard);
  }
}

}  // namespace

std::size_t fetching_voters_needed(const RaftMemory& leader) {
  return leader.voters.size() / 2 + (is_listed_voter(leader.voters, leader.self) ? 0 : 1);
}

// An answer does not count if the follower has replaced its request by another one (RequestManager).
void watch_quorum_answer(const Decider& decider) {
  const QuorumFetchResponse& answer = *decider.received<QuorumFetchResponse>();
  const RaftMemory* raft = raft_at(decider.view, decider.step.node);
  const auto* follower = raft == nullptr ? nullptr : std::get_if<Follower>(&raft->state);
  if (follower == nullptr || answer.error != ErrorCode::none || answer.epoch != raft->epoch) return;
  const auto awaits_it = [&](const Peer& peer) {
    return peer.connection == decider.via().number && peer.on_wire != 0 && peer.awaited == peer.on_wire;
  };
  if (has_any(raft->peers, awaits_it))
    decider.begin({TimeoutId::quorum_fetch, follower->leader}, quorum_fetch_limit(decider), decider.just_now());
}

void watch_quorum(const Decider& decider) {
  const RaftMemory* raft = raft_at(decider.view, decider.step.node);
  if (raft == nullptr) return;
  for (const Fact& fact : decider.step.effects->facts) {
    if (const auto* role = std::get_if<QuorumRoleChanged>(&fact)) note_quorum_role(decider, *raft, *role);
  }
  if (const auto* follower = std::get_if<Follower>(&raft->state)) {
    const auto* farewell = decider.received<EndQuorumEpochRequest>();
    if (farewell != nullptr && farewell->epoch == raft->epoch) stop_watching_leader(decider, false);
    // An observer keeps its role, and asks other nodes for the leader.
    if (follower->fetch_timed_out && !is_listed_voter(raft->voters, raft->self)) stop_watching_leader(decider, true);
    if (decider.received<FetchSnapshotResponse>() == nullptr) return;
    decider.for_each(TimeoutId::quorum_fetch,
                     [&](const WatchKey&, TimeoutWatch& watch) { watch.contact.latest = decider.step.now; });
  }
  if (!is_leader(*raft)) return;
  // Kafka's timer runs on through a change of the voters.
  if (raft->voters != decider.own.voters) watch_majority(decider, *raft, {kNever, decider.step.now});
  if (TimeoutWatch* watch = decider.find(majority_key(decider))) note_voter_fetches(decider, *raft, *watch);
}

}  // namespace model
