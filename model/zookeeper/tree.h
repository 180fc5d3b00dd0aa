// The znode tree: a data structure with ZooKeeper's rules for versions, zxids, ephemerals, sequential names and atomic
// multis (ZooKeeper DataTree, PrepRequestProcessor). Sessions and watches belong to the server.
#pragma once

#include <vector>

#include "model/data/znode.h"
#include "model/message.h"

namespace model {

struct Znode {
  Path path;
  ZnodeStat stat;
  std::int32_t children_created = 0;  // counter of sequential names: creations only, never reused
  ZnodeData data;
  FIELDS(path, stat, children_created, data);
};

// The changes of a committed transaction, in order. The server makes watch events and facts from them.
struct ZnodeChange {
  enum class Kind : std::uint8_t { created, data_changed, deleted };
  Kind kind{};
  Path path;
  FIELDS(kind, path);
};

struct ZnodeTree {
  std::vector<Znode> nodes;  // sorted by path; the root is always there
  Zxid last_zxid = 0;        // every write takes a new one, even if it fails
  FIELDS(nodes, last_zxid);
};

ZnodeTree empty_tree();
const Znode* find(const ZnodeTree& tree, const Path& path);
// Children in path order; ZooKeeper itself promises no order.
std::vector<Path> children_of(const ZnodeTree& tree, const Path& path);

// Carries out one write request of `session`, which is a single op or an atomic multi, as one transaction with the next
// zxid. If it fails, only last_zxid changes: the results before the failing op are ok, those after it
// runtime_inconsistency. Appends the changes to `changes`. Returns code, zxid and the result of each op.
ZkResponse apply_write(ZnodeTree& tree, SessionId session, const ZkRequest& request, std::vector<ZnodeChange>& changes);

// exists, get, children. They take no zxid.
ZkResponse answer_read(const ZnodeTree& tree, const ZkOp& op);

// Deletes every ephemeral of `session`, in path order, as part of the closeSession transaction. The caller has taken
// its zxid, which is last_zxid.
void remove_ephemerals(ZnodeTree& tree, SessionId session, std::vector<ZnodeChange>& changes);

}  // namespace model
