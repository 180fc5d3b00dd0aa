#include "sim/run/outage_tallier.h"

#include <algorithm>
#include <utility>

#include "model/rules/rules.h"
#include "sim/run/impact/episodes.h"
#include "sim/run/reachability.h"

namespace sim {

using model::Fact;
using model::NodeId;
using model::PartitionId;

OutageTallier::OutageTallier(const Plan& plan, const model::History& history, const Impairments& impairments,
                             Evidence* evidence)
    : plan_(plan),
      config_(plan.config),
      history_(history),
      impairments_(impairments),
      evidence_(evidence),
      partitions_(plan.config.partitions.size()) {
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
                         (impairments_.is_cut_off(in_office_) &&
                          is_isolated_controller(config_, impairments_, in_office_, history_.quorum.voters)) ||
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

bool OutageTallier::is_unreachable(NodeId leader, model::TopicId topic) const {
  if (!impairments_.is_cut_off(leader)) return false;
  const auto [known, is_new] = unreachable_.try_emplace({leader, topic}, false);
  if (is_new) known->second = is_unreachable_leader(config_, impairments_, leader, topic);
  return known->second;
}

void OutageTallier::count_partitions(Sample& sample) const {
  sample.under_replicated = counts_.under_replicated;
  sample.leaderless = counts_.leaderless;
  sample.below_min_isr = counts_.below_min_isr;
}

void OutageTallier::take_peaks(Sample& sample) {
  sample.peak_under_replicated = std::exchange(counts_.peak_under_replicated, counts_.under_replicated);
  sample.peak_leaderless = std::exchange(counts_.peak_leaderless, counts_.leaderless);
  sample.peak_below_min_isr = std::exchange(counts_.peak_below_min_isr, counts_.below_min_isr);
}

bool OutageTallier::has_taken_role(PartitionId id) const {
  const NodeId leader = past(id).stored.leader;
  if (!impairments_.lives(leader)) return false;
  const model::ReplicaHistory& replica = past(id).replicas[static_cast<std::size_t>(leader)];
  return replica.reign_high_watermark != model::kUnknownOffset && replica.highest_epoch >= past(id).elected_in;
}

// A restarted broker can take a role from old metadata, but it serves no client before it has registered.
bool OutageTallier::serves(PartitionId id, NodeId broker) const {
  const auto at = static_cast<std::size_t>(broker);
  return impairments_.acts(broker) && past(id).replicas[at].reign_high_watermark != model::kUnknownOffset &&
         history_.brokers[at].process_broker_epoch >= 0;
}

// Until the next leader has taken the role, the previous one still leads if it is alive and can be reached.
bool OutageTallier::is_led(PartitionId id) const {
  const model::PartitionHistory& partition = past(id);
  const NodeId leader = partition.stored.leader;
  if (leader == model::kNoNode) return false;
  if (has_taken_role(id))
    return serves(id, leader) && !is_unreachable(leader, config_.partitions[model::index(id)].topic);
  if (partition.replicas[static_cast<std::size_t>(leader)].highest_epoch >= partition.elected_in) return false;
  // An application's new topic has no outage while its healthy first leader has yet to hear of it.
  if (partition.stored.leader_epoch == 0 && config_.is_late(config_.partitions[model::index(id)].topic))
    return impairments_.acts(leader) && !impairments_.is_cut_off(leader);
  return model::has_any(partition.hosts,
                        [&](NodeId host) { return serves(id, host) && !impairments_.is_cut_off(host); });
}

// As the leader counts it.
std::int32_t OutageTallier::min_isr_of(const model::PartitionHistory& partition) const {
  const auto replicas = static_cast<std::int32_t>(partition.assignment.replicas.size());
  const std::int32_t wanted = partition.min_insync_replicas;
  return plan_.rules->min_isr_capped_by_replicas ? std::min(wanted, replicas) : wanted;
}

// The former leader, or all brokers that could lead. Empty: the role goes from one live broker to another.
std::vector<AbsentBroker> OutageTallier::missing_leaders(const model::PartitionHistory& partition,
                                                         NodeId before) const {
  std::vector<AbsentBroker> missing;
  const auto note = [&](NodeId broker) {
    if (broker == model::kNoNode) return;
    const AbsentBroker absent = absence(broker, model::kNoNode);
    if (absent.how != Absence::behind) missing.push_back(absent);
  };
  note(before);
  if (!missing.empty()) return missing;
  for (const NodeId member : partition.stored.isr) note(member);
  return missing;
}

std::vector<AbsentBroker> OutageTallier::missing_replicas(const model::PartitionHistory& partition) const {
  std::vector<AbsentBroker> missing;
  for (const NodeId replica : partition.assignment.replicas) {
    if (!partition.stored.isr.contains(replica)) missing.push_back(absence(replica, partition.stored.leader));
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

void OutageTallier::measure(Time at, PartitionId id, NodeId before) {
  const model::PartitionHistory& partition = past(id);
  if (!partition.created) return;
  const model::ReplicaAssignment& assignment = partition.assignment;
  const bool has_leader = is_led(id), is_below = std::ssize(partition.stored.isr) < min_isr_of(partition);
  // Replicas that a reassignment adds are not missed yet.
  const bool lacks_copy = partition.stored.isr.size() + assignment.adding.size() < assignment.replicas.size();
  const auto count = [&](std::int64_t& now, std::int64_t& peak, bool was, bool is) {
    now += static_cast<int>(is) - static_cast<int>(was);
    peak = at < Time{0} ? now : std::max(peak, now);
  };
  Partition& timed = partitions_[model::index(id)];
  count(counts_.leaderless, counts_.peak_leaderless, is_leaderless(id), !has_leader);
  count(counts_.below_min_isr, counts_.peak_below_min_isr, timed.below_min_isr.watch.is_running(), is_below);
  count(counts_.under_replicated, counts_.peak_under_replicated, std::exchange(timed.is_under_replicated, lacks_copy),
        lacks_copy);
  set(timed.leaderless, !has_leader, at, [&] { return missing_leaders(partition, before); });
  set(timed.below_min_isr, is_below, at, [&] { return missing_replicas(partition); });
  if (evidence_ == nullptr) return;
  evidence_->redundancy.on_state(at, id, partition.stored, lacks_copy, impairments_);
  evidence_->on_status(id, {at, partition.stored.leader, has_taken_role(id), has_leader, is_below, lacks_copy,
                            partition.min_insync_replicas, partition.stored.isr, assignment.replicas,
                            partition.stored.leader_epoch, model::is_being_reassigned(assignment)});
}

// A fault gives no broker a role, so an outage lasts until a fact says that a broker has taken over.
void OutageTallier::measure_all(Time at) {
  measure_controller(at);
  for (std::size_t i = 0; history_.has_partitions && i < partitions_.size(); ++i)
    measure(at, model::partition_id(i), history_.partitions[i].stored.leader);
}

// --- what happens to processes -------------------------------------------------------------------

void OutageTallier::office_ends(NodeId holder) {
  if (in_office_ != holder) return;
  in_office_ = model::kNoNode;
  has_taken_over_ = false;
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

void OutageTallier::on_fact(Time at, NodeId node, const Fact& fact) {
  if (controller_told(node, fact)) return measure_controller(at);
  if (const auto* changed = std::get_if<model::TopicConfigChanged>(&fact)) {
    for (std::int32_t i = 0; i < std::ssize(config_.topics[model::index(changed->topic)].assignment); ++i)
      measure(at, config_.partition_of(changed->topic, i), model::kNoNode);
  } else if (std::holds_alternative<model::BrokerRegistered>(fact)) {
    measure_all(at);
  } else if (const PartitionId* id = model::partition_of(fact)) {
    measure(at, *id, std::holds_alternative<model::PartitionStateChanged>(fact) ? past(*id).before.leader : node);
  }
}

// --- what came of it -----------------------------------------------------------------------------

MovingPartition OutageTallier::moving(PartitionId id) const {
  const model::PartitionHistory& partition = past(id);
  MovingPartition moving{id, model::target_of(partition.assignment), {}};
  const bool needs_all =
      !config_.is_kraft() || model::needs_all_targets(plan_.rules->kraft.reassignment_needs, partition.assignment);
  for (const NodeId replica : needs_all ? moving.to : partition.assignment.adding) {
    if (!partition.stored.isr.contains(replica)) moving.waits_for.push_back(absence(replica, partition.stored.leader));
  }
  return moving;
}

Ending OutageTallier::ending() const {
  Ending ending;
  if (!lacks_controller()) ending.controller = in_office_;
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
    const auto id = model::partition_id(i);
    if (is_leaderless(id)) ending.leaderless.push_back(id);
    if (partitions_[i].below_min_isr.watch.is_running()) ending.below_min_isr.push_back(id);
    if (partitions_[i].is_under_replicated) ending.under_replicated.push_back(id);
    if (model::is_being_reassigned(past(id).assignment)) ending.moving.push_back(moving(id));
    const auto keeps_up = [&](NodeId member) { return can_keep_up(impairments_, member, past(id).stored.leader); };
    if (past(id).created && !is_unused(config_, id) &&
        std::ranges::count_if(past(id).stored.isr, keeps_up) < min_isr_of(past(id)))
      ending.lacks_working_isr = true;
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
