// Keeps the facts that a story is told from. Most of a long run are facts that come with each record, and of those a
// story needs few: the first acknowledgement after a silence, the last high watermark before a truncation or before a
// broker begins to follow or a consumer to fetch, and the milestones. So the memory does not grow while the cluster
// only writes and reads.
//
// A silence or a truncation needs an earlier fact to be told. If that fact was not kept, it is added just before, with
// its own earlier time. A client's fact is then added without records (count 0): it says when the client had its last
// answer.
#pragma once

#include <optional>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/run/milestones.h"
#include "sim/run/run.h"

namespace sim {

// The story tells of a client that has no answer for longer than this. Causes and effects lie closer together.
inline constexpr model::Duration kSilenceTold = model::seconds(1);

class StoryFacts {
 public:
  explicit StoryFacts(const Plan& plan);  // outlives it

  // Appends to `facts` what a story needs of this one.
  void take(const RecordedFact& told, std::vector<RecordedFact>& facts);

 private:
  struct Client {
    bool has_told = false;             // of records
    std::optional<Time> heard;         // when it did last, or began
    std::optional<RecordedFact> last;  // what it told then, if that was not kept
    std::vector<bool> asks;            // a consumer, by PartitionId: its next record shows that a broker serves it
  };
  model::Duration usual(model::NodeId client) const;
  template <typename Records>
  void take_records(const RecordedFact& told, bool is_due, std::vector<RecordedFact>& facts);

  const Plan& plan_;
  Milestones milestones_;
  std::vector<Client> clients_;  // by NodeId
  std::vector<std::optional<RecordedFact>>
      committed_;                       // by PartitionId: the highest high watermark of a leader, unkept
  std::vector<model::Offset> highest_;  // by PartitionId: the highest high watermark of a leader, kept or not
};

// A run as sim::run() has it, with the facts of its story in Outcome::facts. They do not show what led to a broken
// invariant: run_with_causes() keeps every fact.
Outcome run_for_story(const Plan& plan, Observer* observer = nullptr);

}  // namespace sim
