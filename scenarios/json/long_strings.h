// Parses JSON whose strings hold whole files, such as a request to the playground's engine.
#pragma once

#include <cstddef>
#include <optional>

#include "scenarios/json/json_value.h"

namespace scenarios {

// Works like parse_json(), but a string may have `string_bytes_max` bytes instead of kStringBytesMax.
std::optional<Value> parse_json_with_long_strings(Problems& problems, std::size_t string_bytes_max);

}  // namespace scenarios
