// In a cluster of hundreds of brokers nearly every event belongs to the fetch loop of another pair of brokers, and the
// event waits for a dozen cache misses, one after the other. Loading the data of many coming events together lets the
// processor overlap the misses. Nothing here changes a run.
#pragma once

#include <span>

#include "sim/kernel/event.h"

namespace sim {

struct Engine;

void prefetch_events(Engine& engine, std::span<const Event> events);

}  // namespace sim
