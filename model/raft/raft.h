// A member of the metadata quorum: Kafka's pull-based Raft (raft/KafkaRaftClient, QuorumState, LeaderState,
// RequestManager; KIP-595). Voters elect a leader and replicate the log from it by Fetch; observers only fetch.
// Each part is a file of its own:
//   raft.cpp           start, stop, dispatch, the poll of each role
//   quorum_state.cpp   roles, their transitions and what they write to disk
//   vote.cpp           Vote, asked and answered
//   quorum_epochs.cpp  BeginQuorumEpoch, EndQuorumEpoch
//   fetch_leader.cpp   fetches answered, the high watermark, check quorum
//   fetch_follower.cpp fetches asked, truncation
//   snapshots.cpp      snapshots made, fetched and deleted
//   peers.cpp          connections: one request at a time to each node, time-outs, back-off
//   appends.cpp        records of the state machine above, batched for the linger time
//   voters.cpp         the voters in force (KIP-853)
// The functions that these files call on each other are in member.h.
//
// A controller or a broker passes its disk and memory to each call. The state machine above the log is the controller
// or the broker that reads the metadata; the functions for it are at the end of this header.
#pragma once

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "model/config.h"
#include "model/ids.h"
#include "model/message.h"
#include "model/metadata/metadata_log.h"
#include "model/step.h"
#include "model/time.h"

namespace model {

// The quorum-state file, written before any message of the state that it describes is sent.
struct ElectionState {
  LeaderEpoch epoch = 0;
  NodeId leader = kNoNode;
  ReplicaKey voted;  // node kNoNode: no vote in this epoch
  FIELDS(epoch, leader, voted);
  bool operator==(const ElectionState&) const = default;
};

struct RaftDisk {
  ElectionState election;
  MetadataLog log;
  std::uint32_t directory = 1;    // counts the node's disks
  std::uint32_t connections = 0;  // port numbers do not repeat across restarts
  Incarnation processes = 0;      // how many processes have run on this node
  FIELDS(election, log, directory, connections, processes);
};

// --- roles ---------------------------------------------------------------------------------------

enum class Vote : std::uint8_t { unrecorded, granted, rejected };
struct VoterAnswer {
  NodeId voter = kNoNode;
  Vote vote = Vote::unrecorded;
  FIELDS(voter, vote);
};

struct Unattached {
  NodeId leader = kNoNode;  // known, but not followed yet
  ReplicaKey voted;
  FIELDS(leader, voted);
};
struct Prospective {  // asks the voters whether it could win an election (KIP-996)
  NodeId leader = kNoNode;
  ReplicaKey voted;
  SmallVec<VoterAnswer, 5> answers;
  std::int32_t retries = 1;  // those of the candidate that it may become
  FIELDS(leader, voted, answers, retries);
};
struct Candidate {
  SmallVec<VoterAnswer, 5> answers;
  std::int32_t retries = 1;  // elections in a row without a winner, for the back-off
  bool backing_off = false;
  FIELDS(answers, retries, backing_off);
};
struct VoterProgress {
  ReplicaKey voter;
  Offset end = kUnknownOffset;  // of its log, as it fetched last
  Instant last_fetch, last_caught_up;
  Offset leader_end_at_fetch = kUnknownOffset;
  bool acknowledged = false;  // it has answered BeginQuorumEpoch
  FIELDS(voter, end, last_fetch, last_caught_up, leader_end_at_fetch, acknowledged);
};
// Records get their offsets when they are prepared. They are appended to the log when the linger time is over.
struct Accumulator {
  Offset next_offset = 0;
  std::vector<MetadataBatch> batches;
  bool lingering = false;
  FIELDS(next_offset, batches, lingering);
};
struct Leader {
  Offset epoch_start = 0;  // of its LeaderChange record
  SmallVec<NodeId, 5> granting;
  SmallVec<VoterProgress, 5> voters;  // itself included
  SmallVec<VoterProgress, 5> observers;
  SmallVec<NodeId, 5> fetched;  // voters that have fetched since the check-quorum timer began
  Accumulator accumulator;
  bool begin_due = true;  // BeginQuorumEpoch is to be sent
  bool resign_requested = false;
  std::optional<ReplicaKey> probed;  // it is added to the voters when it has answered ApiVersions
  std::optional<ReplicaKey> adding;  // the change of the voters that is under way (KIP-853)
  std::optional<ReplicaKey> removing;
  FIELDS(epoch_start, granting, voters, observers, fetched, accumulator, begin_due, resign_requested, probed, adding,
         removing);
};
struct Follower {
  NodeId leader = kNoNode;
  ReplicaKey voted;
  bool has_fetched = false;  // from this leader, in this epoch
  bool fetch_timed_out = false;
  std::optional<OffsetAndEpoch> fetching_snapshot;
  FIELDS(leader, voted, has_fetched, fetch_timed_out, fetching_snapshot);
};
struct Resigned {  // it has led in this epoch, and will not lead in it again
  ReplicaKey voted;
  SmallVec<NodeId, 5> unacknowledged;
  SmallVec<NodeId, 5> preferred_successors;
  FIELDS(voted, unacknowledged, preferred_successors);
};
using QuorumState = std::variant<Unattached, Prospective, Candidate, Leader, Follower, Resigned>;

// --- connections ---------------------------------------------------------------------------------

// To one node. NetworkClient has one request on the wire; RequestManager knows which one it still wants.
struct Peer {
  enum class Link : std::uint8_t { closed, connecting, checking_api_versions, open, backing_off };
  NodeId node = kNoNode;
  Link link = Link::closed;
  std::uint32_t connection = 0;
  std::int32_t failures = 0;         // in a row; raises the reconnect back-off
  std::int32_t failed_connects = 0;  // in a row; raises the time that the next attempt to connect is given
  bool retry_backoff = false;        // RequestManager BACKING_OFF
  bool paced = false;                // that back-off is only the model's, where Kafka would ask again at once
  std::uint32_t awaited = 0;         // the request whose answer RequestManager waits for; 0: none
  bool overdue = false;              // that request is so old that the node may be asked again
  LeaderEpoch asked_in = kNoEpoch;   // the epoch in which it was made
  bool request_timer = false;        // it could not be sent at once, and has a time-out of its own
  std::uint32_t on_wire = 0;         // the request that was sent and is not answered; 0: none
  std::vector<Body> waiting;         // the awaited request, until the connection is open and free; at most one
  FIELDS(node, link, connection, failures, failed_connects, retry_backoff, paced, awaited, overdue, asked_in,
         request_timer, on_wire, waiting);
};
struct ParkedQuorumFetch {
  bool used = false;  // slots are stable: timers name them
  ConnectionId via;
  QuorumFetchRequest request;
  Offset high_watermark = kUnknownOffset;  // when it was parked; the answer after a time-out has it (KAFKA-15100)
  FIELDS(used, via, request, high_watermark);
};

struct RaftMemory {
  bool running = false;
  bool asks = true;  // false: no request is sent, see hold_requests
  ReplicaKey self;   // directory 0 where voters have none
  LeaderEpoch epoch = 0;
  QuorumState state;
  Offset high_watermark = kUnknownOffset;  // kept from role to role, unknown to a new leader
  SmallVec<Peer, 4> peers;
  SmallVec<ParkedQuorumFetch, 4> parked;
  std::uint32_t requests = 0;         // numbers them
  Voters voters;                      // in force
  Offset voters_at = kUnknownOffset;  // offset of the VotersRecord that names them; unknown: this log has none
  bool election_expired = false;      // the election timer has run out and was not armed since
  Offset appended_to = 0;             // a leader's log is flushed up to here when its next step begins
  bool parked_may_complete = false;   // the log or the high watermark has moved since the last look at parked fetches
  Instant snapshot_interval_began;    // when the process started, or last made or loaded a snapshot
  bool shutting_down = false;
  bool shutdown_over = false;
  FIELDS(running, asks, self, epoch, state, high_watermark, peers, parked, requests, voters, voters_at,
         election_expired, appended_to, parked_may_complete, snapshot_interval_began, shutting_down, shutdown_over);
};

// A node's raft member, for the length of a call.
struct Raft {
  NodeId id;
  RaftDisk& disk;
  RaftMemory& memory;
};

// --- inputs --------------------------------------------------------------------------------------

void start_raft(const Context& context, Raft raft);  // QuorumState.initialize
// Messages, connections and timers of ChannelKind::quorum and TimerKind::quorum_*.
void on_raft_request(const Context& context, Raft raft, const ConnectionId& via, const Body& body);
void on_raft_answer(const Context& context, Raft raft, const ConnectionId& via, const Body& body);
void on_raft_connected(const Context& context, Raft raft, const ConnectionId& via);
void on_raft_disconnected(const Context& context, Raft raft, const ConnectionId& via);
bool on_raft_timer(const Context& context, Raft raft, TimerKey key);  // false: not raft's
// Does the work of the present role: sends requests, appends records, may change the role (KafkaRaftClient.poll).
// Called after every input of the node, when the state machine above has read what was committed.
void poll_raft(const Context& context, Raft raft);
// A starting process makes requests before the thread that sends them runs. They wait between these two calls.
void hold_requests(Raft raft);
void let_requests_go(const Context& context, Raft raft);
// SIGTERM: a leader resigns and tells its voters (KafkaRaftClient.shutdown). `shutdown_over` is set when they know, or
// after controller.quorum.request.timeout.ms.
void begin_raft_shutdown(const Context& context, Raft raft);

// --- for the state machine above -----------------------------------------------------------------

// How far the state machine has read, and the last leadership that it was told of (KafkaRaftClient.ListenerContext).
struct RaftListener {
  Offset next_offset = 0;
  LeaderEpoch epoch = -1;
  NodeId leader = kNoNode;
  FIELDS(next_offset, epoch, leader);
};
// The next committed batch at listener.next_offset; null: none, or it lies before the log's start (load_next).
const MetadataBatch* next_committed(const Raft& raft, const RaftListener& listener);
// The snapshot to load because the log begins beyond listener.next_offset; null: none.
const Snapshot* snapshot_to_load(const Raft& raft, const RaftListener& listener);
// A change of leadership that the listener has not been told of (maybeFireLeaderChange). The listener learns that its
// own node leads only after it has read everything up to the LeaderChange record of that epoch. A resigned member tells
// no changes.
struct LeaderNotice {
  LeaderEpoch epoch = 0;
  NodeId leader = kNoNode;
};
std::optional<LeaderNotice> take_leader_change(const Raft& raft, RaftListener& listener);

// Makes a batch of the records, which is appended when the linger time is over. Returns the offset of the last record,
// or nullopt if the node does not lead in `epoch` (NotLeaderException).
std::optional<Offset> prepare_append(const Context& context, Raft raft, LeaderEpoch epoch,
                                     const SmallVec<MetadataRecord, 1>& records);
Offset next_append_offset(const Raft& raft);  // the offset that a leader would give the next record
// The leader resigns at its next poll. Has no effect if the node does not lead in `epoch`.
void resign(const Context& context, Raft raft, LeaderEpoch epoch);
// Adds or removes one voter (KIP-853). Returns `none` if the record is on its way; the change is over when it is
// committed. Otherwise the change is refused: request_timed_out (not possible now), unsupported_version (kraft.version
// is 0), duplicate_voter, or voter_not_found, also for the only voter. A fact tells the reason.
// A new voter has to answer ApiVersions first, so a fact may still refuse it after add_voter has returned `none`.
ErrorCode add_voter(const Context& context, Raft raft, ReplicaKey voter);
ErrorCode remove_voter(const Context& context, Raft raft, ReplicaKey voter);
// Makes a snapshot of everything below image.offset, which must not be above the high watermark. Retention may then
// delete the log before it.
void make_snapshot(const Context& context, Raft raft, const MetadataImage& image);
// Makes a snapshot if metadata.log.max.record.bytes.between.snapshots were written since the latest one, or
// metadata.log.max.snapshot.interval.ms have passed (image/publisher/SnapshotGenerator.publishLogDelta). Every process
// that reads the log does so when it has read something new.
void make_snapshot_if_due(const Context& context, Raft raft, const MetadataImage& image);

// --- views ---------------------------------------------------------------------------------------

NodeId leader_of(const RaftMemory& memory);  // as far as this member knows; the member itself while it leads
ReplicaKey voted_of(const RaftMemory& memory);
bool is_voter(const Context& context, const Raft& raft);
struct LoggedVoters {
  Voters voters;
  Offset at = kUnknownOffset;  // of their VotersRecord; unknown: they come from a snapshot or the configuration
};
LoggedVoters logged_voters(const ClusterConfig& config, const MetadataLog& log);
Voters voters_of(const ClusterConfig& config, const MetadataLog& log);  // in force
inline bool is_leader(const RaftMemory& memory) { return std::holds_alternative<Leader>(memory.state); }

}  // namespace model
