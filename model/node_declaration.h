// Declares Node without the state of the nodes. A header that only passes nodes on includes this file instead of
// node.h, so that an edit of a node's state recompiles only the code that reads that state.
#pragma once

#include <variant>

#include "model/base/one_of.h"

namespace model {

struct ZooKeeper;
struct Broker;
struct Producer;
struct ControllerServer;
struct Consumer;

using Node = OneOf<std::variant<ZooKeeper, Broker, Producer, ControllerServer, Consumer>>;

}  // namespace model
