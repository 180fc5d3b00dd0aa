// A follower's lag, from the fetches that its leader receives. A follower is caught up when it fetches at the leader's
// log end. It was caught up at its previous fetch if it has reached the log end of that time (KAFKA-4485).
#include <algorithm>
#include <set>

#include "model/invariants/timeouts/decider.h"
#include "model/rules/rules.h"

namespace model {
namespace {

WatchKey lag_key(NodeId follower, PartitionId p) {
  return {TimeoutId::replica_lag, follower, static_cast<std::int64_t>(index(p))};
}

Duration lag_limit(const Decider& decider) {
  return decider.view.config.broker(decider.step.node).replica_lag_time_max;
}

// A fetch can complete a write, and the next write is then appended in the same step.
Offset log_end_before_step(const Decider& decider, PartitionId p) {
  for (const Fact& fact : decider.step.effects->facts) {
    const auto* appended = std::get_if<RecordsAppended>(&fact);
    if (appended != nullptr && appended->partition == p) return appended->base_offset;
  }
  return log_at(decider.view, p, decider.step.node).end();
}

// The leader may have counted the fetch at any time until now, or not at all.
void note_doubtful_fetch(const Decider& decider, TimeoutWatch& watch) {
  watch.contact.latest = decider.step.now;
  watch.fetch.at = {kNever, decider.step.now};
  watch.fetch.leader_end = kUnknownOffset;
}

bool is_fetch_queued(const Decider& decider) {
  const BrokerMemory& memory = broker_at(decider.view, decider.step.node).memory;
  const auto holds_it = [&](const Served& served) { return served.via == decider.via() && !served.queue.empty(); };
  return memory.requests_queued > 0 && has_any(memory.served, holds_it);
}

const FetchData* immediate_data(const Decider& decider, PartitionId p) {
  const auto* answer = decider.immediate_answer<FetchResponse>();
  if (answer == nullptr) return nullptr;
  const auto* data = std::ranges::lower_bound(answer->partitions, p, {}, &FetchData::partition);
  return data != answer->partitions.end() && data->partition == p ? data : nullptr;
}

void note_follower_fetch(const Decider& decider, NodeId follower, FetchPartition asked) {
  const PartitionId p = asked.partition;
  const Partition* leader = leader_at(decider.view, p, decider.step.node);
  const FetchData* data = immediate_data(decider, p);
  if (data != nullptr && data->error != ErrorCode::none) return;
  const bool has_diverged = data != nullptr && data->diverging.epoch != kNoEpoch;
  if (has_diverged && decider.view.rules.diverged_fetches_are_ignored) return;
  TimeoutWatch* known = decider.find(lag_key(follower, p));
  TimeoutWatch& watch = known != nullptr ? *known : decider.begin(lag_key(follower, p), lag_limit(decider), {});
  watch.fetch.asked = asked;
  watch.fetch.is_queued = is_fetch_queued(decider);
  if (leader == nullptr || watch.fetch.is_queued ||
      (asked.current_leader_epoch != kNoEpoch && asked.current_leader_epoch != leader->leader_epoch))
    return note_doubtful_fetch(decider, watch);
  const Offset end = log_end_before_step(decider, p);
  const Clock clock(decider.step.now);
  if (asked.fetch_offset >= end) {
    watch.contact = decider.just_now();
  } else if (asked.fetch_offset >= watch.fetch.leader_end) {
    watch.contact = {clock.later_of(watch.contact.earliest, watch.fetch.at.earliest),
                     clock.later_of(watch.contact.latest, watch.fetch.at.latest)};
  }
  watch.fetch.at = decider.just_now();
  watch.fetch.leader_end = end;
}

// An incremental request repeats the partitions that the leader has let rest in the session (KIP-227). A delayed
// request of an older connection repeats the offsets of that connection, which the follower may have passed since.
void note_fetch_request(const Decider& decider, const FetchRequest& request) {
  if (request.kind != FetchKind::incremental) decider.own.fetch_sessions.erase(decider.via());
  if (request.kind != FetchKind::sessionless) {
    auto& session = decider.own.fetch_sessions[decider.via()];
    for (const FetchPartition& asked : request.partitions) session[asked.partition] = {asked};
    for (const auto& [p, partition] : session) {
      if (partition.rests) note_follower_fetch(decider, request.replica, partition.asked);
    }
  }
  for (const FetchPartition& asked : request.partitions) note_follower_fetch(decider, request.replica, asked);
}

void note_fetch_answer(const Decider& decider, const ConnectionId& via, const FetchResponse& answer) {
  const auto session = decider.own.fetch_sessions.find(via);
  if (session == decider.own.fetch_sessions.end()) return;
  for (const FetchData& data : answer.partitions) session->second[data.partition].rests = data.rests;
}

// Each leader epoch gives the members of the ISR the whole time again (Replica.resetReplicaState).
void note_new_epoch(const Decider& decider, const BecameLeader& told) {
  // The ISR of an outdated request can name a replica that has been deleted since.
  const auto& hosts = history_of(decider.view, told.partition).hosts;
  std::set<NodeId> followers(hosts.begin(), hosts.end());
  followers.insert(told.isr.begin(), told.isr.end());
  for (const NodeId follower : followers) {
    if (follower == decider.step.node) continue;
    const WatchKey key = lag_key(follower, told.partition);
    const TimeoutWatch before = decider.find(key) == nullptr ? TimeoutWatch{} : *decider.find(key);
    TimeoutWatch& watch =
        decider.begin(key, lag_limit(decider), told.isr.contains(follower) ? decider.just_now() : LastContact{});
    watch.fetch.asked = before.fetch.asked;
    watch.fetch.is_queued = before.fetch.is_queued;
  }
}

void judge_shrink(const Decider& decider, const IsrShrinkProposed& told) {
  for (const NodeId follower : without(told.isr, told.to)) {
    TimeoutWatch* watch = decider.find(lag_key(follower, told.partition));
    if (watch == nullptr) continue;
    const bool has_everything =
        watch->fetch.at.earliest != kNever && watch->fetch.asked.fetch_offset == told.log_end_offset;
    if (has_everything && decider.view.rules.timeouts.idle_follower_is_in_sync && !decider.step.is_impaired)
      watch->contact = decider.just_now();
    decider.judge_decision(lag_key(follower, told.partition));
    watch->able_since = decider.step.now;  // a refused proposal is repeated at the next check
  }
}

// A watch ends with the leadership, or with the follower's place in the assignment.
void review_followers(const Decider& decider) {
  const bool has_queue = broker_at(decider.view, decider.step.node).memory.requests_queued > 0;
  decider.own.has_queued_fetch = false;
  decider.for_each(TimeoutId::replica_lag, [&](const WatchKey& key, TimeoutWatch& watch) {
    if (watch.fetch.is_queued) note_doubtful_fetch(decider, watch);
    watch.fetch.is_queued =
        watch.fetch.is_queued && has_queue &&
        has_any(broker_at(decider.view, decider.step.node).memory.served, [&](const Served& served) {
          return served.via.client == key.peer && served.via.kind == ChannelKind::fetch && !served.queue.empty();
        });
    decider.own.has_queued_fetch |= watch.fetch.is_queued;
    const Partition* leader = leader_at(decider.view, partition_id(key.about), decider.step.node);
    if (!watch.fetch.is_queued && (leader == nullptr || !leader->replicas.contains(key.peer)))
      decider.own.watches.erase(key);
  });
}

}  // namespace

void watch_followers(const Decider& decider) {
  const auto* request = decider.received<FetchRequest>();
  // A broker that does not serve yet may close the connection instead.
  if (request != nullptr && request->replica != kNoNode &&
      !std::ranges::contains(decider.step.effects->closes, decider.via())) {
    note_fetch_request(decider, *request);
    decider.own.has_queued_fetch |= is_fetch_queued(decider);
  }
  for (const Send& sent : decider.step.effects->sends) {
    const auto* answer = sent.via.kind == ChannelKind::fetch ? std::get_if<FetchResponse>(&sent.body) : nullptr;
    if (answer != nullptr) note_fetch_answer(decider, sent.via, *answer);
  }
  if (const auto* gone = std::get_if<Disconnected>(decider.step.input)) decider.own.fetch_sessions.erase(gone->via);
  constexpr FactSet kNewRoles =
      facts_of<BecameLeader, BecameFollower, IsrCommitted, ReplicaDeleted, IsrShrinkProposed>();
  const Facts& facts = decider.step.effects->facts;
  const auto changes_roles = [](const Fact& fact) { return contains(kNewRoles, fact.index()); };
  if (!decider.own.has_queued_fetch && !has_any(facts, changes_roles)) return;
  for (const Fact& fact : facts) {
    if (const auto* led = std::get_if<BecameLeader>(&fact)) note_new_epoch(decider, *led);
  }
  review_followers(decider);
  for (const Fact& fact : facts) {
    if (const auto* shrunk = std::get_if<IsrShrinkProposed>(&fact)) judge_shrink(decider, *shrunk);
  }
}

// A leader proposes one change at a time. Until 2.6, its check also waits for each write to ZooKeeper.
bool is_shrink_due(const View& view, NodeId leader, const WatchKey& key, const TimeoutWatch& watch) {
  const PartitionId p = partition_id(key.about);
  const Partition* partition = leader_at(view, p, leader);
  if (partition == nullptr || !partition->isr.contains(key.peer) || partition->pending != PendingIsr::none)
    return false;
  const BrokerMemory& memory = broker_at(view, leader).memory;
  if (!memory.isr_check_started || memory.isr_check_blocked || watch.fetch.is_queued) return false;
  return !view.rules.timeouts.idle_follower_is_in_sync ||
         watch.fetch.asked.fetch_offset != log_at(view, p, leader).end();
}

}  // namespace model
