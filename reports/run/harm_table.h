// Measures in text and JSON.
#pragma once

#include <string>

#include "reports/text/json_writer.h"
#include "sim/run/experiment/summary.h"

namespace reports {

// `amount` words the value. Returns it, "at least" with it, "infinite", "not recovered", "unknown" or "not measured".
std::string measure_text(sim::Measure measure, const std::string& amount);
// The same with an amount like "1,200", "0.9 ms" or "7.214 s". `harm` is an index into sim::kHarmMeasures.
std::string harm_text(std::size_t harm, sim::Measure measure);
// Whether a table needs no row for the harm: it did not occur, or it is a slow time that only repeats the stopped time.
bool adds_nothing(const sim::Harms& harms, std::size_t harm);

// Returns a table with the median, the worst value and the worst seed of each harm that some run had. May be empty.
std::string text_of_spread(const sim::Summary& summary, std::size_t columns);
// Writes the member "harms", with the median, the worst value, their kinds and the worst seed of every harm.
void write_spread(JsonWriter& json, const sim::Summary& summary);

}  // namespace reports
