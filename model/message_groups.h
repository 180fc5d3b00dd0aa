// The messages of the classic group protocol and of commits: part of model/message.h.
#pragma once

#include <string>
#include <vector>

#include "model/data/group_records.h"
#include "model/errors.h"

namespace model {

// A group's coordinator leads the partition that keeps the group's offsets (GroupCoordinator.partitionFor).
struct FindCoordinatorRequest {
  PartitionId offsets{};  // the partition with the group's offsets, in place of the group's name
  FIELDS(offsets);
};
struct FindCoordinatorResponse {
  ErrorCode error = ErrorCode::none;
  NodeId coordinator = kNoNode;
  FIELDS(error, coordinator);
};

// A consumer that calls assign() has neither a generation nor a member id.
struct GroupSender {
  PartitionId offsets{};
  GroupId group{};
  Generation generation = kNoGeneration;
  MemberId member{};
  std::string group_instance_id{};
  FIELDS(offsets, group, generation, member, group_instance_id);
};
struct JoinGroupRequest {
  GroupSender from{};
  Duration session_timeout{};
  Duration rebalance_timeout{};
  std::string subscription{};
  std::vector<std::string> protocols{};
  std::string client_id{};
  FIELDS(from, session_timeout, rebalance_timeout, subscription, protocols, client_id);
};
struct JoinGroupResponse {
  ErrorCode error = ErrorCode::none;
  MemberId member{};
  Generation generation = kNoGeneration;
  MemberId leader{};
  std::vector<MemberMetadata> members{};  // only the leader gets them
  std::string protocol{};
  std::string leader_name{};   // the instance id or client id with which Kafka begins the leader's id
  MemberId replaced_leader{};  // the member is the new process of this static leader, and must not assign (KIP-814)
  FIELDS(error, member, generation, leader, members, protocol, leader_name, replaced_leader);
};
struct MemberAssignment {
  MemberId member{};
  std::string assignment{};
  FIELDS(member, assignment);
};
struct SyncGroupRequest {
  GroupSender from{};
  std::vector<MemberAssignment> assignments{};  // only the leader has any
  std::string protocol{};                       // empty: the coordinator does not check it
  FIELDS(from, assignments, protocol);
};
struct SyncGroupResponse {
  ErrorCode error = ErrorCode::none;
  std::string assignment{};
  std::string protocol{};
  FIELDS(error, assignment, protocol);
};
struct HeartbeatRequest {
  GroupSender from{};
  FIELDS(from);
};
struct HeartbeatResponse {
  ErrorCode error = ErrorCode::none;
  FIELDS(error);
};
struct LeaveGroupRequest {
  GroupSender from{};
  FIELDS(from);
};
struct LeaveGroupResponse {
  ErrorCode error = ErrorCode::none;
  FIELDS(error);
};
struct OffsetFetchRequest {
  GroupSender from{};
  FIELDS(from);
};
struct OffsetFetchResponse {
  ErrorCode error = ErrorCode::none;
  std::vector<CommittedOffset> offsets{};  // all of the group's, by partition
  FIELDS(error, offsets);
};
struct OffsetCommitRequest {
  GroupSender from{};
  std::vector<CommittedOffset> offsets{};
  FIELDS(from, offsets);
};
struct OffsetCommitResponse {
  ErrorCode error = ErrorCode::none;
  bool lacks_group = false;  // Kafka's error then depends on the request's version
  FIELDS(error, lacks_group);
};

}  // namespace model
