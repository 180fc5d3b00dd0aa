// A session in virtual time, with a minimal client that speaks Kafka's protocol.
#pragma once

#include <doctest/doctest.h>

#include <set>

#include "scenarios/json/value_tree.h"
#include "scenarios/loader.h"
#include "scenarios/plan/session.h"
#include "sim/run/application_checks.h"
#include "sim/run/impact/impact.h"
#include "tools/wire/drill.h"
#include "tools/wire/protocol/bytes.h"

namespace tests {

inline constexpr std::int64_t kOpenedMs = 1'700'000'000'000;

inline scenarios::Result<sim::Plan> load_session(const std::string& text) {
  return scenarios::load_scenario("session.json", text, {.mode = "", .version = "", .takes_session = true});
}

// b1 leads t-0, and b3 coordinates all groups. `members` are added to the scenario, or replace its own.
inline std::string served_scenario(const std::string& members) {
  scenarios::Value scenario = scenarios::tree_of_json(R"({"cluster": {"mode": "kraft", "version": "4.4", "brokers": 3,
      "topics": {"t": {"partitions": [[1, 2, 3]]}, "__consumer_offsets": {"partitions": [[3, 2, 1]]}}},
      "until": "10m", "session": {}})");
  merge_patch(scenario, scenarios::tree_of_json("{" + members + "}"));
  return json_of(scenario);
}

// A batch with a `sequence` is that of an idempotent producer.
inline wire::Bytes batch_with(const std::vector<std::string>& values, std::int64_t timestamp = 0, int sequence = -1,
                              int producer_epoch = 0) {
  std::vector<wire::KeyAndValue> records;
  records.reserve(values.size());
  for (const std::string& value : values) records.push_back({"key", value});
  wire::Bytes batch = wire::build_batch(records, timestamp);
  if (sequence < 0) return batch;
  wire::overwrite_integer(batch, 43, 7, 8);
  wire::overwrite_integer(batch, 51, producer_epoch, 2);
  wire::overwrite_integer(batch, 53, sequence, 4);
  wire::seal_batch(batch);
  return batch;
}

// Returns the hashes of the records in a sequence of batches.
inline std::vector<std::uint64_t> contents_of(std::string_view batches) {
  std::vector<std::uint64_t> hashes;
  while (!batches.empty()) {
    const auto size = static_cast<std::size_t>(wire::ByteReader(batches.substr(8)).integer(4)) + 12;
    const auto batch = std::get<wire::ValidBatch>(wire::validate_batch(batches.substr(0, size)));
    for (const wire::RecordSummary& record : batch.records) hashes.push_back(record.hash);
    batches.remove_prefix(size);
  }
  return hashes;
}

struct ServedCluster {
  explicit ServedCluster(const std::string& members = "", std::int64_t stored_bytes_max = 1'000'000)
      : scenario(served_scenario(members)),
        cluster(load_session(scenario).value.value(), scenarios::tree_of_json(scenario)),
        gateway(cluster, {{9001, 9002, 9003}, kOpenedMs, stored_bytes_max}) {}

  void pass(std::int64_t ms) {
    std::vector<wire::Output> outputs = gateway.advance(cluster.elapsed() + model::milliseconds(ms));
    if (drill) drill->take(outputs);
    for (wire::Output& output : outputs) {
      if (output.closes) closed.insert(output.connection);
      if (reads) gateway.on_sent(output.connection, output.bytes.size());
      if (!output.closes) frames[output.connection].push_back(std::move(output.bytes));
    }
  }
  std::int64_t now_ms() const { return kOpenedMs + cluster.elapsed().us / 1'000; }
  std::uint32_t connect(int broker) { return gateway.open(model::node_id(broker)).value(); }
  std::uint32_t link(int broker) {
    if (!links.contains(broker) || closed.contains(links[broker])) links[broker] = connect(broker);
    return links[broker];
  }

  wire::RequestHeader send(std::uint32_t connection, const wire::Request& request, std::int16_t version) {
    wire::RequestHeader header{wire::supported_apis()[request.index()].key, version, ++requests, client_id};
    gateway.receive(connection, encode_request(header, request));
    return header;
  }
  // Closes the connection if no answer comes within `patience_ms`.
  std::optional<wire::Response> answer(std::uint32_t connection, const wire::RequestHeader& header) {
    std::deque<wire::Bytes>& arrived = frames[connection];
    for (std::int64_t ms = 0; arrived.empty() && !closed.contains(connection) && ms < patience_ms; ++ms) pass(1);
    if (arrived.empty()) {
      gateway.close(connection);
      closed.insert(connection);
      return std::nullopt;
    }
    std::optional<wire::Response> response = decode_response(header, arrived.front().substr(4));
    arrived.pop_front();
    REQUIRE(response);
    return response;
  }
  std::optional<wire::Response> try_to_ask(int broker, const wire::Request& request, std::int16_t version) {
    const std::uint32_t connection = link(broker);
    return answer(connection, send(connection, request, version));
  }
  template <typename Response>
  Response ask(int broker, const wire::Request& request, std::int16_t version) {
    return std::get<Response>(try_to_ask(broker, request, version).value());
  }

  wire::ProduceResponse::Partition write(int broker, const wire::Bytes& batch, std::int16_t acks = -1) {
    const auto response =
        try_to_ask(broker, wire::ProduceRequest{{}, acks, 3'000, {{"t", {}, {{0, batch}}}}}, produce_version);
    if (!response) return {0, model::ErrorCode::network_exception};
    return std::get<wire::ProduceResponse>(*response).responses.at(0).partition_responses.at(0);
  }
  wire::FetchResponse::Partition read(int broker, std::int64_t offset, std::int32_t epoch = -1,
                                      std::int32_t bytes = 1 << 20) {
    const wire::FetchRequest request{.topics = {{"t", wire::uuid_of({}), {{0, epoch, offset, -1, -1, bytes}}}}};
    const auto response = try_to_ask(broker, request, fetch_version);
    if (!response) return {0, model::ErrorCode::network_exception};
    return std::get<wire::FetchResponse>(*response).responses.at(0).partitions.at(0);
  }
  void commit(const std::string& group, std::int64_t offset) {
    const wire::OffsetCommitRequest request{.group_id = group, .topics = {{"t", {}, {{0, offset, -1, "note"}}}}};
    CHECK(ask<wire::OffsetCommitResponse>(3, request, 7).topics.at(0).partitions.at(0).error_code ==
          model::ErrorCode::none);
  }
  wire::OffsetFetchResponse::Group commits(const std::string& group, int broker = 3) {
    return ask<wire::OffsetFetchResponse>(broker, wire::OffsetFetchRequest{{{group}}}, 7).groups.at(0);
  }

  // Saves, loads and replays the session.
  void finish() {
    const sim::Time ended = cluster.world().now();
    gateway.finish({});
    if (drill) cluster.session().count = drill->count(ended);
    saved = json_of(cluster.saved());
    plan = load_session(saved).value.value();
    outcome = sim::run(plan, {.keep_facts = true, .decides_liveness = true});
    harms = outcome.impact.harms;
    CHECK(outcome.fingerprint == cluster.world().fingerprint());
    CHECK(outcome.impact.imbalances.empty());
  }

  std::string scenario;
  wire::LiveCluster cluster;
  wire::Gateway gateway;
  std::optional<wire::Drill> drill;
  std::string client_id = "writer";
  std::int16_t produce_version = 11, fetch_version = 16;
  std::int64_t patience_ms = 8'000;
  bool reads = true;  // the answers, from their sockets
  std::int32_t requests = 0;
  std::map<int, std::uint32_t> links;
  std::map<std::uint32_t, std::deque<wire::Bytes>> frames;
  std::set<std::uint32_t> closed;
  std::string saved;
  sim::Plan plan;
  sim::Outcome outcome;
  sim::Harms harms{};
};

inline sim::Check check_of(const ServedCluster& served, std::string_view name) {
  const std::vector<sim::Check> checks = sim::application_checks(served.plan, served.outcome);
  const auto found = std::ranges::find(checks, name, &sim::Check::name);
  REQUIRE(found != checks.end());
  return *found;
}

}  // namespace tests
