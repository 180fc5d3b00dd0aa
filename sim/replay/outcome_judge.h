// Decides whether two outcomes are the same. Unlike judge.h, it does not ask when something happened. All margins
// follow from kTolerance, the time by which judge.h lets one fact be early or late.
//
// 1. Each partition has the same leaders and ISRs in the same order. Either side may lack a state that is only a step
//    (outcome.h). Either side may also have further changes in the last kSpanTolerance, because the other side may have
//    had them just after the end.
// 2. Records are lost, duplicated, reordered, given up, or missing on a member of the ISR on both sides or on neither,
//    and the numbers are of the same size. So are the load that a producer has achieved, and what a consumer has read,
//    read again and skipped. client_judge.cpp has the margins.
// 3. Each silence of a client is about as long as the silences that the other side has at that time, which are those
//    within kTolerance of it. They may fall short of it by half of its length, or by kSpanTolerance if that is more.
// 4. Equal clients are compared as a group, because it is chance which of them is lucky. A client's fate is what rules
//    2 and 3 compare. Each fate that occurs on one side occurs on the other. The numbers of clients with that fate
//    differ by at most two standard deviations of the difference between two random samples.
// 5. The controller changes equally often, except in the last kSpanTolerance. Which node wins is chance. The times
//    without a controller are compared as silences are.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/replay/outcome.h"
#include "sim/replay/recording.h"

namespace sim {

// How much the length of a span may differ, since each of its ends may be off by kTolerance.
inline constexpr Millis kSpanTolerance = 2 * kTolerance;

struct OutcomeDifference {
  enum class Kind : std::uint8_t {
    leadership,
    trigger,      // a "when" fault never happened in the run
    controllers,  // the number of changes
    // In milliseconds:
    vacancy,
    silence,
    slowest,
    // In records:
    load,
    lost,
    duplicated,
    reordered,
    failed,
    unreplicated,
    read,
    repeated,
    skipped,
    vanished,
    unread,
  };
  Kind kind{};
  Millis t = 0;  // differences in the records belong to the end
  std::optional<model::PartitionId> partition;
  // leadership: the states at which the two sides part. nullopt: that side has no further change.
  std::optional<Leadership> recorded_state, simulated_state;
  model::NodeId client = model::kNoNode;
  std::int64_t recorded = 0, simulated = 0;
  // Of a client with equals: the size of its group, and how many members on each side have the client's fate.
  std::int64_t group = 1, recorded_alike = 0, simulated_alike = 0;
  std::string fault;  // trigger: the text of that fault
};

// The same state of a partition, and when each side reached it.
struct TimeDifference {
  model::PartitionId partition{};
  Leadership recorded;
  Millis simulated_from = 0;
  Millis size() const {
    return recorded.from < simulated_from ? simulated_from - recorded.from : recorded.from - simulated_from;
  }
};

struct OutcomeComparison {
  std::vector<OutcomeDifference> differences;  // by time; at most one for each partition and each group of clients
  TimeDifference largest;                      // among the partitions that agree; its size is 0 if none has changed
  bool agrees() const { return differences.empty(); }
};

// Rule 2 compares numbers only if both sides had the same faults at the same times.
enum class LossSizes : std::uint8_t { compared, ignored };

class OutcomeJudge {
 public:
  // Clients are equal if they have the same topic, settings, rate, rack and version, and the same faults name them.
  // `setup` outlives the judge.
  OutcomeJudge(const RecordingSetup& setup, LossSizes sizes);

  // Both outcomes are of the set-up's cluster and clients.
  OutcomeComparison compare(const ObservedOutcome& recorded, const ObservedOutcome& simulated) const;

 private:
  std::optional<OutcomeDifference> compare_group(const std::vector<std::size_t>& group, const ObservedOutcome& recorded,
                                                 const ObservedOutcome& simulated) const;

  const model::ClusterConfig& config_;
  LossSizes sizes_;
  std::vector<std::vector<std::size_t>> groups_;  // indexes into ObservedOutcome::clients
};

}  // namespace sim
