// What a global observer remembers of the metadata quorum and of its log. Part of History, in KRaft mode only.
#pragma once

#include <cstdint>
#include <vector>

#include "model/facts/facts.h"
#include "model/ids.h"
#include "model/metadata/image.h"
#include "model/metadata/records.h"

namespace model {

struct View;
struct Told;

// A batch of the metadata log: where it stands, who appended it, what is in it.
struct MetadataPlace {
  LeaderEpoch epoch = 0;
  Offset base_offset = 0;
  Offset end = 0;
  LeaderEpoch epoch_before = 0;  // of the batch before it in the log of the leader that appended it
  std::uint64_t content = 0;     // hash of its records
  bool operator==(const MetadataPlace&) const = default;
};

struct MemberHistory {
  std::uint32_t directory = 0;             // the ID of its disk; a member with another disk is another voter
  LeaderEpoch epoch = 0;                   // the highest in which it has been with this disk
  LeaderEpoch voted_in = -1;               // the last epoch in which it voted
  ReplicaKey voted;                        // the first candidate that it voted for in that epoch
  Offset high_watermark = kUnknownOffset;  // the highest that its present process has known
  Incarnation lost_with = 0;               // of a broker: its last process that ended with records of partitions
  // The voters that led or had fetched from the leader when this member began to ask for pre-votes, and have kept their
  // roles since.
  Replicas content_voters;
};

struct ImageAt {
  Offset offset = 0;
  std::uint64_t hash = 0;
};

struct QuorumHistory {
  std::vector<MemberHistory> members;   // by NodeId; empty in ZooKeeper mode
  std::vector<NodeId> leader_of_epoch;  // by epoch: the first member that was named as its leader
  LeaderEpoch highest_led = -1;
  Replicas voters;                       // as last committed
  Voters voter_keys;                     // the same with their disks; empty: no VotersRecord is committed
  std::vector<MetadataPlace> appended;   // each (epoch, base offset) as its leader appended it, in that order
  std::vector<MetadataPlace> committed;  // by offset: below some leader's high watermark
  MetadataImage image;                   // of what is committed
  std::vector<ImageAt> images;           // at the ends of committed batches, by offset
  Offset idle_since = 0;                 // all committed records from here on are no-ops
  Instant changed_at;                    // when the record before `idle_since` was committed
  std::vector<LeaderEpoch> claimed;      // epochs in which a controller began to act
};

QuorumHistory make_quorum_history(const ClusterConfig& config);
void observe_quorum(QuorumHistory& history, const View& view, const Told& told);
void observe_member_start(QuorumHistory& history, NodeId node);

// The process of the broker that has registered, by the record in the teller's log. 0: the log no longer has the
// record.
Incarnation incarnation_of(const View& view, NodeId teller, const BrokerRegistered& registered);

// The broker's machine has lost records of partitions since its registered process began. So that process is gone, and
// its next one is elected nowhere before it has registered.
bool has_lost_since_registration(const View& view, NodeId broker);

// Null: no leader appended it.
const MetadataPlace* find_appended(const QuorumHistory& history, LeaderEpoch epoch, Offset base_offset);
// Null: not known to be committed.
const MetadataPlace* find_committed(const QuorumHistory& history, Offset base_offset);
inline Offset committed_end(const QuorumHistory& history) {
  return history.committed.empty() ? 0 : history.committed.back().end;
}

}  // namespace model
