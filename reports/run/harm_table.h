// The values of harms in text and JSON.
#pragma once

#include <string>

#include "reports/text/json_writer.h"
#include "sim/run/impact/harms.h"

namespace reports {

// Returns "1,200", "0.9 ms" or "7.214 s". `harm` is an index into sim::kHarmMeasures.
std::string harm_text(std::size_t harm, std::int64_t value);

// Returns a table with the median, the worst value and the worst seed of each harm that some run had. May be empty.
std::string text_of_spread(const sim::HarmSpread& spread);
// Writes the member "harms", with "median", "worst" and "worst_seed" for every harm.
void write_spread(JsonWriter& json, const sim::HarmSpread& spread);

}  // namespace reports
