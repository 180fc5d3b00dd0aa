// The messages that only KRaft mode has. message.h has all other messages, and the variant that holds any message.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "model/errors.h"
#include "model/ids.h"
#include "model/metadata/metadata_log.h"
#include "model/time.h"

namespace model {

// --- the metadata quorum (KIP-595, KIP-630, KIP-853) ---------------------------------------------

struct VoteRequest {
  ReplicaKey candidate;
  ReplicaKey voter;  // the voter that it is sent to; directory 0: any disk of that node
  LeaderEpoch epoch = 0;
  OffsetAndEpoch last;  // position of the candidate's log
  bool pre_vote = false;
  FIELDS(candidate, voter, epoch, last, pre_vote);
};
struct VoteResponse {
  ErrorCode error = ErrorCode::none;
  NodeId leader = kNoNode;  // leader and epoch as the answering node knows them
  LeaderEpoch epoch = 0;
  bool granted = false;
  FIELDS(error, leader, epoch, granted);
};
struct BeginQuorumEpochRequest {
  NodeId leader = kNoNode;
  LeaderEpoch epoch = 0;
  ReplicaKey voter;
  FIELDS(leader, epoch, voter);
};
struct BeginQuorumEpochResponse {
  ErrorCode error = ErrorCode::none;
  NodeId leader = kNoNode;
  LeaderEpoch epoch = 0;
  FIELDS(error, leader, epoch);
};
struct EndQuorumEpochRequest {
  NodeId leader = kNoNode;
  LeaderEpoch epoch = 0;
  SmallVec<NodeId, 2> preferred;  // successors, the best first
  FIELDS(leader, epoch, preferred);
};
struct EndQuorumEpochResponse {
  ErrorCode error = ErrorCode::none;
  NodeId leader = kNoNode;
  LeaderEpoch epoch = 0;
  FIELDS(error, leader, epoch);
};
struct QuorumFetchRequest {  // Fetch of the metadata log
  ReplicaKey replica;
  LeaderEpoch current_leader_epoch = 0;
  Offset fetch_offset = 0;
  LeaderEpoch last_fetched_epoch = 0;
  Duration max_wait;
  Offset high_watermark = kUnknownOffset;  // KIP-1166
  FIELDS(replica, current_leader_epoch, fetch_offset, last_fetched_epoch, max_wait, high_watermark);
};
struct QuorumFetchResponse {
  ErrorCode error = ErrorCode::none;
  NodeId leader = kNoNode;
  LeaderEpoch epoch = 0;
  Offset high_watermark = kUnknownOffset;
  Offset log_start = 0;
  std::optional<OffsetAndEpoch> diverging;
  std::optional<OffsetAndEpoch> snapshot;  // the follower has to fetch this snapshot
  std::vector<MetadataBatch> records;
  FIELDS(error, leader, epoch, high_watermark, log_start, diverging, snapshot, records);
};
struct FetchSnapshotRequest {
  ReplicaKey replica;
  LeaderEpoch current_leader_epoch = 0;
  OffsetAndEpoch id;
  FIELDS(replica, current_leader_epoch, id);
};
struct FetchSnapshotResponse {  // has the whole snapshot
  ErrorCode error = ErrorCode::none;
  NodeId leader = kNoNode;
  LeaderEpoch epoch = 0;
  std::vector<Snapshot> snapshot;  // one, unless there is an error
  FIELDS(error, leader, epoch, snapshot);
};

// --- broker to the active controller of KRaft mode (KIP-631) -------------------------------------

struct BrokerRegistrationRequest {
  NodeId broker = kNoNode;
  Incarnation incarnation = 0;
  BrokerEpoch previous_broker_epoch = -1;  // of the last process, if that ended by a controlled shutdown (KIP-966)
  std::uint32_t directory = 1;             // id of the disk with its logs; a new disk has a new one
  FIELDS(broker, incarnation, previous_broker_epoch, directory);
};
struct BrokerRegistrationResponse {
  ErrorCode error = ErrorCode::none;
  BrokerEpoch broker_epoch = -1;
  FIELDS(error, broker_epoch);
};
struct BrokerHeartbeatRequest {
  NodeId broker = kNoNode;
  BrokerEpoch broker_epoch = -1;
  Offset current_metadata_offset = kUnknownOffset;  // the last one of the published image, inclusive
  bool want_fence = false;
  bool want_shut_down = false;
  FIELDS(broker, broker_epoch, current_metadata_offset, want_fence, want_shut_down);
};
struct BrokerHeartbeatResponse {
  ErrorCode error = ErrorCode::none;
  bool is_caught_up = false;
  bool is_fenced = true;
  bool should_shut_down = false;
  FIELDS(error, is_caught_up, is_fenced, should_shut_down);
};

// The broker's logs of these partitions are on another disk than the metadata says (KIP-858).
struct AssignReplicasToDirsRequest {
  NodeId broker = kNoNode;
  BrokerEpoch broker_epoch = -1;  // by the metadata
  std::uint32_t directory = 1;
  SmallVec<PartitionId, 2> partitions;
  FIELDS(broker, broker_epoch, directory, partitions);
};
struct AssignReplicasToDirsResponse {
  ErrorCode error = ErrorCode::none;
  FIELDS(error);
};

}  // namespace model
