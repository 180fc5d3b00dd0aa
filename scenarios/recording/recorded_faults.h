// What was done to a recorded cluster, and when: member "faults" of a recording.
#pragma once

#include "scenarios/json/json_value.h"
#include "scenarios/recording/recording_reader.h"
#include "sim/replay/recording.h"

namespace scenarios {

// The set-up must have been read.
void read_recorded_faults(const Value& rows, sim::Recording& recording, RecordingReader& reader);

// Each load takes a producer, so the cluster has to know their number before they are read.
std::size_t count_loads(const Value& rows);

}  // namespace scenarios
