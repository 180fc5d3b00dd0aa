// A standalone ZooKeeper server: sessions with negotiated timeouts, which expire at ticks, one-shot watches, and the
// znode tree. One linearizable server does only what an ensemble may do too.
#pragma once

#include <vector>

#include "model/base/small_vec.h"
#include "model/step.h"
#include "model/zookeeper/tree.h"

namespace model {

struct ZkSession {
  SessionId id = 0;
  NodeId owner = kNoNode;
  Duration timeout;
  FIELDS(id, owner, timeout);
};

struct ZkWatch {
  SessionId session = 0;
  bool children = false;  // child watch; else data watch
  Path path;
  FIELDS(session, children, path);
  bool operator==(const ZkWatch&) const = default;
};

// Survives a crash of the server: the transaction log holds the tree and the open sessions.
struct ZooKeeperDisk {
  ZnodeTree tree = empty_tree();
  std::vector<ZkSession> sessions;  // sorted by id
  SessionId next_session = 1;
  FIELDS(tree, sessions, next_session);
};

// A session in the expiry queue. It expires at `touched` + timeout, rounded up to the next tick
// (ExpiryQueue.roundToNextInterval).
struct ZkLiveSession {
  SessionId id = 0;
  Instant touched;
  bool attached = false;  // it has a connection now
  ConnectionId via;
  FIELDS(id, touched, attached, via);
};

// An expired session whose closeSession may still be on its way to the disk.
struct ZkClosingSession {
  SessionId id = 0;
  Instant since;
  FIELDS(id, since);
};

struct ZooKeeperMemory {
  bool running = false;
  std::vector<ZkLiveSession> live;  // sorted by id, one per session on disk
  std::vector<ZkWatch> watches;     // in the order in which they were set
  std::vector<ZkClosingSession> closing;
  FIELDS(running, live, watches, closing);
};

struct ZooKeeper {
  ZooKeeperDisk disk;
  ZooKeeperMemory memory;
  FIELDS(disk, memory);
};

// Sessions expire at ticks. When the server starts, it arms zk_expire at a random phase within one tick, and then every
// tick. At each tick it closes every session for which now - touched > timeout, in the order of ids, with one
// closeSession transaction each.
void step(const Context& context, ZooKeeper& server, const Input& input);

}  // namespace model
