// The functions that the parts of a raft member call on each other. Other code uses raft.h.
#pragma once

#include <optional>

#include "model/base/small_vec.h"
#include "model/ids.h"
#include "model/message.h"
#include "model/raft/raft.h"
#include "model/step.h"

namespace model {

// --- quorum_state.cpp ----------------------------------------------------------------------------
// Every transition forgets the requests that were made before it, and a fact tells it. It is written to disk first,
// except for Prospective and Resigned, which are only in memory. An illegal transition ends the process, as in Kafka.

// In a new epoch the member has not voted yet. `leader`: known, although it cannot be reached.
void become_unattached(const Context& context, Raft raft, LeaderEpoch epoch, NodeId leader);
void become_follower(const Context& context, Raft raft, LeaderEpoch epoch, NodeId leader);
void become_prospective(const Context& context, Raft raft);
void become_candidate(const Context& context, Raft raft);  // in the next epoch, with its own vote
void become_leader(const Context& context, Raft raft);
void become_resigned(const Context& context, Raft raft, const SmallVec<NodeId, 5>& successors);
void begin_election(const Context& context, Raft raft);  // Prospective, or without pre-votes Candidate
// Stores a vote that was granted in this epoch. The election timer begins again.
void record_vote(const Context& context, Raft raft, ReplicaKey candidate);
void take_role_from_disk(const Context& context, Raft raft);  // QuorumState.initialize

// Takes the leader and the epoch from a message (KafkaRaftClient.maybeTransition). False: they contradict what this
// member knows, and the process ends.
bool learn(const Context& context, Raft raft, NodeId leader, LeaderEpoch epoch);
void fail(const Context& context, Raft raft, QuorumFault fault);
// Disarms a timer, even if it was armed earlier in this step.
void disarm(const Context& context, TimerKey key);

bool is_same_replica(ReplicaKey a, ReplicaKey b);  // a directory of 0 equals any other
std::int32_t majority_of(const Context& context, const RaftMemory& memory);
// So many voters have rejected that a majority is out of reach.
bool has_lost(const SmallVec<VoterAnswer, 5>& answers, std::int32_t majority);
VoterProgress* find(SmallVec<VoterProgress, 5>& among, ReplicaKey replica);  // null: not among them
bool is_only_voter(const RaftMemory& memory);
bool has_remote_leader(const RaftMemory& memory);
std::int32_t count(const SmallVec<VoterAnswer, 5>& answers, Vote vote);

// --- peers.cpp -----------------------------------------------------------------------------------

bool is_ready(const RaftMemory& memory, NodeId node);  // may be asked
// Delays the next request to `node` by the retry back-off, where Kafka would repeat it as fast as the network allows.
// This saves events. The node does not count as backing off.
void pace(const Context& context, Raft raft, NodeId node);
bool is_backing_off(const RaftMemory& memory, NodeId node);
bool is_awaited(const RaftMemory& memory, NodeId node);  // a request to the node may still be answered in time
bool is_overdue(const RaftMemory& memory, NodeId node);
void ask(const Context& context, Raft raft, NodeId node, Body body);
void forget_requests(const Context& context, Raft raft);  // RequestManager.resetAll
// A configured voter to ask for the leader; kNoNode: none may be asked now. There is none while any request is in
// flight, since two fetches for the same offset would return the same records twice.
NodeId find_bootstrap_voter(const Context& context, Raft raft);
void on_peer_timer(const Context& context, Raft raft, TimerKey key);
// What all answers have in common.
struct CommonFields {
  ErrorCode error = ErrorCode::none;
  NodeId leader = kNoNode;
  LeaderEpoch epoch = 0;
};
// Takes these fields first (maybeHandleCommonResponse). Returns nullopt if the caller has to take the rest of the
// answer. Otherwise the answer is done: true if the node may be asked again at once, false for a back-off. The
// functions below that take an answer return the same.
std::optional<bool> take_common_fields(const Context& context, Raft raft, const CommonFields& common);

// --- vote.cpp ------------------------------------------------------------------------------------

VoteResponse on_vote(const Context& context, Raft raft, const VoteRequest& request);
bool on_vote_answer(const Context& context, Raft raft, NodeId from, const VoteResponse& answer);
void ask_for_votes(const Context& context, Raft raft, const SmallVec<VoterAnswer, 5>& answers, bool pre_vote);

// --- quorum_epochs.cpp ---------------------------------------------------------------------------

BeginQuorumEpochResponse on_begin_epoch(const Context& context, Raft raft, const BeginQuorumEpochRequest& request);
bool on_begin_epoch_answer(const Context& context, Raft raft, NodeId from, const BeginQuorumEpochResponse& answer);
EndQuorumEpochResponse on_end_epoch(const Context& context, Raft raft, const EndQuorumEpochRequest& request);
bool on_end_epoch_answer(const Context& context, Raft raft, NodeId from, const EndQuorumEpochResponse& answer);
void send_begin_epoch(const Context& context, Raft raft);
void send_end_epoch(const Context& context, Raft raft);
// How long the successor at `position` of `count` waits before it stands for election
// (strictExponentialElectionBackoffMs).
Duration successor_delay(Duration backoff_max, std::size_t position, std::size_t count);
SmallVec<NodeId, 5> successors_of(const Leader& leader, NodeId self);  // the best first

// --- fetch_leader.cpp ----------------------------------------------------------------------------

// The error for a request that only a leader may answer; `none` if this member leads in `epoch`.
ErrorCode check_leader_request(const RaftMemory& memory, LeaderEpoch epoch);
void on_fetch(const Context& context, Raft raft, const ConnectionId& via, const QuorumFetchRequest& request);
void on_fetch_wait_over(const Context& context, Raft raft, std::uint32_t slot);
void complete_parked(const Context& context, Raft raft);
void fail_parked(const Context& context, Raft raft);
void forget_parked(const Context& context, Raft raft, const ConnectionId& via);
void update_high_watermark(const Context& context, Raft raft);  // of a leader
void set_high_watermark(const Context& context, Raft raft, Offset offset);
void heard_from_voter(const Context& context, Raft raft, ReplicaKey voter);  // for check quorum
void arm_check_quorum(const Context& context, Raft raft);

// --- fetch_follower.cpp --------------------------------------------------------------------------

void arm_fetch_timeout(const Context& context);
void fetch_from(const Context& context, Raft raft, NodeId node);
void fetch_from_anybody(const Context& context, Raft raft);
void poll_follower(const Context& context, Raft raft, const Follower& follower);
bool on_fetch_answer(const Context& context, Raft raft, NodeId from, const QuorumFetchResponse& answer);
bool on_snapshot_answer(const Context& context, Raft raft, NodeId from, const FetchSnapshotResponse& answer);
void move_follower_high_watermark(const Context& context, Raft raft, Offset leaders);
void flush_if_voter(const Context& context, Raft raft);

// --- snapshots.cpp -------------------------------------------------------------------------------

FetchSnapshotResponse on_fetch_snapshot(const Context& context, Raft raft, const FetchSnapshotRequest& request);
void load_snapshot(const Context& context, Raft raft, const Snapshot& snapshot);
void clean_snapshots(const Context& context, Raft raft);

// --- appends.cpp ---------------------------------------------------------------------------------

void append_epoch_start(const Context& context, Raft raft);  // the LeaderChange record, with the voters if need be
void drain(const Context& context, Raft raft);               // appends the prepared batches, unless they linger
void flush_appended(Raft raft);
void append_control(const Context& context, Raft raft, const MetadataRecord& record);
// Appends a batch to the log. If it has a VotersRecord, the new voters are in force at once.
void append_batch(const Context& context, Raft raft, MetadataBatch batch);

// --- voters.cpp ----------------------------------------------------------------------------------

void find_voters(const Context& context, Raft raft);  // reads them from the log after it was cut or replaced
void take_voters(const Context& context, Raft raft, const Voters& voters, Offset at);
// AddVoterHandler.handleApiVersionsResponse: adds the node that the leader has asked, if the node has caught up.
void on_new_voter_answer(const Context& context, Raft raft, NodeId from);
void give_up_silent_voter(const Context& context, Raft raft);  // if the leader's request to a new voter has failed
void finish_voter_change(const Context& context, Raft raft);   // if it is committed
Voters first_voters(const ClusterConfig& config);              // with the directories that they were formatted with

}  // namespace model
