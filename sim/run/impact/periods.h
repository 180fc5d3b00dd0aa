// Decides which of the clients' periods of harm belong to one episode.
#pragma once

#include <span>
#include <vector>

#include "sim/run/impact/evidence.h"

namespace sim {

// Each group has one kind and one client, covers a time without a break, and is ordered by beginnings. A long stop in
// the middle of a time with slightly late records is a group of its own, so that the stop has its own length.
std::vector<std::vector<Harmed>> grouped_periods(std::vector<Harmed> all);

// These take one such group of waits, and know nothing about its causes.
Time end_of_group(std::span<const Harmed> group);
// Whether one partition made no progress for half of the group's time.
bool is_stall(std::span<const Harmed> group);
// Whether reads are late until the end, and the lag has grown by a tenth in each third. `step` is that of the samples.
bool has_growing_lag(std::span<const Harmed> group, const Evidence& evidence, model::Duration step);

// Whether the period lies within kWarmUp after the start of some client. A consumer also waits while a producer
// connects.
bool follows_client_start(const model::ClusterConfig& config, const Evidence& evidence, Time from, Time until);

}  // namespace sim
