// The functions that copy, assign and hash every kind of fact. They take longer to compile than the rest of facts.cpp.
#include "model/base/one_of_members.h"
#include "model/facts/facts.h"

namespace model {

template class OneOf<Fact::Alternatives>;

}  // namespace model
