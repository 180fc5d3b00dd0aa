#include "reports/export/trace_jsonl.h"

#include <doctest/doctest.h>

#include <cstdio>
#include <memory>

#include "model/text.h"
#include "reports/why/event_digest.h"
#include "tests/support/json.h"
#include "tests/support/model/one_of_each.h"
#include "tests/support/reports/zombie_outcome.h"

namespace trace_jsonl_test {

using namespace tests;

namespace {

// What a trace writer leaves in its file after `tell`, by lines.
template <typename Tell>
std::vector<std::string> traced(const sim::Plan& plan, Tell tell) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::tmpfile(), &std::fclose);
  REQUIRE(file != nullptr);
  reports::TraceWriter writer(file.get(), plan);
  tell(writer);
  REQUIRE(writer.finish());
  std::rewind(file.get());
  std::vector<std::string> lines(1);
  for (int c = std::fgetc(file.get()); c != EOF; c = std::fgetc(file.get())) {
    if (c == '\n') {
      lines.emplace_back();
    } else {
      lines.back() += static_cast<char>(c);
    }
  }
  CHECK(lines.back().empty());  // the last line has its end
  lines.pop_back();
  return lines;
}

sim::EventView message(std::uint64_t number, const model::Body& body) {
  sim::EventView event;
  event.at = at_ms(10'000);
  event.number = number;
  event.kind = sim::EventKind::message;
  event.node = kB2;
  event.peer = kB1;
  event.via = {kB1, kB2, model::ChannelKind::fetch, 1, 3};
  event.body = &body;
  return event;
}

}  // namespace

TEST_CASE("a trace names the fields of every fact as JSON does") {
  const sim::Plan plan = zombie_plan();
  auto facts = one_of_each_fact();
  for (const sim::RecordedFact& told : zombie_outcome().facts) facts.push_back(told.fact);
  facts.emplace_back(model::ZkSessionOpened{1, 0x10ab, kB1, model::microseconds(1'050)});
  const auto lines = traced(plan, [&](reports::TraceWriter& writer) {
    for (const model::Fact& fact : facts) writer.on_fact(at_ms(-5), kB1, fact);
  });
  REQUIRE(lines.size() == facts.size());
  for (std::size_t i = 0; i < facts.size(); ++i) {
    std::string expected = R"({"n":0,"t_us":-5000,"node":"b1","event":"fact","fact":")";
    expected += std::string(model::name_of(facts[i])) + "\"";
    for (const model::FieldText& field : model::fields_of(facts[i], plan.config)) {
      expected += ",\"" + std::string(field.name) + "\":";
      expected += field.is_number ? field.text : "\"" + field.text + "\"";
    }
    CHECK(lines[i] == expected + "}");
  }
}

TEST_CASE("a trace follows every message") {
  const sim::Plan plan = zombie_plan();
  const auto bodies = one_of_each_body();
  const auto lines = traced(plan, [&](reports::TraceWriter& writer) {
    for (std::size_t i = 0; i < bodies.size(); ++i) writer.on_event(message(i + 1, bodies[i]));
  });
  REQUIRE(lines.size() == bodies.size());
  for (std::size_t i = 0; i < bodies.size(); ++i) {
    const Json line = Json::parse(lines[i]);
    CHECK(line["n"] == i + 1);
    CHECK(line["t_us"] == 10'000'000);
    CHECK(line["node"] == "b2");
    CHECK(line["peer"] == "b1");
    CHECK(line["via"] == "b1>b2/fetch.1#3");
    CHECK(line["type"] == std::string(model::name_of(bodies[i])));
  }
}

TEST_CASE("a traced message has a member of its own for each of its fields") {
  constexpr std::size_t kMembersOfEvent = 7;
  const sim::Plan plan = zombie_plan();
  for (model::Body& body : one_of_each_body()) {
    // An absent value has no member.
    if (auto* fetched = std::get_if<model::QuorumFetchResponse>(&body))
      fetched->diverging = fetched->snapshot.emplace();
    if (auto* fetched = std::get_if<model::FetchSnapshotResponse>(&body)) fetched->snapshot.emplace_back();
    const std::string line = traced(plan, [&](reports::TraceWriter& writer) { writer.on_event(message(1, body)); })[0];
    INFO(line);
    const std::size_t fields = std::visit([]<typename T>(const T&) { return model::kFieldCount<T>; }, body);
    CHECK(Json::parse(line).size() >= kMembersOfEvent + fields);
    CHECK(Json::parse(line).size() == static_cast<std::size_t>(std::count(line.begin(), line.end(), ':')));
  }
}

TEST_CASE("a trace tells what a fetch asks for and what it gets") {
  const sim::Plan plan = zombie_plan();
  const model::Body request = model::FetchRequest{kB3, model::milliseconds(500), 1, {{kT0, 4, 3, 172}, {kT1, 2, 2, 9}}};
  model::FetchResponse answer;
  answer.partitions.push_back({kT0, model::ErrorCode::none, 171, 0, {}, {model::Batch{172, 20, 4, 0, 0, 0, kP1}}});
  answer.partitions.push_back({kT1, model::ErrorCode::fenced_leader_epoch, 0, 0, {1, 7}, {}});
  const model::Body response = answer;
  const auto lines = traced(plan, [&](reports::TraceWriter& writer) {
    writer.on_event(message(8, request));
    writer.on_event(message(9, response));
  });
  CHECK(lines[0] ==
        R"({"n":8,"t_us":10000000,"node":"b2","event":"message","peer":"b1","via":"b1>b2/fetch.1#3","type":"Fetch",)"
        R"("replica":"b3","max_wait":500,"min_bytes":1,"partitions":[)"
        R"({"partition":"t-0","current_leader_epoch":4,"last_fetched_epoch":3,"fetch_offset":172},)"
        R"({"partition":"t-1","current_leader_epoch":2,"last_fetched_epoch":2,"fetch_offset":9}],)"
        R"("replica_epoch":-1,"client":"none","rack":"none","partition_max_bytes":0,"max_bytes":2147483647,)"
        R"("turn":"t-0","kind":"sessionless","only_leader":false})");
  const Json got = Json::parse(lines[1])["partitions"];
  CHECK(got[0] == Json{{"partition", "t-0"},
                       {"high_watermark", 171},
                       {"log_start", 0},
                       {"records", 20},
                       {"offset", 172},
                       {"preferred_read_replica", "none"},
                       {"rests", false}});
  CHECK(got[1]["error"] == "fenced_leader_epoch");
  CHECK(got[1]["diverging_end"] == 7);
}

TEST_CASE("a trace larger than its buffer loses nothing") {
  const sim::Plan plan = zombie_plan();
  const model::Body body = model::ZkPing{};
  constexpr std::uint64_t kEvents = 5'000;
  const auto lines = traced(plan, [&](reports::TraceWriter& writer) {
    for (std::uint64_t i = 1; i <= kEvents; ++i) writer.on_event(message(i, body));
  });
  REQUIRE(lines.size() == kEvents);
  for (std::uint64_t i = 0; i < kEvents; ++i) CHECK(Json::parse(lines[i])["n"] == i + 1);
}

TEST_CASE("a trace that cannot be written says so") {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> full(std::fopen("/dev/full", "wb"), &std::fclose);
  REQUIRE(full != nullptr);
  std::setvbuf(full.get(), nullptr, _IONBF, 0);
  const sim::Plan plan = zombie_plan();
  reports::TraceWriter writer(full.get(), plan);
  writer.on_fact(at_ms(0), kB1, model::Stopped{});
  CHECK_FALSE(writer.finish());
}

TEST_CASE("a trace holds faults with those that they hit") {
  const sim::Plan plan = zombie_plan();
  const sim::Outcome outcome = zombie_outcome();
  const auto lines = traced(plan, [&](reports::TraceWriter& writer) { writer.on_fault(outcome.faults[0].applied); });
  const Json line = Json::parse(lines.at(0));
  CHECK(line["event"] == "fault");
  CHECK(line["who"] == Json(Json::Items{"b1"}));
  CHECK(line["undo"] == false);
  CHECK(line["text"] == "pause b1 (controller, leader of t-1) for 25 s");
}

TEST_CASE("two executions that part are told apart at the first event that differs") {
  const sim::Plan plan = zombie_plan();
  const model::Body ping = model::ZkPing{}, pong = model::ZkPong{};
  reports::EventDigests first(plan.config);
  for (std::uint64_t i = 1; i <= 10; ++i) first.on_event(message(i, ping));
  reports::EventDigests same(plan.config, &first.digests());
  for (std::uint64_t i = 1; i <= 10; ++i) same.on_event(message(i, ping));
  CHECK_FALSE(same.first_difference());
  CHECK(same.count() == first.count());
  reports::EventDigests other(plan.config, &first.digests());
  for (std::uint64_t i = 1; i <= 10; ++i) other.on_event(message(i, i < 7 ? ping : pong));
  REQUIRE(other.first_difference());
  CHECK(*other.first_difference() == 6);
  CHECK(other.description() == "10.000000 s b2: ZkPing answer from b1 on connection 3 of b1");
  // A fact that only one of them tells counts as well, at the event after it.
  reports::EventDigests telling(plan.config, &first.digests());
  for (std::uint64_t i = 1; i <= 10; ++i) {
    if (i == 4) telling.on_fact(at_ms(10'000), kB1, model::Stopped{});
    telling.on_event(message(i, ping));
  }
  REQUIRE(telling.first_difference());
  CHECK(*telling.first_difference() == 3);
}

}  // namespace trace_jsonl_test
