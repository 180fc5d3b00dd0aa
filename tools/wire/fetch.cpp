// Translates the requests that read a log. A broker may decline a fetch session (KIP-227), and these always do.
#include <fmt/format.h>

#include <algorithm>

#include "model/data/sizes.h"
#include "model/node.h"
#include "model/rules/rules.h"
#include "tools/wire/edge.h"

namespace wire {
namespace {

constexpr ErrorCode kTopicAuthorizationFailed{29}, kFetchSessionIdNotFound{70};
constexpr std::int32_t kFetchBytesMax = 57'671'680;                     // the broker's fetch.max.bytes
constexpr std::int16_t kFetchFromFollowers = 11, kFetchWithHints = 16;  // versions
constexpr std::int64_t kLatest = -1, kEarliest = -2, kLargestTimestamp = -3;

// The value of a modelled record is its number, padded with blanks to the size that the scenario gives it.
void append_records(const Edge& edge, model::PartitionId partition, const model::Batch& batch, Bytes& answer) {
  if (batch.payload.bytes > 0) return edge.batches.append_to(answer, batch);
  const std::int64_t size = model::record_bytes(edge.config, partition, batch.producer) - edge.config.record_bytes;
  std::vector<KeyAndValue> records;
  for (std::int32_t i = 0; i < batch.count; ++i) {
    const std::int64_t number =
        batch.has_producer()
            ? edge.node<model::Producer>(batch.producer)
                  .numbers.value_at(edge.config.partitions[index(partition)].number, first_index(batch) + i)
            : batch.base_offset + i;
    if (batch.has_producer() && is_feed(edge.cluster.plan(), batch.producer)) {
      const std::vector<std::string>& keys = edge.config.producer(batch.producer).keys;
      const auto line = static_cast<std::size_t>(number);
      records.push_back({keys[line % keys.size()], fed_value(edge.settings, line)});
      continue;
    }
    records.push_back({std::nullopt, fmt::format("{:<{}}", number, std::clamp<std::int64_t>(size, 1, kFetchBytesMax))});
  }
  append_batch(answer, build_batch(records, edge.settings.opened_ms), batch.base_offset, batch.epoch);
}

// Where each partition that the model was asked about is in a response: its topic's position, and its own.
using Places = std::map<model::PartitionId, std::pair<std::size_t, std::size_t>>;

Exchange add_hints(Edge& edge, const Caller& caller, const Places& moved, FetchResponse response) {
  model::DescribeRequest describe;
  for (const auto& place : moved) {
    const model::TopicId topic = edge.config.partitions[index(place.first)].topic;
    if (!std::ranges::contains(describe.topics, topic)) describe.topics.push_back(topic);
  }
  return {{describe}, [&edge, caller, moved, response = std::move(response)](const Exchange::Answers& answers) mutable {
            for (const model::DescribedTopic& topic : std::get<model::DescribeResponse>(answers.front()).topics) {
              std::int32_t number = 0;
              for (const model::DescribedPartition& known : topic.partitions) {
                const auto place = moved.find(edge.config.partition_of(topic.topic, number++));
                if (place == moved.end()) continue;
                response.responses[place->second.first].partitions[place->second.second].current_leader =
                    edge.hint(known.leader, known.leader_epoch, response.node_endpoints);
              }
            }
            return reply(caller, std::move(response));
          }};
}

FetchResponse::Partition unknown_partition(Edge& edge, const FetchResponse::Topic& topic, std::int32_t number) {
  FetchResponse::Partition row{number, error_of_unknown(edge, topic.topic, topic.topic_id), model::kUnknownOffset};
  row.aborted_transactions.emplace();
  return row;
}

Exchange finish_fetch(Edge& edge, const Caller& caller, const model::FetchResponse& answer, const Places& places,
                      FetchResponse response) {
  Places moved;
  for (const model::FetchData& data : answer.partitions) {
    const auto place = places.at(data.partition);
    FetchResponse::Partition& row = response.responses[place.first].partitions[place.second];
    const bool has_offsets = data.error == ErrorCode::none;
    row.error_code = data.error;
    row.high_watermark = row.last_stable_offset = has_offsets ? data.high_watermark : model::kUnknownOffset;
    row.log_start_offset = has_offsets ? data.log_start : model::kUnknownOffset;
    row.diverging_epoch = {data.diverging.epoch, data.diverging.end};
    row.preferred_read_replica = edge.node_id(data.preferred_read_replica);
    for (const model::Batch& batch : data.records) append_records(edge, data.partition, batch, row.records);
    if (data.error == ErrorCode::not_leader_or_follower || data.error == ErrorCode::fenced_leader_epoch)
      moved[data.partition] = place;
  }
  // The fetch may have waited while a client deleted the topic.
  for (const auto& [partition, place] : places) {
    if (!edge.deleted.contains(edge.config.partitions[index(partition)].topic)) continue;
    FetchResponse::Topic& topic = response.responses[place.first];
    topic.partitions[place.second] = unknown_partition(edge, topic, edge.config.partitions[index(partition)].number);
    moved.erase(partition);
  }
  if (moved.empty() || caller.header.api_version < kFetchWithHints ||
      !edge.cluster.plan().rules->refusals_name_new_leader)
    return reply(caller, std::move(response));
  return add_hints(edge, caller, moved, std::move(response));
}

// The model's records have no timestamps, so the edge searches the asked broker's log below the answered end.
void find_timestamp(const Edge& edge, const model::Log& log, const model::ListOffsetsResponse& answer,
                    std::int64_t wanted, ListOffsetsResponse::Partition& row) {
  for (const model::Batch& batch : log.batches) {
    if (batch.end() > answer.log_end) return;
    const auto [timestamp, position] =
        batch.payload.bytes > 0 ? edge.batches.find_timestamp(batch, wanted) : std::pair(edge.settings.opened_ms, 0);
    if (timestamp < wanted || timestamp <= row.timestamp) continue;
    row = {row.partition_index, ErrorCode::none, timestamp, batch.base_offset + position, batch.epoch};
    if (wanted != kLargestTimestamp) return;
  }
}

void fill_offset(const Edge& edge, model::NodeId broker, const model::ListOffsetsResponse& answer,
                 ListOffsetsResponse::Partition& row) {
  const std::int64_t wanted = std::exchange(row.timestamp, -1);
  if (row.error_code == ErrorCode::none) row.error_code = answer.error;
  if (row.error_code != ErrorCode::none) return;
  const model::Log& log = edge.node<model::Broker>(broker).log(answer.partition);
  if (wanted != kLatest && wanted != kEarliest) return find_timestamp(edge, log, answer, wanted, row);
  row.offset = wanted == kLatest ? answer.log_end : answer.log_start;
  for (const model::EpochStart& epoch : log.epochs) {
    if (epoch.start <= row.offset) row.leader_epoch = epoch.epoch;
  }
}

}  // namespace

std::string fed_value(const EdgeSettings& settings, std::size_t number) {
  return settings.fed_lines.empty() ? std::to_string(number) : settings.fed_lines.at(number);
}

Exchange translate(Edge& edge, const Caller& caller, const FetchRequest& request) {
  if (request.session_epoch > 0) return after_round_trip(reply(caller, FetchResponse{0, kFetchSessionIdNotFound}));
  model::FetchRequest fetch{.max_wait = timeout_of(request.max_wait_ms),
                            .min_bytes = request.min_bytes,
                            .partitions = {},
                            .client = edge.config.application,
                            .rack = edge.config.rack_id(request.rack_id),
                            .partition_max_bytes = 1,
                            .max_bytes = std::clamp(request.max_bytes, 1, kFetchBytesMax),
                            .only_leader = caller.header.api_version < kFetchFromFollowers};
  FetchResponse response;
  Places places;
  for (const FetchRequest::Topic& topic : request.topics) {
    auto& rows = response.responses.emplace_back(FetchResponse::Topic{topic.topic, topic.topic_id}).partitions;
    for (const FetchRequest::Partition& asked : topic.partitions) {
      const auto partition = edge.need_partition(topic.topic, topic.topic_id, asked.partition);
      if (!partition) {
        rows.push_back(unknown_partition(edge, response.responses.back(), asked.partition));
      } else if (edge.config.topic_of(*partition).name == model::kOffsetsTopic) {
        edge.refuse("the records of __consumer_offsets cannot be fetched");
        rows.push_back({asked.partition, kTopicAuthorizationFailed, model::kUnknownOffset});
      } else if (places.try_emplace(*partition, response.responses.size() - 1, rows.size()).second) {
        // A large answer of the model leaves out the partitions whose high watermark is the asked offset.
        rows.push_back({asked.partition, ErrorCode::none, asked.fetch_offset, asked.fetch_offset, 0});
        if (request.isolation_level != 0) rows.back().aborted_transactions.emplace();
        fetch.partitions.push_back(
            {*partition, asked.current_leader_epoch, asked.last_fetched_epoch, asked.fetch_offset});
        fetch.partition_max_bytes = std::clamp(asked.partition_max_bytes, fetch.partition_max_bytes, kFetchBytesMax);
      }
    }
  }
  if (places.empty()) return after_round_trip(reply(caller, std::move(response)));
  return {{std::move(fetch)}, [&edge, caller, places, response](const Exchange::Answers& answers) mutable {
            return finish_fetch(edge, caller, std::get<model::FetchResponse>(answers.front()), places,
                                std::move(response));
          }};
}

Exchange translate(Edge& edge, const Caller& caller, const ListOffsetsRequest& request) {
  Exchange exchange;
  ListOffsetsResponse response;
  Places places;
  for (const ListOffsetsRequest::Topic& topic : request.topics) {
    auto& rows = response.topics.emplace_back(ListOffsetsResponse::Topic{topic.name}).partitions;
    for (const ListOffsetsRequest::Partition& asked : topic.partitions) {
      const auto partition = edge.find_partition(topic.name, {}, asked.partition_index);
      if (partition && places.contains(*partition)) {
        const auto place = places[*partition];
        response.topics[place.first].partitions[place.second].error_code = ErrorCode::invalid_request;
        continue;
      }
      if (!partition || asked.timestamp < kLargestTimestamp) {
        rows.push_back({asked.partition_index,
                        partition ? ErrorCode::unsupported_version : ErrorCode::unknown_topic_or_partition});
        continue;
      }
      places[*partition] = {response.topics.size() - 1, rows.size()};
      rows.push_back({asked.partition_index, ErrorCode::none, asked.timestamp});
      exchange.requests.emplace_back(
          model::ListOffsetsRequest{*partition, asked.current_leader_epoch, asked.timestamp == kEarliest});
    }
  }
  exchange.then = [&edge, caller, places, response](const Exchange::Answers& answers) mutable {
    for (std::size_t i = 0; i < places.size(); ++i) {
      const auto& answer = std::get<model::ListOffsetsResponse>(answers[i]);
      const auto place = places.at(answer.partition);
      fill_offset(edge, caller.broker, answer, response.topics[place.first].partitions[place.second]);
    }
    return reply(caller, std::move(response));
  };
  return exchange;
}

Exchange translate(Edge& edge, const Caller& caller, const OffsetForLeaderEpochRequest& request) {
  model::OffsetsForLeaderEpochRequest queries;
  OffsetForLeaderEpochResponse response;
  Places places;
  for (const OffsetForLeaderEpochRequest::Topic& topic : request.topics) {
    auto& rows = response.topics.emplace_back(OffsetForLeaderEpochResponse::Topic{topic.topic}).partitions;
    for (const OffsetForLeaderEpochRequest::Partition& asked : topic.partitions) {
      const auto partition = edge.find_partition(topic.topic, {}, asked.partition);
      if (partition && places.try_emplace(*partition, response.topics.size() - 1, rows.size()).second)
        queries.partitions.push_back({*partition, asked.current_leader_epoch, asked.leader_epoch});
      rows.push_back({partition ? ErrorCode::invalid_request : ErrorCode::unknown_topic_or_partition, asked.partition});
    }
  }
  return {{std::move(queries)}, [caller, places, response](const Exchange::Answers& answers) mutable {
            for (const auto& answer : std::get<model::OffsetsForLeaderEpochResponse>(answers.front()).partitions) {
              const auto place = places.at(answer.partition);
              auto& row = response.topics[place.first].partitions[place.second];
              row = {answer.error, row.partition, answer.end.epoch, answer.end.end};
            }
            return reply(caller, std::move(response));
          }};
}

}  // namespace wire
