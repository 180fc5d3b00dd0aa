#include "tools/wire/writers.h"

#include <algorithm>

namespace wire {
namespace {

std::uint64_t key_of(const RecordSummary& record) {
  model::Hasher key;
  key.add(record.hash);
  key.add(static_cast<std::uint64_t>(record.timestamp));
  return key.value();
}

}  // namespace

Writers::Indexes Writers::by_sequence(std::size_t writer, const WriteAttempt& attempt, const ValidBatch& batch) {
  constexpr std::size_t kRemembered = 64;  // clients have five batches in flight at most
  Stream& stream = writers_[writer].streams[attempt.partition];
  model::Hasher content;
  for (const RecordSummary& record : batch.records) content.add(record.hash);
  for (const Sequenced& known : stream.batches) {
    if (known.producer_epoch != batch.producer_epoch || known.base_sequence != batch.base_sequence ||
        known.content != content.value())
      continue;
    for (const std::int32_t record : known.indexes)
      stream.doubtful.erase({key_of(stream.records[static_cast<std::size_t>(record)].summary), record});
    return known.indexes;
  }
  // With a new epoch, a client gives its unanswered records new sequences (KIP-360).
  if (batch.producer_epoch > stream.end.first) {
    stream.has_new_epoch = true;
    stream.appended.clear();
    for (auto& [request, open] : unanswered_) {
      if (open.writer == writer && open.attempt.partition == attempt.partition) doubt(open);
    }
  }
  const bool goes_back = batch.producer_epoch == stream.end.first && batch.base_sequence < stream.end.second;
  stream.end = std::max(stream.end, {batch.producer_epoch, std::int64_t{batch.base_sequence} + batch.count});
  const std::size_t known = stream.records.size();
  if (stream.batches.size() == kRemembered) stream.batches.erase(stream.batches.begin());
  stream.batches.push_back({batch.producer_epoch, batch.base_sequence, content.value(),
                            by_content(writer, attempt, batch, goes_back || stream.has_new_epoch)});
  if (stream.records.size() > known) {
    stream.has_new_epoch = false;
    // Records are numbered as they arrive, which is not their order if a new batch fills a gap in the sequences.
    listed_[writer].is_ambiguous |= goes_back;
  }
  return stream.batches.back().indexes;
}

Writers::Indexes Writers::by_content(std::size_t writer, const WriteAttempt& attempt, const ValidBatch& batch,
                                     bool may_be_retry) {
  constexpr std::size_t kRecentMax = 1U << 16U;
  sim::SessionWriter& listed = listed_[writer];
  for (auto& [request, open] : unanswered_) {
    if (listed.is_ambiguous || attempt.at - open.attempt.at < model::seconds(1)) break;
    if (open.writer == writer && open.attempt.partition == attempt.partition &&
        open.attempt.connection != attempt.connection)
      doubt(open);
  }
  Stream& stream = writers_[writer].streams[attempt.partition];
  if (stream.recent.size() > kRecentMax) stream.recent.clear();
  Indexes indexes;
  for (const RecordSummary& record : batch.records) {
    const std::uint64_t key = key_of(record);
    const auto earlier = stream.doubtful.lower_bound({key, 0});
    if (may_be_retry && earlier != stream.doubtful.end() && earlier->first == key) {
      indexes.push_back(stream.doubtful.extract(earlier).value().second);
      writers_[writer].keeps_timestamps = true;
      continue;
    }
    const auto [seen, is_new] = stream.recent.try_emplace(key, batch.producer_epoch);
    writers_[writer].has_equal_records |= !is_new;
    listed.is_ambiguous |= !is_new && may_be_retry && (!listed.is_idempotent || seen->second != batch.producer_epoch);
    indexes.push_back(static_cast<std::int32_t>(stream.records.size()));
    stream.records.push_back(
        {record, arrivals_++, listed.acks == model::Acks::none ? Answer::acknowledged : Answer::none});
  }
  return indexes;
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
    writers_.emplace_back().process = successes_.size();
    listed_.push_back({client_id, topic, acks, is_idempotent});
  }
  Writer& writer = writers_[number];
  writer.bytes += static_cast<std::int64_t>(bytes - kBatchHeaderBytes);
  writer.records += batch.count;
  listed_[number].record_bytes = static_cast<std::int32_t>(writer.bytes / writer.records);
  const model::NodeId id = model::node_id(config_.machine_count() + number);
  Unanswered open{attempt, number,
                  is_idempotent ? by_sequence(number, attempt, batch) : by_content(number, attempt, batch, true)};
  std::vector<model::Batch> parts;
  std::int64_t sequence = batch.base_sequence;
  for (const std::int32_t record : open.indexes) {
    if (parts.empty() || end_index(parts.back()) != record) {
      parts.push_back({.first_value = record, .producer = id});
      if (is_idempotent) {
        parts.back().first_sequence = static_cast<std::int32_t>(sequence % (std::int64_t{INT32_MAX} + 1));
        parts.back().producer_epoch = std::max<std::int16_t>(batch.producer_epoch, -1);
      }
    }
    ++parts.back().count;
    ++sequence;
  }
  if (acks != model::Acks::none) unanswered_.emplace(attempt.request, std::move(open));
  return parts;
}

void Writers::doubt(Unanswered& open) {
  if (open.is_doubtful) return;
  open.is_doubtful = true;
  Stream& stream = writers_[open.writer].streams[open.attempt.partition];
  for (const std::int32_t record : open.indexes)
    stream.doubtful.emplace(key_of(stream.records[static_cast<std::size_t>(record)].summary), record);
}

// librdkafka reports an appended record as delivered once a later sequence has succeeded (rd_kafka_dr_implicit_ack).
void Writers::acknowledge(const Unanswered& open, Answer answer) {
  Stream& stream = writers_[open.writer].streams[open.attempt.partition];
  for (const auto& [connection, indexes] : std::exchange(stream.appended, {})) {
    for (const std::int32_t earlier : indexes) {
      Answer& own = stream.records[static_cast<std::size_t>(earlier)].answer;
      if (own == Answer::none && connection == open.attempt.connection && earlier < open.indexes.front())
        own = Answer::implied;
    }
  }
  for (const std::int32_t record : open.indexes) stream.records[static_cast<std::size_t>(record)].answer = answer;
}

void Writers::on_answer(std::uint64_t request, model::Duration at,
                        const std::map<model::PartitionId, ErrorCode>& failed) {
  const auto [first, end] = unanswered_.equal_range(request);
  for (auto entry = first; entry != end; ++entry) {
    Unanswered& open = entry->second;
    const sim::SessionWriter& listed = listed_[open.writer];
    const bool may_repeat = !failed.empty() && !listed.is_ambiguous && !listed.is_idempotent;
    const auto error = failed.find(open.attempt.partition);
    const bool is_late = at - open.attempt.at >= model::milliseconds(100) && !writers_[open.writer].has_equal_records;
    if (may_repeat || is_late || error != failed.end()) doubt(open);
    if (error == failed.end()) {
      acknowledge(open, may_repeat ? Answer::repeatable : Answer::acknowledged);
    } else if (listed.is_idempotent && (error->second == ErrorCode::request_timed_out ||
                                        error->second == ErrorCode::not_enough_replicas_after_append)) {
      writers_[open.writer].streams[error->first].appended.emplace_back(open.attempt.connection, open.indexes);
    }
  }
  unanswered_.erase(first, end);
}

void Writers::on_process_end(bool has_succeeded) {
  numbers_.clear();
  successes_.push_back(has_succeeded);
}

void Writers::on_closed(std::uint32_t connection) {
  for (auto& [request, open] : unanswered_) {
    if (open.attempt.connection == connection) doubt(open);
  }
  std::erase_if(unanswered_, [&](const auto& open) { return open.second.attempt.connection == connection; });
}

bool Writers::advances_timestamp(model::NodeId writer, model::PartitionId partition, std::int64_t timestamp) {
  std::int64_t& last =
      writers_[static_cast<std::size_t>(writer) - config_.machine_count()].streams[partition].timestamp;
  return std::exchange(last, std::max(last, timestamp)) < timestamp;
}

}  // namespace wire
