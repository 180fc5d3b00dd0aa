#include "model/metadata/image.h"

#include <algorithm>

#include "model/base/ensure.h"
#include "model/base/one_of_members.h"

namespace model {

template class OneOf<MetadataRecord::Alternatives>;
namespace {

// Registrations are in the order of their brokers.
template <typename Registrations>
auto* find_in(Registrations& all, NodeId broker) {
  const std::size_t usual = static_cast<std::size_t>(broker) - 1;  // once all have registered
  if (usual < all.size() && all[usual].broker == broker) return &all[usual];
  const auto at = std::lower_bound(all.begin(), all.end(), broker,
                                   [](const BrokerRegistration& one, NodeId wanted) { return one.broker < wanted; });
  return at != all.end() && at->broker == broker ? &*at : nullptr;
}

bool apply(MetadataImage& image, const RegisterBrokerRecord& record, Offset offset) {
  const BrokerRegistration registration{record.broker,   record.incarnation, record.broker_epoch,
                                        offset,          record.fenced,      record.in_controlled_shutdown,
                                        record.directory};
  if (BrokerRegistration* known = find_broker(image, record.broker)) {
    *known = registration;
    return true;
  }
  image.brokers.push_back(registration);
  auto* last = image.brokers.end() - 1;
  auto* place = std::partition_point(image.brokers.begin(), last,
                                     [&](const BrokerRegistration& one) { return one.broker < record.broker; });
  std::rotate(place, last, image.brokers.end());
  return true;
}

bool apply(MetadataImage& image, const UnregisterBrokerRecord& record, Offset) {
  const BrokerRegistration* known = find_broker(image, record.broker);
  if (known == nullptr || known->broker_epoch != record.broker_epoch) return false;
  SmallVec<BrokerRegistration, 4> rest;
  for (const BrokerRegistration& registration : image.brokers) {
    if (registration.broker != record.broker) rest.push_back(registration);
  }
  image.brokers = std::move(rest);
  return true;
}

bool apply(MetadataImage& image, const BrokerRegistrationChangeRecord& record, Offset) {
  BrokerRegistration* known = find_broker(image, record.broker);
  if (known == nullptr || known->broker_epoch != record.broker_epoch) return false;
  if (record.fenced != FenceChange::none) known->fenced = record.fenced == FenceChange::fence;
  if (record.in_controlled_shutdown) known->in_controlled_shutdown = true;
  return true;
}

bool apply(MetadataImage& image, const RegisterControllerRecord& record, Offset) {
  for (ControllerRegistration& known : image.controllers) {
    if (known.controller != record.controller) continue;
    known.incarnation = record.incarnation;
    return true;
  }
  image.controllers.push_back({record.controller, record.incarnation});
  return true;
}

bool apply(MetadataImage& image, const TopicRecord& record, Offset) {
  const TopicRegistration& topic = image.topics[index(record.topic)];
  if (topic.exists) return false;
  image.topics.set(index(record.topic), {true, topic.settings});
  return true;
}

constexpr std::uint32_t kFormattedDirectory = 1;

void move_log(PartitionRegistration& partition, ReplicaKey where) {
  if (partition.directories.empty() && where.directory == kFormattedDirectory) return;
  SmallVec<ReplicaKey, 1> directories;
  for (const ReplicaKey& other : partition.directories) {
    if (other.node != where.node) directories.push_back(other);
  }
  if (where.directory != kFormattedDirectory) directories.push_back(where);
  partition.directories = std::move(directories);
}

// The log of a new replica will be on the disk that its broker has now.
void place_new_logs(const MetadataImage& image, PartitionRegistration& partition, const Replicas& before) {
  for (const NodeId replica : partition.assignment.replicas) {
    const BrokerRegistration* broker = find_broker(image, replica);
    if (broker != nullptr && !before.contains(replica)) move_log(partition, {replica, broker->directory});
  }
}

bool apply(MetadataImage& image, const PartitionRecord& record, Offset) {
  if (image.partitions[index(record.partition)].exists) return false;
  image.partitions.change(index(record.partition), [&](PartitionRegistration& partition) {
    partition = {};
    partition.exists = true;
    partition.assignment.replicas = record.replicas;
    partition.isr = record.isr;
    partition.leader = record.leader;
    partition.leader_epoch = 0;
    partition.partition_epoch = 0;
    place_new_logs(image, partition, {});
  });
  return true;
}

void apply(const MetadataImage& image, const PartitionChangeRecord& record, PartitionRegistration& partition) {
  if (record.isr) partition.isr = *record.isr;
  if (record.leader) {
    partition.leader = *record.leader;
    if (!record.keeps_leader_epoch) ++partition.leader_epoch;
  }
  if (record.assignment) {
    const Replicas before = partition.assignment.replicas;
    partition.assignment = *record.assignment;
    place_new_logs(image, partition, before);
  }
  if (record.directory) move_log(partition, *record.directory);
  if (record.recovering) partition.recovering = *record.recovering;
  if (record.eligible_leader_replicas) partition.eligible_leader_replicas = *record.eligible_leader_replicas;
  if (record.last_known_elr) partition.last_known_elr = *record.last_known_elr;
  ++partition.partition_epoch;
}

bool apply(MetadataImage& image, const PartitionChangeRecord& record, Offset) {
  if (!image.partitions[index(record.partition)].exists) return false;
  image.partitions.change(index(record.partition),
                          [&](PartitionRegistration& partition) { apply(image, record, partition); });
  return true;
}

bool apply(MetadataImage& image, const ConfigRecord& record, Offset) {
  image.topics.set(index(record.topic), {image.topics[index(record.topic)].exists, record.settings});
  return true;
}

bool apply(MetadataImage& image, const FeatureLevelRecord& record, Offset) {
  if (record.feature == Feature::metadata_version) image.metadata_version = record.level;
  if (record.feature == Feature::eligible_leader_replicas_version) {
    image.eligible_leader_replicas_version = record.level;
  }
  return true;
}

bool apply(MetadataImage&, const NoOpRecord&, Offset) { return true; }
bool apply(MetadataImage&, const LeaderChangeRecord&, Offset) { return true; }
bool apply(MetadataImage&, const VotersRecord&, Offset) { return true; }

std::uint64_t hash_of_topic(std::size_t i, const TopicRegistration& row) {
  Hasher hasher;
  hasher.add(i);
  hash_append(hasher, row);
  return hasher.value();
}

}  // namespace

TopicTable::TopicTable(std::vector<TopicRegistration> rows) : rows_(std::move(rows)) {
  for (std::size_t i = 0; i < size(); ++i) content_ += hash_of_topic(i, (*this)[i]);
}

void TopicTable::set(std::size_t i, TopicRegistration row) {
  content_ += hash_of_topic(i, row) - hash_of_topic(i, (*this)[i]);
  rows_.own()[i] = row;
}

PartitionTable::PartitionTable(std::size_t size) {
  if (size == 0) return;  // as every empty table
  Root root;
  root.size = size;
  const Shared<Block> empty(Block{std::vector<PartitionRegistration>(std::min(kBlock, size))});
  root.blocks.assign((size + kBlock - 1) / kBlock, empty);
  root_ = Shared(std::move(root));
}

MetadataImage empty_image(const ClusterConfig& config) {
  MetadataImage image;
  std::vector<TopicRegistration> topics;
  topics.reserve(config.topics.size());
  for (const TopicConfig& topic : config.topics) {
    topics.push_back({false, {topic.min_insync_replicas, topic.unclean_leader_election_enable}});
  }
  image.topics = TopicTable(std::move(topics));
  image.partitions = PartitionTable(config.partitions.size());
  return image;
}

bool replay(MetadataImage& image, const MetadataRecord& record, Offset offset) {
  ENSURE(offset == image.offset);
  ++image.offset;
  if (!is_control(record)) ++image.data_records;
  return std::visit([&](const auto& held) { return apply(image, held, offset); }, record);
}

const BrokerRegistration* find_broker(const MetadataImage& image, NodeId broker) {
  return find_in(image.brokers, broker);
}

BrokerRegistration* find_broker(MetadataImage& image, NodeId broker) { return find_in(image.brokers, broker); }

std::uint32_t directory_of(const PartitionRegistration& partition, NodeId replica) {
  for (const ReplicaKey& log : partition.directories) {
    if (log.node == replica) return log.directory;
  }
  return kFormattedDirectory;
}

bool is_equal_but_for_no_ops(const MetadataImage& a, const MetadataImage& b) {
  static_assert(kFieldCount<MetadataImage> == 8);
  return a.offset - a.data_records == b.offset - b.data_records && a.metadata_version == b.metadata_version &&
         a.eligible_leader_replicas_version == b.eligible_leader_replicas_version && a.partitions == b.partitions &&
         a.controllers == b.controllers && a.brokers == b.brokers && a.topics == b.topics;
}

bool is_active(const MetadataImage& image, NodeId broker) {
  const BrokerRegistration* registration = find_broker(image, broker);
  return registration != nullptr && !registration->fenced && !registration->in_controlled_shutdown;
}

Brokers active_brokers(const MetadataImage& image) {
  Brokers active;
  for (const BrokerRegistration& registration : image.brokers) {
    if (!registration.fenced && !registration.in_controlled_shutdown) active.push_back(registration.broker);
  }
  return active;
}

}  // namespace model
