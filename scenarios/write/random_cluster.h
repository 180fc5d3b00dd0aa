// Generates the scenarios that `find` searches when it gets no file.
#pragma once

#include <cstdint>
#include <string>

#include "model/rules/modes.h"

namespace scenarios {

// Raise this number when a seed gives another cluster, so that a resumed search can say so.
inline constexpr std::int64_t kClusterGenerator = 4;

// What some invariants need, and few clusters would have by chance.
enum class RareFeature : std::uint8_t {
  none,
  group,
  commits,
  flushes,
  librdkafka,
  slow_copies,
  spare_voter,
  rare_settings
};
// Returns the feature that the cluster with this number must have. Every fourth cluster has one, in rotation.
RareFeature reserved_feature(std::uint64_t cluster);

struct ClusterLimits {
  model::Modes modes = model::Modes::both;
  std::string version;                      // a known release that runs in `modes`; empty: any
  RareFeature feature = RareFeature::none;  // the cluster has it, if its mode and release allow that
};

// Returns the text of a scenario with a small cluster and its clients. Most of these clusters have short time-outs and
// little traffic, so that a run covers many failures with few events. The same arguments give the same text.
std::string random_cluster(std::uint64_t seed, const ClusterLimits& limits);

// Returns the modes in which a known release runs.
model::Modes modes_of(const std::string& version);

}  // namespace scenarios
