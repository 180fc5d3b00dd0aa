// Measures during a run how long the cluster had no controller, a partition had no leader, or its ISR was below
// min.insync.replicas. It learns this from facts and impairments. A controller that is cut off keeps its role until the
// cluster has replaced it. A leader that hands its role over keeps it until it hears of its successor.
#pragma once

#include <cstdint>
#include <vector>

#include "model/data/znode.h"
#include "model/facts/facts.h"
#include "sim/kernel/impairments.h"
#include "sim/kernel/plan.h"
#include "sim/run/impact/evidence.h"
#include "sim/run/outages.h"
#include "sim/run/stopwatch.h"

namespace sim {

class OutageTallier {
 public:
  // All outlive it. The owner keeps `impairments` up to date. `evidence` may be null.
  OutageTallier(const Plan& plan, const Impairments& impairments, Evidence* evidence);

  void on_fact(Time at, model::NodeId node, const model::Fact& fact);
  void on_end(model::NodeId node);  // of a process
  void measure_all(Time at);        // the impairments have changed
  void on_cut_changed() { unreachable_.clear(); }
  void count_partitions(Sample& sample) const;

  Ending ending() const;    // what is wrong now; before conclude()
  void conclude(Time end);  // the run is over
  // From here on the figures are whole.

  // Nobody acts as controller: from the death or pause of the one in office, or the end of its office, until another
  // has taken over. With ZooKeeper that is when a broker first obeys the new one, which reads everything before.
  const Outage& controller() const { return without_controller_.outage(); }
  // By PartitionId, those that had an outage. Reason::fault is left open.
  std::vector<PartitionOutage> partitions() const;

  struct Timed {  // one kind of outage of one partition
    Stopwatch watch;
    std::vector<AbsentBroker> now, longest;  // who was absent when the present and the longest time began
    bool lasts = false;                      // the longest time does, to the end of the run
  };
  struct Partition {
    bool exists = false;
    model::NodeId leader = model::kNoNode;
    model::LeaderEpoch leader_epoch = 0;
    bool has_taken_role = false;              // the leader
    model::NodeId outgoing = model::kNoNode;  // who led before and has not heard that somebody else is to
    model::Replicas isr;
    model::ReplicaAssignment assignment;
    std::int32_t min_insync_replicas = 1;
    Timed leaderless, below_min_isr;
  };

  const Partition& partition(model::PartitionId id) const { return partitions_[model::index(id)]; }
  bool lacks_controller() const { return without_controller_.is_running(); }

 private:
  void office_ends(model::NodeId holder);
  // Whether the fact was about that.
  bool controller_told(model::NodeId node, const model::Fact& fact);
  void partition_told(Time at, model::NodeId node, const model::Fact& fact);
  void state_changes(Time at, const model::PartitionStateChanged& changed);
  void topic_changes(Time at, const model::TopicConfigChanged& changed);

  // Why `node` does not do its part towards `other`, or towards anybody if `other` is kNoNode.
  AbsentBroker absence(model::NodeId node, model::NodeId other) const;
  model::PartitionId id_of(const Partition& partition) const {
    return model::partition_id(&partition - partitions_.data());
  }
  void measure_controller(Time at);
  bool is_unreachable(model::NodeId leader, model::TopicId topic) const;
  static bool is_under_replicated(const Partition& partition);
  bool is_led(const Partition& partition) const;
  bool is_below_min_isr(const Partition& partition) const;
  // `begins`: who was absent, asked only if a time begins.
  template <typename Absent>
  static void set(Timed& kind, bool is_out, Time at, Absent begins);
  std::vector<AbsentBroker> missing_leaders(const Partition& partition, model::NodeId before) const;
  std::vector<AbsentBroker> missing_replicas(const Partition& partition) const;
  MovingPartition moving(model::PartitionId id) const;
  // `before`: who led until now.
  void measure(Time at, Partition& partition, model::NodeId before);

  const Plan& plan_;
  const model::ClusterConfig& config_;
  const Impairments& impairments_;
  Evidence* evidence_;
  // A restarted broker can take a role from old metadata, but it serves no client before it has registered.
  std::set<model::NodeId> unregistered_;
  mutable std::map<std::pair<model::NodeId, model::TopicId>, bool>
      unreachable_;  // known since the last change of a cut
  model::NodeId in_office_ = model::kNoNode, last_controller_ = model::kNoNode;
  std::int64_t epoch_ = 0;  // the highest of any controller
  bool has_taken_over_ = false;
  bool has_partitions_ = false;  // one exists; until then hundreds of brokers start without a look at each partition
  Stopwatch without_controller_;
  std::vector<Partition> partitions_;
};

}  // namespace sim
