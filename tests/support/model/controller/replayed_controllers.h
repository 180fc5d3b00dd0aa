// The controllers of four brokers and their znodes, driven by the operations of a transcript of Kafka's ZooKeeper
// controller. tests/oracle/README.md describes the operations and the notation of their outcomes.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "model/broker/broker.h"
#include "model/zookeeper/tree.h"
#include "tests/support/json.h"

namespace model::test {

struct ControllerOutcome {
  std::string got;
  std::vector<std::string> stored;
  std::map<std::string, std::vector<std::string>> requests;  // by recipient
  std::int64_t round_trips = 0;
  std::vector<std::int64_t> active;
};

class ReplayedControllers {
 public:
  // `rules` must outlive the object and its copies.
  explicit ReplayedControllers(const Rules& rules);

  // Runs the operation until no controller waits for ZooKeeper.
  ControllerOutcome apply(const tests::Json& operation, const Choices& choices);

 private:
  void perform(const tests::Json& operation);
  void start(NodeId id);
  void crash(NodeId id);
  void begin_event(const Context& context, Broker& broker, const tests::Json& operation);
  void answer_round_trip(const Context& context, Broker& broker);
  void write(const ZkOp& op);
  void record_requests(Broker& broker);
  bool record_changes();

  const Rules* rules_;
  ClusterConfig config_;
  ZnodeTree znodes_ = empty_tree();
  std::map<NodeId, Broker> running_;
  std::map<NodeId, BrokerEpoch> broker_epochs_;
  std::array<std::string, 3> states_, assignments_;  // as last recorded, by the transcript's partition
  Choices choices_;
  ControllerOutcome outcome_;
};

}  // namespace model::test
