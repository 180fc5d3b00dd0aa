// What the two ends of a fetching connection keep: the follower's fetcher, and the leader's fetch session.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "model/base/small_vec.h"
#include "model/message.h"

namespace model {

// The partitions that a fetcher or a session was given, ascending. Some may have left it since, which only their own
// state tells. So what is here too much makes no difference, and is no part of a broker's state.
class GivenPartitions {
 public:
  NO_FIELDS();
  void add(PartitionId p) {
    auto at = std::lower_bound(ids_.begin(), ids_.end(), p);
    if (at != ids_.end() && *at == p) return;
    const auto place = at - ids_.begin();
    ids_.push_back(p);
    std::rotate(ids_.begin() + place, ids_.end() - 1, ids_.end());
  }
  // Visits those for which `is_there` holds, and forgets the others.
  template <typename IsThere, typename Visit>
  void visit(IsThere&& is_there, Visit&& visit) {
    std::size_t kept = 0;
    for (const PartitionId p : ids_) {
      if (!is_there(p)) continue;
      ids_[kept++] = p;
      visit(p);
    }
    while (ids_.size() > kept) ids_.pop_back();
  }

 private:
  SmallVec<PartitionId, 2> ids_;
};

struct Fetcher {
  enum class State : std::uint8_t { closed, connecting, open };
  enum class Asked : std::uint8_t { nothing, fetch, epochs, offsets, throttled };  // throttled: it sleeps
  NodeId leader = kNoNode;  // kNoNode: a free slot; slots are stable
  std::uint8_t id = 0;
  State state = State::closed;
  Asked asked = Asked::nothing;
  std::uint32_t connection = 0;
  SmallVec<FetchPartition, 2> request;  // the outstanding request
  GivenPartitions given;                // without those that rest
  PartitionId turn{};                   // the one behind the last that got records
  bool in_session = false;              // its next fetch is incremental
  std::int32_t resting = 0;
  GivenPartitions rested;
  FIELDS(leader, id, state, asked, connection, request, given, turn, in_session, resting, rested);
};

struct FetchSession {
  std::uint32_t fetches = 0;
  Instant last_fetch;
  BrokerEpoch replica_epoch = -1;     // of that fetch
  std::vector<FetchPartition> woken;  // they have changed since the last answer, and the next request lacks them
  GivenPartitions rested;
  FIELDS(fetches, last_fetch, replica_epoch, woken, rested);
};

// Requests name their partitions in ascending order. The first `ordered` ones are in that order, and so are the others.
template <typename Partitions>
void merge_partitions(Partitions& partitions, std::size_t ordered) {
  std::inplace_merge(partitions.begin(), partitions.begin() + static_cast<std::ptrdiff_t>(ordered), partitions.end(),
                     [](const FetchPartition& a, const FetchPartition& b) { return a.partition < b.partition; });
}

}  // namespace model
