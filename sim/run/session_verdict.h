// The verdict on a real application. It is stricter than that of a scenario, because a session is a test of the
// application: an unexpected loss or a failing command fails it.
#pragma once

#include <vector>

#include "sim/run/run.h"

namespace sim {

// If the simulation was this late, the clients' real timers no longer fit the cluster's.
inline constexpr model::Duration kBehindMax = model::seconds(1);

// Indexes into Outcome::faults. The application neither wrote nor read while these faults lasted.
std::vector<std::size_t> faults_without_traffic(const Plan& plan, const Outcome& outcome);

// Sets `verdict`, `losses_are_expected` and `failing_loss` of a finished run whose plan has a session.
void judge_session(const Plan& plan, Outcome& outcome);

}  // namespace sim
