// A producer of the model that is asked what a transcript of tests/oracle says (tests/oracle/README.md).
#pragma once

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

#include "model/client/metadata.h"
#include "model/client/outcomes.h"
#include "model/rules/rules.h"
#include "tests/support/json.h"
#include "tests/support/model/client/driven_producer.h"

namespace model::test::producing {

using tests::Json;

inline const Replicas kBrokers{kB1, kB2, NodeId{3}};    // of the history
inline const Brokers kElsewhere{NodeId{4}, NodeId{5}};  // they answer what is not about records

// The model has fewer errors than Kafka. These are treated alike: refused for good, or retried without new metadata.
inline std::string known_error(const std::string& name) {
  if (name == "invalid_timestamp" || name == "topic_authorization_failed") return "invalid_request";
  return name == "corrupt_message" ? "not_enough_replicas" : name;
}
inline ErrorCode error_of(const std::string& name) {
  for (std::int16_t code = -1; code < 200; ++code) {
    if (name_of(ErrorCode(code)) == known_error(name)) return ErrorCode(code);
  }
  FAIL("the model has no error " << name);
  return {};
}

// A broker that has forgotten the producer, and says where its log begins. If it does not say it, the batch is retried
// as after any other error.
inline bool knows_log_start(const std::string& said) {
  return said.starts_with("unknown_producer_id") && !said.ends_with(" -1");
}
// Such a broker says that its log begins after offset 0.
inline bool has_log_moved(const Json& got) {
  return std::any_of(got.members().begin(), got.members().end(), [](const auto& each) {
    return knows_log_start(each.second.text()) && !each.second.text().ends_with(" 0");
  });
}

inline Duration duration(const Json& line, std::string_view key, Duration otherwise = {}) {
  const Json* value = line.find(key);
  return value == nullptr ? otherwise : milliseconds(value->integer());
}

inline ClusterConfig cluster_of(const Json& line) {
  ClusterConfig config = two_brokers(line["leaders"].size());
  config.brokers.resize(5);
  ProducerConfig& producer = config.producers[0];
  producer.count = std::numeric_limits<std::int32_t>::max();
  producer.enable_idempotence = std::get<bool>(line["enable.idempotence"].value);
  producer.acks = line["acks"].text() == "all" ? Acks::all : Acks::leader;
  producer.retries = static_cast<std::int32_t>(line["retries"].integer());
  producer.max_in_flight = static_cast<std::int32_t>(line["max.in.flight.requests.per.connection"].integer());
  producer.batch_records = static_cast<std::int32_t>(line["batch-records"].integer());
  producer.linger = duration(line, "linger.ms");
  producer.request_timeout = duration(line, "request.timeout.ms");
  producer.delivery_timeout = duration(line, "delivery.timeout.ms");
  producer.retry_backoff = duration(line, "retry.backoff.ms");
  producer.retry_backoff_max = duration(line, "retry.backoff.max.ms", producer.retry_backoff);
  producer.metadata_max_age = seconds(1'000'000);
  return config;
}

inline const Rules& rules_of(const Json& line) {
  const Profile* profile = find_profile(line["kafka"].text());
  REQUIRE(profile != nullptr);
  return profile->rules;
}

// By time, partition and number.
using Outcomes = std::map<std::tuple<std::int64_t, std::int64_t, std::int64_t>, std::string>;

// The model's producer, asked what a transcript says.
class AskedProducer {
 public:
  AskedProducer(const Json& line, const Rules& rules)
      : driven_(cluster_of(line)), has_new_ids_(rules.sequence_recovery == SequenceRecovery::new_producer_id) {
    driven_.producer.id = NodeId{6};
    driven_.rules = rules;
    ProducerMemory& memory = driven_.producer.memory;
    memory.started = true;
    memory.has_producer_id = driven_.settings().enable_idempotence;
    memory.brokers = kElsewhere;
    for (std::uint8_t id = 1; id <= driven_.config.brokers.size(); ++id) {
      ProducerLink link;
      link.broker = NodeId{id};
      link.state = LinkState::open;
      link.connection = ++memory.connections;
      memory.links.push_back(link);
    }
    for (const Json& leader : line["leaders"]) {
      ProducerPartition partition;
      partition.leader = broker(leader);
      partition.leader_epoch = 0;
      memory.partitions.push_back(partition);
    }
  }

  // What can be seen after it is taken with the functions below.
  void ask(const Json& line) {
    sent_ = {};
    outcomes_.clear();
    chosen_ = Json::array();
    const std::string& what = line["do"].text();
    if (what == "send" && !line.contains("partition")) return send_without_key(line["to"]);
    if (what == "send") return send(line["partition"].index(), static_cast<std::int32_t>(line["records"].integer()));
    if (what == "pass") return pass(milliseconds(line["ms"].integer()));
    if (what == "metadata") return learn(line);
    const NodeId id = broker(line["broker"]);
    if (what == "answer") return answer(id, line["got"]);
    if (what == "down") down_.insert(id);
    if (what == "up") {
      down_.erase(id);
      return open_again(id);
    }
    REQUIRE((what == "lose" || what == "down"));
    lose(id);
  }

  // Of one millisecond in the order of the brokers.
  Json sent() {
    std::stable_sort(sent_.begin(), sent_.end(),
                     [](const Sent& a, const Sent& b) { return std::tie(a.at, a.to) < std::tie(b.at, b.to); });
    Json::Items texts;
    for (const Sent& each : sent_) texts.emplace_back(each.text);
    return texts;
  }
  // Where the records without a key went.
  const Json& chosen() const { return chosen_; }
  const Outcomes& outcomes() const { return outcomes_; }
  bool has_new_ids() const { return has_new_ids_; }
  // A fault of Kafka 2.6, which the model does not have: inflightBatchesBySequence compares sequences alone. So the end
  // of an expired batch's request removes a batch of a later epoch from it.
  bool kafka_has_mistaken_a_batch() const {
    return mistakes_batches_ && driven_.rules.sequence_recovery == SequenceRecovery::new_epoch;
  }
  bool wants_metadata() const { return driven_.producer.memory.metadata_needed; }

 private:
  static constexpr TimerKey kLook{TimerKind::client_timeout, 0};
  struct Sent {
    std::int64_t at = 0;
    NodeId to{};
    std::string text;
  };

  static NodeId broker(const Json& id) { return model::node_id(id.integer()); }
  std::int64_t now() const { return driven_.now.us / 1'000; }
  ProducerLink& link(NodeId id) { return driven_.producer.memory.links[static_cast<std::size_t>(number(id)) - 1]; }

  std::vector<ProducerBatch> expired_batches() const {
    std::vector<ProducerBatch> all;
    for (const ProducerLink& each : driven_.producer.memory.links) {
      for (const ProducerRequest& request : each.in_flight)
        all.insert(all.end(), request.expired.begin(), request.expired.end());
    }
    return all;
  }
  // Expired batches in flight whose sequence a batch of a later epoch has too.
  std::size_t count_twins() const {
    std::size_t count = 0;
    for (const ProducerBatch& old : expired_batches()) {
      for_each_batch(driven_.producer.memory, [&](const ProducerBatch& batch) {
        count +=
            old.first_sequence >= 0 && batch.partition == old.partition && batch.first_sequence == old.first_sequence;
      });
    }
    return count;
  }

  // One input, and what the network does about it at once.
  void give(const Input& input) {
    for (const NodeId id : kElsewhere) {  // they take their time
      for (ProducerRequest& request : link(id).in_flight) request.sent = driven_.now;
    }
    const std::size_t twins = count_twins();
    const std::size_t expired = expired_batches().size();
    driven_.give(input);
    mistakes_batches_ |= count_twins() < twins && expired_batches().size() != expired;
    note_told();
    if (!driven_.producer.memory.oversleeps) sleeps_until_ = 0;
    for (const Arm& arm : driven_.out.arms) {
      // Without the millisecond that is for requests in flight.
      if (arm.key == kLook && driven_.producer.memory.oversleeps)
        sleeps_until_ = driven_.now.us + driven_.settings().request_timeout.us;
      if (arm.key.kind != TimerKind::produce_retry) continue;
      for (auto& timer : driven_.timers) {
        if (timer.key == arm.key) timer.due = driven_.now.us + without_draw(arm).us;
      }
    }
    // These come from the test, and so does metadata.
    driven_.producer.memory.metadata_backing_off = false;
    std::erase_if(driven_.timers, [](const auto& timer) {
      return timer.key.kind == TimerKind::client_timeout || timer.key.kind == TimerKind::client_connect_timeout ||
             timer.key.kind == TimerKind::produce_next || timer.key == kMetadataRetry;
    });
    take_sent();
  }
  // The transcripts have back-offs without the draw, which may make them a fifth shorter.
  Duration without_draw(const Arm& arm) {
    const Duration base = driven_.settings().retry_backoff, most = driven_.settings().retry_backoff_max;
    if (arm.min == arm.max) return arm.min;
    const Duration wait = microseconds(arm.min.us * 5 / 4);
    if (wait < most) return wait;
    // ExponentialBackoff gets there by a logarithm, and cuts off what is behind the point.
    const double ratio = static_cast<double>(most.us) / static_cast<double>(base.us);
    const double longest = static_cast<double>(base.us / 1'000) * std::pow(2.0, std::log(ratio) / std::log(2.0));
    return milliseconds(static_cast<std::int64_t>(longest));
  }
  void note_told() {
    for (const RecordsAcknowledged& each : driven_.acked) note(each, ErrorCode::none);
    for (const RecordsFailed& each : driven_.failed) note(each, each.error);
    driven_.acked.clear();
    driven_.failed.clear();
  }
  template <typename Records>
  void note(const Records& records, ErrorCode error) {
    for (std::int32_t record = first_index(records); record < end_index(records); ++record) {
      outcomes_[{now(), index(records.partition), record}] = name_of(error);
    }
  }
  void take_sent() {
    const std::vector<Send> sends = std::move(driven_.sends);
    driven_.sends.clear();
    for (const Send& send : sends) {
      if (const auto* request = std::get_if<ProduceRequest>(&send.body)) note_request(send.via.server, *request);
      if (!std::holds_alternative<InitProducerIdRequest>(send.body)) continue;
      const Body answer = InitProducerIdResponse{};
      give(Received{send.via, &answer});
    }
  }
  void note_request(NodeId to, const ProduceRequest& request) {
    std::map<std::int32_t, std::string> parts;
    for (const ProduceData& data : request.partitions) {
      const Batch& batch = data.batch;
      const std::int32_t first = first_index(batch);
      std::string text = "p" + std::to_string(index(data.partition)) + " " + std::to_string(first) + ".." +
                         std::to_string(first + batch.count - 1);
      if (batch.first_sequence >= 0) {
        text += " seq " + std::to_string(batch.first_sequence) + " id " +
                std::to_string(has_new_ids_ ? batch.producer_epoch + 1 : 1) + " epoch " +
                std::to_string(has_new_ids_ ? 0 : batch.producer_epoch);
      }
      parts[static_cast<std::int32_t>(index(data.partition))] = text;
    }
    std::string text = std::to_string(now()) + " to " + std::to_string(number(to)) + ":";
    for (const auto& [partition, part] : parts) text += (text.ends_with(':') ? " " : ", ") + part;
    sent_.push_back({now(), to, text});
  }

  // Kafka draws a partition now and then. The model may draw the same one, if it draws at all.
  void send_without_key(const Json& to) {
    std::array<LinkState, 5> states{};
    for (std::size_t i = 0; i < states.size(); ++i) {  // nothing is sent before the last record is there
      states[i] = std::exchange(driven_.producer.memory.links[i].state, LinkState::connecting);
    }
    // Where the turn stands when the number of partitions with a leader has changed depends on where it began.
    const std::size_t led = count_led();
    if (std::exchange(led_, led) != led) driven_.producer.memory.turn = -1;
    Json::Items chosen;
    for (const Json& partition : to) {
      const auto wanted = static_cast<std::int32_t>(partition.integer());
      const Driven before = driven_;
      for (std::uint32_t draw = 0; draw < driven_.config.partitions.size(); ++draw) {
        driven_ = before;
        driven_.choice = draw;
        give(TimerFired{{TimerKind::produce_next, 0}});
        if (driven_.producer.memory.chosen == wanted) break;
      }
      driven_.choice = 0;
      chosen.emplace_back(driven_.producer.memory.chosen);
    }
    chosen_ = chosen;
    for (std::size_t i = 0; i < states.size(); ++i) driven_.producer.memory.links[i].state = states[i];
    give(TimerFired{TimerKey{TimerKind::client_backoff, static_cast<std::uint32_t>(kB1)}});
  }
  std::size_t count_led() const {
    const auto& partitions = driven_.producer.memory.partitions;
    return static_cast<std::size_t>(
        std::count_if(partitions.begin(), partitions.end(), [](const auto& each) { return each.leader != kNoNode; }));
  }
  void send(std::size_t partition, std::int32_t count) {
    ProducerMemory& memory = driven_.producer.memory;
    memory.chosen = static_cast<std::int32_t>(partition);
    memory.chosen_bytes = std::numeric_limits<std::int32_t>::min() / 2;  // it keeps to this partition
    memory.due_records = memory.next_value + count - 1;
    const Partitioner own = std::exchange(driven_.rules.partitioner, Partitioner::by_bytes);
    give(TimerFired{{TimerKind::produce_next, 0}});
    driven_.rules.partitioner = own;
  }

  // The partition's batch in the oldest request to that broker.
  bool may_be_retried(NodeId to, PartitionId p) {
    const auto& batches = link(to).in_flight.front().batches;
    return std::any_of(batches.begin(), batches.end(), [&](const ProducerBatch& batch) {
      return batch.partition == p && batch.attempts < driven_.settings().retries &&
             driven_.now.us - batch.created.us < driven_.settings().delivery_timeout.us &&
             (!has_new_ids_ || batch.producer_epoch == driven_.producer.memory.producer_epoch);
    });
  }
  void answer(NodeId from, const Json& got) {
    ProduceResponse response;
    for (const auto& [partition, said] : got.members()) {
      std::istringstream words(said.text());
      std::string error, word;
      words >> error;
      const PartitionId p = model::partition_id(std::stoi(partition));
      if (error == "unknown_producer_id" && !knows_log_start(said.text()) && may_be_retried(from, p))
        error = "not_enough_replicas";
      ProduceResult result{p, error_of(error)};
      if (result.error == ErrorCode::none) result.base_offset = 0;
      for (int value = 0; words >> word >> value;) {
        if (word == "leader") result.leader = model::node_id(value);
        if (word == "epoch") result.leader_epoch = value;
      }
      response.partitions.push_back(result);
    }
    const Body body = response;
    give(Received{connection_of(driven_.producer.id, link(from)), &body});
  }

  // The producer's thread looks only when the connection is open again: until then it neither sends nor gives up.
  void give_loss(NodeId id, const Input& input) {
    bool& has_overdue = driven_.producer.memory.has_overdue_batch;
    const bool had_overdue = std::exchange(has_overdue, false);
    std::map<NodeId, LinkState> states;
    for (const NodeId other : kBrokers) {
      if (other != id) states[other] = std::exchange(link(other).state, LinkState::connecting);
    }
    give(input);
    for (const auto& [other, state] : states) link(other).state = state;
    has_overdue = had_overdue;
  }
  void lose(NodeId id) {
    if (link(id).state == LinkState::open) {
      give_loss(id, Disconnected{connection_of(driven_.producer.id, link(id)), DisconnectReason::reset});
    }
    driven_.producer.memory.metadata_needed = true;
    open_again(id);
  }
  // A connection that was lost is there again at once, without a back-off. The producer's thread looks.
  void open_again(NodeId id) {
    const TimerKey backoff = TimerKey{TimerKind::client_backoff, static_cast<std::uint32_t>(id)};
    std::erase_if(driven_.timers, [&](const auto& timer) { return timer.key == backoff; });
    if (down_.count(id) == 0 && link(id).state != LinkState::open) {
      link(id).state = LinkState::open;
      link(id).connection = ++driven_.producer.memory.connections;
    }
    give(TimerFired{kLook});
  }
  // It looks again each millisecond at a batch that it may not send. That moves a turn which all brokers share.
  bool spins() {
    if (driven_.rules.drain_turns_by_broker || driven_.producer.memory.oversleeps) return false;
    const Clock clock(driven_.now);
    const Choices choices;
    const Context context{driven_.rules, driven_.config, clock, choices, driven_.out};
    Producer copy = driven_.producer;
    Client client{context, driven_.settings(), copy.id, copy.memory, copy.numbers};
    return std::any_of(kBrokers.begin(), kBrokers.end(), [&](NodeId id) {
      return link(id).state == LinkState::open &&
             std::cmp_less(link(id).in_flight.size(), client.config.max_in_flight) &&
             ready_brokers(client).contains(id);
    });
  }

  void learn(const Json& line) {
    MetadataResponse answer;
    answer.brokers = kElsewhere;
    for (std::size_t p = 0; p < line["leaders"].size(); ++p) {
      const NodeId leader = broker(line["leaders"][p]);
      const ErrorCode error = leader == kNoNode ? ErrorCode::leader_not_available : ErrorCode::none;
      answer.partitions.push_back(
          {model::partition_id(p), error, leader, static_cast<LeaderEpoch>(line["epochs"][p].integer())});
    }
    NodeId from = kElsewhere.front();
    for (const NodeId id : kElsewhere) {
      if (!link(id).in_flight.empty()) from = id;
    }
    if (link(from).in_flight.empty()) {
      ProducerRequest request;
      request.metadata = true;
      link(from).in_flight.push_back(request);
    }
    const Body body = answer;
    give(Received{connection_of(driven_.producer.id, link(from)), &body});
  }

  void pass(Duration by) {
    const std::int64_t until = driven_.now.us + by.us;
    for (;;) {
      const bool is_awake = spins();
      std::int64_t next = is_awake ? driven_.now.us + 1'000 : until + 1;
      if (sleeps_until_ > driven_.now.us) next = std::min(next, sleeps_until_);
      for (const auto& timer : driven_.timers) next = std::min(next, timer.due);
      for (const NodeId id : kBrokers) next = std::min(next, time_out_of(id));
      if (next > until) break;
      driven_.now.us = std::max(driven_.now.us, next);
      end_waits();
      const std::vector<TimerKey> keys = due();
      std::erase_if(driven_.timers, [&](const auto& timer) { return timer.due <= driven_.now.us; });
      if (!close_timed_out()) give(TimerFired{is_awake || next == sleeps_until_ ? kLook : waking(keys)});
    }
    driven_.now.us = until;
  }
  std::int64_t time_out_of(NodeId id) {
    if (link(id).in_flight.empty()) return std::numeric_limits<std::int64_t>::max();
    return link(id).in_flight.front().sent.us + driven_.settings().request_timeout.us + 1'000;
  }
  // One connection after the other, and the producer's thread looks after each. Returns whether there was one.
  bool close_timed_out() {
    bool any = false;
    for (const NodeId id : kBrokers) {
      if (time_out_of(id) > driven_.now.us) continue;
      std::vector<std::pair<NodeId, Instant>> others;
      for (const NodeId other : kBrokers) {
        if (other == id || time_out_of(other) > driven_.now.us) continue;
        others.emplace_back(other, std::exchange(link(other).in_flight.front().sent, driven_.now));
      }
      give_loss(id, TimerFired{kLook});
      open_again(id);
      for (const auto& [other, sent] : others) link(other).in_flight.front().sent = sent;
      any = true;
    }
    return any;
  }
  std::vector<TimerKey> due() const {
    std::vector<TimerKey> keys;
    for (const auto& timer : driven_.timers) {
      if (timer.due <= driven_.now.us) keys.push_back(timer.key);
    }
    return keys;
  }
  // What is due at one instant is seen at one look of the producer's thread.
  void end_waits() {
    for (const TimerKey& key : due()) {
      if (key == kExpiry) {
        driven_.producer.memory.has_overdue_batch = true;
        driven_.producer.memory.delivery_timer_armed = false;
      }
      for_each_batch(driven_.producer.memory, [&](ProducerBatch& batch) {
        if (key.kind == TimerKind::produce_retry && static_cast<std::uint32_t>(batch.retry_slot) == key.about)
          batch.retry_slot = -1;
        if (key.kind == TimerKind::produce_linger && index(batch.partition) == key.about) batch.lingering = false;
      });
    }
  }
  // The one of them that wakes the thread, if any does.
  TimerKey waking(const std::vector<TimerKey>& keys) const {
    const ProducerMemory& memory = driven_.producer.memory;
    for (const TimerKey& key : keys) {
      const bool is_awaited = std::find(memory.awaited.begin(), memory.awaited.end(), key) != memory.awaited.end();
      if (memory.oversleeps ? is_awaited : key != kExpiry) return key;
    }
    return std::find(keys.begin(), keys.end(), kExpiry) != keys.end() ? kExpiry : keys.front();
  }

  Driven driven_;
  bool has_new_ids_;
  std::int64_t sleeps_until_ = 0;
  bool mistakes_batches_ = false;
  std::size_t led_ = 0;
  std::set<NodeId> down_;
  std::vector<Sent> sent_;
  Outcomes outcomes_;
  Json chosen_;
};

}  // namespace model::test::producing
