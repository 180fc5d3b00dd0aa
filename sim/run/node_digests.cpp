#include "sim/run/node_digests.h"

#include <optional>
#include <type_traits>

namespace sim {

using model::Hasher;

void NodeDigests::on_fact(model::NodeId node, const model::Fact& fact) {
  KnownLogs& known = logs_[static_cast<std::size_t>(node)];
  const bool is_cut = std::holds_alternative<model::Truncated>(fact) || std::holds_alternative<model::LogLost>(fact) ||
                      std::holds_alternative<model::ReplicaDeleted>(fact);
  if (is_cut && !known.partitions.empty()) known.partitions[model::index(*model::partition_of(fact))] = {};
  const bool is_metadata_cut = std::holds_alternative<model::MetadataTruncated>(fact) ||
                               std::holds_alternative<model::MetadataLogLost>(fact) ||
                               std::holds_alternative<model::MetadataSnapshot>(fact);
  if (is_metadata_cut) known.metadata = {};
}

// Hashes the logs of a disk batch by batch, and all other members as they are. So new members are hashed as well.
class NodeDigests::Reader {
 public:
  Reader(Hasher& hasher, KnownLogs& known, std::uint64_t& taken_in)
      : hasher_(hasher), known_(known), taken_in_(taken_in) {}

  template <typename T>
  void add(const T& value) {
    constexpr bool kHoldsLog = std::is_same_v<T, model::BrokerDisk> || std::is_same_v<T, model::PartitionDisk> ||
                               std::is_same_v<T, model::ControllerDisk> || std::is_same_v<T, model::RaftDisk>;
    if constexpr (kHoldsLog) {
      value.with_fields([this](const auto&... field) { (this->add(field), ...); });
    } else {
      model::hash_append(hasher_, value);
    }
  }
  void add(const std::vector<model::PartitionDisk>& partitions) {
    known_.partitions.resize(partitions.size());
    taken_in_ += partitions.size();
    for (partition_ = 0; partition_ < partitions.size(); ++partition_) add(partitions[partition_]);
  }
  void add(const std::optional<model::RaftDisk>& raft) {
    hasher_.add(raft.has_value() ? 1 : 0);
    if (raft) add(*raft);
  }
  void add(const model::Log& log) { add_log(log, known_.partitions[partition_]); }
  void add(const model::MetadataLog& log) { add_log(log, known_.metadata); }

 private:
  // Both kinds name their batches first.
  template <typename Log>
  void add_log(const Log& log, KnownLog& known) {
    if (log.start != known.start || log.batches.size() < known.count) known = {};
    known.start = log.start;
    taken_in_ += log.batches.size() - known.count;
    for (; known.count < log.batches.size(); ++known.count) model::hash_append(known.batches, log.batches[known.count]);
    hasher_.add(known.count);
    hasher_.add(known.batches.value());
    log.with_fields([this](const auto&, const auto&... rest) { (model::hash_append(hasher_, rest), ...); });
  }

  Hasher& hasher_;
  KnownLogs& known_;
  std::uint64_t& taken_in_;
  std::size_t partition_ = 0;
};

std::uint64_t NodeDigests::of(model::NodeId id, const model::Node& node) {
  Hasher hasher;
  Reader reader(hasher, logs_[static_cast<std::size_t>(id)], taken_in_);
  if (const auto* broker = std::get_if<model::Broker>(&node)) {
    reader.add(broker->disk);
    reader.add(broker->memory);
  } else if (const auto* server = std::get_if<model::ControllerServer>(&node)) {
    reader.add(server->disk);
    reader.add(server->memory);
  } else {
    model::hash_append(hasher, node);
  }
  return hasher.value();
}

}  // namespace sim
