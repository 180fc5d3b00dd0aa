// Finds the few facts about single records that have a line in a story. StoryFacts keeps these facts, and the narrator
// finds them again among the facts that were kept.
#pragma once

#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/run/run.h"

namespace sim {

// The committed records that were waiting when a consumer first fetched from a partition.
struct Backlog {
  Time began;
  model::Offset from = 0, to = 0;
  bool is_pending = false;  // it is long enough to tell, and the consumer has not read all of it yet
};

class Milestones {
 public:
  explicit Milestones(const model::ClusterConfig& config);

  // Takes the facts in their order. The result is true for two kinds of facts:
  // - records_appended: the first write that a replaced leader accepts, unless the handover has only just happened;
  // - records_consumed: the end of a backlog of at least five records.
  bool take(const RecordedFact& told);
  // The consumer must have fetched from the partition.
  const Backlog& backlog(model::NodeId consumer, model::PartitionId partition) const {
    return backlogs_.at({consumer, partition});
  }

 private:
  struct Reign {
    std::optional<model::NodeId> leader;  // as stored; empty before the partition exists
    Time since;
    std::vector<model::NodeId> rivals;  // the other brokers that have accepted writes since then
    model::Offset committed = 0;
  };
  bool is_first_write_of_rival(const RecordedFact& told, model::PartitionId partition);

  std::vector<Reign> reigns_;  // by PartitionId
  std::map<std::pair<model::NodeId, model::PartitionId>, Backlog> backlogs_;
  std::size_t pending_ = 0;  // of the backlogs
};

}  // namespace sim
