// Lines about what is stored for a partition: its leader, its ISR and its assignment.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "model/rules/rules.h"
#include "reports/story/change_words.h"
#include "reports/story/narrator.h"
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

// Why the controller does not count a broker as alive. A broker without a session may well be running.
Departure Narrator::absence_of(NodeId broker) const {
  if (config_.is_kraft()) return {"is fenced", "is fenced", "are fenced"};
  if (stopping_.contains(broker) && !is_paused(broker)) return {"has shut down", "has shut down", "have shut down"};
  if (is_down(broker)) return {"is dead", "is down", "are down"};
  return {is_paused(broker) ? "is paused and lost its session" : "lost its session", "has lost its ZooKeeper session",
          "have lost their ZooKeeper sessions"};
}

bool Narrator::is_to_go(PartitionId partition, NodeId node) const {
  const model::ReplicaAssignment& assigned = partitions_[model::index(partition)].assignment;
  return assigned.removing.contains(node) || !assigned.replicas.contains(node);
}

bool Narrator::was_eligible(PartitionId partition, NodeId node) const {
  const PartitionStory& known = partitions_[model::index(partition)];
  return known.eligible.contains(node) || (known.elr_changed_at == now_->at && known.just_eligible.contains(node));
}

bool Narrator::registers_now(NodeId broker) const {
  for (std::size_t i = index_ + 1; i < facts_.size() && facts_[i].at == now_->at; ++i) {
    const auto* registered = std::get_if<model::BrokerRegistered>(&facts_[i].fact);
    if (registered != nullptr && registered->broker == broker) return true;
  }
  return false;
}

// Empty: the broker could go on leading.
std::optional<Departure> Narrator::why_replaced(PartitionId partition, NodeId leader) const {
  if (!alive_.contains(leader)) return absence_of(leader);
  if (stopping_.contains(leader)) return Departure{"is stopping", "is shutting down", "are shutting down"};
  if (!is_to_go(partition, leader)) return std::nullopt;
  return Departure{"is being removed", "is being removed by a reassignment", "are being removed by a reassignment"};
}

// Of a member that leaves the ISR. The terse form is empty if it lags, because lag_text() names all such members.
Departure Narrator::departure_of(PartitionId partition, NodeId node, const model::PartitionState& before,
                                 const model::PartitionState& after) const {
  if (std::optional<Departure> found = why_replaced(partition, node)) return *std::move(found);
  const bool led = node == before.leader && after.leader != node;
  const bool lags = partitions_[model::index(partition)].found_lagging.contains(node);
  if (config_.is_kraft() && registers_now(node)) return {"has restarted", "has restarted", "have restarted"};
  if (config_.is_kraft() && (led || (!lags && was_wiped(node, sim::Time{INT64_MIN})))) {
    return {"has a new disk", "has a new disk", "have new disks"};
  }
  if (before.leader == model::kNoNode) return {};
  const std::string lag =
      "not caught up with the leader for " + short_seconds(config_.broker(before.leader).replica_lag_time_max);
  return {"", "has " + lag, "have " + lag};
}

// The live replicas that would have been elected if they had been in the ISR.
model::Replicas Narrator::passed_over(PartitionId partition, const model::PartitionState& before,
                                      const model::PartitionState& after) const {
  model::Replicas passed;
  if (after.leader == before.leader && after.leader != model::kNoNode) return passed;
  for (const NodeId node : assignment_of(partition)) {
    if (node == after.leader) break;
    const bool is_outside = !before.isr.contains(node) && !after.isr.contains(node) && !was_eligible(partition, node);
    if (is_outside && !why_replaced(partition, node)) passed.push_back(node);
  }
  return passed;
}

std::string Narrator::reason(PartitionId partition, const model::PartitionState& before,
                             const model::PartitionState& after) const {
  std::vector<std::string> parts;
  model::Replicas lagging;
  for (const NodeId node : model::without(before.isr, after.isr)) {
    const Departure departure = departure_of(partition, node, before, after);
    if (departure.terse.empty()) {
      lagging.push_back(node);
    } else {
      parts.push_back(name(node) + " " + departure.terse);
    }
  }
  if (!lagging.empty() && before.leader != model::kNoNode) parts.push_back(lag_text(lagging, before.leader));
  for (const NodeId node : model::without(after.isr, before.isr)) {
    const bool is_new = partitions_[model::index(partition)].assignment.adding.contains(node);
    if (were_dead_.contains(node) && !is_new) {
      parts.push_back(name(node) + " is back");
    } else if (node != after.leader || !was_eligible(partition, node) || after.isr.size() > 1) {
      // An eligible replica joins the ISR by its election, whatever its log holds.
      parts.push_back(name(node) + " caught up");
    }
  }
  const bool has_new_leader = after.leader != before.leader && after.leader != model::kNoNode;
  const bool gives_way =
      before.isr.contains(before.leader) && alive_.contains(before.leader) && is_to_go(partition, before.leader);
  const bool is_eligible = was_eligible(partition, after.leader);
  if (has_new_leader && is_eligible) parts.push_back(name(after.leader) + " was eligible");
  // One change may admit a replica and elect it. An unclean election leaves its leader alone in the ISR.
  const bool has_joined = after.isr.size() > 1 && after.isr.contains(after.leader);
  if (has_new_leader && !before.isr.contains(after.leader) && !is_eligible && !gives_way && !has_joined) {
    if (before.isr.empty())
      return fmt::format("UNCLEAN: the isr was empty, and {} was not eligible", name(after.leader));
    return fmt::format("UNCLEAN: {} was not in isr {}", name(after.leader), names(before.isr));
  }
  if (has_new_leader && parts.empty() && before.leader != model::kNoNode) {
    const model::Replicas& assigned = assignment_of(partition);
    if (const std::optional<Departure> replaced = why_replaced(partition, before.leader)) {
      parts.push_back(name(before.leader) + " " + replaced->terse);
    } else if (!assigned.empty() && assigned.front() == after.leader) {
      parts.emplace_back("preferred leader");
    }
  }
  const model::Replicas passed = passed_over(partition, before, after);
  if (!passed.empty() && after.leader != before.leader) {
    parts.push_back(fmt::format("{} {} passed over: not in the isr", names(passed), passed.size() == 1 ? "is" : "are"));
  }
  return joined(parts, ", ");
}

// The leader is another broker now, or nobody.
void Narrator::word_election(Draft& draft, PartitionId partition, const model::PartitionState& before,
                             const model::PartitionState& after) const {
  const model::Replicas passed = passed_over(partition, before, after);
  const std::string outsiders =
      passed.empty() ? ""
                     : fmt::format("{} {} passed over, because {} not in the ISR.", group(passed),
                                   passed.size() == 1 ? "is" : "are", passed.size() == 1 ? "it is" : "they are");
  std::string cause;
  if (before.leader != model::kNoNode) {
    std::optional<Departure> replaced = why_replaced(partition, before.leader);
    if (!replaced && config_.is_kraft() && !after.isr.contains(before.leader)) {
      replaced = departure_of(partition, before.leader, before, after);
    }
    if (replaced) cause = name(before.leader) + " " + replaced->one;
  }
  const std::string so = cause.empty() ? "" : cause + ", so ";
  if (after.leader == model::kNoNode) {
    const Wording leaderless("there is no leader", "*<partitions> [p:has|have] no leader*.");
    draft.plain = {leaderless.label, so + leaderless.sentence, outsiders};
    draft.plain_alike = leaderless;
    return;
  }
  const std::string label = "<nodes> [n:is|are] elected";
  if (draft.why.starts_with("UNCLEAN")) {
    draft.plain = {
        "unclean election of <nodes>",
        "The controller elects <nodes> as [n:leader|leaders]<of>, although <nodes> [n:is|are] not in the ISR.",
        "This is an *unclean election*."};
    return;
  }
  const NodeId writer = writer_of(before, after);
  const bool is_deposed = writer != controller_ && controller_ != model::kNoNode && !config_.is_kraft();
  const std::string elects =
      fmt::format("{}{} *elects <nodes> as [n:leader|leaders]*<of>", cause.empty() ? "The " : "the ",
                  is_deposed ? "former controller <who>" : "controller");
  const model::Replicas& assigned = assignment_of(partition);
  std::string detail = outsiders;
  if (was_eligible(partition, after.leader)) {
    detail = "<nodes> [n:is an eligible leader replica|are eligible leader replicas] (ELR).";
  } else if (detail.empty() && before.leader == model::kNoNode && before.isr.contains(after.leader)) {
    detail = "<nodes> [n:is|are] available and still in the ISR.";
  } else if (detail.empty() && cause.empty() && !assigned.empty() && assigned.front() == after.leader) {
    detail = "<nodes> [n:is the preferred leader|are the preferred leaders].";
  } else if (detail.empty()) {
    detail = fmt::format("Leader epoch {} begins.", after.leader_epoch);
  }
  draft.plain = {label, so + elects + ".", detail};
  draft.plain_alike = Wording(label, "The controller *elects <nodes> as [n:leader|leaders]*<of>.");
}

// The leader stays the same.
Wording Narrator::isr_wording(PartitionId partition, const model::PartitionState& before,
                              const model::PartitionState& after) const {
  const model::Replicas gone = model::without(before.isr, after.isr), come = model::without(after.isr, before.isr);
  const bool is_led = after.leader != model::kNoNode;
  const auto with_verb = [&](const model::Replicas& nodes, std::string_view verb) {
    return fmt::format("{} {}{}", group(nodes), verb, nodes.size() == 1 ? "s" : "");
  };
  if (!gone.empty()) {
    const Departure why = departure_of(partition, gone.front(), before, after);
    const bool is_common = !why.one.empty() && std::ranges::all_of(gone, [&](NodeId node) {
      return departure_of(partition, node, before, after) == why;
    });
    const std::string leaves = with_verb(gone, "leave") + " the ISR";
    const std::string because =
        !is_common ? "" : ", because " + (gone.size() == 1 ? "it " + why.one : "they " + why.many);
    return {gone.size() > 2 ? "the ISR shrinks" : leaves, fmt::format("*{}*<of>{}.", leaves, because),
            !come.empty()                     ? with_verb(come, "join") + " the ISR."
            : after.isr.size() == 1 && is_led ? "Only the leader is left."
                                              : ""};
  }
  if (!come.empty()) {
    const std::string joins = with_verb(come, "join") + " the ISR";
    return {come.size() > 2 ? "the ISR grows" : joins, fmt::format("*{}*<of>, because {} caught up with the leader.",
                                                                   joins, come.size() == 1 ? "it has" : "they have")};
  }
  if (before.leader_epoch == after.leader_epoch) {
    return {"the state is stored again", "The state<of> is stored again, with *the same leader and ISR*."};
  }
  return {"a new leader epoch", "The controller starts *a new leader epoch*<for>.",
          is_led ? name(after.leader) + " stays the leader." : "There is still no leader."};
}

void Narrator::word_change(Draft& draft, PartitionId partition, const model::PartitionState& before,
                           const model::PartitionState& after) const {
  if (after.leader != before.leader) return word_election(draft, partition, before, after);
  draft.plain = isr_wording(partition, before, after);
  draft.plain_alike = Wording("the ISR changes", "*The ISR<of> changes*.");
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
  const bool only_isr = changes_only_isr(before, f.state);
  std::string what = partition_change_text(before, f.state, config_);
  // One record may change both, which are told one after the other.
  const auto* elr = index_ + 1 < facts_.size() ? std::get_if<model::ElrChanged>(&facts_[index_ + 1].fact) : nullptr;
  if (elr != nullptr && elr->partition == f.partition) {
    used_[index_ + 1] = true;
    story_.also_about(index_ + 1);
    what += " · " + elr_text(*elr, config_);
  }
  const std::string why = before ? reason(f.partition, *before, f.state) : "";

  const bool is_unclean = why.starts_with("UNCLEAN");
  const bool is_led = f.state.leader != model::kNoNode;
  Draft draft{.who = name(before ? writer_of(*before, f.state) : controller_),
              .subjects = {config_.name_of(f.partition)},
              .nodes = only_isr || !is_led ? std::vector<std::string>{} : std::vector{name(f.state.leader)},
              .what = what,
              .why = why,
              .alike = change_in_common(before, f.state, is_unclean, config_),
              .ink = is_unclean || !is_led ? Ink::red : Ink::plain,
              .plain = is_led ? Wording("<nodes> [n:is|are] elected",
                                        "The controller *chooses <nodes> as the first [n:leader|leaders]*<of>.")
                              : Wording("there is no leader", "*<partitions> [p:starts|start] without a leader*.")};
  if (before) word_change(draft, f.partition, *before, f.state);
  if (elr != nullptr && elr->partition == f.partition) {
    model::Replicas& eligible = partitions_[model::index(f.partition)].eligible;
    const model::Replicas added = model::without(elr->eligible_leader_replicas, eligible);
    if (before && before->leader == f.state.leader && !added.empty()) {
      draft.plain.detail = fmt::format("{} can still be elected, as {} (ELR).", group(added),
                                       added.size() == 1 ? "an eligible leader replica" : "eligible leader replicas");
    }
    eligible = elr->eligible_leader_replicas;
  }
  tell(std::move(draft));
}

void Narrator::operator()(const model::AssignmentChanged& f) {
  model::ReplicaAssignment& assigned = partitions_[model::index(f.partition)].assignment;
  assigned = {f.replicas, f.adding, f.removing};
  std::string what = (is_being_reassigned(assigned) ? "moves to " : "is assigned to ") + names(target_of(assigned));
  if (!f.adding.empty()) what += " · adding " + names(f.adding);
  if (!f.removing.empty()) what += " · removing " + names(f.removing);
  const bool moves = is_being_reassigned(assigned);
  const auto wording = [&](const std::string& target, const std::string& detail) {
    return moves ? Wording("a reassignment begins",
                           fmt::format("The controller *starts to move <partitions>* to {}.", target), detail)
                 : Wording("the new assignment holds",
                           fmt::format("<partitions> *[p:is|are] now assigned to {}*.", target));
  };
  tell({.who = name(controller_),
        .subjects = {config_.name_of(f.partition)},
        .what = what,
        .alike = moves ? "moves to other brokers" : "is assigned to its new brokers",
        .plain =
            wording(group(target_of(assigned)), f.adding.empty() ? "" : group(f.adding) + " must copy the log first."),
        .plain_alike = wording("other brokers", "")});
}

void Narrator::operator()(const model::ReassignmentRefused& f) {
  const bool is_dead = f.error == model::ErrorCode::invalid_replica_assignment;
  tell({.subjects = {config_.name_of(f.partition)},
        .what = fmt::format("reassignment is refused: {}", model::name_of(f.error)),
        .why = is_dead ? "a new replica's broker is not alive" : "",
        .ink = Ink::red,
        .plain = {"the reassignment is refused",
                  fmt::format("<who> *[refuses|refuse] to move <partitions>*, because {}.", error_words(f.error))}});
}

void Narrator::operator()(const model::ReplicaDeleted& f) {
  partitions_[model::index(f.partition)].former_leaders.erase(now_->node);
  tell({.subjects = {config_.name_of(f.partition)},
        .what = fmt::format("deletes its replica, {}", kRecords),
        .alike = fmt::format("deletes its replicas, {}", kRecords),
        .records = f.log_end_offset,
        .plain = {"<who> [deletes its replica|delete replicas]",
                  "<who> *[deletes its copy|delete their copies]* of <partitions> on the controller's instruction.",
                  f.log_end_offset == 0 ? "" : "That removes <count> [c:record|records]."}});
}

// An election that finds nobody else is no failure of the partition while its leader lives.
Grounds Narrator::why_leader_stays(PartitionId partition, const model::PartitionState& state) const {
  const std::string stays = "leader stays " + name(state.leader);
  if (stopping_.contains(state.leader)) {
    return {fmt::format("{}, which is stopping: no other member of isr {} could lead", stays, names(state.isr)),
            "no other member of the ISR can take over"};
  }
  const model::Replicas& assigned = assignment_of(partition);
  const NodeId preferred = assigned.empty() ? state.leader : assigned.front();
  if (preferred == state.leader) return {stays, "the election finds no other leader"};
  const Departure why = !alive_.contains(preferred)      ? absence_of(preferred)
                        : !state.isr.contains(preferred) ? Departure{"is not in the isr", "is not in the ISR", ""}
                                                         : Departure{"cannot lead now", "cannot lead now", ""};
  return {fmt::format("{}: the preferred leader {} {}", stays, name(preferred), why.terse),
          fmt::format("the preferred leader {} {}", name(preferred), why.one)};
}

void Narrator::operator()(const model::ElectionFailed& f) {
  const std::optional<model::PartitionState>& state = partitions_[model::index(f.partition)].state;
  if (state && state->leader != model::kNoNode && alive_.contains(state->leader)) {
    const Grounds why = why_leader_stays(f.partition, *state);
    tell_again(
        {.subjects = {config_.name_of(f.partition)},
         .what = why.terse,
         .alike = "keeps its leader: nobody else could lead now",
         .plain = {name(state->leader) + " stays the leader",
                   fmt::format("*{} stays the leader*<of>, because {}.", name(state->leader), why.plain)},
         .plain_alike = Wording(
             "the leaders stay",
             "<partitions> *[p:keeps its leader|keep their leaders]*, because no other replica can take over.")});
    return;
  }
  // A member that is paused or cut off is alive, but the controller cannot use it.
  const bool are_dead = state && std::ranges::all_of(state->isr, [&](NodeId node) { return is_down(node); });
  const std::string_view usable = are_dead ? "alive" : "available";
  const model::Replicas passed =
      state ? passed_over(f.partition, *state, {model::kNoNode, 0, state->isr, 0}) : model::Replicas();
  const bool is_one = passed.size() == 1;
  tell_again(
      {.subjects = {config_.name_of(f.partition)},
       .what = state ? fmt::format("stays without a leader: no member of isr {} is {}", names(state->isr), usable)
                     : "stays without a leader",
       .why =
           passed.empty() ? "" : fmt::format("{} {} passed over: not in the isr", names(passed), is_one ? "is" : "are"),
       .alike = fmt::format("stays without a leader: no member of its isr is {}", usable),
       .ink = Ink::red,
       .plain = {"no leader can be elected",
                 fmt::format("The controller *cannot elect a leader*<for>, because no {} is available.",
                             state ? "member of the ISR" : "replica"),
                 passed.empty() ? "" : fmt::format("{} {} not in the ISR.", group(passed), is_one ? "is" : "are")}});
}

}  // namespace reports
