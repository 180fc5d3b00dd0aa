// Replays a recording in the model: the same set-up, the same faults at the same times, processes as fast as
// they were; everything else is the protocol and the seed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/replay/recording.h"
#include "sim/run/run.h"

namespace sim {

// The plan of seed 1. A boot's process starts 600 ms before its session opened or its member of the quorum began; one
// that a fault starts comes up as fast as recorded, or as at its boot where the recording does not say. Faults after
// the end are left out. A "when" fault of the script keeps its trigger (scripted_faults.h).
Plan replay_plan(const RecordingSetup& setup);
// Makes `fault` start a server as fast as the recorded process of `node` that was started at that time.
void pin_restart(const RecordingSetup& setup, model::NodeId node, Millis started, Fault& fault);

// The set-up of a scenario's rehearsal, without its environment. replay() runs the scenario's own plan with it.
RecordingSetup setup_of(const Plan& plan);
// Who holds /controller or leads the quorum at 0, with the plan's own seed.
std::optional<model::NodeId> controller_at_zero(const Plan& plan);

// In the rules of all processes.
void plant(const model::Defect& defect, RecordingSetup& setup);

// When that producer sends its first record in a replay.
Millis producer_begins(const RecordingSetup& setup, std::size_t producer);
Millis due_time(const RecordingSetup& setup, std::size_t producer, std::int32_t value);

// Which broker coordinates a reader's group follows from the group's name and from how Kafka spread its own topic,
// which no recording shows: drawn by the plan's seed.
void draw_coordinators(const RecordingSetup& setup, Plan& plan);

// No process that the recording names comes up before its end, since the recorder's clock was set back. Such a
// recording cannot be replayed.
bool nothing_comes_up(const RecordingSetup& setup);

struct Simulated {
  std::uint64_t seed = 0;
  std::uint64_t boot_draw = 0;
  bool boot_as_recorded = true;  // false: no draw of the boot ended with the recorded controller
  std::uint64_t events = 0;
  Observed observed;
  std::optional<std::string> untriggered;    // the text of the first "when" fault that never happened
  std::vector<RecordedFact> metadata_facts;  // if asked for: what ZooKeeper or the quorum committed, in that order...
  std::vector<model::LeaderEpoch> raft_epochs;  // ...in KRaft mode the quorum's epoch in which each was written...
  std::vector<RecordedFact> node_facts;         // ...and what the nodes believed
};

// How often a seed may draw its boot again until it ends with the controller that the recording has at 0.
inline constexpr std::uint64_t kBootDraws = 200;

Simulated replay(const RecordingSetup& setup, const Plan& plan, std::uint64_t seed, bool keep_facts);

// A plan with the events of that replay. The recorder cuts and heals one direction at a time; faults that changed
// nothing are left out, since they would make a run vacuous.
Plan plan_of_replay(const RecordingSetup& setup, const Simulated& simulated);

}  // namespace sim
