// The functions that copy, assign and hash every kind of node. They take as long to compile as all of node.cpp.
#include "model/base/one_of_members.h"
#include "model/node.h"

namespace model {

template class OneOf<Node::Alternatives>;

}  // namespace model
