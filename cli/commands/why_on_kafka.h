// `why --on-kafka`: plays a scenario with Kafka's request log, and explains a broken invariant or else a harm.
#pragma once

#include "cli/commands/why_options.h"

namespace cli {

// Returns 0 after any answer, as `why` does for the model.
int why_on_kafka(const WhyArguments& arguments);

}  // namespace cli
