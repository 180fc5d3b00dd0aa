// Measures the Impact of a run while the run is under way.
#pragma once

#include "model/data/log.h"
#include "sim/run/impact/episodes.h"
#include "sim/run/impact/node_metrics.h"
#include "sim/run/ledger/ledger.h"
#include "sim/run/ledger/observed_history.h"
#include "sim/run/outage_tallier.h"
#include "sim/run/run.h"

namespace sim {

class Figures {
 public:
  // The plan, the history and the nodes outlive it. The history learns each fact first.
  Figures(const Plan& plan, const model::History& history, const std::vector<model::Node>& nodes,
          const RunOptions& options = {});
  // A copy still refers to members of the original. It may only be kept, and copied back to that address.
  explicit Figures(const Figures&) = default;
  Figures& operator=(const Figures&) = delete;

  void on_fact(Time at, model::NodeId node, const model::Fact& fact);
  void on_impairments(std::span<const ImpairmentChange> changes);
  void on_reports(Time at, model::NodeId client, const model::ClientReports& reports);
  void on_retransmission(const Retransmission& repetition);
  void on_event(const EventView& event) {
    if (scraper_) scraper_->on_event(event);
  }
  std::optional<Time> next_sample() const;
  void take_sample(const World& world);
  // Sets the values that are true at `at`, and the ledger's peaks. No event may lie between the world's time and `at`.
  void measure(Time at, Sample& sample) const;
  const OutageTallier& outages() const { return outages_; }
  const Ledger& ledger() const { return ledger_; }
  std::int64_t bytes_moved() const { return bytes_moved_; }  // by all reassignments so far
  // The run is over. `leader`: who leads the partition in the eyes of the invariant checker, or kNoNode.
  void on_last_leader(model::PartitionId partition, model::NodeId leader);
  void on_last_in_flight(std::span<const model::ProduceData> batches) { ledger_.on_last_in_flight(batches); }
  void on_last_metadata(const World& world);

  // Fills in the figures of an outcome that has its faults already.
  void conclude(Time end, Outcome& outcome);

 private:
  const model::Log& log_of(model::NodeId broker, model::PartitionId partition) const;
  std::vector<DeadClient> dead_clients() const;  // needs the evidence
  void on_append(Time at, model::NodeId broker, const model::RecordsAppended& append);
  void look_for_holder(Time at, model::PartitionId id);  // needs the evidence
  void measure_copies(model::PartitionId id, Sample& sample, bool with_bytes) const;

  const Plan& plan_;
  const model::History& history_;
  const std::vector<model::Node>& nodes_;
  Impairments impairments_;
  Evidence kept_;       // has only the clients' starts and waits if only totals are wanted
  Evidence* evidence_;  // null in that case
  std::optional<MetricScraper> scraper_;
  Series series_;
  Time next_look_;  // Kafka's metrics are scraped between the samples too
  Forgotten forgotten_;
  bool has_lost_metadata_ = false;
  std::int64_t bytes_moved_ = 0, bytes_sampled_ = 0;
  Sample highest_;  // its follower_lag, since the previous sample
  OutageTallier outages_;
  ObservedHistory records_;
  Ledger ledger_;
};

}  // namespace sim
