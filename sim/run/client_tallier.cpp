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

template <typename Figures>
void conclude(Figures& figures, std::vector<Latencies>& latencies, Stopwatch& unheard, Time end) {
  unheard.set(false, end);
  figures.silence = {unheard.outage().longest, unheard.from(), kNoFault};
  figures.median = quantile(latencies, 500);
  figures.p99 = quantile(latencies, 990);
}

}  // namespace

ClientTallier::ClientTallier(const Plan& plan)
    : plan_(plan),
      config_(plan.config),
      starts_(config_.node_count()),
      committed_(config_.partitions.size()),
      producers_(config_.producers.size()),
      consumers_(config_.consumers.size()) {
  for (const Start& start : plan.starts) starts_[static_cast<std::size_t>(start.node)] = start.at;
  for (std::size_t p = 0; p < committed_.size(); ++p) {
    committed_[p].ever = committed_[p].end = config_.topic_of(model::partition_id(p)).held_records;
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
    producer.started = true;
    producer.done = 0;
    producer.unheard.set(config_.producer(node).count > 0, at);
  }
  if (std::holds_alternative<model::ConsumerFailed>(fact)) on_process(at, node, false);
  if (const auto* lost = std::get_if<model::RecordLost>(&fact)) {
    sending(lost->producer).figures.lost += lost->count;
  }
  if (const auto* twice = std::get_if<model::RecordDuplicated>(&fact)) {
    sending(twice->producer).figures.duplicated += twice->count;
  }
  if (const auto* late = std::get_if<model::RecordReordered>(&fact)) {
    sending(late->producer).figures.reordered += late->count;
  }
}

void ClientTallier::told(Time at, model::NodeId node, const model::RecordsAcknowledged& fact) {
  Sending& producer = sending(node);
  heard(at, node, fact.count);
  producer.figures.acknowledged += fact.count;
  producer.figures.bytes_across_racks += bytes_between(node, committed_[index(fact.partition)].leader,
                                                       fact.count * model::record_bytes(config_, fact.partition, node));
  note_partition(at, node, fact.partition, fact.first_value, fact.count, &PartitionWrites::acknowledged);
  note_latencies(producer.latencies, at, node, fact);
  if (config_.producer(node).acks == model::Acks::none && plan_.until - at > kStillOnTheWay) {
    producer.unanswered.push_back(fact);
  }
}

void ClientTallier::told(Time at, model::NodeId node, const model::RecordsFailed& fact) {
  Sending& producer = sending(node);
  producer.figures.failed += fact.count;
  producer.done += fact.count;
  note_partition(at, node, fact.partition, fact.first_value, fact.count, &PartitionWrites::failed);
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
  reader.acts = true;
  const model::Offset first = config.auto_offset_reset == model::OffsetReset::earliest ? 0 : model::kUnknownOffset;
  for (std::size_t i = 0; i < committed_.size(); ++i) {
    if (config_.partitions[i].topic != config.topic) continue;
    reader.reading[i].position = config.seek.value_or(first);
    look_for_more(at, reader, model::partition_id(i));
  }
}

void ClientTallier::told(Time at, model::NodeId node, const model::RecordsConsumed& fact) {
  Reader& reader = consumers_[config_.consumer_index(node)];
  Reading& reading = reader.reading[index(fact.partition)];
  const model::Offset end = fact.base_offset + fact.count;
  const std::int64_t known = std::clamp<std::int64_t>(reading.seen - fact.base_offset, 0, fact.count);
  reader.figures.read += fact.count - known;
  reader.figures.read_again += known;
  reader.figures.bytes_across_racks +=
      bytes_between(node, fact.broker, fact.count * model::record_bytes(config_, fact.partition, fact.producer));
  reading.seen = std::max(reading.seen, end);
  reading.next = reading.position = end;
  reader.unheard.set(false, at);
  look_for_more(at, reader, fact.partition);
  reader.unheard.set(reader.acts && reader.with_more > 0, at);
  note_latencies(reader.latencies, at, fact.producer, fact);
}

// Committed records that the new leader lacks are gone. No reader can be behind with them, and the records that take
// their offsets are new to every reader.
void ClientTallier::told(Time at, model::NodeId node, const model::BecameLeader& fact) {
  Committed& committed = committed_[index(fact.partition)];
  if (fact.leader_epoch < committed.epoch) return;
  committed.leader = node;
  committed.epoch = fact.leader_epoch;
  committed.end = std::min(committed.end, fact.log_end_offset);
  for (Reader& reader : consumers_) {
    Reading& reading = reader.reading[index(fact.partition)];
    reading.seen = std::min(reading.seen, committed.end);
    look_for_more(at, reader, fact.partition);
  }
}

void ClientTallier::told(Time at, model::NodeId node, const model::HighWatermarkMoved& fact) {
  Committed& committed = committed_[index(fact.partition)];
  const bool is_deposed = committed.leader != node && committed.leader != model::kNoNode;
  if (!fact.as_leader || is_deposed || fact.to <= committed.end) return;
  committed.ever += fact.to - committed.end;
  committed.end = fact.to;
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
  if (reading.next != model::kUnknownOffset) reading.next = fact.to;
  reading.position = fact.to;
  look_for_more(at, reader, fact.partition);
}

void ClientTallier::on_log(model::PartitionId partition, const model::Log& log) {
  for (const model::Batch& batch : log.batches) {
    if (batch.is_held() || config_.partitions[index(partition)].topic != config_.producer(batch.producer).topic)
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
      for_each_burst(config_.producer_id(all.size()), sent.partition, sent,
                     [&](std::size_t burst, std::int32_t records) {
                       if (burst >= producer.in_log.size() || !producer.in_log[burst]) figures.lost += records;
                     });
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
  const Time start = starts_[static_cast<std::size_t>(producer)];
  const model::ProducerConfig& config = config_.producer(producer);
  for_each_burst(producer, fact.partition, fact, [&](std::size_t burst, std::int32_t records) {
    latencies.push_back({at - (start + config.interval * static_cast<std::int64_t>(burst)), records});
  });
}

void ClientTallier::note_partition(Time at, model::NodeId producer, model::PartitionId partition,
                                   std::int32_t first_value, std::int32_t count, std::int64_t PartitionWrites::*fate) {
  const model::ProducerConfig& config = config_.producer(producer);
  if (config.keys.empty()) return;
  PartitionWrites& writes = sending(producer).partitions[partition];
  writes.partition = partition;
  writes.*fate += count;
  writes.slowest =
      std::max(writes.slowest, at - (starts_[static_cast<std::size_t>(producer)] + config.due_after(first_value)));
}

std::int64_t ClientTallier::bytes_between(model::NodeId a, model::NodeId b, std::int64_t bytes) const {
  if (plan_.places.empty() || b == model::kNoNode) return 0;
  const std::string_view here = plan_.place_of(a), there = plan_.place_of(b);
  return here.empty() || there.empty() || here == there ? 0 : bytes;
}

}  // namespace sim
