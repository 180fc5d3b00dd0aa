// KRaft mode: the metadata log, and the brokers and voters as it has them.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "reports/story/narrator.h"
#include "reports/text/words.h"

namespace reports {

using model::NodeId;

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

const char* quorum_fault_sentence(model::QuorumFault fault) {
  switch (fault) {
    case model::QuorumFault::two_leaders:
      return "Two nodes claim to lead the same epoch.";
    case model::QuorumFault::truncation_below_high_watermark:
      return "The leader demands that committed records be truncated.";
    case model::QuorumFault::high_watermark_decreased:
      return "The high watermark of the metadata log has moved back.";
    case model::QuorumFault::invalid_request:
      return "Another node rejects its request as invalid.";
    case model::QuorumFault::illegal_transition:
      return "The next change of its role is not allowed.";
    case model::QuorumFault::vote_changed:
      return "A voter has changed its vote.";
    case model::QuorumFault::record_contradicts_state:
      return "A record of the metadata log cannot be applied.";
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
    case model::VoterChangeRefusal::is_unreachable:
      return "it does not answer";
  }
  return "";
}

// The terse reason, with a name in place of "it".
std::string refusal_words(model::VoterChangeRefusal reason, const std::string& leader, const std::string& voter) {
  using model::VoterChangeRefusal;
  const std::string text(refusal_text(reason));
  if (reason == VoterChangeRefusal::is_lagging) return voter + " has not caught up with the metadata log";
  if (reason == VoterChangeRefusal::kraft_version) return "the voters are fixed with kraft.version=0";
  if (!text.starts_with("it ")) return text;
  const bool is_about_leader =
      reason == VoterChangeRefusal::not_leader || reason == VoterChangeRefusal::nothing_committed;
  return (is_about_leader ? leader : voter) + text.substr(2);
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
        .alike = registers + " (fenced until it has caught up)",
        .plain = {"<who> [registers|register]",
                  fmt::format("*<who> [registers|register]{}* with the active controller.", again ? " again" : ""),
                  "[It stays|They stay] fenced until [it has|they have] caught up with the metadata log."}});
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
    tell({.who = committer(),
          .nodes = {name(f.broker)},
          .what = fmt::format("{} fenced: {}", kNodes, why),
          .plain = {"<nodes> [n:is|are] fenced",
                    "The controller *fences <nodes>*, because " +
                        (is_stopping ? "[n:it is|they are] shutting down."
                                     : fmt::format("no heartbeat has arrived for {}.",
                                                   short_seconds(config_.quorum.broker_session_timeout))),
                    "A fenced broker may not lead."}});
  } else if (!f.fenced && before.fenced) {
    tell({.who = committer(),
          .nodes = {name(f.broker)},
          .what = fmt::format("{} unfenced", kNodes),
          .plain = {"<nodes> [n:is|are] unfenced",
                    "The controller *unfences <nodes>*, because [n:it sends|they send] heartbeats and [n:has|have] "
                    "caught up with the metadata log."}});
  } else if (f.in_controlled_shutdown && !before.in_controlled_shutdown) {
    say(committer(), name(f.broker) + " is in controlled shutdown",
        {name(f.broker) + " begins to shut down",
         fmt::format("The controller records that *{} is shutting down*.", name(f.broker)),
         "Such a broker can no longer be elected leader."});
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
  const model::Replicas& eligible = f.eligible_leader_replicas;
  const std::string label = "the ELR changes";
  const char* are = eligible.size() == 1 ? "replica*<of> (ELR) is" : "replicas*<of> (ELR) are";
  tell({.who = committer(),
        .subjects = {config_.name_of(f.partition)},
        .what = elr_text(f, config_),
        .alike = "other eligible leader replicas",
        .plain =
            eligible.empty()
                ? Wording(label, "<partitions> now [p:has|have] *no eligible leader replicas* (ELR) outside the ISR.")
                : Wording(label, fmt::format("The *eligible leader {} now {}.", are, group(eligible)),
                          "Such a replica may be elected from outside the ISR."),
        .plain_alike = Wording(label, "The *eligible leader replicas* (ELR)<of> change.")});
}

void Narrator::operator()(const model::MetadataTruncated& f) {
  if (f.from <= f.to) return;
  // Only a planted defect lets the winner of an election truncate its log.
  const std::optional<model::QuorumRoleChanged>& role = members_[static_cast<std::size_t>(now_->node)].role;
  const bool takes_office = role && role->role == model::QuorumRole::candidate;
  say(teller(), fmt::format("truncates {} of the metadata log to offset {}", counted(f.from - f.to, "record"), f.to),
      {"<who> [truncates|truncate] metadata",
       fmt::format("<who> *[drops|drop] {}* from the end of [its metadata log|their metadata logs].",
                   spelled(f.from - f.to, "record")),
       takes_office ? "" : "The new leader does not have that part of the log."});
}

// All nodes make a snapshot within moments. Only the leader's has a line.
void Narrator::operator()(const model::MetadataSnapshot& f) {
  if (in_boot_ || (!f.loaded && now_->node != controller_)) return;
  say(teller(),
      fmt::format("{} a snapshot of the metadata log that ends at offset {}", f.loaded ? "loads" : "makes", f.offset),
      f.loaded
          ? Wording("<who> [loads|load] a snapshot",
                    "<who> *[loads|load] a snapshot* of the metadata instead of fetching the old records one by one.")
          : Wording("<who> [makes|make] a snapshot",
                    fmt::format("<who> *[makes|make] a snapshot* of the metadata log up to offset {}.", f.offset)));
}

void Narrator::operator()(const model::MetadataLogLost& f) {
  if (f.from == f.to) return;  // the disk had only an epoch
  const std::string what = counted(f.from - f.to, "record") + " of the metadata log";
  const bool is_wiped = was_wiped(now_->node, now_->at);
  const std::string with = is_wiped ? " with its disk" : " that had not been written to its disk";
  say(teller(), fmt::format("loses {}{} (log end {} -> {})", what, with, f.from, f.to),
      {"<who> [loses|lose] metadata",
       fmt::format("*<who> [loses|lose] {}* of the metadata log{}.", spelled(f.from - f.to, "record"),
                   is_wiped ? " with [its disk|their disks]" : " that had not reached the disk")},
      Ink::red);
}

void Narrator::operator()(const model::QuorumFailed& f) {
  say(teller(), fmt::format("epoch {}: {}; the process ends", f.epoch, quorum_fault_text(f.fault)),
      {"<who> [exits|exit] with an error", "*<who> [exits|exit] with a fatal error* in the quorum.",
       quorum_fault_sentence(f.fault)},
      Ink::red);
}

void Narrator::operator()(const model::RegistrationRefused& f) {
  const bool is_held = f.error == model::ErrorCode::duplicate_broker_registration;
  tell_again({.what = fmt::format("is refused registration: {}{}", model::name_of(f.error),
                                  is_held ? " (the session of its earlier incarnation has not ended yet)" : ""),
              .ink = Ink::cyan,
              .plain = {"<who> cannot register",
                        fmt::format("*<who> cannot register* yet, because {}.", error_words(f.error))}});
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
  say(committer(), fmt::format("{} · voters {}", joined(parts, ", "), names(f.voters)),
      {"the voters change", parts.empty() ? "*The voters change*." : fmt::format("*{}*.", listed(parts)),
       f.voters.size() == 1 ? fmt::format("{} is the only voter now.", group(f.voters))
                            : fmt::format("The quorum now consists of {}.", group(f.voters))});
}

void Narrator::operator()(const model::VoterChangeRefused& f) {
  tell_again(
      {.what = fmt::format("refuses to {} the voter {}: {} ({})", f.adds ? "add" : "remove", name(f.voter),
                           refusal_text(f.reason), model::name_of(f.error)),
       .ink = Ink::cyan,
       .plain = {"the voter change is refused",
                 fmt::format("*<who> [refuses|refuse] to {} {}* as a voter, because {}.", f.adds ? "add" : "remove",
                             name(f.voter), refusal_words(f.reason, teller(), name(f.voter)))}});
}

}  // namespace reports
