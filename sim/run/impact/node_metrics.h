// Scrapes Kafka's metrics. Each server reports what it believes, so a zombie still counts its leaderships. The
// definitions follow ReplicaManager, KafkaController.updateMetrics and ControllerMetadataMetricsPublisher.
#pragma once

#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "model/broker/broker.h"
#include "sim/kernel/world.h"
#include "sim/run/impact/partition_metrics.h"

namespace sim {

class MetricScraper {
 public:
  explicit MetricScraper(const Plan& plan)
      : plan_(plan), partitions_(plan), counters_(plan.config.node_count()) {}  // the plan outlives it

  void on_fact(Time at, model::NodeId node, const model::Fact& fact);
  void on_event(const EventView& event);
  // Counters restart with the process.
  void on_end(model::NodeId node) { counters_[static_cast<std::size_t>(node)] = {}; }
  // A sample keeps the worst value of all scrapes since the previous sample.
  void scrape(const World& world, bool ends_sample);
  // Returns the series, ordered by name and node.
  std::vector<NodeMetric> metrics() const;
  std::vector<LabelledMetric> labelled_metrics() const { return partitions_.metrics(); }

 private:
  struct Counters {
    std::int32_t shrinks = 0, expands = 0, expiries = 0, unclean_elections = 0;
    std::map<model::PartitionId, model::Offset> heard_high_watermarks;  // in the last answers to its fetches
    std::map<model::PartitionId, bool> is_shrinking;                    // by the partitions with a proposal in flight
  };
  void report(std::string_view name, model::NodeId node, std::int64_t value);
  void note_election(model::NodeId node, const model::Fact& fact);
  void scrape_replicas(const model::Broker& broker);
  void scrape_lags(Time now, const model::Broker& broker);
  void scrape_controller(model::NodeId node, const model::Node& state);

  const Plan& plan_;
  PartitionScraper partitions_;
  std::int64_t live_brokers_ = 0;                         // as the last active controller has seen them
  std::vector<Counters> counters_;                        // by NodeId
  std::map<model::PartitionId, model::Replicas> adding_;  // by reassignments; such replicas are not missed
  struct Candidates {
    model::Replicas isr, eligible;
  };
  std::map<model::PartitionId, Candidates> candidates_;
  std::map<model::ControllerEpoch, model::NodeId> controllers_;  // with ZooKeeper
  std::map<model::Offset, Time> metadata_appends_;               // by the first offset of each
  std::size_t scrapes_ = 0;
  std::map<std::pair<std::string_view, model::NodeId>, std::vector<std::optional<std::int32_t>>> values_;
};

}  // namespace sim
