// The part of the Diagnosis for moments at which no impairment lies between the client, the leader and the ISR.
#include <algorithm>

#include "sim/run/impact/diagnosis.h"

namespace sim {

Diagnosis::Spans Diagnosis::towards_controller(model::NodeId broker, Time from, Time until) const {
  const auto next = evidence_.controllers.upper_bound(from);
  Spans found;
  of_broker(broker, next == evidence_.controllers.begin() ? model::kNoNode : std::prev(next)->second, from, until,
            found);
  return found;
}

// A follower that can reach its leader may still fail to fetch, for example because it has missed an epoch.
std::optional<Phase> Diagnosis::until_eviction(const Moment& now) const {
  const auto proposals = evidence_.shrink_proposals.find(now.harmed.partition);
  if (!needs_isr(now.harmed) || proposals == evidence_.shrink_proposals.end()) return std::nullopt;
  const model::NodeId leader = now.status.leader;
  const Time proposal = first_after(proposals->second, now.at);
  // The leader checks twice within the lag time (ReplicaManager.startup).
  if (proposal > std::min(now.harmed.until, now.at + config_.broker(leader).replica_lag_time_max * 3 / 2))
    return std::nullopt;
  const PartitionStatus& after = statuses_from(now.harmed.partition, proposal + kNoticed).front();
  const model::Replicas evicted = model::without(now.status.isr, after.isr);
  if (after.leader != leader || evicted.empty()) return std::nullopt;
  Spans found = towards_controller(evicted.front(), now.at, now.at);
  index_.of_link(leader, evicted.front(), now.harmed.from, now.at, found);
  const auto events = evidence_.replicas.find({evicted.front(), now.harmed.partition});
  if (found.empty() && (events == evidence_.replicas.end() || !is_within(events->second.stalls, now.at, now.next)))
    return std::nullopt;
  blame(found, now.causes);
  return eviction_phase(leader, evicted.front(), after.at);
}

std::optional<Phase> Diagnosis::until_informed(const Moment& now) const {
  const Harmed& harmed = now.harmed;
  for (const model::NodeId broker : now.status.replicas) {
    const auto events = evidence_.replicas.find({broker, harmed.partition});
    if (events == evidence_.replicas.end()) continue;
    const auto& roles = events->second.roles;
    const auto next = std::ranges::upper_bound(roles, now.at, {}, &ReplicaEvents::Role::at);
    if (next == roles.begin() || std::prev(next)->leader_epoch >= now.status.leader_epoch) continue;
    const Time learns = next == roles.end() ? kNoEnd : next->at;
    const PartitionStatus* missed = &now.status;
    const PartitionStatus* first = evidence_.statuses[model::index(harmed.partition)].data();
    while (missed != first && (missed - 1)->leader_epoch > std::prev(next)->leader_epoch) --missed;
    Spans own;
    index_.of_node(broker, now.at, now.at, own);
    if (!now.status.isr.contains(broker)) index_.of_link(harmed.node, broker, now.at, now.at, own);
    const bool is_away = std::ranges::any_of(own, [](const ImpairmentSpan* span) { return blocks(span->what); });
    // A deposed leader holds on to its clients until it learns of its successor.
    const bool holds_client =
        std::prev(next)->leads && harmed.node != model::kNoNode && (!harmed.ended || learns <= harmed.stall_until);
    const bool is_needed = broker == now.status.leader || (needs_isr(harmed) && now.status.isr.contains(broker));
    if (is_away || !(is_needed || holds_client) || learns < missed->at + kLate / 2) continue;
    blame(towards_controller(broker, missed->at, now.at), now.causes);
    return Phase{PhaseKind::stale_broker, {}, learns, broker};
  }
  return std::nullopt;
}

std::optional<Phase> Diagnosis::retransmission_between(const Moment& now, model::NodeId a, model::NodeId b) const {
  const auto all = evidence_.retransmissions.find(std::minmax(a, b));
  if (all == evidence_.retransmissions.end()) return std::nullopt;
  for (const Retransmission& one : all->second) {
    const bool ends_wait = !now.harmed.ended || one.repeated <= now.harmed.until;
    if (one.sent > now.at || one.repeated <= now.at || !ends_wait) continue;
    Spans found;
    index_.of_link(a, b, one.sent, now.at, found);
    if (found.empty()) index_.of_node(b, one.sent, now.at, found);
    blame(found, now.causes);
    return Phase{PhaseKind::retransmission, {}, one.repeated, b};
  }
  return std::nullopt;
}

std::optional<Phase> Diagnosis::until_retransmission(const Moment& now) const {
  for (const model::NodeId replica : now.status.replicas) {
    std::optional<Phase> phase = retransmission_between(now, now.harmed.node, replica);
    if (!phase && (replica == server_of(now) || (needs_isr(now.harmed) && now.status.isr.contains(replica))))
      phase = retransmission_between(now, now.status.leader, replica);
    if (phase) return phase;
  }
  return std::nullopt;
}

std::optional<Phase> Diagnosis::until_copied(const Moment& now) const {
  for (const model::NodeId follower : now.status.isr) {
    const auto events = evidence_.replicas.find({follower, now.harmed.partition});
    if (!needs_isr(now.harmed) || follower == now.status.leader || events == evidence_.replicas.end()) continue;
    if (!is_within(events->second.stalls, now.at, now.next)) continue;
    // A follower pauses after a fenced fetch only if it has learned the new epoch meanwhile.
    const model::Duration backoff = config_.broker(follower).replica_fetch_backoff;
    const Time pause = events->second.stalls.upper_bound(now.at)->first - backoff;
    if (first_after(events->second.late_fetches, pause - kLate / 2) <= std::min(pause, now.at + kNoticed))
      return Phase{PhaseKind::fetch_backoff, {}, kNoEnd, follower, "replica.fetch.backoff.ms", backoff.us / 1'000};
    return Phase{PhaseKind::follower_fetch, {}, kNoEnd, follower};
  }
  return std::nullopt;
}

std::optional<Phase> Diagnosis::until_next_fetch(const Moment& now) const {
  for (const model::NodeId follower : now.status.isr) {
    const auto events = evidence_.replicas.find({follower, now.harmed.partition});
    if (!needs_isr(now.harmed) || events == evidence_.replicas.end()) continue;
    const model::Duration backoff = config_.broker(follower).replica_fetch_backoff;
    const Time refusal = first_after(events->second.early_fetches, now.at - backoff);
    if (refusal > now.at) {
      now.next = std::min(now.next, refusal);
    } else if (!now.harmed.ended || refusal + backoff <= now.harmed.until) {
      return Phase{PhaseKind::fetch_backoff, {}, refusal + backoff, follower, "replica.fetch.backoff.ms",
                   backoff.us / 1'000};
    }
  }
  return std::nullopt;
}

std::optional<Phase> Diagnosis::behind_returning_follower(const Moment& now) const {
  for (const model::NodeId follower : model::without(now.status.replicas, now.status.isr)) {
    const auto events = evidence_.replicas.find({follower, now.harmed.partition});
    if (!needs_isr(now.harmed) || events == evidence_.replicas.end()) continue;
    if (!is_within(events->second.holds, now.at, now.next)) continue;
    // The follower has left the ISR within the lag time, or else it would not count.
    const model::Duration lag = config_.broker(now.status.leader).replica_lag_time_max;
    Spans found;
    of_broker(follower, now.status.leader, now.at - lag, now.at, found);
    for (const ImpairmentSpan* span : found) now.causes.insert(span->what);
    return Phase{PhaseKind::returning_follower, {}, kNoEnd, follower, "replica.lag.time.max.ms", lag.us / 1'000};
  }
  return std::nullopt;
}

std::optional<Phase> Diagnosis::while_saturated(const Moment& now) const {
  std::vector<model::NodeId> machines{server_of(now), now.harmed.node};
  if (needs_isr(now.harmed)) machines.append_range(now.status.isr);
  for (const model::NodeId machine : machines) {
    const std::vector<Saturation>& all = evidence_.of(machine).saturations;
    const auto found = std::ranges::upper_bound(all, now.at, {}, &Saturation::until);
    if (found == all.end()) continue;
    if (found->from <= now.at)
      return Phase{.kind = found->kind, .until = found->until, .node = machine, .is_guess = true};
    now.next = std::min(now.next, found->from);
  }
  return std::nullopt;
}

model::Duration Diagnosis::latency(model::NodeId a, model::NodeId b) const {
  if (latencies_.empty() || a == model::kNoNode || b == model::kNoNode) return {};
  const Latency& way = latencies_[config_.way(a, b)];
  return (way.min + way.max) / 2;
}

model::NodeId Diagnosis::farthest(model::NodeId client, const PartitionStatus& status) const {
  model::NodeId far = client;
  for (const model::NodeId member : status.isr) {
    if (latency(status.leader, member) >= latency(status.leader, far)) far = member;
  }
  return latency(status.leader, far) * 10 >= kNoticed ? far : model::kNoNode;
}

Phase Diagnosis::on_open_path(const Moment& now) const {
  const Harmed& harmed = now.harmed;
  if (harmed.node == model::kNoNode) return {PhaseKind::other, {}, kNoEnd};
  const Spans slow = only(slows, on_path(now));
  std::optional<Phase> phase = until_eviction(now);
  if (!phase) phase = until_informed(now);
  if (!phase) phase = until_retransmission(now);
  if (!phase) phase = until_next_fetch(now);
  if (!phase) phase = behind_returning_follower(now);
  if (!phase && slow.empty()) phase = while_saturated(now);
  if (phase) return *phase;
  // Kafka's clients back off for about a second at most.
  const bool catches_up = !now.causes.empty() && harmed.ended && harmed.stall_until - now.at <= kLate * 2;
  if (!catches_up && !harmed.awaits_commit && known_leader(now) != now.status.leader)
    return {PhaseKind::client_metadata, {}, kNoEnd, harmed.node};
  if (!slow.empty()) {
    blame(slow, now.causes);
    const Impairment& first = slow.front()->what;
    return {PhaseKind::slow_path, {}, kNoEnd, first.is_of_link() ? model::kNoNode : first.node};
  }
  if (const auto copying = until_copied(now)) return *copying;
  if (catches_up) return {PhaseKind::catch_up, {}, kNoEnd, harmed.node};
  if (config_.is_consumer(harmed.node) && !harmed.awaits_commit) {
    // One fetch ends at the former leader, and the new leader may hold one without the partition and one with it.
    const model::ConsumerConfig& consumer = config_.consumer(harmed.node);
    if (consumer.fetch_min_bytes > 1 && harmed.until - now.at <= consumer.fetch_max_wait * 3)
      return {PhaseKind::fetch_wait, {}, kNoEnd, harmed.node};
  }
  const bool is_far =
      (harmed.stall() < kLate || now.at < harmed.stall_from) && farthest(harmed.node, now.status) != model::kNoNode;
  return {is_far ? PhaseKind::slow_path : PhaseKind::other, {}, kNoEnd};
}

}  // namespace sim
