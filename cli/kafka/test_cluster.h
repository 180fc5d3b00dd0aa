// The default cluster of a JUnit test, which `test --test-cluster` asks for.
#pragma once

#include <string>

#include "cli/kafka/rehearsed_file.h"

namespace cli {

// Returns the release that can be played and is nearest to the version of a kafka-clients jar, such as "4.1.1",
// "7.9.2-ccs" or "3.9.1.redhat-00003". `mode` is "kraft", "zookeeper", or "" for either. "": the text names no release.
std::string release_near(const std::string& clients, const std::string& mode);

// Gives the default cluster the release of those clients, one separate controller and no topic. Each option that the
// user has given wins, and a scenario file or --from stays as it is. Call this before read_on_kafka().
void choose_test_cluster(const std::string& clients, const RehearseArguments& kafka, RunArguments& run);

}  // namespace cli
