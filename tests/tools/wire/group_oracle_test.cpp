// Compares the group coordinator, as real clients see it, with Kafka's GroupMetadataManager. tests/oracle/README.md
// describes the transcripts.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <fstream>

#include "tests/support/json.h"
#include "tests/support/model/transcripts.h"
#include "tests/support/tools/wire/served_cluster.h"

namespace group_oracle_test {

using namespace wire;
using tests::Json;

struct Client {
  std::uint32_t connection = 0;
  std::string id{};
  std::vector<std::string> assigns{};
  RequestHeader asked{};
};

struct History {
  History(const Json& first, const std::string& defects)
      : served(fmt::format(
            R"("until": "1h", "defects": [{}], "cluster": {{"config": {{"group.initial.rebalance.delay.ms": {}}}}})",
            defects, first["initial-delay"].integer())) {}

  std::string name_of(const std::string& id) const {
    for (const auto& [name, client] : clients) {
      if (client.id == id) return name;
    }
    return "?";
  }

  std::pair<Request, std::int16_t> request_of(const Json& line, const Client& client) const {
    const auto number = [](const Json& value) { return static_cast<std::int32_t>(value.integer()); };
    const std::string& operation = line["do"].text();
    const std::int32_t generation = line.contains("generation") ? number(line["generation"]) : -1;
    const auto instance = line.contains("instance") ? std::optional(line["instance"].text()) : std::nullopt;
    if (operation == "join") {
      const Json::Items& timeouts = line["timeouts"].items();
      JoinGroupRequest join{"g", number(timeouts[0]), number(timeouts[1]), client.id, instance, "consumer"};
      for (const Json& protocol : line["protocols"]) join.protocols.push_back({protocol.text(), line["topic"].text()});
      return {join, 9};
    }
    if (operation == "sync") {
      SyncGroupRequest sync{"g", generation, client.id, instance, "consumer", line["protocol"].text()};
      for (const std::string& id : client.assigns)
        sync.assignments.push_back({id, fmt::format("{}@{}", name_of(id), generation)});
      return {sync, 5};
    }
    if (operation == "heartbeat") return {HeartbeatRequest{"g", generation, client.id, instance}, 4};
    if (operation != "commit") return {LeaveGroupRequest{"g", {{operation == "remove" ? "" : client.id, instance}}}, 5};
    OffsetCommitRequest commit{"g", generation, client.id, instance};
    commit.topics = {{"t", {}, {{0, 1}}}};
    return {commit, 9};
  }

  std::string text_of(const Response& response) const {
    const auto text = [](ErrorCode error, const std::string& rest = "") {
      return std::to_string(static_cast<int>(error)) + (error == ErrorCode::none ? rest : "");
    };
    if (const auto* join = std::get_if<JoinGroupResponse>(&response))
      return text(join->error_code, fmt::format(" generation {} {} leader {} of {}{}", join->generation_id,
                                                join->protocol_name.value_or(""), name_of(join->leader),
                                                join->members.size(), join->skip_assignment ? " skip" : ""));
    if (const auto* sync = std::get_if<SyncGroupResponse>(&response))
      return text(sync->error_code, " " + sync->assignment);
    if (const auto* beat = std::get_if<HeartbeatResponse>(&response)) return text(beat->error_code);
    if (const auto* leave = std::get_if<LeaveGroupResponse>(&response)) return text(leave->members.at(0).error_code);
    return text(std::get<OffsetCommitResponse>(response).topics.at(0).partitions.at(0).error_code);
  }

  // Returns the answers that arrive until the next operation.
  Json operate(const Json& line) {
    if (line.contains("who")) {
      const std::string& name = line["who"].text();
      if (!clients.contains(name)) clients[name] = {served.connect(3)};
      const auto [request, version] = request_of(line, clients[name]);
      clients[name].asked = served.send(clients[name].connection, request, version);
    }
    served.pass(1'000 * (line.contains("seconds") ? line["seconds"].integer() : 1));
    std::map<std::string, Response> answers;
    for (auto& [name, client] : clients) {
      if (served.frames[client.connection].empty()) continue;
      answers[name] = served.answer(client.connection, client.asked).value();
      const auto* join = std::get_if<JoinGroupResponse>(&answers[name]);
      if (join == nullptr) continue;
      client.id = join->member_id;
      if (join->error_code == ErrorCode::none) client.assigns.clear();
      for (const auto& member : join->members) client.assigns.push_back(member.member_id);
    }
    Json got = Json::object();
    for (const auto& [name, answer] : answers) got.set(name, text_of(answer));
    return got;
  }

  std::string group() const {
    constexpr std::array kStates{"Empty", "PreparingRebalance", "CompletingRebalance", "Stable"};
    const auto& groups = std::get<model::Broker>(served.cluster.world().nodes()[3]).memory.groups;
    if (groups.empty() || !exists(groups[0])) return "Dead 0";
    return fmt::format("{} {}", kStates.at(static_cast<std::size_t>(groups[0].state)), groups[0].members.size());
  }

  tests::ServedCluster served;
  std::map<std::string, Client> clients;
};

// The first difference ends a history.
std::vector<std::string> differences(const std::string& transcript, const std::string& defects = "") {
  std::ifstream in(transcript);
  std::vector<std::string> found;
  std::unique_ptr<History> history;
  std::size_t row = 0;
  for (std::string text; std::getline(in, text);) {
    ++row;
    const Json line = Json::parse(text);
    if (line.contains("seed")) history = std::make_unique<History>(line, defects);
    if (!history || !line.contains("do")) continue;
    const Json got = history->operate(line);
    if (got == line["got"] && history->group() == line["group"].text()) continue;
    found.push_back(fmt::format("{}:{}: {} and {} after {}", transcript, row, got.dump(), history->group(), text));
    if (!defects.empty()) break;
    history.reset();
  }
  return found;
}

TEST_CASE("the group coordinator answers as Kafka's does") {
  const std::vector<std::string> files = tests::transcripts("group-");
  REQUIRE(!files.empty());
  for (const std::string& file : files) {
    for (const std::string& difference : differences(file)) FAIL_CHECK(difference);
  }
}

TEST_CASE("planted defects of the coordinator make the transcript differ") {
  for (const std::string name : {"sync-keeps-old-assignment", "commit-not-fenced", "member-session-not-renewed"}) {
    CAPTURE(name);
    CHECK(!differences("tests/oracle/group-4.4.0.jsonl", '"' + name + '"').empty());
  }
}

}  // namespace group_oracle_test
