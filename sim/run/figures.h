// Measures the Impact of a run while the run is under way.
#pragma once

#include "model/data/log.h"
#include "sim/run/client_tallier.h"
#include "sim/run/impact/episodes.h"
#include "sim/run/impact/node_metrics.h"
#include "sim/run/outage_tallier.h"
#include "sim/run/run.h"

namespace sim {

class Figures {
 public:
  explicit Figures(const Plan& plan, const RunOptions& options = {});  // the plan outlives it
  // A copy still refers to members of the original. It may only be kept, and copied back to that address.
  explicit Figures(const Figures&) = default;
  Figures& operator=(const Figures&) = delete;

  void watch(const std::vector<model::Node>& nodes) {
    nodes_ = &nodes;
    clients_.watch(nodes);
  }
  void on_fact(Time at, model::NodeId node, const model::Fact& fact);
  void on_impairments(std::span<const ImpairmentChange> changes);
  void on_gap(Time at, model::NodeId node, model::GapId gap);
  void on_timeout(const ClientTimeout& timeout);
  void on_retransmission(const Retransmission& repetition);
  void on_event(const EventView& event) {
    if (scraper_) scraper_->on_event(event);
  }
  std::optional<Time> next_sample() const;
  void take_sample(const World& world);
  // Sets the values of a sample that are true at a time. No event may lie between the world's time and `at`.
  void measure(const World& world, Time at, Sample& sample) const;
  const OutageTallier& outages() const { return outages_; }
  const ClientTallier& clients() const { return clients_; }
  std::int64_t bytes_moved() const { return bytes_moved_; }  // by all reassignments so far
  // A producer's process is about to end, or the run is over. `records`: how many its application had handed to it.
  void on_sent(model::NodeId producer, std::int64_t records) { clients_.on_sent(producer, records); }
  // The run is over: the log of a partition's leader, once for each partition.
  void on_end(Time at, const model::Producer& producer) { clients_.on_end(at, producer); }
  void on_log(model::PartitionId partition, const model::Log& log) { clients_.on_log(partition, log); }
  void on_last_metadata(const World& world);

  // Fills in the figures of an outcome that has its faults already.
  void conclude(Time end, Outcome& outcome);

 private:
  const Plan& plan_;
  const std::vector<model::Node>* nodes_ = nullptr;
  Impairments impairments_;
  std::optional<Evidence> evidence_;  // unless only totals are wanted
  std::optional<MetricScraper> scraper_;
  Series series_;
  Forgotten forgotten_;
  bool has_lost_metadata_ = false;
  std::int64_t bytes_moved_ = 0, bytes_sampled_ = 0;
  OutageTallier outages_;
  ClientTallier clients_;
};

}  // namespace sim
