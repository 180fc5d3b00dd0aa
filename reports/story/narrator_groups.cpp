// The lines about consumer groups.
#include <fmt/format.h>

#include "reports/story/narrator.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"

namespace reports {

void Narrator::operator()(const model::GroupStateChanged& f) {
  const std::string group = "group " + one_line(config_.name_of(f.group)), members = counted(f.members, "member");
  if (f.state == model::GroupState::completing_rebalance) return;
  if (f.state == model::GroupState::preparing_rebalance) {
    // A group that cannot store its generation starts over many times a second.
    if (rebalancing_.insert(f.group).second)
      say(teller(), "begins a rebalance of " + group,
          {"a rebalance begins", "The group coordinator *<who> [begins|begin] a rebalance*.",
           "Every member has to join again."});
    return;
  }
  rebalancing_.erase(f.group);
  if (f.loaded) {
    say(teller(), fmt::format("takes over {} in generation {}, with {}", group, f.generation, members),
        {"a new coordinator", "*<who> [becomes|become] the group coordinator*.",
         "The log has the members, so no rebalance is needed."});
  } else {
    say(teller(), fmt::format("{} has {} in generation {}", group, members, f.generation),
        {"the rebalance ends", fmt::format("*The rebalance ends* with {} in generation {}.", members, f.generation)});
  }
}

void Narrator::operator()(const model::MemberRemoved& f) {
  const std::string why = f.reason == model::RemovalReason::left              ? "it has left"
                          : f.reason == model::RemovalReason::session_expired ? "its session has expired"
                                                                              : "it has missed the rebalance";
  say(teller(), fmt::format("removes {} from group {}: {}", name(f.consumer), one_line(config_.name_of(f.group)), why),
      {"a member is removed",
       fmt::format("The group coordinator *<who> [removes|remove] {}*, because {}.", name(f.consumer), why)});
}

void Narrator::operator()(const model::CommitChecked& f) {
  if (f.error == model::ErrorCode::none) return;
  say(teller(),
      fmt::format("refuses a commit of {} from generation {}: {}", name(f.consumer), f.generation,
                  model::name_of(f.error)),
      {"a commit is refused",
       fmt::format("The group coordinator *<who> [refuses|refuse] a commit of {}*.", name(f.consumer)),
       "Only a member of the present generation may commit."});
}

void Narrator::operator()(const model::PartitionAssigned& f) {
  tell({.subjects = {config_.name_of(f.partition)},
        .what = fmt::format("assigned in generation {}", f.generation),
        .plain = {"<who> [gets|get] partitions", "The [consumer|consumers] *<who> [gets|get] <partitions>*."}});
}

void Narrator::operator()(const model::PartitionsRevoked& f) {
  if (f.lost) {
    say(teller(), "has lost its partitions, because it is no longer a member",
        {"partitions are lost", "The [consumer|consumers] *<who> [is|are] no longer in the group*."});
  } else {
    say(teller(), "gives up its partitions",
        {"partitions are revoked", "The [consumer|consumers] *<who> [gives up its|give up their] partitions*."});
  }
}

void Narrator::operator()(const model::MemberFailed& f) {
  const std::string why = f.error == model::ErrorCode::fenced_instance_id
                              ? "the coordinator knows its group.instance.id under another member id"
                              : "the broker does not allow this session.timeout.ms";
  say(teller(), "has a fatal error, because " + why,
      {"<who> [gives|give] up", "The [consumer|consumers] *<who> [stops|stop] with an error*, because " + why + "."},
      Ink::red);
}

}  // namespace reports
