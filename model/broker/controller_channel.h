// A broker's channel to the controller (server/NodeToControllerChannelManager). It keeps to one controller until a
// request fails or the node answers that it is not the controller; then it looks up the next one.
//
// A broker has two of them: ChannelKind::alter_partition (alter_partition.cpp) and, in KRaft mode,
// ChannelKind::broker_lifecycle (lifecycle.cpp). Each has one request in flight. What is asked, and when it is asked
// again, is decided in those two files.
#pragma once

#include <cstdint>

#include "model/base/value.h"
#include "model/data/backoff.h"
#include "model/ids.h"
#include "model/message.h"
#include "model/time.h"

namespace model {

struct Broker;
struct Context;

struct ControllerChannel {
  enum class State : std::uint8_t { closed, connecting, checking_api_versions, open };
  State state = State::closed;
  NodeId controller = kNoNode;  // kNoNode: to be looked up
  std::uint32_t connection = 0;
  FailedConnects failed_connects;
  FIELDS(state, controller, connection, failed_connects);
};

// How long a channel waits before it looks again, while no controller is known.
inline constexpr Duration kControllerUnknown = milliseconds(100);

// By the metadata cache or, in KRaft mode, by raft; kNoNode: unknown.
NodeId known_controller(const Broker& broker);
// The thread of the AlterPartition channel takes the first controller that it hears of, long before it has anything to
// ask (NodeToControllerRequestThread.doWork). If another one has taken over since, the first request costs
// controller.socket.timeout.ms. Called at the end of every step. The lifecycle channel needs no such call: it always
// has a heartbeat to send soon.
void remember_controller(Broker& broker);

// `which` is the kind of the channel in all of these.
ConnectionId connection_of(Broker& broker, ChannelKind which);
// A closed channel begins to connect. False: no controller is known. `late`: how much later than the connection setup
// timeout the broker may notice that the attempt took too long.
bool connect_to_controller(const Context& context, Broker& broker, ChannelKind which, Duration late = {});
// Sends ApiVersions, which may take `request_timeout`. False: not the connection that the channel waits for.
bool on_controller_connected(const Context& context, Broker& broker, const ConnectionId& via, Duration request_timeout);
// ApiVersions is answered, so the channel is open. False: not the answer that the channel waits for.
bool on_controller_ready(const Context& context, Broker& broker, const ConnectionId& via);
// The connection is gone. The controller is forgotten, and the next one is looked up.
void lose_controller(const Context& context, Broker& broker, ChannelKind which);
// Closes the connection first.
void leave_controller(const Context& context, Broker& broker, ChannelKind which);

}  // namespace model
