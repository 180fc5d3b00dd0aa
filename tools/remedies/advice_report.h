// The results of the trials, as text and JSON.
//
//   What helps (8 moments)                 writes stopped  price
//     as it is                             31.2 to 44.8 s
//     --set replica.lag.time.max.ms=15000  15.3 to 22.3 s  a slow follower leaves the ISR sooner
//   No help: request.timeout.ms
#pragma once

#include <string>

#include "reports/text/json_writer.h"
#include "tools/remedies/trials.h"

namespace remedies {

std::string text_of_advice(const Advice& advice, std::size_t columns);
// Writes the members "remedies", "trade_offs" and "other_changes".
void write_advice(reports::JsonWriter& json, const Advice& advice);

}  // namespace remedies
