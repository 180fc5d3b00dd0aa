#include "tools/wire/writers.h"

#include <algorithm>

namespace wire {

std::int32_t Writers::by_sequence(Stream& stream, const ValidBatch& batch) {
  constexpr std::size_t kRemembered = 64;  // clients have five batches in flight at most
  model::Hasher content, timestamps;
  for (const RecordSummary& record : batch.records) {
    content.add(record.hash);
    timestamps.add(static_cast<std::uint64_t>(record.timestamp));
  }
  const Sequenced next{batch.producer_epoch, batch.base_sequence, stream.next, content.value(), timestamps.value()};
  for (Sequenced& known : stream.batches) {
    // With a new epoch, a client gives its unanswered batches new sequences (KIP-360).
    const bool is_same = known.producer_epoch == next.producer_epoch ? known.base_sequence == next.base_sequence
                                                                     : known.timestamps == next.timestamps;
    if (!is_same || known.content != next.content) continue;
    known.producer_epoch = next.producer_epoch;
    known.base_sequence = next.base_sequence;
    return known.first;
  }
  if (stream.batches.size() == kRemembered) stream.batches.erase(stream.batches.begin());
  stream.batches.push_back(next);
  stream.next += batch.count;
  return next.first;
}

std::vector<Writers::Record> Writers::by_content(std::size_t writer, const WriteAttempt& attempt,
                                                 const ValidBatch& batch) {
  constexpr std::size_t kRecentMax = 1U << 16U;
  bool& is_ambiguous = listed_[writer].is_ambiguous;
  is_ambiguous |=
      writers_[writer].connections.try_emplace(attempt.broker, attempt.connection).first->second != attempt.connection;
  for (auto& [request, open] : unanswered_) {
    if (is_ambiguous || attempt.at - open.attempt.at < model::seconds(1)) break;
    if (open.writer == writer && open.attempt.partition == attempt.partition &&
        open.attempt.connection != attempt.connection)
      doubt(open);
  }
  Stream& stream = writers_[writer].streams[attempt.partition];
  if (stream.recent.size() > kRecentMax) stream.recent.clear();
  std::vector<Record> records;
  for (const RecordSummary& record : batch.records) {
    const auto earlier = stream.doubtful.lower_bound({record.hash, 0});
    if (earlier != stream.doubtful.end() && earlier->first == record.hash) {
      records.push_back(stream.doubtful.extract(earlier).value());
    } else {
      is_ambiguous = is_ambiguous || !stream.recent.insert(record.hash).second;
      records.emplace_back(record.hash, stream.next++);
    }
  }
  return records;
}

std::vector<model::Batch> Writers::identify(const std::string& client_id, model::Acks acks, const WriteAttempt& attempt,
                                            const ValidBatch& batch, std::size_t bytes) {
  const model::TopicId topic = config_.partitions[index(attempt.partition)].topic;
  const bool is_idempotent = batch.producer_id >= 0;
  const std::size_t number =
      numbers_.try_emplace({is_idempotent ? "" : client_id, batch.producer_id, topic, acks}, writers_.size())
          .first->second;
  if (number == sim::kWritersMax) return {};
  if (number == writers_.size()) {
    writers_.emplace_back();
    listed_.push_back({client_id, topic, acks, is_idempotent});
  }
  Writer& writer = writers_[number];
  writer.bytes += static_cast<std::int64_t>(bytes - kBatchHeaderBytes);
  writer.records += batch.count;
  listed_[number].record_bytes = static_cast<std::int32_t>(writer.bytes / writer.records);
  const model::NodeId id = model::node_id(config_.machine_count() + number);
  if (is_idempotent) {
    // Records are numbered as they arrive, which is not their order if a new batch fills a gap in the sequences.
    Stream& stream = writer.streams[attempt.partition];
    const bool goes_back = !stream.batches.empty() && stream.batches.back().producer_epoch == batch.producer_epoch &&
                           stream.batches.back().base_sequence > batch.base_sequence;
    const std::int32_t next = stream.next, first = by_sequence(stream, batch);
    listed_[number].is_ambiguous |= goes_back && first == next;
    return {{.count = batch.count,
             .first_value = first,
             .first_sequence = batch.base_sequence,
             .producer_epoch = std::max<std::int16_t>(batch.producer_epoch, -1),
             .producer = id}};
  }
  Unanswered open{attempt, number, by_content(number, attempt, batch)};
  std::vector<model::Batch> parts;
  for (const Record& record : open.records) {
    if (parts.empty() || end_index(parts.back()) != record.second)
      parts.push_back({.first_value = record.second, .producer = id});
    ++parts.back().count;
  }
  if (acks != model::Acks::none) unanswered_.emplace(attempt.request, std::move(open));
  return parts;
}

void Writers::doubt(Unanswered& open) {
  writers_[open.writer].streams[open.attempt.partition].doubtful.insert(open.records.begin(), open.records.end());
  open.records.clear();
}

void Writers::on_answer(std::uint64_t request, const std::set<model::PartitionId>& failed) {
  for (auto open = unanswered_.lower_bound(request); open != unanswered_.end() && open->first == request;) {
    const bool may_repeat = !failed.empty() && !listed_[open->second.writer].is_ambiguous;
    if (may_repeat || failed.contains(open->second.attempt.partition)) doubt(open->second);
    open = unanswered_.erase(open);
  }
}

void Writers::on_closed(std::uint32_t connection) {
  for (auto& [request, open] : unanswered_) {
    if (open.attempt.connection == connection) doubt(open);
  }
  std::erase_if(unanswered_, [&](const auto& open) { return open.second.attempt.connection == connection; });
  for (Writer& writer : writers_)
    std::erase_if(writer.connections, [&](const auto& used) { return used.second == connection; });
}

bool Writers::advances_timestamp(model::NodeId writer, model::PartitionId partition, std::int64_t timestamp) {
  std::int64_t& last =
      writers_[static_cast<std::size_t>(writer) - config_.machine_count()].streams[partition].timestamp;
  return std::exchange(last, std::max(last, timestamp)) < timestamp;
}

}  // namespace wire
