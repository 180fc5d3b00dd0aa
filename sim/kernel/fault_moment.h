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
// Lets the faults of that window strike at this time. Plan::schedule takes the rest of the plan along.
void set_time(Plan& plan, Window window, Time at);

// Sets the seed, and draws the time of each fault that has a window. Faults with the same window strike together, and
// other windows are drawn independently. Any consecutive seeds cover a window evenly. Plan::schedule returns to its
// written times.
void set_seed(Plan& plan, std::uint64_t seed);

// Second 0 is arbitrary, and exact times only space the faults. This function gives the first such fault a window of
// this length, Plan::schedule, in which it keeps its written time for now. When it moves, so do the other faults, the
// end, the later starts of clients, the last writes, and the times of expectations. A repair or a new topic before the
// first fault stays, because it ends a state that began with the boot. A plan without such a fault stays as it is.
void make_movable(Plan& plan, model::Duration length);
// Moves Plan::schedule to the time that the plan's seed draws.
void draw_schedule(Plan& plan);
// Removes all windows, so that each fault keeps its present time.
void fix_times(Plan& plan);

// Lets the producers start this much later than their scenario says, instead of Plan::write_shift. The rates stay. A
// producer with single records at given times is not shifted.
void shift_writes(Plan& plan, model::Duration shift);

// Returns a length, in whole seconds, that covers each heartbeat and periodic check of the cluster and its clients.
// Tasks that run only every few minutes, such as the preferred election, do not count.
model::Duration longest_period(const Plan& plan);

// Returns the plan with the nth seed after its own, so 0 changes nothing. The other seeds draw Plan::schedule too. If
// the plan has no window, its schedule moves by a part of `period` instead, and a period of 0 moves nothing.
Plan at_moment(Plan plan, std::uint64_t nth, model::Duration period);

// Returns a plan whose run is the same until the present end, and then goes on. So do the producers and the
// expectations that last until the end.
Plan with_later_end(Plan plan, model::Duration more);

}  // namespace sim
