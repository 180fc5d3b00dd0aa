// The step that made the state wrong, as a paragraph for people and as JSON.
#pragma once

#include <cstddef>
#include <string>

#include "reports/text/json_writer.h"
#include "sim/kernel/plan.h"
#include "sim/why/causes.h"

namespace sim {
struct WrongStep;
}

namespace reports {

// Says when and where the step happened, which input it handled, what it did, and how it was found.
std::string text_of_wrong_step(const sim::Plan& plan, const sim::CausalRun& run, const sim::WrongStep& wrong,
                               std::size_t columns);

// Writes one object. Its lists are complete, whereas the text shows only their first lines.
void write_wrong_step(JsonWriter& json, const sim::Plan& plan, const sim::CausalRun& run, const sim::WrongStep& wrong);

}  // namespace reports
