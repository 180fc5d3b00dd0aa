// The invariant checker's history of a run of the model, as the ledger reads it.
#pragma once

#include "model/invariants/history/history.h"
#include "sim/run/ledger/record_history.h"

namespace sim {

inline std::span<const model::Batch> batches_of(const model::Log& log) {
  return {log.batches.begin(), log.batches.size()};
}

class ObservedHistory final : public RecordHistory {
 public:
  explicit ObservedHistory(const model::History& history) : history_(history) {}

  CommittedRecords committed(model::PartitionId partition) const override {
    const model::Log& log = past(partition).committed;
    return {batches_of(log), log.end()};
  }
  std::int32_t committed_index(model::PartitionId partition, std::size_t producer) const override {
    return past(partition).committed_values[producer];
  }
  // A log had such records when the run began.
  Time written_at(model::PartitionId /*partition*/, model::Offset /*offset*/) const override { return {}; }
  std::size_t removal_count() const override { return history_.cuts.size(); }
  RemovedRecords removal(std::size_t number) const override {
    const model::CommittedCut& cut = history_.cuts[number];
    return {cut.partition, cut.end, cut.batches};
  }
  PartitionLead lead(model::PartitionId partition) const override {
    return {past(partition).stored.leader, past(partition).stored_epoch,
            history_.writes.partitions[index(partition)].able_since.has_value()};
  }
  KnownLosses losses(model::PartitionId partition) const override {
    return {past(partition).lowest_cut, !past(partition).gaps.empty(), !history_.gaps.without_partition.empty()};
  }
  // The model has neither transactions nor compaction.
  const WithheldRecords* withheld(model::NodeId /*consumer*/, model::PartitionId /*partition*/) const override {
    return nullptr;
  }

 private:
  const model::PartitionHistory& past(model::PartitionId id) const { return history_.partitions[index(id)]; }

  const model::History& history_;
};

}  // namespace sim
