// Digests of nodes along a run. A log is taken in once, and from then on only what it has grown by: what a look costs
// depends on how many partitions there are, not on how long the run has lasted.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "model/facts/facts.h"
#include "model/node.h"

namespace sim {

class NodeDigests {
 public:
  explicit NodeDigests(std::size_t nodes) : logs_(nodes) {}

  // Logs are cut and deleted, and say so. Every fact is to be told before its node is looked at again.
  void on_fact(model::NodeId node, const model::Fact& fact);
  // Of everything that the node is but for its instants, which are no part of any digest.
  std::uint64_t of(model::NodeId id, const model::Node& node);

  // Batches and replicas that have been taken in so far, each as often as it was.
  std::uint64_t taken_in() const { return taken_in_; }

 private:
  struct KnownLog {
    model::Hasher batches;  // of the first `count`
    std::size_t count = 0;
    model::Offset start = 0;  // where the log began then
  };
  struct KnownLogs {
    std::vector<KnownLog> partitions;  // by PartitionId
    KnownLog metadata;
  };
  class Reader;

  std::vector<KnownLogs> logs_;  // by NodeId
  std::uint64_t taken_in_ = 0;
};

}  // namespace sim
