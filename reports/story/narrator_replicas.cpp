#include "reports/story/lost_disks.h"
#include "reports/story/narrator.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/rules/rules.h"
#include "reports/text/words.h"

namespace reports {

using model::NodeId;
using model::PartitionId;

// The controller, or the leader itself where it writes its ISR to ZooKeeper.
NodeId Narrator::writer_of(const model::PartitionState& before, const model::PartitionState& after) const {
  const bool only_isr = before.leader == after.leader && before.leader_epoch == after.leader_epoch;
  if (only_isr && plan_.rules->isr_channel == model::IsrChannel::zookeeper) return after.leader;
  const auto found = controllers_.find(after.controller_epoch);
  return found != controllers_.end() ? found->second : controller_;
}

const model::Replicas& Narrator::assignment_of(PartitionId partition) const {
  return partitions_[model::index(partition)].assignment.replicas;
}

// The leader decides this, by its own clock and setting.
std::string Narrator::lag_text(const model::Replicas& lagging, NodeId leader) const {
  return fmt::format("{} {} not caught up for {} (replica.lag.time.max.ms)", names(lagging),
                     lagging.size() == 1 ? "has" : "have", short_seconds(config_.broker(leader).replica_lag_time_max));
}

std::string Narrator::reason(PartitionId partition, const model::PartitionState& before,
                             const model::PartitionState& after) const {
  std::vector<std::string> parts;
  model::Replicas lagging;
  const char* const dead = config_.is_kraft() ? " is fenced" : " is dead";
  const model::ReplicaAssignment& assigned = partitions_[model::index(partition)].assignment;
  const auto is_to_go = [&](NodeId node) {
    return assigned.removing.contains(node) || !assigned.replicas.contains(node);
  };
  for (const NodeId node : before.isr) {
    if (after.isr.contains(node)) continue;
    const bool led = config_.is_kraft() && node == before.leader && after.leader != node;
    const bool is_wiped = config_.is_kraft() && alive_.contains(node) &&
                          !partitions_[model::index(partition)].found_lagging.contains(node) &&
                          was_wiped(node, sim::Time{INT64_MIN});
    const char* what = !alive_.contains(node)     ? dead
                       : stopping_.contains(node) ? " is stopping"
                       : is_to_go(node)           ? " is being removed"
                       : led || is_wiped          ? " has a new disk"
                                                  : nullptr;
    if (what == nullptr) {
      lagging.push_back(node);
    } else {
      parts.push_back(name(node) + what);
    }
  }
  if (!lagging.empty() && before.leader != model::kNoNode) parts.push_back(lag_text(lagging, before.leader));
  for (const NodeId node : after.isr) {
    if (!before.isr.contains(node))
      parts.push_back(name(node) + (were_dead_.contains(node) ? " is back" : " caught up"));
  }
  const bool has_new_leader = after.leader != before.leader && after.leader != model::kNoNode;
  const bool gives_way =
      before.isr.contains(before.leader) && alive_.contains(before.leader) && is_to_go(before.leader);
  const auto& known = partitions_[model::index(partition)];
  const bool is_eligible = known.eligible.contains(after.leader) ||
                           (known.elr_changed_at == now_->at && known.just_eligible.contains(after.leader));
  if (has_new_leader && is_eligible) parts.push_back(name(after.leader) + " was eligible");
  // One change may admit a replica and elect it. An unclean election leaves its leader alone in the ISR.
  const bool has_joined = after.isr.size() > 1 && after.isr.contains(after.leader);
  if (has_new_leader && !before.isr.contains(after.leader) && !is_eligible && !gives_way && !has_joined) {
    return fmt::format("UNCLEAN: {} was not in isr {}", name(after.leader), names(before.isr));
  }
  if (has_new_leader && parts.empty() && before.leader != model::kNoNode) {
    if (stopping_.contains(before.leader)) {
      parts.push_back(name(before.leader) + " is stopping");
    } else if (!alive_.contains(before.leader)) {
      parts.push_back(name(before.leader) + dead);
    } else if (is_to_go(before.leader)) {
      parts.push_back(name(before.leader) + " is being removed");
    } else if (!assigned.replicas.empty() && assigned.replicas.front() == after.leader) {
      parts.push_back("preferred leader");
    }
  }
  return joined(parts, ", ");
}

// "isr without b1": only the difference. Empty: there is none.
std::string Narrator::isr_change(const model::Replicas& before, const model::Replicas& after) const {
  model::Replicas gone, come;
  for (const NodeId node : before) {
    if (!after.contains(node)) gone.push_back(node);
  }
  for (const NodeId node : after) {
    if (!before.contains(node)) come.push_back(node);
  }
  std::vector<std::string> parts;
  if (!gone.empty()) parts.push_back("isr without " + names(gone));
  if (!come.empty()) parts.push_back("isr with " + names(come));
  return joined(parts, ", ");
}

// What many partitions with the same change have in common. Draft::nodes are their leaders.
std::string Narrator::change_in_common(const std::optional<model::PartitionState>& before,
                                       const model::PartitionState& after, bool is_unclean) const {
  std::vector<std::string> parts;
  const bool only_isr = before && before->leader == after.leader && before->leader_epoch == after.leader_epoch;
  if (after.leader == model::kNoNode) {
    parts.push_back("no leader");
  } else if (!only_isr) {
    parts.push_back(fmt::format("{}leader {}", is_unclean ? "UNCLEAN " : "", kNodes));
  }
  const std::string isr = before ? isr_change(before->isr, after.isr) : "";
  if (!isr.empty()) parts.push_back(isr);
  return joined(parts, " · ");
}

void Narrator::operator()(const model::PartitionStateChanged& f) {
  std::optional<model::PartitionState>& known = partitions_[model::index(f.partition)].state;
  const std::optional<model::PartitionState> before = std::exchange(known, f.state);
  if (in_boot_) {
    boot_states_ = now_->at;
    return;
  }
  if (config_.is_kraft() && before) tell_causes(*before, f.state);
  if (before && *before == f.state) return;  // the new state only says where a log is
  const bool only_isr = before && before->leader == f.state.leader && before->leader_epoch == f.state.leader_epoch;
  const std::string leader = f.state.leader == model::kNoNode ? "no leader" : "leader " + name(f.state.leader);
  std::string what =
      only_isr ? "isr " + names(f.state.isr)
               : fmt::format("{} · leader epoch {} · isr {}", leader, f.state.leader_epoch, names(f.state.isr));
  // One record may change both, which are told one after the other.
  const auto* elr = index_ + 1 < facts_.size() ? std::get_if<model::ElrChanged>(&facts_[index_ + 1].fact) : nullptr;
  if (elr != nullptr && elr->partition == f.partition) {
    used_[index_ + 1] = true;
    story_.also_about(index_ + 1);
    what += " · " + elr_text(*elr, config_);
  }
  const std::string why = before ? reason(f.partition, *before, f.state) : "";
  if (elr != nullptr && elr->partition == f.partition) {
    partitions_[model::index(f.partition)].eligible = elr->eligible_leader_replicas;
  }
  const bool is_unclean = why.starts_with("UNCLEAN");
  const bool is_led = f.state.leader != model::kNoNode;
  tell({.who = name(before ? writer_of(*before, f.state) : controller_),
        .subjects = {config_.name_of(f.partition)},
        .nodes = only_isr || !is_led ? std::vector<std::string>{} : std::vector{name(f.state.leader)},
        .what = what,
        .why = why,
        .alike = change_in_common(before, f.state, is_unclean),
        .ink = is_unclean || !is_led ? Ink::red : Ink::plain});
}

void Narrator::operator()(const model::AssignmentChanged& f) {
  model::ReplicaAssignment& assigned = partitions_[model::index(f.partition)].assignment;
  assigned = {f.replicas, f.adding, f.removing};
  std::string what = (is_being_reassigned(assigned) ? "moves to " : "is assigned to ") + names(target_of(assigned));
  if (!f.adding.empty()) what += " · adding " + names(f.adding);
  if (!f.removing.empty()) what += " · removing " + names(f.removing);
  tell({.who = name(controller_),
        .subjects = {config_.name_of(f.partition)},
        .what = what,
        .alike = is_being_reassigned(assigned) ? "moves to other brokers" : "is assigned to its new brokers"});
}

void Narrator::operator()(const model::ReassignmentRefused& f) {
  const bool is_dead = f.error == model::ErrorCode::invalid_replica_assignment;
  tell({.subjects = {config_.name_of(f.partition)},
        .what = fmt::format("reassignment is refused: {}", model::name_of(f.error)),
        .why = is_dead ? "a new replica's broker is not alive" : "",
        .ink = Ink::red});
}

void Narrator::operator()(const model::ReplicaDeleted& f) {
  tell({.subjects = {config_.name_of(f.partition)},
        .what = fmt::format("deletes its replica, {}", kRecords),
        .alike = fmt::format("deletes its replicas, {}", kRecords),
        .records = f.log_end_offset});
}

// --- replication ---------------------------------------------------------------------------------

void Narrator::operator()(const model::Truncated& f) {
  if (f.from <= f.to) return;
  const model::Offset committed = partitions_[model::index(f.partition)].committed;
  const bool is_uncommitted = committed >= 0 && f.to >= committed;
  tell({.subjects = {config_.name_of(f.partition)},
        .what = fmt::format("truncates {} to offset {}", kRecords, f.to),
        .alike = fmt::format("truncates {}", kRecords),
        .records = f.from - f.to,
        .noun = is_uncommitted ? "uncommitted record" : "record"});
}

// A follower that lacks committed records fetches them from the end of its own log. If it truncates its log first, the
// line about the truncation names the offset.
void Narrator::operator()(const model::BecameFollower& f) {
  const bool lacks_something = f.log_end_offset < partitions_[model::index(f.partition)].committed;
  if (in_boot_ || f.leader == model::kNoNode || !lacks_something) return;
  const std::vector<std::size_t>& cuts = partitions_[model::index(f.partition)].cuts;
  const auto next = std::upper_bound(cuts.begin(), cuts.end(), index_);
  const bool is_cut = std::any_of(next, cuts.end(), [&](std::size_t place) {
    const auto& cut = std::get<model::Truncated>(facts_[place].fact);
    return facts_[place].at - now_->at <= kSilence && facts_[place].node == now_->node && cut.to < cut.from;
  });
  if (is_cut) return;
  tell_again({.subjects = {config_.name_of(f.partition)},
              .nodes = {name(f.leader)},
              .what = fmt::format("fetches from {} from offset {} on", kNodes, f.log_end_offset),
              .alike = fmt::format("fetches what it lacks from {}", kNodes)});
}

void Narrator::operator()(const model::HighWatermarkMoved& f) {
  model::Offset& committed = partitions_[model::index(f.partition)].committed;
  if (f.as_leader) committed = std::max(committed, f.to);
}

bool Narrator::is_committed_later(PartitionId partition, const model::Replicas& isr) const {
  const std::vector<std::size_t>& states = partitions_[model::index(partition)].states;
  const auto next = std::upper_bound(states.begin(), states.end(), index_);
  if (next == states.end()) return false;
  const model::Replicas& stored = std::get<model::PartitionStateChanged>(facts_[*next].fact).state.isr;
  // In KRaft mode the record that completes a reassignment also takes the old replicas out.
  return stored == isr || (config_.is_kraft() &&
                           stored == model::without(isr, partitions_[model::index(partition)].assignment.removing));
}

// Only a proposal that is not stored has a line of its own.
void Narrator::proposal(PartitionId partition, const model::Replicas& isr, const model::Replicas& to) {
  if (is_committed_later(partition, to)) return;
  const bool shrinks = isr.size() > to.size();
  model::Replicas moved;
  for (const NodeId node : shrinks ? isr : to) {
    if (!(shrinks ? to : isr).contains(node)) moved.push_back(node);
  }
  tell_again({.subjects = {config_.name_of(partition)},
              .what = fmt::format("proposes isr {}, which is not stored", names(to)),
              .why = shrinks ? lag_text(moved, now_->node) : names(moved) + " caught up",
              .alike = fmt::format("proposes {}, which is not stored", isr_change(isr, to))});
}
void Narrator::operator()(const model::IsrShrinkProposed& f) {
  partitions_[model::index(f.partition)].found_lagging = model::without(f.isr, f.to);
  proposal(f.partition, f.isr, f.to);
}
void Narrator::operator()(const model::IsrExpandProposed& f) { proposal(f.partition, f.isr, f.to); }

void Narrator::operator()(const model::IsrChangeRefused& f) {
  tell_again({.subjects = {config_.name_of(f.partition)},
              .what = fmt::format("isr change is refused: {}", model::name_of(f.error)),
              .ink = Ink::cyan});
}

bool Narrator::was_controller(NodeId node) const {
  return std::any_of(controllers_.begin(), controllers_.end(), [&](const auto& one) { return one.second == node; });
}

NodeId Narrator::leader_in(PartitionId partition, model::LeaderEpoch epoch) const {
  for (const std::size_t place : partitions_[model::index(partition)].states) {
    const auto& changed = std::get<model::PartitionStateChanged>(facts_[place].fact);
    if (changed.state.leader_epoch == epoch && changed.state.leader != model::kNoNode) return changed.state.leader;
  }
  return model::kNoNode;
}

// The fact does not name the request. Its error, its epoch and the roles of both sides leave one possibility, or
// "request". Orders are what a ZooKeeper-mode controller sends: LeaderAndIsr, UpdateMetadata, StopReplica.
std::string_view Narrator::refused_request(const model::RequestFenced& f) const {
  constexpr std::string_view kFetch = "fetch", kIsrChange = "isr change", kOrder = "control request", kAny = "request";
  const bool by_quorum = config_.is_controller(now_->node);
  if (!f.has_partition) {
    if (config_.is_kraft()) return kAny;
    if (f.error == model::ErrorCode::stale_controller_epoch) return kOrder;
    const bool may_ask = was_controller(now_->node), may_order = was_controller(f.sender);
    return may_ask == may_order ? kAny : may_ask ? kIsrChange : kOrder;
  }
  if (f.error == model::ErrorCode::stale_controller_epoch) return kOrder;
  if (f.error == model::ErrorCode::not_leader_or_follower) return kFetch;
  // The leader of an epoch asks for ISR changes in it, and does not fetch.
  const bool led = leader_in(f.partition, static_cast<model::LeaderEpoch>(f.requested)) == f.sender;
  if (by_quorum || f.error == model::ErrorCode::invalid_update_version) return kIsrChange;
  if (led) return was_controller(now_->node) ? kIsrChange : kAny;
  // Consumers ask for offsets as well, and followers with these rules ask where an epoch ends.
  const bool only_fetches = plan_.rules->truncation != model::TruncationProtocol::offsets_for_leader_epoch;
  const std::optional<model::PartitionState>& state = partitions_[model::index(f.partition)].state;
  const bool leads = state && state->leader == now_->node;
  return only_fetches && config_.is_broker(f.sender) && (leads || !was_controller(f.sender)) ? kFetch : kAny;
}

// "refuses a fetch of b2 in leader epoch 3: it is 4 now (fenced_leader_epoch)"
void Narrator::operator()(const model::RequestFenced& f) {
  using model::ErrorCode;
  const std::string_view request = refused_request(f), error = model::name_of(f.error);
  const bool is_of_partition = f.error == ErrorCode::invalid_update_version;
  const bool is_of_broker = f.error == ErrorCode::stale_broker_epoch || f.error == ErrorCode::not_leader_or_follower;
  const bool is_of_controller = f.error == ErrorCode::stale_controller_epoch && !f.has_partition;
  const std::string_view epoch = is_of_broker       ? "broker epoch"
                                 : is_of_controller ? "controller epoch"
                                 : is_of_partition  ? "partition epoch"
                                                    : "leader epoch";
  // An order names the broker epoch of the broker that it is for.
  const std::string_view in = !is_of_broker ? "in" : request == "control request" ? "for" : "with";
  std::string now, alike;
  if (is_of_broker && f.local < 0) {
    now = ": that registration is gone";
    alike = fmt::format("{} a {} that is gone", in, epoch);
  } else if (f.requested < f.local) {
    now = fmt::format(": it is {} now", f.local);
    alike = fmt::format("{} an old {}", in, epoch);
  } else if (f.requested > f.local) {
    now = fmt::format(": it is still {}", f.local);
    alike = fmt::format("{} a later {}", in, epoch);
  }
  // In ZooKeeper mode the fact has no partition epoch: both sides know the same leader epoch.
  const std::string which = alike.empty() ? "" : fmt::format(" {} {} {}{}", in, epoch, f.requested, now);
  const std::string refuses = fmt::format("refuses {} {} of {}", request == "isr change" ? "an" : "a", request, kNodes);
  tell_again({.subjects = f.has_partition ? std::vector{config_.name_of(f.partition)} : std::vector<std::string>{},
              .nodes = {name(f.sender)},
              .what = fmt::format("{}{} ({})", refuses, which, error),
              .alike = fmt::format("{}{} ({})", refuses, alike.empty() ? "" : " " + alike, error),
              .ink = Ink::cyan});
}

void Narrator::operator()(const model::NotEnoughReplicas& f) {
  tell_again({.subjects = {config_.name_of(f.partition)},
              .what = fmt::format("refuses writes: isr of {}, min.insync.replicas {}", f.isr, f.min_insync_replicas),
              .alike = "refuses writes: the isr is smaller than min.insync.replicas",
              .ink = Ink::red});
}

// --- clients -------------------------------------------------------------------------------------

void Narrator::operator()(const model::ProducerStarted&) {
  producers_[producer_index(config_, now_->node)].heard = now_->at;
}

void Narrator::operator()(const model::RecordsAcknowledged& f) {
  ProducerStory& producer = producers_[producer_index(config_, now_->node)];
  const model::Duration usual = config_.producer(now_->node).interval * 2;
  if (f.count > 0 && producer.heard && now_->at - *producer.heard > std::max(kSilence, usual)) {
    const std::string silence = tenths(now_->at - *producer.heard);
    say(teller(), producer.acknowledged ? fmt::format("acknowledged again after {} of silence", silence)
                                        : fmt::format("acknowledged for the first time, after {}", silence));
  }
  producer.heard = now_->at;
  producer.acknowledged = true;
}

void Narrator::operator()(const model::RecordLost& f) {
  const std::string cause = is_kafka_bug(f.reason) ? ": lost to a Kafka bug, " : ": by design, ";
  const std::string why = f.reason == model::LossReason::none ? "" : cause + loss_text_of(plan_, faults_, *now_);
  tell({.subjects = {config_.name_of(f.partition)},
        .nodes = {name(f.producer)},
        .what = fmt::format("lacks {} of {}{}", kRecords, kNodes, why),
        .alike = fmt::format("lacks {} of {}{}", kRecords, kNodes, why),
        .records = f.count,
        .noun = "acknowledged record",
        .ink = Ink::red});
}

void Narrator::operator()(const model::LeaderUnavailable& f) {
  tell({.subjects = {config_.name_of(f.partition)},
        .nodes = {name(f.leader)},
        .what = fmt::format("cannot follow {} in leader epoch {}", name(f.leader), f.leader_epoch),
        .why = "its metadata shows " + name(f.leader) + " dead",
        .alike = fmt::format("cannot follow {}", kNodes)});
}

bool Narrator::was_wiped(NodeId node, sim::Time since) const {
  // Such a server has no other way to lose records.
  if (std::binary_search(plan_.ephemeral.begin(), plan_.ephemeral.end(), node)) return true;
  return std::any_of(faults_.begin(), faults_.end(), [&](const sim::RecordedFault& recorded) {
    const sim::AppliedFault& applied = recorded.applied;
    const bool is_wipe = plan_.faults[applied.row].kind == sim::FaultKind::wipe && !applied.undo;
    return is_wipe && since <= applied.at && applied.at <= now_->at &&
           std::find(applied.who.begin(), applied.who.end(), node) != applied.who.end();
  });
}

void Narrator::operator()(const model::LogLost& f) {
  const std::string_view with =
      was_wiped(now_->node, now_->at) ? "with its disk" : "that had not been written to its disk";
  tell({.subjects = {config_.name_of(f.partition)},
        .what = fmt::format("loses {} {}", kRecords, with),
        .why = fmt::format("log end {} -> {}", f.from, f.to),
        .alike = fmt::format("loses {} {}", kRecords, with),
        .records = f.from - f.to,
        .ink = Ink::red});
}

void Narrator::operator()(const model::InvariantViolated& f) {
  const std::string where = f.has_partition ? config_.name_of(f.partition) + " " : "";
  say(f.broker == model::kNoNode ? "" : name(f.broker),
      fmt::format("{}breaks {}", where, model::row_of(f.invariant).name), Ink::red);
}

void Narrator::operator()(const model::RecordsFailed& f) {
  ProducerStory& producer = producers_[producer_index(config_, now_->node)];
  const bool continues = producer.failure_line && producer.error == f.error &&
                         producer.outcome_unknown == f.outcome_unknown && now_->at - producer.failure_last <= kSilence;
  if (!continues) {
    producer.failure_line = say_for_now("", Ink::red);
    producer.failures = 0;
  }
  producer.failures += f.count;
  producer.error = f.error;
  producer.outcome_unknown = f.outcome_unknown;
  producer.failure_last = now_->at;
  Draft& line = story_.at(*producer.failure_line);
  line.what = fmt::format("gives up on {}: {}", counted(producer.failures, "record"), model::name_of(f.error));
  if (now_->at > line.at) line.what += ", until " + seconds_text(now_->at.us);
  if (f.outcome_unknown) line.what += " (may have been appended)";
}

}  // namespace reports
