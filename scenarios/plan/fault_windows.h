// Faults whose time the seed draws: {"at": "10s..25s"}, and a --fault without a time.
#pragma once

#include <optional>

#include "scenarios/json/decode.h"
#include "scenarios/plan/plan_reader.h"

namespace scenarios {

// Reads the "at" of a fault. An exact time gives a window without length.
std::optional<sim::FaultWindow> read_fault_time(const Value& at, DurationRange range, Problems& problems);

// Gives the typed faults without a time one window, which covers sim::longest_period(). Unless --until is given, the
// run is extended so that the cluster can recover from any typed fault with a window.
void add_windows(const LoadOptions& options, Value& root, Problems& problems);

// Applies --moment, which has one exact time for each window, in the order of sim::windows_of(). The end of the run
// stays as add_windows() has set it.
void fix_moment(const std::string& times, Value& root, Problems& problems);

}  // namespace scenarios
