// Who the voters are, and when a voter may support a candidate.
#include <array>
#include <utility>

#include "model/invariants/predicates/rows.h"
#include "model/text.h"

namespace model {
namespace {

std::pair<LeaderEpoch, Offset> candidates_log(const VoteAnswered& vote) {
  return {vote.candidate_last_epoch, vote.candidate_log_end_offset};
}

bool candidate_is_behind(const View& /*view*/, const Told& told) {
  const auto& vote = std::get<VoteAnswered>(told.fact);
  return candidates_log(vote) < std::pair(vote.last_epoch, vote.log_end_offset);
}

// Raft, section 5.4.1. A voter repeats a vote that it has given, whatever it has fetched since.
bool vote_needs_current_log(const View& view, const Told& told, Breach& breach) {
  const auto& vote = std::get<VoteAnswered>(told.fact);
  if (!vote.granted || !candidate_is_behind(view, told) || (!vote.pre_vote && vote.last_epoch >= vote.epoch))
    return true;
  breach.broker = told.teller;
  breach.what = name_of(view, told.teller) + " supports " + name_of(view, vote.candidate) +
                ", whose log ends at offset " + offset_text(vote.candidate_log_end_offset) + " in epoch " +
                std::to_string(vote.candidate_last_epoch) + "; its own ends at " + offset_text(vote.log_end_offset) +
                " in epoch " + std::to_string(vote.last_epoch);
  return false;
}

bool has_content_majority(const View& view, NodeId member) {
  const RaftMemory* raft = raft_at(view, member);
  const Replicas& content = view.history.quorum.members[static_cast<std::size_t>(member)].content_voters;
  return raft != nullptr && 2 * without(nodes_of(raft->voters), content).size() < raft->voters.size();
}

bool challenges_healthy_leader(const View& view, const Told& told) {
  const auto& vote = std::get<VoteAnswered>(told.fact);
  return vote.pre_vote && has_content_majority(view, vote.candidate);
}

// KIP-996. Older releases have no pre-votes, so no voter counts as content there.
bool healthy_leader_stays(const View& view, const Told& told, Breach& breach) {
  const auto& role = std::get<QuorumRoleChanged>(told.fact);
  if (role.role != QuorumRole::candidate || !has_content_majority(view, told.teller)) return true;
  breach.broker = told.teller;
  breach.what = name_of(view, told.teller) + " begins epoch " + std::to_string(role.epoch) +
                ", although a majority of the voters has kept following the leader";
  return false;
}

// vote-on-disk and quorum-epoch-grows check the rest of what a member reads from its disk.
bool voters_match_disk(const View& view, const Told& told, Breach& breach) {
  const RaftMemory* raft = raft_at(view, told.teller);
  if (raft == nullptr) return true;
  const LoggedVoters logged = logged_voters(view.config, raft_disk_at(view, told.teller)->log);
  if (logged.voters == raft->voters && (logged.at == kUnknownOffset || logged.at == raft->voters_at)) return true;
  breach.broker = told.teller;
  breach.what = name_of(view, told.teller) + " uses the voters " + text_of(nodes_of(raft->voters), view.config) +
                " of another record than its disk, which names " + text_of(nodes_of(logged.voters), view.config);
  return false;
}

const std::array kVoteRows{
    Invariant{
        .name = "vote-needs-current-log",
        .statement = "A voter supports no candidate whose log is behind its own, by last epoch and then by length.",
        .precondition = "a candidate with an older log asks for a vote",
        .modes = Modes::kraft,
        .facts = facts_of<VoteAnswered>(),
        .exposed_by = facts_of<VoteAnswered>(),
        .occurs = candidate_is_behind,
        .allows = vote_needs_current_log,
        .broken_by = "votes-by-length-alone",
        .is_absolute = true,
    },
    Invariant{
        .name = "healthy-leader-stays",
        .statement =
            "Since Kafka 4.0, no voter begins a new epoch while a majority keeps following the quorum's leader.",
        .precondition = "a voter asks for pre-votes while a majority follows the leader",
        .modes = Modes::kraft,
        .facts = facts_of<QuorumRoleChanged>(),
        .exposed_by = facts_of<VoteAnswered>(),
        .occurs = challenges_healthy_leader,
        .allows = healthy_leader_stays,
        .broken_by = "pre-votes-always-granted",
        .is_absolute = true,
    },
    Invariant{
        .name = "voters-match-disk",
        .statement = "A member uses the voters that it would read from its disk after a restart.",
        .precondition = "a member truncates its metadata log, or makes or loads a snapshot",
        .modes = Modes::kraft,
        .facts = facts_of<MetadataTruncated, MetadataSnapshot, QuorumRoleChanged>(),
        .exposed_by = facts_of<MetadataTruncated, MetadataSnapshot>(),
        .allows = voters_match_disk,
        .broken_by = "truncation-keeps-voters",
        .is_absolute = true,
    },
};

}  // namespace

std::span<const Invariant> vote_rows() { return kVoteRows; }

}  // namespace model
