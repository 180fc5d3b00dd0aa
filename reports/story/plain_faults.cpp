#include "reports/story/plain_faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "model/data/sizes.h"
#include "reports/story/fault_words.h"
#include "reports/text/words.h"

namespace reports {
namespace {

// The pieces that the wordings of one fault share.
struct FaultParts {
  const sim::Plan& plan;
  const sim::Fault& fault;
  const sim::AppliedFault& applied;
  std::string subject;  // "b2, the leader,"
  std::string object;   // "b2, the leader"

  std::string far_side() const {
    if (fault.to.empty()) return "all other nodes";
    std::vector<model::NodeId> others = applied.to;
    if (applied.from.size() == 1 && others.size() > 1) std::erase(others, applied.from.front());
    return group_text(others, plan.config);
  }
  // "from b1 to b2". A list on either side would make "between b1 and b2 and b3" ambiguous.
  std::string way() const {
    if (fault.one_way) return "from <nodes> to " + far_side();
    const bool has_list = applied.from.size() > 1 || (!fault.to.empty() && applied.to.size() > 1);
    return fmt::format(
        fmt::runtime(has_list ? "that <nodes> [n:exchanges|exchange] with {}" : "between <nodes> and {}"), far_side());
  }
  bool has_ephemeral_disks() const {
    return std::ranges::all_of(applied.who,
                               [&](model::NodeId node) { return std::ranges::binary_search(plan.ephemeral, node); });
  }
  bool hits_only_servers() const {
    return std::ranges::none_of(applied.who, [&](model::NodeId node) {
      return plan.config.is_producer(node) || plan.config.is_consumer(node);
    });
  }
};

Wording crash_wording(const FaultParts& parts) {
  const char* disk = !parts.hits_only_servers()     ? ""
                     : parts.has_ephemeral_disks()  ? "[n:Its|Their] ephemeral storage does not survive a restart."
                     : parts.plan.ephemeral.empty() ? "[n:Its disk keeps its|Their disks keep their] data."
                                                    : "";
  return {"<nodes> [n:crashes|crash]", parts.subject + " *[n:crashes|crash]*.", disk};
}

Wording cut_wording(const FaultParts& parts) {
  if (parts.fault.one_way) {
    return {"a one-way cut from <nodes>",
            fmt::format("*The network drops all packets* from {} to {}.", parts.subject, parts.far_side()),
            "The cut affects only this direction."};
  }
  const std::string label = "<nodes> [n:is|are] cut off", far_side = parts.far_side();
  const bool has_room = group_text(parts.applied.from, parts.plan.config).size() + far_side.size() <= 14;
  return {has_room ? label + " from " + far_side : label,
          fmt::format("*The network cuts* {} off from {}.", parts.subject, parts.far_side()),
          "No packet gets through."};
}

Wording heal_wording(const FaultParts& parts) {
  if (parts.applied.from.empty()) return {"the network heals", "*The network heals.* No link is cut any more."};
  return {"the network heals",
          fmt::format("*The network heals* the cut that kept <nodes> from reaching {}.", parts.far_side())};
}

Wording slow_disk_wording(const FaultParts& parts) {
  const std::string how = parts.fault.per_mille != 0
                              ? fmt::format("{} times as long", spelled(parts.fault.per_mille / 1'000))
                              : short_seconds(parts.fault.by) + " longer";
  const bool is_small = parts.fault.per_mille != 0 && parts.fault.per_mille < 2'000;
  return {"slow disk on <nodes>", fmt::format("The [n:disk|disks] of {} *[n:becomes|become] slow*.", parts.subject),
          is_small ? "" : fmt::format("Each write takes {}.", how)};
}

Wording clock_wording(std::int32_t per_mille) {
  if (per_mille == 1'000) {
    return {"the clock is right again", "The [n:clock|clocks] of <nodes> [n:runs|run] *at normal speed* again."};
  }
  const char* pace = per_mille < 1'000 ? "slow" : "fast";
  return {fmt::format("{} clock on <nodes>", pace),
          fmt::format("The [n:clock|clocks] of <nodes> *[n:runs|run] {}*, at {} of normal speed.", pace,
                      per_mille_text(per_mille)),
          fmt::format("[n:Its|Their] timers fire {}.", per_mille < 1'000 ? "late" : "early")};
}

Wording alteration_wording(const sim::Fault& fault) {
  const model::AlterConfig& act = fault.alteration;
  std::vector<std::string> changes;
  if (act.min_insync_replicas)
    changes.push_back(fmt::format("sets min.insync.replicas to {}", *act.min_insync_replicas));
  if (act.unclean_leader_election_enable) {
    changes.push_back(fmt::format("{} unclean elections", *act.unclean_leader_election_enable ? "allows" : "forbids"));
  }
  if (fault.throttled_leaders || fault.throttled_followers) changes.emplace_back("changes the throttled replicas");
  if (changes.empty()) changes.emplace_back("changes the configuration");
  return {"a setting is changed", fmt::format("An operator *{}* for the topic <topic>.", listed(changes))};
}

Wording throttle_wording(std::int64_t rate) {
  if (rate == model::kUnthrottled) return {"the throttle is lifted", "An operator *lifts the replication throttle*."};
  return {"replication is throttled",
          fmt::format("An operator *throttles replication* to {} per second.", model::bytes_text(rate))};
}

Wording reassignment_wording(const FaultParts& parts) {
  const sim::Fault& fault = parts.fault;
  const bool is_throttled = fault.throttle && *fault.throttle != model::kUnthrottled;
  return {
      "a reassignment is requested",
      fmt::format("An operator asks to *move <partitions>* to {}.",
                  group_text({fault.replicas.begin(), fault.replicas.end()}, parts.plan.config)),
      is_throttled ? fmt::format("The copy is throttled to {} per second.", model::bytes_text(*fault.throttle)) : ""};
}

Wording election_wording(bool unclean) {
  if (!unclean)
    return {"an election is requested", "An operator asks the controller to *elect the preferred leader*<of>."};
  return {"unclean election requested",
          "An operator asks the controller to elect a leader<of>, *even from outside the ISR*."};
}

Wording power_loss_wording(const FaultParts& parts) {
  return {"<nodes> [n:loses|lose] power", parts.subject + " *[n:loses|lose] power*.",
          parts.hits_only_servers() ? "Only data that has reached the disk can survive." : ""};
}

// A heal also ends delays and packet loss, so there may have been no cut.
Wording partial_heal_wording(const FaultParts& parts) {
  return {"the network heals", fmt::format("*The network works normally again* for packets {}.", parts.way())};
}

Wording onset_wording(const FaultParts& parts) {
  using sim::FaultKind;
  const sim::Fault& fault = parts.fault;
  switch (fault.kind) {
    case FaultKind::crash:
      return crash_wording(parts);
    case FaultKind::power_loss:
      return power_loss_wording(parts);
    case FaultKind::stop:
      return {"<nodes> [n:is|are] told to stop", fmt::format("An operator *shuts down* {}.", parts.object)};
    case FaultKind::start:
      return {"<nodes> [n:starts|start]", "An operator *starts <nodes>*."};
    case FaultKind::pause:
      return {"<nodes> [n:is|are] paused", parts.subject + " *[n:is|are] paused*.",
              "[n:It freezes|They freeze], as in a long garbage collection."};
    case FaultKind::resume:
      return {"<nodes> [n:resumes|resume]", "*<nodes> [n:resumes|resume]* where the pause stopped [n:it|them]."};
    case FaultKind::cut:
      return cut_wording(parts);
    case FaultKind::heal:
      return parts.applied.from.empty() ? heal_wording(parts) : partial_heal_wording(parts);
    case FaultKind::delay:
      return {"packets are delayed", fmt::format("The packets {} now *take {}{} longer*.", parts.way(),
                                                 fault.jitter.us == 0 ? "" : "about ", short_seconds(fault.by))};
    case FaultKind::lose:
      return {"packets are dropped",
              fmt::format("The network *drops {} of the packets* {}.", per_mille_text(fault.per_mille), parts.way()),
              "TCP has to send them again."};
    case FaultKind::reset:
      return {"connections are reset",
              fmt::format("The network *resets the connections* of <nodes> with {}.", parts.far_side())};
    case FaultKind::wipe:
      return {"<nodes> [n:loses its disk|lose their disks]",
              parts.subject + " [n:goes|go] down and *[n:loses its disk|lose their disks]*."};
    case FaultKind::fail_disk:
      return {"a disk fails", "The [n:disk|disks] of <nodes> *[n:is|are] full or broken*.",
              "The next write will fail."};
    case FaultKind::hang_disk:
      return {"a disk hangs", "The [n:disk|disks] of <nodes> *[n:hangs|hang]*.", "Writes block, but heartbeats go on."};
    case FaultKind::stall:
      return {"a consumer stalls", "<nodes> *[n:stops|stop] polling*.", "The heartbeats go on."};
    case FaultKind::slow_disk:
      return slow_disk_wording(parts);
    case FaultKind::clock_rate:
      return clock_wording(fault.per_mille);
    case FaultKind::expire_session:
      return {"a session is ended early",
              fmt::format("A fault *ends the ZooKeeper [n:session|sessions]* of {}.", parts.object)};
    case FaultKind::elect:
      return election_wording(fault.unclean);
    case FaultKind::move_controller:
      return {"/controller is deleted",
              "An operator *deletes /controller* in ZooKeeper to force a controller election."};
    case FaultKind::create_topic:
      return {"a topic is requested", "An operator asks to *create the topic <topic>*."};
    case FaultKind::alter_config:
      return alteration_wording(fault);
    case FaultKind::reassign:
      return reassignment_wording(parts);
    case FaultKind::add_voter:
      return {"a new voter is requested", "An operator asks to *add <nodes>* to the voters of the quorum."};
    case FaultKind::remove_voter:
      return {"a voter is asked to leave", "An operator asks to *remove <nodes>* from the voters of the quorum."};
    case FaultKind::external:
      return {fault.text, std::string(traits_of(fault).summary)};
    case FaultKind::throttle:
      break;
  }
  return throttle_wording(fault.throttle.value_or(model::kUnthrottled));
}

Wording undo_wording(const FaultParts& parts) {
  using sim::FaultKind;
  const FaultKind kind = parts.fault.kind;
  if (kind == FaultKind::pause) {
    return {"<nodes> [n:resumes|resume]", "*<nodes> [n:resumes|resume]* where the pause stopped [n:it|them]."};
  }
  if (kind == FaultKind::cut) return heal_wording(parts);
  if (kind == FaultKind::delay) return {"the delay ends", fmt::format("*The delay ends* for packets {}.", parts.way())};
  if (kind == FaultKind::lose) {
    return {"the packet loss ends", fmt::format("The network *no longer drops packets* {}.", parts.way())};
  }
  if (kind == FaultKind::fail_disk || kind == FaultKind::hang_disk)
    return {"the disk works again", "The [n:disk|disks] of <nodes> *[n:works|work] again*."};
  if (kind == FaultKind::slow_disk) {
    return {"the disk is fast again", "The [n:disk|disks] of <nodes> [n:works|work] *at normal speed* again."};
  }
  if (kind == FaultKind::stall) return {"the stall ends", "*The stall of <nodes> ends*."};
  if (kind == FaultKind::clock_rate) return clock_wording(1'000);
  ENSURE(sim::traits_of(kind).ends_process);
  const bool is_empty = kind == FaultKind::wipe || parts.has_ephemeral_disks();
  return {"<nodes> [n:starts|start] again",
          fmt::format("*<nodes> [n:starts|start] again*{}.", is_empty ? ", with [n:an empty disk|empty disks]" : "")};
}

// A fault names its targets by role, and nobody may have the role at that time.
bool misses_its_target(const sim::Fault& fault, const sim::AppliedFault& applied) {
  const bool is_on_both_sides = applied.from.size() == 1 && applied.from == applied.to;
  return (!fault.who.empty() && applied.who.empty()) || (!fault.from.empty() && applied.from.empty()) ||
         (!fault.to.empty() && applied.to.empty()) || is_on_both_sides;
}

}  // namespace

const std::vector<model::NodeId>& targets_of(const sim::AppliedFault& applied) {
  return applied.who.empty() ? applied.from : applied.who;
}

Cast fault_cast(const sim::Plan& plan, const sim::AppliedFault& applied) {
  using sim::FaultKind;
  const model::ClusterConfig& config = plan.config;
  const sim::Fault& fault = plan.faults[applied.row];
  Cast cast;
  for (const model::NodeId node : targets_of(applied)) cast.nodes.insert(short_name(node, config));
  if (fault.kind == FaultKind::elect || fault.kind == FaultKind::reassign)
    cast.subjects = {config.name_of(fault.partition)};
  if (fault.kind == FaultKind::create_topic) cast.subjects = {config.topics[model::index(fault.topic)].name};
  if (fault.kind == FaultKind::alter_config) cast.subjects = {config.topics[model::index(fault.alteration.topic)].name};
  return cast;
}

Wording fault_wording(const sim::Plan& plan, const sim::AppliedFault& applied, const std::string& role) {
  const sim::Fault& fault = plan.faults[applied.row];
  if (misses_its_target(fault, applied)) {
    if (applied.undo) return {"nothing changes", "A fault that had no target ends, so nothing changes."};
    return {"nothing changes", "A step of the scenario finds no target at this moment, so nothing changes."};
  }
  const std::string object = role.empty() ? "<nodes>" : "<nodes>, " + role;
  const FaultParts parts{plan, fault, applied, role.empty() ? object : object + ",", object};
  return applied.undo ? undo_wording(parts) : onset_wording(parts);
}

}  // namespace reports
