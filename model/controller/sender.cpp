// How the controller sends requests to brokers (controller/ControllerChannelManager, RequestSendThread,
// AbstractControllerBrokerRequestBatch). Steps gather them in a batch. Each broker has a queue and a connection with
// one request in flight, which is repeated until it is answered.
#include <utility>

#include "model/controller/steps.h"

namespace model {
namespace {

constexpr Duration kBackoff = milliseconds(100);

std::uint32_t about(NodeId broker) { return static_cast<std::uint32_t>(broker); }

Sender* find_sender(Controller& controller, NodeId broker) {
  for (Sender& sender : controller.senders) {
    if (sender.broker == broker) return &sender;
  }
  return nullptr;
}

ConnectionId channel_id(const Broker& self, const Sender& sender) {
  return {self.id, sender.broker, ChannelKind::control, 0, sender.connection};
}

void send_next(const Context& context, Broker& self, Sender& sender) {
  if (sender.queue.empty() || sender.in_flight) return;
  if (sender.state == Sender::State::closed) {
    sender.connection = connect_to(context, self, sender.broker, ChannelKind::control).number;
    sender.state = Sender::State::connecting;
    arm_connect_timeout(context, self, {TimerKind::sender_timeout, about(sender.broker)});
  } else if (sender.state == Sender::State::open) {
    sender.in_flight = true;
    context.send(channel_id(self, sender), sender.queue.front());
    context.arm({TimerKind::sender_timeout, about(sender.broker)},
                context.config.broker(self.id).controller_socket_timeout);
  }
}

// The request stays at the front of the queue and is sent again, although the broker may have carried it out.
void lose_connection(const Context& context, Sender& sender) {
  sender.state = Sender::State::waiting;
  sender.in_flight = false;
  context.disarm({TimerKind::sender_timeout, about(sender.broker)});
  context.arm({TimerKind::sender_backoff, about(sender.broker)}, kBackoff);
}

void close_sender(const Context& context, const Broker& self, const Sender& sender) {
  if (sender.state == Sender::State::open || sender.state == Sender::State::connecting) {
    context.out.closes.push_back(channel_id(self, sender));
  }
  context.disarm({TimerKind::sender_timeout, about(sender.broker)});
  context.disarm({TimerKind::sender_backoff, about(sender.broker)});
}

LeaderAndIsrPartition leader_and_isr_of(const Controller& controller, const ControlItem& item) {
  const PartitionInfo& info = controller.partitions[index(item.partition)];
  LeaderAndIsrPartition entry;
  entry.partition = item.partition;
  entry.is_new = item.is_new;
  entry.leader = info.state.leader;
  entry.leader_epoch = info.state.leader_epoch;
  entry.controller_epoch = info.state.controller_epoch;
  entry.partition_epoch = info.partition_epoch;
  entry.isr = info.state.isr;
  entry.replicas = info.assignment.replicas;
  return entry;
}

UpdateMetadataRequest metadata_for(const Broker& self, NodeId to) {
  const Controller& controller = self.memory.controller;
  UpdateMetadataRequest request{
      self.id, controller.epoch, live_epoch(controller, to), controller.live, {}, controller.batch.other_partitions};
  for (const PartitionId p : controller.batch.metadata_about) {
    const PartitionInfo& info = controller.partitions[index(p)];
    request.partitions.push_back({p, info.state.leader, info.state.leader_epoch, info.partition_epoch, info.state.isr,
                                  info.assignment.replicas});
  }
  return request;
}

}  // namespace

void add_leader_and_isr(Controller& controller, const Replicas& to, PartitionId p, bool is_new) {
  for (const NodeId broker : to) {
    controller.batch.leader_and_isr.push_back({broker, p, is_new, false});
  }
  add_metadata(controller, controller.live, p);
}

void add_metadata(Controller& controller, const Brokers& to) {
  controller.batch.metadata = true;
  for (const NodeId broker : to) {
    if (controller.batch.in_metadata_to.insert(broker)) controller.batch.metadata_to.push_back(broker);
  }
}

void add_metadata(Controller& controller, const Brokers& to, PartitionId p) {
  add_metadata(controller, to);
  if (controller.batch.in_metadata_about.insert(p)) controller.batch.metadata_about.push_back(p);
}

void add_stop_replica(Controller& controller, NodeId to, PartitionId p, bool deletes) {
  controller.batch.stop_replica.push_back({to, p, false, deletes, controller.partitions[index(p)].state.leader_epoch});
}

// A broker gets LeaderAndIsr first, then UpdateMetadata, then StopReplica. So it knows its new role before clients can
// learn of it.
void send_batch(const Context& context, Broker& broker) {
  Controller& controller = broker.memory.controller;
  const ControlBatch batch = controller.batch;
  for (const NodeId to : controller.live) {
    LeaderAndIsrRequest request{broker.id, controller.epoch, live_epoch(controller, to), {}, batch.other_partitions};
    IdIndex<PartitionId> named;
    for (const ControlItem& item : batch.leader_and_isr) {
      if (item.to == to && named.insert(item.partition))
        request.partitions.push_back(leader_and_isr_of(controller, item));
    }
    if (!request.partitions.empty()) enqueue(context, broker, to, std::move(request));
  }
  if (batch.metadata) {
    for (const NodeId to : batch.metadata_to) enqueue(context, broker, to, metadata_for(broker, to));
  }
  for (const NodeId to : controller.live) {
    StopReplicaRequest request{broker.id, controller.epoch, live_epoch(controller, to), {}};
    IdIndex<PartitionId> named;  // a retried write adds its replica again
    for (const ControlItem& item : batch.stop_replica) {
      if (item.to == to && named.insert(item.partition))
        request.partitions.push_back({item.partition, item.leader_epoch, item.deletes});
    }
    if (!request.partitions.empty()) enqueue(context, broker, to, std::move(request));
  }
  controller.batch = {};
}

void add_sender(Controller& controller, NodeId broker) {
  Sender& sender = controller.senders.emplace_back();
  sender.broker = broker;
}

void remove_sender(const Context& context, Broker& self, NodeId broker) {
  Controller& controller = self.memory.controller;
  Sender* sender = find_sender(controller, broker);
  if (sender == nullptr) return;  // removed by a BrokerChange that ended early
  close_sender(context, self, *sender);
  controller.senders.erase(sender);
}

void remove_all_senders(const Context& context, Broker& self) {
  for (const Sender& sender : self.memory.controller.senders) close_sender(context, self, sender);
  self.memory.controller.senders.clear();
}

void enqueue(const Context& context, Broker& self, NodeId to, Body request) {
  Sender* sender = find_sender(self.memory.controller, to);
  if (sender == nullptr) return;
  sender->queue.push_back(std::move(request));
  send_next(context, self, *sender);
}

bool on_sender_connected(const Context& context, Broker& broker, const ConnectionId& via) {
  Sender* sender = find_sender(broker.memory.controller, via.server);
  if (sender == nullptr || sender->connection != via.number || sender->state != Sender::State::connecting) return false;
  sender->state = Sender::State::open;
  context.disarm({TimerKind::sender_timeout, about(sender->broker)});
  send_next(context, broker, *sender);
  return true;
}

bool on_sender_disconnected(const Context& context, Broker& broker, const ConnectionId& via) {
  Sender* sender = find_sender(broker.memory.controller, via.server);
  if (sender == nullptr || sender->connection != via.number) return false;
  lose_connection(context, *sender);
  return true;
}

bool on_sender_timer(const Context& context, Broker& broker, TimerKey key) {
  Sender* sender = find_sender(broker.memory.controller, node_id(key.about));
  if (sender == nullptr) return false;
  if (key.kind == TimerKind::sender_backoff) {
    sender->state = Sender::State::closed;
    send_next(context, broker, *sender);
  } else {
    context.out.closes.push_back(channel_id(broker, *sender));
    lose_connection(context, *sender);
  }
  return true;
}

void on_control_answer(const Context& context, Broker& broker, const ConnectionId& via, const ControlResponse&) {
  Sender* sender = find_sender(broker.memory.controller, via.server);
  if (sender == nullptr || sender->connection != via.number || !sender->in_flight) return;
  sender->in_flight = false;
  sender->queue.erase(sender->queue.begin());
  context.disarm({TimerKind::sender_timeout, about(sender->broker)});
  send_next(context, broker, *sender);
}

}  // namespace model
