// The records that a run has lost without breaking an invariant, and the rule that such a loss fails.
#pragma once

#include <span>

#include "sim/kernel/loss_cause.h"
#include "sim/run/run.h"

namespace sim {

// Whether a fault has emptied the disk of that server by then.
bool has_lost_its_disk(const Plan& plan, std::span<const RecordedFault> faults, model::NodeId node, Time until);
LossCause cause_of_loss(const Plan& plan, std::span<const RecordedFault> faults, const RecordedFact& record_lost);

struct CausedLoss {
  LossCause cause;
  model::NodeId producer{};
  bool is_kafka_bug = false;
  std::int64_t records = 0;
};
// Returns the acknowledged records that the run has lost, ordered by cause and producer.
std::vector<CausedLoss> losses_by_cause(const Plan& plan, const Outcome& outcome);

// How many acknowledged records a later leader lacked although no invariant was broken.
std::int64_t lost_with_reason(const Outcome& outcome);
// Whether such a record is lost, or one that was sent with acks=0.
bool has_lost_records(const Outcome& outcome);
// How many of the acknowledged records were lost to a Kafka bug. The rest were lost by design.
std::int64_t lost_to_bugs(const Outcome& outcome);
// Whether only settings of the scenario allowed the losses, and no power failure or the like.
bool settings_allow_losses(const Outcome& outcome);

// Returns how many acknowledged records were lost although no expected record_lost matches them.
std::int64_t unexpected_losses(const Plan& plan, const Outcome& outcome);
// Returns how many records that were sent with acks=0 are lost. That is 0 in a run that keeps no figures.
std::int64_t silent_losses(const Impact& impact);

inline bool is_loss_check(const Check& check) {
  return check.subject == Check::Subject::harm && check.row == harm_index("records_lost");
}
// Adds such a broken check to the outcome's other checks if records were lost unexpectedly, and sets
// Outcome::failing_loss if no other check is broken. A limit on records_lost replaces that check, and so does a guard
// or an invariant that has failed on the loss. Both engines use this rule.
//
// `unexpected` counts acknowledged records. The rule adds Outcome::lost_silently, because a producer with acks=0 counts
// a sent record as acknowledged, and the weakest setting must not pass a test that acks=1 fails.
void add_loss_check(const Plan& plan, std::int64_t unexpected, Outcome& outcome);

}  // namespace sim
