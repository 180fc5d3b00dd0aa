// Measures during a run how long the cluster had no controller, a partition had no leader, or its ISR was below
// min.insync.replicas. The invariant checker's history says who leads, and the impairments say who can be reached. An
// isolated controller counts as none. A leader that hands its role over keeps it until it hears of its successor.
#pragma once

#include <cstdint>
#include <vector>

#include "model/data/znode.h"
#include "model/facts/facts.h"
#include "model/invariants/history/history.h"
#include "sim/kernel/impairments.h"
#include "sim/kernel/plan.h"
#include "sim/run/impact/evidence.h"
#include "sim/run/outages.h"
#include "sim/run/stopwatch.h"

namespace sim {

class OutageTallier {
 public:
  // All outlive it. The owner keeps `impairments` up to date. `evidence` may be null.
  OutageTallier(const Plan& plan, const model::History& history, const Impairments& impairments, Evidence* evidence);

  void on_fact(Time at, model::NodeId node, const model::Fact& fact);
  void on_end(model::NodeId node) { office_ends(node); }  // of a process
  void measure_all(Time at);                              // the impairments have changed
  void on_cut_changed() { unreachable_.clear(); }
  void count_partitions(Sample& sample) const;
  // Sets the highest counts since the previous call.
  void take_peaks(Sample& sample);

  Ending ending() const;    // what is wrong now; before conclude()
  void conclude(Time end);  // the run is over
  // From here on the figures are whole.

  // Nobody acts as controller: from the death or pause of the one in office, or the end of its office, until another
  // has taken over. With ZooKeeper that is when a broker first obeys the new one, which reads everything before.
  const Outage& controller() const { return without_controller_.outage(); }
  // By PartitionId, those that had an outage. Reason::fault is left open.
  std::vector<PartitionOutage> partitions() const;

  const model::PartitionHistory& past(model::PartitionId id) const { return history_.partitions[model::index(id)]; }
  bool is_leaderless(model::PartitionId id) const {
    return partitions_[model::index(id)].leaderless.watch.is_running();
  }
  bool has_taken_role(model::PartitionId id) const;  // the stored leader
  bool lacks_controller() const { return without_controller_.is_running(); }

 private:
  struct Timed {  // one kind of outage of one partition
    Stopwatch watch;
    std::vector<AbsentBroker> now, longest;  // who was absent when the present and the longest time began
    bool lasts = false;                      // the longest time does, to the end of the run
  };
  struct Partition {
    Timed leaderless, below_min_isr;
    bool is_under_replicated = false;
  };

  void office_ends(model::NodeId holder);
  // Whether the fact was about that.
  bool controller_told(model::NodeId node, const model::Fact& fact);

  // Why `node` does not do its part towards `other`, or towards anybody if `other` is kNoNode.
  AbsentBroker absence(model::NodeId node, model::NodeId other) const;
  bool serves(model::PartitionId id, model::NodeId broker) const;
  void measure_controller(Time at);
  bool is_unreachable(model::NodeId leader, model::TopicId topic) const;
  bool is_led(model::PartitionId id) const;
  std::int32_t min_isr_of(const model::PartitionHistory& partition) const;
  // `begins`: who was absent, asked only if a time begins.
  template <typename Absent>
  static void set(Timed& kind, bool is_out, Time at, Absent begins);
  std::vector<AbsentBroker> missing_leaders(const model::PartitionHistory& partition, model::NodeId before) const;
  std::vector<AbsentBroker> missing_replicas(const model::PartitionHistory& partition) const;
  MovingPartition moving(model::PartitionId id) const;
  // `before`: who led until now.
  void measure(Time at, model::PartitionId id, model::NodeId before);

  const Plan& plan_;
  const model::ClusterConfig& config_;
  const model::History& history_;
  const Impairments& impairments_;
  Evidence* evidence_;
  mutable std::map<std::pair<model::NodeId, model::TopicId>, bool>
      unreachable_;  // known since the last change of a cut
  model::NodeId in_office_ = model::kNoNode, last_controller_ = model::kNoNode;
  std::int64_t epoch_ = 0;  // the highest of any controller
  bool has_taken_over_ = false;
  Stopwatch without_controller_;
  Sample counts_;  // of partitions, with their peaks
  std::vector<Partition> partitions_;
};

}  // namespace sim
