// The voters in force, and how they change, one at a time (KIP-853, KRaftControlRecordStateMachine). They are named by
// the last VotersRecord in the log, committed or not. Without one they are those of the configuration.
#include <algorithm>
#include <optional>
#include <utility>

#include "model/base/ensure.h"
#include "model/raft/member.h"
#include "model/rules/rules.h"

namespace model {
namespace {

constexpr std::uint32_t kFirstDirectory = 1;
constexpr Duration kCaughtUpWithin = seconds(3'600);

LoggedVoters find_in(const MetadataLog& log) {
  for (std::size_t i = log.batches.size(); i > 0; --i) {
    const MetadataBatch& batch = log.batches[i - 1];
    for (std::size_t r = batch.records.size(); r > 0; --r) {
      const auto* record = std::get_if<VotersRecord>(&batch.records[r - 1]);
      if (record != nullptr) return {record->voters, batch.base_offset + static_cast<Offset>(r - 1)};
    }
  }
  const Snapshot* latest = latest_snapshot(log);
  return latest != nullptr ? LoggedVoters{latest->voters, kUnknownOffset} : LoggedVoters{};
}

Voters configured(const ClusterConfig& config, std::uint32_t directory) {
  Voters voters;
  for (const NodeId voter : config.voters) voters.push_back({voter, directory});
  return voters;
}

// LeaderState.updateVoterStates: the leader keeps what it knows of a replica when that replica becomes a voter or an
// observer.
void regroup(Leader& leader, const Voters& voters) {
  SmallVec<VoterProgress, 5> next;
  for (const ReplicaKey voter : voters) {
    VoterProgress progress;
    for (auto* among : {&leader.voters, &leader.observers}) {
      if (VoterProgress* known = find(*among, voter)) {
        progress = *known;
        among->erase(known);
      }
    }
    progress.voter = voter;
    next.push_back(progress);
  }
  for (const VoterProgress& former : leader.voters) leader.observers.push_back(former);
  leader.voters = std::move(next);
}

bool contains(const Voters& voters, NodeId node) {
  return std::any_of(voters.begin(), voters.end(), [node](const ReplicaKey& voter) { return voter.node == node; });
}

ErrorCode error_of(VoterChangeRefusal reason) {
  switch (reason) {
    case VoterChangeRefusal::not_leader:
      return ErrorCode::not_leader_or_follower;
    case VoterChangeRefusal::change_under_way:
    case VoterChangeRefusal::nothing_committed:
    case VoterChangeRefusal::is_lagging:
    case VoterChangeRefusal::is_unreachable:
      return ErrorCode::request_timed_out;
    case VoterChangeRefusal::kraft_version:
      return ErrorCode::unsupported_version;
    case VoterChangeRefusal::is_voter:
      return ErrorCode::duplicate_voter;
    case VoterChangeRefusal::is_not_voter:
    case VoterChangeRefusal::is_only_voter:
      return ErrorCode::voter_not_found;
  }
  return ErrorCode::none;
}

// The checks that AddVoterHandler and RemoveVoterHandler have in common.
std::optional<VoterChangeRefusal> reason_against_change(const Context& context, const RaftMemory& memory) {
  const auto* leader = std::get_if<Leader>(&memory.state);
  if (leader == nullptr) return VoterChangeRefusal::not_leader;
  if (leader->probed || leader->adding || leader->removing) return VoterChangeRefusal::change_under_way;
  if (memory.high_watermark == kUnknownOffset) return VoterChangeRefusal::nothing_committed;
  if (context.config.quorum.kraft_version == 0) return VoterChangeRefusal::kraft_version;
  if (memory.voters_at >= memory.high_watermark) return VoterChangeRefusal::change_under_way;
  return std::nullopt;
}

// LeaderState.isReplicaCaughtUp: the replica has fetched lately, and has once reached the end of the log.
bool has_caught_up(const Context& context, Leader& leader, ReplicaKey key) {
  const VoterProgress* progress = find(leader.observers, key);
  return progress != nullptr && progress->last_caught_up != kNever &&
         !context.clock.has_elapsed(progress->last_fetch, kCaughtUpWithin);
}

std::optional<VoterChangeRefusal> reason_against_adding(const Context& context, RaftMemory& memory, ReplicaKey voter) {
  if (const auto reason = reason_against_change(context, memory)) return reason;
  if (contains(memory.voters, voter.node)) return VoterChangeRefusal::is_voter;
  if (!is_ready(memory, voter.node)) return VoterChangeRefusal::is_unreachable;
  return std::nullopt;
}

std::optional<VoterChangeRefusal> reason_against_removing(const Context& context, const RaftMemory& memory,
                                                          ReplicaKey voter) {
  if (const auto reason = reason_against_change(context, memory)) return reason;
  const bool is_voter = std::any_of(memory.voters.begin(), memory.voters.end(),
                                    [&](const ReplicaKey& key) { return is_same_replica(key, voter); });
  if (!is_voter) return VoterChangeRefusal::is_not_voter;
  if (memory.voters.size() == 1) return VoterChangeRefusal::is_only_voter;  // VoterSet.removeVoter
  return std::nullopt;
}

ErrorCode refuse(const Context& context, ReplicaKey voter, bool adds, VoterChangeRefusal reason) {
  const ErrorCode error = error_of(reason);
  context.tell(VoterChangeRefused{voter.node, adds, error, reason});
  return error;
}

}  // namespace

Voters voters_of(const ClusterConfig& config, const MetadataLog& log) { return logged_voters(config, log).voters; }

Voters first_voters(const ClusterConfig& config) { return configured(config, kFirstDirectory); }

bool is_voter(const Context&, const Raft& raft) {
  const Voters& voters = raft.memory.voters;
  return std::any_of(voters.begin(), voters.end(),
                     [&](const ReplicaKey& voter) { return is_same_replica(voter, raft.memory.self); });
}

LoggedVoters logged_voters(const ClusterConfig& config, const MetadataLog& log) {
  LoggedVoters found = config.quorum.kraft_version > 0 ? find_in(log) : LoggedVoters{};
  if (found.voters.empty()) found.voters = configured(config, 0);
  return found;
}

void find_voters(const Context& context, Raft raft) {
  const LoggedVoters found = logged_voters(context.config, raft.disk.log);
  raft.memory.voters = found.voters;
  raft.memory.voters_at = found.at;
}

void take_voters(const Context& context, Raft raft, const Voters& voters, Offset at) {
  const bool was_alone = raft.memory.voters.size() == 1;
  raft.memory.voters = voters;
  raft.memory.voters_at = at;
  if (auto* leader = std::get_if<Leader>(&raft.memory.state)) regroup(*leader, voters);
  // Kafka's timer also runs for the only voter, which ignores it (LeaderState.timeUntilCheckQuorumExpires).
  if (was_alone && is_leader(raft.memory)) arm_check_quorum(context, raft);
}

void finish_voter_change(const Context& context, Raft raft) {
  Leader& leader = std::get<Leader>(raft.memory.state);
  if (raft.memory.voters_at >= raft.memory.high_watermark) return;
  if (!is_voter(context, raft)) leader.resign_requested = true;  // it has removed itself
  leader.adding.reset();
  leader.removing.reset();
}

ErrorCode add_voter(const Context& context, Raft raft, ReplicaKey voter) {
  if (const auto reason = reason_against_adding(context, raft.memory, voter)) {
    return refuse(context, voter, true, *reason);
  }
  std::get<Leader>(raft.memory.state).probed = voter;
  ask(context, raft, voter.node, ApiVersionsRequest{});
  return ErrorCode::none;
}

void on_new_voter_answer(const Context& context, Raft raft, NodeId from) {
  auto* leader = std::get_if<Leader>(&raft.memory.state);
  if (leader == nullptr || !leader->probed || leader->probed->node != from) return;
  const ReplicaKey voter = *std::exchange(leader->probed, std::nullopt);
  if (!has_caught_up(context, *leader, voter)) {
    refuse(context, voter, true, VoterChangeRefusal::is_lagging);
    return;
  }
  Voters voters = raft.memory.voters;
  voters.push_back(voter);
  leader->adding = voter;
  append_control(context, raft, VotersRecord{voters});
}

void give_up_silent_voter(const Context& context, Raft raft) {
  std::optional<ReplicaKey>& probed = std::get<Leader>(raft.memory.state).probed;
  if (!probed || is_awaited(raft.memory, probed->node)) return;
  refuse(context, *std::exchange(probed, std::nullopt), true, VoterChangeRefusal::is_unreachable);
}

ErrorCode remove_voter(const Context& context, Raft raft, ReplicaKey voter) {
  if (const auto reason = reason_against_removing(context, raft.memory, voter)) {
    return refuse(context, voter, false, *reason);
  }
  Voters voters = raft.memory.voters;
  voters.erase(
      std::find_if(voters.begin(), voters.end(), [&](const ReplicaKey& key) { return is_same_replica(key, voter); }));
  std::get<Leader>(raft.memory.state).removing = voter;
  append_control(context, raft, VotersRecord{voters});
  return ErrorCode::none;
}

}  // namespace model
