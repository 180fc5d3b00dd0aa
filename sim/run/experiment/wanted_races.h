// The races that a range must meet before it may pass a limit on records. The model and Kafka's code share this rule:
// if the settings permit a harm, a fault has made a change that can cause it, and no run has shown it, then the limit
// is undecided.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "sim/run/experiment/summary.h"

namespace sim {

// A change that can harm a record in flight. It does not depend on whether a record was in flight.
struct Change {
  enum class Kind : std::uint8_t {
    new_leader,   // another broker than before leads the partition
    step_down,    // the leader has given up its role, and fails the writes that wait for its followers
    disconnect,   // the producer has lost its connection to the leader
    small_isr,    // the ISR has fallen below min.insync.replicas
    lost_reader,  // the consumer's process has died, and another process reads on
  };
  Kind kind{};
  Time at;
  model::PartitionId partition{};         // not of lost_reader
  model::NodeId client = model::kNoNode;  // kNoNode: every producer
  bool has_unanswered_copy = false;       // the new leader has a write with acks=all that the old one has not answered
};

// A harm that the settings permit, and that no run has shown yet.
struct WantedRace {
  EpisodeKind harm{};
  FactPattern filters{model::kFactIndex<model::RecordLost>, {}};  // of a guard, as stream_filters_of() gives them
  Time from{INT64_MIN}, to{INT64_MAX};                            // of a guard
  std::vector<std::size_t> limits{};  // rows of Plan::expectations that the race would break
};
// A loss and a duplicate are wanted even without a limit, because every command reports them.
std::vector<WantedRace> wanted_races(const Plan& plan, const Summary& summary);

// Whether the race concerns these records, and the client's settings permit its harm.
bool concerns(const Plan& plan, const WantedRace& race, model::NodeId client, model::PartitionId partition);
bool can_cause(const Plan& plan, const WantedRace& race, const Change& change);
// Whether the run, which has kept its figures, shows the harm.
bool has_met(const Plan& plan, const WantedRace& race, const Outcome& outcome);

// Returns what a limit that has held becomes if a change could have caused the race's harm, and no run has shown it.
ExpectationResult missed_race(const Plan& plan, EpisodeKind harm);

}  // namespace sim
