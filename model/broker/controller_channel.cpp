#include "model/broker/controller_channel.h"

#include "model/broker/broker.h"
#include "model/rules/rules.h"

namespace model {
namespace {

ControllerChannel& channel_of(Broker& broker, ChannelKind which) {
  if (which == ChannelKind::broker_lifecycle) return broker.memory.kraft->lifecycle.channel;
  return broker.memory.alter_partition;
}

// One timer limits both an attempt to connect and a request.
TimerKey timeout_of(ChannelKind which) {
  return {which == ChannelKind::broker_lifecycle ? TimerKind::lifecycle_timeout : TimerKind::alter_partition_timeout};
}

}  // namespace

NodeId known_controller(const Broker& broker) {
  return broker.memory.kraft ? leader_of(broker.memory.kraft->raft) : broker.memory.cached_controller;
}

void remember_controller(Broker& broker) {
  ControllerChannel& channel = broker.memory.alter_partition;
  if (channel.controller == kNoNode) channel.controller = known_controller(broker);
}

ConnectionId connection_of(Broker& broker, ChannelKind which) {
  const ControllerChannel& channel = channel_of(broker, which);
  return {broker.id, channel.controller, which, 0, channel.connection};
}

bool connect_to_controller(const Context& context, Broker& broker, ChannelKind which, Duration late) {
  ControllerChannel& channel = channel_of(broker, which);
  if (channel.controller == kNoNode) channel.controller = known_controller(broker);
  if (channel.controller == kNoNode) return false;
  channel.connection = connect_to(context, broker, channel.controller, which).number;
  channel.state = ControllerChannel::State::connecting;
  arm_connect_timeout(context, broker, timeout_of(which), channel.failed_connects.to(channel.controller), late);
  return true;
}

bool on_controller_connected(const Context& context, Broker& broker, const ConnectionId& via,
                             Duration request_timeout) {
  ControllerChannel& channel = channel_of(broker, via.kind);
  if (via.number != channel.connection || channel.state != ControllerChannel::State::connecting) return false;
  channel.state = ControllerChannel::State::checking_api_versions;
  channel.failed_connects.forget(channel.controller);
  if (!context.rules.controller_channel_checks_api_versions) return on_controller_ready(context, broker, via);
  context.send(via, ApiVersionsRequest{});
  context.arm(timeout_of(via.kind), request_timeout);
  return true;
}

bool on_controller_ready(const Context& context, Broker& broker, const ConnectionId& via) {
  ControllerChannel& channel = channel_of(broker, via.kind);
  if (via.number != channel.connection || channel.state != ControllerChannel::State::checking_api_versions)
    return false;
  channel.state = ControllerChannel::State::open;
  context.disarm(timeout_of(via.kind));
  return true;
}

void lose_controller(const Context& context, Broker& broker, ChannelKind which) {
  ControllerChannel& channel = channel_of(broker, which);
  if (channel.state == ControllerChannel::State::connecting) channel.failed_connects.add(channel.controller);
  channel.state = ControllerChannel::State::closed;
  channel.controller = kNoNode;
  context.disarm(timeout_of(which));
}

void leave_controller(const Context& context, Broker& broker, ChannelKind which) {
  context.out.closes.push_back(connection_of(broker, which));
  lose_controller(context, broker, which);
}

}  // namespace model
