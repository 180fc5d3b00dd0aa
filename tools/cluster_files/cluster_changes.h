// The options that must change a real cluster before its replicas are placed, so that each gives the same cluster as
// the edit in its files.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace scenarios {

struct ClusterSketch;
struct DescribedTopic;
struct NodeFile;
struct ScenarioEdits;

struct ClusterChanges {
  std::size_t brokers = 0, racks = 0, replicas = 0;  // 0: as the files say
  std::map<std::string, std::int32_t> defaults{};    // of new topics, such as default.replication.factor
  bool operator==(const ClusterChanges&) const = default;
};
// Leaves out wrong values. The functions below skip impossible changes. The loader of scenarios reports both.
ClusterChanges cluster_changes_of(const ScenarioEdits& edits, const std::vector<std::string>& settings);

void change_defaults(const ClusterChanges& changes, std::vector<NodeFile>& nodes);
// The replicas that no file names have not been placed yet.
void change_layout(const ClusterChanges& changes, ClusterSketch& sketch, std::vector<DescribedTopic>& topics);

}  // namespace scenarios
