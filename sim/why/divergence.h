// Where two runs part: the first event that differs, or that had another outcome.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "model/node_declaration.h"
#include "sim/kernel/plan.h"
#include "sim/why/causes.h"

namespace sim {

struct StepDigest {
  std::uint64_t event = 0;  // time, kind, place and content
  std::uint64_t after = 0;  // the nodes where something happened since the last look, as the step left them; 0: no look
  bool operator==(const StepDigest&) const = default;
};
struct Digests {
  std::vector<StepDigest> steps;  // one for each event
  std::uint64_t taken_in = 0;     // NodeDigests::taken_in
};
// After which events the nodes are compared: from `from` on each one whose number `every` divides, and the last one.
struct Looks {
  std::uint64_t every = 1;
  std::uint64_t from = 1, to = UINT64_MAX;  // the run ends after event `to`
};
Digests digests_of(const Plan& plan, const Looks& looks);
// A comparison takes time for each partition. With many partitions there are fewer comparisons, so that the work grows
// with the events alone.
Looks looks_at(const Plan& a, const Plan& b);

struct Divergence {
  std::uint64_t event = 0;  // number of the first event that differs; 0: none does
  bool in_outcome = false;  // the event is the same in both, what its step made of its node is not
};
// If a comparison finds a difference, the events since the last comparison are searched one by one. Only one difference
// can be missed: a state that is equal again at the next comparison, and left no trace in any event.
Divergence divergence_of(const Plan& a, const Plan& b);

// All nodes before the event, or after its step; of a fault that makes several steps, between its steps as well as
// after all of them.
std::vector<model::Node> nodes_at(const Plan& plan, std::uint64_t event, bool after);

// The place in Outcome::facts, in each run, of the first notable fact that one node told and the same node of the
// other run did not, times aside. None on one side: the other tells more.
struct StoryParting {
  std::optional<std::size_t> a, b;
};
StoryParting story_parting(const Plan& plan, const CausalRun& a, const CausalRun& b);

}  // namespace sim
