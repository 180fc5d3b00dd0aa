// Translates the requests of producers.
#include <fmt/format.h>

#include "scenarios/json/text_parts.h"
#include "tools/wire/edge.h"

namespace wire {
namespace {

constexpr std::int16_t kProduceWithZstd = 7;  // a version
constexpr const char *kAfterMax = "message.timestamp.after.max.ms", *kBeforeMax = "message.timestamp.before.max.ms";

// An application may stamp its records with the times of older events, which say nothing about a wait. Modelled
// records have the time of the opening, and a stream processor passes that time on.
model::Duration age_of(Edge& edge, const model::ProduceData& data, std::int64_t timestamp) {
  const std::int64_t now_ms = edge.now_ms();
  const bool is_plausible = edge.settings.opened_ms < timestamp && timestamp <= now_ms &&
                            edge.writers.advances_timestamp(data.batch.producer, data.partition, timestamp);
  return model::milliseconds(is_plausible ? now_ms - timestamp : 0);
}

const RecordRules& record_rules(Edge& edge, model::NodeId broker, model::PartitionId partition) {
  const auto [known, is_new] = edge.record_rules.try_emplace({broker, edge.config.partitions[index(partition)].topic});
  if (!is_new) return known->second;
  // A topic inherits these settings from the broker's "log." and the same key.
  const auto setting = [&](const std::string& key) {
    const Configs& own = edge.own_configs[edge.config.topic_of(partition).name];
    if (own.contains(key)) return own.at(key);
    const ConfigRows& inherited = edge.configs_of_broker(broker);
    const auto row = inherited.find("log." + key);
    return row == inherited.end() ? "" : row->second.value.value_or("");
  };
  const auto limit = [&](const char* key) {
    return scenarios::whole_number<std::int64_t>(setting(key)).value_or(INT64_MAX);
  };
  known->second = {setting("cleanup.policy").find("compact") != std::string::npos,
                   setting("message.timestamp.type") == "LogAppendTime", limit(kAfterMax), limit(kBeforeMax)};
  return known->second;
}

// LogValidator.validateRecord. Both limits on timestamps exist since Kafka 3.6.
std::optional<BatchFailure> check_records(Edge& edge, const RecordRules& rules, const std::string& topic,
                                          const ValidBatch& batch) {
  constexpr ErrorCode kInvalidTimestamp{32};
  if (batch.first_without_key && rules.needs_keys)
    return BatchFailure{kInvalidRecord, edge.refuse("the compacted topic " + topic + " takes no record without a key"),
                        batch.first_without_key};
  if (rules.has_append_times) return std::nullopt;
  const std::int64_t now_ms = edge.now_ms();
  for (const bool is_ahead : {true, false}) {
    const std::int64_t limit = is_ahead ? rules.after_max_ms : rules.before_max_ms;
    const auto wrong = std::ranges::find_if(batch.records, [&](const RecordSummary& record) {
      return record.timestamp >= 0 && (is_ahead ? record.timestamp - now_ms : now_ms - record.timestamp) > limit;
    });
    if (wrong != batch.records.end())
      return BatchFailure{
          kInvalidTimestamp,
          edge.refuse(fmt::format("a timestamp in {} breaks {}={}", topic, is_ahead ? kAfterMax : kBeforeMax, limit)),
          static_cast<std::int32_t>(wrong - batch.records.begin())};
  }
  return std::nullopt;
}

struct Writing {
  model::ProduceRequest request{};
  std::vector<model::Duration> ages{};
};

std::optional<BatchFailure> add_batch(Edge& edge, const Caller& caller, model::PartitionId partition, Bytes bytes,
                                      Writing& writing, ProduceResponse::Partition& row) {
  if (edge.config.topic_of(partition).name == model::kOffsetsTopic)
    return BatchFailure{kInvalidTopic, edge.refuse("only a group coordinator writes to __consumer_offsets")};
  const auto checked = validate_batch(bytes);
  if (const auto* failure = std::get_if<BatchFailure>(&checked))
    return BatchFailure{failure->error_code, edge.refuse("an invalid batch of records: " + failure->reason)};
  const auto& batch = std::get<ValidBatch>(checked);
  if (batch.is_transactional || batch.is_control) return BatchFailure{kInvalidRecord, edge.refuse(kNoTransactions)};
  if (batch.compression == Compression::zstd && caller.header.api_version < kProduceWithZstd)
    return BatchFailure{kUnsupportedCompressionType, edge.refuse("zstd needs version 7 of Produce")};
  const RecordRules& rules = record_rules(edge, caller.broker, partition);
  std::optional<BatchFailure> forbidden = check_records(edge, rules, edge.config.topic_of(partition).name, batch);
  if (forbidden) return forbidden;
  correct_max_timestamp(bytes, batch);
  std::vector<model::Batch> parts = edge.writers.identify(
      caller.header.client_id, writing.request.acks,
      {caller.connection, caller.request, caller.broker, partition, edge.cluster.elapsed()}, batch, bytes.size());
  if (parts.empty()) {
    edge.reach_limit(fmt::format("{} writers; each producer counts once for each topic", sim::kWritersMax));
    return BatchFailure{ErrorCode::unknown_server_error, "Fencepost: too many writers"};
  }
  std::optional<ValidBatch> stamped;  // the client's own timestamps still tell how long the records have waited
  if (rules.has_append_times) {
    row.log_append_time_ms = edge.now_ms();
    stamp_batch(bytes, stamped.emplace(batch), edge.now_ms());
  }
  // A compressed record can be smaller than the memory that identifies it.
  const std::size_t size = bytes.size();
  const bool is_new = edge.batches.add(std::move(bytes), stamped ? *stamped : batch, parts);
  edge.count_stored(std::max(is_new ? size : 0, batch.records.size() * Writers::kBytesPerRecord));
  std::size_t position = 0;
  for (const model::Batch& part : parts) {
    writing.request.partitions.push_back({partition, part});
    writing.ages.push_back(age_of(edge, writing.request.partitions.back(), batch.records[position].timestamp));
    position += static_cast<std::size_t>(part.count);
  }
  return std::nullopt;
}

// `ends` has one entry for each partition of the response: the end of its parts among the results.
void fill_results(Edge& edge, const Caller& caller, const model::ProduceResponse& answer,
                  const std::vector<std::size_t>& ends, ProduceResponse& response) {
  std::map<model::PartitionId, ErrorCode> failed;
  std::size_t part = 0;
  auto end = ends.begin();
  for (ProduceResponse::Topic& topic : response.responses) {
    for (ProduceResponse::Partition& row : topic.partition_responses) {
      for (const std::size_t first = part, last = *end++; part < last; ++part) {
        const model::ProduceResult& result = answer.partitions[part];
        if (result.error != ErrorCode::none) failed[result.partition] = result.error;
        if (part > first && result.error == ErrorCode::none) continue;
        row.error_code = result.error;
        if (result.error != ErrorCode::none) row.log_append_time_ms = -1;
        row.base_offset = result.base_offset;
        if (result.error != ErrorCode::message_too_large) row.log_start_offset = 0;  // the model has no retention
        row.current_leader = edge.hint(result.leader, result.leader_epoch, response.node_endpoints);
      }
    }
  }
  edge.writers.on_answer(caller.request, edge.cluster.elapsed(), failed);
}

}  // namespace

Exchange translate(Edge& edge, const Caller& caller, ProduceRequest& request) {
  Writing writing{{static_cast<model::Acks>(request.acks), timeout_of(request.timeout_ms), {}}};
  ProduceResponse response;
  std::vector<std::size_t> ends;
  bool has_failure = false;
  for (ProduceRequest::Topic& topic : request.topic_data) {
    response.responses.push_back({topic.name, topic.topic_id});
    for (ProduceRequest::Partition& data : topic.partition_data) {
      ProduceResponse::Partition row{data.index, ErrorCode::none, model::kUnknownOffset};
      const auto partition = edge.need_partition(topic.name, topic.topic_id, data.index);
      if (request.acks < -1 || request.acks > 1) {
        row.error_code = ErrorCode::invalid_required_acks;
      } else if (!partition) {
        row.error_code = error_of_unknown(edge, topic.name, topic.topic_id);
      } else if (const auto failure = add_batch(edge, caller, *partition, std::move(data.records), writing, row)) {
        row.error_code = failure->error_code;
        row.error_message = failure->reason;
        if (failure->record) row.record_errors.push_back({*failure->record, failure->reason});
        // ReplicaManager.processFailedRecord
        if (failure->record || failure->error_code == ErrorCode::unknown_server_error) row.log_start_offset = 0;
      }
      has_failure |= row.error_code != ErrorCode::none;
      response.responses.back().partition_responses.push_back(std::move(row));
      ends.push_back(writing.request.partitions.size());
    }
  }
  Exchange exchange{.ages = std::move(writing.ages), .closes = request.acks == 0 && has_failure};
  if (!writing.request.partitions.empty()) exchange.requests.emplace_back(std::move(writing.request));
  if (request.acks == 0) return exchange;
  exchange.then = [&edge, caller, ends, response](const Exchange::Answers& answers) mutable {
    if (const auto* answer = std::get_if<model::ProduceResponse>(&answers.front()))
      fill_results(edge, caller, *answer, ends, response);
    return reply(caller, std::move(response));
  };
  return exchange;
}

// Without transactions, a producer id only has to be new.
Exchange translate(Edge& edge, const Caller& caller, const InitProducerIdRequest& request) {
  if (request.transactional_id) {
    edge.refuse(kNoTransactions);
    return after_round_trip(reply(caller, InitProducerIdResponse{.error_code = ErrorCode::unsupported_version}));
  }
  return {{model::InitProducerIdRequest{}}, [&edge, caller](const Exchange::Answers& answers) {
            return reply(caller,
                         InitProducerIdResponse{0, std::get<model::InitProducerIdResponse>(answers.front()).error,
                                                edge.producer_ids++});
          }};
}

}  // namespace wire
