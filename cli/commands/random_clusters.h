// The clusters of `find` without a scenario, with everything that the command line changes in them.
#pragma once

#include <cstdint>
#include <optional>

#include "cli/commands/searching.h"
#include "scenarios/write/random_cluster.h"
#include "sim/search/cluster_search.h"

namespace cli {

// The series contains only clusters in which the options have an effect, if there are such clusters. For example, a
// defect of the ZooKeeper controller selects ZooKeeper mode, and `--set kraft.version=1` selects releases with that
// key.
class RandomClusters {
 public:
  // `invariant` is the goal, or null. Returns nullopt if no cluster accepts the options, after printing the reason.
  static std::optional<RandomClusters> of(const RunArguments& run, const model::Invariant* invariant);

  // The result depends only on the arguments and the options. Several threads may call this function.
  Searched at(std::uint64_t number, sim::Defects defects) const;

 private:
  RandomClusters(RunArguments run, scenarios::ClusterLimits limits);
  std::string text_of(std::uint64_t number, std::uint64_t attempt) const;
  std::optional<Searched> draw(std::uint64_t number, const RunArguments& run) const;

  RunArguments run_;
  scenarios::ClusterLimits limits_;
  Warnings warnings_ = Warnings::refused;
};

}  // namespace cli
