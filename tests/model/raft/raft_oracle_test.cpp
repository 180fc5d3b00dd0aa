// Compares one voter of the model with Kafka's KafkaRaftClient. The voter gets the operations of a transcript, and must
// give the same responses and reach the same state. tests/oracle/README.md describes the transcripts.
#include <algorithm>
#include <fstream>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "model/raft/raft.h"
#include "model/rules/defect.h"
#include "model/rules/rules.h"
#include "tests/support/json.h"
#include "tests/support/model/transcripts.h"

namespace raft_oracle_test {

using namespace model;
using tests::Json;

namespace {

constexpr Duration kSettle = milliseconds(37);  // passes after every operation, as in RaftHistories
using Outcome = std::map<std::string, std::string>;

std::int32_t number(const Json& line, std::string_view key, std::int32_t otherwise = 0) {
  return line.contains(key) ? static_cast<std::int32_t>(line[key].integer()) : otherwise;
}
NodeId node(std::int64_t id) { return id == 0 ? kNoNode : node_id(id); }
std::int32_t id_of(NodeId id) { return id == kNoNode ? 0 : static_cast<std::int32_t>(id); }

Body request_of(const Json& line) {
  const std::string& kind = line["do"].text();
  const ReplicaKey from{node(number(line, "from")), 0}, to{node(1), 0};
  const LeaderEpoch epoch = number(line, "epoch");
  OffsetAndEpoch last;
  last.offset = number(line, "end");
  last.epoch = number(line, "last-epoch");
  if (kind.ends_with("vote")) return VoteRequest{from, to, epoch, last, kind == "pre-vote"};
  if (kind == "begin-epoch") return BeginQuorumEpochRequest{from.node, epoch, to};
  if (kind == "fetch") return QuorumFetchRequest{from, epoch, last.offset, last.epoch, {}, kUnknownOffset};
  EndQuorumEpochRequest request{from.node, epoch, {}};
  for (const Json& successor : line["successors"]) request.preferred.push_back(node(successor.integer()));
  return request;
}

Body response_of(const Json& line, const Body& request) {
  ErrorCode error = ErrorCode::none;
  for (const ErrorCode each :
       {ErrorCode::invalid_request, ErrorCode::fenced_leader_epoch, ErrorCode::not_leader_or_follower}) {
    if (line["error"].text() == name_of(each)) error = each;
  }
  const NodeId leader = node(number(line, "leader"));
  const LeaderEpoch epoch = number(line, "epoch");
  const bool granted = line.contains("granted") && line["granted"] == Json(true);
  if (std::holds_alternative<VoteRequest>(request)) return VoteResponse{error, leader, epoch, granted};
  if (std::holds_alternative<BeginQuorumEpochRequest>(request)) return BeginQuorumEpochResponse{error, leader, epoch};
  if (std::holds_alternative<EndQuorumEpochRequest>(request)) return EndQuorumEpochResponse{error, leader, epoch};
  QuorumFetchResponse response{error, leader, epoch, number(line, "high-watermark", -1), 0, {}, {}, {}};
  if (number(line, "records") == 0) return response;
  MetadataBatch& batch = response.records.emplace_back();
  batch.base_offset = std::get<QuorumFetchRequest>(request).fetch_offset;
  batch.epoch = epoch;
  batch.records.push_back(NoOpRecord{});
  return response;
}

std::string describe(const Body& response) {
  const auto common = [](const auto& got) {
    return fmt::format("{} epoch {} leader {}", name_of(got.error), got.epoch, id_of(got.leader));
  };
  if (const auto* got = std::get_if<VoteResponse>(&response)) return common(*got) + (got->granted ? " granted" : "");
  if (const auto* got = std::get_if<BeginQuorumEpochResponse>(&response)) return common(*got);
  if (const auto* got = std::get_if<EndQuorumEpochResponse>(&response)) return common(*got);
  const auto& got = std::get<QuorumFetchResponse>(response);
  std::string text = common(got);
  if (got.error == ErrorCode::none) text += fmt::format(" high-watermark {}", got.high_watermark);
  return got.diverging ? fmt::format("{} diverges at {}", text, got.diverging->offset) : text;
}

// Voter 1, with timers and with connections that open at once.
class Voter {
 public:
  Voter(const Json& line, const Defect* defect)
      : rules_(find_profile(line["kafka"].text().substr(0, 3))->rules),
        draws_highest_(line["draws"].text() == "highest") {
    if (defect != nullptr) defect->plant(rules_);
    config_.controllers = number(line, "voters");
    for (std::int32_t id = 1; id <= config_.controllers; ++id) config_.voters.push_back(node(id));
    config_.quorum.controller_quorum_request_timeout = seconds(3'600);
    start();
  }

  void operate(const Json& line) {
    got_.clear();
    const std::string& kind = line["do"].text();
    if (kind == "pass") {
      pass(milliseconds(number(line, "ms")));
    } else if (kind == "restart") {
      start();
    } else if (kind == "resign") {
      step([&](const Context& context) { resign(context, raft(), memory_.epoch); });
    } else if (kind == "answer") {
      const auto asked = std::find_if(sent_.begin(), sent_.end(),
                                      [&](const auto& each) { return name(each.second) == line["to"].text(); });
      REQUIRE(asked != sent_.end());
      answer(asked->second.via, response_of(line, asked->second.body));
    } else {
      const ConnectionId via{node(number(line, "from")), node(1), ChannelKind::quorum, 0, 1};
      step([&](const Context& context) { on_raft_request(context, raft(), via, request_of(line)); });
    }
    exits_ = !memory_.running;
    exits_ ? start() : pass(kSettle);
  }

  Outcome outcome() const {
    const ElectionState& stored = disk_.election;
    std::string awaits;
    for (const auto& [to, sent] : sent_) awaits += (awaits.empty() ? "" : ", ") + name(sent);
    return {{"got", exits_ ? "exits" : got_},
            {"role", fmt::format("{} epoch {} leader {}", name_of(static_cast<QuorumRole>(memory_.state.index())),
                                 memory_.epoch, id_of(leader_of(memory_)))},
            {"stored",
             fmt::format("epoch {} leader {} voted {}", stored.epoch, id_of(stored.leader), id_of(stored.voted.node))},
            {"log", fmt::format("end {} epoch {}", disk_.log.end(), last_fetched_epoch(disk_.log))},
            {"awaits", awaits}};
  }

 private:
  Raft raft() { return {node(1), disk_, memory_}; }

  std::string name(const Send& sent) const {
    const std::string to = fmt::format(" {}", id_of(sent.via.server));
    if (const auto* vote = std::get_if<VoteRequest>(&sent.body)) return (vote->pre_vote ? "pre-vote" : "vote") + to;
    if (std::holds_alternative<BeginQuorumEpochRequest>(sent.body)) return "begin-epoch" + to;
    if (std::holds_alternative<EndQuorumEpochRequest>(sent.body)) return "end-epoch" + to;
    return std::holds_alternative<Follower>(memory_.state) ? "fetch" + to : "fetch";
  }

  void start() {
    memory_ = {};
    timers_.clear();
    sent_.clear();
    step([&](const Context& context) { start_raft(context, raft()); });
  }

  void pass(Duration time) {
    const Duration end = now_ + time;
    while (true) {
      const auto next = std::min_element(timers_.begin(), timers_.end(),
                                         [](const auto& a, const auto& b) { return a.second < b.second; });
      if (next == timers_.end() || next->second > end) break;
      const TimerKey key = next->first;
      now_ = next->second;
      timers_.erase(next);
      step([&](const Context& context) { on_raft_timer(context, raft(), key); });
    }
    now_ = end;
  }

  void answer(ConnectionId via, const Body& response) {
    sent_.erase(via.server);
    step([&](const Context& context) { on_raft_answer(context, raft(), via, response); });
  }

  void step(const std::function<void(const Context&)>& act) {
    Effects out;
    const Clock clock(Instant{now_.us});
    Choices choices;
    if (draws_highest_) choices.pick = [](void*, std::uint32_t n) { return n - 1; };
    const Context context{rules_, config_, clock, choices, out};
    act(context);
    poll_raft(context, raft());
    for (const TimerKey key : out.disarms) timers_.erase(key);
    for (const Arm& arm : out.arms)
      timers_[arm.key] = now_ + milliseconds((draws_highest_ ? arm.max : arm.min).us / 1'000);
    for (const Send& send : out.sends) {
      if (is_answer(send.body)) {
        got_ = describe(send.body);
      } else {
        sent_.insert_or_assign(send.via.server, send);
      }
    }
    for (const ConnectionId& via : out.connects)
      step([&](const Context& next) { on_raft_connected(next, raft(), via); });
    free_connections();
  }

  // Completes the handshakes, and the requests of earlier roles, whose responses the voter ignores.
  void free_connections() {
    for (const Peer& peer : memory_.peers) {
      const auto sent = sent_.find(peer.node);
      const bool is_awaited = peer.on_wire != 0 && peer.on_wire == peer.awaited;
      if (sent != sent_.end() && !is_awaited) return answer(sent->second.via, ApiVersionsResponse{});
    }
  }

  Rules rules_;
  bool draws_highest_;
  ClusterConfig config_;
  RaftDisk disk_;
  RaftMemory memory_;
  Duration now_ = seconds(1'000);
  std::map<TimerKey, Duration> timers_;
  std::map<NodeId, Send> sent_;
  std::string got_;
  bool exits_ = false;
};

// Returns the first difference of each history.
std::vector<std::string> differences(const std::string& transcript, const Defect* defect = nullptr) {
  std::ifstream in(transcript);
  REQUIRE(in.good());
  std::vector<std::string> found;
  std::optional<Voter> voter;
  Outcome kafka;
  std::size_t row = 0;
  for (std::string text; std::getline(in, text);) {
    ++row;
    const Json line = Json::parse(text);
    if (line.contains("seed")) voter.emplace(line, defect);
    if (!voter) continue;
    if (line.contains("do")) voter->operate(line);
    const std::string before = kafka["role"];
    kafka["got"] = line.contains("exits") ? "exits" : "";
    std::string differs;
    for (const auto& [key, value] : voter->outcome()) {
      if (line.contains(key)) kafka[key] = line[key].text();
      if (kafka[key] != value) differs += fmt::format("; {} is '{}' instead of '{}'", key, value, kafka[key]);
    }
    if (differs.empty()) continue;
    found.push_back(fmt::format("{}:{}: as {}, after {}{}", transcript, row, before, text, differs));
    voter.reset();
  }
  return found;
}

}  // namespace

TEST_CASE("a voter does what Kafka's does") {
  const std::vector<std::string> files = tests::transcripts("raft-");
  REQUIRE(files.size() >= 2);
  for (const std::string& file : files) {
    for (const std::string& difference : differences(file)) FAIL_CHECK(difference);
  }
}

TEST_CASE("every planted defect of voting makes a transcript differ") {
  for (const std::string name : {"quorum-minority-elects", "votes-twice", "vote-not-written",
                                 "election-state-not-written", "votes-for-shorter-log", "votes-by-length-alone",
                                 "restarted-leader-leads-on", "pre-votes-always-refused", "pre-votes-always-granted"}) {
    CAPTURE(name);
    const Defect* defect = find_defect(name);
    REQUIRE(defect != nullptr);
    CHECK(!differences("tests/oracle/raft-4.4.0.jsonl", defect).empty());
    if (!name.starts_with("pre-vote")) CHECK(!differences("tests/oracle/raft-3.9.1.jsonl", defect).empty());
  }
}

}  // namespace raft_oracle_test
