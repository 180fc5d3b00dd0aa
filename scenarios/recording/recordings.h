// Recordings of a real cluster: JSON to sim::Recording. A recording of a version that the model does not have is well
// formed; its `not_supported` says why it cannot be replayed.
#pragma once

#include <string>
#include <string_view>

#include "scenarios/json/result.h"
#include "sim/replay/recording.h"

namespace scenarios {

// `name` is what messages call the file. A file without any of the four observed parts (metadata_facts,
// node_facts, clients, final_logs) can be replayed, not judged; one with only some of them is an error.
// `version` names the Kafka whose rules and defaults the replay takes; empty: the one that was recorded.
Result<sim::Recording> load_recording(std::string_view name, std::string_view text, const std::string& version = {});

// Reads what the verdict of --on-kafka needs, even if the play had an upgrade or an application. No replay may use it.
Result<sim::Recording> load_recording_of_kafka(std::string_view name, std::string_view text,
                                               const std::string& version);

}  // namespace scenarios
