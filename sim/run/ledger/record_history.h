// What the ledger needs to know about the partitions: which records are committed, which were removed again, and who
// leads. observed_history.h answers for the model, and kafka/history for a play of Kafka's code.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "sim/kernel/plan.h"
#include "sim/run/ledger/record_set.h"

namespace sim {

// Every offset from the first batch to `end` has a record. Retention and compaction take nothing out of this log.
struct CommittedRecords {
  std::span<const model::Batch> batches;
  model::Offset end = 0;

  // The index of the first batch that holds the offset or lies beyond it.
  std::size_t first_at(model::Offset offset) const { return model::first_batch_in(batches, offset); }
};

// A loss has taken these batches, from `end` on, out of a committed log. The first batch may begin below `end`.
struct RemovedRecords {
  model::PartitionId partition{};
  model::Offset end = 0;
  std::span<const model::Batch> batches;
};

struct PartitionLead {
  model::NodeId leader = model::kNoNode;
  model::PartitionEpoch epoch = -1;  // changes with the partition's state
  bool is_writable = false;          // false also if that is unknown
};

struct KnownLosses {
  model::Offset lowest_offset = INT64_MAX;  // committed or consumed records were taken from here on
  // A known cause may have taken records. It concerns this partition, or a whole node or the cluster.
  bool of_partition = false, of_cluster = false;
};

// What transactions and compaction keep from one consumer in one partition. A set has all of a batch or nothing.
struct WithheldRecords {
  RecordSet passable;       // to pass over these is no skip, and the consumer need not have them at the end
  RecordSet unawaited;      // of those, the ones for which the consumer does not wait either
  model::Duration delay{};  // a transaction rightly stays open for this long
};

// Each answer describes the present, and a span is valid until the history changes.
class RecordHistory {
 public:
  virtual CommittedRecords committed(model::PartitionId partition) const = 0;
  // The end of the producer's highest committed index (record_numbers.h). `producer` is ClusterConfig::producer_index.
  virtual std::int32_t committed_index(model::PartitionId partition, std::size_t producer) const = 0;
  // When the committed record at that offset was written, if it has no producer. Time 0 stands for any earlier time.
  virtual Time written_at(model::PartitionId partition, model::Offset offset) const = 0;
  // The removals of all partitions are numbered in their order, from 0.
  virtual std::size_t removal_count() const = 0;
  virtual RemovedRecords removal(std::size_t number) const = 0;
  virtual PartitionLead lead(model::PartitionId partition) const = 0;
  virtual KnownLosses losses(model::PartitionId partition) const = 0;
  // The answer holds for the whole run, and lives as long as the history. Null: nothing is withheld.
  virtual const WithheldRecords* withheld(model::NodeId consumer, model::PartitionId partition) const = 0;

 protected:
  RecordHistory() = default;
  RecordHistory(const RecordHistory&) = default;
  RecordHistory& operator=(const RecordHistory&) = default;
  ~RecordHistory() = default;
};

}  // namespace sim
