#include "model/invariants/history/history.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "model/invariants/gaps/gap_causes.h"
#include "model/invariants/gaps/gap_history.h"
#include "model/invariants/gaps/old_releases.h"
#include "model/invariants/history/acknowledged.h"
#include "model/invariants/history/committed.h"
#include "model/invariants/history/elections.h"
#include "model/invariants/history/isr_changes.h"
#include "model/invariants/history/machine_losses.h"
#include "model/invariants/view.h"
#include "model/rules/gaps.h"

namespace model {
namespace {

void note_removed(PartitionHistory& past) {
  if (past.assignment.removing.empty() || !without(target_of(past.assignment), past.stored.isr).empty()) return;
  for (const NodeId replica : without(past.assignment.removing, past.removed)) past.removed.push_back(replica);
}

void note_state(History& history, const View& view, NodeId teller, const PartitionStateChanged& told) {
  PartitionHistory& past = history.partitions[index(told.partition)];
  const PartitionState& state = told.state;
  const bool is_election = past.created && state.leader != kNoNode && state.leader_epoch > past.stored.leader_epoch;
  const ElectionGround ground = is_election ? ground_of_election(view, teller, told) : ElectionGround::in_sync;
  past.before = std::exchange(past.stored, state);
  past.stored_epoch = told.partition_epoch;
  if (state.leader != kNoNode && state.leader_epoch >= 0) {
    const auto epoch = static_cast<std::size_t>(state.leader_epoch);
    if (past.leader_of_epoch.size() <= epoch) past.leader_of_epoch.resize(epoch + 1, kNoNode);
    if (past.leader_of_epoch[epoch] == kNoNode) past.leader_of_epoch[epoch] = state.leader;
    if (state.leader != past.before.leader) past.elected_in = state.leader_epoch;
    if (is_election || state.leader != past.before.leader) history.elected_at = history.writes.moment.now;
  }
  if (is_election) open_gaps_of_election(history, view, told.partition, ground);
  if (ground == ElectionGround::unclean && past.unclean_requests > 0) --past.unclean_requests;
  if (state.leader != kNoNode && history.writes.moment.now.us > past.unclean_until.us) past.unclean_requests = 0;
  note_entitled(past, view, told.partition);
  if (ground == ElectionGround::unclean || ground == ElectionGround::last_known_leader)
    past.entitled = past.passed_over = {};
  note_isr_stored(history, view, told);
  for (const NodeId member : without(state.isr, past.before.isr)) {
    if (!past.assignment.replicas.contains(member)) continue;
    past.removed.remove(member);
    past.given_up.remove(member);
  }
  past.never_in_sync = without(past.never_in_sync, state.isr);
  note_removed(past);
  if (!past.removed.empty()) open_gaps_of_isr(history, view, told.partition);
  if (!past.given_up.empty()) open_gaps_of_assignment(history, view, told.partition);
  past.created = true;
}

void note_assignment(PartitionHistory& past, const AssignmentChanged& told) {
  for (const NodeId replica : told.replicas) {
    if (!past.hosts.contains(replica)) past.hosts.push_back(replica);
  }
  for (const NodeId replica : without(without(past.assignment.adding, told.replicas), past.given_up))
    past.given_up.push_back(replica);
  if (!told.adding.empty() || !told.removing.empty()) {
    const Replicas were_in_sync = without(past.assignment.adding, past.never_in_sync);
    past.never_in_sync = without(without(told.adding, were_in_sync), past.stored.isr);
  }
  past.assignment = {told.replicas, told.adding, told.removing};
  past.entitled.clear();
  note_removed(past);
}

// A leader keeps using its epoch after losing records. They are lost for good once the other replicas follow it; before
// that one of them may be elected.
bool others_have_more(const View& view, PartitionId p, NodeId broker) {
  const Partition* leader = leader_at(view, p, broker);
  const OpenGap* reuse = find_open_gap(view.history, gap_of(GapId::reused_epoch, p));
  if (reuse == nullptr || leader->leader_epoch != reuse->leader_epoch) return false;
  return has_any(leader->replicas,
                 [&](NodeId replica) { return log_at(view, p, replica).end() > log_at(view, p, broker).end(); });
}

// `broker` leads, and the cluster knows its present process: the records that it lacks are lost.
void take_stock(History& history, const View& view, PartitionId p, NodeId broker, std::vector<RecordLost>& lost) {
  PartitionHistory& past = history.partitions[index(p)];
  const bool is_decided = !others_have_more(view, p, broker);
  if (is_decided) find_lost_by_election(history, view, p, broker, lost);
  // After a bug that Kafka has fixed, the committed log stays until the gap closes, so that the run shows each breach.
  if (const OpenGap* gap = losing_gap(history, p); gap == nullptr || !row_of(gap->what.gap).fixed_by.empty()) return;
  look_at_replica(past, view, p, broker);
  const Offset held = past.replicas[static_cast<std::size_t>(broker)].committed_held;
  if (held < past.committed.end()) {
    // The cut below would hide this breach from the predicates.
    const bool is_short = log_at(view, p, broker).end() < past.committed.end();
    const InvariantId broken = id_of(*find_invariant(is_short ? "leader-complete" : "no-committed-rewrite"));
    if (!suspend(history, view, broken, {broker, true, p, {}})) return;
    if (past.committed.batches.back().is_commit())
      suspend(history, view, id_of(*find_invariant("commit-not-forgotten")), {broker, true, p, {}});
  }
  cut_committed(history, view, p, held);
  if (!is_decided) return;
  write_off(past, view, p, broker);
  limit_gaps_of_election(history, p);
}

void note_leader(History& history, const View& view, NodeId broker, const BecameLeader& told,
                 std::vector<RecordLost>& lost) {
  const PartitionId p = told.partition;
  open_gaps_of_leader(history, view, broker, told);
  PartitionHistory& past = history.partitions[index(p)];
  ReplicaHistory& replica = past.replicas[static_cast<std::size_t>(broker)];
  if (!past.hosts.contains(broker)) past.hosts.push_back(broker);
  replica.deleted = false;
  replica.highest_epoch = std::max(replica.highest_epoch, told.leader_epoch);
  replica.reign_high_watermark = std::max(replica.reign_high_watermark, told.high_watermark);
  if (!defines_committed(view, p, broker)) return;
  if (is_known_to_cluster(view, broker)) take_stock(history, view, p, broker, lost);
  commit(past, view, p, broker, told.high_watermark);
}

// The broker has registered. Its process may have led before that, because the one before it was elected.
void note_known(History& history, const View& view, PartitionId p, NodeId broker, std::vector<RecordLost>& lost) {
  if (current_leader(view, p) != broker || !is_known_to_cluster(view, broker)) return;
  take_stock(history, view, p, broker, lost);
  commit(history.partitions[index(p)], view, p, broker, leader_at(view, p, broker)->high_watermark);
}

void note_high_watermark(History& history, const View& view, NodeId broker, const HighWatermarkMoved& told) {
  PartitionHistory& past = history.partitions[index(told.partition)];
  ReplicaHistory& replica = past.replicas[static_cast<std::size_t>(broker)];
  replica.reign_high_watermark = std::max(replica.reign_high_watermark, told.to);
  if (view.config.topic_configs_change || !past.removed.empty()) [[unlikely]]
    open_gaps_of_commit(history, view, told.partition, broker);
  if (defines_committed(view, told.partition, broker)) commit(past, view, told.partition, broker, told.to);
}

void note_cut(History& history, const View& view, PartitionId p, NodeId broker, Offset to,
              std::vector<RecordLost>& lost) {
  view.logs.cut(p, broker, to);
  look_at_replica(history.partitions[index(p)], view, p, broker);
  const NodeId leader = current_leader(view, p);
  if (leader == kNoNode || !is_known_to_cluster(view, leader) || others_have_more(view, p, leader)) return;
  find_lost(history, view, p, leader, lost);
}

void note_copy_outside_isr(ReplicaHistory& follower, const View& view, const RecordsAppended& told) {
  const NodeId leader = history_of(view, told.partition).stored.leader;
  follower.copied = view.history.writes.moment.now;
  if (leader != kNoNode && told.base_offset + told.count >= log_at(view, told.partition, leader).end())
    follower.copied_all = follower.copied;
}

// As if the replica had never been there: records that its machine lost are no longer missed.
void note_deleted(PartitionHistory& past, const View& view, NodeId broker, const ReplicaDeleted& told) {
  view.logs.cut(told.partition, broker, 0);
  ReplicaHistory& replica = past.replicas[static_cast<std::size_t>(broker)];
  // A KRaft broker that loads an old snapshot deletes a replica that is still assigned, and still misses those records.
  if (view.config.is_kraft() && past.assignment.replicas.contains(broker) && told.log_end_offset == 0 &&
      replica.lost_end > 0) {
    replica.highest_epoch = kNoEpoch;
    return;
  }
  ReplicaHistory fresh;
  fresh.min_insync_replicas = replica.min_insync_replicas;
  fresh.reported_end = std::max(replica.reported_end, told.log_end_offset);
  fresh.deleted = true;
  replica = fresh;
  if (past.assignment.replicas.contains(broker)) return;
  const auto host = std::find(past.hosts.begin(), past.hosts.end(), broker);
  if (host != past.hosts.end()) past.hosts.erase(host);
}

}  // namespace

History make_history(const ClusterConfig& config) {
  History history;
  history.partitions.resize(config.partitions.size());
  for (std::size_t p = 0; p < history.partitions.size(); ++p) {
    const auto id = partition_id(p);
    const TopicConfig& topic = config.topic_of(id);
    PartitionHistory& past = history.partitions[p];
    past.assignment.replicas = topic.assignment[static_cast<std::size_t>(config.partitions[p].number)];
    for (const NodeId replica : past.assignment.replicas) past.hosts.push_back(replica);
    past.unclean_configured = topic.unclean_leader_election_enable;
    past.min_insync_replicas = past.configured_at_start = topic.min_insync_replicas;
    ReplicaHistory usual;
    usual.min_insync_replicas = topic.min_insync_replicas;
    past.replicas.assign(config.brokers.size() + 1, usual);
    for (const NodeId replica : past.assignment.replicas) past.replicas[static_cast<std::size_t>(replica)] = usual;
    past.committed_values.resize(config.producers.size(), 0);
  }
  history.brokers.resize(config.brokers.size() + 1);
  history.groups = make_group_history(config);
  history.quorum = make_quorum_history(config);
  history.readers = make_reader_history(config);
  history.writes = make_write_history(config);
  return history;
}

namespace {

// The operator's tool asks for a minute (default.api.timeout.ms).
void allow_unclean_election(const History& history, PartitionHistory& past) {
  ++past.unclean_requests;
  past.unclean_until = {history.writes.moment.now.us + seconds(60).us};
}

// One overload for each fact that changes the history.
struct Fold {
  History& history;
  const View& view;
  NodeId teller;
  std::vector<RecordLost>& lost;

  template <typename Visit>
  void for_partitions_of(TopicId topic, Visit&& visit) {
    const std::size_t count = view.config.topics[index(topic)].assignment.size();
    for (std::size_t i = 0; i < count; ++i) visit(past(view.config.partition_of(topic, static_cast<std::int32_t>(i))));
  }
  PartitionHistory& past(PartitionId p) {
    history.has_partitions = true;
    return history.partitions[index(p)];
  }
  ReplicaHistory& replica(PartitionId p) { return past(p).replicas[static_cast<std::size_t>(teller)]; }
  BrokerHistory& broker(NodeId id) { return history.brokers[static_cast<std::size_t>(id)]; }

  void operator()(const PartitionStateChanged& f) {
    history.has_partitions = true;
    note_state(history, view, teller, f);
  }
  void operator()(const BecameLeader& f) {
    note_leader(history, view, teller, f, lost);
    replica(f.partition).isr_members = static_cast<std::int32_t>(f.isr.size());
  }
  void operator()(const BecameFollower& f) {
    // A queued request can recreate a replica that is no longer assigned.
    if (!past(f.partition).hosts.contains(teller)) past(f.partition).hosts.push_back(teller);
    ReplicaHistory& follower = replica(f.partition);
    follower.highest_epoch = std::max(follower.highest_epoch, f.leader_epoch);
    follower.reign_high_watermark = kUnknownOffset;
    follower.deleted = false;
  }
  void operator()(const AssignmentChanged& f) {
    note_assignment(past(f.partition), f);
    open_gaps_of_assignment(history, view, f.partition);
  }
  void operator()(const ReplicaDeleted& f) { note_deleted(past(f.partition), view, teller, f); }
  void operator()(const HighWatermarkMoved& f) {
    if (f.as_leader) note_high_watermark(history, view, teller, f);
  }
  void operator()(const RecordsAppended& f) {
    ReplicaHistory& appender = replica(f.partition);
    appender.reported_end = 0;
    if (!f.as_leader && !past(f.partition).stored.isr.contains(teller)) [[unlikely]]
      note_copy_outside_isr(appender, view, f);
    if (appender.committed_held != past(f.partition).committed.end()) [[unlikely]]
      look_at_replica(past(f.partition), view, f.partition, teller);
  }
  void operator()(const Truncated& f) {
    // truncation-bound checks the truncation itself.
    replica(f.partition).survived = std::min(replica(f.partition).survived, f.to);
    note_cut(history, view, f.partition, teller, f.to, lost);
  }
  void operator()(const LogLost& f) {
    note_cut(history, view, f.partition, teller, f.to, lost);
    note_machine_loss(history, view, teller, f);
  }
  void operator()(const RecordsAcknowledged& f) { acknowledge(past(f.partition), view.config, teller, f); }
  void operator()(const RecordsFailed& f) {
    if (!f.outcome_unknown) add_range(past(f.partition).refused, {teller, first_index(f), end_index(f)});
  }
  void operator()(const IsrShrinkProposed& f) {
    note_isr_proposed(past(f.partition), view, f.partition, teller, f.isr, f.to);
  }
  void operator()(const IsrExpandProposed& f) {
    note_isr_proposed(past(f.partition), view, f.partition, teller, f.isr, f.to);
  }
  void operator()(const IsrCommitted& f) {
    note_isr_learned(history, teller, f);
    replica(f.partition).isr_members = static_cast<std::int32_t>(f.isr.size());
  }
  void operator()(const IsrChangeRefused& f) { note_isr_refused(history, view, teller, f); }
  void operator()(const TopicConfigChanged& f) {
    for_partitions_of(f.topic, [&](PartitionHistory& past) {
      if (past.min_insync_replicas != f.min_insync_replicas) past.entitled.clear();
      if (past.unclean_configured && !f.unclean_leader_election_enable && !view.config.is_kraft())
        allow_unclean_election(history, past);
      past.min_insync_replicas = f.min_insync_replicas;
      past.unclean_configured = f.unclean_leader_election_enable;
    });
  }
  void operator()(const TopicConfigApplied& f) {
    for_partitions_of(f.topic, [&](PartitionHistory& past) {
      past.replicas[static_cast<std::size_t>(teller)].min_insync_replicas = f.min_insync_replicas;
    });
  }
  // In the partitions where the broker may have a replica.
  template <typename Visit>
  void for_replicas_of(NodeId broker, Visit&& visit) {
    if (!history.has_partitions) return;
    for (PartitionHistory& past : history.partitions) {
      if (ReplicaHistory* replica = past.replicas.find(static_cast<std::size_t>(broker))) visit(*replica);
    }
  }
  // The metadata log remembers, whichever controller is active: a broker that was fenced or has registered again is
  // known to have been away.
  void note_gone(NodeId gone) {
    for_replicas_of(
        gone, [](ReplicaHistory& replica) { replica.noticed_under = std::numeric_limits<ControllerEpoch>::max(); });
  }
  void operator()(const ZnodeCreated&) { history.notified_at = history.writes.moment.now; }
  void operator()(const BrokerChanged& f) {
    BrokerHistory& changed = broker(f.broker);
    if (!changed.is_registered && !f.fenced) changed.unfenced_at = history.writes.moment.now;
    changed.is_registered = !f.fenced;
    changed.is_stopping = f.in_controlled_shutdown;
    if (f.fenced) return note_gone(f.broker);
    if (is_known_to_cluster(view, f.broker)) changed.started_uncleanly = false;
    // A late heartbeat of a dead process makes the controller forget that it was away.
    for_replicas_of(f.broker, [](ReplicaHistory& replica) {
      if (!replica.registered_since) replica.noticed_under = 0;
    });
  }
  void operator()(const ElrChanged& f) {
    PartitionHistory& changed = past(f.partition);
    changed.eligible_leader_replicas = f.eligible_leader_replicas;
    changed.last_known_elr = f.last_known_elr;
  }
  void operator()(const LeaderChange& f) {
    history.controller = f.leader;
    history.controller_epoch = f.epoch;
  }
  void operator()(const BrokerRegistered& f) {
    BrokerHistory& registered = broker(f.broker);
    for_replicas_of(f.broker, [](ReplicaHistory& replica) { replica.registered_since = true; });
    registered.is_registered = true;
    ++registered.registrations;
    registered.session = f.session;
    registered.registered = f.zxid;
    registered.process_broker_epoch = std::max(registered.process_broker_epoch, f.zxid);
    if (!view.config.is_kraft()) return;
    registered.is_registered = false;  // fenced until it has caught up
    registered.is_stopping = false;
    registered.incarnation = incarnation_of(view, teller, f);
    if (!has_gap(view.rules, GapId::restart_keeps_leadership)) note_gone(f.broker);
    for (std::size_t p = 0; history.has_partitions && p < history.partitions.size(); ++p) {
      if (registered.started_uncleanly) history.partitions[p].entitled.remove(f.broker);
      if (registered.started_uncleanly) history.partitions[p].passed_over.remove(f.broker);
      note_known(history, view, partition_id(p), f.broker, lost);
    }
  }
  void operator()(const ControllerSeesBrokers& f) {
    for (const Brokers* gone : {&f.deleted, &f.bounced}) {
      for (const NodeId broker : *gone) {
        for_replicas_of(broker, [&](ReplicaHistory& replica) { replica.noticed_under = history.controller_epoch; });
      }
    }
  }
  void operator()(const BrokerUnregistered& f) { broker(f.broker).is_registered = false; }
  void operator()(const ControllerElected& f) {
    history.controller = f.broker;
    broker(f.broker).elected = f.epoch;
    if (f.epoch < 0) return;
    const auto epoch = static_cast<std::size_t>(f.epoch);
    if (history.controller_of_epoch.size() <= epoch) history.controller_of_epoch.resize(epoch + 1, kNoNode);
    if (history.controller_of_epoch[epoch] == kNoNode) history.controller_of_epoch[epoch] = f.broker;
  }
  void operator()(const ControllerVacated&) { history.controller = kNoNode; }
  void operator()(const ControllerEpochChanged& f) { history.controller_epoch = f.epoch; }
  void operator()(const ControlRequestApplied& f) {
    broker(teller).highest_controller_epoch = std::max(broker(teller).highest_controller_epoch, f.controller_epoch);
  }
  template <typename F>
  void operator()(const F&) {}
};

[[gnu::noinline]] void observe_other(History& history, const View& view, const Told& told,
                                     std::vector<RecordLost>& lost) {
  open_gaps_of_fact(history, view, told);
  std::visit(Fold{history, view, told.teller, lost}, told.fact);
}

}  // namespace

[[gnu::noinline]] void observe(History& history, const View& view, const Told& told, std::vector<RecordLost>& lost) {
  if (history.gaps.has_old_replication) [[unlikely]]
    open_gaps_of_old_release(history, view, told);
  if (!history.quorum.members.empty()) observe_quorum(history.quorum, view, told);
  if (!history.readers.progress.empty()) {
    if (!history.groups.members.empty()) observe(history.groups, view, told);
    observe(history.readers, view.config, history.writes.moment.now, told.teller, told.fact);
    // If the log has lost a generation, a later generation gets the same number.
    const auto* begun = std::get_if<GroupStateChanged>(&told.fact);
    if (begun != nullptr && begun->state == GroupState::completing_rebalance &&
        history.readers.owners.contains({begun->group, begun->generation})) {
      const Log& committed = history.partitions[index(begun->partition)].committed;
      if (last_group_batch(committed, begun->group, begun->generation, committed.end()) == nullptr)
        history.readers.owners.erase({begun->group, begun->generation});
    }
  }
  if (!visit_write_fact(Fold{history, view, told.teller, lost}, told.fact)) observe_other(history, view, told, lost);
  if (view.config.data_takes_time) observe(history.copies, view, told);
  observe(history.writes, view, told);
}

void observe_start(History& history, const View& view, NodeId node) {
  const auto id = static_cast<std::size_t>(node);
  observe_member_start(history.quorum, node);
  if (id == 0 || id >= history.brokers.size()) return;
  history.brokers[id].highest_controller_epoch = 0;
  history.brokers[id].process_broker_epoch = -1;
  history.brokers[id].started_uncleanly |=
      broker_at(view, node).disk.clean_shutdown_epoch != history.brokers[id].session;
  if (!history.has_partitions) return;
  for (PartitionHistory& past : history.partitions) {
    ReplicaHistory* replica = past.replicas.find(id);
    if (replica == nullptr) continue;
    replica->highest_epoch = kNoEpoch;
    replica->reign_high_watermark = kUnknownOffset;
    if (view.config.is_kraft()) abandon_isr_change(*replica);
    replica->min_insync_replicas = past.configured_at_start;
  }
}

void observe_unclean_request(History& history, PartitionId p) {
  allow_unclean_election(history, history.partitions[index(p)]);
}

void observe_end(History& history, const View& view, std::vector<RecordLost>& lost) {
  for (std::size_t p = 0; p < history.partitions.size(); ++p) {
    const auto id = partition_id(p);
    const NodeId leader = current_leader(view, id);
    if (leader == kNoNode || !is_known_to_cluster(view, leader)) {
      find_destroyed(history, view, id, lost);
    } else {
      find_lost(history, view, id, leader, lost);
    }
  }
}

}  // namespace model
