// The parts of a broker that only KRaft mode has. They replace the ZooKeeper session and the controller that every
// broker carries in ZooKeeper mode:
//   a raft member, which observes the metadata log, or votes if the process is a controller too
//   the registration and the heartbeats (server/BrokerLifecycleManager)
//   the image of the metadata, which the broker applies to its replicas (image/MetadataLoader,
//   server/BrokerMetadataPublisher)
// Replicas and fetchers are the same in both modes.
#pragma once

#include <cstdint>
#include <optional>

#include "model/base/value.h"
#include "model/broker/controller_channel.h"
#include "model/ids.h"
#include "model/metadata/image.h"
#include "model/quorum/quorum_controller.h"
#include "model/raft/raft.h"
#include "model/time.h"

namespace model {

enum class BrokerState : std::uint8_t {
  not_running,
  starting,  // it registers and reads the metadata log up to its registration
  recovery,  // it has caught up, and stays fenced until it is ready
  running,
  pending_controlled_shutdown,
  shutting_down,
};

// The channel that carries registrations and heartbeats, with its one outstanding request.
struct LifecycleChannel : ControllerChannel {
  using Extends = ControllerChannel;
  bool in_flight = false;  // there is an outstanding request
  bool sent = false;       // it has been sent, and its answer is awaited
  Instant asked;           // when it was made: it is given up after half a session
  FIELDS(state, controller, connection, in_flight, sent, asked, failed_connects);
};

struct BrokerLifecycle {
  BrokerState state = BrokerState::not_running;
  Incarnation incarnation = 0;
  // From the clean-shutdown file, which the process reads once, before it opens its logs (BrokerServer.startup).
  BrokerEpoch previous_broker_epoch = -1;
  bool registered = false;
  bool ready_to_unfence = false;
  bool wants_shutdown = false;
  bool had_shutdown_answer = false;
  bool next_at_once = false;         // the next request follows the outstanding one without a delay
  std::int32_t failed_attempts = 0;  // in a row, for the back-off
  LifecycleChannel channel;
  FIELDS(state, incarnation, previous_broker_epoch, registered, ready_to_unfence, wants_shutdown, had_shutdown_answer,
         next_at_once, failed_attempts, channel);
};

struct KraftMemory {
  RaftMemory raft;
  std::optional<QuorumController> controller;  // process.roles=broker,controller
  BrokerLifecycle lifecycle;
  RaftListener listener;
  MetadataImage image;     // has every record that the loader has read
  bool caught_up = false;  // the loader has reached the high watermark once, and may publish the image
  bool published = false;  // the image was published: replicas follow it from now on
  FIELDS(raft, controller, lifecycle, listener, image, caught_up, published);
};

}  // namespace model
