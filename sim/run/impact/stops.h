// The one measure of stopped writes and reads. Limits, the audit and `find --silent` all read it.
//
// Traffic is stopped while a partition has served none of its waiting records for kLate, and throughout a wait of which
// such a stall takes half.
#pragma once

#include <span>

#include "sim/run/impact/impact.h"
#include "sim/run/ledger/ledger.h"

namespace sim {

// Sets Waits::stops of each client. Of the evidence, it needs only the waits and the starts of the clients.
void measure_stops(const model::ClusterConfig& config, const Evidence& evidence, std::span<const FaultPeriod> faults,
                   Impact& impact);

// Whether this group of grouped_periods() is only the time that a new client takes to connect, before any fault.
bool is_warm_up(std::span<const Harmed> group, const model::ClusterConfig& config, const Evidence& evidence,
                std::span<const FaultPeriod> faults, const Impact& impact);

// Whether the client's stops cover at least half of such a group.
bool is_mostly_stopped(std::span<const Harmed> group, const model::ClusterConfig& config, const Impact& impact);

struct Stop {
  Time from, until;
  model::Duration length() const { return until - from; }
};
Stop longest_stop(const Waits& waits);  // empty if there is none

}  // namespace sim
