// KRaft mode: the roles of the members of the quorum, and their elections.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "reports/story/change_words.h"
#include "reports/story/narrator.h"
#include "reports/text/words.h"

namespace reports {

using model::NodeId;
using model::QuorumRole;

// " · followers c2 c3"; a voter that hears of its leader at once has no line of its own.
std::string Narrator::following() const {
  if (followers_.empty()) return "";
  return fmt::format(" · follower{} {}", followers_.size() == 1 ? "" : "s", names_of(followers_, config_));
}

// Observers leave no line: they do what the line of an election's winner says.
void Narrator::operator()(const model::QuorumRoleChanged& f) {
  const NodeId node = now_->node;
  if (!config_.is_controller(node) && !config_.voters.contains(node)) return;
  MemberStory& member = members_[static_cast<std::size_t>(node)];
  const MemberStory before = member;
  member.role = f;
  member.since = now_->at;
  const bool is_trying = f.role == QuorumRole::candidate || f.role == QuorumRole::prospective;
  if (!is_trying) member.election_line.reset();
  if (f.role == QuorumRole::leader) followers_.clear();
  if (in_boot_) {
    const bool is_new = std::find(followers_.begin(), followers_.end(), node) == followers_.end();
    if (f.role == QuorumRole::follower && voters_.contains(node) && is_new) followers_.push_back(node);
    return;
  }
  switch (f.role) {
    case QuorumRole::unattached:
      if (before.role && before.role->role == QuorumRole::leader)
        say(name(node), fmt::format("learns that epoch {} has begun, no longer leads", f.epoch),
            {"<who> [steps|step] down",
             fmt::format(
                 "<who> [learns|learn] that epoch {} has begun, so *[it|they] no longer [leads|lead] the quorum*.",
                 f.epoch)});
      return;
    case QuorumRole::prospective:
      // A member that grants a vote in this role tells the role again.
      if (!member.election_line && !(before.role && before.role->role == QuorumRole::prospective)) {
        const Grounds why = why_standing(before);
        tell_again({.what = fmt::format("asks for pre-votes, epoch {}", f.epoch),
                    .why = why.terse,
                    .plain = {"<who> [asks|ask] for pre-votes",
                              fmt::format("*<who> [asks|ask] for pre-votes*, because {}.", why.plain),
                              "The epoch stays the same."}});
      }
      return;
    case QuorumRole::candidate:
      return becomes_candidate(member, before, f);
    case QuorumRole::leader:
      leads_text_ = fmt::format("{}, epoch {}{}", kLeadsQuorum, f.epoch, predecessor_of(node, f.epoch));
      leads_line_ = say_for_now(leads_text_,
                                {"<who> leads the quorum",
                                 fmt::format("<who> {} and *leads the quorum* in epoch {}.",
                                             before.role ? "has a majority of the votes" : "restarts", f.epoch),
                                 "The leader of the quorum is the active controller."},
                                Ink::green);
      return;
    case QuorumRole::follower:
      return follows(before, f);
    case QuorumRole::resigned:
      return resigns(before);
  }
}

// Why a voter becomes a candidate or asks for pre-votes. Its previous role says which timer has run out (on_role_timer
// in model/raft/raft.cpp).
Grounds Narrator::why_standing(const MemberStory& before) const {
  if (!before.role) return {"its stored vote is for itself", "it had voted for itself before its restart"};
  if (voters_.size() == 1 && voters_.contains(now_->node)) return {"it is the only voter", "it is the only voter"};
  const model::QuorumRoleChanged& was = *before.role;
  switch (was.role) {
    case QuorumRole::follower: {
      // A leader that resigns tells its followers, which then do not wait for the fetch timeout.
      const std::optional<model::QuorumRoleChanged>& theirs = members_[static_cast<std::size_t>(was.leader)].role;
      const std::string leader = name(was.leader);
      if (theirs && theirs->role == QuorumRole::resigned && theirs->epoch == was.epoch &&
          !impairments_.has(was.leader, sim::Impairment::Kind::cut, now_->node) &&
          now_->at - members_[static_cast<std::size_t>(was.leader)].since <=
              config_.quorum.controller_quorum_election_backoff_max + kDirectEffect) {
        return {leader + " has resigned", fmt::format("the leader {} has resigned", leader)};
      }
      const std::string timeout = short_seconds(config_.quorum.controller_quorum_fetch_timeout);
      return {fmt::format("fetch timeout: no answer from {} for {}", leader, timeout),
              fmt::format("[it has|they have] had no answer from the leader {} for {}", leader, timeout)};
    }
    case QuorumRole::prospective:
      return {"a majority granted its pre-vote", "a majority has granted its pre-vote"};
    case QuorumRole::candidate:
      return {fmt::format("no majority in epoch {}", was.epoch),
              fmt::format("it has not won a majority in epoch {}", was.epoch)};
    case QuorumRole::leader:
    case QuorumRole::resigned:
      return {"election timeout: no successor since it resigned",
              "it has heard of no successor since it stopped leading"};
    case QuorumRole::unattached:
      break;
  }
  return {"election timeout: it knows no leader",
          "[its election timeout has|their election timeouts have] passed without a leader"};
}

// Elections that nobody wins follow each other for as long as there is no majority. One line tells of all retries.
void Narrator::becomes_candidate(MemberStory& member, const MemberStory& before, const model::QuorumRoleChanged& f) {
  if (member.election_line && f.epoch == member.first_election) return;
  if (member.election_line && member.is_retrying) {
    story_.at(*member.election_line).what =
        fmt::format("candidate, epochs {} to {}, until {}", member.first_election, f.epoch, seconds_text(now_->at.us));
    return;
  }
  member.is_retrying = member.election_line.has_value();
  // A retry may pass through a pre-vote, but its reason is the election that the member has not won.
  MemberStory cause = before;
  if (member.is_retrying) cause.role = {QuorumRole::candidate, member.first_election, model::kNoNode, now_->node};
  const Grounds why = why_standing(cause);
  member.first_election = f.epoch;
  member.election_line = say_for_now(fmt::format("candidate, epoch {}", f.epoch),
                                     {member.is_retrying ? "<who> stands again" : "<who> is a candidate",
                                      fmt::format("*<who> becomes a candidate*{} in epoch {}, because {}.",
                                                  member.is_retrying ? " again" : "", f.epoch, why.plain)});
  story_.at(*member.election_line).why = why.terse;
}

void Narrator::follows(const MemberStory& member, const model::QuorumRoleChanged& f) {
  const std::string follower = fmt::format("follower of {}, epoch {}", name(f.leader), f.epoch);
  const std::string label = "<who> [follows|follow] " + name(f.leader);
  if (!member.role) {
    if (f.leader != controller_ || f.epoch != epoch_) return;
    say(teller(), follower,
        {label,
         fmt::format("*<who> [follows|follow] {}*, which leads the quorum in epoch {}.", name(f.leader), f.epoch)});
    return;
  }
  switch (member.role->role) {
    case QuorumRole::leader:
    case QuorumRole::resigned:
    case QuorumRole::candidate:
      say(teller(),
          f.epoch > member.role->epoch
              ? fmt::format("learns that epoch {} has begun, follower of {}", f.epoch, name(f.leader))
              : follower,
          {label, fmt::format("<who> [learns|learn] that {} leads the quorum in epoch {}, and *[becomes a "
                              "follower|become followers]*.",
                              name(f.leader), f.epoch)});
      return;
    case QuorumRole::prospective:
      tell_again({.what = follower,
                  .plain = {label, fmt::format("<who> {} and *[follows|follow] {}* in epoch {}.",
                                               member.role->leader == f.leader && member.role->epoch == f.epoch
                                                   ? "[gets|get] no majority in the pre-vote"
                                                   : "[hears|hear] of a leader",
                                               name(f.leader), f.epoch)}});
      return;
    case QuorumRole::unattached:
      return joins_followers(f);
    case QuorumRole::follower:
      if (f.epoch > member.role->epoch) joins_followers(f);
      return;
  }
}

// The line about its leader names it, if that was elected a moment ago.
void Narrator::joins_followers(const model::QuorumRoleChanged& f) {
  const bool is_news = leads_line_ && voters_.contains(now_->node) && story_.at(*leads_line_).who == name(f.leader) &&
                       now_->at - story_.at(*leads_line_).at <= kDirectEffect;
  if (!is_news) return;
  followers_.push_back(now_->node);
  story_.at(*leads_line_).what = leads_text_ + following();
}

// Only a leader resigns in the story. A restarted process also takes this role if its disk says that it led.
void Narrator::resigns(const MemberStory& member) {
  if (!member.role || member.role->role != QuorumRole::leader) return;
  const auto resign = [&](const Grounds& why) {
    say(teller(), "resigns: " + why.terse,
        {"<who> [resigns|resign]",
         fmt::format("*<who> [resigns|resign]* as leader of the quorum, because {}.", why.plain)});
  };
  if (stopping_.contains(now_->node)) return resign({"it is stopping", "it is shutting down"});
  const auto is_out = [&](const auto&, const model::VotersChanged& f) { return !f.voters.contains(now_->node); };
  if (const auto* changed = take_next<model::VotersChanged>({}, is_out)) (*this)(*changed);
  if (!voters_.contains(now_->node)) return resign({"it is no longer a voter", "it is no longer a voter"});
  const std::string check = short_seconds(config_.quorum.controller_quorum_fetch_timeout * 3 / 2);
  resign({"no majority has fetched for " + check, "no majority of the voters has fetched from it for " + check});
}

// Why the vote was refused. The voter's role says whom it follows or has voted for.
Grounds Narrator::why_refused(const model::VoteAnswered& f) const {
  const std::optional<model::QuorumRoleChanged>& role = members_[static_cast<std::size_t>(now_->node)].role;
  const NodeId leader = role ? role->leader : model::kNoNode, voted = role ? role->voted : model::kNoNode;
  switch (f.reason) {
    case model::VoteRefusal::none:
      break;
    case model::VoteRefusal::epoch_has_passed: {
      const std::string later = role ? fmt::format("epoch {}", role->epoch) : "a later epoch";
      return {later + " has begun",
              fmt::format("the request is for epoch {} and {} has already begun", f.epoch, later)};
    }
    case model::VoteRefusal::voted_for_another: {
      const std::string whom = voted == now_->node ? "itself" : name(voted);
      return {"it has voted for " + whom, fmt::format("<who> has already voted for {} in epoch {}", whom, f.epoch)};
    }
    case model::VoteRefusal::is_candidate:
      return {"it is a candidate itself", fmt::format("<who> is a candidate itself in epoch {}", f.epoch)};
    case model::VoteRefusal::has_leader:
      if (leader != now_->node) return {"it is a follower of " + name(leader), "<who> still follows " + name(leader)};
      if (role && role->role == QuorumRole::leader) return {"it leads", "<who> is the leader itself"};
      return {"it has led in this epoch", "<who> has led in this epoch itself"};
    case model::VoteRefusal::shorter_log:
      return {fmt::format("the log of {} ends earlier, at offset {} of epoch {}, its own at {} of epoch {}",
                          name(f.candidate), f.candidate_log_end_offset, f.candidate_last_epoch, f.log_end_offset,
                          f.last_epoch),
              f.candidate_last_epoch == f.last_epoch
                  ? fmt::format("the log of {} is shorter: it ends at offset {}, and the log of <who> at {}",
                                name(f.candidate), f.candidate_log_end_offset, f.log_end_offset)
                  : fmt::format("the log of {} is older: it ends in epoch {}, and the log of <who> in epoch {}",
                                name(f.candidate), f.candidate_last_epoch, f.last_epoch)};
  }
  return {"", "the request is not acceptable"};
}

// A refused candidate asks again in the next epoch. One line tells of all its attempts.
void Narrator::refuses_vote(const model::VoteAnswered& f) {
  std::vector<RefusedVotes>& refused = members_[static_cast<std::size_t>(now_->node)].refused;
  const auto same = std::find_if(refused.begin(), refused.end(), [&](const RefusedVotes& before) {
    return before.candidate == f.candidate && before.pre_vote == f.pre_vote && before.reason == f.reason;
  });
  const Grounds why = why_refused(f);
  const bool continues =
      same != refused.end() && same->grounds == why.terse && now_->at - same->last <= model::seconds(10);
  RefusedVotes now = continues ? *same : RefusedVotes{f.candidate, f.pre_vote, f.reason, f.epoch, 0, {}, 0, why.terse};
  const char* vote = f.pre_vote ? "pre-vote" : "vote";
  if (!continues) {
    now.line =
        say_for_now("", {"<who> refuses " + name(f.candidate),
                         fmt::format("*<who> refuses its {} to {}*, because {}.", vote, name(f.candidate), why.plain)});
  }
  ++now.times;
  now.last = now_->at;
  Draft& line = story_.at(now.line);
  const std::string epochs =
      now.first == f.epoch ? fmt::format("epoch {}", f.epoch) : fmt::format("epochs {} to {}", now.first, f.epoch);
  line.what = fmt::format("refuses its {} to {} in {}: {}", vote, name(f.candidate), epochs, why.terse);
  if (now.times > 1) line.what += fmt::format("  (× {}, until {})", now.times, seconds_text(now_->at.us));
  if (same != refused.end()) {
    *same = now;
  } else {
    refused.push_back(now);
  }
}

void Narrator::operator()(const model::VoteAnswered& f) {
  if (in_boot_) return;
  if (!f.granted) return refuses_vote(f);
  if (f.pre_vote) return;
  // A planted defect may grant the vote although the candidate is behind.
  const bool is_up_to_date =
      std::pair(f.candidate_last_epoch, f.candidate_log_end_offset) >= std::pair(f.last_epoch, f.log_end_offset);
  say(teller(), fmt::format("votes for {} in epoch {}", name(f.candidate), f.epoch),
      {"<who> [votes|vote] for " + name(f.candidate),
       fmt::format("*<who> [votes|vote] for {}* in epoch {}.", name(f.candidate), f.epoch),
       fmt::format("The log of {} is {} [its|their] own.", name(f.candidate),
                   is_up_to_date ? "at least as recent as" : "behind")});
}

}  // namespace reports
