// Makes a finding fit to be kept as a regression test. With fixed times, a later build can miss the critical situation
// and pass without testing anything.
#pragma once

#include "scenarios/write/shrink.h"

namespace scenarios {

// Returns the scenario of a broken invariant with two additions, so that its run is vacuous once it has gone stale: a
// fault that closely follows a fact waits for that fact, and "exposes" names the invariant. An addition is left out if
// it loses the finding, moves a fault, or makes the run without the planted defects vacuous.
Value with_critical_situation(const Shrunk& finding, const sim::Goal& goal);

}  // namespace scenarios
