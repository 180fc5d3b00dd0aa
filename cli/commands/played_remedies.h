// The remedies of `why --on-kafka`. A play is dear, so the model chooses the changes, and Kafka's code measures them.
#pragma once

#include <cstddef>

#include "cli/kafka/kafka_case.h"

namespace cli {

// Plays the recommended changes at the worst moment of `played`, and prints their table. `harm` is an index into
// sim::kHarmMeasures. Returns an exit code.
int play_remedies(const RehearseArguments& arguments, const KafkaCase& played, std::size_t harm);

}  // namespace cli
