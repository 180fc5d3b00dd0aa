#include "kafka/history/played_logs.h"

#include <algorithm>
#include <set>

namespace scenarios {
namespace {

// Offsets whose records no look has seen get indexes from here on. Kafka had removed those records at once.
constexpr std::int64_t kUnseenIndexes = INT32_MAX / 2;

}  // namespace

model::Batch RecordPlace::at(model::Offset offset) const {
  model::Batch batch{offset, 1, 0, index};
  batch.producer = producer;
  if (producer == model::kNoNode) batch.elsewhere = {static_cast<std::int32_t>(offset - index)};
  return batch;
}

PlayedLogs::PlayedLogs(const PlayedHistory& history) : config_(history.config), partitions_(config_.partitions.size()) {
  place_records(history.lines);
  number_records();
  for (std::size_t i = 0; i < config_.consumers.size(); ++i) {
    const model::TopicId topic = config_.consumers[i].topic;
    const model::NodeId account = config_.members_with(config_.consumer_id(i)).front();
    for (std::int32_t number = 0; number < std::ssize(config_.topics[model::index(topic)].assignment); ++number) {
      sim::WithheldRecords& withheld = withheld_[{config_.partition_of(topic, number), account}];
      withheld.passable.add(sim::RecordRange{model::kNoNode, kUnseenIndexes, INT64_MAX});
    }
  }
  note_fates(history.lines);
}

// An answer, a log or a reader shows where Kafka's partitioner has sent a record.
void PlayedLogs::place_records(const std::vector<HistoryLine>& lines) {
  using enum HistoryLine::Kind;
  std::set<PlayedRecord> given_up;
  for (const HistoryLine& line : lines) {
    if (line.record.value < 0) continue;
    RecordPlace& place = places_[line.record];
    if (line.partition) place.partition = line.partition;
    if (line.kind == due) place.producer = line.record.producer;
    if (line.kind == due || line.kind == written) place.since = line.at;
    if (line.kind == failed) given_up.insert(line.record);
    place.is_stored |= line.kind == stored;
  }
  // A record that has failed before the choice counts for the partition of its predecessor.
  std::map<model::NodeId, model::PartitionId> latest;
  for (auto& [record, place] : places_) {
    if (place.producer == model::kNoNode) continue;
    const model::TopicId topic = config_.producer(place.producer).topic;
    model::PartitionId& previous = latest.try_emplace(place.producer, config_.partition_of(topic, 0)).first->second;
    const bool has_choice = config_.topics[model::index(topic)].assignment.size() > 1;
    if (!place.partition && (!has_choice || given_up.contains(record))) place.partition = previous;
    previous = place.partition.value_or(previous);
  }
}

void PlayedLogs::number_records() {
  std::map<std::pair<model::NodeId, model::PartitionId>, std::int32_t> next;
  for (auto& [record, place] : places_) {
    if (place.producer == model::kNoNode) {
      place.index = static_cast<std::int32_t>(written_.size());
      written_.push_back(place.since);
    } else if (place.partition) {
      place.index = next[{place.producer, *place.partition}]++;
    }
    if (place.is_stored && place.partition) partitions_[model::index(*place.partition)].last_log.push_back(place.at(0));
  }
}

void PlayedLogs::note_fates(const std::vector<HistoryLine>& lines) {
  using enum HistoryLine::Kind;
  // If the members of a group differ, one with read_committed may have passed over an aborted record.
  std::map<model::NodeId, model::Duration> delays;
  for (const HistoryLine& line : lines) {
    if (line.kind == reads_committed)
      delays[config_.members_with(line.node).front()] = model::milliseconds(line.number);
  }
  for (auto& [key, withheld] : withheld_) {
    if (delays.contains(key.second)) withheld.delay = delays[key.second];
  }
  for (const HistoryLine& line : lines) {
    if (!line.partition || line.kind < marker || line.kind > vanished) continue;
    const sim::RecordRange record = place_of(line.record).range();
    for (auto reader = withheld_.lower_bound({*line.partition, model::kZooKeeper});
         reader != withheld_.end() && reader->first.first == line.partition; ++reader) {
      if (line.kind == aborted && !delays.contains(reader->first.second)) continue;
      reader->second.passable.add(record);
      // A consumer that had kept up would have got a record before its compaction.
      if (line.kind != compacted) reader->second.unawaited.add(record);
    }
  }
}

bool PlayedLogs::has_at(model::PartitionId partition, model::Offset offset, const RecordPlace& record) const {
  const sim::CommittedRecords log = committed(partition);
  return offset < log.end && log.batches[log.first_at(offset)] == record.at(offset);
}

void PlayedLogs::append(Partition& partition, const model::Batch& batch) const {
  partition.committed.push_back(batch);
  if (batch.producer == model::kNoNode) return;
  partition.records.add(sim::records_of(batch));
  std::int32_t& end = partition.indexes[batch.producer];
  end = std::max(end, model::end_index(batch));
}

std::optional<sim::EpisodeKind> PlayedLogs::commit(model::PartitionId partition, model::Offset offset,
                                                   const RecordPlace& record) {
  Partition& own = partitions_[model::index(partition)];
  const model::Offset end = committed(partition).end;
  if (offset < end) return std::nullopt;
  if (offset > end) {
    model::Batch unseen{end, static_cast<std::int32_t>(offset - end)};
    unseen.elsewhere = {static_cast<std::int32_t>(-kUnseenIndexes)};
    append(own, unseen);
  }
  const bool is_late = record.producer != model::kNoNode && record.index < own.indexes[record.producer];
  const bool is_copy = own.records.count(record.range()) > 0;
  append(own, record.at(offset));
  if (!is_late) return std::nullopt;
  return is_copy ? sim::EpisodeKind::records_duplicated : sim::EpisodeKind::records_reordered;
}

void PlayedLogs::remove_from(model::PartitionId partition, model::Offset offset) {
  Partition& own = partitions_[model::index(partition)];
  const std::size_t kept = committed(partition).first_at(offset);
  if (kept == own.committed.size()) return;
  const std::vector<model::Batch> all = std::exchange(own.committed, {});
  removals_.push_back({partition, all[kept].base_offset, {all.begin() + static_cast<std::ptrdiff_t>(kept), all.end()}});
  own.lowest_removal = std::min(own.lowest_removal, offset);
  own.records = {};
  own.indexes.clear();
  for (std::size_t i = 0; i < kept; ++i) append(own, all[i]);
}

// A history does not show whether a leader could take writes. Failures under one leader therefore form one outage.
void PlayedLogs::change_leader(model::PartitionId partition, model::NodeId leader) {
  sim::PartitionLead& lead = partitions_[model::index(partition)].lead;
  lead = {leader, lead.epoch + 1, false};
}

sim::CommittedRecords PlayedLogs::committed(model::PartitionId partition) const {
  const std::vector<model::Batch>& batches = of(partition).committed;
  return {batches, batches.empty() ? 0 : batches.back().end()};
}

std::int32_t PlayedLogs::committed_index(model::PartitionId partition, std::size_t producer) const {
  const auto found = of(partition).indexes.find(config_.producer_id(producer));
  return found == of(partition).indexes.end() ? 0 : found->second;
}

sim::Time PlayedLogs::written_at(model::PartitionId partition, model::Offset offset) const {
  const sim::CommittedRecords log = committed(partition);
  if (offset >= log.end) return {};
  const sim::RecordRange record = sim::records_of(log.batches[log.first_at(offset)]);
  const bool is_known = record.producer == model::kNoNode && record.first < std::ssize(written_);
  return is_known ? written_[static_cast<std::size_t>(record.first)] : sim::Time{};
}

sim::RemovedRecords PlayedLogs::removal(std::size_t number) const {
  const Removal& removal = removals_[number];
  return {removal.partition, removal.end, removal.batches};
}

// The player's invariants decide whether a loss has a cause.
sim::KnownLosses PlayedLogs::losses(model::PartitionId partition) const {
  return {of(partition).lowest_removal, true, true};
}

const sim::WithheldRecords* PlayedLogs::withheld(model::NodeId consumer, model::PartitionId partition) const {
  const auto found = withheld_.find({partition, consumer});
  return found == withheld_.end() ? nullptr : &found->second;
}

}  // namespace scenarios
