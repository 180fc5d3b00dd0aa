#include "model/invariants/history.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "model/invariants/acknowledged.h"
#include "model/invariants/committed.h"
#include "model/invariants/excuses.h"
#include "model/invariants/isr_changes.h"
#include "model/invariants/view.h"
#include "model/rules/rules.h"

namespace model {
namespace {

void note_state(PartitionHistory& past, const View& view, const PartitionStateChanged& told) {
  const PartitionState& state = told.state;
  past.before = std::exchange(past.stored, state);
  past.stored_epoch = told.partition_epoch;
  const bool is_new_epoch = !past.created || state.leader_epoch > past.before.leader_epoch;
  if (state.leader != kNoNode && state.leader_epoch >= 0) {
    const auto epoch = static_cast<std::size_t>(state.leader_epoch);
    if (past.leader_of_epoch.size() <= epoch) past.leader_of_epoch.resize(epoch + 1, kNoNode);
    if (past.leader_of_epoch[epoch] == kNoNode) past.leader_of_epoch[epoch] = state.leader;
    if (past.created && is_new_epoch) note_election(past, view, told.partition);
  }
  if (state.leader != kNoNode && view.history.writes.moment.now.us > past.unclean_until.us) past.unclean_requests = 0;
  if (state.isr.size() == past.assignment.replicas.size()) past.min_insync_changed = false;
  note_admitted(past, view);
  note_isr_stored(past, view, told);
  // The metadata log never names a leader that its assignment does not.
  const bool has_moved = past.before.leader != kNoNode && !past.assignment.replicas.contains(past.before.leader);
  if (state.leader != kNoNode) {
    past.leader_moved_away = false;
  } else if (has_moved && !view.config.is_kraft()) {
    past.leader_moved_away = true;
  }
  past.just_eligible.clear();
  past.created = true;
}

// A leader keeps using its epoch after losing records. They are lost for good once the other replicas follow it; before
// that one of them may be elected.
bool others_have_more(const PartitionHistory& past, const View& view, PartitionId p, NodeId broker) {
  const Partition* leader = leader_at(view, p, broker);
  if (leader == nullptr || leader->leader_epoch != past.reused_epoch) return false;
  return std::any_of(leader->replicas.begin(), leader->replicas.end(),
                     [&](NodeId replica) { return log_at(view, p, replica).end() > log_at(view, p, broker).end(); });
}

// In KRaft mode a process follows the metadata log before it has registered, and leads the partitions that the process
// before it was elected for. What it lacks is not lost yet: once the cluster misses the process before, it elects
// another leader, and that one may have all records. With ZooKeeper a broker is told of no partition before it has
// registered.
bool is_known_to_cluster(const View& view, NodeId broker) {
  const auto& kraft = broker_at(view, broker).memory.kraft;
  return !kraft || kraft->lifecycle.incarnation == view.history.brokers[static_cast<std::size_t>(broker)].incarnation;
}

// `broker` leads, and the cluster knows its present process: the records that it lacks are lost.
void take_stock(PartitionHistory& past, const View& view, PartitionId p, NodeId broker, std::vector<RecordLost>& lost) {
  const bool is_decided = !others_have_more(past, view, p, broker);
  if (past.loss != LossReason::none) {
    look_at_replica(past, view, p, broker);
    cut_committed(past, view, p, past.replicas[static_cast<std::size_t>(broker)].committed_held);
    if (is_decided) {
      write_off(past, view, p, broker);
      find_lost(past, view, p, broker, past.loss, lost);
    }
    past.loss = LossReason::none;
  }
  if (is_decided) find_lost(past, view, p, broker, LossReason::none, lost);
}

void note_leader(PartitionHistory& past, const View& view, NodeId broker, const BecameLeader& told,
                 std::vector<RecordLost>& lost) {
  ReplicaHistory& replica = past.replicas[static_cast<std::size_t>(broker)];
  replica.stuck_pending = replica.must_look_again = false;
  begin_isr_changes(replica, told.partition_epoch);
  // With its replica a broker forgets the leader epoch that would fence a late order (ReplicaManager.stopReplicas).
  if (replica.deleted && !view.config.is_kraft() && told.leader_epoch < past.stored.leader_epoch) {
    replica.revived_in = told.leader_epoch;
    if (!past.hosts.contains(broker)) past.hosts.push_back(broker);
    past.reused_epoch = std::max(past.reused_epoch, told.leader_epoch);
  }
  replica.deleted = false;
  replica.highest_epoch = std::max(replica.highest_epoch, told.leader_epoch);
  replica.reign_high_watermark = std::max(replica.reign_high_watermark, told.high_watermark);
  note_left_out(past, view, told.partition, broker);
  note_skipped_epochs(past, view, broker, told);
  // Perhaps it leads again in the epoch in which it had led before.
  const bool is_unnoticed = leads_on(past, view, told.partition, broker);
  // Before KIP-380 a new process also obeys an order that was meant for the one before.
  const bool is_misled = told.leader_epoch < past.stored.leader_epoch &&
                         misses_what_it_lost(view, told.partition, broker) &&
                         has_known_gap(view, "older-incarnations-fenced");
  if (is_misled || (is_unnoticed && told.leader_epoch <= replica.lost_in_epoch)) {
    past.reused_epoch = std::max(past.reused_epoch, told.leader_epoch);
  }
  if (current_leader(view, told.partition) != broker) return;
  if (past.loss == LossReason::none && is_unnoticed) {
    past.loss = past.loss_reason = LossReason::power_loss;
    past.loss_epoch = told.leader_epoch;
    past.loss_leader = broker;
  }
  if (is_known_to_cluster(view, broker)) take_stock(past, view, told.partition, broker, lost);
  if (past.loss != LossReason::none) return;
  note_records_back(past, broker, log_at(view, told.partition, broker), told.high_watermark);
  commit(past, view, told.partition, broker, told.high_watermark);
}

// The broker has registered. Its process may have led before that, because the one before it was elected.
void note_known(PartitionHistory& past, const View& view, PartitionId p, NodeId broker, std::vector<RecordLost>& lost) {
  if (current_leader(view, p) != broker || !is_known_to_cluster(view, broker)) return;
  take_stock(past, view, p, broker, lost);
  commit(past, view, p, broker, leader_at(view, p, broker)->high_watermark);
}

void note_high_watermark(PartitionHistory& past, const View& view, NodeId broker, const HighWatermarkMoved& told) {
  if (!told.as_leader) return;
  ReplicaHistory& replica = past.replicas[static_cast<std::size_t>(broker)];
  replica.reign_high_watermark = std::max(replica.reign_high_watermark, told.to);
  if (past.loss == LossReason::none && current_leader(view, told.partition) == broker) {
    if (!past.eligible_leader_replicas.empty()) note_commit_without_eligible(past, view, told.partition, broker);
    commit(past, view, told.partition, broker, told.to);
  } else if (replica.min_insync_replicas < past.min_insync_replicas) {
    note_deposed_commit(past, view, told.partition, broker);
  }
}

void note_cut(PartitionHistory& past, const View& view, PartitionId p, NodeId broker, Offset to,
              std::vector<RecordLost>& lost) {
  view.logs.cut(p, broker, to);
  look_at_replica(past, view, p, broker);
  const NodeId leader = current_leader(view, p);
  if (leader == kNoNode) return;
  if (!is_known_to_cluster(view, leader)) {
    // The replica has followed that leader, and may be the next one.
    const bool lacks_some = past.replicas[static_cast<std::size_t>(broker)].committed_held < past.committed.end();
    if (past.loss != LossReason::none && lacks_some) fall_behind(past, broker, past.loss);
    return;
  }
  if (past.loss != LossReason::none || others_have_more(past, view, p, leader)) return;
  find_lost(past, view, p, leader, LossReason::none, lost);
}

bool knows_who_lives(const View& view, NodeId broker) {
  const Brokers& known = broker_at(view, broker).memory.cached_live;
  for (std::size_t id = 1; id <= view.config.brokers.size(); ++id) {
    if (view.history.brokers[id].is_registered && !known.contains(node_id(id))) return false;
  }
  return true;
}

// `told`: the request that a broker has just carried out. It is late if its controller no longer waits for the answer.
void note_control_request(BrokerHistory& past, const View& view, NodeId broker, const ControlRequestApplied& told) {
  past.highest_controller_epoch = std::max(past.highest_controller_epoch, told.controller_epoch);
  const auto& senders = broker_at(view, told.controller).memory.controller.senders;
  const auto sender = std::find_if(senders.begin(), senders.end(), [&](const Sender& s) { return s.broker == broker; });
  if (sender == senders.end() || !sender->in_flight) {
    // It may have been a LeaderAndIsr, which has no list of live brokers.
    past.metadata_is_late = !knows_who_lives(view, broker);
  } else if (const auto* awaited = std::get_if<UpdateMetadataRequest>(&sender->queue.front())) {
    past.metadata_is_late =
        !(awaited->live_brokers == broker_at(view, broker).memory.cached_live) && !knows_who_lives(view, broker);
  }
}

void note_log_lost(PartitionHistory& past, const View& view, NodeId broker, const LogLost& told,
                   std::vector<RecordLost>& lost) {
  ReplicaHistory& replica = past.replicas[static_cast<std::size_t>(broker)];
  replica.reign_high_watermark = kUnknownOffset;
  replica.lost_end = std::max(replica.lost_end, told.from);
  replica.lost_in_epoch = past.stored.leader_epoch;
  replica.registered_since = replica.fetched_since = false;
  // A leader that asked to admit the replica did so because of the log that it had before.
  past.replicas.for_each_used([&](std::size_t, ReplicaHistory& leader) {
    if (leader.proposed.joining.contains(broker)) leader.proposed.bereft.push_back(broker);
  });
  // If the broker is not registered, a controller saw it go earlier. It has not come back since, unless it was elected.
  if (view.history.brokers[static_cast<std::size_t>(broker)].is_registered || past.stored.leader == broker)
    replica.noticed_under = 0;
  note_cut(past, view, told.partition, broker, told.to, lost);
}

// As if the replica had never been there: records that its machine lost are no longer missed.
void note_deleted(PartitionHistory& past, const View& view, PartitionId p, NodeId broker) {
  view.logs.cut(p, broker, 0);
  const std::int32_t min_insync_replicas = past.replicas[static_cast<std::size_t>(broker)].min_insync_replicas;
  ReplicaHistory fresh;
  fresh.min_insync_replicas = min_insync_replicas;
  fresh.deleted = true;
  past.replicas[static_cast<std::size_t>(broker)] = fresh;
  // A broker may stay eligible although it has no replica any more (eligible_replicas_are_consistent). If it gets
  // one again, it may lead without a record.
  if (past.eligible_leader_replicas.contains(broker)) fall_behind(past, broker, LossReason::reassignment);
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

bool may_deposed_controller_write(const View& view) {
  if (!has_known_gap(view, "zombie-controller-writes-nothing")) return false;
  for (std::size_t id = 1; id <= view.config.brokers.size(); ++id) {
    const Controller& controller = broker_at(view, node_id(id)).memory.controller;
    if (is_active(controller, node_id(id)) && controller.epoch < view.history.controller_epoch) return true;
  }
  return false;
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
  void end_excuses_of(PartitionId p) {
    history.excuse_ended |= has_excuses(past(p)) && end_excuses(past(p), view, p, lost);
  }

  void operator()(const PartitionStateChanged& f) {
    note_state(past(f.partition), view, f);
    end_excuses_of(f.partition);
  }
  void operator()(const BecameLeader& f) {
    note_leader(past(f.partition), view, teller, f, lost);
    end_excuses_of(f.partition);
  }
  void operator()(const BecameFollower& f) {
    ReplicaHistory& follower = replica(f.partition);
    follower.highest_epoch = std::max(follower.highest_epoch, f.leader_epoch);
    follower.reign_high_watermark = kUnknownOffset;
    follower.overrated.clear();
    forget_isr_changes(follower);
    follower.deleted = false;
  }
  void operator()(const AssignmentChanged& f) {
    // Before KAFKA-6082 a deposed controller may store the end of a reassignment, though it failed to change the ISR.
    if (may_deposed_controller_write(view)) {
      for (const NodeId member :
           without(without(past(f.partition).stored.isr, f.replicas), past(f.partition).given_up)) {
        past(f.partition).given_up.push_back(member);
      }
    }
    note_assignment(past(f.partition), f);
  }
  void operator()(const ReplicaDeleted& f) { note_deleted(past(f.partition), view, f.partition, teller); }
  void operator()(const HighWatermarkMoved& f) { note_high_watermark(past(f.partition), view, teller, f); }
  void operator()(const RecordsAppended& f) {
    ReplicaHistory& appender = replica(f.partition);
    if (!f.as_leader) appender.fetched_since = true;
    // The leader looks at its high watermark: at once, or when this follower fetches again.
    const NodeId leader = past(f.partition).stored.leader;
    if (leader != kNoNode) past(f.partition).replicas[static_cast<std::size_t>(leader)].must_look_again = false;
    if (appender.committed_held != past(f.partition).committed.end()) [[unlikely]]
      look_at_replica(past(f.partition), view, f.partition, teller);
    if (appender.lost_end > 0 && !misses_what_it_lost(view, f.partition, teller)) {
      appender.lost_end = 0;
      history.excuse_ended = true;
    }
    end_excuses_of(f.partition);
  }
  void operator()(const Truncated& f) {
    note_truncated(past(f.partition), teller, f);
    note_cut(past(f.partition), view, f.partition, teller, f.to, lost);
    end_excuses_of(f.partition);
  }
  void operator()(const LogLost& f) { note_log_lost(past(f.partition), view, teller, f, lost); }
  void operator()(const AcksAllAnswered& f) { note_answer(past(f.partition), view, teller, f); }
  void operator()(const RecordsAcknowledged& f) { acknowledge(past(f.partition), view.config, teller, f); }
  void operator()(const RecordsFailed& f) {
    if (!f.outcome_unknown) past(f.partition).refused.push_back({teller, f.first_value, f.first_value + f.count});
  }
  void operator()(const IsrShrinkProposed& f) {
    note_isr_proposed(past(f.partition), view, f.partition, teller, f.isr, f.to);
  }
  void operator()(const IsrExpandProposed& f) {
    note_isr_proposed(past(f.partition), view, f.partition, teller, f.isr, f.to);
  }
  void operator()(const IsrCommitted& f) {
    note_isr_learnt(past(f.partition), view, teller, f);
    end_excuses_of(f.partition);
  }
  void operator()(const IsrChangeRefused& f) { note_isr_refused(past(f.partition), view, teller, f); }
  void operator()(const TopicConfigChanged& f) {
    for_partitions_of(f.topic, [&](PartitionHistory& past) {
      past.min_insync_changed |= past.min_insync_replicas != f.min_insync_replicas && view.config.is_kraft();
      if (past.unclean_configured && !f.unclean_leader_election_enable && !view.config.is_kraft())
        allow_unclean_election(history, past);
      past.min_insync_replicas = f.min_insync_replicas;
      past.unclean_configured = f.unclean_leader_election_enable;
    });
  }
  void operator()(const TopicConfigApplied& f) {
    for_partitions_of(f.topic, [&](PartitionHistory& past) {
      ReplicaHistory& replica = past.replicas[static_cast<std::size_t>(teller)];
      replica.must_look_again |= std::ssize(past.stored.isr) < replica.min_insync_replicas;
      replica.min_insync_replicas = f.min_insync_replicas;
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
  void end_moved_away() {
    for (PartitionHistory& past : history.partitions) past.leader_moved_away = false;
  }
  void operator()(const BrokerChanged& f) {
    BrokerHistory& changed = broker(f.broker);
    changed.unfenced_while_stopping =
        !f.fenced && f.in_controlled_shutdown && (!changed.is_registered || changed.unfenced_while_stopping);
    changed.is_registered = !f.fenced;
    changed.is_coming_back = false;
    if (f.fenced) return note_gone(f.broker);
    // A late heartbeat of a dead process makes the controller forget that it was away.
    for_replicas_of(f.broker, [](ReplicaHistory& replica) {
      if (!replica.registered_since) replica.noticed_under = 0;
    });
  }
  void operator()(const ElrChanged& f) {
    PartitionHistory& changed = past(f.partition);
    if (!view.rules.kraft.assigned_directory_keeps_elr && changed.before.isr == changed.stored.isr)
      changed.just_eligible = changed.eligible_leader_replicas;
    changed.eligible_leader_replicas = f.eligible_leader_replicas;
    changed.last_known_elr = f.last_known_elr;
  }
  void operator()(const LeaderChange& f) {
    history.controller = f.leader;
    history.controller_epoch = f.epoch;
  }
  void operator()(const LeaderUnavailable& f) {
    const bool can_be_unknown = !broker(f.leader).is_registered || broker(teller).metadata_is_late;
    if (can_be_unknown) replica(f.partition).missed_epoch = f.leader_epoch;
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
    registered.is_coming_back = true;
    registered.incarnation = incarnation_of(view, teller, f);
    registered.unfenced_while_stopping = false;
    if (view.rules.kraft.new_incarnation_leaves_isr) note_gone(f.broker);
    for (std::size_t p = 0; history.has_partitions && p < history.partitions.size(); ++p) {
      note_known(history.partitions[p], view, partition_id(p), f.broker, lost);
    }
  }
  void operator()(const ControllerSeesBrokers& f) {
    // When a broker has gone, the controller elects a leader for each partition that has none
    // (KafkaController.onReplicasBecomeOffline).
    if (!f.deleted.empty() || !f.bounced.empty()) end_moved_away();
    for (const Brokers* gone : {&f.deleted, &f.bounced}) {
      for (const NodeId broker : *gone) {
        for_replicas_of(broker, [&](ReplicaHistory& replica) { replica.noticed_under = history.controller_epoch; });
      }
    }
  }
  void operator()(const BrokerUnregistered& f) { broker(f.broker).is_registered = false; }
  void operator()(const ControllerElected& f) {
    history.controller = f.broker;
    history.missed_vacancy = 0;
    history.elected_at = history.writes.moment.now;
    for (PartitionHistory& past : history.partitions) past.change_unknown = false;
    end_moved_away();
    broker(f.broker).elected = f.epoch;
    if (f.epoch < 0) return;
    const auto epoch = static_cast<std::size_t>(f.epoch);
    if (history.controller_of_epoch.size() <= epoch) history.controller_of_epoch.resize(epoch + 1, kNoNode);
    if (history.controller_of_epoch[epoch] == kNoNode) history.controller_of_epoch[epoch] = f.broker;
  }
  void operator()(const ControllerVacated& f) {
    history.controller = kNoNode;
    const Controller& holder = broker_at(view, f.broker).memory.controller;
    const bool has_just_died = broker_at(view, f.broker).memory.phase != BrokerPhase::running &&
                               !Clock(history.writes.moment.now).has_elapsed(history.elected_at, seconds(1));
    history.missed_vacancy = holder.busy || !holder.queue.empty() || has_just_died ? f.zxid : 0;
  }
  void operator()(const ControllerEpochChanged& f) { history.controller_epoch = f.epoch; }
  void operator()(const ControlRequestApplied& f) { note_control_request(broker(teller), view, teller, f); }
  template <typename F>
  void operator()(const F&) {}
};

}  // namespace

[[gnu::noinline]] void observe(History& history, const View& view, const Told& told, std::vector<RecordLost>& lost) {
  history.excuse_ended = false;
  if (!history.quorum.members.empty()) observe_quorum(history.quorum, view, told);
  if (!history.readers.progress.empty()) {
    observe(history.readers, view.config, history.writes.moment.now, told.teller, told.fact);
  }
  Fold fold{history, view, told.teller, lost};
  if (!visit_write_fact(fold, told.fact)) std::visit(fold, told.fact);
  observe(history.writes, view, told);
}

void observe_start(History& history, NodeId node) {
  const auto id = static_cast<std::size_t>(node);
  observe_member_start(history.quorum, node);
  if (id == 0 || id >= history.brokers.size()) return;
  history.brokers[id].highest_controller_epoch = 0;
  history.brokers[id].process_broker_epoch = -1;
  history.brokers[id].metadata_is_late = false;
  if (!history.has_partitions) return;
  for (PartitionHistory& past : history.partitions) {
    ReplicaHistory* replica = past.replicas.find(id);
    if (replica == nullptr) continue;
    replica->highest_epoch = kNoEpoch;
    replica->reign_high_watermark = kUnknownOffset;
    replica->stuck_pending = false;
    replica->overrated.clear();
    history.quorum.members.empty() ? forget_isr_changes(*replica) : outlive_isr_changes(*replica);
    replica->missed_epoch = kNoEpoch;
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
      find_destroyed(history.partitions[p], view, id, lost);
    } else {
      find_lost(history.partitions[p], view, id, leader, LossReason::none, lost);
    }
  }
}

}  // namespace model
