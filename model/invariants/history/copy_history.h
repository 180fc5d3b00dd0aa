// Whether lagging followers make progress, in a cluster whose copies take time (ClusterConfig::data_takes_time) or
// whose fetches are small.
#pragma once

#include <map>
#include <utility>

#include "model/ids.h"
#include "model/time.h"

namespace model {

struct View;
struct Told;

struct Copy {
  Instant fell_behind;  // when the leader last appended records while the follower had all earlier ones
  Instant advanced;     // when the follower last lagged and appended records beyond `reached`
  // The follower's highest log end since it was told of its leader. Fetching truncated records again is no progress.
  Offset reached = 0;
};

struct CopyHistory {
  std::map<std::pair<PartitionId, NodeId>, Copy> of_replica;
  std::map<NodeId, Instant> advanced;  // by broker: the latest Copy::advanced of its replicas
};

void observe(CopyHistory& history, const View& view, const Told& told);

// Whether a follower of `leader` is catching up, and no running replica outside the ISR is stuck. A follower is stuck
// if neither its log nor a copy that it waits for has advanced for as long as an ISR may take to recover (isr_time).
bool is_being_copied(const View& view, PartitionId p, NodeId leader);

// Whether there are running replicas outside the ISR, and the size limit of a fetch keeps each of them behind. Such a
// replica keeps appending, has not reached the leader's log end for seconds, and lacks more than one fetch may carry.
bool is_limited_by_fetch_size(const View& view, PartitionId p, NodeId leader);

}  // namespace model
