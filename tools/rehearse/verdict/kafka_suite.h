// The suite of `test --protocol --on-kafka`, whose scenarios are in scenarios/kafka. A name that begins with "zk-" is
// for ZooKeeper mode, and every other name is for KRaft mode.
#pragma once

#include <string>
#include <string_view>

#include "sim/run/experiment/summary.h"

namespace scenarios {

// Whether the release has the mode and the features of the scenario. An empty `mode` means both modes.
bool is_in_kafka_suite(std::string_view name, const std::string& version, std::string_view mode);

// For the test of a known bug, returns "not seen" if the test has passed, and "known" if it has failed only as
// docs/evidence/kafka-bugs.md says. Every other case gives an empty text.
std::string_view standing_of_bug(std::string_view name, const sim::Summary& summary);

}  // namespace scenarios
