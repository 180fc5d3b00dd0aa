// When faults strike. The harm of a fault depends on where it falls between the periodic tasks of the cluster, and all
// seeds share the schedule of those tasks.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

#include "sim/kernel/plan.h"

namespace sim {

// Returns "at 10s", "at 10s..25s", or "when TRIGGER from 5s on, 2s later, up to 3 times". `spell` writes the durations.
std::string moment_words(const Fault& fault, std::string (*spell)(model::Duration));

bool has_windows(const Plan& plan);
// Returns the time that each window has got, by the window's first and last time.
using Window = std::pair<Time, Time>;
std::map<Window, Time> windows_of(const Plan& plan);
// Lets the faults of that window strike at this time.
void set_time(Plan& plan, Window window, Time at);

// Sets the seed, and draws the time of each fault that has a window. Faults with the same window strike together, and
// other windows are drawn independently. Any consecutive seeds cover a window evenly.
void set_seed(Plan& plan, std::uint64_t seed);

// Lets the producers start this much later than their scenario says, instead of Plan::write_shift. The rates stay. A
// producer with single records at given times is not shifted.
void shift_writes(Plan& plan, model::Duration shift);

// Returns a length, in whole seconds, that covers each heartbeat and periodic check of the cluster and its clients.
// Tasks that run only every few minutes, such as the preferred election, do not count.
model::Duration longest_period(const Plan& plan);

// Returns the plan with the nth seed after its own, so 0 changes nothing. If the plan has no window, all its faults
// move later by the same part of `period`. The end of the run, the writes and the later starts of clients move with
// them. A period of 0 moves nothing.
Plan at_moment(Plan plan, std::uint64_t nth, model::Duration period);

// Returns a plan whose run is the same until the present end, and then goes on. So do the producers that write until
// the end.
Plan with_later_end(Plan plan, model::Duration more);

// Returns a plan in which the first fault with an exact time has a window of this length instead, and the later faults
// keep their distance to it. The run gets longer by as much. A plan that has a window stays as it is.
Plan with_window(Plan plan, model::Duration length);

}  // namespace sim
