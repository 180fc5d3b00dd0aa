#include "reports/story/narrator.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/rules/rules.h"
#include "reports/story/fault_words.h"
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

void Narrator::fault(const sim::RecordedFault& recorded) {
  story_.about({});
  const sim::AppliedFault& applied = recorded.applied;
  const sim::FaultKind kind = plan_.faults[applied.row].kind;
  for (const NodeId node : applied.who) {
    if (kind == sim::FaultKind::stop && !applied.undo) stopping_.insert(node);
    const bool is_new_process = kind == sim::FaultKind::start || (sim::traits_of(kind).ends_process && applied.undo);
    if (!is_new_process) continue;
    members_[static_cast<std::size_t>(node)] = {};
    if (config_.is_controller(node)) stopping_.erase(node);
  }
  const bool is_boot =
      applied.at < sim::Time{0} && (kind == sim::FaultKind::create_topic || kind == sim::FaultKind::start);
  if (is_boot) return;
  // Somebody starts a process that a fault has ended, whether the fault says when or an act of its own.
  const bool is_act = sim::traits_of(kind).is_act || (applied.undo && sim::traits_of(kind).ends_process);
  std::string why;
  if (is_act) why = applied.undo ? "" : needlessness(plan_.faults[applied.row]);
  if (is_act && why.empty()) why = fate_of(recorded);
  story_.tell({.at = applied.at,
               .who = is_act ? std::string(kAct) : "FAULT",
               .what = fault_text(plan_, applied),
               .why = why,
               .ink = is_act ? Ink::cyan : Ink::yellow,
               .is_alone = true});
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

void Narrator::fact(std::size_t i) {
  if (used_[i]) return;
  index_ = i;
  now_ = &facts_[i];
  story_.about({i});
  std::visit(*this, facts_[i].fact);
}

// One line for who controls, one for who leads what.
void Narrator::boot_ends() {
  if (!std::exchange(in_boot_, false)) return;
  story_.about({});
  for (const std::string& text : {degraded_text(plan_), ephemeral_text(plan_)}) {
    if (!text.empty()) story_.tell({.who = "START", .what = text, .ink = Ink::yellow, .is_alone = true});
  }
  if (boot_elected_) {
    story_.tell({.at = *boot_elected_,
                 .who = name(controller_),
                 .what = config_.is_kraft() ? fmt::format("leads the metadata quorum, epoch {}{}", epoch_, following())
                                            : fmt::format("controller, epoch {}", epoch_),
                 .why = came_second_.empty() ? "" : names_of(came_second_, config_) + " came second",
                 .ink = Ink::dim,
                 .is_alone = true});
  }
  if (!boot_states_) return;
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
  story_.tell({.at = *boot_states_,
               .who = name(controller_),
               .what = joined(leaders, ", ") + isrs,
               .ink = Ink::dim,
               .is_alone = true});
}

// --- ZooKeeper's facts ---------------------------------------------------------------------------

void Narrator::operator()(const model::ZkSessionClosed& f) {
  std::vector<std::string> gone;
  for (const model::Path& path : f.ephemerals) gone.push_back(model::text_of(path, config_));
  const auto same_transaction = [&](const auto&, const auto& next) { return next.zxid == f.zxid; };
  if (take_next<model::ControllerVacated>({}, same_transaction) != nullptr) controller_ = model::kNoNode;
  if (take_next<model::BrokerUnregistered>({}, same_transaction) != nullptr) {
    alive_.erase(f.owner);
    were_dead_.insert(f.owner);
  }
  std::string text = f.expired ? "session of " + name(f.owner) + " expired" : name(f.owner) + " closed its session";
  if (!gone.empty()) text += fmt::format(": {} {} gone", joined(gone, " and "), gone.size() == 1 ? "is" : "are");
  const std::string_view alike = f.expired ? "sessions of {} expired: their registrations are gone"
                                           : "{} closed their sessions: their registrations are gone";
  tell({.who = "zk", .nodes = {name(f.owner)}, .what = text, .alike = fmt::format(fmt::runtime(alike), kNodes)});
}

void Narrator::operator()(const model::TopicConfigChanged& f) {
  say(committer(), fmt::format("config of {}: min.insync.replicas {}, unclean leader election {}",
                               config_.topics[model::index(f.topic)].name, f.min_insync_replicas,
                               f.unclean_leader_election_enable ? "allowed" : "forbidden"));
}

void Narrator::operator()(const model::TopicConfigApplied& f) {
  tell_again({.subjects = {config_.topics[model::index(f.topic)].name},
              .what = fmt::format("now uses min.insync.replicas {}", f.min_insync_replicas),
              .ink = Ink::dim});
}

void Narrator::operator()(const model::BrokerRegistered& f) {
  if (config_.is_kraft()) return broker_registers(f.broker, f.session);
  const bool again = !ever_registered_.insert(f.broker).second;
  alive_.insert(f.broker);
  stopping_.erase(f.broker);
  if (in_boot_) return;
  tell({.who = "zk",
        .nodes = {name(f.broker)},
        .what = fmt::format("{} is registered{}, broker epoch {}", name(f.broker), again ? " again" : "", f.zxid),
        .alike = fmt::format("{} are registered{}", kNodes, again ? " again" : "")});
}

void Narrator::operator()(const model::BrokerUnregistered& f) {
  alive_.erase(f.broker);
  were_dead_.insert(f.broker);
  say(committer(), config_.is_kraft() ? name(f.broker) + " is unregistered"
                                      : fmt::format("/brokers/ids/{} is gone", config_.kafka_id(f.broker)));
}

// A vacated controller's name is still known by its epoch.
std::string Narrator::predecessor_of(NodeId node) const {
  const auto last = controllers_.find(epoch_);
  if (last == controllers_.end()) return "";
  return last->second == node ? fmt::format(" (again, was epoch {})", epoch_)
                              : fmt::format(" (was {}, epoch {})", name(last->second), epoch_);
}

void Narrator::operator()(const model::ControllerElected& f) {
  const auto* raised = take_next<model::ControllerEpochChanged>(
      model::seconds(1),
      [&](const auto&, const model::ControllerEpochChanged& next) { return next.broker == f.broker; });
  const std::string was = predecessor_of(f.broker);
  controller_ = f.broker;
  elected_at_ = now_->at;
  if (raised == nullptr) {
    say(name(f.broker), "takes /controller" + was);
    return;
  }
  epoch_ = raised->epoch;
  controllers_[epoch_] = f.broker;
  if (in_boot_) {
    boot_elected_ = now_->at;
  } else {
    say(name(f.broker), fmt::format("controller, epoch {}{}", epoch_, was), Ink::green);
  }
}

// A broker that starts later, or learns later that /controller is gone, took no part in the race.
void Narrator::operator()(const model::ControllerRaceLost& f) {
  if (!elected_at_ || now_->at - *elected_at_ > kSilence) return;
  if (in_boot_) {
    came_second_.push_back(now_->node);
    return;
  }
  const std::string holder = f.controller == model::kNoNode ? "" : fmt::format(", {} holds it", name(f.controller));
  const std::string_view error = f.error == model::ZkCode::ok ? "" : model::name_of(f.error);
  tell({.what = fmt::format("comes second: /controller exists{}{}", holder,
                            error.empty() ? "" : fmt::format(" ({})", error))});
}

void Narrator::operator()(const model::ControllerVacated& f) {
  controller_ = model::kNoNode;
  say("zk", fmt::format("/controller is gone, which {} held", name(f.broker)));
}

void Narrator::operator()(const model::ControllerEpochChanged& f) {
  epoch_ = f.epoch;
  controllers_[epoch_] = f.broker;
  if (!in_boot_)
    say(f.broker == model::kNoNode ? "zk" : name(f.broker), fmt::format("raises the controller epoch to {}", f.epoch));
}

void Narrator::operator()(const model::TopicCreated& f) {
  if (in_boot_) return;
  const model::TopicConfig& topic = config_.topics[model::index(f.topic)];
  say(committer(), fmt::format("topic {} is created, {}", topic.name,
                               counted(static_cast<std::int64_t>(topic.assignment.size()), "partition")));
}

// --- a broker's life and the controller's beliefs ------------------------------------------------

void Narrator::operator()(const model::StartFailed&) {
  if (config_.is_kraft()) {
    say(teller(),
        fmt::format("could not register for {}; the process exits",
                    short_seconds(config_.quorum.initial_broker_registration_timeout)),
        Ink::red);
    return;
  }
  say(teller(),
      fmt::format("cannot register: an older session still owns /brokers/ids/{}; the process exits",
                  config_.kafka_id(now_->node)),
      Ink::red);
}
void Narrator::operator()(const model::Stopped&) { say(teller(), "stopped after a controlled shutdown"); }
void Narrator::operator()(const model::ZkConnectionLost&) { tell_again({.what = "loses its connection to ZooKeeper"}); }

void Narrator::operator()(const model::ZkSessionExpiredSeen& f) {
  const bool resigns = resigns_soon(now_->node);
  const bool is_new = expiry_seen_.insert({now_->node, f.session}).second;
  if (!is_new && !resigns) return;
  say(teller(), resigns ? "learns that its session expired, resigns as controller" : "learns that its session expired");
}

void Narrator::operator()(const model::ControllerResigned& f) {
  // A leader of the quorum that lost its role has told that already.
  const auto& role = members_[static_cast<std::size_t>(now_->node)].role;
  if (config_.is_kraft() && (!role || role->role != model::QuorumRole::leader)) return;
  if (f.epoch != 0) say(teller(), fmt::format("resigns as controller of epoch {}", f.epoch));
}

void Narrator::operator()(const model::ControllerMoved& f) {
  const bool resigns = resigns_soon(now_->node);
  say(teller(),
      fmt::format("ZooKeeper refuses its write: controller epoch {} is stale{}", f.epoch, resigns ? "; resigns" : ""),
      Ink::cyan);
}

// An election that finds nobody else is no failure of the partition while its leader lives.
std::string Narrator::why_leader_stays(PartitionId partition, const model::PartitionState& state) const {
  const std::string stays = "leader stays " + name(state.leader);
  if (stopping_.contains(state.leader)) {
    return fmt::format("{}, which is stopping: no other member of isr {} could lead", stays, names(state.isr));
  }
  const model::Replicas& assigned = assignment_of(partition);
  const NodeId preferred = assigned.empty() ? state.leader : assigned.front();
  if (preferred == state.leader) return stays;
  const char* why = !alive_.contains(preferred)      ? (config_.is_kraft() ? "is fenced" : "is dead")
                    : !state.isr.contains(preferred) ? "is not in the isr"
                                                     : "cannot lead now";
  return fmt::format("{}: the preferred leader {} {}", stays, name(preferred), why);
}

void Narrator::operator()(const model::ElectionFailed& f) {
  const std::optional<model::PartitionState>& state = partitions_[model::index(f.partition)].state;
  const bool is_led = state && state->leader != model::kNoNode && alive_.contains(state->leader);
  if (is_led) {
    tell_again({.subjects = {config_.name_of(f.partition)},
                .what = why_leader_stays(f.partition, *state),
                .alike = "keeps its leader: nobody else could lead now"});
    return;
  }
  tell_again({.subjects = {config_.name_of(f.partition)},
              .what = state ? fmt::format("stays without a leader: no member of isr {} is alive", names(state->isr))
                            : "stays without a leader",
              .alike = "stays without a leader: no member of its isr is alive",
              .ink = Ink::red});
}

}  // namespace reports
