// What a real client or tool may ask a broker about the cluster: part of model/message.h. One message stands for
// Metadata, DescribeConfigs, ListPartitionReassignments and ListGroups, which all read only the broker's memory.
#pragma once

#include <vector>

#include "model/data/znode.h"
#include "model/errors.h"
#include "model/facts/group_facts.h"
#include "model/ids.h"

namespace model {

struct DescribeRequest {
  std::vector<TopicId> topics{};
  FIELDS(topics);
};
struct DescribedPartition {
  ErrorCode error = ErrorCode::none;
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch = kNoEpoch;
  Replicas isr{};
  ReplicaAssignment assignment{};  // in ZooKeeper mode, only the controller knows `adding` and `removing`
  FIELDS(error, leader, leader_epoch, isr, assignment);
};
struct DescribedTopic {
  TopicId topic{};
  TopicSettings settings{};
  std::vector<DescribedPartition> partitions{};  // by number; empty: the broker does not know the topic
  FIELDS(topic, settings, partitions);
};
struct DescribeResponse {
  NodeId controller = kNoNode;  // where administrative requests should go
  Brokers brokers{};
  std::vector<DescribedTopic> topics{};
  FIELDS(controller, brokers, topics);
};

}  // namespace model
