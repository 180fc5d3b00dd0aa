#include "model/invariants/history/copy_history.h"

#include <algorithm>
#include <variant>

#include "model/data/sizes.h"
#include "model/invariants/liveness.h"
#include "model/invariants/view.h"

namespace model {
namespace {

// Every follower lacks the newest records for a moment.
bool lags(const View& view, PartitionId p, NodeId follower, const Copy& copy) {
  return !history_of(view, p).stored.isr.contains(follower) ||
         Clock(view.history.writes.moment.now).has_elapsed(copy.fell_behind, seconds(1));
}

void note_append(CopyHistory& history, const View& view, NodeId broker, const RecordsAppended& told) {
  const PartitionId p = told.partition;
  const Instant now = view.history.writes.moment.now;
  if (told.as_leader) {
    for (const NodeId host : history_of(view, p).hosts) {
      if (log_at(view, p, host).end() == told.base_offset) history.of_replica[{p, host}].fell_behind = now;
    }
    return;
  }
  Copy& copy = history.of_replica[{p, broker}];
  if (told.base_offset + told.count <= copy.reached) return;
  copy.reached = told.base_offset + told.count;
  if (lags(view, p, broker, copy)) copy.advanced = history.advanced[broker] = now;
}

bool is_recent(const View& view, Instant at) {
  return !Clock(view.history.writes.moment.now).has_elapsed(at, view.history.writes.settles);
}

// The follower's broker copies other partitions, or other replicas use up a throttle that applies to this copy.
bool waits_for_turn(const View& view, NodeId follower, NodeId leader) {
  const std::map<NodeId, Instant>& advanced = view.history.copies.advanced;
  if (const auto own = advanced.find(follower); own != advanced.end() && is_recent(view, own->second)) return true;
  const auto has_passed = [&](const QuotaSample& sample) { return sample.bytes > 0 && is_recent(view, sample.last); };
  return has_any(broker_at(view, follower).memory.follower_quota.samples, has_passed) ||
         has_any(broker_at(view, leader).memory.leader_quota.samples, has_passed);
}

bool catches_up(const View& view, PartitionId p, NodeId id, NodeId leader) {
  const Partition* follower = replica_at(view, p, id);
  if (follower == nullptr || follower->leader != leader) return false;
  const auto known = view.history.copies.of_replica.find({p, id});
  const Copy copy = known == view.history.copies.of_replica.end() ? Copy{} : known->second;
  const bool is_behind = log_at(view, p, id).end() < log_at(view, p, leader).end() && lags(view, p, id, copy);
  // The leader, the ISR and a reassignment show the end of a copy only a little later.
  const bool has_ended = !is_behind && history_of(view, p).stored.isr.contains(id);
  if (has_ended) return !Clock(view.history.writes.moment.now).has_elapsed(copy.advanced, kSlowButWorking);
  if (is_recent(view, copy.advanced)) return true;
  return is_behind && follower->fetch_state == FetchState::fetching &&
         (is_recent(view, copy.fell_behind) || waits_for_turn(view, id, leader));
}

}  // namespace

void observe(CopyHistory& history, const View& view, const Told& told) {
  if (const auto* appended = std::get_if<RecordsAppended>(&told.fact)) {
    note_append(history, view, told.teller, *appended);
  } else if (const auto* follows = std::get_if<BecameFollower>(&told.fact)) {
    const auto known = history.of_replica.find({follows->partition, told.teller});
    if (known != history.of_replica.end()) known->second.reached = 0;
  }
}

bool is_being_copied(const View& view, PartitionId p, NodeId leader) {
  const PartitionHistory& past = history_of(view, p);
  bool is_copied = false;
  for (const NodeId replica : past.assignment.replicas) {
    if (replica == leader || !is_able_to_follow(view, p, replica)) continue;
    if (catches_up(view, p, replica, leader)) {
      is_copied = true;
    } else if (!past.stored.isr.contains(replica)) {
      return false;
    }
  }
  return is_copied;
}

bool is_limited_by_fetch_size(const View& view, PartitionId p, NodeId leader) {
  const PartitionHistory& past = history_of(view, p);
  const Clock clock(view.history.writes.moment.now);
  const auto& batches = log_at(view, p, leader).batches;
  bool is_limited = false;
  for (const NodeId replica : without(past.assignment.replicas, past.stored.isr)) {
    if (!is_able_to_follow(view, p, replica)) continue;
    const BrokerSettings& settings = view.config.broker(replica);
    const ReplicaHistory& own = history_of(view, p, replica);
    is_limited = !clock.has_elapsed(own.copied, settings.replica_fetch_wait_max + kSlowButWorking) &&
                 clock.has_elapsed(own.copied_all, kSlowButWorking) &&
                 bytes_of(view.config, p, {batches.begin(), batches.size()}, log_at(view, p, replica).end()) >
                     std::min(settings.replica_fetch_max_bytes, settings.replica_fetch_response_max_bytes);
    if (!is_limited) break;
  }
  return is_limited;
}

}  // namespace model
