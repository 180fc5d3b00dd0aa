// One opening of a gap in a run (model/rules/gaps.h).
#pragma once

#include <optional>

#include "model/base/bits.h"
#include "model/facts/gap_facts.h"
#include "model/ids.h"
#include "model/time.h"

namespace model {

struct OpenGap {
  GapOpened what;
  Instant since;
  std::optional<Instant> until;  // when it closed; nullopt: it is still open
  Bits suspended = 0;            // bit i: InvariantId i did not hold, and this gap suspended it
  // The partition's stored leader epoch when the gap's precondition last held.
  LeaderEpoch leader_epoch = kNoEpoch;
  // Since when the partition's brokers have been healthy, and where the leader's log ended then. The gap stays open
  // until the clients and the high watermark have caught up with that moment.
  std::optional<Instant> healthy_since;
  Offset healthy_end = 0;
  // Set once the leader that the gap's election chose has taken over. The gap explains no loss of the records that this
  // leader had, or that were committed afterwards.
  bool has_done_its_harm = false;
  // Set for a standstill (standstill_gaps.h): when the judge last saw its precondition.
  std::optional<Instant> last_seen;
};

}  // namespace model
