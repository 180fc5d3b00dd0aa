// Keeps the facts that a story is told from. Most of a long run are facts that come with each record, and of those a
// story needs few: the first records that a broker serves to a consumer, the last high watermark before a truncation or
// before a broker begins to follow or a consumer to fetch, and the milestones. So the memory does not grow while the
// cluster only writes and reads. Such a high watermark is added when it is needed, with its own earlier time.
#pragma once

#include <optional>
#include <set>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/run/kept_facts.h"
#include "sim/run/milestones.h"
#include "sim/run/run.h"

namespace sim {

class StoryFacts final : public FactKeeper {
 public:
  explicit StoryFacts(const Plan& plan);

  // Appends to `facts` what a story needs of this one.
  void take(const RecordedFact& told, std::vector<RecordedFact>& facts) override;

 private:
  Milestones milestones_;
  std::set<std::pair<model::NodeId, model::PartitionId>> asks_;  // the next record shows that a broker serves them
  std::vector<std::optional<RecordedFact>>
      committed_;                       // by PartitionId: the highest high watermark of a leader, unkept
  std::vector<model::Offset> highest_;  // by PartitionId: the highest high watermark of a leader, kept or not
};

// A run as sim::run() has it, with the facts of its story in Outcome::facts. They do not show what led to a broken
// invariant: run_with_causes() keeps every fact.
Outcome run_for_story(const Plan& plan, Observer* observer = nullptr);

}  // namespace sim
