// Defects of what producers and consumers are told, on either side of the connection.
#include <array>

#include "model/rules/defects.h"
#include "model/rules/history.h"

namespace model {
namespace {

// A lease that ZooKeeper never granted: refuse writes when it has been silent for as long as a session lasts.
bool take_writes_only_with_a_fresh_session(Instant heard, Duration session_timeout, const Clock& clock) {
  return !clock.has_elapsed(heard, session_timeout);
}

// The same lease with its comparison the wrong way round.
bool take_writes_only_without_a_fresh_session(Instant heard, Duration session_timeout, const Clock& clock) {
  return clock.has_elapsed(heard, session_timeout);
}

Offset log_end(const Partition&, const Log& log) { return log.end(); }

constexpr std::array kClientsDefects{
    Defect{"woken-leader-refuses-produce", Modes::zookeeper,
           "A leader that resumes refuses the writes that queued while it was paused.",
           [](Rules& rules) { rules.may_take_write = take_writes_only_with_a_fresh_session; }},
    Defect{"leader-refuses-writes", Modes::zookeeper,
           "A leader refuses writes while its session with ZooKeeper is fresh.",
           [](Rules& rules) { rules.may_take_write = take_writes_only_without_a_fresh_session; }},
    Defect{"acknowledges-at-append", Modes::both, "A leader answers acks=all when it has the records itself.",
           [](Rules& rules) { rules.acks_all_waits_for_high_watermark = false; }},
    Defect{"min-isr-checked-after-append", Modes::both,
           "A leader appends a write, and only then refuses it because the ISR is too small.",
           [](Rules& rules) { rules.min_isr_checked_before_append = false; }},
    Defect{"duplicates-appended", Modes::both, "A leader appends a batch again that its log already has.",
           [](Rules& rules) { rules.recognises_duplicates = false; }},
    Defect{"sequence-gaps-taken", Modes::both,
           "A leader accepts a batch whose sequence does not follow the previous batch.",
           [](Rules& rules) { rules.checks_sequence_order = false; }},
    Defect{"retries-with-new-sequence", Modes::both,
           "A producer gives a batch that it sends again a new sequence number.",
           [](Rules& rules) { rules.retries_keep_sequence = false; }},
    Defect{"consumers-see-uncommitted", Modes::both,
           "A replica gives consumers all records of its log, committed or not.",
           [](Rules& rules) { rules.consumer_bound = log_end; }},
    Defect{"late-fetches-accepted", Modes::both,
           "A consumer accepts the answer to a fetch although its position has moved since.",
           [](Rules& rules) { rules.consumers_check_fetch_offset = false; }},
    Defect{"follower-resets-consumer", Modes::both,
           "A consumer believes a lagging follower that its position is out of range.",
           [](Rules& rules) { rules.consumers_doubt_lagging_replicas = false; }},
    Defect{"latest-offset-of-new-leader", Modes::both,
           "A new leader reports its high watermark before it knows what was committed.", before_kip_207},
};

}  // namespace

std::span<const Defect> client_defects() { return kClientsDefects; }

}  // namespace model
