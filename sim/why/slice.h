// The causal slice of an event: the steps that led to it, back to the faults, or to the boot where there is none.
//
// It is bounded on purpose, so that a person can read it. What is followed:
//  - what an event began with, exactly: the step that sent the message, armed the timer, opened or closed the
//    connection; the fault that did it. Steps that told no notable fact on the way are passed through and counted.
//  - state, by its traces: the nearest earlier step of the same node that told a notable fact about the same thing
//    (the partition, the controller's role, the broker, the quorum). What a node read without ever telling a fact
//    about it is not seen.
//  - silence, which no message shows: a time-out is blamed on the faults that kept the node, or the way to it, from
//    being heard since it was heard last. That is an inference from times; it can name a fault too many.
//  - delay: a message that waited for a paused process, or a cut, has that fault as well.
//  - what was not copied: a leader that lacks records has the faults that kept it from fetching them since its last
//    copy. The same holds for records that its followers truncate, and for positions of consumers beyond its log.
// What is not followed: a periodic timer beyond its last round, steps about other partitions than the target's (they
// are passed through), and steps before the end of the boot.
#pragma once

#include <optional>
#include <vector>

#include "sim/why/causes.h"

namespace sim {

enum class LinkKind : std::uint8_t {
  message,
  timer,
  connection,
  fault,       // the fault caused the step
  undoing,     // the end of the fault caused the step
  trigger,     // the fault waited for this step
  state,       // the node acted on a state that its earlier step had left
  decided,     // the cluster's state gave the node its role
  silence,     // the fault kept away messages, and the step is a time-out
  held_back,   // the fault delayed the message
  not_copied,  // the fault kept records from being copied
  needed,      // without the fault the event does not happen: see needs.h
};
std::string_view name_of(LinkKind kind);

struct Link {
  Cause from, to;
  LinkKind kind{};
  std::vector<std::uint64_t> through;  // events passed through, oldest first
  std::uint64_t last = 0;              // silence, not_copied: the last event before that did come; 0: none
};

struct Slice {
  std::vector<Cause> steps;    // oldest first
  std::vector<Cause> targets;  // of them, what was asked about
  std::vector<Link> links;     // by `to`, then in the order in which they were found
};

// `targets`: at least one event or fault of the run. Without `partition` the slice is about every partition that the
// targets concern.
Slice slice_of(const Plan& plan, const CausalRun& run, const std::vector<Cause>& targets,
               std::optional<model::PartitionId> partition = {});
// The slice of each list of targets, as slice_of makes it. The run is read only once.
std::vector<Slice> slices_of(const Plan& plan, const CausalRun& run, const std::vector<std::vector<Cause>>& questions);

// A fact that comes with each record or round, and is no news by itself.
bool is_routine(const model::Fact& fact);
// Whether it is a truncation of no records: followers tell these as well.
bool cuts_nothing(const model::Fact& fact);

}  // namespace sim
