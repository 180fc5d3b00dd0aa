#include "sim/kernel/real_writes.h"

#include <algorithm>

#include "sim/kernel/engine.h"

namespace sim {
namespace {

constexpr model::Duration kSteadyFor = model::seconds(1), kSteadyPauseMax = model::seconds(2);

model::Producer& writer_node(Engine& engine, model::NodeId id) {
  return std::get<model::Producer>(engine.nodes[static_cast<std::size_t>(id)]);
}

// The page draws a producer at the broker that its memory names.
void note_target(Engine& engine, const model::ProduceData& data, model::NodeId broker) {
  auto& known = writer_node(engine, data.batch.producer).memory.partitions;
  const auto number = static_cast<std::size_t>(engine.plan.config.partitions[index(data.partition)].number);
  while (known.size() <= number) known.emplace_back();
  known[number].leader = broker;
  report_for(engine, data.batch.producer, model::LeaderKnown{data.partition, broker});
}

std::int32_t value_of(Engine& engine, const model::ProduceData& data, std::int32_t record) {
  return writer_node(engine, data.batch.producer)
      .numbers.value_at(engine.plan.config.partitions[index(data.partition)].number, record);
}

void acknowledge(Engine& engine, const model::ProduceData& data, std::int32_t first, std::int32_t count,
                 model::Offset offset) {
  const std::int32_t value = value_of(engine, data, first);
  engine.observer->on_fact(engine.now(), data.batch.producer,
                           model::RecordsAcknowledged{data.partition, value, count, offset, {value - first}});
}

}  // namespace

void report_for(Engine& engine, model::NodeId client, const model::ClientReport& report) {
  if (engine.published) engine.observer->on_reports(engine.now(), client, {{report}});
}

RealWrites::RealWrites(const Session& session) {
  for (const SessionInput& input : session.inputs) {
    const auto* request = std::get_if<model::ProduceRequest>(&input.request);
    for (std::size_t i = 0; request != nullptr && i < request->partitions.size(); ++i) {
      const auto& [partition, batch] = request->partitions[i];
      auto& pieces = streams_[{batch.producer, partition}].pieces;
      if (pieces.empty() || end_index(batch) > pieces.rbegin()->first) {
        if (pieces.empty()) last_successor_[partition] = input.at;
        writers_[batch.producer].last_new = input.at;
      }
      // At first, `attempts` holds only the difference from the previous piece.
      ++pieces[first_index(batch)].attempts;
      --pieces[end_index(batch)].attempts;
    }
  }
  for (auto& [key, stream] : streams_) {
    std::int32_t attempts = 0;
    for (auto& [first, piece] : stream.pieces) piece.attempts = attempts += piece.attempts;
  }
  for (const ApplicationFault& fault : session.application_faults) {
    if (fault.at) on_fault(*fault.at);
  }
  if (!session.unacknowledged) return;
  for (const UnacknowledgedRecords& records : *session.unacknowledged) {
    if (records.sequel != Sequel::implied) continue;
    auto& pieces = streams_[{records.writer, records.partition}].pieces;
    const auto end = pieces.lower_bound(records.first + records.count);
    for (auto piece = pieces.lower_bound(records.first); piece != end; ++piece) piece->second.is_implied = true;
  }
}

void RealWrites::add_records(Engine& engine, const model::ProduceData& data, model::Duration age) {
  const model::NodeId id = data.batch.producer;
  const model::ClusterConfig& config = engine.plan.config;
  const Time now = engine.now();
  Writer& writer = writers_[id];
  Stream& stream = streams_[{id, data.partition}];
  if (writer.records == 0)
    report_for(engine, id, model::WritesBegin{config.producer(id).topic, config.producer(id).acks});
  const Time first_fault = std::min(first_fault_.value_or(now), now);
  if (first_fault == now) writer.usual_age = age;
  const model::Duration late = std::clamp(age - writer.usual_age, model::Duration{}, now - first_fault);
  if (stream.sent == 0 || now - stream.last_new > kSteadyPauseMax) {
    stream.steady_since = stream.last_new = now;
    stream.longest_pause = {};
  }
  stream.longest_pause = std::max(stream.longest_pause, now - std::exchange(stream.last_new, now));
  while (stream.sent < end_index(data.batch)) {
    const std::int32_t count = stream.pieces.upper_bound(stream.sent)->first - stream.sent;
    writer_node(engine, id).numbers.add(config.partitions[index(data.partition)].number, writer.records, count);
    writer.records += count;
    report_for(engine, id, model::RecordsDue{count, late, true});
    report_for(engine, id, model::RecordsSent{data.partition});
    stream.sent += count;
  }
}

void RealWrites::on_request(Engine& engine, std::size_t input, const model::ConnectionId& via) {
  const SessionInput& asked = engine.plan.session->inputs[input];
  const auto& request = std::get<model::ProduceRequest>(asked.request);
  for (std::size_t i = 0; i < request.partitions.size(); ++i) {
    const model::ProduceData& data = request.partitions[i];
    Stream& stream = streams_[{data.batch.producer, data.partition}];
    if (end_index(data.batch) > stream.sent) add_records(engine, data, asked.ages[i]);
    if (std::exchange(stream.via, via).server != via.server) note_target(engine, data, via.server);
    if (request.acks == model::Acks::none) decide(engine, asked.at, data, {data.partition});
  }
}

void RealWrites::on_outcome(Engine& engine, std::size_t input, const model::ProduceResponse* answer) {
  const auto& request = std::get<model::ProduceRequest>(engine.plan.session->inputs[input].request);
  for (std::size_t i = 0; i < request.partitions.size(); ++i) {
    const bool is_answered = answer != nullptr && i < answer->partitions.size();
    decide(engine, engine.plan.session->inputs[input].at, request.partitions[i],
           is_answered ? answer->partitions[i] : model::ProduceResult{{}, model::ErrorCode::network_exception});
  }
}

void RealWrites::end_silences(Engine& engine, const model::ProduceData& written) {
  std::erase_if(silent_since_, [&](const auto& silence) {
    const auto [id, partition] = silence.first;
    const bool is_replaced = id < written.batch.producer && writers_[id].last_new < engine.now();
    if (partition != written.partition || (id != written.batch.producer && !is_replaced)) return false;

    report_for(engine, id, model::WritesSilent{partition, engine.now() - silence.second});
    return true;
  });
}

void RealWrites::decide(Engine& engine, Time sent, const model::ProduceData& data, const model::ProduceResult& result) {
  const auto& [partition, batch] = data;
  const bool is_written = result.error == model::ErrorCode::none;
  const bool is_too_large = result.error == model::ErrorCode::message_too_large;
  Stream& stream = streams_[{batch.producer, partition}];
  if (is_written) {
    end_silences(engine, data);
    stream.last_written = engine.now();
    for (const auto& [first, count] : std::exchange(stream.implied, {}))
      acknowledge(engine, data, first, count, model::kUnknownOffset);
  } else if (!is_too_large) {
    obstruct(std::max(sent, stream.last_written), {batch.producer, partition});
  }
  const bool goes_on = std::max(writers_[batch.producer].last_new, last_successor_[partition]) > engine.now();
  auto piece = stream.pieces.find(first_index(batch));
  for (; piece->first < end_index(batch); ++piece) {
    const std::int32_t first = piece->first, count = std::next(piece)->first - first;
    const bool is_given_up = --piece->second.attempts == 0 && (goes_on || is_too_large || piece->second.is_implied);
    if (!(is_written || is_given_up) || std::exchange(piece->second.is_decided, true)) continue;
    if (is_written) {
      acknowledge(engine, data, first, count,
                  result.base_offset + (result.base_offset < 0 ? 0 : first - first_index(batch)));
    } else if (piece->second.is_implied) {
      stream.implied.emplace_back(first, count);
    } else {
      const std::int32_t value = value_of(engine, data, first);
      report_for(engine, batch.producer, model::GaveUp{partition, count, result.error});
      engine.observer->on_fact(
          engine.now(), batch.producer,
          model::RecordsFailed{partition, value, count, result.error, !is_too_large, {value - first}});
    }
  }
}

// Some libraries stamp a record only when they send it, and others drop records that they cannot send. The pace of a
// steady writer then tells from when on its records are missing.
void RealWrites::obstruct(Time at, const StreamKey& key) {
  const Stream& stream = streams_[key];
  const Time expected = stream.last_new + stream.longest_pause;
  if (stream.last_new - stream.steady_since >= kSteadyFor &&
      at <= expected + std::max(stream.longest_pause, model::milliseconds(100)))
    silent_since_.try_emplace(key, at);
}

void RealWrites::on_broken(Time at, const model::ConnectionId& via) {
  for (const auto& [key, stream] : streams_) {
    if (stream.via == via) obstruct(at, key);
  }
}

void RealWrites::on_application_end(Engine& engine) {
  for (const auto& [key, since] : silent_since_)
    report_for(engine, key.first, model::WritesSilent{key.second, engine.now() - since});
  report_for(engine, engine.plan.config.application, model::ApplicationEnds{});
}

}  // namespace sim
