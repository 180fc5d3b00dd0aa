// What a group coordinator writes to __consumer_offsets (OffsetCommitValue, GroupMetadataValue). These are the only
// records that have a content in the model.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "model/base/value.h"
#include "model/ids.h"
#include "model/time.h"

namespace model {

using Generation = std::int32_t;
inline constexpr Generation kNoGeneration = -1;

// Kafka's member id is the client id and a UUID. Here the coordinator's epoch and a counter make the id unique.
struct MemberId {
  NodeId client = kNoNode;  // kNoNode: the client has no id yet
  LeaderEpoch leader_epoch = 0;
  std::int32_t number = 0;
  FIELDS(client, leader_epoch, number);
  auto operator<=>(const MemberId&) const = default;
};

// The coordinator only compares, stores and forwards the subscription and the assignment.
struct MemberMetadata {
  MemberId id{};
  std::string group_instance_id{};  // empty: a dynamic member
  Duration session_timeout{}, rebalance_timeout{};
  std::string subscription{}, assignment{};
  std::vector<std::string> protocols{};  // its assignors, the preferred one first; modelled members name none
  std::string client_id{};               // of a real member
  FIELDS(id, group_instance_id, session_timeout, rebalance_timeout, subscription, assignment, protocols, client_id);
  bool operator==(const MemberMetadata&) const = default;
};

struct CommittedOffset {
  PartitionId partition{};
  LeaderEpoch leader_epoch = kNoEpoch;  // of the record before the offset
  Offset offset = kUnknownOffset;
  std::int32_t metadata = 0;  // stands for the text of a real client; 0: none
  FIELDS(partition, leader_epoch, offset, metadata);
  bool operator==(const CommittedOffset&) const = default;
};

// A commit, or a generation of a group.
struct GroupRecord {
  Offset offset = 0;  // in the log
  GroupId group{};
  // A commit lists only the offsets that differ from the group's earlier records. A log loses only its end, so the
  // earlier records are always there.
  std::vector<CommittedOffset> offsets{};
  Generation generation = kNoGeneration;  // kNoGeneration: a commit
  std::vector<MemberMetadata> members{};  // the leader comes first
  std::string protocol{};
  FIELDS(offset, group, offsets, generation, members, protocol);
  bool operator==(const GroupRecord&) const = default;
};

}  // namespace model
