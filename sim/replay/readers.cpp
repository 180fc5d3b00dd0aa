#include "sim/replay/readers.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "model/node.h"
#include "sim/replay/replay.h"

namespace sim {
namespace {

constexpr Millis kReaderSilent = 1'000, kSame = 2'000, kShortStay = 2'000;
constexpr std::size_t kAskedMax = 60;  // a recording holds no more for one partition

// Two ranges hold the same records where they overlap, if they agree in this.
template <typename Records>
std::pair<model::NodeId, model::Offset> origin_of(const Records& records) {
  return {records.producer, records.producer == model::kNoNode ? 0 : records.base_offset - first_index(records)};
}

void check_reads(std::vector<model::RecordsConsumed> reads, const model::Log& log, CheckedReads& checked) {
  const model::Offset first = std::ranges::min(reads, {}, &model::RecordsConsumed::base_offset).base_offset;
  const model::Offset position = std::min(reads.back().base_offset + reads.back().count, log.end());
  checked.unread += log.end() - position;
  checked.skipped += std::max<model::Offset>(position - first, 0);
  std::ranges::sort(reads, {}, [](const auto& read) { return std::pair(origin_of(read), read.base_offset); });
  model::Offset covered = 0;
  for (std::size_t i = 0; i < reads.size(); ++i) {
    if (i > 0 && origin_of(reads[i]) != origin_of(reads[i - 1])) covered = 0;
    const model::Offset from = std::max(reads[i].base_offset, covered);
    covered = std::max(covered, reads[i].base_offset + reads[i].count);
    checked.repeated += reads[i].count - (covered - from);
    checked.vanished += covered - from;
    for (std::size_t b = first_batch_at(log, from); b < log.batches.size() && log.batches[b].base_offset < covered;
         ++b) {
      if (origin_of(log.batches[b]) != origin_of(reads[i])) continue;
      const model::Offset begin = std::max(from, log.batches[b].base_offset),
                          end = std::min(covered, log.batches[b].end());
      checked.vanished -= end - begin;
      checked.skipped -= std::min(end, position) - std::min(begin, position);
    }
  }
}

}  // namespace

ReaderLog::ReaderLog(const RecordingSetup& setup)
    : setup_(setup), results_(setup.config.consumers.size()), readings_(results_.size()) {}

void ReaderLog::consumed(Millis t, ReaderResult& result, const model::RecordsConsumed& told) const {
  result.read += told.count;
  if (result.last_read && t - *result.last_read > kReaderSilent && *result.last_read < setup_.end) {
    result.silent.push_back({*result.last_read, std::min(t, setup_.end)});
  }
  result.last_read = t;
  if (!setup_.is_rehearsal || !setup_.config.is_producer(told.producer)) return;
  const std::size_t producer = static_cast<std::size_t>(told.producer) - 1 - setup_.config.brokers.size();
  result.slowest = std::max(result.slowest.value_or(0), t - due_time(setup_, producer, told.first_value));
}

void ReaderLog::note(Millis t, model::NodeId node, const model::Fact& fact) {
  if (!setup_.config.is_consumer(node)) return;
  ReaderResult& result = results_[setup_.config.consumer_index(node)];
  auto& readings = readings_[setup_.config.consumer_index(node)];
  if (const auto* records = std::get_if<model::RecordsConsumed>(&fact)) {
    consumed(t, result, *records);
    // The first member of a group has the checks and the slowest record of all members.
    const std::size_t first = setup_.config.consumer_index(setup_.config.members_with(node).front());
    const std::optional<Millis> slowest = std::exchange(result.slowest, std::nullopt);
    results_[first].slowest = std::max(results_[first].slowest, slowest);
    if (setup_.settling > 0) readings_[first][records->partition].records.push_back(*records);
  } else if (const auto* asks = std::get_if<model::FetchesFrom>(&fact)) {
    if (readings[asks->partition].sources++ < kAskedMax)
      result.asked.push_back({t, asks->partition, asks->broker, asks->offset});
  } else if (const auto* told = std::get_if<model::ReadReplicaPreferred>(&fact)) {
    std::optional<std::size_t>& row = readings[told->partition].last_preferred;
    ReaderPreferred* last = row ? &result.preferred[*row] : nullptr;
    if (last != nullptr && last->broker == told->broker && t - last->last < kSame) {
      ++last->times;
      last->last = t;
    } else {
      row = result.preferred.size();
      result.preferred.push_back({t, told->partition, told->broker, 1, t});
    }
  }
}

std::vector<ReaderResult> ReaderLog::take(const std::vector<model::Node>& nodes, const Observed& observed) {
  const std::vector<const ReplicaLog*> logs = deciding_logs(setup_, observed);
  const model::Log none;
  for (std::size_t i = 0; setup_.settling > 0 && i < results_.size(); ++i) {
    CheckedReads& checked = results_[i].checked.emplace();
    for (auto& [partition, reading] : readings_[i]) {
      if (reading.records.empty()) continue;
      const ReplicaLog* row = logs[model::index(partition)];
      check_reads(
          std::move(reading.records),
          row == nullptr ? none : std::get<model::Broker>(nodes[static_cast<std::size_t>(row->replica)]).log(partition),
          checked);
    }
  }
  return std::move(results_);
}

std::vector<const ReplicaLog*> deciding_logs(const RecordingSetup& setup, const Observed& observed) {
  std::vector<model::NodeId> leaders(setup.config.partitions.size(), model::kNoNode);
  for (const StoryFact& fact : observed.story) {
    if (fact.kind == StoryFact::Kind::partition_state && fact.t <= setup.end)
      leaders[model::index(fact.partition)] = fact.node;
  }
  const auto rank = [&](const ReplicaLog& log) {
    return std::pair(log.replica == leaders[model::index(log.partition)], log.log_end_offset);
  };
  std::vector<const ReplicaLog*> logs(leaders.size());
  for (const ReplicaLog& log : observed.logs) {
    const ReplicaLog*& best = logs[model::index(log.partition)];
    if (best == nullptr || rank(log) > rank(*best)) best = &log;
  }
  return logs;
}

bool shows_stays(const ReaderResult& recorded) {
  std::map<model::PartitionId, model::NodeId> sources;
  for (const ReaderAsked& row : recorded.asked) {
    const auto [source, is_first] = sources.emplace(row.partition, row.broker);
    if (!is_first && source->second == row.broker && sources.size() > 1) return false;
    source->second = row.broker;
  }
  return true;
}

std::vector<ReaderAsked> stays_of(const ReaderResult& reader, model::PartitionId partition, Millis end) {
  std::vector<ReaderAsked> rows, stays;
  for (const ReaderAsked& row : reader.asked) {
    if (row.partition == partition) rows.push_back(row);
  }
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const Millis left = i + 1 < rows.size() ? rows[i + 1].t : end;
    if (left - rows[i].t < kShortStay) continue;
    if (stays.empty() || stays.back().broker != rows[i].broker) stays.push_back(rows[i]);
  }
  return stays;
}

}  // namespace sim
