#include "sim/run/client_tallier.h"

#include <algorithm>
#include <span>

#include "model/client/accumulator.h"
#include "model/data/sizes.h"

namespace sim {
namespace {

// The smallest latency that `per_mille` of the records do not exceed. Selection takes linear time, and reorders the
// list.
model::Duration quantile(std::span<Latencies> latencies, std::int64_t per_mille) {
  const auto records_in = [](std::span<const Latencies> part) {
    std::int64_t records = 0;
    for (const Latencies& some : part) records += some.records;
    return records;
  };
  std::int64_t rank = (records_in(latencies) * per_mille + 999) / 1000;
  while (latencies.size() > 1) {
    const std::span<Latencies> lower = latencies.first(latencies.size() / 2);
    std::nth_element(latencies.begin(), latencies.begin() + std::ssize(lower), latencies.end(),
                     [](const Latencies& a, const Latencies& b) { return a.took < b.took; });
    const std::int64_t below = records_in(lower);
    latencies = rank <= below ? lower : latencies.subspan(lower.size());
    if (rank > below) rank -= below;
  }
  return latencies.empty() ? model::Duration{} : latencies.front().took;
}

// Returns when the log first included the offset, or `otherwise`.
Time time_of(const OffsetTimes& ends, model::Offset offset, Time otherwise) {
  // Most readers keep up, and want the latest entry.
  const bool is_latest = ends.size() > 1 && ends[ends.size() - 2].first <= offset;
  const auto entry =
      std::upper_bound(is_latest ? ends.end() - 1 : ends.begin(), ends.end(), std::pair(offset, Time{INT64_MAX}));
  return entry == ends.end() ? otherwise : entry->second;
}

void truncate_times(OffsetTimes& ends, model::Offset to) {
  for (auto end = ends.rbegin(); end != ends.rend() && end->first > to; ++end) end->first = to;
}

template <typename Figures>
void conclude(Figures& figures, std::vector<Latencies>& latencies, Stopwatch& unheard, Time end) {
  unheard.set(false, end);
  figures.silence = {unheard.outage().longest, unheard.from(), kNoFault};
  figures.median = quantile(latencies, 500);
  figures.p99 = quantile(latencies, 990);
}

}  // namespace

ClientTallier::ClientTallier(const Plan& plan, Evidence* evidence)
    : plan_(plan),
      config_(plan.config),
      evidence_(evidence),
      starts_(config_.node_count(), {Time{0}}),
      committed_(config_.partitions.size()),
      producers_(config_.producers.size()),
      consumers_(config_.consumers.size()) {
  for (const Start& start : plan.starts) starts_[static_cast<std::size_t>(start.node)] = {start.at};
  for (std::size_t p = 0; p < committed_.size(); ++p) {
    committed_[p].ever = committed_[p].end = config_.topic_of(model::partition_id(p)).held_records;
    committed_[p].has_reader = evidence != nullptr && std::ranges::count(config_.consumers, config_.partitions[p].topic,
                                                                         &model::ConsumerConfig::topic) > 0;
    if (committed_[p].has_reader) committed_[p].ends.emplace_back(committed_[p].end, Time{0});
  }
  for (Reader& reader : consumers_) reader.reading.resize(config_.partitions.size());
}

template <typename Records, typename Visit>
void ClientTallier::for_each_burst(model::NodeId producer, model::PartitionId partition, const Records& records,
                                   Visit visit) const {
  const std::int32_t burst = config_.producer(producer).burst;
  for (std::int32_t i = 0; i < records.count; i += burst) {
    std::int32_t value = records.first_value + i;
    if (i > 0 && nodes_ != nullptr) {
      const model::Producer& sender = std::get<model::Producer>((*nodes_)[static_cast<std::size_t>(producer)]);
      value = sender.numbers.value_at(config_.partitions[index(partition)].number, first_index(records) + i);
    }
    visit(static_cast<std::size_t>(value / burst), std::min(records.count - i, burst));
  }
}

Time ClientTallier::due(model::NodeId producer, std::int32_t value, Time at) const {
  const std::vector<Time>& starts = starts_[static_cast<std::size_t>(producer)];
  const model::Duration after = config_.producer(producer).due_after(value);
  std::size_t process = starts.size() - 1;
  while (process > 0 && starts[process] + after > at) --process;
  return std::min(starts[process] + after, at);
}

void ClientTallier::note_read(Time at, model::NodeId consumer, model::PartitionId partition, model::Offset offset,
                              Evidence::Fate fate) {
  const Committed& committed = committed_[index(partition)];
  const Time commit = time_of(committed.ends, offset, at),
             first = std::min(commit, time_of(committed.promised, offset, at));
  const Time since = std::max(first, consumers_[config_.consumer_index(consumer)].reading[index(partition)].since);
  evidence_->on_wait(consumer, partition, since, at, fate, commit - since >= kLate / 2);
}

// The offsets that a deposed leader acknowledges do not count, because no consumer will get them.
void ClientTallier::note_promise(Time at, const model::RecordsAcknowledged& fact) {
  Committed& committed = committed_[index(fact.partition)];
  const model::Offset end = fact.base_offset + fact.count;
  if (!committed.has_reader || fact.base_offset < 0 || end <= committed.end || nodes_ == nullptr ||
      committed.leader == model::kNoNode)
    return;
  const auto& leader = std::get<model::Broker>((*nodes_)[static_cast<std::size_t>(committed.leader)]);
  const bool is_new = committed.promised.empty() || committed.promised.back().first < end;
  if (is_new && end <= leader.log(fact.partition).end()) committed.promised.emplace_back(end, at);
}

template <typename Records>
void ClientTallier::note_harm(EpisodeKind kind, Time at, model::NodeId producer, const Records& records) {
  if (evidence_ == nullptr) return;
  evidence_->add({kind, producer, records.partition, due(producer, records.first_value, at), at, true, records.count});
}

void ClientTallier::note_misread(EpisodeKind kind, Time at, model::NodeId consumer, model::PartitionId partition,
                                 std::int64_t records) {
  Reader& reader = consumers_[config_.consumer_index(consumer)];
  const Reading& reading = reader.reading[index(partition)];
  (kind == EpisodeKind::records_skipped ? reader.figures.skipped : reader.figures.read_again) += records;
  if (evidence_ != nullptr)
    evidence_->add({kind, consumer, partition, reading.left_off, at, true, records}).follows_truncation |=
        reading.was_truncated;
}

void ClientTallier::end_hold(Time at, model::NodeId consumer) {
  const Time since = std::exchange(consumers_[config_.consumer_index(consumer)].held_since, std::nullopt).value_or(at);
  if (evidence_ != nullptr && at - since >= kNoticed) evidence_->of(consumer).coordinator_waits[at] = since;
}

void ClientTallier::end_waits(Time at, model::NodeId client, Evidence::Fate fate) {
  if (evidence_ == nullptr) return;
  if (config_.is_consumer(client)) {
    Reader& reader = consumers_[config_.consumer_index(client)];
    end_hold(at, client);
    for (std::size_t i = 0; reader.has_started && i < reader.reading.size(); ++i) {
      const model::Offset position = reader.reading[i].position;
      if (position != model::kUnknownOffset) note_read(at, client, model::partition_id(i), position, fate);
    }
  }
  if (!config_.is_producer(client) || nodes_ == nullptr) return;
  const model::ProducerMemory& memory = std::get<model::Producer>((*nodes_)[static_cast<std::size_t>(client)]).memory;
  model::for_each_batch(memory, [&](const model::ProducerBatch& batch) {
    evidence_->on_wait(client, batch.partition, due(client, batch.first_value, at), at, fate);
  });
  // Without metadata, send() blocks before it has chosen a partition.
  if (memory.done_records == memory.next_value && memory.next_value < memory.due_records) {
    evidence_->on_wait(client, config_.partition_of(config_.producer(client).topic, 0),
                       due(client, memory.next_value, at), at, fate);
  }
}

std::int64_t ClientTallier::count_waiting() const {
  std::int64_t waiting = 0;
  for (std::size_t i = 0; nodes_ != nullptr && i < producers_.size(); ++i) {
    const auto& producer = std::get<model::Producer>((*nodes_)[static_cast<std::size_t>(config_.producer_id(i))]);
    if (producer.memory.started) waiting += producer.memory.due_records - producers_[i].done;
  }
  return waiting;
}

std::int64_t ClientTallier::lag_of(const Reader& reader) const {
  std::int64_t lag = 0;
  for (std::size_t p = 0; reader.has_started && reader.with_more > 0 && p < committed_.size(); ++p) {
    if (reader.reading[p].has_more) lag += committed_[p].end - reader.reading[p].position;
  }
  return lag;
}

void ClientTallier::measure(Time at, Sample& sample) const {
  sample.waiting = count_waiting();
  for (const Reader& reader : consumers_) sample.lag += lag_of(reader);
  for (std::size_t i = 0; nodes_ != nullptr && i < producers_.size(); ++i) {
    const model::NodeId id = config_.producer_id(i);
    const model::ProducerMemory& memory = std::get<model::Producer>((*nodes_)[static_cast<std::size_t>(id)]).memory;
    std::int32_t oldest = memory.next_value;
    model::for_each_batch(memory,
                          [&](const model::ProducerBatch& batch) { oldest = std::min(oldest, batch.first_value); });
    if (oldest < memory.due_records)
      sample.oldest_wait_us = std::max(sample.oldest_wait_us, (at - due(id, oldest, at)).us);
  }
}

Sample ClientTallier::take_sample() {
  note_peak();
  for (std::size_t i = 0; i < consumers_.size(); ++i)
    evidence_->of(config_.consumer_id(i)).lags.push_back(lag_of(consumers_[i]));
  return std::exchange(sample_, {});
}

ClientTallier::Sending& ClientTallier::sending(model::NodeId producer) {
  return producers_[static_cast<std::size_t>(producer) - 1 - config_.brokers.size()];
}

void ClientTallier::on_fact(Time at, model::NodeId node, const model::Fact& fact) {
  if (const auto* consumed = std::get_if<model::RecordsConsumed>(&fact)) return told(at, node, *consumed);
  if (const auto* acknowledged = std::get_if<model::RecordsAcknowledged>(&fact)) return told(at, node, *acknowledged);
  if (const auto* moved = std::get_if<model::HighWatermarkMoved>(&fact)) return told(at, node, *moved);
  if (const auto* leads = std::get_if<model::BecameLeader>(&fact)) return told(at, node, *leads);
  if (const auto* reset = std::get_if<model::PositionReset>(&fact)) return told(at, node, *reset);
  if (const auto* failed = std::get_if<model::RecordsFailed>(&fact)) return told(at, node, *failed);
  if (const auto* started = std::get_if<model::ConsumerStarted>(&fact)) return told(at, node, *started);
  if (std::holds_alternative<model::ProducerStarted>(fact)) {
    Sending& producer = sending(node);
    if (std::exchange(producer.started, true)) starts_[static_cast<std::size_t>(node)].push_back(at);
    producer.done = 0;
    producer.unheard.set(config_.producer(node).count > 0, at);
  }
  if (std::holds_alternative<model::OffsetCommitted>(fact)) end_hold(at, node);
  if (const auto* loaded = std::get_if<model::CommitLoaded>(&fact)) end_hold(at, loaded->consumer);
  if (std::holds_alternative<model::ConsumerFailed>(fact)) on_process(at, node, false);
  if (const auto* lost = std::get_if<model::RecordLost>(&fact)) {
    sending(lost->producer).figures.lost += lost->count;
    note_harm(EpisodeKind::records_lost, at, lost->producer, *lost);
  }
  if (const auto* twice = std::get_if<model::RecordDuplicated>(&fact)) {
    sending(twice->producer).figures.duplicated += twice->count;
    note_harm(EpisodeKind::records_duplicated, at, twice->producer, *twice);
  }
  if (const auto* late = std::get_if<model::RecordReordered>(&fact)) {
    sending(late->producer).figures.reordered += late->count;
    note_harm(EpisodeKind::records_reordered, at, late->producer, *late);
  }
}

void ClientTallier::told(Time at, model::NodeId node, const model::RecordsAcknowledged& fact) {
  if (evidence_ != nullptr && at - due(node, fact.first_value, at) >= kLate) note_peak();
  Sending& producer = sending(node);
  heard(at, node, fact.count);
  producer.figures.acknowledged += fact.count;
  producer.figures.bytes_across_racks += bytes_between(node, committed_[index(fact.partition)].leader,
                                                       fact.count * model::record_bytes(config_, fact.partition, node));
  note_partition(at, node, fact.partition, fact.first_value, fact.count, &PartitionWrites::acknowledged);
  note_latencies(producer.latencies, at, node, fact);
  if (evidence_ != nullptr) {
    const Time since = due(node, fact.first_value, at);
    evidence_->on_wait(node, fact.partition, since, at, Evidence::Fate::served);
    note_promise(at, fact);
    sample_.acknowledged += fact.count;
    sample_.write_latency_us = std::max(sample_.write_latency_us, (at - since).us);
  }
  if (config_.producer(node).acks == model::Acks::none && plan_.until - at > kStillOnTheWay) {
    producer.unanswered.push_back(fact);
  }
}

void ClientTallier::told(Time at, model::NodeId node, const model::RecordsFailed& fact) {
  if (evidence_ != nullptr && at - due(node, fact.first_value, at) >= kLate) note_peak();
  Sending& producer = sending(node);
  producer.figures.failed += fact.count;
  producer.done += fact.count;
  note_partition(at, node, fact.partition, fact.first_value, fact.count, &PartitionWrites::failed);
  note_harm(EpisodeKind::records_failed, at, node, fact);
  if (evidence_ != nullptr)
    evidence_->on_wait(node, fact.partition, due(node, fact.first_value, at), at, Evidence::Fate::given_up);
  // Records that were given up had no answer.
  if (producer.done >= config_.producer(node).count) producer.unheard.set(false, at);
}

void ClientTallier::heard(Time at, model::NodeId node, std::int32_t records) {
  Sending& producer = sending(node);
  producer.done += records;
  producer.unheard.set(false, at);
  if (producer.done < config_.producer(node).count) producer.unheard.set(true, at);
}

void ClientTallier::on_process(Time at, model::NodeId client, bool acts) {
  if (config_.is_producer(client)) {
    Sending& producer = sending(client);
    // A new process counts only once it has told that it has started.
    producer.unheard.set(acts && producer.started && producer.done < config_.producer(client).count, at);
  } else if (config_.is_consumer(client)) {
    Reader& reader = consumers_[config_.consumer_index(client)];
    reader.acts = acts;
    reader.unheard.set(acts && reader.with_more > 0, at);
  }
}

void ClientTallier::on_sent(model::NodeId producer, std::int64_t records) { sending(producer).figures.sent += records; }

void ClientTallier::look_for_more(Time at, Reader& reader, model::PartitionId partition) {
  Reading& reading = reader.reading[index(partition)];
  const bool has_more =
      reading.position != model::kUnknownOffset && reading.position < committed_[index(partition)].end;
  if (has_more == reading.has_more) return;
  reading.has_more = has_more;
  reader.with_more += has_more ? 1 : -1;
  reader.unheard.set(reader.acts && reader.with_more > 0, at);
}

// The first position of a reader is the one that it asks for.
void ClientTallier::told(Time at, model::NodeId node, const model::ConsumerStarted&) {
  const model::ConsumerConfig& config = config_.consumer(node);
  Reader& reader = consumers_[config_.consumer_index(node)];
  end_waits(at, node, Evidence::Fate::given_up);
  const bool asks_group = config.stores_commits() && !config.seek, resumes = asks_group && reader.has_started;
  if (asks_group) reader.held_since = at;
  reader.acts = reader.has_started = true;
  const model::Offset first = config.auto_offset_reset == model::OffsetReset::earliest ? 0 : model::kUnknownOffset;
  for (std::size_t i = 0; i < committed_.size(); ++i) {
    if (config_.partitions[i].topic != config.topic) continue;
    if (!resumes) reader.reading[i].position = config.seek.value_or(first);
    reader.reading[i].since = at + config.group_join;
    look_for_more(at, reader, model::partition_id(i));
  }
}

void ClientTallier::told(Time at, model::NodeId node, const model::RecordsConsumed& fact) {
  Reader& reader = consumers_[config_.consumer_index(node)];
  Reading& reading = reader.reading[index(fact.partition)];
  const model::Offset end = fact.base_offset + fact.count;
  const std::int64_t known = std::clamp<std::int64_t>(reading.seen - fact.base_offset, 0, fact.count);
  reader.figures.read += fact.count - known;
  if (known > 0) note_misread(EpisodeKind::records_read_again, at, node, fact.partition, known);
  const model::ConsumerConfig& config = config_.consumer(node);
  if (!config.enable_auto_commit && config.stores_commits() && !reader.held_since) reader.held_since = at;
  // Without leader epochs, a consumer does not notice that other records have taken the offsets below its position.
  if (reading.passed != model::kUnknownOffset && fact.base_offset > reading.passed) {
    reading.left_off = reading.last_read;
    reading.was_truncated = true;
    note_misread(EpisodeKind::records_skipped, at, node, fact.partition, fact.base_offset - reading.passed);
  }
  reading.passed = std::max(reading.passed, end);
  reader.figures.bytes_across_racks +=
      bytes_between(node, fact.broker, fact.count * model::record_bytes(config_, fact.partition, fact.producer));
  reading.seen = std::max(reading.seen, end);
  reading.next = reading.position = end;
  reader.unheard.set(false, at);
  look_for_more(at, reader, fact.partition);
  reader.unheard.set(reader.acts && reader.with_more > 0, at);
  note_latencies(reader.latencies, at, fact.producer, fact);
  if (evidence_ == nullptr) return;
  note_read(at, node, fact.partition, fact.base_offset, Evidence::Fate::served);
  reading.last_read = at;
  sample_.read += fact.count;
  if (fact.producer == model::kNoNode) return;
  sample_.read_latency_us = std::max(sample_.read_latency_us, (at - due(fact.producer, fact.first_value, at)).us);
}

// Committed records that the new leader lacks are gone. No reader can be behind with them, and the records that take
// their offsets are new to every reader.
void ClientTallier::told(Time at, model::NodeId node, const model::BecameLeader& fact) {
  Committed& committed = committed_[index(fact.partition)];
  if (fact.leader_epoch < committed.epoch) return;
  committed.leader = node;
  committed.epoch = fact.leader_epoch;
  committed.end = std::min(committed.end, fact.log_end_offset);
  truncate_times(committed.ends, committed.end);
  truncate_times(committed.promised, fact.log_end_offset);
  for (Reader& reader : consumers_) {
    Reading& reading = reader.reading[index(fact.partition)];
    reading.seen = std::min(reading.seen, committed.end);
    reading.passed = std::min(reading.passed, fact.log_end_offset);
    look_for_more(at, reader, fact.partition);
  }
}

void ClientTallier::told(Time at, model::NodeId node, const model::HighWatermarkMoved& fact) {
  Committed& committed = committed_[index(fact.partition)];
  const bool is_deposed = committed.leader != node && committed.leader != model::kNoNode;
  if (!fact.as_leader || is_deposed || fact.to <= committed.end) return;
  committed.ever += fact.to - committed.end;
  committed.end = fact.to;
  if (committed.has_reader) committed.ends.emplace_back(fact.to, at);
  for (Reader& reader : consumers_) {
    look_for_more(at, reader, fact.partition);
    const model::Offset next = reader.reading[index(fact.partition)].next;
    if (next == model::kUnknownOffset) continue;
    reader.figures.most_behind = std::max(reader.figures.most_behind, committed.end - next);
  }
}

void ClientTallier::told(Time at, model::NodeId node, const model::PositionReset& fact) {
  Reader& reader = consumers_[config_.consumer_index(node)];
  Reading& reading = reader.reading[index(fact.partition)];
  const Committed& committed = committed_[index(fact.partition)];
  if (!reading.before) reading.before = committed.ever - (committed.end - fact.to);
  reading.left_off = reading.last_read;
  reading.was_truncated =
      fact.reason == model::ResetReason::out_of_range || fact.reason == model::ResetReason::truncated;
  // A commit beyond the log skips nothing yet, because the consumer validates it first.
  if (fact.reason != model::ResetReason::committed) {
    if (reading.passed != model::kUnknownOffset && fact.to > reading.passed)
      note_misread(EpisodeKind::records_skipped, at, node, fact.partition, fact.to - reading.passed);
    reading.passed = std::max(reading.passed, fact.to);
  }
  if (reading.next != model::kUnknownOffset) reading.next = fact.to;
  // Records that are read again have not waited since their commit.
  if (fact.reason != model::ResetReason::no_position && time_of(committed.ends, fact.to, at) <= reading.last_read)
    reading.since = at;
  reading.position = fact.to;
  look_for_more(at, reader, fact.partition);
}

void ClientTallier::on_log(model::PartitionId partition, const model::Log& log) {
  for (const model::Batch& batch : log.batches) {
    if (!batch.has_producer() || config_.partitions[index(partition)].topic != config_.producer(batch.producer).topic)
      continue;
    Sending& producer = sending(batch.producer);
    for_each_burst(batch.producer, partition, batch, [&](std::size_t burst, std::int32_t records) {
      if (burst >= producer.in_log.size()) producer.in_log.resize(burst + 1, false);
      if (!producer.in_log[burst]) producer.figures.in_log += records;
      producer.in_log[burst] = true;
    });
  }
}

void ClientTallier::on_end(Time at, const model::Producer& producer) {
  const model::ProducerMemory& memory = producer.memory;
  if (memory.buffer_is_full) sending(producer.id).figures.blocked = memory.due_records - memory.next_value;
  model::for_each_batch(memory, [&](const model::ProducerBatch& batch) {
    note_partition(at, producer.id, batch.partition, batch.first_value, batch.count, &PartitionWrites::open);
  });
}

std::vector<ProducerFigures> ClientTallier::producers(Time end) {
  std::vector<ProducerFigures> all;
  for (Sending& producer : producers_) {
    ProducerFigures& figures = producer.figures;
    conclude(figures, producer.latencies, producer.unheard, end);
    figures.open = figures.sent - figures.acknowledged - figures.failed;
    for (const model::RecordsAcknowledged& sent : producer.unanswered) {
      const model::NodeId id = config_.producer_id(all.size());
      model::RecordsAcknowledged missing = sent;
      missing.count = 0;
      for_each_burst(id, sent.partition, sent, [&](std::size_t burst, std::int32_t records) {
        if (burst >= producer.in_log.size() || !producer.in_log[burst]) missing.count += records;
      });
      figures.lost += missing.count;
      if (missing.count > 0) note_harm(EpisodeKind::records_lost, due(id, sent.first_value, end), id, missing);
    }
    for (const auto& entry : producer.partitions) figures.partitions.push_back(entry.second);
    all.push_back(figures);
  }
  return all;
}

std::vector<ConsumerFigures> ClientTallier::consumers(Time end) {
  std::vector<ConsumerFigures> all;
  for (std::size_t i = 0; i < consumers_.size(); ++i) {
    Reader& reader = consumers_[i];
    conclude(reader.figures, reader.latencies, reader.unheard, end);
    const bool from_the_start = config_.consumers[i].auto_offset_reset == model::OffsetReset::earliest;
    for (std::size_t p = 0; p < committed_.size(); ++p) {
      if (config_.partitions[p].topic != config_.consumers[i].topic) continue;
      const std::int64_t before = reader.reading[p].before.value_or(from_the_start ? 0 : committed_[p].ever);
      reader.figures.committed += committed_[p].ever - before;
    }
    // If a log was replaced by another one, there were more records to read than there are offsets.
    reader.figures.committed = std::max(reader.figures.committed, reader.figures.read);
    all.push_back(reader.figures);
  }
  return all;
}

template <typename Records>
void ClientTallier::note_latencies(std::vector<Latencies>& latencies, Time at, model::NodeId producer,
                                   const Records& fact) const {
  if (producer == model::kNoNode) return;  // they were there before the run
  const model::ProducerConfig& config = config_.producer(producer);
  const Time start = due(producer, fact.first_value, at) - config.due_after(fact.first_value);
  for_each_burst(producer, fact.partition, fact, [&](std::size_t burst, std::int32_t records) {
    latencies.push_back({at - (start + config.due_after(static_cast<std::int32_t>(burst) * config.burst)), records});
  });
}

void ClientTallier::note_partition(Time at, model::NodeId producer, model::PartitionId partition,
                                   std::int32_t first_value, std::int32_t count, std::int64_t PartitionWrites::*fate) {
  const model::ProducerConfig& config = config_.producer(producer);
  if (config.keys.empty()) return;
  PartitionWrites& writes = sending(producer).partitions[partition];
  writes.partition = partition;
  writes.*fate += count;
  writes.slowest = std::max(writes.slowest, at - due(producer, first_value, at));
}

std::int64_t ClientTallier::bytes_between(model::NodeId a, model::NodeId b, std::int64_t bytes) const {
  if (plan_.places.empty() || b == model::kNoNode) return 0;
  const std::string_view here = plan_.place_of(a), there = plan_.place_of(b);
  return here.empty() || there.empty() || here == there ? 0 : bytes;
}

}  // namespace sim
