#include "sim/run/outage_tallier.h"

#include <algorithm>
#include <utility>

#include "model/rules/rules.h"

namespace sim {

using model::Fact;
using model::NodeId;
using model::PartitionId;

OutageTallier::OutageTallier(const Plan& plan, const Impairments& impairments, Evidence* evidence)
    : plan_(plan),
      config_(plan.config),
      impairments_(impairments),
      evidence_(evidence),
      partitions_(plan.config.partitions.size()) {
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    const auto id = model::partition_id(i);
    const model::TopicConfig& topic = config_.topic_of(id);
    partitions_[i].assignment.replicas = topic.assignment[static_cast<std::size_t>(config_.partitions[i].number)];
    partitions_[i].min_insync_replicas = topic.min_insync_replicas;
  }
  measure_controller(Time{0});
}

// --- what is missing -----------------------------------------------------------------------------

AbsentBroker OutageTallier::absence(NodeId node, NodeId other) const {
  if (!impairments_.lives(node)) return {node, Absence::dead};
  if (impairments_.has(node, Impairment::Kind::paused)) return {node, Absence::paused};
  if (impairments_.has(node, Impairment::Kind::stopping)) return {node, Absence::stopping};
  const bool is_cut = other == model::kNoNode ? impairments_.is_cut_off(node) : impairments_.is_cut_off(node, other);
  return {node, is_cut ? Absence::cut_off : Absence::behind};
}

void OutageTallier::measure_controller(Time at) {
  const bool is_vacant = !has_taken_over_ || !impairments_.acts(in_office_) ||
                         (config_.is_kraft() && impairments_.has(in_office_, Impairment::Kind::hung_disk));
  if (!is_vacant) last_controller_ = in_office_;
  if (is_vacant == without_controller_.is_running()) return;
  without_controller_.set(is_vacant, at);
  if (evidence_ == nullptr) return;
  at = std::max(at, Time{0});
  if (is_vacant)
    return evidence_->vacancies.push_back({EpisodeKind::no_controller, last_controller_, {}, at, plan_.until, false});
  evidence_->vacancies.back().until = at;
  evidence_->vacancies.back().ended = true;
}

// A client that is cut off alone does not make the leader unreachable, so the other brokers count too.
bool OutageTallier::is_unreachable(NodeId leader, model::TopicId topic) const {
  if (!impairments_.is_cut_off(leader)) return false;
  const auto [known, is_new] = unreachable_.try_emplace({leader, topic}, false);
  if (!is_new) return known->second;
  std::size_t brokers = 0, clients = 0;
  for (std::size_t i = 1; i < config_.node_count(); ++i) {
    const NodeId node = model::node_id(i);
    const bool is_cut = impairments_.is_cut_off(leader, node);
    const bool is_user = (config_.is_producer(node) && config_.producer(node).topic == topic) ||
                         (config_.is_consumer(node) && config_.consumer(node).topic == topic);
    if (is_user && !is_cut) return false;
    if (is_user) ++clients;
    if (config_.is_broker(node) && is_cut) ++brokers;
  }
  // Without a client as a witness, the leader must be cut off from most brokers.
  return known->second = brokers > 0 && 2 * brokers >= config_.brokers.size() - (clients > 0 ? 1 : 0);
}

// Replicas that a reassignment adds are not missed yet.
bool OutageTallier::is_under_replicated(const Partition& partition) {
  return partition.isr.size() + partition.assignment.adding.size() < partition.assignment.replicas.size();
}

void OutageTallier::count_partitions(Sample& sample) const {
  for (const Partition& partition : partitions_) {
    if (partition.exists && is_under_replicated(partition)) ++sample.under_replicated;
    if (partition.leaderless.watch.is_running()) ++sample.leaderless;
    if (partition.below_min_isr.watch.is_running()) ++sample.below_min_isr;
  }
}

// Until the next leader has taken the role, the previous one still leads if it is alive and can be reached.
bool OutageTallier::is_led(const Partition& partition) const {
  if (partition.leader == model::kNoNode) return false;
  if (partition.has_taken_role && !unregistered_.contains(partition.leader) && impairments_.acts(partition.leader)) {
    return !is_unreachable(partition.leader, config_.partitions[model::index(id_of(partition))].topic);
  }
  if (!impairments_.acts(partition.outgoing) || unregistered_.contains(partition.outgoing)) return false;
  return absence(partition.outgoing, model::kNoNode).how != Absence::cut_off;
}

// As the leader counts it.
bool OutageTallier::is_below_min_isr(const Partition& partition) const {
  const auto replicas = static_cast<std::int32_t>(partition.assignment.replicas.size());
  const std::int32_t wanted = partition.min_insync_replicas;
  const std::int32_t needed = plan_.rules->min_isr_capped_by_replicas ? std::min(wanted, replicas) : wanted;
  return static_cast<std::int32_t>(partition.isr.size()) < needed;
}

// The former leader, or all brokers that could lead. Empty: the role goes from one live broker to another.
std::vector<AbsentBroker> OutageTallier::missing_leaders(const Partition& partition, NodeId before) const {
  std::vector<AbsentBroker> missing;
  const auto note = [&](NodeId broker) {
    if (broker == model::kNoNode) return;
    const AbsentBroker absent = absence(broker, model::kNoNode);
    if (absent.how != Absence::behind) missing.push_back(absent);
  };
  note(before);
  if (!missing.empty()) return missing;
  for (const NodeId member : partition.isr) note(member);
  return missing;
}

std::vector<AbsentBroker> OutageTallier::missing_replicas(const Partition& partition) const {
  std::vector<AbsentBroker> missing;
  for (const NodeId replica : partition.assignment.replicas) {
    if (!partition.isr.contains(replica)) missing.push_back(absence(replica, partition.leader));
  }
  std::sort(missing.begin(), missing.end());
  return missing;
}

template <typename Absent>
void OutageTallier::set(Timed& kind, bool is_out, Time at, Absent begins) {
  if (is_out) {
    if (kind.watch.set(true, at)) kind.now = begins();
    return;
  }
  if (!kind.watch.is_running()) return;
  const model::Duration longest = kind.watch.outage().longest;
  kind.watch.set(false, at);
  if (kind.watch.outage().longest > longest) kind.longest = std::move(kind.now);
}

void OutageTallier::measure(Time at, Partition& partition, NodeId before) {
  if (!partition.exists) return;
  set(partition.leaderless, !is_led(partition), at, [&] { return missing_leaders(partition, before); });
  set(partition.below_min_isr, is_below_min_isr(partition), at, [&] { return missing_replicas(partition); });
  if (evidence_ == nullptr) return;
  evidence_->on_status(id_of(partition),
                       {at, partition.leader, partition.has_taken_role, !partition.leaderless.watch.is_running(),
                        partition.below_min_isr.watch.is_running(), is_under_replicated(partition),
                        partition.min_insync_replicas, partition.isr, partition.assignment.replicas,
                        partition.leader_epoch, model::is_being_reassigned(partition.assignment)});
}

// A fault gives no broker a role, so an outage lasts until a fact says that a broker has taken over.
void OutageTallier::measure_all(Time at) {
  measure_controller(at);
  if (!has_partitions_) return;
  for (Partition& partition : partitions_) measure(at, partition, partition.leader);
}

// --- what happens to processes -------------------------------------------------------------------

void OutageTallier::office_ends(NodeId holder) {
  if (in_office_ != holder) return;
  in_office_ = model::kNoNode;
  has_taken_over_ = false;
}

void OutageTallier::on_end(NodeId node) {
  office_ends(node);
  unregistered_.insert(node);
  for (Partition& partition : partitions_) {
    if (partition.leader == node) partition.has_taken_role = false;
    if (partition.outgoing == node) partition.outgoing = model::kNoNode;
  }
}

// --- what they tell ------------------------------------------------------------------------------

bool OutageTallier::controller_told(NodeId node, const Fact& fact) {
  if (const auto* believes = std::get_if<model::BelievesController>(&fact)) {
    if (believes->epoch < epoch_) return false;  // it was deposed before it knew that it was elected
    epoch_ = believes->epoch;
    in_office_ = node;
    has_taken_over_ = config_.is_kraft();
  } else if (const auto* applied = std::get_if<model::ControlRequestApplied>(&fact)) {
    if (has_taken_over_ || applied->controller != in_office_ || applied->controller_epoch != epoch_) return false;
    has_taken_over_ = true;
  } else if (const auto* resigned = std::get_if<model::ControllerResigned>(&fact)) {
    if (resigned->epoch != 0) office_ends(node);
  } else if (const auto* vacated = std::get_if<model::ControllerVacated>(&fact)) {
    office_ends(vacated->broker);
  } else if (const auto* role = std::get_if<model::QuorumRoleChanged>(&fact)) {
    const bool replaces = role->role == model::QuorumRole::leader && role->epoch > epoch_;
    if (replaces || (node == in_office_ && role->role != model::QuorumRole::leader)) office_ends(in_office_);
  } else {
    return false;
  }
  return true;
}

void OutageTallier::state_changes(Time at, const model::PartitionStateChanged& changed) {
  Partition& partition = partitions_[model::index(changed.partition)];
  partition.exists = has_partitions_ = true;
  const NodeId before = std::exchange(partition.leader, changed.state.leader);
  if (before != partition.leader && std::exchange(partition.has_taken_role, false)) partition.outgoing = before;
  partition.isr = changed.state.isr;
  partition.leader_epoch = changed.state.leader_epoch;
  measure(at, partition, before);
}

void OutageTallier::topic_changes(Time at, const model::TopicConfigChanged& changed) {
  const model::TopicConfig& topic = config_.topics[model::index(changed.topic)];
  for (std::size_t i = 0; i < topic.assignment.size(); ++i) {
    Partition& partition = partitions_[static_cast<std::size_t>(topic.first_partition) + i];
    partition.min_insync_replicas = changed.min_insync_replicas;
    measure(at, partition, partition.leader);
  }
}

void OutageTallier::partition_told(Time at, NodeId node, const Fact& fact) {
  if (const auto* changed = std::get_if<model::PartitionStateChanged>(&fact)) return state_changes(at, *changed);
  if (const auto* changed = std::get_if<model::TopicConfigChanged>(&fact)) return topic_changes(at, *changed);
  if (const auto* leads = std::get_if<model::BecameLeader>(&fact)) {
    Partition& partition = partitions_[model::index(leads->partition)];
    if (partition.leader != node) return;
    partition.has_taken_role = true;
    partition.outgoing = model::kNoNode;
    measure(at, partition, node);
  } else if (const auto* follows = std::get_if<model::BecameFollower>(&fact)) {
    Partition& partition = partitions_[model::index(follows->partition)];
    if (partition.outgoing != node) return;
    partition.outgoing = model::kNoNode;
    measure(at, partition, node);
  } else if (const auto* assigned = std::get_if<model::AssignmentChanged>(&fact)) {
    Partition& partition = partitions_[model::index(assigned->partition)];
    partition.assignment = {assigned->replicas, assigned->adding, assigned->removing};
    measure(at, partition, partition.leader);
  }
}

void OutageTallier::on_fact(Time at, NodeId node, const Fact& fact) {
  const auto* registered = std::get_if<model::BrokerRegistered>(&fact);
  if (registered != nullptr && unregistered_.erase(registered->broker) > 0) measure_all(at);
  if (controller_told(node, fact)) {
    measure_controller(at);
  } else {
    partition_told(at, node, fact);
  }
}

// --- what came of it -----------------------------------------------------------------------------

MovingPartition OutageTallier::moving(PartitionId id) const {
  const Partition& partition = partitions_[model::index(id)];
  MovingPartition moving{id, model::target_of(partition.assignment), {}};
  const bool needs_all =
      !config_.is_kraft() || model::needs_all_targets(plan_.rules->kraft.reassignment_needs, partition.assignment);
  for (const NodeId replica : needs_all ? moving.to : partition.assignment.adding) {
    if (!partition.isr.contains(replica)) moving.waits_for.push_back(absence(replica, partition.leader));
  }
  return moving;
}

Ending OutageTallier::ending() const {
  Ending ending;
  if (has_taken_over_ && impairments_.acts(in_office_)) ending.controller = in_office_;
  for (std::size_t i = config_.is_kraft() ? 1 : 0; i < config_.first_consumer(); ++i) {
    const auto node = model::node_id(i);
    const bool belongs = !impairments_.has(node, Impairment::Kind::not_started);
    if (config_.is_producer(node) || !belongs || impairments_.acts(node)) continue;
    ending.down.push_back(absence(node, model::kNoNode));
  }
  std::set<std::int32_t> at_work;
  for (const Impairment& one : impairments_.all()) {
    if (one.is_of_link() || one.kind == Impairment::Kind::slow_disk || one.kind == Impairment::Kind::skewed_clock ||
        one.kind == Impairment::Kind::hung_disk || one.kind == Impairment::Kind::failed_disk)
      at_work.insert(static_cast<std::int32_t>(one.fault) - 1);
  }
  ending.at_work.assign(at_work.begin(), at_work.end());
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    const Partition& partition = partitions_[i];
    if (!partition.exists) continue;
    const auto id = model::partition_id(i);
    if (!is_led(partition)) ending.leaderless.push_back(id);
    if (is_below_min_isr(partition)) ending.below_min_isr.push_back(id);
    if (is_under_replicated(partition)) ending.under_replicated.push_back(id);
    if (model::is_being_reassigned(partition.assignment)) ending.moving.push_back(moving(id));
  }
  return ending;
}

void OutageTallier::conclude(Time end) {
  without_controller_.set(false, end);
  for (Partition& partition : partitions_) {
    for (Timed* kind : {&partition.leaderless, &partition.below_min_isr}) {
      const bool is_out = kind->watch.is_running();
      set(*kind, false, end, [] { return std::vector<AbsentBroker>(); });
      const Stopwatch& watch = kind->watch;
      kind->lasts = is_out && watch.outage().longest.us > 0 && watch.from() + watch.outage().longest == end;
    }
  }
}

std::vector<PartitionOutage> OutageTallier::partitions() const {
  std::vector<PartitionOutage> outages;
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    const Timed &leaderless = partitions_[i].leaderless, &below = partitions_[i].below_min_isr;
    const bool is_below = below.watch.outage().longest > leaderless.watch.outage().longest;
    const Timed& longer = is_below ? below : leaderless;
    if (longer.watch.outage().longest.us == 0) continue;
    outages.push_back({model::partition_id(i), leaderless.watch.outage(), below.watch.outage(),
                       is_below ? OutageKind::below_min_isr : OutageKind::leaderless, longer.watch.from(),
                       Reason{kNoFault, longer.longest}, longer.lasts});
  }
  return outages;
}

}  // namespace sim
