// Requests for votes and the answers to them (KafkaRaftClient.handleVoteRequest, handleVoteResponse). Whether a member
// grants its vote depends on its role (canGrantVote of each role).
#include <algorithm>

#include "model/raft/member.h"
#include "model/rules/rules.h"

namespace model {
namespace {

bool is_valid(const VoteRequest& request) {
  const LeaderEpoch last = request.last.epoch;
  return request.last.offset >= 0 && last >= 0 && (request.pre_vote ? last <= request.epoch : last < request.epoch);
}

// Whether an Unattached or a Prospective member grants its vote.
bool undecided_grants(const Context& context, const VoteRequest& request, ReplicaKey voted, NodeId leader,
                      bool up_to_date) {
  if (request.pre_vote) return up_to_date;
  if (voted.node != kNoNode && context.rules.quorum.votes_once_per_epoch) {
    return is_same_replica(voted, request.candidate);
  }
  return (leader == kNoNode || !context.rules.quorum.known_leader_prevents_vote) && up_to_date;
}

bool may_grant_pre_vote(const Context& context, const Follower& role) {
  const auto& rules = context.rules.quorum;
  return role.has_fetched ? !rules.fetching_follower_refuses_pre_vote : rules.fresh_follower_grants_pre_vote;
}

bool grants(const Context& context, const RaftMemory& memory, const VoteRequest& request, bool up_to_date) {
  const bool pre_vote = request.pre_vote && up_to_date;
  const bool resigned_refuses = context.rules.quorum.resigned_leader_refuses_votes;
  return std::visit(overloaded{
                        [&](const Unattached& role) {
                          return undecided_grants(context, request, role.voted, role.leader, up_to_date);
                        },
                        [&](const Prospective& role) {
                          return undecided_grants(context, request, role.voted, role.leader, up_to_date);
                        },
                        [&](const Candidate&) { return pre_vote; },
                        [](const Leader&) { return false; },
                        [&](const Follower& role) { return pre_vote && may_grant_pre_vote(context, role); },
                        [&](const Resigned&) { return resigned_refuses ? pre_vote : up_to_date; },
                    },
                    memory.state);
}

// Why `grants` has refused the vote.
VoteRefusal reason_against(const Context& context, const RaftMemory& memory, const VoteRequest& request) {
  const VoteRefusal bound_to_leader = request.pre_vote ? VoteRefusal::shorter_log : VoteRefusal::has_leader;
  const auto of_undecided = [&](ReplicaKey voted, NodeId leader) {
    const bool has_voted = voted.node != kNoNode && context.rules.quorum.votes_once_per_epoch;
    if (!request.pre_vote && has_voted) return VoteRefusal::voted_for_another;
    return leader == kNoNode ? VoteRefusal::shorter_log : bound_to_leader;
  };
  return std::visit(
      overloaded{
          [&](const Unattached& role) { return of_undecided(role.voted, role.leader); },
          [&](const Prospective& role) { return of_undecided(role.voted, role.leader); },
          [&](const Candidate&) { return request.pre_vote ? VoteRefusal::shorter_log : VoteRefusal::is_candidate; },
          [](const Leader&) { return VoteRefusal::has_leader; },
          [&](const Follower& role) {
            const bool may_grant = may_grant_pre_vote(context, role);
            return may_grant ? bound_to_leader : VoteRefusal::has_leader;
          },
          [&](const Resigned&) { return bound_to_leader; },
      },
      memory.state);
}

// False: the voter has answered differently before.
bool record(SmallVec<VoterAnswer, 5>& answers, NodeId from, Vote vote) {
  for (VoterAnswer& answer : answers) {
    if (answer.voter != from) continue;
    if (answer.vote != Vote::unrecorded && answer.vote != vote) return false;
    answer.vote = vote;
  }
  return true;
}

}  // namespace

VoteResponse on_vote(const Context& context, Raft raft, const VoteRequest& request) {
  RaftMemory& memory = raft.memory;
  const auto answer = [&](ErrorCode error, bool granted) {
    return VoteResponse{error, leader_of(memory), memory.epoch, granted};
  };
  const OffsetAndEpoch own = position(raft.disk.log);
  const auto tell = [&](VoteRefusal reason) {
    context.tell(VoteAnswered{request.candidate.node, request.epoch, reason == VoteRefusal::none, request.pre_vote,
                              reason, request.last.epoch, request.last.offset, own.epoch, own.offset});
  };
  if (!is_valid(request)) return answer(ErrorCode::invalid_request, false);
  if (request.epoch < memory.epoch) {
    if (request.candidate.node != kNoNode) tell(VoteRefusal::epoch_has_passed);
    return answer(ErrorCode::fenced_leader_epoch, false);
  }
  if (request.candidate.node == kNoNode) return answer(ErrorCode::invalid_request, false);
  if (request.epoch > memory.epoch) become_unattached(context, raft, request.epoch, kNoNode);
  if (!is_same_replica(request.voter, memory.self)) return answer(ErrorCode::invalid_voter_key, false);
  const bool up_to_date = context.rules.quorum.is_up_to_date(request.last, own);
  const bool granted = grants(context, memory, request, up_to_date);
  const bool is_new = !is_same_replica(voted_of(memory), request.candidate);
  if (granted && !request.pre_vote && is_new) record_vote(context, raft, request.candidate);
  tell(granted ? VoteRefusal::none : reason_against(context, memory, request));
  return answer(ErrorCode::none, granted);
}

bool on_vote_answer(const Context& context, Raft raft, NodeId from, const VoteResponse& answer) {
  if (const auto done = take_common_fields(context, raft, {answer.error, answer.leader, answer.epoch})) return *done;
  const Vote vote = answer.granted ? Vote::granted : Vote::rejected;
  bool consistent = true;
  if (auto* candidate = std::get_if<Candidate>(&raft.memory.state)) {
    consistent = record(candidate->answers, from, vote);
  } else if (auto* prospective = std::get_if<Prospective>(&raft.memory.state)) {
    consistent = record(prospective->answers, from, vote);
  }
  if (!consistent) fail(context, raft, QuorumFault::vote_changed);
  return true;
}

void ask_for_votes(const Context& context, Raft raft, const SmallVec<VoterAnswer, 5>& answers, bool pre_vote) {
  const RaftMemory& memory = raft.memory;
  for (const VoterAnswer& answer : answers) {
    if (answer.vote != Vote::unrecorded || !is_ready(memory, answer.voter)) continue;
    const ReplicaKey* voter = std::find_if(memory.voters.begin(), memory.voters.end(),
                                           [&](const ReplicaKey& key) { return key.node == answer.voter; });
    if (voter == memory.voters.end()) continue;
    ask(context, raft, answer.voter, VoteRequest{memory.self, *voter, memory.epoch, position(raft.disk.log), pre_vote});
  }
}

}  // namespace model
