// The state of a cluster in KRaft mode (image/MetadataImage, controller/ReplicationControlManager,
// ClusterControlManager). It follows from the records of the metadata log alone. Controllers, brokers and the observer
// of a run each replay the log into an image. Images at the same offset are equal.
#pragma once

#include <cstdint>
#include <vector>

#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "model/config.h"
#include "model/data/znode.h"
#include "model/ids.h"
#include "model/metadata/partition_table.h"
#include "model/metadata/records.h"
#include "model/metadata/topic_table.h"

namespace model {

struct BrokerRegistration {
  NodeId broker = kNoNode;
  Incarnation incarnation = 0;
  BrokerEpoch broker_epoch = -1;
  Offset registered_at = kUnknownOffset;  // offset of its RegisterBroker record, which it must read to be unfenced
  bool fenced = true;
  bool in_controlled_shutdown = false;
  std::uint32_t directory = 1;
  FIELDS(broker, incarnation, broker_epoch, registered_at, fenced, in_controlled_shutdown, directory);
  bool operator==(const BrokerRegistration&) const = default;
};
struct ControllerRegistration {
  NodeId controller = kNoNode;
  Incarnation incarnation = 0;
  FIELDS(controller, incarnation);
  bool operator==(const ControllerRegistration&) const = default;
};

struct MetadataImage {
  Offset offset = 0;                        // the image has every record below it
  SmallVec<BrokerRegistration, 4> brokers;  // registered ones, by NodeId
  SmallVec<ControllerRegistration, 4> controllers;
  TopicTable topics;                  // by TopicId
  PartitionTable partitions;          // by PartitionId
  std::int16_t metadata_version = 0;  // 0: the log holds no bootstrap records yet
  std::int16_t eligible_leader_replicas_version = 0;
  std::int32_t data_records = 0;  // how many records it has, control records not counted
  FIELDS(offset, brokers, controllers, topics, partitions, metadata_version, eligible_leader_replicas_version,
         data_records);
  bool operator==(const MetadataImage&) const = default;
};

MetadataImage empty_image(const ClusterConfig& config);

// Applies one record, whose offset must be image.offset. Returns false if the record contradicts the state: it names
// another broker epoch, or an unknown broker or partition. Then only the offset of the image changes, and a real
// process would exit.
[[nodiscard]] bool replay(MetadataImage& image, const MetadataRecord& record, Offset offset);

// Null: not registered.
const BrokerRegistration* find_broker(const MetadataImage& image, NodeId broker);
BrokerRegistration* find_broker(MetadataImage& image, NodeId broker);
// Registered, unfenced and not in controlled shutdown: may lead, may be in an ISR (KIP-841).
bool is_active(const MetadataImage& image, NodeId broker);
Brokers active_brokers(const MetadataImage& image);  // in the order of ids
// The disk of the replica's log, by the metadata.
std::uint32_t directory_of(const PartitionRegistration& partition, NodeId replica);

// Whether no-op records would make one of the other.
bool is_equal_but_for_no_ops(const MetadataImage& a, const MetadataImage& b);

}  // namespace model
