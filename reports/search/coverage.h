// What a search has put to the test.
#pragma once

#include <string>

#include "reports/text/json_writer.h"
#include "sim/search/record.h"

namespace reports {

// Sentences about the invariants that were never exercised or were suspended, and about losses. A line may be long.
std::string text_of_coverage(const sim::SearchRecord& record);
// One line for each invariant.
std::string table_of_coverage(const sim::Coverage& coverage);
// One line for each cause that the baseline has too.
std::string text_of_known_hits(const sim::SearchRecord& record);
// Writes the members "invariant", "checked" and "known".
void write_coverage(JsonWriter& json, const sim::SearchRecord& record);

}  // namespace reports
