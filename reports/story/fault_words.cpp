#include "reports/story/fault_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "model/data/sizes.h"
#include "model/text.h"
#include "reports/text/words.h"

namespace reports {
namespace {

using sim::FaultKind;

std::string listed_names(const std::vector<model::NodeId>& nodes, const model::ClusterConfig& config) {
  std::vector<std::string> names;
  for (const model::NodeId node : nodes) names.push_back(config.name_of(node));
  return listed(names);
}

std::string set_of_names(const std::vector<model::NodeId>& nodes, const model::ClusterConfig& config) {
  if (nodes.size() < 2) return names_of(nodes, config);
  std::string text;
  for (const model::NodeId node : nodes) text += (text.empty() ? "{" : ", ") + config.name_of(node);
  return text + "}";
}

std::string other_side(const sim::Fault& fault, const sim::AppliedFault& applied, const model::ClusterConfig& config,
                       decltype(&names_of) names = names_of) {
  if (fault.to.empty() && !fault.from.empty()) return "everybody else";
  // Leaves the broker itself out of "brokers": it has no link to itself.
  std::vector<model::NodeId> others;
  for (const model::NodeId node : applied.to) {
    if (applied.from.size() != 1 || node != applied.from.front()) others.push_back(node);
  }
  return names(others.empty() ? applied.to : others, config);
}

// "between b1 (controller) and {b2, b3}", "from b1 to b2"
std::string ways(const sim::Fault& fault, const sim::AppliedFault& applied, const model::ClusterConfig& config,
                 const std::string& note) {
  return fmt::format("{} {}{} {} {}", fault.one_way ? "from" : "between", set_of_names(applied.from, config), note,
                     fault.one_way ? "to" : "and", other_side(fault, applied, config, set_of_names));
}

std::string throttle_text(std::int64_t rate) {
  return rate == model::kUnthrottled ? "lift the throttle" : fmt::format("throttle to {}/s", model::bytes_text(rate));
}

std::string altered(const sim::Fault& fault, const model::ClusterConfig& config) {
  const model::AlterConfig& act = fault.alteration;
  std::vector<std::string> settings;
  if (act.min_insync_replicas) settings.push_back(fmt::format("min.insync.replicas={}", *act.min_insync_replicas));
  if (act.unclean_leader_election_enable) {
    settings.push_back(fmt::format("unclean.leader.election.enable={}", *act.unclean_leader_election_enable));
  }
  if (fault.throttled_leaders) settings.push_back("leader.replication.throttled.replicas=" + *fault.throttled_leaders);
  if (fault.throttled_followers)
    settings.push_back("follower.replication.throttled.replicas=" + *fault.throttled_followers);
  return fmt::format("{}: {}", config.topics[model::index(act.topic)].name, joined(settings, ", "));
}

// " by 100 ms (±20 ms)"
std::string added_time(const sim::Fault& fault) {
  const std::string jitter = fault.jitter.us == 0 ? "" : fmt::format(" (±{})", short_seconds(fault.jitter));
  return fmt::format(" by {}{}", short_seconds(fault.by), jitter);
}

// `note`: the roles of those that are hit, in parentheses.
std::string beginning(const sim::Plan& plan, const sim::AppliedFault& applied, const std::string& note) {
  const model::ClusterConfig& config = plan.config;
  const sim::Fault& fault = plan.faults[applied.row];
  const std::string who = names_of(applied.who, config) + note;
  switch (fault.kind) {
    case FaultKind::crash:
      return "crash " + who;
    case FaultKind::power_loss:
      return "power loss of " + who;
    case FaultKind::stop:
      return "stop " + who;
    case FaultKind::start:
      return "start " + who;
    case FaultKind::pause:
      return "pause " + who;
    case FaultKind::resume:
      return "resume " + who;
    case FaultKind::cut:
    case FaultKind::heal:
      if (applied.from.empty() && applied.to.empty()) return "heal everything";
      return fmt::format("{} {}{} {} {}", fault.kind == FaultKind::cut ? "cut" : "heal", names_of(applied.from, config),
                         note, fault.one_way ? "towards" : "from", other_side(fault, applied, config));
    case FaultKind::delay:
      return "delay packets " + ways(fault, applied, config, note) + added_time(fault);
    case FaultKind::lose:
      return fmt::format("lose {} of the packets {}", per_mille_text(fault.per_mille),
                         ways(fault, applied, config, note));
    case FaultKind::reset:
      return "reset the connections " + ways(fault, applied, config, note);
    case FaultKind::wipe:
      return "wipe the disk of " + who;
    case FaultKind::fail_disk:
      return "fail the disk of " + who;
    case FaultKind::hang_disk:
      return "hang the disk of " + who;
    case FaultKind::stall:
      return "stall the processing of " + who;
    case FaultKind::slow_disk:
      if (fault.per_mille != 0) {
        return fmt::format("make the disk of {} {} times slower", who, fault.per_mille / 1'000);
      }
      return fmt::format("slow down the disk of {}{} per write", who, added_time(fault));
    case FaultKind::clock_rate:
      return fmt::format("run the clock of {} at {}", who, per_mille_text(fault.per_mille));
    case FaultKind::expire_session:
      return "expire the session of " + who;
    case FaultKind::elect:
      return fault.unclean ? fmt::format("elect a leader of {}, unclean if need be", config.name_of(fault.partition))
                           : "elect the preferred leader of " + config.name_of(fault.partition);
    case FaultKind::move_controller:
      return "move the controller: delete /controller";
    case FaultKind::create_topic:
      return "create topic " + config.topics[model::index(fault.topic)].name;
    case FaultKind::alter_config:
      return "alter the config of " + altered(fault, config);
    case FaultKind::reassign:
      return fmt::format("reassign {} to {}", config.name_of(fault.partition), model::text_of(fault.replicas, config)) +
             (fault.throttle ? ", " + throttle_text(*fault.throttle) : "");
    case FaultKind::throttle:
      return throttle_text(fault.throttle.value_or(model::kUnthrottled));
    case FaultKind::add_voter:
      return "add the voter " + who;
    case FaultKind::remove_voter:
      return "remove the voter " + who;
    case FaultKind::external:
      return fault.text;
  }
  return "";
}

// Of a fault that lasted.
std::string ending(const sim::Plan& plan, const sim::AppliedFault& applied) {
  const model::ClusterConfig& config = plan.config;
  const sim::Fault& fault = plan.faults[applied.row];
  const std::string who = names_of(applied.who, config);
  if (fault.kind == FaultKind::pause) return "resume " + who;
  if (fault.kind == FaultKind::delay) return "end the delay " + ways(fault, applied, config, "");
  if (fault.kind == FaultKind::lose) return "end the loss of packets " + ways(fault, applied, config, "");
  if (fault.kind == FaultKind::fail_disk || fault.kind == FaultKind::hang_disk) return "repair the disk of " + who;
  if (fault.kind == FaultKind::stall) return "end the stall of " + who;
  if (fault.kind == FaultKind::slow_disk) return "return the disk of " + who + " to its normal speed";
  if (fault.kind == FaultKind::clock_rate) return fmt::format("run the clock of {} at 100%", who);
  if (sim::traits_of(fault.kind).ends_process) return "start " + who;
  ENSURE(fault.kind == FaultKind::cut);
  return fmt::format("heal {} {} {}", names_of(applied.from, config), fault.one_way ? "towards" : "from",
                     other_side(fault, applied, config));
}

std::vector<std::string> deeds(const sim::FaultEffect& effect, FaultKind kind) {
  std::vector<std::string> parts;
  const auto did = [&](std::int64_t count, std::string_view verb, std::string_view noun) {
    if (count > 0) parts.push_back(fmt::format("{} {}", verb, counted(count, noun)));
  };
  did(effect.wiped, "took", "record");
  // A process that sleeps keeps both waiting.
  if (effect.held > 0) {
    parts.push_back(effect.held == 1 ? "held back 1 message or timer"
                                     : "held back " + counted(effect.held, "message") + " and timers");
  }
  did(effect.stalled, "stalled", "message");
  did(effect.lost, "lost", "message");
  did(effect.reset, kind == FaultKind::reset ? "tore down" : "reset", "connection");
  did(effect.delayed, "delayed", "packet");
  did(effect.dropped, "dropped", "packet");
  did(effect.slowed, "slowed", "write");
  did(effect.skewed, "moved", "timer");
  return parts;
}

bool is_the_same(const std::vector<model::NodeId>& a, const std::vector<model::NodeId>& b) {
  return a.size() == 1 && a == b;
}

// Up to three nodes are clearer by their names.
bool is_whole_rack(const sim::Plan& plan, const std::vector<model::NodeId>& nodes) {
  if (nodes.size() <= 3 || plan.place_of(nodes.front()).empty()) return false;
  return std::ranges::all_of(nodes_of(plan.config), [&](model::NodeId node) {
    const bool is_server = !plan.config.is_producer(node) && !plan.config.is_consumer(node);
    return std::ranges::contains(nodes, node) == (is_server && plan.place_of(node) == plan.place_of(nodes.front()));
  });
}

}  // namespace

std::string per_mille_text(std::int32_t per_mille) {
  return per_mille % 10 == 0 ? fmt::format("{}%", per_mille / 10)
                             : fmt::format("{}.{}%", per_mille / 10, per_mille % 10);
}

std::string_view actor_of(const sim::Plan& plan, const sim::AppliedFault& applied) {
  const FaultKind kind = plan.faults[applied.row].kind;
  // Somebody starts a process that a fault has ended, whether the fault says when or an act of its own.
  if (sim::traits_of(kind).is_act || (applied.undo && sim::traits_of(kind).ends_process)) return kAct;
  return applied.undo || kind == FaultKind::resume || kind == FaultKind::heal ? kClear : kFault;
}

std::string fault_text(const sim::Plan& plan, const sim::AppliedFault& applied) {
  if (applied.undo) return ending(plan, applied);
  const sim::Fault& fault = plan.faults[applied.row];
  std::string text = beginning(plan, applied, applied.note.empty() ? "" : " (" + applied.note + ")");
  if (fault.lasts) text += (fault.kind == FaultKind::wipe ? ", down for " : " for ") + short_seconds(*fault.lasts);
  // Two roles may turn out to be one broker.
  if (is_the_same(applied.from, applied.to)) text += ", which has no effect";
  return text;
}

std::string cause_text(const sim::Plan& plan, const sim::AppliedFault& applied) {
  const sim::Fault& fault = plan.faults[applied.row];
  std::string whom;
  if (fault.kind == FaultKind::elect || fault.kind == FaultKind::reassign) {
    whom = " of " + plan.config.name_of(fault.partition);  // a controller was asked, it is not about that
  } else if (!applied.from.empty()) {
    whom = " " + ways(fault, applied, plan.config, "");
  } else if (fault.who.size() == 1 && fault.who.front().form == sim::Target::Form::rack) {
    whom = " of rack " + fault.who.front().rack;
  } else if (is_whole_rack(plan, applied.who)) {
    whom = fmt::format(" of rack {}", plan.place_of(applied.who.front()));
  } else if (!applied.who.empty()) {
    whom = " of " + listed_names(applied.who, plan.config);
  }
  return fmt::format("the {}{}", sim::traits_of(fault.kind).noun, whom);
}

std::string effect_text(const sim::Plan& plan, const sim::RecordedFault& recorded) {
  const sim::Fault& fault = plan.faults[recorded.applied.row];
  const std::vector<std::string> parts = deeds(recorded.effect, fault.kind);
  return parts.empty() ? "" : cause_text(plan, recorded.applied) + " " + listed(parts);
}

}  // namespace reports
