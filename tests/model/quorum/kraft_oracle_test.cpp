// The controller of KRaft mode against Kafka's own: what tests/oracle/run asked of a released Kafka is asked of the
// model, and must have the same answers and the same state after it. tests/oracle/README.md says how a transcript is
// made.
#include <array>
#include <cstddef>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "model/rules/rules.h"
#include "tests/support/json.h"
#include "tests/support/model/quorum/driven_controller.h"
#include "tests/support/model/transcripts.h"

namespace kraft_oracle_test {

using namespace model;
using namespace model::test::controlling;
using tests::Json;
using tests::transcripts;

namespace {

constexpr Duration kMoment = microseconds(1);  // a pass lasts longer by it than it says

bool flag(const Json& line, std::string_view key) { return std::get<bool>(line[key].value); }
NodeId node(const Json& id) { return model::node_id(id.integer()); }
Replicas replicas_of(const Json& ids) {
  Replicas replicas;
  for (const Json& id : ids) replicas.push_back(node(id));
  return replicas;
}

ClusterConfig cluster_of(const Json& line) {
  ClusterConfig config = five_brokers();
  TopicConfig& topic = config.topics[0];
  topic.assignment.clear();
  config.partitions.clear();
  for (const Json& replicas : line["replicas"]) {
    config.partitions.push_back({kT, static_cast<std::int32_t>(topic.assignment.size())});
    topic.assignment.push_back(replicas_of(replicas));
  }
  topic.min_insync_replicas = static_cast<std::int32_t>(line["min-isr"].integer());
  topic.unclean_leader_election_enable = flag(line, "unclean");
  for (BrokerSettings& broker : config.brokers) {
    broker.auto_leader_rebalance_enable = line["rebalance-s"].integer() > 0;
    broker.leader_imbalance_check_interval = seconds(line["rebalance-s"].integer());
  }
  config.quorum.eligible_leader_replicas_version = flag(line, "elr") ? 1 : 0;
  config.quorum.metadata_max_idle_interval = {};
  config.quorum.controller_quorum_append_linger = {};  // the log of the transcripts commits at once
  config.quorum.broker_session_timeout = milliseconds(line["session-ms"].integer());
  return config;
}

const Rules& rules_of(const Json& line) {
  const Profile* profile = find_profile(line["kafka"].text());
  REQUIRE(profile != nullptr);
  return profile->rules;
}

std::string listed(const Replicas& replicas) {
  std::string text = "[";
  for (const NodeId replica : replicas) text += (text == "[" ? "" : ",") + std::to_string(number(replica));
  return text + "]";
}
std::string unless_empty(const char* word, const Replicas& replicas) {
  return replicas.empty() ? "" : std::string(" ") + word + " " + listed(replicas);
}
std::string state_of(const PartitionRegistration& now) {
  return "leader " + std::to_string(number(now.leader)) + " epoch " + std::to_string(now.leader_epoch) + " change " +
         std::to_string(now.partition_epoch) + " replicas " + listed(now.assignment.replicas) + " isr " +
         listed(now.isr) + unless_empty("adding", now.assignment.adding) +
         unless_empty("removing", now.assignment.removing) + unless_empty("elr", now.eligible_leader_replicas) +
         unless_empty("last-elr", now.last_known_elr) + (now.recovering ? " recovering" : "");
}
std::string state_of(const BrokerRegistration& now) {
  return std::to_string(number(now.broker)) + (now.fenced                   ? " fenced"
                                               : now.in_controlled_shutdown ? " stopping"
                                                                            : " active");
}

// The model's controller, asked what a transcript says.
class Asked {
 public:
  explicit Asked(const Json& line, const Rules& rules) : driven_(cluster_of(line)) {
    driven_.rules = rules;
    driven_.lead(1);
    driven_.commit();
    wait(seconds(1) + kMoment);
    for (std::int64_t id = 1; id <= line["brokers"].integer(); ++id) {
      register_broker(model::node_id(id), 1, 1, false);
      heartbeat(model::node_id(id), false);
    }
    act(CreateTopic{kT});
  }

  // Which of several silent brokers is fenced first is a matter of hashes in Kafka: two bits say it, for each number of
  // brokers that are fenced already.
  static constexpr std::uint32_t kOrders = 1 << 10;
  void set_order(std::uint32_t order) { order_ = order; }

  // The answer, as in "got".
  Json ask(const Json& line) {
    const std::string& what = line["do"].text();
    if (what == "pass") return pass(line);
    if (what == "register") {
      return register_broker(node(line["broker"]), static_cast<Incarnation>(line["incarnation"].integer()),
                             static_cast<std::uint32_t>(line["directory"].integer()), flag(line, "after-clean-stop"));
    }
    if (what == "heartbeat") return odd_heartbeat(line);
    if (what == "alter-partition") return alter_partition(line);
    if (what == "assign") return assign(line);
    if (what == "elect") return elect(line);
    if (what == "configure") return configure(line);
    REQUIRE(what == "reassign");
    act(Reassign{partition(line), replicas_of(line["replicas"])});
    const auto refused = driven_.told<ReassignmentRefused>();
    return name_of(refused.empty() ? ErrorCode::none : refused.front().error);
  }

  Json brokers() {
    Json::Items states;
    for (const BrokerRegistration& broker : driven_.image().brokers) states.emplace_back(state_of(broker));
    return states;
  }
  Json partitions() {
    Json::Items states;
    for (const PartitionRegistration& partition : driven_.image().partitions) states.emplace_back(state_of(partition));
    return states;
  }

 private:
  struct Epochs {
    BrokerEpoch now = -1, before = -1;  // of its last registration and of the one before
  };
  Epochs& epochs(NodeId id) { return epochs_[static_cast<std::size_t>(number(id))]; }
  static PartitionId partition(const Json& line) { return model::partition_id(line["partition"].integer()); }

  void act(const Act& asked) {
    driven_.facts.clear();
    driven_.act(asked);
    driven_.commit();
  }
  template <typename Answer>
  Answer answer_to(NodeId id, ChannelKind kind, const Body& request) {
    driven_.request(id, kind, request);
    driven_.commit();
    const auto answer = driven_.take<Answer>(id);
    REQUIRE(answer.has_value());
    return *answer;
  }

  Json register_broker(NodeId id, Incarnation incarnation, std::uint32_t directory, bool after_clean_stop) {
    const BrokerEpoch previous = after_clean_stop ? epochs(id).now : -1;
    const auto answer = answer_to<BrokerRegistrationResponse>(
        id, ChannelKind::broker_lifecycle, BrokerRegistrationRequest{id, incarnation, previous, directory});
    if (answer.error == ErrorCode::none && answer.broker_epoch != epochs(id).now) {
      epochs(id) = {answer.broker_epoch, epochs(id).now};
    }
    return name_of(answer.error);
  }

  Json heartbeat(const BrokerHeartbeatRequest& request) {
    const auto answer = answer_to<BrokerHeartbeatResponse>(request.broker, ChannelKind::broker_lifecycle, request);
    if (answer.error != ErrorCode::none) return name_of(answer.error);
    if (answer.should_shut_down) return "stop";
    return std::string(answer.is_fenced ? "fenced" : "active") + (answer.is_caught_up ? "" : " behind");
  }
  Json heartbeat(NodeId id, bool stops) {
    return heartbeat({id, epochs(id).now, driven_.controller().stable.offset - 1, false, stops});
  }
  Json odd_heartbeat(const Json& line) {
    const NodeId id = node(line["broker"]);
    const Offset read = flag(line, "behind") ? epochs(id).now - 1 : driven_.controller().stable.offset - 1;
    return heartbeat({id, flag(line, "stale") ? epochs(id).before : epochs(id).now, read, flag(line, "want-fence"),
                      flag(line, "want-shut-down")});
  }

  Json pass(const Json& line) {
    const Replicas beating = replicas_of(line["beating"]), stopping = replicas_of(line["stopping"]);
    Replicas all;
    for (const NodeId id : {kB1, kB2, kB3, kB4, kB5}) {
      if (beating.contains(id) || stopping.contains(id)) all.push_back(id);
    }
    Json::Items answers(all.size());
    for (std::int64_t i = 0; i < line["times"].integer(); ++i) {
      for (std::size_t k = 0; k < all.size(); ++k) {
        if (answers[k] != Json("stop")) answers[k] = heartbeat(all[k], stopping.contains(all[k]));
      }
      wait(milliseconds(line["ms"].integer()) + kMoment);
    }
    return answers;
  }
  // What a timer writes is committed before the next one.
  void wait(Duration by) {
    const std::int64_t until = driven_.now.us + by.us;
    while (driven_.now.us < until) {
      std::int64_t next = until;
      for (const auto& timer : driven_.timers) next = std::min(next, std::max(timer.due, driven_.now.us));
      driven_.choice = order_ >> (2 * fenced()) & 3;
      driven_.advance(microseconds(next - driven_.now.us));
      driven_.commit();
    }
  }
  std::uint32_t fenced() {
    std::uint32_t count = 0;
    for (const BrokerRegistration& broker : driven_.image().brokers) count += broker.fenced;
    return count;
  }

  Json alter_partition(const Json& line) {
    const NodeId sender = node(line["broker"]);
    AlterPartitionItem item;
    item.partition = partition(line);
    item.leader_epoch = static_cast<LeaderEpoch>(line["leader-epoch"].integer());
    item.partition_epoch = static_cast<PartitionEpoch>(line["partition-epoch"].integer());
    item.new_isr = replicas_of(line["isr"]);
    const Replicas stale = replicas_of(line["stale"]);
    for (const NodeId id : item.new_isr) {
      item.isr_epochs.push_back(stale.contains(id) ? epochs(id).before : epochs(id).now);
    }
    const auto answer = answer_to<AlterPartitionResponse>(sender, ChannelKind::alter_partition,
                                                          AlterPartitionRequest{sender, epochs(sender).now, {item}});
    return name_of(answer.error != ErrorCode::none ? answer.error : answer.partitions[0].error);
  }

  Json assign(const Json& line) {
    const NodeId id = node(line["broker"]);
    const auto directory = static_cast<std::uint32_t>(line["directory"].integer());
    AssignReplicasToDirsRequest request{id, epochs(id).now, directory, {}};
    for (const Json& index : line["these"]) {
      request.partitions.push_back(model::partition_id(index.integer()));
    }
    return name_of(answer_to<AssignReplicasToDirsResponse>(id, ChannelKind::broker_lifecycle, request).error);
  }

  // The model answers an operator by a fact, and only if an election has failed.
  Json elect(const Json& line) {
    act(Elect{partition(line), flag(line, "unclean")});
    const std::string& got = line["got"].text();
    const bool failed = got.ends_with("_not_available");
    return failed == !driven_.told<ElectionFailed>().empty() ? got : failed ? "no failure" : "a failure";
  }

  Json configure(const Json& line) {
    AlterConfig asked{kT, std::nullopt, std::nullopt};
    if (const Json* min_isr = line.find("min-isr")) {
      asked.min_insync_replicas = static_cast<std::int32_t>(min_isr->integer());
    }
    if (line.contains("unclean")) asked.unclean_leader_election_enable = flag(line, "unclean");
    act(asked);
    return "none";
  }

  DrivenController driven_;
  std::array<Epochs, 6> epochs_{};
  std::uint32_t order_ = 0;
};

// The replicas behind a word of a partition's state: {1, 2} for "elr" of "leader 3 isr [3] elr [1,2]".
std::set<int> listed_after(const std::string& state, const std::string& word) {
  std::set<int> found;
  const std::size_t at = state.find(" " + word + " [");
  if (at == std::string::npos) return found;
  std::istringstream in(state.substr(at + word.size() + 3));
  for (int id = 0; in >> id; in.get()) found.insert(id);
  return found;
}

// Faults of Kafka 4.0 and later with eligible leader replicas (ELR), which the model does not have. The history is of
// no use from there on.
class KafkaFaults {
 public:
  // Before each operation, with the partitions as they are.
  void note(const Json& line, const Json& before) {
    if (line["do"].text() != "configure" || !line.contains("partitions")) return;
    for (std::size_t p = 0; p < before.size(); ++p) {
      for (const int id : listed_after(before[p].text(), "elr")) {
        if (listed_after(line["partitions"][p].text(), "elr").empty()) cleared_.insert(id);
      }
    }
  }
  // Empty: none.
  std::string name(const Json& line, const Json& before) const {
    const std::string& what = line["do"].text();
    // ReplicationControlManager.removeTopicElrs leaves the brokers in BrokersToElrs: when one of them returns after an
    // unclean stop, the partitions are changed that it was eligible for.
    if (what == "register" && !flag(line, "after-clean-stop") &&
        cleared_.count(static_cast<int>(line["broker"].integer()))) {
      return "cleared ELR is remembered";
    }
    // LeaderAcceptor asks for the directory of a broker that is eligible, but no replica.
    if (line["got"] != Json("unknown_server_error")) return "";
    for (const Json& partition : before) {
      const std::string& state = partition.text();
      const std::set<int> replicas = listed_after(state, "replicas");
      for (const char* word : {"elr", "last-elr"}) {
        for (const int id : listed_after(state, word)) {
          if (replicas.count(id) == 0) return "eligible without a replica";
        }
      }
    }
    return "";
  }

 private:
  std::set<int> cleared_;
};

// Where the model does something else than Kafka did, for the first time in a history.
struct Difference {
  std::string seed;
  std::size_t operation = 0;  // from 1; 0: the cluster as it was set up
  std::string text;
};
struct Compared {
  std::size_t operations = 0, agreed = 0;  // agreed: before the first difference of each history
  std::vector<Difference> differences;
  std::map<std::string, int> faults;  // of Kafka's own, by name: how many histories end with one
};

// One history after the other, line by line.
class Comparison {
 public:
  explicit Comparison(const Rules* rules) : rules_(rules) {}
  void read(const Json& line) {
    if (const Json* seed = line.find("seed")) {
      asked_.emplace(line, rules_ != nullptr ? *rules_ : rules_of(line));
      seed_ = seed->dump();
      faults_ = {};
      operation_ = 0;
    } else {
      ++operation_;
      ++compared.operations;
    }
    if (!asked_) return;
    const Json before = partitions_;
    if (operation_ > 0) faults_.note(line, before);
    if (const Json* states = line.find("states")) states_ = *states;
    if (const Json* partitions = line.find("partitions")) partitions_ = *partitions;
    const Asked start = *asked_;
    std::string text = differences(line);
    const bool is_pass = operation_ > 0 && line["do"].text() == "pass";
    for (std::uint32_t order = 1; is_pass && !text.empty() && order < Asked::kOrders; ++order) {
      asked_ = start;
      asked_->set_order(order);
      if (differences(line).empty()) text.clear();
    }
    if (text.empty()) {
      compared.agreed += operation_ == 0 ? 0 : 1;
      return;
    }
    const std::string fault = operation_ > 0 ? faults_.name(line, before) : "";
    if (!fault.empty()) {
      ++compared.faults[fault];
      return asked_.reset();
    }
    compared.differences.push_back({seed_, operation_, line.dump() + "\n  before\n    " + before.dump() + text});
    asked_.reset();
  }
  Compared compared;

 private:
  std::string differences(const Json& line) {
    const std::string got = operation_ == 0 ? "" : differing("got", line["got"], asked_->ask(line));
    return got + differing("states", states_, asked_->brokers()) +
           differing("partitions", partitions_, asked_->partitions());
  }
  static std::string differing(const char* what, const Json& kafka, const Json& model) {
    if (kafka == model) return "";
    return std::string("\n  ") + what + "\n    kafka " + kafka.dump() + "\n    model " + model.dump();
  }

  const Rules* rules_;
  std::optional<Asked> asked_;
  std::string seed_;
  KafkaFaults faults_;
  std::size_t operation_ = 0;
  Json states_, partitions_;
};

// By the rules of the transcript's version, or by others.
Compared compare(const std::string& transcript, const Rules* rules = nullptr) {
  std::ifstream in(transcript);
  REQUIRE(in.good());
  Comparison comparison(rules);
  for (std::string text; std::getline(in, text);) comparison.read(Json::parse(text));
  return comparison.compared;
}

}  // namespace

// Made by `tests/oracle/run controller VERSION 1:20 100`.
TEST_CASE("the controller does what Kafka's does") {
  const std::vector<std::string> files = transcripts("kraft-");
  REQUIRE(files.size() >= 5);
  for (const std::string& file : files) {
    CAPTURE(file);
    const Compared compared = compare(file);
    CHECK(compared.operations > 0);
    for (const auto& [fault, histories] : compared.faults) MESSAGE(histories << " x " << fault);
    for (const Difference& each : compared.differences) {
      FAIL_CHECK("seed " << each.seed << ", operation " << each.operation << ": " << each.text);
    }
  }
}

TEST_CASE("a controller that decides otherwise is noticed") {
  Rules rules = find_profile("3.9")->rules;
  rules.kraft.reassignment_needs = ReassignmentNeeds::added_replicas;
  const Compared compared = compare("tests/oracle/kraft-3.9.1.jsonl", &rules);
  REQUIRE(!compared.differences.empty());
  CHECK(compared.agreed < compared.operations);
}

}  // namespace kraft_oracle_test
