#include "sim/replay/readers.h"

#include <algorithm>
#include <map>
#include <utility>

namespace sim {
namespace {

constexpr Millis kReaderSilent = 1'000, kSame = 2'000, kShortStay = 2'000;
constexpr std::size_t kAskedMax = 60;  // a recording holds no more for one partition

}  // namespace

ReaderLog::ReaderLog(const model::ClusterConfig& config) : config_(config), results_(config.consumers.size()) {}

ReaderResult& ReaderLog::result_of(model::NodeId consumer) { return results_[config_.consumer_index(consumer)]; }

void ReaderLog::consumed(Millis t, ReaderResult& result, const model::RecordsConsumed& told, Millis end) const {
  result.read += told.count;
  if (result.last_read && t - *result.last_read > kReaderSilent && *result.last_read < end) {
    result.silent.push_back({*result.last_read, std::min(t, end)});
  }
  result.last_read = t;
}

void ReaderLog::note(Millis t, model::NodeId node, const model::Fact& fact, Millis end) {
  if (!config_.is_consumer(node)) return;
  ReaderResult& result = result_of(node);
  if (const auto* records = std::get_if<model::RecordsConsumed>(&fact)) consumed(t, result, *records, end);
  if (const auto* asks = std::get_if<model::FetchesFrom>(&fact);
      asks != nullptr &&
      std::cmp_less(std::ranges::count(result.asked, asks->partition, &ReaderAsked::partition), kAskedMax)) {
    result.asked.push_back({t, asks->partition, asks->broker, asks->offset});
  }
  const auto* told = std::get_if<model::ReadReplicaPreferred>(&fact);
  if (told == nullptr) return;
  const auto last = std::find_if(result.preferred.rbegin(), result.preferred.rend(),
                                 [&](const ReaderPreferred& row) { return row.partition == told->partition; });
  if (last != result.preferred.rend() && last->broker == told->broker && t - last->last < kSame) {
    ++last->times;
    last->last = t;
  } else {
    result.preferred.push_back({t, told->partition, told->broker, 1, t});
  }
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
