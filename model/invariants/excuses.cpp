#include "model/invariants/excuses.h"

#include <algorithm>
#include <utility>

#include "model/invariants/acknowledged.h"
#include "model/invariants/committed.h"
#include "model/invariants/view.h"
#include "model/rules/rules.h"

namespace model {
namespace {

const ReplicaHistory& replica_of(const PartitionHistory& past, NodeId id) {
  return past.replicas[static_cast<std::size_t>(id)];
}

const Behind* find_behind(const PartitionHistory& past, NodeId replica) {
  const auto at =
      std::find_if(past.behind.begin(), past.behind.end(), [&](const Behind& one) { return one.replica == replica; });
  return at == past.behind.end() ? nullptr : at;
}

template <typename Matches>
bool remove_behind(PartitionHistory& past, Matches&& matches) {
  const auto kept = std::remove_if(past.behind.begin(), past.behind.end(), matches);
  if (kept == past.behind.end()) return false;
  past.behind.erase(kept, past.behind.end());
  return true;
}

// --- elections ----------------------------------------------------------------------------------

// A replica whose machine lost records may lead, and take them from the others, only if no replica that has them could
// have led instead: it is the last one, or all machines lost records at once.
bool nobody_else_could_lead(const PartitionHistory& past, const View& view, PartitionId p) {
  return std::none_of(past.before.isr.begin(), past.before.isr.end(), [&](NodeId member) {
    return !misses_what_it_lost(view, p, member) &&
           view.history.brokers[static_cast<std::size_t>(member)].is_registered &&
           broker_at(view, member).memory.phase != BrokerPhase::stopping;  // no election chooses it
  });
}

// Only a controller that saw the broker go takes it out of the ISR, and only while it is active: the next controller
// sees the broker as it came back.
bool nobody_noticed(const ReplicaHistory& replica, ControllerEpoch in_office) {
  return replica.noticed_under == 0 || replica.noticed_under < in_office;
}

// KIP-966: a broker that registers after an unclean shutdown leaves the ISR and is no longer eligible. Without eligible
// leader replicas the controller does not ask how a broker was shut down.
bool asks_how_brokers_ended(const View& view) {
  return view.config.is_kraft() && view.rules.kraft.eligible_leader_replicas &&
         view.history.quorum.image.eligible_leader_replicas_version > 0;
}

LossReason loss_by(const PartitionHistory& past, const View& view, PartitionId p) {
  const NodeId leader = past.stored.leader;
  const bool is_eligible = past.eligible_leader_replicas.contains(leader);
  // With eligible leader replicas the ISR may be empty before an election.
  const bool had_isr = !past.before.isr.empty() || asks_how_brokers_ended(view);
  const bool outside = had_isr && !past.before.isr.contains(leader) && !is_eligible;
  // No replica is known to have all records. The last known leader is the best guess, whatever the configuration says.
  // Before KAFKA-19522 the record that takes its eligibility from a broker may also elect it.
  const bool is_guess = !is_eligible || !view.rules.kraft.last_known_leader_must_be_active;
  const bool is_last_known = past.before.isr.empty() && is_guess && past.last_known_elr.contains(leader);
  if (is_last_known)
    return misses_what_it_lost(view, p, leader) ? LossReason::power_loss : LossReason::unclean_election;
  if (outside && may_lose_records(past)) return LossReason::unclean_election;
  const ReplicaHistory& replica = replica_of(past, leader);
  const bool is_unnoticed = nobody_noticed(replica, past.stored.controller_epoch);
  if (!outside && misses_what_it_lost(view, p, leader) && !asks_how_brokers_ended(view) &&
      (is_unnoticed || nobody_else_could_lead(past, view, p))) {
    return LossReason::power_loss;
  }
  // The controller asks only when the broker registers again. Before that a late heartbeat of the dead process may
  // unfence it, and it is still eligible (ReplicationControlManager.handleBrokerUnfenced).
  if (is_eligible && !replica.registered_since && misses_what_it_lost(view, p, leader)) return LossReason::power_loss;
  if (const Behind* behind = find_behind(past, leader)) return behind->why;
  return replica.deleted && !view.config.is_kraft() ? LossReason::reassignment : LossReason::none;
}

// --- ends ----------------------------------------------------------------------------------------

// A deposed leader keeps acting as leader until it hears of its successor.
bool has_leader_unaware_of(const PartitionHistory& past, NodeId member) {
  return past.replicas.any_used([&](const ReplicaHistory& replica) {
    return replica.unaware_of.contains(member) || replica.overrated.contains(member);
  });
}

// A member that has not heard of this leader yet may still truncate for the one before.
bool is_rated_rightly(const View& view, PartitionId p, NodeId id, NodeId member) {
  const Partition* leader = leader_at(view, p, id);
  const Remote* remote = leader == nullptr ? nullptr : find_remote(*leader, member);
  if (remote == nullptr) return true;
  const Partition* follower = replica_at(view, p, member);
  if (follower == nullptr || follower->leader_epoch != leader->leader_epoch) return false;
  const Offset believed = std::max(remote->log_end, leader->high_watermark);
  return view.logs.agree_until(p, id, log_at(view, p, id), member, log_at(view, p, member), believed) >= believed;
}

void overrate(PartitionHistory& past, NodeId leader, NodeId member, LossReason why) {
  Replicas& overrated = past.replicas[static_cast<std::size_t>(leader)].overrated;
  if (!overrated.contains(member)) overrated.push_back(member);
  leave_behind(past, leader, member, why);
}

void end_overrated(PartitionHistory& past, const View& view, PartitionId p) {
  past.replicas.for_each_used([&](std::size_t id, ReplicaHistory& replica) {
    for (const NodeId member : Replicas(replica.overrated)) {
      if (is_rated_rightly(view, p, node_id(id), member)) replica.overrated.remove(member);
    }
  });
}

// Whether the replica holds what every acting leader counts as committed. A leader may begin to act in an epoch that
// has passed already. Then PartitionHistory::committed does not have its records.
bool holds_what_leaders_count(const PartitionHistory& past, const View& view, PartitionId p, NodeId replica) {
  return std::all_of(past.hosts.begin(), past.hosts.end(), [&](NodeId host) {
    const Partition* leader = host == replica ? nullptr : leader_at(view, p, host);
    if (leader == nullptr) return true;
    const Log& log = log_at(view, p, host);
    const Offset bound = std::min(leader->high_watermark, log.end());
    return view.logs.agree_until(p, host, log, replica, log_at(view, p, replica), bound) >= bound;
  });
}

bool end_behind(PartitionHistory& past, const View& view, PartitionId p) {
  end_overrated(past, view, p);
  return remove_behind(past, [&](const Behind& one) {
    return replica_of(past, one.replica).committed_held >= past.committed.end() &&
           !past.left_out.contains(one.replica) && !has_leader_unaware_of(past, one.replica) &&
           holds_what_leaders_count(past, view, p, one.replica);
  });
}

// KAFKA-9672: a reassignment that takes the place of another one is stored before the ISR is corrected. Until the
// leader has been told of it, it may propose the replicas again that the earlier one had added.
bool end_given_up(PartitionHistory& past, const View& view, PartitionId p) {
  const NodeId id = current_leader(view, p);
  if (id == kNoNode) return false;
  const Partition& leader = *leader_at(view, p, id);
  const Replicas known = past.given_up;
  for (const NodeId replica : known) {
    if (!past.stored.isr.contains(replica) && !in_maximal_isr(leader, replica) && !leader.replicas.contains(replica)) {
      past.given_up.remove(replica);
    }
  }
  return past.given_up.size() < known.size();
}

Offset end_of_epochs_until(const Log& log, LeaderEpoch epoch) {
  for (std::size_t i = log.batches.size(); i-- > 0;) {
    if (log.batches[i].epoch <= epoch) return log.batches[i].end();
  }
  return log.start;
}

// A replica that still has other records of that epoch than the leader could take them for the leader's.
bool is_reuse_over(const PartitionHistory& past, const View& view, PartitionId p) {
  const NodeId leader = current_leader(view, p);
  if (leader == kNoNode || past.stored.leader_epoch <= past.reused_epoch) return false;
  const Log& log = log_at(view, p, leader);
  return std::all_of(past.hosts.begin(), past.hosts.end(), [&](NodeId host) {
    if (host == leader) return true;
    // A deposed leader of that epoch may append more records in it until it hears of its successor.
    const Partition* zombie = leader_at(view, p, host);
    if (zombie != nullptr && zombie->leader_epoch <= past.reused_epoch) return false;
    const Log& other = log_at(view, p, host);
    return view.logs.agree_until(p, leader, log, host, other, kNoBound) >=
           end_of_epochs_until(other, past.reused_epoch);
  });
}

// The records that the leader lacks were lost with that epoch.
void end_reuse(PartitionHistory& past, const View& view, PartitionId p, std::vector<RecordLost>& lost) {
  const NodeId leader = current_leader(view, p);
  past.reused_epoch = kNoEpoch;
  look_at_replica(past, view, p, leader);
  cut_committed(past, view, p, replica_of(past, leader).committed_held);
  commit(past, view, p, leader, leader_at(view, p, leader)->high_watermark);
  write_off(past, view, p, leader);
  find_lost(past, view, p, leader, LossReason::power_loss, lost);
  // A follower has cut the old records only now. The leader had taken them for its own, and keeps that log end.
  const Partition& leading = *leader_at(view, p, leader);
  for (const Remote& remote : leading.remotes) {
    if (remote.log_end <= log_at(view, p, remote.replica).end() || !leading.isr.contains(remote.replica)) continue;
    overrate(past, leader, remote.replica, LossReason::power_loss);
  }
}

}  // namespace

bool has_known_gap(const View& view, std::string_view invariant) {
  return has_any(view.rules.known_gaps, [&](const KnownGap& gap) { return gap.invariant == invariant; });
}

bool misses_what_it_lost(const View& view, PartitionId p, NodeId replica) {
  const PartitionHistory& past = history_of(view, p);
  const ReplicaHistory& own = replica_of(past, replica);
  if (own.lost_end <= 0) return false;
  // A deposed leader may have filled its log with other records.
  return log_at(view, p, replica).end() < own.lost_end ||
         own.committed_held < std::min(own.lost_end, past.committed.end());
}

bool misses_it_unnoticed(const View& view, PartitionId p, NodeId replica) {
  return misses_what_it_lost(view, p, replica) && !replica_of(history_of(view, p), replica).fetched_since;
}

bool is_elected_off_disk(const View& view, PartitionId p) {
  const PartitionState& stored = history_of(view, p).stored;
  if (stored.leader == kNoNode || stored.isr.contains(stored.leader)) return false;
  const BrokerRegistration* known = find_broker(view.history.quorum.image, stored.leader);
  return known != nullptr && known->directory != raft_disk_at(view, stored.leader)->directory;
}

bool leads_revived(const View& view, PartitionId p, NodeId broker) {
  const Partition* leader = leader_at(view, p, broker);
  return leader != nullptr &&
         leader->leader_epoch == history_of(view, p).replicas[static_cast<std::size_t>(broker)].revived_in;
}

bool is_behind(const PartitionHistory& past, NodeId replica) { return find_behind(past, replica) != nullptr; }

void fall_behind(PartitionHistory& past, NodeId replica, LossReason why) {
  if (!is_behind(past, replica)) past.behind.push_back({replica, why});
}

void leave_behind(PartitionHistory& past, NodeId leader, NodeId replica, LossReason why) {
  if (replica == past.stored.leader && replica != leader) {
    past.loss_epoch = past.stored.leader_epoch;
    past.loss_reason = why;
    past.loss_leader = replica;
  }
  fall_behind(past, replica, why);
}

// A replica that a reassignment added may be proposed for the ISR before the next reassignment gives it up.
void note_assignment(PartitionHistory& past, const AssignmentChanged& told) {
  for (const NodeId replica : past.assignment.adding) {
    if (!told.replicas.contains(replica) && !past.given_up.contains(replica)) past.given_up.push_back(replica);
  }
  for (const NodeId replica : told.replicas) {
    // The ISR still names it, and it has been told to delete its log.
    if (past.given_up.contains(replica) && past.stored.isr.contains(replica))
      fall_behind(past, replica, LossReason::reassignment);
    past.given_up.remove(replica);
    if (std::find(past.hosts.begin(), past.hosts.end(), replica) == past.hosts.end()) past.hosts.push_back(replica);
  }
  past.assignment = {told.replicas, told.adding, told.removing};
}

// In KRaft mode an assignment and the ISR that goes with it change in one record.
void note_left_out(PartitionHistory& past, const View& view, PartitionId p, NodeId broker) {
  const Partition* leader = leader_at(view, p, broker);
  if (leader == nullptr || view.config.is_kraft()) return;
  past.left_out.clear();
  for (const NodeId host : past.hosts) {
    if (leader->replicas.contains(host)) continue;
    past.left_out.push_back(host);
    fall_behind(past, host, LossReason::reassignment);
  }
}

void note_skipped_epochs(PartitionHistory& past, const View& view, NodeId broker, const BecameLeader& told) {
  const Partition* leader = leader_at(view, told.partition, broker);
  if (leader == nullptr || told.previous_epoch == kNoEpoch) return;
  bool has_other_led = false;
  for (LeaderEpoch epoch = told.previous_epoch + 1;
       epoch < told.leader_epoch && epoch < std::ssize(past.leader_of_epoch); ++epoch) {
    const NodeId other = past.leader_of_epoch[static_cast<std::size_t>(epoch)];
    has_other_led |= other != kNoNode && other != broker;
  }
  if (!has_other_led) return;
  for (const Remote& remote : leader->remotes) {
    if (!told.isr.contains(remote.replica) || remote.log_end <= told.high_watermark) continue;
    overrate(past, broker, remote.replica, LossReason::skipped_leader_epoch);
  }
}

void note_commit_without_eligible(PartitionHistory& past, const View& view, PartitionId p, NodeId leader) {
  // The next reassignment may have brought the member back before the leader has heard of it.
  const Replicas& known = leader_at(view, p, leader)->replicas;
  for (const NodeId member : past.eligible_leader_replicas) {
    if (replica_of(past, leader).min_insync_replicas < past.min_insync_replicas) {
      fall_behind(past, member, LossReason::raised_min_isr);
    } else if (!past.assignment.replicas.contains(member) || !known.contains(member)) {
      fall_behind(past, member, LossReason::reassignment);
    }
  }
}

void note_deposed_commit(PartitionHistory& past, const View& view, PartitionId p, NodeId broker) {
  const Partition* leader = leader_at(view, p, broker);
  if (leader == nullptr || !view.config.is_kraft() || leader->leader_epoch >= past.stored.leader_epoch) return;
  if (std::cmp_greater_equal(leader->isr.size(), past.min_insync_replicas)) return;
  Replicas& unaware_of = past.replicas[static_cast<std::size_t>(broker)].unaware_of;
  for (const NodeId replica : past.assignment.replicas) {
    if (leader->isr.contains(replica) || unaware_of.contains(replica)) continue;
    unaware_of.push_back(replica);
    fall_behind(past, replica, LossReason::raised_min_isr);
  }
}

void note_records_back(PartitionHistory& past, NodeId leader, const Log& log, Offset high_watermark) {
  if (past.loss_leader == kNoNode || past.loss_leader == leader) return;
  if (std::min(high_watermark, end_of_epochs_until(log, past.loss_epoch)) <= past.committed.end()) return;
  for (const NodeId member : past.stored.isr) {
    if (member != leader) fall_behind(past, member, past.loss_reason);
  }
  for (const NodeId member : past.eligible_leader_replicas) fall_behind(past, member, past.loss_reason);
}

// The leader cannot see what a machine lost after the replica's last fetch, and a broker that has not registered again
// has not fetched again either. A leader does not take back a change that it has asked for. And with ZooKeeper the
// controller admits the broker's next process in the place of the last one (KIP-903 is for KRaft mode).
void note_admitted(PartitionHistory& past, const View& view) {
  if (!past.created) return;
  for (const NodeId member : past.stored.isr) {
    if (past.before.isr.contains(member) || member == past.stored.leader) continue;
    ReplicaHistory& replica = past.replicas[static_cast<std::size_t>(member)];
    const bool was_seen =
        past.before.leader == kNoNode || !replica_of(past, past.before.leader).proposed.bereft.contains(member);
    if (replica.registered_since && was_seen) replica.lost_end = 0;
    // Before KIP-497 a leader also admits a broker that is not registered. No controller sees that one go again.
    if (replica.lost_end == 0) replica.noticed_under = 0;
    if (!past.left_out.contains(member)) remove_behind(past, [&](const Behind& one) { return one.replica == member; });
    if (!was_seen && !view.config.is_kraft()) fall_behind(past, member, LossReason::power_loss);
  }
}

void note_election(PartitionHistory& past, const View& view, PartitionId p) {
  // A leader names its new disk. One record then completes a reassignment, and the next elects a replica that has just
  // been removed: both are made from the state before (ReplicationControlManager.handleAssignReplicasToDirs).
  const auto* disk = past.before.leader == kNoNode ? nullptr : raft_disk_at(view, past.before.leader);
  if (disk != nullptr && disk->directory > 1 && !past.assignment.replicas.contains(past.stored.leader))
    past.given_up.push_back(past.stored.leader);
  const LossReason loss = loss_by(past, view, p);
  if (loss == LossReason::unclean_election && past.unclean_requests > 0) --past.unclean_requests;
  if (loss == LossReason::none) {
    // The election before lost no records if its leader never acted.
    if (past.stored.leader != past.loss_leader) past.loss = LossReason::none;
    return;
  }
  past.loss = past.loss_reason = loss;
  past.loss_epoch = past.stored.leader_epoch;
  past.loss_leader = past.stored.leader;
}

void note_truncated(PartitionHistory& past, NodeId replica, const Truncated& cut) {
  const bool is_late = cut.leader_epoch == past.loss_epoch && past.loss_epoch < past.stored.leader_epoch;
  if (!is_late || past.loss != LossReason::none || cut.to >= std::min(cut.from, past.committed.end())) return;
  if (replica != past.stored.leader) return fall_behind(past, replica, past.loss_reason);
  past.loss = past.loss_reason;
  past.loss_epoch = past.stored.leader_epoch;
  past.loss_leader = replica;
}

void write_off(PartitionHistory& past, const View& view, PartitionId p, NodeId leader) {
  const Partition* leading = leader_at(view, p, leader);
  past.replicas.for_each_used([&](std::size_t id, ReplicaHistory& replica) {
    const Remote* remote = leading == nullptr ? nullptr : find_remote(*leading, node_id(id));
    const Offset owed = std::max(past.committed.end(), remote == nullptr ? 0 : remote->log_end);
    replica.lost_end = std::min(replica.lost_end, owed);
  });
}

bool leads_on(const PartitionHistory& past, const View& view, PartitionId p, NodeId broker) {
  return misses_what_it_lost(view, p, broker) &&
         (nobody_noticed(replica_of(past, broker), view.history.controller_epoch) || is_elected_off_disk(view, p));
}

bool end_excuses(PartitionHistory& past, const View& view, PartitionId p, std::vector<RecordLost>& lost) {
  bool ended = !past.behind.empty() && end_behind(past, view, p);
  ended |= !past.given_up.empty() && end_given_up(past, view, p);
  if (past.reused_epoch != kNoEpoch && past.loss == LossReason::none && is_reuse_over(past, view, p)) {
    end_reuse(past, view, p, lost);
    ended = true;
  }
  return ended;
}

}  // namespace model
