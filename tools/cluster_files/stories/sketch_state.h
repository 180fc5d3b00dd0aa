// The state in which a sketched cluster starts, as the loader will read it. Stories choose their faults by this state.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/cluster_files/stories/cluster_sketch.h"
#include "tools/cluster_files/stories/cluster_story.h"

namespace scenarios {

struct PartitionAtStart {
  std::size_t topic = 0, number = 0;   // places in the sketch
  std::vector<std::int32_t> replicas;  // the preferred leader first
  std::vector<std::int32_t> isr;       // its running members, the leader first; empty: the partition has no leader
  std::size_t behind = 0;              // running replicas outside the ISR
  std::size_t min_isr = 1;             // how many members a write with acks=all needs

  bool is_degraded() const { return isr != replicas; }
};
// Of all topics, in the order of the sketch.
std::vector<PartitionAtStart> partitions_at_start(const ClusterSketch& sketch, const SketchFacts& facts);
std::string name_of(const ClusterSketch& sketch, const PartitionAtStart& partition);  // "orders-0"

// Some servers by their Kafka ids. A broker that is a controller too is among `brokers`.
struct SketchServers {
  std::vector<std::int32_t> brokers{}, controllers{};
};
// Whether the cluster can elect leaders while these servers are away, besides those that are down.
bool has_controller_without(const ClusterSketch& sketch, const SketchServers& gone);
// Whether one of these servers is a voter of the metadata quorum and has ephemeral storage.
bool has_ephemeral_voter(const ClusterSketch& sketch, const SketchServers& servers);

// A cluster without a controller or without any leader has nothing left that could fail, so every story about it starts
// the servers that are down. nullopt: the cluster works.
std::optional<ClusterStory> story_of_dead_cluster(const ClusterSketch& sketch, const SketchFacts& facts);

}  // namespace scenarios
