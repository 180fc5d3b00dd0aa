#include "reports/story/narrator.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/story/change_words.h"
#include "reports/story/fault_words.h"
#include "reports/story/plain_faults.h"
#include "reports/story/start_words.h"
#include "reports/text/words.h"

namespace reports {

using model::NodeId;
using model::PartitionId;

// Why an election was not necessary. The story has no other line about it.
std::string Narrator::needlessness(const sim::Fault& fault) const {
  if (fault.kind != sim::FaultKind::elect) return "";
  const std::optional<model::PartitionState>& state = partitions_[model::index(fault.partition)].state;
  if (!state || state->leader == model::kNoNode) return "";
  const model::Replicas& assigned = assignment_of(fault.partition);
  const bool is_preferred = !assigned.empty() && assigned.front() == state->leader;
  if (!fault.unclean && is_preferred) return name(state->leader) + " already leads";
  return fault.unclean && alive_.contains(state->leader) ? name(state->leader) + " already leads" : "";
}

// What became of an act, if no other line of the story tells it.
std::string Narrator::fate_of(const sim::RecordedFault& recorded) const {
  const sim::Fault& fault = plan_.faults[recorded.applied.row];
  const bool adds = fault.kind == sim::FaultKind::add_voter;
  if (!config_.is_kraft() || !sim::traits_of(fault.kind).is_asked) return "";
  if (!recorded.effect.acted) return "no active controller answers";
  if (!adds && fault.kind != sim::FaultKind::remove_voter) return "";
  const bool is_answered = std::any_of(
      facts_.begin() + static_cast<std::ptrdiff_t>(recorded.facts_before), facts_.end(),
      [&](const sim::RecordedFact& told) {
        if (std::holds_alternative<model::VoterChangeRefused>(told.fact)) return true;
        const auto* changed = std::get_if<model::VotersChanged>(&told.fact);
        return changed != nullptr && std::all_of(recorded.applied.who.begin(), recorded.applied.who.end(),
                                                 [&](NodeId node) { return changed->voters.contains(node) == adds; });
      });
  return is_answered ? "" : "it is never committed";
}

void Narrator::impairment(const sim::ImpairmentChange& change) {
  impairments_.apply(change);
  const NodeId node = change.what.node;
  if (change.begins && change.what.kind == sim::Impairment::Kind::stopping) stopping_.insert(node);
  if (change.what.kind != sim::Impairment::Kind::down) return;
  process(node) = {};
  if (change.begins) return;
  members_[static_cast<std::size_t>(node)] = {};
  if (config_.is_controller(node)) stopping_.erase(node);
}

// "the controller and the leader of t-1". Empty: the node has no role that a reader needs to know.
std::string Narrator::role_of(NodeId node) const {
  std::vector<std::string> roles;
  if (node == controller_) roles.emplace_back(config_.is_kraft() ? "the active controller" : "the controller");
  std::vector<PartitionId> led;
  bool follows = false;
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    const std::optional<model::PartitionState>& state = partitions_[i].state;
    if (!state || state->leader == model::kNoNode) continue;
    if (state->leader == node) led.push_back(model::partition_id(i));
    follows = follows || state->isr.contains(node);
  }
  constexpr std::size_t kLongestName = 24;
  if (has_one_partition(config_)) {
    if (!led.empty()) roles.emplace_back("the leader");
    if (follows && roles.empty()) roles.emplace_back("a follower");
  } else if (led.size() == 1 && config_.name_of(led.front()).size() <= kLongestName) {
    roles.push_back("the leader of " + config_.name_of(led.front()));
  } else if (!led.empty()) {
    roles.push_back("the leader of " + spelled(std::ssize(led), "partition"));
  }
  return listed(roles);
}

// A process that resumes does not know that it was replaced during its pause.
std::optional<Wording> Narrator::awakening(NodeId node) const {
  const ProcessStory& known = process(node);
  const bool is_zombie_leader = std::ranges::any_of(known.leads, [&](PartitionId partition) {
    const std::optional<model::PartitionState>& state = partitions_[model::index(partition)].state;
    return state && state->leader != node;
  });
  const bool is_zombie_controller = known.believes_controller && controller_ != node;
  if (!is_zombie_leader && !is_zombie_controller) return std::nullopt;
  const char* role = !is_zombie_controller ? (has_one_partition(config_) ? "the leader" : "a leader")
                     : config_.is_kraft()  ? "the active controller"
                                           : "the controller";
  std::string detail = "It lost that role during the pause.";
  const auto name_successor = [&](NodeId successor, std::string_view kind, std::int32_t epoch) {
    if (successor == model::kNoNode) return;
    detail = fmt::format("But {} has been elected, and the {} epoch is now {}.", name(successor), kind, epoch);
  };
  if (is_zombie_controller) {
    name_successor(controller_, config_.is_kraft() ? "quorum's" : "controller", epoch_);
  } else if (has_one_partition(config_)) {
    const model::PartitionState& state = *partitions_[model::index(*known.leads.begin())].state;
    name_successor(state.leader, "leader", state.leader_epoch);
  }
  return Wording("<nodes> resumes", fmt::format("<nodes> resumes and *still believes that it is {}*.", role), detail);
}

// It describes the processes as they were before the fault.
Wording Narrator::plain_fault(const sim::RecordedFault& recorded) const {
  using sim::FaultKind;
  const sim::AppliedFault& applied = recorded.applied;
  const sim::Fault& fault = plan_.faults[applied.row];
  const std::vector<NodeId>& targets = targets_of(applied);
  const auto all_are = [&](sim::Impairment::Kind kind, bool value) {
    return !targets.empty() &&
           std::ranges::all_of(targets, [&](NodeId node) { return impairments_.has(node, kind) == value; });
  };
  const bool resumes = fault.kind == FaultKind::resume || (fault.kind == FaultKind::pause && applied.undo);
  const bool needs_process =
      fault.kind == FaultKind::crash || fault.kind == FaultKind::stop || fault.kind == FaultKind::pause;
  if (resumes && all_are(sim::Impairment::Kind::paused, false)) {
    return {"nothing changes", "A pause is due to end, but <nodes> [n:is|are] not paused, so nothing changes."};
  }
  if (fault.kind == FaultKind::heal && !recorded.effect.acted) {
    return {"nothing changes", "A cut is due to heal, but there is no such cut, so nothing changes."};
  }
  if (needs_process && !applied.undo && all_are(sim::Impairment::Kind::down, true)) {
    return {"nothing changes", fmt::format("<nodes> [n:is|are] already down, so the {} changes nothing.",
                                           fault.kind == FaultKind::stop ? "shutdown" : sim::name_of(fault.kind))};
  }
  if (resumes && targets.size() == 1) {
    if (std::optional<Wording> zombie = awakening(targets.front())) return *std::move(zombie);
  }
  const bool has_role = targets.size() == 1 && !applied.undo && !is_down(targets.front());
  Wording wording = fault_wording(plan_, applied, has_role ? role_of(targets.front()) : "");
  const std::string needless = applied.undo ? "" : needlessness(fault);
  if (!needless.empty()) {
    wording.detail = needless + ".";
  } else if (config_.is_kraft() && sim::traits_of(fault.kind).is_asked && !recorded.effect.acted) {
    wording.detail = "No active controller answers.";
  }
  return wording;
}

void Narrator::fault(const sim::RecordedFault& recorded) {
  story_.about({});
  const sim::AppliedFault& applied = recorded.applied;
  const sim::Fault& fault = plan_.faults[applied.row];
  const bool is_boot =
      applied.at < sim::Time{0} && (fault.kind == sim::FaultKind::create_topic || fault.kind == sim::FaultKind::start);
  if (is_boot) return;
  const std::string_view actor = actor_of(plan_, applied);
  std::string why;
  if (actor == kAct) why = applied.undo ? "" : needlessness(fault);
  if (actor == kAct && why.empty()) why = fate_of(recorded);
  story_.tell({.at = applied.at,
               .who = std::string(actor),
               .what = fault_text(plan_, applied),
               .why = why,
               .ink = actor == kAct ? Ink::cyan : Ink::yellow,
               .is_alone = true,
               .plain = plain_fault(recorded)},
              fault_cast(plan_, applied));
  since_fault_ = story_.size();
}

// Lists of places make it cheap to look ahead, also with many partitions.
void Narrator::find_places() {
  for (std::size_t i = 0; i < facts_.size(); ++i) {
    const model::Fact& fact = facts_[i].fact;
    places_[fact.index()].push_back(i);
    if (const auto* changed = std::get_if<model::PartitionStateChanged>(&fact)) {
      partitions_[model::index(changed->partition)].states.push_back(i);
    } else if (const auto* cut = std::get_if<model::Truncated>(&fact)) {
      partitions_[model::index(cut->partition)].cuts.push_back(i);
    }
  }
}

// These facts count even if the line about an earlier fact has used them.
void Narrator::note_beliefs() {
  if (now_->node == model::kNoNode) return;  // some facts from the judge name no node
  const model::Fact& fact = now_->fact;
  ProcessStory& known = process(now_->node);
  if (const auto* leads = std::get_if<model::BecameLeader>(&fact)) {
    known.leads.insert(leads->partition);
    PartitionStory& partition = partitions_[model::index(leads->partition)];
    if (partition.acting != now_->node) partition.acted_before = std::exchange(partition.acting, now_->node);
    partition.former_leaders[now_->node] = 0;
    partition.zombies.erase(now_->node);
  } else if (const auto* follows = std::get_if<model::BecameFollower>(&fact)) {
    known.leads.erase(follows->partition);
  } else if (const auto* deleted = std::get_if<model::ReplicaDeleted>(&fact)) {
    known.leads.erase(deleted->partition);
  } else if (const auto* closed = std::get_if<model::ZkSessionClosed>(&fact); closed != nullptr && !closed->expired) {
    process(closed->owner).left_as_leader = keeps_a_leadership(closed->owner);
  } else if (std::holds_alternative<model::BelievesController>(fact)) {
    known.believes_controller = true;
  } else if (std::holds_alternative<model::ControllerResigned>(fact)) {
    known.believes_controller = false;
  }
}

void Narrator::fact(std::size_t i) {
  index_ = i;
  now_ = &facts_[i];
  is_milestone_ = milestones_.take(*now_);
  note_beliefs();
  if (used_[i]) return;
  story_.about({i});
  std::visit(*this, facts_[i].fact);
}

// One line for who controls, one for who leads what.
void Narrator::boot_ends() {
  if (!std::exchange(in_boot_, false)) return;
  story_.about({});
  const auto tell_start = [&](const std::string& text, Wording (*plain)(const sim::Plan&)) {
    if (text.empty()) return;
    story_.tell({.who = "START", .what = text, .ink = Ink::yellow, .is_alone = true, .plain = plain(plan_)});
  };
  tell_start(degraded_text(plan_), degraded_wording);
  tell_start(ephemeral_text(plan_), ephemeral_wording);
  if (boot_elected_) tell_first_controller(*boot_elected_);
  if (boot_states_) tell_first_leaders(*boot_states_);
}

void Narrator::tell_first_controller(sim::Time at) {
  // A fault in the boot may have taken the role away again.
  const auto elected = controllers_.find(epoch_);
  const NodeId first = elected != controllers_.end() ? elected->second : controller_;
  Draft draft{.at = at,
              .who = name(first),
              .what = fmt::format("controller, epoch {}", epoch_),
              .why = came_second_.empty() ? "" : names_of(came_second_, config_) + " came second",
              .ink = Ink::dim,
              .is_alone = true,
              .plain = {"<who> is the controller",
                        "<who> is the first to create /controller in ZooKeeper, so *<who> is the controller*."}};
  if (config_.is_kraft()) {
    const bool is_alone = config_.voters.size() == 1;
    draft.what = fmt::format("{}, epoch {}{}", kLeadsQuorum, epoch_, following());
    draft.why = is_alone ? "it is the only voter" : "became a candidate because the new quorum had no leader";
    draft.plain = {"<who> is the active controller",
                   is_alone ? "<who> is the only voter, so it elects itself and *becomes the active controller*."
                            : "The new quorum has no leader, so <who> stands for election. It wins and *becomes the "
                              "active controller*."};
  }
  story_.tell(std::move(draft));
}

Wording Narrator::first_leaders_wording() const {
  std::vector<std::string> pairs;
  std::set<NodeId> leaders;
  std::int64_t led = 0;
  const model::PartitionState* last = nullptr;
  bool isrs_are_full = true;
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    const std::optional<model::PartitionState>& state = partitions_[i].state;
    if (!state) continue;
    isrs_are_full = isrs_are_full && state->isr.size() == partitions_[i].assignment.replicas.size();
    if (state->leader == model::kNoNode) continue;
    last = &*state;
    leaders.insert(state->leader);
    if (++led <= 3) pairs.push_back(name(state->leader) + " leads " + config_.name_of(model::partition_id(i)));
  }
  if (last == nullptr) return {"there is no leader", "*No broker leads* a partition at the start."};
  if (has_one_partition(config_)) {
    const std::string isr = group(last->isr);
    return {name(last->leader) + " is the leader",
            fmt::format("*{} is the leader* of the partition.", name(last->leader)),
            last->isr.size() == 1 ? "It is the only in-sync replica (ISR)."
                                  : fmt::format("The in-sync replicas (ISR) are on {}.", isr)};
  }
  constexpr std::size_t kLongestList = 70;
  const std::string sentence = led <= 3 && listed(pairs).size() <= kLongestList
                                   ? fmt::format("*{}*.", listed(pairs))
                                   : fmt::format("The controller has chosen *leaders for {}*, on {}.",
                                                 spelled(led, "partition"), spelled(std::ssize(leaders), "broker"));
  return {"leaders are chosen", sentence,
          isrs_are_full ? "Every replica is in sync." : "Some replicas are not in sync."};
}

void Narrator::tell_first_leaders(sim::Time at) {
  std::vector<std::string> leaders;
  std::map<NodeId, int> led;
  bool isrs_are_full = true;
  for (std::size_t i = 0; i < partitions_.size(); ++i) {
    if (!partitions_[i].state) continue;
    const model::PartitionState& state = *partitions_[i].state;
    const std::string of = config_.name_of(model::partition_id(i));
    const bool is_full = state.isr.size() == partitions_[i].assignment.replicas.size();
    isrs_are_full = isrs_are_full && is_full;
    leaders.push_back(state.leader == model::kNoNode ? of + " no leader" : of + " leader " + name(state.leader));
    if (!is_full) leaders.back() += " isr " + names(state.isr);
    ++led[state.leader];
  }
  if (led.size() > kNodesNamed) {
    leaders = {fmt::format("{} brokers lead", led.size() - led.count(model::kNoNode))};
    const auto leaderless = led[model::kNoNode];
    if (leaderless > 0) leaders.push_back(fmt::format("{} without a leader", leaderless));
  } else if (leaders.size() > 6) {
    leaders.clear();
    for (const auto& [node, count] : led) {
      leaders.push_back(node == model::kNoNode ? fmt::format("{} without a leader", count)
                                               : fmt::format("{} leads {}", name(node), count));
    }
  }
  const std::string isrs = !isrs_are_full                           ? ""
                           : led.size() == 1 && leaders.size() == 1 ? " · isr full"
                                                                    : " · every isr full";
  story_.tell({.at = at,
               .who = name(controller_),
               .what = joined(leaders, ", ") + isrs,
               .ink = Ink::dim,
               .is_alone = true,
               .plain = first_leaders_wording()});
}

}  // namespace reports
