// Makes a scenario smaller while it reaches its goal for the same reason.
//
// The reason is the cause that the goal names (the invariant, or why records were lost) and the faults that it needs,
// as `why` finds them. First all other faults go. After that a change counts only if the goal still
// needs every fault that is left: a topic with one replica less may lose records too, but by another story.
//
// A large cluster is first cut down to the partition that fails (small_cluster.h). The cut counts only if the large
// cluster needs the same faults.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <functional>
#include "scenarios/json/value_tree.h"
#include "sim/search/goal.h"

namespace scenarios {

// Each includes those before it.
enum class Shrinks : std::uint8_t {
  faults,   // fewer of them, and an earlier end
  times,    // shorter faults at rounder times
  load,     // fewer topics, partitions, clients and records
  cluster,  // fewer brokers; settings go back to their defaults
};

// A drawn schedule has no story that anybody wants to keep: if rounder times make one of its faults needless, that
// goes.
enum class FaultsAre : std::uint8_t { kept, drawn };

// A large cluster needs more events than a small one. But in the gate, a long run is the work of a defect.
enum class ShrinkEffort : std::uint8_t { by_size, fixed, endless };

struct Shrunk {
  Value scenario;
  sim::Plan plan;
  sim::Reached reached;
  std::int64_t runs = 0;
  bool is_cut_short = false;  // the bound on the work has left some simplifications untried
};

// Whether an earlier build fails in the same way. May be empty.
using IsKnownFailure = std::function<bool(const Shrunk&)>;

// `scenario`: as scenario_of() writes it. nullopt: it does not reach the goal. The work is bounded by a count of
// events. The first `fixed_faults` faults stay as they are. A regression stays a regression: the result is not
// known, and needs its planted defects if `scenario` needs them.
std::optional<Shrunk> shrink(const Value& scenario, const sim::Goal& goal, Shrinks how_far,
                             FaultsAre origin = FaultsAre::kept, std::size_t fixed_faults = 0,
                             const IsKnownFailure& is_known = {}, ShrinkEffort effort = ShrinkEffort::by_size);

// The text of its file, with a title and a story that say what happens.
std::string file_text(const Shrunk& shrunk);

}  // namespace scenarios
