// KRaft mode: the quorum, and the brokers as the metadata log has them.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "reports/story/narrator.h"
#include "reports/text/words.h"

namespace reports {

using model::NodeId;
using model::QuorumRole;

namespace {

std::string quorum_fault_text(model::QuorumFault fault) {
  switch (fault) {
    case model::QuorumFault::two_leaders:
      return "it learnt of two leaders of one epoch";
    case model::QuorumFault::truncation_below_high_watermark:
      return "it was asked to truncate committed records of the metadata log";
    case model::QuorumFault::high_watermark_decreased:
      return "the high watermark of the metadata log went back";
    case model::QuorumFault::invalid_request:
      return "its request was answered with INVALID_REQUEST";
    case model::QuorumFault::illegal_transition:
      return "its role cannot change like this";
    case model::QuorumFault::vote_changed:
      return "a voter changed its vote";
    case model::QuorumFault::record_contradicts_state:
      return "a record contradicts the state that it changes";
  }
  return "";
}

std::string_view refusal_text(model::VoterChangeRefusal reason) {
  switch (reason) {
    case model::VoterChangeRefusal::not_leader:
      return "it is not the active controller";
    case model::VoterChangeRefusal::change_under_way:
      return "the previous change is not committed yet";
    case model::VoterChangeRefusal::nothing_committed:
      return "it has not committed a record of its epoch yet";
    case model::VoterChangeRefusal::kraft_version:
      return "kraft.version is 0";
    case model::VoterChangeRefusal::is_voter:
      return "it is already a voter";
    case model::VoterChangeRefusal::is_not_voter:
      return "it is not a voter";
    case model::VoterChangeRefusal::is_only_voter:
      return "it is the only voter";
    case model::VoterChangeRefusal::is_lagging:
      return "its log has not caught up";
  }
  return "";
}

}  // namespace

// --- the metadata log's facts --------------------------------------------------------------------

void Narrator::operator()(const model::LeaderChange& f) {
  controller_ = f.leader;
  epoch_ = f.epoch;
  controllers_[f.epoch] = f.leader;
  if (in_boot_) boot_elected_ = now_->at;
}

void Narrator::broker_registers(NodeId broker, model::BrokerEpoch broker_epoch) {
  const bool again = !ever_registered_.insert(broker).second;
  stopping_.erase(broker);
  alive_.erase(broker);
  registrations_[static_cast<std::size_t>(broker)] = {true, false};
  if (again) were_dead_.insert(broker);
  if (in_boot_) return;
  const std::string registers = again ? "registers again" : "registers";
  tell({.who = name(broker),
        .what = fmt::format("{}, broker epoch {} (fenced until it has caught up)", registers, broker_epoch),
        .alike = registers + " (fenced until it has caught up)"});
}

void Narrator::operator()(const model::BrokerChanged& f) {
  RegistrationStory& known = registrations_[static_cast<std::size_t>(f.broker)];
  const RegistrationStory before = std::exchange(known, {f.fenced, f.in_controlled_shutdown});
  const bool is_stopping = f.in_controlled_shutdown || stopping_.contains(f.broker);
  if (f.in_controlled_shutdown) stopping_.insert(f.broker);
  if (f.fenced) {
    alive_.erase(f.broker);
    were_dead_.insert(f.broker);
  } else {
    alive_.insert(f.broker);
  }
  if (in_boot_) return;
  if (f.fenced && !before.fenced) {
    const char* why = is_stopping ? "it has shut down" : "no heartbeat for a session";
    tell({.who = committer(), .nodes = {name(f.broker)}, .what = fmt::format("{} fenced: {}", kNodes, why)});
  } else if (!f.fenced && before.fenced) {
    tell({.who = committer(), .nodes = {name(f.broker)}, .what = fmt::format("{} unfenced", kNodes)});
  } else if (f.in_controlled_shutdown && !before.in_controlled_shutdown) {
    say(committer(), name(f.broker) + " is in controlled shutdown");
  }
}

// The log has a fenced broker's partitions before the broker itself: told the other way round, each is a
// consequence of what was told before.
void Narrator::tell_causes(const model::PartitionState& before, const model::PartitionState& after) {
  const auto tell_of = [&](NodeId node) {
    const auto is_it = [&](const auto&, const model::BrokerChanged& f) { return f.broker == node; };
    if (node == model::kNoNode || !alive_.contains(node)) return;
    if (const auto* changed = take_next<model::BrokerChanged>({}, is_it)) (*this)(*changed);
  };
  for (const NodeId node : before.isr) {
    if (!after.isr.contains(node)) tell_of(node);
  }
  if (before.leader != after.leader) tell_of(before.leader);
}

std::string elr_text(const model::ElrChanged& f, const model::ClusterConfig& config) {
  std::string text = "elr " + model::text_of(f.eligible_leader_replicas, config);
  if (!f.last_known_elr.empty()) text += " · last known elr " + model::text_of(f.last_known_elr, config);
  return text;
}

void Narrator::operator()(const model::ElrChanged& f) {
  auto& known = partitions_[model::index(f.partition)];
  known.just_eligible = std::exchange(known.eligible, f.eligible_leader_replicas);
  known.elr_changed_at = now_->at;
  if (in_boot_) return;
  tell({.who = committer(),
        .subjects = {config_.name_of(f.partition)},
        .what = elr_text(f, config_),
        .alike = "other eligible leader replicas"});
}

// --- the quorum ----------------------------------------------------------------------------------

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
        say(name(node), fmt::format("learns that epoch {} has begun, no longer leads", f.epoch));
      return;
    case QuorumRole::prospective:
      if (!member.election_line) tell_again({.what = fmt::format("asks for pre-votes, epoch {}", f.epoch)});
      return;
    case QuorumRole::candidate:
      return becomes_candidate(member, f);
    case QuorumRole::leader:
      leads_text_ = fmt::format("leads the metadata quorum, epoch {}{}", f.epoch, predecessor_of(node));
      leads_line_ = say_for_now(leads_text_, Ink::green);
      return;
    case QuorumRole::follower:
      return follows(before, f);
    case QuorumRole::resigned:
      return resigns(before);
  }
}

// Elections that nobody wins follow each other for as long as there is no majority.
void Narrator::becomes_candidate(MemberStory& member, const model::QuorumRoleChanged& f) {
  if (!member.election_line) {
    member.first_election = f.epoch;
    member.election_line = say_for_now(fmt::format("candidate, epoch {}", f.epoch));
    return;
  }
  if (f.epoch == member.first_election) return;
  story_.at(*member.election_line).what =
      fmt::format("candidate, epochs {} to {}, until {}", member.first_election, f.epoch, seconds_text(now_->at.us));
}

void Narrator::follows(const MemberStory& member, const model::QuorumRoleChanged& f) {
  const std::string follower = fmt::format("follower of {}, epoch {}", name(f.leader), f.epoch);
  if (!member.role) {
    if (f.leader == controller_ && f.epoch == epoch_) say(teller(), follower);
    return;
  }
  switch (member.role->role) {
    case QuorumRole::leader:
    case QuorumRole::resigned:
    case QuorumRole::candidate:
      say(teller(), f.epoch > member.role->epoch
                        ? fmt::format("learns that epoch {} has begun, follower of {}", f.epoch, name(f.leader))
                        : follower);
      return;
    case QuorumRole::prospective:
      tell_again({.what = follower});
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
                       now_->at - story_.at(*leads_line_).at <= kSilence;
  if (!is_news) return;
  followers_.push_back(now_->node);
  story_.at(*leads_line_).what = leads_text_ + following();
}

// Only a leader resigns in the story. A restarted process also takes this role if its disk says that it led.
void Narrator::resigns(const MemberStory& member) {
  if (!member.role || member.role->role != QuorumRole::leader) return;
  if (stopping_.contains(now_->node)) {
    say(teller(), "resigns: it is stopping");
    return;
  }
  const auto is_out = [&](const auto&, const model::VotersChanged& f) { return !f.voters.contains(now_->node); };
  if (const auto* changed = take_next<model::VotersChanged>({}, is_out)) (*this)(*changed);
  if (!voters_.contains(now_->node)) return say(teller(), "resigns: it is no longer a voter");
  const model::Duration check = config_.quorum.controller_quorum_fetch_timeout * 3 / 2;
  say(teller(), fmt::format("resigns: no majority has fetched for {}", short_seconds(check)));
}

// Why the vote was refused. The voter's role says whom it follows or has voted for.
std::string Narrator::why_refused(const model::VoteAnswered& f) const {
  const std::optional<model::QuorumRoleChanged>& role = members_[static_cast<std::size_t>(now_->node)].role;
  const NodeId leader = role ? role->leader : model::kNoNode, voted = role ? role->voted : model::kNoNode;
  switch (f.reason) {
    case model::VoteRefusal::none:
      return "";
    case model::VoteRefusal::epoch_has_passed:
      return role ? fmt::format("epoch {} has begun", role->epoch) : "a later epoch has begun";
    case model::VoteRefusal::voted_for_another:
      return "it has voted for " + (voted == now_->node ? "itself" : name(voted));
    case model::VoteRefusal::is_candidate:
      return "it is a candidate itself";
    case model::VoteRefusal::has_leader:
      if (leader == now_->node) return role->role == QuorumRole::leader ? "it leads" : "it has led in this epoch";
      return "it is a follower of " + name(leader);
    case model::VoteRefusal::shorter_log:
      return fmt::format("the log of {} ends earlier, at offset {} of epoch {}, its own at {} of epoch {}",
                         name(f.candidate), f.candidate_log_end_offset, f.candidate_last_epoch, f.log_end_offset,
                         f.last_epoch);
  }
  return "";
}

// A refused candidate asks again in the next epoch. One line tells of all its attempts.
void Narrator::refuses_vote(const model::VoteAnswered& f) {
  std::vector<RefusedVotes>& refused = members_[static_cast<std::size_t>(now_->node)].refused;
  const auto same = std::find_if(refused.begin(), refused.end(), [&](const RefusedVotes& before) {
    return before.candidate == f.candidate && before.pre_vote == f.pre_vote && before.reason == f.reason;
  });
  const bool continues = same != refused.end() && now_->at - same->last <= model::seconds(10);
  RefusedVotes now = continues ? *same : RefusedVotes{f.candidate, f.pre_vote, f.reason, f.epoch, 0, {}, 0};
  if (!continues) now.line = say_for_now("");
  ++now.times;
  now.last = now_->at;
  Draft& line = story_.at(now.line);
  const std::string epochs =
      now.first == f.epoch ? fmt::format("epoch {}", f.epoch) : fmt::format("epochs {} to {}", now.first, f.epoch);
  line.what = fmt::format("refuses its {} to {} in {}: {}", f.pre_vote ? "pre-vote" : "vote", name(f.candidate), epochs,
                          why_refused(f));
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
  if (!f.pre_vote) say(teller(), fmt::format("votes for {} in epoch {}", name(f.candidate), f.epoch));
}

void Narrator::operator()(const model::MetadataTruncated& f) {
  if (f.from <= f.to) return;
  say(teller(), fmt::format("truncates {} of the metadata log to offset {}", counted(f.from - f.to, "record"), f.to));
}

// All nodes make a snapshot within moments. Only the leader's has a line.
void Narrator::operator()(const model::MetadataSnapshot& f) {
  if (in_boot_ || (!f.loaded && now_->node != controller_)) return;
  say(teller(),
      fmt::format("{} a snapshot of the metadata log that ends at offset {}", f.loaded ? "loads" : "makes", f.offset));
}

void Narrator::operator()(const model::MetadataLogLost& f) {
  const std::string what = counted(f.from - f.to, "record") + " of the metadata log";
  const std::string with =
      was_wiped(now_->node, now_->at) ? " with its disk" : " that had not been written to its disk";
  say(teller(), fmt::format("loses {}{} (log end {} -> {})", what, with, f.from, f.to), Ink::red);
}

void Narrator::operator()(const model::QuorumFailed& f) {
  say(teller(), fmt::format("epoch {}: {}; the process ends", f.epoch, quorum_fault_text(f.fault)), Ink::red);
}

void Narrator::operator()(const model::RegistrationRefused& f) {
  const bool is_held = f.error == model::ErrorCode::duplicate_broker_registration;
  tell_again({.what = fmt::format("is refused registration: {}{}", model::name_of(f.error),
                                  is_held ? " (the session of its earlier incarnation has not ended yet)" : ""),
              .ink = Ink::cyan});
}

// --- its voters ----------------------------------------------------------------------------------

void Narrator::operator()(const model::VotersChanged& f) {
  const model::Replicas before = std::exchange(voters_, f.voters);
  if (in_boot_ || before == f.voters) return;
  std::vector<std::string> parts;
  for (const NodeId node : f.voters) {
    if (!before.contains(node)) parts.push_back(name(node) + " is a voter");
  }
  for (const NodeId node : before) {
    if (!f.voters.contains(node)) parts.push_back(name(node) + " is no longer a voter");
  }
  say(committer(), fmt::format("{} · voters {}", joined(parts, ", "), names(f.voters)));
}

void Narrator::operator()(const model::VoterChangeRefused& f) {
  tell_again({.what = fmt::format("refuses to {} the voter {}: {} ({})", f.adds ? "add" : "remove", name(f.voter),
                                  refusal_text(f.reason), model::name_of(f.error)),
              .ink = Ink::cyan});
}

}  // namespace reports
