// Transcripts of what Kafka's own classes did (tests/oracle/README.md).
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace tests {

// Those of tests/oracle whose names begin so, then those of the folder that FENCEPOST_TRANSCRIPTS names.
std::vector<std::string> transcripts(std::string_view prefix);

}  // namespace tests
