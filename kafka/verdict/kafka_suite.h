// The suite of `test --protocol --on-kafka`, whose scenarios are in scenarios/kafka. A name that begins with "zk-" is
// for ZooKeeper mode, and every other name is for KRaft mode. Subfolders are no part of the suite.
#pragma once

#include <string>
#include <string_view>

#include "sim/run/experiment/summary.h"

namespace scenarios {

// Whether the release has the scenario's mode, and `mode` asks for it. An empty `mode` means both modes.
bool has_mode_of_scenario(std::string_view name, const std::string& version, std::string_view mode);
// Returns the first release with the behaviour that the scenario tests, if `version` is older. Otherwise it is empty.
std::string_view later_release_for(std::string_view name, const std::string& version);

// For the test of a known bug, returns "not seen" if the test has passed, and "known" if it has failed only as
// docs/evidence/kafka-bugs.md says. Every other case gives an empty text.
std::string_view standing_of_bug(std::string_view name, const sim::Summary& summary);

}  // namespace scenarios
