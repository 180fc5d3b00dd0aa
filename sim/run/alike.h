// Groups the partitions of a run by how they fared, so that a report on thousands of them can show one of each group.
//
// Two partitions fared alike if their committed states changed in the same way after second 0: the same sequence of
// leaders lost and replaced, and of sizes of the ISR. Which brokers these were, and when, does not count. A partition
// with clients, with lost records or with a broken invariant is like no partition without.
#pragma once

#include <optional>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/run/run.h"

namespace sim {

struct Alike {
  model::PartitionId partition{};  // stands for the others: the one that changed first
  std::size_t count = 0;           // itself included
  std::optional<Time> changed{};   // for the first time; nullopt: never
  bool is_harmed = false;          // records were lost, or an invariant was broken
};

// Those that were harmed, then the others in the order of their first change. The outcome must have its facts.
std::vector<Alike> alike_partitions(const Plan& plan, const Outcome& outcome);

}  // namespace sim
