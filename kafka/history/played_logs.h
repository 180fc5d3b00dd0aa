// The committed logs of a play, as the ledger reads them. The lines of the history move them on, one by one.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "kafka/history/history_file.h"
#include "sim/run/impact/episode.h"
#include "sim/run/ledger/record_history.h"

namespace scenarios {

// A record as the ledger knows it (model/data/record_numbers.h). One that was never due has no producer.
struct RecordPlace {
  model::NodeId producer = model::kNoNode;
  std::optional<model::PartitionId> partition{};  // empty: nothing shows where its producer has sent it
  std::int32_t index = -1;
  bool is_stored = false;  // at the end
  sim::Time since{};       // when it was due or written

  sim::RecordRange range() const { return {producer, index, index + 1}; }
  model::Batch at(model::Offset offset) const;
};

class PlayedLogs final : public sim::RecordHistory {
 public:
  // Takes what holds for the whole play. The committed logs are empty at first. The history outlives this object.
  explicit PlayedLogs(const PlayedHistory& history);

  // Any record of the history.
  const RecordPlace& place_of(const PlayedRecord& record) const { return places_.at(record); }
  // The records that count as stored at the end, in no order and with meaningless offsets.
  const std::vector<model::Batch>& last_log(model::PartitionId partition) const { return of(partition).last_log; }
  bool has_at(model::PartitionId partition, model::Offset offset, const RecordPlace& record) const;

  // Returns records_duplicated or records_reordered if this commit does that harm. A known offset changes nothing.
  std::optional<sim::EpisodeKind> commit(model::PartitionId partition, model::Offset offset, const RecordPlace& record);
  void remove_from(model::PartitionId partition, model::Offset offset);
  void change_leader(model::PartitionId partition, model::NodeId leader);

  sim::CommittedRecords committed(model::PartitionId partition) const override;
  std::int32_t committed_index(model::PartitionId partition, std::size_t producer) const override;
  sim::Time written_at(model::PartitionId partition, model::Offset offset) const override;
  std::size_t removal_count() const override { return removals_.size(); }
  sim::RemovedRecords removal(std::size_t number) const override;
  sim::PartitionLead lead(model::PartitionId partition) const override { return of(partition).lead; }
  sim::KnownLosses losses(model::PartitionId partition) const override;
  const sim::WithheldRecords* withheld(model::NodeId consumer, model::PartitionId partition) const override;

 private:
  struct Partition {
    std::vector<model::Batch> committed, last_log;
    sim::RecordSet records;                         // of `committed`
    std::map<model::NodeId, std::int32_t> indexes;  // by producer: the end of its highest committed index
    sim::PartitionLead lead;
    model::Offset lowest_removal = INT64_MAX;
  };
  struct Removal {
    model::PartitionId partition{};
    model::Offset end = 0;
    std::vector<model::Batch> batches;
  };

  const Partition& of(model::PartitionId id) const { return partitions_[model::index(id)]; }
  void place_records(const std::vector<HistoryLine>& lines);
  void number_records();
  void note_fates(const std::vector<HistoryLine>& lines);
  void append(Partition& partition, const model::Batch& batch) const;

  const model::ClusterConfig& config_;
  std::map<PlayedRecord, RecordPlace> places_;
  std::vector<sim::Time> written_;  // by the index of a record without a producer
  std::vector<Partition> partitions_;
  std::vector<Removal> removals_;
  std::map<std::pair<model::PartitionId, model::NodeId>, sim::WithheldRecords> withheld_;  // by a group's first member
};

}  // namespace scenarios
