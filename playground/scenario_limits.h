// The limits of the playground. Anybody can send a link with a scenario, so these limits are far below the loader's.
// The module's memory (wasm/module_build.py) and the time of a request (client.ts) have limits as well.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "playground/request.h"
#include "sim/kernel/plan.h"

namespace playground {

inline constexpr std::size_t kScenarioBytesMax = 100'000;
inline constexpr std::size_t kNodesMax = 100;  // servers and clients together
inline constexpr std::size_t kPartitionsMax = 1'000;
inline constexpr std::uint64_t kEventsMax = 250'000;

// Returns a problem if the text is too long. Call this function before parsing the text.
ProblemList check_text_size(std::string_view text);

// Returns a problem if the plan has too many nodes, partitions or events. The function counts the events in a run that
// records nothing and stops at the limit. Call it before any other run of an untrusted plan.
ProblemList check_plan_size(const sim::Plan& plan);

// Lets a plan with an open end last as long as its story, as far as the limit of events allows. Call this function
// after check_plan_size().
void end_within_limits(sim::Plan& plan);

}  // namespace playground
