// The verdict on a real application. It is stricter than that of a scenario, because a session is a test of the
// application: an unexpected loss, a failing command or a failing --check fails it. In a strict session, so does any
// other broken check of application_checks.h.
#pragma once

#include <vector>

#include "sim/run/checks.h"

namespace sim {

// If the simulation was this late, the clients' real timers no longer fit the cluster's.
inline constexpr model::Duration kBehindMax = model::seconds(1);

// A reason why a session has tested less than it was asked to. Each makes the session vacuous.
struct Untested {
  enum class Kind : std::uint8_t {
    no_traffic,  // at all; no other reason is then listed
    no_records,  // a drill's program asked for records, but got none and wrote none
    feed_unread,
    check_unfinished,
    row_not_struck,
    // `fault` is an index into Outcome::faults.
    idle_fault,       // the application neither wrote nor read meanwhile
    unrelated_fault,  // its brokers hold nothing that the application uses
    unfelt_fault,     // of a drill: no request failed or waited
    // `fault` is an index into Session::application_faults.
    not_struck,
    not_resumed,  // the application neither wrote nor read afterwards
  };
  Kind kind{};
  std::size_t fault = 0;
};
std::vector<Untested> untested_in(const Plan& plan, const Outcome& outcome);

// Adds the session's checks to those of its finished run, and makes a check undecided if the session has distorted it.
// Sets Outcome::losses_are_expected and Outcome::failing_loss.
void add_session_checks(const Plan& plan, Outcome& outcome, std::vector<RunCheck>& checks);

}  // namespace sim
