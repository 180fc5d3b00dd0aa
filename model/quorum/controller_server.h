// A process with process.roles=controller: a voter of the metadata quorum and the controller above it
// (server/ControllerServer). A process with both roles is a Broker that carries the same two.
#pragma once

#include <vector>

#include "model/base/value.h"
#include "model/quorum/quorum_controller.h"
#include "model/raft/raft.h"
#include "model/step.h"

namespace model {

struct ControllerDisk {
  RaftDisk raft;
  FIELDS(raft);
};
struct EarlyRequest {
  ConnectionId via;
  Body body;
  FIELDS(via, body);
};
struct ControllerMemory {
  bool running = false;
  bool up = false;                  // its raft member has begun
  bool serving = false;             // its network server answers
  std::vector<EarlyRequest> early;  // requests that came before that, on connections that the machine had accepted
  RaftMemory raft;
  QuorumController controller;
  FIELDS(running, up, serving, early, raft, controller);
};
struct ControllerServer {
  NodeId id{};
  ControllerDisk disk;
  ControllerMemory memory;
  FIELDS(id, disk, memory);
};

void step(const Context& context, ControllerServer& server, const Input& input);

inline Raft raft_of(ControllerServer& server) { return {server.id, server.disk.raft, server.memory.raft}; }

}  // namespace model
