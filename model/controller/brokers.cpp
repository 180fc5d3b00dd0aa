// What the controller does when brokers start, fail or stop, and the first acts of a new controller after it has read
// the state (KafkaController.onBrokerStartup, onBrokerFailure, onReplicasBecomeOffline, onControllerFailover;
// PartitionStateMachine.startup, ReplicaStateMachine.startup).
#include <algorithm>

#include "model/controller/steps.h"

namespace model {
namespace {

std::uint32_t count_offline_partitions(const Controller& controller) {
  const auto is_offline = [](const PartitionInfo& info) { return info.phase == PartitionPhase::offline; };
  return static_cast<std::uint32_t>(
      std::count_if(controller.partitions.begin(), controller.partitions.end(), is_offline));
}

}  // namespace

Brokers online_brokers(const Controller& controller) {
  Brokers online;
  for (const NodeId id : controller.live) {
    if (!controller.shutting_down.contains(id)) online.push_back(id);
  }
  return online;
}

void add_live(Controller& controller, NodeId broker, BrokerEpoch epoch) {
  std::size_t at = 0;
  while (at < controller.live.size() && controller.live[at] < broker) ++at;
  controller.live.push_back(broker);
  controller.live_epochs.push_back(epoch);
  std::rotate(controller.live.begin() + at, controller.live.end() - 1, controller.live.end());
  std::rotate(controller.live_epochs.begin() + at, controller.live_epochs.end() - 1, controller.live_epochs.end());
}

void remove_live(Controller& controller, NodeId broker) {
  for (std::size_t i = 0; i < controller.live.size(); ++i) {
    if (controller.live[i] != broker) continue;
    controller.live.erase(controller.live.begin() + i);
    controller.live_epochs.erase(controller.live_epochs.begin() + i);
    return;
  }
}

BrokerEpoch live_epoch(const Controller& controller, NodeId broker) {
  for (std::size_t i = 0; i < controller.live.size(); ++i) {
    if (controller.live[i] == broker) return controller.live_epochs[i];
  }
  return -1;
}

std::vector<ReplicaOfPartition> replicas_on(const Controller& controller, const Brokers& brokers) {
  std::vector<ReplicaOfPartition> replicas;
  for (std::size_t p = 0; p < controller.partitions.size(); ++p) {
    for (const NodeId replica : controller.partitions[p].assignment.replicas) {
      if (brokers.contains(replica)) replicas.push_back({partition_id(p), replica});
    }
  }
  return replicas;
}

void elect_where_needed(Broker& broker) {
  const Controller& controller = broker.memory.controller;
  ElectLeaders elect;
  CreatePartitions create;
  for (std::size_t p = 0; p < controller.partitions.size(); ++p) {
    const PartitionId id = partition_id(p);
    if (controller.partitions[p].phase == PartitionPhase::offline) elect.todo.push_back(id);
    if (controller.partitions[p].phase == PartitionPhase::fresh) create.partitions.push_back(id);
  }
  if (!create.partitions.empty()) then(broker, std::move(create));
  if (elect.todo.empty()) return;
  then(broker, std::move(elect));
  if (!broker.memory.topic_settings.empty()) then(broker, ReadTopicConfigs{});
}

Progress enter(const Context& context, Broker& broker, ReadTopicConfigs& step) {
  broker.memory.controller.topic_settings = broker.memory.topic_settings;
  for (std::size_t i = 0; i < broker.memory.topic_settings.size(); ++i) {
    if (context.config.is_late(topic_id(i)) && broker.memory.controller.topics_known[i] == 0) {
      ++step.answers;  // the application has not created the topic yet
      continue;
    }
    const Path path = paths::topic_config(topic_id(i));
    ask_zookeeper(context, broker, static_cast<std::uint32_t>(i), zk_single(zk_read(ZkOpType::get, path, false)));
  }
  return Progress::waiting;
}

Progress resume(const Context&, Broker& broker, ReadTopicConfigs& step, std::uint32_t index_of_answer,
                const ZkResponse& response) {
  if (response.code == ZkCode::ok) {
    broker.memory.controller.topic_settings[index_of_answer] = std::get<TopicSettings>(response.results.front().data);
  }
  return ++step.answers < broker.memory.topic_settings.size() ? Progress::waiting : Progress::done;
}

Progress enter(const Context& context, Broker& broker, AnnounceBrokers&) {
  Controller& controller = broker.memory.controller;
  add_metadata(controller, controller.live);
  send_batch(context, broker);
  return Progress::done;
}

// All live brokers get the present state. Then the replicas of dead brokers leave their ISRs. So a dead leader is
// replaced in two steps: first the partition has no leader, then it gets a new one.
Progress enter(const Context& context, Broker& broker, StartReplicas&) {
  Controller& controller = broker.memory.controller;
  TakeReplicasOffline offline;
  for (std::size_t p = 0; p < controller.partitions.size(); ++p) {
    const PartitionId id = partition_id(p);
    const PartitionInfo& info = controller.partitions[p];
    if (!info.has_state) continue;
    Replicas online;
    for (const NodeId replica : info.assignment.replicas) {
      if (is_online(controller, replica)) {
        online.push_back(replica);
      } else {
        offline.todo.push_back({id, replica});
      }
    }
    add_leader_and_isr(controller, online, id, false);
  }
  controller.batch.other_partitions = context.config.partitions_to_reload(controller.epoch <= 1);
  send_batch(context, broker);
  if (context.rules.failover_takes_replicas_offline) then(broker, std::move(offline));
  if (!context.rules.failover_removes_dead_replicas_first) then(broker, StartPartitions{});
  return Progress::done;
}

Progress enter(const Context&, Broker& broker, StartPartitions&) {
  Controller& controller = broker.memory.controller;
  for (PartitionInfo& info : controller.partitions) {
    if (info.assignment.replicas.empty()) continue;
    if (!info.has_state) {
      info.phase = PartitionPhase::fresh;
    } else {
      info.phase = is_online(controller, info.state.leader) ? PartitionPhase::online : PartitionPhase::offline;
    }
  }
  elect_where_needed(broker);
  return Progress::done;
}

// The controller handles new brokers first, then those that restarted (as a failure and a start), then those that
// failed. The list of live brokers changes with each group, not before. So a broker that restarted cannot be elected
// while it counts as failed, and of two brokers that failed together neither is elected in place of the other.
Progress enter(const Context& context, Broker& broker, BrokersCameOrWent& step) {
  if (!step.deleted.empty()) then(broker, FailBrokers{step.deleted});
  if (!step.bounced.empty()) {
    then(broker, StartBrokers{step.bounced, step.bounced_epochs});
    if (context.rules.recovery.bounced_broker_fails_first) {
      then(broker, FailBrokers{step.bounced});
    } else {
      for (const NodeId bounced : step.bounced) remove_live(broker.memory.controller, bounced);
    }
  }
  if (!step.added.empty()) then(broker, StartBrokers{step.added, step.added_epochs});
  return Progress::done;
}

Progress enter(const Context& context, Broker& broker, StartBrokers& step) {
  Controller& controller = broker.memory.controller;
  const Brokers others = controller.live;
  for (std::size_t i = 0; i < step.brokers.size(); ++i) add_live(controller, step.brokers[i], step.epochs[i]);
  add_metadata(controller, others);
  send_batch(context, broker);
  add_metadata(controller, step.brokers);
  for (std::size_t p = 0; p < controller.partitions.size(); ++p) {
    if (controller.partitions[p].has_state) add_metadata(controller, step.brokers, partition_id(p));
  }
  send_batch(context, broker);
  for (const ReplicaOfPartition& replica : replicas_on(controller, step.brokers)) bring_online(controller, replica);
  send_batch(context, broker);
  then(broker, ResumeReassignments{false, step.brokers});
  elect_where_needed(broker);
  return Progress::done;
}

Progress enter(const Context& context, Broker& broker, FailBrokers& step) {
  Controller& controller = broker.memory.controller;
  for (const NodeId gone : step.brokers) {
    remove_live(controller, gone);
    controller.shutting_down.remove(gone);
  }
  for (PartitionInfo& info : controller.partitions) {
    // This includes partitions of other brokers, if they have no leader or their leader is shutting down.
    if (info.has_state && !is_online(controller, info.state.leader)) info.phase = PartitionPhase::offline;
  }
  then(broker, ReplicasBecomeOffline{step.brokers, count_offline_partitions(controller)});
  if (context.rules.broker_failure_elects) elect_where_needed(broker);
  return Progress::done;
}

Progress enter(const Context&, Broker& broker, ReplicasBecomeOffline& step) {
  TakeReplicasOffline offline;
  offline.todo = replicas_on(broker.memory.controller, step.brokers);
  // Without an election or an offline replica, no other request would announce the failure.
  if (offline.todo.empty() && count_offline_partitions(broker.memory.controller) >= step.offline_partitions)
    then(broker, AnnounceBrokers{});
  then(broker, std::move(offline));
  return Progress::done;
}

Progress enter(const Context& context, Broker& broker, StopFollowers& step) {
  Controller& controller = broker.memory.controller;
  for (const ReplicaOfPartition& item : step.replicas) {
    if (controller.partitions[index(item.partition)].has_state)
      add_stop_replica(controller, item.replica, item.partition, false);
  }
  send_batch(context, broker);
  return Progress::done;
}

Progress enter(const Context& context, Broker& broker, FinishControlledShutdown& step) {
  ControlledShutdownResponse response;
  const Controller& controller = broker.memory.controller;
  for (std::size_t p = 0; p < controller.partitions.size(); ++p) {
    const PartitionInfo& info = controller.partitions[p];
    if (info.assignment.replicas.size() > 1 && info.state.leader == step.broker) {
      response.remaining.push_back(partition_id(p));
    }
  }
  answer(context, broker, step.via, std::move(response));
  return Progress::done;
}

}  // namespace model
