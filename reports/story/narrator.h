// Turns faults and facts into lines, one after the other. It remembers who controls, who leads and who is dead, and
// learns that from the faults and facts alone. Each line is written in its terse and its plain form (wording.h).
#pragma once

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "model/text.h"
#include "reports/story/story.h"
#include "reports/text/words.h"
#include "sim/run/milestones.h"
#include "sim/run/run.h"

namespace reports {

// A cause and its direct effect lie closer together than this.
inline constexpr model::Duration kDirectEffect = model::seconds(1);

// A line that counts records, while more may be added to it.
struct GrowingLine {
  std::optional<std::size_t> line;
  sim::Time last;
  std::int64_t records = 0;
};
struct ProducerStory {
  // The line about failures that is still growing.
  std::optional<std::size_t> failure_line;
  model::ErrorCode error = model::ErrorCode::none;
  sim::Time failure_last;
  std::int64_t failures = 0;
  std::int64_t maybe_appended = 0;  // of those failures
  GrowingLine duplicated, reordered;
};

struct ReadingStory {                     // of one partition
  model::NodeId broker = model::kNoNode;  // that the last line said it reads from
  std::int64_t turns = 0;                 // to a broker, each for a moment, since then
};
// The time in which a consumer asks one broker for one partition.
struct FetchTurn {
  std::optional<sim::Time> ends;
  bool is_served = false;
};
struct ConsumerStory {
  std::vector<ReadingStory> reading;  // by PartitionId
};

struct PartitionStory {
  std::optional<model::PartitionState> state;
  model::ReplicaAssignment assignment;
  model::Replicas eligible;  // eligible leader replicas
  // Those before the last change that told nothing else. An election of the same batch of records still saw them.
  model::Replicas just_eligible;
  sim::Time elr_changed_at;
  model::Replicas found_lagging;          // those that the last proposal of a smaller ISR left out
  model::Offset committed = -1;           // highest high watermark that a leader told; -1: not told
  std::vector<std::size_t> states, cuts;  // facts about it: partition_state, truncates
  // The last two brokers that have acted as leader.
  model::NodeId acting = model::kNoNode, acted_before = model::kNoNode;
  std::set<model::NodeId> zombies;  // a line has said that they still believe that they lead
  // The brokers that have led since they last truncated, each with the lost records that are still in its log.
  std::map<model::NodeId, std::int64_t> former_leaders;
  // The last truncation at which acknowledged records were found to be lost.
  model::NodeId cutter = model::kNoNode;
  sim::Time cut_at;
};

struct RefusedVotes {  // to one candidate for one reason
  model::NodeId candidate = model::kNoNode;
  bool pre_vote = false;
  model::VoteRefusal reason{};
  model::LeaderEpoch first = 0;
  std::int64_t times = 0;
  sim::Time last;
  std::size_t line = 0;
  std::string grounds;
};
// What a member of the metadata quorum told of itself, and of a broker what the metadata log says.
struct MemberStory {
  std::optional<model::QuorumRoleChanged> role;  // none: not since its process began
  sim::Time since;                               // in that role
  // The line about elections that it does not win, while it is still growing.
  std::optional<std::size_t> election_line;
  model::LeaderEpoch first_election = 0;
  bool is_retrying = false;  // that line is about the attempts after the first
  // The lines about candidates that it refuses to vote for, while they are still growing.
  std::vector<RefusedVotes> refused;
};
// What a process believes.
struct ProcessStory {
  bool believes_controller = false;
  std::set<model::PartitionId> leads;
  bool has_had_session = false;  // with ZooKeeper
  bool left_as_leader = false;   // it closed its session before the controller had moved all its leaderships
};
// A reason in both forms. `plain` completes "because ...".
struct Grounds {
  std::string terse, plain;
};
// Why a broker leaves an ISR or stops leading, as a predicate: terse, and plain for one broker and for several.
struct Departure {
  std::string terse, one, many;
  bool operator==(const Departure&) const = default;
};
struct RegistrationStory {
  bool fenced = false;
  bool in_controlled_shutdown = false;
};

// Walks over the facts once. A fact that a line about an earlier one has used is skipped.
class Narrator {
 public:
  Narrator(const sim::Plan& plan, const sim::Outcome& outcome)
      : plan_(plan),
        config_(plan.config),
        facts_(outcome.facts),
        invariants_(outcome.invariants),
        faults_(outcome.faults),
        used_(outcome.facts.size(), false),
        milestones_(plan.config),
        voters_(plan.config.voters),
        partitions_(plan.config.partitions.size()),
        processes_(plan.config.node_count()),
        impairments_(plan.config.node_count()),
        members_(plan.config.node_count()),
        registrations_(plan.config.node_count()),
        producers_(plan.config.producers.size()),
        consumers_(plan.config.consumers.size(), {std::vector<ReadingStory>(partitions_.size())}) {
    find_places();
    for (std::size_t i = 0; i < partitions_.size(); ++i) {
      const auto number = static_cast<std::size_t>(config_.partitions[i].number);
      const model::PartitionId id = model::partition_id(i);
      partitions_[i].assignment.replicas = config_.topic_of(id).assignment[number];
    }
  }

  void impairment(const sim::ImpairmentChange& change);
  void fault(const sim::RecordedFault& recorded);
  void fact(std::size_t i);
  void boot_ends();
  std::vector<Line> lines(Telling telling) const { return story_.lines(telling, config_); }

  void operator()(const model::ZkSessionClosed&);
  void operator()(const model::BrokerRegistered&);
  void operator()(const model::BrokerUnregistered&);
  void operator()(const model::ControllerElected&);
  void operator()(const model::ControllerVacated&);
  void operator()(const model::ControllerEpochChanged&);
  void operator()(const model::TopicCreated&);
  void operator()(const model::PartitionStateChanged&);
  void operator()(const model::StartFailed&);
  void operator()(const model::Halted&);
  void operator()(const model::LogRecoveryStarted&);
  void operator()(const model::LogRecovered&);
  void operator()(const model::Stopped&);
  void operator()(const model::ZkConnectionLost&);
  void operator()(const model::ZkSessionExpiredSeen&);
  void operator()(const model::ControllerResigned&);
  void operator()(const model::ControllerMoved&);
  void operator()(const model::ControllerRaceLost&);
  void operator()(const model::ElectionFailed&);
  void operator()(const model::RecordsAppended&);
  void operator()(const model::Truncated&);
  void operator()(const model::HighWatermarkMoved&);
  void operator()(const model::IsrShrinkProposed&);
  void operator()(const model::IsrExpandProposed&);
  void operator()(const model::IsrChangeRefused&);
  void operator()(const model::RequestFenced&);
  void operator()(const model::NotEnoughReplicas&);
  void operator()(const model::ProducerStarted&) {}
  void operator()(const model::RecordsAcknowledged&) {}
  void operator()(const model::RecordsFailed&);
  void operator()(const model::RecordLost&);
  void operator()(const model::RecordDuplicated&);
  void operator()(const model::RecordReordered&);
  void operator()(const model::LogLost&);
  void operator()(const model::LeaderUnavailable&);
  void operator()(const model::InvariantViolated&);
  void operator()(const model::BecameFollower&);
  void operator()(const model::TopicConfigChanged&);
  void operator()(const model::TopicConfigApplied&);
  void operator()(const model::AssignmentChanged&);
  void operator()(const model::ReassignmentRefused&);
  void operator()(const model::ReplicaDeleted&);
  // The metadata log and its quorum: narrator_quorum.cpp and narrator_votes.cpp.
  void operator()(const model::LeaderChange&);
  void operator()(const model::BrokerChanged&);
  void operator()(const model::ElrChanged&);
  void operator()(const model::QuorumRoleChanged&);
  void operator()(const model::VoteAnswered&);
  void operator()(const model::MetadataTruncated&);
  void operator()(const model::MetadataSnapshot&);
  void operator()(const model::MetadataLogLost&);
  void operator()(const model::QuorumFailed&);
  void operator()(const model::RegistrationRefused&);
  void operator()(const model::VotersChanged&);
  void operator()(const model::VoterChangeRefused&);
  // Consumers: narrator_clients.cpp.
  void operator()(const model::FetchesFrom&);
  void operator()(const model::RecordsConsumed&);
  void operator()(const model::PositionReset&);
  void operator()(const model::ConsumerFailed&);
  void operator()(const model::ProducerFailed&);
  void operator()(const model::CoordinatorLost&);
  void operator()(const model::CommitLoaded&);
  // narrator_groups.cpp
  void operator()(const model::GroupStateChanged&);
  void operator()(const model::MemberRemoved&);
  void operator()(const model::CommitChecked&);
  void operator()(const model::PartitionAssigned&);
  void operator()(const model::PartitionsRevoked&);
  void operator()(const model::MemberFailed&);
  void operator()(const model::MemberAwaited&) {}
  // Followed from the lines about what caused them.
  void operator()(const model::GapOpened&) {}
  void operator()(const model::InvariantSuspended&) {}
  void operator()(const model::ConsumerStarted&) {}
  void operator()(const model::ReadReplicaPreferred&) {}
  void operator()(const model::LatestOffsetAnswered&) {}
  void operator()(const model::ZkSessionOpened& f) { process(f.owner).has_had_session = true; }
  void operator()(const model::ZnodeCreated&) {}
  void operator()(const model::ZnodeDeleted&) {}
  void operator()(const model::IsrCheckStarted&) {}
  void operator()(const model::BelievesController&) {}
  void operator()(const model::ControllerSeesBrokers&) {}
  void operator()(const model::BecameLeader&) {}
  void operator()(const model::IsrCommitted&) {}
  void operator()(const model::ControlRequestApplied&) {}
  void operator()(const model::AcksAllAnswered&) {}
  void operator()(const model::OffsetCommitted&) {}
  void operator()(const model::CommitStored&) {}
  void operator()(const model::MetadataAppended&) {}
  void operator()(const model::MetadataHighWatermarkMoved&) {}

 private:
  void find_places();
  bool is_down(model::NodeId node) const { return impairments_.has(node, sim::Impairment::Kind::down); }
  bool is_paused(model::NodeId node) const { return impairments_.has(node, sim::Impairment::Kind::paused); }
  void note_beliefs();
  bool keeps_a_leadership(model::NodeId broker);
  ProcessStory& process(model::NodeId node) { return processes_[static_cast<std::size_t>(node)]; }
  const ProcessStory& process(model::NodeId node) const { return processes_[static_cast<std::size_t>(node)]; }
  std::string role_of(model::NodeId node) const;
  std::optional<Wording> awakening(model::NodeId node) const;
  Wording plain_fault(const sim::RecordedFault& recorded) const;
  void tell_first_controller(sim::Time at);
  void tell_first_leaders(sim::Time at);
  Wording first_leaders_wording() const;
  std::string group(const model::Replicas& nodes) const { return group_text({nodes.begin(), nodes.end()}, config_); }
  void index_fetch_turns();
  ConsumerStory& consumer();  // that tells now
  std::string name(model::NodeId node) const { return short_name(node, config_); }
  std::string names(const model::Replicas& nodes) const { return model::text_of(nodes, config_); }
  std::string teller() const { return name(now_->node); }
  // Who tells what is committed: ZooKeeper, or the leader of the metadata quorum.
  std::string committer() const { return config_.is_kraft() ? name(controller_) : "zk"; }
  // At this moment; unless it says otherwise by the teller.
  Draft now(Draft draft) const {
    draft.at = now_->at;
    if (draft.who.empty()) draft.who = teller();
    return draft;
  }
  void tell(Draft draft) { story_.tell(now(std::move(draft))); }
  void tell_again(Draft draft) { story_.tell_again(now(std::move(draft))); }
  void say(std::string who, std::string what, Wording plain, Ink ink = Ink::plain) {
    story_.tell(
        {.at = now_->at, .who = std::move(who), .what = std::move(what), .ink = ink, .plain = std::move(plain)});
  }
  // Adds records of the producer to a line such as "commits 3 records of p1 out of order", or begins that line.
  void count_misplaced(GrowingLine& growing, model::NodeId producer, std::int32_t count, std::string_view how,
                       const Wording& plain);
  // A line whose terse form is changed later; its place in the story.
  std::size_t say_for_now(std::string what, Wording plain, Ink ink = Ink::plain) {
    tell({.what = std::move(what), .ink = ink, .is_alone = true, .plain = std::move(plain)});
    return story_.size() - 1;
  }
  // The first unused fact of this type after the current one, within `within`, that `fits`; marked as used.
  template <typename F, typename Fits>
  const F* take_next(model::Duration within, Fits fits) {
    const std::vector<std::size_t>& places = places_[model::kFactIndex<F>];
    for (auto at = std::upper_bound(places.begin(), places.end(), index_); at != places.end(); ++at) {
      if (facts_[*at].at - now_->at > within) break;
      const F& found = std::get<F>(facts_[*at].fact);
      if (used_[*at] || !fits(facts_[*at], found)) continue;
      used_[*at] = true;
      story_.also_about(*at);
      return &found;
    }
    return nullptr;
  }
  // Whether the rest of the present batch of metadata records registers the broker.
  bool registers_now(model::NodeId broker) const;
  bool resigns_soon(model::NodeId node) {
    return take_next<model::ControllerResigned>(kDirectEffect,
                                                [&](const auto& told, const model::ControllerResigned& f) {
                                                  return told.node == node && f.epoch != 0;
                                                }) != nullptr;
  }
  model::NodeId writer_of(const model::PartitionState& before, const model::PartitionState& after) const;
  Departure absence_of(model::NodeId broker) const;
  Departure departure_of(model::PartitionId partition, model::NodeId node, const model::PartitionState& before,
                         const model::PartitionState& after) const;
  std::optional<Departure> why_replaced(model::PartitionId partition, model::NodeId leader) const;
  bool is_to_go(model::PartitionId partition, model::NodeId node) const;
  bool was_eligible(model::PartitionId partition, model::NodeId node) const;
  model::Replicas passed_over(model::PartitionId partition, const model::PartitionState& before,
                              const model::PartitionState& after) const;
  void word_change(Draft& draft, model::PartitionId partition, const model::PartitionState& before,
                   const model::PartitionState& after) const;
  void word_election(Draft& draft, model::PartitionId partition, const model::PartitionState& before,
                     const model::PartitionState& after) const;
  Wording isr_wording(model::PartitionId partition, const model::PartitionState& before,
                      const model::PartitionState& after) const;
  std::int64_t acknowledged_among(const model::Truncated& f);
  Grounds why_standing(const MemberStory& before) const;
  std::string reason(model::PartitionId partition, const model::PartitionState& before,
                     const model::PartitionState& after) const;
  std::string needlessness(const sim::Fault& fault) const;
  std::string lag_text(const model::Replicas& lagging, model::NodeId leader) const;
  bool was_wiped(model::NodeId node, sim::Time since) const;  // from then until now
  bool was_controller(model::NodeId node) const;
  model::NodeId leader_in(model::PartitionId partition, model::LeaderEpoch epoch) const;  // kNoNode: none is known
  std::string_view refused_request(const model::RequestFenced& f) const;
  std::string predecessor_of(model::NodeId node, std::int32_t epoch) const;
  void broker_registers(model::NodeId broker, model::BrokerEpoch broker_epoch);
  void tell_causes(const model::PartitionState& before, const model::PartitionState& after);
  void becomes_candidate(MemberStory& member, const MemberStory& before, const model::QuorumRoleChanged& f);
  void follows(const MemberStory& member, const model::QuorumRoleChanged& f);
  Grounds why_refused(const model::VoteAnswered& f) const;
  std::string fate_of(const sim::RecordedFault& recorded) const;
  std::string following() const;
  void joins_followers(const model::QuorumRoleChanged& f);
  void refuses_vote(const model::VoteAnswered& f);
  void resigns(const MemberStory& member);
  const model::Replicas& assignment_of(model::PartitionId partition) const;
  Grounds why_leader_stays(model::PartitionId partition, const model::PartitionState& state) const;
  bool is_committed_later(model::PartitionId partition, const model::Replicas& isr) const;
  void proposal(model::PartitionId partition, const model::Replicas& isr, const model::Replicas& to);

  const sim::Plan& plan_;
  const model::ClusterConfig& config_;
  const std::vector<sim::RecordedFact>& facts_;
  std::map<std::size_t, FetchTurn> fetch_turns_;  // by the index of each fetches_from fact
  const std::vector<sim::InvariantResult>& invariants_;
  const std::vector<sim::RecordedFault>& faults_;
  std::vector<bool> used_;
  sim::Milestones milestones_;
  bool is_milestone_ = false;                                       // the current fact
  std::array<std::vector<std::size_t>, model::kFactKinds> places_;  // by kind of fact
  model::Replicas voters_;                                          // of the metadata quorum
  std::vector<PartitionStory> partitions_;
  std::vector<ProcessStory> processes_;                 // by node
  std::set<model::NodeId> recovering_, commit_askers_;  // both outlive a process
  std::set<model::GroupId> rebalancing_;                // a line has said so, and the group has not been stable since
  sim::Impairments impairments_;
  std::size_t since_fault_ = 0;                   // the first line after the last fault or act
  std::vector<MemberStory> members_;              // by node
  std::vector<RegistrationStory> registrations_;  // by node
  std::vector<ProducerStory> producers_;
  std::vector<ConsumerStory> consumers_;
  std::map<model::ControllerEpoch, model::NodeId> controllers_;  // who won which epoch, in KRaft mode of the quorum
  model::NodeId controller_ = model::kNoNode;
  model::ControllerEpoch epoch_ = 0;
  std::set<model::NodeId> alive_;  // registered, in KRaft mode unfenced as well
  std::set<model::NodeId> ever_registered_, were_dead_, stopping_;
  std::set<std::pair<model::NodeId, model::SessionId>> expiry_seen_;
  std::optional<std::size_t> leads_line_;  // of who leads it, while its followers turn up
  std::string leads_text_;                 // without them
  std::vector<model::NodeId> followers_;
  std::optional<sim::Time> elected_at_;     // the last controller
  std::vector<model::NodeId> came_second_;  // at the boot, in the race for /controller
  std::optional<sim::Time> boot_elected_, boot_states_;
  bool in_boot_ = true;
  Story story_;
  const sim::RecordedFact* now_ = nullptr;
  std::size_t index_ = 0;
};

std::string elr_text(const model::ElrChanged& f, const model::ClusterConfig& config);  // "elr b2 · last known elr b3"

// What an error means, as a clause: "the broker is not the leader".
std::string error_words(model::ErrorCode error);

}  // namespace reports
