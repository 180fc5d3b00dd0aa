// Faults whose time the seed draws: {"at": "10s..25s"}, and a fault in words without a time.
#pragma once

#include <optional>

#include "scenarios/json/decode.h"
#include "scenarios/plan/plan_reader.h"

namespace scenarios {

// Reads the "at" of a fault. An exact time gives a window without length.
std::optional<sim::FaultWindow> read_fault_time(const Value& at, DurationRange range, Problems& problems);

// Gives the faults in words that have no time one window, which covers sim::longest_period(). Unless --until is given,
// the run is extended so that the cluster can recover from any fault in words with a window. Returns a note if a file's
// own words have moved its end, or "".
std::string add_windows(const LoadOptions& options, Value& root, Problems& problems);

// Applies --moment, which has one exact time for each window, in the order of sim::windows_of(). The end of the run
// stays as add_windows() has set it.
void fix_moment(const std::string& times, Value& root, Problems& problems);

// Reads the value of --shift-writes. An empty text is no shift.
model::Duration read_write_shift(const std::string& time, Problems& problems);
// Applies --shift-writes to the producers' starts, as sim::shift_writes() does to a plan.
void shift_starts(const std::string& time, Value& root, Problems& problems);

}  // namespace scenarios
