// The verdict on a real application. It is stricter than that of a scenario, because a session is a test of the
// application: an unexpected loss or a failing command fails it.
#pragma once

#include <vector>

#include "sim/run/checks.h"

namespace sim {

// If the simulation was this late, the clients' real timers no longer fit the cluster's.
inline constexpr model::Duration kBehindMax = model::seconds(1);

// Indexes into Outcome::faults. The application neither wrote nor read while these faults lasted.
std::vector<std::size_t> faults_without_traffic(const Plan& plan, const Outcome& outcome);

// Adds the session's checks to those of its finished run, and makes a check undecided if the session has distorted it.
// Sets Outcome::losses_are_expected and Outcome::failing_loss.
void add_session_checks(const Plan& plan, Outcome& outcome, std::vector<RunCheck>& checks);

}  // namespace sim
