// The gaps whose precondition is a lasting state of several nodes, such as a majority of voters that is down.
#pragma once

#include "model/invariants/history.h"
#include "model/invariants/invariant.h"

namespace model {

// A liveness invariant does not hold. Opens those of these gaps whose precondition holds now.
void open_gaps_of_standstill(History& history, const View& view, const Breach& breach);

}  // namespace model
