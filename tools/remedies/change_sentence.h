// Says a proposal in plain words, for readers who do not know Kafka's settings by name.
#pragma once

#include <string>

#include "tools/remedies/proposals.h"

namespace remedies {

// Returns an instruction such as "Set the brokers' session timeout to 4 s, and add brokers."
std::string change_sentence(const Proposal& proposal);

}  // namespace remedies
