// The controller of ZooKeeper mode, taken out of a running cluster together with its ZooKeeper. What it asks there is
// answered at once, what it orders the brokers to do is written down and acknowledged, and nobody acts on it.
#pragma once

#include <deque>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <doctest/doctest.h>

#include "model/broker/broker.h"
#include "model/rules/rules.h"
#include "model/zookeeper/server.h"
#include "tests/support/sim/cluster_fixture.h"

namespace sim::test {

inline std::string shown(std::span<const model::NodeId> replicas) {
  std::string text = "{";
  for (const model::NodeId replica : replicas) text += (text == "{" ? "" : ",") + std::to_string(number(replica));
  return text + "}";
}

class SteppedController {
 public:
  explicit SteppedController(const Cluster& cluster, model::NodeId id = kB1)
      : rules(cluster.plan().rules),
        config_(cluster.plan().config),
        broker_(cluster.broker(id)),
        zookeeper_(std::get<model::ZooKeeper>(cluster.world().nodes()[0])),
        now_{cluster.world().now().us} {
    REQUIRE(broker_.memory.controller.active_id == id);
    for (std::size_t i = 1; i <= config_.brokers.size(); ++i) {
      const auto broker = static_cast<model::NodeId>(i);
      sessions_.push_back(
          {broker, model::kZooKeeper, model::ChannelKind::zookeeper, 0, cluster.broker(broker).memory.zk.connection});
    }
  }

  model::Rules rules;
  bool brokers_answer = true;

  const model::Controller& controller() const { return broker_.memory.controller; }
  const model::PartitionState& state(model::PartitionId p) const { return controller().partitions[index(p)].state; }

  // Goes on until nobody has anything left to answer.
  void give(const model::Input& input) {
    forget();
    answers_.clear();
    step_broker(input);
    settle();
  }
  void act(const model::Act& act) { give(act); }
  // The answer of this type to a request of that broker.
  template <typename Answer>
  Answer answer_to(model::NodeId client, model::ChannelKind kind, const model::Body& request) {
    give(model::Received{{client, broker_.id, kind, 0, ++connections_}, &request});
    REQUIRE(answers_.size() == 1);
    REQUIRE(std::holds_alternative<Answer>(answers_[0]));
    return std::get<Answer>(answers_[0]);
  }

  // A broker closes its session, which takes its registration along.
  void close_session(model::NodeId broker) {
    model::ZkOp op;
    op.type = model::ZkOpType::close_session;
    write(broker, op);
  }
  // It registers anew, in another session.
  void register_again(model::NodeId broker) {
    model::ConnectionId& via = sessions_[static_cast<std::size_t>(broker) - 1];
    via.number += 1'000;
    step_zookeeper(model::Connected{via});
    const model::Body hello = model::ZkConnectRequest{0, model::seconds(6), 0};
    step_zookeeper(model::Received{via, &hello});
    write(broker, model::zk_create(model::paths::broker_id(broker), model::BrokerInfo{broker}, true));
  }
  // As another client of ZooKeeper.
  void write(model::NodeId client, const model::ZkOp& op) {
    forget();
    prepare(client, op);
    settle();
  }
  // The same, and the controller hears of it together with what comes next.
  void prepare(model::NodeId client, const model::ZkOp& op) {
    model::ZkRequest request = model::zk_single(op);
    request.xid = 1'000'000;
    const model::Body body = request;
    step_zookeeper(model::Received{sessions_[static_cast<std::size_t>(client) - 1], &body});
  }
  const model::ZnodeTree& znodes() const { return zookeeper_.disk.tree; }

  // Since the last call, broker by broker, a line each: "b2 LeaderAndIsr 0:L2/1{2,3}" is partition 0, led by b2 in
  // epoch 1, with the ISR b2, b3.
  std::string orders() const {
    std::string text;
    for (const model::NodeId broker : brokers()) {
      for (const model::Send& order : orders_) {
        if (order.via.server == broker) text += "b" + std::to_string(number(broker)) + " " + spell(order.body) + "\n";
      }
    }
    return text;
  }
  const std::vector<model::Send>& sent() const { return orders_; }
  template <typename R>
  std::vector<R> orders_to(model::NodeId broker) const {
    std::vector<R> found;
    for (const model::Send& order : orders_) {
      if (order.via.server != broker) continue;
      if (const R* one = std::get_if<R>(&order.body)) found.push_back(*one);
    }
    return found;
  }
  template <typename F>
  std::vector<F> told() const {
    std::vector<F> found;
    for (const model::Fact& fact : facts_) {
      if (const F* one = std::get_if<F>(&fact)) found.push_back(*one);
    }
    return found;
  }
  bool is_armed(model::TimerKind kind, model::Duration after) const {
    for (const model::Arm& arm : arms_) {
      if (arm.key.kind == kind && arm.min == after && arm.max == after) return true;
    }
    return false;
  }
  const std::vector<model::ConnectionId>& closes() const { return closes_; }
  std::size_t zookeeper_requests() const { return asked_; }

 private:
  model::Replicas brokers() const {
    model::Replicas all;
    for (const model::ConnectionId& session : sessions_) all.push_back(session.client);
    return all;
  }
  struct Packet {
    bool to_zookeeper = false;
    model::ConnectionId via;
    model::Body body;
  };

  static std::string spell(const model::PartitionId p, model::NodeId leader, model::LeaderEpoch epoch,
                           const model::Replicas& isr) {
    return " " + std::to_string(index(p)) + ":L" + std::to_string(number(leader)) + "/" + std::to_string(epoch) +
           shown(isr);
  }
  static std::string spell(const model::Body& body) {
    std::string text;
    if (const auto* order = std::get_if<model::LeaderAndIsrRequest>(&body)) {
      text = "LeaderAndIsr";
      for (const auto& p : order->partitions) {
        text += spell(p.partition, p.leader, p.leader_epoch, p.isr) + (p.is_new ? " new" : "");
      }
    } else if (const auto* metadata = std::get_if<model::UpdateMetadataRequest>(&body)) {
      text = "UpdateMetadata " + shown(metadata->live_brokers);
      for (const auto& p : metadata->partitions) text += spell(p.partition, p.leader, p.leader_epoch, p.isr);
    } else if (const auto* stop = std::get_if<model::StopReplicaRequest>(&body)) {
      text = "StopReplica";
      for (const auto& p : stop->partitions) {
        text += " " + std::to_string(index(p.partition)) + (p.delete_partition ? " delete" : "");
      }
    }
    return text;
  }

  void forget() {
    orders_.clear();
    facts_.clear();
    closes_.clear();
    arms_.clear();
    asked_ = 0;
  }
  template <typename Node>
  void step_node(Node& node, const model::Input& input) {
    out_.clear();
    const model::Clock clock(now_);
    const model::Choices choices;
    model::step(model::Context{rules, config_, clock, choices, out_}, node, input);
  }
  void step_zookeeper(const model::Input& input) {
    step_node(zookeeper_, input);
    for (const model::Send& send : out_.sends) {
      if (send.via.client == broker_.id) wire_.push_back({false, send.via, send.body});
    }
  }
  void step_broker(const model::Input& input) {
    step_node(broker_, input);
    const model::Effects wanted = out_;
    facts_.insert(facts_.end(), wanted.facts.begin(), wanted.facts.end());
    arms_.insert(arms_.end(), wanted.arms.begin(), wanted.arms.end());
    closes_.insert(closes_.end(), wanted.closes.begin(), wanted.closes.end());
    for (const model::Send& send : wanted.sends) {
      if (send.via.server == model::kZooKeeper) {
        wire_.push_back({true, send.via, send.body});
        ++asked_;
      } else if (send.via.kind == model::ChannelKind::control && !model::is_answer(send.body)) {
        orders_.push_back(send);
        if (brokers_answer) wire_.push_back({false, send.via, model::ControlResponse{}});
      } else if (send.via.server == broker_.id) {
        answers_.push_back(send.body);
      }
    }
    for (const model::ConnectionId& id : wanted.connects) {
      if (id.kind == model::ChannelKind::control && brokers_answer) step_broker(model::Connected{id});
    }
  }
  void settle() {
    while (!wire_.empty()) {
      const Packet packet = std::move(wire_.front());
      wire_.pop_front();
      const model::Received received{packet.via, &packet.body};
      packet.to_zookeeper ? step_zookeeper(received) : step_broker(received);
    }
  }

  const model::ClusterConfig& config_;
  model::Broker broker_;
  model::ZooKeeper zookeeper_;
  model::Instant now_;
  model::Effects out_;
  std::vector<model::ConnectionId> sessions_;  // by broker
  std::deque<Packet> wire_;
  std::vector<model::Send> orders_;
  std::vector<model::Body> answers_;
  std::vector<model::Fact> facts_;
  std::vector<model::Arm> arms_;
  std::size_t asked_ = 0;
  std::vector<model::ConnectionId> closes_;
  std::uint32_t connections_ = 1'000'000;
};

// --- what its tests have in common -------------------------------------------------------------------

// b2 leads partition 0 and b3 partition 1; b1 is the controller and holds neither. Topic u, of b3 and b2, comes later.
inline Plan two_partitions(std::string_view version = "3.9") {
  Plan plan = three_brokers(version);
  add_topic(plan, "t", {{kB2, kB3}, {kB3, kB2}});
  add_topic(plan, "u", {{kB3, kB2}});
  create_topic(plan, kU, at_s(50));
  return plan;
}

struct Settled {
  Cluster cluster;
  explicit Settled(const Plan& plan) : cluster(plan) { cluster.run_until(at_s(5)); }
  model::BrokerEpoch epoch_of(model::NodeId broker) const { return cluster.broker(broker).memory.broker_epoch; }
};

// By b2, of partition 0, if nothing else is said.
inline model::AlterPartitionRequest alter(const Settled& settled, model::Replicas isr) {
  return {kB2, settled.epoch_of(kB2), {{kT0, 0, 0, std::move(isr), {}}}};
}
inline model::AlterPartitionResult altered(SteppedController& controller, const model::AlterPartitionRequest& request) {
  const auto response =
      controller.answer_to<model::AlterPartitionResponse>(request.broker, model::ChannelKind::alter_partition, request);
  REQUIRE(response.error == model::ErrorCode::none);
  REQUIRE(response.partitions.size() == 1);
  return response.partitions[0];
}

}  // namespace sim::test
