// When the scope of a gap is healthy again. There is one predicate for each GapScope, whatever gap has opened:
//
//   replica     The replica holds the records again that its machine lost, or all records of the only leader.
//   records     The leader and the controller know the stored state, and no change is under way. Every running replica
//               is in the leader's epoch, and every log is a prefix of the leader's log. Every replica that may lead
//               holds what is committed. No client has a request or a position from before that.
//   partition   The records are healthy, no reassignment is under way, and every running replica works in the ISR.
//   node        A broker is registered and has current metadata, or it is down and the cluster knows that. A controller
//               follows the quorum's leader. A client knows a running broker, and has no overdue records.
//   cluster     A controller is active.
#pragma once

#include "model/invariants/gaps/open_gap.h"

namespace model {

struct View;

// Updates OpenGap::healthy_since.
bool is_healthy_again(const View& view, OpenGap& gap);

// Whether the client's metadata lists a broker that runs, or the client has no metadata yet.
bool knows_running_broker(const View& view, NodeId client);
// ZooKeeper mode: whether the broker's list of live brokers has every registered broker.
bool knows_live_brokers(const View& view, NodeId broker);
// The same, and the broker's metadata has every stored leader epoch.
bool has_current_metadata(const View& view, NodeId broker);

}  // namespace model
