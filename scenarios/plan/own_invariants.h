// The user's own invariants: expectations with a "name", which hold in every run and which searches keep. Each is a
// "never", or a "fact" with "same", "never_decreases" or "followed_by" (docs/guide/scenarios.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/json_value.h"
#include "scenarios/json/result.h"
#include "scenarios/plan/names.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// Whether an entry of "expect" is meant as an invariant.
bool is_own_invariant(const Value& entry);
std::optional<sim::Expectation> read_own_invariant(const Value& entry, const Names& names, Problems& problems);

// What happens to an invariant about a mode, node, topic or rack that the plan does not have.
enum class Unfit : std::uint8_t { kept, skipped };

// Returns the plan with the invariants of a file, which is a list of them, or an object with that list in "expect".
// They replace the plan's invariants of the same names. With Unfit::kept, an unknown name is an error.
Result<sim::Plan> with_invariants(sim::Plan plan, std::string_view file_name, std::string_view text,
                                  Unfit unfit = Unfit::kept);
// The names in such a file. It is empty if the text is no such file.
std::vector<std::string> names_of_invariants(std::string_view text);

}  // namespace scenarios
