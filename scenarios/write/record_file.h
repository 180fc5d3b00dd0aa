// Reads what `find --format json` prints, which is also the file that a search resumes from (docs/reference/json.md).
#pragma once

#include <string_view>

#include "scenarios/json/result.h"
#include "sim/search/record.h"

namespace scenarios {

Result<sim::SearchRecord> read_search_record(std::string_view file_name, std::string_view text);

}  // namespace scenarios
