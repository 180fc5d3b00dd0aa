// Scrapes the series of single partitions: those of each replica (Kafka's Partition gauges), and those of
// kafka_exporter, which asks the cluster as a client does. The exporter is taken to see the committed metadata, and to
// reach every broker that runs.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/kernel/world.h"
#include "sim/run/impact/impact.h"

namespace sim {

class PartitionScraper {
 public:
  explicit PartitionScraper(const Plan& plan) : plan_(plan) {}  // the plan outlives it

  void on_fact(model::NodeId node, const model::Fact& fact);
  // A sample keeps the worst value of the scrapes since the previous sample. `brokers` are those in the metadata.
  void scrape(const World& world, bool ends_sample, std::int64_t brokers);
  std::vector<LabelledMetric> metrics() const;

 private:
  enum class Worse : std::uint8_t { more, less, neither };
  void report(const LabelledMetric::Key& key, std::int64_t value, Worse worse);
  void scrape_replicas(const World& world, model::PartitionId partition);
  void scrape_as_exporter(const World& world, model::PartitionId partition);
  void scrape_groups(const World& world);

  const Plan& plan_;
  std::map<std::pair<model::NodeId, model::PartitionId>, model::Offset> commits_;  // by consumer
  bool has_changed_ = false;  // a leader or an ISR, since the last scrape
  std::size_t samples_ = 0;
  std::map<LabelledMetric::Key, std::vector<std::optional<std::int32_t>>> values_;
};

}  // namespace sim
