// Variants of run_with_causes() that keep less. Nine facts in ten are routine, and a large run has millions of them.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "sim/why/causes.h"

namespace sim {

// Keeps every event. A partition that is false in `is_followed` (by PartitionId) keeps only those routine facts that
// its story needs (story_facts.h). `events` is the number of the run's events if the caller knows it, and otherwise 0.
CausalRun run_following(const Plan& plan, std::vector<bool> is_followed, std::uint64_t events = 0);

// Keeps no event. Of the routine facts, it keeps those that the story needs, and the clients' progress.
CausalRun run_with_story(const Plan& plan);

// Passes on each fact of the run with its entry of CausalRun::told_by, in order, and keeps no event.
using FactSink = std::function<void(const RecordedFact& told, Cause teller)>;
void stream_facts(const Plan& plan, const FactSink& sink);

}  // namespace sim
