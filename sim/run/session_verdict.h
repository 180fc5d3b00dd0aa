// The verdict on a real application. It is stricter than that of a scenario, because a session is a test of the
// application: an unexpected loss, a failing command or a failing --check fails it. In a strict session, so does any
// other broken check of application_checks.h.
#pragma once

#include "sim/run/run.h"

namespace sim {

// If the simulation was this late, the clients' real timers no longer fit the cluster's.
inline constexpr model::Duration kBehindMax = model::seconds(1);

// Adds the session's checks to Outcome::checks. A session that has tested less than it was asked to gets an undecided
// check. Also sets Outcome::losses_are_expected and Outcome::failing_loss.
void add_session_checks(const Plan& plan, Outcome& outcome);

}  // namespace sim
