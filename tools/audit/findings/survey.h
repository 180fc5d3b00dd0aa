// Runs the attempts of an audit on each class of partitions, and keeps the results.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tools/audit/findings/probes.h"
#include "tools/audit/search/risks.h"

namespace scenarios {

struct TriedProbe {
  std::string partition;  // of the cluster: "orders-3"
  Probe probe;
  std::vector<sim::Attempt> attempts;
  sim::Witnesses risks{};
  std::string stands_for{};  // a partition of the same shape, if the probe has been given the name of its topic
};
// Leaves the risks empty. nullopt: as for probe_of().
std::optional<TriedProbe> try_probe(const AuditedCluster& cluster, model::PartitionId partition,
                                    const sim::WorstOptions& options);

struct Surveyed {
  PartitionClass members;
  const TriedProbe* tried = nullptr;  // belongs to the Surveyor
};
using Survey = std::vector<Surveyed>;

// How many partitions have each risk.
std::map<sim::Risk, std::int64_t> risks_by_partitions(const Survey& survey);

enum class Depth : std::uint8_t {
  racks,       // the failures of the racks that hold controllers
  rack_pairs,  // the same, and a few pairs that begin with one of them
  screening,   // the single failures that can change the risks, and a few pairs
  thorough,    // every single failure at both moments, and all pairs that the options ask for
  table,       // the same, with second looks, and always on a probe of the class's own partition
};

// Except for a table, the surveyor tries no shape again that it has tried at least as deeply.
class Surveyor {
 public:
  Surveyor(sim::WorstOptions options, bool judges_acks1) : options_(std::move(options)), judges_acks1_(judges_acks1) {}

  // `only` selects partitions by their id, and selects all if it is empty. nullopt: as for probe_of().
  std::optional<Survey> survey(const AuditedCluster& cluster, Depth depth, const std::vector<bool>& only = {});
  // A thorough survey always repeats races. Surveys of racks do so from this call until the next.
  void repeat_races_of_racks(bool repeats) { repeats_races_of_racks_ = repeats; }

  void count(std::size_t runs);  // of runs that others made for the audit
  std::int64_t runs() const { return runs_; }
  const sim::WorstOptions& options() const { return options_; }
  bool judges_acks1() const { return judges_acks1_; }

 private:
  sim::WorstOptions options_;
  bool judges_acks1_;
  bool repeats_races_of_racks_ = false;
  std::int64_t runs_ = 0;
  std::deque<TriedProbe> tried_;  // they must not move
  std::map<std::string, std::pair<Depth, const TriedProbe*>> by_shape_;
};

}  // namespace scenarios
