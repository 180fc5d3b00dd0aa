// The times that a scenario leaves open: faults whose time the seed draws, as in {"at": "10s..25s"} or in words without
// a time, and the end.
#pragma once

#include <optional>

#include "scenarios/json/decode.h"
#include "scenarios/plan/plan_reader.h"

namespace scenarios {

// Reads the "at" of a fault. An exact time gives a window without length.
std::optional<sim::FaultWindow> read_fault_time(const Value& at, DurationRange range, Problems& problems);

// Gives the faults in words that have no time one window, which covers sim::longest_period(). Unless --until is given,
// the run is extended so that the cluster can recover from any fault in words with a window. A scenario without "until"
// gets its earliest end: a minute, and half a minute after its last fault. A lesson and a session keep their own ends.
// Returns a note if a file's own words have moved its end, or "".
std::string add_windows_and_end(const LoadOptions& options, Value& root, Problems& problems);

// Applies --moment, which has one exact time for each window, in the order of sim::windows_of(). The end of the run
// stays as add_windows_and_end() has set it. One more time moves the faults that have exact times, as `test` does; this
// function then changes nothing and returns false, and move_to_moment() has to follow.
bool fix_moment(const std::string& times, Value& root, Problems& problems);
void move_to_moment(const std::string& times, sim::Plan& plan, Problems& problems);

// Reads the value of --shift-writes. An empty text is no shift.
model::Duration read_write_shift(const std::string& time, Problems& problems);
// Applies --shift-writes to the producers' starts, as sim::shift_writes() does to a plan.
void shift_starts(const std::string& time, Value& root, Problems& problems);

}  // namespace scenarios
